# SPDX-License-Identifier: Apache-2.0
"""The examples that are services, as an operator treats them: with signals, and with brokers that go away.

Usage: services_test.py KAFKA_CLI SERVICE [unittest's own arguments]
"""

import asyncio
import contextlib
import http.client
import itertools
import json
import os
import resource
import signal
import socket
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import uuid
from pathlib import Path

CLI = SERVICE = ""
# Longer than any healthy step takes, shorter than ctest's own limit.
PATIENCE = 60
# The billing services promise to stop within this many seconds. Their own timeouts add up to seven.
STOP_LIMIT = 10
# So many orders that a billing service is still busy when a test interrupts it.
BACKLOG = 200_000
NODES = (1, 2, 3)


class ServiceTest(unittest.TestCase):
    topic = ""
    cluster_options = ()

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.fake = self.launch(CLI, "fake", "--port", "0", "--nodes", "3", "--commands", *self.cluster_options, stdin=subprocess.PIPE)
        self.brokers = self.fake.stdout.readline().strip()
        if "--registry" in self.cluster_options:
            self.url = self.fake.stdout.readline().strip()
        self.create_topic()

    def launch(self, *command, stdin=None, stdout=subprocess.PIPE):
        process = self.enterContext(
            subprocess.Popen(command, stdin=stdin, stdout=stdout, stderr=subprocess.PIPE, text=True, bufsize=1))
        self.addCleanup(process.kill)
        return process

    def cli(self, *arguments, stdin=""):
        return subprocess.run([CLI, *arguments, "-b", self.brokers], input=stdin, stdout=subprocess.PIPE, text=True,
                              timeout=PATIENCE, check=True).stdout

    def create_topic(self):
        self.cli("topics", "create", self.topic, "--partitions", "3", "--replication-factor", "3")

    def tell(self, command, *nodes):
        for node in nodes:
            self.fake.stdin.write(f"{command} {node}\n")
            self.assertTrue(any(f"node {node} is" in line for line in self.fake.stderr))

    def until(self, is_there):
        end = time.monotonic() + PATIENCE
        while not is_there():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.02)

    def end(self, service):
        service.terminate()
        self.assertEqual(service.wait(PATIENCE), 0, service.stderr.read())

    def expire(self, before):
        """Deletes the oldest records of partition 0, as retention does."""
        self.cli("records", "delete", f"{self.topic}:0", "--before", str(before), "--yes")


class Client:
    """Sends numbered lines as fast as the gateway takes them, and collects the answers."""

    def __init__(self, path, name):
        self.name = name
        self.answers = []
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.connect(path)
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.send, self.receive)]
        for thread in self.threads:
            thread.start()

    def send(self):
        with contextlib.suppress(ConnectionError):
            for number in itertools.count():
                self.socket.sendall(f"{self.name} {number}\n".encode())

    def receive(self):
        with contextlib.suppress(ConnectionError), self.socket.makefile() as lines:
            for line in lines:
                if line.endswith("\n"):
                    self.answers.append(line.strip())

    def join(self):
        for thread in self.threads:
            thread.join(PATIENCE)
        self.socket.close()


class Gateway(ServiceTest):
    topic = "lines"

    def start(self):
        self.path = os.path.join(self.folder, "socket")
        gateway = self.launch(SERVICE, self.brokers, self.path)
        self.assertIn("listening", gateway.stdout.readline())
        return gateway

    def until_more_answers(self, clients):
        wanted = [len(one.answers) + 5000 for one in clients]  # more than are in flight
        self.until(lambda: all(len(one.answers) >= count for one, count in zip(clients, wanted)))

    def places(self, clients):
        """For each of them, once it has ended: where its lines are, which must be the first ones, once and in order."""
        found = {}
        for one in clients:
            one.join()
            found[one.name] = []
        for line in self.cli("consume", self.topic, "-e", "-f", "%p %o %s\n").splitlines():
            partition, offset, name, number = line.split()
            self.assertEqual(int(number), len(found[name]))
            found[name].append(f"written {partition} {offset}")
        return [found[one.name] for one in clients]

    def test_every_line_is_written_once_and_answered_while_nodes_stop_and_until_sigterm(self):
        gateway = self.start()
        clients = [Client(self.path, name) for name in "abc"]
        self.until_more_answers(clients)
        for nodes in ((1,), (2,), (3,), NODES):
            self.tell("stop", *nodes)
            self.tell("start", *nodes)
            self.until_more_answers(clients)
        self.tell("stop", *NODES)
        gateway.terminate()
        self.tell("start", *NODES)
        self.end(gateway)
        for one, places in zip(clients, self.places(clients)):
            self.assertTrue(one.answers == places, (len(one.answers), len(places), one.answers[-1]))

    def test_what_was_answered_before_a_kill_is_written_and_the_next_start_serves(self):
        clients = []
        for name in "ab":
            gateway = self.start()
            clients.append(Client(self.path, name))
            self.until_more_answers(clients[-1:])
            gateway.kill()
            gateway.wait()
        for one, places in zip(clients, self.places(clients)):
            self.assertTrue(one.answers == places[:len(one.answers)])

    def test_a_line_that_is_too_long_is_answered_in_its_turn(self):
        gateway = self.start()
        with socket.socket(socket.AF_UNIX) as client, client.makefile() as answers:
            client.connect(self.path)
            client.sendall(b"short\n" + b"x" * 65536)
            self.assertEqual([line.split()[0] for line in answers], ["written", "failed"])
        self.end(gateway)


