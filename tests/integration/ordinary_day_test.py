# SPDX-License-Identifier: Apache-2.0
"""The manual's everyday recipes of kafka-cli, with default flags and only the documented permissions, on a cluster in use.

The cluster has busy topics, of which one is compacted, two exactly-once jobs, a job whose transactions stay open for seconds,
and a schema registry that refuses everybody.
"""

import gzip
import http.server
import itertools
import json
import os
import signal
import subprocess
import tempfile
import threading
from pathlib import Path

from chaos import ChaosTest
from support import PATIENCE, main, now

DAY_MS = 86_400_000
SLOW_TRANSACTION_SECONDS = 3
# The topics that the cluster's own applications use. No recipe may change their settings.
TOPICS = ("orders", "balances", "invoices", "balances-copy", "ledger", "orders-dead")
PERMISSIONS = {
    "reader": [("read", "orders", "balances", "invoices", "ledger", "orders-dead", "group:reader-*")],
    "writer": [("write", "orders", "transactional-id:load-*")],
    # docs/copying.md, "Permissions"
    "copier": [("read,describe-configs", "orders", "balances", "invoices", "ledger", "orders-dead"),
               ("write", "orders"),
               ("read,write,create,describe-configs", "copied-*"),
               ("read,write,create", "_kafka-cli-copy"),
               ("write", "transactional-id:_kafka-cli-copy*")],
    # docs/backup.md: for named topics, only those topics and their groups
    "keeper": [("read,describe-configs", *TOPICS), ("all", "returns"), ("read", "group:*")],
}


