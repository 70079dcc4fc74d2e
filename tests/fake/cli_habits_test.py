# SPDX-License-Identifier: Apache-2.0
"""Lines of kcat, of Kafka's own tools and of rpk, typed with kafka-cli's name, on the fake cluster.

Usage: cli_habits_test.py KAFKA_CLI [unittest's own arguments]
"""

import sys
import tempfile
import unittest

import cli_test
from cli_test import CliTest


class Habits(CliTest):
    def rows(self, *arguments):
        return [line.split("\t") for line in self.out(*arguments).decode().splitlines()]

    def test_topics_and_groups_may_be_named_by_options(self):
        self.run_cli("topic", "create", "--topic", "t", "-p", "1", "-r", "1")
        self.run_cli("produce", "--bootstrap-server", self.fake.brokers, "--topic", "t", "-K:", stdin=b"a:1\nb:2\nc:3\n")
        self.assertEqual(self.out("consume", "--topic", "t", "--from-beginning", "--max-messages", "2"), b"1\n2\n")
        self.assertEqual(self.out("consume", "-t", "t", "-o", "beginning", "-e"), b"1\n2\n3\n")
        self.assertEqual(self.out("consume", "-topic", "t", "-group", "g", "--max-messages", "1"), b"1\n")
        reset = ("groups", "reset-offsets", "--group", "g", "--topic", "t", "--to-latest")
        self.assertEqual(self.rows(*reset, "--dry-run"), [["g", "t", "0", "1", "3"]])
        self.assertEqual(self.rows(*reset, "--execute"), [["g", "t", "0", "1", "3"]])
        self.assertEqual(self.rows("groups", "lag", "--group", "g", "-s"), [["g", "0"]])

    def test_a_file_may_come_before_the_topic(self):
        name = self.topic()
        with tempfile.NamedTemporaryFile() as file:
            file.write(b"from a file\n")
            file.flush()
            self.run_cli("produce", file.name, "-t", name)
        self.assertEqual(self.out("consume", name, "-e"), b"from a file\n")
        self.run_cli("configs", "set", "retention.ms=5000", "--topic", name)
        self.assertEqual(self.rows("configs", "get", name)[0][1:3], ["retention.ms", "5000"])

    def test_scripts_can_create_and_delete_topics_twice(self):
        for _ in range(2):
            self.run_cli("topics", "create", "twice", "--if-not-exists")
        _, told = self.run_cli("topics", "create", "twice", "once", code=1)
        self.assertIn("created topic once", told)
        for _ in range(2):
            self.run_cli("topics", "delete", "twice", "--if-exists", "--yes")
        self.run_cli("topics", "delete", "twice", "--yes", code=1)

    def test_groups_lag_with_a_topic_shows_the_groups_that_read_it(self):
        read, other = self.topic(), "other"
        self.run_cli("topics", "create", other, "--partitions", "1")
        for group, topic in (("one", read), ("two", other), ("both", read), ("both", other)):
            self.run_cli("groups", "reset-offsets", group, "-t", topic, "--to-earliest", "--yes")
        self.assertEqual([row[:2] for row in self.rows("groups", "lag", "-t", read)], [["both", read], ["one", read]])
        self.assertEqual(self.rows("groups", "lag", "-t", other, "-s"), [["both", "0"], ["two", "0"]])

    def test_without_a_name_all_topics_are_described(self):
        name = self.topic(partitions=2)
        self.assertIn([name, "1"], [row[:2] for row in self.rows("topics", "describe")])


if __name__ == "__main__":
    cli_test.CLI = sys.argv.pop(1)
    unittest.main()
