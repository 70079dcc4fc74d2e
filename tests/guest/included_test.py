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

    def test_release_overrides_the_level_of_the_project_and_min_size_rel_does_not(self) -> None:
        self.assertEqual(self.levels("-Os", build_type="Release"), {"-O1", "-O2", "-Os"})
        self.assertEqual(self.levels("", build_type="MinSizeRel"), {"-Os"})


class BoostSubproject(IncludingProject):
    def boost(self, *libraries: str, version: str = "1.86.0") -> str:
        """Writes a project with the layout of Boost's own, and returns the line that adds it."""
        top = self.folder / "boost"
        for name in libraries:
            (top / "libs" / name / "include").mkdir(parents=True, exist_ok=True)
            (top / "libs" / name / "CMakeLists.txt").write_text(f"""add_library(boost_{name} INTERFACE)
                add_library(Boost::{name} ALIAS boost_{name})
                target_include_directories(boost_{name} INTERFACE include)
                """)
        (top / "CMakeLists.txt").write_text(f"""project(Boost VERSION {version} LANGUAGES CXX)
            add_library(boost_headers INTERFACE)
            add_library(Boost::headers ALIAS boost_headers)
            """ + "".join(f"add_subdirectory(libs/{name})\n" for name in libraries))
        return "add_subdirectory(boost)\n"

    def assert_library_includes(self, *libraries: str) -> None:
        for command in self.library_compilations():
            self.assertEqual(set(re.findall(r"/boost/libs/\S*?(\w+)/include", command)), set(libraries))

    def test_the_library_and_the_application_use_it(self) -> None:
        lines = self.boost("asio", "endian", "nowide") + INCLUDE
        output = self.configure(lines, "-DCMAKE_DISABLE_FIND_PACKAGE_Boost=ON", "-DKAFKA_INSTALL=ON")
        self.assertIn("Boost 1.86.0, from the including project", output)
        self.assert_library_includes("asio", "endian", "nowide")
        self.assertIn("/boost/libs/asio/include", next(command for command in self.commands() if command.endswith("program.cpp")))

    def test_it_is_used_if_it_overrides_find_package(self) -> None:
        self.boost("asio", "asio_core", "endian", "nowide")
        self.configure(f'include(FetchContent)\nFetchContent_Declare(Boost SOURCE_DIR "{self.folder}/boost" OVERRIDE_FIND_PACKAGE)\n{INCLUDE}')
        self.assert_library_includes("asio_core", "endian", "nowide")

    def test_endian_and_nowide_need_not_be_targets_but_must_exist(self) -> None:
        lines = self.boost("asio") + INCLUDE
        for name in ("endian", "nowide"):
            code, output = self.try_configure(lines)
            self.assertNotEqual(code, 0)
            self.assertIn(f"add {name} to BOOST_INCLUDE_LIBRARIES", output)
            (self.folder / "boost/libs" / name / "include").mkdir(parents=True)
        self.configure(lines)
        self.assert_library_includes("asio", "endian", "nowide")

    def test_an_old_version_is_rejected(self) -> None:
        code, output = self.try_configure(self.boost("asio", "endian", "nowide", version="1.73.0") + INCLUDE)
        self.assertNotEqual(code, 0)
        self.assertIn("the project builds Boost 1.73.0", output)

    def test_a_target_on_top_of_an_installed_boost_is_no_subproject(self) -> None:
        own = "find_package(Boost REQUIRED)\nadd_library(own INTERFACE)\nadd_library(Boost::asio ALIAS own)\n"
        self.assertNotRegex(self.configure(own + INCLUDE), "from the including project|add Boost before")

    def test_before_1_81_only_the_blocking_clients_are_built(self) -> None:
        for version, has_async in (("1.74.0", False), ("1.81.0", True)):
            output = self.configure(self.boost("asio", "endian", "nowide", version=version) + INCLUDE)
            self.assertEqual("the asynchronous clients need Boost 1.81" not in output, has_async)
            self.assertEqual(any("unity_async" in command for command in self.library_compilations()), has_async)

    def test_adding_it_too_late_causes_a_warning(self) -> None:
        self.assertNotIn("add Boost before asio-kafka", self.configure(INCLUDE))
        self.assertIn("add Boost before asio-kafka", self.configure(f"{INCLUDE}\n{self.boost('asio', 'endian', 'nowide')}"))


