# SPDX-License-Identifier: Apache-2.0
"""Copies with consume and produce, where the properties of the source have schema.registry.url.

Usage: cli_schema_copies_test.py KAFKA_CLI [unittest's own arguments]
"""

import base64
import csv
import io
import itertools
import json

from schema_test_case import PAY, PAY_BYTES, PAY_JSON, SchemaTest, frame, main

FORMATS = ("--json", "--csv")
COPY_NUMBERS = itertools.count()
# Releases 0.5.0 to 0.11.0 exported the original bytes like this.
RELEASED = rb'{"value":{"a":[-1.5,"\n",true]},"value_schema":{"id":1,"hash":"9a4465c1c2b7922f","check":"7645c73be79e3994","base64":"AAAAAAF7ImEiOiBbLTEuNTAsIlxuIix0cnVlXX0="}}'
RELEASED_BYTES = frame(1, rb'{"a": [-1.50,"\n",true]}')


def setting(registry):
    return "-X", f"schema.registry.url={registry.url}"


class SchemaCopies(SchemaTest):
    def export(self, *arguments):
        return self.out("consume", self.name, "-e", *self.properties(f"schema.registry.url={self.registry.url}"), *arguments)

    def copied(self, text, *arguments):
        target = f"copy-{next(COPY_NUMBERS)}"
        self.run_cli("produce", target, "-p", "0", *arguments, stdin=text)
        return self.stored(target)

    def rejection(self, text, *arguments):
        return self.run_cli("produce", self.name, *arguments, stdin=text, code=1)[1]

    def send_payment(self):
        key, value = frame(self.registry.add("k", '"string"'), b"\2k"), frame(self.registry.add("v", PAY), PAY_BYTES)
        self.send(value, key=key)
        return key, value

    def saved_by_spreadsheet(self, **cells):
        (row,) = csv.DictReader(self.export("--csv").decode().splitlines())
        out = io.StringIO()
        csv.writer(out, delimiter=";", quoting=csv.QUOTE_ALL).writerows(zip(*reversed((row | cells).items())))
        return out.getvalue().encode()

    def test_a_copy_of_raw_bytes_has_them_whether_or_not_the_target_has_the_schemas(self):
        self.send_payment()
        union, text = self.registry.add("u", ["null", "int", "long"]), self.registry.add("j", "{}", "JSON")
        self.send(frame(union, b"\4\2"), frame(text, b'{ "a": "\x7f\\n" }'), None, b"", b"plain", frame(99, b"x"))
        self.send(PAY_BYTES, headers=[("__value_schema_id", b"\1" + self.registry.guid_of(2).bytes), ("value_schema", b'{"check":"1"}'), ("key_schema", b"\xff")])
        for form in FORMATS:
            for target in ((), setting(self.registry), setting(self.new_registry())):
                with self.subTest(form=form, target=target):
                    self.assertEqual(self.copied(self.export(form, "--no-registry"), form, *target), self.stored())

    def test_a_decoded_export_has_no_original_bytes_and_needs_a_registry_to_be_written(self):
        _, value = self.send_payment()
        for form in FORMATS:
            self.assertNotIn(base64.b64encode(value), self.export(form))
            self.assertEqual(self.consume(*setting(self.registry), form)[1], [])
            self.assertEqual(self.copied(self.export(form), form, *setting(self.registry)), self.stored())
            self.assertIn("--no-registry", self.rejection(self.export(form), form))

    def test_a_line_that_version_0_5_exported_keeps_its_bytes(self):
        self.assertEqual(self.copied(RELEASED, "--json"), [(None, RELEASED_BYTES, [])])
        line = json.loads(RELEASED)
        row = io.StringIO()
        csv.writer(row).writerows([("value", "headers"), (json.dumps(line["value"]), json.dumps([["value_schema", line["value_schema"]]]))])
        self.assertEqual(self.copied(row.getvalue().encode(), "--csv"), [(None, RELEASED_BYTES, [])])

    def test_original_bytes_are_rejected_unless_the_target_has_their_schema(self):
        other = self.new_registry()
        self.assertRegex(self.rejection(RELEASED, "--json", "-q", *setting(other)), "404.*--no-registry")
        other.add("v", PAY)
        self.assertIn("another schema", self.rejection(RELEASED, "--json", "-q", *setting(other)))
        self.assertEqual(self.stored(), [])
        self.registry.add("j", "{}", "JSON")
        for target in (setting(self.registry), (*setting(other), "--no-registry")):
            self.assertEqual(self.copied(RELEASED, "--json", *target), [(None, RELEASED_BYTES, [])])

    def test_original_bytes_are_sent_with_a_warning_if_the_registry_of_a_file_refuses(self):
        self.registry.intercept = lambda _: (403, {})
        self.assertIn("cannot check schema", self.rejection(RELEASED, "--json", *self.url))
        told = self.run_cli("produce", self.name, "--json", "-q", *setting(self.registry), stdin=b"\n".join([RELEASED] * 2))[1]
        self.assertEqual(told.count("cannot be checked"), 1)
        self.assertEqual(self.values(), [RELEASED_BYTES] * 2)

    def test_csv_has_seven_columns_and_the_decoded_text(self):
        self.send_payment()
        self.send(b"plain")
        rows, plain = (list(csv.reader(self.export("--csv", *more).decode().splitlines())) for more in ((), ("--no-registry",)))
        self.assertEqual(rows[1][4:-1], ['"k"', PAY_JSON])
        self.assertEqual(rows[::2], plain[::2])

    def test_an_edited_value_is_encoded_with_a_registry_and_rejected_without_one(self):
        key, value = self.send_payment()
        for form in FORMATS:
            edited = self.export(form).replace(b":12.34,", b":12.35,")
            self.assertEqual(self.copied(edited, form, *setting(self.registry)), [(key, value.replace(b"\xd2", b"\xd3"), [])])
            self.assertIn("--no-registry", self.rejection(edited, form))

    def test_every_change_of_a_line_with_original_bytes_is_an_edit_but_no_change_of_notation_is(self):
        self.assertEqual(self.copied(RELEASED.replace(b'[-1.5,"\\n"', b'[ -15e-1, "\\u000a"'), "--json"), [(None, RELEASED_BYTES, [])])
        line = json.loads(RELEASED)
        changes = [{"value": {"a": each}} for each in ([1.5, "\n", True], ["-1.5", "\n", True], ["\n", -1.5, True], [[-1.5], "\n", True])]
        changes += [{"value": line["value"] | {"b": None}}, {"headers": [["__value_schema_id", "x"]]}]
        changes += [{"value_schema": line["value_schema"] | each} for each in ({"id": 2}, {"base64": "AAAA"})]
        for change in changes:
            with self.subTest(change):
                self.assertIn("encoded again", self.rejection(json.dumps(line | change).encode(), "--json"))

    def test_cells_that_a_spreadsheet_replaced_are_sent_and_the_others_keep_their_bytes(self):
        key, value = self.send_payment()
        for cells, expected in (({}, (key, value)), ({"value": "\\N"}, (key, None)), ({"key": "new"}, (b"new", value)), ({"value": "base64:AAE="}, (key, b"\0\1"))):
            self.assertEqual(self.copied(self.saved_by_spreadsheet(**cells), "--csv", *setting(self.registry)), [(*expected, [])])
        self.assertIn("invalid JSON", self.rejection(self.saved_by_spreadsheet(value=PAY_JSON[:-1]), "--csv", *setting(self.registry)))

    def test_a_copy_to_another_registry_uses_its_subjects_or_is_rejected(self):
        self.send_payment()
        other = self.new_registry()
        value, key = frame(other.add("v", PAY), PAY_BYTES), frame(other.add("k", '"string"'), b"\2k")
        for form in FORMATS:
            self.assertEqual(self.copied(self.export(form), form, *setting(other), "--subject", "v", "--key-subject", "k"), [(key, value, [])])
            self.assertIn("another schema", self.rejection(self.export(form), "-q", form, *setting(other)))
            self.assertIn("--key-subject", self.rejection(self.export(form), form, *setting(other), "--subject", "v"))
        self.assertIn("404", self.rejection(self.export("--json"), "--json", "--registry", self.new_registry().url))

    def test_a_format_that_cannot_carry_the_bytes_causes_one_notice(self):
        self.send(b"plain")
        self.assertEqual(self.consume(*setting(self.registry))[1], [])
        self.send_payment()
        self.send_payment()
        for form in ((), ("-f", "%k\\t%s;"), ("-f", "%k"), ("-f", "%S")):
            (notice,) = self.consume(*setting(self.registry), *form)[1]
            self.assertIn("--no-registry", notice)
        for form in (("-f", "%o"), ("--raw",), self.url):
            self.assertEqual(self.consume(*setting(self.registry), "--from", "1", *form)[1], [])


if __name__ == "__main__":
    main()
