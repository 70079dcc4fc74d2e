# SPDX-License-Identifier: Apache-2.0
"""Three nodes that are killed or stopped under a producer, and what brokers forget of one: nothing acknowledged is lost, nothing
is there twice or out of order, every failure says whether its record may be there."""

import json
import os
import signal
import subprocess
import tempfile
import time
import unittest
from collections import Counter

from chaos import END, ChaosTest, Transactions
from support import main

PARTITIONS = 3
# After how many seconds without a transaction a coordinator forgets a transactional id. Clients are not that long without brokers.
FORGET = 12


def setUpModule():
    """One cluster for all classes."""
    cluster = ChaosTest.cluster
    unittest.addModuleCleanup(cluster.stop)
    cluster.start(os.getpid(), nodes=3, settings=(
        "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=5000",
        "producer.id.expiration.check.interval.ms=500", f"transactional.id.expiration.ms={FORGET * 1000}",
        "transaction.remove.expired.transaction.cleanup.interval.ms=500"))


class NodesTest(ChaosTest):
    def partitions_of(self, topic):
        try:
            return json.loads(self.out("topics", "describe", topic, "--json", "--timeout", "20"))["partitions"]
        except AssertionError:
            return []  # some leader could not be asked

    def await_all_in_sync(self, topic):
        def all_there():
            found = self.partitions_of(topic)
            return found and all(len(each["in_sync_replicas"]) == 3 and each["leader"] > 0 for each in found)

        self.wait_until(all_there, f"all replicas of {topic} in sync")

    def start_mover(self, topic, *arguments):
        return self.start("chaos_transactions", "--brokers", self.brokers, "--topic", topic, "--transactional-id", topic,
                          *arguments)

    def check_mover(self, mover, topic):
        """Ends it, and its last transaction by a successor."""
        self.assertEqual(mover.finish(signal.SIGKILL)[1], "")
        first = 1 + max(line["last"] for line in mover.lines if "last" in line)
        successor = self.start_mover(topic, "--from", str(first), "--count", "100")
        self.assertEqual(successor.finish(), (0, ""), successor.lines[-3:])
        result = Transactions(mover.lines + successor.lines)
        seen = self.check_order(self.java_log(topic, PARTITIONS, "--isolation-level", "read_committed"))
        result.check(self, seen)
        retried = sum("why" in line for line in mover.lines)
        print(f"{result}; {retried} had to be aborted because of an error", flush=True)


class LeaderKilled(NodesTest):
    seconds, every = 30, 10

    def test_the_leader_is_killed_again_and_again(self):
        plain, moved = self.create("killed-leader", partitions=PARTITIONS), self.create("moved", partitions=PARTITIONS)
        load = self.start_verifiable(plain, 300, properties={"request.timeout.ms": 3000, "linger.ms": 10})
        mover = self.start_mover(moved, "--count", "1000000000", "--abort-every", "3", "-X", "request.timeout.ms=3000")
        end, killed = time.monotonic() + self.seconds, 0
        while time.monotonic() < end:
            again = time.monotonic() + self.every
            leader = self.wait_until(lambda: self.partitions_of(plain), "a leader")[killed % PARTITIONS]["leader"]
            before = self.acked(load.lines)
            self.cluster.act("kill", leader)
            killed += 1
            self.cluster.act("restart", leader)
            self.await_all_in_sync(plain)
            self.assertTrue(load.wait_for(lambda told, before=before: self.acked(told) > before + 100), "the load goes on")
            self.assertIsNone(mover.process.poll(), mover.lines[-3:])
            time.sleep(max(0, min(again, end) - time.monotonic()))
        self.check_mover(mover, moved)
        log = self.finish_verifiable(load, plain, PARTITIONS)
        print(f"{killed} leaders killed under {sum(map(len, log.values()))} records", flush=True)


class LeaderKilledOften(LeaderKilled):
    """The long form, in `scripts/test --chaos`."""
    seconds = 600


