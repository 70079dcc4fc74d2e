# SPDX-License-Identifier: Apache-2.0
"""A producer for servers that fork. The parent makes one at import and sends with it at its start and its end; each child
replaces the inherited one when it first sends, or ends with it unused."""

import atexit
import os

from confluent_kafka import Producer

SETTINGS = {"bootstrap.servers": os.environ["BROKERS"], "debug": "generic"}
PARENT = owner = os.getpid()
producer = Producer(SETTINGS)


def send(text):
    global owner, producer
    if owner != os.getpid():
        owner, producer = os.getpid(), Producer(SETTINGS)
    failures = []
    producer.produce(os.environ["TOPIC"], text, "parent" if owner == PARENT else "child",
                     on_delivery=lambda failure, _: failures.append(failure))
    assert producer.flush(60) == 0 and failures == [None], failures


@atexit.register
def end():
    if os.getpid() == PARENT:
        send("end")


send("start")
