# SPDX-License-Identifier: Apache-2.0
"""The jobs on links whose latency varies or changes, and their targets. bench/README.md describes each method."""

import argparse
import itertools
import random
import sys
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import NamedTuple

from .bad_days import OTHERS, SERVICE_MS, START_SECONDS
from .programs import run_cli
from .results import JAVA, LIBRARY, OURS, Figures, Results, Summary, Target, in_turns, summary
from .service import C_CLIENTS, at_once
from .slow_proxy import FETCH, PRODUCE, Link, Request, Timing, only, slow_proxy
from .traces import Trace, bulk_seconds, p90_wait, trace

# Large values and a limited bandwidth keep the CPU from deciding a load.
BULK_SIZE, BYTES_PER_SECOND = 10_000, 25_000_000
STEADY_RATE, STEADY_PARTITIONS = 100, 24
COLD_PARTITIONS, COLD_FETCH_MS, RECENT_RECORDS = 24, 800, 100
TOPIC_NUMBERS = itertools.count()


class Settings(NamedTuple):
    folder: Path  # of kafka-bench and kafka-cli
    clients: Sequence[str]
    broker: str
    runs: int  # of a load
    seconds: float  # of steady records
    records: int  # of a load or a backlog

    @property
    def amount(self) -> str:
        return f"{self.records * BULK_SIZE / 1e6:g} MB"


def bulk_records(text: str) -> int:
    """Fewer records would pass in one round trip, and more would fill the disk."""
    if not 600 <= int(text) <= 50_000:
        raise argparse.ArgumentTypeError(f"{text} is not between 600 and 50000")
    return int(text)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument_group("links").add_argument("--bulk-records", type=bulk_records, default=8000,
                                                    help=f"records of {BULK_SIZE} bytes in a load or a backlog (default: %(default)s)")


def settings_of(arguments: argparse.Namespace, broker: str) -> Settings:
    return Settings(arguments.bin, arguments.clients, broker, arguments.service_runs, arguments.slow_seconds, arguments.bulk_records)


# --- the links


def drawn(seed: int, period: int, least: float, most: float) -> float:
    """The same for every client, however many requests it sends."""
    return random.Random(f"{seed} {period}").uniform(least, most)


def jitter(seed: int, request: Request) -> float:
    return drawn(seed, int(request.seconds / 0.1), 0.08, 0.32)


def rising_delay(after_bytes: int, _seed: int, request: Request) -> float:
    return 0.02 if request.bytes_before < after_bytes else 0.3


def object_storage(seed: int, request: Request) -> float:
    """A Produce request waits for the next flush and for its upload."""
    flush = int(request.seconds / 0.25) + 1
    return flush * 0.25 - request.seconds + drawn(seed, flush, 0.1, 0.25) if request.api == PRODUCE else 0


def slow_after(seconds: float) -> Timing:
    return lambda request: SERVICE_MS / 1000 if request.api == PRODUCE and request.seconds >= seconds else 0


# --- runs


@contextmanager
def new_topic(settings: Settings, partitions: int) -> Iterator[str]:
    topic = f"link-{next(TOPIC_NUMBERS)}"
    run_cli(settings.folder, settings.broker, "topics", "create", topic, "--partitions", str(partitions))
    yield topic
    run_cli(settings.folder, settings.broker, "topics", "delete", topic, "--yes")


def send_directly(settings: Settings, topic: str, records: int, *flags: str, **options: object) -> None:
    run = trace(settings.folder, OURS, 60, records, *flags, brokers=settings.broker, topic=topic, keys="on", **options)
    if len(run.passed) < records:
        sys.exit(f"compare: the broker acknowledged only {len(run.passed)} of {records} records")


def warm_up(settings: Settings) -> None:
    with new_topic(settings, STEADY_PARTITIONS) as topic:
        send_directly(settings, topic, 3 * settings.records, size=BULK_SIZE)


def send_over(settings: Settings, link: Link, partitions: int, client: str, idempotent: bool, limit: float, records: int,
              **options: object) -> Trace:
    if idempotent and client in C_CLIENTS:  # the others are so by default
        options["idempotence"] = "on"
    with new_topic(settings, partitions) as topic, slow_proxy(settings.broker, link) as proxy:
        return trace(settings.folder, client, limit, records, brokers=proxy, topic=topic, keys="on", **options)


def judged_row(job: str, about: str, figure: str, results: Results) -> Summary:
    return summary(job, about, results, [Target(figure, job, "<=", 1.1, OTHERS, client) for client in (OURS, LIBRARY)])


