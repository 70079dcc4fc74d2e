# SPDX-License-Identifier: Apache-2.0
"""Copies with consume and produce, where the properties of the source have schema.registry.url.

Usage: cli_schema_copies_test.py KAFKA_CLI [unittest's own arguments]
"""

import csv
import io
import itertools
import json

from schema_test_case import PAY, PAY_BYTES, PAY_JSON, SchemaTest, frame, guid_of, main

FORMATS = ("--json", "--csv")
COPY_NUMBERS = itertools.count()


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

    def test_a_copy_has_the_original_bytes_whether_or_not_the_target_has_the_schemas(self):
        self.send_payment()
        union, text = self.registry.add("u", ["null", "int", "long"]), self.registry.add("j", "{}", "JSON")
        self.send(frame(union, b"\4\2"), frame(union, b"\0"), frame(text, b'{ "a": "\x7f\\n" }'), None, b"", b"plain", frame(99, b"x"))
        self.send(frame(text, b'{"a":1,"a":2}'), frame(text, rb'"\ud800"'))
        self.send(PAY_BYTES, headers=[("__value_schema_id", b"\1" + guid_of(2).bytes), ("value_schema", b'{"check":"1"}'), ("key_schema", b"\xff")])
        unusable = (*setting(self.registry), "-X", "bearer.auth.credentials.source=CUSTOM")
        for form in FORMATS:
            for target in ((), ("--no-registry",), setting(self.registry), setting(self.new_registry()), unusable):
                with self.subTest(form=form, target=target):
                    self.assertEqual(self.copied(self.export(form), form, *target), self.stored())

    def test_a_line_that_version_0_5_exported_keeps_its_bytes(self):
        line = rb'{"value":{"a":[-1.5,"\n",true]},"value_schema":{"id":1,"hash":"9a4465c1c2b7922f","check":"7645c73be79e3994","base64":"AAAAAAF7ImEiOiBbLTEuNTAsIlxuIix0cnVlXX0="}}'
        self.assertEqual(self.copied(line, "--json"), [(None, frame(1, rb'{"a": [-1.50,"\n",true]}'), [])])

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

    def test_every_change_of_the_data_is_an_edit_but_no_change_of_notation_is(self):
        self.send(frame(self.registry.add("j", "{}", "JSON"), '{"a":1.50,"b":[1,2],"c":"é","d":9007199254740993,"e":-0.0}'.encode()))
        line = json.loads(self.export("--json"))
        reordered = line | {"value": dict(reversed(line["value"].items()))}
        self.assertEqual(self.copied(json.dumps(reordered).encode(), "--json"), self.stored())
        for change in ({"a": 15}, {"a": "1.5"}, {"b": [2, 1]}, {"b": [[1], 2]}, {"a": "é", "c": 1.5}, {"d": 2**53}, {"e": 0}, {"f": None}):
            with self.subTest(change):
                self.assertIn("encoded again", self.rejection(json.dumps(line | {"value": line["value"] | change}).encode(), "--json"))

    def test_a_changed_id_a_removed_id_header_and_damaged_bytes_are_edits(self):
        number, other = self.registry.add("a", '"int"'), self.registry.add("b", '"long"')
        self.send(frame(number, b"\2"))
        self.send(b"\2", headers=[("__value_schema_id", frame(number, b""))])
        first, second = map(json.loads, self.export("--json").splitlines())
        lines = [first | {"value_schema": first["value_schema"] | change} for change in ({"id": other, "hash": ""}, {"base64": "AAAA"})]
        text = "\n".join(map(json.dumps, [*lines, second | {"headers": []}])).encode()
        self.assertEqual(self.copied(text, "--json", *self.url), [(None, frame(each, b"\2"), []) for each in (other, number, number)])

    def test_cells_that_a_spreadsheet_replaced_are_sent_and_the_others_keep_their_bytes(self):
        key, value = self.send_payment()
        for cells, expected in (({}, (key, value)), ({"value": "\\N"}, (key, None)), ({"key": "new"}, (b"new", value)), ({"value": "base64:AAE="}, (key, b"\0\1"))):
            self.assertEqual(self.copied(self.saved_by_spreadsheet(**cells), "--csv"), [(*expected, [])])
        self.assertIn("invalid JSON", self.rejection(self.saved_by_spreadsheet(value=PAY_JSON[:-1]), "--csv"))

    def test_a_copy_to_another_registry_uses_its_subjects_or_reports_an_id_of_another_schema(self):
        sent = self.send_payment()
        other = self.new_registry()
        value, key = frame(other.add("v", PAY), PAY_BYTES), frame(other.add("k", '"string"'), b"\2k")
        for form in FORMATS:
            self.assertEqual(self.copied(self.export(form), form, *setting(other), "--subject", "v", "--key-subject", "k"), [(key, value, [])])
            self.assertEqual(self.copied(self.export(form), form, *setting(other)), [(*sent, [])])
            self.assertIn("another schema", self.run_cli("produce", "noticed", "-q", form, *setting(other), stdin=self.export(form))[1])
        self.assertIn("another schema", self.rejection(self.export("--json"), "--json", "--registry", other.url))
        self.assertEqual(self.copied(self.export("--csv"), "--csv", *setting(other), "--subject", "v"), [(b'"k"', value, [])])
        self.assertIn("404", self.rejection(self.export("--json"), "--json", "--registry", self.new_registry().url))

    def test_an_export_with_original_bytes_causes_one_warning_even_if_it_is_quiet(self):
        self.send_payment()
        self.send_payment()
        for form in FORMATS:
            (warning,) = self.consume(*setting(self.registry), form, "-q")[1]
            self.assertIn("original bytes", warning)
            self.assertEqual(self.consume(*self.url, form, "-q")[1], [])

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