class NodesStopped(NodesTest):
    rounds, stopped, running, delivery_timeout = 2, 9, 4, 6

    def test_most_nodes_stop_for_longer_than_a_delivery_may_take(self):
        topic, moved = self.create("stopped", partitions=PARTITIONS), self.create("moved-on", partitions=PARTITIONS)
        impatient = ("-X", f"delivery.timeout.ms={self.delivery_timeout * 1000}",
                     "-X", f"request.timeout.ms={self.delivery_timeout * 500}")
        load = self.start("chaos_load", "--brokers", self.brokers, "--topic", topic, "--rate", "200", *impatient)
        mover = self.start_mover(moved, "--count", "1000000000", "--abort-every", "3", *impatient,
                                 # Or the coordinator would end a transaction by time, and with it the program.
                                 "-X", "transaction.timeout.ms=300000")
        for _ in range(self.rounds):
            self.await_progress(load, mover)
            time.sleep(self.running)
            nodes = self.random.sample((1, 2, 3), 2)
            for node in nodes:
                self.cluster.act("pause", node)
                self.addCleanup(self.cluster.act, "resume", node)
            time.sleep(self.stopped)
            for node in nodes:
                self.cluster.act("resume", node)
        self.await_progress(load, mover)
        self.check_mover(mover, moved)
        code, told = load.finish(signal.SIGTERM)
        self.assertEqual((code, told), (0, ""), load.lines[-1:])
        self.check(load.lines, topic)

    def await_progress(self, load, mover):
        """Both go on."""
        before = len(load.lines), len(mover.lines)
        self.assertTrue(load.wait_for(lambda told: any("acked" in line for line in told[before[0]:])), load.lines[-3:])
        self.assertTrue(mover.wait_for(lambda told: any(line.get("outcome") == "committed" for line in told[before[1]:])),
                        mover.lines[-3:])

    def check(self, lines, topic):
        log = self.java_log(topic, PARTITIONS)
        seen = self.check_order(log)
        places = {int(record.value): (record.partition, record.offset) for records in log.values() for record in records}
        acked, unknown, never, reasons = {}, set(), set(), {}
        for line in lines:
            for at, number in enumerate(line.get("acked", ())):
                self.assertNotIn(number, acked)
                acked[number] = (line["partition"], line["offset"] + at)
            for number in line.get("failed", ()):
                (unknown if line["outcome"] == "unknown" else never).add(number)
                reason = (line["outcome"], line["error"].split(":")[0])
                reasons[reason] = reasons.get(reason, 0) + 1
        print(f"{len(acked)} acknowledged, {len(unknown & seen)} of {len(unknown)} unknown and none of {len(never)} that were "
              f"not written are there; {reasons}", flush=True)
        self.assert_same(sorted([*acked, *unknown, *never]), range(lines[-1]["sent"]), "each has one outcome")
        self.assert_same(sorted(acked.items()), sorted((number, places.get(number)) for number in acked), "acknowledged")
        self.assert_same(sorted(seen & never), [], "said not to be written")
        self.assert_same(sorted(seen - acked.keys() - unknown), [], "from nowhere")
        self.assertTrue(unknown, "some were on their way when the nodes stopped")


class NodesStoppedLong(NodesStopped):
    """The long form, in `scripts/test --chaos`."""
    rounds, stopped, running, delivery_timeout = 6, 45, 20, 30