class HttpService(ServiceTest):
    topic = "events"

    def setUp(self):
        super().setUp()
        self.service = self.launch(SERVICE, self.brokers, "0")
        self.port = int(self.service.stdout.readline().split()[-1])

    def connect(self):
        connection = self.enterContext(contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)))
        connection.connect()
        return connection

    def ask(self, method, path, body=None, connection=None):
        connection = connection or self.connect()
        connection.request(method, path, body)
        response = connection.getresponse()
        return response.status, response.read().decode()

    def until_response(self, status, words, *request):
        def is_there():
            found, text = self.ask(*request)
            return found == status and words in text

        self.until(is_there)

    def test_the_readiness_route_and_a_post_tell_a_missing_topic_from_a_cluster_that_is_down(self):
        self.until_response(200, "ready", "GET", "/ready")
        self.cli("topics", "delete", self.topic, "--yes")
        self.until_response(503, "UNKNOWN_TOPIC_OR_PARTITION", "GET", "/ready")
        self.until_response(503, "UNKNOWN_TOPIC_", "POST", "/events", "lost")  # its name or its id
        self.create_topic()
        self.tell("stop", *NODES)
        self.until_response(503, "connect_failed", "GET", "/ready")
        self.tell("start", *NODES)
        self.until_response(200, "ready", "GET", "/ready")
        self.assertEqual(self.ask("GET", "/other")[0], 404)
        self.end(self.service)

    def test_a_post_returns_where_each_line_was_written(self):
        self.until_response(200, "ready", "GET", "/ready")
        answers = []
        self.until(lambda: answers.append(self.ask("POST", "/events", "a\nb\nc\n")) or answers[-1][0] == 200)
        found = dict(line.rsplit(" ", 1) for line in self.cli("consume", self.topic, "-e", "-f", "written %p %o %s\n").splitlines())
        self.assertEqual([found[line] for line in answers[-1][1].splitlines()], ["a", "b", "c"])
        self.end(self.service)

    def test_a_line_that_was_answered_as_failed_is_not_written_when_the_nodes_return(self):
        self.until_response(200, "written", "POST", "/events", "before")
        self.tell("stop", *NODES)
        self.until_response(503, "connect_failed", "GET", "/ready")
        status, answer = self.ask("POST", "/events", "during")
        self.tell("start", *NODES)
        self.until_response(200, "written", "POST", "/events", "after")
        self.end(self.service)
        self.assertEqual(set(self.cli("consume", self.topic, "-e").split()), {"before", "after"})
        self.assertEqual((status, answer.split()[0]), (503, "failed"))

    def test_sigterm_closes_idle_connections_and_completes_a_request_in_progress(self):
        idle, busy = self.connect(), self.connect()
        self.ask("GET", "/other", connection=busy)
        self.tell("stop", *NODES)
        busy.request("POST", "/events", "last")
        self.ask("GET", "/ready", connection=idle)  # takes a second, in which the service reads the other request
        self.service.terminate()
        self.assertEqual(idle.sock.recv(1), b"")
        response = busy.getresponse()
        self.assertEqual(response.status, 503)
        self.assertIn("connect_failed", response.read().decode())
        self.assertEqual(self.service.wait(PATIENCE), 0)


