# SPDX-License-Identifier: Apache-2.0
"""transactional_processor on a real broker: what two of them copy is there once and in order, though one of them is killed
again and again. The same for three asynchronous processors on three nodes, which are disturbed in more ways."""

import os
import signal
import time

from chaos import ChaosTest
from support import main

PARTITIONS = 4
GROUP = ("-X", "session.timeout.ms=6000", "-X", "heartbeat.interval.ms=500")


class ExactlyOnce(ChaosTest):
    records, kills = 12_000, 4

    def processor(self, source, target, name, *arguments):
        return self.start("chaos_processor", "--brokers", self.brokers, "--from", source, "--to", target, "--group", source,
                          "--transactional-id", f"{source}-{name}", "--per-transaction", "25", *GROUP, *arguments)

    def fill(self, source):
        by_partition = {}
        for partition in range(PARTITIONS):
            by_partition[partition] = [str(number).encode() for number in range(partition, self.records, PARTITIONS)]
            self.kcat("-P", "-t", source, "-p", str(partition), stdin=b"\n".join(by_partition[partition]))
        return by_partition

    @staticmethod
    def handled(lines):
        return max((line.get("handled", 0) for line in lines), default=0)

    def copy(self, name, members):
        """`members`: of each, its arguments. The first is killed."""
        source, target = self.create(name, partitions=PARTITIONS), self.create(f"{name}-copy", partitions=PARTITIONS)
        written, began, got_over = self.fill(source), time.monotonic(), 0
        others = [self.processor(source, target, index, *members[index]) for index in range(1, len(members))]
        for kill in range(self.kills):
            goal = self.random.randint(2, self.records // PARTITIONS // self.kills // 50) * 50
            if kill % 2 == 0:  # anywhere, while it stores the transaction as well
                victim = self.processor(source, target, 0, *members[0])
                self.assertTrue(victim.wait_for(lambda told, goal=goal: self.handled(told) >= goal), victim.lines[-3:])
                time.sleep(self.random.uniform(0, 0.02))
                self.assertEqual(victim.finish(signal.SIGKILL)[0], -signal.SIGKILL, victim.lines[-3:])
            else:  # in the middle of a transaction, of which something is written for certain
                victim = self.processor(source, target, 0, "-Y", "linger.ms=0", "--hold-at", str(goal - 5), *members[0])
                self.assertTrue(victim.wait_for(lambda told: any("holding" in line for line in told)), victim.lines[-3:])
                time.sleep(0.1)  # what was sent without lingering is written by then
                self.assertEqual(victim.finish(signal.SIGKILL)[0], -signal.SIGKILL, victim.lines[-3:])
        victim = self.processor(source, target, 0, *members[0])
        self.wait_until(lambda: len(self.kcat_records(target)) >= self.records, "all of them copied")
        for one in (victim, *others):
            code, told = one.finish(signal.SIGTERM)
            self.assertEqual((code, told), (0, ""), one.lines[-3:])
            got_over += sum("got_over" in line for line in one.lines)
        print(f"{self.records} records, {self.kills} kills, {got_over} errors got over, {time.monotonic() - began:.1f} s",
              flush=True)
        log = self.java_log(target, PARTITIONS, "--isolation-level", "read_committed")
        for partition, records in log.items():
            self.assert_same([record.value for record in records], written[partition], f"partition {partition}")
        uncommitted = self.kcat_records(target, "-X", "isolation.level=read_uncommitted")
        self.assertGreater(len(uncommitted), self.records + PARTITIONS, "a kill had left something that was taken back")

    def test_static_members_one_of_them_killed_again_and_again(self):
        self.copy("static", [("-X", f"group.instance.id=m{index}") for index in range(2)])

    def test_members_that_come_anew_with_eager_and_cooperative_rebalances(self):
        for strategy in ("range", "cooperative-sticky"):
            with self.subTest(strategy):
                self.copy(strategy, [("-X", f"partition.assignment.strategy={strategy}")] * 2)


class ExactlyOnceLong(ExactlyOnce):
    """The long form, in `scripts/test --chaos`."""
    records, kills = 100_000, 12


class ExactlyOnceOnNodes(ChaosTest):
    """Input keeps arriving until all disturbances are over, and every 97th record fails."""

    rounds, records_at_once = 1, 2000

    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), nodes=3, settings=(
            "broker.session.timeout.ms=6000", "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=5000",
            "group.consumer.min.session.timeout.ms=6000", "group.consumer.session.timeout.ms=6000",
            "group.consumer.min.heartbeat.interval.ms=500", "group.consumer.heartbeat.interval.ms=500"))
        super().setUpClass()

    def begin(self, name, settings):
        self.source, self.target, self.letters = (self.create(f"{name}-{each}", partitions=PARTITIONS)
                                                  for each in ("in", "out", "dead"))
        self.settings, self.written, self.ended = settings, [[] for _ in range(PARTITIONS)], []
        self.members = [self.member(index) for index in range(3)]

    def member(self, index):
        return self.start("chaos_processor", "--brokers", self.brokers, "--from", self.source, "--to", self.target,
                          "--dead-letters", self.letters, "--group", self.source, "--transactional-id", f"{self.source}-{index}",
                          "--concurrency", "20", "--record-ms", "40", "-X", "processing.order=none", *self.settings)

    def work(self, index):
        """Adds input, and returns when this member is in the middle of processing some."""
        member = self.members[index]
        before = ExactlyOnce.handled(member.lines)
        for partition, values in enumerate(self.written):
            numbers = range(len(values), len(values) + self.records_at_once)
            added = [f"{partition} {number}{'!' if number % 97 == 5 else ''}".encode() for number in numbers]
            self.out("produce", self.source, "--partition", str(partition), stdin=b"\n".join(added))
            values.extend(added)
        self.assertTrue(member.wait_for(lambda told: ExactlyOnce.handled(told) >= before + 200), member.lines[-3:])

    def replace(self, index, with_signal):
        expected = 0 if with_signal == signal.SIGTERM else -with_signal
        self.assertEqual(self.members[index].finish(with_signal)[0], expected, self.members[index].lines[-3:])
        self.ended.append(self.members[index])
        self.members[index] = self.member(index)

    def disturb(self):
        killed, frozen, leaving = self.random.sample(range(3), 3)
        self.work(killed)
        self.replace(killed, signal.SIGKILL)
        self.work(frozen)
        self.members[frozen].process.send_signal(signal.SIGSTOP)
        time.sleep(8)  # longer than its session
        self.members[frozen].process.send_signal(signal.SIGCONT)
        self.work(leaving)
        self.replace(leaving, signal.SIGTERM)
        self.work(leaving)
        node = self.random.randint(1, 3)
        self.cluster.act("kill", node)
        self.cluster.act("restart", node)

    def committed(self, topic):
        return [record.value for record in self.kcat_records(topic)]

    def check(self):
        total = sum(map(len, self.written))
        self.wait_until(lambda: len(self.committed(self.target)) + len(self.committed(self.letters)) >= total, "all processed")
        for one in self.members:
            self.assertEqual(one.finish(signal.SIGTERM)[0], 0, one.lines[-3:])
        log = self.java_log(self.target, PARTITIONS, "--isolation-level", "read_committed")
        for partition, values in enumerate(self.written):
            self.assert_same([record.value for record in log[partition]],
                             [value for value in values if not value.endswith(b"!")], f"partition {partition}")
        bad = [value for values in self.written for value in values if value.endswith(b"!")]
        self.assert_same(sorted(self.committed(self.letters)), sorted(bad), "dead letters")
        uncommitted = self.kcat_records(self.target, "-X", "isolation.level=read_uncommitted")
        aborted = len(uncommitted) - PARTITIONS - (total - len(bad))
        calls = sum(ExactlyOnce.handled(one.lines) for one in self.members + self.ended)
        print(f"{total} records, {len(bad)} letters, {calls} calls, {aborted} outputs aborted", flush=True)

    def test_asynchronous_processors_are_killed_frozen_and_replaced_while_nodes_restart(self):
        groups = {"classic": (*GROUP, "-X", "partition.assignment.strategy=cooperative-sticky")}
        if self.version >= (4, 0):
            groups["consumer"] = ("-X", "group.protocol=consumer")
        for name, settings in groups.items():
            with self.subTest(name):
                self.begin(name, settings)
                for _ in range(self.rounds):
                    self.disturb()
                self.check()


class ExactlyOnceOnNodesLong(ExactlyOnceOnNodes):
    """The long form, in `scripts/test --chaos`."""
    rounds = 6


if __name__ == "__main__":
    main()
