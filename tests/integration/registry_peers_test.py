# SPDX-License-Identifier: Apache-2.0
"""Confluent's Python client and serializers with the registry of kafka-cli fake.

Needs the Python environment that scripts/setup installs.
Usage: registry_peers_test.py KAFKA_CLI [unittest's own arguments]
"""

import json
import os
import sys
from pathlib import Path

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

sys.path.append(str(Path(__file__).parents[1] / "fake"))
from schema_test_case import SchemaTest, main

os.environ["no_proxy"] = "*"


def record(name, **fields):
    return json.dumps({"type": "record", "name": name, "fields": [{"name": each, "type": kind} for each, kind in fields.items()]})


def message_class():
    """message Named { optional string name = 1; }"""
    file = descriptor_pb2.FileDescriptorProto(name="named.proto", message_type=[
        {"name": "Named", "field": [{"name": "name", "number": 1, "type": "TYPE_STRING", "label": "LABEL_OPTIONAL"}]}])
    return message_factory.GetMessageClass(descriptor_pool.DescriptorPool().AddSerializedFile(file.SerializeToString()).message_types_by_name["Named"])


class ConfluentClient(SchemaTest):
    def client(self):
        """A new one, which has nothing cached."""
        return self.enterContext(SchemaRegistryClient({"url": self.registry.direct_url}))

    def assert_rejected(self, code, call, *arguments):
        with self.assertRaises(SchemaRegistryError) as raised:
            call(*arguments)
        self.assertEqual((raised.exception.http_status_code, raised.exception.error_code), (int(str(code)[:3]), code))

    def test_each_serializer_is_read_by_its_deserializer_and_by_kafka_cli(self):
        self.client().register_schema("Item", Schema(record("Item", count="long")))
        named = message_class()
        cart = Schema(record("Cart", item="Item"), references=[SchemaReference("Item", "Item", 1)])
        for conf in ({}, {"auto.register.schemas": False}, {"auto.register.schemas": False, "use.latest.version": True},
                     {"normalize.schemas": True, "schema.id.serializer": header_schema_id_serializer}):
            for index, (writer, reader, value) in enumerate((
                    (AvroSerializer(self.client(), cart, conf=conf), AvroDeserializer(self.client()), {"item": {"count": 10**15}}),
                    (JSONSerializer('{"type":"object"}', self.client(), conf=conf), JSONDeserializer(None, None, self.client()), {"a": 1}),
                    (ProtobufSerializer(named, self.client(), conf), ProtobufDeserializer(named, {}, self.client()), named(name="long enough")))):
                context = SerializationContext(f"topic{index}", "value", [])
                data = writer(value, context)
                self.send(data, headers=context.headers)
                self.assertEqual(reader(data, context), value)
        self.assertEqual(self.consume(*self.url), (['{"item":{"count":1000000000000000}}', '{"a":1}', '{"name":"long enough"}'] * 4, []))

    def test_schemas_are_found_and_missing_ones_have_their_codes(self):
        first, second = Schema('{"a":1,"b":2}', "JSON"), Schema('{"b": 2, "a": 1}', "JSON")
        self.assertEqual([self.client().register_schema("a/b c", each, normalizes) for each, normalizes in
                          ((first, False), (second, True), (second, False))], [1, 1, 2])
        self.assertEqual((self.client().get_subjects(), self.client().get_versions("a/b c")), (["a/b c"], [1, 2]))
        self.assertEqual(self.client().lookup_schema("a/b c", second, normalize_schemas=True).version, 1)
        latest = self.client().get_latest_version("a/b c")
        self.assertEqual((latest.version, self.client().get_schema_by_guid(latest.guid).schema_str), (2, second.schema_str))
        self.assert_rejected(40401, self.client().get_versions, "other")
        self.assert_rejected(40402, self.client().get_version, "a/b c", 3)
        self.assert_rejected(42202, self.client().get_version, "a/b c", 0)
        self.assert_rejected(40403, self.client().get_schema, 3)
        self.assert_rejected(42201, self.client().register_schema, "s", Schema('"nothing"'))

    def test_levels_are_set_and_compatibility_is_tested_without_registering(self):
        client = self.client()
        client.set_compatibility(level="backward")
        client.register_schema("s", Schema('"long"'))
        self.assertEqual([client.test_compatibility("s", Schema(each)) for each in ('"int"', '"double"')], [False, True])
        self.assert_rejected(409, client.register_schema, "s", Schema('"int"'))
        self.assert_rejected(40408, client.get_compatibility, "s")
        self.assert_rejected(42203, client.set_compatibility, "s", "sideways")
        client.set_compatibility("s", "FORWARD")
        self.assertEqual((client.get_compatibility(), client.get_compatibility("s")), ("BACKWARD", "FORWARD"))
        self.assertTrue(client.test_compatibility_all_versions("s", Schema('"int"')))
        self.assertEqual(client.get_versions("s"), [1])


if __name__ == "__main__":
    main()
