# SPDX-License-Identifier: Apache-2.0
"""What kafka-cli says before it moves or deletes data, and when it could not read everything.

Usage: cli_operations_test.py KAFKA_CLI [unittest's own arguments]
"""

import csv
import io
import json
import os
import subprocess
import sys
import tempfile
import time
import unittest
from collections import Counter

import cli_test
from cli_test import PATIENCE, PROMPTLY, CliTest, Fake

HOUR_MS = 3_600_000


class Plans(CliTest):
    def replicas(self, topic):
        return [each["replicas"] for each in json.loads(self.out("topics", "describe", topic, "--json"))["partitions"]]

    def placed(self, replicas):
        topic = self.topic(len(replicas))
        plan = [{"topic": topic, "partition": number, "replicas": each} for number, each in enumerate(replicas)]
        self.out("reassign", "start", "-", "--yes", stdin=json.dumps({"partitions": plan}).encode())
        return topic

    def test_a_plan_shows_what_it_copies_to_an_empty_broker_and_is_rolled_back(self):
        before = [[1, 2], [2, 1]] * 3
        topic = self.placed(before)
        for partition in range(6):
            self.out("produce", topic, "-p", str(partition), "-z", "none", stdin=b"x" * 100_000)
        plan, told = self.run_cli("reassign", "plan", topic)
        self.assertIn("to copy: 4 replica(s), 0.4 MB\n  to broker 3: 4 replica(s), 0.4 MB\n", told)
        with tempfile.TemporaryDirectory() as folder:
            back = os.path.join(folder, "back.json")
            start = ("reassign", "start", "-", "--save-rollback", back)
            self.assertIn("to copy: 4 replica(s)", self.run_cli(*start, stdin=plan, code=2)[1])
            self.out(*start, "--yes", stdin=plan)
            self.assertEqual(Counter(each[0] for each in self.replicas(topic)), {1: 2, 2: 2, 3: 2})
            self.assertIn(back, self.run_cli(*start, "--yes", stdin=plan, code=1)[1])
            self.out("reassign", "start", back, "--yes")
        self.assertEqual(self.replicas(topic), before)

    def test_rejected_moves_leave_the_throttle_as_it_was_and_started_ones_keep_theirs(self):
        def start(*moves):
            plan = [{"topic": topic, "partition": number, "replicas": each} for number, each in enumerate(moves)]
            self.run_cli("reassign", "start", "-", "--throttle", "5", "--yes", stdin=json.dumps({"partitions": plan}).encode(), code=1)
            rows = (line.split("\t") for line in self.out("configs", "get", topic, "broker:1", "broker:2", "broker:3").decode().splitlines())
            return {(row[0].split()[1], row[1].replace(".replication.throttled", "")): row[2] for row in rows if "throttled" in row[1]}

        topic = self.placed([[1], [3]])
        self.addCleanup(self.run_cli, "reassign", "unthrottle")
        self.assertEqual(start([2, 9], [9]), {})
        self.run_cli("configs", "set", "broker:3", "leader.replication.throttled.rate=777")
        self.run_cli("configs", "set", topic, "leader.replication.throttled.replicas=1:3")
        earlier = {("3", "leader.rate"): "777", (topic, "leader.replicas"): "1:3"}
        self.assertEqual(start([2, 9], [9]), earlier)
        rates = {(broker, side + ".rate"): "5" for broker in "12" for side in ("leader", "follower")}
        self.assertEqual(start([2], [9]), earlier | rates | {(topic, "leader.replicas"): "1:3,0:1", (topic, "follower.replicas"): "0:2"})

    def test_a_rejected_plan_keeps_no_throttle_for_partitions_that_get_no_new_replica(self):
        topic = self.placed([[1, 2], [3]])
        self.addCleanup(self.run_cli, "reassign", "unthrottle")
        for replicas, is_change in (([1, 2], False), ([2, 1], True)):
            plan = [{"topic": topic, "partition": number, "replicas": each} for number, each in enumerate((replicas, [3, 9]))]
            _, told = self.run_cli("reassign", "start", "-", "--throttle", "5", "--yes", stdin=json.dumps({"partitions": plan}).encode(), code=1)
            self.assertNotIn(b"throttled", self.out("configs", "get", topic, "broker:1", "broker:2", "broker:3"))
            self.assertEqual("started 1 of them" in told, is_change)

    def test_a_plan_that_is_not_json_gets_the_place_of_its_mistake(self):
        for plan, says in ((b'{"partitions":[\n{"topic":"t"},\n]}\n', "invalid JSON: .* at line 3, column 1"), (b"\n", "the plan is empty"),
                           (b"[" * 40 + b"]" * 40, "invalid JSON: too deep"), (b"{}", "the list of partitions is missing")):
            self.assertRegex(self.run_cli("reassign", "start", "-", stdin=plan, code=2)[1], says)

    def test_another_replication_factor_moves_no_replica(self):
        topic = self.placed([[1]] * 4)
        self.out("topics", "alter", topic, "--replication-factor", "2")
        self.assertEqual(sorted(self.replicas(topic)), [[1, 2], [1, 2], [1, 3], [1, 3]])
        self.out("topics", "alter", topic, "--replication-factor", "1")
        self.assertEqual(self.replicas(topic), [[1]] * 4)


