# SPDX-License-Identifier: Apache-2.0
"""What scripts/mutants runs: see DESCRIPTION in options.py."""

import collections
import dataclasses
import itertools
import os
import pickle
import random
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import suite
from conditions import Condition, with_switches
from options import make_parser

WORK = Path("build/mutants").resolve()
TREE, STATE = WORK / "tree", WORK / "state.pickle"
BUILD = TREE / "build" / "release"


@dataclasses.dataclass
class Run:
    """Conditions are named by their ids, and tests by their names."""

    conditions: dict[int, Condition]
    written: str  # the lines that --since shows as added to tests/, which have the names of the new tests
    seed: int = 1
    listed: set[str] = dataclasses.field(default_factory=set)  # the tests of the last build
    changed: set[str] = dataclasses.field(default_factory=set)  # the tests that were written for this run's conditions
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


def copy(paths: list[str], switched: dict[str, bytes]) -> None:
    """Unchanged files keep their times, and so are not compiled again."""
    for path in paths:
        text, target = switched.get(path) or Path(path).read_bytes(), TREE / path
        if not target.exists() or target.read_bytes() != text:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(text)
            shutil.copymode(path, target)


def begin(paths: list[str], since: str | None) -> Run:
    areas = re.sub("#.*", "", Path(__file__).with_name("areas.txt").read_text()).split()
    untracked = git("ls-files", "--others", "--exclude-standard", "--", *paths)
    since = since and git("merge-base", since, "HEAD")[0]
    chosen = git("diff", "--name-only", "--diff-filter=d", since, "--", *paths) + untracked if since else files(*(paths or areas))
    found: list[Condition] = []
    sources = sorted(path for path in chosen if re.fullmatch(r"(src|cli)/.*\.cpp", path))
    switched = {path: with_switches(path, Path(path).read_bytes(), found) for path in sources}
    run = Run(dict(enumerate(found, 1)), "")
    if since:
        lines = {path: changed_lines(path, since) for path in sources}
        run.conditions = {id_: one for id_, one in run.conditions.items() if one.path in untracked or lines[one.path].intersection(one.lines)}
        run.written = "\n".join(line for line in git("diff", since, "--", "tests") if line.startswith("+"))
    if not run.conditions:
        raise SystemExit("mutants: no condition was chosen; only the .cpp files of src and cli count")
    STATE.unlink(missing_ok=True)
    copy(files(), switched)
    return run


def build(run: Run, jobs: int, again: str) -> dict[str, suite.Test]:
    """Forgets the results of the tests that are gone or have changed."""
    copy(files("tests"), {})
    subprocess.run(["cmake", "--preset", "release", "-DKAFKA_BUILD_TESTS=ON"], cwd=TREE, check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["cmake", "--build", BUILD, "--parallel", str(min(jobs, os.cpu_count()))], check=True)
    tests = suite.tests_of(BUILD)
    stale = {name for name in tests if re.search(again, name) or (run.listed and name not in run.listed)}
    run.changed |= stale | {name for name in tests if f'"{name.partition("/")[2]}"' in run.written}
    run.listed = set(tests)
    run.baseline = {name: one for name, one in run.baseline.items() if name in tests and name not in stale}
    run.passed = {mutant: names & run.baseline.keys() for mutant, names in run.passed.items()}
    run.noticed_by = {mutant: name for mutant, name in run.noticed_by.items() if name in run.baseline}
    return tests


def measure(run: Run, name: str, test: suite.Test) -> None:
    with tempfile.NamedTemporaryFile() as marks:
        marks.truncate(1 << 17)  # several times the conditions of the project
        result = suite.run(test, 900, MUTANT_MARKS=marks.name)
        run.baseline[name] = result, {mark.start() for mark in re.finditer(b"\1", marks.read())}
    if not result.has_passed:
        print(f"left out, because it does not pass without a change: {name}", flush=True)


