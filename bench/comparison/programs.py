# SPDX-License-Identifier: Apache-2.0
"""The programs that a comparison runs: the peers, kafka-cli and the embedded cluster."""

import functools
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

PATIENCE = 300
BENCH = Path(__file__).resolve().parents[1]


@functools.cache
def peers_folder() -> Path:
    """Builds the peers' programs if necessary."""
    script = BENCH / "peers" / "build"
    return Path(subprocess.run([script], stdout=subprocess.PIPE, text=True, check=True).stdout.strip())


@functools.cache
def java_program(name: str) -> tuple[str, ...]:
    """Compiles a class of bench/peers, and returns the command that runs it."""
    jars = subprocess.run([BENCH.parent / "scripts" / "broker", "fetch"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
    folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "asio-kafka" / "peers"
    subprocess.run(["javac", "-proc:none", "-cp", f"{jars}/*", "-d", folder, BENCH / "peers" / f"{name}.java"], check=True)
    return "java", "-XX:+UseSerialGC", "-cp", f"{jars}/*:{folder}", name


@functools.cache
def has_option(bench: Path, command: str, option: str) -> bool:
    """Whether this kafka-bench has the option. An older build may be the baseline."""
    return option in subprocess.run([bench, command, "--help"], stdout=subprocess.PIPE, text=True, check=True).stdout.split()


def run_option(command: str, *folders: Path | None) -> list[str]:
    """Makes kafka-bench read with `run`, if all builds that are compared can."""
    return ["--run"] if all(has_option(folder / "kafka-bench", command, "--run") for folder in folders if folder) else []


def run_cli(folder: Path, brokers: str, *arguments: str) -> str:
    """The output of kafka-cli. Ends the comparison if it fails."""
    done = subprocess.run([folder / "kafka-cli", *arguments, "-b", brokers, "--timeout", "60"], capture_output=True, text=True,
                          timeout=PATIENCE, check=False)
    if done.returncode != 0:
        sys.exit(f"compare: {done.stderr.strip()}")
    return done.stdout


@contextmanager
def embedded_cluster(folder: Path, *options: str, commands: int = subprocess.DEVNULL) -> Iterator[str]:
    """Runs kafka-cli fake and yields its addresses. `commands` is the descriptor of its standard input."""
    command = [str(folder / "kafka-cli"), "fake", "--port", "0", "--quiet", *options]
    with subprocess.Popen(command, stdin=commands, stdout=subprocess.PIPE, text=True) as fake:
        try:
            assert fake.stdout
            yield fake.stdout.readline().strip() or sys.exit(f"compare: {' '.join(command)} did not start")
        finally:
            fake.send_signal(signal.SIGTERM)
