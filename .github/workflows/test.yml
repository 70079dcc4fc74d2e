# SPDX-License-Identifier: Apache-2.0
# Each job runs a script that installs what it needs. To reproduce a failure, run the job's last command.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  linux:
    name: ${{ startsWith(matrix.options, '--') && 'scripts/test' || '.ci/run' }} ${{ matrix.options }}
    strategy:
      fail-fast: false
      matrix:
        # The steps of .ci/run for each change; the options of scripts/test every night, or on request.
        options: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') &&
          '["test", "lint", "slow", "races", "tsan", "asan"]' || '[
          "--all --fresh-seeds", "--sanitized --fresh-seeds", "--fuzz", "--packages", "--on newest-gcc", "--on newest-clang",
          "--all", "--on oldest", "--on aws-lc", "--on boringssl", "--on fips",
          "--on libcxx", "--on musl", "--on musl32", "--on musl-static", "--on arm64", "--on s390x", "--on freebsd", "--on windows"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
      # Tests wait for orphaned processes to disappear, and the thread sanitizer turns off address randomization.
      options: --init --security-opt seccomp=unconfined
    steps:
      # Without git, the checkout has no history, which the linters need.
      - run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        if: >-
          contains(matrix.options, 'newest') || contains(matrix.options, 'oldest') || contains(matrix.options, 'windows') ||
          contains(matrix.options, 'aws-lc') || contains(matrix.options, 'boringssl')
        with:
          init-shell: none
      # Debian's cargo is too old for the crates that contain these libraries.
      - run: |
          micromamba create --yes --prefix "$RUNNER_TEMP/rust" --channel conda-forge rust
          echo "$RUNNER_TEMP/rust/bin" >>"$GITHUB_PATH"
        if: contains(matrix.options, 'aws-lc') || contains(matrix.options, 'boringssl')
      - run: ${{ startsWith(matrix.options, '--') && 'scripts/test' || '.ci/run' }} ${{ matrix.options }}
      - run: scripts/lint
        if: ${{ !cancelled() && matrix.options == '--all' }}

  native:
    name: scripts/test --on native (${{ matrix.system }})
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: scripts/test --on native
