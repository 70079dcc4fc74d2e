# SPDX-License-Identifier: Apache-2.0
"""kafka-bench run and report from the outside, on the embedded cluster.

Usage: run_test.py KAFKA_BENCH KAFKA_CLI [unittest's own arguments]
"""

import gzip
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from ports import unused_port

BENCH, CLI = "kafka-bench", "kafka-cli"
PATIENCE = 90
SHORT = ("--rate", "200", "--duration", "0.5", "--warm-up", "0", "--size", "100")
ENDLESS = ("--rate", "200", "--duration", "1h", "--warm-up", "0", "--interval", "200ms")


class RunTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("KAFKA_")}
        self.start_cluster()

    def start_cluster(self, *options):
        cluster = self.start(CLI, "fake", "--port", "0", *options)
        self.environment["KAFKA_BROKERS"] = cluster.stdout.readline().strip()

    def start(self, *command, **variables):
        process = self.enterContext(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                                     text=True, cwd=self.folder, env=self.environment | variables))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, *codes):
        """On a busy machine, a short run may not be sustained. So by default both 0 and 1 are expected."""
        out, err = process.communicate(timeout=PATIENCE)
        self.assertIn(process.returncode, codes or (0, 1), (process.args, out, err))
        return out, err

    def bench(self, *arguments, code=None):
        return self.finish(self.start(BENCH, *arguments), *([] if code is None else [code]))

    def cli(self, *arguments):
        return self.finish(self.start(CLI, *arguments, "--timeout", "60"), 0)[0]

    def names(self, kind):
        return [line.split()[0] for line in self.cli(kind, "list").splitlines() if not line.startswith("group")]

    def in_topic(self, topic):
        return sum(each["newest"] for each in json.loads(self.cli("topics", "describe", topic, "--json"))["partitions"])

    @staticmethod
    def await_load(process):
        next(line for line in process.stderr if " measure " in line)


