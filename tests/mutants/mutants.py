# SPDX-License-Identifier: Apache-2.0
"""Disables one condition at a time in a copy of the tree, runs the tests that reach it, and lists the survivors.

Without paths, it takes those of tests/mutants/areas.txt. The copy and the results are in build/mutants.
"""

import argparse
import collections
import dataclasses
import math
import os
import pickle
import random
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import suite
from conditions import Condition, with_switches

WORK = Path("build/mutants").resolve()
TREE, STATE = WORK / "tree", WORK / "state.pickle"
BUILD = TREE / "build" / "release"


@dataclasses.dataclass
class Run:
    """Conditions are named by their ids, and tests by their names."""

    conditions: dict[int, Condition]
    # Each test's result without a change, and the conditions whose disabling changes a value in it.
    baseline: dict[str, tuple[suite.Result, set[int]]] = dataclasses.field(default_factory=dict)
    samples: dict[int, list[int]] = dataclasses.field(default_factory=dict)  # by seed
    passed: dict[int, set[str]] = dataclasses.field(default_factory=dict)
    noticed_by: dict[int, str] = dataclasses.field(default_factory=dict)

    def reaching(self, mutant: int) -> set[str]:
        return {name for name, (result, reached) in self.baseline.items() if result.has_passed and mutant in reached}


def git(*arguments: str) -> list[str]:
    return subprocess.check_output(["git", "-c", "core.quotePath=off", *arguments], text=True).splitlines()


def files(*paths: str) -> list[str]:
    return sorted(filter(os.path.isfile, git("ls-files", "--cached", "--others", "--exclude-standard", "--", *paths)))


def changed_lines(path: str, commit: str) -> set[int]:
    hunks = re.findall(r"(?m)^@@ \S+ \+(\d+),?(\d*)", "\n".join(git("diff", "-U0", commit, "--", path)))
    return {int(first) + line for first, count in hunks for line in range(int(count or 1))}


def copy(paths: list[str], sources: set[str]) -> dict[int, Condition]:
    """Gives `sources` their switches. Unchanged files keep their times, and so are not compiled again."""
    found: list[Condition] = []
    for path in paths:
        text, target = Path(path).read_bytes(), TREE / path
        if path in sources:
            text = with_switches(path, text, found)
        if not target.exists() or target.read_bytes() != text:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(text)
            shutil.copymode(path, target)
    return dict(enumerate(found, 1))


def begin(paths: list[str], since: str | None) -> Run:
    areas = re.sub("#.*", "", Path(__file__).with_name("areas.txt").read_text()).split()
    chosen = git("diff", "--name-only", since, "--", *paths) if since else files(*(paths or areas))
    sources = {path for path in chosen if re.fullmatch(r"(src|cli)/.*\.cpp", path)}
    STATE.unlink(missing_ok=True)
    found = copy(files(), sources)
    if since:
        lines = {path: changed_lines(path, since) for path in sources}
        found = {mutant: one for mutant, one in found.items() if one.line in lines[one.path]}
    if not found:
        raise SystemExit("mutants: there is no condition there; only the .cpp files of src and cli count")
    return Run(found)


def measure(run: Run, name: str, test: suite.Test) -> None:
    with tempfile.NamedTemporaryFile() as marks:
        marks.truncate(1 << 17)  # several times the conditions of the project
        result = suite.run(test, 900, MUTANT_MARKS=marks.name)
        run.baseline[name] = result, {mark.start() for mark in re.finditer(b"\1", marks.read())}
    if not result.has_passed:
        print(f"left out, because it does not pass without a change: {name}", flush=True)


