#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Restores a directory of kafka-backup.sh. It writes only to empty topics, and skips those that it has already restored.
set -eo pipefail

[[ $1 && $1 != -* ]] || { echo "usage: kafka-restore.sh DIRECTORY [options of kafka-cli, such as -c PROFILE]" >&2; exit 2; }
backup=$1
options=("${@:2}")

fail() { echo "kafka-restore.sh: $*" >&2; exit 1; }
kafka() { kafka-cli "$1" "${options[@]}" "${@:2}"; }
# Each restored record has one offset. Retention lowers this count, but compaction does not.
count_of() { kafka offsets -- "$1" | awk '{ sum += $4 - $3 } END { printf "%.0f\n", sum }'; }
records_of() {
  kafka offsets -- "$1" | while read -r _ partition _; do
    kafka consume -p "$partition" -e --read-committed --no-registry --json -- "$1" || exit
  done
}
# Leaves out the offset and the timestamp, which a restore can change.
checksum() { LC_ALL=C cut -d , -f 2,5- | cksum; }

# These checks come first, because the backup's settings could delete the records of a topic that is in use.
existing=$(kafka-cli topics list "${options[@]}")
pending=()
while read -r topic saved; do
  count=$(gzip -dc "$backup/$topic.gz" | wc -l)
  [[ $((count)) == "$saved" ]] || fail "$backup/$topic.gz has $((count)) of $saved records"
  count=0
  if grep -qxFe "$topic" <<<"$existing"; then count=$(count_of "$topic"); fi
  if [[ $count != 0 ]]; then
    found=
    if [[ $count == "$saved" ]]; then found=$(records_of "$topic" | checksum); fi
    [[ $found == "$(gzip -dc "$backup/$topic.gz" | checksum)" ]] ||
      fail "topic $topic is not empty, and does not match the backup; if an earlier restore left it so, delete it and try again"
  elif [[ $saved != 0 ]]; then
    pending+=("$topic")
  fi
done <"$backup/counts"

kafka apply "$backup/cluster.yaml" --yes --force
for topic in "${pending[@]}"; do
  # retention.bytes applies to the compressed size.
  kafka produce --no-registry --json --keep-partition -z zstd -- "$topic" <"$backup/$topic.gz"
done

while read -r topic saved; do
  [[ $saved != 0 ]] || continue
  count=$(count_of "$topic")
  [[ $count == "$saved" ]] || fail "topic $topic has $count of $saved records; check its retention and other producers"
  echo "$topic: has all $saved records" >&2
done <"$backup/counts"
