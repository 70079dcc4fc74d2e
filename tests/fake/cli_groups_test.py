# SPDX-License-Identifier: Apache-2.0
"""`kafka-cli groups` and `kafka-cli offsets`, on the fake cluster.

Usage: cli_groups_test.py KAFKA_CLI [unittest's own arguments]
"""

import concurrent.futures
import json
import os
import select
import signal
import sys
import tempfile
import time
import unittest

import cli_test
from cli_test import PATIENCE, CliTest, without_slow_notice


class GroupsTest(CliTest):
    def rows(self, *arguments, **more):
        return [line.split("\t") for line in self.out(*arguments, **more).decode().splitlines()]

    def objects(self, *arguments, **more):
        return [json.loads(line) for line in self.out(*arguments, **more).splitlines()]

    def filled(self, count=10, partitions=2):
        """A topic with so many records in each partition, a second apart from time 1000000 on."""
        name = self.topic(partitions)
        for partition in range(partitions):
            lines = b"".join(b'{"value":"%d","timestamp":%d}\n' % (number, 1000000 + 1000 * number)
                             for number in range(count))
            self.run_cli("produce", name, "--json", "-p", str(partition), stdin=lines)
        return name

    def reset(self, group, *arguments, **more):
        return self.rows("groups", "reset-offsets", group, *arguments, **more)

    def lag(self, group):
        """By partition: stored offset, end, lag."""
        return [row[3:6] for row in self.rows("groups", "lag", group)]

    def member(self, topic, group, *arguments):
        """A member that has its partitions."""
        process = self.start("consume", topic, "-g", group, *arguments)
        end, told = time.monotonic() + PATIENCE, []
        while time.monotonic() < end:
            if group in [row[0] for row in self.rows("groups", "list")]:
                told = self.objects("groups", "members", group, "--json")
            if told and told[0]["assignment"]:
                return process
            time.sleep(0.1)
        self.fail(f"no member of {group} has anything: {told}")