class Ledger(ServiceTest):
    topic = "payments"

    def setUp(self):
        super().setUp()
        self.file = os.path.join(self.folder, "ledger.db")
        self.sums = {}

    def start(self):
        return self.launch(SERVICE, self.brokers, self.file)

    def sql(self, text):
        with contextlib.closing(sqlite3.connect(self.file, timeout=PATIENCE, isolation_level=None)) as connection:
            return connection.execute(text).fetchall()

    def pay(self, count, *arguments):
        payments = [(f"account{number % 17}", number + 1) for number in range(count)]
        self.cli("produce", self.topic, "-K", ":", *arguments, stdin="".join(f"{key}:{value}\n" for key, value in payments))
        for key, value in payments:
            self.sums[key] = self.sums.get(key, 0) + value

    def until_booked(self):
        self.until(lambda: self.sql("SELECT 1 FROM sqlite_master WHERE name = 'balance'"))
        self.until(lambda: self.sql("SELECT total(sum) FROM balance")[0][0] >= sum(self.sums.values()))
        self.assertEqual(dict(self.sql("SELECT account, sum FROM balance")), self.sums)

    def test_each_payment_is_booked_once_while_members_and_nodes_come_and_go(self):
        first = self.start()
        self.pay(3000)
        self.until_booked()
        second = self.start()
        self.cli("produce", self.topic, "-K", ":", stdin="account0:a sack of gold\n")
        self.pay(3000)
        first.kill()
        for node in NODES:
            self.tell("stop", node)
            self.tell("start", node)
            self.pay(3000)
        third = self.start()
        self.until_booked()
        self.end(second)
        self.pay(3000)
        self.until_booked()
        self.end(third)
        self.assertEqual(self.sql("SELECT value FROM unreadable"), [("a sack of gold",)])
        self.assertEqual({json.loads(line)["lag"] for line in self.cli("groups", "lag", "ledger", "--json").splitlines()}, {0})

    def test_payments_that_another_member_has_booked_are_not_booked_again(self):
        member = self.start()
        self.pay(5, "-p", "0")
        self.until_booked()
        self.sql("UPDATE progress SET next = 7")
        self.cli("produce", self.topic, "-K", ":", "-p", "0", stdin="account0:1000\naccount0:1000\n")
        self.pay(5, "-p", "0")
        self.until_booked()
        self.end(member)

    def test_a_topic_that_was_made_again_is_booked_from_its_beginning(self):
        member = self.start()
        self.pay(100)
        self.until_booked()
        self.cli("topics", "delete", self.topic, "--yes")
        self.create_topic()
        self.pay(300)
        self.until_booked()
        self.end(member)

    def test_a_database_of_another_log_ends_the_service(self):
        member = self.start()
        self.pay(5)
        self.until_booked()
        self.end(member)
        for table, column, log in (("progress", "topic", "topic"), ("cluster", "id", "cluster")):
            self.sql(f"UPDATE {table} SET {column} = 'former'")
            member = self.start()
            self.assertEqual(member.wait(PATIENCE), 1)
            self.assertIn(f"not those of {log}", member.stderr.read())
        self.until_booked()

    def assert_group_is_empty(self):
        self.assertEqual(json.loads(self.cli("groups", "describe", "ledger", "--json"))["members"], 0)

    def test_after_an_exception_in_a_poll_the_service_leaves_the_group_and_a_restart_books_the_rest(self):
        member = self.start()
        self.pay(5, "-p", "0")
        self.until_booked()
        self.sql("CREATE TRIGGER refuse BEFORE INSERT ON balance WHEN new.account = 'account9' BEGIN SELECT RAISE(ABORT, 'disk full'); END")
        self.pay(17, "-p", "0")
        self.assertEqual(member.wait(PATIENCE), 1)
        self.assertIn("disk full", member.stderr.read())
        self.assert_group_is_empty()
        self.assertGreaterEqual(int(self.cli("groups", "lag", "ledger", "-s").split()[1]), 17 - 9)
        self.sql("DROP TRIGGER refuse")
        member = self.start()
        self.until_booked()
        self.end(member)
        self.assert_group_is_empty()

    def test_a_payment_of_an_aborted_transaction_is_not_booked(self):
        writer = self.launch(CLI, "produce", self.topic, "-b", self.brokers, "-K", ":", "-p", "0", "--transactional-id", "aborted",
                             stdin=subprocess.PIPE)
        writer.stdin.write("account0:1000\n")
        self.cli("consume", self.topic, "-q", "-n", "1", "-X", "isolation.level=read_uncommitted")
        writer.send_signal(signal.SIGINT)
        writer.wait(PATIENCE)
        self.pay(5, "-p", "0")
        member = self.start()
        self.until_booked()
        self.end(member)

    def test_payments_that_expired_before_they_were_booked_end_the_service(self):
        member = self.start()
        self.pay(5, "-p", "0")
        self.until_booked()
        self.end(member)
        self.cli("produce", self.topic, "-K", ":", "-p", "0", stdin="account0:1000\n" * 2)
        self.expire(before=6)
        member = self.start()
        self.assertEqual(member.wait(PATIENCE), 1)
        self.assertIn("no_such_offset", member.stderr.read())
        self.assert_group_is_empty()
        self.until_booked()

    def test_a_database_that_is_ahead_of_the_log_ends_the_service(self):
        member = self.start()
        self.pay(5, "-p", "0")
        self.until_booked()
        self.end(member)
        self.sql("UPDATE progress SET next = 100")
        member = self.start()
        self.assertEqual(member.wait(PATIENCE), 1)
        self.assertIn("no_such_offset", member.stderr.read())


