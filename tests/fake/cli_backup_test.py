# SPDX-License-Identifier: Apache-2.0
"""kafka-cli backup and restore on the embedded cluster.

Usage: cli_backup_test.py KAFKA_CLI [unittest's own arguments]
"""

import gzip
import json
import os
import random
import resource
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import cli_test
from cli_apply_test import OPEN, SAMPLE, SUPER_USER, ApplyTest, acl, principal, quota, topic
from cli_test import PATIENCE, unused_port
from schema_test_case import main

OLD_RECORD = b'{"value":"old","timestamp":1000}\n'
KEEPS_FOR_EVER = ("--config", "log.retention.ms=-1")


class BackupTest(ApplyTest):
    def setUp(self):
        super().setUp()
        self.backup = Path(self.enterContext(tempfile.TemporaryDirectory())) / "last monday"

    def start_command(self, name, *options, brokers=None):
        process = subprocess.Popen([cli_test.CLI, name, self.backup, *options], env=self.environment(brokers or self.fake.brokers),
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(self.put_away, process)
        return process

    def command(self, *arguments, code=0, **more):
        process = self.start_command(*arguments, **more)
        told = process.communicate(timeout=PATIENCE)[0]
        self.assertEqual(process.returncode, code, told)
        return told

    def save(self, lines, *configs, options=(), partitions=1):
        """Backs up the topic t, and continues on an empty cluster."""
        self.apply(topic("t", *configs, partitions=partitions))
        if OLD_RECORD in lines:  # or produce would refuse it
            self.run_cli("configs", "set", "t", "retention.ms=-1")
        self.run_cli("produce", "t", "-z", "zstd", *options, stdin=lines)
        if OLD_RECORD in lines:
            self.run_cli("configs", "unset", "t", "retention.ms")
            self.apply(topic("t", *configs, partitions=partitions), "--force")
        self.command("backup")
        self.new_cluster(*SUPER_USER)

    def saved_lines(self, name="t"):
        return gzip.decompress((self.backup / f"{name}.gz").read_bytes()).splitlines(keepends=True)

    def lose_cluster_permissions(self):
        self.apply(principal("ANONYMOUS", acl("t", "ALL")) + principal("other", acl("kafka-cluster", "DESCRIBE", kind="cluster")), "--force")


class Backups(BackupTest):
    def test_a_restore_has_the_settings_and_records_once_however_often_it_runs(self):
        self.apply(SAMPLE + topic("'-x'") + topic("'.y'") + principal("other", acl("no", permission="DENY")), "--force")
        for name, partition in (("no", "0"), ("no", "2"), ("-x", "0"), (".y", "0")):
            self.run_cli("produce", "-p", partition, "-K", ":", "-Z", "-H", "h=1", "--", name, stdin=b"k:\xff\x00\nk:\n")

        def contents():
            return self.export(), sorted(self.out("consume", "--pattern", ".*", "-e", "--json").splitlines())

        before = contents()
        self.command("backup")
        self.new_cluster(*SUPER_USER)
        self.assertIn("already exists", self.command("backup", code=1))
        for _ in range(2):
            self.command("restore")
            self.assertEqual(contents(), before)
            self.run_cli("topics", "delete", ".y", "--yes")

    def test_a_backup_without_a_broker_fails_and_leaves_no_file(self):
        self.command("backup", "--timeout", "1", brokers=f"127.0.0.1:{unused_port()}", code=1)
        self.assertEqual(list(self.backup.parent.iterdir()), [])

    def test_a_backup_waits_for_an_open_transaction_until_its_timeout(self):
        self.apply(topic("t", partitions=2))
        writer = self.start("produce", "t", "-p", "0", "--transactional-id", "open", stdin=subprocess.PIPE)
        writer.stdin.write(b"aborted\n")
        writer.stdin.flush()
        self.out("consume", "t", "-n", "1", "-X", "isolation.level=read_uncommitted")
        for partition in "01":
            self.out("produce", "t", "-p", partition, "-v", "later")
        self.assertIn("open transaction", self.command("backup", "--timeout", "3", code=1))
        self.assertEqual(list(self.backup.parent.iterdir()), [])
        waiting = self.start_command("backup")
        self.assertTrue(any("open transaction" in line for line in waiting.stdout))
        self.assertFalse(self.backup.exists())
        writer.terminate()
        self.assertEqual(waiting.wait(PATIENCE), 0)
        self.new_cluster(*SUPER_USER)
        for _ in range(2):
            self.command("restore")
            self.assertEqual(self.out("consume", "t", "-e"), b"later\n" * 2)

    def test_a_compressed_topic_still_fits_its_retention_after_a_restore(self):
        lines = (b"x" * 1000 + b"\n") * 5000
        self.save(lines, "retention.bytes: 1048576", "segment.bytes: 1048576")
        self.command("restore")
        self.assertEqual(len(self.out("consume", "t", "-e")), len(lines))

    def test_a_restore_fails_if_retention_has_deleted_records(self):
        self.save(random.Random(1).randbytes(4_000_000))
        (self.backup / "cluster.yaml").write_text(topic("t", "retention.bytes: 1048576", "segment.bytes: 1048576"))
        self.assertIn("topic t has lost", self.command("restore", "--no-keep-records", code=1))

    def test_a_restore_changes_nothing_if_a_topic_has_fewer_or_other_records(self):
        self.save(b"a\nb\n", "retention.ms: 3600000")
        self.apply(topic("t"))
        for value in "ac":
            self.out("produce", "t", "-v", value)
            before = self.export(), self.records("t")
            self.assertIn("topic t is not empty", self.command("restore", code=1))
            self.assertEqual((self.export(), self.records("t")), before)

    def test_inherited_limits_are_restored_unless_the_settings_are_edited(self):
        self.new_cluster(*SUPER_USER, "--config", "log.retention.ms=-1", "--config", f"log.message.timestamp.after.max.ms={2**63 - 1}")
        self.apply(topic("t"))
        self.run_cli("produce", "t", "--json", stdin=b'{"value":"a","timestamp":1000}\n{"value":"b","timestamp":9000000000000}\n')
        self.command("backup")
        self.new_cluster(*SUPER_USER)
        self.assertNotIn("warning", self.command("restore"))
        self.assertIn(b"retention.ms\t-1", self.out("configs", "get", "t"))
        (self.backup / "cluster.yaml").write_text(topic("t", "retention.ms: 3600000"))
        self.new_cluster(*SUPER_USER)
        self.assertIn("its saved records exceed 3600000", self.command("restore"))

    def test_a_restored_topic_is_recognized_by_its_offsets_and_last_record(self):
        self.save(b"a\nb\n")
        self.apply(topic("t"))
        self.run_cli("produce", "t", stdin=b"removed by compaction\nb\n")
        self.assertIn("has all 2", self.command("restore"))

    def test_the_progress_of_copies_is_left_out(self):
        self.apply(topic("t"))
        self.run_cli("copy", "t", "--to-topic", "u")
        self.assertIn("_kafka-cli-copy: its records are left out", self.command("backup"))
        self.run_cli("copy", "t", "--to-topic", "v")
        self.command("restore")

    def test_a_restore_changes_nothing_if_a_file_is_damaged(self):
        self.save(b"a\nb\n")
        file = self.backup / "t.gz"
        for damaged in (file.read_bytes()[:-4], gzip.compress(b'{"value":"a"}\n'), gzip.compress(b'{"value":"a"}\n{"value":"b')):
            file.write_bytes(damaged)
            self.assertIn("t.gz", self.command("restore", code=1))
            self.assertEqual(self.out("topics", "list"), b"")

    def test_a_backup_in_the_first_released_layout_is_restored(self):
        line = b'{"topic":"t","partition":0,"offset":0,"timestamp":1767225600000,"key":null,"value":"a","headers":[]}\n'
        self.backup.mkdir()
        for name, content in (("cluster.yaml", topic("t", "retention.ms: -1").encode()), ("counts", b"t 1\n"), ("t.gz", gzip.compress(line)),
                              ("t.cfg", b"retention.bytes=-1\n")):
            (self.backup / name).write_bytes(content)
        self.command("restore")
        self.assertEqual(self.out("consume", "t", "-e", "--json"), line)

    def test_a_backup_with_many_long_records_is_restored(self):
        lines = (b"x" * 20_000 + b"\n") * 100
        self.save(lines)
        self.command("restore")
        self.assertEqual(self.out("consume", "t", "-e"), lines)

    def test_blanks_in_the_counts_and_comments_among_the_limits_are_accepted(self):
        self.save(b"a\n")
        (self.backup / "counts").write_text(" t\t 1 \n")
        (self.backup / "t.cfg").write_text("# edited\nretention.ms=-1\n")
        self.command("restore")
        self.assertEqual(self.out("consume", "t", "-e"), b"a\n")

    def test_a_topic_that_is_removed_from_the_counts_gets_its_settings_and_a_warning_but_no_records(self):
        self.out("produce", "u", "-v", "kept")
        self.save(b"a\n", "retention.ms: 3600000")
        (self.backup / "counts").write_text("u 1\n")
        self.assertIn("counts lacks the topic t", self.command("restore", "t", code=1))
        self.assertRegex(self.command("restore"), "warning: .*counts lacks the topic t, so its records are not restored")
        self.assertEqual([self.out("consume", name, "-e") for name in "tu"], [b"", b"kept\n"])
        self.assertIn("3600000", self.export("t"))

    def test_edited_records_without_a_partition_are_placed_by_their_keys_and_never_repeated(self):
        self.save(b"".join(b"%d:v\n" % key for key in range(30)), options=["-K", ":"], partitions=3)
        saved = [json.loads(line) for line in self.saved_lines()]
        edited = [dict(each, partition=None) if each["partition"] else each for each in saved]
        (self.backup / "t.gz").write_bytes(gzip.compress("".join(json.dumps(each) + "\n" for each in edited).encode()))
        self.assertIn("has all 30", self.command("restore"))
        self.assertIn("topic t is not empty", self.command("restore", code=1))
        self.assertCountEqual(self.records("t"), saved)


class LiveBackups(BackupTest):
    def start_slow_backup(self, *configs):
        """Returns a backup that has looked up the ends of t and u, and needs 20 more slow fetches for t."""
        self.new_cluster(*SUPER_USER, "--service-time", "Fetch=100ms")
        self.apply(topic("t", *configs) + topic("u"))
        self.out("produce", "u", "-v", "kept")
        self.out("produce", "t", "-k", "k", "-X", "batch.size=1000", stdin=(b"x" * 1000 + b"\n") * 20)
        running = self.start_command("backup", "-X", "max.partition.fetch.bytes=1200")
        self.assertTrue(any("brokers list only" in line for line in running.stdout))
        running.send_signal(signal.SIGSTOP)
        return running

    def finish(self, running, code=0):
        running.send_signal(signal.SIGCONT)
        told = running.communicate(timeout=PATIENCE)[0]
        self.assertEqual(running.returncode, code, told)
        return told

    def test_records_that_are_deleted_meanwhile_are_counted_and_the_others_saved(self):
        running = self.start_slow_backup()
        self.out("records", "delete", "t", "--before", "18", "--yes")
        self.out("produce", "t", "-v", "after the end")
        told = self.finish(running, 1)
        offsets = [json.loads(line)["offset"] for line in self.saved_lines()]
        self.assertEqual(offsets, [*range(len(offsets) - 2), 18, 19])
        self.assertIn(f"up to {20 - len(offsets)} records of t were deleted", told)

    def test_a_topic_that_is_deleted_or_recreated_meanwhile_is_named_and_omitted(self):
        for is_recreated in (False, True):
            running = self.start_slow_backup()
            self.out("topics", "delete", "t", "--yes")
            if is_recreated:
                self.apply(topic("t"))
            self.assertIn("topic t was deleted", self.finish(running, 1))
            self.assertEqual(sorted(os.listdir(self.backup)), ["cluster.yaml", "counts", "u.cfg", "u.gz"])
            self.assertEqual((self.backup / "counts").read_text(), "u 1\n")
            self.assertEqual((self.backup / "cluster.yaml").read_text().splitlines()[1:-1], self.export("u").splitlines())
            shutil.rmtree(self.backup)

    def test_a_backup_does_not_claim_to_wait_for_a_deleted_topic(self):
        self.new_cluster(*SUPER_USER, "--service-time", "Fetch=200ms")
        for name in "tu":
            self.out("produce", name, "-k", "k", "-X", "batch.size=1000", stdin=(b"x" * 1000 + b"\n") * 20)
        running = self.start_command("backup", "-X", "max.partition.fetch.bytes=1200")
        self.assertTrue(any("brokers list only" in line for line in running.stdout))
        self.out("topics", "delete", "u", "--yes")
        self.assertNotIn("waiting", self.finish(running, 1))

    def test_a_compacted_topic_includes_the_records_that_may_have_replaced_unread_ones(self):
        running = self.start_slow_backup("cleanup.policy: compact")
        self.out("produce", "t", "-k", "k", "-v", "newer")
        self.finish(running)
        self.assertIn(b"newer", self.saved_lines()[-1])

    def test_an_interrupted_backup_leaves_nothing_and_a_killed_one_is_not_restored(self):
        running = self.start_slow_backup()
        running.terminate()
        self.assertIn("run the command again", self.finish(running, 143))
        self.assertEqual(list(self.backup.parent.iterdir()), [])
        self.put_away(self.start_slow_backup())
        self.assertFalse(self.backup.exists())
        self.assertIn("not a complete backup", self.run_cli("restore", *self.backup.parent.iterdir(), code=1)[1])

    def test_a_failed_write_names_its_cause_and_leaves_nothing(self):
        self.apply(topic("t"))
        self.out("produce", "t", stdin=random.Random(1).randbytes(100_000))
        # SIGXFSZ stays ignored, as in Python, so that the write fails like one to a full disk.
        running = self.start("backup", self.backup, restore_signals=False,
                             preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (50_000, 50_000)))
        self.assertIn(b"File too large", running.communicate(timeout=PATIENCE)[1])
        self.assertEqual((running.returncode, list(self.backup.parent.iterdir())), (1, []))

    def test_a_file_has_the_lines_of_consume_by_partition_in_a_private_directory(self):
        self.apply(topic("t", partitions=3))
        self.out("produce", "t", "-K", ":", "-X", "batch.size=10000", stdin=b"".join(b"%d:v\n" % key for key in range(40_000)))
        running = self.start("backup", f"{self.backup}/", "t", "t", "-X", "max.partition.fetch.bytes=10000", umask=0o027)
        self.assertEqual(running.wait(PATIENCE), 0)
        self.assertEqual(b"".join(self.saved_lines()), b"".join(self.out("consume", "t", "-p", each, "-e", "--json") for each in "012"))
        self.assertEqual(self.backup.stat().st_mode & 0o777, 0o700)
        self.assertEqual({file.stat().st_mode & 0o777 for file in self.backup.iterdir()}, {0o640})

    def test_a_user_without_cluster_permissions_saves_and_restores_named_topics(self):
        self.new_cluster(*OPEN, *KEEPS_FOR_EVER)
        self.apply(topic("t"))
        self.out("produce", "t", "--json", stdin=OLD_RECORD)
        self.lose_cluster_permissions()
        self.assertIn("named topics", self.command("backup", code=1))
        self.assertIn("absent", self.command("backup", "t", "absent", code=1))
        self.command("backup", "t")
        self.new_cluster(*OPEN)
        self.lose_cluster_permissions()
        self.assertIn("has all 1", self.command("restore"))
        self.assertIn(b"retention.ms\t-1", self.out("configs", "get", "t"))

    def test_a_topic_that_the_user_cannot_read_fails_the_backup(self):
        self.new_cluster(*OPEN)
        self.apply(topic("t"))
        self.out("produce", "t", "-v", "secret")
        self.apply(principal("ANONYMOUS", acl("t", "DESCRIBE, DESCRIBE_CONFIGS")), "--force")
        self.assertIn("TOPIC_AUTHORIZATION_FAILED", self.command("backup", code=1))

    def test_an_empty_cluster_is_saved_and_restored(self):
        for name in ("backup", "restore"):
            self.command(name, "-q")
        self.assertEqual((self.backup / "counts").read_text(), "")


