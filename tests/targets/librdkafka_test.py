# SPDX-License-Identifier: Apache-2.0
"""librdkafka_test.py LIBRARY: checks what a loader would see of a librdkafka that was linked for macOS or FreeBSD."""

import re
import subprocess
import sys
import unittest
from pathlib import Path

LIBRARY = Path(sys.argv.pop(1))
MACH_O = LIBRARY.suffix == ".dylib"


def inspect(*command):
    return subprocess.run([*command, LIBRARY], capture_output=True, text=True, check=True).stdout


class Librdkafka(unittest.TestCase):
    def test_the_library_has_the_name_that_programs_load(self):
        if MACH_O:
            self.assertEqual(LIBRARY.name, "librdkafka.1.dylib")
            self.assertIn("@rpath/librdkafka.1.dylib\n", inspect("llvm-objdump-19", "--macho", "--dylib-id"))
        else:
            self.assertEqual(LIBRARY.name, "librdkafka.so.1")
            self.assertRegex(inspect("llvm-objdump-19", "--private-headers"), r"SONAME +librdkafka\.so\.1\n")

    def test_the_library_exports_only_the_functions_of_librdkafka(self):
        listed = inspect("llvm-nm-19", "--defined-only", "--just-symbol-name", "--extern-only" if MACH_O else "--dynamic")
        names = {re.sub("^_", "", name) if MACH_O else name for name in listed.split()}
        self.assertLessEqual({"rd_kafka_new", "rd_kafka_produceva", "rd_kafka_mock_cluster_new"}, names)
        self.assertEqual({name for name in names if not name.startswith("rd_kafka_")}, set())


if __name__ == "__main__":
    unittest.main()
