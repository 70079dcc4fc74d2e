#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""included_test.py COMPILER [TEST...]: the commands that CMake generates when another project includes this one. Nothing is built."""
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
INCLUDE = f'add_subdirectory("{ROOT}" asio-kafka)'
COMPILER = sys.argv.pop(1)


class IncludingProject(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def try_configure(self, lines: str, *options: str) -> tuple[int, str]:
        """Returns CMake's exit code, and its output in one line. The project has the executable `program`."""
        (self.folder / "program.cpp").write_text("int main() {}\n")
        (self.folder / "CMakeLists.txt").write_text(f"""cmake_minimum_required(VERSION 3.25)
            project(application CXX)
            add_executable(program program.cpp)
            target_link_libraries(program PRIVATE asio_kafka::client)
            {lines}
            """)
        environment = {name: value for name, value in os.environ.items() if name not in ("CXXFLAGS", "CMAKE_BUILD_TYPE")}
        done = subprocess.run(["cmake", "-G", "Ninja", "-B", "build", f"-DCMAKE_CXX_COMPILER={COMPILER}", *options], cwd=self.folder,
                              env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return done.returncode, " ".join(done.stdout.split())

    def configure(self, lines: str, *options: str) -> str:
        code, output = self.try_configure(lines, *options)
        self.assertEqual(code, 0, output)
        return output

    def commands(self, target: str = "program") -> list[str]:
        return subprocess.check_output(["ninja", "-C", "build", "-t", "commands", target], cwd=self.folder, text=True).splitlines()

    def library_compilations(self) -> list[str]:
        found = [command for command in self.commands() if " -c " in command and "program.cpp" not in command]
        self.assertTrue(found)
        return found


class Optimization(IncludingProject):
    def levels(self, flags: str, lines: str = "", build_type: str = "") -> set[str]:
        """The last -O option of each of the library's compilations."""
        self.configure(f"{lines}\n{INCLUDE}", f"-DCMAKE_CXX_FLAGS={flags}", f"-DCMAKE_BUILD_TYPE={build_type}")
        return {["none", *re.findall(r" (-O\w*)", command)][-1] for command in self.library_compilations()}

    def test_flags_without_a_level_leave_the_library_optimized(self) -> None:
        self.assertEqual(self.levels("-Wall -g -Wl,-O1"), {"-O1", "-O2", "-Os"})
        self.assertEqual(self.levels("", "add_compile_options(-Wall $<$<CONFIG:Debug>:-O0>)"), {"-O1", "-O2", "-Os"})

    def test_a_chosen_level_or_build_type_is_kept(self) -> None:
        self.assertEqual(self.levels("-Wall -O0"), {"-O0"})
        self.assertEqual(self.levels("", "add_compile_options(-Wall -Og)"), {"-Og"})
        self.assertEqual(self.levels("-Wall", build_type="Debug"), {"none"})


if __name__ == "__main__":
    unittest.main()
