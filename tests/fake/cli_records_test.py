# SPDX-License-Identifier: Apache-2.0
"""The forms in which kafka-cli takes and gives records: CSV, programs of the user's, times.

Usage: cli_records_test.py KAFKA_CLI [unittest's own arguments]
"""

import csv
import gzip
import io
import os
import re
import signal
import sys
import tempfile
import unittest
from pathlib import Path

import cli_test
from cli_test import CliTest

MARK = b"\xef\xbb\xbf"
PAGE = Path(__file__).parents[2] / "docs" / "kafka-cli-details.md"


class Csv(CliTest):
    LINES = (b'{"key":"a,b","value":"two\\nlines; \\"quoted\\"","headers":[["h","1,5"],["n",null]],"timestamp":1795508130007}\n'
             b'{"key":null,"value":"","timestamp":1795508130008}\n'
             b'{"key":"","value":null,"timestamp":1795508130009}\n'
             b'{"key":"\\\\N","value":{"base64":"AAH/"},"timestamp":1795508130010}\n')

    def test_csv_printed_by_consume_is_read_back_unchanged_by_produce(self):
        name, copy = self.topic(partitions=2), "copy-of-csv"
        self.run_cli("topics", "create", copy, "--partitions", "2")
        self.run_cli("produce", name, "--json", "-p", "1", stdin=self.LINES)
        printed = self.out("consume", name, "-e", "--csv")
        self.run_cli("produce", copy, "--csv", "--keep-partition", stdin=printed)
        before, after = self.records(name), self.records(copy)
        self.assertEqual(len(before), 4)
        self.assertEqual([dict(each, topic=copy) for each in before], after)

    def test_spreadsheets_see_a_heading_and_a_row_for_each_record(self):
        name = self.topic()
        self.assertEqual(self.out("consume", name, "-e", "--csv"), b"topic,partition,offset,timestamp,key,value,headers\n")
        self.run_cli("produce", name, "--json", stdin=self.LINES)
        rows = list(csv.DictReader(io.StringIO(self.out("consume", name, "-e", "--csv").decode(), newline="")))
        self.assertEqual([row["value"] for row in rows], ['two\nlines; "quoted"', "", "\\N", "base64:AAH/"])
        self.assertEqual(rows[0]["timestamp"], "2026-11-24T08:15:30.007Z")
        self.assertEqual(rows[0]["headers"], '[["h","1,5"],["n",null]]')
        member = self.out("consume", name, "-g", "csv", "-n", "4", "--csv")
        self.assertEqual(len(list(csv.reader(io.StringIO(member.decode(), newline="")))), 5)

    def test_csv_mark_starts_the_output_with_a_byte_order_mark(self):
        name = self.topic()
        self.run_cli("produce", name, stdin="Z\u00fcrich\n".encode())
        printed = self.out("consume", name, "-e", "--csv", "--csv-mark")
        self.assertEqual(printed, MARK + self.out("consume", name, "-e", "--csv"))
        self.assertEqual(self.out("consume", name, "-g", "excel", "-e", "--csv", "--csv-mark"), printed)
        self.run_cli("produce", name, "--csv", stdin=printed)
        self.assertEqual([each["value"] for each in self.records(name)], ["Z\u00fcrich"] * 2)
        self.run_cli("consume", name, "-e", "--csv-mark", code=2)

    def test_files_that_spreadsheets_save_are_read(self):
        table = "Value;Key\r\n\"two\nlines\";k1\r\ngr\u00fcn;\r\n;\r\n"
        for number, data in enumerate((MARK + table.encode(), table.encode("utf-16"), table.replace(";", "\t").encode())):
            name = f"spreadsheet-{number}"
            self.run_cli("topics", "create", name)
            with tempfile.NamedTemporaryFile() as file:
                file.write(data)
                file.flush()
                self.run_cli("produce", name, "--csv", "-Z", file.name)
            self.assertEqual([(each["key"], each["value"]) for each in self.records(name)],
                             [("k1", "two\nlines"), (None, "gr\u00fcn")])

    def test_a_skipped_title_causes_one_notice(self):
        name = self.topic()
        told = self.run_cli("produce", name, "--csv", stdin=b"Orders\r\rkey,value\rk,a\rk,b\r")[1]
        self.assertEqual(told.count("standard input: skipped the lines above the column names in line 3"), 1)
        self.assertEqual(self.out("consume", name, "-e"), b"a\nb\n")

    def test_an_ambiguous_csv_row_is_rejected_with_its_line_number(self):
        name = self.topic()
        for data, told in ((b"key,value\nk,\"a\nb\"\nk,v,w\n", "standard input: line 4: the row has 3 cells"),
                           (b"k,v\n", "standard input: line 1: the first row must name the columns"),
                           ("value\ngr\u00fcn\n".encode("cp1252"), "standard input: line 2: the text is not valid UTF-8")):
            self.assertIn(told, self.run_cli("produce", name, "--csv", stdin=data, code=1)[1])
        for excluded in (("--json",), ("-K", ":"), ("-v", "x")):
            self.run_cli("produce", name, "--csv", *excluded, code=2)


