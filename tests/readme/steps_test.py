#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""steps_test.py BUILD OBJECT: README's commands after scripts/demo use its build. OBJECT is README's program, compiled."""
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

README = (Path(__file__).resolve().parents[2] / "README.md").read_text()
BUILD, OBJECT = sys.argv[1:]


def commands(target: str) -> str:
    return subprocess.check_output(["ninja", "-C", BUILD, "-t", "commands", target], text=True)


class Steps(unittest.TestCase):
    def test_the_program_links_with_what_the_demo_has_built(self) -> None:
        [line] = re.findall(r"(?m)^g\+\+ .*", README)
        [archive] = re.findall(r"build/release/(\S+)", line)
        self.assertLessEqual(set(commands(archive).splitlines()), set(commands("kafka-cli").splitlines()))
        with tempfile.TemporaryDirectory() as folder:
            command = [word.replace("build/release", BUILD).replace("program.cpp", OBJECT) for word in line.split()]
            subprocess.run(command, cwd=folder, check=True)

    def test_the_target_for_installing_builds_all_that_is_installed_and_no_test_or_example(self) -> None:
        [target] = re.findall(r"cmake --build build/release --target (\w+)", README)
        rules = "".join(path.read_text() for path in [Path(BUILD, "cmake_install.cmake"), *Path(BUILD).glob("src/**/cmake_install.cmake")])
        outputs = subprocess.check_output(["ninja", "-C", BUILD, "-t", "targets", "all"], text=True)
        installed = set(re.findall(rf'"{re.escape(BUILD)}/([^"]+)"', rules)) & set(re.findall(r"(?m)^(\S+): (?:CXX|CUSTOM)", outputs))
        self.assertIn("bin/kafka-cli", installed)
        built = commands(target)
        self.assertEqual([file for file in installed if file not in built], [])
        self.assertEqual(re.findall(r"-o (?:tests|examples)/\S+", built), [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
