#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""private_names_test.py COMPILER NATIVE_ARCHIVE RDKAFKA_ARCHIVE...: the names in librdkafka's archives, and the script that sets them."""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "src/rdkafka/package/private_names.sh"
COMPILER, NATIVE, *ARCHIVES = sys.argv[1:]

LIBRARY = """
namespace kafka { struct error { virtual ~error() {} virtual int owner() const { return 1; } }; }
extern "C" void throw_own() { throw kafka::error(); }
extern "C" int call(void (*callback)()) try { callback(); return 0; } catch (const kafka::error& own) { return own.owner(); }
"""
HOST = """
namespace kafka { struct error { virtual ~error() {} virtual int owner() const { return 2; } }; }
extern "C" void throw_own();
extern "C" int call(void (*)());
int main() {
  if (call(throw_own) != 1) return 1;
  try { return call([] { throw kafka::error(); }); } catch (const kafka::error& own) { return own.owner() != 2; }
}
"""


def words(*command: str) -> list[str]:
    return subprocess.check_output(command, text=True).split()


class Archives(unittest.TestCase):
    def test_each_defined_name_has_our_prefix_or_belongs_to_the_language(self) -> None:
        allowed = re.compile(r"rd_kafka_|rd_ak|7RdKafka|_Z[A-Z]*(S[tas]|\d+__)|_ZT[IS]P?F|^(DW\.ref\.)?__|:$")
        names = words("nm", "--extern-only", "--defined-only", "--format=just-symbols", *ARCHIVES)
        self.assertIn("rd_kafka_new", names)
        self.assertEqual([name for name in names if "5kafka" in name or not allowed.search(name)][:10], [])

    def test_merging_them_with_the_native_archive_overwrites_no_member(self) -> None:
        members = [member for archive in (NATIVE, *ARCHIVES) for member in words("ar", "t", archive)]
        self.assertCountEqual(members, set(members))


class Script(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with blank ")))
        self.archive = self.folder / "libsmall.a"
        self.archive.write_text("as it was built")

    def compile(self, source: str, *options: str) -> None:
        subprocess.run([COMPILER, "-x", "c++", "-", "-x", "none", *options], input=source, text=True, cwd=self.folder, check=True)

    def rewrite(self, *options: str) -> str:
        """Returns the warnings. Programs in the test's folder replace those of the system."""
        self.compile(LIBRARY, "-c", "-o", "library.o", *options)
        (self.folder / "list").write_text(f"{self.folder}/library.o\n")
        return subprocess.check_output(["sh", SCRIPT, self.archive, self.folder / "list", "ar", "ranlib"], stderr=subprocess.STDOUT,
                                       text=True, env=os.environ | {"PATH": f"{self.folder}:{os.environ['PATH']}"})

    def test_library_and_host_each_catch_only_their_own_class_of_the_same_name(self) -> None:
        self.assertEqual(self.rewrite("-g"), "")
        self.compile(HOST, self.archive.name, "-o", "host")
        self.assertEqual(subprocess.call([self.folder / "host"]), 0)

    def test_link_time_optimization_leaves_the_archive_with_a_warning(self) -> None:
        self.assertRegex(self.rewrite("-flto"), "libsmall.a keeps its names .* link-time optimization")
        self.assertEqual(self.archive.read_text(), "as it was built")

    def test_a_sed_that_handles_only_text_leaves_the_archive_with_a_warning(self) -> None:
        for behaviour in ("false", "cat", "head -c 7"):
            (self.folder / "sed").write_text(f"#!/bin/sh\n{behaviour}\n")
            (self.folder / "sed").chmod(0o755)
            self.assertIn("cannot edit binary files", self.rewrite())
            self.assertEqual(self.archive.read_text(), "as it was built")

    def test_an_archiver_with_other_options_leaves_the_archive_with_a_warning(self) -> None:
        (self.folder / "ar").write_text("#!/bin/sh\nfalse\n")
        (self.folder / "ar").chmod(0o755)
        self.assertIn("cannot write", self.rewrite())
        self.assertEqual(self.archive.read_text(), "as it was built")

    def test_the_archive_has_no_times_even_if_the_tools_store_them_by_default(self) -> None:
        for name, arguments in (("ar", 'U"$@"'), ("ranlib", '-U "$@"')):
            (self.folder / name).write_text(f"#!/bin/sh\n{shutil.which(name)} {arguments}\n")
            (self.folder / name).chmod(0o755)
        self.assertEqual(self.rewrite(), "")
        self.assertEqual(set(re.findall(rb"/\d* +(\d+) +\d+ +\d+ +\d+ +\d+ *`\n", self.archive.read_bytes())), {b"0"})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