class Delimiters(CliTest):
    def values(self, name):
        return [each["value"] for each in self.records(name)]

    def test_a_delimiter_separates_records_that_may_contain_line_ends(self):
        name = self.topic()
        self.run_cli("produce", name, "-D", "\\n--\\n", stdin=b"a\r\nb\r\n--\n\n--\nc\n--\n")
        self.run_cli("produce", name, "-D", "\\x00", "-K", "=", stdin=b"k=d\0e")
        self.assertEqual(self.values(name), ["a\r\nb\r", "", "c", "d", "e"])
        self.assertIn("record 2", self.run_cli("produce", name, "-D", ";", "--json", stdin=b'{"value":\n"f"};{', code=1)[1])
        self.run_cli("produce", name, "-D", "", code=2)

    def test_a_delimiter_is_found_across_reads(self):
        name, count = self.topic(), 700_000
        self.run_cli("produce", name, "-D", "<end>", stdin=b"ab<end>" * count)
        self.assertEqual(self.out("consume", name, "-e", "-f", "%s"), b"ab" * count)

    def test_whole_files_are_sent_unchanged_as_one_record_each(self):
        name, folder = self.topic(), Path(self.enterContext(tempfile.TemporaryDirectory()))
        contents = [gzip.compress(b"packed\n"), MARK + b"a\r\nb\n", b""]
        for index, content in enumerate(contents):
            (folder / str(index)).write_bytes(content)
        self.run_cli("produce", name, "--whole-files", *(str(folder / str(index)) for index in range(3)), "-", stdin=b"c\n")
        self.assertEqual(self.out("consume", name, "-e", "-f", "%S:%s"), b"".join(b"%d:%s" % (len(each), each) for each in [*contents, b"c\n"]))


class Programs(CliTest):
    """Programs of the user's that convert values."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(cls.folder.cleanup)
        cls.example = Path(cls.folder.name, "decode.py")
        cls.example.write_text(re.search(r"(?s)```python\n(.*?)```", PAGE.read_text(encoding="utf-8"))[1], encoding="utf-8")

        cls.short_lived = Path(cls.folder.name, "short_lived.py")
        cls.short_lived.write_text("""import sys
for _ in range(2):
    length = sys.stdin.buffer.read(4)
    sys.stdout.buffer.write(length + sys.stdin.buffer.read(int.from_bytes(length, "big")))
    sys.stdout.buffer.flush()
