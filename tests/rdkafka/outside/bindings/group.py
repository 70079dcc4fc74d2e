# SPDX-License-Identifier: Apache-2.0
"""The program of ../languages for Python, with the package confluent-kafka."""

import sys

from confluent_kafka import Consumer, Producer

brokers, topic, *extra = sys.argv[1:]
settings = {"bootstrap.servers": brokers, **dict(each.split("=", 1) for each in extra)}
producer = Producer({"bootstrap.servers": brokers, "debug": "generic"})
delivered, seen = [], set()


class Member:
    def __init__(self):
        self.partitions = self.records = 0
        self.consumer = Consumer(settings)
        self.consumer.subscribe([topic], on_assign=lambda _, given: self.count(len(given)),
                                on_revoke=lambda _, taken: self.count(-len(taken)))

    def count(self, change):
        self.partitions += change

    def poll(self):
        message = self.consumer.poll(0.02)
        while message is not None:
            assert not message.error(), message.error()
            seen.add(int(message.value()))
            self.records += 1
            message = self.consumer.poll(0)

    def close(self):
        self.consumer.close()
        assert self.partitions == 0 and self.records > 0


def send():
    for number in range(len(delivered), len(delivered) + 1000):
        producer.produce(topic, str(number), partition=number % 4, on_delivery=lambda failure, _: delivered.append(failure is None))
    assert producer.flush(60) == 0 and all(delivered)


def read(*members):
    send()
    while len(seen) < len(delivered) or any(each.partitions != 4 // len(members) for each in members):
        for each in members:
            each.poll()


first = Member()
read(first)
second = Member()
read(first, second)
read(first, second)
second.close()
read(first)
first.close()
assert seen == set(range(4000))
print("read", first.records + second.records)