def producer_rows(settings: Settings, job: str, about: str, figure: str, runs: int,
                  measure: Callable[[int, bool, str], Figures]) -> Iterator[Summary]:
    """One row for idempotent producers, and one for librdkafka's defaults, which allow many more requests in flight."""
    rows = [(job, about, True, settings.clients)]
    if c_clients := [client for client in settings.clients if client in C_CLIENTS]:
        rows.append((f"{job}-defaults", "the same with librdkafka's defaults", False, c_clients))
    rounds = []
    for seed in range(runs):
        with ThreadPoolExecutor() as pool:
            rounds.append([pool.submit(at_once, name, clients, 1, partial(measure, seed, idempotent)) for name, _, idempotent, clients in rows])
    for (name, text, _, clients), row in zip(rows, zip(*rounds)):
        yield judged_row(name, text, figure, {client: [each.result()[client][0] for each in row] for client in clients})


def load_rows(settings: Settings, job: str, about: str, partitions: int, delay: Callable[[int, Request], float]) -> Iterator[Summary]:
    limit = settings.records * BULK_SIZE / BYTES_PER_SECOND + START_SECONDS

    def measure(seed: int, idempotent: bool, client: str) -> Figures:
        link = Link(delay=partial(delay, seed), bytes_per_second=BYTES_PER_SECOND)
        # This fills Java's requests, which have one batch for each partition and at most 1 MiB.
        batch = {"batch-bytes": 1_000_000 // partitions} if client == JAVA else {}
        run = send_over(settings, link, partitions, client, idempotent, limit, settings.records, size=BULK_SIZE, **batch)
        return bulk_seconds(run, link.first_waits.get(PRODUCE, 0))

    return producer_rows(settings, job, f"loading {settings.amount} {about}", "seconds", settings.runs, measure)


def steady_rows(settings: Settings, job: str, about: str, new_link: Callable[[], Link]) -> Iterator[Summary]:
    def measure(_seed: int, idempotent: bool, client: str) -> Figures:
        return p90_wait(send_over(settings, new_link(), STEADY_PARTITIONS, client, idempotent, settings.seconds + START_SECONDS,
                                  max(1, int(STEADY_RATE * settings.seconds)), rate=STEADY_RATE), STEADY_RATE)

    return producer_rows(settings, job, f"{STEADY_RATE} records per second {about}", "p90_wait_ms", 1, measure)


def measure_cold(settings: Settings, client: str) -> Figures:
    link = Link()
    limit = 2 * START_SECONDS + settings.records * BULK_SIZE / BYTES_PER_SECOND
    with new_topic(settings, COLD_PARTITIONS) as topic, slow_proxy(settings.broker, link) as proxy, ThreadPoolExecutor() as pool:
        reading = pool.submit(trace, settings.folder, client, limit, RECENT_RECORDS + settings.records, role="consumer", brokers=proxy,
                              topic=topic, partitions=COLD_PARTITIONS)
        link.has_fetched.wait(START_SECONDS)
        send_directly(settings, topic, RECENT_RECORDS - 1, rate=STEADY_RATE)
        with link.gate:
            # This record ends the fetch that waits at the broker, so that every client finds the whole backlog.
            send_directly(settings, topic, 1)
            # Small batches let a fetch use all of its limit.
            send_directly(settings, topic, settings.records, "-X", "batch.size=65536", size=BULK_SIZE)
            link.service = only(FETCH, COLD_FETCH_MS / 1000)
        return bulk_seconds(reading.result(), COLD_FETCH_MS / 1000, RECENT_RECORDS)


# --- the jobs


def jitter_job(settings: Settings) -> Iterator[Summary]:
    about = "while round trips vary from 80 to 320 ms"
    yield from load_rows(settings, "jitter-load", about, 1, jitter)
    yield from steady_rows(settings, "jitter-steady", about, lambda: Link(delay=partial(jitter, 0)))


def rising_delay_job(settings: Settings) -> Iterator[Summary]:
    return load_rows(settings, "rising-delay", "while the round trip rises from 20 to 300 ms", 1,
                     partial(rising_delay, settings.records * BULK_SIZE // 8))


def object_storage_job(settings: Settings) -> Iterator[Summary]:
    for partitions, about in ((1, "1 partition"), (24, "24 partitions")):
        yield from load_rows(settings, f"object-storage-{partitions}", f"into object storage, {about}", partitions, object_storage)


def turns_slow_job(settings: Settings) -> Iterator[Summary]:
    return steady_rows(settings, "turns-slow", f"to a broker 300 ms away that begins to need {SERVICE_MS} ms per Produce",
                       lambda: Link(service=slow_after(settings.seconds / 3), delay=lambda _: 0.3))


def cold_data_job(settings: Settings) -> Iterator[Summary]:
    yield judged_row("cold-data", f"reading {settings.amount} at {COLD_FETCH_MS} ms per fetch, after fast fetches at the end of the log",
                     "seconds", in_turns("cold-data", settings.clients, 1, partial(measure_cold, settings)))


JOBS: dict[str, Callable[[Settings], Iterator[Summary]]] = {
    "jitter": jitter_job, "rising-delay": rising_delay_job, "object-storage": object_storage_job, "turns-slow": turns_slow_job,
    "cold-data": cold_data_job}
