# SPDX-License-Identifier: Apache-2.0
"""The jobs with production's settings: six brokers, TLS, keys and compression. bench/README.md describes the method."""

import argparse
import functools
import json
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from .programs import PATIENCE, embedded_cluster, peers_folder, run_cli, run_option
from .results import BASELINE, BASELINE_LIBRARY, JAVA, LIBRARY, OURS, PEERS, Figures, Summary, Target, in_turns, summary
from .roles import our_library

QUEUE_BYTES, POOL_BYTES, WARM_UP_BYTES, KEY_SIZE = 32 << 20, 8_000_000, 2_000_000, 8
# How much is sent and read with each codec, so that a run takes about a second.
MEGABYTES = {"none": (300, 400), "lz4": (200, 400), "snappy": (200, 400), "zstd": (120, 400), "gzip": (40, 150)}
DEFAULT_WORKERS = {OURS: "0", LIBRARY: "auto"}
# With large records, TLS limits a client without workers. This column has a client for each broker, as librdkafka has a thread for each.
BROKERS, LARGE_SIZE = 6, 100_000
SEVERAL = f"{OURS} x{BROKERS}"
# The default levels of gzip differ, so a target checks that our clients save no time by writing more than the fastest peer.
SIZE_TOLERANCE = 0.03


class Job(NamedTuple):
    sends: bool
    codec: str
    partitions: int
    size: int = 1000  # of a value

    @property
    def name(self) -> str:
        return f"{'send' if self.sends else 'read'}-{self.codec if self.size == 1000 else f'{self.size // 1000}k'}-{self.partitions}"

    @property
    def about(self) -> str:
        return (f"{'sending' if self.sends else 'reading'} {self.size // 1000} KB, {'uncompressed' if self.codec == 'none' else self.codec}, "
                f"{self.partitions} partition{'s' if self.partitions > 1 else ''}")


JOBS = {job.name: job for sends in (True, False) for job in
        (*(Job(sends, codec, partitions) for partitions in (24, 1) for codec in MEGABYTES), Job(sends, "none", 24, LARGE_SIZE))}


class Settings(NamedTuple):
    folder: Path  # of kafka-bench and kafka-cli
    baseline: Path | None
    clients: Sequence[str]  # see with_workers
    runs: int
    scale: float


def with_workers(client: str, workers: str) -> str:
    """The name of a column, such as asio-kafka/8. A client with its default has no suffix, and gets no property."""
    return client if workers in ("default", DEFAULT_WORKERS.get(client, workers)) else f"{client}/{workers}"


def worker_counts(text: str) -> list[str]:
    if not all(each in ("default", "auto") or each.isdecimal() for each in text.split(",")):
        raise argparse.ArgumentTypeError(f"{text}: expected numbers, auto or default")
    return text.split(",")


def scale_factor(text: str) -> float:
    """The brokers keep in memory what is read."""
    if not 0.001 <= float(text) <= 20:
        raise argparse.ArgumentTypeError(f"{text} is not between 0.001 and 20")
    return float(text)


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("production")
    group.add_argument("--workers", type=worker_counts, default="0,auto,8",
                       help="values of compression.threads for our clients: numbers, auto (-1) or default (default: %(default)s)")
    group.add_argument("--scale", type=scale_factor, default=1.0, help="multiplies the 40 to 400 MB of a run, and the sizes of the scaled jobs (default: %(default)s)")


def settings_of(arguments: argparse.Namespace) -> Settings:
    clients = [with_workers(client, workers) for client in arguments.clients if client != JAVA for workers in arguments.workers]
    if arguments.baseline:
        clients += [old for new, old in ((OURS, BASELINE), (LIBRARY, BASELINE_LIBRARY)) if new in arguments.clients]
    return Settings(arguments.bin, arguments.baseline, list(dict.fromkeys(clients)), arguments.production_runs, arguments.scale)


