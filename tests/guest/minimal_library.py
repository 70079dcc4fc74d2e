#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""minimal_library.py SUBSET CLIENT NAME...: fails unless the first archive has all of these classes and functions and everything that
they call, and nothing of the application's Asio."""
import re
import subprocess
import sys


def symbols(archive: str, option: str) -> set[str]:
    listed = subprocess.check_output(["nm", "--demangle", "--extern-only", "--just-symbols", option, archive], text=True)
    return set(listed.splitlines())


def main() -> None:
    minimal, client = (symbols(archive, "--defined-only") for archive in sys.argv[1:3])
    public = {name for name in client if re.match(rf"kafka::({'|'.join(sys.argv[3:])})\b", name)}
    if len(public) < 20:
        sys.exit("the client library lacks the public functions")
    problems = [f"lacks {name}" for name in (symbols(sys.argv[1], "--undefined-only") & client) - minimal]
    exported = set(re.findall(r"(?m) T (.*)", subprocess.check_output(["nm", "--demangle", sys.argv[2]], text=True)))
    problems += [f"lacks {name}" for name in (public & exported) - minimal]
    problems += [f"contains {name}" for name in minimal if re.search(r"\bboost::(asio|system)\b|^(boost_)?asio_detail_", name)]
    if problems:
        sys.exit("\n".join(sorted(problems)))


if __name__ == "__main__":
    main()
