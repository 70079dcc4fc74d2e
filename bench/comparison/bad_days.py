# SPDX-License-Identifier: Apache-2.0
"""The jobs with slow brokers, thin links and quotas, and their targets. bench/README.md describes each method."""

import argparse
import json
import os
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from .programs import embedded_cluster, java_program, peers_folder, run_cli
from .results import JAVA, OURS, PEERS, Figures, Summary, Target, summary
from .service import at_once, count, duration
from .slow_proxy import PRODUCE, Link, only, slow_proxy
from .traces import SIZE, run_for, share_percent, trace, transfer, transfer_of, waits

TOPIC = "bad-day"
OTHERS = (*PEERS, JAVA)
SERVICE_MS = 200
QUEUE_RATE, QUEUE_PARTITIONS = 50, 50
SHARE_RATE, SHARE_SERVICE_MS = 1_000_000 // SIZE, (200, 1000)
LINK_PARTITIONS = 6
# Starting a program may take this long, also on a busy machine.
START_SECONDS = 10


class Settings(NamedTuple):
    folder: Path  # of kafka-bench and kafka-cli
    clients: Sequence[str]
    seconds: float
    link: int  # bytes per second
    records: int  # that cross the link
    real_cluster: Any  # a Cluster of tests/integration that has not been started

    @property
    def link_limit(self) -> float:
        """Enough for a client that uses 80% of the link."""
        return self.records * SIZE / self.link / 0.8 + START_SECONDS


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("bad days")
    options: tuple[tuple[str, Callable[[str], object], str, str], ...] = (
        ("--slow-seconds", duration, "30", "how long slow-broker, slow-share, jitter and turns-slow send"),
        ("--link", count, "125000", "bytes per second of thin-link and of the quota"),
        ("--link-records", count, "30000", f"records of {SIZE} bytes that are read and loaded"))
    for name, kind, default, about in options:
        group.add_argument(name, type=kind, default=default, help=f"{about} (default: {default})")


def build_programs(clients: Sequence[str]) -> None:
    """This must not happen while others are measured."""
    if JAVA in clients:
        java_program("TraceBench")
    if set(clients) - {OURS, JAVA}:
        peers_folder()


def settings_of(arguments: argparse.Namespace, real_cluster: Any) -> Settings:
    build_programs(arguments.clients)
    return Settings(arguments.bin, arguments.clients, arguments.slow_seconds, arguments.link, arguments.link_records, real_cluster)


def create_topic(settings: Settings, brokers: str, topic: str, partitions: int) -> None:
    run_cli(settings.folder, brokers, "topics", "create", topic, "--partitions", str(partitions), "--replication-factor", "1")


def partitions_of(settings: Settings, brokers: str, topic: str) -> list[dict[str, Any]]:
    return list(json.loads(run_cli(settings.folder, brokers, "topics", "describe", topic, "--json"))["partitions"])


@contextmanager
def lines_file(settings: Settings) -> Iterator[str]:
    with tempfile.NamedTemporaryFile() as file:
        file.write((b"x" * SIZE + b"\n") * settings.records)
        file.flush()
        yield file.name


# --- slow brokers


def queue_on(settings: Settings, brokers: str, topic: str, client: str) -> Figures:
    create_topic(settings, brokers, topic, QUEUE_PARTITIONS)
    return waits(trace(settings.folder, client, 2 * settings.seconds + START_SECONDS, max(1, int(QUEUE_RATE * settings.seconds)),
                       brokers=brokers, topic=topic, rate=QUEUE_RATE, keys="on"), QUEUE_RATE)


def queue_summary(job: str, broker: str, clients: Sequence[str], measure: Callable[[str], Figures]) -> Summary:
    return summary(job, f"{broker} needs {SERVICE_MS} ms per Produce; {QUEUE_RATE} records per second, {QUEUE_PARTITIONS} partitions",
                   at_once(job, clients, 1, measure), [Target("median_wait_s", job, "<=", 0.6), Target("median_wait_s", job, "<=", 1.0, OTHERS)])


def slow_broker(settings: Settings) -> Iterator[Summary]:
    def measure(client: str) -> Figures:
        with embedded_cluster(settings.folder, "--service-time", f"Produce={SERVICE_MS}ms") as brokers:
            return queue_on(settings, brokers, TOPIC, client)

    yield queue_summary("slow-broker", "a broker", settings.clients, measure)


def measure_share(settings: Settings, service_ms: int, client: str) -> Figures:
    with embedded_cluster(settings.folder, "--nodes", "3", "--service-time", f"1:Produce={service_ms}ms") as brokers:
        create_topic(settings, brokers, TOPIC, 6)
        slow = {each["partition"] for each in partitions_of(settings, brokers, TOPIC) if each["leader"] == 1}
        run = trace(settings.folder, client, settings.seconds + START_SECONDS, max(1, int(SHARE_RATE * settings.seconds)),
                    brokers=brokers, topic=TOPIC, rate=SHARE_RATE)
    return {"share_percent": share_percent(run, slow)}


