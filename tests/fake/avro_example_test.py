# SPDX-License-Identifier: Apache-2.0
"""examples/avro_registry.cpp with unusual records and a failing registry. integration/schemas_test.py has the real registry.

Usage: KAFKA_EXAMPLE=PROGRAM avro_example_test.py KAFKA_CLI [unittest's own arguments]
"""

import os
import random
import subprocess

from cli_test import PATIENCE
from schema_test_case import SchemaTest, frame, main


def record(full_name, **fields):
    return {"type": "record", "name": full_name, "fields": [{"name": name, "type": kind} for name, kind in fields.items()]}


MONEY = record("shop.Money", cents="int", currency="string")
OLDER = record("shop.Product", name="string", price=MONEY)
TEA, TEA_LINE = b"\x06tea\x0a\x06USD", ": tea, 5 USD cents per piece"
CHAIN = record("shop.Product", name="string", price=MONEY, link=record("Link", next=["null", "Link"]))
OPTIONAL_UNIT = record("shop.Product", name="string", price=MONEY, unit=["null", "string"])
OWN_LINES = ["product-1: apples, 249 EUR cents per kg", "product-2: deleted"]
ENCRYPTION = {"domainRules": [{"name": "hide", "kind": "TRANSFORM", "type": "ENCRYPT", "mode": "WRITEREAD"}]}


class AvroExample(SchemaTest):
    def setUp(self):
        super().setUp()
        self.name = "products"
        self.run_cli("topics", "create", self.name, "--partitions", "1")
        self.addCleanup(self.run_cli, "topics", "delete", self.name, "--yes")
        self.older = self.registry.add("products-value", OLDER)

    def run_example(self, code=0):
        done = subprocess.run([os.environ["KAFKA_EXAMPLE"], self.fake.brokers, self.registry.url], capture_output=True, errors="replace",
                              env=self.environment(), timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.splitlines(), done.stderr.splitlines()

    def written_with(self, schema, payload=TEA, **options):
        return frame(self.registry.add("products-value", schema, **options), payload)

    def test_kafka_cli_reads_the_product_and_the_tombstone_of_the_example(self):
        self.assertEqual(self.run_example(), (OWN_LINES, []))
        self.assertEqual(self.consume(*self.url)[0][0], '{"name":"apples","price":{"cents":249,"currency":"EUR"},"unit":"kg"}')
        self.assertIsNone(self.values()[1])

    def test_other_versions_are_read_with_nested_references_and_with_the_id_in_a_header(self):
        self.registry.add("tax.Rate", record("tax.Rate", percent="int"))
        self.registry.add("shop.Money", record("shop.Money", cents="long", currency="string", tax="tax.Rate"), references=["tax.Rate"])
        newer = self.registry.add("products-value", record("shop.Product", name="string", price="Money", cost="Money", unit="string"),
                                  references=["shop.Money"])
        self.send(frame(newer, TEA + b"\x0e" + b"\x02\x06EUR\x00" + b"\x06box"))
        self.send(TEA, headers=[("__value_schema_id", b"\1" + self.registry.guid_of(self.older).bytes)])
        self.assertEqual(self.run_example(), ([": tea, 5 USD cents per box", TEA_LINE, *OWN_LINES], []))

    def test_a_large_product_is_read(self):
        two_prices = record("shop.Product", name="string", price=MONEY, cost="shop.Money")
        name_of_100_000_bytes = b"\xc0\x9a\x0c" + b"t" * 100_000
        self.send(self.written_with(two_prices, name_of_100_000_bytes + b"\x0a\x06USD" * 2))
        self.assertEqual(self.run_example(), ([TEA_LINE.replace("tea", "t" * 100_000), *OWN_LINES], []))

    def test_a_deeply_nested_product_within_the_limit_is_read(self):
        self.send(self.written_with(CHAIN, TEA + b"\2" * 200 + b"\0"))
        self.assertEqual(self.run_example(), ([TEA_LINE, *OWN_LINES], []))

    def test_damaged_records_are_skipped_with_their_offset_and_cause(self):
        causes = {
            b"plain": "without a schema id",
            frame(self.older, TEA[:-1]): "field price.currency: the payload ends",
            frame(self.older, TEA + b"more"): "bytes after",
            self.written_with(CHAIN, TEA + b"\2" * 500_000 + b"\0"): "levels deep",
            frame(self.older, b"\xfe\xff\xff\xff\x0f"): "field name",
            frame(self.older, b"\x7f\x0a\x06USD"): "field name",
        }
        self.send(*causes, frame(self.older, TEA))
        lines, errors = self.run_example()
        self.assertEqual(lines, [TEA_LINE, *OWN_LINES])
        for offset, (error, cause) in enumerate(zip(errors, causes.values(), strict=True)):
            self.assertRegex(error, f"^skipped products-0 at offset {offset}: .*{cause}")

    def test_a_record_that_may_be_valid_but_cannot_be_read_ends_the_program_with_its_offset_and_cause(self):
        causes = [
            (frame(999, TEA), "not registered"),
            (frame(self.registry.forge("others-value", '"nothing"'), TEA), "nothing"),
            (self.written_with("{}", kind="JSON"), "JSON schema"),
            (self.written_with('"string"'), "found string"),
            (self.written_with(OLDER | {"name": "shop.Service"}), "found shop.Service"),
            (self.written_with(record("shop.Product", name="string"), b"\x06tea"), "field price"),
            (self.written_with(record("shop.Product", name="int", price=MONEY)), "field name"),
            (self.written_with(OPTIONAL_UNIT, TEA + b"\0"), "field unit"),
            (self.written_with(OLDER, rule_set=ENCRYPTION), "rule hide"),
        ]
        for index, (value, cause) in enumerate(causes):
            with self.subTest(index=index, cause=cause):
                self.run_cli("topics", "delete", self.name, "--yes")
                self.run_cli("topics", "create", self.name, "--partitions", "1")
                self.send(frame(self.older, TEA), value, frame(self.older, TEA))
                lines, errors = self.run_example(code=1)
                self.assertEqual(lines, [TEA_LINE])
                self.assertIn("products-0 at offset 1: ", errors[0])
                self.assertIn(cause, errors[0])

    def test_randomly_damaged_payloads_do_not_end_the_program(self):
        draw = random.Random(1)
        self.send(*(frame(self.older, TEA[:draw.randrange(len(TEA))] + draw.randbytes(draw.randrange(12))) for _ in range(2000)))
        self.assertEqual(self.run_example()[0][-2:], OWN_LINES)

    def test_a_failure_of_the_registry_ends_the_program_instead_of_skipping_the_record(self):
        self.send(frame(self.older, TEA))
        self.registry.intercept = lambda request: (401, {"message": "expired"}) if f"/ids/{self.older}" in request.path else None
        lines, errors = self.run_example(code=1)
        self.assertEqual(lines, [])
        self.assertRegex(errors[0], "^authentication_failed.*products-0 at offset 0")


if __name__ == "__main__":
    main()
