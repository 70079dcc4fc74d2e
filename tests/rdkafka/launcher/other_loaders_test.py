#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The environment that asio-kafka-run prepares where the loader is not glibc's. No library is loaded."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATE = Path(__file__).resolve().parents[3] / "src/rdkafka/launcher/asio-kafka-run.in"
# Replaces the launcher's exec, because macOS removes DYLD_ variables when it starts one of its own programs.
SHOW = 'exec() { for name in "$@"; do printf "%s\\n" "${!name-unset}"; done; }; . "$0"'


class OtherLoaders(unittest.TestCase):
    def install(self, library, uses_dyld):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name).resolve()
        (self.folder / library).touch()
        text = TEMPLATE.read_text()
        for name, value in {"library_from_program": ".", "has_auditor": "false", "uses_dyld": uses_dyld}.items():
            text = text.replace(f"@{name}@", value)
        (self.folder / "asio-kafka-run").write_text(text)

    def launch(self, *arguments):
        command = ["bash", "-c", SHOW, self.folder / "asio-kafka-run", *arguments]
        return subprocess.run(command, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, check=False)

    def assert_rejected(self, option, reason):
        run = self.launch(option, "PATH")
        self.assertEqual((run.returncode, run.stdout), (1, ""))
        self.assertIn(reason, run.stderr)

    def test_macos_gets_the_search_path_of_dyld(self):
        self.install("librdkafka.1.dylib", "true")
        run = self.launch("DYLD_LIBRARY_PATH", "PKG_CONFIG_PATH", "LD_LIBRARY_PATH", "LD_AUDIT")
        self.assertEqual(run.stdout.splitlines(), [str(self.folder), f"{self.folder}/pkgconfig", "unset", "unset"], run.stderr)

    def test_macos_rejects_preload_and_check(self):
        self.install("librdkafka.1.dylib", "true")
        self.assert_rejected("--preload", "--preload is not available on macOS")
        self.assert_rejected("--check", "--check needs glibc")

    def test_macos_reports_a_missing_library_by_its_name_there(self):
        self.install("librdkafka.so.1", "true")
        self.assert_rejected("--", "librdkafka.1.dylib is missing")

    def test_musl_and_freebsd_get_the_search_path_and_may_preload(self):
        self.install("librdkafka.so.1", "false")
        run = self.launch("--preload", "LD_LIBRARY_PATH", "LD_PRELOAD", "LD_AUDIT", "DYLD_LIBRARY_PATH")
        self.assertEqual(run.stdout.splitlines(), [str(self.folder), f"{self.folder}/librdkafka.so.1", "unset", "unset"], run.stderr)
        self.assert_rejected("--check", "--check needs glibc")


if __name__ == "__main__":
    unittest.main()
