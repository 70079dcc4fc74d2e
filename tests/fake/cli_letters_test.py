# SPDX-License-Identifier: Apache-2.0
"""kafka-cli dead-letters on the embedded cluster.

Usage: cli_letters_test.py KAFKA_CLI [unittest's own arguments]
"""

import base64
import json
import os
import pty
import signal
import subprocess
import time

import cli_test
from cli_apply_test import OPEN, ApplyTest
from cli_test import PATIENCE
from schema_test_case import main

NOW = time.time_ns() // 1_000_000
HOUR = 3_600_000
KAFKA, CONNECT, STREAMS, SPRING = "__dlq.errors.", "__connect.errors.", "__streams.errors.", "kafka_dlt-"
PROGRESS = "kafka-cli-replay:dead:billing"
TRACE = [["trace", "7"]]


def named(prefix, values):
    return [[prefix + name, value if isinstance(value, dict) else str(value)] for name, value in values.items()]


def big_endian(number, size):
    return {"base64": base64.b64encode(number.to_bytes(size, "big", signed=True)).decode()}


def kafka_set(topic="orders", partition=0, offset=0, group="billing", message="no such order", **more):
    """As brokers and release 0.12.0 write it. Later releases add a timestamp."""
    return named(KAFKA, {"topic": topic, "partition": partition, "offset": offset, **more, "group": group, "delivery.count": 2, "message": message})


def connect_set(partition=0, offset=0, **more):
    return named(CONNECT, {"topic": "orders", "partition": partition, "offset": offset, **more,
                           "exception.class.name": "std::runtime_error", "exception.message": "no such order"})


def streams_set(partition=0, **more):
    return named(STREAMS, {"topic": "orders", "partition": partition, "offset": 0, **more, "exception": "std::runtime_error", "message": ""})


def spring_set(partition=0, timestamp=NOW):
    return named(SPRING, {"original-topic": "orders", "original-partition": big_endian(partition, 4), "original-offset": big_endian(2**40, 8),
                          "original-timestamp": big_endian(timestamp, 8), "original-timestamp-type": "CreateTime",
                          "original-consumer-group": "billing", "exception-fqcn": "std::runtime_error", "exception-message": "no such order"})


def letter(headers, value="bad", key="k", **more):
    return {"key": key, "value": value, "headers": headers, **more}


