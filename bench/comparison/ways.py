# SPDX-License-Identifier: Apache-2.0
"""The jobs for other ways of using a client, and their targets. bench/README.md describes each method."""

import argparse
import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from .programs import PATIENCE, peers_folder
from .results import BASELINE, JAVA, LIBRARY, OURS, PEERS, Figures, Summary, Target, in_turns, summary
from .roles import PARTITIONS, TOPIC, Stage, our_library, stage
from .service import C_CLIENTS, COMMON_PRODUCER, WARM_UP, at_once, count, counts, duration

SIZE = 100
LOOP_RATE, RARE_COMMITS_MS = 2000, 5000
SHARE_RATE, SHARE_BROKERS = 10, (3, 8)
COROUTINES = 1000
# What each client of many-partitions may queue. Ours counts bytes: those of the value, the key and the record's framing.
QUEUED_RECORDS, QUEUED_RECORD_BYTES = 300_000, SIZE + 8 + 10
HANDLER_SECONDS = 0.02  # as in waiting_handlers.cpp
MANY_PARTITIONS, COMMITTED_PARTITIONS = 3000, 300
# franz-go waits for the response to each commit before it sends the next, so larger runs would take minutes.
FRANZ_COMMITS_MAX = 50_000


class Settings(NamedTuple):
    folder: Path  # of kafka-bench and kafka-cli
    clients: Sequence[str]
    runs: int
    seconds: float
    commits: Sequence[int]
    blocking_commits: int
    sends: int
    spread_records: int
    share_seconds: float
    handlers: int
    baseline: Path | None


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("jobs for other ways of use")
    group.add_argument("--commits", type=counts, default="50000,500000", help="records of commit-each (default: %(default)s)")
    group.add_argument("--blocking-commits", type=count, default=20_000, help="records of commit-blocking (default: %(default)s)")
    group.add_argument("--sends", type=count, default=500_000, help="records of await-each and await-on-strand (default: %(default)s)")
    group.add_argument("--spread-records", type=count, default=300_000, help="records of many-partitions (default: %(default)s)")
    group.add_argument("--share-seconds", type=duration, default=10, help="how long share-wait measures (default: %(default)s)")
    group.add_argument("--handlers", type=count, default=10_000, help="the concurrency of many-handlers (default: %(default)s)")


def settings_of(arguments: argparse.Namespace) -> Settings:
    return Settings(arguments.bin, [client for client in arguments.clients if client != JAVA], arguments.service_runs,
                    arguments.seconds, arguments.commits, arguments.blocking_commits, arguments.sends, arguments.spread_records,
                    arguments.share_seconds, arguments.handlers, arguments.baseline)


def flat_out(here: Stage, job: str, records: int, *options: str) -> dict[str, Any]:
    """Runs `produce` or `consume` of the client's program."""
    library = our_library(here.folder) if here.client == LIBRARY else peers_folder() / "shared" / "librdkafka.so.1" if here.client in C_CLIENTS else None
    program = here.bench if here.client == OURS else peers_folder() / ("rdkafka_bench_shared" if library else "franz_bench")
    command = [str(program), job, "--brokers", here.brokers, "--topic", TOPIC, "--records", str(records), *options,
               *(["--json"] if here.client == OURS else [])]
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False,
                          env=os.environ | ({"LD_LIBRARY_PATH": str(library.parent)} if library else {}))
    if done.returncode != 0:
        sys.exit(f"compare: {' '.join(command)}\n{done.stdout}{done.stderr}")
    printed = dict(json.loads(done.stdout.splitlines()[-1]))
    if library and Path(printed["library"]) != library:
        sys.exit(f"compare: {printed['library']} was loaded instead of {library}")
    return printed


def expect(here: Stage, what: str, found: int, wanted: int) -> None:
    if found != wanted:
        sys.exit(f"compare: {here.client}: {found} records were {what} instead of {wanted}")


def expect_written(here: Stage, wanted: int) -> None:
    expect(here, "written", sum(each["newest"] for each in json.loads(here.cli("topics", "describe", TOPIC, "--json"))["partitions"]), wanted)


def measure_commits(settings: Settings, records: int, client: str, is_blocking: bool = False) -> Figures:
    flags = [*(["--blocking"] if is_blocking else []), *(["--gogc", "100"] if client == "franz-go" else [])]
    with stage(settings.folder, client, partitions=COMMITTED_PARTITIONS if is_blocking else PARTITIONS) as here:
        flat_out(here.of(COMMON_PRODUCER), "produce", records, "--warm-up", "0", "--partitions-key", "random", "--size", str(SIZE))
        read = flat_out(here, "consume", records, "--group", TOPIC, "--commit-each", *flags)
        if read["failed_commits"] == 0:
            lag = json.loads(here.cli("groups", "lag", TOPIC, "--json"))
            expect(here, "committed", sum(each["committed"] or 0 for each in lag["partitions"]), records)
    return {"cpu_us_per_record": read["cpu_seconds_per_million_records"], "commit_requests": read["commit_requests"],
            "failed_commits": read["failed_commits"], "peak_mib": read["peak_rss_kib"] / 1024}


