# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034
# What the tests with other people's programs share. These come from the package registries into $cache, never into the project.
set -euo pipefail
[[ ${1-} != --help && ${1-} != -h ]] || exec sed -n '/^[^#]/q; /shellcheck/d; 3,$s/^# \{0,1\}//p' "$0"

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../../.." && pwd)
build=${KAFKA_BUILD:-$root/build/release}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/asio-kafka/rdkafka-tests
librdkafka=$cache/librdkafka-2.16.0
run=$build/bin/asio-kafka-run
cli=$build/bin/kafka-cli
mkdir -p "$cache"
work=$(mktemp -d "$cache/work.XXXXXX")

clean_up() {
  jobs -p | xargs -r kill 2>/dev/null || true
  wait
  [[ ! -d $work/broker ]] || "$root/scripts/broker" stop --dir "$work/broker" >/dev/null
  rm -rf "$work"
}
trap clean_up EXIT

die() { printf '%s: %s\n' "${0##*/}" "$*" >&2; exit 1; }
quietly() { "$@" >"$work/quiet.log" 2>&1 || { cat "$work/quiet.log" >&2; die "failed: $*"; }; }

[[ -x $run ]] || die "$run is missing: build it, or name the build in KAFKA_BUILD"

bring_librdkafka() {
  [[ ! -d $librdkafka ]] || return 0
  quietly npm pack --pack-destination "$work" @confluentinc/kafka-javascript@1.11.1
  tar -xzf "$work"/*.tgz -C "$work" package/deps/librdkafka
  mv -T "$work/package/deps/librdkafka" "$librdkafka" 2>/dev/null || [[ -d $librdkafka ]]  # another test was quicker
}

# start_cluster OPTION...: the embedded one, until the script ends. Sets $brokers.
start_cluster() {
  local log
  log=$(mktemp "$work/cluster.XXXXXX")
  "$cli" fake --port 0 "$@" >"$log" 2>&1 &
  until brokers=$(grep -om1 '127.0.0.1:[0-9:,.]*' "$log"); do
    kill -0 $! || die "the embedded cluster ended: $(<"$log")"
    sleep 0.05
  done
}