""", encoding="utf-8")

    def test_the_documented_example_shows_each_value_beside_its_record(self):
        name = self.topic()
        self.run_cli("produce", name, "--json", stdin=b"".join(
            b'{"key":"%d","value":%s}\n' % (number, b"null" if number % 10 == 3 else b'{"base64":"AAD/"}' if number == 5 else b'"%d"' % number)
            for number in range(500)))
        program = f"{sys.executable} '{self.example}'"
        shown = self.out("consume", name, "-e", "-f", "%k=%s\n", "--decode-with", program).decode().splitlines()
        expected = [f"{number}=" + ("" if number % 10 == 3 else "00 00 ff" if number == 5 else str(number).encode().hex(" "))
                    for number in range(500)]
        self.assertEqual(shown, expected)
        # Filters and groups see the text, too.
        found = self.out("consume", name, "-n", "1", "-g", "decoding", "--grep", "^00 00 ff$", "--decode-with", program)
        self.assertEqual(found, b"00 00 ff\n")

    def test_keys_are_decoded_by_a_program_of_their_own(self):
        name = self.topic()
        self.run_cli("produce", name, "-K", ":", stdin=b"k:a\n")
        self.run_cli("produce", name, "-v", "b")
        program = f"{sys.executable} '{self.example}'"
        self.assertEqual(self.out("consume", name, "-e", "-f", "%k=%s\n", "--decode-keys-with", program).splitlines(), [b"6b=a", b"=b"])

    def test_values_are_encoded_before_they_are_sent(self):
        name = self.topic()
        program = f"{sys.executable} {self.example}"
        self.run_cli("produce", name, "-K", ":", "-Z", "--encode-with", program, stdin=b"k:a\nk:\nk:b\n")
        self.run_cli("produce", name, "-v", "c", "--encode-with", program)
        self.assertEqual([each["value"] for each in self.records(name)], ["61", None, "62", "63"])
        _, told = self.run_cli("produce", name, "--encode-with", "head -c 5", stdin=b"a\nb\n", code=1)
        self.assertIn('standard input: line 2: --encode-with: "head -c 5" exited with code 0', told)

    def test_a_failing_decoder_is_reported_with_the_affected_record(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"a\nb\nc\n")
        out, told = self.run_cli("consume", name, "-e", "--decode-with", f"{sys.executable} {self.short_lived}", code=1)
        self.assertEqual(out, b"a\nb\n")
        self.assertRegex(told, f'{name}-0 offset 2: --decode-with: ".*" exited with code 0 before it responded')
        _, told = self.run_cli("consume", name, "-e", "--decode-with", "sleep 60", "--timeout", "500ms", code=1)
        self.assertIn(f'{name}-0 offset 0: --decode-with: "sleep 60" did not respond within 500 ms', told)
        _, told = self.run_cli("consume", name, "-e", "--decode-with", "absent-program", code=1)
        self.assertIn("absent-program", told)
        self.run_cli("consume", name, "-e", "--decode-with", "'", code=2)

    def test_a_group_reads_again_what_was_not_decoded(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"a\nb\nc\n")
        out, _ = self.run_cli("consume", name, "-g", "failing", "--decode-with", f"{sys.executable} {self.short_lived}", code=1)
        self.assertEqual(out, b"a\nb\n")
        self.assertEqual(self.out("consume", name, "-g", "failing", "-n", "1"), b"c\n")

    def test_ctrl_c_ends_a_command_that_waits_for_its_program(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"a\nb\n")
        process = self.start("consume", name, "--decode-with", "sh -c 'echo started >&2; exec sleep 60'")
        self.assertEqual(process.stderr.readline(), b"started\n")
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(cli_test.PATIENCE), 130)
        self.assertEqual(process.stdout.read() + process.stderr.read(), b"")


class ShownTimes(CliTest):
    def test_a_terminal_shows_the_local_time_beside_the_milliseconds(self):
        name = self.topic()
        self.run_cli("produce", name, "--json", stdin=b'{"value":"v","timestamp":1795508130007}\n')
        os.environ["TZ"] = "CET-1"
        self.addCleanup(os.environ.pop, "TZ")
        shown, local = "1795508130007", "2026-11-24T09:15:30.007+01:00"
        consume = ("consume", name, "-e", "-f", r"%T\n")
        self.assertEqual(cli_test.Terminal.on_terminal(self, *consume), (0, f"{shown} ({local})\r\n"))
        self.assertEqual(cli_test.Terminal.on_terminal(self, *consume, "--raw"), (0, f"{shown}\r\n"))
        self.assertEqual(self.out(*consume), f"{shown}\n".encode())
        self.assertEqual(self.out("consume", name, "-e", "-f", r"%L\n"), f"{local}\n".encode())
        # What is shown can be given back.
        self.assertEqual(self.out("consume", name, "-e", "-o", f"@{local}"), b"v\n")

    def test_cluster_quorum_on_a_terminal_shows_the_catch_up_time_as_local_time(self):
        code, shown = cli_test.Terminal.on_terminal(self, "cluster", "quorum")
        self.assertEqual(code, 0)
        for line in shown.splitlines()[1:]:
            self.assertRegex(line, r"  [0-9]{13} \([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.+-]+\)$")
        self.assertRegex(self.out("cluster", "quorum"), rb"\t[0-9]{13}\n")


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
