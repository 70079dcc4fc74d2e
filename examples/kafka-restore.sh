#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Frozen: this script stays for the users of 0.9.0. Use kafka-cli restore, and make changes there.
# Runs kafka-cli restore. Uses the kafka-cli beside this script if the PATH has none, or an older binary.
[[ $1 && $1 != -* ]] || { echo "usage: kafka-restore.sh DIRECTORY [TOPIC...] [options of kafka-cli, such as -c PROFILE]" >&2; exit 2; }

program=$(dirname "$(readlink -f "${BASH_SOURCE[0]:-$0}")")/kafka-cli
is_defined() { [[ $(type -t kafka-cli) =~ alias|function ]]; }
is_wrapper() { is_defined || grep -qsI '' "$(type -P kafka-cli)"; }
# A wrapper is never replaced, because it may choose the cluster.
if [[ ! -x $program ]] || is_wrapper || [[ $(kafka-cli restore --help 2>/dev/null </dev/null) == *"kafka-cli restore"* ]]; then
  program=kafka-cli
fi
# The shell expands an alias only where its name is written out.
run_program() { if is_defined; then kafka-cli "$@"; else "$program" "$@"; fi; }

# A kafka-cli that runs elsewhere, as with docker or ssh, could find another directory of that name.
[[ -d $1 ]] || { echo "kafka-restore.sh: $1 is not a directory" >&2; exit 1; }
# A script that has sourced this one continues after a success.
is_defined || [[ ${BASH_SOURCE[0]:-$0} != "$0" ]] || exec "$program" restore "$@"
run_program restore "$@" || exit
