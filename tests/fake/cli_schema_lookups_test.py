# SPDX-License-Identifier: Apache-2.0
"""What kafka-cli does if an id alone does not say how to read or write a record: rules, contexts and missing schemas.

Usage: cli_schema_lookups_test.py KAFKA_CLI [unittest's own arguments]
"""

import json
import time

from cli_test import PATIENCE
from schema_test_case import SchemaTest, frame, main

ENCRYPT = {"name": "hide", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT"}
NESTED = "message A { int32 a = 1; } message B { int32 b = 1; } }"
WITH_MAP = 'syntax = "proto3"; message O { map<int32, int32> tags = 1; ' + NESTED
# Confluent's registry prints a descriptor like this.
WITH_ENTRY = """syntax = "proto3"; message O { repeated TagsEntry tags = 1;
    message TagsEntry { option map_entry = true; int32 key = 1; int32 value = 2; } """ + NESTED


class SchemaRules(SchemaTest):
    def add(self, subject, **rule_set):
        return self.registry.add(subject, '"string"', rule_set=rule_set)

    def test_a_schema_with_a_rule_that_changes_data_is_rejected_however_it_is_chosen(self):
        number = self.add(f"{self.name}-value", domainRules=[ENCRYPT])
        self.add("whole", encodingRules=[ENCRYPT | {"mode": "WRITE"}])
        self.add("plain")
        file = ("--schema-file", self.file("s.avsc", '"string"'))
        properties = self.properties(f"schema.registry.url={self.registry.url}")
        for options in (self.url, (*self.url, "--subject", "whole"), (*self.url, "--schema-id", str(self.registry.guid_of(number))), (*self.url, *file),
                        (*properties, *file, "--schema-id", str(number)), (*self.url, "--subject", "plain", "--key-subject", "whole", "-k", '"k"')):
            with self.subTest(options):
                self.assertIn('the rule "hide" (ENCRYPT)', self.produce(*options, lines=['"secret"'], code=1))
        self.assertIn("ENCRYPT", self.produce(*self.url, "--json", lines=[json.dumps({"value": "secret", "value_schema": {"id": number}})], code=1))
        self.registry.intercept = lambda request: (200, {"id": number}) if request.path.endswith("/versions") else None
        self.assertIn("ENCRYPT", self.produce(*self.url, *file, "--register", lines=['"secret"'], code=1))
        self.assertEqual(self.values(), [])

    def test_a_rule_that_a_serializer_would_skip_is_ignored_and_a_condition_causes_one_notice(self):
        for rule_set in ({"domainRules": [ENCRYPT | {"disabled": True}]}, {"domainRules": [ENCRYPT | {"mode": "READ"}]},
                         {"domainRules": [ENCRYPT], "enableAt": "GATEWAY"}, {"migrationRules": [ENCRYPT | {"mode": "UPGRADE"}]}):
            self.assertNotIn("the rule", self.produce(*self.url, "--schema-id", str(self.add("s", **rule_set)), lines=['"a"']))
        self.add(f"{self.name}-value", domainRules=[{"name": "short", "kind": "CONDITION", "mode": "WRITE", "type": "CEL"}])
        self.assertEqual(self.produce(*self.url, lines=['"a"'] * 2).count('the rule "short" (CEL)'), 1)

    def test_encrypted_records_are_shown_with_a_notice_and_can_be_copied(self):
        value = frame(self.add("s", domainRules=[ENCRYPT]), b"\x0ccipher")
        self.send(value)
        lines, (told,) = self.consume(*self.url, "--json")
        self.assertIn('shown as they are stored, because kafka-cli cannot run the rule "hide"', told)
        (line,) = self.consume(*self.properties(f"schema.registry.url={self.registry.url}"), "--json")[0]
        for each in (line, *lines):
            self.assertNotIn("ENCRYPT", self.produce(*self.url, "--json", lines=[each]))
            self.assertIn("ENCRYPT", self.produce(*self.url, "--json", lines=[each.replace('"cipher"', '"secret"')], code=1))
        self.assertEqual(self.values(), [value] * 3)
        self.assertNotIn("base64", lines[0])

    def test_a_line_is_rejected_if_the_target_has_other_rules_for_its_schema(self):
        self.send(frame(self.add("s", domainRules=[ENCRYPT | {"name": "trim", "type": "CEL_FIELD"}]), b"\x0csecret"))
        target = self.new_registry()
        target.add("s", '"string"', rule_set={"domainRules": [ENCRYPT]})
        self.assertIn("ENCRYPT", self.produce("--registry", target.url, "--json", lines=self.consume(*self.url, "--json")[0], code=1))

    def test_a_line_without_a_checksum_is_rejected(self):
        value = frame(self.add("s", domainRules=[ENCRYPT]), b"\x0ccipher")
        self.send(value)
        line = json.loads(self.consume(*self.url, "--json")[0][0])
        # Exported files contain the checksum, so it must not change.
        self.assertEqual(line["value_schema"].pop("data_check"), "356fb46e3792ca18")
        self.assertIn("ENCRYPT", self.produce(*self.url, "--json", "--quiet", lines=[json.dumps(line | {"value": "secret"})], code=1))
        self.assertEqual(self.values(), [value])

    def test_a_file_is_not_written_with_an_id_whose_rules_cannot_be_looked_up(self):
        self.registry.intercept = lambda _: (401, {})
        options = (*self.properties(f"schema.registry.url={self.registry.url}"), "--schema-file", self.file("s.avsc", '"string"'), "--schema-id", "1")
        self.assertIn("cannot check schema 1", self.produce(*options, lines=['"secret"'], code=1))
        self.assertEqual(self.values(), [])


class SchemaContexts(SchemaTest):
    def test_one_id_stands_for_the_schema_of_the_context_that_has_the_subject(self):
        self.registry.add("default", '"int"')
        self.registry.add(f":.eu:{self.name}-value", '"boolean"')
        self.registry.add(f":.us:{self.name}-key", '["int","null"]')
        self.produce(*self.url, "--schema-id", "1", "--key-schema-id", "1", "-k", "5", "-v", "false")
        self.run_cli("produce", "other", *self.url, "--schema-id", "1", "-k", "k", "-v", "0")
        self.assertEqual(sorted(self.consume("other", *self.url, "-f", "%k %s\\n")[0]), ["5 false", "k 0"])

    def test_the_references_of_a_guid_are_those_of_its_context(self):
        for context, symbols in (("", ["PAID", "OPEN"]), (":.eu:", ["OPEN", "PAID"])):
            self.registry.add(f"{context}State", {"type": "enum", "name": "State", "symbols": symbols})
            guid = self.registry.guid_of(self.registry.add(f"{context}order", {"type": "array", "items": "State"}, references=["State"]), context)
            self.send(b"\2\0\0", headers=[("__value_schema_id", b"\1" + guid.bytes)])
        self.assertEqual(self.consume(*self.url), (['["PAID"]', '["OPEN"]'], []))
        self.registry.intercept = lambda request: (404, {"error_code": 404}) if request.path.endswith("/ids") else None
        self.assertEqual(self.consume(*self.url)[0][0], '["PAID"]')

    def test_the_references_of_a_file_are_registered_in_the_context_of_its_subject(self):
        self.registry.add(":.eu:State", {"type": "enum", "name": "State", "symbols": ["PAID", "OPEN"]})
        files = ("--schema-file", self.file("state.avsc", {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]}),
                 "--schema-file", self.file("order.avsc", {"type": "array", "items": "State"}))
        for options in (("--register",), ()):
            self.produce(*self.url, *files, "--subject", f":.eu:{self.name}-value", *options, lines=['["OPEN"]'])
        self.assertEqual(self.consume(*self.url), (['["OPEN"]'] * 2, []))
        self.assertEqual(self.registry.subjects(), [":.eu:State", f":.eu:{self.name}-value"])

    def test_an_id_that_the_subject_lacks_is_looked_up_without_it(self):
        self.send(frame(self.registry.add("named after its type", '"int"'), b"\2"))
        self.registry.intercept = lambda request: (404, {"error_code": 40403}) if "?subject=" in request.path else None
        self.assertEqual(self.consume(*self.url), (["1"], []))


