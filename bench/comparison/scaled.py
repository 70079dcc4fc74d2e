# SPDX-License-Identifier: Apache-2.0
"""The scaled jobs: some work, small and at ten times the size. bench/README.md describes the method."""

import argparse
import json
import os
import resource
import subprocess
import sys
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from .programs import PATIENCE, embedded_cluster, peers_folder, run_cli
from .results import LIBRARY, OURS, Figures, Summary, Target, in_turns, summary
from .roles import our_library

FACTOR = 10
# What the cost of one item may grow by. Caches explain some growth, and quadratic work comes near FACTOR.
GROWTH_MAX = 2.5
BACKUP = "scaled-backup"


class Job(NamedTuple):
    preparation: str  # a work of scaled_work
    size: int  # the larger one
    parts: dict[str, str]  # what the programs measure, and its description, in which {} stands for the sizes
    clients: tuple[str, ...] = (OURS, LIBRARY, "librdkafka")


JOBS = {
    "scaled-commit-topics": Job("fill-topics", 8000, {"commit": "a commit of {} topics"}),
    # librdkafka rejects a response with 20,000 results.
    "scaled-alter-configs": Job("fill-topics", 20_000, {"alter": "altering the configuration of {} topics"}, (OURS, LIBRARY)),
    "scaled-first-start": Job("fill-partitions", 10_000, {"read": "a new group reads {} partitions from the earliest offset",
                                                          "destroy": "destroying a member with {} partitions"}),
    "scaled-read-committed": Job("fill-transactions", 20_000, {"read": "reading {} transactions, half of them aborted"}),
    "scaled-destroy-producer": Job("fill-one-topic", 200_000, {"destroy": "destroying a producer with {} unsent records"}),
    BACKUP: Job("fill-groups", 10_000, {"backup": "`kafka-cli backup` of {} groups", "restore": "`kafka-cli restore` of {} groups"}, (OURS,)),
    "scaled-serdes": Job("fill-orders", 1_000_000, {loop: f"`{loop}` decodes {{}} Avro records" for loop in ("run", "run_parallel", "async_run")}, (OURS,)),
    "scaled-registry": Job("fill-one-topic", 5000, {"register": "registering {} subjects in the embedded registry",
                                                    "read": "a serde meets {} schema ids of the embedded registry"}, (OURS,)),
}


def run_work(folder: Path, client: str, brokers: str, work: str, size: int) -> Figures:
    """The CPU seconds of each part."""
    program, environment = folder / "scaled_work", dict(os.environ)
    if client != OURS:
        program = peers_folder() / "rdkafka_scaled"
        environment["LD_LIBRARY_PATH"] = str(our_library(folder).parent if client == LIBRARY else peers_folder() / "shared")
    done = subprocess.run([program, brokers, work, str(size), uuid.uuid4().hex], capture_output=True, text=True, env=environment,
                          timeout=PATIENCE, check=False)
    if done.returncode != 0:
        sys.exit(f"compare: {client}: {work} of {size}: {done.stderr.strip()}")
    return {part: seconds for line in done.stdout.splitlines() for part, seconds in json.loads(line).items()}


@contextmanager
def prepared(folder: Path, job: Job, size: int) -> Iterator[str]:
    with embedded_cluster(folder, "--nodes", "3") as brokers:
        run_work(folder, OURS, brokers, job.preparation, size)
        yield brokers


def cli_seconds(folder: Path, brokers: str, *arguments: str) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    run_cli(folder, brokers, *arguments)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def back_up_and_restore(folder: Path, brokers: str, size: int) -> Figures:
    with tempfile.TemporaryDirectory() as files, embedded_cluster(folder, "--nodes", "3") as target:
        saved = str(Path(files, "saved"))
        seconds = {"backup": cli_seconds(folder, brokers, "backup", saved), "restore": cli_seconds(folder, target, "restore", saved)}
        if (found := len(run_cli(folder, target, "groups", "list", "--json").splitlines())) != size:
            sys.exit(f"compare: {found} groups were restored instead of {size}")
    return seconds


def run_job(arguments: argparse.Namespace, name: str) -> Iterator[Summary]:
    """franz-go has no program for these jobs."""
    folder, job = arguments.bin, JOBS[name]
    clients = [client for client in arguments.clients if client in job.clients]
    if not clients:
        return
    small = max(1, round(job.size * arguments.scale / FACTOR))
    large = FACTOR * small

    def microseconds(client: str, brokers: str, size: int) -> Figures:
        seconds = (back_up_and_restore(folder, brokers, size) if name == BACKUP else
                   run_work(folder, client, brokers, name.removeprefix("scaled-"), size))
        return {part: seconds[part] * 1e6 / size for part in job.parts}

    with prepared(folder, job, small) as brokers:
        few = in_turns(name, clients, arguments.service_runs, lambda client: microseconds(client, brokers, small))
    with prepared(folder, job, large) as brokers:
        many = in_turns(name, clients, arguments.service_runs, lambda client: microseconds(client, brokers, large))
    for part, about in job.parts.items():
        row = f"{name}-{part}" if len(job.parts) > 1 else name
        results = {client: [{"small_us": one[part], "large_us": other[part], "growth": other[part] / one[part]}
                            for one, other in zip(few[client], many[client])] for client in clients}
        yield summary(row, about.format(f"{small:,} / {large:,}"), results,
                      [Target("growth", row, "<=", GROWTH_MAX, (), client) for client in (OURS, LIBRARY)])
