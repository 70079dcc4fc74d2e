# SPDX-License-Identifier: Apache-2.0
"""kafka-cli copy from one cluster to another with SASL_SSL, while it is killed repeatedly and both brokers restart.

KAFKA_TEST_RECORDS is the number of committed records, a multiple of 1000. The full size is KAFKA_TEST_RECORDS=1000000
KAFKA_TEST_KILLS=10. KAFKA_TEST_TOPICS is the number of applications that a migration moves; its full size is KAFKA_TEST_TOPICS=100
KAFKA_TEST_KILLS=5.
"""

import itertools
import json
import os
import random
import signal
import subprocess
import tempfile
import threading
import time
from pathlib import Path

from cluster import Cluster
from support import PATIENCE, ClusterTest, main

RECORDS = int(os.environ.get("KAFKA_TEST_RECORDS", "30000"))
KILLS = int(os.environ.get("KAFKA_TEST_KILLS", "3"))
TOPICS = int(os.environ.get("KAFKA_TEST_TOPICS", "4"))
PARTITIONS, VALUE_BYTES = 3, 100
# A run writes on until its signal arrives, and records must remain for the restart.
RUN_BYTES = RECORDS * VALUE_BYTES // max(KILLS, 10)
PATIENT = ("--timeout", "60")
# A hundred idle consumers must not keep a broker busy.
SPARING = ("-X", "fetch.max.wait.ms=10000", "-X", "heartbeat.interval.ms=14000", "-X", "auto.commit.interval.ms=20000")


def line(number, value=None):
    return b'{"partition":%d,"key":"%d","value":"%s","headers":[["h","%d"]]}\n' % (
        number % PARTITIONS, number, value or b"%0*d" % (VALUE_BYTES, number), number % 7)


class Application:
    """A topic with a producer and a group of the same name. Its records are numbers, which go to the partitions in turn."""

    def __init__(self, test, name, folder):
        self.test, self.name, self.output = test, name, folder / name
        self.sent, self.lock = 0, threading.Lock()
        self.producer = self.consumer = None

    def start(self, brokers):
        with self.output.open("ab") as output:
            self.consumer = self.test.start("consume", self.name, "-g", self.name, "--read-committed", "-q", "-b", brokers, *SPARING, stdout=output)
        self.producer = self.test.start("produce", self.name, "--json", "--keep-partition", "-q", "-b", brokers, *PATIENT, stdin=subprocess.PIPE)

    def feed(self):
        with self.lock:
            if self.producer:
                numbers = range(self.sent, self.sent + PARTITIONS)
                self.producer.stdin.write(b"".join(b'{"partition":%d,"value":"%d"}\n' % (each % PARTITIONS, each) for each in numbers))
                self.producer.stdin.flush()
                self.sent += PARTITIONS

    def stop_producer(self):
        with self.lock:
            producer, self.producer = self.producer, None
        producer.stdin.close()
        self.test.assertEqual(producer.wait(PATIENCE), 0)

    def stop_consumer(self):
        self.consumer.send_signal(signal.SIGINT)
        self.test.assertEqual(self.consumer.wait(PATIENCE), 130)

    def consumed(self):
        return self.output.read_bytes().split()

    def check(self, values, what):
        def by_partition(numbers):
            return sorted(numbers, key=lambda each: each % PARTITIONS)

        self.test.assert_same(by_partition(map(int, values)), by_partition(range(self.sent)), f"{what} {self.name}")


