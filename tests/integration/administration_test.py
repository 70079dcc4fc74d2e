# SPDX-License-Identifier: Apache-2.0
"""Administration of a real broker; Kafka's own tools must see the same."""

import json
import subprocess

from support import ClusterTest, main


class Administration(ClusterTest):
    def described(self, name):
        return self.tool("topics", "--bootstrap-server", self.brokers, "--describe", "--topic", name).decode()

    def test_topic_configuration_changes_are_visible_to_kafkas_own_tools(self):
        self.create("settings")
        self.run_cli("configs", "set", "settings", "retention.ms=3600000", "--append", "cleanup.policy=compact")
        self.wait_until(lambda: b"retention.ms" in self.out("configs", "get", "settings"), "the change")
        self.assertEqual(self.out("configs", "get", "settings").decode().splitlines(),
                         ["topic settings\tcleanup.policy\tdelete,compact\ttopic",
                          "topic settings\tretention.ms\t3600000\ttopic"])
        java = self.described("settings")
        self.assertIn("retention.ms=3600000", java)
        self.assertIn("cleanup.policy=delete,compact", java)
        self.run_cli("configs", "unset", "settings", "retention.ms", "cleanup.policy")
        self.wait_until(lambda: not self.out("configs", "get", "settings"), "the change")
        self.assertNotIn("retention.ms=", self.described("settings"))
        _, told = self.run_cli("configs", "set", "settings", "retention.ms=soon", code=1)
        self.assertIn("INVALID_CONFIG" if self.version > (3, 0) else "INVALID_REQUEST", told)

    def test_broker_and_group_configurations_can_be_changed_and_read_back(self):
        shown = [json.loads(line) for line in self.out("configs", "get", "broker:1", "--all", "--json").splitlines()]
        keys = {each["key"]: each for each in shown}
        self.assertGreater(len(keys), 150)
        self.assertTrue(keys["ssl.keystore.password"]["sensitive"])
        self.run_cli("configs", "set", "broker:1", "log.cleaner.threads=2")
        self.wait_until(lambda: b"log.cleaner.threads\t2\tdynamic broker" in self.out("configs", "get", "broker:1"),
                        "the change")
        self.run_cli("configs", "unset", "broker:1", "log.cleaner.threads")
        self.run_cli("configs", "set", "broker:", "log.cleaner.threads=2")
        self.wait_until(lambda: b"dynamic default of brokers" in self.out("configs", "get", "broker:"), "the change")
        self.run_cli("configs", "unset", "broker:", "log.cleaner.threads")
        if self.version > (3, 0):  # our 2.8 runs without the Log4j that it asks for its loggers
            self.assertIn(b"broker logger 1\troot\t", self.out("configs", "get", "logger:1", "--all"))
        if self.version < (4, 0):
            self.skipTest("groups have configurations since 4.0")
        self.run_cli("configs", "set", "group:readers", "consumer.session.timeout.ms=50000")
        self.wait_until(lambda: self.out("configs", "get", "group:readers") ==
                        b"group readers\tconsumer.session.timeout.ms\t50000\tgroup\n", "the change")

    def test_partitions_are_added(self):
        self.create("grows", partitions=2)
        self.run_cli("topics", "add-partitions", "grows", "5")
        self.assertEqual(len(self.out("topics", "describe", "grows").splitlines()), 5)
        java = self.tool("topics", "--bootstrap-server", self.brokers, "--describe", "--topic", "grows").decode()
        self.assertIn("PartitionCount: 5", java)
        self.assertEqual(self.out("produce", "grows", "-p", "4", "-v", "x"), b"4\t0\n")
        _, told = self.run_cli("topics", "add-partitions", "grows", "3", code=1)
        self.assertIn("INVALID_PARTITIONS", told)

    def test_records_are_deleted(self):
        self.create("shrinks", partitions=2)
        for partition in ("0", "1"):
            self.run_cli("produce", "shrinks", "-p", partition, stdin=b"a\nb\nc\n")
        self.assertEqual(self.out("records", "delete", "shrinks:1", "--before", "2", "--yes"), b"shrinks\t1\t2\n")
        self.assertEqual(self.out("consume", "shrinks", "-p", "1", "-e"), b"c\n")
        self.assertEqual(self.out("records", "delete", "shrinks", "--all", "--yes"), b"shrinks\t0\t3\nshrinks\t1\t3\n")
        self.assertEqual(self.out("consume", "shrinks", "-e"), b"")

    # --- what Kafka's own tools say afterwards --------------------------------------------------------------------------

    def java(self, tool, *arguments):
        return self.tool(f"org.apache.kafka.tools.{tool}", "--bootstrap-server", self.brokers, *arguments).decode()

    def has_new_tools(self):
        return self.version >= (4, 4)

    def test_quotas_that_are_set_are_visible_to_kafkas_own_tools_and_can_be_unset(self):
        self.run_cli("quotas", "set", "user:alice", "producer_byte_rate=1048576", "request_percentage=12.5")
        self.run_cli("quotas", "set", "user:,client-id:import", "consumer_byte_rate=2048")
        self.wait_until(lambda: len(self.out("quotas", "list").splitlines()) == 3, "the quotas")
        self.assertEqual(self.out("quotas", "list", "user:alice"),
                         b"user:alice\tproducer_byte_rate\t1048576\nuser:alice\trequest_percentage\t12.5\n")
        if self.has_new_tools():
            java = self.java("ConfigCommand", "--describe", "--entity-type", "users", "--entity-name", "alice")
            self.assertIn("producer_byte_rate=1048576.0", java)
            self.assertIn("request_percentage=12.5", java)
        self.run_cli("quotas", "unset", "user:alice", "producer_byte_rate", "request_percentage")
        self.run_cli("quotas", "unset", "user:,client-id:import", "consumer_byte_rate")
        self.wait_until(lambda: not self.out("quotas", "list"), "no quota")
        _, told = self.run_cli("quotas", "set", "user:alice", "speed=1", code=1)
        self.assertIn("INVALID_REQUEST", told)

    def test_a_scram_user_that_is_set_is_visible_to_kafkas_own_tools(self):
        if self.version < (3, 5):
            self.skipTest("without ZooKeeper, brokers store passwords since 3.5")
        self.run_cli("users", "set", "carol", "--password-file", "-", "--iterations", "4096", stdin=b"a new secret\n")
        self.wait_until(lambda: self.out("users", "list") == b"carol\tSCRAM-SHA-512\t4096\n", "the user")
        if self.has_new_tools():
            java = self.java("ConfigCommand", "--describe", "--entity-type", "users", "--entity-name", "carol")
            self.assertIn("SCRAM-SHA-512=iterations=4096", java)
        self.run_cli("users", "delete", "carol", "--yes")
        self.wait_until(lambda: not self.out("users", "list"), "no user")
        _, told = self.run_cli("users", "delete", "carol", "--yes", code=1)
        self.assertIn("RESOURCE_NOT_FOUND", told)

    def test_cluster_and_disk_descriptions_agree_with_kafkas_own_tools(self):
        self.create("stored", partitions=2)
        self.run_cli("produce", "stored", "-p", "1", stdin=b"line\n" * 1000)
        disks = [json.loads(line) for line in self.out("cluster", "disks", "--json").splitlines()]
        self.assertEqual([each["broker"] for each in disks], [1])
        stored = [line.split("\t") for line in self.out("cluster", "disks", "--replicas").decode().splitlines()]
        size = {each[3]: int(each[4]) for each in stored if each[2] == "stored"}
        self.assertEqual(size["0"], 0)
        self.assertGreater(size["1"], 100)
        listed = [line.split("\t") for line in self.out("topics", "list", "--filter", "stored", "--sizes").decode().splitlines()]
        self.assertEqual(listed, [["stored", "2", "2", "1000", str(size["1"])]])
        if self.has_new_tools():
            java = self.java("LogDirsCommand", "--describe", "--topic-list", "stored")
            self.assertIn(f'"partition":"stored-1","size":{size["1"]}', java)
            features = self.java("FeatureCommand", "describe")
            for line in self.out("cluster", "features").decode().splitlines():
                name, level, *_ = line.split("\t")
                if name != "metadata.version":
                    self.assertRegex(features, rf"Feature: {name}\s.*FinalizedVersionLevel: {level}\s")
            leader = next(line for line in self.out("cluster", "quorum").splitlines() if b"\tleader\t" in line)
            quorum = self.tool("org.apache.kafka.tools.MetadataQuorumCommand", "--bootstrap-server", self.brokers, "describe",
                               "--status").decode()
            self.assertRegex(quorum, rf"LeaderId:\s+{leader.split()[0].decode()}\b")

    def test_reassign_accepts_the_current_replicas_and_rejects_an_unknown_broker(self):
        self.create("moves", partitions=2)
        _, told = self.run_cli("reassign", "plan", "moves", code=1)
        self.assertIn("no replicas need to move", told)
        plan = b'{"version":1,"partitions":[{"topic":"moves","partition":0,"replicas":[1]}]}'
        self.run_cli("reassign", "start", "-", "--yes", stdin=plan)
        self.assertEqual(self.run_cli("reassign", "status")[1], "no reassignments in progress\n")
        _, told = self.run_cli("reassign", "start", "-", "--yes", stdin=plan.replace(b"[1]", b"[7]"), code=1)
        self.assertIn("INVALID_REPLICA_ASSIGNMENT", told)
        self.assertEqual(self.out("cluster", "elect-leaders", "moves"), b"")

    def test_an_open_transaction_is_listed_described_and_aborted(self):
        if self.version < (3, 0):
            self.skipTest("brokers list transactions since 3.0")
        self.create("opened")
        producer = subprocess.Popen([self.cli, "produce", "opened", "--transactional-id", "left-open", "--linger", "0"],
                                    stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, env=self.environment())
        self.addCleanup(producer.communicate)
        self.addCleanup(producer.kill)
        producer.stdin.write(b"typed\n")
        producer.stdin.flush()
        self.wait_until(lambda: b"left-open" in self.out("transactions", "list", "--state", "Ongoing"), "the transaction")
        self.wait_until(lambda: self.out("transactions", "producers", "opened", "--open"), "the producer")
        described = json.loads(self.out("transactions", "describe", "left-open", "--json"))
        self.assertEqual(described["partitions"], [{"topic": "opened", "partition": 0}])
        if self.has_new_tools():
            java = self.java("TransactionsCommand", "describe", "--transactional-id", "left-open")
            self.assertIn(f"{described['producer_id']}", java)
            self.assertIn("opened-0", java)
        self.run_cli("transactions", "abort", "left-open", "--yes")
        self.wait_until(lambda: not self.out("transactions", "producers", "opened", "--open"), "the end")
        self.assertEqual(self.out("consume", "opened", "--read-committed", "-e"), b"")


if __name__ == "__main__":
    main()
