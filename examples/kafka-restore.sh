#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs kafka-cli restore. Uses the kafka-cli beside this script if the PATH has none, or one without that command.
[[ $1 && $1 != -* ]] || { echo "usage: kafka-restore.sh DIRECTORY [TOPIC...] [options of kafka-cli, such as -c PROFILE]" >&2; exit 2; }
program=$(dirname "$(readlink -f "$0")")/kafka-cli
[[ -x $program && $(kafka-cli restore --help 2>/dev/null </dev/null) != *"kafka-cli restore"* ]] || program=kafka-cli
[[ $(type -t "$program") == function ]] || exec "$program" restore "$@"
"$program" restore "$@"
