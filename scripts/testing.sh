# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# The steps that scripts/test, scripts/lint and scripts/seeds share.

summary='' passed=0 failed=0 skipped=0

# prepare DURATION SETUP_OPTION...: says what is ahead, and installs what is missing.
prepare() {
  local missing
  missing=$(scripts/setup --dry-run "${@:2}")
  echo "scripts/${0##*/} takes $1."
  if [[ -n $missing ]]; then printf 'It will install:\n%s\n' "$missing"; else echo "It has nothing to install."; fi
  scripts/setup "${@:2}"
  [[ -z $missing ]] || summary+="setup: $(time_since 0)"$'\n'
}

find_opentelemetry() {
  export CMAKE_PREFIX_PATH="${CMAKE_PREFIX_PATH:+$CMAKE_PREFIX_PATH:}${XDG_CACHE_HOME:-$HOME/.cache}/asio-kafka/opentelemetry"
}

# configure PRESET OPTION...: every time, so that newly installed packages are found.
configure() { cmake --preset "$@" -DKAFKA_BUILD_TESTS=ON >/dev/null; }

choose_fresh_seeds() { export KAFKA_SIM_FIRST=${KAFKA_SIM_FIRST:-$(date +%s)000}; }

# time_since SECONDS
time_since() { printf '%d min %02d s' $(((SECONDS - $1) / 60)) $(((SECONDS - $1) % 60)); }

# in_build NAME COMMAND...: the thread sanitizer of gcc 12 cannot place its shadow where the kernel randomizes addresses by 32 bits.
in_build() {
  if [[ $1 == tsan ]] && setarch "$(uname -m)" -R true 2>/dev/null; then setarch "$(uname -m)" -R "${@:2}"; else "${@:2}"; fi
}

# Copies ctest's output, but of the tests that pass only one every ten seconds.
show_progress() {
  local line shown=$SECONDS
  while IFS= read -r line; do
    if [[ $line =~ ^\ *[0-9]+/[0-9]+\ Test.*\ Passed\ +[0-9.]+\ sec$ ]]; then
      ((SECONDS - shown >= 10)) || continue
      shown=$SECONDS line=${line%% ..*}
    fi
    [[ $line =~ ^\ +Start\ +[0-9]+: ]] || printf '%s\n' "$line"
  done
}

# run_tests NAME TESTS_PER_PROCESSOR CTEST_OPTION...: runs tests of build/NAME and adds them to the summary.
run_tests() {
  local name=$1 log=build/$1/ctest.log begin=$SECONDS status=0 good bad left_out details
  in_build "$name" ctest --test-dir "build/$name" --output-on-failure --no-tests=error --parallel $(($2 * $(nproc))) "${@:3}" 2>&1 |
    tee "$log" | show_progress || status=$?
  details=$(
    awk '/^The following tests did not run:/ { kind = "skipped" } /^The following tests FAILED:/ { kind = "FAILED" }
      kind && sub(/^\t *[0-9]+ - /, "") { print "  " kind ": " $0 }' "$log"
    # A Python class passes if only some of its methods are skipped.
    awk 'sub(/^[0-9]+\/[0-9]+ Test: /, "") { name = $0 } /^Ran [0-9]+ tests? in / { ran = $2 }
      /^OK \(skipped=/ { gsub(/[^0-9]/, ""); if ($0 != ran) print "  partly skipped: " name " (" $0 " of " ran ")" }' \
      "build/$name/Testing/Temporary/LastTest.log"
  )
  good=$(grep -acE '^ *[0-9]+/[0-9]+ Test.* Passed +[0-9.]+ sec$' "$log") || true
  bad=$(grep -c '^  FAILED' <<<"$details") || true
  left_out=$(grep -c '^  skipped' <<<"$details") || true
  if ((status != 0 && bad == 0)); then bad=1 details="  FAILED: $(tail -n 2 "$log" | paste -sd ' ')"; fi
  summary+="$name: $((good + bad + left_out)) tests in $(time_since "$begin"); see $log"$'\n'${details:+$details$'\n'}
  passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + left_out))
}

# run_script COMMAND...: counts as one test. After a failure, the summary repeats the end of its output.
run_script() {
  local log
  log=$(mktemp)
  if "$@" 2>&1 | tee "$log" && ((PIPESTATUS[0] == 0)); then
    passed=$((passed + 1))
  else
    failed=$((failed + 1)) summary+="$(tail -n 40 "$log")"$'\n'"  FAILED: $*"$'\n'
  fi
  rm -f "$log"
}

# Prints the summary, and fails if a test has.
finish() {
  printf '\n%stotal: %s\n%d passed, %d failed, %d skipped\n' "$summary" "$(time_since 0)" "$passed" "$failed" "$skipped"
  ((failed == 0))
}