class UnusedCode(IncludingProject):
    def test_it_is_dropped_from_the_static_library_unless_the_target_keeps_it(self) -> None:
        self.configure(INCLUDE)
        self.assertIn("--gc-sections", self.commands()[-1])
        self.configure(f"{INCLUDE}\nset_target_properties(program PROPERTIES ASIO_KAFKA_KEEP_UNUSED ON)")
        self.assertNotIn("--gc-sections", self.commands()[-1])
        self.configure(INCLUDE, "-DBUILD_SHARED_LIBS=ON")
        self.assertNotIn("--gc-sections", self.commands()[-1])

    def test_pkg_config_passes_the_option_if_only_the_static_library_is_installed(self) -> None:
        self.configure(INCLUDE, "-DKAFKA_INSTALL=ON")
        self.assertRegex((self.folder / "build/asio-kafka/package/asio_kafka.pc").read_text(), r"\nLibs: .* -Wl,--gc-sections\n")


class OtherSystems(IncludingProject):
    """Their tools do not run here, so the including project sets the variables that describe them."""

    def test_with_xcode_each_library_has_a_source(self) -> None:
        lines = f"""set(XCODE ON)
            {INCLUDE}
            get_directory_property(targets DIRECTORY "{ROOT}/src" BUILDSYSTEM_TARGETS)
            foreach(target IN LISTS targets)
              get_target_property(sources ${{target}} SOURCES)
              if(NOT sources MATCHES "[.]cpp")
                message(SEND_ERROR "${{target}} has no source")
              endif()
            endforeach()"""
        self.configure(lines, "-DKAFKA_BOTH_LIBRARIES=ON")
        self.configure(lines, "-DBUILD_SHARED_LIBS=ON")

    def test_on_windows_boost_json_requests_no_library(self) -> None:
        self.configure(f"set(WIN32 ON)\n{INCLUDE}\ntarget_link_libraries(program PRIVATE kafka_boost_json)")
        self.assertIn("-DBOOST_ALL_NO_LIB", next(command for command in self.commands() if command.endswith("program.cpp")))

    def test_on_windows_boost_nowide_requests_no_library(self) -> None:
        self.configure(f"set(WIN32 ON)\n{INCLUDE}")
        self.assertEqual({"-DBOOST_NOWIDE_NO_LIB" in command for command in self.library_compilations()}, {True})

    def test_with_msvc_only_release_builds_drop_unused_code(self) -> None:
        for build_type, drops in (("Release", True), ("RelWithDebInfo", False)):
            self.configure(f"set(MSVC ON)\n{INCLUDE}", f"-DCMAKE_BUILD_TYPE={build_type}")
            self.assertEqual("/OPT:REF" in self.commands()[-1], drops)

    def test_on_macos_an_executable_with_exports_keeps_unused_code(self) -> None:
        for exports in (False, True):
            self.configure(f"set(APPLE ON)\n{INCLUDE}\nset_target_properties(program PROPERTIES ENABLE_EXPORTS {exports})")
            self.assertEqual("-dead_strip" in self.commands()[-1], not exports)

    def test_on_macos_only_libraries_in_usr_local_are_named_by_their_paths(self) -> None:
        self.configure(f"set(APPLE ON)\nset(CMAKE_SYSTEM_NAME Darwin)\nset(CMAKE_INSTALL_NAME_TOOL echo)\n{INCLUDE}",
                       "-DKAFKA_INSTALL=ON", "-DBUILD_SHARED_LIBS=ON", "-DCMAKE_INSTALL_LIBDIR=lib")
        script = (self.folder / "build/asio-kafka/cmake_install.cmake").read_text()
        for library in re.findall(r'"(/[^"]*/src/libasio_kafka[^"]*)"', script):
            Path(library).touch()

        def install(prefix: str) -> str:
            return subprocess.check_output(["cmake", "--install", "build", "--component", "asio_kafka_shared", "--prefix", prefix],
                                           cwd=self.folder, env={**os.environ, "DESTDIR": str(self.folder / "staged")}, text=True)

        self.assertEqual(len(re.findall(r"-id (/usr/local/lib/libasio_kafka\S+) \S+/staged\1\n", install("/usr/local"))), 3)
        self.assertNotIn("-id /", install("/opt/kafka"))

    def test_a_libcxx_without_stop_token_is_rejected(self) -> None:
        (self.folder / "version").write_text("#define _LIBCPP_VERSION 170000\n")
        code, output = self.try_configure(f'set(CMAKE_CXX_COMPILER_ID AppleClang)\nset(CMAKE_REQUIRED_INCLUDES "{self.folder}")\n{INCLUDE}')
        self.assertNotEqual(code, 0)
        self.assertIn("Xcode 16 or newer", output)