class LettersTest(ApplyTest):
    cluster_options = OPEN

    def setUp(self):
        self.new_cluster(*self.cluster_options)
        self.run_cli("topics", "create", "orders", "--partitions", "3")
        self.run_cli("topics", "create", "dead", "--partitions", "2", "--config", "retention.ms=-1")

    def write(self, *letters, partition=0):
        self.run_cli("produce", "dead", "--json", "-p", str(partition), stdin="\n".join(map(json.dumps, letters)).encode())

    def letters(self, command, *options, code=0):
        """The rows of the output, and the text of standard error."""
        out, told = self.run_cli("dead-letters", command, "dead", *options, code=code)
        return [line.split("\t") for line in out.decode().splitlines()], told

    def replay(self, *options, code=0):
        return self.letters("replay", "--yes", *options, code=code)[1]

    def values(self, *options):
        return sorted(self.out("consume", "orders", "-e", *options).decode().split())

    def asking(self, *arguments):
        """Starts a command, and returns at its question. The result answers yes, and returns the exit code and the further text."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        process = subprocess.Popen([cli_test.CLI, "dead-letters", *arguments], stdin=theirs, stdout=theirs, stderr=theirs, env=self.environment())
        self.addCleanup(self.put_away, process)
        os.close(theirs)
        shown = b""
        while b"[y/N]" not in shown:
            shown += os.read(ours, 4096)

        def agree():
            os.write(ours, b"y\n")
            return process.wait(PATIENCE), os.read(ours, 4096).decode()
        return agree


class LetterLists(LettersTest):
    def test_letters_of_all_styles_are_counted_by_origin_group_and_reason(self):
        self.write(letter(kafka_set(), timestamp=3000), letter(spring_set(), timestamp=1000), letter(kafka_set(message="late"), timestamp=5000))
        self.write(letter(kafka_set(topic="gone", group="audit"), timestamp=6000), letter(connect_set(), timestamp=7000),
                   letter(streams_set(), timestamp=8000), letter(TRACE, timestamp=9000), partition=1)
        listed = [tuple(json.loads(line).items()) for line in self.out("dead-letters", "list", "dead", "--json").splitlines()]
        self.assertEqual([name for name, _ in listed[0]], ["origin", "group", "letters", "first", "last", "reason"])
        self.assertEqual([tuple(value for _, value in row) for row in listed], [
            (None, None, 1, 9000, 9000, "(not a dead letter)"), ("gone", "audit", 1, 6000, 6000, "no such order"),
            ("orders", None, 1, 7000, 7000, "no such order"), ("orders", None, 1, 8000, 8000, "std::runtime_error"),
            ("orders", "billing", 2, 1000, 3000, "no such order"), ("orders", "billing", 1, 5000, 5000, "late")])
        self.assertEqual(self.letters("list")[0][4], ["orders", "billing", "2", "1970-01-01T00:00:01.000Z", "1970-01-01T00:00:03.000Z", "no such order"])

    def test_the_place_that_a_serde_names_makes_no_reason_of_its_own(self):
        self.write(*(letter(kafka_set(partition=1, offset=offset, message=f"malformed_record: orders-1 at offset {offset}: not framed"))
                     for offset in range(3)))
        self.assertEqual([(row[2], row[5]) for row in self.letters("list")[0]], [("3", "malformed_record: not framed")])

    def test_headers_that_name_no_record_are_not_a_letter(self):
        short = [[name, "1" if name.endswith("partition") else value] for name, value in spring_set()]
        self.write(*map(letter, (kafka_set(topic=""), kafka_set(topic="t" * 250), kafka_set(partition=-1), kafka_set(partition=2**31),
                                 kafka_set(offset="1x"), kafka_set(group="g" * 40_000), kafka_set()[1:], short, [])))
        self.assertEqual([(row[2], row[5]) for row in self.letters("list")[0]], [("9", "(not a dead letter)")])

    def test_a_letters_text_controls_no_terminal_and_a_long_reason_is_cut(self):
        self.write(letter(kafka_set(topic="o\x1b[2J", group="g\n", message="a\tb\x1b]0;x\x07\x9b")), letter(kafka_set(message="x" + "é" * 5000)))
        for options in ((), ("--json",)):
            self.assertNotRegex(self.out("dead-letters", "list", "dead", *options).decode(), "[\x07\x1b\x9b]")
        self.assertEqual([row[5] for row in self.letters("list")[0]], [r"a\x09b\x1b]0;x\x07\xc2\x9b", "x" + "é" * 499])
        self.assertNotIn("\x1b", self.replay("--group", "g\n", code=1))

    def test_rare_reasons_are_merged_and_a_frequent_one_that_begins_late_is_kept(self):
        self.write(*(letter(kafka_set(message="down" if number >= 3000 and number % 2 else f"order {number}")) for number in range(7000)))
        rows, told = self.letters("list")
        self.assertLessEqual(len(rows), 1001)
        self.assertEqual((sum(int(row[2]) for row in rows), rows[0][2], rows[0][5], rows[-1][5]), (7000, "2000", "down", "(other reasons)"))
        self.assertIn("more than 1000 reasons", told)

    def test_the_number_of_origins_in_the_list_is_bounded(self):
        self.write(*(letter(kafka_set(topic=f"t{number}")) for number in range(3000)))
        rows = self.letters("list")[0]
        self.assertEqual((len({row[0] for row in rows}), sum(int(row[2]) for row in rows)), (1001, 3000))

    def test_letters_of_open_and_aborted_transactions_do_not_count(self):
        self.write(letter(kafka_set()))
        writer = self.start("produce", "dead", "--json", "-p", "0", "--transactional-id", "open", stdin=subprocess.PIPE)
        writer.stdin.write(json.dumps(letter(kafka_set(), "aborted")).encode() + b"\n")
        writer.stdin.flush()
        self.out("consume", "dead", "-n", "2", "-X", "isolation.level=read_uncommitted")
        self.assertIn("an open transaction hides the latest letters in dead:0", self.letters("list")[1])
        writer.send_signal(signal.SIGINT)
        writer.wait(PATIENCE)
        self.replay("-X", "isolation.level=read_uncommitted")
        self.assertEqual(self.values(), ["bad"])


class Replays(LettersTest):
    def test_each_style_returns_to_its_partition_with_its_own_headers_and_timestamp(self):
        old, written = NOW - 2 * HOUR, NOW - HOUR
        cases = {  # the headers of the letter, the own ones among them, and the timestamp if the letter has it
            "kafka": (TRACE + kafka_set(partition=1, timestamp=old), TRACE, old),
            "spring": (TRACE + spring_set(1, old), TRACE, old),
            "connect": (TRACE + connect_set(1, timestamp=old), TRACE, old),
            "streams": (TRACE + streams_set(1, timestamp=old), TRACE, old),
            "kafka-0.12.0": (TRACE + kafka_set(partition=1), TRACE, None),
            "connect-0.12.0": (TRACE + connect_set(1), TRACE, None),
            "streams-0.12.0": (TRACE + streams_set(1), TRACE, None),
            "java-connect": (TRACE + connect_set(1, **{"connector.name": "sink", "task.id": 0}), TRACE, written),
            "java-streams": (streams_set(1, stacktrace="at Main"), [], written),
            "two-sets": (kafka_set("gone", timestamp=old, group="audit") + TRACE + kafka_set(partition=1), TRACE, None),
            "two-styles": (kafka_set("gone") + connect_set(1) + [["null", None]], kafka_set("gone") + [["null", None]], None)}
        self.write(*(letter(headers, name, timestamp=written) for name, (headers, _, _) in cases.items()))
        self.assertNotIn("does not copy", self.replay("--group", "billing"))
        self.assertIn("Kafka Streams does not copy a record's headers", self.replay("--group", ""))
        found = [(each["value"], each["partition"], each["key"], each["headers"], each["timestamp"] if each["timestamp"] < NOW else None)
                 for each in self.records("orders")]
        self.assertCountEqual(found, [(name, 1, "k", own, timestamp) for name, (_, own, timestamp) in cases.items()])

    def test_a_time_that_the_dead_letter_topic_has_set_is_not_the_records(self):
        self.run_cli("configs", "set", "dead", "message.timestamp.type=LogAppendTime")
        self.write(letter(streams_set(stacktrace="at Main")))
        self.replay()
        self.assertGreater(self.records("orders")[0]["timestamp"], self.records("dead")[0]["timestamp"])

    def test_the_plan_names_the_other_groups_and_nothing_is_sent_without_a_yes(self):
        for group, topic in (("billing", "orders"), ("audit", "orders"), ("alerts", "dead")):
            self.run_cli("groups", "reset-offsets", group, "-t", topic, "--to-latest", "--yes")
        self.run_cli("groups", "reset-offsets", "workers", "--share", "-t", "orders", "--to-latest", "--yes")
        self.write(letter(kafka_set(partition=2)), letter(kafka_set()), letter(kafka_set(partition=2)))
        for options, code in ((("--dry-run", "--yes"), 0), ((), 2)):
            rows, told = self.letters("replay", *options, code=code)
            self.assertEqual(rows, [["orders", "0", "1"], ["orders", "2", "2"]])
            self.assertIn("also get the records again: audit, workers\n", told)
            self.assertIn("follow newer records of their keys", told)
        self.assertEqual(self.values(), [])
        self.assertNotIn(b"replay", self.out("groups", "list"))

    def test_each_group_has_its_own_progress_and_a_second_run_sends_only_the_rest(self):
        self.write(letter(kafka_set(), "b1"))
        self.replay()
        self.write(letter(kafka_set(group="audit"), "a1"), letter(kafka_set(), "b2"), letter(connect_set(), "c1"))
        self.assertIn("--group, such as '' for those that name none, audit, billing", self.replay(code=2))
        self.assertIn("leaving out 1 letter without a group", self.replay("--group", "billing", "--dry-run"))
        for group, sent in (("billing", "b1 b2"), ("billing", "b1 b2"), ("audit", "a1 b1 b2"), ("misprint", "a1 b1 b2"), ("", "a1 b1 b2 c1")):
            self.replay("--group", group)
            self.assertEqual(self.values(), sent.split())
        self.assertEqual([line.split()[0] for line in self.out("groups", "list").decode().splitlines()],
                         ["kafka-cli-replay:dead:", "kafka-cli-replay:dead:audit", PROGRESS])

    def test_an_operator_can_set_the_progress(self):
        self.write(letter(kafka_set(), "1"), letter(kafka_set(), "2"))
        self.run_cli("groups", "reset-offsets", PROGRESS, "-t", "dead:0", "--to-offset", "1", "--yes")
        self.replay()
        self.assertEqual(self.values(), ["2"])

    def test_a_recreated_dead_letter_topic_is_replayed_from_its_start(self):
        self.write(letter(kafka_set(), "1"))
        self.replay()
        self.write(letter(kafka_set(), "2"))
        agree = self.asking("replay", "dead")
        self.run_cli("topics", "delete", "dead", "--yes")
        self.run_cli("topics", "create", "dead", "--partitions", "2")
        self.write(letter(kafka_set(), "3"), letter(kafka_set(), "4"))
        self.assertEqual(agree()[0], 1)
        self.replay()
        self.assertEqual(self.values(), ["1", "3", "4"])

    def test_a_run_ends_at_the_letters_of_its_start_and_leaves_out_what_another_has_sent(self):
        self.write(letter(kafka_set(), "1"))
        first, second = self.asking("replay", "dead"), self.asking("replay", "dead")
        self.write(letter(kafka_set(), "2"))
        self.assertEqual((first()[0], self.values()), (0, ["1"]))
        self.replay()
        self.assertEqual(second()[0], 0)
        self.replay()
        self.assertEqual(self.values(), ["1", "2"])

    def test_letters_that_the_plan_has_not_checked_are_not_sent(self):
        self.write(letter(kafka_set(), "1"))
        self.replay()
        self.write(letter(kafka_set(), "2"))
        agree = self.asking("replay", "dead")
        self.run_cli("groups", "delete", PROGRESS, "--yes")
        self.assertEqual((agree()[0], self.values()), (1, ["1"]))

    def test_an_unusable_record_is_an_error_before_anything_is_sent_unless_it_is_skipped(self):
        self.run_cli("topics", "create", "table", "--config", "cleanup.policy=compact,delete")
        cases = ((letter(TRACE), "is not a dead letter"), (letter(kafka_set("gone")), "gone-0, but that topic no longer exists"),
                 (letter(kafka_set("no name")), "no longer exists"), (letter(kafka_set(partition=3)), "now has only 3 partitions"),
                 (letter(kafka_set("table")), "compacted topic table.*dead-letters rewind"),
                 (letter(kafka_set(), None, None), "lacks the key and value"))
        for number, (unusable, why) in enumerate(cases):
            self.write(letter(kafka_set(), "good"), unusable)
            self.assertRegex(self.replay(code=1), f"dead-0 offset {2 * number + 1} .*{why}.*--skip-unusable")
            self.assertEqual(len(self.values()), number)
            self.assertIn("skipping 1 record", self.replay("--skip-unusable", "-q"))
        self.assertEqual(self.values(), ["good"] * len(cases))
        self.assertEqual((self.records("table"), self.out("topics", "list").split()), ([], [b"dead", b"orders", b"table"]))

    def test_a_tombstone_is_sent_but_not_a_letter_without_its_record(self):
        self.write(letter(kafka_set(), None), letter(kafka_set(timestamp=NOW), None, None), letter(TRACE + kafka_set(), None, None),
                   letter(streams_set(), None, None), letter(streams_set(1, stacktrace="at Main"), None, None))
        self.replay("--group", "billing")
        self.assertIn("offset 4 lacks the key and value", self.replay("--group", "", "--skip-unusable"))
        self.assertEqual([(each["partition"], each["key"], each["value"]) for each in self.records("orders")], [(0, "k", None)] + [(0, None, None)] * 3)

    def test_a_timestamp_that_retention_would_delete_is_refused_as_by_produce(self):
        self.run_cli("configs", "set", "orders", f"retention.ms={HOUR}")
        self.run_cli("produce", "orders", "-p", "0", "-v", "recent")
        old = NOW - 2 * HOUR
        self.write(letter(kafka_set(timestamp=old), "kept"))
        self.replay()
        self.write(letter(kafka_set(partition=1, timestamp=old), "lost"))
        self.assertRegex(self.replay(code=1), "partition 1 has no recent record.*--current-time.*configs set orders retention.ms=")
        self.replay("--current-time")
        self.assertEqual({each["value"]: each["timestamp"] == old for each in self.records("orders")}, {"recent": False, "kept": True, "lost": False})

    def test_a_timestamp_before_1970_needs_the_codec_of_the_origin(self):
        self.run_cli("configs", "set", "orders", "retention.ms=-1", "compression.type=uncompressed")
        self.write(letter(kafka_set(timestamp=-5)))
        self.assertIn("pass -X compression.type=none", self.replay("-X", "compression.type=gzip", code=1))
        self.replay()
        self.assertEqual(self.records("orders")[0]["timestamp"], -5)

    def test_a_missing_permission_is_named_and_skips_no_letter(self):
        self.write(letter(kafka_set()))
        for operation, resource, why in (("describe", "orders", "the origin of a letter"), ("describe-configs", "orders", "DescribeConfigs.*--force"),
                                         ("write", "orders", "TOPIC_AUTHORIZATION_FAILED"), ("read", f"group:{PROGRESS}", f"replay needs .* {PROGRESS}"),
                                         ("write", f"transactional-id:{PROGRESS}", f"replay needs .* {PROGRESS}")):
            self.run_cli("acls", "add", "ANONYMOUS", "all", resource)
            self.run_cli("acls", "add", "ANONYMOUS", operation, resource, "--deny")
            self.assertRegex(self.replay("--skip-unusable", code=1), why)
            self.run_cli("acls", "delete", "--principal", "ANONYMOUS", "--yes")
        self.assertEqual(self.values(), [])
        self.run_cli("acls", "add", "ANONYMOUS", "read,write", "orders")
        self.assertIn("not known whether topic orders is compacted", self.replay("--force"))
        self.assertEqual(self.values(), ["bad"])


class InterruptedReplays(LettersTest):
    cluster_options = ("--service-time", "EndTxn=300ms")
    count = 80_000

    def setUp(self):
        super().setUp()
        headers = [word for name, value in kafka_set() for word in ("-H", f"{name}={value}")]
        self.sent = sorted(map(str, range(self.count)))
        self.run_cli("produce", "dead", *headers, stdin="\n".join(self.sent).encode())

    def start_sending(self):
        """Returns a replay that has written a record."""
        end = json.loads(self.out("topics", "describe", "orders", "--json"))["partitions"][0]["newest"]
        process = self.start("dead-letters", "replay", "dead", "--group", "billing", "--yes")
        self.out("consume", "orders", "-p", "0", "-o", str(end), "-n", "1", "-X", "isolation.level=read_uncommitted")
        return process

    def test_each_letter_is_sent_once_although_runs_are_killed(self):
        for _ in range(3):
            process = self.start_sending()
            process.kill()
            self.assertEqual(process.wait(PATIENCE), -signal.SIGKILL)
        self.replay()
        self.assertTrue(self.values() == self.sent)

    def test_a_second_run_fences_the_first(self):
        first = self.start_sending()
        first.send_signal(signal.SIGSTOP)
        self.replay()
        first.send_signal(signal.SIGCONT)
        self.assertIn(b"another replay has taken over", first.communicate(timeout=PATIENCE)[1])
        self.assertEqual(first.returncode, 1)
        self.assertTrue(self.values() == self.sent)

    def test_a_signal_leaves_no_open_transaction(self):
        process = self.start_sending()
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(PATIENCE), 130)
        self.assertRegex(self.out("transactions", "describe", PROGRESS), b"(Prepare|Complete)(Abort|Commit)")


class Rewinds(LettersTest):
    def setUp(self):
        super().setUp()
        for partition in "012":
            self.run_cli("produce", "orders", "-p", partition, stdin=b"x\n" * 10)
        self.move("orders", 8)

    def move(self, partitions, offset, *options, group="billing"):
        self.run_cli("groups", "reset-offsets", group, "-t", partitions, "--to-offset", str(offset), "--yes", *options)

    def offsets(self, group="billing"):
        shown = self.out("groups", "reset-offsets", group, "--all-topics", "--to-current", "--json")
        return [json.loads(line)["before"] for line in shown.splitlines()]

    def rewind(self, *options, group="billing", code=0):
        return self.letters("rewind", "--group", group, "--yes", *options, code=code)[1]

    def test_a_group_moves_back_to_its_earliest_letters_and_never_forward(self):
        self.write(letter(kafka_set(offset=5)), letter(kafka_set(offset=1, group="audit")), letter(kafka_set(partition=1, offset=9)))
        self.write(letter(kafka_set(offset=3), None, None), letter(kafka_set(offset=4)), letter(connect_set(2, 6)), partition=1)
        for options, code in ((("--dry-run", "--yes"), 0), ((), 2)):
            self.assertEqual(self.letters("rewind", "--group", "billing", *options, code=code)[0],
                             [["billing", "orders", partition, "8", after] for partition, after in ("03", "18", "26")])
        self.assertEqual(self.offsets(), [8, 8, 8])
        self.rewind()
        self.assertEqual(self.offsets(), [3, 8, 6])

    def test_a_group_that_was_moved_further_back_during_the_question_stays_there(self):
        self.write(letter(kafka_set(offset=5)))
        agree = self.asking("rewind", "dead", "--group", "billing")
        self.move("orders:0", 2)
        self.assertEqual((agree()[0], self.offsets()), (0, [2, 8, 8]))

    def test_an_offset_that_is_not_in_the_log_is_an_error_and_since_leaves_it_out(self):
        self.run_cli("records", "delete", "orders:0", "--before", "4", "--yes")
        self.write(letter(kafka_set(offset=3), timestamp=NOW - 2 * HOUR), letter(TRACE, timestamp=NOW - 2 * HOUR), letter(kafka_set(offset=4)))
        self.assertRegex(self.rewind(code=1), "orders-0 offset 3, which is no longer in the log; --since")
        self.assertEqual(self.offsets(), [8, 8, 8])
        self.rewind("--since", "-1h")
        self.assertEqual(self.offsets(), [4, 8, 8])
        self.write(letter(kafka_set(partition=1, offset=10)), letter(kafka_set("gone")), letter(kafka_set(partition=2)))
        self.assertIn("orders-1 offset 10, which is no longer in the log", self.rewind("--since", "-1h", code=1))
        self.assertIn("skipping 4 records", self.rewind("--skip-unusable"))
        self.assertEqual(self.offsets(), [4, 8, 0])

    def test_a_partition_without_an_offset_gets_none(self):
        self.move("orders:1", 8, group="audit")
        self.write(letter(connect_set(0, 5)), letter(connect_set(1, 5)))
        self.assertIn("leaving out the letters from orders:0", self.rewind(group="audit"))
        self.assertEqual(self.offsets("audit"), [5])
        self.assertIn("group misprint has no offsets", self.rewind(group="misprint", code=1))

    def test_a_share_group_is_rewound_too(self):
        self.move("orders", 8, "--share", group="workers")
        self.write(letter(kafka_set(offset=2, group="workers"), None, None))
        self.rewind(group="workers")
        self.assertEqual(self.offsets("workers"), [2, 8, 8])

    def test_a_group_with_members_is_refused(self):
        self.write(letter(kafka_set()))
        self.start("consume", "orders", "--group", "billing").stdout.readline()
        self.assertIn("has active members", self.rewind(code=1))


if __name__ == "__main__":
    main()
