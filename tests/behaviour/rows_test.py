# SPDX-License-Identifier: Apache-2.0
import unittest

from reasons import complaints, reasons_in
from rows import BETTER, CHANGED, COLUMNS, COSTLIER, WORSE, difference, worst

ROW = dict(zip(COLUMNS, "100 0 0 0 0 end,-1 10.0 30.0 100 5 8 0 1 timed_out".split()))


class Rows(unittest.TestCase):
    def test_a_changed_row_has_the_rank_of_its_worst_change(self):
        for change, rank in (({"delivered": "99", "wait": "1.0"}, WORSE), ({"repeated": "1"}, WORSE), ({"committed": "end,none"}, WORSE),
                             ({"events": "closed"}, WORSE), ({"delivered": "101", "wait": "13.0"}, CHANGED), ({"wait": "13.0"}, COSTLIER),
                             ({"warnings": "1"}, COSTLIER), ({"committed": "end,end"}, BETTER), ({"requests": "70"}, BETTER)):
            self.assertEqual(difference(ROW, ROW | change)[0], rank, change)

    def test_several_seeds_give_the_worst_of_each_column(self):
        other = ROW | {"delivered": "99", "wait": "9.0", "events": "closed"}
        self.assertEqual(worst([ROW, other]), ROW | {"delivered": "99", "events": "closed,timed_out"})


class Reasons(unittest.TestCase):
    LINE = "| `poll/*`, `run` | `retention` | [Why](../../docs/groups.md#rebalances) |\n"

    def test_a_bad_row_needs_a_reason_for_its_job_and_situation(self):
        for change in ({"failed": "1"}, {"skipped": "2"}, {"events": "closed,hangs"}):
            rows = dict.fromkeys([("poll/assign", "retention"), ("run", "healthy"), ("run_batches", "retention")], ROW | change)
            self.assertEqual(complaints(rows | {("timer", "healthy"): ROW}, reasons_in(self.LINE)),
                             ["a bad row has no reason: run healthy", "a bad row has no reason: run_batches retention"])

    def test_a_reason_needs_a_bad_row_that_no_earlier_reason_covers(self):
        page = "| `run` | `*` | open: it skips |\n" + self.LINE
        rows = {("run", "retention"): ROW | {"skipped": "1"}, ("poll/assign", "retention"): ROW}
        self.assertEqual(complaints(rows, reasons_in(page)), ["a reason has no bad row: `poll/*`, `run` in `retention`"])

    def test_a_reason_is_open_or_links_to_a_section_of_the_manual(self):
        for text in ("expected", "[Why](../../docs/groups.md)", "[Why](README.md#seeds)"):
            (found,) = complaints({("run", "healthy"): ROW | {"failed": "1"}}, reasons_in(f"| `run` | `*` | {text} |"))
            self.assertIn("neither open nor a link", found)


unittest.main()