class MessageIndexes(SchemaTest):
    def write_b(self, text, *options, code=0):
        return self.produce("--schema-file", self.file("o.proto", text), "--message", "O.B", *options, lines=['{"b":1}'], code=code)

    def test_a_message_of_a_file_gets_the_indexes_that_it_has_in_the_schema_with_the_given_id(self):
        properties = self.properties(f"schema.registry.url={self.registry.url}")
        for text in (WITH_ENTRY, WITH_MAP.replace("message O", "message First {} message O")):
            self.assertNotIn("readers", self.write_b(WITH_MAP, *properties, "--schema-id", str(self.registry.add("s", text, "PROTOBUF"))))
        self.assertEqual(self.values(), [frame(1, b"\4\0\4\x08\1"), frame(2, b"\4\2\2\x08\1")])

    def test_a_message_of_a_file_gets_the_indexes_of_a_schema_that_the_registry_has_normalized(self):
        normalized = {"schema": WITH_MAP, "schemaType": "PROTOBUF", "id": 9, "version": 1}
        self.registry.intercept = lambda request: (200, {"id": 9} if request.path.endswith("/versions") else normalized)
        self.write_b(WITH_ENTRY, *self.url)
        self.write_b(WITH_ENTRY, *self.url, "--register")
        self.assertEqual(self.values(), [frame(9, b"\4\0\2\x08\1")] * 2)

    def test_indexes_that_the_registered_schema_lacks_are_rejected_and_unconfirmed_ones_cause_a_warning(self):
        properties = self.properties(f"schema.registry.url={self.registry.url}")
        self.registry.add("s", 'syntax = "proto3"; message Other {}', "PROTOBUF")
        self.assertIn("schema 1 has no message of this name", self.write_b(WITH_MAP, *properties, "--schema-id", "1", code=1))
        self.assertIn("how schema 1 shows map fields", self.write_b(WITH_MAP, "--schema-id", "1", "-q"))
        self.assertNotIn("readers", self.write_b('syntax = "proto3"; message O { ' + NESTED, "--schema-id", "1"))
        self.assertNotIn("readers", self.write_b(WITH_MAP))

    def test_a_schema_that_only_imports_a_file_publicly_counts_the_messages_that_this_file_shows(self):
        self.registry.add("o.proto", WITH_ENTRY, "PROTOBUF")
        number = self.registry.add(f"{self.name}-value", 'syntax = "proto3"; import public "o.proto";', "PROTOBUF", ["o.proto"])
        self.send(frame(number, b"\4\0\2\x08\1"))
        self.assertEqual(self.consume(*self.url), (['{"a":1}'], []))
        self.produce(*self.url, "--message", "O.A", lines=['{"a":1}'])
        self.assertEqual(self.values()[1], self.values()[0])


