# SPDX-License-Identifier: Apache-2.0
"""Share groups on a real Kafka, through kafka-cli: nothing is lost, and nothing that was accepted comes again."""

import collections
import contextlib
import ctypes
import functools
import json
import os
import signal
import socket
import subprocess
import unittest

import support
from chaos import ChaosTest


def named(lines, name):
    """(time, (partition, offset)) for each offset in the events of this name, failed ones left out."""
    return [(line["timestamp"], (part["partition"], offset)) for line in list(lines) if line["name"] == name and line.get("success", True)
            for part in line["partitions"] for offset in part["offsets"]]


def deliveries(*workers):
    return collections.Counter(where for worker in workers for _, where in named(worker.lines, "records_consumed"))


def cut_connections(child):
    """Ends the TCP connections of a child process as a network would, and returns how many."""
    pidfd_getfd, count = 438, 0
    with open(os.pidfd_open(child.pid), "rb", buffering=0) as process:
        for number in os.listdir(f"/proc/{child.pid}/fd"):
            copy = ctypes.CDLL(None).syscall(pidfd_getfd, process.fileno(), int(number), 0)
            if copy < 0 and number == "1":
                raise unittest.SkipTest("this system does not let a parent use the descriptors of its child")
            if copy < 0:
                continue
            with contextlib.suppress(OSError):
                connection = socket.socket(fileno=copy)
                try:
                    if connection.family == socket.AF_INET:
                        connection.shutdown(socket.SHUT_RDWR)
                        count += 1
                finally:
                    connection.detach()
            os.close(copy)
    return count


class ShareTest(ChaosTest):
    def queue(self, name, records, *settings, partitions=1):
        """A topic and a group of the same name."""
        self.name = self.create(f"share-{name}", partitions=partitions)
        self.run_cli("configs", "set", f"group:{self.name}", "share.auto.offset.reset=earliest", *settings)
        self.add(records)

    def add(self, records, *arguments):
        self.run_cli("produce", self.name, *arguments, stdin=b"".join(b"%d\n" % number for number in range(records)))

    def worker(self, *arguments):
        return self.start(self.cli, "verifiable-share-consumer", "--bootstrap-server", self.brokers, "--topic", self.name,
                          "--group-id", self.name, *arguments)

    def take(self, *arguments, **more):
        return self.out("consume", self.name, "--share-group", self.name, *arguments, **more).split()

    def lag(self):
        said = self.out("groups", "lag", self.name, "--json", code=None)
        return json.loads(said)["lag"] if said else None

    def doctor(self, code=0):
        return self.out("doctor", "--group", self.name, code=code).decode()

    def holder(self):
        """A member that holds one record, because nobody reads what it prints."""
        self.run_cli("produce", self.name, stdin=b"x" * 500_000)
        process = subprocess.Popen([self.cli, "consume", self.name, "--share-group", self.name, "-n", "1"], stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, env=self.environment())
        self.addCleanup(self.put_away, process)
        self.assertEqual(process.stdout.read(1), b"x")
        return process

    def progress(self, worker):
        before = len(worker.lines)
        self.assertTrue(worker.wait_for(lambda lines: named(lines[before:], "offsets_acknowledged")))

    def judge(self, load, workers):
        load.finish(signal.SIGTERM)
        written = {(line["partition"], line["offset"]) for line in load.lines if line["name"] == "producer_send_success"}
        self.assertTrue(written)
        self.wait_until(lambda: written <= set(deliveries(*workers)), "each record")
        self.wait_until(lambda: self.lag() == 0, "no lag")
        accepted = {where: time for time, where in sorted((one for worker in workers for one in named(worker.lines, "offsets_acknowledged")), reverse=True)}
        again = [where for worker in workers for time, where in named(worker.lines, "records_consumed") if time > accepted.get(where, time)]
        self.assertEqual(again, [])


