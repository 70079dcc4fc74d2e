#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""called_functions.py LIBRARY PROGRAM...: each function of librdkafka.so.1 is missing, or a test program imports it."""

import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]


def symbols(kind, path):
    command = ["nm", "--dynamic", kind, "--format=just-symbols", path]
    names = subprocess.run(command, check=True, capture_output=True, text=True).stdout.split()
    return {name for name in names if name.startswith("rd_kafka_")}


def main(library, *programs):
    exported = symbols("--defined-only", library)
    missing = set(re.findall(r"\brd_kafka_\w+(?=,)", (ROOT / "src/rdkafka/absent.cpp").read_text()))
    uncalled = exported - missing
    for program in programs:
        uncalled -= symbols("--undefined-only", program)
    for name in sorted(uncalled):
        print("no test calls", name)
    print(f"{len(exported)} functions, {len(exported & missing)} of them missing, {len(uncalled)} without a test")
    return bool(uncalled) or not exported


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