class DecodeErrors(SchemaTest):
    STOP = "--stop-on-decode-error"

    def stopped(self, *arguments):
        out, told = self.run_cli("consume", self.name, "-e", self.STOP, *arguments, code=1)
        return out.decode().split(), told

    def test_a_missing_id_is_asked_for_again_but_not_for_each_record(self):
        self.send(*[frame(1, b"\2")] * 200)
        process = self.start("consume", self.name, *self.url)
        for _ in range(200):
            self.assertEqual(process.stdout.readline(), frame(1, b"\2\n"))
        self.assertLess(len(self.registry.requests), 20)
        self.registry.add("late", '"int"')
        deadline, line = time.monotonic() + PATIENCE, None
        while line != b"1\n":
            self.assertLess(time.monotonic(), deadline)
            self.send(frame(1, b"\2"))
            line = process.stdout.readline()

    def test_consume_stops_at_each_kind_of_undecodable_value_and_names_the_cause(self):
        good, invalid = self.registry.add("good", '"int"'), self.registry.forge("invalid", '"nothing"')
        cases = ((frame(good, b""), "does not fit schema 1"), (frame(99, b""), "HTTP 404"), (frame(invalid, b""), "is not defined"), (b"x", "no schema ID"))
        self.send(*(each for bad, _ in cases for each in (frame(good, b"\2"), bad)))
        for registry in (self.url, self.properties(f"schema.registry.url={self.registry.url}")):
            for index, (_, cause) in enumerate(cases):
                lines, told = self.stopped(*registry, "--from", str(2 * index))
                self.assertEqual(lines, ["1"])
                self.assertRegex(told, f"stopped at .* offset {2 * index + 1}: .*{cause}")
                self.assertNotIn("shown unchanged", told)
        self.assertIn("offset 1: the value does not fit the schema file", self.stopped("--schema-file", self.file("s.avsc", '"int"'))[1])
        self.registry.intercept = lambda _: (503, {})
        self.assertIn("offset 0: schema 1 of the value cannot be used", self.stopped(*self.url, "--timeout", "2")[1])

    def test_a_group_commits_only_the_records_before_the_undecodable_one(self):
        good = self.registry.add("good", '"int"')
        self.send(frame(good, b"\2"), frame(good, b"\4"), frame(2, b"\6"), frame(good, b"\x08"))
        groups = (("-g", "classic", "-X", "group.protocol=classic"), ("-g", "new", "-X", "group.protocol=consumer"), ("-g", "assigned", "-p", "0"))
        for group in groups:
            self.assertEqual([self.stopped(*self.url, *group)[0] for _ in range(2)], [["1", "2"], []])
        self.registry.add("late", '"long"')
        for group in groups:
            self.assertEqual(self.consume(*self.url, self.STOP, *group)[0], ["3", "4"])

    def test_tombstones_plain_keys_and_keys_that_are_not_printed_do_not_stop_consume(self):
        value = frame(self.registry.add("good", '"int"'), b"\2")
        self.send(None, key=b"plain")
        self.send(value, key=frame(99, b""))
        self.assertEqual(self.consume(*self.url, self.STOP)[0], ["", "1"])
        self.assertIn("offset 1: schema 99 of the key", self.stopped(*self.url, "--json")[1])

    def test_stopping_is_rejected_where_nothing_is_decoded_or_the_record_could_be_lost(self):
        for options, cause in (((), "--registry URL"), ((*self.url, "--share-group", "s"), "delivery limit"),
                               ((*self.url, "-g", "g", "-X", "enable.auto.commit=true"), "automatic commits"),
                               ((*self.url, "-X", "group.id=g"), "automatic commits")):
            self.assertIn(cause, self.run_cli("consume", self.name, "-e", self.STOP, *options, code=2)[1])


if __name__ == "__main__":
    main()
