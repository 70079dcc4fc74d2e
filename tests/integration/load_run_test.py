# SPDX-License-Identifier: Apache-2.0
"""kafka-bench run on real brokers: its counts are those of the topics, and it leaves nothing behind."""

import json
import os
import subprocess
import tempfile
from pathlib import Path

from support import PATIENCE, ClusterTest, main

SHORT = ("--rate", "1000", "--duration", "2", "--warm-up", "0", "--size", "100", "--timeout", "60")


class LoadRunTest(ClusterTest):
    def start_bench(self, *arguments):
        process = self.enterContext(subprocess.Popen([Path(self.cli).with_name("kafka-bench"), *arguments, "--json"], text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=self.environment()))
        self.addCleanup(process.kill)
        return process

    def result_of(self, process):
        """A busy machine may not sustain the rate, so the exit code can be 1."""
        out, err = process.communicate(timeout=2 * PATIENCE)
        self.assertTrue(out, err)
        self.assertNotIn("could not delete", err)
        return json.loads(out)

    def assert_all_read(self, result, count):
        counts = {key: value for key, value in result["records"].items() if value and key != "repeated"}
        self.assertEqual(counts, {"due": count, "acknowledged": count, "read": count, "exact": True}, result["summary"])


class LoadRuns(LoadRunTest):
    def test_the_merged_counts_of_three_processes_equal_the_topics(self):
        topic = self.create("loaded", partitions=6)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = [str(folder / f"{index}.json") for index in range(3)]
        running = [self.start_bench("run", *SHORT, "--topic", topic, "--producers", "3", "--members", "3", "--run-name", "three",
                                    "--processes", "3", "--index", str(index), "-o", files[index]) for index in range(3)]
        for each in running:
            self.result_of(each)
        self.assert_all_read(self.result_of(self.start_bench("report", *files)), 2000)
        self.assertEqual(len(self.kcat("-C", "-e", "-q", "-t", topic, "-f", "%o\\n").split()), 2000)
        self.assertNotIn(b"kafka-bench-three", self.out("topics", "list") + self.out("groups", "list"))


class LoadRunsOnNodes(LoadRunTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), nodes=3, secure=True,
                          settings=("broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500"))
        super().setUpClass()

    def test_a_run_over_sasl_ssl_takes_its_settings_from_a_file(self):
        file = next((self.cluster.folder / "clients").glob("sasl*ssl*512.properties"))
        result = self.result_of(self.start_bench("run", *SHORT, "-F", file))
        self.assert_all_read(result, 2000)
        self.assertIn(["security.protocol", "SASL_SSL"], result["settings"])

    def test_the_failure_of_a_broker_is_measured_and_loses_nothing(self):
        running = self.start_bench("run", "--rate", "1000", "--duration", "15", "--warm-up", "2", "--drain", "90", "--replication", "3",
                                   "--topic-config", "min.insync.replicas=2", "--members", "2", "--timeout", "60")
        next(line for line in running.stderr if " measure " in line)
        self.cluster.act("kill", 2)
        result = self.result_of(running)
        self.assert_all_read(result, 17_000)
        self.assertGreater(result["summary"]["until_acknowledged_ms"]["max"], 2000)
        self.assertIn("Broker 2 ", " ".join(result["summary"]["findings"]))
        self.wait_until(lambda: result["id"].encode() not in self.out("topics", "list"), "the topic's end on another broker")


if __name__ == "__main__":
    main()
