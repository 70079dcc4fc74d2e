# SPDX-License-Identifier: Apache-2.0
"""kafka-cli dead-letters on a real Kafka: replay's transactions, and the letters that brokers write for share groups."""

import json
import subprocess

from support import PATIENCE, ClusterTest, main


class Letters(ClusterTest):
    def letters(self, command, topic, *options, code=0):
        return self.run_cli("dead-letters", command, topic, "--timeout", "60", *options, code=code)

    def test_killed_replays_send_each_letter_once_and_rewind_moves_the_group(self):
        origin, dead = self.create("replayed", partitions=2), self.create("replayed-dead", partitions=2)
        values = sorted(b"%d" % number for number in range(60_000))
        headers = [f"-H__dlq.errors.{each}" for each in (f"topic={origin}", "partition=1", "offset=7", "group=replayed")]
        self.run_cli("produce", dead, *headers, stdin=b"\n".join(values))
        for _ in range(3):
            end = json.loads(self.out("topics", "describe", origin, "--json"))["partitions"][1]["newest"]
            with subprocess.Popen([self.cli, "dead-letters", "replay", dead, "--yes", "--timeout", "60"], env=self.environment(),
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
                # A run may find nothing left, and then writes no record.
                self.out("consume", origin, "-p", "1", "-o", str(end), "-n", "1", "--duration", "20s", "-X", "isolation.level=read_uncommitted")
                process.kill()
                process.wait(PATIENCE)
        for _ in range(2):
            self.letters("replay", dead, "--yes")
        self.assert_same(sorted(self.out("consume", origin, "-p", "1", "-e").split()), values)

        self.run_cli("groups", "reset-offsets", "replayed", "-t", origin, "--to-latest", "--yes")
        self.letters("rewind", dead, "--group", "replayed", "--yes")
        self.assertEqual(self.out("groups", "reset-offsets", "replayed", "--all-topics", "--to-current", "--csv").split(),
                         [b"replayed,0,0", b"replayed,1,7"])

    def broker_letter(self, name, copies):
        """Returns the dead-letter topic of a share group that has rejected the record of its topic."""
        if self.version < (4, 4):
            self.skipTest("brokers write letters since Kafka 4.4")
        dead = self.create(f"dlq.{name}", "errors.deadletterqueue.group.enable=true")
        self.run_cli("produce", self.create(name), "-k", "k", "-v", "bad")
        self.run_cli("configs", "set", f"group:{name}", "share.auto.offset.reset=earliest", f"errors.deadletterqueue.topic.name={dead}",
                     f"errors.deadletterqueue.copy.record.enable={copies}")
        self.run_cli("consume", name, "--share-group", name, "-n", "1", "--reject")
        listed = json.loads(self.wait_until(lambda: self.letters("list", dead, "--json")[0], "the letter"))
        self.assertEqual((listed["origin"], listed["group"], listed["letters"]), (name, name, 1))
        return dead

    def test_a_brokers_letter_with_its_record_is_replayed(self):
        self.letters("replay", self.broker_letter("letter-copied", "true"), "--yes")
        self.assertEqual([each.content() for each in self.cli_records("letter-copied")], [(b"k", b"bad", ())] * 2)

    def test_a_brokers_letter_without_its_record_is_refused_and_its_group_can_be_rewound(self):
        name = "letter-bare"
        dead = self.broker_letter(name, "false")
        self.assertIn("lacks the key and value", self.letters("replay", dead, "--yes", code=1)[1])
        self.assertEqual(len(self.cli_records(name)), 1)
        self.wait_until(lambda: self.letters("rewind", dead, "--group", name, "--yes", code=None)[0], "the group's start offset")
        self.assertEqual(self.out("consume", name, "--share-group", name, "-n", "1"), b"bad\n")


if __name__ == "__main__":
    main()