class Exceptions(IncludingProject):
    def test_a_project_without_them_gets_a_library_with_them_and_with_the_same_asio(self) -> None:
        for lines, flags in (("", "-Wall -fno-exceptions"), ("add_compile_options(-fno-exceptions)", "")):
            self.configure(f"{lines}\n{INCLUDE}", f"-DCMAKE_CXX_FLAGS={flags}")
            for command in self.library_compilations():
                self.assertRegex(command, "-DBOOST_ASIO_NO_EXCEPTIONS .*-fno-exceptions .*-fexceptions ")
        self.configure(INCLUDE, "-DCMAKE_CXX_FLAGS=-fno-exceptions -fexceptions")
        self.assertNotIn("BOOST_ASIO_NO_EXCEPTIONS", self.library_compilations()[0])


class OwnCodecs(IncludingProject):
    def assert_links_only(self, *names: str) -> None:
        link = self.commands()[-1]
        for name in names:
            self.assertIn(f" lib{name}.a", link)
        self.assertNotRegex(link, r"/lib(z|lz4|zstd)\.")

    def test_the_usual_names_need_no_installed_package(self) -> None:
        lines = "".join(f"add_library(own{number} STATIC program.cpp)\nadd_library({name} ALIAS own{number})\n"
                        for number, name in enumerate(("ZLIB::ZLIB", "LZ4::lz4", "zstd::libzstd")))
        self.configure(lines + INCLUDE, "-DKAFKA_INSTALL=ON", *(f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("ZLIB", "lz4", "zstd")))
        self.assert_links_only("own0", "own1", "own2")

    def test_the_names_of_their_own_cmake_files_replace_the_installed_packages(self) -> None:
        names = ("zlibstatic", "lz4_static", "libzstd_static")
        lines = "".join(f"add_library({name} STATIC program.cpp)\n" for name in names)
        self.configure(f"{lines}target_include_directories(zlibstatic PRIVATE zlib_headers)\n{INCLUDE}")
        self.assert_links_only(*names)
        self.assertIn("/zlib_headers", self.library_compilations()[0])
        self.assertIn("-fPIC", self.commands("zlibstatic")[0])

    def test_a_target_that_is_no_library_is_ignored(self) -> None:
        self.assertNotIn("the project's target", self.configure(f"add_custom_target(zlib)\nadd_executable(zstd program.cpp)\n{INCLUDE}"))

    def codecs(self, *targets: str) -> str:
        """Each argument has the name of a target and then its files. Returns the lines that define them."""
        lines = "enable_language(C)\n"
        for name, *files in map(str.split, targets):
            (self.folder / name).mkdir(exist_ok=True)
            for file in files:
                (self.folder / name / file).touch()
            sources = " ".join(f"{name}/{file}" for file in files if not file.endswith(".h"))
            lines += f"""add_library({name} {"STATIC" if sources else "INTERFACE"} {sources})
                target_include_directories({name} INTERFACE "$<BUILD_INTERFACE:{self.folder / name}>")
                """
        return lines

    def test_a_part_of_a_codec_does_not_replace_the_installed_package(self) -> None:
        parts = {"lz4 lz4.c lz4.h lz4frame.h": "lz4hc.c, lz4frame.c", "lz4_shared lz4.h": "lz4frame.h",
                 "zlibstatic inflate.c zlib.h": "deflate.c", "zlib miniz.c": "deflate.c, inflate.c",
                 "libzstd zstd_decompress.c zstd.h": "zstd_compress.c", "zstd zstddeclib.c zstd.h": "zstd_compress.c, zstd_decompress.c",
                 "snappy snappy.c snappy.h": "snappy.cc"}
        output = self.configure(self.codecs(*parts) + INCLUDE)
        for part, lacking in parts.items():
            self.assertIn(f"the target {part.split()[0]} lacks {lacking}, so it is not used", output)
        self.assertNotIn("the project's target", output)
        self.assertRegex(self.commands()[-1], r"/libz\..*/liblz4\..*/libzstd\.")

    def test_a_complete_codec_is_used_however_it_is_put_together(self) -> None:
        lines = self.codecs("lz4_static lz4.c", "blocks lz4.c lz4hc.c", "lz4 lz4frame.c", "zstd zstd.c zstd.h", "zlib inflate.c", "rest deflate.c")
        self.configure(f"""{lines}target_link_libraries(lz4 PRIVATE blocks)
            target_sources(zlib PRIVATE $<TARGET_OBJECTS:rest>)
            {INCLUDE}""")
        self.assert_links_only("lz4", "zstd", "zlib")

    def test_a_wrapper_of_a_codec_that_is_not_built_yet_is_used_despite_unrelated_headers(self) -> None:
        (self.folder / "settings.h").touch()
        self.configure(f"""include_directories(.)
            add_library(zstd INTERFACE)
            target_include_directories(zstd INTERFACE "{self.folder}/external/include")
            target_link_libraries(zstd INTERFACE external_zstd)
            {INCLUDE}""")
        self.assertIn(" -lexternal_zstd", self.commands()[-1])

    def test_the_usual_name_selects_a_target_that_looks_incomplete(self) -> None:
        self.configure(self.codecs("own lz4.c lz4.h") + f"add_library(LZ4::lz4 ALIAS own)\n{INCLUDE}")
        self.assertIn(" libown.a", self.commands()[-1])


