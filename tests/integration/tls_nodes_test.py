# SPDX-License-Identifier: Apache-2.0
"""Three nodes that are killed and paused while workers encrypt and decrypt large records: each is written and read once, unchanged."""

import os
import signal
import time

from chaos import END, ChaosTest
from support import main

PARTITIONS = 3
# One such record puts a client under load, so that its workers take over at a rate that a small disk can hold.
VALUE_BYTES = 5_000_000


def value_of(number):
    """As chaos_load fills it."""
    return f"{number} ".ljust(VALUE_BYTES, ".")


class LargeOverTls(ChaosTest):
    faults: tuple[str, ...] = ("kill", "pause")

    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), nodes=3, secure=True, settings=(
            "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=5000",
            f"message.max.bytes={2 * VALUE_BYTES}"))
        super().setUpClass()

    def test_nodes_fail_under_large_records(self):
        topic = self.create("large", "min.insync.replicas=2", partitions=PARTITIONS)
        secure = (self.cluster.folder / "clients" / "ssl.conf").read_text(encoding="utf-8").splitlines()
        brokers = secure.pop(0).removeprefix("bootstrap.servers=")
        shared = [word for each in (*secure, "compression.threads=3", "request.timeout.ms=3000") for word in ("-X", each)]
        load = self.start("chaos_load", "--brokers", brokers, "--topic", topic, "--rate", "1", "--value-bytes", str(VALUE_BYTES), *shared,
                          "-X", f"max.request.size={2 * VALUE_BYTES}", "-X", "delivery.timeout.ms=600000", "-X", "max.block.ms=600000")
        reader = self.start(self.cli, "consume", topic, "--json", "-b", brokers, "--timeout", "600", *shared)

        for turn, fault in enumerate(self.faults):
            self.await_progress(load, reader)
            node = 1 + turn % 3
            self.cluster.act(fault, node)
            time.sleep(5)
            self.cluster.act("restart" if fault == "kill" else "resume", node)
        self.await_progress(load, reader)

        self.assertEqual(load.finish(signal.SIGTERM), (0, ""), load.lines[-1:])
        acked = sorted((line["partition"], line["offset"] + at, number) for line in load.lines for at, number in enumerate(line.get("acked", ())))
        self.assert_same(sorted(number for _, _, number in acked), range(load.lines[-1]["sent"]), "acknowledged")
        log = self.java_log(topic, PARTITIONS)
        self.check_order(log)
        self.check_records([(each.partition, each.offset, each.value.decode()) for records in log.values() for each in records], acked, "in the log")
        self.assertTrue(reader.wait_for(lambda told: sum(line["value"] == END.decode() for line in told) == PARTITIONS), "the reader comes to the end")
        self.check_records([(line["partition"], line["offset"], line["value"]) for line in reader.lines if line["value"] != END.decode()], acked, "read")
        print(f"{len(acked)} records of {VALUE_BYTES} bytes under {len(self.faults)} faults", flush=True)

    def await_progress(self, load, reader):
        written, read = len(load.lines), len(reader.lines)
        self.assertTrue(load.wait_for(lambda told: len(told) >= written + PARTITIONS), load.lines[-3:])
        self.assertTrue(reader.wait_for(lambda told: len(told) >= read + PARTITIONS), "the reader goes on")

    def check_records(self, found, acked, what):
        numbered = sorted((partition, offset, int(value.split(" ", 1)[0]), value) for partition, offset, value in found)
        self.assert_same([each[:3] for each in numbered], acked, what)
        self.assertEqual([number for _, _, number, value in numbered if value != value_of(number)], [], f"changed records {what}")


class LargeOverTlsLong(LargeOverTls):
    """The long form, in `scripts/test --chaos`."""
    faults = ("kill", "pause") * 4


if __name__ == "__main__":
    main()
