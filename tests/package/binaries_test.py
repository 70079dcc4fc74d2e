# SPDX-License-Identifier: Apache-2.0
"""binaries_test.py COMPILER: what scripts/release does with binaries, on a small project that is built with and without KAFKA_HARDENED."""

import platform
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMPILER = sys.argv.pop(1)
sys.path.insert(0, str(ROOT / "scripts"))

import bill_of_materials as bill  # noqa: E402
import binaries  # noqa: E402

PROJECT = f"""cmake_minimum_required(VERSION 3.22)
project(small CXX)
include("{ROOT}/cmake/kafka_hardening.cmake")
add_executable(program program.cpp)
target_link_libraries(program PRIVATE z)
install(TARGETS program)
"""
PROGRAM = """#include <string.h>
#include <zlib.h>
#include <cstdio>
namespace kafka {
[[gnu::noinline]] static void greet(const char* name) {
  char copy[64];
  std::puts(strcpy(copy, name));
  std::puts(__FILE__);
}
}
int main(int count, char** words) { kafka::greet(count > 1 ? words[1] : zlibVersion()); }
"""
# Some compilers harden by default.
UNHARDENED = "-fno-stack-protector -U_FORTIFY_SOURCE -no-pie -Wl,--build-id=none,-z,lazy,-z,norelro,-z,execstack"


def output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


class Binaries(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        (cls.work / "CMakeLists.txt").write_text(PROJECT)
        (cls.work / "program.cpp").write_text(PROGRAM)
        cls.hardened, cls.plain = cls.build("hardened", "-DKAFKA_HARDENED=ON"), cls.build("plain", f"-DCMAKE_CXX_FLAGS={UNHARDENED} -w")

    @classmethod
    def build(cls, name, option):
        build = cls.work / f"{name}-build"
        output("cmake", "-S", cls.work, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={COMPILER}", "-DCMAKE_BUILD_TYPE=Release", option)
        output("cmake", "--build", build)
        output("cmake", "--install", build, "--strip", "--prefix", cls.work / name)
        return cls.work / name

    def test_a_hardened_build_has_no_defect(self):
        self.assertEqual(list(binaries.defects(self.hardened, self.work)), [])

    def test_each_defect_of_another_build_is_named(self):
        self.assertEqual(list(binaries.defects(self.plain, self.work)), [
            f"program contains the path {self.work}", *(f"program lacks {what}" for what in binaries.REQUIRED),
            "no binary was compiled with _FORTIFY_SOURCE"])

    def test_the_symbols_are_found_by_the_build_id_and_name_a_local_function(self):
        program, folder = self.hardened / "bin/program", self.work / "symbols"
        binaries.write_symbols([program], [self.work], folder)
        identifier = binaries.build_id(program)
        symbols = folder / f".build-id/{identifier[:2]}/{identifier[2:]}.debug"
        self.assertEqual(binaries.files_in(folder), [symbols])
        self.assertIn("kafka::greet", output("nm", "--demangle", symbols))
        self.assertNotIn(b"greet", program.read_bytes())
        self.assertEqual(binaries.files_that_name(folder, self.work), [])

    def test_a_binary_whose_build_is_stripped_is_an_error(self):
        with self.assertRaisesRegex(LookupError, "no symbols for program"):
            binaries.write_symbols([self.hardened / "bin/program"], [self.hardened], self.work / "none")

    @unittest.skipUnless(shutil.which("dpkg-query"), "needs Debian's packages")
    def test_the_list_has_the_time_and_the_loaded_libraries_with_their_cpes(self):
        (self.work / "CMakeCache.txt").write_text("Boost_INCLUDE_DIR:PATH=/usr/include\n")
        self.addCleanup((self.work / "CMakeCache.txt").unlink)
        package = bill.Package(Path("small_1_amd64.deb"), "00", binaries.needed_libraries(self.hardened) | {"libasio_kafka.so.0.1"})
        listed = bill.bill_of_materials("1", "2020-01-02T03:04:05Z", [(package, bill.debian_parts(package, self.work))])
        self.assertEqual(listed["metadata"]["timestamp"], "2020-01-02T03:04:05Z")
        parts = {each["name"]: each for each in listed["components"] if each["bom-ref"] in listed["dependencies"][1]["dependsOn"]}
        zlib = output(self.hardened / "bin/program").split()[0]
        self.assertTrue(parts["zlib"]["cpe"].startswith(f"cpe:2.3:a:zlib:zlib:{zlib[:3]}"), parts["zlib"])
        self.assertEqual(parts["glibc"]["cpe"], f"cpe:2.3:a:gnu:glibc:{platform.libc_ver()[1]}:*:*:*:*:*:*:*")
        self.assertEqual([parts[name]["properties"][0]["value"] for name in ("boost", "zlib")], ["static", "dynamic"])

    def test_the_portable_list_has_the_pinned_openssl_and_the_glibc_of_the_host(self):
        licence = self.work / "asio-kafka/share/doc/asio-kafka/licences/openssl.txt"
        licence.parent.mkdir(parents=True)
        licence.touch()
        parts = bill.portable_parts(bill.Package(Path("small.whl"), "00", {"libc.so.6", "libm.so.6"}), self.work, {"version": "3.5.1", "sha256": "ab"})
        self.assertEqual([(each["cpe"].removesuffix(":*" * 7), each.get("version")) for each in parts],
                         [("cpe:2.3:a:openssl:openssl:3.5.1", "3.5.1"), ("cpe:2.3:a:gnu:glibc:*", None)])

    def test_a_loaded_library_that_the_list_does_not_know_is_an_error(self):
        with self.assertRaisesRegex(LookupError, "small.whl loads libnew.so.1"):
            bill.loaded_parts(bill.Package(Path("small.whl"), "00", {"libnew.so.1"}))


if __name__ == "__main__":
    unittest.main()
