# SPDX-License-Identifier: Apache-2.0
"""kafka-cli's administration on the fake cluster: configurations, more partitions, deleted records.

Usage: cli_admin_test.py KAFKA_CLI [unittest's own arguments]
"""

import json
import os
import subprocess
import sys
import unittest

import cli_test
from cli_test import CliTest


class Configs(CliTest):
    def test_configs_get_shows_a_key_after_set_and_omits_it_after_unset(self):
        name = self.topic()
        self.assertEqual(self.out("configs", "get", name), b"")
        _, told = self.run_cli("configs", "set", name, "retention.ms=3600000", "--append", "cleanup.policy=compact")
        self.assertIn(f"changed topic {name}", told)
        self.assertIn("cluster ", told)
        self.assertEqual(self.out("configs", "get", name).decode().splitlines(),
                         [f"topic {name}\tcleanup.policy\tdelete,compact\ttopic",
                          f"topic {name}\tretention.ms\t3600000\ttopic"])
        self.run_cli("configs", "unset", name, "cleanup.policy")
        shown = [json.loads(line) for line in self.out("configs", "get", name, "--json").splitlines()]
        self.assertEqual([(each["key"], each["value"], each["source"]) for each in shown],
                         [("retention.ms", "3600000", "topic")])
        lines = self.out("configs", "get", name, "-k", "segment.bytes").decode().splitlines()
        self.assertEqual(len(lines), 1)
        self.assertGreater(len(self.out("configs", "get", name, "--all").splitlines()), 20)

    def test_a_dry_run_or_a_rejected_value_leaves_the_configuration_unchanged(self):
        name = self.topic()
        _, told = self.run_cli("configs", "set", name, "retention.ms=1", "--dry-run")
        self.assertIn("nothing was changed", told)
        _, told = self.run_cli("configs", "set", name, "retention.ms=soon", code=1)
        self.assertIn("INVALID_CONFIG", told)
        self.assertEqual(self.out("configs", "get", name), b"")
        self.run_cli("configs", "set", name, "retention.ms", code=2)
        self.run_cli("configs", "set", name, code=2)
        self.run_cli("configs", "get", "table:x", code=2)

    def test_configs_diff_prints_the_keys_that_differ_between_two_topics(self):
        name = self.topic()
        self.run_cli("topics", "create", "other", "--config", "max.message.bytes=5000")
        lines = self.out("configs", "diff", name, "other").decode().splitlines()
        self.assertEqual(lines, ["max.message.bytes\t1048588\t5000"])
        brokers = json.loads(self.out("configs", "diff", "broker:1", "broker:3", "--json"))
        self.assertEqual((brokers["key"], brokers["left"], brokers["right"]), ("node.id", "1", "3"))


