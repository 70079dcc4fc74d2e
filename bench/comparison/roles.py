# SPDX-License-Identifier: Apache-2.0
"""The producer and the consumer of `kafka-bench steady` and of its counterparts, as processes on an embedded cluster."""

import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from .programs import embedded_cluster, has_option, peers_folder, run_cli
from .results import BASELINE, BASELINE_LIBRARY, LIBRARY, OURS

TOPIC = "steady"
PARTITIONS = 12
SIZE = 300  # of a value, by default


def our_library(folder: Path) -> Path:
    """Where the build that has its programs in `folder` has its librdkafka.so.1."""
    return folder.resolve().parent / "rdkafka" / "librdkafka.so.1"


class Role:
    """A running producer or consumer. Its waits end, because the programs give up after a minute without a record."""

    def __init__(self, process: subprocess.Popen[str], library: Path | None) -> None:
        self.process, self.library = process, library

    def line(self, beginning: str) -> str:
        """Waits for a line of output that begins so."""
        assert self.process.stdout
        for line in self.process.stdout:
            if line.startswith(beginning):
                return line
        sys.exit(f"compare: {self.process.args!r} exited with code {self.process.wait()}")

    def figures(self) -> dict[str, Any]:
        """Waits for the results."""
        figures = dict(json.loads(self.line("{")))
        if self.library and Path(figures["library"]) != self.library:
            sys.exit(f"compare: {figures['library']} was loaded instead of {self.library}")
        return figures

    def memory_mib(self, field: str) -> float:
        """VmRSS or VmHWM, now."""
        status = Path(f"/proc/{self.process.pid}/status").read_text(encoding="utf-8")
        found = re.search(rf"{field}:\s*(\d+)", status) or sys.exit(f"compare: {self.process.args!r} ended early")
        return int(found[1]) / 1024


class Stage:
    """One client on a cluster."""

    def __init__(self, folder: Path, client: str, brokers: str, cleanup: ExitStack, baseline: Path | None) -> None:
        self.folder, self.client, self.brokers, self.cleanup = folder, client, brokers, cleanup
        self.baseline = baseline
        self.build = baseline if baseline and client in (BASELINE, BASELINE_LIBRARY) else folder
        self.bench = self.build / "kafka-bench"

    def of(self, client: str) -> "Stage":
        """Another client on the same cluster."""
        return Stage(self.folder, client, self.brokers, self.cleanup, self.baseline)

    def cli(self, *arguments: str) -> str:
        return run_cli(self.folder, self.brokers, *arguments)

    def start(self, role: str, *flags: str, **options: object) -> Role:
        """An option such as warm_up=1 becomes --warm-up 1."""
        environment, library = dict(os.environ), None
        if self.client in (OURS, BASELINE):
            command = [str(self.bench), "steady", "--events", "--json"]
            if role == "producer" and has_option(self.bench, "steady", "--payload"):
                # One value, as in the peers. A pool of values would count as the client's memory.
                payload = self.cleanup.enter_context(tempfile.NamedTemporaryFile(buffering=0))
                payload.write(b"x" * SIZE)
                command += ["--payload", payload.name]
        elif self.client == "franz-go":
            command = [str(peers_folder() / "franz_bench"), "steady"]
        else:
            command = [str(peers_folder() / "rdkafka_steady")]
            library = our_library(self.build) if self.client in (LIBRARY, BASELINE_LIBRARY) else peers_folder() / "shared" / "librdkafka.so.1"
            environment["LD_LIBRARY_PATH"] = str(library.parent)
        for name, value in {"role": role, "brokers": self.brokers, "topic": TOPIC, **options}.items():
            command += [f"--{name.replace('_', '-')}", str(value)]
        process = self.cleanup.enter_context(subprocess.Popen([*command, *flags], stdout=subprocess.PIPE, text=True, env=environment))
        self.cleanup.callback(process.kill)
        return Role(process, library)


@contextmanager
def stage(folder: Path, client: str, delay_ms: int = 0, partitions: int = PARTITIONS, baseline: Path | None = None,
          nodes: int = 3) -> Iterator[Stage]:
    """Starts the brokers and creates the topic. At the end, roles that still run are killed."""
    with embedded_cluster(folder, "--nodes", str(nodes), "--delay", f"{delay_ms}ms") as brokers, ExitStack() as cleanup:
        made = Stage(folder, client, brokers, cleanup, baseline)
        made.cli("topics", "create", TOPIC, "--partitions", str(partitions))
        yield made