class OldTimestamps(CliTest):
    fake_options = ("--config", "authorizer.class.name=any", "--config", "allow.everyone.if.no.acl.found=true")

    def limited(self, partitions=1):
        """A topic that keeps records for ten hours."""
        topic = self.topic(partitions)
        self.run_cli("configs", "set", topic, "retention.ms=10h")
        return topic

    def retention(self, topic):
        return int(self.out("configs", "get", topic, "--key", "retention.ms").split(b"\t")[2])

    @staticmethod
    def aged(hours, **fields):
        return b"".join(json.dumps({"value": "v", "timestamp": int(1000 * (time.time() - 3600 * each)), **fields}).encode() + b"\n"
                        for each in hours)

    def produce(self, topic, lines, *options, code=0):
        return self.run_cli("produce", topic, "--json", "-q", *options, stdin=lines, code=code)[1]

    def produce_file(self, topic, lines, *options, code=0):
        path = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "records.json")
        with open(path, "wb") as file:
            file.write(lines)
        return self.produce(topic, b"", path, *options, code=code)

    def partitions(self, topic):
        return Counter(each["partition"] for each in self.records(topic))

    def test_a_topic_that_cannot_expire_the_record_gets_it(self):
        topic = self.topic()
        for settings in ("retention.ms=3h", "retention.ms=-1", "retention.ms=1h cleanup.policy=compact",
                         "cleanup.policy=delete message.timestamp.type=LogAppendTime"):
            self.run_cli("configs", "set", topic, *settings.split())
            self.assertEqual(self.produce(topic, self.aged([2], key="k")), "")

    def test_an_overdue_record_needs_one_before_it_that_is_younger_than_half_the_limit(self):
        topic = self.limited()
        self.assertRegex(self.produce(topic, self.aged([6, 11, 0]), code=1), "line 2: .*no recent record.*--current-time")
        self.run_cli("produce", topic, "--csv", stdin=b"value,timestamp\nv,1000\n", code=1)
        self.produce(topic, self.aged([6, 11]), "--transactional-id", "load", code=1)
        self.assertEqual(len(self.records(topic)), 1)
        self.run_cli("records", "delete", topic, "--all", "--yes")  # also the marker, which is recent
        self.assertEqual(self.produce(topic, self.aged([4, 11])), "")
        self.assertEqual(self.produce(topic, self.aged([1000])), "")
        self.assertEqual((len(self.records(topic)), self.retention(topic)), (3, 10 * HOUR_MS))

    def test_a_timestamp_in_seconds_changes_no_setting(self):
        topic, line = self.limited(), b'{"value":"v","timestamp":%d}\n' % time.time()
        self.assertIn("may be in seconds", self.produce(topic, line, code=1))
        self.produce(topic, line, "--current-time")
        self.assertAlmostEqual(self.records(topic)[0]["timestamp"] / 1000, time.time(), delta=PATIENCE)
        self.produce(topic, line)
        self.assertEqual(self.retention(topic), 10 * HOUR_MS)
        self.run_cli("produce", topic, "--current-time", code=2)

    def test_only_the_partition_of_the_record_counts(self):
        topic = self.limited(2)
        for partitioner in ("murmur2_random", "consistent_random", "consistent"):
            self.run_cli("records", "delete", topic, "--all", "--yes")
            options = ("--partitioner", partitioner)
            self.produce(topic, b"".join(self.aged([6], key=str(each)) for each in range(8)), *options)
            keys = {each["partition"]: each["key"] for each in self.records(topic)}
            self.produce(topic, self.aged([0]), "-p", "1")
            self.produce(topic, self.aged([11], key=keys[1]), *options)
            self.assertIn("partition 0 has no recent record", self.produce(topic, self.aged([11], key=keys[0]), *options, code=1))
        self.produce(topic, self.aged([11]), "-p", "0", code=1)

    def test_overdue_records_without_keys_go_to_the_partitions_that_keep_them(self):
        topic = self.limited(4)
        for partition in "13":
            self.produce(topic, self.aged([0]), "-p", partition)
        self.produce(topic, self.aged([11] * 10))
        self.assertEqual(self.partitions(topic), {1: 6, 3: 6})

    def test_a_file_is_refused_before_anything_is_sent_and_the_printed_command_suffices(self):
        topic = self.limited(2)
        lines = self.aged([0, 11], partition=0) + self.aged([6, 11, 500], partition=1)
        told = self.produce_file(topic, lines, "--keep-partition", code=1)
        self.assertIn("line 4: ", told)
        self.assertEqual(self.records(topic), [])
        self.run_cli(*told.rpartition("kafka-cli ")[2].split())
        self.produce_file(topic, lines, "--keep-partition")
        self.assertEqual((self.partitions(topic), self.retention(topic) // HOUR_MS), ({0: 2, 1: 3}, 510))

    def test_a_file_is_sent_once_and_up_to_an_invalid_line(self):
        topic = self.limited()
        self.assertIn("line 3: ", self.produce_file(topic, self.aged([6, 6]) + b"{\n", code=1))
        self.produce_file(topic, self.aged([6, 0, 11]))
        self.assertEqual(len(self.records(topic)), 5)

    def test_overdue_records_share_batches(self):
        slow = Fake("--latency", "20ms")
        self.addCleanup(slow.end)
        self.run_cli("topics", "create", "t", brokers=slow.brokers)
        began = time.monotonic()
        self.run_cli("produce", "t", "--json", stdin=self.aged([0] + [1000] * 5000), brokers=slow.brokers)
        self.assertLess(time.monotonic() - began, PROMPTLY)

    def test_a_user_who_may_only_write_gets_one_warning(self):
        topic = self.limited()
        self.run_cli("acls", "add", "ANONYMOUS", "write", topic)
        for produce in (self.produce, self.produce_file):
            self.assertEqual(produce(topic, self.aged([1000, 2000])).count("retention.ms cannot be read"), 1)
        self.assertEqual(self.out("offsets", topic).split()[3], b"4")

    def test_a_record_from_before_1970_is_refused_if_a_topic_would_lose_it_or_could_not_compact(self):
        topic, before_1970 = self.limited(), 100 * 365 * 24
        self.assertIn("no recent record", self.produce(topic, self.aged([before_1970]), code=1))
        self.run_cli("configs", "set", topic, "cleanup.policy=compact")
        self.assertIn("would stop the compaction", self.produce(topic, self.aged([2, before_1970], key="k"), code=1))
        self.assertEqual(len(self.records(topic)), 1)

    def test_a_topic_that_rejects_the_record_says_so_itself(self):
        topic = self.limited()
        self.run_cli("configs", "set", topic, "message.timestamp.before.max.ms=60000")
        for produce in (self.produce, self.produce_file):
            self.assertIn("INVALID_TIMESTAMP", produce(topic, self.aged([11]), code=1))

    def test_only_the_produce_that_creates_a_topic_raises_its_retention(self):
        for topic, produce, options in (("piped", self.produce, ()), ("filed", self.produce_file, ()),
                                        ("in-transaction", self.produce, ("--transactional-id", "load"))):
            self.assertIn(f"topic {topic} gets retention.ms=", produce(topic, self.aged([1000, 999]), *options))
            self.assertEqual((len(self.records(topic)), self.retention(topic) // HOUR_MS), (2, 1000 + 7 * 24))
        self.produce("piped", self.aged([5000]), code=1)
        self.assertEqual(self.retention("piped") // HOUR_MS, 1000 + 7 * 24)

    def test_the_retention_of_a_new_topic_rises_in_few_steps(self):
        self.assertLess(self.produce("steps", self.aged(range(100, 100_000, 100))).count("gets retention.ms="), 12)
        self.assertIn(self.retention("steps") // HOUR_MS, range(100_000, 210_000))
        self.assertEqual(len(self.records("steps")), 999)


class Precautions(CliTest):
    def test_a_reversed_range_is_an_error_unless_that_depends_on_the_current_time(self):
        topic = self.topic()
        for text in ("9:5", "@2000:1000", "-24h:-48h", "@23:00:01:00"):
            self.assertIn("ends before it begins", self.run_cli("consume", topic, "-o", text, code=2)[1])
        self.assertIn("ends before it begins", self.run_cli("consume", topic, "-q", "-o", "@-1h:2020-01-01")[1])
        for text in ("0:0", "@1000:1000"):
            self.assertNotIn("ends before", self.run_cli("consume", topic, "-o", text)[1])

    def test_records_delete_says_how_many_records_it_deletes(self):
        topic = self.topic()
        self.out("produce", topic, stdin=b"x\n" * 731)
        delete = ("records", "delete", topic, "--before")
        self.assertRegex(self.run_cli(*delete, "2099-01-01", code=2)[1], r"all records .*\(731 of 731\)")
        self.assertRegex(self.run_cli(*delete, "31", "--yes")[1], r"the oldest records .*\(31 of 731\)")
        self.assertIn("(9 of 700)", self.run_cli(*delete, "40", "--dry-run")[1])

    def test_a_question_escapes_control_characters(self):
        code, shown = cli_test.Terminal.on_terminal(self, "groups", "delete", "g\x1b[2J", typed=b"n\n")
        self.assertEqual(code, 2)
        self.assertRegex(shown, r"g\\x1b\[2J.*\[y/N\]")

    def test_csv_has_no_formula_with_any_separator_and_keeps_the_bytes(self):
        topic = self.topic()
        formulas = ["=A1", "+A1", "-1+A1", "@A1", " =A1", "\t=A1", "x;=A1", 'x;"=A1', "x\n=A1", "\uff1dA1"]
        plain = ["-12.5", "+49", "-1,5e-3", "-", "a=b", "a;b", "'=x"]
        lines = [json.dumps({"key": text, "value": text, "headers": [["h", text]]}) for text in formulas + plain]
        self.out("produce", topic, "--json", stdin="\n".join(lines).encode())
        sheet = self.out("consume", topic, "-e", "--csv")
        for separator in ",;\t":
            for row in csv.reader(io.StringIO(sheet.decode()), delimiter=separator):
                for cell in row:
                    self.assertNotRegex(cell, r"^\s*[-+=@\uff1d].*A1")
        self.assertEqual([row["value"] for row in csv.DictReader(io.StringIO(sheet.decode()))][len(formulas):], plain)
        # Releases up to 0.11.0 wrote formulas as they are.
        released = io.StringIO()
        csv.writer(released).writerows([("key", "value", "headers"), *((text, text, json.dumps([["h", text]])) for text in formulas + plain)])
        for text in (sheet, released.getvalue().encode()):
            self.out("produce", topic, "--csv", stdin=text)
        self.assertEqual([(each["key"], each["value"], each["headers"]) for each in self.records(topic)],
                         [(text, text, [["h", text]]) for text in formulas + plain] * 3)


class UnreadPartitions(CliTest):
    def test_consume_fails_at_an_open_transaction_also_in_a_share_group(self):
        topic = self.topic()
        self.out("produce", topic, "--transactional-id", "over", stdin=b"committed\n")
        writer = self.start("produce", topic, "--transactional-id", "open", "-X", "transaction.timeout.ms=600000", stdin=subprocess.PIPE)
        writer.stdin.write(b"open\n")
        writer.stdin.flush()
        self.out("consume", topic, "-n", "2", "-X", "isolation.level=read_uncommitted")
        self.out("configs", "set", "group:shared", "share.auto.offset.reset=earliest", "share.isolation.level=read_committed")
        for way in ((), ("--share-group", "shared")):
            out, told = self.run_cli("consume", topic, *way, "-e", "-q", "--timeout", "3", code=1)
            self.assertEqual(out, b"committed\n")
            self.assertIn(f"stopped before an open transaction in {topic}:0", told)

    def test_duration_fails_for_a_partition_without_a_leader(self):
        fake = self.start("fake", "--port", "0", "--nodes", "2", "--commands", stdin=subprocess.PIPE)
        brokers = fake.stdout.readline().decode().strip()
        self.out("topics", "create", "halved", "-p", "2", "-r", "1", brokers=brokers)
        fake.stdin.write(b"stop 2\n")
        fake.stdin.flush()
        self.assertTrue(any(b"is stopped" in line for line in fake.stderr))
        words = ("consume", "halved", "-q", "-b", brokers, "--duration")
        # A millisecond is too short to tell whether a leader would respond.
        ways = {("1ms",): 0, ("3s",): 1, ("1s", "-g", "by-hand", "-p", "0,1"): 1, ("1s", "--share-group", "shared"): 1}
        for process, code in [(self.start(*words, *way), code) for way, code in ways.items()]:
            self.assertRegex(process.communicate(timeout=PATIENCE)[1].decode(), r"could not read .*halved\D+1")
            self.assertEqual(process.returncode, code)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
