# SPDX-License-Identifier: Apache-2.0
"""The wait of a share group's jobs on three real Kafka nodes. bench/README.md describes the method."""

import itertools
import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from typing import Protocol

from .results import PEERS, Figures, Summary, Target, in_turns, summary
from .roles import TOPIC, Stage
from .service import C_CLIENTS
from .ways import SHARE_RATE, Settings, wait_for_jobs

JOB = "share-wait-real"
NODES = 3


class Nodes(Protocol):
    def start(self, owner: int, nodes: int = 1, settings: Sequence[str] = ()) -> None: ...
    def brokers(self) -> str: ...
    def stop(self) -> None: ...


def run_job(settings: Settings, cluster: Nodes) -> Iterator[Summary]:
    """Yields nothing without a client that has a share consumer."""
    clients = [client for client in settings.clients if client not in C_CLIENTS]
    if not clients:
        return
    groups = (f"workers-{number}" for number in itertools.count())
    cluster.start(os.getpid(), nodes=NODES)
    try:
        brokers = cluster.brokers()

        def measure(client: str) -> Figures:
            with ExitStack() as cleanup:
                return wait_for_jobs(Stage(settings.folder, client, brokers, cleanup, None), settings, group=next(groups))

        with ExitStack() as unused:
            Stage(settings.folder, clients[0], brokers, unused, None).cli("topics", "create", TOPIC, "--partitions", str(4 * NODES))
        measure(clients[0])  # warms up the brokers, which also create their internal topics
        results = in_turns(JOB, clients, settings.runs, measure)
    finally:
        cluster.stop()
    yield summary(JOB, f"a share group, {SHARE_RATE} jobs per second, {NODES} Kafka nodes", results, [Target("wait_p50_ms", JOB, "<=", 1.25, PEERS)])
