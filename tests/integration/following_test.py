# SPDX-License-Identifier: Apache-2.0
"""Three nodes in three racks: reading from a follower nearby, going back to the leader when it is gone or rebuilt, a log that an
unclean election has cut, and groups whose members are in these racks."""

import json
import os
import shutil
import subprocess
import threading
import unittest
from pathlib import Path

from chaos import ChaosTest
from group_members import JAVA_ASSIGNORS, MembersTest
from support import PATIENCE, main


def setUpModule():
    cluster = ChaosTest.cluster
    unittest.addModuleCleanup(cluster.stop)
    cluster.start(os.getpid(), nodes=3, settings=(
        "broker.rack=rack-{node}", "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
        "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=5000"))


class Following(ChaosTest):
    def describe(self, topic):
        try:
            return json.loads(self.out("topics", "describe", topic, "--json", "--timeout", "20"))["partitions"][0]
        except AssertionError:
            return {"leader": -1, "replicas": [], "in_sync_replicas": []}  # the leader could not be asked

    def replicated(self, topic, *configs, copies=3):
        options = [word for each in configs for word in ("--config", each)]
        self.run_cli("topics", "create", topic, "--partitions", "1", "--replication-factor", str(copies), "--timeout", "60",
                     *options)
        return self.wait_until(lambda: self.in_sync(topic, copies), "all replicas in sync")

    def in_sync(self, topic, copies):
        found = self.describe(topic)
        return found["leader"] > 0 and len(found["in_sync_replicas"]) == copies and found

    def send(self, topic, first, count, *arguments):
        lines = b"".join(b"%d\n" % number for number in range(first, first + count))
        self.run_cli("produce", topic, *arguments, stdin=lines)

    def start_reading(self, topic, *arguments):
        return self.start(self.cli, "consume", topic, "--json", "--log", "debug", *arguments)

    def assert_read(self, reader, count, first=0):
        self.assertTrue(reader.wait_for(lambda told: len(told) >= count), (len(reader.lines), count))
        self.assert_same([int(line["value"]) for line in reader.lines[:count]], range(first, first + count))

    def follower_of(self, partition):
        return next(node for node in partition["replicas"] if node != partition["leader"])

    def test_records_come_from_the_follower_in_the_consumers_rack(self):
        partition = self.replicated("near")
        self.send("near", 0, 2000)
        for node in partition["replicas"]:
            with self.subTest(node=node, leader=partition["leader"]):
                out, told = self.run_cli("consume", "near", "-e", "-X", f"client.rack=rack-{node}", "--log", "debug")
                self.assert_same(list(map(int, out.split())), range(2000))
                follows = f"near-0 is now fetched from node {node}, the preferred read replica" in told
                self.assertEqual(follows, node != partition["leader"], told[-2000:])
        _, told = self.run_cli("consume", "near", "-e", "--log", "debug")
        self.assertNotIn("the preferred read replica", told)

    def test_a_follower_that_is_killed_is_left_for_the_leader(self):
        partition = self.replicated("left")
        follower = self.follower_of(partition)
        reader = self.start_reading("left", "-X", f"client.rack=rack-{follower}")
        self.send("left", 0, 500)
        self.assert_read(reader, 500)
        self.cluster.act("kill", follower)
        try:
            self.send("left", 500, 500)
            self.assert_read(reader, 1000)
        finally:
            self.cluster.act("restart", follower)
        reader.process.terminate()
        told = reader.finish()[1]
        self.assertIn(f"left-0 is now fetched from node {follower}, the preferred read replica", told)

    def start_held(self, *command):
        """A reader that gets only as far as its output is read. Returns a function that reads so many offsets from it."""
        process = subprocess.Popen([*command, "-b", self.brokers], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.addCleanup(self.put_away, process)
        watch = threading.Timer(3 * PATIENCE, process.kill)
        watch.start()
        self.addCleanup(watch.cancel)
        return lambda count: [int(process.stdout.readline() or -1) for _ in range(count)]

    def test_a_follower_that_is_being_rebuilt_moves_no_position(self):
        partition = self.replicated("rebuilt", "min.insync.replicas=1", "leader.replication.throttled.replicas=*",
                                    "follower.replication.throttled.replicas=*", copies=2)
        leader, follower = partition["leader"], self.follower_of(partition)
        before, count = 10_000, 30_000
        self.run_cli("produce", "rebuilt", "-X", "batch.size=50000", "-X", "compression.type=none",
                     stdin=b"".join(b"%-1000d\n" % number for number in range(count)))
        settings = [word for each in (f"client.rack=rack-{follower}", "queued.max.messages.kbytes=100", "fetch.max.bytes=1000000")
                    for word in ("-X", each)]
        readers = {"kafka-cli": self.start_held(self.cli, "consume", "rebuilt", *settings)}
        if (launcher := Path(self.cli).with_name("asio-kafka-run")).exists():
            readers["kcat"] = self.start_held(launcher, "kcat", "-C", "-u", "-t", "rebuilt", *settings)
        for name, read in readers.items():
            self.assert_same(read(before), range(before), name)

        def copied():
            files = (self.cluster.data_folder(follower) / "rebuilt-0").glob("*.log")
            return sum(path.stat().st_size for path in files)

        for role, node in (("leader", leader), ("follower", follower)):
            configure = ("configs", "set", "--timeout", "60", f"broker:{node}")
            self.run_cli(*configure, f"{role}.replication.throttled.rate=20000")
            self.addCleanup(self.run_cli, *configure, f"{role}.replication.throttled.rate=1000000000")
        # Not by a reassignment, whose new leader epoch would send the readers to the leader.
        self.cluster.act("kill", follower)
        shutil.rmtree(self.cluster.data_folder(follower) / "rebuilt-0")
        # A leader does not throttle a replica that is in sync.
        self.wait_until(lambda: self.in_sync("rebuilt", 1), "the follower is out of sync")
        self.cluster.act("restart", follower)
        self.wait_until(copied, "the follower has its first records")
        for name, read in readers.items():
            with self.subTest(name):
                self.assert_same(read(count - before), range(before, count))
        self.assertLess(copied(), before * 1000, "the follower's log has ended before the readers' position")

    def test_a_log_that_was_cut_is_noticed_and_read_on_from_the_cut(self):
        partition = self.replicated("cut", "unclean.leader.election.enable=true", "min.insync.replicas=1", copies=2)
        ahead, behind = partition["leader"], self.follower_of(partition)
        readers = {policy: self.start_reading("cut", "-X", f"auto.offset.reset={policy}") for policy in ("earliest", "none")}
        self.send("cut", 0, 100)
        for reader in readers.values():
            self.assert_read(reader, 100)
        self.wait_until(lambda: self.in_sync("cut", 2), "both have the first records")
        self.cluster.act("kill", behind)
        self.send("cut", 100, 50, "-X", "acks=1")
        for reader in readers.values():
            self.assert_read(reader, 150)
        # A group that is away meanwhile: with its offset, the leader's epoch is stored.
        self.assertEqual(len(self.out("consume", "cut", "-g", "away", "-n", "150").split()), 150)
        self.cluster.act("kill", ahead)
        self.cluster.act("restart", behind)
        try:
            self.wait_until(lambda: self.describe("cut")["leader"] == behind, "an unclean election")
            self.send("cut", 1000, 100)
            # From offset 100 on there is something else now: all of it is read, and nothing twice.
            reader = readers["earliest"]
            self.assertTrue(reader.wait_for(lambda told: len(told) >= 250), len(reader.lines))
            self.assert_same([int(line["value"]) for line in reader.lines], [*range(150), *range(1000, 1100)])
            self.assert_same([line["offset"] for line in reader.lines], [*range(150), *range(100, 200)])
            reader.process.terminate()
            self.assertIn("cut-0 was truncated", reader.finish()[1])
            out = self.out("consume", "cut", "-g", "away", "-n", "100", "-X", "auto.offset.reset=earliest")
            self.assert_same(list(map(int, out.split())), range(1000, 1100), "where it had stored 150")
            code, told = readers["none"].finish()
            self.assertEqual(code, 1, told)
            self.assertEqual(len(readers["none"].lines), 150)
            self.assertIn("log_truncated", told)
            self.assertIn("up to offset 100", told)
        finally:
            self.cluster.act("restart", ahead)


class NearMembers(MembersTest):
    """A member in each rack, which is to read what is there (KIP-881)."""

    def leaders(self, topic):
        told = json.loads(self.out("topics", "describe", topic, "--json", "--timeout", "20"))["partitions"]
        return {each["partition"]: each["leader"] for each in told}

    def place(self, topic, nodes):
        """Gives each partition one replica: on the node of this number."""
        self.reassign(topic, [[node] for node in nodes])
        self.wait_until(lambda: self.leaders(topic) == dict(enumerate(nodes)), f"{topic} on {nodes}")

    def held(self, group):
        """Which partitions each member has, by client id. Nothing while there is no such group."""
        lines = self.out("groups", "members", group, "--json", "--timeout", "20", code=None).splitlines()
        return {member["client_id"]: sorted(where["partition"] for where in member["assignment"])
                for member in map(json.loads, lines)}

    def until_near(self, group, nodes):
        wanted = {f"rack-{node}": [partition for partition, on in enumerate(nodes) if on == node] for node in (1, 2, 3)}
        self.wait_until(lambda: self.held(group) == wanted, f"{group}: {wanted}")

    def test_each_member_gets_what_is_in_its_rack_and_follows_it(self):
        for strategy in ("range", "cooperative-sticky"):
            for java_first in (False, True):
                with self.subTest(strategy, java_first=java_first):
                    self.divide(f"near-{strategy}-{java_first}", strategy, java_first)

    def divide(self, topic, strategy, java_first):
        before, after = (1, 2, 3, 1, 2, 3, 1, 2, 3), (3, 2, 1, 2, 1, 3, 1, 2, 3)
        self.create(topic, partitions=len(before))
        self.place(topic, before)

        def ours(node):
            return self.member(topic, topic, "-X", f"partition.assignment.strategy={strategy}", "-X", f"client.rack=rack-{node}",
                               "-X", f"client.id=rack-{node}", "-X", "metadata.max.age.ms=1000")

        def java(node):
            return self.java_member(topic, topic, f"client.rack=rack-{node}", f"client.id=rack-{node}", "metadata.max.age.ms=1000",
                                    "partition.assignment.strategy=org.apache.kafka.clients.consumer." + JAVA_ASSIGNORS[strategy],
                                    "session.timeout.ms=6000", "heartbeat.interval.ms=1000")

        # Whoever comes first leads, and stays the leader.
        first = (java if java_first else ours)(3)
        self.wait_until(lambda: len(self.held(topic).get("rack-3", ())) == len(before), "the first member has everything")
        others = [ours(1), (ours if java_first else java)(2)]
        self.until_near(topic, before)
        self.place(topic, after)
        self.until_near(topic, after)
        self.send(topic, 0, 90)
        self.wait_for(90, first, *others)
        for member in (first, *others):
            member.end()
        self.assert_all_once(90, first, *others)


if __name__ == "__main__":
    main()
