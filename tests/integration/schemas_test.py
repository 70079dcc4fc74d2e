# SPDX-License-Identifier: Apache-2.0
"""kafka-cli and Confluent's Python serializers read each other's records, through Apicurio Registry and a real broker.

Needs the Python environment and the registry that scripts/setup installs, Avro for Java, protoc, and the programs that use the serdes.
"""

import datetime
import decimal
import json
import os
import subprocess
import tempfile
import time
import urllib.request
import uuid
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2  # noqa: F401
from kdc import unused_port
from support import PATIENCE, ClusterTest, main

APICURIO = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "asio-kafka" / "apicurio"
MONEY = {"type": "record", "name": "Money", "namespace": "common", "fields": [
    {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 4}},
    {"name": "currency", "type": {"type": "enum", "name": "Currency", "symbols": ["EUR", "USD"]}}]}
INVOICE = {"type": "record", "name": "Invoice", "fields": [
    {"name": "prices", "type": {"type": "map", "values": ["null", "common.Money"]}},
    {"name": "due", "type": {"type": "int", "logicalType": "date"}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}}]}
INVOICE_VALUE = {"prices": {"tea": {"amount": decimal.Decimal("-12345678901234567890123.4500"), "currency": "USD"}, "air": None},
                 "due": datetime.date(2026, 11, 24), "at": datetime.datetime(2026, 1, 1, 0, 0, 0, 7, datetime.UTC)}
INVOICE_JSON = ('{"prices":{"tea":{"amount":-12345678901234567890123.4500,"currency":"USD"},"air":null},"due":"2026-11-24",'
                '"at":"2026-01-01T00:00:00.000007Z"}')
DRAFT = {"$schema": "http://json-schema.org/draft-07/schema#"}
UNIT = 'syntax = "proto3"; package common; message Unit { int64 cents = 1; }'
ORDER = """syntax = "proto3"; package shop; import "unit.proto"; import "google/protobuf/timestamp.proto";
message Empty {}
message Order {
  map<string, common.Unit> prices = 1;
  message Line { string item_name = 1; common.Unit unit = 2; }
  repeated Line lines = 2;
  google.protobuf.Timestamp at = 3;
}"""
LINE_JSON = '{"itemName":"tea","unit":{"cents":"5"}}'
ORDER_JSON = f'{{"prices":{{"tea":{{"cents":"5"}}}},"lines":[{LINE_JSON}],"at":"2026-01-01T00:00:00Z"}}'

TYPED_ORDER = {"type": "record", "name": "shop.Order", "fields": [
    {"name": "id", "type": {"type": "string", "logicalType": "uuid"}},
    {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}},
    {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["PAID", "NEW"]}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
    {"name": "due", "type": {"type": "int", "logicalType": "date"}},
    {"name": "lines", "type": {"type": "array", "items": {"type": "record", "name": "Line", "fields": [
        {"name": "count", "type": "int"}, {"name": "sku", "type": "string"}]}}},
    {"name": "extras", "type": {"type": "map", "values": ["string", "double"]}},
    {"name": "note", "type": ["null", "string"], "default": None}]}