def try_mutant(run: Run, mutant: int, tests: dict[str, suite.Test], seconds: float, deadline: float) -> bool:
    """Whether it has survived before the deadline. New tests come first, then cheap ones and those that noticed others in its file."""
    path = run.conditions[mutant].path
    hits = collections.Counter(name for other, name in list(run.noticed_by.items()) if run.conditions[other].path == path)
    costs = {name: max(run.baseline[name][0].processor_seconds, run.baseline[name][0].seconds / 8) for name in run.reaching(mutant)}
    passed = run.passed.setdefault(mutant, set())
    # The programs take turns, because the tests of one program tend to miss the same things.
    spent, turn = collections.defaultdict(float), {}
    for name in sorted(costs, key=lambda name: costs[name] / (1 + 20 * hits[name])):
        spent[name.split("/")[0]] += costs[name]
        turn[name] = spent[name.split("/")[0]] / (1 + 20 * hits[name])
    for name in sorted(turn, key=lambda name: (name not in run.changed, turn[name])):
        if name not in passed:
            if time.monotonic() > deadline:
                return False
            timeout = 10 + 4 * run.baseline[name][0].seconds
            # A failure counts only if it does not come from chance or from a busy machine.
            pattern = ((mutant, False), (0, True), (mutant, False))
            if all(suite.run(tests[name], timeout, MUTANT_ID=str(one)).has_passed == passes for one, passes in pattern):
                run.noticed_by[mutant] = name
                print(f"noticed: {run.conditions[mutant]}, by {name}", flush=True)
                return False
            passed.add(name)
        seconds -= costs[name]
        if seconds < 0:
            break
    return True


def for_each(items: list, step: Callable, jobs: int, deadline: float) -> list:
    """Returns the items for which `step` was begun before the deadline, and returned true."""
    with ThreadPoolExecutor(jobs) as pool:
        return list(itertools.compress(items, pool.map(lambda item: time.monotonic() < deadline and step(item), items)))


def report(run: Run, sample: list[int], survivors: list[int]) -> None:
    for mutant in sorted(survivors):
        reaching = run.reaching(mutant)
        print(f"survived: {run.conditions[mutant]} (id {mutant}; ran {len(run.passed[mutant] & reaching)} of {len(reaching)} tests that reach it)")
    if len(run.baseline) < len(run.listed):
        print(f"the first pass has run only {len(run.baseline)} of {len(run.listed)} tests")
    noticed = len(run.noticed_by.keys() & sample)
    print(f"{noticed} noticed, {len(survivors)} survived, {len(sample) - noticed - len(survivors)} left for --continue")


def main() -> None:
    parser = make_parser()
    given = parser.parse_args()
    if given.continues and (given.paths or given.since or not STATE.exists()):
        parser.error("--continue needs an earlier run, and keeps its paths")
    run = pickle.loads(STATE.read_bytes()) if given.continues else begin(given.paths, given.since)
    tests = build(run, given.jobs, given.again)
    run.seed = run.seed if given.seed is None else given.seed
    if run.seed not in run.samples:
        rest = sorted(set(run.conditions).difference(*run.samples.values()))
        run.samples[run.seed] = random.Random(run.seed).sample(rest, len(rest))[: given.count]
    sample, deadline = run.samples[run.seed], time.monotonic() + 60 * given.minutes
    unmeasured = [name for name in tests if name not in run.baseline and re.search(given.only, name)]
    print(f"{len(sample)} of {len(run.conditions)} conditions; the first pass has {len(unmeasured)} tests to run", flush=True)
    survivors = []
    try:
        for_each(unmeasured, lambda name: measure(run, name, tests[name]), given.jobs, deadline)
        remaining = [mutant for mutant in sample if mutant not in run.noticed_by]
        survivors = for_each(remaining, lambda mutant: try_mutant(run, mutant, tests, given.seconds_each, deadline), given.jobs, deadline)
    finally:
        STATE.write_bytes(pickle.dumps(run))
        report(run, sample, survivors)


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as failure:
        raise SystemExit(f"mutants: failed: {' '.join(map(str, failure.cmd))}") from None
