# SPDX-License-Identifier: Apache-2.0
"""Which rows of results.txt are bad, and whether reasons.md explains exactly those."""

import re
from fnmatch import fnmatchcase
from typing import NamedTuple

BAD_EVENTS = {"hangs", "crashes", "does_not_end", "blocks_creation", "exceeds_queue_limit", "undoes_commit"}
# The suite `readme` checks that the page and the anchor exist.
EXPLANATION = re.compile(r"open: .+|\[.+\]\(\.\./\.\./docs/[\w-]+\.md#[\w-]+\)")


class Reason(NamedTuple):
    jobs: str
    situations: str
    explanation: str

    def covers(self, job, situation):
        return matches(job, self.jobs) and matches(situation, self.situations)


def matches(name, cell):
    return any(fnmatchcase(name, pattern) for pattern in re.findall("`([^`]+)`", cell))


def reasons_in(page):
    """The rows of its tables."""
    lines = [line for line in page.splitlines() if line.startswith("| `")]
    return [Reason(*(cell.strip() for cell in line.strip("|").split("|"))) for line in lines]


def is_bad(row):
    return row["failed"] != "0" or row["skipped"] != "0" or bool(BAD_EVENTS.intersection(row["events"].split(",")))


def complaints(rows, reasons):
    """`rows` maps a job and a situation to their row. The first reason that covers a row is its reason."""
    out, used = [], set()
    for name, row in rows.items():
        if not is_bad(row):
            continue
        reason = next((one for one in reasons if one.covers(*name)), None)
        used.add(reason)
        if reason is None:
            out.append(f"a bad row has no reason: {' '.join(name)}")
    for one in reasons:
        if one not in used:
            out.append(f"a reason has no bad row: {one.jobs} in {one.situations}")
        if not EXPLANATION.fullmatch(one.explanation):
            out.append(f"a reason is neither open nor a link to a section of the manual: {one.explanation}")
    return out
