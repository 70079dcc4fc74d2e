# SPDX-License-Identifier: Apache-2.0
"""kafka-cli on the fake cluster: rules, users, quotas, transactions, disks, moves, and tables that go on.

Usage: cli_cluster_test.py KAFKA_CLI [unittest's own arguments]
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
import unittest

import cli_test
from cli_test import PATIENCE, CliTest, Fake


def rows(out):
    return [line.split("\t") for line in out.decode().splitlines()]


class Access(CliTest):
    @classmethod
    def setUpClass(cls):
        cls.fake = Fake("--config", "authorizer.class.name=any", "--config", "allow.everyone.if.no.acl.found=true")

    def test_a_quota_entity_may_be_a_certificate_subject_but_not_a_misspelled_type(self):
        for name in ("CN=a,OU=b", "CN=a,O=Shop\\, Inc.,OU=urn:b"):
            self.run_cli("quotas", "set", f"user:{name},client-id:c", "producer_byte_rate=5")
            self.assertEqual(json.loads(self.out("quotas", "list", f"user:{name}", "--json")),
                             {"user": name, "client-id": "c", "key": "producer_byte_rate", "value": 5})
            self.run_cli("quotas", "unset", f"client-id:c,user:{name}", "producer_byte_rate")
            self.assertEqual(self.out("quotas", "list", f"user:{name}"), b"")
        for entity in ("user:alice,bob", "user:CN=a,clientid:c", "user:CN=a,client-id=c", "user:CN=a,"):
            self.run_cli("quotas", "set", entity, "producer_byte_rate=5", code=2)

    def test_rules_are_added_found_and_deleted(self):
        self.assertEqual(rows(self.out("acls", "add", "alice", "read,describe", "orders", "group:billing")),
                         [["allow", "User:alice", "*", operation, kind, "literal", name]
                          for kind, name in (("topic", "orders"), ("group", "billing"))
                          for operation in ("read", "describe")])
        self.run_cli("acls", "add", "User:bob", "write", "ord*", "--host", "10.0.0.7", "--deny")
        self.assertEqual(len(rows(self.out("acls", "list"))), 5)
        self.assertEqual(rows(self.out("acls", "list", "orders", "--operation", "read")),
                         [["allow", "User:alice", "*", "read", "topic", "literal", "orders"]])
        self.assertIn(["deny", "User:bob", "10.0.0.7", "write", "topic", "prefixed", "ord"],
                      rows(self.out("acls", "list", "orders", "--matching")))
        shown = [json.loads(line) for line in self.out("acls", "list", "--principal", "bob", "--json").splitlines()]
        self.assertEqual([(each["permission"], each["name"]) for each in shown], [("deny", "ord")])
        self.run_cli("acls", "delete", code=2)
        self.run_cli("acls", "delete", "--principal", "alice", code=2)
        _, told = self.run_cli("acls", "delete", "--principal", "alice", "--dry-run")
        self.assertIn("dry run: these rules would be deleted", told)
        out, told = self.run_cli("acls", "delete", "--principal", "alice", "--yes")
        self.assertEqual(len(rows(out)), 4)
        self.assertIn("deleted 4 rule(s)", told)
        self.assertEqual(len(rows(self.out("acls", "list"))), 1)
        for wrong in (("alice", "fly", "t"), ("alice", "read", "table:t"), ("alice", "read", "group:")):
            self.run_cli("acls", "add", *wrong, code=2)

    def test_quotas_are_listed_after_set_and_removed_by_unset(self):
        self.run_cli("quotas", "set", "user:alice", "producer_byte_rate=1048576", "request_percentage=12.5")
        self.run_cli("quotas", "set", "user:", "consumer_byte_rate=5")
        self.assertEqual(rows(self.out("quotas", "list")),
                         [["user:", "consumer_byte_rate", "5"], ["user:alice", "producer_byte_rate", "1048576"],
                          ["user:alice", "request_percentage", "12.5"]])
        self.run_cli("quotas", "unset", "user:alice", "producer_byte_rate")
        self.assertEqual(rows(self.out("quotas", "list", "user:alice")), [["user:alice", "request_percentage", "12.5"]])
        _, told = self.run_cli("quotas", "set", "ip:127.0.0.1", "producer_byte_rate=5", code=1)
        self.assertIn("Invalid configuration key producer_byte_rate", told)
        for wrong in (("alice", "producer_byte_rate=1"), ("user:a", "producer_byte_rate=much"), ("user:a", "speed")):
            self.run_cli("quotas", "set", *wrong, code=2)


class LiveTables(CliTest):
    def test_watch_refreshes_lag_and_rates_repeatedly(self):
        name = self.topic(partitions=2)
        self.run_cli("produce", name, stdin=b"a\nb\nc\n")
        self.run_cli("groups", "reset-offsets", "readers", "-t", name, "--to-earliest", "--yes")
        self.assertEqual(rows(self.out("groups", "lag", "readers", "--by-topic")), [["readers", name, "3"]])
        lag = self.start("groups", "lag", "readers", "-s", "--watch", "--interval", "100ms")
        self.assertEqual([lag.stdout.readline() for _ in range(3)], [b"readers\t3\n", b"\n", b"readers\t3\n"])
        lag.send_signal(signal.SIGINT)
        self.assertEqual(lag.wait(PATIENCE), 130)
        rate = rows(self.out("topics", "rate", name, "--interval", "100ms"))
        self.assertEqual((rate[0][0], rate[0][2]), (name, "3"))
        self.run_cli("topics", "rate", "--interval", "soon", code=2)

    def test_topics_and_groups_are_filtered_and_measured(self):
        name = self.topic(partitions=2)
        self.run_cli("produce", name, stdin=b"a\nb\nc\n")
        self.assertEqual(self.out("topics", "list", "--filter", f".*{name[5:]}"), f"{name}\n".encode())
        self.assertEqual(self.out("topics", "list", "--filter", name[:-1]), b"")
        size = rows(self.out("topics", "list", "--filter", name, "--sizes"))[0]
        self.assertEqual(size[:4], [name, "2", "2", "3"])
        self.assertGreater(int(size[4]), 60)
        self.run_cli("topics", "list", "--filter", "(", code=2)
        self.run_cli("topics", "create", f"{name}-more")
        self.assertEqual({row[0] for row in rows(self.out("topics", "describe", "--pattern", f"{name}.*"))},
                         {name, f"{name}-more"})
        _, told = self.run_cli("topics", "delete", "--pattern", f"{name}-.*", "--dry-run")
        self.assertIn(f"dry run: this would delete topic {name}-more", told)
        self.run_cli("topics", "delete", "--pattern", f"{name}-.*", "--yes")
        self.assertEqual(self.out("topics", "list", "--filter", f"{name}.*"), f"{name}\n".encode())
        for words in (("delete",), ("delete", "a", "--pattern", "a"), ("alter", "--pattern", "(", "--partitions", "2")):
            self.run_cli("topics", *words, code=2)
        self.run_cli("groups", "reset-offsets", "one", "-t", name, "--to-earliest", "--yes")
        self.run_cli("groups", "reset-offsets", "two", "-t", name, "--to-earliest", "--yes")
        self.assertEqual([row[0] for row in rows(self.out("groups", "list", "--filter", "on.*"))], ["one"])


    def test_internal_topics_match_only_patterns_with_underscores_and_must_be_named_to_be_changed(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"a\n")
        self.run_cli("groups", "reset-offsets", "lookers", "-t", name, "--to-earliest", "--yes")
        internal = "__consumer_offsets"
        for command in (("topics", "list", "--filter"), ("topics", "describe", "--pattern"),
                        ("topics", "rate", "--interval", "100ms", "--filter")):
            with self.subTest(command):
                self.assertIn(internal.encode(), self.out(*command, "__.*"))
                self.assertNotIn(internal.encode(), self.out(*command, ".*"))
        self.assertIn(internal.encode(), self.out("topics", "describe", "--internal"))
        self.out("consume", "-e", "--pattern", "__.*")  # an error if no topic matched
        for command in (("delete", "--yes"), ("alter", "--config", "retention.ms=1")):
            _, told = self.run_cli("topics", *command, "--pattern", "__.*", code=1)
            self.assertIn("internal topics, which must be named explicitly", told)
        self.assertIn(internal.encode(), self.out("topics", "list", "--internal"))

    def test_topics_alter_with_a_pattern_lists_the_affected_topics(self):
        for each in ("team-1", "team-2", "other"):
            self.run_cli("topics", "create", each)
        change = ("topics", "alter", "--pattern", "team-.*", "--config", "retention.ms=5000")
        _, told = self.run_cli(*change, "--dry-run")
        self.assertEqual(told, "the cluster would accept this change for topics team-1, team-2; nothing was changed\n")
        self.assertEqual(self.out("configs", "get", "team-1"), b"")
        _, told = self.run_cli(*change)
        self.assertEqual(told.splitlines()[1:], ["changing topics team-1, team-2", "changed topics team-1, team-2"])
        self.assertIn(b"5000", self.out("configs", "get", "team-2"))
        # What took the change is told although another did not.
        _, told = self.run_cli("topics", "alter", "team-1", "absent", "--partitions", "3", code=1)
        self.assertEqual(told.splitlines()[1], "changed topic team-1")
        self.assertIn("absent", told.splitlines()[2])
        _, told = self.run_cli("topics", "alter", "team-1", "--replication-factor", "9", "--config", "retention.ms=7", code=2)
        self.assertIn("the number of brokers, which is 3", told)
        self.assertIn(b"5000", self.out("configs", "get", "team-1"))

    def test_topic_sizes_omit_the_records_field_for_compacted_and_transactional_topics(self):
        def sized(topic):
            return json.loads(self.out("topics", "list", "--sizes", "--json", "--filter", topic))

        plain, ended, compacted = "sized-plain", "sized-ended", "sized-compacted"
        self.run_cli("topics", "create", plain, ended, compacted)
        self.run_cli("produce", plain, stdin=b"a\nb\n")
        self.assertEqual((sized(plain)["offsets"], sized(plain)["records"]), (2, 2))
        self.run_cli("produce", ended, "--transactional-id", "sizes", stdin=b"a\n")
        self.assertEqual(sized(ended)["offsets"], 2)
        self.assertNotIn("records", sized(ended))
        self.run_cli("configs", "set", compacted, "cleanup.policy=compact")
        self.assertNotIn("records", sized(compacted))


class Brokers(CliTest):
    def test_acl_commands_fail_on_a_cluster_without_an_authorizer(self):
        out, told = self.run_cli("acls", "add", "alice", "read", "orders", code=1)
        self.assertEqual(out, b"")
        self.assertIn("SECURITY_DISABLED", told)

    def test_groups_client_metrics_and_loggers_have_configurations(self):
        for resource, key, value, wrong in (("group:g", "consumer.session.timeout.ms", "50000", "1"),
                                            ("metrics:m", "interval.ms", "5000", "5"), ("logger:1", "root", "DEBUG", "LOUD")):
            self.run_cli("configs", "set", resource, f"{key}={value}")
            self.assertIn(f"\t{key}\t{value}\t".encode(), self.out("configs", "get", resource))
            for bad in (f"{key}={wrong}", "no.such.key=1"):
                self.run_cli("configs", "set", resource, bad, code=1)
            self.run_cli("configs", "unset", resource, key)
            self.assertNotIn(f"\t{key}\t{value}\t".encode(), self.out("configs", "get", resource))

    def test_the_cluster_is_described(self):
        self.assertEqual([row[0] for row in rows(self.out("cluster", "describe"))], ["1", "2", "3"])
        self.assertEqual(len(json.loads(self.out("cluster", "describe", "--json"))["brokers"]), 3)
        self.assertIn("transaction.version", [row[0] for row in rows(self.out("cluster", "features"))])
        self.run_cli("cluster", "set-features", "transaction.version=1", code=1)
        self.run_cli("cluster", "set-features", "transaction.version=1", "--downgrade", "--dry-run")
        self.assertIn(["transaction.version", "2", "0", "2"], rows(self.out("cluster", "features")))
        self.run_cli("cluster", "set-features", "transaction.version=1", "--downgrade")
        self.assertIn(["transaction.version", "1", "0", "2"], rows(self.out("cluster", "features")))
        self.run_cli("cluster", "set-features", "transaction.version=2")
        for wrong in ("transaction.version", "=1", "transaction.version=x", "transaction.version=-1"):
            self.run_cli("cluster", "set-features", wrong, code=2)
        self.assertEqual([row[1] for row in rows(self.out("cluster", "quorum"))], ["leader", "voter", "voter"])
        name = self.topic(partitions=3)
        self.run_cli("produce", name, stdin=b"a\nb\nc\n")
        disks = rows(self.out("cluster", "disks"))
        self.assertEqual([row[0] for row in disks], ["1", "2", "3"])
        replicas = [row for row in rows(self.out("cluster", "disks", "--replicas")) if row[2] == name]
        self.assertEqual(sorted(row[3] for row in replicas), ["0", "1", "2"])

    def test_partitions_move_by_a_plan_and_get_more_replicas(self):
        name = self.topic(partitions=3)
        plan, told = self.run_cli("reassign", "plan", name, "--replication-factor", "2", "--to", "1,2")
        self.assertIn("of 3 partitions would change", told)
        self.assertEqual({tuple(sorted(each["replicas"])) for each in json.loads(plan)["partitions"]}, {(1, 2)})
        self.run_cli("reassign", "start", "-", stdin=plan, code=2)
        with tempfile.NamedTemporaryFile() as file:
            file.write(plan)
            file.flush()
            self.run_cli("reassign", "start", file.name, "--throttle", "1000000", "--yes")
        self.assertIn(b"leader.replication.throttled.rate\t1000000\tdynamic broker", self.out("configs", "get", "broker:1"))
        self.assertIn(b"throttled.replicas", self.out("configs", "get", name))
        self.run_cli("reassign", "throttle", "2000000")
        self.assertIn(b"leader.replication.throttled.rate\t2000000\tdynamic broker", self.out("configs", "get", "broker:1"))
        self.run_cli("reassign", "throttle", "0", code=2)
        self.run_cli("reassign", "unthrottle")
        _, told = self.run_cli("reassign", "throttle", "2000000", code=1)
        self.assertIn("no broker is throttled", told)
        self.assertEqual(self.out("configs", "get", name), b"")
        described = rows(self.out("topics", "describe", name))
        self.assertEqual({tuple(sorted(row[2].split(","))) for row in described}, {("1", "2")})
        out, told = self.run_cli("reassign", "status")
        self.assertEqual((out, told), (b"", "no reassignments in progress\n"))
        self.run_cli("reassign", "cancel", "--yes")
        _, told = self.run_cli("reassign", "plan", name, "--to", "1,2", code=1)
        self.assertIn("no replicas need to move", told)
        self.run_cli("reassign", "plan", name, "--to", "1,9", code=2)
        self.run_cli("reassign", "start", "-", "--yes", stdin=b"{}", code=2)

        self.run_cli("topics", "alter", name, "--replication-factor", "3", "--partitions", "4", "--config",
                     "retention.ms=5000")
        described = rows(self.out("topics", "describe", name))
        self.assertEqual(len(described), 4)
        self.assertEqual({len(row[2].split(",")) for row in described}, {3})
        self.assertIn(b"retention.ms\t5000", self.out("configs", "get", name))
        self.run_cli("topics", "alter", name, code=2)

    def test_preferred_replicas_become_leaders_again(self):
        self.out("cluster", "elect-leaders")
        self.assertEqual(self.out("cluster", "elect-leaders"), b"")
        self.run_cli("cluster", "elect-leaders", "--unclean", code=2)


class OpenTransactions(CliTest):
    def test_an_open_transaction_is_found_and_aborted(self):
        name = self.topic()
        producer = self.start("produce", name, "--transactional-id", "load", "--linger", "0", stdin=subprocess.PIPE)
        producer.stdin.write(b"typed\n")
        producer.stdin.flush()
        while not (listed := rows(self.out("transactions", "list", "--state", "ongoing"))):
            pass
        self.assertEqual(listed[0][:2], ["load", "Ongoing"])
        self.run_cli("produce", name, "--transactional-id", "over", stdin=b"x\n")
        self.run_cli("produce", name, "--transactional-id", "unused")
        self.assertEqual([row[:2] for row in rows(self.out("transactions", "list"))],
                         [["load", "Ongoing"], ["over", "CompleteCommit"], ["unused", "Empty"]])
        self.assertEqual([row[0] for row in rows(self.out("transactions", "list", "--open-for", "1ms"))], ["load"])
        described = json.loads(self.out("transactions", "describe", "load", "--json"))
        self.assertEqual(described["partitions"], [{"topic": name, "partition": 0}])
        while not (active := rows(self.out("transactions", "producers", name, "--open"))):
            pass
        self.assertEqual(active[0][2], str(described["producer_id"]))
        self.assertEqual(active[0][6], "0")
        self.run_cli("transactions", "abort", "load", code=2)
        _, told = self.run_cli("transactions", "abort", "load", "--yes")
        self.assertIn("aborted the transaction and fenced the producer of load", told)
        self.assertEqual(self.out("transactions", "list", "--state", "Ongoing"), b"")
        _, told = self.run_cli("transactions", "abort", "absent", "--yes", code=1)
        self.assertIn("absent", told)
        _, told = self.run_cli("transactions", "abort", "--partition", f"{name}:0", "--start", "0", "--yes", code=1)
        self.assertIn("no open transaction starts at offset 0", told)
        self.run_cli("transactions", "abort", "--partition", name, "--yes", code=2)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