class Groups(GroupsTest):
    def test_a_group_is_listed_described_and_deleted(self):
        topic = self.filled()
        self.reset("billing", "-t", topic, "--to-latest", "--yes")
        self.assertIn("billing", [row[0] for row in self.rows("groups", "list")])
        self.assertIn("billing", [row[0] for row in self.rows("groups", "list", "--state", "empty", "--type", "Classic")])
        self.assertNotIn("billing", [row[0] for row in self.rows("groups", "list", "--state", "Stable")])
        self.assertNotIn("billing", [row[0] for row in self.rows("groups", "list", "--type", "consumer")])
        listed = [each for each in self.objects("groups", "list", "--json") if each["group"] == "billing"]
        self.assertEqual((listed[0]["type"], listed[0]["state"]), ("classic", "Empty"))
        described = self.rows("groups", "describe", "billing")
        self.assertEqual(described[0][:4] + described[0][5:], ["billing", "classic", "Empty", "-", "0"])
        self.assertEqual(described[0][4], str(listed[0]["coordinator"]))
        out, told = self.run_cli("groups", "delete", "billing", code=2)
        self.assertIn("--yes", told)
        out, told = self.run_cli("groups", "delete", "billing", "never", "--yes", code=1)
        self.assertEqual(out, b"")
        self.assertIn("deleted group billing", told)
        self.assertIn("GROUP_ID_NOT_FOUND", told)
        self.assertNotIn("billing", [row[0] for row in self.rows("groups", "list")])

    def test_a_property_wins_over_where_a_group_begins(self):
        name = self.topic()
        self.out("produce", name, "-v", "x")
        told = self.run_cli("consume", name, "-g", f"{name}-none", "-n", "1", "-X", "auto.offset.reset=none", code=1)[1]
        self.assertIn("no_such_offset", told)
        self.assertEqual(self.out("consume", name, "-g", name, "-n", "1", "-f", "%s"), b"x")

    def test_a_member_that_ends_because_of_an_error_or_a_closed_pipe_leaves_its_group(self):
        topic, lines = self.long_lines(4000)
        self.run_cli("consume", topic, "-g", "failing", "-X", "auto.offset.reset=none", code=1)
        self.assertEqual(self.rows("groups", "members", "failing"), [])
        process = self.start("consume", topic, "-g", "heading")
        self.assertEqual(process.stdout.readline().rstrip(b"\n"), lines[0])
        process.stdout.close()
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertEqual(self.rows("groups", "members", "heading"), [])

    def test_a_group_that_is_not_there_is_told_beside_the_others(self):
        self.reset("here", "-t", self.topic(), "--to-latest", "--yes")
        out, told = self.run_cli("groups", "describe", "absent", "here", code=1)
        self.assertEqual(out.split(b"\t")[0], b"here")
        self.assertIn("absent", told)
        self.assertIn("GROUP_ID_NOT_FOUND", told)

    def test_members_are_shown_with_what_they_read_and_keep_their_group_from_changes(self):
        topic = self.filled()
        process = self.member(topic, "busy", "-X", "group.instance.id=one", "-X", "client.id=reader")
        member = self.rows("groups", "members", "busy")[0]
        self.assertEqual(member[0], "busy")
        self.assertEqual(member[2:4], ["one", "reader"])
        self.assertEqual(member[5], f"{topic}:0,1")
        told = self.objects("groups", "members", "busy", "--json")[0]
        self.assertEqual(told["member_id"], member[1])
        self.assertEqual(told["assignment"], [{"topic": topic, "partition": each} for each in (0, 1)])
        self.assertEqual(self.rows("groups", "describe", "busy")[0][2:4], ["Stable", "range"])
        for row in self.rows("groups", "lag", "busy"):
            self.assertEqual(row[6], member[1])
            self.assertEqual(row[8], "reader")
        _, told = self.run_cli("groups", "reset-offsets", "busy", "-t", topic, "--to-earliest", code=1)
        self.assertIn("has active members", told)
        _, told = self.run_cli("groups", "delete", "busy", "--yes", code=1)
        self.assertIn("NON_EMPTY_GROUP", told)
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(PATIENCE), 130)

    def test_lag_is_what_lies_behind_the_stored_offset(self):
        topic = self.filled()
        self.reset("late", "-t", f"{topic}:0", "--to-offset", "4", "--yes")
        self.reset("late", "-t", f"{topic}:1", "--to-offset", "10", "--yes")
        self.assertEqual(self.rows("groups", "lag", "late"),
                         [["late", topic, "0", "4", "10", "6", "-", "-", "-"], ["late", topic, "1", "10", "10", "0", "-", "-", "-"]])
        self.assertEqual(self.rows("groups", "lag", "late", "-s"), [["late", "6"]])
        self.assertEqual([row[2] for row in self.rows("groups", "lag", "late", "--lag", ">0")], ["0"])
        self.assertEqual(self.rows("groups", "lag", "late", "-s", "--lag", ">6"), [])
        self.assertIn(["late", "6"], self.rows("groups", "lag", "-s"))
        told = self.objects("groups", "lag", "late", "--json")
        self.assertEqual(told[0]["lag"], 6)
        self.assertEqual(told[0]["partitions"][0],
                         {"topic": topic, "partition": 0, "committed": 4, "end": 10, "lag": 6})
        self.assertEqual(self.objects("groups", "lag", "late", "-s", "--json"), [{"group": "late", "lag": 6}])

    def test_lag_shows_partitions_that_nobody_has_read(self):
        topic = self.filled(partitions=1)
        self.run_cli("consume", topic, "-g", "unaware", "-e")
        self.run_cli("topics", "add-partitions", topic, "3")
        self.assertEqual(self.lag("unaware"), [["10", "10", "0"], ["-", "0", "0"], ["-", "0", "0"]])
        self.assertEqual(self.rows("groups", "lag", "unaware", "-s"), [["unaware", "0"]])
        self.run_cli("produce", topic, "-p", "2", stdin=b"a\nb\n")
        self.assertEqual(self.lag("unaware")[2], ["-", "2", "-"])
        self.assertEqual(self.rows("groups", "lag", "unaware", "-s"), [["unaware", "-"]])
        self.assertEqual(self.rows("groups", "lag", "unaware", "--by-topic"), [["unaware", topic, "-"]])
        self.assertEqual([row[2] for row in self.rows("groups", "lag", "unaware", "--lag", ">0")], ["2"])
        self.assertEqual(self.rows("groups", "lag", "unaware", "-s", "--lag", ">0"), [["unaware", "-"]])
        self.assertEqual(self.rows("groups", "lag", "unaware", "-s", "--lag", "=0"), [])
        shown = self.objects("groups", "lag", "unaware", "--json")[0]
        self.assertIsNone(shown["lag"])
        self.assertEqual(shown["partitions"][2], {"topic": topic, "partition": 2, "committed": None, "end": 2, "lag": None, "unread": 2})

    def test_lag_does_not_count_deleted_records(self):
        topic = self.filled(partitions=1)
        groups = {"overtaken": (), "overtaken-share": ("--share",)}
        for group, kind in groups.items():
            self.reset(group, *kind, "-t", topic, "--to-offset", "2", "--yes")
        self.run_cli("records", "delete", topic, "--before", "2", "--yes")
        self.assertEqual(self.run_cli("groups", "lag", "overtaken", "-s"), (b"overtaken\t8\n", ""))
        for start in (7, 10):
            self.run_cli("records", "delete", topic, "--before", str(start), "--yes")
            for group in groups:
                out, notices = self.run_cli("groups", "lag", group, "-s")
                self.assertEqual(out.decode(), f"{group}\t{10 - start}\n")
            self.assertEqual(self.lag("overtaken"), [["2", "10", str(10 - start)]])
            out, notices = self.run_cli("groups", "lag", "overtaken", "--json", "--time")
            self.assertIn(f"before the start of the log in {topic}-0", notices)
            (shown,) = json.loads(out)["partitions"]
            self.assertEqual((shown["deleted"], shown["lag_seconds"] > 0), (start - 2, start < 10))
        self.assertEqual(self.rows("groups", "lag", "overtaken", "--lag", ">0"), [])

    def test_the_total_of_a_group_that_reads_one_partition_is_its_known_lag(self):
        topic = self.filled()
        self.reset("north", "-t", f"{topic}:0", "--to-offset", "4", "--yes")
        lag = ("groups", "lag", "north")
        out, notices = self.run_cli(*lag, "-s")
        self.assertEqual(out, b"north\t6\n")
        self.assertIn("group north: 10 unread", notices)
        self.assertEqual(self.rows(*lag, "--by-topic"), [["north", topic, "6"]])
        for form in ((), ("-s",), ("--by-topic",)):
            (total,) = self.objects(*lag, *form, "--json", "--time")
            self.assertEqual((total["lag"], total["unread"]), (6, 10))
            self.assertGreater(total["lag_seconds"], 0)
        for condition, count in (("=6", 1), (">15", 1), (">16", 0), ("<6", 0)):
            self.assertEqual(self.rows(*lag, "-s", "--lag", condition), [["north", "6"]] * count)

    def test_a_total_of_0_is_unknown_only_if_the_group_subscribes_to_the_unread_partition(self):
        topic = self.topic(2)
        self.run_cli("produce", topic, "-p", "0", stdin=b"a\n")
        ways = {"chosen": ("-p", "0"), "left-classic": (), "left-consumer": ("-X", "group.protocol=consumer")}
        for group, way in ways.items():
            self.run_cli("consume", topic, "-g", group, "-e", *way)
        for group in ("left-classic", "left-consumer"):
            self.run_cli("groups", "delete-offsets", group, "-t", f"{topic}:1", "--yes")
        self.run_cli("produce", topic, "-p", "1", stdin=b"b\nc\n")
        for group in ways:
            total = "0" if group == "chosen" else "-"
            with self.subTest(group):
                out, notices = self.run_cli("groups", "lag", group, "-s")
                self.assertEqual(out.decode(), f"{group}\t{total}\n")
                self.assertIn("2 unread", notices)
                self.assertEqual(self.rows("groups", "lag", group, "--by-topic"), [[group, topic, total]])
                self.assertEqual(self.rows("groups", "lag", group, "-s", "--lag", ">0"), [[group, total]])
                (shown,) = self.objects("groups", "lag", group, "--json")
                self.assertEqual((shown["lag"], shown["unread"]), (0 if group == "chosen" else None, 2))

    def test_lag_shows_a_subscribed_topic_that_no_member_has_found_yet(self):
        topic = self.topic()
        member = self.member(topic, "waiting", "-t", "arrives-later")
        member.send_signal(signal.SIGSTOP)
        self.run_cli("topics", "create", "arrives-later", "--partitions", "1")
        self.run_cli("produce", "arrives-later", stdin=b"a\n")
        self.assertEqual([row[1:6] for row in self.rows("groups", "lag", "waiting", "-t", "arrives-later")], [["arrives-later", "0", "-", "1", "-"]])
        self.assertEqual(self.rows("groups", "lag", "waiting", "-s"), [["waiting", "-"]])

    def test_lag_of_a_share_group_shows_partitions_that_nobody_has_read(self):
        topic = self.filled()
        self.reset("sharing", "--share", "-t", f"{topic}:0", "--to-latest", "--yes")
        self.assertEqual(self.lag("sharing"), [["10", "10", "0"], ["-", "10", "-"]])
        self.assertEqual(self.rows("groups", "lag", "sharing", "-s"), [["sharing", "-"]])

    def long_lines(self, count):
        topic = self.topic()
        lines = [b"%06d " % number + b"x" * 92 for number in range(count)]
        self.run_cli("produce", topic, "-p", "0", stdin=b"\n".join(lines) + b"\n")
        return topic, lines

    def test_a_member_whose_lines_are_taken_slowly_keeps_its_partitions(self):
        topic, lines = self.long_lines(4000)
        process = self.start("consume", topic, "-g", "slow", "-n", "4000", "-X", "max.poll.interval.ms=3000")
        got, stored_on_the_way = b"", None
        while len(got) < 4000 * 100:
            piece = os.read(process.stdout.fileno(), 8192)
            self.assertTrue(piece)
            got += piece
            time.sleep(0.24)
            if stored_on_the_way is None and len(got) > 200000:
                stored_on_the_way = int(self.lag("slow")[0][0])
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertEqual(without_slow_notice(process.stderr.read()), "")
        self.assertEqual(got.splitlines(), lines)
        self.assertGreater(stored_on_the_way, 1000)
        self.assertLess(stored_on_the_way, 4000)
        self.assertEqual(self.lag("slow"), [["4000", "4000", "0"]])

    def test_a_member_whose_lines_nobody_takes_loses_its_partitions_says_so_and_goes_on(self):
        topic, lines = self.long_lines(2000)
        process = self.start("consume", topic, "-g", "stuck", "-X", "max.poll.interval.ms=700")
        got = os.read(process.stdout.fileno(), 4096)
        end = time.monotonic() + PATIENCE
        while self.rows("groups", "describe", "stuck")[0][2] != "Empty":
            self.assertLess(time.monotonic(), end)
            time.sleep(0.1)
        while set(got.splitlines()) < set(lines) or self.lag("stuck") != [["2000", "2000", "0"]]:
            self.assertLess(time.monotonic(), end)
            if select.select([process.stdout], [], [], 0.1)[0]:
                got += os.read(process.stdout.fileno(), 65536)
        process.send_signal(signal.SIGINT)
        rest, told = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 130)
        self.assertEqual(set((got + rest).splitlines()), set(lines))
        self.assertIn("commit failed, will retry", told.decode())
        self.assertIn(f"lost 1 partition(s), including {topic}-0;", told.decode())
        self.assertIn("max.poll.interval.ms", told.decode())

    def test_a_consumer_has_no_lag_when_it_has_printed_everything(self):
        topic = self.filled(partitions=1)
        self.out("consume", topic, "-g", "reader", "-n", "10")
        self.assertEqual(self.lag("reader"), [["10", "10", "0"]])

    def test_a_member_reads_up_to_the_ends_stores_that_and_leaves(self):
        topic = self.filled()
        drain = ("consume", topic, "-g", "drained", "-e")
        self.assertEqual(len(self.out(*drain).splitlines()), 20)
        self.assertEqual(self.lag("drained"), [["10", "10", "0"]] * 2)
        self.assertEqual(self.rows("groups", "members", "drained"), [])
        self.assertEqual(self.out(*drain), b"")
        self.out("produce", topic, "-p", "1", "-v", "new")
        self.assertEqual(self.out(*drain), b"new\n")

    def test_a_member_ends_where_there_is_no_record(self):
        empty = self.topic(partitions=2)
        self.assertEqual(self.out("consume", empty, "-g", "idle", "-e"), b"")
        self.assertEqual(self.out("consume", "--pattern", empty, "-g", "idle", "-e", "-o", "newest"), b"")
        # Behind each record is the marker of its transaction.
        self.run_cli("produce", empty, "-p", "1", "--transactional-id", "x", stdin=b"1\n")
        self.assertEqual(self.out("consume", empty, "-g", "idle", "-e"), b"1\n")
        self.assertEqual(self.lag("idle"), [["0", "0", "0"], ["2", "2", "0"]])
        _, told = self.run_cli("consume", "absent", "-g", "idle", "-e", code=1)
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", told)

    def test_a_member_ends_where_others_have_all_partitions(self):
        topic = self.filled(partitions=1)
        for number, more in enumerate(((), ("-X", "partition.assignment.strategy=cooperative-sticky"),
                                       ("-X", "group.protocol=consumer"))):
            first = self.member(topic, f"full-{number}", "-X", "group.instance.id=a", *more)
            second = self.out("consume", topic, "-g", f"full-{number}", "-e", "-X", "group.instance.id=b", *more)
            first.send_signal(signal.SIGINT)
            self.assertEqual(len((first.communicate(timeout=PATIENCE)[0] + second).splitlines()), 10, more)

    def test_a_member_leaves_what_came_later_to_the_next_one(self):
        topic, lines = self.long_lines(4000)
        process = self.start("consume", topic, "-g", "later", "-e")
        first = process.stdout.readline()
        self.run_cli("produce", topic, "-p", "0", stdin=b"late 1\nlate 2\n")
        self.assertEqual((first + process.stdout.read()).splitlines(), lines)
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertEqual(self.lag("later"), [["4000", "4002", "2"]])
        self.assertEqual(self.out("consume", topic, "-g", "later", "-e"), b"late 1\nlate 2\n")

    def test_a_member_that_reads_to_the_end_fails_if_the_topic_is_deleted(self):
        topic, _ = self.long_lines(4000)
        process = self.start("consume", topic, "-g", "orphaned", "-e")
        process.stdout.readline()
        self.run_cli("topics", "delete", topic, "--yes")
        _, told = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 1)
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", told.decode())

    def test_members_that_come_while_others_read_end_with_them(self):
        topic = self.topic(partitions=4)
        lines = {b"%06d " % number + b"x" * 92 for number in range(8000)}
        self.run_cli("produce", topic, stdin=b"\n".join(lines) + b"\n")
        for more in ((), ("-X", "partition.assignment.strategy=cooperative-sticky"), ("-X", "group.protocol=consumer")):
            with self.subTest(more):
                group = "shared-" + "-".join(more)
                first = self.start("consume", topic, "-g", group, "-e", *more)
                got = first.stdout.readline()
                second = self.start("consume", topic, "-g", group, "-e", *more)
                with concurrent.futures.ThreadPoolExecutor() as pool:
                    # communicate() would lose what readline() has read beyond the line.
                    got += b"".join(pool.map(lambda process: process.stdout.read(), (first, second)))
                self.assertEqual((first.wait(PATIENCE), second.wait(PATIENCE)), (0, 0))
                self.assertEqual(set(got.splitlines()), lines)
                self.assertEqual(self.rows("groups", "lag", group, "-s"), [[group, "0"]])


