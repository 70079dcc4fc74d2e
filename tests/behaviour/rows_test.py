# SPDX-License-Identifier: Apache-2.0
import unittest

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


unittest.main()
