# SPDX-License-Identifier: Apache-2.0
"""Entry point for asio-kafka-run. The launcher script stays inside this package so that it can find the library."""
import os
import signal
import sys
from pathlib import Path


def main() -> None:
    # The program must not inherit what Python changes at its start: it ignores these signals, and may set LC_CTYPE.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    entries = (entry.partition(b"=") for entry in Path("/proc/self/environ").read_bytes().split(b"\0"))
    launcher = str(Path(__file__).parent / "bin/asio-kafka-run")
    os.execvpe("bash", ["bash", launcher, *sys.argv[1:]], {name: value for name, _, value in entries if name})
