# SPDX-License-Identifier: Apache-2.0
"""kafka-bench produce, latency, consume, steady, trace and growth from the outside, on the fake cluster.

Usage: bench_test.py KAFKA_BENCH KAFKA_CLI [unittest's own arguments]
"""

import contextlib
import json
import os
import pty
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest

BENCH, CLI = "kafka-bench", "kafka-cli"
# Longer than any healthy run takes, shorter than ctest's own limit.
PATIENCE = 60
FIELDS = {"benchmark", "records", "failed", "bytes", "seconds", "records_per_second", "megabytes_per_second",
          "cpu_user_seconds", "cpu_system_seconds", "cpu_seconds_per_million_records", "peak_rss_kib"}
OWN_FIELDS = {"produce": {"latency_us"}, "latency": {"latency_us"}, "consume": {"first_record_ms", "checksum"}}


class Fake:
    """A fake cluster in a process of its own."""

    def __init__(self, *options):
        self.process = subprocess.Popen([CLI, "fake", "--port", "0", *options], stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, text=True)
        self.brokers = self.process.stdout.readline().strip()

    def end(self):
        self.process.send_signal(signal.SIGCONT)
        self.process.send_signal(signal.SIGINT)
        self.process.wait(PATIENCE)
        self.process.stdout.close()


class BenchTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.fake = Fake()

    @classmethod
    def tearDownClass(cls):
        cls.fake.end()

    def topic(self, partitions=1):
        """A new topic, named after the test."""
        name = self.id().rsplit(".", 1)[1]
        subprocess.run([CLI, "topics", "create", name, "--partitions", str(partitions), "-b", self.fake.brokers],
                       stderr=subprocess.DEVNULL, timeout=PATIENCE, check=True)
        return name

    def ends(self, topic):
        """How many records each partition has."""
        out = subprocess.run([CLI, "topics", "describe", topic, "--json", "-b", self.fake.brokers], stdout=subprocess.PIPE,
                             timeout=PATIENCE, check=True).stdout
        return [each["newest"] for each in json.loads(out)["partitions"]]

    def run_bench(self, *arguments, code=0, brokers=None):
        done = subprocess.run([BENCH, *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              timeout=PATIENCE, env=dict(os.environ, KAFKA_BROKERS=brokers or self.fake.brokers), check=False)
        self.assertEqual(done.returncode, code, (arguments, done.stdout, done.stderr))
        return done.stdout, done.stderr

    @staticmethod
    def put_away(process):
        process.kill()
        process.wait()
        process.stdout.close()

    def started(self, *arguments, brokers=None):
        """In a process group of its own, which `put_away` ends at the latest."""
        process = subprocess.Popen([BENCH, *arguments, "-b", brokers or self.fake.brokers], stdout=subprocess.PIPE,
                                   stderr=subprocess.DEVNULL, text=True, start_new_session=True)
        self.addCleanup(self.put_away, process)
        return process

    def await_line(self, process, beginning, times=1):
        for _ in range(times):
            self.assertTrue(any(line.startswith(beginning) for line in process.stdout), beginning)

    def results(self, process, code):
        """The lines of JSON that the process prints until it ends."""
        self.assertEqual(process.wait(30), code)
        return [json.loads(line) for line in process.stdout if line.startswith("{")]

    def await_commit(self, fake, group, offset):
        lag = [CLI, "groups", "lag", group, "--json", "-b", fake.brokers]
        until = time.monotonic() + PATIENCE
        while f'"committed":{offset},' not in subprocess.run(lag, capture_output=True, text=True, timeout=PATIENCE, check=False).stdout:
            self.assertLess(time.monotonic(), until)

    def own_fake(self, *options):
        fake = Fake(*options)
        self.addCleanup(fake.end)
        return fake

    def cli(self, *arguments):
        return subprocess.run([CLI, *arguments, "-b", self.fake.brokers], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              timeout=PATIENCE, check=True).stdout

    def figures(self, *arguments, **more):
        out, _ = self.run_bench(*arguments, "--json", **more)
        self.assertEqual(out.count("\n"), 1, out)
        return self.checked(json.loads(out))

    def checked(self, line):
        """That every field is there, and that those that hang together agree."""
        own = OWN_FIELDS[line["benchmark"]]
        if line["records"] == 0:
            own = own - {"first_record_ms"}
        self.assertEqual(set(line) - {"error", "interrupted"}, FIELDS | own)
        if "latency_us" in own:
            self.assertEqual(set(line["latency_us"]), {"p50", "p95", "p99", "p999", "max"})
        if line["records"] > 0:
            self.assertGreater(line["seconds"], 0)
            # The line's figures are rounded.
            rates = line["records"] / line["seconds"], line["bytes"] / line["seconds"] / 1e6
            self.assertAlmostEqual(line["records_per_second"], rates[0], delta=1 + 0.01 * rates[0])
            self.assertAlmostEqual(line["megabytes_per_second"], rates[1], delta=0.001 + 0.01 * rates[1])
            cpu = (line["cpu_user_seconds"] + line["cpu_system_seconds"]) / line["records"] * 1e6
            self.assertAlmostEqual(line["cpu_seconds_per_million_records"], cpu, delta=1e-4 + cpu * 0.01)
            self.assertGreater(line["peak_rss_kib"], 1000)
        if line["records"] > 0 and "latency_us" in own:
            latencies = [line["latency_us"][name] for name in ("p50", "p95", "p99", "p999", "max")]
            self.assertGreater(latencies[0], 0)
            self.assertEqual(latencies, sorted(latencies))
        return line


class Produce(BenchTest):
    def test_every_record_is_counted(self):
        topic = self.topic()
        line = self.figures("produce", "-t", topic, "--records", "50000", "--size", "120", "--warm-up", "777")
        self.assertEqual((line["benchmark"], line["records"], line["failed"], line["bytes"]),
                         ("produce", 50_000, 0, 6_000_000))
        self.assertNotIn("error", line)
        self.assertEqual(self.ends(topic), [50_777])

    def test_threads_share_one_producer_and_random_keys_spread(self):
        topic = self.topic(partitions=3)
        line = self.figures("produce", "-t", topic, "-n", "30001", "-s", "50", "--threads", "4", "--partitions-key",
                            "random", "--warm-up", "0")
        self.assertEqual((line["records"], line["bytes"]), (30_001, 30_001 * 58))
        ends = self.ends(topic)
        self.assertEqual(sum(ends), 30_001)
        self.assertGreater(min(ends), 7000)

    def test_several_producers_keep_the_order_of_each_key(self):
        topic = self.topic(partitions=2)
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(b"".join(b"%05d" % number for number in range(15_000)))
            line = self.figures("produce", "-t", topic, "-n", "15000", "-s", "5", "--payload", file.name, "--warm-up", "0", "--producers", "3")
        self.assertEqual((line["records"], line["bytes"]), (15_000, 15_000 * 13))
        read = self.cli("consume", topic, "-e", "-f", "%p%k%s")
        by_key, by_partition = {}, {}
        for record in (read[at:at + 14] for at in range(0, len(read), 14)):
            by_partition.setdefault(record[:1], []).append(int(record[9:]))
            by_key.setdefault(record[1:9], []).append(int(record[9:]))
        self.assertEqual(sorted(number for numbers in by_key.values() for number in numbers), list(range(15_000)))
        self.assertTrue(all(numbers == sorted(numbers) for numbers in by_key.values()))
        # A single producer would also keep the order of a partition.
        self.assertTrue(any(numbers != sorted(numbers) for numbers in by_partition.values()))

    def test_settings_reach_the_producer(self):
        topic = self.topic()
        sent = 0
        for options in (("--acks", "1"), ("--acks", "0"), ("--idempotence", "off"), ("-z", "lz4", "--linger-ms", "20"),
                        ("--batch-bytes", "2000"), ("--span", "1"), ("--span", "1000"), ("-X", "linger.ms=1"),
                        ("--payload", "random")):
            line = self.figures("produce", "-t", topic, "-n", "2000", "--warm-up", "0", *options)
            self.assertEqual(line["records"], 2000, options)
            sent += 2000
            self.assertEqual(self.ends(topic), [sent], options)

    def test_a_file_is_cut_into_values(self):
        topic = self.topic()
        with tempfile.NamedTemporaryFile() as file:
            file.write(b"onetwosixta")
            file.flush()
            line = self.figures("produce", "-t", topic, "-n", "4", "-s", "3", "--payload", file.name, "--warm-up", "0")
        self.assertEqual(line["bytes"], 12)
        read = subprocess.run([CLI, "consume", topic, "-e", "-f", "%s,", "-b", self.fake.brokers], stdout=subprocess.PIPE,
                              timeout=PATIENCE, check=True).stdout
        self.assertEqual(read, b"one,two,six,one,")

    def test_each_record_has_the_same_weight_in_the_latency(self):
        # All records are in one batch. The first of many spans waited longer than the middle one.
        # A busy machine can delay the response so much that the difference is below the histogram's resolution.
        command = ("produce", "-t", self.topic(), "-n", "50k", "-s", "1", "--span", "1", "--linger-ms", "1m")
        runs = (self.figures(*command)["latency_us"] for _ in range(20))
        self.assertTrue(any(each["p50"] < each["max"] for each in runs))

    def test_the_peak_memory_is_not_that_of_the_parent_process(self):
        ballast = b"x" * (200 << 20)
        line = self.figures("produce", "-t", self.topic(), "-n", "10")
        self.assertLess(line["peak_rss_kib"] * 1024, len(ballast))

    def test_the_table_is_for_people(self):
        out, told = self.run_bench("produce", "-t", self.topic(), "-n", "1000")
        self.assertRegex(out, r"(?m)^records acknowledged +1000$")
        self.assertRegex(out, r"(?m)^CPU s/million records +[\d.]+$")
        self.assertEqual(told, f"cluster: {self.fake.brokers}\n")

    def test_a_terminal_sees_progress(self):
        leader, follower = pty.openpty()
        process = subprocess.Popen([BENCH, "produce", "-t", self.topic(), "-n", "20000", "--json"], stdout=subprocess.PIPE,
                                   stderr=follower, env=dict(os.environ, KAFKA_BROKERS=self.fake.brokers))
        os.close(follower)
        out, _ = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 0)
        self.assertEqual(self.checked(json.loads(out))["records"], 20_000)
        told = b""
        with contextlib.suppress(OSError):  # the end
            while piece := os.read(leader, 1 << 16):
                told += piece
        self.assertIn(b"20000 of 20000 records", told)
        os.close(leader)

    def test_the_first_acknowledged_record_is_told_at_once(self):
        out, _ = self.run_bench("produce", "-t", self.topic(), "-n", "10", "--first-ack", "--json")
        first, line = out.splitlines()
        self.assertRegex(first, r"^first_ack \d+\.\d+$")
        self.assertEqual(self.checked(json.loads(line))["records"], 10)


