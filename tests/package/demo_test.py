# SPDX-License-Identifier: Apache-2.0
"""scripts/demo on other systems, each imitated by a PATH that has only a few small programs, and no bash."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

DEMO = Path(__file__).resolve().parents[2] / "scripts/demo"
HEADING = "demo: install the following, then run scripts/demo again:"


class Demo(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("scripts", "path", "build/release/bin"):
            (self.root / folder).mkdir(parents=True)
        shutil.copy(DEMO, self.root / "scripts")
        (self.root / "path/dirname").symlink_to(shutil.which("dirname"))

    def program(self, name, body=""):
        file = self.root / (name if "/" in name else f"path/{name}")
        file.write_text(f"#!/bin/sh\n{body}\n")
        file.chmod(0o755)

    def package_manager(self, name, query, installed):
        self.program(name, f'case "$*" in {" | ".join(repr(f"{query} {each}") for each in installed)}) ;; *) exit 1 ;; esac')

    def demo(self, *arguments):
        return subprocess.run([self.root / "scripts/demo", *arguments], env={"PATH": str(self.root / "path")}, capture_output=True,
                              text=True, timeout=120, check=False)

    def assert_advice(self, *commands):
        done = self.demo()
        self.assertEqual((done.returncode, [line.strip() for line in done.stderr.splitlines()]), (1, [HEADING, *commands]))

    def test_a_new_mac_is_told_to_install_the_compiler_homebrew_and_all_packages(self):
        self.program("uname", "echo Darwin")
        self.program("xcode-select", "exit 2")
        self.assert_advice("xcode-select --install", "(install Homebrew: https://brew.sh)",
                           "brew install cmake ninja boost lz4 zstd snappy libdeflate openssl@3 cli11 yaml-cpp")

    def test_a_mac_on_which_cmake_fails_is_told_only_the_missing_packages(self):
        self.program("uname", "echo Darwin")
        self.program("xcode-select")
        self.program("ninja")
        self.program("cmake", "exit 1")
        self.package_manager("brew", "list --versions", ["lz4", "zstd", "snappy", "openssl@3"])
        self.assert_advice("brew install boost libdeflate cli11 yaml-cpp")

    def test_alpine_is_told_the_missing_apk_packages(self):
        self.program("uname", "echo Linux")
        self.package_manager("apk", "info -e", ["zlib-dev"])
        self.assert_advice("apk add g++ cmake samurai linux-headers boost-dev lz4-dev zstd-dev snappy-dev libdeflate-dev openssl-dev cli11 yaml-cpp-dev")

    def test_freebsd_is_told_the_missing_packages(self):
        self.program("uname", "echo FreeBSD")
        self.package_manager("pkg", "info -e", ["zstd"])
        self.assert_advice("pkg install cmake ninja boost-libs liblz4 snappy libdeflate cli11 yaml-cpp")

    def test_an_unknown_system_is_told_the_names_of_the_libraries(self):
        self.program("uname", "echo Linux")
        done = self.demo()
        self.assertEqual(done.returncode, 1)
        self.assertIn("Boost 1.81+", done.stderr)

    def test_a_mac_with_libraries_from_elsewhere_builds_and_runs_the_demo_without_nproc(self):
        self.program("uname", "echo Darwin")
        self.program("sysctl", "echo 7")
        self.program("ninja")
        self.program("cmake", 'echo "cmake $*"')
        self.program("build/release/bin/kafka-cli", 'echo "kafka-cli $*"')
        done = self.demo("--quiet")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(done.stdout.splitlines()[1:],
                         ["cmake --build build/release --parallel 7 --target kafka-cli", "kafka-cli demo --quiet"])

    def test_debian_installs_its_packages_with_the_setup_script(self):
        self.program("uname", "echo Linux")
        self.program("apt-get")
        self.program("scripts/setup", 'echo "setup $*"; exit 3')
        done = self.demo()
        self.assertEqual((done.returncode, done.stdout), (3, "setup --for demo\n"))


if __name__ == "__main__":
    unittest.main()
