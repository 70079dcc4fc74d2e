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
