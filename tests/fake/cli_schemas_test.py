# SPDX-License-Identifier: Apache-2.0
"""kafka-cli with schemas: what consume shows, what produce writes, and local files.

Usage: cli_schemas_test.py KAFKA_CLI [unittest's own arguments]
"""

import csv
import json
import os
import subprocess

from cli_test import PATIENCE
from schema_test_case import PAY, PAY_BYTES, PAY_JSON, SchemaTest, frame, main, packed

ITEM = {"type": "record", "name": "shop.Item", "fields": [{"name": "count", "type": "int"}]}
CART = {"type": "record", "name": "shop.Cart", "fields": [{"name": "items", "type": {"type": "array", "items": "Item"}}]}
ORDER = """syntax = "proto3"; package shop; import "common/unit.proto"; import "google/protobuf/timestamp.proto";
import "google/type/date.proto";
message First { int32 id = 1; }
message Order { map<string, int32> tags = 1; message Line { Unit unit = 1; } google.protobuf.Timestamp at = 2; google.type.Date on = 3; }"""
UNIT = 'syntax = "proto3"; package shop; message Unit { int64 unit_cents = 1; }'
LINE_BYTES, LINE_JSON = bytes.fromhex("0a020805"), '{"unit":{"unitCents":"5"}}'


class Decoding(SchemaTest):
    def test_every_output_format_and_grep_use_the_decoded_json(self):
        self.send(frame(self.registry.add("v", PAY), PAY_BYTES), key=frame(self.registry.add("k", '"string"'), b"\x02k"))
        self.assertEqual(self.consume(*self.url), ([PAY_JSON], []))
        self.assertEqual(self.consume(*self.url, "-f", "%k=%s\\n")[0], [f'"k"={PAY_JSON}'])
        self.assertEqual([(row["key"], row["value"]) for row in csv.DictReader(self.consume(*self.url, "--csv")[0])], [('"k"', PAY_JSON)])
        (line,) = self.consume(*self.url, "--json")[0]
        self.assertIn(f'"key":"k","value":{PAY_JSON},"headers":[],"key_schema":{{"id":2,"hash":"2832ef3b3dd622c2"}},"value_schema":{{"id":1,', line)
        self.assertEqual(self.consume(*self.url, "--grep", r"12\.34")[0], [PAY_JSON])
        self.assertEqual(self.consume(*self.url, "--grep", r"12\.35")[0], [])
        self.assertEqual(self.consume(*self.url, "-g", "readers")[0], [PAY_JSON])

    def test_the_last_schema_id_header_takes_precedence_over_a_frame(self):
        number = self.registry.add("v", PAY)
        self.send(PAY_BYTES, headers=[("__value_schema_id", frame(9, b"")), ("__value_schema_id", b"\1" + self.registry.guid_of(number).bytes)])
        self.send(PAY_BYTES, headers=[("__value_schema_id", frame(number, b""))])
        self.send(b"\1" + self.registry.guid_of(number).bytes + PAY_BYTES)
        self.assertEqual(self.consume(*self.url), ([PAY_JSON] * 3, []))

    def test_a_json_payload_is_shown_on_one_line_with_its_numbers_unchanged(self):
        self.send(frame(self.registry.add("v", "{}", "JSON"), b'{\n "a b": [1.10, 123456789012345678901234567890]\n}'))
        self.assertEqual(self.consume(*self.url)[0], ['{"a b":[1.10,123456789012345678901234567890]}'])

    def test_a_value_of_type_bytes_has_no_length(self):
        values = [frame(self.registry.add("a", '"bytes"'), b"abc"), frame(self.registry.add("b", PAY["fields"][1]["type"]), b"\2\5")]
        self.send(*values)
        self.assertEqual(self.consume(*self.url)[0], ['"YWJj"', "5.17"])
        self.produce(*self.url, "--json", lines=self.consume(*self.url, "--json")[0])
        self.assertEqual(self.values(), values * 2)

    def test_undecodable_records_are_shown_unchanged_with_one_notice_for_each_cause(self):
        good, invalid = self.registry.add("v", PAY), self.registry.forge("w", '"nothing"')
        bad = [frame(good, PAY_BYTES[:-1]), frame(good, PAY_BYTES + b"x"), frame(99, b"x"), frame(invalid, b"x"), b"plain"]
        self.send(*bad * 3, None, frame(good, PAY_BYTES))
        lines, told = self.consume(*self.url)
        self.assertEqual([each.encode(errors="surrogateescape") for each in lines], bad * 3 + [b"", PAY_JSON.encode()])
        self.assertEqual(len(told), 5, told)
        for line, expected in zip(told, ("offset 0: the value does not fit schema 1", "more bytes", "schema 99", "is not defined", "without a schema")):
            self.assertIn(expected, line)
        self.assertEqual([each for each in self.registry.requests if "/ids/99" not in each],
                         [f"GET /schemas/ids/{each}?subject={self.name}-value" for each in (good, invalid)])

    def test_quiet_does_not_hide_that_a_group_commits_undecoded_records(self):
        self.send(frame(self.registry.add("v", PAY), b"other"), frame(99, b"x"), b"plain", key=bytes(8))
        _, told = self.consume(*self.url, "-g", "quiet", "-q", "-f", "%k%s")
        self.assertEqual(len(told), 2, told)
        self.assertIn("does not fit schema 1", told[0])
        self.assertIn("schema 99 are shown unchanged", told[1])

    def test_binary_keys_that_look_like_frames_cause_a_limited_number_of_requests(self):
        for first in range(0, 300, 100):
            lines = (json.dumps({"key": frame(1000 + each, b"").decode("latin-1"), "value": "v"}) for each in range(first, first + 100))
            self.produce("--json", lines=lines)
        self.assertEqual(len(self.consume(*self.url)[0]), 300)
        self.assertLessEqual(len({each.partition("?")[0] for each in self.registry.requests}), 100)

    def test_a_plain_value_after_decoded_ones_causes_a_notice_with_the_registry_of_a_file(self):
        self.send(frame(self.registry.add("v", PAY), PAY_BYTES), PAY_JSON.encode())
        self.assertIn("values without a schema ID", self.consume(*self.properties(f"schema.registry.url={self.registry.url}"))[1][-1])

    def test_framed_values_without_a_registry_cause_one_notice(self):
        self.send(b"plain", key=frame(1, b"abc"))
        self.assertEqual(self.consume()[1], [])
        self.send(frame(1, PAY_BYTES), frame(2, PAY_BYTES))
        (told,) = self.consume()[1]
        self.assertIn("--registry URL", told)
        self.assertEqual(self.consume("--no-registry")[1], [])

    def test_the_registry_of_a_file_is_not_used_where_scripts_expect_bytes(self):
        value = frame(self.registry.add("v", PAY), PAY_BYTES)
        self.send(value)
        file = self.properties(f"schema.registry.url={self.registry.url}")
        self.assertEqual(self.consume(*file)[0], [PAY_JSON])
        self.assertEqual(self.consume("-X", f"schema.registry.url={self.registry.url}")[0], [PAY_JSON])
        for option in ("--no-registry", "--raw"):
            self.assertEqual(self.out("consume", self.name, "-e", *file, option), value + b"\n")
        self.assertEqual(self.out("consume", self.name, "-e", *file, "-f", "%R%s"), len(value).to_bytes(4, "big") + value)
        self.assertEqual(self.out("consume", self.name, "-e", *file, "--decode-with", "cat"), value + b"\n")

    def test_unusable_registry_settings_stop_only_what_needs_the_registry(self):
        file = self.properties(f"schema.registry.url={self.registry.url}", "bearer.auth.credentials.source=CUSTOM")
        self.assertIn("registry cannot say", self.produce(*file, lines=["plain"]))
        self.assertEqual(self.consume(*file), (["plain"], []))
        self.send(frame(1, b"x"), frame(1, b"y"))
        lines, (told,) = self.consume(*file)
        self.assertEqual(len(lines), 3)
        self.assertIn("bearer.auth.credentials.source must be", told)

    def test_the_files_of_frameworks_name_the_registry(self):
        self.send(frame(self.registry.add("v", PAY), PAY_BYTES))
        for prefix in ("spring.kafka.properties.", "spring.kafka.consumer.properties.", "mp.messaging.connector.smallrye-kafka."):
            with self.subTest(prefix):
                self.assertEqual(self.consume(*self.properties(f"{prefix}schema.registry.url={self.registry.url}"))[0], [PAY_JSON])


