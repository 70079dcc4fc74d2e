# SPDX-License-Identifier: Apache-2.0
"""Many producers start at once, and a real broker limits its rate of new connections. bench/README.md describes the method."""

import argparse
import json
import os
import queue
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

from .programs import BENCH, run_cli
from .results import BASELINE, BASELINE_LIBRARY, JAVA, LIBRARY, OURS, Figures, Results, Summary, Target, in_turns, summary
from .roles import our_library
from .service import counts
from .silent_hosts import START_SECONDS, program_of, progress_of
from .traces import trace_command

JOB = "crowded-start"
TOPIC, NAME = "crowded", "broker.test"
ACCEPTS_PER_SECOND, CONNECTIONS_PER_PRODUCER = 4, 2
QUOTA_SECONDS = 12  # Kafka remembers eleven windows of a second
RECORDS = 1000  # at one per second, they outlast any run
# The wildcard gives the three addresses one accept queue. The namespace has only a loopback interface.
SETTINGS = ("listeners=PLAINTEXT://0.0.0.0:{port},CONTROLLER://127.0.0.1:{controller_port}",
            f"advertised.listeners=PLAINTEXT://{NAME}:{{port}}", f"max.connection.creation.rate={ACCEPTS_PER_SECOND}")
IN_NAMESPACES = ("unshare", "--map-root-user", "--net", "--mount", "sh", "-c", 'ip link set lo up && mount --bind "$0" /etc/hosts && exec "$@"')


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument_group(JOB, "--give-up-seconds also applies").add_argument(
        "--producers", type=counts, default="37,60", help="how many start together; a row for each (default: %(default)s)")


def sockets(snmp: str) -> Figures:
    """From the text of /proc/net/snmp."""
    counters = dict(zip(*(line.split() for line in snmp.splitlines() if line.startswith("Tcp:"))))
    return {"connections": int(counters["PassiveOpens"]), "attempts": int(counters["ActiveOpens"])}


def await_all(acknowledgements: Sequence[queue.Queue[float]], began: float, limit: float) -> Figures:
    """Each queue receives the times of one producer."""
    firsts = []
    for times in acknowledgements:
        with suppress(queue.Empty):
            firsts.append(times.get(timeout=max(0, began + limit - time.monotonic())) - began)
    stuck = len(acknowledgements) - sum(seconds <= limit for seconds in firsts)
    return {"seconds": limit if stuck else max(firsts), "stuck": stuck}


def run_inside(folder: str, broker_folder: str, version: str, command: list[str], producers: int, limit: float) -> Figures:
    from cluster import Cluster

    with ExitStack() as cleanup:
        cluster = Cluster(BENCH.parent / "scripts" / "broker", broker_folder, version)
        cleanup.callback(cluster.stop)
        cluster.start(os.getpid(), settings=SETTINGS)
        brokers = cluster.brokers().replace("127.0.0.1", NAME)
        run_cli(Path(folder), brokers, "topics", "create", TOPIC, "--partitions", "1")
        command = [*command, "--brokers", brokers]
        with progress_of(command, dict(os.environ)) as alone:
            if await_all([alone], time.monotonic(), START_SECONDS)["stuck"]:
                sys.exit(f"compare: {' '.join(command)} made no progress on an idle broker")
        time.sleep(QUOTA_SECONDS)
        snmp = Path("/proc/net/snmp")
        before, began = sockets(snmp.read_text("ascii")), time.monotonic()
        figures = await_all([cleanup.enter_context(progress_of(command, dict(os.environ))) for _ in range(producers)], began, limit)
        return figures | {name: after - before[name] for name, after in sockets(snmp.read_text("ascii")).items()}


def measure(arguments: argparse.Namespace, producers: int, client: str) -> Figures:
    """Calls run_inside in new namespaces, so that no quota, queue or socket is left from another run."""
    folder, program = program_of(arguments, client)
    if program == LIBRARY and not our_library(folder).exists():
        sys.exit(f"compare: not built: {our_library(folder)}")  # the loader would take librdkafka's
    command, environment = trace_command(folder, program, RECORDS, topic=TOPIC, rate=1)
    call = json.dumps([str(arguments.bin), str(arguments.dir), arguments.version, command, producers, arguments.give_up_seconds])
    environment |= {"PYTHONPATH": f"{BENCH}:{BENCH.parent / 'tests' / 'integration'}", "RESOLV_MULTI": "on"}
    with tempfile.NamedTemporaryFile("w") as hosts:
        print(*(f"127.0.0.{last} {NAME}" for last in (2, 3, 4)), f"127.0.0.1 localhost {socket.gethostname()}", sep="\n", file=hosts, flush=True)
        done = subprocess.run([*IN_NAMESPACES, hosts.name, sys.executable, "-B", "-m", __name__, call], env=environment,
                              stdout=subprocess.PIPE, check=False)
    if done.returncode != 0:
        sys.exit(f"compare: {JOB} could not run {client}")
    return dict(json.loads(done.stdout))


def row(producers: int, results: Results) -> Summary:
    job = f"{JOB}-{producers}"
    # Without the second bound, giving up early would meet the first.
    bounds = {"seconds": 2 * producers * CONNECTIONS_PER_PRODUCER / ACCEPTS_PER_SECOND, "stuck": 0}
    return summary(job, f"{producers} producers start; the broker accepts {ACCEPTS_PER_SECOND} connections per second", results,
                   [Target(figure, job, "<=", bound, client=client) for client in (OURS, LIBRARY) for figure, bound in bounds.items()])


def run_job(arguments: argparse.Namespace) -> Iterator[Summary]:
    clients = [client for client in arguments.clients if client != JAVA]
    if arguments.baseline:
        clients += [old for new, old in ((OURS, BASELINE), (LIBRARY, BASELINE_LIBRARY)) if new in clients]
    # The jars cannot be downloaded in the namespace.
    subprocess.run([BENCH.parent / "scripts" / "broker", "fetch", "--version", arguments.version], stdout=subprocess.DEVNULL, check=True)
    for producers in arguments.producers:
        yield row(producers, in_turns(JOB, clients, 1, partial(measure, arguments, producers)))


if __name__ == "__main__":
    print(json.dumps(run_inside(*json.loads(sys.argv[1]))))