class Records(CliTest):
    def test_add_partitions_increases_the_partition_count_and_cannot_reduce_it(self):
        name = self.topic(partitions=2)
        self.run_cli("topics", "add-partitions", name, "5", "--dry-run")
        self.assertEqual(len(self.out("topics", "describe", name).splitlines()), 2)
        self.run_cli("topics", "add-partitions", name, "5")
        self.assertEqual(len(self.out("topics", "describe", name).splitlines()), 5)
        _, told = self.run_cli("topics", "add-partitions", name, "3", code=1)
        self.assertIn("INVALID_PARTITIONS", told)

    def test_records_delete_removes_the_records_before_an_offset_or_time(self):
        name = self.topic(partitions=2)
        for partition in ("0", "1"):
            self.run_cli("produce", name, "-p", partition, stdin=b"a\nb\nc\n")
        self.run_cli("records", "delete", name, "--before", "2", code=2)
        out, told = self.run_cli("records", "delete", name, "--before", "2", "--dry-run")
        self.assertIn("dry run: these would be the new earliest offsets", told)
        self.assertEqual(out, f"{name}\t0\t2\n{name}\t1\t2\n".encode())
        self.assertEqual(self.out("records", "delete", f"{name}:1", "--before", "2", "--yes"), f"{name}\t1\t2\n".encode())
        self.assertEqual([each["value"] for each in self.records(name, "-p", "1")], ["c"])
        self.assertEqual(len(self.records(name, "-p", "0")), 3)
        # The other partition has lost more already, and no partition has so many records.
        self.assertEqual(self.out("records", "delete", name, "--before", "1", "--dry-run"),
                         f"{name}\t0\t1\n{name}\t1\t2\n".encode())
        for more in ("--dry-run", "--yes"):
            out, told = self.run_cli("records", "delete", name, "--before", "4", more, code=1)
            self.assertEqual(out, b"")
            self.assertIn("OFFSET_OUT_OF_RANGE", told)
        # All records are older: what is deleted still ends where the log ended when that was looked up.
        self.assertEqual(self.out("records", "delete", name, "--before", "2099-01-01T00:00Z", "--dry-run"),
                         f"{name}\t0\t3\n{name}\t1\t3\n".encode())
        # Nothing is older than a day.
        self.run_cli("records", "delete", name, "--before", "-24h", "--yes")
        self.assertEqual(len(self.records(name)), 4)
        self.run_cli("records", "delete", name, "--all", "--yes")
        self.assertEqual(self.records(name), [])
        self.run_cli("records", "delete", name, code=2)

    def test_the_confirmation_of_records_delete_distinguishes_all_records_from_the_oldest(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"a\nb\n")
        self.assertIn("all records of 1 partition(s)", self.run_cli("records", "delete", name, "--all", code=2)[1])
        self.assertIn("the oldest records of", self.run_cli("records", "delete", name, "--before", "1", code=2)[1])

    def test_a_compacted_topic_cannot_be_emptied_and_the_setting_is_named(self):
        name = self.topic(partitions=3)
        self.run_cli("configs", "set", name, "cleanup.policy=compact")
        self.run_cli("produce", name, "-k", "a", "-v", "b")
        for more in ("--dry-run", "--yes"):
            with self.subTest(more):
                out, told = self.run_cli("records", "delete", name, "--all", more, code=1)
                self.assertEqual(out, b"")
                self.assertRegex(told.splitlines()[-1], r"POLICY_VIOLATION.*\bcleanup\.policy")
                self.assertEqual(told.count("POLICY_VIOLATION"), 1)
        self.assertEqual(len(self.records(name)), 1)


class Completion(CliTest):
    def complete(self, *words):
        return self.out("complete", "--", *words).decode().split()

    def test_commands_options_and_names_are_completed(self):
        self.assertIn("topics", self.complete(""))
        self.assertNotIn("config-doc", self.complete(""))
        self.assertEqual(self.complete("topics", "de"), ["describe", "delete"])
        self.assertEqual(self.complete("consume", "t", "--read"), ["--read-committed"])
        self.assertIn("--timeout", self.complete("topics", "list", "--"))
        name = self.topic()
        self.assertEqual(self.complete("consume", name[:-3]), [name])
        self.assertEqual(self.complete("consume", "--pattern", ""), [])
        self.run_cli("groups", "reset-offsets", "readers", "-t", name, "--to-latest", "--yes")
        self.assertEqual(self.complete("groups", "lag", "rea"), ["readers"])
        self.assertEqual(self.complete("consume", name, "-g", ""), ["readers"])
        self.assertEqual(self.complete("groups", "lag", "--topic", name[:-3]), [name])

    def test_a_topic_is_not_completed_where_a_file_follows(self):
        name = self.topic()
        self.assertEqual(self.complete("produce", name[:-3]), [name])
        self.assertEqual(self.complete("produce", name, ""), [])
        self.assertEqual(self.complete("produce", "-t", name, ""), [])

    def test_each_shell_gets_its_script(self):
        for shell in ("bash", "zsh", "fish"):
            self.assertIn(b"kafka-cli complete --", self.out("completion", shell))
        self.run_cli("completion", "tcsh", code=2)

    def test_the_bash_script_completes_a_partial_command(self):
        script = f'PATH="{os.path.dirname(cli_test.CLI)}:$PATH"; source <(kafka-cli completion bash)\n' + \
            'COMP_WORDS=(kafka-cli topics li); COMP_CWORD=2; _kafka_cli; echo "${COMPREPLY[@]}"'
        done = subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=True, env=self.environment())
        self.assertEqual(done.stdout, "list\n")