class OwnOpenSsl(IncludingProject):
    def test_targets_that_the_project_builds_need_no_installed_package(self) -> None:
        lines = "".join(f"add_library(own_{name} STATIC program.cpp)\nadd_library(OpenSSL::{name} ALIAS own_{name})\n" for name in ("SSL", "Crypto"))
        self.configure(lines + INCLUDE, "-DKAFKA_INSTALL=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON")
        self.assertRegex(self.commands()[-1], r" libown_SSL\.a .*libown_Crypto\.a")
        self.assertIn("-fPIC", self.commands("own_Crypto")[0])

    def test_targets_that_the_project_imports_need_no_installed_package(self) -> None:
        lines = "".join(f"""add_library(OpenSSL::{name} INTERFACE IMPORTED)
            target_link_libraries(OpenSSL::{name} INTERFACE own_{name})
            """ for name in ("SSL", "Crypto"))
        self.configure(lines + INCLUDE, "-DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON")
        self.assertRegex(self.commands()[-1], " -lown_SSL .*-lown_Crypto")


class OwnYaml(IncludingProject):
    def test_kafka_cli_links_the_yaml_cpp_that_the_project_builds(self) -> None:
        output = self.configure(f"""add_library(yaml-cpp STATIC program.cpp)
            add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
            {INCLUDE}""", "-DKAFKA_BUILD_CLI=AUTO", "-DKAFKA_WITH_PROTOBUF=OFF")
        if "CLI11 not found" in output:
            self.skipTest("CLI11 is not installed")
        self.assertIn(" libyaml-cpp.a", self.commands("kafka-cli")[-1])

    def test_kafka_cli_links_the_shared_library_beside_an_archive_only_if_yaml_is_required(self) -> None:
        files = [subprocess.check_output([COMPILER, f"-print-file-name=libyaml-cpp.{kind}"], text=True) for kind in ("a", "so")]
        output = self.configure(INCLUDE, "-DKAFKA_BUILD_CLI=AUTO", "-DKAFKA_WITH_PROTOBUF=OFF")
        if "CLI11 not found" in output or not all(file.startswith("/") for file in files):
            self.skipTest("CLI11, or one of yaml-cpp's two libraries, is not installed")
        self.assertEqual(set(re.findall(r"libyaml-cpp\.(a|so)", self.commands("kafka-cli")[-1])), {"a"})
        self.configure(INCLUDE, "-DKAFKA_WITH_YAML=ON")
        self.assertEqual(set(re.findall(r"libyaml-cpp\.(a|so)", self.commands("kafka-cli")[-1])), {"so"})


