# SPDX-License-Identifier: Apache-2.0
"""No script changes the machine when it is asked for --help.

Each runs in a copy of the scripts, with empty folders for all that it may write, and with a PATH of programs that only read."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = (".ci", "bench", "examples", "scripts", "tests")
READING = ("basename", "bash", "cat", "dirname", "grep", "nproc", "realpath", "sed", "wc")
# The compiler runs this one, with the command of a step as its arguments.
WRAPPER = "scripts/targets/mingw_with_llvm"


def is_script(path):
    return path.is_file() and os.access(path, os.X_OK) and path.read_bytes().startswith(b"#!")


class Help(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tree = self.work / "tree"
        for folder in FOLDERS:
            shutil.copytree(ROOT / folder, self.tree / folder, ignore=shutil.ignore_patterns("*.cpp", "*.hpp", "*.gz", "corpus", "__pycache__"))
        shutil.copy(ROOT / "CMakeLists.txt", self.tree)
        for folder in ("bin", "home", "temporary"):
            (self.work / folder).mkdir()
        for name in READING:
            (self.work / "bin" / name).symlink_to(shutil.which(name))
        (self.work / "bin/python3").symlink_to(sys.executable)
        self.environment = {"PATH": str(self.work / "bin"), "HOME": str(self.work / "home"), "TMPDIR": str(self.work / "temporary"),
                            "PYTHONDONTWRITEBYTECODE": "1", "PIP_NO_INDEX": "1"}

    def files(self):
        return {os.path.join(folder, name) for folder, folders, files in os.walk(self.work) for name in folders + files}

    def test_each_script_only_prints_when_it_is_asked_for_help(self):
        scripts = [str(path.relative_to(self.tree)) for path in sorted(self.tree.rglob("*")) if is_script(path)]
        self.assertIn("scripts/mutants", scripts)
        scripts.remove(WRAPPER)
        for script in scripts:
            with self.subTest(script):
                before = self.files()
                done = subprocess.run([self.tree / script, "--help"], cwd=self.tree, env=self.environment, stdin=subprocess.DEVNULL,
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
                self.assertEqual(self.files() - before, set())
                # The tests in Python get their arguments from CTest, and need not explain them.
                if not (script.startswith("tests/") and script.endswith(".py")):
                    self.assertNotRegex(done.stdout, "not found|unbound variable|No such file|Traceback")
                    self.assertIn(done.returncode, (0, 2), done.stdout)
                    self.assertGreater(len(done.stdout.split()), 2)


if __name__ == "__main__":
    unittest.main()
