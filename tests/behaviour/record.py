#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Lists the rows that differ from results.txt, the worse ones first, and fails if there are any. Build the target `behaviour` first."""

import argparse
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from itertools import zip_longest
from pathlib import Path

from other_commit import program_for
from rows import COLUMNS, RANKS, difference, line_of, worst

RESULTS = Path(__file__).resolve().with_name("results.txt")
# If the first FEW seeds give matching rows, one is enough for later checks. Otherwise the row has the worst of MANY.
FEW, MANY = 5, 24


def run(program, name, seed):
    ended = subprocess.run([program, *name, str(seed)], stdout=subprocess.PIPE, timeout=300)
    if ended.returncode != 0:
        return dict.fromkeys(COLUMNS, "0") | {"events": "hangs" if ended.returncode == 3 else "crashes"}
    *cells, events = ended.stdout.splitlines()[-1].decode().split()
    events = re.sub("connect_failed|connection_lost|request_timed_out", "connection_error", events)  # which of them comes first is random
    row = dict(zip(COLUMNS, [*cells, "1", events], strict=True))
    return row | {column: f"{float(row[column]):.1f}" for column in ("wait", "total")}


def measurements(program, name, first_seed, is_random):
    """The worst of more and more seeds. The last one is the row to record."""
    rows = []
    while len(rows) < (MANY if is_random else FEW):
        rows.append(run(program, name, first_seed + len(rows)))
        is_random = is_random or any(difference(worst(rows), worst([one])) for one in rows)
        if not is_random or len(rows) >= FEW:
            yield worst(rows) | {"seeds": str(MANY if is_random else 1)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pattern", nargs="?", default="", help="only rows whose 'JOB SITUATION' contains this regular expression")
    parser.add_argument("--build", type=lambda text: Path(text).resolve(), default=RESULTS.parents[2] / "build/release")
    parser.add_argument("--first-seed", type=int, default=1)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--update", action="store_true", help="rewrite the rows that differ")
    mode.add_argument("--against", metavar="COMMIT", help="compare with that commit's libraries instead")
    options = parser.parse_args()
    program = options.build / "bin/behaviour"
    listed = dict.fromkeys(tuple(line.split()) for line in subprocess.check_output(program, text=True).splitlines())
    recorded = {(job, where): dict(zip(COLUMNS, cells)) for job, where, *cells in map(str.split, RESULTS.read_text().splitlines()[1:])}
    names = [name for name in (listed if options.against else listed | recorded) if re.search(options.pattern, " ".join(name))]
    if not names:
        parser.error("no row matches")
    other = options.against and program_for(options.against, RESULTS.parents[2], options.build)

    def measure(which, name):
        return measurements(which, name, options.first_seed, recorded.get(name, {}).get("seeds") == str(MANY)) if name in listed else [None]

    def compare(name):
        """Further seeds run only while the row differs."""
        old = new = None
        for next_old, next_new in zip_longest(measure(other, name) if other else [recorded.get(name)], measure(program, name)):
            if not (found := difference(old := next_old or old, new := next_new or new)):
                return None
        return *found, new

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        changes = {name: found for name, found in zip(names, pool.map(compare, names)) if found}
    for name, (rank, text, _) in sorted(changes.items(), key=lambda one: RANKS.index(one[1][0])):
        print(f"{rank}: {' '.join(name)}: {text}")
    print(f"{len(changes)} of {len(names)} rows differ")
    if options.update:
        recorded |= {name: row for name, (_, _, row) in changes.items()}
        lines = [line_of(name, recorded[name]) for name in listed | recorded if recorded.get(name)]
        RESULTS.write_text(line_of(("job", "situation"), dict(zip(COLUMNS, COLUMNS))) + "".join(lines))
    return bool(changes) and not options.update


raise SystemExit(main())