class Librdkafka(IncludingProject):
    PROVIDE = f"set(KAFKA_PROVIDE_RDKAFKA ON)\n{INCLUDE}\n"

    def test_without_the_options_nothing_of_it_is_compiled(self) -> None:
        self.configure(INCLUDE, "-DKAFKA_INSTALL=ON")
        self.assertNotIn("rdkafka", " ".join(self.commands("all")))

    def test_building_the_shared_library_leaves_its_names_to_the_project(self) -> None:
        self.configure(f"""{INCLUDE}
            add_library(RdKafka::rdkafka INTERFACE IMPORTED)
            add_library(rdkafka++ INTERFACE)""", "-DKAFKA_BUILD_RDKAFKA=ON")
        self.assertEqual(set(re.findall(r"librdkafka[+]*\.(?:a|so\.1)", " ".join(self.commands("all")))), {"librdkafka.so.1"})

    def test_a_cxx17_target_stays_so_and_gets_the_kind_that_it_asks_for(self) -> None:
        lines = f"""set(CMAKE_CXX_STANDARD 17)
            set(CMAKE_CXX_EXTENSIONS OFF)
            {self.PROVIDE}
            find_package(RdKafka 2.16 CONFIG REQUIRED)
            add_library(user SHARED program.cpp)
            target_link_libraries(user PUBLIC rdkafka RdKafka::rdkafka++)
            install(TARGETS user EXPORT user)
            install(EXPORT user DESTINATION cmake)"""
        for static, wanted, other in ((False, "librdkafka.so.1", "librdkafka.a"), (True, "librdkafka.a", "librdkafka.so.1")):
            self.configure(lines, f"-DRDKAFKA_BUILD_STATIC={static}")
            compilation, link = (command for command in self.commands("user") if "user.dir" in command)
            self.assertIn("-std=c++17", compilation)
            first, second = map(Path, re.findall(r" -(?:I|isystem )(\S+)", compilation))
            self.assertEqual([path.name for path in first.iterdir()], ["librdkafka"])
            self.assertTrue((second / "rdkafkacpp.h").is_file())
            self.assertRegex(link, rf"librdkafka\+\+\.a .*{wanted}")
            self.assertNotIn(other, " ".join(self.commands("all")))

    def test_a_project_without_cxx_links_the_cxx_runtime_with_the_archive(self) -> None:
        subprocess.run(["cmake", "-G", "Ninja", "-S", ROOT / "tests/package/rdkafka_program", "-B", self.folder / "build", "-DLANGUAGE=C",
                        f"-DCMAKE_CXX_COMPILER={COMPILER}", "-DHOW=FetchContent", f"-DASIO_KAFKA={ROOT}", "-DRDKAFKA_BUILD_STATIC=ON"],
                       stdout=subprocess.DEVNULL, check=True)
        self.assertRegex(self.commands()[-1], r"librdkafka\.a .*-l(std)?c\+\+")

    def test_another_librdkafka_in_the_project_is_an_error(self) -> None:
        code, output = self.try_configure(f"add_library(RdKafka::rdkafka INTERFACE IMPORTED)\n{self.PROVIDE}")
        self.assertNotEqual(code, 0)
        self.assertIn("add asio-kafka before anything that looks for librdkafka", output)


class Visibility(IncludingProject):
    def test_only_hidden_plugins_and_targets_that_ask_hide_the_library(self) -> None:
        hidden = "CXX_VISIBILITY_PRESET hidden"
        cases = [("MODULE", hidden, True), ("MODULE", "COMPILE_OPTIONS -fvisibility=hidden", True),
                 ("MODULE", "CXX_VISIBILITY_PRESET default", False), ("MODULE", f"{hidden} ASIO_KAFKA_HIDDEN OFF", False),
                 ("SHARED", hidden, False), ("SHARED", f"{hidden} ASIO_KAFKA_HIDDEN ON", True)]
        self.configure(INCLUDE + "".join(f"""
            add_library(user{number} {kind} program.cpp)
            set_target_properties(user{number} PROPERTIES {properties})
            target_link_libraries(user{number} PRIVATE asio_kafka::client)""" for number, (kind, properties, _) in enumerate(cases)))
        for number, (kind, properties, hides) in enumerate(cases):
            for option in ("--exclude-libs=libasio_kafka.a", "-DKAFKA_NO_EXPORTS"):
                self.assertEqual(option in " ".join(self.commands(f"user{number}")), hides, (kind, properties, option))