class Run(RunTest):
    def test_a_run_writes_its_outputs_and_removes_only_its_own_topics_and_groups(self):
        self.cli("produce", "kafka-bench-theirs", "-v", "one")
        self.cli("consume", "kafka-bench-theirs", "-g", "theirs", "-o", "beginning", "-n", "1")
        running = self.start(BENCH, "run", *SHORT, "--topics", "2", "--groups", "2", "-X", "group.id=theirs", "-i", "200ms",
                             "--title", "<b>", "-o", "result.json", "--html", "report.html")
        out, err = self.finish(running)
        result = json.loads((self.folder / "result.json").read_text())
        self.assertEqual(running.returncode, 0 if result["summary"]["passed"] else 1)
        self.assertEqual([result["records"][key] for key in ("due", "acknowledged", "read", "lost")], [100, 100, 200, 0])
        self.assertIn(result["summary"]["headline"], out)
        self.assertRegex(err, " (measure|drain) ")  # after a stall, only the latest interval gets a line
        self.assertIn("&#60;b&#62;", (self.folder / "report.html").read_text())
        self.assertEqual((self.names("topics"), self.names("groups")), (["kafka-bench-theirs"], ["theirs"]))
        self.assertEqual(self.in_topic("kafka-bench-theirs"), 1)

    def test_a_named_topic_gets_the_records_and_stays(self):
        self.cli("topics", "create", "mine", "--partitions", "3")
        self.bench("run", *SHORT, "--topic", "mine")
        self.assertEqual((self.in_topic("mine"), self.names("groups")), (100, []))

    def test_a_named_topic_with_a_size_limit_is_refused_even_in_a_quiet_or_dry_run(self):
        self.cli("topics", "create", "limited", "--config", "retention.bytes=2000000")
        self.cli("topics", "create", "unlimited")
        for mode in ("-q", "--dry-run"):
            told = self.bench("run", *SHORT, mode, "--topic", "unlimited", "--topic", "limited", code=2)[1]
            self.assertIn("out of limited, which keeps only 2 MB per partition (retention.bytes)", told)
        self.bench("run", *SHORT, "--dry-run", "--topic", "unlimited", code=0)
        self.assertEqual((self.in_topic("limited"), self.in_topic("unlimited")), (0, 0))

    def test_what_may_not_be_read_fails_a_run_on_a_named_topic_and_the_list_of_left_runs(self):
        self.start_cluster("--config", "authorizer.class.name=any", "--config", "allow.everyone.if.no.acl.found=true")
        self.cli("topics", "create", "kafka-bench-hidden")
        self.cli("acls", "add", "ANONYMOUS", "write", "kafka-bench-hidden")
        self.assertIn("retention.bytes is unknown", self.bench("run", *SHORT, "--topic", "kafka-bench-hidden", code=1)[1])
        self.assertIn("cannot tell whether a run has left", self.bench("clean", code=1)[1])

    def test_an_open_transaction_of_another_producer_holds_up_no_reader(self):
        self.cli("topics", "create", "mine", "--partitions", "1")
        reading, writing = os.pipe()
        self.addCleanup(os.close, writing)
        other = subprocess.Popen([CLI, "produce", "mine", "--transactional-id", "other", "--linger", "0", "-X", "transaction.timeout.ms=600000"],
                                 stdin=reading, stderr=subprocess.DEVNULL, env=self.environment)
        os.close(reading)
        self.addCleanup(other.wait)
        self.addCleanup(other.kill)
        os.write(writing, b"open\n")
        self.cli("consume", "mine", "-o", "beginning", "-n", "1", "-X", "isolation.level=read_uncommitted")
        self.assertEqual(json.loads(self.bench("run", *SHORT, "--topic", "mine", "--json")[0])["records"]["read"], 100)
        self.assertEqual(json.loads(self.bench("consume", "-t", "mine", "--json", code=0)[0])["records"], 101)

    def test_a_live_run_without_groups_is_not_cleaned(self):
        self.await_load(self.start(BENCH, "run", *ENDLESS, "--groups", "0"))
        alive, = self.bench("clean", code=0)[0].split()
        self.assertIn("in progress", self.bench("clean", alive, code=1)[1])
        self.assertEqual(self.names("topics"), [alive + "-0"])

    def test_a_run_that_shares_its_core_records_how_long_it_waited(self):
        self.addCleanup(os.sched_setaffinity, 0, os.sched_getaffinity(0))
        os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
        out, _ = self.bench("run", "--embedded", "--rate", "max", "-d", "0.3", "--warm-up", "0", "--threads", "2", "-s", "100",
                            "-X", "buffer.memory=2000000", "--json")
        self.assertIn("waited for a core", out)
        self.assertGreater(json.loads(out)["phases"][0]["cpu_wait"], 0.1)

    def test_the_generators_cpu_includes_its_compression_workers(self):
        before = os.times().children_user
        out, _ = self.bench("run", "--rate", "max", "-d", "2", "--warm-up", "0", "--groups", "0", "--json", "-X", "buffer.memory=1000000",
                            "-X", "batch.size=100000", "-X", "compression.type=gzip", "-X", "compression.threads=1")
        phase, = json.loads(out)["phases"]
        self.assertGreater(min(phase["cpu_seconds"], 2 * phase["busiest_thread"]), (os.times().children_user - before) / 4)

    def test_kept_topics_have_the_requested_shape_and_a_rate_in_bytes_counts_values(self):
        out, told = self.bench("run", "--rate", "100KiB/s", "-s", "1KiB", "-d", "500ms", "--warm-up", "0", "-p", "5", "--keep-topics",
                               "--topic-config", "retention.ms=123456789", "--json")
        self.assertNotIn("deleting the topics", told)
        topic = json.loads(out)["id"] + "-0"
        self.assertEqual(self.in_topic(topic), 50)
        self.assertEqual(len(json.loads(self.cli("topics", "describe", topic, "--json"))["partitions"]), 5)
        self.assertIn("123456789", self.cli("configs", "get", topic))

    def test_ctrl_c_gives_the_result_so_far_and_removes_everything(self):
        for load in (ENDLESS, ("--step", "1h", "--warm-up", "0"), ("--rate", "max", "--warm-up", "1h", "-X", "buffer.memory=2000000",
                                                                  "--topic-config", "retention.bytes=1000000", "-i", "100ms")):
            with self.subTest(load):
                running = self.start(BENCH, "run", *load, "--json")
                next(line for line in running.stderr if re.search(r" m?s +[a-z-]+ +[0.]*[1-9]", line))  # an acknowledged record
                running.send_signal(signal.SIGINT)
                result = json.loads(self.finish(running, 130)[0])
                self.assertTrue(result["interrupted"] and result["records"]["due"] > 0)
                self.assertEqual((self.names("topics"), self.names("groups")), ([], []))

    def test_a_generator_that_was_suspended_says_so(self):
        # Only a sender that waits for its next record notices. At this rate, none is due when the first line is printed.
        running = self.start(BENCH, "run", "--rate", "7", *ENDLESS[2:])
        self.await_load(running)
        running.send_signal(signal.SIGSTOP)
        self.bench("run", "--rate", "10", "-d", "1", "--warm-up", "0")  # takes a second
        running.send_signal(signal.SIGCONT)
        for _ in range(3):
            self.await_load(running)
        running.send_signal(signal.SIGINT)
        self.assertIn("The generator itself was held up", self.finish(running, 130)[0])

    def test_a_result_says_what_was_measured_and_warns_of_values_that_compress_too_well(self):
        self.start_cluster("--nodes", "3")
        self.cli("topics", "create", "mine", "--replication-factor", "3", "--config", "min.insync.replicas=2")
        for zeros in (0, 1):
            self.bench("run", *SHORT[:-1], "20kB", "-t", "mine", "--compressibility", str(zeros), "-X", "compression.type=gzip", "-o", "result")
            result = json.loads(self.bench("report", "result", "--json")[0])
            summary, cluster = result["summary"], result["cluster"]
            self.assertTrue(summary["compression_ratio"] > 50 if zeros else 0.95 < summary["compression_ratio"] < 1.05, summary)
            self.assertEqual(sum("records compress" in each for each in summary["findings"]), zeros)
        self.assertEqual((cluster["replication_factor"], cluster["min_in_sync_replicas"], summary["rate_bytes"]), (3, 2, 4_000_000))
        self.assertTrue(cluster["id"] and cluster["version"].startswith("4."), cluster)

    def test_a_run_ends_within_its_disk_budget_and_deletes_nothing_from_a_named_topic(self):
        # The embedded cluster reports 1 TiB, so both are about 1.1 MB.
        for topic, budget in (("size", "1100kB"), ("share", "0.0001%")):
            self.cli("produce", topic, "-v", "theirs")
            out, _ = self.bench("run", "-t", topic, "--rate", "max", "-d", "1h", "-s", "1kB", "--disk-budget", budget, code=1)
            self.assertIn("reached its disk budget", out)
            self.assertIn("The disk budget ended the run", out)
            self.assertLess(self.in_topic(topic), 1100)
            self.assertIn("theirs", self.cli("consume", topic, "-e", "--json"))
        self.assertIn("will write 10 kB", self.bench("run", *SHORT)[1])

    def test_what_a_killed_run_has_left_is_mentioned_and_deleted_only_on_request(self):
        self.cli("topics", "create", "kafka-bench-theirs-0")
        killed = self.start(BENCH, "run", *ENDLESS, "--groups", "0")
        self.await_load(killed)
        killed.kill()
        left, = self.bench("clean", code=0)[0].split()
        running = self.start(BENCH, "run", *ENDLESS)
        self.assertIn(left, next(line for line in running.stderr if "clean" in line or " measure " in line))
        self.await_load(running)
        self.bench("clean", "kafka-bench-theirs", code=1)
        self.bench("clean", left, code=0)
        alive, = self.bench("clean", code=0)[0].split()
        self.assertIn("in progress", self.bench("clean", alive, code=1)[1])
        self.assertEqual(self.names("topics"), [alive + "-0", "kafka-bench-theirs-0"])

    def test_a_missed_limit_sets_the_exit_code(self):
        self.assertIn("Limit exceeded: p99 until read", self.bench("run", *SHORT, "--limit", "p99=1us", code=1)[0])
        self.assertIn("Limit missed", self.bench("run", *SHORT, "--min-rate", "1M", code=1)[0])

    def test_a_search_under_a_limit_that_nothing_meets_finds_no_rate(self):
        out, _ = self.bench("run", "--step", "100ms", "--warm-up", "0", "--limit", "ack-p50=1us", code=1)
        self.assertIn("found no sustainable rate within the limits", out)

    def test_the_embedded_cluster_needs_no_broker(self):
        self.environment["KAFKA_BROKERS"] = f"127.0.0.1:{unused_port()}"
        self.assertIn("100 read", self.bench("run", *SHORT, "--embedded")[0])

    def test_a_password_comes_from_the_file_and_reaches_no_output(self):
        self.start_cluster("--protocol", "SASL_PLAINTEXT", "--user", "load=sesame", "--client-files", str(self.folder))
        out, err = self.bench("run", *SHORT, "-F", "client.properties", "-o", "result.json", "--html", "report.html", "--log", "debug")
        self.assertIn("100 read", out)
        for text in (out, err, (self.folder / "result.json").read_text(), (self.folder / "report.html").read_text()):
            self.assertNotIn("sesame", text)


