# SPDX-License-Identifier: Apache-2.0
"""The jobs in which a host goes silent without closing its connections. bench/README.md describes the method."""

import argparse
import itertools
import json
import os
import queue
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from .programs import embedded_cluster, run_cli
from .results import BASELINE, BASELINE_LIBRARY, JAVA, LIBRARY, OURS, Summary, Target, summary
from .service import duration
from .slow_proxy import FIND_COORDINATOR, HOST, address_of, frames, in_background
from .traces import trace, trace_command

TOPIC = "silent"
RATE, RECORDS, WARM_UP_RECORDS, STARTS = 10, 10_000, 20, 8
START_SECONDS = 60
# What each job measures, and the target for our clients in seconds.
JOBS = {"silent-leader": ("a leader goes silent; from its replacement to the next acknowledgement", 10),
        "silent-coordinator": ("a coordinator goes silent; from its replacement to the next commit", 10),
        "silent-bootstrap": ("one of two bootstrap servers is silent; until the first acknowledgement", 1)}


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("silent hosts")
    group.add_argument("--fence-seconds", type=duration, default="9", help="until the cluster replaces a silent broker (default: %(default)s)")
    group.add_argument("--give-up-seconds", type=duration, default="90", help="the longest time that is measured (default: %(default)s)")


class Host:
    """A proxy for one broker. `ports` maps the ports of all brokers to those of their proxies."""

    def __init__(self, broker: str, ports: dict[int, int]) -> None:
        self.broker, self.ports = (HOST, int(broker.removeprefix(f"{HOST}:"))), ports
        self.listener = socket.create_server((HOST, 0))
        self.sockets = [self.listener]
        self.is_silent = False
        self.port = ports[self.broker[1]] = self.listener.getsockname()[1]
        self.address = f"{HOST}:{self.port}"
        in_background(self.accept)

    def accept(self) -> None:
        with suppress(OSError):
            while not self.is_silent:
                self.sockets.append(client := self.listener.accept()[0])
                self.sockets.append(broker := socket.create_connection(self.broker))
                in_background(self.forward, client, broker)
                in_background(self.forward, broker, client)

    def forward(self, source: socket.socket, to: socket.socket) -> None:
        with suppress(OSError):
            to.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for frame in frames(source):
                if self.is_silent:
                    return
                for real, proxy in self.ports.items():
                    frame = frame.replace(address_of(real), address_of(proxy))
                to.sendall(frame)
        if not self.is_silent:
            with suppress(OSError):
                to.shutdown(socket.SHUT_RDWR)

    def go_silent(self) -> None:
        """Linux ignores attempts to connect to a listener whose queue is full."""
        self.is_silent = True
        for _ in range(2):  # one may still be accepted
            self.sockets.append(socket.create_connection((HOST, self.port)))
        self.listener.listen(0)

    def close(self) -> None:
        for each in self.sockets:
            with suppress(OSError), each:
                each.shutdown(socket.SHUT_RDWR)


class Stage:
    """Three brokers with their proxies, and a topic with one partition."""

    def __init__(self, folder: Path, cleanup: ExitStack) -> None:
        reading, self.commands = os.pipe()
        for end in (reading, self.commands):
            cleanup.callback(os.close, end)
        self.direct = cleanup.enter_context(embedded_cluster(folder, "--nodes", "3", "--commands", commands=reading))
        ports: dict[int, int] = {}
        self.hosts = {node: Host(broker, ports) for node, broker in enumerate(self.direct.split(","), 1)}
        for host in self.hosts.values():
            cleanup.callback(host.close)
        run_cli(folder, self.direct, "topics", "create", TOPIC, "--partitions", "1", "--replication-factor", "3")
        self.leader = int(json.loads(run_cli(folder, self.direct, "topics", "describe", TOPIC, "--json"))["partitions"][0]["leader"])

    def coordinator_of(self, group: str) -> int:
        request = struct.pack(">hhihh", FIND_COORDINATOR, 0, 1, -1, len(group)) + group.encode()
        with socket.create_connection(self.hosts[1].broker) as broker:
            broker.sendall(len(request).to_bytes(4, "big") + request)
            return int.from_bytes(next(frames(broker))[10:14], "big", signed=True)

    def fence(self, node: int) -> None:
        os.write(self.commands, f"stop {node}\n".encode())