class Forgotten(NodesTest):
    def set_expiration(self, *change):
        package = "org.apache.kafka.tools" if self.version >= (4, 4) else "kafka.admin"
        self.tool(f"{package}.ConfigCommand", "--bootstrap-server", self.brokers, "--entity-type", "brokers",
                  "--entity-default", "--alter", *change)

    def test_producers_go_on_after_brokers_forgot_them(self):
        plain, moved = self.create("forgotten"), self.create("forgotten-id", partitions=PARTITIONS)
        mover = self.start_mover(moved, "--count", "300", "--idle", str((FORGET + 4) * 1000), "--idle-at", "between")
        self.check_idempotent(plain)
        self.assertEqual(mover.finish(), (0, ""), mover.lines[-3:])
        reasons = [line["why"].split(":")[0] for line in mover.lines if "why" in line]
        self.assertEqual(reasons, ["INVALID_PRODUCER_ID_MAPPING"], "the next transaction is tried again under a new id")
        result = Transactions(mover.lines)
        self.assertEqual((len(result.committed), len(result.aborted)), (6, 0))
        result.check(self, self.check_order(self.java_log(moved, PARTITIONS, "--isolation-level", "read_committed")))

    def check_idempotent(self, topic):
        self.set_expiration("--add-config", "producer.id.expiration.ms=1000")
        self.addCleanup(self.set_expiration, "--delete-config", "producer.id.expiration.ms")
        process = subprocess.Popen([self.cli, "produce", topic], stdin=subprocess.PIPE, stderr=subprocess.PIPE,
                                   env=self.environment())
        self.addCleanup(self.put_away, process)
        for batch in range(2):
            process.stdin.write(b"".join(b"%d\n" % number for number in range(batch * 100, batch * 100 + 100)))
            process.stdin.flush()
            self.wait_until(lambda: len(self.kcat_records(topic)) == batch * 100 + 100, "the records so far")
            self.wait_until(lambda: not self.producers_of(topic), "brokers that have forgotten the producer")
        process.stdin.close()
        self.assertEqual(process.wait(), 0, process.stderr.read())
        self.assert_same(sorted(self.check_order(self.java_log(topic, 1))), range(200), "log")

    def producers_of(self, topic):
        text = self.tool("org.apache.kafka.tools.TransactionsCommand", "--bootstrap-server", self.brokers,
                         "describe-producers", "--topic", topic, "--partition", "0")
        return [line for line in text.splitlines()[1:] if line.strip()]


class Reassigned(NodesTest):
    """Partitions move to other nodes while they are written and read."""

    # Seconds. The cluster takes three to notice that a node hangs, clients would wait sixty for a response.
    switched_within = 30

    def create_placed(self, topic, replicas):
        self.tool("topics", "--bootstrap-server", self.brokers, "--create", "--topic", topic, "--replica-assignment",
                  ",".join(":".join(map(str, nodes)) for nodes in replicas))

    def place(self, topic, replicas):
        """The first of each partition's replicas is to lead."""
        self.reassign(topic, replicas)
        self.wait_until(lambda: [[each["leader"], *sorted(each["replicas"])] for each in self.partitions_of(topic)] ==
                        [[nodes[0], *sorted(nodes)] for nodes in replicas], f"{topic} on {replicas}")

    def await_both(self, what):
        """Until a record of each partition was read that was written from now on; returns how many seconds that took."""
        began = time.time() + 0.5  # what was on its way has come by then
        for partition in (0, 1):
            new = self.load.wait_for(lambda told, partition=partition: next((
                line for line in told if line["name"] == "producer_send_success" and line["partition"] == partition and
                line["timestamp"] > began * 1000), None))
            self.assertTrue(new, f"{what}: partition {partition} is written")
            self.assertTrue(self.reader.wait_for(lambda told, new=new: any(
                line["partition"] == new["partition"] and line["offset"] >= new["offset"] for line in told[-100:])),
                f"{what}: partition {partition} is read")
        print(f"{what}: written and read after {time.time() - began:.1f} s", flush=True)
        return time.time() - began

    def test_clients_follow_partitions_to_other_nodes(self):
        topic = "reassigned"
        self.create_placed(topic, ((1, 2), (2, 1)))
        self.load = self.start_verifiable(topic, 300, repeating_keys=50, properties={"request.timeout.ms": 60000})
        self.reader = self.start(self.cli, "consume", topic, "--json", "-X", "request.timeout.ms=60000")
        self.await_both("before")
        self.place(topic, ((2, 3), (3, 1)))
        self.await_both("moved")
        # Now they hear nothing of the move, and one of those that they know as leaders does not answer any more.
        clients = (self.load.process, self.reader.process)
        for client in clients:
            client.send_signal(signal.SIGSTOP)
        self.place(topic, ((1, 3), (3, 1)))
        self.cluster.act("pause", 2)
        try:
            for client in clients:
                client.send_signal(signal.SIGCONT)
            self.assertLess(self.await_both("moved away from a node that stands still"), self.switched_within)
        finally:
            self.cluster.act("resume", 2)
        self.await_both("it goes on")
        log = self.finish_verifiable(self.load, topic, 2)
        # The last record of each partition is not the load's.
        self.assertTrue(self.reader.wait_for(lambda told: sum(line["value"] == END.decode() for line in told) == 2))
        for partition, records in log.items():
            read = [(line["offset"], line["value"]) for line in self.reader.lines if line["partition"] == partition]
            self.assert_same(read[:-1], [(record.offset, record.value.decode()) for record in records], "read in order")