class Samples(RunTest):
    def sent(self, lines):
        """The 100 records that a run has sent from this sample."""
        (self.folder / "sample").write_text(lines)
        self.cli("topics", "create", "mine", "--partitions", "3")
        accounts = json.loads(self.bench("run", *SHORT[:-2], "--sample", "sample", "-t", "mine", "--json")[0])["records"]
        self.assertEqual({key: count for key, count in accounts.items() if count}, {"due": 100, "acknowledged": 100, "read": 100, "exact": True})
        return [json.loads(line) for line in self.cli("consume", "mine", "-e", "--json").splitlines()]

    def test_each_line_is_a_value_even_if_it_is_json(self):
        values = [each["value"] for each in self.sent('{"value":1}\r\n\nx')]
        self.assertEqual(sorted(values), ["x"] * 50 + ['{"value":1}'] * 50)

    def test_exported_keys_values_and_headers_are_sent_unchanged(self):
        records = [{"key": "a", "value": {"base64": "AP8="}, "headers": [["h", None], ["kafka-bench", "older"]]},
                   {"key": "", "value": None, "headers": []}, {"key": None, "value": "", "headers": []}, {"key": "a", "value": "é", "headers": []}]
        sent = self.sent("".join(json.dumps({"partition": 7, "offset": 0} | each) + "\n" for each in records))
        found = [{"key": each["key"], "value": each["value"], "headers": each["headers"][:-1]} for each in sent]
        self.assertEqual([found.count(each) for each in records], [25] * 4)
        self.assertEqual(len({each["partition"] for each in sent if each["key"] == "a"}), 1)

    def test_the_lines_of_a_sample_may_end_with_carriage_returns(self):
        self.assertEqual({each["value"] for each in self.sent("a\rb\rc\r")}, {"a", "b", "c"})

    def test_a_decoded_record_is_sent_as_its_original_bytes_unless_it_was_edited(self):
        line = ('{"partition":2,"offset":0,"value":{"id":1,"item":"coat 1"},'
                '"value_schema":{"id":1,"check":"9ac18eaf85ac0df8","base64":"AAAAAAECDGNvYXQgMQ=="}}')
        self.assertEqual({each["value"] for each in self.sent(line)}, {"\0\0\0\0\1\2\fcoat 1"})
        (self.folder / "sample").write_text(line.replace("coat", "hidden"))
        self.assertIn("was edited", self.bench("run", "--sample", "sample", code=2)[1])

    def test_a_sample_is_not_sent_to_a_named_compacted_topic(self):
        self.cli("topics", "create", "customers", "--config", "cleanup.policy=compact")
        (self.folder / "sample").write_text('{"partition":0,"offset":0,"key":"k","value":"stale"}\n')
        self.assertIn("is compacted", self.bench("run", *SHORT[:-2], "--sample", "sample", "--topic", "customers", code=2)[1])
        self.assertEqual(self.in_topic("customers"), 0)

    def test_a_sample_is_not_sent_to_its_own_topic(self):
        self.cli("topics", "create", "orders", "other")
        (self.folder / "sample").write_text('{"topic":"orders","partition":0,"offset":0,"value":"v"}\n')
        for mode in ("-q", "--dry-run"):
            told = self.bench("run", *SHORT[:-2], mode, "--sample", "sample", "-t", "other", "-t", "orders", code=2)[1]
            self.assertEqual(re.findall(r"sample was taken from (\w+)", told), ["orders"])
        self.assertEqual(self.in_topic("orders"), 0)

    def test_a_json_array_or_the_output_of_kcat_gets_a_warning(self):
        for lines, says in (('[{"a":1},{"a":2}]', ["a JSON array"]), ('[\n {"a":1}\n]\n', ["a JSON array"]), ("[1]\n[2]\n", []), ("[INFO] [x]", []),
                            ('{"partition":0,"offset":0,"ts":1,"payload":"v"}\n', ["kcat's JSON"]), ('{"payload":"v"}\n', [])):
            (self.folder / "sample").write_text(lines)
            self.assertEqual(re.findall("looks like (.*?),", self.bench("run", "--sample", "sample", "--dry-run", "-q", code=0)[1]), says)

    def test_an_unusable_sample_is_refused_with_its_reason(self):
        first = '{"partition":0,"offset":0,"value":"v"}\n'
        for lines, says in (("\n", "no records"), (first + "{", "line 2"), (first + '{"value":5}', "must be a string"),
                            ("x\n" * 9 + "x" * 2_000_000, "max.request.size"), ("x\n" * 1_000_001, "limit of 1,000,000 records")):
            (self.folder / "sample").write_text(lines)
            self.assertIn(says, self.bench("run", "--sample", "sample", code=2)[1])
        (self.folder / "sample").write_bytes(gzip.compress(first.encode()))
        self.assertIn("is compressed", self.bench("run", "--sample", "sample", code=2)[1])


