# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# What the checks of packages share. They set: name, for messages; here, this folder; compiler; config, the build type.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

step() { printf '== %s: %s\n' "${name:?}" "$*"; }
fail() { printf 'package: %s\n' "$*" >&2; exit 1; }

# quietly COMMAND...: its output only when it fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "failed: $*"; }; }

# compile OBJECT SOURCE OPTION...: with ccache, the tests share what they compile alike, although each has its own folder.
compile() (
  cd "$work" || exit
  launcher=$(command -v ccache || echo env)
  export CCACHE_BASEDIR=$work CCACHE_SLOPPINESS=include_file_mtime,include_file_ctime # the headers were just installed
  quietly "$launcher" "${compiler:?}" -std=c++20 "${@:3}" -c "$2" -o "$1"
)

build_program() { # DIRECTORY OPTION...
  quietly cmake -G Ninja -S "${here:?}/program" -B "$1" -DCMAKE_CXX_COMPILER="${compiler:?}" \
    -DCMAKE_BUILD_TYPE="${config?}" "${@:2}"
  quietly cmake --build "$1" --target program
}

# copy_sources DIRECTORY: the files of the checkout as they are now, committed or not.
copy_sources() {
  local checkout=${here:?}/../..
  mkdir -p "$1"
  git -C "$checkout" ls-files -z --cached --others --exclude-standard |
    tar -c -C "$checkout" --null --ignore-failed-read -T - | tar -x -C "$1"
}

# run_rdkafka_program static|shared PROGRAM: it has that kind of our librdkafka, and sends its record.
run_rdkafka_program() {
  local kind=static
  [[ $(readelf -d "$2") != *NEEDED*librdkafka.so.1* ]] || kind=shared
  [[ $kind == "$1" ]] || fail "$2 has the $kind librdkafka"
  quietly "$2"
  grep -q 'asio-kafka as librdkafka' "$work/log" || fail "$2 runs on another librdkafka"
}

# try_rdkafka_project static|shared C|CXX OPTION...: builds rdkafka_program with CMake, and runs it. The projects of one language
# share a folder, so that CMake examines the compiler once.
try_rdkafka_project() {
  local folder=$work/rdkafka-${name:?}-$2
  rm -f "$folder/program"
  quietly cmake -G Ninja -S "${here:?}/rdkafka_program" -B "$folder" -DLANGUAGE="$2" -DCMAKE_CXX_COMPILER="${compiler:?}" \
    -DCMAKE_BUILD_TYPE="${config?}" -U 'found_*' -U '__pkg_config_*' -U RDKAFKA_BUILD_STATIC "${@:3}"
  quietly cmake --build "$folder" --target program
  run_rdkafka_program "$1" "$folder/program"
}
