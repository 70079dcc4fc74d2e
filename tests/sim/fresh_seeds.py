# SPDX-License-Identifier: Apache-2.0
"""Runs simulations with the seeds from KAFKA_SIM_FIRST on, for a given time. Each gets an equal share of it, and ends with its first failure."""
import argparse
import os
import re
import shlex
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

# From 20 seeds on, simulations also require that their rare faults occurred, which so few seeds may miss by chance.
BATCH_MAX = 16
BATCH_SECONDS = 2
HANG_SECONDS = 300


@dataclass
class Simulation:
    name: str
    next_seed: int
    passed: int = 0
    seconds: float = 0
    running: int = 0
    has_failed: bool = False


def simulations_in(program, patterns, first):
    names = []
    for pattern in patterns or ["*"]:
        # Its exit code is the number of tests.
        listed = subprocess.run([program, "--list-test-names-only", f"[seeded]{escaped(pattern)}"], stdout=subprocess.PIPE, text=True, check=False)
        names += listed.stdout.splitlines() or sys.exit(f"no simulation with seeds is named '{pattern}'")
    return [Simulation(name, first) for name in dict.fromkeys(names)]


def escaped(name):
    return re.sub(r"([,\[\]])", r"\\\1", name)


class Search:
    def __init__(self, program, simulations, seconds, clock=time.monotonic):
        self.program, self.simulations, self.clock = program, simulations, clock
        self.end = clock() + seconds
        self.lock = threading.Lock()

    def next_batch(self):
        with self.lock:
            left = [one for one in self.simulations if not one.has_failed]
            if not left or self.clock() >= self.end:
                return None
            one = min(left, key=lambda each: (each.running, each.seconds))
            count = min(BATCH_MAX, 1 + int(BATCH_SECONDS * one.passed / one.seconds)) if one.seconds else 1
            one.running += 1
            one.next_seed += count
            return one, range(one.next_seed - count, one.next_seed)

    def failure_of(self, one, seeds):
        command = ["env", f"KAFKA_SIM_FIRST={seeds.start}", f"KAFKA_SIM_SEEDS={len(seeds)}", self.program, escaped(one.name)]
        try:
            done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                                  timeout=HANG_SECONDS, check=False)
        except subprocess.TimeoutExpired:
            return f"no end after {HANG_SECONDS} s: {shlex.join(command)}"
        if done.returncode == 0 and "All tests passed" in done.stdout:
            return None
        return f"{done.stdout}FAILED: {shlex.join(command)}"

    def work(self):
        for one, seeds in iter(self.next_batch, None):
            begin = self.clock()
            failure = self.failure_of(one, seeds)
            with self.lock:
                one.running -= 1
                one.seconds += self.clock() - begin
                if failure:
                    one.has_failed = True
                    print(failure, flush=True)
                else:
                    one.passed += len(seeds)

    def run(self, jobs):
        """Prints the result, and returns whether all passed."""
        with ThreadPoolExecutor(jobs) as pool:
            try:
                for worker in [pool.submit(self.work) for _ in range(jobs)]:
                    worker.result()
            finally:
                self.end = 0  # after Ctrl-C, the pool still waits for its workers
        for one in self.simulations:
            print(f"{one.passed:8} {one.name}{': FAILED' if one.has_failed else ''}")
        failed = sum(one.has_failed for one in self.simulations)
        print(f"{sum(one.passed for one in self.simulations)} seeds passed, {failed} failed")
        return failed == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("seconds", type=float)
    parser.add_argument("tests", nargs="*", help="names, which may begin or end with *")
    given = parser.parse_args()
    simulations = simulations_in(given.program, given.tests, int(os.environ.get("KAFKA_SIM_FIRST", "1")))
    return 0 if Search(given.program, simulations, given.seconds).run(len(os.sched_getaffinity(0))) else 1


if __name__ == "__main__":
    sys.exit(main())