class Refusals(RunTest):
    def test_an_impossible_workload_names_its_limit_and_creates_nothing(self):
        for arguments, says in (
                ("--size 10", "at least 24"), ("--size 1x", "--size: \"1x\" is not a size"), ("--rate 0", "--rate"),
                ("--topics 100k", "the limit is 20,000"), ("--replication 3", "the cluster has 1 broker"),
                ("--topic-config min.insync.replicas=2", "the replication factor is 1"), ("--size 2MiB", "max.request.size"),
                ("--topic-config max.message.bytes=500", "exceeds the limit of 500"), ("--backlog 1GB", "set --rate"),
                ("--limit p99=50", "p99=50ms"), ("--processes 2 --rate 1 --run-name a", "--index"),
                ("--processes 2 --index 0 --rate 1 --run-name a", "each process needs a producer"),
                ("--payload missing", "missing"), ("-o missing/result.json", "cannot write"), ("-X transactional.id=t", "transactions"),
                ("-X acks=1 -X enable.idempotence=true", "acks"), ("-X lingr.ms=1", "lingr.ms"), ("-t a -p 3", "excludes"),
                ("--embedded -X bootstrap.servers=" + self.environment["KAFKA_BROKERS"], "--embedded excludes"),
                ("-X linger.ms=2500", "at least 25 s"), ("--topic-config cleanup.policy=compact", "--keys")):
            with self.subTest(arguments):
                self.assertIn(says, self.bench("run", *arguments.split(), code=2)[1])
        self.assertIn("UNKNOWN_TOPIC", self.bench("run", "--topic", "absent", code=1)[1])
        self.assertIn("nonsense", self.bench("run", "--topic-config", "retention.ms=nonsense", code=1)[1])
        self.assertEqual(self.names("topics"), [])

    def test_the_benchmarks_of_one_client_refuse_variables_that_name_different_clusters(self):
        real, dead = self.environment["KAFKA_BROKERS"], f"127.0.0.1:{unused_port()}"
        (self.folder / "kafka-cli").mkdir()
        (self.folder / "kafka-cli/production.properties").write_text(f"bootstrap.servers={real}\n")
        self.environment |= {"XDG_CONFIG_HOME": str(self.folder), "KAFKA_PROFILE": "production", "KAFKA_BROKERS": dead}
        for command in ("produce", "latency", "consume", "steady", "trace", "growth"):
            self.assertIn(f"{dead}, but KAFKA_PROFILE=production names {real}", self.bench(command, "-t", "t", code=2)[1])
        self.assertEqual(self.names("topics"), [])
        self.bench("produce", "-t", "t", "-n", "1", "-c", "production", code=0)
        self.environment["KAFKA_BROKERS"] = f"{dead}, {real}"
        self.assertIn(f"cluster: {real}\n", self.bench("produce", "-t", "t", "-n", "1", code=0)[1])

    def test_a_dead_address_is_named(self):
        dead = f"127.0.0.1:{unused_port()}"
        self.assertIn(dead, self.bench("run", "-b", dead, code=1)[1])
        self.assertIn("1,024 B", self.bench("run", "-b", dead, "--dry-run", code=0)[0])


