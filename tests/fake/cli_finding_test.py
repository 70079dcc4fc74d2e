# SPDX-License-Identifier: Apache-2.0
"""kafka-cli consume with --key and --where.

Usage: cli_finding_test.py KAFKA_CLI [unittest's own arguments]
"""

from cli_documented_test import Terminal
from schema_test_case import PAY, PAY_BYTES, PAY_JSON, SchemaTest, frame, main

ORDER = {"type": "record", "name": "Order", "fields": [
    {"name": "customer", "type": {"type": "record", "name": "Customer", "fields": [{"name": "id", "type": "long"}]}}]}


class Finding(SchemaTest):
    def test_a_key_matches_only_as_a_whole_and_an_empty_one_is_not_null(self):
        self.produce("-K", ":", lines=["k.1:a", "k.10:b", "kx1:c", ":d", "e", '"k.1":f'])
        self.assertEqual(self.consume("--key", "k.1"), (["a"], ["6 records read, 1 matched, 0 undecodable, 1 without a key"]))
        self.assertEqual(self.consume("--key", "", "-q"), (["d"], []))

    def test_the_summary_counts_the_records_that_could_not_be_compared(self):
        self.send(b'{"a":1,"b":2}', b'{"a":1,"b":0}', b'{"a":2}', b'{"a":[],"b":2}', b"text", None)
        self.assertEqual(self.consume("--where", "/a=1", "--where", "/b>1"), (['{"a":1,"b":2}'], [
            "6 records read, 1 matched, 1 undecodable, 1 without /a, 1 with another type in /a, 2 without /b"]))

    def test_a_condition_that_applies_to_no_record_causes_a_warning_despite_quiet(self):
        self.send(b"text")
        self.assertIn("no searched value is JSON", self.consume("--where", "/id=1", "-q")[1][0])
        self.send(b'{"id":2}')
        self.assertIn("no searched record has /di", self.consume("--where", "/di=1", "-q")[1][0])
        self.assertIn("the type of /id", self.consume("--where", "/id>one", "-q")[1][0])
        self.assertEqual(self.consume("--where", "/id=1", "-q"), ([], []))

    def test_every_way_of_reading_applies_the_filters_and_prints_the_summary(self):
        self.produce("-K", ":", lines=["a:[1]", "b:[2]", "c:[3]"])
        for number, search in enumerate((("--key", "b"), ("--where", "/0=2"))):
            for way in (("-n", "1"), ("-o", "1:3"), ("--last", "1"), ("--sort-by-time",), ("--decode-with", "cat"), ("--grep", "[23]"),
                        ("-g", f"member-{number}"), ("-g", f"manual-{number}", "-p", "0")):
                with self.subTest(search=search, way=way):
                    lines, told = self.consume(*search, *way)
                    self.assertEqual(lines, ["[2]"])
                    self.assertIn("read, 1 matched", told[-1])
            self.assertEqual(self.consume("-g", f"member-{number}")[0], [])
            self.assertIn("would be consumed too", self.run_cli("consume", self.name, "--share-group", "s", *search, code=2)[1])

    def test_a_filter_says_first_that_a_group_skips_the_other_records(self):
        self.send(b"a", b"b")
        for way in (("-g", "told"), ("-g", "told", "-p", "0"), ("-X", "group.id=told")):
            self.assertIn("committed too, so group told", "".join(self.consume("--grep", "a", *way)[1][:1]))
            self.assertEqual(self.consume(*way)[1], [])

    def test_a_group_does_not_skip_a_record_that_a_failing_registry_keeps_from_being_filtered(self):
        self.send(b'{"note":"hi"}', frame(self.registry.add("v", PAY), PAY_BYTES), b"{}")
        search = (*self.url, "--where", "/note=hi")
        for group, status, way in (("a", 401, ("-g", "a")), ("b", 503, ("-g", "b", "-p", "0", "--timeout", "2")), ("c", 404, ("-X", "group.id=c"))):
            self.registry.intercept = lambda _, status=status: (status, {})
            out, told = self.run_cli("consume", self.name, "-e", *search, *way, code=1)
            self.assertEqual(out, b'{"note":"hi"}\n')
            self.assertRegex(told, f"offset 1, because the registry.*HTTP {status}.*--no-registry")
            self.registry.intercept = lambda _: None
            self.assertEqual(self.consume(*search, "-g", group)[0], [PAY_JSON])

    def test_a_group_continues_if_the_schema_does_not_exist_or_the_filter_does_not_need_it(self):
        self.send(frame(99, b"x"), key=b"k")
        self.consume(*self.url, "-g", "missing", "--where", "/a=1")
        self.registry.intercept = lambda _: (401, {})
        self.consume(*self.url, "-g", "by-key", "--key", "other")
        self.assertEqual([self.consume("-g", group)[0] for group in ("missing", "by-key")], [[], []])

    def test_a_group_continues_if_a_condition_rejects_a_record_without_its_schema(self):
        self.send(frame(99, b"x"), key=b"k")
        self.registry.intercept = lambda _: (401, {})
        for option in ("--key", "--grep-key", "--grep-header"):
            self.assertEqual(self.consume(*self.url, "-g", f"by{option}", "--grep", "a", "--where", "/a=1", option, "other")[0], [])

    def test_a_small_integer_key_does_not_stop_a_group_while_the_registry_fails(self):
        self.send(b"INFO", b"ERROR", key=(1).to_bytes(8, "big"))
        self.registry.intercept = lambda _: (401, {})
        self.assertEqual(self.consume(*self.url, "-g", "integers", "--grep", "ERROR")[0], ["ERROR"])

    def test_a_binary_key_does_not_stop_a_group_after_plain_keys_of_its_size(self):
        for plain, like_frame in (((1).to_bytes(8, "big"), (1 << 40).to_bytes(8, "big")), (b"\xfe" * 16, b"\0" + b"\xfe" * 15)):
            self.send(b"INFO", key=plain)
            self.send(b"INFO", b"ERROR", key=like_frame)
        self.registry.intercept = lambda _: (401, {})
        self.assertEqual(self.consume(*self.url, "-g", "binary", "--grep", "ERROR")[0], ["ERROR"] * 2)

    def test_a_large_integer_key_does_not_stop_a_group_if_the_registry_fails_after_denying_an_earlier_id(self):
        value = frame(self.registry.add("v", PAY), PAY_BYTES)
        for number in (7, 8):
            self.send(value, key=(number << 24).to_bytes(8, "big"))
        self.registry.intercept = lambda request: (401, {}) if "/ids/8" in request.path else None
        self.assertEqual(self.consume(*self.url, "-g", "denied", "--grep", "absent")[0], [])

    def test_a_key_that_may_have_a_schema_stops_a_group_and_the_advice_continues_it(self):
        integer, with_schema = (1).to_bytes(8, "big"), frame(self.registry.add("k", '"string"'), b"\x04ab")
        self.registry.intercept = lambda request: (401, {}) if "/ids/8" in request.path else None
        for number, earlier in enumerate(((), (b"order-12",), (integer * 2,), (integer, with_schema))):
            self.name = f"keys-{number}"
            self.run_cli("topics", "create", self.name, "--partitions", "1")
            for key in (*earlier, (8 << 24).to_bytes(8, "big")):
                self.send(b"INFO", key=key)
            self.send(b"ERROR")
            search = (*self.url, "-g", self.name, "--grep", "ERROR")
            told = self.run_cli("consume", self.name, "-e", *search, code=1)[1]
            self.assertRegex(told, f"offset {len(earlier)}, because the registry.*use --decode-keys-with cat")
            self.assertEqual(self.consume(*search, "--decode-keys-with", "cat")[0], ["ERROR"])

    def test_avro_keys_and_values_are_compared_after_decoding(self):
        value, text = frame(self.registry.add("v", PAY), PAY_BYTES), self.registry.add("k", '"string"')
        for key in (b"\x02k", b'\x04k"', b"\x7e"):
            self.send(value, value[:-1], key=frame(text, key))
        for key in ("k", '"k"', 'k"'):
            lines, told = self.consume(*self.url, "--key", key, "--where", "/sum=12.340")
            self.assertEqual(lines, [PAY_JSON])
            self.assertIn("6 records read, 1 matched, 3 undecodable", told[-1])

    def test_a_pipe_of_found_records_keeps_bytes_and_headers_and_places_records_by_key(self):
        command = "set -o pipefail; kafka-cli consume orders-dead -e --where /customer/id=42 --json | kafka-cli produce orders --json"
        self.name = "orders-dead"
        self.run_cli("topics", "create", self.name, "--partitions", "1")
        self.run_cli("topics", "create", "orders", "direct", "--partitions", "5")
        schema = self.registry.add("v", ORDER)
        wanted = [frame(schema, b"\x54"), b'{ "customer": {"id": 42.0} }']
        for number in range(6):
            for topic, values in (("orders-dead", [*wanted, frame(schema, b"\x56"), b"\xff"]), ("direct", wanted)):
                self.name = topic
                self.send(*values, key=b"\xfe%d" % number, headers=[("cause", b"\xff\0"), ("cause", None)])
        self.file("kafka-cli/shop.properties", f"bootstrap.servers={self.fake.brokers}\nschema.registry.url={self.registry.url}\n")
        terminal = Terminal(self.fake.brokers, str(self.folder))
        terminal.environment.update(KAFKA_PROFILE="shop", no_proxy="*")
        terminal.run(command)
        replayed, direct = ({(each["partition"], each["offset"]): (each["key"], each["value"], each["headers"])
                             for each in self.records(topic, "--no-registry")} for topic in ("orders", "direct"))
        self.assertEqual(replayed, direct)
        self.assertGreater(len({partition for partition, _ in replayed}), 1)
        self.assertIn("exit code 1", terminal.run(command.replace("orders-dead", "absent") + "; echo exit code $?"))