class Resets(GroupsTest):
    def test_a_group_forgets_a_topic_that_it_no_longer_reads(self):
        old, kept = self.filled(partitions=2), "kept"
        self.run_cli("topics", "create", kept, "--partitions", "1")
        self.reset("forgetful", "-t", old, "-t", kept, "--to-earliest", "--yes")
        words = ("groups", "delete-offsets", "forgetful")
        _, told = self.run_cli(*words, "-t", old, code=2)
        self.assertIn(f"{old}:0,1 would be deleted: pass --yes", told)
        self.run_cli(*words, "-t", f"{old}:1", "--yes")
        self.assertEqual([row[1:4] for row in self.rows("groups", "lag", "forgetful")], [[kept, "0", "0"], [old, "0", "0"], [old, "1", "-"]])
        self.run_cli(*words, "-t", old, "--yes")
        self.assertEqual([row[1] for row in self.rows("groups", "lag", "forgetful")], [kept])
        _, told = self.run_cli(*words, "-t", old, "--yes")
        self.assertIn("has no committed offsets for these partitions", told)
        self.run_cli(*words, "--yes", code=2)

    def test_nothing_is_stored_without_a_yes(self):
        topic = self.filled()
        out, told = self.run_cli("groups", "reset-offsets", "cautious", "-t", topic, "--to-earliest")
        self.assertEqual(out.decode().splitlines(), [f"cautious\t{topic}\t{each}\t-\t0" for each in (0, 1)])
        self.assertIn("--yes", told)
        self.assertNotIn("cautious", [row[0] for row in self.rows("groups", "list")])

    def test_each_way_to_say_where_to(self):
        topic = self.filled()

        def after(*where):
            return [(row[3], row[4]) for row in self.reset("mover", "-t", f"{topic}:0", *where, "--yes")]

        self.assertEqual(after("--to-latest"), [("-", "10")])
        self.assertEqual(after("--to-earliest"), [("10", "0")])
        self.assertEqual(after("--to-offset", "6"), [("0", "6")])
        self.assertEqual(after("--shift-by", "-2"), [("6", "4")])
        self.assertEqual(after("--shift-by", "1"), [("4", "5")])
        self.assertEqual(after("--to-current"), [("5", "5")])
        self.assertEqual(after("--to-datetime", "1970-01-01T00:16:43Z"), [("5", "3")])
        self.assertEqual(after("--to-datetime", "1002500"), [("3", "3")])
        self.assertEqual(after("--to-datetime", "2030-01-01"), [("3", "10")])
        self.assertEqual(after("--by-duration", "P30000D"), [("10", "0")])
        self.assertEqual(after("--by-duration", "1h"), [("0", "10")])
        self.assertEqual(self.lag("mover"), [["10", "10", "0"], ["-", "10", "-"]])

    def test_an_offset_outside_the_log_becomes_its_nearer_end(self):
        topic = self.filled(partitions=1)
        for offset, after in (("99", "10"), ("-5", "0")):
            out, told = self.run_cli("groups", "reset-offsets", "wild", "-t", topic, "--to-offset", offset, "--yes")
            self.assertEqual(out.decode().split()[-1], after)
            self.assertIn("the offset is out of range", told)

    def test_what_was_exported_is_stored_again(self):
        topic = self.filled()
        self.reset("kept", "-t", f"{topic}:0", "--to-offset", "3", "--yes")
        self.reset("kept", "-t", f"{topic}:1", "--to-offset", "7", "--yes")
        csv = self.out("groups", "reset-offsets", "kept", "--all-topics", "--to-current", "--csv")
        self.assertEqual(csv.decode(), f"{topic},0,3\n{topic},1,7\n")
        self.reset("kept", "--all-topics", "--to-latest", "--yes")
        with tempfile.NamedTemporaryFile() as file:
            file.write(csv)
            file.flush()
            self.assertEqual([row[3:] for row in self.reset("kept", "--from-file", file.name, "--yes")],
                             [["10", "3"], ["10", "7"]])
        self.assertEqual([row[0] for row in self.lag("kept")], ["3", "7"])
        with_groups = f'"kept",{topic},1,5\nother,{topic},0,9\n'.encode()
        told = self.objects("groups", "reset-offsets", "kept", "--from-file", "-", "--json", "--yes", stdin=with_groups)
        self.assertEqual(told, [{"group": "kept", "topic": topic, "partition": 1, "before": 7, "after": 5, "stored": True}])
        self.assertEqual([row[0] for row in self.lag("kept")], ["3", "5"])

    def test_partitions_that_fail_are_told_and_the_others_are_moved(self):
        topic = self.filled(partitions=1)
        out, told = self.run_cli("groups", "reset-offsets", "half", "--from-file", "-", "--yes", code=1,
                                 stdin=f"{topic},0,5\n{topic},7,5\n".encode())
        self.assertEqual(out.decode().split("\t")[1:], [topic, "0", "-", "5\n"])
        self.assertIn(f"{topic}-7", told)
        self.assertEqual(self.lag("half"), [["5", "10", "5"]])
        _, told = self.run_cli("groups", "reset-offsets", "new", "-t", topic, "--shift-by", "1", code=1)
        self.assertIn("there is no committed offset to shift", told)
        _, told = self.run_cli("groups", "reset-offsets", "new", "-t", f"{topic}:5", "--to-latest", code=1)
        self.assertIn("no partition 5", told)


