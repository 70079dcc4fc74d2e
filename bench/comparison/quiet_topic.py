# SPDX-License-Identifier: Apache-2.0
"""The latency of a quiet topic beside a burst of the same producer. bench/README.md describes the method."""

import argparse
import json
import os
import statistics
import subprocess
import sys
from collections.abc import Iterator

from .production import orders
from .programs import PATIENCE, embedded_cluster, peers_folder, run_cli
from .results import BASELINE_LIBRARY, LIBRARY, Figures, Summary, Target, in_turns, summary
from .roles import our_library

JOB = "quiet-topic"
BURST_RECORDS = 40_000


def run_job(arguments: argparse.Namespace) -> Iterator[Summary]:
    """Yields nothing without a client that has librdkafka's interface."""
    clients = [client for client in arguments.clients if client in (LIBRARY, "librdkafka")]
    if not clients:
        return
    folders = {LIBRARY: our_library(arguments.bin).parent, "librdkafka": peers_folder() / "shared"}
    if arguments.baseline:
        clients.append(BASELINE_LIBRARY)
        folders[BASELINE_LIBRARY] = our_library(arguments.baseline).parent
    if missing := [str(folders[client]) for client in clients if not (folders[client] / LIBRARY).exists()]:
        sys.exit(f"compare: no {LIBRARY} in {', '.join(missing)}")  # the loader would take librdkafka's
    records = round(BURST_RECORDS * arguments.scale)

    def measure(client: str) -> Figures:
        with embedded_cluster(arguments.bin, "--nodes", "2") as brokers:
            command = [str(peers_folder() / "rdkafka_burst"), brokers, str(records)]
            for node, topic in enumerate(("bulk", "quiet"), 1):
                run_cli(arguments.bin, brokers, "topics", "create", topic, "--partitions", "2")
                partitions = json.loads(run_cli(arguments.bin, brokers, "topics", "describe", topic, "--json"))["partitions"]
                command.append(str([each["leader"] for each in partitions].index(node)))
            done = subprocess.run(command, input=orders(1000), capture_output=True, timeout=PATIENCE, check=False,
                                  env=os.environ | {"LD_LIBRARY_PATH": str(folders[client])})
        if done.returncode != 0:
            sys.exit(f"compare: {' '.join(command)}\n{done.stderr.decode()}")
        *waits, burst = (int(line) / 1000 for line in done.stdout.split())
        return {"median_wait_ms": statistics.median(waits), "longest_wait_ms": max(waits), "burst_ms": burst}

    yield summary(JOB, f"a quiet topic beside a burst of {records / 1000:g} MB with gzip", in_turns(JOB, clients, arguments.runs, measure),
                  [Target("median_wait_ms", JOB, "<=", 1.0, ["librdkafka"], LIBRARY)])