def slow_share(settings: Settings) -> Iterator[Summary]:
    for service_ms in SHARE_SERVICE_MS:
        job = f"slow-share-{service_ms}"
        yield summary(job, f"one of three brokers needs {service_ms:,} ms; 1 MB/s without keys",
                      at_once(job, settings.clients, 1, partial(measure_share, settings, service_ms)),
                      [Target("share_percent", job, "<=", 1.0, OTHERS)])


# --- thin links


def move_to(settings: Settings, brokers: str, node: int) -> None:
    with tempfile.NamedTemporaryFile("w") as plan:
        json.dump({"version": 1, "partitions": [{"topic": TOPIC, "partition": each, "replicas": [node]} for each in range(LINK_PARTITIONS)]},
                  plan)
        plan.flush()
        run_cli(settings.folder, brokers, "reassign", "start", plan.name, "--yes")
    while any(each["leader"] != node for each in partitions_of(settings, brokers, TOPIC)):
        time.sleep(0.1)


def measure_reading(settings: Settings, lines: str, client: str) -> Figures:
    with embedded_cluster(settings.folder, "--nodes", "2", "--bandwidth", f"1:{settings.link}") as brokers:
        # The topic is filled on the node without a limit.
        create_topic(settings, brokers, TOPIC, LINK_PARTITIONS)
        move_to(settings, brokers, 2)
        run_cli(settings.folder, brokers, "produce", TOPIC, lines, "--partitioner", "round_robin", "--batch-bytes", "16384")
        move_to(settings, brokers, 1)
        return transfer_of(trace(settings.folder, client, settings.link_limit, settings.records, role="consumer", brokers=brokers,
                                 topic=TOPIC, partitions=LINK_PARTITIONS), settings.link)


def load_on(settings: Settings, lines: str, brokers: str, topic: str, client: str) -> Figures:
    create_topic(settings, brokers, topic, LINK_PARTITIONS)
    if client != OURS:
        return transfer_of(trace(settings.folder, client, settings.link_limit, settings.records, brokers=brokers, topic=topic), settings.link)
    began = time.monotonic()
    run_for(settings.link_limit, [str(settings.folder / "kafka-cli"), "produce", topic, lines, "-b", brokers])
    seconds = time.monotonic() - began
    return transfer(sum(each["newest"] for each in partitions_of(settings, brokers, topic)), settings.records, seconds, settings.link)


def measure_loading(settings: Settings, lines: str, client: str) -> Figures:
    with embedded_cluster(settings.folder, "--bandwidth", str(settings.link)) as brokers:
        return load_on(settings, lines, brokers, TOPIC, client)


def transfer_summary(settings: Settings, job: str, about: str, measure: Callable[[str], Figures]) -> Summary:
    return summary(job, about.format(f"{settings.records * SIZE / 1e6:g} MB", f"{settings.link * 8 / 1e6:g} Mbit/s"),
                   at_once(job, settings.clients, 1, measure), [Target("link_percent", job, ">=", 90), Target("missing_percent", job, "<=", 0)])


def thin_link(settings: Settings) -> Iterator[Summary]:
    with lines_file(settings) as lines, ThreadPoolExecutor() as pool:
        both = [pool.submit(transfer_summary, settings, job, about, partial(measure, settings, lines)) for job, about, measure in
                (("thin-link-read", "reading {} at {}", measure_reading), ("thin-link-load", "loading {} at {}", measure_loading))]
        yield from (each.result() for each in both)


# --- a real broker


def real_broker(settings: Settings) -> Iterator[Summary]:
    cluster = settings.real_cluster
    cluster.start(os.getpid())
    try:
        name, brokers = f"Kafka {cluster.version}", cluster.brokers()
        with slow_proxy(brokers, Link(service=only(PRODUCE, SERVICE_MS / 1000))) as proxy:
            yield queue_summary("real-slow-broker", f"{name} behind a proxy", settings.clients,
                                lambda client: queue_on(settings, proxy, f"slow-{client}", client))
        # Each client id gets a quota of its own. Our librdkafka.so.1 would share librdkafka's.
        run_cli(settings.folder, brokers, "quotas", "set", "client-id:", f"producer_byte_rate={settings.link}")
        apart = settings._replace(clients=[client for client in settings.clients if client in (OURS, *OTHERS)])
        if apart.clients:
            with lines_file(settings) as lines:
                yield transfer_summary(apart, "real-quota", f"loading {{}} into {name} under a quota of {{}}",
                                       lambda client: load_on(settings, lines, brokers, f"quota-{client}", client))
    finally:
        cluster.stop()


EMBEDDED_JOBS: dict[str, Callable[[Settings], Iterator[Summary]]] = {"slow-broker": slow_broker, "slow-share": slow_share, "thin-link": thin_link}
JOBS = EMBEDDED_JOBS | {"real-bad-days": real_broker}