class Balanced(NodesTest):
    """An operator's work with kafka-cli alone."""

    def admin(self, *arguments, **more):
        return self.run_cli(*arguments, "--timeout", "60", **more)

    def await_down(self, ids):
        def is_seen_by(address):
            out = self.admin("cluster", "describe", "--json", brokers=address, code=None)[0]
            down = json.loads(out or "{}").get("down_brokers")
            return down is not None and [each["id"] for each in down] == ids

        running = [address for node, address in enumerate(self.brokers.split(","), 1) if node not in ids]
        self.wait_until(lambda: all(map(is_seen_by, running)), f"brokers {ids} down")

    def await_replicas(self, topic, wanted):
        """Until each broker has the metadata, since the next command may ask any."""
        def is_seen_by(address):
            out = self.admin("topics", "describe", topic, "--json", brokers=address, code=None)[0]
            return out and [each["replicas"] for each in json.loads(out)["partitions"]] == wanted

        self.wait_until(lambda: all(map(is_seen_by, self.brokers.split(","))), f"{topic} on {wanted}")

    def await_setting(self, topic, key, is_set):
        def is_seen_by(address):
            return (key.encode() in self.admin("configs", "get", topic, brokers=address, code=None)[0]) == is_set

        self.wait_until(lambda: all(map(is_seen_by, self.brokers.split(","))), f"{key} of {topic}")

    @staticmethod
    def plan_for(topic, *replicas):
        return json.dumps({"partitions": [{"topic": topic, "partition": 0, "replicas": replicas}]}).encode()

    def start_slow_move(self, topic):
        self.admin("reassign", "start", "-", "--yes", "--throttle", "1", stdin=self.plan_for(topic, 1, 3))
        self.await_replicas(topic, [[1, 3, 2]])

    def moving_topic(self, name):
        """Its only partition is on its way from brokers 1 and 2 to 1 and 3."""
        self.await_down([])
        topic = self.create(name)
        self.move(topic, [[]], self.plan_for(topic, 1, 2))
        # A throttled follower still gets 1 MB about every ten seconds.
        self.admin("produce", topic, "-z", "none", stdin=(b"x" * 99_999 + b"\n") * 400)
        self.start_slow_move(topic)
        return topic

    def move(self, topic, before, plan, *options):
        """Returns the new replicas."""
        changes = {each["partition"]: each["replicas"] for each in json.loads(plan)["partitions"]}
        after = [changes.get(number, each) for number, each in enumerate(before)]
        self.admin("reassign", "start", "-", "--yes", *options, stdin=plan)
        self.admin("reassign", "status", "--watch", "--interval", "200ms")
        self.await_replicas(topic, after)
        return after

    def test_a_broker_is_added_filled_drained_and_filled_again_by_a_rollback(self):
        self.await_down([])
        topic = self.create("balanced", partitions=6)
        self.admin("produce", topic, "-K", ":", stdin=b"".join(b"%d:x\n" % number for number in range(600)))
        first = [each["replicas"] for each in self.wait_until(lambda: self.partitions_of(topic), "the topic")]
        self.await_replicas(topic, first)
        two = self.move(topic, first, self.admin("reassign", "plan", topic, "--to", "1,2", "--replication-factor", "2")[0])
        self.cluster.act("kill", 3)
        try:
            self.await_down([3])
        finally:
            self.cluster.act("restart", 3)
        self.await_down([])

        plan, told = self.admin("reassign", "plan", topic)
        self.assertIn("to copy: 4 replica(s)", told)
        even = self.move(topic, two, plan)
        self.assertEqual(Counter(node for each in even for node in each), {1: 4, 2: 4, 3: 4})
        self.assertEqual(Counter(each[0] for each in even), {1: 2, 2: 2, 3: 2})
        with tempfile.TemporaryDirectory() as folder:
            back = os.path.join(folder, "back.json")
            drained = self.move(topic, even, self.admin("reassign", "plan", topic, "--to", "1,2")[0], "--save-rollback", back)
            self.assertEqual(Counter(node for each in drained for node in each), {1: 6, 2: 6})
            with open(back, "rb") as file:
                self.assertEqual(self.move(topic, drained, file.read()), even)
        self.assertEqual(self.admin("consume", topic, "-e")[0], b"x\n" * 600)

    def test_a_throttled_move_adds_no_replica_for_good_and_its_cancellation_removes_the_throttle(self):
        def throttles():
            return self.admin("configs", "get", topic, "broker:1", "broker:3")[0].count(b"replication.throttled")

        topic = self.moving_topic("throttled")
        self.wait_until(lambda: throttles() == 6, "the throttle")
        self.wait_until(lambda: not self.admin("topics", "describe", topic, "--under-replicated")[0], "the old replicas in sync")
        plan = json.loads(self.admin("reassign", "plan", topic, "--to", "2,3")[0])
        self.assertEqual(sorted(plan["partitions"][0]["replicas"]), [2, 3])
        self.assertIn("0 partition(s) would be", self.admin("topics", "alter", topic, "--replication-factor", "2", "--dry-run")[1])

        # Another topic's throttle stays, and with it the limits of the brokers.
        other, key = self.create("rebuilt"), "follower.replication.throttled.replicas"
        self.admin("configs", "set", other, key + "=*")
        self.await_setting(other, key, True)
        self.assertIn("other replicas keep theirs", self.admin("reassign", "cancel", "--yes")[1])
        self.await_replicas(topic, [[1, 2]])
        self.wait_until(lambda: throttles() == 4, "only the limits of the brokers")
        self.await_setting(other, key, True)
        self.admin("configs", "unset", other, key)
        self.await_setting(other, key, False)

        # That of a move that has finished goes with the last one.
        self.move(other, [[]], self.plan_for(other, 2), "--throttle", "1")
        self.start_slow_move(topic)
        self.assertIn("removed the throttle", self.admin("reassign", "cancel", "--yes")[1])
        self.await_replicas(topic, [[1, 2]])
        self.wait_until(lambda: throttles() == 0, "no throttle")

    def test_a_rollback_or_another_replication_factor_during_a_move_ends_with_the_requested_replicas(self):
        topic = self.moving_topic("replaced")
        self.admin("reassign", "start", "-", "--yes", stdin=self.plan_for(topic, 1, 99), code=1)
        self.assertIn(topic.encode(), self.admin("reassign", "status")[0])
        self.move(topic, [[]], self.plan_for(topic, 1, 2))
        self.start_slow_move(topic)
        self.admin("topics", "alter", topic, "--replication-factor", "3")
        self.admin("reassign", "unthrottle")
        self.admin("reassign", "status", "--watch", "--interval", "200ms")
        self.wait_until(lambda: [sorted(each["in_sync_replicas"]) for each in self.partitions_of(topic)] == [[1, 2, 3]], "three replicas in sync")


if __name__ == "__main__":
    main()
