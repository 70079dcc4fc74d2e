#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""destroyed_statics.py OBJECT...: fails if a function of the libraries registers the destructor of a static variable. That
destructor would run before those of the application's global objects, which may still use a client."""
import re
import subprocess
import sys


def main() -> None:
    tables = subprocess.run(["readelf", "--relocs", "--wide", *sys.argv[1:]], check=True, capture_output=True, text=True).stdout
    # Each function has its own section, which is named after it.
    sections = re.findall(r"(?ms)^Relocation section '([^']*kafka[^']*)'(.*?)(?=^Relocation section |\Z)", tables)
    if not sections:
        sys.exit("the objects have no function of the libraries")
    registering = [name for name, relocations in sections if "__cxa_atexit" in relocations]
    if registering:
        sys.exit("these functions have a static variable with a destructor:\n" + "\n".join(registering))


if __name__ == "__main__":
    main()
