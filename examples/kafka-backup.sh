#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Saves a cluster's settings and committed records in a new directory, for kafka-restore.sh.
set -eo pipefail
set -o noclobber  # some file systems do not tell the topics "a" and "A" apart

[[ $1 && $1 != -* ]] || { echo "usage: kafka-backup.sh DIRECTORY [options of kafka-cli, such as -c PROFILE]" >&2; exit 2; }
backup=${1%/}
shift
[[ ! -e $backup ]] || { echo "kafka-backup.sh: $backup already exists" >&2; exit 1; }
# By default, brokers abort an abandoned transaction within 70 seconds.
[[ " $*" == *" --timeout"* ]] || timeout=(--timeout 90)

partial=$(mktemp -d "$backup.partial.XXXXXX")
trap 'rm -rf "$partial"; echo "kafka-backup.sh: failed; nothing was saved" >&2' EXIT

topics=$(kafka-cli topics list "$@")
kafka-cli export "$@" >"$partial/cluster.yaml"
for topic in $topics; do
  if [[ $topic == _kafka-cli-copy ]]; then
    echo "$topic: its records are left out, because the progress of copies applies only to this cluster" >&2
    continue
  fi
  # export has only a topic's own settings, and another cluster may have other defaults.
  kafka-cli configs get "$@" --all -- "$topic" | awk -F '\t' '$4 != "topic" &&
    $2 ~ /^(cleanup.policy|retention.(ms|bytes)|max.message.bytes|message.timestamp.after.max.ms)$/ { print $2 "=" $3 }' >"$partial/$topic.cfg"
  # With an explicit end, consume waits for open transactions. With --end, it would leave out all records after them.
  kafka-cli offsets "$@" -- "$topic" | while read -r _ partition earliest latest; do
    [[ $earliest == "$latest" ]] || kafka-cli consume "$@" "${timeout[@]}" -p "$partition" -o ":$latest" \
      --read-committed --no-registry --json -X auto.offset.reset=none -- "$topic" || exit
  done | gzip >"$partial/$topic.gz"
  count=$(gzip -dc "$partial/$topic.gz" | wc -l)
  echo "$topic $((count))"
  echo "$topic: saved $((count)) records" >&2
done >"$partial/counts"

find "$partial" -exec sync {} +
mv "$partial" "$backup"
trap - EXIT
