# SPDX-License-Identifier: Apache-2.0
"""Runs of `kafka-bench trace` and its counterparts, and the figures that follow from their output."""

import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple

from .programs import java_program, peers_folder
from .results import JAVA, LIBRARY, OURS, Figures
from .roles import our_library

SIZE = 1000  # of a value
TICK_MS = 5
# This part of the records of a run at a given rate is not counted.
WARM_UP_FRACTION = 6


class Passed(NamedTuple):
    """A record that was acknowledged or read."""

    number: int
    partition: int
    seconds: float  # since the client was created


class Trace(NamedTuple):
    passed: Sequence[Passed]
    records: int  # that should have passed
    limit: float  # the seconds after which the program was to be stopped
    was_stopped: bool


def run_for(limit: float, command: Sequence[str], environment: dict[str, str] | None = None) -> tuple[str, str, int | None]:
    """Standard output, standard error and the exit code, which is None if the program had to be stopped."""
    with tempfile.TemporaryFile("w+") as out, tempfile.TemporaryFile("w+") as errors:
        try:
            code = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=out, stderr=errors, env=environment, timeout=limit,
                                  check=False).returncode
        except subprocess.TimeoutExpired:
            code = None
        out.seek(0)
        errors.seek(0)
        return out.read(), errors.read(), code


def trace_command(folder: Path, client: str, records: int, /, **options: object) -> tuple[list[str], dict[str, str]]:
    """The command and its environment."""
    environment = dict(os.environ)
    if client == OURS:
        command = [str(folder / "kafka-bench"), "trace"]
    elif client == JAVA:
        java, *rest = java_program("TraceBench")
        # These runs wait for the broker. The optimizing compiler would only take the CPU from the other clients.
        command = [java, "-XX:TieredStopAtLevel=1", *rest]
    elif client == "franz-go":
        command = [str(peers_folder() / "franz_bench"), "trace"]
    else:
        command = [str(peers_folder() / "rdkafka_trace")]
        environment["LD_LIBRARY_PATH"] = str(our_library(folder).parent if client == LIBRARY else peers_folder() / "shared")
    for name, value in {"records": records, "size": SIZE, **options}.items():
        command += [f"--{name}", str(value)]
    return command, environment


def trace(folder: Path, client: str, limit: float, records: int, *flags: str, **options: object) -> Trace:
    """Records that fail or are late are results. Only a program that ends without any record ends the comparison."""
    command, environment = trace_command(folder, client, records, **options)
    out, errors, code = run_for(limit, [*command, *flags], environment)
    # The last line of a program that was stopped may be incomplete.
    lines = [line.split() for line in out.split("\n")[:-1] if line[:1].isdigit()]
    if code is not None and not lines:
        sys.exit(f"compare: {' '.join(command)} exited with code {code}\n{errors}")
    return Trace([Passed(int(number), int(partition), int(time) / 1e6) for number, partition, time in lines], records, limit, code is None)


def measured(run: Trace) -> range:
    return range(run.records // WARM_UP_FRACTION, run.records)


def missing(run: Trace) -> Figures:
    return {"missing_percent": 100 * (1 - len(run.passed) / run.records)}


def each_wait(run: Trace, rate: int) -> list[float]:
    """A record without an acknowledgement counts as having waited until the limit."""
    ends = {each.number: each.seconds for each in run.passed}
    return [ends.get(number, run.limit) - number * 1000 // rate // TICK_MS * TICK_MS / 1000 for number in measured(run)]


def waits(run: Trace, rate: int) -> Figures:
    each = each_wait(run, rate)
    return {"median_wait_s": statistics.median(each), "longest_wait_s": max(each)} | missing(run)


def p90_wait(run: Trace, rate: int) -> Figures:
    each = sorted(each_wait(run, rate))
    return {"p90_wait_ms": 1000 * each[len(each) * 9 // 10]} | missing(run)


def bulk_seconds(run: Trace, first_wait: float, skipped: int = 0) -> Figures:
    """From the first request to the last record. The time is extrapolated if records are missing.

    The first `skipped` records do not belong to the bulk. The next one passed `first_wait` seconds after its request.
    """
    times = sorted(each.seconds for each in run.passed)[skipped:]
    if not times:
        return {"seconds": run.limit} | missing(run)
    end = run.limit if run.was_stopped and len(run.passed) < run.records else times[-1]
    return {"seconds": (first_wait + end - times[0]) * (run.records - skipped) / len(times)} | missing(run)


def share_percent(run: Trace, slow: Collection[int]) -> float:
    """Of the partitions `slow`. Records before the last acknowledged one that have no acknowledgement count as theirs."""
    numbers = range(measured(run).start, max((each.number + 1 for each in run.passed), default=0))
    return 100 * (1 - sum(each.number in numbers and each.partition not in slow for each in run.passed) / max(1, len(numbers)))


def transfer(passed: int, records: int, seconds: float, bytes_per_second: int) -> Figures:
    """Only the bytes of values count as use of the link."""
    return {"link_percent": 100 * passed * SIZE / seconds / bytes_per_second, "missing_percent": 100 * (1 - passed / records)}


def transfer_of(run: Trace, bytes_per_second: int) -> Figures:
    seconds = run.limit if run.was_stopped and len(run.passed) < run.records else max(each.seconds for each in run.passed)
    return transfer(len(run.passed), run.records, seconds, bytes_per_second)
