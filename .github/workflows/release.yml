# SPDX-License-Identifier: Apache-2.0
# Builds the files of a release for a version's tag. It keeps them as an artifact of the run, and publishes nothing.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  release:
    name: scripts/release
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
    steps:
      - run: |
          apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: scripts/release
        env:
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
      - uses: actions/upload-artifact@v4
        with:
          name: asio-kafka-${{ github.ref_name }}
          path: build/publish/asio-kafka-*/
          if-no-files-found: error