class Encoding(SchemaTest):
    def test_the_schema_is_chosen_by_subject_version_or_id(self):
        first, latest = self.registry.add(f"{self.name}-value", '"int"'), self.registry.add(f"{self.name}-value", '"long"')
        other = self.registry.add("a/b c", '"double"')
        for options in ((), ("--schema-version", "1"), ("--subject", "a/b c"), ("--schema-id", str(first)), ("--schema-id", str(self.registry.guid_of(first)))):
            self.produce(*self.url, *options, lines=["0"])
        self.assertEqual(self.values(), [frame(latest, b"\0"), frame(first, b"\0"), frame(other, bytes(8)), frame(first, b"\0"),
                                         b"\1" + self.registry.guid_of(first).bytes + b"\0"])
        self.assertFalse([each for each in self.registry.requests if each.startswith("POST")])

    def test_keys_are_encoded_only_when_asked_and_null_stays_null(self):
        value, key = self.registry.add(f"{self.name}-value", PAY), self.registry.add("keys", '"string"')
        self.produce(*self.url, "-k", "plain", "-v", PAY_JSON)
        self.produce(*self.url, "--key-subject", "keys", "-K", "=", "-Z", lines=[f'"k"={PAY_JSON}', '"k"='])
        self.assertEqual([each[:2] for each in self.stored()],
                         [(b"plain", frame(value, PAY_BYTES)), (frame(key, b"\x02k"), frame(value, PAY_BYTES)), (frame(key, b"\x02k"), None)])

    def test_the_registry_of_a_file_encodes_nothing_by_itself(self):
        self.registry.add(f"{self.name}-value", PAY)
        self.produce(*self.properties(f"schema.registry.url={self.registry.url}"), lines=[PAY_JSON], code=1)
        self.assertEqual(self.values(), [])

    def test_data_without_a_schema_id_is_rejected_if_the_topic_has_a_subject_for_it(self):
        file = (*self.properties(f"schema.registry.url={self.registry.url}"), "--timeout", "60")
        self.assertNotIn("schema", self.produce(*file, "-k", "k", lines=["1"]))
        number = self.registry.add(f"{self.name}-value", '"int"')
        for options, lines in ((("-q",), ["1", "2"]), (("-v", "1"), []), (("--json",), ['{"value":null}', '{"value":"1"}'])):
            self.assertIn(f"use --subject {self.name}-value", self.produce(*file, *options, lines=lines, code=1))
        self.assertEqual(self.values(), [b"1", None])
        self.registry.requests.clear()
        for options, line in ((("--no-registry",), "1"), (("--encode-with", "cat"), "1"), (("-Z",), "\n"), ((), frame(number, b"\2").decode())):
            self.assertNotIn("schema", self.produce(*file, *options, lines=[line]))
        self.assertEqual(self.registry.requests, [])
        self.registry.add(f"{self.name}-key", '"int"')
        self.assertIn(f"use --key-subject {self.name}-key", self.produce(*file, *self.url, "-k", "1", "-v", "1", code=1))

    def test_data_without_a_schema_id_is_sent_with_one_warning_if_the_registry_fails(self):
        file = (*self.properties(f"schema.registry.url={self.registry.url}"), "-q", "-k", "k", "--timeout", "600")
        for status in (401, 403, 503):
            self.registry.intercept = lambda _, status=status: (status, {})
            self.assertEqual(self.produce(*file, lines=["1", "2"]).count("registry cannot say"), 1)
        self.assertEqual(self.values(), [b"1", b"2"] * 3)
        self.registry.add(f"{self.name}-value", '"int"')
        self.registry.intercept = lambda request: (403, {}) if "-key" in request.path else None
        self.assertIn("use --subject", self.produce(*file, lines=["3"], code=1))

    def test_a_plain_key_needs_no_access_to_its_subject_if_the_value_is_encoded(self):
        value = self.registry.add(f"{self.name}-value", PAY)
        self.registry.intercept = lambda request: (403, {}) if "-key" in request.path else None
        self.produce(*self.url, "-k", "plain", "-v", PAY_JSON)
        self.assertEqual([each[:2] for each in self.stored()], [(b"plain", frame(value, PAY_BYTES))])

    def test_no_registry_sends_one_part_as_it_is_while_the_other_is_encoded(self):
        key, value = self.registry.add(f"{self.name}-key", '"int"'), self.registry.add(f"{self.name}-value", '"long"')
        file = self.properties(f"schema.registry.url={self.registry.url}")
        for options in (self.url, (*file, "--subject", f"{self.name}-value"), (*file, "--key-subject", f"{self.name}-key")):
            self.assertIn("as it is with --no-registry", self.produce(*options, "-k", "1", "-v", "1", code=1))
            self.produce(*options, "--no-registry", "-k", "1", "-v", "1")
        self.assertEqual([each[:2] for each in self.stored()], [(b"1", frame(value, b"\2"))] * 2 + [(frame(key, b"\2"), b"1")])

    def test_the_version_latest_is_accepted_and_other_words_are_not(self):
        self.registry.add("s", '"int"')
        latest = self.registry.add(f"{self.name}-key", '"long"')
        self.registry.add("s", '"long"')
        self.produce(*self.url, "--subject", "s", "--schema-version", "latest", "--key-schema-version", "latest", "-k", "0", "-v", "0")
        self.assertEqual(self.stored(), [(frame(latest, b"\0"), frame(latest, b"\0"), [])])
        self.assertEqual(self.out("schemas", "show", "s", "--schema-version", "latest", *self.url), b'"long"\n')
        for wrong in ("0", "1x", "newest", "4294967297"):
            self.assertIn("or latest", self.produce(*self.url, "--schema-version", wrong, code=2))

    def test_pretty_printed_json_is_rejected_with_a_hint_that_works(self):
        self.registry.add(f"{self.name}-value", ITEM)
        for options, value in (((), {"count": 1}), (("--json",), {"value": {"count": 1}})):
            lines = [json.dumps(value, indent=2)]
            self.assertIn("jq -c, or use --whole-files", self.produce(*self.url, *options, lines=lines, code=1))
            self.produce(*self.url, *options, "--whole-files", lines=lines)
        self.assertIn("jq -c", self.produce("--json", lines=lines, code=1))
        self.assertNotIn("jq -c", self.produce(*self.url, lines=['{"count":x}'], code=1))

    def test_a_schema_id_can_go_into_a_header(self):
        number = self.registry.add(f"{self.name}-value", PAY)
        self.produce(*self.url, "--schema-id-in-header", "-H", "a=b", lines=[PAY_JSON])
        self.assertEqual(self.stored(), [(None, PAY_BYTES, [("a", b"b"), ("__value_schema_id", b"\1" + self.registry.guid_of(number).bytes)])])

    def test_a_copy_through_json_has_the_same_bytes(self):
        pay, optional = self.registry.add("v", PAY), self.registry.add("w", ["null", "int"])
        self.send(frame(pay, PAY_BYTES), frame(optional, b"\0"), None, b"plain", frame(pay, b"\xff"), key=frame(optional, b"\2\2"))
        self.send(PAY_BYTES, key=b"k", headers=[("a", b"b"), ("__value_schema_id", b"\1" + self.registry.guid_of(pay).bytes)])
        for index, registry in enumerate((self.url, self.properties(f"schema.registry.url={self.registry.url}"))):
            self.run_cli("produce", f"copy-{index}", "--json", *registry, "-p", "0", stdin=self.out("consume", self.name, "-e", "--json", *registry))
            self.assertEqual(self.stored(f"copy-{index}"), self.stored())
        self.assertIn("use --registry URL", self.produce("--json", lines=self.consume(*self.url, "--json")[0], code=1))

    def test_a_copy_keeps_the_union_branch_of_a_key(self):
        key = frame(self.registry.add("k", ["int", "long"]), b"\2\2")
        self.send(key, key=key)
        self.assertEqual(self.consume(*self.url, "-f", "%k %s\\n")[0], ['{"long":1} 1'])
        self.produce(*self.url, "--json", lines=self.consume(*self.url, "--json")[0])
        self.assertEqual(self.stored()[1][0], key)

    def test_a_copy_is_rejected_if_its_id_would_stand_for_another_schema(self):
        other, number = self.new_registry(), self.registry.add("s", '"int"')
        other.add("s", '"long"')
        self.send(frame(number, b"\2"), key=frame(number, b"\2"))
        lines = self.consume(*self.url, "--json")[0]
        self.assertIn("--key-subject", self.produce("--registry", other.url, "--json", "--subject", "s", lines=lines, code=1))
        self.assertIn("--subject", self.produce("--registry", other.url, "--json", "--key-subject", "s", lines=lines, code=1))
        lines = self.consume("--schema-file", self.file("old.avsc", '"int"'), "--json")[0]
        new = ("--schema-file", self.file("new.avsc", '"double"'))
        self.assertIn("--schema-id", self.produce(*new, "--json", lines=lines, code=1))
        self.produce(*new, *self.url, "--schema-id", "1", lines=["1"], code=2)
        self.assertEqual(len(self.values()), 1)

    def test_what_consume_could_not_decode_is_not_given_a_schema(self):
        self.registry.add("any", "{}", "JSON")
        self.send(frame(99, b"x"), key=frame(99, b"x"))
        for option in ("--subject", "--key-subject"):
            self.assertIn("was not decoded", self.produce(*self.url, "--json", option, "any", lines=self.consume(*self.url, "--json")[0], code=1))

    def test_blank_lines_and_byte_order_marks_are_not_values(self):
        number = self.registry.add(f"{self.name}-value", '"int"')
        self.assertNotIn("blank", self.produce(*self.url, lines=["1", "", "1"]))
        self.produce(*self.url, "-D", ";", lines=["1;", ""])
        self.produce(*self.url, "--whole-files", self.file("one", b"\xef\xbb\xbf1\r\n"))
        self.assertEqual(self.values(), [frame(number, b"\2")] * 4)
        self.assertIn("not Protobuf", self.produce(*self.url, "--message", "M", code=1))

    def test_a_json_schema_reference_is_registered_as_it_is_written(self):
        address = ("--schema-file", self.file("types/address.json", {"type": "string"}))
        person = ("--schema-file", self.file("main/person.json", {"properties": {"home": {"$ref": "../types/address.json#"}}}))
        self.assertIn("cannot be resolved", self.produce(*self.url, *person, "--register", code=1))
        self.assertEqual(self.registry.subjects(), [])
        self.produce(*self.url, *address, *person, "--register", lines=['{"home":"a"}'])
        self.assertEqual(self.registry.schema(2)["references"], [{"name": "../types/address.json", "subject": "address.json", "version": 1}])
        self.assertIn("field home", self.produce(*self.url, lines=['{"home":1}'], code=1))

    def test_one_reference_name_in_two_folders_stands_for_two_json_schemas(self):
        has_id = {"properties": {"id": {"$ref": "id.json"}}}
        schemas = {"user/id.json": {"type": "string"}, "user/user.json": has_id | {"title": "user"},
                   "item/id.json": {"type": "integer"}, "item/item.json": has_id,
                   "order.json": {"properties": {"user": {"$ref": "user/user.json"}, "item": {"$ref": "item/item.json"}}}}
        files = [f"--schema-file={self.file(name, schema)}" for name, schema in schemas.items()]
        for source in (files, (*files, *self.url, "--register"), self.url):
            self.produce(*source, lines=['{"user":{"id":"x"},"item":{"id":7}}'])
            self.assertIn("field item.id", self.produce(*source, lines=['{"item":{"id":"x"}}'], code=1))
            self.assertIn("field user.id", self.produce(*source, lines=['{"user":{"id":7}}'], code=1))

    def test_the_hash_of_a_schema_covers_only_the_first_reference_of_each_name(self):
        def add(subject, text, *references):
            named = [{"name": name, "subject": each, "version": 1} for name, each in references]
            return self.registry.register(subject, {"schema": text, "schemaType": "JSON", "references": named})

        add("a/id", '{"type":"string"}')
        add("b/id", '{"type":"integer"}')
        add("a", '{"title":"a"}', ("id.json", "a/id"))
        add("b", '{"title":"b"}', ("id.json", "b/id"))
        self.send(frame(add("main", "{}", ("a/a.json", "a"), ("b/b.json", "b")), b"1"))
        expected = 0xCBF29CE484222325
        for byte in b'JSON{}{"type":"string"}{"title":"a"}{"title":"b"}':
            expected = (expected ^ byte) * 0x100000001B3 % 2**64
        self.assertEqual(json.loads(self.consume(*self.url, "--json")[0][0])["value_schema"]["hash"], f"{expected:x}")
        self.assertIn("GET /subjects/b%2Fid/versions/1?deleted=true", self.registry.requests)

    def test_produce_takes_the_lines_and_rows_that_consume_prints(self):
        value = frame(self.registry.add(f"{self.name}-value", PAY), PAY_BYTES)
        self.send(value)
        self.produce(*self.url, lines=self.consume(*self.url)[0])
        self.produce(*self.url, "--csv", lines=self.consume(*self.url, "--csv")[0])
        self.produce(*self.url, "--json", lines=[f'{{"value":{PAY_JSON}}}'])
        self.assertEqual(self.values(), [value] * 5)

    def test_a_line_that_does_not_fit_is_rejected_with_its_number_and_field(self):
        self.registry.add("shop.Item", ITEM)
        number = self.registry.add(f"{self.name}-value", CART, references=["shop.Item"])
        told = self.produce(*self.url, lines=['{"items":[]}', '{"items":[{"count":1},{"count":"2"}]}', '{"items":[]}'], code=1)
        self.assertIn('line 2: value: field items[1].count: expected a 32-bit integer, but found "2"', told)
        self.assertIn("line 1: value: invalid JSON", self.produce(*self.url, lines=["{"], code=1))
        self.assertIn("field items: it is missing", self.produce(*self.url, "-v", "{}", code=1))
        self.assertEqual(self.values(), [frame(number, b"\0")])

    def test_a_missing_subject_fails_before_anything_is_written(self):
        self.assertIn(f"{self.name}-value", self.produce(*self.url, lines=["1"], code=1))
        self.assertIn("a schema registry is required", self.produce("--subject", "s", lines=["1"], code=2))
        self.assertEqual(self.values(), [])

    def test_schema_files_are_registered_only_when_asked(self):
        files = ("--schema-file", self.file("item.avsc", ITEM), "--schema-file", self.file("cart.avsc", CART))
        self.assertIn("--register", self.produce(*self.url, *files, lines=['{"items":[]}'], code=1))
        self.assertEqual(self.registry.subjects(), [])
        self.produce(*self.url, *files, "--register", lines=['{"items":[]}'])
        self.produce(*self.url, *files, lines=['{"items":[{"count":1}]}'])
        self.assertEqual(self.registry.schema(2)["references"], [{"name": "shop.Item", "subject": "shop.Item", "version": 1}])
        self.assertEqual(self.consume(*self.url)[0], ['{"items":[]}', '{"items":[{"count":1}]}'])

    def test_a_local_avro_schema_works_with_and_without_frames(self):
        file = ("--schema-file", self.file("pay.avsc", b"\xef\xbb\xbf" + json.dumps(PAY).encode()))
        like_a_frame = '{"note":null,"sum":12.34,"at":"2026-01-01T00:00:00Z"}'
        self.produce(*file, lines=[PAY_JSON, like_a_frame])
        self.produce(*file, "--schema-id", "7", lines=[PAY_JSON])
        self.assertEqual(self.values(), [PAY_BYTES, b"\0" + PAY_BYTES[4:], frame(7, PAY_BYTES)])
        self.assertEqual(self.consume(*file), ([PAY_JSON, like_a_frame, PAY_JSON], []))
        self.produce(*file, "--json", lines=self.consume(*file, "--json")[0])
        self.assertEqual(self.values()[3:], self.values()[:3])

    def test_an_unusable_schema_file_is_named(self):
        for path, expected in ((self.file("cart.avsc", CART), 'cart.avsc: invalid Avro schema: the type "Item" is not defined'),
                               (str(self.folder / "absent.avsc"), "absent.avsc")):
            self.assertIn(expected, self.run_cli("consume", self.name, "-e", "--schema-file", path, code=1)[1])