class TutorialSend(ServiceTest):
    topic = "orders"
    cluster_options = ("--registry",)

    def send(self, lines):
        properties = Path(self.folder, "client.properties")
        properties.write_text(f"bootstrap.servers={self.brokers}\nschema.registry.url={self.url}\n", encoding="utf-8")
        return subprocess.run([SERVICE, properties], input=lines, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def test_each_line_becomes_an_order(self):
        self.assertEqual(self.send("order-1 apples\norder-2 pears\n").returncode, 0)
        self.assertCountEqual(self.cli("consume", "orders", "-eq", "--registry", self.url, "-f", "%k=%s ").split(),
                              ['order-1={"item":"apples"}', 'order-2={"item":"pears"}'])

    def test_a_rejected_order_is_named_and_fails_the_program(self):
        self.cli("configs", "set", "orders", "max.message.bytes=100")
        done = self.send(f"order-1 {'x' * 200}\n")
        self.assertEqual(done.returncode, 1)
        self.assertIn("order-1: MESSAGE_TOO_LARGE", done.stderr)


class Invoicing(ServiceTest):
    """A service that writes an invoice with the key of each order."""

    topic = "orders"
    apples = "apples"

    def start(self, stdout=subprocess.PIPE):
        return self.launch(SERVICE, self.brokers, stdout=stdout)

    def order(self, keys, *arguments):
        self.cli("topics", "create", "invoices", "--replication-factor", "3")
        self.cli("produce", "orders", "-q", "-K", ":", *arguments, stdin="".join(f"{key}:{self.apples}\n" for key in keys))

    def invoices(self):
        return self.cli("consume", "invoices", "-eq", "-f", "%k ").split()


class Billing(Invoicing):
    """What each of those services promises about signals, failures and outages."""

    def test_after_sigterm_each_order_is_billed_once_and_committed(self):
        keys = [f"order-{number}" for number in range(20)]
        self.order(keys)
        service = self.start()
        self.until(lambda: len(self.invoices()) >= len(keys))
        service.terminate()
        self.assertEqual(service.wait(PATIENCE), 0)
        self.assertCountEqual(self.invoices(), keys)
        self.assertEqual(self.cli("groups", "lag", "billing", "-s").split(), ["billing", "0"])
        self.assert_group_is_empty()

    def test_after_retention_has_passed_the_committed_offset_each_remaining_order_is_billed(self):
        self.order(range(10), "-p", "0")
        self.cli("groups", "reset-offsets", "billing", "-t", "orders:0", "--to-offset", "2", "--yes")
        self.expire(before=5)
        service = self.start()
        self.until(lambda: len(self.invoices()) >= 5)
        self.end(service)
        self.assertEqual(self.invoices(), ["5", "6", "7", "8", "9"])

    def assert_group_is_empty(self):
        self.assertEqual(json.loads(self.cli("groups", "describe", "billing", "--json"))["members"], 0)

    def lag(self):
        return int(self.cli("groups", "lag", "billing", "-s").split()[1])

    def check_failure_of_eleventh_order(self, value, cause):
        """Each start must fail at that order, without billing the first ten again."""
        orders = [{"key": f"order-{number}", "value": value if number == 10 else "apples"} for number in range(20)]
        self.cli("topics", "create", "invoices", "--config", "max.message.bytes=1000")
        self.cli("produce", "orders", "-q", "--json", "-p", "0", stdin="\n".join(map(json.dumps, orders)))
        for _ in range(2):
            service = self.start()
            errors = service.communicate(timeout=PATIENCE)[1]
            self.assertEqual(service.returncode, 1, errors)
            self.assert_group_is_empty()
            self.assertRegex(errors, cause)
            self.assertEqual(self.lag(), 10)
            self.assertCountEqual(self.invoices(), [order["key"] for order in orders[:10]])

    def test_after_a_rejected_invoice_the_service_names_the_cause_commits_and_leaves_the_group(self):
        self.check_failure_of_eleventh_order("x" * 5000, r"MESSAGE_TOO_LARGE.*invoices-0")

    def terminate_during_outage(self, begin_outage):
        """Returns the service's error messages."""
        self.order(range(BACKLOG), "-p", "0")
        service = self.start(stdout=subprocess.DEVNULL)
        self.cli("consume", "invoices", "-q", "-n", "500")
        begin_outage()
        with self.assertRaises(subprocess.TimeoutExpired, msg="the outage alone must not end the service"):
            service.wait(0.5)
        service.terminate()
        errors = service.communicate(timeout=STOP_LIMIT)[1]
        self.assertEqual(service.returncode, 1, errors)
        return errors

    def test_sigterm_while_all_nodes_are_down_stops_the_service_in_time(self):
        self.assertIn("connect_failed", self.terminate_during_outage(lambda: self.tell("stop", *NODES)))

    def test_sigterm_while_no_node_responds_stops_the_service_in_time(self):
        self.assertIn("timed_out", self.terminate_during_outage(lambda: self.fake.send_signal(signal.SIGSTOP)))

    def test_sigterm_while_an_invoice_is_retried_leaves_the_group_and_commits_exactly_the_billed_orders(self):
        def lose_a_replica():
            leader = json.loads(self.cli("topics", "describe", "invoices", "--json"))["partitions"][0]["leader"]
            self.tell("stop", next(node for node in NODES if node != leader))
            self.cli("configs", "set", "invoices", "min.insync.replicas=3")

        self.assertIn("unacknowledged", self.terminate_during_outage(lose_a_replica))
        self.assert_group_is_empty()
        self.assertEqual(self.lag(), BACKLOG - len(self.invoices()))


class PoolService(Billing):
    def test_after_an_exception_on_the_pool_the_service_names_the_order_commits_and_leaves_the_group(self):
        self.check_failure_of_eleventh_order(None, r"offset 10 of orders-0.*the order has no item")

    def test_after_sigterm_under_load_the_count_the_invoices_and_the_commits_agree(self):
        self.order(range(BACKLOG), "-p", "0")
        service = self.start()
        self.until(lambda: int(service.stdout.readline().split()[0]) >= 2000)
        self.end(service)
        billed = int(service.stdout.readlines()[-1].split()[0])
        self.assertEqual((len(self.invoices()), self.lag()), (billed, BACKLOG - billed))


class Recipient:
    """An HTTP server that notes the bodies that it accepts. It holds each request while `is_open` is not set."""

    def __init__(self, test):
        self.accepted = []
        self.in_flight = 0
        self.status_of = lambda _body: 200
        self.is_open = asyncio.Event()
        self.is_over = asyncio.Event()
        started = threading.Event()
        thread = threading.Thread(target=asyncio.run, args=[self.listen(started)])
        thread.start()
        started.wait(PATIENCE)
        test.addCleanup(thread.join)
        test.addCleanup(self.loop.call_soon_threadsafe, self.is_over.set)

    async def listen(self, started):
        self.loop = asyncio.get_running_loop()
        server = await asyncio.start_server(self.serve, "127.0.0.1", 0, backlog=2000)
        self.port = str(server.sockets[0].getsockname()[1])
        started.set()
        await self.is_over.wait()
        server.close()

    def open(self):
        self.loop.call_soon_threadsafe(self.is_open.set)

    async def serve(self, reader, writer):
        with contextlib.suppress(asyncio.IncompleteReadError, asyncio.CancelledError, ConnectionError), contextlib.closing(writer):
            while True:
                head = (await reader.readuntil(b"\r\n\r\n")).lower()
                body = (await reader.readexactly(int(head.split(b"content-length:")[1].split()[0]))).decode()
                self.in_flight += 1
                await self.is_open.wait()
                self.in_flight -= 1
                status = self.status_of(body)
                if status == 200:
                    self.accepted.append(body)
                if status:
                    writer.write(f"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n".encode())


class HttpCalls(ServiceTest):
    topic = "notifications"
    KEYS = 1500

    def setUp(self):
        super().setUp()
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 8192), hard))
        self.recipient = Recipient(self)
        self.bodies = [f"{key}-{version}" for version in range(2) for key in range(self.KEYS)]
        self.cli("produce", self.topic, "-q", "-K", ":", stdin="".join(f"{body[:-2]}:{body}\n" for body in self.bodies))

    def start(self):
        return self.launch(SERVICE, self.brokers, self.recipient.port)

    def members(self):
        return json.loads(self.cli("groups", "describe", "notifier", "--json"))["members"]

    def test_a_thousand_calls_are_in_flight_and_each_key_stays_in_order(self):
        service = self.start()
        self.until(lambda: self.recipient.in_flight >= 1000)
        self.recipient.open()
        self.until(lambda: set(self.recipient.accepted) == set(self.bodies))
        self.end(service)
        self.assertEqual({body[:-2]: body[-1] for body in self.recipient.accepted}, {str(key): "1" for key in range(self.KEYS)})
        self.assertEqual(self.cli("groups", "lag", "notifier", "-s").split(), ["notifier", "0"])
        self.assertEqual(self.members(), 0)

    def test_sigterm_while_neither_server_nor_brokers_respond_stops_the_service_in_time(self):
        service = self.start()
        self.until(lambda: self.recipient.in_flight >= 1000)
        self.fake.send_signal(signal.SIGSTOP)
        service.terminate()
        errors = service.communicate(timeout=STOP_LIMIT)[1]
        self.assertEqual(service.returncode, 1, errors)

    def test_after_a_rejected_record_the_service_stops_in_time_and_a_restart_sends_only_the_rest(self):
        # The record "5-1" gets no response.
        self.recipient.status_of = lambda body: {"1400-1": 400, "5-1": None}.get(body, 200)
        self.recipient.open()
        service = self.start()
        self.until(lambda: "1400-0" in self.recipient.accepted)
        errors = service.communicate(timeout=STOP_LIMIT)[1]
        self.assertEqual(service.returncode, 1, errors)
        self.assertRegex(errors, r"offset \d+ of notifications-\d.*400")
        self.assertEqual(self.members(), 0)
        self.recipient.status_of = lambda _body: 200
        service = self.start()
        self.until(lambda: set(self.recipient.accepted) == set(self.bodies))
        self.end(service)
        self.assertCountEqual(self.recipient.accepted, self.bodies)

    def test_after_retention_has_passed_the_committed_offset_each_remaining_record_is_sent(self):
        self.cli("groups", "reset-offsets", "notifier", "-t", f"{self.topic}:0", "--to-offset", "2", "--yes")
        self.expire(before=5)
        remaining = set(self.cli("consume", self.topic, "-eq").split())
        self.assertEqual(len(remaining), len(self.bodies) - 5)
        self.recipient.open()
        service = self.start()
        self.until(lambda: set(self.recipient.accepted) == remaining)
        self.end(service)

    def test_a_call_is_repeated_while_the_server_is_unavailable(self):
        statuses = [503, 503]
        self.recipient.status_of = lambda body: statuses.pop() if body == "7-0" and statuses else 200
        self.recipient.open()
        service = self.start()
        self.until(lambda: set(self.recipient.accepted) == set(self.bodies))
        self.end(service)
        self.assertLess(self.recipient.accepted.index("7-0"), self.recipient.accepted.index("7-1"))


