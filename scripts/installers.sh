# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# The installers that scripts/setup and scripts/targets/setup share. Each does nothing if its packages are already installed.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/asio-kafka

# Debian 12's usual Boost is too old, but it has a second one.
boost=libboost-dev
if grep -qs '^VERSION_CODENAME=bookworm$' /etc/os-release; then boost=libboost1.81-dev; fi
# shellcheck disable=SC2034  # for the scripts that source this one
libraries=("$boost" zlib1g-dev liblz4-dev libzstd-dev libsnappy-dev libdeflate-dev libssl-dev libcli11-dev)

# announce TEXT: says what is about to be installed. In a dry run, it lists that on standard output instead, and fails.
announce() {
  if [[ -n ${dry_run-} ]]; then echo "  $1" && return 1; fi
  echo "setup: installing $1" >&2
}

# install_debian PACKAGE[:PROGRAM]...: with a program, the package is skipped if that program is in PATH.
install_debian() {
  local each missing=() as_root=() apt
  if ! command -v apt-get >/dev/null; then
    echo "setup: apt-get was not found; install any of these manually if they are missing: ${*%%:*}" >&2
    return
  fi
  for each in "$@"; do
    if [[ $each == *:* ]] && command -v "${each#*:}" >/dev/null; then continue; fi
    [[ $(dpkg-query -W -f '${db:Status-Status}' "${each%%:*}" 2>/dev/null) == installed ]] || missing+=("${each%%:*}")
  done
  ((${#missing[@]})) || return 0
  announce "with apt-get: ${missing[*]}" || return 0
  ((EUID == 0)) || as_root=(sudo)
  apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300)
  "${apt[@]}" update >&2
  "${apt[@]}" install --no-install-recommends "${missing[@]}" >&2
}

# install_python FOLDER PACKAGE==VERSION...: programs that Debian lacks, or has too old.
install_python() {
  local folder=$cache/$1
  shift
  if [[ ! -e "$folder/$*" ]]; then
    announce "in $folder: $*" || return 0
    python3 -m venv "$folder"
    "$folder/bin/pip" install --quiet --disable-pip-version-check "$@" >&2
    touch "$folder/$*"
  fi
}

# install_conda FOLDER ARGUMENT...: an environment with packages of conda-forge.
install_conda() {
  local folder=$cache/$1
  shift
  [[ ! -f $folder/arguments || $(<"$folder/arguments") != "$*" ]] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "setup: micromamba is not in PATH. Install it as described in the Mamba manual (\"Micromamba Installation\")" >&2
    return 1
  fi
  announce "in $folder: $*" || return 0
  rm -rf "$folder"
  micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$folder" "$@" >&2
  echo "$*" >"$folder/arguments"
}

# unpack_maven FOLDER ARTIFACT: an archive from Maven Central.
unpack_maven() {
  local root=$cache/$1
  [[ ! -e $root/unpacked ]] || [[ $(<"$root/unpacked") != "$2" ]] || return 0
  announce "in $root: $2" || return 0
  rm -rf "$root"
  mkdir -p "$root"
  (cd "$root" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.6.1:unpack -Dartifact="$2" -DoutputDirectory=. \
    -DmarkersDirectory=markers </dev/null >&2)
  echo "$2" >"$root/unpacked"
}

# install_jars FOLDER ARTIFACT...: just these jars from Maven Central, without their dependencies.
install_jars() {
  local root=$cache/$1 each
  shift
  [[ ! -e $root/copied ]] || [[ $(<"$root/copied") != "$*" ]] || return 0
  announce "in $root: $*" || return 0
  rm -rf "$root"
  mkdir -p "$root"
  for each in "$@"; do
    (cd "$root" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy -Dartifact="$each" -DoutputDirectory=. </dev/null >&2)
  done
  echo "$*" >"$root/copied"
}

# Apache Avro for Java with its code generator, and Jackson. tests/integration and bench/serdes look for them here.
install_avro_java() { install_jars avro-java org.apache.avro:avro-tools:1.12.2; }

# unpack_packages FOLDER PACKAGE...: only these packages of Debian, in a folder of their own. Unlike installing them, this starts no
# service.
unpack_packages() {
  local root=$cache/$1 work each apt
  shift
  [[ ! -e $root/unpacked ]] || [[ $(<"$root/unpacked") != "$*" ]] || return 0
  if ! command -v apt-get >/dev/null; then
    echo "setup: apt-get was not found; install any of these manually if they are missing: $*" >&2
    return
  fi
  announce "in $root: $*" || return 0
  work=$(mktemp -d)
  chmod 755 "$work"  # apt reads it as another user
  mkdir -p "$work"/{lists/partial,cache,packages}
  ((EUID != 0)) || chown _apt "$work/packages"
  apt=(apt-get -qq -o Dir::State::lists="$work/lists" -o Dir::Cache="$work/cache")
  "${apt[@]}" update >&2
  (cd "$work/packages" && "${apt[@]}" download "$@" >&2)
  rm -rf "$root"
  mkdir -p "$root"
  for each in "$work"/packages/*.deb; do dpkg-deb --extract "$each" "$root"; done
  rm -rf "$work"
  echo "$*" >"$root/unpacked"
}

# unpack_debian ARCHITECTURE PACKAGE...: these packages of Debian, and all that they need, in a folder of their own. The system does
# not change: it could install them only in the same versions as its own.
unpack_debian() {
  local architecture=$1 root=$cache/$1 work each info file apt
  shift
  [[ ! -e $root/unpacked ]] || [[ $(<"$root/unpacked") != "$*" ]] || return 0
  work=$(mktemp -d)
  chmod 755 "$work"  # apt reads it as another user
  mkdir -p "$work"/{state,lists/partial,cache/archives/partial}
  touch "$work/status"
  apt=(apt-get -qq -y -o APT::Architecture="$architecture" -o APT::Architectures="$architecture"
    -o Dir::State="$work/state" -o Dir::State::lists="$work/lists" -o Dir::State::status="$work/status" -o Dir::Cache="$work/cache")
  echo "setup: unpacking $* for $architecture" >&2
  "${apt[@]}" update >&2
  "${apt[@]}" install --download-only --no-install-recommends "$@" >&2
  rm -rf "$root"
  mkdir -p "$root/var/lib/dpkg/info"
  for each in "$work"/cache/archives/*.deb; do
    dpkg-deb --extract "$each" "$root"
    # What dpkg-shlibdeps asks, to tell the versions that our packages need.
    info=$root/var/lib/dpkg/info/$(dpkg-deb --field "$each" Package)
    dpkg-deb --control "$each" "$work/control"
    for file in "$work"/control/{symbols,shlibs}; do [[ ! -e $file ]] || mv "$file" "$info.${file##*/}"; done
    dpkg-deb --fsys-tarfile "$each" | tar -t | sed "s|^\.|$root|; s|/$||" >"$info.list"
    printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$each")" >>"$root/var/lib/dpkg/status"
    rm -r "$work/control"
  done
  # Some links would lead out of the folder.
  find "$root" -type l -lname '/*' -printf '%l\0%p\0' | while read -r -d '' target && read -r -d '' each; do
    ln -srfn "$root$target" "$each"
  done
  rm -rf "$work"
  echo "$*" >"$root/unpacked"
}