class Processes(RunTest):
    SHARED = ("run", "--run-name", "shared", "--processes", "3", "--producers", "4", "--members", "3", "-X", "heartbeat.interval.ms=200")

    def start_all(self, *arguments):
        return [self.start(BENCH, *self.SHARED, *arguments, "-o", f"{index}.json", JOB_COMPLETION_INDEX=str(index)) for index in (2, 1, 0)]

    def test_the_merged_counts_of_three_processes_equal_the_topics(self):
        for each in self.start_all(*SHORT, "--keep-topics"):
            self.assertIn("1 of 3 processes", self.finish(each)[0])
        self.assertIn("2 of 3 processes", self.bench("report", "0.json", "2.json", code=1)[0])
        merged = json.loads(self.bench("report", "2.json", "0.json", "1.json", "--json")[0])
        self.assertEqual(self.names("topics"), [merged["id"] + "-0"])
        self.assertEqual(self.in_topic(merged["id"] + "-0"), 100)
        self.assertEqual({key: count for key, count in merged["records"].items() if count},
                         {"due": 100, "acknowledged": 100, "read": 100, "exact": True})

    def test_ctrl_c_in_one_process_ends_all_and_a_stray_one_disturbs_none(self):
        running = self.start_all(*ENDLESS)
        for each in running:
            self.await_load(each)
        self.assertIn("already has, or had, a process 1", self.bench(*self.SHARED, *SHORT, "--index", "1", code=2)[1])
        self.assertIn("exists", self.bench(*self.SHARED, *SHORT, "--index", "0", code=2)[1])
        self.assertEqual([each.poll() for each in running], [None] * 3)
        running[1].send_signal(signal.SIGINT)
        for each, code in zip(running, (1, 130, 1)):
            self.assertIn("interrupted", self.finish(each, code)[0])
        self.assertEqual((self.names("topics"), self.names("groups")), ([], []))

    def test_processes_with_different_workloads_do_not_start(self):
        running = [self.start(BENCH, *self.SHARED, "--index", str(index), "--rate", str(100 + index)) for index in (0, 1)]
        self.assertIn("has another workload", "".join(self.finish(each, 1, 2)[1] for each in running))
        self.assertEqual(self.names("topics"), [])

    def test_a_process_does_not_write_to_a_topic_that_only_has_the_name_of_the_run(self):
        self.cli("produce", "kafka-bench-shared", "-v", "j 0 1")
        self.assertIn("process 0 has not joined", self.bench(*self.SHARED, *SHORT, "--index", "1", "--setup-timeout", "2", code=1)[1])
        self.assertIn("exists", self.bench(*self.SHARED, *SHORT, "--index", "0", code=2)[1])
        self.assertEqual(self.in_topic("kafka-bench-shared"), 1)

    def test_the_topic_of_a_waiting_process_is_cleaned_only_after_its_death(self):
        self.cli("produce", "kafka-bench-theirs", "-v", "c 0 1")
        self.cli("topics", "create", "kafka-bench-empty")
        waiting = self.start(BENCH, *self.SHARED, *SHORT, "--index", "0")
        next(line for line in waiting.stderr if "has not joined" in line)
        out, told = self.bench("clean", code=0)
        self.assertEqual(out, "kafka-bench-shared\n")
        self.assertNotIn("warning", told)
        self.assertIn("in progress", self.bench("clean", "kafka-bench-shared", code=1)[1])
        waiting.kill()
        self.bench("clean", "kafka-bench-shared", code=0)
        self.assertEqual(self.names("topics"), ["kafka-bench-empty", "kafka-bench-theirs"])

    def test_a_missing_process_is_named(self):
        _, err = self.bench(*self.SHARED, *SHORT, "--index", "0", "--setup-timeout", "10", code=1)
        self.assertIn("process 1 and 1 more has not joined", err)
        self.assertEqual(self.names("topics"), [])


