# SPDX-License-Identifier: Apache-2.0
"""Lists and runs the tests of .ci/run that need neither a real broker nor a build of their own."""

import contextlib
import json
import os
import re
import select
import signal
import subprocess
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

LABELS = "^(unit|fake|sim|random|guarantees|copy|rdkafka|errors)$"
LEFT_OUT = re.compile(r"^(examples|fake_bench|unit_fake|guarantees)/|checker_reports|memory_of|parallel_threads|^rdkafka/(?!random|assert)")


class Test(NamedTuple):
    command: list[str]
    folder: str
    environment: dict[str, str]


class Result(NamedTuple):
    has_passed: bool
    seconds: float
    processor_seconds: float


def tests_of(build: Path) -> dict[str, Test]:
    """The longest tests come in parts, so that a mutant needs only those that reach it."""
    listing = subprocess.check_output(["ctest", "--show-only=json-v1", "-L", LABELS, "-LE", "nightly"], cwd=build)
    found = {}
    for one in json.loads(listing)["tests"]:
        properties = {each["name"]: each["value"] for each in one["properties"]}
        if "command" in one and "PASS_REGULAR_EXPRESSION" not in properties and not LEFT_OUT.search(one["name"]):
            environment = dict(each.split("=", 1) for each in properties.get("ENVIRONMENT", []))
            found[one["name"]] = Test(one["command"], properties["WORKING_DIRECTORY"], environment)
    del found["copy/more_random_backups_are_restored"]
    for name, seeds, step in (("random/programs", 700, 14), ("copy/random_migrations_are_exact", 30, 1),
                              ("copy/random_backups_are_restored", 200, 5)):
        whole = found.pop(name)
        for first in range(1, seeds + 1, step):
            found[f"{name} {first}"] = whole._replace(environment={"KAFKA_SIM_FIRST": str(first), "KAFKA_SIM_SEEDS": str(step)})
    program = str(build / "bin" / "guarantees")
    for cell in subprocess.check_output([program, "--list"], text=True).splitlines():
        scenario, _way, mode, event = cell.split()[:4]
        found[f"guarantees/{scenario} {mode} {event}"] = Test([program, scenario, mode, event], str(build), {})
    return found


def run(test: Test, timeout: float, **environment: str) -> Result:
    """A test that hangs has failed. No process of its group survives it."""
    began = time.monotonic()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        environment = os.environ | test.environment | environment | {"TMPDIR": folder}
        process = subprocess.Popen(test.command, cwd=test.folder, env=environment, start_new_session=True, **quiet)
        ended = os.pidfd_open(process.pid)
        select.select([ended], [], [], timeout)
        os.close(ended)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        _, process.returncode, usage = os.wait4(process.pid, 0)
    return Result(process.returncode == 0, time.monotonic() - began, usage.ru_utime + usage.ru_stime)