class Latency(BenchTest):
    def test_every_record_is_timed(self):
        topic = self.topic()
        line = self.figures("latency", "-t", topic, "-n", "500", "-s", "64", "--warm-up", "20")
        self.assertEqual((line["benchmark"], line["records"], line["failed"], line["bytes"]), ("latency", 500, 0, 32_000))
        self.assertEqual(self.ends(topic), [520])
        # One at a time: the loop takes as long as its records do.
        self.assertLess(line["latency_us"]["p50"] * 500, line["seconds"] * 1e6 * 2.5)
        self.assertGreaterEqual(line["seconds"] * 1e6 * 1.01, line["latency_us"]["max"])

    def test_the_first_acknowledged_record_is_told_at_once(self):
        topic = self.topic()
        out, _ = self.run_bench("latency", "-t", topic, "-n", "1", "--warm-up", "0", "--first-ack", "--json")
        first, line = out.splitlines()
        self.assertRegex(first, r"^first_ack \d+\.\d+$")
        self.assertEqual(self.checked(json.loads(line))["records"], 1)
        self.assertEqual(self.ends(topic), [1])


class Consume(BenchTest):
    def filled(self, values, partitions=1, *options):
        """A topic with these values, each a line's text."""
        topic = self.topic(partitions)
        subprocess.run([CLI, "produce", topic, "-b", self.fake.brokers, *options], input="\n".join(values) + "\n",
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True, timeout=PATIENCE, check=True)
        return topic

    def test_everything_that_is_there_is_read_once(self):
        values = [f"{number}" * 3 for number in range(20_000)]
        topic = self.filled(values, 3)
        wanted = (20_000, sum(map(len, values)), sum(ord(value[-1]) for value in values))
        for options in ((), ("-n", "20000"), ("--threads", "2"), ("--group", "all", "--timeout", "60"),
                        ("-X", "max.poll.records=7"), ("-X", "max.partition.fetch.bytes=1000"), ("--run", "-n", "20000"),
                        ("--run", "-n", "20000", "--group", "loop")):
            line = self.figures("consume", "-t", topic, *options)
            self.assertEqual((line["records"], line["bytes"], line["checksum"]), wanted, options)
            self.assertEqual((line["benchmark"], line["failed"]), ("consume", 0))
            self.assertNotIn("error", line)
            self.assertLessEqual(line["first_record_ms"], line["seconds"] * 1000 + 1)

    def test_check_adds_up_every_byte_of_keys_and_values(self):
        topic = self.filled(["key-1\tvalue-1", "k2\tv2", "\t"], 1, "-K", "\\t")
        line = self.figures("consume", "-t", topic, "--check")
        self.assertEqual((line["records"], line["bytes"]), (3, 16))
        self.assertEqual(line["checksum"], sum(b"key-1value-1k2v2"))

    def test_check_tells_of_offsets_that_are_not_there(self):
        # A transaction's end takes an offset of its own.
        topic = self.filled(["a", "b"], 1, "--transactional-id", "first")
        subprocess.run([CLI, "produce", topic, "-v", "c", "-b", self.fake.brokers], stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, timeout=PATIENCE, check=True)
        out, told = self.run_bench("consume", "-t", topic, "--check", "--json", code=1)
        self.assertIn("offset 3 came after 1", json.loads(out)["error"])
        self.assertIn("offset 3 came after 1", told)
        self.assertEqual(self.figures("consume", "-t", topic)["records"], 3)

    def test_a_number_of_records_is_kept_exactly(self):
        topic = self.filled([str(number) for number in range(1000)])
        for threads in ("1", "3"):
            line = self.figures("consume", "-t", topic, "-n", "777", "--threads", threads)
            self.assertEqual((line["records"], line["bytes"]), (777, 10 + 90 * 2 + 677 * 3))

    def test_run_stops_at_the_number_of_records_and_fails_if_they_do_not_arrive(self):
        topic = self.filled([str(number) for number in range(1000)])
        self.assertEqual(self.figures("consume", "-t", topic, "-n", "777", "--run")["bytes"], 10 + 90 * 2 + 677 * 3)
        line = json.loads(self.run_bench("consume", "-t", topic, "-n", "1001", "--run", "--timeout", "2", "--json", code=1)[0])
        self.assertEqual((line["records"], line["failed"]), (1000, 1))
        self.assertIn("timed out", line["error"])

    def test_a_group_goes_on_where_it_was(self):
        topic = self.filled([str(number) for number in range(500)])
        self.assertEqual(self.figures("consume", "-t", topic, "--group", "g")["records"], 500)
        subprocess.run([CLI, "produce", topic, "-v", "more", "-b", self.fake.brokers], stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, timeout=PATIENCE, check=True)
        line = self.figures("consume", "-t", topic, "--group", "g")
        self.assertEqual((line["records"], line["bytes"]), (1, 4))

    def test_members_of_a_group_share_the_partitions(self):
        topic = self.filled([str(number) for number in range(5000)], 4, "--partitioner", "round_robin")
        line = self.figures("consume", "-t", topic, "-n", "5000", "--group", "g", "--threads", "2", "--check")
        self.assertEqual(line["records"], 5000)

    def test_aborted_transactions_are_read_only_if_wanted(self):
        topic = self.filled(["kept", "kept"], 1, "--transactional-id", "kept")
        other = subprocess.Popen([CLI, "produce", topic, "--json", "--transactional-id", "dropped", "-b", self.fake.brokers],
                                 stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True)
        other.stdin.write('{"value":"dropped"}\n')
        other.stdin.flush()
        until = time.monotonic() + PATIENCE
        while self.ends(topic) != [4] and time.monotonic() < until:  # two records, a marker, and one more
            time.sleep(0.02)
        other.communicate("no JSON: the transaction is aborted\n", timeout=PATIENCE)
        self.assertEqual(self.ends(topic), [5])
        self.assertEqual(self.figures("consume", "-t", topic, "--isolation", "read_committed")["bytes"], 8)
        self.assertEqual(self.figures("consume", "-t", topic, "--isolation", "read_uncommitted")["bytes"], 15)

    def test_an_empty_topic_ends_at_once(self):
        self.assertEqual(self.figures("consume", "-t", self.topic())["records"], 0)

    def test_records_that_do_not_come_are_failures(self):
        topic = self.filled(["a", "b"])
        out, told = self.run_bench("consume", "-t", topic, "-n", "5", "--timeout", "5", "--json", code=1)
        line = self.checked(json.loads(out))
        self.assertEqual((line["records"], line["failed"]), (2, 3))
        self.assertIn("--timeout", line["error"])
        self.assertIn("3 of 5 records failed", told)

    def test_waiting_for_records_that_do_not_exist_is_no_part_of_the_time(self):
        topic, began = self.filled(["a", "b"]), time.monotonic()
        line = self.figures("consume", "-t", topic, "-n", "5", "--timeout", "2", code=1)
        self.assertLessEqual(line["seconds"], time.monotonic() - began - 2)

    def test_the_table_is_for_people(self):
        out, told = self.run_bench("consume", "-t", self.filled(["a", "b"]))
        self.assertRegex(out, r"(?m)^records read +2$")
        self.assertRegex(out, r"(?m)^first record, ms +[\d.]+$")
        self.assertEqual(told, f"cluster: {self.fake.brokers}\n")

    def test_a_terminal_sees_progress(self):
        leader, follower = pty.openpty()
        process = subprocess.Popen([BENCH, "consume", "-t", self.filled(["a"] * 3000), "-n", "3000", "--json"],
                                   stdout=subprocess.PIPE, stderr=follower,
                                   env=dict(os.environ, KAFKA_BROKERS=self.fake.brokers))
        os.close(follower)
        out, _ = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 0)
        self.assertEqual(self.checked(json.loads(out))["records"], 3000)
        told = b""
        with contextlib.suppress(OSError):  # the end, after the last of several pieces
            while piece := os.read(leader, 1 << 16):
                told += piece
        self.assertIn(b"3000 of 3000 records", told)
        os.close(leader)

    def test_a_topic_that_is_not_there_is_named(self):
        _, told = self.run_bench("consume", "-t", "nowhere", "--timeout", "1", code=1)
        self.assertIn("nowhere", told)


