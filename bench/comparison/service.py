# SPDX-License-Identifier: Apache-2.0
"""The jobs of a service that is not flat out, and their targets. bench/README.md describes each method."""

import argparse
import json
import signal
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from .programs import PATIENCE, run_option
from .results import BASELINE, BASELINE_LIBRARY, JAVA, LIBRARY, OURS, PEERS, Figures, Results, Summary, Target, in_turns, progress, summary
from .roles import PARTITIONS, TOPIC, Stage, our_library, stage

LINGER_MS = 5
FAR_RATE = 2000
WARM_UP = 1.0
FETCH_WAITS_MS = (500, 5000)
C_CLIENTS = (LIBRARY, BASELINE_LIBRARY, "librdkafka")

# A consumer's cost depends on how the records were batched, so all consumers are measured with this client's producer.
COMMON_PRODUCER = OURS


class Settings(NamedTuple):
    folder: Path  # of kafka-bench and kafka-cli
    clients: Sequence[str]
    runs: int
    seconds: float
    rates: Sequence[int]
    delays: Sequence[int]
    start_delay: int
    burst: int
    rest_seconds: float
    idle_seconds: float
    baseline: Path | None  # of another build's kafka-bench

    def stage(self, client: str, delay_ms: int = 0, partitions: int = PARTITIONS) -> AbstractContextManager[Stage]:
        return stage(self.folder, client, delay_ms, partitions, self.baseline)


def count(text: str) -> int:
    if int(text) <= 0:
        raise ValueError(text)
    return int(text)


def duration(text: str) -> float:
    if not 0 < float(text) < PATIENCE / 2:
        raise argparse.ArgumentTypeError(f"{text} is not between 0 and {PATIENCE // 2} seconds")
    return float(text)


def counts(text: str) -> list[int]:
    return [count(each) for each in text.split(",")]


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("service jobs")
    options: tuple[tuple[str, Callable[[str], object], str, str], ...] = (
        ("--seconds", duration, "3", "how long each run of steady measures; far takes half of it, flush-each a third"),
        ("--rates", counts, "100,2000,20000", "records per second of steady"),
        ("--delays", counts, "30,100", "round-trip times of far, in ms"),
        ("--start-delay", count, "300", "round-trip time of start, in ms"),
        ("--burst", count, "300000", "records in the burst of memory"),
        ("--rest-seconds", duration, "12", "how long memory waits after the burst"),
        ("--idle-seconds", duration, "30", "how long idle measures"))
    for name, kind, default, about in options:
        group.add_argument(name, type=kind, default=default, help=f"{about} (default: {default})")


def settings_of(arguments: argparse.Namespace, runs: int) -> Settings:
    clients = [client for client in arguments.clients if client != JAVA] + ([BASELINE] if arguments.baseline else [])
    if arguments.baseline and LIBRARY in clients and our_library(arguments.baseline).exists():
        clients.append(BASELINE_LIBRARY)
    return Settings(arguments.bin, clients, runs, arguments.seconds, arguments.rates, arguments.delays,
                    arguments.start_delay, arguments.burst, arguments.rest_seconds, arguments.idle_seconds, arguments.baseline)


def at_once(job: str, clients: Sequence[str], runs: int, measure: Callable[[str], Figures]) -> Results:
    """Runs all clients and rounds at the same time, for jobs that mostly wait."""
    progress(job)
    with ThreadPoolExecutor(len(clients) * runs) as pool:
        running = {client: [pool.submit(measure, client) for _ in range(runs)] for client in clients}
        results = {client: [each.result() for each in rounds] for client, rounds in running.items()}
    progress("")
    return results


def limits(job: str, figure: str, bound: float) -> list[Target]:
    """At most `bound`, and no more than the better peer."""
    return [Target(figure, job, "<=", bound), Target(figure, job, "<=", 1.0, PEERS)]


def like_baseline(job: str, *figures: str, bound: float = 1.05) -> list[Target]:
    """No worse than the other build, if one runs, apart from noise."""
    return [Target(figure, job, "<=", bound, (other,), client) for client, other in ((OURS, BASELINE), (LIBRARY, BASELINE_LIBRARY))
            for figure in figures]


def with_common_producer(measure: Callable[[str, str], Figures], client: str) -> Figures:
    """Calls measure(consumer's client, producer's client). The consumer's figures come from a run with the common producer."""
    figures = measure(client, client)
    if client != COMMON_PRODUCER:
        figures |= {name: value for name, value in measure(client, COMMON_PRODUCER).items() if name.startswith("consumer_")}
    return figures


