# SPDX-License-Identifier: Apache-2.0
"""The command line of scripts/mutants. It needs only Python, so that --help works before anything is installed."""

import argparse
import math
import os

DESCRIPTION = """Disables one condition at a time in a copy of the tree, runs the tests that reach it, and lists the survivors.

Without paths, it takes those of tests/mutants/areas.txt. The copy and the results are in build/mutants; a new run replaces them.
"""


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="scripts/mutants", description=DESCRIPTION)
    parser.add_argument("paths", nargs="*", metavar="PATH", help="sources or folders, from the project's root")
    parser.add_argument("--since", metavar="COMMIT", help="only the lines that have changed since HEAD branched from it, committed or not")
    parser.add_argument("--continue", dest="continues", action="store_true", help="keep the last run's product and results, and take over tests/")
    parser.add_argument("--again", metavar="REGEX", default="^$", help="with --continue: these tests have changed; new ones are found without it")
    parser.add_argument("--only", metavar="REGEX", default="", help="the first pass runs only the tests whose names match")
    parser.add_argument("--seed", type=int, help="draws the conditions (1, or the continued run's); another seed leaves out those drawn before")
    parser.add_argument("--count", type=int, help="how many conditions a new seed draws (all)")
    parser.add_argument("--minutes", type=float, default=math.inf, help="after the build, start tests only for this long (no limit)")
    parser.add_argument("--seconds-each", type=float, default=30, help="about how much processor time a condition gets (30)")
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count(), help="how many tests (two per CPU) or compilers (one) run at once")
    return parser


if __name__ == "__main__":
    make_parser().parse_args()
