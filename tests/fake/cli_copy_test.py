# SPDX-License-Identifier: Apache-2.0
"""kafka-cli copy as a process, and the notices of the pipes that it replaces. cli_copy_test.cpp has the other cases.

Usage: cli_copy_test.py KAFKA_CLI [unittest's own arguments]
"""

import signal
import time

from cli_test import PATIENCE, Fake
from schema_test_case import SchemaTest, frame, main


class TwoClusters(SchemaTest):
    fake_options = ()  # the source must not keep records longer than the target

    def setUp(self):
        super().setUp()
        self.target = self.new_cluster()
        self.copy = ("copy", self.name, "--to-brokers", self.target, "--timeout", "60")

    def new_cluster(self, *arguments):
        fake = Fake(*arguments)
        self.addCleanup(fake.end)
        return fake.brokers

    def copied(self, *arguments):
        return self.out("consume", self.name, "--read-committed", *arguments, brokers=self.target).decode().split()

    def wait_for(self, process, text):
        self.assertTrue(any(text in line.decode() for line in process.stderr), text)


class CopyProcesses(TwoClusters):
    def follow(self, *arguments):
        self.run_cli("topics", "create", self.name, "--if-not-exists", brokers=self.target)
        return self.start(*self.copy, "--follow", *arguments)

    def test_a_follower_copies_new_records_and_partitions_and_moves_a_group_again(self):
        self.produce(lines="ab")
        self.out("consume", self.name, "-g", "moving", "-n", "1")
        follower = self.follow("--groups", "moving")
        self.wait_for(follower, "(source: 1)")
        self.out("topics", "add-partitions", self.name, "2")
        self.produce("-p", "1", lines="c")
        self.out("groups", "reset-offsets", "moving", "-t", f"{self.name}:0", "--to-latest", "--yes")
        self.wait_for(follower, "(source: 2)")
        self.assertEqual(self.copied("-g", "moving", "-n", "1", "-X", "metadata.max.age.ms=200"), ["c"])
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(PATIENCE), 130)

    def test_a_second_run_fences_the_first(self):
        self.produce(lines="a")
        first = self.follow()
        self.copied("-n", "1")
        self.run_cli(*self.copy)
        self.produce(lines="b")
        self.wait_for(first, "another run has taken over")
        self.assertEqual(first.wait(PATIENCE), 1)
        self.run_cli(*self.copy)
        self.assertEqual(self.copied("-e"), ["a", "b"])

    def check_kills(self, counts, *mode):
        lines = [f"{number:0100}" for number in range(20_000)]
        self.produce(lines=lines)
        for count in counts:
            run = self.follow(*mode)
            self.out("consume", self.name, "-n", str(count), brokers=self.target)
            run.kill()
            run.wait()
        self.run_cli(*self.copy, *mode)
        self.assertTrue(self.copied("-e") == lines)

    def test_killed_runs_leave_each_record_once_and_in_order(self):
        self.check_kills((1, 5000, 12_000))

    def test_a_killed_run_without_transactions_leaves_each_record_once_and_in_order(self):
        self.check_kills((5000,), "--no-transactions")

    def test_a_run_without_transactions_that_is_killed_while_idle_leaves_the_checks_on(self):
        self.produce(lines="a")
        self.out("consume", self.name, "-g", "idle", "-n", "1")
        follower = self.follow("--no-transactions", "--groups", "idle")
        self.wait_for(follower, "(source: 1)")
        follower.kill()
        follower.wait()
        told = self.run_cli(*self.copy)[1]
        self.run_cli("produce", self.name, "-v", "X", brokers=self.target)
        self.produce(lines="b")
        self.assertIn("other records", self.run_cli(*self.copy, code=1)[1])
        self.assertNotIn("twice", told)

    def test_a_range_that_earlier_runs_have_skipped_is_an_error(self):
        self.produce(lines="abcd")
        self.run_cli(*self.copy, "-o", "0:1")
        self.run_cli(*self.copy, "-o", "2:3", "--force")
        for skipped in ("1:2", "oldest"):
            self.assertIn("would lack some", self.run_cli(*self.copy, "-o", skipped, code=1)[1])
        self.run_cli(*self.copy, "-o", "2")
        self.assertEqual(self.copied("-e"), ["a", "c", "d"])

    def test_a_range_of_time_has_records_that_follow_many_later_ones(self):
        self.run_cli("configs", "set", self.name, "retention.ms=-1")
        times = [1000, *[3000] * 10_000, 1000]
        self.produce("--json", lines=[f'{{"timestamp":{each},"value":"a"}}' for each in times])
        self.run_cli(*self.copy, "-o", "@1000:2000")
        self.assertEqual(self.copied("-e"), ["a", "a"])

    def test_a_new_target_gets_the_defaults_for_compaction_and_timestamps_and_an_existing_one_is_checked(self):
        self.run_cli("configs", "set", self.name, "cleanup.policy=compact")
        self.assertRegex(self.run_cli(*self.copy, "--dry-run")[1], "delete.retention.ms=.*timestamp.after.max.ms=.*min.compaction.lag.ms=")
        self.run_cli(*self.copy)
        self.run_cli("configs", "set", self.name, "min.compaction.lag.ms=1000")
        self.assertIn("compacts records sooner", self.run_cli(*self.copy, code=1)[1])

    def test_a_compacted_topic_without_a_gap_is_continued_however_late(self):
        self.run_cli("configs", "set", self.name, "cleanup.policy=compact", "delete.retention.ms=0")
        for line in "ab":
            self.produce("-k", "key", lines=line)
            self.run_cli(*self.copy)
        self.assertEqual(self.copied("-e"), ["a", "b"])

    def test_old_records_in_transactions_cause_a_warning_about_lookups_by_time(self):
        self.produce(lines="a")
        self.assertNotIn("lookups by time", self.run_cli(*self.copy, "--dry-run")[1])
        self.run_cli("configs", "set", self.name, "retention.ms=-1")
        self.produce("--json", lines=['{"timestamp":1000,"value":"b"}'])
        self.assertIn("lookups by time", self.run_cli(*self.copy, "--dry-run")[1])
        self.assertNotIn("lookups by time", self.run_cli(*self.copy, "--dry-run", "--no-transactions")[1])

    def test_the_credentials_of_the_source_apply_only_within_its_cluster(self):
        login = ("--protocol", "SASL_PLAINTEXT", "--mechanism", "PLAIN", "--user", "alice=sesame")
        self.new_cluster(*login, "--client-files", str(self.folder))
        file = str(self.folder / "client.properties")
        self.produce("-F", file, lines="a")
        self.run_cli("copy", self.name, "-F", file, "--to-topic", "second", "-X", "linger.ms=1")
        # A plain listener would reject the login.
        rows = self.out("copy", "--pattern", ".*", "-F", file, "--to-property", f"bootstrap.servers={self.target}")
        self.assertEqual([row.split()[0] for row in rows.decode().splitlines()], ["second", self.name])
        self.assertEqual(self.copied("-e"), ["a"])
        self.run_cli("copy", self.name, "--to-config-file", file, "--to-topic", "back", brokers=self.target)

    def test_a_target_without_brokers_and_conflicting_options_are_usage_errors(self):
        for arguments in ((), ("--to-brokers", ""), ("--to-topic", "b", "--to-profile", ""), ("--to-property", "client.id=a"),
                          ("more", "--to-topic", "b"), ("--to-topic", "b", "--follow", "-o", "1:2"), ("--to-topic", "b", "--append", "-g", "g"),
                          ("--to-topic", "b", "-o", "9:5"), ("--to-topic", "b", "-o", "-1h:-2h"), ("--to-topic", "b", "--follow-new"),
                          ("--to-topic", "b", "--watch")):
            self.run_cli("copy", self.name, *arguments, code=2)