def both_roles(settings: Settings, client: str, sender: str, rate: int, delay: int, seconds: float,
               exact: bool) -> tuple[dict[str, Any], dict[str, Any]]:
    """The figures of the producer of `sender`, and of a member of `client` that reads its records.

    `exact` favors latency over CPU time. Without it, asio-kafka reads with `run`.
    """
    times = {"warm_up": min(WARM_UP, seconds) + 5 * delay / 1000, "seconds": seconds}
    with settings.stage(client, delay) as here:
        loop = run_option("steady", settings.folder, settings.baseline) if client in (OURS, BASELINE) and not exact else []
        consumer = here.start("consumer", *loop, **times)
        consumer.line("assigned")
        flags = ["--poll-thread"] if exact and sender in C_CLIENTS else []
        producer = here.of(sender).start("producer", *flags, rate=rate, linger_ms=LINGER_MS, tick_us=0 if exact else 1000, **times)
        sent, read = producer.figures(), consumer.figures()
    if read["records"] == 0 or sent["records"] == 0:
        sys.exit(f"compare: {client}: {sent['records']} records were sent and {read['records']} read while measuring")
    return sent, read


def measure_steady(settings: Settings, rate: int, client: str, sender: str) -> Figures:
    sent, read = both_roles(settings, client, sender, rate, 0, settings.seconds, exact=False)
    figures = {f"{role}_{name}": each[name] for name in ("cpu_us_per_record", "requests_per_second", "wakeups_per_second")
               for role, each in (("producer", sent), ("consumer", read))}
    return figures | {"producer_rss_mib": sent["rss_kib"] / 1024, "consumer_rss_mib": read["rss_kib"] / 1024,
                      "consumer_commits_per_second": read.get("commits_per_second", 0),
                      "read_p50_ms": read["latency_us"]["p50"] / 1000, "read_p99_ms": read["latency_us"]["p99"] / 1000}


def steady(settings: Settings) -> Iterator[Summary]:
    for rate in settings.rates:
        job = f"steady-{rate}"
        share = 0.7 if rate < 2000 else 0.6 if rate < 20_000 else 0.5
        targets = [Target("producer_cpu_us_per_record", job, "<=", share, PEERS), Target("consumer_cpu_us_per_record", job, "<=", 0.85, PEERS),
                   Target("consumer_cpu_us_per_record", job, "<=", 1.0, PEERS, LIBRARY)]
        targets += like_baseline(job, "producer_cpu_us_per_record", "consumer_cpu_us_per_record", "read_p50_ms")
        if rate == 2000:
            targets.append(Target("consumer_cpu_us_per_record", job, "<=", 1.1, PEERS))
        if rate >= 2000:  # below, most records are alone in their request
            targets.append(Target("producer_requests_per_second", job, "<=", 1.0, PEERS))
        results = in_turns(job, settings.clients, settings.runs, partial(with_common_producer, partial(measure_steady, settings, rate)))
        yield summary(job, f"{rate:,} records per second", results, targets) | {"rate": rate}


def measure_far(settings: Settings, delay: int, client: str) -> Figures:
    sent, read = both_roles(settings, client, client, FAR_RATE, delay, settings.seconds / 2, exact=True)
    return {"acknowledged_p90_ms": sent["latency_us"]["p90"] / 1000, "read_p90_ms": read["latency_us"]["p90"] / 1000,
            "producer_requests_per_second": sent["requests_per_second"]}


def far(settings: Settings) -> Iterator[Summary]:
    for delay in settings.delays:
        job = f"far-{delay}"
        results = in_turns(job, settings.clients, settings.runs, partial(measure_far, settings, delay))
        yield summary(job, f"{FAR_RATE:,} records per second, round trip {delay} ms", results,
                      limits(job, "acknowledged_p90_ms", delay + LINGER_MS + 1) + like_baseline(job, "acknowledged_p90_ms", "read_p90_ms"))


