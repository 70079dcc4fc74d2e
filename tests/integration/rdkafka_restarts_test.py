# SPDX-License-Identifier: Apache-2.0
"""Producers and consumers of librdkafka.so.1 while three nodes are restarted in turn, and then stopped.

KAFKA_RDKAFKA_CLIENTS is the program rdkafka_clients. If KAFKA_TEST_LIBRDKAFKA names a folder with librdkafka's own librdkafka.so.1,
the program also runs on that at the same time, and the error codes are compared.
"""

import json
import os
import subprocess
import threading
from collections import Counter

from support import ClusterTest, main

NODES = (1, 2, 3)
CLIENTS = {"quiet-producer", "quiet-consumer", "busy-producer", "busy-consumer"}
ALL_DOWN = "_ALL_BROKERS_DOWN"
# What librdkafka 2.16.0 reports while nodes are restarted.
OF_RESTARTS = {"_TRANSPORT"}


class Application:
    """A running rdkafka_clients, and what it has printed."""

    def __init__(self, brokers, name, environment):
        self.name, self.errors, self.asked, self.caught_up = name, [], 0, 0
        self.process = subprocess.Popen([os.environ["KAFKA_RDKAFKA_CLIENTS"], brokers, name], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True, env={**os.environ, **environment})
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()

    def _read(self):
        for line in self.process.stdout:
            if line.startswith("error "):
                self.errors.append(tuple(line.rstrip("\n").split(" ", 3)[1:]))
            elif line == "caught-up\n":
                self.caught_up += 1

    def ask(self):
        self.asked += 1
        self.process.stdin.write(".")
        self.process.stdin.flush()

    def codes(self):
        return {code for _, code, _ in self.errors}

    def clients_with(self, wanted):
        return {client for client, code, _ in self.errors if code == wanted}

    def end(self):
        self.process.kill()
        self.process.wait()
        self.thread.join()
        self.process.stdin.close()
        self.process.stdout.close()


class RdkafkaRestarts(ClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        # A node that is killed because it stops too slowly can register again only when its session has ended.
        cls.cluster.start(os.getpid(), nodes=len(NODES), settings=("broker.session.timeout.ms=6000", "broker.heartbeat.interval.ms=500"))
        cls.brokers = cls.cluster.brokers()

    def start(self, name, **environment):
        self.topics += [self.create(f"{name}-quiet"), self.create(f"{name}-busy", partitions=3)]
        application = Application(self.brokers, name, environment)
        self.addCleanup(application.end)
        return application

    def is_in_sync(self, topic):
        described = self.out("topics", "describe", topic, "--json", "--timeout", "20", code=None)
        return described and all(len(each["in_sync_replicas"]) == len(NODES) for each in json.loads(described)["partitions"])

    def settle(self, applications, when):
        """Until all messages so far have been read, and another node may stop."""
        for one in applications:
            one.ask()
        self.wait_until(lambda: all(one.caught_up == one.asked for one in applications), f"the messages {when}")
        for topic in self.topics:
            self.wait_until(lambda topic=topic: self.is_in_sync(topic), f"the replicas of {topic} {when}")

    def compare(self, applications, when):
        for one in applications:
            print(f"{one.name} {when}: {sorted(Counter(error[:2] for error in one.errors).items())}", flush=True)
        ours, *others = applications
        for other in others:
            with self.subTest(when):
                self.assertEqual([error for error in ours.errors if error[1] not in other.codes()], [])

    def test_all_brokers_are_reported_down_after_an_outage_but_not_during_restarts(self):
        self.topics = ["__consumer_offsets"]
        ours = self.start("ours")
        applications = [ours]
        if reference := os.environ.get("KAFKA_TEST_LIBRDKAFKA"):
            applications.append(self.start("librdkafka", LD_LIBRARY_PATH=reference))
        self.settle(applications, "at the start")

        for node in NODES * 2:
            self.cluster.act("restart", node)
            self.settle(applications, f"after the restart of node {node}")
        self.compare(applications, "during the restarts")
        self.assertEqual([error for error in ours.errors if error[1] not in OF_RESTARTS], [])

        for node in NODES:
            self.cluster.act("kill", node)
        self.wait_until(lambda: ours.clients_with(ALL_DOWN) == CLIENTS, "a report of the outage from each client")
        self.wait_until(lambda: all(ALL_DOWN in one.codes() for one in applications), "a report of the outage on each library")
        self.compare(applications, "with the outage")
        self.assertEqual(ours.codes() - OF_RESTARTS, {ALL_DOWN})


if __name__ == "__main__":
    main()
