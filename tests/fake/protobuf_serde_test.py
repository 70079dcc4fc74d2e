# SPDX-License-Identifier: Apache-2.0
"""protobuf_serde with the messages in protos/, on the embedded registry. KAFKA_SERDE_PROGRAM names protobuf_serde_program.

Usage: protobuf_serde_test.py KAFKA_CLI [unittest's own arguments]
"""

import os
import re
import subprocess

from cli_test import PATIENCE
from schema_test_case import SchemaTest, frame, main

TEA = "0a03746561"  # field 1 is "tea", which every message of store.proto can parse
HEAD = 'syntax = "proto3"; package typed.store; '


def value(number, indexes, payload=TEA):
    return frame(number, b"").hex() + indexes + payload


def mismatch(expected, found):
    code = "malformed_record" if re.search("malformed|without a schema id|does not have", found) else "incompatible_record"
    return f"{code}: expected typed.store.{expected}, but found {found}"


class ProtobufSerde(SchemaTest):
    def serde(self, *arguments, lines=(TEA,)):
        return subprocess.run([os.environ["KAFKA_SERDE_PROGRAM"], self.registry.url, *arguments], input="\n".join(lines) + "\n", text=True,
                              stdout=subprocess.PIPE, env=self.environment(), timeout=PATIENCE, check=True).stdout.splitlines()

    def read(self, kind, *lines):
        return self.serde(kind, "read", lines=lines)

    def add(self, text, *references):
        return self.registry.add("written", text, "PROTOBUF", references)

    def test_a_file_is_registered_once_after_its_imports_except_the_well_known_ones(self):
        self.assertEqual(self.serde("Order", "register", "s", lines=[TEA, "", TEA]), [value(3, "00"), value(3, "00", ""), value(3, "00")])
        self.assertEqual([each for each in self.registry.requests if each.startswith("POST") and each.endswith("/versions")],
                         [f"POST /subjects/{each}/versions" for each in ("common%2Funit.proto", "common%2Fprice.proto", "s")])
        self.assertEqual(self.registry.schema(3)["references"],
                         [{"name": each, "subject": each, "version": 1} for each in ("common/price.proto", "common/unit.proto")])

    def test_without_auto_register_a_schema_is_only_looked_up(self):
        self.assertRegex(self.serde("Order", "find", "s")[0], "common/unit.proto without serde_config::auto_register")
        self.assertEqual(self.registry.subjects(), [])
        self.assertEqual(self.serde("Order", "register", "s"), self.serde("Order", "find", "s"))
        self.assertRegex(self.serde("Order", "register")[0], "^invalid_config: serde_config::subject")

    def test_the_asynchronous_serde_writes_with_the_latest_version_of_its_topic_and_reads_that(self):
        number = self.registry.add("t-value", HEAD + "message Refund {} message Order { string item = 1; }", "PROTOBUF")
        self.assertEqual(self.serde("Order", "async", "t", lines=[TEA, TEA]), [f"{value(number, '0202')} {TEA}"] * 2)

    def test_each_type_reads_its_own_records_and_rejects_the_others(self):
        kinds = {"Order": "00", "Order.Line": "040002", "Refund": "0202"}
        written = [self.serde(kind, "register", "s")[0] for kind in kinds]
        self.assertEqual(written, [value(3, indexes) for indexes in kinds.values()])
        for kind in kinds:
            self.assertEqual(self.read(kind, *written), [TEA if each == kind else mismatch(kind, f"typed.store.{each} of schema 3") for each in kinds])
        self.send(*map(bytes.fromhex, written))
        self.assertEqual(self.consume(*self.url), (['{"item":"tea"}', '{"item":"tea"}', '{"customer":"tea"}'], []))

    def test_threads_that_share_a_new_serde_read_what_they_wrote(self):
        self.serde("Order.Line", "register", "s")
        payloads = [f"0a016{digit}" for digit in range(8)]
        self.assertEqual(self.serde("Order.Line", "threads", "s", lines=payloads), [f"{value(3, '040002', each)} {each}" for each in payloads])

    def test_the_type_is_found_in_the_schema_of_the_writer(self):
        swapped = self.add(HEAD + "message Refund { string customer = 1; } message Order { string item = 1; int32 newer = 15; }")
        foreign = self.add('syntax = "proto3"; package other; message Order { string item = 1; }')
        self.assertEqual(self.read("Order", value(swapped, "0202", TEA + "7801"), value(swapped, "00"), value(foreign, "00"), value(swapped, "0202")),
                         [TEA + "7801", mismatch("Order", "typed.store.Refund of schema 1"), mismatch("Order", "other.Order of schema 2"), TEA])
        self.assertEqual(len(self.registry.requests), 2)

    def test_comments_strings_options_and_enums_in_a_schema_are_not_messages(self):
        number = self.add("""\ufeff// message A {
            /* message B { */ syntax = 'proto3'; option (x) = { message C { a: "}" } }; option y = "\\" message D {";
            enum E { message = 0; } service S { rpc message (Order) returns (Order) {} }
            message Refund { oneof o { string message = 1 [(x) = { package: "p" }]; } Order package = 2; }
            message/**/Order{} package typed . store;""")
        self.assertEqual(self.read("Order", value(number, "0202"), value(number, "0204")),
                         [TEA, mismatch("Order", "a message that schema 1 does not have")])

    def test_nested_indexes_count_the_messages_that_the_schema_shows(self):
        hidden = self.add(HEAD + "message Order { map<int32, int32> m = 2; message Line {} message Note {} }")
        shown = self.add(HEAD + "message Order { message MEntry { option map_entry = true; } message Line {} message Note {} }")
        last = self.add(HEAD + "message Order { map<int32, int32> m = 2; message Line {} }")
        self.assertEqual(self.read("Order.Line", value(hidden, "040000"), value(shown, "040002"), value(last, "040002"), value(shown, "040004")),
                         [TEA] * 3 + [mismatch("Order.Line", "typed.store.Order.Note of schema 2")])

    def test_the_written_indexes_follow_a_schema_that_the_registry_has_rewritten(self):
        text = HEAD + "message Order { map<int32, int32> m = 2; message Line {} message Note {} }"
        self.registry.intercept = lambda request: None if "/subjects/s" not in request.path and "/ids/" not in request.path else (
            200, {"schema": text, "schemaType": "PROTOBUF", "id": 9, "version": 1, "subject": "s"})
        self.assertEqual(self.serde("Order.Line", "register", "s"), [value(9, "040000")])
        self.assertIn("schema 9 has no message typed.store.Refund", self.serde("Refund", "register", "s")[0])

    def test_a_schema_that_only_imports_a_file_publicly_has_its_messages(self):
        self.registry.add("store.proto", HEAD + "message Order {}", "PROTOBUF")
        self.assertEqual(self.read("Order", value(self.add('syntax = "proto3"; import public "store.proto";', "store.proto"), "00")), [TEA])

    def test_the_schema_id_may_be_a_guid_in_a_header(self):
        header = "01" + self.registry.guid_of(self.add(HEAD + "message Refund {} message Order {}")).hex
        self.assertEqual(self.read("Order", f"{TEA} {header}0202", f"{TEA} {header}00"),
                         [TEA, mismatch("Order", f"typed.store.Refund of schema {self.registry.guid_of(1)}")])

    def test_other_data_is_rejected_with_its_cause(self):
        good, avro = self.add(HEAD + "message Order {}"), self.registry.add("a", '"string"')
        cases = {"null": "null; check is_null() first", TEA: "data without a schema id", value(avro, "00"): "data of the AVRO schema 2",
                 value(good, "01"): "malformed message indexes", value(good, "00", "0a05"): "a malformed payload"}
        for text in ("message A {" * 50_000, "}}} /* ", 'import public "', "AAAA", "option map_entry = true; map<"):
            number = self.add(text)
            cases[value(number, "0204")] = f"a message that schema {number} does not have"
        self.assertEqual(self.read("Order", *cases), [mismatch("Order", each) for each in cases.values()])
        self.assertNotRegex(self.read("Order", value(99, "00"))[0], f"^(malformed_record|incompatible_record|{TEA})")

    def test_a_missing_required_field_is_rejected_in_both_directions(self):
        self.assertEqual(self.serde("Unit", "register", "s", lines=["", "0805"]),
                         ["invalid_argument: common.Unit lacks required fields: cents", value(1, "00", "0805")])
        self.assertRegex(self.read("Unit", value(1, "00", ""))[0], "without the required fields cents")

    def test_a_schema_with_an_encryption_rule_is_rejected_in_both_directions(self):
        written = self.serde("Order", "register", "s")
        rule = {"name": "hide", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT"}
        self.registry.forged[str(self.registry.guid_of(3))] = {"ruleSet": {"domainRules": [rule]}}
        rejected = ["unsupported_feature: schema 3 has the rule hide (ENCRYPT), which protobuf_serde cannot run"] * 2
        self.assertEqual(self.serde("Order", "find", "s", lines=[TEA, TEA]), rejected)
        self.assertEqual(self.read("Order", *written * 2), rejected)

    def test_the_subject_chooses_the_context_of_an_id(self):
        number = self.add(HEAD + "message Refund {}")
        other = {"schema": HEAD + "message Order {}", "schemaType": "PROTOBUF"}
        self.registry.intercept = lambda request: (200, other) if request.path.endswith("?subject=s") else None
        self.assertEqual(self.serde("Order", "read", "s", lines=[value(number, "00")]), [TEA])

    def test_imports_are_registered_in_the_context_that_the_subject_names(self):
        self.assertEqual(self.serde("Order", "register", ":.eu:s"), [value(3, "00")])
        self.assertEqual(self.registry.subjects(), [":.eu:common/price.proto", ":.eu:common/unit.proto", ":.eu:s"])

    def test_a_failure_of_the_registry_is_not_remembered(self):
        self.registry.intercept = lambda _: (409, {"error_code": 409, "message": "no"}) if len(self.registry.requests) == 1 else None
        failed, written = self.serde("Order", "register", "s", lines=[TEA, TEA])
        self.assertIn("no", failed)
        self.assertEqual(written, value(3, "00"))


if __name__ == "__main__":
    main()