class CopyMigrations(TwoClusters):
    def setUp(self):
        super().setUp()
        self.other = f"{self.name}-other"
        self.run_cli("topics", "create", self.other)
        self.run_cli("topics", "create", self.name, self.other, brokers=self.target)
        self.both = ("copy", "--pattern", f"{self.name}.*", "--to-brokers", self.target, "--timeout", "60")

    def read(self, topic, *arguments):
        return self.out("consume", topic, "--read-committed", *arguments, brokers=self.target).decode().split()

    def check_overlap(self, *mode):
        lines = [str(number) for number in range(3000)]
        for topic in (self.name, self.other):
            self.run_cli("produce", topic, stdin="\n".join(lines).encode())
        first = self.start(*self.both, "--follow", "--rate", "2000", *mode)
        self.copied("-n", "1")
        self.assertIn(f"no longer followed, because this run takes over: {self.name};", self.run_cli(*self.copy, *mode)[1])
        for topic in (self.name, self.other):
            self.run_cli("produce", topic, "-v", "last")
        self.assertTrue(self.read(self.other, "-n", "3001") == [*lines, "last"])
        first.send_signal(signal.SIGINT)
        told = first.communicate(timeout=PATIENCE)[1].decode()
        self.assertIn("another run has taken over 1 of 2 topics", told)
        self.assertNotIn("gave up", told)
        self.assertEqual(first.returncode, 130)
        self.assertTrue(self.copied("-e") == lines)

    def test_a_second_run_takes_over_one_topic_and_the_first_keeps_the_other(self):
        self.check_overlap()

    def test_a_second_run_without_transactions_takes_over_one_topic_and_the_first_keeps_the_other(self):
        self.check_overlap("--no-transactions")

    def test_a_cut_over_that_cannot_move_its_group_says_that_following_ends_and_can_be_repeated(self):
        self.produce(lines="a")
        follower = self.start(*self.both, "--follow-new", "--no-transactions")
        self.copied("-n", "1")
        cut_over = (*self.copy, "--no-transactions", "--groups", "late")
        self.assertRegex(self.run_cli(*cut_over, "-q", code=1)[1], "no longer followed.*repeat this command")
        self.wait_for(follower, "another run has taken over")
        self.produce(lines="b")
        self.out("consume", self.name, "-g", "late", "-n", "1")
        self.assertNotIn("no longer followed", self.run_cli(*cut_over)[1])
        self.assertEqual(self.copied("-e"), ["a", "b"])

    def test_a_follower_warns_once_about_a_recreated_topic_and_lists_it_apart_from_one_that_was_taken_over(self):
        self.produce(lines="a")
        follower = self.start(*self.both, "--follow-new", "--no-transactions")
        self.copied("-n", "1")
        self.run_cli(*self.copy, "--no-transactions")
        self.wait_for(follower, "another run has taken over")
        self.run_cli("topics", "delete", self.other, "--yes")
        self.wait_for(follower, "was deleted during the copy")
        self.run_cli("topics", "create", self.other)
        self.wait_for(follower, f"{self.other} was deleted and recreated")
        self.run_cli("produce", f"{self.name}-new", "-v", "b")
        self.run_cli("topics", "create", f"{self.name}-new", "--if-not-exists", brokers=self.target)
        self.read(f"{self.name}-new", "-n", "1")
        follower.send_signal(signal.SIGINT)
        follower.wait(PATIENCE)
        told = follower.stderr.read().decode()
        self.assertNotIn("deleted and recreated", told)
        self.assertIn(f"gave up 1 of 3 topics: {self.other}; another run has taken over 1 of 3 topics: {self.name}", told)

    def test_a_new_topic_joins_from_its_beginning_after_another_was_cut_over(self):
        self.produce(lines="a")
        self.run_cli(*self.both)
        self.run_cli("produce", self.name, "-v", "moved", brokers=self.target)
        follower = self.start(*self.both, "--follow-new")
        self.wait_for(follower, "has another writer")
        self.run_cli("produce", f"{self.name}-new", "-v", "b")
        self.wait_for(follower, "created topic")
        self.assertEqual(self.read(f"{self.name}-new", "-n", "1"), ["b"])
        rows = [row.split()[2:] for row in self.out(*self.both, "--status").decode().splitlines()]
        self.assertEqual((rows[0], rows[2]), (["cut-over", "0", "1"], ["current", "0", "0"]))

    def test_a_copy_in_the_other_direction_is_refused_until_the_first_has_ended(self):
        self.produce(lines="a")
        forward = self.start(*self.copy, "--follow")
        self.copied("-n", "1")
        back = ("copy", self.name, "--to-brokers", self.fake.brokers, "--append", "--force", "-o", "newest")
        self.assertIn("would loop", self.run_cli(*back, "--follow", brokers=self.target, code=1)[1])
        forward.send_signal(signal.SIGINT)
        forward.wait(PATIENCE)
        self.run_cli(*back, brokers=self.target)