class FirstTutorialService(Invoicing):
    """The service as the tutorial's reader first builds it."""

    cluster_options = ("--registry",)
    apples = '{"item":"apples"}'

    def as_avro(self):
        schema = Path(self.folder, "order.avsc")
        schema.write_text(json.dumps({"type": "record", "name": "Order", "fields": [{"name": "item", "type": "string"}]}))
        return "--registry", self.url, "--schema-file", schema, "--register"

    def order(self, keys, *arguments):
        super().order(keys, *arguments, *self.as_avro())

    def start(self, *arguments, settings="", stdout=subprocess.PIPE):
        properties = Path(self.folder, "client.properties")
        properties.write_text(f"bootstrap.servers={self.brokers}\nschema.registry.url={self.url}\n{settings}\n", encoding="utf-8")
        return self.launch(SERVICE, properties, *arguments, stdout=stdout)

    def test_an_order_is_billed_and_the_log_calls_no_property_ignored(self):
        self.order(["order-1"])
        service = self.start()
        self.until(self.invoices)
        service.terminate()
        log = service.communicate(timeout=PATIENCE)[1]
        self.assertEqual(service.returncode, 0, log)
        self.assertIn("assigned orders", log)
        self.assertNotIn("ignored", log)


class SecondTutorialService(FirstTutorialService):
    """With the failure policy."""

    def test_a_record_that_is_not_avro_becomes_a_dead_letter(self):
        self.cli("topics", "create", "orders-dead")
        self.cli("produce", "orders", "-q", "-k", "order-0", "-v", "not Avro")
        service = self.start()
        self.assertEqual(self.cli("consume", "orders-dead", "-q", "-n", "1", "-f", "%k"), "order-0")
        self.end(service)

    def test_an_outage_uses_up_no_attempts(self):
        self.order(["order-1"])
        self.cli("topics", "create", "orders-dead", "--replication-factor", "3")
        self.cli("configs", "set", "invoices", "min.insync.replicas=3")
        leader = json.loads(self.cli("topics", "describe", "invoices", "--json"))["partitions"][0]["leader"]
        follower = next(node for node in NODES if node != leader)
        self.tell("stop", follower)
        printed = Path(self.folder, "printed")
        with printed.open("wb") as output:
            service = self.start(settings="delivery.timeout.ms=200", stdout=output)
        self.until(lambda: printed.read_bytes().count(b"billing order-1") > 3)
        self.tell("start", follower)
        self.until(self.invoices)
        self.end(service)
        self.assertEqual(self.cli("consume", "orders-dead", "-eq"), "")