class Migration:
    """Moves applications one after another, while a copy follows all topics and is killed now and then."""

    def __init__(self, test, prefix, mode):
        self.test, self.target = test, test.target.brokers()
        folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.log = folder / "log"
        self.log.touch()
        self.applications = [Application(test, f"{prefix}-{number:03}", folder) for number in range(TOPICS)]
        self.names = [each.name for each in self.applications]
        self.options = ("--to-brokers", self.target, "--timeout", "300", *mode)
        self.copy = ("copy", "--pattern", f"{prefix}-.*", *self.options)
        self.follower, self.stopped = None, threading.Event()

    def run(self):
        self.test.run_cli("topics", "create", *self.names, "-p", str(PARTITIONS), *PATIENT)
        for each in self.applications:
            each.start(self.test.brokers)
        feeder = threading.Thread(target=self.feed)
        feeder.start()
        try:
            self.test.wait_until(lambda: all(each.consumed() for each in self.applications), "all groups consume")
            self.follow()
            self.move_all()
        finally:
            self.stopped.set()
            feeder.join()
            print(*(line for line in self.log.read_text().splitlines() if "kafka-cli:" in line and "has members" not in line), sep="\n", flush=True)
        for each in self.applications:
            each.feed()
            each.stop_producer()
        self.test.wait_until(lambda: all(len(each.consumed()) >= each.sent for each in self.applications), "the groups have all records")
        for each in self.applications:
            each.stop_consumer()
        self.test.assertEqual({row["state"] for row in self.status()}, {"cut-over"})
        self.follower.kill()

    def feed(self):
        for each in itertools.cycle(self.applications):
            if self.stopped.wait(0.1):
                return
            each.feed()

    def follow(self):
        with self.log.open("ab") as log:
            self.follower = self.test.start(*self.copy, "--follow", "--groups", ",".join(self.names), stdout=subprocess.DEVNULL, stderr=log)

    def status(self):
        return [json.loads(row) for row in self.test.out(*self.copy, "--status", "--json").splitlines()]

    def kill_while_writing(self):
        last = self.applications[-1]
        log = self.test.target.data_folder() / f"{last.name}-0" / f"{0:020}.log"
        self.test.wait_until(log.exists, "the target exists")
        before, deadline = log.stat().st_size, time.monotonic() + PATIENCE
        last.feed()
        while log.stat().st_size == before:
            self.test.assertLess(time.monotonic(), deadline, "the copy makes no progress")
            time.sleep(0.01)
        self.follower.kill()
        self.test.assertEqual(self.follower.wait(), -signal.SIGKILL)
        self.follow()

    def move_all(self):
        kills = [number * (TOPICS - 1) // KILLS for number in range(KILLS)]
        moving = []
        for number, each in enumerate(self.applications):
            for _ in range(kills.count(number)):
                self.kill_while_writing()
            if number == 1:
                self.check_refusal(each.name)
            each.stop_consumer()
            each.feed()  # for the group to read in the target
            each.stop_producer()
            if number % 10 == 1:
                self.cut_over(each.name)
                each.start(self.target)
            else:
                moving.append(each)
            self.test.wait_until(lambda: self.start_moved(moving) < 10, "the follower moves a group")
        self.test.wait_until(lambda: self.start_moved(moving) == 0, "the follower moves the last groups")

    def check_refusal(self, name):
        said = self.test.run_cli("copy", name, "--groups", name, "--cut-over", *self.options, code=1)[1]
        self.test.assertRegex(said, "(?s)stop its consumers.*nothing was changed")

    def cut_over(self, name):
        """A follower that has just been restarted may claim the topic later than this run, which then fails once."""
        command = ("copy", name, "--groups", name, "--cut-over", *self.options)
        said = self.test.run_cli(*command, code=None)[1]
        if "another run has taken over" in said:
            said = self.test.run_cli(*command)[1]
        self.test.assertIn("the application can start", said)

    def start_moved(self, moving):
        """Starts the applications whose topics and groups the follower has moved. Returns how many are left."""
        said = self.log.read_text()
        ready = [each for each in moving if f"moved group {each.name}:" in said or f"group {each.name} needs no move" in said]
        lags = {row["topic"]: row["lag"] for row in self.status()} if ready else {}
        for each in ready:
            if lags[each.name] == 0:
                each.start(self.target)
                moving.remove(each)
        return len(moving)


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

    def start(self, *arguments, **more):
        process = self.enterContext(subprocess.Popen([self.cli, *arguments], env=self.environment(), **more))
        self.addCleanup(process.kill)
        return process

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
        process = self.start(*command)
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

        rows = [json.loads(row) for row in self.out(*copy, "--groups", "billing", "--cut-over", "--json").splitlines()]
        self.assertEqual((sum(row["written"] for row in rows), sum(row["total"] for row in rows)), (0, RECORDS))
        source = self.read_with_java(self.cluster, "new")
        self.assertEqual(len(source), RECORDS)
        self.assert_same(self.read_with_java(self.target, "new"), source, "the copy")
        self.assert_same(self.read_with_java(self.target, "billing"), [each for each in source if each.split()[1] not in done], "the group")

    def migrate(self, prefix, mode, isolation):
        migration = Migration(self, prefix, mode)
        migration.run()
        values = {name: [] for name in migration.names}
        for row in self.out("consume", *migration.names, "-e", "-f", "%t %s\\n", "-X", f"isolation.level={isolation}", *PATIENT,
                            brokers=migration.target).decode().splitlines():
            values[row.split()[0]].append(row.split()[1])
        for each in migration.applications:
            each.check(each.consumed(), "the group")
            each.check(values[each.name], "the target")
        print(f"{sum(each.sent for each in migration.applications)} records in {TOPICS} topics", flush=True)

    def test_a_migration_with_transactions_loses_and_repeats_no_record(self):
        self.migrate("committed", (), "read_committed")

    def test_a_migration_without_transactions_loses_and_repeats_no_record_even_for_uncommitted_reads(self):
        self.migrate("plain", ("--no-transactions",), "read_uncommitted")


if __name__ == "__main__":
    main()
