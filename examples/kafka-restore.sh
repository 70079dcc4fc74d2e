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
last_records_of() {
  kafka offsets -- "$1" | while read -r _ partition _; do
    kafka consume -p "$partition" -o -1 -e --read-committed --no-registry --json -- "$1" || exit
  done
}
# Of each partition's last record, which compaction keeps. Leaves out the offset and the timestamp, which a restore can change.
checksum() { LC_ALL=C cut -d , -f 2,5- | LC_ALL=C awk -F , '$1 != at { print last } { at = $1; last = $0 } END { print last }' | cksum; }
settings_of() { kafka-cli configs get "${options[@]}" --all -- "$1"; }

# These checks come first, because the backup's settings could delete the records of a topic that is in use.
existing=$(kafka-cli topics list "${options[@]}")
pending=() warnings=()
while read -r topic saved; do
  count=$(gzip -dc "$backup/$topic.gz" | wc -l)
  [[ $((count)) == "$saved" ]] || fail "$backup/$topic.gz has $((count)) of $saved records"
  count=0
  if grep -qxFe "$topic" <<<"$existing"; then count=$(count_of "$topic"); fi
  if [[ $count != 0 ]]; then
    found=
    if [[ $count == "$saved" ]]; then found=$(last_records_of "$topic" | checksum); fi
    [[ $found == "$(gzip -dc "$backup/$topic.gz" | checksum)" ]] ||
      fail "topic $topic is not empty, and does not match the backup; if an earlier restore left it so, delete it and try again"
  elif [[ $saved != 0 ]]; then
    pending+=("$topic")
  fi
done <"$backup/counts"

kafka apply "$backup/cluster.yaml" --yes --force
while read -r topic _; do
  # What the topic inherited from its brokers replaces other defaults, but no setting of cluster.yaml.
  settings_of "$topic" | awk -F '[\t=]' 'NF == 2 { saved[$1] = $2 }
    NF > 2 && $4 != "topic" && $2 in saved && $3 "" != saved[$2] { print $2 "=" saved[$2] }' /dev/fd/3 - 3<"$backup/$topic.cfg" |
    while read -r setting; do kafka-cli configs set "${options[@]}" -- "$topic" "$setting" || exit; done
done <"$backup/counts"
for topic in "${pending[@]}"; do
  # retention.bytes applies to the compressed size.
  kafka produce --no-registry --json --keep-partition -z zstd -- "$topic" <"$backup/$topic.gz"
done

while read -r topic saved; do
  [[ $saved != 0 ]] || continue
  count=$(count_of "$topic")
  [[ $count == "$saved" ]] || fail "topic $topic has $count of $saved records; check its retention and other producers"
  echo "$topic: has all $saved records" >&2
  retention=$(settings_of "$topic" | awk -F '\t' '{ is[$2] = $3 }
    END { print (is["cleanup.policy"] ~ /delete/ && is["message.timestamp.type"] != "LogAppendTime" ? is["retention.ms"] : -1) }')
  ((retention >= 0)) || continue
  overdue=$(gzip -dc "$backup/$topic.gz" | LC_ALL=C cut -d , -f 4 |
    awk -F : -v due=$(($(date +%s) * 1000 - retention)) '$2 >= 0 && $2 < due { ++n } END { print n + 0 }')
  [[ $overdue == 0 ]] || warnings+=("$overdue records of $topic are older than its retention.ms; raise it now, or brokers may delete them")
done <"$backup/counts"
for warning in "${warnings[@]}"; do echo "kafka-restore.sh: warning: $warning" >&2; done