# It has no note, another order and unit of time, and a field that the struct lacks.
OLDER_ORDER = TYPED_ORDER | {"fields": [{"name": "shelf", "type": "int"}, {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
                                        *(each for each in TYPED_ORDER["fields"] if each["name"] not in ("at", "note"))]}
TYPED_JSON = {"id": "f81d4fae-7dec-41d0-a765-00a0c91e6bf6", "total": -129.95, "status": "PAID", "at": "2026-01-01T00:00:00.007000Z",
              "due": "2026-11-24", "lines": [{"sku": "th\u00e9", "count": -3}], "extras": {"a": 1.5, "b": "x"}, "note": "hi"}
TYPED_VALUE = TYPED_JSON | {"id": uuid.UUID(TYPED_JSON["id"]), "total": decimal.Decimal("-129.95"), "due": datetime.date(2026, 11, 24),
                            "at": datetime.datetime(2026, 1, 1, 0, 0, 0, 7000, datetime.UTC)}


class Schemas(ClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        port = unused_port()
        log = cls.enterClassContext(open(cls.folder / "log", "wb"))
        server = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "java", "-Xmx400m", "-XX:TieredStopAtLevel=1", "-Dquarkus.http.host=127.0.0.1",
                                   f"-Dquarkus.http.port={port}", "-jar", next(APICURIO.glob("*-runner.jar"))], stdout=log, stderr=log, cwd=cls.folder)
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.kill)
        os.environ["no_proxy"] = "*"
        cls.url = f"http://127.0.0.1:{port}/apis/ccompat/v6"
        end = time.monotonic() + PATIENCE
        while True:
            try:
                urllib.request.urlopen(cls.url + "/subjects", timeout=PATIENCE).close()
                break
            except OSError:
                if server.poll() is not None or time.monotonic() > end:
                    raise RuntimeError((cls.folder / "log").read_text()) from None
                time.sleep(0.2)
        cls.registry = SchemaRegistryClient({"url": cls.url})

    def file(self, name, content):
        (self.folder / name).write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")
        return str(self.folder / name)

    def write(self, topic, serializer, value):
        producer = Producer({"bootstrap.servers": self.brokers})
        producer.produce(topic, serializer(value, SerializationContext(topic, "value")))
        self.assertEqual(producer.flush(PATIENCE), 0)

    def read_last(self, topic, deserializer):
        consumer = Consumer({"bootstrap.servers": self.brokers, "group.id": "unused", "enable.auto.commit": False})
        self.addCleanup(consumer.close)
        consumer.assign([TopicPartition(topic, 0, consumer.get_watermark_offsets(TopicPartition(topic, 0), PATIENCE)[1] - 1)])
        return deserializer(consumer.poll(PATIENCE).value(), SerializationContext(topic, "value"))

    def check_both_directions(self, topic, serializer, deserializer, value, text, *options):
        self.write(self.create(topic), serializer, value)
        self.assertEqual(self.run_cli("consume", topic, "-e", "--registry", self.url), (text.encode() + b"\n", ""))
        self.run_cli("produce", topic, "--registry", self.url, *options, "-v", text)
        self.assertEqual(self.read_last(topic, deserializer), value)

    def check_registered(self, topic, deserializer, value, text, *options):
        """The peer reads what kafka-cli has registered, and kafka-cli finds it again."""
        self.create(topic)
        for registers in (["--register"], []):
            self.run_cli("produce", topic, "--registry", self.url, *options, *registers, "-v", text)
        self.assertEqual(self.read_last(topic, deserializer), value)
        self.assertEqual(self.out("consume", topic, "-e", "--registry", self.url).decode().splitlines(), [text] * 2)

    def test_avro_with_a_reference_and_logical_types(self):
        self.registry.register_schema("money", Schema(json.dumps(MONEY), "AVRO"))
        schema = Schema(json.dumps(INVOICE), "AVRO", [SchemaReference("common.Money", "money", 1)])
        reader = AvroDeserializer(self.registry)
        self.check_both_directions("avro", AvroSerializer(self.registry, schema), reader, INVOICE_VALUE, INVOICE_JSON)
        self.check_registered("avro-files", reader, INVOICE_VALUE, INVOICE_JSON, "--schema-file", self.file("money.avsc", MONEY),
                              "--schema-file", self.file("invoice.avsc", INVOICE | {"name": "Other"}))
        self.assertIn(b"money\n", self.out("schemas", "list", "--registry", self.url))
        self.assertEqual(json.loads(self.out("schemas", "show", "money", "--registry", self.url))["name"], "Money")

    def test_the_avro_example_and_the_peer_read_each_others_products(self):
        def record(name, /, **fields):
            return {"type": "record", "name": name, "namespace": "shop", "fields": [{"name": key, "type": kind} for key, kind in fields.items()]}

        def run_example():
            done = subprocess.run([Path(self.cli).with_name("example_avro_registry"), self.brokers, self.url], capture_output=True, text=True,
                                  timeout=PATIENCE, check=False)
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            return done.stdout.splitlines()

        topic = self.create("products")
        # The older version has a narrower number, another order of fields, a field that was removed since, and no unit.
        self.registry.register_schema("shop.Money", Schema(json.dumps(record("Money", currency="string", cents="int")), "AVRO"))
        older = Schema(json.dumps(record("Product", price="shop.Money", shelf="int", name="string")), "AVRO",
                       [SchemaReference("shop.Money", "shop.Money", 1)])
        self.write(topic, AvroSerializer(self.registry, older), {"name": "tea", "shelf": 7, "price": {"cents": 350, "currency": "USD"}})
        ours = ["product-1: apples, 249 EUR cents per kg", "product-2: deleted"]
        self.assertEqual(run_example(), [": tea, 350 USD cents per piece", *ours])

        reader, context = AvroDeserializer(self.registry), SerializationContext(topic, "value")
        self.assertEqual([reader(each.value, context) for each in self.cli_records(topic)[1:]],
                         [{"name": "apples", "price": {"cents": 249, "currency": "EUR"}, "unit": "kg"}, None])

        latest = AvroSerializer(self.registry, conf={"auto.register.schemas": False, "use.latest.version": True})
        self.write(topic, latest, {"name": "crème", "price": {"cents": 2**40, "currency": "EUR"}, "unit": "ton"})
        self.write(topic, latest, None)
        self.assertEqual(run_example()[3:], [f": crème, {2**40} EUR cents per ton", ": deleted", *ours])

    def relay(self, url, kind, source, target, *options):
        """Reads `source` with a serde, and returns the values that another one has written to `target`."""
        subprocess.run([Path(self.cli).with_name("typed_serde_program"), self.brokers, url, kind, source, self.create(target), *options],
                       timeout=PATIENCE, check=True)
        return [each.value for each in self.cli_records(target)]

    def read_with_java(self, values):
        schema = self.registry.get_schema(int.from_bytes(values[0][1:5], "big")).schema_str
        printed = subprocess.check_output(["java", "-Dfile.encoding=UTF-8", "-cp", f"{APICURIO.with_name('avro-java')}/*",
                                           Path(__file__).with_name("AvroReader.java"), schema, *(each[5:].hex() for each in values)], timeout=PATIENCE)
        return [json.loads(line) for line in printed.splitlines()]

    def test_avro_serde_reads_each_version_of_the_peer_and_both_python_and_java_read_what_it_writes(self):
        source = self.create("typed-avro")
        self.write(source, AvroSerializer(self.registry, json.dumps(OLDER_ORDER)), TYPED_VALUE | {"shelf": 7})
        self.write(source, AvroSerializer(self.registry, json.dumps(TYPED_ORDER)), TYPED_VALUE)
        expected = [TYPED_VALUE | {"note": None}, TYPED_VALUE]
        in_java = [TYPED_JSON | {"at": "2026-01-01T00:00:00.007Z", "note": note} for note in (None, "hi")]
        reader, context = AvroDeserializer(self.registry), SerializationContext(source, "value")

        self.registry.register_schema("typed-avro-latest-value", Schema(json.dumps(TYPED_ORDER), "AVRO"))
        written = self.relay(self.url, "avro", source, "typed-avro-latest", "latest")
        self.assertEqual([reader(each, context) for each in written], expected)
        self.assertEqual(written[1][5:], self.cli_records(source)[1].value[5:])
        self.assertEqual(self.read_with_java(written), in_java)

        written = self.relay(self.url, "avro", source, "typed-avro-derived")
        self.assertEqual(self.read_with_java(written), in_java)
        # Python does not know big-decimal, so it gets the bytes of the digits and the scale.
        self.assertEqual([reader(each, context) for each in written], [each | {"total": b"\x04\xcd\x3d\x04"} for each in expected])

    def test_json_serde_reads_each_version_of_the_peer_and_writes_what_the_peer_validates(self):
        source = self.create("typed-json")
        older = {key: value for key, value in TYPED_JSON.items() if key != "note"} | {"shelf": [7]}
        for value in (older, TYPED_JSON):
            schema = DRAFT | {"title": "Order", "type": "object", "required": list(value)}
            self.write(source, JSONSerializer(json.dumps(schema), self.registry), value)
        reader, context = JSONDeserializer(None, schema_registry_client=self.registry), SerializationContext(source, "value")
        self.assertEqual([reader(each, context) for each in self.relay(self.url, "json", source, "typed-json-derived")],
                         [TYPED_JSON | {"note": None}, TYPED_JSON])

    def test_the_serdes_read_ids_that_the_peer_writes_into_headers(self):
        # Apicurio has no GUIDs.
        fake = self.enterContext(subprocess.Popen([self.cli, "fake", "--port", "0", "--registry"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
        self.addCleanup(fake.kill)
        url = [fake.stdout.readline().strip() for _ in range(2)][1]
        registry, settings = SchemaRegistryClient({"url": url}), {"schema.id.serializer": header_schema_id_serializer}
        peers = {"avro": (AvroSerializer(registry, json.dumps(TYPED_ORDER), conf=settings), AvroDeserializer(registry), TYPED_VALUE),
                 "json": (JSONSerializer(json.dumps(DRAFT | {"title": "Order"}), registry, conf=settings),
                          JSONDeserializer(None, schema_registry_client=registry), TYPED_JSON)}
        for kind, (writer, reader, value) in peers.items():
            with self.subTest(kind):
                source, target = self.create(f"headers-{kind}"), f"headers-{kind}-out"
                context = SerializationContext(source, "value", [])
                producer = Producer({"bootstrap.servers": self.brokers})
                producer.produce(source, writer(value, context), headers=context.headers)
                self.assertEqual((producer.flush(PATIENCE), [name for name, _ in context.headers]), (0, ["__value_schema_id"]))
                registry.register_schema(f"{target}-value", registry.get_latest_version(f"{source}-value").schema)
                self.assertEqual([reader(each, SerializationContext(target, "value")) for each in self.relay(url, kind, source, target, "latest")], [value])

    def test_protobuf_with_imports_maps_and_nested_messages(self):
        self.file("unit.proto", UNIT)
        order = self.file("order.proto", ORDER)
        subprocess.run(["protoc", "-I", self.folder, "--include_imports", "-o", self.folder / "set", order], check=True)
        pool = descriptor_pool.Default()
        for each in descriptor_pb2.FileDescriptorSet.FromString((self.folder / "set").read_bytes()).file:
            if not each.name.startswith("google/"):
                pool.Add(each)
        for name, text in (("Order", ORDER_JSON), ("Order.Line", LINE_JSON)):
            with self.subTest(name):
                kind = message_factory.GetMessageClass(pool.FindMessageTypeByName(f"shop.{name}"))
                value, reader = json_format.Parse(text, kind()), ProtobufDeserializer(kind)
                self.check_both_directions(f"protobuf-{name}", ProtobufSerializer(kind, self.registry), reader, value, text, "--message", name)
                self.check_registered(f"protobuf-files-{name}", reader, value, text, "--schema-file", order, "--message", name)

    def serde(self, *arguments, data):
        program = Path(self.cli).with_name("protobuf_serde_program")
        return subprocess.check_output([program, self.url, *arguments], input=data.hex() + "\n", text=True, timeout=PATIENCE).strip()

    def test_protobuf_serde_and_the_peer_write_the_same_bytes_and_read_them(self):
        protos = Path(__file__).parents[1] / "fake" / "protos"
        subprocess.run(["protoc", "-I", protos, "--include_imports", "-o", self.folder / "store", protos / "store.proto"], check=True)
        pool = descriptor_pool.DescriptorPool()
        for each in descriptor_pb2.FileDescriptorSet.FromString((self.folder / "store").read_bytes()).file:
            for message in [*each.message_type, *(nested for outer in each.message_type for nested in outer.nested_type)]:
                for field in message.field:
                    field.ClearField("json_name")  # as in generated code
            pool.Add(each)
        texts = {"Order": '{"prices":{"tea":{"unit":{"cents":"5"}}},"at":"2026-01-01T00:00:00Z"}', "Order.Line": '{"unit":{"cents":"5"}}',
                 "Refund": '{"customer":"ann"}'}
        for name, text in texts.items():
            with self.subTest(name):
                kind = message_factory.GetMessageClass(pool.FindMessageTypeByName(f"typed.store.{name}"))
                value, context = json_format.Parse(text, kind()), SerializationContext("typed", "value")
                ours = bytes.fromhex(self.serde(name, "register", "typed-value", data=value.SerializeToString()))
                self.assertEqual(ProtobufDeserializer(kind, schema_registry_client=self.registry)(ours, context), value)
                self.assertEqual(ProtobufSerializer(kind, self.registry, {"auto.register.schemas": False})(value, context), ours)
                theirs = ProtobufSerializer(kind, self.registry)(value, SerializationContext("typed-by-peer", "value"))
                self.assertEqual(self.serde(name, "find", "typed-by-peer-value", data=value.SerializeToString()), theirs.hex())
                self.assertEqual(self.serde(name, "read", data=theirs), value.SerializeToString().hex())
                self.assertIn(f"but found typed.store.{name} ", self.serde("Unit", "read", data=theirs))

    def test_json_schema_with_a_reference(self):
        count = DRAFT | {"type": "integer", "minimum": 1}
        cart = DRAFT | {"title": "Cart", "type": "object", "properties": {"counts": {"type": "array", "items": {"$ref": "count.json"}}}}
        self.registry.register_schema("count", Schema(json.dumps(count), "JSON"))
        schema = Schema(json.dumps(cart), "JSON", [SchemaReference("count.json", "count", 1)])
        reader = JSONDeserializer(None, schema_registry_client=self.registry)
        self.check_both_directions("json", JSONSerializer(schema, self.registry), reader, {"counts": [1, 2]}, '{"counts":[1,2]}')
        told = self.run_cli("produce", "json", "--registry", self.url, stdin=b'{"counts":[1,0]}', code=1)[1]
        self.assertIn("line 1: value: field counts[1]: expected at least 1", told)
        self.check_registered("json-files", reader, {"counts": [3]}, '{"counts":[3]}', "--schema-file", self.file("count.json", count),
                              "--schema-file", self.file("cart.json", cart | {"title": "Other"}))

    def test_the_errors_of_the_registry_are_typed(self):
        self.assertIn("The subject does not exist", self.run_cli("schemas", "show", "nothing", "--registry", self.url, code=1)[1])
        self.assertIn("The schema is not registered", self.run_cli("schemas", "show", "--schema-id", "9999", "--registry", self.url, code=1)[1])
        self.registry.register_schema("strict", Schema('{"type":"int"}', "AVRO"))
        self.registry.set_compatibility("strict", "BACKWARD")
        told = self.run_cli("produce", "unused", "--registry", self.url, "--subject", "strict", "--register", "--schema-file",
                            self.file("text.avsc", '{"type":"string"}'), code=1)[1]
        self.assertIn("incompatible with an earlier version", told)


if __name__ == "__main__":
    main()
