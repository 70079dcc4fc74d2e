#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs kafka-cli backup. Uses the kafka-cli beside this script if the PATH has none, or one without that command.
[[ $1 && $1 != -* ]] || { echo "usage: kafka-backup.sh DIRECTORY [TOPIC...] [options of kafka-cli, such as -c PROFILE]" >&2; exit 2; }
program=$(dirname "$(readlink -f "$0")")/kafka-cli
[[ -x $program && $(kafka-cli backup --help 2>/dev/null </dev/null) != *"kafka-cli backup"* ]] || program=kafka-cli
[[ $(type -t "$program") == function ]] || exec "$program" backup "$@"
"$program" backup "$@"