class Steady(BenchTest):
    QUICK = ("--warm-up", "0", "--seconds", "0.3", "--json")

    def roles(self, *arguments, **more):
        """The results by role."""
        out, _ = self.run_bench("steady", *self.QUICK, *arguments, **more)
        return {line["role"]: line for line in map(json.loads, out.splitlines())}

    def test_both_roles_create_the_topic_and_report_separately(self):
        roles = self.roles("-t", "new", "-X", "linger.ms=1", "-X", "fetch.min.bytes=2")
        self.assertEqual(set(roles), {"producer", "consumer"})
        ends = self.ends("new")
        self.assertEqual(len(ends), 12)
        self.assertGreater(min(ends), 0)
        self.assertEqual(sum(ends), roles["producer"]["records"] + 1)  # the first record is not measured
        self.assertGreater(roles["producer"]["requests_per_second"], 0)
        for line in roles.values():
            if line["records_while_measuring"]:
                self.assertAlmostEqual(line["cpu_us_per_record"] * line["records_while_measuring"], line["cpu_ms"] * 1000, places=3)
            self.assertGreater(line["rss_kib"], 1000)
            latencies = [line["latency_us"][name] for name in ("p50", "p90", "p99", "max")]
            self.assertGreater(latencies[0], 0)
            self.assertEqual(latencies, sorted(latencies))

    def test_the_seed_decides_how_many_records_are_sent(self):
        topic = self.topic()
        counts = [self.roles("-t", topic, "--role", "producer", "--rate", "10000", "--seed", seed)["producer"]["records"]
                  for seed in ("1", "1", "2")]
        self.assertEqual(counts[0], counts[1])
        self.assertNotEqual(counts[0], counts[2])
        self.assertAlmostEqual(counts[0], 3000, delta=250)

    def test_latency_includes_the_network_delay(self):
        far = Fake("--delay", "20ms")
        self.addCleanup(far.end)
        roles = self.roles("-t", "far", brokers=far.brokers)
        self.assertGreaterEqual(roles["producer"]["latency_us"]["p50"], 20_000)
        self.assertGreaterEqual(roles["consumer"]["latency_us"]["p50"], 20_000)

    def test_latency_counts_from_the_intended_time_when_the_producer_is_held_up(self):
        far = Fake("--delay", "40ms")
        self.addCleanup(far.end)
        # Two records fit into the buffer, so the sixty that are due within 0.3 s take thirty round trips.
        line = self.roles("-t", "held", "--role", "producer", "--rate", "200", "--size", "400000", "-X", "buffer.memory=1000000",
                          "-X", "batch.size=100000", brokers=far.brokers)["producer"]
        self.assertGreater(line["latency_us"]["p90"], 400_000)

    def test_records_that_are_read_after_the_measured_time_count(self):
        roles = self.roles("-t", "late", "--burst", "100", brokers=self.own_fake("--service-time", "Fetch=700ms").brokers)
        self.assertGreater(roles["producer"]["records"], 500)
        self.assertEqual((roles["consumer"]["records"], roles["consumer"]["missing"]), (roles["producer"]["records"], 0))

    def test_a_separate_consumer_waits_for_the_records_that_were_due(self):
        topic = self.topic(3)
        consumer = self.started("steady", "-t", topic, "--role", "consumer", "--warm-up", "0", "--seconds", "1us", "--events", "--json",
                                "-X", "max.poll.records=1")
        self.await_line(consumer, "assigned")
        consumer.send_signal(signal.SIGSTOP)
        sent = self.roles("-t", topic, "--role", "producer")["producer"]
        consumer.send_signal(signal.SIGCONT)
        read, = self.results(consumer, 0)
        self.assertEqual(read["records"], sent["records"] + 1)
        self.assertGreater(read["latency_us"]["max"], 290_000)

    def test_records_that_never_arrive_are_reported(self):
        for timeout in ("1", "5", "25"):  # it also limits the start, which a busy machine delays
            fake = self.own_fake()
            process = self.started("steady", "-t", "t", "--warm-up", "0", "--seconds", "1h", "--rate", "200", "--size", "100kB", "--timeout",
                                   timeout, "-X", "buffer.memory=1000000", "batch.size=100000", "--events", "--json", brokers=fake.brokers)
            if all(any(line == "first_record\n" for line in process.stdout) for _ in range(2)):
                break
        fake.process.send_signal(signal.SIGSTOP)
        sent, read = self.results(process, 1)
        self.assertGreater(sent["missing"], 100)
        self.assertIn("error", sent)
        self.assertEqual(read["records"] + read["missing"], sent["records"] + sent["missing"])

    def test_records_of_an_earlier_run_are_skipped(self):
        topic = self.topic(3)
        earlier = self.roles("-t", topic, "--role", "producer")["producer"]["records"] + 1
        read = self.roles("-t", topic, "--role", "consumer", "-g", "alone")["consumer"]
        self.assertEqual((read["records"], read["latency_us"]["max"]), (0, 0))
        self.assertTrue(0 < read["skipped"] <= earlier)
        began = time.monotonic()
        roles = self.roles("-t", topic)
        self.assertEqual(roles["consumer"]["records"], roles["producer"]["records"])
        self.assertLess(roles["consumer"]["latency_us"]["max"], (time.monotonic() - began) * 1e6)

    def test_a_consumer_that_is_interrupted_while_it_warms_up_reports_no_records(self):
        topic = self.topic()
        self.cli("produce", topic, "-v", "of another program")
        consumer = self.started("steady", "-t", topic, "--role", "consumer", "--warm-up", "1m", "--events", "--json")
        self.await_line(consumer, "first_record")
        consumer.send_signal(signal.SIGINT)
        read, = self.results(consumer, 130)
        self.assertEqual((read["records"], read["skipped"]), (0, 1))

    def test_a_separate_consumer_starts_again_at_the_first_record_of_this_run(self):
        topic = self.topic()
        self.cli("produce", topic, "-v", "of another program")
        consumer = self.started("steady", "-t", topic, "--role", "consumer", "--warm-up", "0", "--seconds", "1h", "--events", "--json",
                                "-X", "auto.commit.interval.ms=10")
        self.await_line(consumer, "first_record")
        sent = self.roles("-t", topic, "--role", "producer")["producer"]["records"]
        self.await_commit(self.fake, topic, sent + 2)
        consumer.send_signal(signal.SIGINT)
        read, = self.results(consumer, 130)
        self.assertEqual((read["records"], read["skipped"]), (sent + 1, 1))

    def test_acknowledged_records_that_are_not_read_in_time_are_reported(self):
        for timeout in (1, 5, 15):  # it also limits the start, which a busy machine delays
            # Each fetch brings one batch, so that reading takes minutes.
            fake = self.own_fake("--service-time", "Fetch=100ms")
            process = self.started("steady", "-t", "t", *self.QUICK, "--partitions", "1", "--burst", "5k", "--timeout", str(timeout), "-X",
                                   "batch.size=1000", "max.partition.fetch.bytes=1000", brokers=fake.brokers)
            lines = self.results(process, 1)
            if len(lines) == 2 and lines[0]["missing"] == 0:
                break
        sent, read = lines
        self.assertGreater(read["missing"], 1000)
        self.assertEqual(read["records"] + read["missing"], sent["records"])
        self.assertIn("--timeout", read["error"])

    def test_values_differ_after_their_times(self):
        topic = self.topic()
        self.run_bench("steady", "-t", topic, "--role", "producer", "--burst", "99", "--warm-up", "0", "--seconds", "0", "--size", "100")
        self.run_bench("trace", "-t", topic, "--records", "100", "--size", "100")
        values = self.cli("consume", topic, "-e", "-f", "%s")
        for part in (values[:10_000], values[10_000:]):
            self.assertEqual(len({part[at + 8:at + 100] for at in range(0, 10_000, 100)}), 100)

    def test_a_terminal_sees_progress(self):
        leader, follower = pty.openpty()
        self.addCleanup(os.close, leader)
        done = subprocess.run([BENCH, "steady", "-t", self.topic(), *self.QUICK, "-b", self.fake.brokers], stdout=subprocess.PIPE,
                              stderr=follower, timeout=PATIENCE, check=True)
        os.close(follower)
        told = b""
        with contextlib.suppress(OSError):  # the end
            while piece := os.read(leader, 1 << 16):
                told += piece
        self.assertIn(f"of 0.3 s, {json.loads(done.stdout.splitlines()[0])['records']} records acknowledged", told.decode())

    def test_a_burst_is_counted_and_reported_as_an_event(self):
        topic = self.topic()
        out, _ = self.run_bench("steady", "-t", topic, "--role", "producer", "--burst", "5000", "--warm-up", "0", "--seconds", "0",
                                "--events", "--json")
        *events, line = out.splitlines()
        self.assertEqual(events, ["first_record", "burst"])
        self.assertEqual(json.loads(line)["records"], 5000)
        self.assertEqual(self.ends(topic), [5001])

    def test_without_json_each_role_prints_a_table(self):
        out, told = self.run_bench("steady", "-t", self.topic(), "--warm-up", "0", "--seconds", "0.1")
        self.assertRegex(out, r"(?m)^  until acknowledged, ms +p50 [\d.]+,")
        self.assertRegex(out, r"(?m)^  Fetch requests/s +[\d.]+$")
        self.assertEqual(told, f"cluster: {self.fake.brokers}\n")

    def test_a_consumer_without_records_fails_after_the_timeout(self):
        out, told = self.run_bench("steady", "-t", self.topic(), "--role", "consumer", "--timeout", "0.3", code=1)
        self.assertEqual(out, "")
        self.assertIn("--timeout", told)

    def test_a_failing_producer_ends_both_roles(self):
        _, told = self.run_bench("steady", "-t", self.topic(), "--size", "5000000", code=1)
        self.assertIn("large", told)

    def test_invalid_options_exit_with_two(self):
        for options in (("--rate", "0"), ("--size", "7"), ("--role", "observer"), ("-X", "nothing"), ("-X", "x=y"),
                        ("--linger-ms", "-1"), ("--fetch-wait-ms", "-1")):
            out, _ = self.run_bench("steady", "-t", "invalid", *options, code=2)
            self.assertEqual(out, "", options)