def measure_start(settings: Settings, client: str) -> Figures:
    with settings.stage(client, settings.start_delay) as here:
        # The warm-up puts records into every partition.
        figures = {"producer": here.start("producer", warm_up=0.2, seconds=0).figures()}
        here.cli("groups", "reset-offsets", "known_group", "--topic", TOPIC, "--to-earliest", "--yes")
        roles = {group: here.start("consumer", group=group, warm_up=0, seconds=0) for group in ("new_group", "known_group")}
        figures |= {group: role.figures() for group, role in roles.items()}
    # What is less than a round trip is work, or a timer.
    return {f"{name}_round_trips": each["first_record_ms"] // settings.start_delay for name, each in figures.items()}


def start(settings: Settings) -> Iterator[Summary]:
    results = at_once("start", settings.clients, settings.runs, partial(measure_start, settings))
    figures = ("new_group_round_trips", "known_group_round_trips")
    targets = [target._replace(client=client) for client in (OURS, LIBRARY) for figure in figures for target in limits("start", figure, 10)]
    yield summary("start", f"round trips of {settings.start_delay} ms until the first record", results, targets)


def measure_pause(settings: Settings, client: str) -> Figures:
    with settings.stage(client) as here:
        member = partial(here.start, "consumer", assignor="cooperative-sticky", warm_up=0)
        first = member(seconds=PATIENCE)
        first.line("assigned")
        here.of(COMMON_PRODUCER).start("producer", rate=200, warm_up=0, seconds=PATIENCE)
        first.line("first_record")
        time.sleep(WARM_UP)
        read = member(seconds=0.5).figures()
    # Unlike the peers, kafka-bench leaves records out of the latency that were due before it started.
    return {"pause_ms": max(read["latency_us"]["max"] / 1000, read.get("oldest_skipped_ms", 0))}


def pause(settings: Settings) -> Iterator[Summary]:
    # One round at a time, so that the load stays small.
    rounds = [at_once("pause", settings.clients, 1, partial(measure_pause, settings)) for _ in range(settings.runs)]
    results = {client: [each[client][0] for each in rounds] for client in settings.clients}
    yield summary("pause", "a second member joins with cooperative-sticky", results, limits("pause", "pause_ms", 300))


def committed(here: Stage) -> int:
    """How many records the group has committed."""
    return sum(each["committed"] or 0 for each in json.loads(here.cli("groups", "lag", TOPIC, "--json"))["partitions"])


def measure_memory(settings: Settings, client: str, sender: str) -> Figures:
    with settings.stage(client) as here:
        consumer = here.start("consumer", seconds=PATIENCE)
        consumer.line("assigned")
        producer = here.of(sender).start("producer", rate=100, warm_up=2 * WARM_UP, burst=settings.burst, seconds=settings.rest_seconds)
        consumer.line("first_record")
        time.sleep(WARM_UP)
        before = consumer.memory_mib("VmRSS")
        consumer.process.send_signal(signal.SIGSTOP)  # so that every client finds the same backlog
        producer.line("burst")
        consumer.process.send_signal(signal.SIGCONT)
        sent = producer.figures()
        sizes = {"producer": [sent[name] / 1024 for name in ("rss_before_kib", "peak_rss_kib", "rss_kib")],
                 "consumer": [before, consumer.memory_mib("VmHWM"), consumer.memory_mib("VmRSS")]}
        give_up = time.monotonic() + 30
        while committed(here) < settings.burst:
            if time.monotonic() > give_up:
                sys.exit(f"compare: {client}: the consumer did not commit the burst")
            time.sleep(0.2)
    return {f"{role}_{name}_mib": value for role, (before, peak, after) in sizes.items()
            for name, value in (("before", before), ("peak", peak), ("after", after), ("growth", after - before))}


def memory(settings: Settings) -> Iterator[Summary]:
    results = at_once("memory", settings.clients, 1, partial(with_common_producer, partial(measure_memory, settings)))
    targets = [target for role in ("producer", "consumer") for target in
               (Target(f"{role}_growth_mib", "memory", "<=", 8), Target(f"{role}_after_mib", "memory", "<=", 1.0, PEERS))]
    targets += like_baseline("memory", "producer_peak_mib", "consumer_peak_mib", bound=1.1)  # of a single round
    yield summary("memory", f"a burst of {settings.burst:,} records, then {settings.rest_seconds:g} s at 100 per second", results, targets)


def measure_idle(settings: Settings, wait: int, client: str) -> Figures:
    with settings.stage(client) as here:
        here.of(COMMON_PRODUCER).start("producer", warm_up=0.2, seconds=0).figures()
        # The warm-up covers the first commit, and the start of the other members.
        read = here.start("consumer", fetch_wait_ms=wait, warm_up=settings.idle_seconds / 4, seconds=settings.idle_seconds).figures()
    return {"cpu_ms_per_minute": read["cpu_ms"] / read["seconds"] * 60, "fetches_per_minute": read["requests_per_second"] * 60,
            "wakeups_per_minute": read["wakeups_per_second"] * 60}


def idle(settings: Settings) -> Iterator[Summary]:
    with ThreadPoolExecutor() as pool:
        every = list(pool.map(lambda wait: at_once("idle", settings.clients, settings.runs, partial(measure_idle, settings, wait)),
                              FETCH_WAITS_MS))
    for wait, results in zip(FETCH_WAITS_MS, every):
        job = f"idle-{wait}"
        yield summary(job, f"idle member, fetches wait {wait:,} ms", results, [Target("cpu_ms_per_minute", job, "<=", 1.0, PEERS)])


def measure_flush(settings: Settings, client: str) -> Figures:
    with settings.stage(client, partitions=1) as here:
        sent = here.start("producer", "--flush-each", warm_up=settings.seconds / 10, seconds=settings.seconds / 3).figures()
    return {"cpu_us_per_record": sent["cpu_us_per_record"], "us_per_record": sent["seconds"] / sent["records"] * 1e6}


def flush_each(settings: Settings) -> Iterator[Summary]:
    if clients := [client for client in settings.clients if client in C_CLIENTS]:
        results = in_turns("flush-each", clients, settings.runs, partial(measure_flush, settings))
        yield summary("flush-each", "produce and flush for each record", results,
                      [Target("cpu_us_per_record", "flush-each", "<=", 0.7, PEERS, LIBRARY)])


JOBS: dict[str, Callable[[Settings], Iterator[Summary]]] = {
    "steady": steady, "far": far, "start": start, "pause": pause, "memory": memory, "idle": idle, "flush-each": flush_each}