class Sharing(ShareTest):
    def test_acknowledgements_take_effect_and_failed_records_reach_the_dead_letter_topic(self):
        has_letters = self.version >= (4, 4)
        letters = ("errors.deadletterqueue.topic.name=dlq.share", "errors.deadletterqueue.copy.record.enable=true") if has_letters else ()
        self.queue("pattern", 8, "share.delivery.count.limit=3", *letters)
        if has_letters:
            self.assertIn("dlq.share does not exist", self.doctor(code=1))
            self.create("dlq.share", "errors.deadletterqueue.group.enable=true")
            self.assertIn("failed records go to the dead-letter topic dlq.share", self.doctor())
        worker = self.worker("--acknowledgement-mode", "sync", "--ack-pattern", "renew,accept,release,reject", "--max-messages", "14")
        self.assertEqual(worker.finish()[0], 0)
        self.assertEqual([deliveries(worker)[0, offset] for offset in range(8)], [2, 1, 3, 1] * 2)
        counts = sum((collections.Counter(line.get("ackTypeCounts")) for line in worker.lines), collections.Counter())
        self.assertEqual(counts, {"RENEW": 2, "ACCEPT": 4, "RELEASE": 6, "REJECT": 2})
        self.assertEqual(self.take("-e"), [])
        if has_letters:
            self.wait_until(lambda: sorted(one.value for one in self.cli_records("dlq.share")) == [b"2", b"3", b"6", b"7"], "dead letters")

    def test_the_group_commands_show_move_and_delete_a_share_group(self):
        self.queue("commands", 10)
        self.assertEqual(self.take("-n", "2", "--release"), [b"0", b"1"])
        self.assertEqual(self.take("-n", "1", "--reject"), [b"0"])
        self.assertEqual(self.take("-n", "3"), [b"1", b"2", b"3"])
        self.assertEqual(self.lag(), 6)
        self.assertEqual(self.out("groups", "describe", self.name).split()[1:3], [b"share", b"Empty"])
        self.run_cli("groups", "reset-offsets", self.name, "--all-topics", "--to-offset", "8", "--yes")
        self.assertEqual(self.lag(), 2)
        self.run_cli("groups", "delete-offsets", self.name, "-t", f"{self.name}:0", "--yes", code=1)
        self.run_cli("groups", "delete-offsets", self.name, "-t", self.name, "--yes")
        self.assertIn("its lag is unknown", self.run_cli("groups", "lag", self.name)[1])
        self.run_cli("configs", "set", f"group:{self.name}", "share.auto.offset.reset=latest")
        self.assertIn("starts at the latest offset", self.doctor())
        self.run_cli("groups", "delete", self.name, "--yes")
        self.run_cli("consume", self.name, "-g", self.name, "-e")
        self.assertIn("is not a share group", self.run_cli("consume", self.name, "--share-group", self.name, code=1)[1])

    def test_a_held_record_keeps_its_lock_and_blocks_its_partition_until_the_holder_dies(self):
        self.queue("held", 0, "share.record.lock.duration.ms=3000", "share.partition.max.record.locks=100")
        holder = self.holder()
        for _ in range(4):
            self.add(50)
        worker = self.worker()
        self.wait_until(lambda: len(named(worker.lines, "offsets_acknowledged")) >= 99, "the window")
        for _ in range(3):  # each takes two seconds
            self.assertIn("is blocked: the record at offset 0", self.doctor())
        self.assertNotIn((0, 0), deliveries(worker))
        holder.kill()
        self.wait_until(lambda: len(deliveries(worker)) == 201, "the rest")

    def test_a_stalled_member_loses_its_record_and_reports_the_expired_lock(self):
        self.queue("stopped", 0, "share.record.lock.duration.ms=2000")
        holder = self.holder()
        holder.send_signal(signal.SIGSTOP)
        self.assertEqual(self.take("-n", "1", "-f", "%o"), [b"0"])
        holder.send_signal(signal.SIGCONT)
        self.assertIn(b"lock_expired", holder.communicate(timeout=support.PATIENCE)[1])
        self.assertEqual(holder.returncode, 1)

    def test_transactions_codecs_new_partitions_and_a_recreated_topic_are_read(self):
        self.queue("changes", 0, "share.isolation.level=read_committed")
        worker = self.worker()
        for codec in support.CODECS:
            self.add(100, "-X", f"compression.type={codec}", "--transactional-id", self.name)
        self.run_cli("topics", "add-partitions", self.name, "2")
        self.add(10, "-p", "1")
        self.wait_until(lambda: deliveries(worker).total() == 510 and self.lag() == 0, "all records, and the markers")
        self.run_cli("topics", "delete", self.name, "--yes")
        self.create(self.name)
        self.add(7)
        self.wait_until(lambda: deliveries(worker).total() == 517, "the new topic")

    def test_more_workers_than_partitions_come_go_and_are_killed(self):
        self.queue("killed", 0, "share.record.lock.duration.ms=3000", partitions=2)
        load = self.start_verifiable(self.name, 1000, repeating_keys=50)
        workers = [self.worker("--acknowledgement-mode", mode) for mode in ("auto", "sync", "async")]
        for number in range(6):
            self.progress(workers[number])
            workers[number].finish(signal.SIGKILL if number % 2 else signal.SIGTERM)
            workers.append(self.worker("-X", "share.acquire.mode=record_limit", "-X", "max.poll.records=100"))
        self.judge(load, workers)

    def test_workers_continue_while_their_connections_are_cut(self):
        self.queue("cut", 0, "share.record.lock.duration.ms=3000", "share.delivery.count.limit=10", partitions=3)
        load = self.start_verifiable(self.name, 500, repeating_keys=50)
        workers = [self.worker("--acknowledgement-mode", mode) for mode in ("auto", "sync", "async")]
        for worker in workers * 3:
            self.progress(worker)
            # A worker may still process records while it has no connection.
            self.wait_until(functools.partial(cut_connections, worker.process), "a connection to cut")
        self.judge(load, workers)


class SharingOnNodes(ShareTest):
    """Brings three nodes of its own."""

    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), nodes=3, settings=("broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500",
                                                          "default.replication.factor=3"))
        super().setUpClass()

    def test_workers_continue_while_brokers_are_killed_and_paused_and_partitions_move(self):
        self.queue("nodes", 0, "share.record.lock.duration.ms=5000", "share.delivery.count.limit=10", partitions=3)
        load = self.start_verifiable(self.name, 500, repeating_keys=50)
        workers = [self.worker("--acknowledgement-mode", mode) for mode in ("auto", "sync")]
        for node, fault, mend in ((1, "kill", "restart"), (2, "pause", "resume"), (3, "kill", "restart")):
            self.wait_until(lambda: self.all_partitions(lambda one: len(one["in_sync_replicas"]) == 3), "all replicas")
            self.progress(workers[0])
            self.cluster.act(fault, node)
            self.wait_until(lambda gone=node: self.all_partitions(lambda one: gone not in one["in_sync_replicas"]), "new leaders")
            self.progress(workers[1])
            self.cluster.act(mend, node)
        self.reassign(self.name, [(2,)] * 3)
        self.wait_until(lambda: self.all_partitions(lambda one: one["replicas"] == [2]), "the move")
        self.progress(workers[0])
        self.judge(load, workers)

    def all_partitions(self, condition):
        said = self.out("topics", "describe", self.name, "--json", "--timeout", "3", code=None)
        return said and all(map(condition, json.loads(said)["partitions"]))


if __name__ == "__main__":
    support.main()
