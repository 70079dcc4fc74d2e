# SPDX-License-Identifier: Apache-2.0
"""Two clusters of one node each. The first is killed under load, and its clients move to the second, which is a mirror with other
offsets: no acknowledged record is missing, and no record is skipped."""

import os
import signal
import subprocess
import threading
from pathlib import Path

from chaos import ChaosTest, Teller
from cluster import Cluster
from support import PATIENCE, main

# The mirror has the records from FIRST_MIRRORED to END. It has copied the groups' offsets when they had reached COMMITTED.
FIRST_MIRRORED, COMMITTED, END = 500, 1000, 60_000
EARLIER_PRODUCERS = 4
PATIENT = ("--timeout", "60")


def producer_ids(cluster, topic):
    """The producer id of each batch of partition 0."""
    data, ids = b"".join(path.read_bytes() for path in sorted((cluster.data_folder() / f"{topic}-0").glob("*.log"))), []
    at = 0
    while at + 61 <= len(data) and (size := int.from_bytes(data[at + 8:at + 12], "big")):
        ids.append(int.from_bytes(data[at + 43:at + 51], "big", signed=True))
        at += 12 + size
    return ids


class Failover(ChaosTest):
    @classmethod
    def setUpClass(cls):
        cls.standby = Cluster(cls.cluster.script, f"{cls.cluster.folder}-standby", cls.cluster.version)
        for cluster in (cls.cluster, cls.standby):
            cls.addClassCleanup(cluster.stop)
            # A member that a busy machine holds up must not be expelled, because it would then read records again.
            cluster.start(os.getpid(), settings=("group.consumer.session.timeout.ms=45000",))
        super().setUpClass()
        cls.mirror = cls.standby.brokers()
        cls.both = f"{cls.brokers},{cls.mirror}"
        cls.launcher = Path(cls.cli).with_name("asio-kafka-run")

    def prepare_mirror(self, groups):
        for topic in ("native", "rdkafka", "orders"):
            self.create(topic)
            self.run_cli("topics", "create", topic, *PATIENT, brokers=self.mirror)
        # Both clusters count their producer ids from the same number.
        for topic in ("native", "rdkafka") * EARLIER_PRODUCERS:
            self.run_cli("produce", topic, *PATIENT, brokers=self.mirror, stdin=b"-1\n")
        self.run_cli("produce", "orders", *PATIENT, brokers=self.mirror, stdin=b"".join(b"%d\n" % n for n in range(FIRST_MIRRORED, END)))
        for group in groups:
            self.run_cli("consume", "orders", "-g", group, "-n", str(COMMITTED - FIRST_MIRRORED), *PATIENT, brokers=self.mirror)
        self.standby.act("kill", 1)

    def start_members(self, groups):
        members = {name: self.start(self.cli, "consume", "orders", "-g", name, "-b", self.both, "-X", f"group.protocol={name}")
                   for name in groups if name != "rdkafka"}
        if "rdkafka" in groups:
            members["rdkafka"] = self.start(self.launcher, "kcat", "-b", self.both, "-E", "-q", "-u", "-X",
                                            "auto.offset.reset=earliest", "-G", "rdkafka", "orders")
        return members

    def start_kcat_load(self):
        """Returns a function that ends the load, and returns the number of its records, which were all acknowledged."""
        kcat = subprocess.Popen([self.launcher, "kcat", "-b", self.both, "-E", "-P", "-t", "rdkafka", "-X", "enable.idempotence=true"],
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(self.put_away, kcat)
        ending, count = threading.Event(), 0

        def feed():
            nonlocal count
            while not ending.wait(0.01):
                os.write(kcat.stdin.fileno(), b"%-200d\n" % count)
                count += 1
            kcat.stdin.close()

        def finish():
            ending.set()
            feeder.join(PATIENCE)
            code, told = Teller(kcat).finish()
            self.assertEqual(code, 0, told)
            self.assertNotIn("Delivery failed", told)
            return count

        feeder = threading.Thread(target=feed, daemon=True)
        feeder.start()
        self.addCleanup(ending.set)
        return finish

    def values(self, topic, brokers):
        return [number for number in map(int, self.out("consume", topic, "-e", *PATIENT, brokers=brokers).split()) if number >= 0]

    def check_written(self, topic, count):
        before, after = self.values(topic, self.brokers), self.values(topic, self.mirror)
        self.assertTrue(before and after, "both clusters have records")
        self.assert_same(before, range(len(before)), "the first cluster")
        # A record whose acknowledgement was lost is in both clusters.
        self.assert_same(after, range(min(after[0], len(before)), count), "the second cluster")
        ids = producer_ids(self.standby, topic)
        self.assertGreater(min(ids[EARLIER_PRODUCERS:]), max(ids[:EARLIER_PRODUCERS]), "the second cluster has assigned the id")

    def check_read(self, member):
        self.assertTrue(member.wait_for(lambda read: read[-1] == END - 1), member.lines[-3:])
        read = member.lines
        back = next((at for at in range(1, len(read)) if read[at] != read[at - 1] + 1), len(read))
        self.assert_same(read[:back], range(back), "the first cluster")
        self.assert_same(read[back:], range(COMMITTED, END), "the second cluster, from the group's offset there")

    def test_producers_and_members_move_to_the_mirror_and_lose_nothing(self):
        has_rdkafka = self.launcher.exists()
        groups = ("classic", "consumer", "rdkafka") if has_rdkafka else ("classic", "consumer")
        self.prepare_mirror(groups)
        load = self.start("chaos_load", "--brokers", self.both, "--topic", "native", "--rate", "300", "-X", "delivery.timeout.ms=600000")
        finish_kcat = self.start_kcat_load() if has_rdkafka else None
        members = self.start_members(groups)
        orders = self.start("chaos_load", "--brokers", self.brokers, "--topic", "orders", "--rate", "500")
        for name, member in members.items():
            self.assertTrue(member.wait_for(lambda read: len(read) > 2 * COMMITTED), name)
        topics = ("native", "rdkafka") if has_rdkafka else ("native",)
        for topic in topics:
            self.wait_until(lambda topic=topic: self.values(topic, self.brokers), f"the producer of {topic} has begun")

        self.cluster.act("kill", 1)
        orders.finish(signal.SIGKILL)
        self.standby.act("restart", 1)
        for name, member in members.items():
            with self.subTest(member=name):
                self.check_read(member)
            member.finish(signal.SIGKILL)
        for topic in topics:
            self.wait_until(lambda topic=topic: len(self.values(topic, self.mirror)) > 100, f"the producer of {topic} has moved")
        self.assertEqual(load.finish(signal.SIGTERM)[0], 0)
        self.assertEqual([line for line in load.lines if "failed" in line], [])
        counts = {"native": load.lines[-1]["sent"]} | ({"rdkafka": finish_kcat()} if has_rdkafka else {})

        self.cluster.act("restart", 1)
        for topic, count in counts.items():
            with self.subTest(producer=topic):
                self.check_written(topic, count)


if __name__ == "__main__":
    main()
