# SPDX-License-Identifier: Apache-2.0
"""Runs a check, unless it has already passed with the same command, programs and file contents.

Only passes are cached, so a failure always prints its findings. The cache does not depend on where the checkout is.
"""
import argparse
import functools
import hashlib
import os
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

from checkout import Tree

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "asio-kafka"
RESULTS = Path(os.environ.get("KAFKA_LINT_CACHE") or CACHE / "lint")


@functools.cache
def identity_of(program: str) -> str:
    """Changes when the program is replaced."""
    path = shutil.which(program)
    return f"{os.path.getsize(path)} {os.path.getmtime(path)}" if path else "missing"


class Results:
    """The checks that have passed. It reads each file once, so it serves one run."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.digests: dict[Path, str] = {}

    def entry(self, words: Iterable[str], files: Iterable[str | Path]) -> Path:
        """A file that exists if a check has passed with these words and the contents of these files."""
        paths = {self.root / name for name in files}
        for path in paths - self.digests.keys():
            self.digests[path] = hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else "missing"
        lines = [*words, *sorted(f"{self.digests[path]} {path}" for path in paths)]
        return RESULTS / hashlib.sha256("\0".join(lines).replace(str(self.root), "").encode()).hexdigest()


def record_pass(entry: Path) -> None:
    entry.parent.mkdir(parents=True, exist_ok=True)
    entry.touch()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2])
    parser.add_argument("--reads", nargs="+", required=True, metavar="PATH", help="files and folders; the command's own count too")
    parser.add_argument("--runs", nargs="+", default=[], metavar="PROGRAM", help="what the command starts")
    parser.add_argument("command", nargs="+")
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    files = [Path(word) for word in arguments.command[1:] if os.path.isabs(word) and os.path.isfile(word)]
    for path in (root / name for name in arguments.reads):
        files += [path / name for name in Tree(path).files()] if path.is_dir() else [path]
    entry = Results(root).entry([*arguments.command, *map(identity_of, [arguments.command[0], *arguments.runs])], files)
    if entry.exists():
        return 0
    code = subprocess.run(arguments.command).returncode
    if code == 0:
        record_pass(entry)
    return code


if __name__ == "__main__":
    sys.exit(main())