class CopySchemas(TwoClusters):
    def test_an_id_that_is_missing_or_another_schema_stops_the_copy_before_its_record(self):
        other = self.new_registry()
        both = (*self.copy, *self.url, "--to-registry", other.url)
        self.send(*[frame(self.registry.add("a", '"int"'), b"A")] * 1001)
        self.send(b"B", headers=[("__value_schema_id", frame(self.registry.add("b", '"long"'), b""))])
        self.assertIn("--to-registry", self.run_cli(*self.copy, "--dry-run")[1])
        self.assertRegex(self.run_cli(*both, code=1)[1], "ID 1 .* is missing")
        self.assertEqual(self.out("topics", "list", brokers=self.target), b"")
        other.add("a", '"int"')
        other.add("b", '"string"')
        self.assertRegex(self.run_cli(*both, code=1)[1], "ID 2 .* is another schema")
        self.assertNotIn("B", self.copied("-e"))
        self.assertIn("another schema", self.run_cli(*both, "--force", "-q")[1])
        self.assertEqual(len(self.copied("-e")), 1002)


class PipeNotices(SchemaTest):
    def test_produce_mentions_ignored_partitions_and_the_commits_of_a_failed_pipe(self):
        line = '{"partition":1,"value":"a"}'
        self.assertIn("--keep-partition", self.produce("--json", lines=[line]))
        self.assertNotIn("kafka-cli copy", self.produce("--json", "-p", "0", lines=[line]))
        self.assertIn("may have committed", self.produce("--json", lines=[line, "invalid"], code=1))

    def test_saved_offsets_beyond_the_log_are_refused_and_point_to_copy(self):
        self.produce(lines="ab")
        for mode in ("--dry-run", "--yes"):
            told = self.run_cli("groups", "reset-offsets", "beyond", "--from-file", "-", "-q", mode, stdin=f"{self.name},0,275\n".encode(), code=1)[1]
            self.assertIn("copy --groups", told)
        self.assertNotIn(b"beyond", self.out("groups", "list"))

    def test_plain_records_do_not_wait_for_a_failing_registry_until_the_timeout(self):
        self.registry.intercept = lambda _: (503, {})
        began = time.monotonic()
        self.produce("-X", f"schema.registry.url={self.registry.url}", "--timeout", "50", lines="a")
        self.assertLess(time.monotonic() - began, 40)


if __name__ == "__main__":
    main()