class TopicsLikeOthers(CliTest):
    def shape(self, topic):
        """The number of replicas of each partition, and the topic's own settings."""
        partitions = json.loads(self.out("topics", "describe", topic, "--json"))["partitions"]
        settings = map(json.loads, self.out("configs", "get", topic, "--json").splitlines())
        return [len(each["replicas"]) for each in partitions], {each["key"]: each["value"] for each in settings}

    def test_partitions_replicas_and_own_settings_are_copied_unless_options_override_them(self):
        self.run_cli("topics", "create", "model", "-p", "4", "-r", "2", "--config", "retention.ms=1h", "--config", "cleanup.policy=compact,delete")
        self.run_cli("topics", "create", "twin", "triplet", "--like", "model")
        for name in ("twin", "triplet"):
            self.assertEqual(self.shape(name), ([2] * 4, {"retention.ms": "3600000", "cleanup.policy": "compact,delete"}))
        self.run_cli("topics", "create", "cousin", "--like", "model", "-p", "1", "-r", "3", "--config", "retention.ms=5", "--config", "segment.ms=9")
        self.assertEqual(self.shape("cousin"), ([3], {"retention.ms": "5", "segment.ms": "9", "cleanup.policy": "compact,delete"}))

    def test_a_missing_model_is_an_error_and_nothing_is_created(self):
        self.assertRegex(self.run_cli("topics", "create", "orphan", "--like", "absent", code=1)[1], "--like.*absent")
        self.run_cli("topics", "create", "orphan", "--like", "", code=1)
        self.assertEqual({"orphan", "absent"} & set(self.out("topics", "list").decode().split()), set())

    def test_throttles_and_uneven_replicas_are_not_copied_and_get_a_notice(self):
        self.run_cli("topics", "create", "moved", "-p", "3", "-r", "2", "--config", "leader.replication.throttled.replicas=0:1")
        plan = {"version": 1, "partitions": [{"topic": "moved", "partition": 0, "replicas": [1, 2, 3]}]}
        self.run_cli("reassign", "start", "-", "--yes", stdin=json.dumps(plan).encode())
        told = self.run_cli("topics", "create", "settled", "--like", "moved")[1]
        self.assertEqual(self.shape("settled"), ([2] * 3, {}))
        self.assertIn("different numbers of replicas; using 2", told)
        self.assertIn("leader.replication.throttled.replicas is not copied", told)


class SeveralTopics(CliTest):
    def test_the_first_separator_ends_a_header_name(self):
        name = self.topic()
        self.run_cli("produce", name, "-v", "x", "-H", "a: b=c", "-H", "d=e: f", "-H", "g")
        self.assertEqual(self.records(name)[0]["headers"], [["a", "b=c"], ["d", "e: f"], ["g", None]])

    def test_several_topics_are_described_and_deleted(self):
        for name in ("first", "second"):
            self.run_cli("topics", "create", name, "--partitions", "2")
        lines = self.out("topics", "describe", "first", "second").decode().splitlines()
        self.assertEqual([line.split("\t")[:2] for line in lines],
                         [["first", "0"], ["first", "1"], ["second", "0"], ["second", "1"]])
        many = ["first", "second"] * 300
        lines = self.out("topics", "describe", *many).decode().splitlines()
        self.assertEqual([line.split("\t")[0] for line in lines], [name for name in many for _ in range(2)])
        out, told = self.run_cli("topics", "describe", "absent", "second", code=1)
        self.assertEqual(len(out.splitlines()), 2)
        self.assertIn("absent", told)
        _, told = self.run_cli("topics", "delete", "first", "second", "--yes")
        self.assertIn("deleted topic first\ndeleted topic second\n", told)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
