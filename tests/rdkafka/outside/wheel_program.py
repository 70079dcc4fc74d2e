# SPDX-License-Identifier: Apache-2.0
"""wheel_program.py BROKERS: administers, sends in transactions and reads in a group, with the package confluent-kafka."""

import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

cluster = {"bootstrap.servers": sys.argv[1]}
admin = AdminClient(cluster)
admin.create_topics([NewTopic("orders", 2, 1)])["orders"].result()

reports = []
producer = Producer({**cluster, "transactional.id": "writer"})
producer.init_transactions(30)
for text, end in (("aborted", producer.abort_transaction), ("kept", producer.commit_transaction)):
    producer.begin_transaction()
    for number in range(100):
        producer.produce("orders", text, str(number), 1, headers={"n": None}, on_delivery=lambda why, _: reports.append(why))
    assert producer.flush(30) == 0
    end(30)
assert reports == [None] * 200

events, statistics = [], []
consumer = Consumer({**cluster, "group.id": "wheel", "auto.offset.reset": "earliest", "statistics.interval.ms": 50,
                     "stats_cb": lambda text: statistics.append(json.loads(text))})
consumer.subscribe(["orders"], on_assign=lambda _, got: events.append(len(got)),
                   on_revoke=lambda _, gone: events.append(-len(gone)))
read = consumer.consume(100, 30)
assert [(int(one.key()), one.value(), one.headers()) for one in read] == [(n, b"kept", [("n", None)]) for n in range(100)]
consumer.commit(read[-1], asynchronous=False)
assert consumer.committed([TopicPartition("orders", 1)], 30)[0].offset == 201
assert len(admin.describe_consumer_groups(["wheel"])["wheel"].result().members) == 1
while not statistics or statistics[-1]["rxmsgs"] < 100:
    assert consumer.poll(0.05) is None
consumer.close()
assert events == [2, -2]