class TutorialService(SecondTutorialService, Billing):
    def check_failure_of_eleventh_order(self, value, cause):
        """That order must become a dead letter after three attempts, and all others must be billed."""
        orders = (f"{number}:{json.dumps({'item': value if number == 10 else 'apples'})}\n" for number in range(20))
        self.cli("topics", "create", "invoices", "--config", "max.message.bytes=1000")
        self.cli("topics", "create", "orders-dead")
        self.cli("produce", "orders", "-q", "-K", ":", "-p", "0", *self.as_avro(), stdin="".join(orders))
        service = self.start()
        self.until(lambda: len(self.invoices()) >= 19)
        self.end(service)
        self.assert_group_is_empty()
        self.assertEqual(self.lag(), 0)
        self.assertCountEqual(self.invoices(), [str(number) for number in range(20) if number != 10])
        self.assertEqual(self.cli("consume", "orders-dead", "-eq", "-f", "%k"), "10")
        headers = dict(json.loads(self.cli("consume", "orders-dead", "-eq", "--json"))["headers"])
        self.assertEqual(headers["__dlq.errors.delivery.count"], "3")
        self.assertRegex(headers["__dlq.errors.message"], cause)

    def test_a_restart_after_sigkill_bills_the_remaining_orders(self):
        # The printed keys fill the pipe, so the service cannot finish before it is killed.
        keys = {f"{number:020000}" for number in range(100)}
        self.order(sorted(keys))
        service = self.start(settings="group.instance.id=billing-1")
        self.until(self.invoices)
        service.kill()
        service.wait(PATIENCE)
        self.assertLess(len(self.invoices()), len(keys))
        self.start(settings="group.instance.id=billing-1", stdout=subprocess.DEVNULL)
        self.until(lambda: set(self.invoices()) == keys)

    def test_the_metrics_file_counts_the_invoices_and_has_the_lag(self):
        self.order(["order-1", "order-2"])
        metrics = Path(self.folder, "billing.prom")
        self.start(metrics)
        self.until(metrics.exists)
        wanted = ('records_delivered_total{client_id="asio-kafka",topic="invoices"} 2', "kafka_consumer_lag{")
        self.until(lambda: all(line in metrics.read_text(encoding="utf-8") for line in wanted))