class FindingProtobuf(SchemaTest):
    def test_a_64_bit_field_is_compared_as_a_number_although_its_json_is_a_string(self):
        schema = ("--schema-file", self.file("order.proto", 'syntax = "proto3"; message Order { int64 order_id = 1; }'))
        self.send(b"\x08\x09", b"\x08\x0a", b"")
        for condition in ("/orderId=10", "/orderId>9"):
            self.assertEqual(self.consume(*schema, "--where", condition),
                             (['{"orderId":"10"}'], ["3 records read, 1 matched, 0 undecodable, 0 without /orderId"]))

    def test_default_values_are_compared_at_any_depth_and_unset_fields_with_presence_are_missing(self):
        schema = ("--schema-file", self.file("order.proto", """syntax = "proto3";
            message Order {
              enum State { NEW = 0; }
              bool is_paid = 1; State state = 2; string note = 3; int64 sum = 4; optional int32 rank = 5; oneof by { int32 card = 6; }
              Order next = 7; repeated Order parts = 8; map<int32, Order> shops = 9;
            }"""))
        order = '{"next":{},"parts":[{"sum":"1"},{}],"shops":{"7":{}}}'
        self.produce(*schema, lines=[order])
        for condition in ("/isPaid=false", "/isPaid!=true", "/state=NEW", "/note=", "/sum<1", "/next/sum=0", "/parts/1/sum=0", "/shops/7/sum=0"):
            self.assertEqual(self.consume(*schema, "--where", "/parts/0/sum=1", "--where", condition)[0], [order], condition)
        for field in ("/rank", "/card", "/next/next/sum", "/parts/2/sum", "/shops/8/sum", "/is_paid", "/other"):
            self.assertIn(f"0 matched, 0 undecodable, 1 without {field}", self.consume(*schema, "--where", f"{field}!=1")[1][-1])


if __name__ == "__main__":
    main()
