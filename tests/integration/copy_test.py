# SPDX-License-Identifier: Apache-2.0
"""kafka-cli copy from one cluster to another with SASL_SSL, while it is killed repeatedly and both brokers restart.

KAFKA_TEST_RECORDS is the number of committed records, a multiple of 1000. The full size is KAFKA_TEST_RECORDS=1000000
KAFKA_TEST_KILLS=10.
"""

import json
import os
import random
import signal
import subprocess
import time
from pathlib import Path

from cluster import Cluster
from support import PATIENCE, ClusterTest, main

RECORDS = int(os.environ.get("KAFKA_TEST_RECORDS", "30000"))
KILLS = int(os.environ.get("KAFKA_TEST_KILLS", "3"))
PARTITIONS, VALUE_BYTES = 3, 100
# A run writes on until its signal arrives, and records must remain for the restart.
RUN_BYTES = RECORDS * VALUE_BYTES // max(KILLS, 10)
PATIENT = ("--timeout", "60")


def line(number, value=None):
    return b'{"partition":%d,"key":"%d","value":"%s","headers":[["h","%d"]]}\n' % (
        number % PARTITIONS, number, value or b"%0*d" % (VALUE_BYTES, number), number % 7)


class Copy(ClusterTest):
    @classmethod
    def setUpClass(cls):
        # Most of the time goes to four starts of a broker.
        os.environ["KAFKA_OPTS"] = f"{os.environ.get('KAFKA_OPTS', '')} -XX:TieredStopAtLevel=1"
        cls.target = Cluster(cls.cluster.script, f"{cls.cluster.folder}-target", cls.cluster.version)
        for cluster in (cls.cluster, cls.target):
            cls.addClassCleanup(cluster.stop)
            cluster.start(os.getpid(), secure=cluster is cls.target)
        super().setUpClass()

    def load(self, lines, *arguments, code=0):
        self.run_cli("produce", "orders", "--json", "--keep-partition", *PATIENT, *arguments, stdin=b"".join(lines), code=code)

    def fill_source(self):
        """The first half has compaction gaps. The second has aborted transactions, which compaction would remove."""
        half, step = RECORDS // 2, RECORDS // 10
        self.create("orders", partitions=PARTITIONS)
        self.load((line(number, b"stale") if number % 5 == 0 else b"") + line(number) for number in range(half - PARTITIONS))
        # Later timestamps start new segments, so that the cleaner may take the others.
        self.run_cli("configs", "set", "orders", "cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0", *PATIENT)

        def is_compacted():
            self.load([*(line(number, b"aborted") for number in range(PARTITIONS)), b"invalid"], "--transactional-id", "load", code=1)
            return not self.out("consume", "orders", "-e", "--grep", "stale", "-n", "1", *PATIENT)

        self.wait_until(is_compacted, "the stale records are gone")
        self.run_cli("configs", "set", "orders", "cleanup.policy=delete", "segment.ms=7d", *PATIENT)
        self.load(map(line, range(half - PARTITIONS, half)))
        for first in range(half, RECORDS, step):
            self.load([*(line(number, b"aborted") for number in range(step // 10)), b"invalid"], "--transactional-id", "load", code=1)
            self.load(map(line, range(first, first + step)), "--transactional-id", "load")
        self.out("consume", "orders", "--read-committed", "-n", str(RECORDS), "-f", ".", *PATIENT)  # waits for the last markers

    def target_bytes(self):
        return sum(path.stat().st_size for path in self.target.data_folder().glob("orders-*/*.log"))

    def start_and_let_write(self, command, count):
        """Returns a run that has written that many bytes, or has finished."""
        goal, deadline = self.target_bytes() + count, time.monotonic() + PATIENCE
        process = subprocess.Popen([self.cli, *command], env=self.environment())
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        while process.poll() is None and self.target_bytes() < goal:
            self.assertLess(time.monotonic(), deadline, "the copy makes no progress")
            time.sleep(0.002)
        return process

    def read_with_java(self, cluster, group):
        """A line for each record, by partition."""
        text = self.tool(str(Path(__file__).with_name("CommittedRecords.java")), cluster.brokers(), "orders", group)
        return sorted(text.splitlines(), key=lambda each: each.split(b" ", 1)[0])

    def test_java_reads_the_same_records_and_a_moved_group_continues_with_its_next_one(self):
        self.fill_source()
        done = set()
        for partition, count in enumerate((RECORDS // 10, RECORDS // 4, RECORDS // PARTITIONS)):
            done.update(self.out("consume", "orders", "-g", "billing", "-p", str(partition), "-n", str(count), "--read-committed",
                                 "-f", "%k\\n", *PATIENT).split())
        copy = ("copy", "orders", "--to-config-file", str(self.target.folder / "clients" / "sasl_ssl-scram-sha-256.properties"), "--timeout", "300")

        sizes = random.Random(1)
        for _ in range(KILLS):
            run = self.start_and_let_write(copy, sizes.randrange(1, RUN_BYTES))
            run.kill()
            self.assertIn(run.wait(), (0, -signal.SIGKILL))
            print(f"exit code {run.returncode} at {self.target_bytes()} bytes", flush=True)
        run = self.start_and_let_write(copy, RUN_BYTES)
        run.send_signal(signal.SIGSTOP)
        self.target.act("kill", 1)
        self.cluster.act("kill", 1)
        run.send_signal(signal.SIGCONT)
        self.target.act("restart", 1)
        self.cluster.act("restart", 1)
        self.assertEqual(run.wait(2 * PATIENCE), 0)

        rows = [json.loads(row) for row in self.out(*copy, "--groups", "billing", "--json").splitlines()]
        self.assertEqual((sum(row["written"] for row in rows), sum(row["total"] for row in rows)), (0, RECORDS))
        source = self.read_with_java(self.cluster, "new")
        self.assertEqual(len(source), RECORDS)
        self.assert_same(self.read_with_java(self.target, "new"), source, "the copy")
        self.assert_same(self.read_with_java(self.target, "billing"), [each for each in source if each.split()[1] not in done], "the group")


if __name__ == "__main__":
    main()
