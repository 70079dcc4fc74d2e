# SPDX-License-Identifier: Apache-2.0
"""The step `test` of .ci/run sees only what scripts/test installs. It runs in a checkout whose scripts only note what they see."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Plain scripts/test installs the jars, and fails if the file `needs` names something else. Every other call installs everything.
SCRIPT = """#!/bin/sh
cache=${XDG_CACHE_HOME:-$HOME/.cache}/asio-kafka
mkdir -p "$cache"
echo "${0##*/}$*:" $(ls "$cache") >>calls
if [ "${0##*/}$*" != test ]; then exec touch "$cache/jars" "$cache/serializers"; fi
touch "$cache/jars"
ccache --show-config >ccache.txt
realpath "$(ccache --get-config cache_dir)" >compiled
test -e "$cache/$(cat needs)"
"""


class Steps(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for folder in (".ci", "scripts", "home/.cache/asio-kafka", "temporary"):
            (self.root / folder).mkdir(parents=True)
        shutil.copy(ROOT / ".ci/run", self.root / ".ci")
        for name in ("test", "lint", "setup"):
            (self.root / "scripts" / name).write_text(SCRIPT)
            (self.root / "scripts" / name).chmod(0o755)
        self.cache = self.root / "home/.cache"
        (self.cache / "asio-kafka/serializers").touch()  # from an earlier run

    def run_steps(self, *steps, needs="jars", **variables):
        (self.root / "needs").write_text(needs)
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.root / "home"), "TMPDIR": str(self.root / "temporary"), **variables}
        return subprocess.run([self.root / ".ci/run", *steps], env=environment, capture_output=True, text=True, timeout=60)

    def text_of(self, name):
        return (self.root / name).read_text().strip()

    def test_a_default_test_that_needs_what_only_other_steps_install_fails(self):
        for steps in ([], ["test"], ["slow", "test"]):
            for variables in ({}, {"XDG_CACHE_HOME": str(self.cache)}):
                with self.subTest(steps=steps, variables=variables):
                    done = self.run_steps(*steps, needs="serializers", **variables)
                    self.assertEqual(done.returncode, 1)
                    self.assertIn("scripts/test: FAILED", done.stdout)
                    self.assertEqual(done.stdout.count("FAILED"), 1)

    def test_the_default_tests_run_before_the_setup_and_the_other_steps_have_the_usual_cache(self):
        self.assertEqual(self.run_steps().returncode, 0)
        calls = self.text_of("calls").splitlines()
        self.assertEqual(calls[:2], ["test:", "setup: serializers"])
        self.assertEqual(sorted(calls[2:]),
                         [f"{call}: jars serializers" for call in ("lint--changed", "test--asan", "test--races", "test--slow")])
        self.assertEqual(list((self.root / "temporary").iterdir()), [])

    @unittest.skipUnless(shutil.which("ccache"), "needs ccache")
    def test_the_compiler_cache_and_its_configuration_stay_shared(self):
        (self.root / "home/.config/ccache").mkdir(parents=True)
        (self.root / "home/.config/ccache/ccache.conf").write_text("max_files = 12345\n")
        for folder, variables in ((self.cache, {}), (self.root / "other", {"XDG_CACHE_HOME": str(self.root / "other")})):
            with self.subTest(variables):
                self.assertEqual(self.run_steps("test", **variables).returncode, 0)
                self.assertEqual(self.text_of("compiled"), str(folder / "ccache"))
                self.assertTrue((folder / "ccache").is_dir())
                self.assertIn("max_files = 12345", self.text_of("ccache.txt"))


if __name__ == "__main__":
    unittest.main()