class SchemaFiles(SchemaTest):
    def test_comments_of_an_avro_schema_are_skipped_and_not_registered(self):
        text = '/* a "licence\n*/ {"type": "enum", // "more\r\n"name": "E", "doc": "\\"http://x/*", /**/ "symbols": ["A"]} // end'
        self.produce(*self.url, "--register", "--schema-file", self.file("e.avsc", text), lines=['"A"'])
        self.assertEqual(json.loads(self.registry.schema(1)["schema"])["doc"], '"http://x/*')
        self.send(frame(self.registry.forge("with comments", text), b"\0"))
        self.assertEqual(self.consume(*self.url), (['"A"'] * 2, []))

    def test_a_syntax_error_names_its_file_and_line(self):
        for name, text, expected in (("a.avsc", '/*\n*/{"type":\n  int}', "line 3, column 3"), ("b.avsc", '"int"\n/* open', "line 2, column 1"),
                                     ("c.json", '{\n"type": "string",\n}', "line 3, column 1"), ("d.json", '{\n"a": 1,\n"a": 1}', "line 2")):
            self.assertRegex(self.produce("--schema-file", self.file(name, text), code=1), f"{name}: invalid JSON: .* at {expected}")

    def test_an_extension_matches_in_any_case(self):
        self.produce("--schema-file", self.file("A.AVSC", '"int"'), lines=["1"])
        self.produce("--schema-file", self.file("a.Json", "{}"), lines=["1"])
        self.assertEqual(self.values(), [b"\2", b"1"])

    def test_avro_files_whose_schemas_have_no_name_get_distinct_references(self):
        def enum(name):
            return {"type": "enum", "name": name, "symbols": ["X"]}

        main = {"type": "record", "name": "Main", "fields": [{"name": each, "type": each} for each in "ABCD"]}
        schemas = ([enum("A")], ["A", enum("B")], ["null", "A"], {"type": "array", "items": enum("C")}, {"type": "array", "items": enum("D")}, main)
        files = [f"--schema-file={self.file(f'{index}.avsc', each)}" for index, each in enumerate(schemas)]
        line = '{"A":"X","B":"X","C":"X","D":"X"}'
        self.produce(*self.url, *files, "--register", lines=[line])
        self.produce(*self.url, *files, lines=[line])
        self.assertEqual(set(self.registry.subjects()), {"union", "B", "2.avsc", "array", "D", f"{self.name}-value"})
        self.assertEqual(self.consume(*self.url), ([line] * 2, []))


