# SPDX-License-Identifier: Apache-2.0
"""python_jobs.py JOB BROKERS TOPIC MESSAGES: one job of compare_python, with the package confluent-kafka. Prints the seconds of
what is measured, and the CPU seconds and the peak memory in MiB of the whole process."""

import json
import os
import resource
import sys
import time
from collections.abc import Callable

from confluent_kafka import Consumer, KafkaError, Message, Producer, TopicPartition

job, brokers, topic = sys.argv[1:4]
messages = int(sys.argv[4])
CLUSTER = {"bootstrap.servers": brokers}


def check(failure: KafkaError | None, _: Message) -> None:
    assert failure is None, failure


def reader() -> Consumer:
    consumer = Consumer({**CLUSTER, "group.id": f"reader-{os.getpid()}", "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    return consumer


def next_order(consumer: Consumer) -> int:
    message = consumer.poll(60)
    assert message is not None and message.error() is None
    return int(json.loads(message.value() or b"")["order"])


def send() -> float:
    start = time.monotonic()
    producer = Producer(CLUSTER)
    for number in range(messages):
        order = {"order": number, "customer": f"customer-{number % 1000}", "paid": True, "currency": "EUR",
                 "items": [{"article": f"article-{number % 97 + item}", "count": item + 1, "price": 9.95} for item in range(3)]}
        while len(producer) > 50_000:
            producer.poll(0.01)
        producer.produce(topic, json.dumps(order), on_delivery=check)
        producer.poll(0)
    assert producer.flush(60) == 0
    return time.monotonic() - start


def read() -> float:
    start = time.monotonic()
    consumer = reader()
    for number in range(messages):
        assert next_order(consumer) == number
    consumer.close()
    return time.monotonic() - start


def seek() -> float:
    """Ten times what a consumer does to retry a record."""
    consumer = reader()
    next_order(consumer)
    start = time.monotonic()
    partition = TopicPartition(topic, 0, messages - 1)
    for _ in range(10):
        consumer.pause([partition])
        consumer.seek(partition)
        consumer.resume([partition])
        assert next_order(consumer) == messages - 1
    seconds = time.monotonic() - start
    consumer.close()
    return seconds


def flush_each() -> float:
    start = time.monotonic()
    producer = Producer(CLUSTER)
    for _ in range(messages // 100):
        producer.produce(topic, "{}", on_delivery=check)
        assert producer.flush(60) == 0
    return time.monotonic() - start


def first_flush() -> float:
    start = time.monotonic()
    producer = Producer({**CLUSTER, "enable.idempotence": True})
    producer.produce(topic, "{}", on_delivery=check)
    assert producer.flush(60) == 0
    return time.monotonic() - start


JOBS: dict[str, Callable[[], float]] = {each.__name__: each for each in (send, read, seek, flush_each, first_flush)}
print(JOBS[job](), time.process_time(), resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024)
