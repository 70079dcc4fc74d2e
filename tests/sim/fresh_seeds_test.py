# SPDX-License-Identifier: Apache-2.0
"""fresh_seeds.py with a scripted program and clock, and with the simulations. Usage: fresh_seeds_test.py SIMULATIONS"""
import contextlib
import io
import itertools
import re
import sys
import tempfile
import unittest
from pathlib import Path

from fresh_seeds import Search, Simulation, simulations_in

SIMULATIONS = sys.argv.pop(1)
SCRIPT = """#!/bin/sh
for seed in $(seq "$KAFKA_SIM_FIRST" $((KAFKA_SIM_FIRST + KAFKA_SIM_SEEDS - 1))); do
  [ "$1 $seed" != "faulty 101" ] || kill -KILL $$
  echo "$seed" >>"$0.$1"
done
echo All tests passed
"""


def search(program, simulations, clock_readings):
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        passes = Search(str(program), simulations, clock_readings, itertools.count().__next__).run(1)
    return passes, printed.getvalue()


class FreshSeeds(unittest.TestCase):
    def test_a_crash_ends_its_simulation_and_the_others_run_each_seed_once(self):
        with tempfile.TemporaryDirectory() as folder:
            program = Path(folder, "program")
            program.write_text(SCRIPT)
            program.chmod(0o700)
            passes, printed = search(program, [Simulation("faulty", 100), Simulation("sound", 100)], 30)
            tried = [int(seed) for seed in Path(folder, "program.sound").read_text().split()]
        self.assertFalse(passes)
        self.assertRegex(printed, "FAILED: env KAFKA_SIM_FIRST=101 .* faulty")
        self.assertGreater(len(tried), 16)
        self.assertEqual(tried, list(range(100, 100 + len(tried))))
        self.assertTrue(printed.endswith(f"\n{len(tried) + 1} seeds passed, 1 failed\n"), printed)

    def test_a_simulation_is_found_and_run_by_the_start_of_its_name(self):
        passes, printed = search(SIMULATIONS, simulations_in(SIMULATIONS, ["a SOCKS5*"], 1), 2)
        self.assertTrue(passes, printed)
        self.assertTrue(printed.endswith("\n1 seeds passed, 0 failed\n"), printed)

    def test_an_unknown_name_is_refused(self):
        with self.assertRaisesRegex(SystemExit, "no simulation"):
            simulations_in(SIMULATIONS, ["a SOCKS5*", "misspelled*"], 1)

    def test_exactly_the_tests_that_use_seeds_have_the_tag(self):
        for source in Path(__file__).parent.glob("*_test.cpp"):
            for test in re.findall(r"(?ms)^TEST_CASE.*?^}", source.read_text(encoding="utf-8")):
                self.assertEqual("[seeded]" in test, bool(re.search(r"\bseeds( \w+)?\(", test)), test[:200])


if __name__ == "__main__":
    unittest.main()