class Listing(SchemaTest):
    def test_list_prints_subjects_or_the_versions_of_one(self):
        self.registry.add("b", PAY)
        self.registry.add("a/1", '"int"')
        self.registry.add("b", "{}", "JSON")
        self.assertEqual(self.out("schemas", "list", *self.url), b"a/1\nb\n")
        self.assertEqual(self.out("schemas", "list", "b", *self.url), b"b\t1\t1\tAVRO\nb\t2\t3\tJSON\n")
        self.assertEqual(json.loads(self.out("schemas", "list", "a/1", "--json", *self.url)), {"subject": "a/1", "version": 1, "id": 2, "type": "AVRO"})
        self.assertIn("The subject does not exist", self.run_cli("schemas", "list", "c", *self.url, code=1)[1])
        self.run_cli("schemas", "list", code=2)

    def test_show_prints_a_schema_by_subject_or_id(self):
        self.registry.add("shop.Item", ITEM)
        self.registry.add("carts", CART, references=["shop.Item"])
        self.assertEqual(json.loads(self.out("schemas", "show", "carts", *self.url)), CART)
        self.assertEqual(json.loads(self.out("schemas", "show", "--schema-id", "1", *self.url)), ITEM)
        self.assertEqual(json.loads(self.out("schemas", "show", "carts", "--schema-version", "1", "--json", *self.url)), {
            "subject": "carts", "version": 1, "id": 2, "guid": str(self.registry.guid_of(2)), "type": "AVRO", "schema": json.dumps(CART),
            "references": [{"name": "shop.Item", "subject": "shop.Item", "version": 1}]})

    def test_show_prints_a_cpp_header_only_for_avro(self):
        self.registry.add("shop.Item", ITEM)
        self.registry.add("carts", CART, references=["shop.Item"])
        header = self.out("schemas", "show", "carts", "--cpp", *self.url)
        self.assertIn(b"struct Item {", header)
        files = ("--schema-file", self.file("item.avsc", ITEM), "--schema-file", self.file("cart.avsc", CART))
        self.assertEqual(self.out("schemas", "show", "--cpp", *files), header)
        self.registry.add("note-ids", '"long"')
        self.assertIn(b"struct NoteIds {\n  std::int64_t value = {};", self.out("schemas", "show", "note-ids", "--cpp", *self.url))
        for kind, told in (("JSON", "this one is a JSON Schema"), ("PROTOBUF", "protoc")):
            self.registry.add(kind, "{}", kind)
            self.assertIn(told, self.run_cli("schemas", "show", kind, "--cpp", *self.url, code=1)[1])
        self.assertIn("requires --cpp", self.run_cli("schemas", "show", *files, code=2)[1])
        self.run_cli("schemas", "show", "carts", "--cpp", "--json", *self.url, code=2)


