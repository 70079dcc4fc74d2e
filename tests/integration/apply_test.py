# SPDX-License-Identifier: Apache-2.0
"""kafka-cli export and apply on a real broker with an authorizer, which the test starts."""

import os
from pathlib import Path

from support import ClusterTest, main

SAMPLE = (Path(__file__).resolve().parents[1] / "fake" / "exported_cluster.yaml").read_bytes()


def topic(name, *configs):
    """`configs` begin on line 6."""
    head = f"apiVersion: kafka.jikkou.io/v1\nkind: KafkaTopic\nmetadata: {{name: {name}}}\nspec:\n  configs:\n"
    return (head + "".join(f"    {each}\n" for each in configs)).encode()


class Apply(ClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), settings=("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                                 "super.users=User:ANONYMOUS", "log.retention.hours=2"))
        super().setUpClass()

    def apply(self, text, *options, code=0):
        return self.run_cli("apply", "-", "--yes", "--prune", "--timeout", "60s", *options, stdin=text, code=code)

    def test_an_applied_export_is_exported_again_and_seen_by_kafkas_tools(self):
        self.apply(SAMPLE)
        self.assertEqual(self.out("export", "1e3", "no", "--only", "topics,acls,quotas"), SAMPLE)
        self.assertEqual(self.apply(SAMPLE, "--dry-run")[0], b"")
        self.apply(SAMPLE.replace(b"READ, ", b""), "--force")
        java = self.tool("org.apache.kafka.tools.AclCommand", "--bootstrap-server", self.brokers, "--list")
        self.assertIn(b"principal=User:CN=a,OU=b, host=*, operation=DESCRIBE_CONFIGS, permissionType=ALLOW", java)
        self.assertNotIn(b"operation=READ", java)

    def test_values_that_the_broker_normalizes_are_no_drift(self):
        text = topic("normalized", "min.cleanable.dirty.ratio: 0.00010", "preallocate: 'FALSE'", "cleanup.policy: delete, compact", "flush.ms: +0500")
        self.apply(text)
        self.assertIn(b'"1.0E-4"', self.out("export", "normalized"))
        self.assertEqual(self.apply(text, "--dry-run")[0], b"")

    def test_pruning_retention_shows_the_brokers_value_and_needs_force(self):
        self.apply(topic("kept", "retention.ms: -1"))
        self.assertIn(b"retention.ms: -1 -> 7200000 (default)  [--force", self.apply(topic("kept"), code=2)[0])
        self.apply(topic("kept"), "--force")
        self.assertIn(b"\tretention.ms\t7200000\t", self.out("configs", "get", "kept", "--all"))

    def test_only_the_rejected_setting_gets_its_line(self):
        self.apply(topic("old"))
        for name in ("old", "new"):
            _, told = self.apply(topic(name, "flush.ms: 5", "segment.bytes: 5.54288e+06"), code=1)
            self.assertRegex(told, "line 7: .*segment.bytes.*\n.*1 problem; nothing was changed")


if __name__ == "__main__":
    main()
