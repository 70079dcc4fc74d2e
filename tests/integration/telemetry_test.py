# SPDX-License-Identifier: Apache-2.0
"""Client telemetry (KIP-714) through kafka-cli, on a broker with the plugin TelemetryLog.java."""

import os
import signal
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

from support import PATIENCE, ClusterTest, main

PREFIX = "org.apache.kafka."
SENT = "producer.record.send.total"


class Point(NamedTuple):
    instance: str
    terminating: bool
    name: str
    kind: str
    value: float
    seconds: float
    labels: dict


class Telemetry(ClusterTest):
    @classmethod
    def setUpClass(cls):
        plugin = cls.cluster.folder.with_name(cls.cluster.folder.name + "-plugin")
        plugin.mkdir(parents=True, exist_ok=True)
        cls.log = plugin / "pushes"
        cls.log.write_text("")
        jars = subprocess.run([cls.cluster.script, "fetch", "--version", cls.cluster.version], check=True, text=True,
                              stdout=subprocess.PIPE).stdout.strip()
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", f"{jars}/*", "-d", plugin,
                        Path(__file__).with_name("TelemetryLog.java")], check=True)
        os.environ["KAFKA_PLUGINS"] = str(plugin)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), settings=("metric.reporters=TelemetryLog", f"telemetry.log={cls.log}"))
        super().setUpClass()

    def subscribe(self, metrics, interval_ms=300):
        """Sets the subscription of the client whose id is the name of the test."""
        self.tool("org.apache.kafka.tools.ClientMetricsCommand", "--bootstrap-server", self.brokers, "--alter", "--name",
                  self.name, "--metrics", metrics, "--interval", str(interval_ms), "--match", f"client_id={self.name}")

    @property
    def name(self):
        return self.id().rsplit(".", 1)[1]

    def start(self, *arguments):
        process = subprocess.Popen([self.cli, *arguments, "-X", f"client.id={self.name}"], env=self.environment(),
                                   stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, bufsize=0)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        return process

    def points(self, name=None):
        found = []
        for line in self.log.read_text().split("\n")[:-1]:
            client, instance, terminating, metric, kind, value, nanoseconds, labels = line.split("\t")
            if client == self.name and name in (None, metric.removeprefix(PREFIX)):
                found.append(Point(instance, terminating == "true", metric.removeprefix(PREFIX), kind, float(value),
                                   int(nanoseconds) / 1e9, dict(pair.split("=", 1) for pair in labels.split())))
        return found

    def total(self, name):
        return sum(point.value for point in self.points(name))

    def test_a_producer_pushes_deltas_that_add_up_across_a_changed_subscription(self):
        self.subscribe("*")
        producer = self.start("produce", self.create("produced"), "-X", "client.rack=r1")
        producer.stdin.write(b"record\n" * 10)
        self.wait_until(lambda: self.total(SENT) == 10, "the first records are reported")
        self.assertLessEqual({f"producer.{name}.{statistic}" for statistic in ("avg", "max") for name in (
            "node.request.latency", "request.latency", "produce.throttle.time", "record.queue.time")},
            {point.name for point in self.points()})
        self.assertEqual(self.points("producer.node.request.latency.max")[0].labels,
                         {"client_rack": "r1", "node_id": "node-1"})
        self.assertEqual(self.points("producer.connection.creation.rate")[0].kind, "GAUGE")

        self.subscribe(PREFIX + SENT, 400)
        producer.stdin.write(b"record\n" * 5)
        self.wait_until(lambda: {point.name for point in self.points()[-3:]} == {SENT}, "the new subscription applies")
        producer.stdin.write(b"record\n" * 2)
        producer.stdin.close()
        self.assertEqual(producer.wait(PATIENCE), 0)
        self.wait_until(lambda: self.points()[-1].terminating, "the terminating push arrives")
        sums = self.points(SENT)
        self.assertEqual(self.total(SENT), 17)
        self.assertEqual([point.terminating for point in sums].count(True), 1)
        self.assertEqual({(point.instance, point.kind) for point in sums},
                         {(sums[0].instance, "AGGREGATION_TEMPORALITY_DELTA")})
        self.assertAlmostEqual(sums[-1].seconds, time.time(), delta=PATIENCE)

    def test_a_group_member_pushes_the_standard_metrics(self):
        self.subscribe(PREFIX + "consumer.")
        topic = self.create("consumed", partitions=2)
        self.run_cli("produce", topic, stdin=b"record\n" * 7)
        consumer = self.start("consume", topic, "--group", "readers", "-X", "auto.offset.reset=earliest")
        self.wait_until(lambda: self.total("consumer.fetch.manager.records.consumed.total") == 7, "all records are reported")
        assigned = self.points("consumer.coordinator.assigned.partitions")[-1]
        self.assertEqual((assigned.value, assigned.labels["group_id"]), (2, "readers"))
        self.assertIn("group_member_id", assigned.labels)
        consumer.send_signal(signal.SIGINT)
        consumer.wait(PATIENCE)
        self.wait_until(lambda: self.points()[-1].terminating, "the terminating push arrives")
        self.assertLessEqual({f"consumer.{name}" for name in (
            "connection.creation.total", "node.request.latency.avg", "poll.idle.ratio.avg", "fetch.manager.fetch.latency.max",
            "coordinator.commit.latency.avg", "coordinator.rebalance.latency.max", "coordinator.rebalance.latency.total")},
            {point.name for point in self.points()})

    def test_kcat_on_this_librdkafka_pushes_its_labels_and_is_idle_after_the_last_record(self):
        launcher = Path(self.cli).with_name("asio-kafka-run")
        if not launcher.exists():
            self.skipTest("librdkafka.so.1 is not built")
        self.subscribe(PREFIX + "consumer.")
        topic = self.create("polled")
        self.run_cli("produce", topic, stdin=b"record\n")
        kcat = subprocess.Popen([launcher, "kcat", "-q", "-b", self.brokers, "-X", f"client.id={self.name}", "-X",
                                 "auto.offset.reset=earliest", "-G", "pollers", topic], stdout=subprocess.DEVNULL)
        self.addCleanup(kcat.wait)
        self.addCleanup(kcat.kill)
        self.wait_until(lambda: self.total("consumer.fetch.manager.records.consumed.total") == 1, "the record is reported")
        seen = len(self.points("consumer.poll.idle.ratio.avg"))
        self.wait_until(lambda: any(point.value > 0.5 for point in self.points("consumer.poll.idle.ratio.avg")[seen:]),
                        "the consumer is reported as idle")
        labels = self.points("consumer.node.request.latency.max")[-1].labels
        self.assertEqual((set(labels), labels["node.id"]), ({"group_id", "member_id", "node.id"}, "1"))


if __name__ == "__main__":
    main()
