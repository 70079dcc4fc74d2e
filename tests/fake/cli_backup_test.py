# SPDX-License-Identifier: Apache-2.0
"""The scripts of docs/backup.md on the embedded cluster.

Usage: cli_backup_test.py KAFKA_CLI [unittest's own arguments]
"""

import gzip
import os
import random
import subprocess
import tempfile
from pathlib import Path

import cli_test
from cli_apply_test import SAMPLE, SUPER_USER, ApplyTest, acl, principal, topic
from cli_test import PATIENCE, unused_port
from schema_test_case import main

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"


class Backups(ApplyTest):
    def setUp(self):
        super().setUp()
        self.backup = Path(self.enterContext(tempfile.TemporaryDirectory())) / "last monday"

    def start_script(self, name, *options, brokers=None):
        environment = dict(self.environment(f"127.0.0.1:{unused_port()}"), PATH=f"{os.path.dirname(cli_test.CLI)}:{os.environ['PATH']}")
        process = subprocess.Popen([EXAMPLES / f"kafka-{name}.sh", self.backup, "-b", brokers or self.fake.brokers, *options],
                                   env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(self.put_away, process)
        return process

    def script(self, *arguments, code=0, **more):
        process = self.start_script(*arguments, **more)
        told = process.communicate(timeout=PATIENCE)[0]
        self.assertEqual(process.returncode, code, told)
        return told

    def save(self, lines, *configs):
        """Backs up the topic t, and continues on an empty cluster."""
        self.apply(topic("t", *configs))
        self.run_cli("produce", "t", "-z", "zstd", stdin=lines)
        self.script("backup")
        self.new_cluster(*SUPER_USER)

    def test_a_restore_has_the_settings_and_records_once_however_often_it_runs(self):
        self.apply(SAMPLE + topic("'-x'") + topic("'.y'") + principal("other", acl("no", permission="DENY")), "--force")
        for name, partition in (("no", "0"), ("no", "2"), ("-x", "0"), (".y", "0")):
            self.run_cli("produce", "-p", partition, "-K", ":", "-Z", "-H", "h=1", "--", name, stdin=b"k:\xff\x00\nk:\n")

        def contents():
            return self.export(), sorted(self.out("consume", "--pattern", ".*", "-e", "--json").splitlines())

        before = contents()
        self.script("backup")
        self.new_cluster(*SUPER_USER)
        self.assertIn("already exists", self.script("backup", code=1))
        for _ in range(2):
            self.script("restore")
            self.assertEqual(contents(), before)
            self.run_cli("topics", "delete", ".y", "--yes")

    def test_a_backup_without_a_broker_fails_and_leaves_no_file(self):
        self.script("backup", "--timeout", "1", brokers=f"127.0.0.1:{unused_port()}", code=1)
        self.assertEqual(list(self.backup.parent.iterdir()), [])

    def test_a_backup_waits_for_an_open_transaction_until_its_timeout(self):
        self.apply(topic("t", partitions=2))
        writer = self.start("produce", "t", "-p", "0", "--transactional-id", "open", stdin=subprocess.PIPE)
        writer.stdin.write(b"aborted\n")
        writer.stdin.flush()
        self.out("consume", "t", "-n", "1")
        for partition in "01":
            self.out("produce", "t", "-p", partition, "-v", "later")
        self.assertIn("open transaction", self.script("backup", "--timeout", "3", code=1))
        self.assertEqual(list(self.backup.parent.iterdir()), [])
        waiting = self.start_script("backup")
        self.assertTrue(any("open transaction" in line for line in waiting.stdout))
        self.assertFalse(self.backup.exists())
        writer.terminate()
        self.assertEqual(waiting.wait(PATIENCE), 0)
        self.new_cluster(*SUPER_USER)
        for _ in range(2):
            self.script("restore")
            self.assertEqual(self.out("consume", "t", "-e"), b"later\n" * 2)

    def test_a_compressed_topic_still_fits_its_retention_after_a_restore(self):
        lines = (b"x" * 1000 + b"\n") * 5000
        self.save(lines, "retention.bytes: 1048576", "segment.bytes: 1048576")
        self.script("restore")
        self.assertEqual(len(self.out("consume", "t", "-e")), len(lines))

    def test_a_restore_fails_if_retention_has_deleted_records(self):
        self.save(random.Random(1).randbytes(4_000_000))
        (self.backup / "cluster.yaml").write_text(topic("t", "retention.bytes: 1048576", "segment.bytes: 1048576"))
        self.assertIn("check its retention", self.script("restore", code=1))

    def test_a_restore_changes_nothing_if_a_topic_has_fewer_or_other_records(self):
        self.save(b"a\nb\n", "retention.ms: 3600000")
        self.apply(topic("t"))
        for value in "ac":
            self.out("produce", "t", "-v", value)
            before = self.export(), self.records("t")
            self.assertIn("topic t is not empty", self.script("restore", code=1))
            self.assertEqual((self.export(), self.records("t")), before)

    def test_inherited_limits_are_restored_unless_the_settings_are_edited(self):
        self.new_cluster(*SUPER_USER, "--config", "log.retention.ms=-1", "--config", f"log.message.timestamp.after.max.ms={2**63 - 1}")
        self.apply(topic("t"))
        self.run_cli("produce", "t", "--json", stdin=b'{"value":"a","timestamp":1000}\n{"value":"b","timestamp":9000000000000}\n')
        self.script("backup")
        self.new_cluster(*SUPER_USER)
        self.assertNotIn("warning", self.script("restore"))
        self.assertIn(b"retention.ms\t-1", self.out("configs", "get", "t"))
        (self.backup / "cluster.yaml").write_text(topic("t", "retention.ms: 3600000"))
        self.new_cluster(*SUPER_USER)
        self.assertIn("1 records of t are older", self.script("restore").splitlines()[-1])

    def test_a_restored_topic_is_recognized_by_its_offsets_and_last_record(self):
        self.save(b"a\nb\n")
        self.apply(topic("t"))
        self.run_cli("produce", "t", stdin=b"removed by compaction\nb\n")
        self.assertIn("has all 2", self.script("restore"))

    def test_the_progress_of_copies_is_left_out(self):
        self.apply(topic("t"))
        self.run_cli("copy", "t", "--to-topic", "u")
        self.assertIn("_kafka-cli-copy: its records are left out", self.script("backup"))
        self.run_cli("copy", "t", "--to-topic", "v")
        self.script("restore")

    def test_a_restore_changes_nothing_if_a_file_is_damaged(self):
        self.save(b"a\nb\n")
        file = self.backup / "t.gz"
        for damaged in (file.read_bytes()[:-4], gzip.compress(b'{"value":"a"}\n')):
            file.write_bytes(damaged)
            self.assertIn("t.gz", self.script("restore", code=1))
            self.assertEqual(self.out("topics", "list"), b"")

    def test_a_backup_in_the_first_released_layout_is_restored(self):
        line = b'{"topic":"t","partition":0,"offset":0,"timestamp":1767225600000,"key":null,"value":"a","headers":[]}\n'
        self.backup.mkdir()
        for name, content in (("cluster.yaml", topic("t", "retention.ms: -1").encode()), ("counts", b"t 1\n"), ("t.gz", gzip.compress(line)),
                              ("t.cfg", b"retention.bytes=-1\n")):
            (self.backup / name).write_bytes(content)
        self.script("restore")
        self.assertEqual(self.out("consume", "t", "-e", "--json"), line)


if __name__ == "__main__":
    main()