class JointSearch(RunTest):
    def start_all(self, *arguments):
        return [self.start(BENCH, "run", "--run-name", "joint", "--processes", "3", "--index", str(index), "-o", f"{index}.json", "--warm-up", "0",
                           "--step", "1", "--duration", "1", "-X", "heartbeat.interval.ms=200", *arguments) for index in range(3)]

    def result(self, *indexes):
        return json.loads(self.bench("report", *(f"{index}.json" for index in indexes), "--json")[0])

    def test_the_accounts_stay_exact_while_the_processes_add_clients_together(self):
        self.start_cluster("--bandwidth", "2000000")
        running = self.start_all("--topics", "2", "--size", "2kB")
        next(line for line in running[1].stderr if "producers per topic: 12" in line)
        for _ in range(2):
            next(line for line in running[1].stderr if line.startswith(("search: ", "measure: ")))
        running[1].send_signal(signal.SIGINT)
        for each in running:
            self.finish(each, 1, 130)
        merged = self.result(0, 1, 2)
        trials = merged["phases"][:merged["search"]["trials"]]
        self.assertEqual({each["clients"]["producers"] for each in trials}, {3, 12})
        for index in range(3):
            part = self.result(index)
            self.assertEqual([(each["rate"], each["rejected"]) for each in part["phases"][:len(trials)]],
                             [(each["rate"], each["rejected"]) for each in trials])
            self.assertEqual(part["records"]["due"], sum(part["records"][key] for key in ("acknowledged", "failed", "unsent")))
        self.assertEqual((merged["records"]["lost"], self.names("topics"), self.names("groups")), (0, [], []))

    def test_all_processes_end_at_the_disk_budget_and_name_a_larger_one(self):
        for each in self.start_all("--disk-budget", "4MB"):
            out, told = self.finish(each, 1)
            self.assertIn("enough to search up to about", told)
            self.assertIn("reached its disk budget", out)
            self.assertRegex(out, r"repeat the run with --disk-budget [\d.]+[MG]B")

    def test_clean_deletes_all_topics_of_a_killed_search(self):
        self.start_cluster("--bandwidth", "2000000")
        running = self.start_all("--groups", "0", "--size", "100")
        next(line for line in running[1].stderr if line.startswith("disk budget"))
        for each in running:
            each.kill()
        left, = self.bench("clean", code=0)[0].split()
        self.bench("clean", left, code=0)
        self.assertEqual(self.names("topics"), [])

    def test_the_others_name_a_killed_process_and_keep_their_trials(self):
        self.start_cluster("--bandwidth", "2000000")
        first, *others = self.start_all("--drain", "5")
        for _ in range(2):
            next(line for line in first.stderr if line.startswith("search: "))
        first.kill()
        for each in others:
            self.assertIn("process 0 sent nothing for 15 s", self.finish(each, 1)[0])
        self.assertGreaterEqual(self.result(1, 2)["search"]["trials"], 1)