@functools.cache
def orders(size: int) -> bytes:
    """JSON objects of exactly this size, with nothing between them."""
    draw = random.Random(42)
    words = ("red", "small", "cotton", "shirt", "large", "blue", "winter", "coat")
    values = []
    for _ in range(POOL_BYTES // size):
        value = f'{{"id":"{draw.getrandbits(128):032x}","user":"u{draw.randrange(10**6)}","items":['
        while len(value) < size - 100:
            value += (f'{{"sku":{draw.randrange(10**5)},"name":"{draw.choice(words)} {draw.choice(words)}",'
                      f'"count":{draw.randrange(1, 10)},"price":{draw.randrange(10**4) / 100},"currency":"EUR"}},')
        values.append((value[:-1] + "]").ljust(size - 1) + "}")
    return "".join(values).encode()


def properties(*settings: str) -> list[str]:
    return [word for each in settings for word in ("-X", each)]


def client_options(client: str, job: Job, ca: str) -> list[str]:
    if client == "franz-go":
        own = (["-keys", "-compression", job.codec, "-linger", "5ms", "-buffered-bytes", str(QUEUE_BYTES)] if job.sends else
               ["-pools", "-partitions", str(job.partitions)])
        return ["-ca", ca, "-gogc", "100", *own]
    options = ["--thread-times", *properties("security.protocol=SSL", f"ssl.ca.location={ca}", "ssl.curves.list=X25519:P-256")]
    if job.sends:
        # Idempotence is each client's default. With it, librdkafka's threads spin when the brokers are behind.
        options += properties("acks=all", "linger.ms=5", f"compression.type={job.codec}")
    if client == SEVERAL:
        memory = properties(f"buffer.memory={QUEUE_BYTES // BROKERS}")
        return [*options, "--json", *(["--producers", str(BROKERS), *memory] if job.sends else ["--threads", str(BROKERS)])]
    if job.sends:
        options += ["--span", "1"]
    if client in (OURS, BASELINE):
        return [*options, "--json", *(["--partitions-key", "random", *properties(f"buffer.memory={QUEUE_BYTES}")] if job.sends else [])]
    if job.sends:
        return [*options, "--keys", *properties(f"queue.buffering.max.kbytes={QUEUE_BYTES >> 10}")]
    # By default, librdkafka pauses for a second whenever its queue is full.
    return [*options, "--partitions", str(job.partitions), "--span", str(1_000_000 // job.size), "--look-up",
            *properties("fetch.queue.backoff.ms=10")]


def figures_of(printed: dict[str, Any], size: int) -> Figures:
    """Only values count as bytes. franz-go has no figures for threads, because goroutines move between them."""
    megabytes = printed["records"] * size / 1e6
    cpu = printed["cpu_user_seconds"] + printed["cpu_system_seconds"]
    figures = {"cpu_seconds_per_gb": cpu / megabytes * 1000, "measured_mb_per_second": megabytes / printed["seconds"]}
    if busiest := printed.get("busiest_thread_seconds"):
        figures |= {"busiest_thread_percent": 100 * busiest / cpu, "computed_ceiling_mb_per_second": megabytes / busiest}
    if "longest_send_us" in printed:
        figures["longest_send_ms"] = printed["longest_send_us"] / 1000
    return figures | {"peak_rss_mib": printed["peak_rss_kib"] / 1024}


class Topic:
    """The topic of one job, and the runs on it."""

    def __init__(self, settings: Settings, job: Job, broker: str, files: Path) -> None:
        self.settings, self.job, self.broker = settings, job, broker
        self.client_file, self.payload = files / "client.properties", files / "payload"
        self.ca = str(files / "ca.pem")
        self.overlap_file, self.tls_sleeps = files / "overlap", False
        self.records = max(1, round(MEGABYTES[job.codec][0 if job.sends else 1] * 1e6 * settings.scale / job.size))
        self.payload.write_bytes(orders(job.size))

    def cli(self, *arguments: str) -> str:
        return run_cli(self.settings.folder, self.broker, *arguments, "-F", str(self.client_file))

    def run(self, column: str, job: Job, *options: str) -> dict[str, Any]:
        """What the client's program prints."""
        client, _, workers = column.partition("/")
        build = self.settings.baseline if self.settings.baseline and client in (BASELINE, BASELINE_LIBRARY) else self.settings.folder
        environment, library = dict(os.environ), None
        if client in (OURS, SEVERAL, BASELINE):
            program = build / "kafka-bench"
        elif client == "franz-go":
            program = peers_folder() / "franz_bench"
        else:
            program = peers_folder() / "rdkafka_bench_shared"
            library = peers_folder() / "shared" / "librdkafka.so.1" if client == "librdkafka" else our_library(build)
            environment["LD_LIBRARY_PATH"] = str(library.parent)
        if self.tls_sleeps:
            environment |= {"LD_PRELOAD": str(peers_folder() / "sleeping_tls.so"), "TLS_OVERLAP_FILE": str(self.overlap_file)}
        command = [str(program), "produce" if job.sends else "consume", "--brokers", self.broker, "--topic", self.job.name,
                   "--records", str(self.records), *client_options(client, job, self.ca), *options,
                   *(properties(f"compression.threads={workers.replace('auto', '-1')}") if workers else [])]
        if client in (OURS, BASELINE) and not job.sends:
            command += run_option("consume", self.settings.folder, self.settings.baseline)
        done = subprocess.run(command, capture_output=True, text=True, env=environment, timeout=PATIENCE, check=False)
        if done.returncode != 0:
            sys.exit(f"compare: {' '.join(command)}\n{done.stdout}{done.stderr}")
        printed = dict(json.loads(done.stdout.splitlines()[-1]))
        if library and Path(printed["library"]) != library:
            sys.exit(f"compare: {printed['library']} was loaded instead of {library}")
        return printed

    def create_and_write(self, column: str, *options: str) -> Figures:
        # A broker that keeps everything spends its time on page faults.
        retention = ["--config", "retention.bytes=2000000"] if self.job.sends else []
        self.cli("topics", "create", self.job.name, "--partitions", str(self.job.partitions), *retention)
        warm_up = WARM_UP_BYTES // self.job.size if self.job.sends else 0
        printed = self.run(column, self.job._replace(sends=True), "--warm-up", str(warm_up), "--size", str(self.job.size),
                           "--payload", str(self.payload), *options)
        written = warm_up + self.records
        found = sum(each["newest"] for each in json.loads(self.cli("topics", "describe", self.job.name, "--json"))["partitions"])
        if (printed["records"], found) != (self.records, written):
            sys.exit(f"compare: {column}: {printed['records']} of {self.records} records acknowledged, {found} of {written} written")
        return figures_of(printed, self.job.size)

    def send(self, column: str) -> Figures:
        """Each run has a new topic, so that the topic's size shows how well this client has compressed."""
        figures = self.create_and_write(column)
        retained = json.loads(self.cli("topics", "list", "--sizes", "--json"))
        self.cli("topics", "delete", self.job.name, "--yes")
        return figures | {"stored_bytes_per_record": retained["bytes"] / retained["offsets"]}

    def fill(self) -> None:
        """With full batches only, so that what is read does not depend on the speed of the producer."""
        self.create_and_write(OURS, *properties("linger.ms=10000", "batch.size=262144"))

    def read(self, column: str) -> Figures:
        printed = self.run(column, self.job)
        wanted = [self.records, self.records * (KEY_SIZE + self.job.size), self.records * ord("}")]
        if [printed["records"], printed["bytes"], printed["checksum"]] != wanted:
            sys.exit(f"compare: {column}: expected {wanted}, but got {printed}")
        return figures_of(printed, self.job.size)

    def measure(self, column: str) -> Figures:
        """Beside librdkafka and with large records, a second run counts the TLS calls that overlap. Go has its own TLS."""
        work = self.send if self.job.sends else self.read
        figures = work(column)
        if self.job.size != LARGE_SIZE or "librdkafka" not in self.settings.clients or column.partition("/")[0] == "franz-go":
            return figures
        self.overlap_file.unlink(missing_ok=True)
        self.tls_sleeps = True
        work(column)
        self.tls_sleeps = False
        if not self.overlap_file.exists():  # the program has OpenSSL linked in
            return figures
        return figures | {"overlapping_tls_calls": float(self.overlap_file.read_text(encoding="ascii"))}


@contextmanager
def new_topic(settings: Settings, job: Job) -> Iterator[Topic]:
    with tempfile.TemporaryDirectory() as files, \
            embedded_cluster(settings.folder, "--nodes", str(BROKERS), "--protocol", "SSL", "--client-files", files) as brokers:
        yield Topic(settings, job, brokers.split(",")[0], Path(files))


def targets(job: Job) -> Iterator[Target]:
    for client in DEFAULT_WORKERS:
        automatic = with_workers(client, "auto")
        if job.codec != "none":
            if job.partitions > 1 or job.codec in ("zstd", "gzip"):
                yield Target("measured_mb_per_second", job.name, ">=", 1.0 if job.partitions > 1 else 1.5, ["librdkafka"], automatic)
            yield Target("computed_ceiling_mb_per_second", job.name, ">=", 1.0, ["librdkafka"], with_workers(client, "8"))
        if job.size == LARGE_SIZE:
            yield Target("computed_ceiling_mb_per_second", job.name, ">=", 1 / 1.25, ["librdkafka"], with_workers(client, "8"))
        yield Target("cpu_seconds_per_gb", job.name, "<=", 1.15 if job.size == LARGE_SIZE else 1.1, [with_workers(client, "0")], automatic)
        if job.sends:
            yield Target("longest_send_ms", job.name, "<=", 1.0, client=automatic)
        if job.sends and job.codec == "gzip":
            yield Target("cpu_seconds_per_gb", job.name, "<=", 1.2, PEERS, automatic)
            yield Target("stored_bytes_per_record", job.name, "<=", 1 + SIZE_TOLERANCE, ["franz-go"], automatic)


def run_job(settings: Settings, job: Job) -> Summary:
    has_several = job.size == LARGE_SIZE and any(column.partition("/")[0] == OURS for column in settings.clients)
    columns = [*settings.clients, *([SEVERAL] if has_several else [])]
    with new_topic(settings, job) as topic:
        if not job.sends:
            topic.fill()
        results = in_turns(job.name, columns, settings.runs, topic.measure)
    return summary(job.name, job.about, results, targets(job))