class Settings(BenchTest):
    def file(self, text):
        file = self.enterContext(tempfile.NamedTemporaryFile("w"))
        file.write(text)
        file.flush()
        return file.name

    def test_each_command_logs_in_with_a_properties_file(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        fake = self.own_fake("--protocol", "SASL_PLAINTEXT", "--user", "load=sesame", "--client-files", folder)
        for command in (("produce", "-n", "10"), ("latency", "-n", "10"), ("consume",), ("steady", *Steady.QUICK), ("trace", "--records", "1"),
                        ("trace", "--records", "1", "--role", "consumer"), ("growth", "--topics", "2")):
            self.run_bench(*command, "-t", "t", "-F", folder + "/client.properties", brokers=fake.brokers)

    def test_both_roles_get_a_file_that_can_be_read_only_once(self):
        with socket.socket() as dead:
            dead.bind(("127.0.0.1", 0))
            subprocess.run([BENCH, "steady", "-t", self.topic(), *Steady.QUICK, "-F", "/dev/stdin"], stdout=subprocess.DEVNULL,
                           input=f"bootstrap.servers={self.fake.brokers}\n", text=True, timeout=PATIENCE, check=True,
                           env=dict(os.environ, KAFKA_BROKERS=f"127.0.0.1:{dead.getsockname()[1]}"))

    def test_the_group_and_the_transactional_id_of_a_file_are_left_alone(self):
        topic = self.topic()
        file = self.file("group.id=real\ngroup.instance.id=one\ntransactional.id=real\nauto.offset.reset=latest\n")
        self.figures("produce", "-t", topic, "-n", "10", "--warm-up", "0", "-F", file)
        for options in ((), ("-g", "own", "--threads", "2")):
            self.assertEqual(self.figures("consume", "-t", topic, "-F", file, *options)["records"], 10)
        self.run_bench("trace", "-t", topic, "--role", "consumer", "--records", "1", "-F", file)
        self.run_bench("steady", "-t", topic, *Steady.QUICK, "-F", file)
        groups = self.cli("groups", "list", "--json")
        self.assertIn(b'"own"', groups)
        self.assertNotIn(b'"real"', groups)

    def test_the_file_overrides_a_default_and_an_option_overrides_the_file(self):
        topic = self.topic()
        large = ("produce", "-t", topic, "-n", "1", "-s", "5000", "-F", self.file("max.request.size=2000\nenable.idempotence=true\n"))
        self.assertIn("large", self.figures(*large, code=1)["error"])
        self.figures(*large, "--acks", "1", "-X", "client.id=last", "max.request.size=100000")
        steady = ("steady", "-t", topic, "--role", "producer", "--rate", "100", "--warm-up", "0", "--seconds", "0.5", "--json", "-F")
        lingers = self.file("linger.ms=100000\n")
        self.assertEqual(json.loads(self.run_bench(*steady, lingers)[0])["requests_per_second"], 0)
        self.assertTrue(any(json.loads(self.run_bench(*steady, lingers, "--linger-ms", "0")[0])["requests_per_second"] for _ in range(20)))

    def test_numbers_take_units(self):
        topic = self.topic()
        line = self.figures("produce", "-t", topic, "-n", "1.5k", "-s", "1KiB", "--warm-up", "0", "--timeout", "2m", "--linger-ms", "1ms")
        self.assertEqual((line["records"], line["bytes"]), (1500, 1500 * 1024))
        counts = {json.loads(self.run_bench("steady", "-t", topic, "--role", "producer", "--warm-up", "0", "--json", *options)[0])["records"]
                  for options in (("--rate", "10000", "--seconds", "0.1"), ("--rate", "3MB/s", "--seconds", "100ms", "--tick-us", "1ms"))}
        self.assertEqual(len(counts), 1)

    def test_a_wrong_unit_is_named_with_an_example(self):
        for *command, value, expected in (("produce", "--records", "1KiB", "10k"), ("produce", "--records", "1.5", "whole"),
                                          ("latency", "--size", "2m", "1KiB"),
                                          ("consume", "--timeout", "soon", "500ms"), ("steady", "--rate", "5s", "5MB/s"),
                                          ("trace", "--size", "2GiB", "between"), ("growth", "--seconds", "1kB", "2m")):
            _, told = self.run_bench(*command, value, "-t", "t", code=2)
            for part in (command[1], value, expected):
                self.assertIn(part, told)

    def test_the_version_is_that_of_kafka_cli(self):
        version = subprocess.run([CLI, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout.split()[1]
        for flag in ("--version", "-V"):
            self.assertEqual(self.run_bench(flag)[0], f"kafka-bench {version}\n")


class Signals(BenchTest):
    def interrupt(self, arguments, started, *, times=1, prepare=()):
        """Yields the results after Ctrl-C, and after SIGTERM while the broker is stopped."""
        for number in (signal.SIGINT, signal.SIGTERM):
            fake = self.own_fake()
            if prepare:
                self.run_bench(*prepare, "-t", "t", brokers=fake.brokers)
            process = self.started(*arguments, "-t", "t", brokers=fake.brokers)
            if callable(started):
                started(fake)
            else:
                self.await_line(process, started, times)
            if number == signal.SIGTERM:
                fake.process.send_signal(signal.SIGSTOP)
            os.killpg(process.pid, number)
            yield self.results(process, 128 + number)

    def test_a_producer_reports_the_records_so_far(self):
        for command in ("produce", "latency"):
            for line, in self.interrupt((command, "-n", "1000G", "-s", "1", "--warm-up", "0", "--first-ack", "--json"), "first_ack"):
                self.assertTrue(self.checked(line)["interrupted"])
                self.assertGreater(line["records"], 0)
                self.assertLess(line["failed"], 10**9)

    def test_a_consumer_reports_the_records_so_far(self):
        for line, in self.interrupt(("consume", "-g", "g", "-n", "11", "--timeout", "2m", "-X", "auto.commit.interval.ms=10", "--json"),
                                    lambda fake: self.await_commit(fake, "g", 10), prepare=("trace", "--records", "10", "--size", "1")):
            self.assertEqual((line["records"], line["failed"], line["interrupted"]), (10, 0, True))

    def test_both_roles_of_steady_report_the_records_so_far(self):
        for sent, read in self.interrupt(("steady", "--warm-up", "0", "--seconds", "1h", "--events", "--json"), "first_record", times=2):
            self.assertTrue(sent["interrupted"] and read["interrupted"])
            self.assertEqual(read["records"] + read["missing"], sent["records"] + sent["missing"])

    def test_a_producer_that_waits_for_its_next_record_ends(self):
        for line, in self.interrupt(("steady", "--role", "producer", "--rate", "0.001", "--seconds", "1h", "--warm-up", "0", "--events",
                                     "--json"), "first_record"):
            self.assertEqual((line["records"], line["missing"]), (0, 0))

    def test_trace_ends(self):
        self.assertEqual(list(self.interrupt(("trace", "--rate", "0.001"), "0 ")), [[], []])
        self.assertEqual(list(self.interrupt(("trace", "--role", "consumer"), "0 ", prepare=("trace", "--records", "1"))), [[], []])

    def test_trace_ends_when_its_output_is_closed(self):
        process = self.started("trace", "-t", self.topic(), "--records", "1G", "--rate", "1k")
        self.await_line(process, "0 ")
        process.stdout.close()
        self.assertEqual(process.wait(30), 0)

    def test_growth_reports_the_steps_so_far(self):
        for line, in self.interrupt(("growth",), "ready", prepare=("trace", "--records", "1")):
            self.assertTrue(line["interrupted"])
            self.assertGreater(line["group_cpu_s"], 0)

    def test_a_command_ends_while_it_waits_for_a_first_response(self):
        for command in ("produce", "latency", "consume", "consume --share-group s -n 1", "steady", "trace", "growth"):
            with socket.create_server(("127.0.0.1", 0)) as silent:
                silent.settimeout(PATIENCE)
                process = self.started(*command.split(), "-t", "t", brokers=f"127.0.0.1:{silent.getsockname()[1]}")
                with silent.accept()[0]:
                    process.send_signal(signal.SIGINT)
                    self.assertEqual(process.wait(20), 130, command)


class Endings(BenchTest):
    def test_an_absent_broker_is_an_error(self):
        with socket.socket() as listener:
            listener.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{listener.getsockname()[1]}"
            for job in ("produce", "latency"):
                began = time.monotonic()
                out, told = self.run_bench(job, "-t", "t", "-n", "100", "--timeout", "0.5", "--json", brokers=address, code=1)
                self.assertLess(time.monotonic() - began, 30)
                line = self.checked(json.loads(out))
                self.assertEqual((line["records"], line["failed"]), (0, 100), job)
                self.assertIn(address, line["error"])
                self.assertIn(address, told)

    def test_records_that_a_silent_broker_swallows_are_not_counted(self):
        topic, wanted = self.topic(), 10**12
        process = subprocess.Popen([BENCH, "produce", "-t", topic, "-n", str(wanted), "--timeout", "5", "--first-ack", "--json",
                                    "-b", self.fake.brokers], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.addCleanup(self.put_away, process)
        self.assertTrue(process.stdout.readline().startswith("first_ack"))
        self.fake.process.send_signal(signal.SIGSTOP)
        out, _ = process.communicate(timeout=PATIENCE)
        self.fake.process.send_signal(signal.SIGCONT)
        self.assertEqual(process.returncode, 1)
        line = self.checked(json.loads(out))
        self.assertEqual(line["records"] + line["failed"], wanted)
        self.assertNotEqual(line["error"], "")
        # What was acknowledged is in the log, with the thousand records of warming up.
        self.assertGreaterEqual(self.ends(topic)[0], line["records"] + 1000)

    def test_usage_is_two(self):
        for arguments in ((), ("nonsense",), ("produce",), ("latency",), ("produce", "-t", "t", "-n", "0"), ("consume",),
                          ("consume", "-t", "t", "-n", "0"), ("consume", "-t", "t", "--isolation", "none"),
                          ("consume", "-t", "t", "-X", "nothing"), ("consume", "-t", "t", "-X", "x=y"),
                          ("consume", "-t", "t", "--threads", "0"),
                          ("produce", "-t", "t", "-z", "lzma"), ("produce", "-t", "t", "--acks", "9"),
                          ("produce", "-t", "t", "--threads", "0"), ("produce", "-t", "t", "-X", "linger.ms=soon"),
                          ("produce", "-t", "t", "-X", "nothing"), ("produce", "-t", "t", "--no-such-option"),
                          ("produce", "-t", "t", "--acks", "1", "--idempotence", "on"),
                          ("produce", "-t", "t", "--producers", "0"), ("produce", "-t", "t", "--producers", "2", "--span", "8"),
                          ("latency", "-t", "t", "--threads", "2")):
            out, told = self.run_bench(*arguments, code=2)
            self.assertEqual(out, "", arguments)
            self.assertNotEqual(told, "", arguments)

    def test_help_is_data(self):
        for arguments in (("--help",), ("produce", "--help"), ("latency", "--help"), ("consume", "--help")):
            out, told = self.run_bench(*arguments)
            self.assertIn("kafka-bench", out)
            self.assertEqual(told, "")

    def test_a_payload_that_cannot_be_read_is_named(self):
        _, told = self.run_bench("produce", "-t", "t", "--payload", "/no/such/file", code=1)
        self.assertIn("/no/such/file", told)

    def test_a_full_disk_is_a_failure(self):
        with open("/dev/full", "wb") as full:
            done = subprocess.run([BENCH, "latency", "-t", self.topic(), "-n", "1", "-b", self.fake.brokers], stdout=full,
                                  stderr=subprocess.PIPE, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"No space left", done.stderr)


if __name__ == "__main__":
    BENCH, CLI = os.path.abspath(sys.argv.pop(1)), os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
