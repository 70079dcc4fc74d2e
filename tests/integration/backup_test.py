# SPDX-License-Identifier: Apache-2.0
"""kafka-cli restore on a real broker that the test starts, by a user who cannot see the broker's settings."""

import os
import tempfile
import time
from pathlib import Path

from support import PATIENCE, ClusterTest, main

OLD_RECORD = b'{"value":"old","timestamp":1000}\n'


def acls(kind, name, operations):
    resource = f"{{type: {kind}, pattern: {name}, patternType: LITERAL}}"
    return ("apiVersion: kafka.jikkou.io/v1\nkind: KafkaPrincipalAuthorization\nmetadata: {name: 'User:ANONYMOUS'}\n"
            f"spec: {{acls: [{{resource: {resource}, type: ALLOW, operations: [{operations}]}}]}}\n").encode()


class Restores(ClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), settings=("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                                 "allow.everyone.if.no.acl.found=true", "log.retention.ms=-1"))
        super().setUpClass()

    def setUp(self):
        self.backup = Path(self.enterContext(tempfile.TemporaryDirectory())) / "backup"
        self.allow("cluster", "kafka-cluster", "CLUSTER_ACTION, ALTER")  # the broker is this user too

    def allow(self, *rule):
        self.run_cli("apply", "-", "--yes", "--force", "--timeout", "60s", stdin=acls(*rule))

    def wait_until(self, condition):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline)

    def save_and_delete(self, name, inherited_ms, own_ms=None):
        """Leaves a backup of one old record, as if from a cluster with this retention."""
        self.create(name)
        self.run_cli("produce", name, "--json", stdin=OLD_RECORD)
        self.run_cli("backup", self.backup, name)
        self.run_cli("topics", "delete", name, "--yes")
        self.wait_until(lambda: name.encode() not in self.out("topics", "list").split())
        (self.backup / f"{name}.cfg").write_text(f"cleanup.policy=delete\nretention.ms={inherited_ms}\n")
        if own_ms:
            with (self.backup / "cluster.yaml").open("a") as settings:
                settings.write(f"  configs: {{retention.ms: {own_ms}}}\n")

    def test_an_inherited_retention_that_would_delete_the_records_is_raised(self):
        self.save_and_delete("inherits", 3_600_000)
        self.assertIn("its saved records exceed 3600000", self.run_cli("restore", self.backup)[1])
        self.assertRegex(self.out("configs", "get", "inherits"), rb"\tretention.ms\t\d{13}\t")
        self.assertEqual(self.kcat_values("inherits"), b"old\n")

    def test_a_topics_own_retention_is_found_in_a_dry_run_and_its_deleted_records_can_be_restored(self):
        self.save_and_delete("own", -1, own_ms=5000)
        self.assertIn("its saved records exceed 5000", self.run_cli("restore", self.backup, "--dry-run")[1])
        self.run_cli("restore", self.backup, "--no-keep-records")
        self.wait_until(lambda: self.out("offsets", "own") == b"own\t0\t1\t1\n")
        self.run_cli("restore", self.backup, "--keep-records")
        self.assertEqual(self.kcat_values("own"), b"old\n")

    def test_a_user_who_cannot_set_inherited_limits_learns_that_the_topic_was_created(self):
        self.save_and_delete("fixed", 10**15)
        self.allow("topic", "fixed", "CREATE, READ, WRITE, DESCRIBE_CONFIGS")
        self.assertIn("the topics exist now", self.run_cli("restore", self.backup, code=1)[1])

    def kcat_values(self, name):
        return self.kcat("-C", "-t", name, "-e", "-q")


if __name__ == "__main__":
    main()