class SecuredTutorialService(TutorialService):
    def test_a_properties_file_is_enough_for_tls_and_sasl(self):
        secured = self.launch(CLI, "fake", "--port", "0", "--protocol", "SASL_SSL", "--user", "alice=sesame", "--registry",
                              "--client-files", self.folder)
        self.brokers = secured.stdout.readline().strip()
        self.url = secured.stdout.readline().strip()
        properties = Path(self.folder, "client.properties")
        self.cli("topics", "create", "invoices", "-F", properties)
        self.cli("produce", "orders", "-q", "-k", "order-1", "-v", self.apples, "-F", properties, *self.as_avro())
        self.launch(SERVICE, properties)
        invoice = self.cli("consume", "invoices", "-q", "-n", "1", "-f", "%s", "-F", properties)
        self.assertEqual(json.loads(invoice), {"text": "invoice for apples"})


class Enrichment(ServiceTest):
    topic = "orders"
    cluster_options = ("--registry",)

    def test_each_order_gets_one_verdict_or_one_letter_although_the_service_is_killed(self):
        for topic in ("customers", "verdicts", "orders-dlt"):
            self.cli("topics", "create", topic)
        self.cli("produce", "customers", "-q", "-K", ":", stdin="ann:NO\nbob:PT\nann:SE\n")
        schema = Path(self.folder, "order.avsc")
        schema.write_text(json.dumps({"type": "record", "name": "Order", "fields": [
            {"name": "customer", "type": "string"}, {"name": "total", "type": "double"}]}))
        customers = ["nobody", *["ann", "bob"] * 2500]
        lines = (f"{number}|" + json.dumps({"customer": name, "total": 1.5}) for number, name in enumerate(customers))
        self.cli("produce", "orders", "-q", "-K", "|", "--registry", self.url, "--schema-file", schema, "--register",
                 stdin="\n".join(lines))

        def verdicts(*options):
            return self.cli("consume", "verdicts", "-q", "--registry", self.url, "-f", "%k %s\\n", *options).splitlines()

        killed = self.launch(SERVICE, self.brokers, self.url)
        verdicts("-n", "1")
        killed.kill()
        killed.wait(PATIENCE)
        service = self.launch(SERVICE, self.brokers, self.url)
        verdicts("-n", "5000")
        self.end(service)
        found = sorted((int(key), json.loads(value)["country"]) for key, value in (line.split(" ", 1) for line in verdicts("-e")))
        self.assertEqual(found, [(number, "SE" if number % 2 else "PT") for number in range(1, 5001)])
        self.assertEqual(self.cli("consume", "orders-dlt", "-q", "-e", "-f", "%k"), "0")