class SharedLibs(IncludingProject):
    OPTION = 'option(BUILD_SHARED_LIBS "" ON)\n'
    OWN = "add_library(own program.cpp)\ntarget_link_libraries(own PRIVATE asio_kafka::client)\n"

    def test_an_earlier_option_makes_all_libraries_shared(self) -> None:
        self.configure(f"{self.OPTION}{INCLUDE}\n{self.OWN}")
        self.assertRegex(self.commands("own")[-1], r"-o libown\.so .*/libasio_kafka\.so")

    def test_a_later_option_applies_only_to_the_project_in_every_run(self) -> None:
        lines = f"set(CMAKE_POSITION_INDEPENDENT_CODE OFF)\n{INCLUDE}\n{self.OPTION}{self.OWN}"
        self.configure(lines)
        first = self.commands("own")
        self.assertRegex(first[-1], r"-o libown\.so .*/libasio_kafka\.a")
        for command in self.library_compilations():
            self.assertIn("-fPIC", command)
        for _ in range(2):
            self.configure(lines)
            self.assertEqual(self.commands("own"), first)

    def test_a_project_without_the_option_gets_none_and_can_set_it_in_a_later_run(self) -> None:
        self.configure(INCLUDE)
        self.assertNotIn("\nBUILD_SHARED_LIBS:", (self.folder / "build/CMakeCache.txt").read_text())
        self.configure(INCLUDE, "-DBUILD_SHARED_LIBS=ON")
        self.assertIn("/libasio_kafka.so", self.commands()[-1])


class OldVersions(IncludingProject):
    def test_a_tool_names_the_version_that_it_needs(self) -> None:
        lines = f"set(CMAKE_VERSION 3.22.1)\n{INCLUDE}"
        self.configure(lines, "-DKAFKA_BUILD_CLI=AUTO")
        code, output = self.try_configure(lines, "-DKAFKA_BUILD_CLI=ON")
        self.assertNotEqual(code, 0)
        self.assertIn("KAFKA_BUILD_CLI needs CMake 3.25 or newer (found 3.22.1)", output)

    def test_librdkafka_is_provided_and_found_with_cmake_3_22(self) -> None:
        self.configure(f"set(CMAKE_VERSION 3.22.1)\n{Librdkafka.PROVIDE}find_package(RdKafka 2.16 CONFIG REQUIRED)", "-DKAFKA_BUILD_RDKAFKA=ON")
        self.assertIn("librdkafka.so.1", " ".join(self.commands("all")))

    def test_an_old_openssl_is_rejected_unless_tls_is_off(self) -> None:
        (self.folder / "openssl").mkdir()
        (self.folder / "openssl/opensslv.h").write_text("# define OPENSSL_VERSION_NUMBER 0x101000cfL\n")
        code, output = self.try_configure(INCLUDE, f"-DOPENSSL_INCLUDE_DIR={self.folder}")
        self.assertNotEqual(code, 0)
        self.assertRegex(output, "TLS needs OpenSSL 1.1.1 or newer, but .* has an older version")
        self.configure(INCLUDE, "-DKAFKA_WITH_TLS=OFF")


class Releases(IncludingProject):
    """The lines that releases have documented. tests/package/program has those for an installed library."""

    def test_each_target_builds_only_its_own_parts(self) -> None:
        fetch = f'include(FetchContent)\nFetchContent_Declare(asio_kafka SOURCE_DIR "{ROOT}")\nFetchContent_MakeAvailable(asio_kafka)'
        parts = {"producer": set(), "minimal": {"consumer"}, "client": {"consumer", "more"},
                 "fake": {"consumer", "more", "fake", "registry"},  # its registry has the parser of schemas
                 "registry": {"consumer", "more", "registry"}}
        for lines in (INCLUDE, fetch):
            self.configure(lines + "".join(f"""
                add_executable(with_{name} program.cpp)
                target_link_libraries(with_{name} PRIVATE asio_kafka::{name})""" for name in parts))
            for name, expected in parts.items():
                commands = " ".join(self.commands(f"with_{name}"))
                self.assertEqual(set(re.findall(r"asio_kafka_(consumer|more|fake|registry)\w*\.dir", commands)), expected)


if __name__ == "__main__":
    unittest.main()