class LagInSeconds(CliTest):
    def test_the_lag_in_seconds_is_the_age_of_the_record_at_the_committed_offset(self):
        name, now = self.topic(partitions=2), int(time.time())
        lines = (json.dumps({"value": "v" * 9000, "timestamp": (now - 3600 * (9 - each)) * 1000}) for each in range(9))
        self.run_cli("produce", name, "--json", "-p", "0", "--batch-bytes", "1", stdin="\n".join(lines).encode())
        self.run_cli("produce", name, "-p", "1", "--transactional-id", "marker", "-v", "v")
        offsets = {"early": 1, "late": 7, "same": 7, "done": 9}
        for group, offset in offsets.items():
            self.run_cli("groups", "reset-offsets", group, "--from-file", "-", "--yes", stdin=f"{name},0,{offset}\n{name},1,1\n".encode())
        for group in map(json.loads, self.out("groups", "lag", *offsets, "--time", "--json").splitlines()):
            first, second = group["partitions"]
            self.assertEqual((first["lag_seconds"] // 3600, group["lag_seconds"]), (9 - offsets[group["group"]], first["lag_seconds"]))
            self.assertEqual((second["lag"], second["lag_seconds"]), (1, 0))
        self.assertRegex(self.out("groups", "lag", "late", "--time", "-s"), rb"\Alate\t3\t72\d\d\n\Z")
        self.assertEqual([len(self.out("groups", "lag", "late", *more).splitlines()[0].split(b"\t")) for more in ((), ("--time",))], [9, 10])


class Offsets(GroupsTest):
    def test_the_ends_of_partitions_and_the_offsets_of_times(self):
        topic = self.filled()
        self.assertEqual(self.rows("offsets", topic), [[topic, "0", "0", "10"], [topic, "1", "0", "10"]])
        self.assertEqual(self.rows("offsets", f"{topic}:1", "--since", "1004000", "--since", "1h", code=2), [])
        self.assertEqual(self.rows("offsets", f"{topic}:1", "--since", "1004000", "--since", "-1h"),
                         [[topic, "1", "0", "10", "4", "-"]])
        told = self.objects("offsets", topic, "--since", "1970-01-01T00:16:45Z", "--json")
        self.assertEqual(told[1], {"topic": topic, "partition": 1, "oldest": 0, "newest": 10,
                                   "since": [{"timestamp": 1005000, "offset": 5}]})

    def test_several_topics_are_told_in_order(self):
        topic = self.topic()
        self.run_cli("topics", "create", topic + "-b", "--partitions", "1")
        self.assertEqual([row[0] for row in self.rows("offsets", topic + "-b", topic)], [topic, topic + "-b"])
        _, told = self.run_cli("offsets", topic, "absent", code=1)
        self.assertIn("absent", told)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