def commit_each(settings: Settings) -> Iterator[Summary]:
    for records in settings.commits:
        job = f"commit-each-{records}"
        clients = [client for client in settings.clients if client != "franz-go" or records <= FRANZ_COMMITS_MAX]
        targets = [target for client in (OURS, LIBRARY) for target in
                   (Target("cpu_us_per_record", job, "<=", 0.5, PEERS, client), Target("failed_commits", job, "<=", 0, (), client))]
        if clients:
            yield summary(job, f"an asynchronous commit for each of {records:,} records",
                          in_turns(job, clients, settings.runs, partial(measure_commits, settings, records)), targets)


def commit_blocking(settings: Settings) -> Iterator[Summary]:
    job = "commit-blocking"
    # In librdkafka's interface, the result of such a commit lists all partitions, which franz-go's need not.
    targets = [target for client, peers in ((OURS, PEERS), (LIBRARY, ("librdkafka",))) for target in
               (Target("cpu_us_per_record", job, "<=", 1.0, peers, client), Target("failed_commits", job, "<=", 0, (), client))]
    measure = partial(measure_commits, settings, settings.blocking_commits, is_blocking=True)
    yield summary(job, f"a blocking commit for each record, {COMMITTED_PARTITIONS} partitions",
                  in_turns(job, settings.clients, settings.runs, measure), targets)


def measure_reading(settings: Settings, way: str) -> Figures:
    times = {"warm_up": min(WARM_UP, settings.seconds), "seconds": settings.seconds}
    flags = ["--run", "-X", f"loop.commit.interval.ms={RARE_COMMITS_MS}"] if way == "run" else []
    with stage(settings.folder, OURS) as here:
        consumer = here.start("consumer", *flags, **times)
        consumer.line("assigned")
        here.start("producer", rate=LOOP_RATE, warm_up=0, seconds=PATIENCE)
        return {"cpu": consumer.figures()["cpu_us_per_record"]}


def rare_commits(settings: Settings) -> Iterator[Summary]:
    if OURS not in settings.clients:
        return
    found = in_turns("rare-commits", ("run", "poll"), settings.runs, partial(measure_reading, settings))
    rounds = [{"run_cpu_us_per_record": run["cpu"], "poll_cpu_us_per_record": poll["cpu"], "run_to_poll": run["cpu"] / poll["cpu"]}
              for run, poll in zip(found["run"], found["poll"])]
    yield summary("rare-commits", f"{LOOP_RATE:,} records per second, `run` that commits every {RARE_COMMITS_MS // 1000} s / `poll`",
                  {OURS: rounds}, [Target("run_to_poll", "rare-commits", "<=", 1.1)])


def wait_for_jobs(here: Stage, settings: Settings, group: str = TOPIC) -> Figures:
    here.of(COMMON_PRODUCER).start("producer", rate=SHARE_RATE, tick_us=0, warm_up=0, seconds=PATIENCE)
    read = here.start("consumer", "--share", group=group, warm_up=2 * WARM_UP, seconds=settings.share_seconds).figures()
    if read["records"] == 0:
        sys.exit(f"compare: {here.client}: no job arrived while measuring")
    return {"first_wait_ms": read["first_wait_ms"],
            "wait_p50_ms": read["latency_us"]["p50"] / 1000, "wait_p99_ms": read["latency_us"]["p99"] / 1000,
            "requests_per_second": read["requests_per_second"], "cpu_us_per_record": read["cpu_us_per_record"]}


def measure_share(settings: Settings, brokers: int, client: str) -> Figures:
    with stage(settings.folder, client, partitions=4 * brokers, nodes=brokers) as here:
        return wait_for_jobs(here, settings)


def share_wait(settings: Settings) -> Iterator[Summary]:
    """librdkafka's share consumer is a preview."""
    if clients := [client for client in settings.clients if client not in C_CLIENTS]:
        for brokers in SHARE_BROKERS:
            job = f"share-wait-{brokers}"
            yield summary(job, f"a share group, {SHARE_RATE} jobs per second, {brokers} brokers",
                          at_once(job, clients, settings.runs, partial(measure_share, settings, brokers)),
                          [Target("wait_p50_ms", job, "<=", 1.25, PEERS)])


