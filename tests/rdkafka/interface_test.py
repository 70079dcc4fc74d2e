#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""interface_test.py LIBRARY: what librdkafka.so.1 exports, declares and documents is the same."""

import fnmatch
import pathlib
import re
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIBRARY = sys.argv.pop(1)


def declared():
    headers = (ROOT / "src/rdkafka/librdkafka").glob("*.h")
    found = [re.findall(r"RD_EXPORT[^;(]*?\b(rd_kafka_\w+)\(", header.read_text()) for header in headers]
    return sorted(name for names in found for name in names)


def absent():
    source = (ROOT / "src/rdkafka/absent.cpp").read_text()
    return set(re.findall(r"^KAFKA_ABSENT(?:_CALL)?\((?:[^(]*?, )?(rd_kafka_\w+),", source, re.M))


class Interface(unittest.TestCase):
    def test_the_library_exports_what_the_headers_declare_and_nothing_else(self):
        command = ["nm", "--dynamic", "--defined-only", "--format=just-symbols", LIBRARY]
        exported = subprocess.run(command, check=True, capture_output=True, text=True).stdout.split()
        self.assertEqual(sorted(exported), declared())
        self.assertEqual(len(exported), 555)  # those of librdkafka, and rd_kafka_global_init

    def test_the_page_names_each_missing_function_and_no_other(self):
        page = (ROOT / "src/rdkafka/README.md").read_text()
        table = re.search(r"<!-- missing functions:.*?-->(.*)<!-- end of missing functions -->", page, re.S)
        patterns = re.findall(r"`(rd_kafka_[\w*]+)`(?=[^|]*\|[^|]*\|\n)", table.group(1))
        unnamed = {name for name in absent() if not any(fnmatch.fnmatch(name, one) for one in patterns)}
        self.assertEqual(unnamed, set())
        self.assertEqual([one for one in patterns if not fnmatch.filter(absent(), one)], [])
        present = [name for name in declared() if name not in absent()]
        self.assertEqual([one for one in patterns if fnmatch.filter(present, one)], [])


if __name__ == "__main__":
    unittest.main()