class RefusingRegistry(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b'{"error_code": 40301, "message": "User is denied operation Read"}'
        self.send_response_only(403)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class OrdinaryDay(ChaosTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), secure=True, settings=("allow.everyone.if.no.acl.found=false",))
        super().setUpClass()

    def setUp(self):
        super().setUp()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.is_over = threading.Event()
        self.applications = []
        self.addCleanup(self.stop_applications)
        self.create_topics()
        self.create_users()
        self.start_applications()

    # --- the cluster ----------------------------------------------------------------------------------------------------

    def create_topics(self):
        self.create("orders", f"retention.ms={DAY_MS}", partitions=3)
        self.create("invoices", partitions=3)
        for name in ("balances", "balances-copy"):
            self.create(name, "cleanup.policy=compact", "segment.ms=500", "min.cleanable.dirty.ratio=0.01", partitions=2)
        for name in ("ledger", "orders-dead", "returns"):
            self.create(name)
        self.run_cli("produce", "returns", stdin=b"".join(b"%d\n" % number for number in range(10)))
        letters = [{"key": "customer-42", "value": json.dumps({"customer": {"id": 42}, "letter": number}), "timestamp": now() - 3 * DAY_MS}
                   for number in range(5)]
        self.run_cli("produce", "orders-dead", "--json", stdin="\n".join(map(json.dumps, letters)).encode())

    def create_users(self):
        registry = http.server.ThreadingHTTPServer(("127.0.0.1", 0), RefusingRegistry)
        threading.Thread(target=registry.serve_forever, daemon=True).start()
        self.addCleanup(registry.server_close)
        self.addCleanup(registry.shutdown)
        sample = (self.cluster.folder / "clients/sasl_plaintext-scram-sha-512.properties").read_text(encoding="utf-8")
        servers = next(line for line in sample.splitlines() if line.startswith("bootstrap.servers="))
        for user, rules in PERMISSIONS.items():
            self.run_cli("users", "set", user, "--password-file", "-", stdin=b"test\n")
            for operations, *resources in rules:
                self.run_cli("acls", "add", user, operations, *resources)
            settings = (servers, "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512", f"sasl.username={user}",
                        "sasl.password=test", f"schema.registry.url=http://127.0.0.1:{registry.server_port}")
            (self.folder / user).write_text("\n".join(settings) + "\n", encoding="utf-8")
        self.wait_until(lambda: self.run_as("keeper", "offsets", "returns", code=None), "the last user's permissions")

    def start_applications(self):
        def order(number):
            return f'customer-{number % 50}\t{{"customer":{{"id":{number % 50}}},"total":{number}}}'

        self.in_background(self.keep_producing, "orders", order)
        self.in_background(self.keep_producing, "balances", lambda number: f"account-{number % 20}\t{number}")
        self.in_background(self.keep_transaction_open)
        self.jobs = [self.start("chaos_processor", "--brokers", self.brokers, "--from", source, "--to", target,
                                "--group", f"{target}-job", "--transactional-id", f"{target}-job")
                     for source, target in (("orders", "invoices"), ("balances", "balances-copy"))]
        self.wait_until(lambda: len(self.committed("invoices")) >= 100, "the first job's output")
        self.wait_until(lambda: len(self.committed("ledger")) >= 3, "the first slow transaction")
        self.wait_until(lambda: self.has_gaps("balances"), "compaction")

    def in_background(self, work, *arguments):
        self.applications.append(threading.Thread(target=work, args=arguments))
        self.applications[-1].start()

    def stop_applications(self):
        self.is_over.set()
        for each in self.applications:
            each.join(PATIENCE)

    def producer(self, topic, *options):
        return subprocess.Popen([self.cli, "produce", topic, "-q", *options], stdin=subprocess.PIPE, env=self.environment(), bufsize=0)

    def keep_producing(self, topic, line_of):
        with self.producer(topic, "-K", r"\t") as producer:
            for number in itertools.count():
                producer.stdin.write(f"{line_of(number)}\n".encode())
                if self.is_over.wait(0.01):
                    return

    def keep_transaction_open(self):
        for number in itertools.count():
            with self.producer("ledger", "--transactional-id", "ledger") as producer:
                for part in range(SLOW_TRANSACTION_SECONDS):
                    producer.stdin.write(f"{number}.{part}\n".encode())
                    if self.is_over.wait(1):
                        return

    # --- looking --------------------------------------------------------------------------------------------------------

    def run_as(self, user, *arguments, **more):
        return self.out(*arguments, "-F", str(self.folder / user), **more)

    def lines_as(self, user, *arguments):
        return self.run_as(user, *arguments).decode().splitlines()

    def committed(self, topic):
        """As kcat reads them, which ends at an open transaction."""
        return self.kcat_records(topic, "-X", "fetch.wait.max.ms=1")

    def has_gaps(self, topic):
        records = self.committed(topic)
        return records and len(records) < max(each.offset for each in records)

    def settings(self):
        return self.out("export", *TOPICS)

    def assert_includes(self, actual, expected):
        self.assertTrue(expected)
        self.assertEqual(set(expected) - set(actual), set())

    # --- the recipes ----------------------------------------------------------------------------------------------------

    def test_the_recipes_do_their_job_and_change_no_setting(self):
        before = self.settings()
        self.assertIn(b"retention.ms", before)
        for recipe in (self.read_to_the_end, self.read_the_latest, self.search, self.read_for_a_group, self.send, self.replay,
                       self.copy, self.back_up_and_restore):
            with self.subTest(recipe.__name__):
                recipe()
        self.assertEqual(self.settings(), before)
        for job in self.jobs:
            self.assertEqual(job.finish(signal.SIGTERM)[0], 0, job.lines[-3:])

    def read_to_the_end(self):
        for topic in ("orders", "invoices", "ledger"):
            existing = self.committed(topic)
            read = self.run_as("reader", "consume", topic, "-e", "--no-registry", "--json").splitlines()
            self.assert_includes(map(self.from_json, read), existing)
        self.assertEqual(len(set(self.lines_as("reader", "consume", "balances", "-e", "-f", r"%k\n"))), 20)

    def read_the_latest(self):
        for options in (("--last", "3"), ("-o", "-3", "-e")):
            lines = self.lines_as("reader", "consume", "ledger", *options)
            transaction = lines[0].split(".")[0]
            self.assertEqual(lines, [f"{transaction}.{part}" for part in range(3)])
        self.assertEqual(len(self.lines_as("reader", "consume", "invoices", "--last", "10")), 10)
        self.assertEqual(len(self.lines_as("reader", "consume", "balances", "--last", "10")), 10)
        self.assertEqual(len(self.lines_as("reader", "consume", "invoices", "--last", "1", "--key", "customer-7")), 1)

    def search(self):
        found = self.lines_as("reader", "consume", "invoices", "-e", "--where", "/customer/id=42", "--where", "/total<50")
        self.assertEqual(found, ['{"customer":{"id":42},"total":42}'])
        records = self.committed("invoices")
        begin, end = (sorted(each.timestamp for each in records)[index] for index in (10, 60))
        wanted = sorted(each.value.decode() for each in records if begin <= each.timestamp < end)
        self.assertEqual(sorted(self.lines_as("reader", "consume", "invoices", "-o", f"@{begin}:{end}")), wanted)
        self.assertEqual(sorted(self.lines_as("reader", "consume", "invoices", "-o", f"@{begin}:{end}", "--assume-ordered")), wanted)
        self.assertGreater(json.loads(self.run_as("reader", "topics", "analyze", "invoices", "-o", "-1h", "--json"))["records"], 0)

    def read_for_a_group(self):
        existing = [each.value.decode() for each in self.committed("invoices")]
        first = self.lines_as("reader", "consume", "invoices", "--group", "reader-billing", "-e")
        self.assert_includes(first, existing)
        second = self.lines_as("reader", "consume", "invoices", "--group", "reader-billing", "-e")
        self.assertEqual(set(first) & set(second), set())
        self.assertTrue(self.lines_as("reader", "groups", "lag", "reader-billing", "--time"))

    def send(self):
        self.run_as("writer", "produce", "orders", stdin=b"plain text\n")
        self.run_as("writer", "produce", "orders", "-k", "customer-7", "-v", "one value")
        (self.folder / "orders.txt").write_text("from a file\n", encoding="utf-8")
        self.run_as("writer", "produce", "orders", "--transactional-id", "load-7", str(self.folder / "orders.txt"))
        # The timestamp is in seconds by mistake. A user who may change the topic must not do so either.
        line = json.dumps({"value": "in seconds", "timestamp": now() // 1000}).encode()
        self.run_cli("produce", "orders", "--json", stdin=line)
        wanted = {b"plain text", b"one value", b"from a file", b"in seconds"}
        self.wait_until(lambda: wanted <= {each.value for each in self.committed("orders")}, "the sent records")

    def count_letters(self):
        return sum(b'"letter"' in each.value for each in self.committed("orders"))

    def replay(self):
        letters = self.run_as("reader", "consume", "orders-dead", "-e", "--where", "/customer/id=42", "--json")
        self.run_as("writer", "produce", "orders", "--json", stdin=letters)
        self.assertEqual(self.count_letters(), 5)
        self.run_cli("produce", "orders", "--json", stdin=letters)
        self.assertEqual(self.count_letters(), 10)

    def copy(self):
        for topic in ("invoices", "ledger"):
            existing = [each.content() for each in self.committed(topic)]
            self.run_as("copier", "copy", topic, "--to-topic", f"copied-{topic}")
            self.assert_includes([each.content() for each in self.cli_records(f"copied-{topic}")], existing)
        self.run_as("copier", "copy", "balances", "--to-topic", "copied-balances")
        self.assertEqual(len({each.key for each in self.cli_records("copied-balances")}), 20)
        self.run_as("copier", "copy", "orders", "--to-topic", "copied-recent", "-o", "-24h", "--dry-run")

        self.create("copied-letters", partitions=3)
        self.run_cli("produce", "copied-letters", "--json", "-p", "0", stdin=self.out("consume", "orders-dead", "-e", "--json"))
        before = self.count_letters()
        self.run_as("copier", "copy", "copied-letters", "--to-topic", "orders", "--append")
        self.wait_until(lambda: self.count_letters() == before + 5, "the appended letters")

    def back_up_and_restore(self):
        self.run_cli("consume", "orders", "returns", "-g", "shop", "-e")
        existing = self.committed("invoices")
        backup = self.folder / "monday"
        self.run_as("keeper", "backup", str(backup), *TOPICS, "returns")
        self.assert_includes(map(self.from_json, gzip.decompress((backup / "invoices.gz").read_bytes()).splitlines()), existing)
        self.run_cli("backup", str(self.folder / "everything"))

        self.run_cli("topics", "delete", "returns", "--yes")
        self.wait_until(lambda: b"returns" not in self.out("topics", "list").split(), "the deletion")
        self.start(self.cli, "consume", "orders", "-g", "shop", "-f", "")
        self.wait_until(lambda: self.out("groups", "members", "shop"), "a member of the group")
        self.run_as("keeper", "restore", str(backup), "returns", "--no-groups")
        self.assertEqual([each.value for each in self.committed("returns")], [b"%d" % number for number in range(10)])


if __name__ == "__main__":
    main()