def burst(here: Stage, records: int, *options: str) -> dict[str, Any]:
    """Sends with a call for each record. Idempotence is the client's default."""
    flags = ["--plain"] if here.client in C_CLIENTS else []
    sent = here.start("producer", *flags, *options, size=SIZE, warm_up=0, burst=records, seconds=0).figures()
    expect_written(here, records + 1)
    return sent


def measure_awaiting(settings: Settings, options: Sequence[str], client: str) -> Figures:
    with stage(settings.folder, client, partitions=PARTITIONS) as here:
        if client != OURS:
            return {"cpu_us_per_record": burst(here, settings.sends)["cpu_us_per_record"]}
        sent = flat_out(here, "produce", settings.sends, "--warm-up", "1", "--partitions-key", "random", "--size", str(SIZE),
                        "--coroutines", str(COROUTINES), *options)
        expect_written(here, settings.sends + 1)
    return {"cpu_us_per_record": sent["cpu_seconds_per_million_records"]}


def await_sends(job: str, where: str, options: Sequence[str], ratio_max: float, settings: Settings) -> Iterator[Summary]:
    yield summary(job, f"`co_await async_send` in {COROUTINES:,} {where}; the others use callbacks",
                  in_turns(job, settings.clients, settings.runs, partial(measure_awaiting, settings, options)),
                  [Target("cpu_us_per_record", job, "<=", ratio_max, ("librdkafka",))])


def waiting_handlers_cpu(folder: Path, brokers: str, loop: str, handlers: int, seconds: int) -> float:
    command = [str(folder / "waiting_handlers"), brokers, TOPIC, loop, str(handlers), str(seconds)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
    if done.returncode != 0 or not done.stdout:
        sys.exit(f"compare: {' '.join(command)}\n{done.stderr}")
    return float(done.stdout.split()[1])


def many_handlers(settings: Settings) -> Iterator[Summary]:
    """No other client has such a loop. The same coroutines without Kafka, and a baseline, take the place of a peer."""
    if OURS not in settings.clients:
        return
    job = "many-handlers"
    builds = {OURS: settings.folder}
    if settings.baseline and (settings.baseline / "waiting_handlers").exists():
        builds[BASELINE] = settings.baseline
    seconds = min(max(round(settings.seconds), 1), 3)
    with stage(settings.folder, OURS) as here:
        # The records must last for the program's warm-up and its measurement.
        burst(here, round(settings.handlers / HANDLER_SECONDS * (seconds + 1)))

        def measure(client: str) -> Figures:
            cpu = partial(waiting_handlers_cpu, builds[client], here.brokers, handlers=settings.handlers, seconds=seconds)
            return {"cpu_us_per_record": cpu("async_run"), "without_kafka_cpu_us": cpu("timers_on_strand")}

        results = in_turns(job, list(builds), settings.runs, measure)
    yield summary(job, f"`async_run` with {settings.handlers:,} handlers that wait 20 ms", results,
                  [Target("cpu_us_per_record", job, "<=", 1.05, (BASELINE,))])


def measure_partitions(settings: Settings, client: str) -> Figures:
    limit = ["-X", f"buffer.memory={QUEUED_RECORDS * QUEUED_RECORD_BYTES}"] if client == OURS else ["--queue", str(QUEUED_RECORDS)]
    with stage(settings.folder, client, partitions=MANY_PARTITIONS) as here:
        sent = burst(here, settings.spread_records, *limit)
    return {"peak_mib": sent["peak_rss_kib"] / 1024, "cpu_us_per_record": sent["cpu_us_per_record"]}


def many_partitions(settings: Settings) -> Iterator[Summary]:
    about = f"sending {settings.spread_records:,} records flat out to {MANY_PARTITIONS:,} partitions, with queues for {QUEUED_RECORDS:,}"
    yield summary("many-partitions", about,
                  in_turns("many-partitions", settings.clients, settings.runs, partial(measure_partitions, settings)),
                  [Target("peak_mib", "many-partitions", "<=", 1.5, PEERS, client) for client in (OURS, LIBRARY)])


JOBS: dict[str, Callable[[Settings], Iterator[Summary]]] = {
    "commit-each": commit_each, "rare-commits": rare_commits, "share-wait": share_wait,
    "await-each": partial(await_sends, "await-each", "coroutines", [], 1.3),
    "await-on-strand": partial(await_sends, "await-on-strand", "cancellable coroutines on a strand", ["--strand"], 2.0),
    "many-handlers": many_handlers, "many-partitions": many_partitions, "commit-blocking": commit_blocking}
