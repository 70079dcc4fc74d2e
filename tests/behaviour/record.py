#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Lists the rows that differ from results.txt, the worse ones first, and fails if there are any, or if reasons.md does not fit the
bad rows. Build the target `behaviour` first."""

import argparse
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from other_commit import program_for
from reasons import complaints, reasons_in
from rows import COLUMNS, RANKS, difference, line_of, worst

RESULTS = Path(__file__).resolve().with_name("results.txt")
REASONS = RESULTS.with_name("reasons.md")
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


class Measurement:
    """A row of one program, which becomes more certain with each further seed."""

    def __init__(self, program, name, first_seed, is_random):
        self.program, self.name, self.first_seed, self.is_random = program, name, first_seed, is_random
        self.rows = []
        self.refine()

    def is_final(self):
        return len(self.rows) >= (MANY if self.is_random else FEW)

    def add_seed(self):
        self.rows.append(run(self.program, self.name, self.first_seed + len(self.rows)))
        if any(difference(worst(self.rows), worst([one])) for one in self.rows):
            self.is_random = True

    def refine(self):
        if not self.is_final():
            self.add_seed()
        while self.is_random and len(self.rows) < FEW:
            self.add_seed()

    def row(self):
        return worst(self.rows) | {"seeds": str(MANY if self.is_random else 1)}


class Recorded:
    """A row that needs no run, or None."""

    def __init__(self, row):
        self.fixed = row

    def is_final(self):
        return True

    def refine(self):
        pass

    def row(self):
        return self.fixed


def compare(old, new):
    """The rank and description of the change, and the new row; or None. Further seeds run only while the rows differ."""
    while found := difference(old.row(), new.row()):
        if old.is_final() and new.is_final():
            return *found, new.row()
        old.refine()
        new.refine()
    return None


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

    def change_of(name):
        row = recorded.get(name)
        is_random = row is not None and row["seeds"] == str(MANY)
        old = Measurement(other, name, options.first_seed, is_random) if other else Recorded(row)
        new = Measurement(program, name, options.first_seed, is_random) if name in listed else Recorded(None)
        return compare(old, new)

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        changes = {name: found for name, found in zip(names, pool.map(change_of, names)) if found}
    for name, (rank, text, _) in sorted(changes.items(), key=lambda one: RANKS.index(one[1][0])):
        print(f"{rank}: {' '.join(name)}: {text}")
    print(f"{len(changes)} of {len(names)} rows differ")
    if options.update:
        recorded |= {name: row for name, (_, _, row) in changes.items()}
        lines = [line_of(name, recorded[name]) for name in listed | recorded if recorded.get(name)]
        RESULTS.write_text(line_of(("job", "situation"), dict(zip(COLUMNS, COLUMNS))) + "".join(lines))
    unexplained = complaints({name: row for name, row in recorded.items() if row}, reasons_in(REASONS.read_text()))
    for text in unexplained:
        print(f"{REASONS.name}: {text}")
    return bool(unexplained) or (bool(changes) and not options.update)


raise SystemExit(main())