def program_of(arguments: argparse.Namespace, client: str) -> tuple[Path, str]:
    current = {BASELINE: OURS, BASELINE_LIBRARY: LIBRARY}.get(client)
    return (arguments.baseline, current) if current else (arguments.bin, client)


@contextmanager
def progress_of(command: list[str], environment: dict[str, str]) -> Iterator[queue.Queue[float]]:
    """Runs a trace, and yields the times at which its lines arrive."""
    times: queue.Queue[float] = queue.Queue()

    def read() -> None:
        for _ in process.stdout or ():
            times.put(time.monotonic())

    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=environment) as process:
        reading = in_background(read)
        try:
            yield times
        finally:
            process.kill()
            reading.join()


def recovery_seconds(arguments: argparse.Namespace, client: str, commits: bool) -> float:
    with ExitStack() as cleanup:
        stage = Stage(arguments.bin, cleanup)
        node, options = stage.leader, {}
        if commits:
            trace(arguments.bin, OURS, START_SECONDS, RECORDS, brokers=stage.direct, topic=TOPIC, size=10)
            # Otherwise the fetches would reveal the silence.
            group = next(name for name in map("group-{}".format, itertools.count()) if stage.coordinator_of(name) != stage.leader)
            node, options = stage.coordinator_of(group), {"role": "consumer", "group": group}
        command, environment = trace_command(*program_of(arguments, client), RECORDS, topic=TOPIC, rate=RATE,
                                             brokers=",".join(host.address for host in stage.hosts.values()), **options)
        times = cleanup.enter_context(progress_of(command, environment))
        try:
            for _ in range(WARM_UP_RECORDS):
                times.get(timeout=START_SECONDS)
        except queue.Empty:
            sys.exit(f"compare: {' '.join(command)} made no progress on a healthy cluster")
        stage.hosts[node].go_silent()
        time.sleep(arguments.fence_seconds)
        fenced_at = time.monotonic()
        stage.fence(node)
        with suppress(queue.Empty):
            while True:
                if (seconds := times.get(timeout=arguments.give_up_seconds) - fenced_at) > 0:
                    return float(min(seconds, arguments.give_up_seconds))
        return float(arguments.give_up_seconds)


def start_seconds(arguments: argparse.Namespace, client: str) -> float:
    with ExitStack() as cleanup:
        stage = Stage(arguments.bin, cleanup)
        node = stage.leader % len(stage.hosts) + 1
        stage.hosts[node].go_silent()
        stage.fence(node)
        servers = [stage.hosts[node].address, stage.hosts[stage.leader].address]

        def start(number: int) -> float:
            time.sleep((number + 1) / 2)  # so that the starts do not compete for the CPU
            run = trace(*program_of(arguments, client), arguments.give_up_seconds, 1, topic=TOPIC,
                        brokers=",".join(servers[::-1] if number % 2 else servers))
            return run.passed[0].seconds if run.passed else run.limit

        with ThreadPoolExecutor(STARTS) as pool:
            return max(pool.map(start, range(STARTS)))


def run_job(arguments: argparse.Namespace, job: str) -> Summary:
    commits = job == "silent-coordinator"
    clients = [client for client in arguments.clients if client != JAVA]
    if arguments.baseline:
        # An older kafka-bench trace cannot commit.
        clients += [old for new, old in ((OURS, BASELINE), (LIBRARY, BASELINE_LIBRARY)) if new in clients and not (commits and new == OURS)]

    def measure(client: str) -> float:
        return start_seconds(arguments, client) if job == "silent-bootstrap" else recovery_seconds(arguments, client, commits)

    with ThreadPoolExecutor(len(clients) * arguments.service_runs) as pool:
        rounds = {client: [pool.submit(measure, client) for _ in range(arguments.service_runs)] for client in clients}
    about, bound = JOBS[job]
    return summary(job, about, {client: [{"seconds": one.result()} for one in each] for client, each in rounds.items()},
                   [Target("seconds", job, "<=", bound, client=client) for client in (OURS, LIBRARY)])