class Report(RunTest):
    STORED = Path(__file__).resolve().parent / "results"

    def test_a_result_with_a_byte_order_mark_or_in_utf_16_loads(self):
        first, second = (self.STORED / f"version-1-part-{index}.json" for index in (0, 1))
        for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
            (self.folder / "part.json").write_text("\ufeff" + first.read_text(), encoding=encoding)
            self.assertIn("40 read", self.bench("report", "part.json", second, code=0)[0])

    def test_an_empty_file_is_skipped_only_if_a_process_is_missing(self):
        first, second = (self.STORED / f"version-1-part-{index}.json" for index in (0, 1))
        (self.folder / "killed.json").touch()
        out, told = self.bench("report", "killed.json", second, code=1)
        self.assertIn("1 of 2 processes", out)
        self.assertIn("killed.json is empty", told)
        self.bench("report", "killed.json", first, second, code=2)
        self.bench("report", "killed.json", code=2)

    def test_a_file_beyond_a_limit_is_refused_with_that_limit(self):
        with (self.folder / "large").open("w") as large:
            large.truncate(5 << 30)
        result = json.loads((self.STORED / "version-1-part-0.json").read_text())
        (self.folder / "many").write_text(json.dumps(result | {"settings": [[str(index), ""] for index in range(10_001)]}))
        for arguments, says in (("report large", "limit of 1,073,741,824"), ("run --payload large", "limit of 1,073,741,824"),
                                ("run --payload .", "directory"), ("report many", "10,001 settings, but the limit is 10,000")):
            self.assertIn(says, self.bench(*arguments.split(), code=2)[1])

    def test_two_runs_are_compared_with_the_settings_that_differ(self):
        first, _ = self.bench("run", *SHORT, "-o", "a.json")
        self.bench("run", *SHORT, "-o", "b.json", "-X", "linger.ms=17")
        self.assertEqual(self.bench("report", "a.json")[0], first)
        self.bench("run", *SHORT, "-o", "failed.json", "--min-rate", "1M", code=1)
        self.bench("report", "failed.json", code=1)
        self.assertIn("would overwrite a.json", self.bench("report", "a.json", "--html", "./a.json", code=2)[1])
        out, _ = self.bench("report", "a.json", "b.json", "--html", "both.html", code=0)
        self.assertRegex(out, r"producer: linger.ms +5 +17")
        self.assertNotIn("record size", out)
        self.assertIn("b.json", (self.folder / "both.html").read_text())
        self.assertIn("a second time", self.bench("report", "a.json", "a.json", code=2)[1])
        self.assertIn("both.html: not JSON", self.bench("report", "both.html", code=2)[1])


if __name__ == "__main__":
    BENCH, CLI = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
    unittest.main()