class Restores(BackupTest):
    def test_a_selection_restores_no_other_topic_and_no_acl_or_quota(self):
        self.apply(topic("u", "retention.ms: 1000") + principal("revoked", acl("t")) + quota("bob", "producerByteRate: 5"), "--force")
        self.save(b"a\n")
        self.apply(topic("u"))
        self.out("produce", "u", "-v", "in use")
        before = self.export()
        self.assertNotIn("delete", self.command("restore", code=1))
        self.assertIn("has no topic v", self.command("restore", "t", "v", code=1))
        (self.backup / "u.gz").unlink()
        for selection in (["t"], ["--pattern", "[st]"]):
            self.command("restore", *selection)
            self.assertEqual(self.out("consume", "t", "-e"), b"a\n")
            self.out("topics", "delete", "t", "--yes")
            self.assertEqual(self.export(), before)

    def test_a_dry_run_shows_the_plan_and_its_warnings_and_changes_nothing(self):
        self.save(OLD_RECORD, options=["--json"])
        out, told = self.run_cli("restore", self.backup, "--dry-run")
        self.assertRegex(out, rb"(?s)^\+ topic t\n.*t: 1 of 1 records to write\n$")
        self.assertRegex(told, r"gets retention.ms=\d+, because its saved records exceed 604800000")
        self.assertEqual(self.out("topics", "list"), b"")

    def test_a_dry_run_fails_for_a_change_that_the_user_may_not_make(self):
        self.save(b"a\n")
        self.new_cluster(*OPEN)
        self.apply(principal("ANONYMOUS", acl("t", "DESCRIBE, DESCRIBE_CONFIGS"), acl("kafka-cluster", "DESCRIBE", kind="cluster")), "--force")
        for options in (["--dry-run"], []):
            self.assertIn("AUTHORIZATION_FAILED", self.command("restore", *options, code=1))

    def test_records_without_a_key_stop_the_restore_of_a_compacted_topic_before_any_change(self):
        self.save(b"from before compaction was enabled\n")
        (self.backup / "cluster.yaml").write_text(topic("t", "cleanup.policy: compact"))
        self.assertRegex(self.command("restore", code=1), "records without a key.*cleanup.policy")
        self.assertEqual(self.out("topics", "list"), b"")

    def test_a_damaged_file_that_all_topics_need_is_not_answered_with_a_selection(self):
        self.save(b"a\n")
        for name, code in (("cluster.yaml", 2), ("counts", 1)):
            (self.backup / name).write_text("[")
            self.assertRegex(self.command("restore", code=code), f"(?s){name}.*nothing was changed; correct that file")

    def test_an_inherited_retention_is_raised_only_if_it_would_delete_records(self):
        self.apply(topic("young"))
        self.out("produce", "young", "-v", "a")
        self.save(OLD_RECORD, options=["--json"])
        self.new_cluster(*KEEPS_FOR_EVER)
        self.assertIn("topic t gets retention.ms=", self.command("restore", "-q"))
        self.assertRegex(self.export("t"), r'retention.ms: "\d{13}"')
        self.assertIn('retention.ms: "604800000"', self.export("young"))

    def test_keep_records_lifts_only_exceeded_limits_and_a_second_run_leaves_them(self):
        self.save(OLD_RECORD, "retention.ms: 5000", "retention.bytes: 7000000", options=["--json"])
        for options in (["--keep-records"], []):
            self.assertNotIn("warning", self.command("restore", *options))
            self.assertRegex(self.export("t"), r'retention.bytes: "7000000"\s+retention.ms: "-1"')

    def test_a_retention_size_that_the_records_exceed_is_raised(self):
        self.save(random.Random(1).randbytes(3_000_000))
        (self.backup / "cluster.yaml").write_text(topic("t", "retention.bytes: 1048576", "segment.bytes: 1048576"))
        self.assertIn("may exceed its retention.bytes", self.command("restore", "--dry-run", "--no-keep-records"))
        self.assertIn("has all", self.command("restore"))
        self.assertRegex(self.export("t"), r'retention.bytes: "\d{7}"')

    def test_a_timestamp_limit_stops_a_restore_before_any_change_unless_it_is_lifted(self):
        self.save(OLD_RECORD, options=["--json"])
        self.new_cluster("--config", "log.message.timestamp.before.max.ms=60000")
        self.assertRegex(self.command("restore", code=1), "message.timestamp.before.max.ms of 60000; --keep-records")
        self.assertEqual(self.out("topics", "list"), b"")
        self.assertIn("has all 1", self.command("restore", "--keep-records"))

    def test_counts_may_lack_its_last_line_feed_but_no_number_or_digit(self):
        self.save(b"a\n" * 12)
        for text in ("t", "t 1\nt 1\n", "t 1\n../t 1\n"):
            (self.backup / "counts").write_text(text)
            self.assertIn("counts", self.command("restore", code=1))
        (self.backup / "counts").write_text("t 1")
        self.assertIn("has 12 of 1 records", self.command("restore", code=1))
        self.assertEqual(self.out("topics", "list"), b"")
        (self.backup / "counts").write_text("t 12")
        self.assertIn("has all 12", self.command("restore"))

    def test_an_interrupted_or_killed_restore_continues_without_loss_or_repeats(self):
        self.save(b"".join(b"%d:%s\n" % (key, b"v" * 99) for key in range(2000)), options=["-K", ":"], partitions=3)
        for number in (signal.SIGTERM, signal.SIGKILL):
            self.new_cluster("--service-time", "Produce=50ms")
            self.apply(topic("t", partitions=3))
            running = self.start_command("restore", "-X", "batch.size=200")
            self.out("consume", "t", "-n", "1")
            self.assertIn("is being written to", self.command("restore", code=1))
            running.send_signal(number)
            self.assertEqual("run the command again" in running.communicate(timeout=PATIENCE)[0], number == signal.SIGTERM)
            self.out("consume", "t", "--idle-timeout", "500ms")  # requests may still be queued
            self.assertRegex(self.command("restore"), r"t: 1?\d{1,3} of 2000 records to write")
            self.assertEqual(sorted(self.out("consume", "t", "-e", "--json").splitlines(keepends=True)), sorted(self.saved_lines()))

    def test_a_restore_writes_nothing_until_the_target_accepts_its_largest_record(self):
        lines = b"first\n" + random.Random(1).randbytes(20_000).hex().encode() + b"".join(b"\n%d" % each for each in range(500)) + b"\n"
        self.save(lines)
        self.apply(topic("t", "max.message.bytes: 5000"))
        self.assertRegex(self.command("restore", code=1), "(?s)max.message.bytes of 5000.*nothing was changed")
        self.assertEqual(self.records("t"), [])
        self.out("configs", "unset", "t", "max.message.bytes")
        self.command("restore", "-X", "transactional.id=of-the-profile")
        self.assertEqual(self.out("consume", "t", "-e"), lines)

    def test_a_restore_into_an_emptied_topic_continues_too(self):
        self.save(b"a\nb\nc\n")
        self.apply(topic("t"))
        self.out("produce", "t", "--json", stdin=b'{"value":"deleted"}\n' + self.saved_lines()[0])
        self.out("records", "delete", "t", "--before", "1", "--yes")
        self.command("restore")
        self.assertEqual(self.out("consume", "t", "-e"), b"a\nb\nc\n")

    def test_a_continued_restore_skips_no_record_for_the_offsets_of_an_emptied_partition(self):
        lines = b"".join(b'{"partition":%d,"value":"%d"}\n' % (each // 3, each) for each in range(6))
        self.save(lines, options=["--json", "--keep-partition"], partitions=2)
        self.apply(topic("t", partitions=2))
        self.out("produce", "t", "-p", "1", "-v", "of an earlier use")
        self.out("records", "delete", "t:1", "--before", "1", "--yes")
        self.out("produce", "t", "--json", "--keep-partition", stdin=self.saved_lines()[0])
        for _ in range(2):
            self.command("restore")
            self.assertEqual(sorted(self.out("consume", "t", "-e").split()), b"0 1 2 3 4 5".split())

    def test_the_original_topic_gets_no_record_again_after_retention_has_shortened_it(self):
        self.apply(topic("t", "retention.ms: -1"))
        self.out("produce", "t", "--json", stdin=OLD_RECORD * 5)
        self.out("records", "delete", "t", "--before", "1", "--yes")
        self.command("backup")
        self.out("records", "delete", "t", "--before", "3", "--yes")
        self.command("restore", code=1)
        self.assertEqual(len(self.records("t")), 2)

    def test_a_second_run_fails_for_overdue_records_that_were_deleted_but_restores_the_other_topics(self):
        self.out("produce", "u", "-v", "kept")
        self.save(OLD_RECORD + b'{"value":"new"}\n', options=["--json"])
        self.command("restore", "t")
        self.out("records", "delete", "t", "--before", "1", "--yes")
        self.assertIn("topic t has lost 1 of its 2 saved records", self.command("restore", code=1))
        self.assertEqual(self.out("consume", "u", "-e"), b"kept\n")


if __name__ == "__main__":
    main()