class ChangeSink(ServiceTest):
    topic = "customers"
    cluster_options = ("--registry",)
    schema = Path(__file__).parents[2] / "examples/customers.avsc"

    def test_changes_are_applied_and_tombstones_skipped(self):
        row = {"id": 7, "name": "Ada", "class": "gold", "credit": 250000000.25, "joined": 1767225600000000}
        changes = ({"op": "c", "after": row}, {"op": "d", "before": row}, "", {"op": "t"})
        encoded = ("-q", "--registry", self.url, "--register", "--schema-file")
        self.cli("produce", "customers", "-k", "7", "-Z", *encoded, self.schema, stdin="\n".join(each and json.dumps(each) for each in changes))
        self.cli("topics", "create", "notes")
        Path(self.folder, "note.avsc").write_text('{"type": "array", "items": "string"}')
        self.cli("produce", "notes", *encoded, Path(self.folder, "note.avsc"), "-v", '["hi"]')
        service = self.launch(SERVICE, self.brokers, self.url, "notes")
        lines = [service.stdout.readline().strip() for _ in range(4)]
        lines.remove('notes: ["hi"]')
        self.assertEqual(lines, ["upsert 7: Ada, gold, credit 250000000.25, since 2026", "delete 7", "delete all"])
        self.end(service)

    def test_the_header_is_what_kafka_cli_prints(self):
        printed = subprocess.check_output([CLI, "schemas", "show", "--schema-file", self.schema, "--cpp"], text=True, timeout=PATIENCE)
        self.assertEqual(self.schema.with_suffix(".hpp").read_text().partition("// clang-format off\n")[2], printed)


class OrderService(ServiceTest):
    """Orders are written by kafka-cli, with a schema that has more fields than the service's struct."""

    topic = "orders"
    cluster_options = ("--registry",)

    def setUp(self):
        super().setUp()
        for topic in ("verdicts", "orders-dlt"):
            self.cli("topics", "create", topic)
        self.schema = Path(self.folder, "order.avsc")
        self.schema.write_text(json.dumps({"type": "record", "name": "shop.Order", "fields": [
            {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 2}},
            {"name": "currency", "type": "string", "default": "EUR"},
            {"name": "id", "type": {"type": "string", "logicalType": "uuid"}}]}))

    def order(self, totals, *options):
        lines = (json.dumps({"id": str(uuid.UUID(int=number)), "total": total}) for number, total in enumerate(totals))
        self.cli("produce", "orders", "-q", "--registry", self.url, "--schema-file", self.schema, "--register", *options, stdin="\n".join(lines))

    def verdicts(self, *options):
        lines = self.cli("consume", "verdicts", "-q", "--registry", self.url, *options).splitlines()
        return sorted((uuid.UUID(each["order"]).int, each["risk"]) for each in map(json.loads, lines))

    def test_each_order_gets_a_verdict_or_becomes_a_dead_letter(self):
        self.cli("produce", "orders", "-q", "-k", "same", "-v", "not Avro")
        self.order([12.5, -1, 1000.01], "-k", "same")
        service = self.launch(SERVICE, self.brokers, self.url)
        self.assertEqual(self.verdicts("-n", "2"), [(0, 0.1), (2, 0.9)])
        self.end(service)
        letters = [dict(json.loads(line)["headers"]) for line in self.cli("consume", "orders-dlt", "-q", "-e", "--json").splitlines()]
        self.assertEqual([each["__dlq.errors.delivery.count"] for each in letters], ["1", "5"])
        self.assertIn("without a schema id", letters[0]["__dlq.errors.message"])
        self.assertIn("the scoring service has failed", letters[1]["__dlq.errors.message"])

    def test_a_stop_is_quick_and_the_next_run_continues_without_losing_an_order(self):
        self.order([1] * 150, "-k", "same")
        for count in (5, 150):
            service = self.launch(SERVICE, self.brokers, self.url)
            self.verdicts("-n", str(count))
            service.terminate()
            self.assertEqual(service.wait(STOP_LIMIT), 0, service.stderr.read())
        self.assertEqual(self.verdicts("-e"), [(number, 0.1) for number in range(150)])


if __name__ == "__main__":
    CLI, SERVICE = sys.argv[1:3]
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