def try_mutant(run: Run, mutant: int, tests: dict[str, suite.Test], seconds: float, deadline: float) -> None:
    """Cheap tests come first, and those that have noticed other mutants of the file."""
    path = run.conditions[mutant].path
    hits = collections.Counter(name for other, name in list(run.noticed_by.items()) if run.conditions[other].path == path)
    costs = {name: max(run.baseline[name][0].processor_seconds, run.baseline[name][0].seconds / 8) for name in run.reaching(mutant)}
    passed = run.passed.setdefault(mutant, set())
    # The programs take turns, because the tests of one program tend to miss the same things.
    spent, turn = collections.defaultdict(float), {}
    for name in sorted(costs, key=lambda name: costs[name] / (1 + 20 * hits[name])):
        spent[name.split("/")[0]] += costs[name]
        turn[name] = spent[name.split("/")[0]] / (1 + 20 * hits[name])
    for name in sorted(turn, key=turn.get):
        seconds -= costs[name]
        if name not in passed:
            timeout = 10 + 4 * run.baseline[name][0].seconds
            # A failure counts only if it does not come from chance or from a busy machine.
            pattern = ((mutant, False), (0, True), (mutant, False))
            if all(suite.run(tests[name], timeout, MUTANT_ID=str(one)).has_passed == passes for one, passes in pattern):
                run.noticed_by[mutant] = name
                return
            passed.add(name)
        if seconds < 0 or time.monotonic() > deadline:
            return


def for_each(items: Iterable, step: Callable, jobs: int, deadline: float) -> None:
    with ThreadPoolExecutor(jobs) as pool:
        list(pool.map(lambda item: time.monotonic() < deadline and step(item), items))


def report(run: Run, sample: list[int]) -> None:
    tried = sorted(mutant for mutant in sample if mutant in run.passed)
    survivors = [mutant for mutant in tried if mutant not in run.noticed_by]
    for mutant in survivors:
        reaching = run.reaching(mutant)
        print(f"{run.conditions[mutant]} (id {mutant}; ran {len(run.passed[mutant] & reaching)} of {len(reaching)} tests)")
    print(f"{len(tried) - len(survivors)} noticed, {len(survivors)} survived, {len(sample) - len(tried)} left for --continue")


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/mutants", description=__doc__)
    parser.add_argument("paths", nargs="*", metavar="PATH", help="sources or folders, from the project's root")
    parser.add_argument("--since", metavar="COMMIT", help="only the lines that git diff shows as changed")
    parser.add_argument("--continue", dest="continues", action="store_true", help="keep the last run's product and results, and take over tests/")
    parser.add_argument("--again", metavar="REGEX", default="^$", help="with --continue: these tests have changed")
    parser.add_argument("--seed", type=int, default=1, help="draws the conditions; a continued run leaves out those of its other seeds")
    parser.add_argument("--count", type=int, help="how many conditions to draw (all)")
    parser.add_argument("--minutes", type=float, default=math.inf, help="the time limit after the build (none)")
    parser.add_argument("--seconds-each", type=float, default=30, help="about how much processor time a condition gets (30)")
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count())
    given = parser.parse_args()
    if given.continues and (given.paths or given.since or not STATE.exists()):
        parser.error("--continue needs an earlier run, and keeps its paths")
    run = pickle.loads(STATE.read_bytes()) if given.continues else begin(given.paths, given.since)
    copy(files("tests"), set())
    subprocess.run(["cmake", "--preset", "release", "-DKAFKA_BUILD_TESTS=ON"], cwd=TREE, check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["cmake", "--build", BUILD, "--parallel", str(os.cpu_count())], check=True)
    tests = suite.tests_of(BUILD)
    run.baseline = {name: one for name, one in run.baseline.items() if name in tests and not re.search(given.again, name)}
    run.passed = {mutant: names & run.baseline.keys() for mutant, names in run.passed.items()}
    run.noticed_by = {mutant: name for mutant, name in run.noticed_by.items() if name in run.baseline}
    if given.seed not in run.samples:
        rest = sorted(set(run.conditions).difference(*run.samples.values()))
        run.samples[given.seed] = random.Random(given.seed).sample(rest, len(rest))[: given.count]
    sample, deadline = run.samples[given.seed], time.monotonic() + 60 * given.minutes
    print(f"{len(sample)} of {len(run.conditions)} conditions, {len(tests)} tests", flush=True)
    try:
        for_each(tests.keys() - run.baseline.keys(), lambda name: measure(run, name, tests[name]), given.jobs, deadline)
        remaining = [mutant for mutant in sample if mutant not in run.noticed_by]
        for_each(remaining, lambda mutant: try_mutant(run, mutant, tests, given.seconds_each, deadline), given.jobs, deadline)
    finally:
        STATE.write_bytes(pickle.dumps(run))
        report(run, sample)


if __name__ == "__main__":
    main()
