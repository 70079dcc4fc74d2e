#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""hidden_plugin.py PLUGIN: fails unless it exports its own function and nothing in namespace kafka."""
import re
import subprocess
import sys


def main() -> None:
    exported = subprocess.check_output(["nm", "--dynamic", "--defined-only", "--just-symbols", sys.argv[1]], text=True).split()
    if "ship" not in exported:
        sys.exit("the plugin does not export its function")
    if ours := [name for name in exported if re.match(r"_Z[A-Z]*5kafka", name)]:
        sys.exit("\n".join(ours))


if __name__ == "__main__":
    main()