class Protobuf(SchemaTest):
    def add_order(self):
        self.registry.add("common/unit.proto", UNIT, "PROTOBUF")
        return self.registry.add(f"{self.name}-value", ORDER, "PROTOBUF", ["common/unit.proto"])

    def test_message_indexes_are_read_with_and_without_the_entries_of_maps(self):
        number = self.add_order()
        self.send(frame(number, b"\0\x08\1"), frame(number, b"\4\2\2" + LINE_BYTES), frame(number, b"\4\2\0" + LINE_BYTES))
        self.send(LINE_BYTES, headers=[("__value_schema_id", b"\1" + self.registry.guid_of(number).bytes + b"\4\2\2")])
        self.assertEqual(self.consume(*self.url), (['{"id":1}', LINE_JSON, LINE_JSON, LINE_JSON], []))

    def test_a_damaged_message_or_index_is_shown_unchanged(self):
        number = self.add_order()
        self.send(frame(number, b"\0\x08"), frame(number, b"\2\x7e"), frame(number, b"\x7f"))
        told = self.consume(*self.url)[1]
        self.assertEqual(len(told), 3, told)
        for line, expected in zip(told, ("not a valid shop.First", "that the schema does not have", "no valid message indexes")):
            self.assertIn(expected, line)

    def test_produce_writes_the_named_message_and_a_copy_keeps_it(self):
        number = self.add_order()
        order = '{"tags":{"a":1},"at":"1970-01-01T00:00:01Z","on":{"year":2026}}'
        self.produce(*self.url, "--message", "Order.Line", lines=['{"unit":{"unit_cents":5}}'])
        self.produce(*self.url, "--message", "shop.Order", lines=[order])
        self.assertEqual(self.consume(*self.url)[0], [LINE_JSON, order])
        self.produce(*self.url, "--json", lines=self.consume(*self.url, "--json")[0])
        self.assertEqual(self.values()[0], frame(number, b"\4\2\0" + LINE_BYTES))
        self.assertEqual(self.values()[2:], self.values()[:2])

    def test_message_indexes_count_the_messages_that_the_schema_shows(self):
        nested = "message A { int32 a = 1; } message B { int32 b = 1; } }"
        short = self.registry.add("s", 'syntax = "proto3"; message O { map<int32, int32> tags = 1; ' + nested, "PROTOBUF")
        written_out = self.registry.add("s", """syntax = "proto3"; message O { repeated TagsEntry tags = 1;
            message TagsEntry { option map_entry = true; int32 key = 1; int32 value = 2; } """ + nested, "PROTOBUF")
        self.send(frame(short, b"\4\0\2\x08\1"), frame(written_out, b"\4\0\2\x08\1"), frame(written_out, b"\0\x0a\4\x08\1\x10\2"))
        self.assertEqual(self.consume(*self.url), (['{"b":1}', '{"a":1}', '{"tags":{"1":2}}'], []))

    def test_an_index_that_fits_two_messages_of_a_local_file_gets_a_notice(self):
        path = self.file("o.proto", 'syntax = "proto3"; message O { map<int32, int32> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }')
        self.send(frame(1, b"\4\0\0\x08\1"), frame(1, b"\4\0\4\x08\1"))
        self.assertEqual(self.consume("--schema-file", path), (['{"a":1}', '{"b":1}'], []))
        self.send(*[frame(1, b"\4\0\2\x08\1")] * 2)
        (told,) = self.consume("--schema-file", path)[1]
        self.assertIn("values that are read as O.B may be O.A", told)
        self.assertEqual(self.consume("--schema-file", path, "--message", "O.A"), (['{"a":1}'] * 4, []))

    def test_messages_can_be_declared_64_levels_deep(self):
        def nested(depth):
            text = "enum E { Z = 0; Y = 1; } E e = 1; map<string, M2> outer = 2; .p.M1.M2 full = 3;"
            for level in range(depth, 1, -1):
                text = f"message M{level} {{ {text} }} M{level} m = 1; map<int32, M{level}> all = 2;"
            return f'syntax = "proto3"; package p; message M1 {{ {text} }}'

        # This fails either way, as there is no such message.
        told = self.produce("--schema-file", self.file("deep.proto", nested(64)), "--message", "Absent", code=1)
        if "Reached maximum recursion limit" in told:
            self.skipTest("the parser of this Protobuf library has a lower limit")
        self.registry.add(f"{self.name}-value", nested(64), "PROTOBUF")
        innermost = "p." + ".".join(f"M{level}" for level in range(1, 65))
        lines = ['{"m":' * 62 + '{"all":{"1":{"e":"Y"}}}' + "}" * 62, '{"e":"Y","outer":{"a":{"m":{}}},"full":{}}']
        self.produce(*self.url, lines=lines[:1])
        self.produce(*self.url, "--message", innermost, lines=lines[1:])
        self.assertEqual(self.consume(*self.url), (lines, []))
        self.assertEqual(json.loads(self.consume(*self.url, "--json")[0][1])["value_schema"]["message"], innermost)
        self.assertIn("nested more than 64 levels", self.produce("--schema-file", self.file("deep.proto", nested(65)), code=1))

    def test_every_type_of_field_has_its_standard_json(self):
        path = self.file("all.proto", """syntax = "proto3"; import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto";
            enum E { A = 0; B = 1; } message M { repeated float f = 1; repeated double d = 2; uint32 u = 3; fixed64 big = 4; sint32 s = 5;
              bytes raw = 6; repeated E e = 7; map<bool, string> flags = 8; optional int32 zero = 9; google.protobuf.Struct any = 10;
              google.protobuf.Int64Value wrapped = 11; oneof a { string x = 12; } oneof b { google.protobuf.NullValue y = 13; M z = 14; } }""")
        lines = ['{"f":[0.1,16777216,1e+10,"-Infinity"],"d":[0.1,0.30000000000000004,1e+100,"NaN"],"u":4294967295,"big":"18446744073709551615","s":-1}',
                 '{"raw":"+/8=","e":["A","B",7],"flags":{"false":""},"zero":0,"any":{"k":[null,1.5]},"wrapped":"0"}',
                 r'{"x":"\"\n<é\u2028\udb40\udc01","z":{"z":{"y":null}}}', "{}"]
        self.produce("--schema-file", path, lines=lines)
        self.assertEqual(self.consume("--schema-file", path), (lines, []))

    def test_custom_options_need_no_import_and_any_knows_the_well_known_types(self):
        self.registry.add(f"{self.name}-value", """syntax = "proto3"; import "google/protobuf/any.proto"; message M {
            int32 small = 1 [(confluent.field_meta) = { params: [{ key: "connect.type", value: "int16" }] }, json_name = "tiny"];
            google.protobuf.Any any = 2; }""", "PROTOBUF")
        line = r'{"tiny":1,"any":{"@type":"type.googleapis.com/google.protobuf.StringValue","value":"<b>\\u003c"}}'
        self.produce(*self.url, lines=[line])
        self.assertEqual(self.consume(*self.url, "--grep", "<b>"), ([line], []))

    def test_the_type_url_of_an_any_may_have_any_prefix(self):
        self.registry.add(f"{self.name}-value", """syntax = "proto2"; import "google/protobuf/any.proto";
            message M { repeated google.protobuf.Any all = 1; optional int64 id = 2; } message R { required int32 r = 1; }""", "PROTOBUF")
        lines = ['{"all":[{"@type":"example.com/a/M","all":[{"@type":"/M","id":"5"},{}]},{"@type":"x/M"}]}',
                 '{"all":[{"@type":"x/google.protobuf.Any","value":{"@type":"y/google.protobuf.Duration","value":"1s"}}]}']
        self.produce(*self.url, lines=lines)
        self.assertIn(b"\n\2/M\x12\2\x10\5", self.values()[0])
        self.assertEqual(self.consume(*self.url), (lines, []))
        self.assertEqual(self.consume(*self.url, "--where", "/all/0/all/0/id=5")[0], lines[:1])
        self.assertIn("field r of an Any: it is missing", self.produce(*self.url, lines=['{"all":[{"@type":"x/R"}]}'], code=1))
        self.send(frame(1, b"\0\n\5\n\3x/N"))
        self.assertIn("the schema lacks the type x/N", self.consume(*self.url)[1][0])

    def test_field_names_may_differ_only_in_case_and_underscores(self):
        text = """syntax = "proto3"; message M { string deleted = 1; optional string __deleted = 2; N n = 3;
            message N { map<int32, int32> a_b = 1; map<int32, int32> ab = 2; int32 _ab = 3 [json_name = "third"]; } }"""
        self.registry.add(f"{self.name}-value", text, "PROTOBUF")
        line = '{"deleted":"a","Deleted":"","n":{"aB":{"1":2},"ab":{"3":4},"third":5}}'
        self.produce(*self.url, lines=[line, line.replace("Deleted", "__deleted").replace("third", "_ab")])
        self.assertEqual(self.consume(*self.url), ([line] * 2, []))
        self.assertEqual(self.values()[0][:11], frame(1, b"\0\n\1a\x12\0"))
        equal = self.file("m.proto", 'syntax = "proto3"; message M { int32 a_b = 1; int32 aB = 2; }')
        self.assertIn("conflicts", self.produce("--schema-file", equal, code=1))
        descriptor = b"\x22\x1a\n\1M\x12\x09\n\1a\x18\1\x20\1\x28\5\x12\x0a\n\2_a\x18\2\x20\1\x28\5\x62\6proto3"
        self.registry.add("binary", packed(descriptor)["base64"], "PROTOBUF")
        self.assertIn(b"int32 _a = 2", self.out("schemas", "show", "binary", *self.url))

    def test_fields_that_json_cannot_show_are_reported_and_never_lost_in_a_copy(self):
        number = self.registry.add("s", """syntax = "proto2"; message M { optional int32 id = 1; optional group G = 2 { optional int32 a = 3; }
            optional string s = 4; extensions 100 to 200; } extend M { optional int32 more = 100; }""", "PROTOBUF")
        self.send(*(frame(number, bytes.fromhex("00 0801" + each)) for each in ("a00604", "2801", "13180214", "2201ff")))
        lines, told = self.consume(*self.url, "--json")
        self.assertEqual([json.loads(each)["value"] for each in lines[:2]], [{"id": 1}] * 2)
        self.assertEqual(len(told), 3, told)
        for line in lines[:2]:
            self.assertIn("lacks fields", self.produce(*self.url, "--json", lines=[line], code=1))
        self.produce(*self.url, "--json", lines=lines[2:])
        self.assertEqual(self.values()[4:], self.values()[2:4])
        out, error = self.run_cli("consume", self.name, "-e", "-q", "--json", "-X", f"schema.registry.url={self.registry.url}", code=1)
        self.assertEqual(out, b"")
        self.assertRegex(error, "offset 0, because .* unknown fields.*--no-registry")

    def test_a_line_that_the_converter_would_change_is_rejected_with_its_field(self):
        self.registry.add(f"{self.name}-value", """syntax = "proto2"; import "google/protobuf/timestamp.proto"; enum E { A = 0; }
            message M { optional int64 big_id = 1; repeated int32 list = 2; map<int32, int32> map = 3; optional bool b = 4; optional M m = 5;
              optional double d = 6; optional google.protobuf.Timestamp at = 7; optional E e = 8; oneof o { int32 x = 9; int32 y = 10; } }""", "PROTOBUF")
        for line, expected in (('{"bigId":-9223372036854775809}', "bigId"), ('{"bigId":9007199254740993.0}', "bigId"), ('{"bigId":1,"big_id":2}', "big_id"),
                               ('{"list":[1,null]}', "list[1]"), ('{"list":[[1]]}', "list[0]"), ('{"list":5}', "list"), ('{"map":{"1":null}}', "map.1"),
                               ('{"map":{"01":1}}', "map.01"), ('{"b":"yes"}', "b"), ('{"m":{"d":"0x10"}}', "m.d"), ('{"d":1e400}', "d"),
                               ('{"at":{"seconds":1}}', "at"), ('{"e":"B"}', "e"), ('{"x":1,"y":2}', "y"), ('{"m":{"z":1}}', "m.z"), ('{"m":[{}]}', "m")):
            with self.subTest(line):
                self.assertIn(f"line 1: value: field {expected}: ", self.produce(*self.url, lines=[line], code=1))
        for line in ('{"e":7}', '{"at":"2026-02-30T00:00:00Z"}', "[]", "null"):
            self.assertIn("line 1: value: ", self.produce(*self.url, lines=[line], code=1))
        self.assertIn("no message Nothing; it has M", self.produce(*self.url, "--message", "Nothing", code=1))
        self.assertEqual(self.values(), [])
        self.produce(*self.url, lines=['{"big_id":"-9223372036854775808","list":[1e2],"map":{"-1":1},"b":null,"d":"NaN","e":0,"x":1}'])
        self.assertEqual(self.consume(*self.url)[0], ['{"bigId":"-9223372036854775808","list":[100],"map":{"-1":1},"d":"NaN","e":"A","x":1}'])

    def test_a_null_that_is_a_value_counts_as_a_set_field_of_its_oneof(self):
        self.registry.add(f"{self.name}-value", """syntax = "proto3"; import "google/protobuf/struct.proto";
            message M { oneof o { string s = 1; google.protobuf.NullValue n = 2; google.protobuf.Value v = 3; } }""", "PROTOBUF")
        for line in ('{"s":"x","n":null}', '{"v":null,"s":"x"}'):
            self.assertIn("another field of the oneof o", self.produce(*self.url, lines=[line], code=1))
        self.produce(*self.url, lines=['{"s":null,"n":null}', '{"v":null}'])
        self.assertEqual(self.consume(*self.url)[0], ['{"n":null}', '{"v":null}'])

    def test_local_files_and_descriptor_sets_replace_the_registry(self):
        order, imports = self.file("shop/order.proto", ORDER.replace('import "google/type/date.proto";', "").replace("google.type.Date", "Unit")), self.folder / "all"
        self.file("all/common/unit.proto", UNIT)
        subprocess.run(["protoc", "-I", imports, "-I", self.folder / "shop", "--include_imports", "-o", self.folder / "set", order], check=True)
        self.assertIn("--import-path", self.produce("--schema-file", order, code=1))
        for files in (("--schema-file", order, "-I", str(imports)), ("--schema-file", str(self.folder / "set"))):
            self.produce(*files, "--message", "Order.Line", lines=[LINE_JSON])
            self.assertEqual((set(self.values()), set(self.consume(*files, "--message", "Order.Line")[0])), ({LINE_BYTES}, {LINE_JSON}))
        self.produce(*self.url, "--schema-file", str(self.folder / "set"), "--register", "--message", "Order.Line", lines=[LINE_JSON])
        self.assertEqual(self.registry.subjects(), ["common/unit.proto", f"{self.name}-value"])
        self.assertEqual(self.consume(*self.url)[0][-1], LINE_JSON)
        self.assertIn("message Unit {", self.out("schemas", "show", "common/unit.proto", *self.url).decode())

    def test_a_syntax_error_in_an_import_names_that_file_and_its_line(self):
        self.file("bad.proto", 'syntax = "proto3";\n\nmessage {')
        told = self.produce("--schema-file", self.file("MAIN.PROTO", 'syntax = "proto3"; import "bad.proto"; message M {}'), code=1)
        self.assertRegex(told, "MAIN.PROTO: the import bad.proto: .*line 3")

    def test_deep_schemas_and_messages_are_reported(self):
        deep = self.registry.add("deep", "message A {" * 50_000, "PROTOBUF")
        recursive = self.registry.add("list", 'syntax = "proto3"; import "google/protobuf/any.proto"; message A { A next = 1; google.protobuf.Any any = 2; }', "PROTOBUF")

        def field(number, data):
            return bytes([number << 3 | 2, len(data) & 127 | 128, len(data) >> 7 & 127 | 128, len(data) >> 14]) + data

        direct, packed = [b""], b""
        for _ in range(2000):
            direct.append(field(1, direct[-1]))
            packed = field(2, field(1, b"type.googleapis.com/A") + field(2, packed))
        self.send(frame(deep, b"\0"), *(frame(recursive, b"\0" + each) for each in (direct[-1], packed, direct[63])))
        lines, (first, second, third) = self.consume(*self.url)
        self.assertIn("nested more than 64 levels", first)
        self.assertIn("not a valid A", second)
        self.assertIn("nested more than 64 levels", third)
        self.assertEqual(lines[-1], '{"next":' * 63 + "{}" + "}" * 63)


class ProtobufExample(SchemaTest):
    def test_the_example_and_kafka_cli_read_the_record_that_the_example_writes(self):
        command = [os.environ["KAFKA_EXAMPLE"], self.fake.brokers, self.registry.url]
        self.assertEqual(subprocess.run(command, capture_output=True, env=self.environment(), timeout=PATIENCE, check=True).stdout, b"3 apples\n")
        self.assertEqual(self.out("consume", "orders", "-e", *self.url), b'{"item":"apples","count":3}\n')
        refund = self.registry.add("refunds", 'syntax = "proto3"; package shop; message Refund { string customer = 1; }', "PROTOBUF")
        for partition in json.loads(self.out("topics", "describe", "orders", "--json"))["partitions"]:
            self.run_cli("produce", "orders", *self.url, "--schema-id", str(refund), "--schema-id-in-header", "-p", str(partition["partition"]),
                         "-v", '{"customer":"ann"}')
        done = subprocess.run(command, capture_output=True, env=self.environment(), timeout=PATIENCE, check=False)
        self.assertRegex(done.stderr, rb"orders-\d+ at offset \d.*expected shop.Order, but found shop.Refund")


if __name__ == "__main__":
    main()
