#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# private_names.sh ARCHIVE LIST AR RANLIB: replaces ARCHIVE with one whose namespace is rd_ak instead of kafka, and whose members have
# unique names. The file LIST has one object per line.
#
# Programs for librdkafka often have a namespace kafka of their own. The native library shares these objects, and must keep that name,
# so it is changed after compiling. Renaming symbols with objcopy is not enough: `catch` and dynamic_cast compare the names of types,
# which are data. Replacing the mangled name with one of the same length reaches symbols, COMDAT groups and type names alike, and
# moves nothing in the file.
set -eu
archive=$1 list=$2 ar=$3 ranlib=$4
export LC_ALL=C
name=$(basename "$archive" .a)
work=$(mktemp -d "$archive.XXXXXX")
trap 'rm -rf "$work"' EXIT

keep_archive() {
  echo "asio-kafka: warning: $name.a keeps its names in the namespace kafka, and may repeat member names, because $1." \
    "A program that links it must not define names of its own in that namespace." >&2
  exit 0
}

# contains FILE REGEX. BusyBox's grep reads a line only up to a null byte.
contains() { tr '\000' '\n' <"$1" | grep -E "$2" >/dev/null; }

# Intermediate code is compressed, so its names cannot be replaced.
is_machine_code() {
  case $(od -An -tx1 -N4 "$1" | tr -d ' ') in
    7f454c46 | c[ef]faedfe | cafebabe) ! contains "$1" '[.](gnu|llvm)[.]lto' ;;  # ELF, Mach-O, universal Mach-O
    *) false ;;
  esac
}

# The members keep their order, also when they are sorted by name, because the linker uses the first copy of an inline function.
number=1000
while IFS= read -r object; do
  is_machine_code "$object" || keep_archive "it is compiled for link-time optimization, or is neither ELF nor Mach-O"
  number=$((number + 1))
  member=$work/${name}_${number}_${object##*/}
  # kafka_boost is the private Asio (io/private_asio.hpp). A native library in the same program may have another version of it,
  # or of Boost.Nowide.
  if ! sed -e s/5kafka/5rd_ak/g -e s/kafka_boost/rd_ak_boost/g -e s/6nowide/6rd_ak_/g <"$object" >"$member" ||
    [ "$(wc -c <"$object")" != "$(wc -c <"$member")" ] || contains "$member" 5kafka; then
    keep_archive "this sed cannot edit binary files (GNU sed can)"
  fi
done <"$list"

# D omits times and owners, for reproducible builds. Apple's tools may lack it.
"$ar" qcD "$work/new.a" "$work/$name"_* 2>/dev/null || "$ar" qc "$work/new.a" "$work/$name"_* || keep_archive "$ar cannot write it"
"$ranlib" -D "$work/new.a" 2>/dev/null || "$ranlib" "$work/new.a" || keep_archive "$ranlib cannot index it"
mv "$work/new.a" "$archive"
