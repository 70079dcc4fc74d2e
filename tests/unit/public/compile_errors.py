# SPDX-License-Identifier: Apache-2.0
"""compile_errors.py SOURCE COMPILER OPTION...: the compiler must report just the errors that SOURCE announces, in their order.

A comment `// error: TEXT` announces one error whose message contains TEXT.
"""

import os
import pathlib
import re
import subprocess
import sys


def main(source: str, *compiler: str) -> int:
    expected = re.findall(r"^ *// error: (.*)", pathlib.Path(source).read_text(), re.MULTILINE)
    command = [*compiler, "-std=c++20", "-fsyntax-only", "-x", "c++", source]
    output = subprocess.run(command, capture_output=True, text=True, check=False, env={**os.environ, "LC_ALL": "C"}).stderr
    reported = re.findall(r"^\S.*?:\d+:\d+: error: (.*)", output, re.MULTILINE)
    if expected and len(reported) == len(expected) and all(text in error for text, error in zip(expected, reported, strict=True)):
        return 0
    print(output, f"Expected these {len(expected)} errors, and got {len(reported)}:", *expected, sep="\n")
    return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
