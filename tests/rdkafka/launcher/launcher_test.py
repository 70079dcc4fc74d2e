#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""launcher_test.py BUILD COMPILER: asio-kafka-run, with small programs that load librdkafka as the bindings do."""

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BUILD = Path(sys.argv.pop(1)).resolve()
COMPILER = sys.argv.pop(1)
RUN = BUILD / "bin/asio-kafka-run"
VERSION = "2.17.0"
OURS = f"{VERSION} ours"
ITS_OWN = "copy copy"

# Like librdkafka, the copy calls its own public functions through the loader. A function of ours in their place shows.
COPY = """
const char* rd_kafka_version_str(void) { return "copy"; }
const char* rd_kafka_err2name(int code) { return rd_kafka_version_str(); }
void* rd_kafka_new(void) { return 0; }
void* (*const constructor)(void) = rd_kafka_new;
"""
# Prints who answers a direct call, and who answers that function's inner call.
REPORT = """
#include <stdio.h>
#include <string.h>
static void report(const char* (*version)(void), const char* (*name)(int)) {
  printf("%s %s", version(), strcmp(name(0), "NO_ERROR") == 0 ? "ours" : name(0));
}
"""
CALLER = REPORT + """
const char* rd_kafka_version_str(void);
const char* rd_kafka_err2name(int);
void call(void) { report(rd_kafka_version_str, rd_kafka_err2name); }
"""
MAIN = "int main(void) { call(); }"
# Opens a module and calls it, or opens a librdkafka and looks up its functions.
OPENER = REPORT + """
#include <dlfcn.h>
int main(int count, char** words) {
  void* library = dlopen(words[1], RTLD_LAZY | (count > 2 ? RTLD_DEEPBIND : 0));
  if (!library) return puts(dlerror()), 1;
  void (*call)(void) = dlsym(library, "call");
  if (call) call(); else report(dlsym(library, "rd_kafka_version_str"), dlsym(library, "rd_kafka_err2name"));
}
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def program(self, name, source, *options):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        command = [COMPILER, "-x", "c", "-", "-x", "none", "-o", path, "-Wl,--no-as-needed", *options, "-ldl"]
        subprocess.run(command, input=source, text=True, check=True)
        return path

    def library(self, name, source, *options):
        return self.program(name, source, "-shared", "-fPIC", *options)

    def copy(self, name, soname="librdkafka.so.1"):
        return self.library(name, COPY, f"-Wl,-soname,{soname}")

    def opener(self, *options):
        return self.program("opener", OPENER, *options)

    def start(self, *command, **options):
        return subprocess.run(command, capture_output=True, text=True, timeout=120, **options)

    def output(self, *command, **options):
        done = self.start(*command, **options)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stdout)
        return done.stdout.strip()

    def assert_replaced(self, *command):
        self.assertEqual(self.output(*command), ITS_OWN)
        self.assertEqual(self.output(RUN, *command), OURS)

    def installed(self, name):
        """A copy of the launcher and its libraries in another folder."""
        shutil.copytree(BUILD / "rdkafka", self.folder / name / "rdkafka", symlinks=True)
        for library in BUILD.glob("libasio_kafka*"):
            shutil.copy(library, self.folder / name)
        (self.folder / name / "bin").mkdir()
        return shutil.copy(RUN, self.folder / name / "bin")


class Replacing(Case):
    def test_a_needed_library_is_replaced_whatever_the_search_path_of_the_program(self):
        copy = self.copy("lib/librdkafka.so.1")
        for tags in ("--enable-new-dtags", "--disable-new-dtags"):
            with self.subTest(tags):
                self.assert_replaced(self.program("program", CALLER + MAIN, copy, f"-Wl,{tags},-rpath,{copy.parent}"))

    def test_a_renamed_copy_that_a_module_needs_is_replaced(self):
        opener = self.opener()
        for name in ("librdkafka-0a1b2c3d.so.1", "librdkafka-0a1b2c3d-4e5f6a7b.so.1", "librdkafka_vendored.so"):
            with self.subTest(name):
                copy = self.copy(f"libs/{name}", name)
                self.assert_replaced(opener, self.library("module.so", CALLER, copy, "-Wl,-rpath,$ORIGIN/libs"))

    def test_a_copy_that_is_opened_by_its_path_is_replaced(self):
        opener, copy = self.opener(), self.copy("copy")
        for name in ("librdkafka.so", "librdkafka.so.1", "centos8-librdkafka.so", "alpine-librdkafka.so", "libother.so"):
            with self.subTest(name):
                path = shutil.copy(copy, self.folder / name)
                self.assert_replaced(opener, path)
                self.assert_replaced(opener, path, "deep")

    def test_the_children_of_a_program_get_the_library_even_with_their_own_library_path(self):
        self.assert_replaced("env", f"LD_LIBRARY_PATH={self.folder}", self.opener(), self.copy("librdkafka.so").name)

    def test_a_static_copy_in_a_node_module_is_overridden(self):
        self.assert_replaced(self.opener(), self.library("binding.node", COPY + CALLER, "-Wl,-z,now"))

    def test_a_static_copy_in_another_module_is_not_overridden_unless_the_library_is_preloaded(self):
        command = self.opener(), self.library("module.so", COPY + CALLER)
        self.assertEqual(self.output(RUN, *command), ITS_OWN)
        self.assertEqual(self.output(RUN, "--preload", *command), OURS)

    def test_a_copy_that_is_opened_by_its_path_is_replaced_when_the_library_is_preloaded(self):
        self.assertEqual(self.output(RUN, "--preload", self.opener(), self.copy("librdkafka.so")), OURS)

    def test_the_launcher_works_through_a_link_and_in_directories_with_spaces_or_long_paths(self):
        command = self.opener(), self.copy("librdkafka.so")
        (self.folder / "link").symlink_to(RUN)
        for run in (self.folder / "link", self.installed("a b"), self.installed("long" * 60)):
            with self.subTest(run):
                self.assertEqual(self.output(run, *command), OURS)
                self.assertEqual(self.output(run, "--preload", *command), OURS)

    def test_the_installed_launcher_finds_its_library_and_headers(self):
        self.output("cmake", "--install", BUILD, "--prefix", self.folder / "prefix", "--component", "asio_kafka_rdkafka")
        run = self.folder / "prefix/bin/asio-kafka-run"
        headers = Path(self.output(run, "pkg-config", "--variable=includedir", "rdkafka")).resolve()
        self.assertEqual(headers, next(self.folder.glob("prefix/**/librdkafka/rdkafka.h")).parents[1])
        done = self.start(run, "--check", self.opener(), self.copy("librdkafka.so"))
        self.assertEqual((done.returncode, done.stdout), (0, OURS))
        self.assertRegex(done.stderr, rf"{re.escape(str(self.folder))}/prefix/\S+/asio-kafka/librdkafka.so.1 is loaded")

    def test_nested_launchers_do_not_use_up_the_namespaces_of_the_loader(self):
        self.assertEqual(self.output(*[RUN] * 20, self.opener(), self.copy("librdkafka.so")), OURS)

    def test_a_program_that_is_built_with_pkg_config_under_the_launcher_runs(self):
        flags = self.output(RUN, "pkg-config", "--cflags", "--libs", "rdkafka").split()
        source = "#include <librdkafka/rdkafka.h>\nint main(void) { fputs(rd_kafka_version_str(), stdout); }"
        self.assertEqual(self.output(RUN, self.program("program", source, *flags)), VERSION)


class NewerBindings(Case):
    # Like the binding for Python, it creates no client with an older library than its own.
    BINDING = """
    #include <stdio.h>
    int rd_kafka_version(void);
    const char* rd_kafka_version_str(void);
    void* rd_kafka_conf_new(void);
    int rd_kafka_conf_set(void*, const char*, const char*, char*, size_t);
    void* rd_kafka_new(int, void*, char*, size_t);
    void rd_kafka_destroy(void*);
    void call(void) {
      printf("%s %x: ", rd_kafka_version_str(), rd_kafka_version());
      if (rd_kafka_version() < DEMANDED) { puts("too old"); return; }
      char problem[200];
      void* conf = rd_kafka_conf_new();
      rd_kafka_conf_set(conf, "log_level", "0", problem, sizeof problem);
      void* client = rd_kafka_new(0, conf, problem, sizeof problem);
      puts(client ? "created" : problem);
      if (client) rd_kafka_destroy(client);
    }
    """
    NEW_FUNCTIONS = "void rd_kafka_first_novelty(void) {} void rd_kafka_second_novelty(void) {}"
    USE_OF_THEM = """
    void rd_kafka_first_novelty(void), rd_kafka_second_novelty(void);
    void later(void) { rd_kafka_first_novelty(), rd_kafka_second_novelty(); }
    """

    def binding(self, demanded):
        copy = self.copy("libs/librdkafka-0a1b2c3d.so.1", "librdkafka-0a1b2c3d.so.1")
        return RUN, self.opener(), self.library("module.so", self.BINDING, f"-DDEMANDED={demanded}", copy)

    def told(self, version, command):
        return self.output(*command, env={**os.environ, "ASIO_KAFKA_RDKAFKA_VERSION": version})

    def test_a_binding_that_demands_a_newer_version_runs_once_the_variable_names_it(self):
        command = self.binding("0x026301ff")
        self.assertRegex(self.output(*command), rf"^{VERSION} \w+: too old$")
        self.assertEqual(self.told("2.99.0", command), "2.99.0 26300ff: too old")
        self.assertEqual(self.told("2.99.1", command), "2.99.1 26301ff: created")
        self.assertEqual(self.told("127.255.255", command), "127.255.255 7fffffff: created")

    def test_an_older_or_empty_version_changes_nothing(self):
        command = self.binding(0)
        for version in ("2.3.0", ""):
            with self.subTest(version):
                self.assertRegex(self.told(version, command), rf"^{VERSION} \w+: created$")

    def test_no_client_is_created_if_the_variable_is_not_a_version(self):
        command = self.binding(0)
        for version in ("newest", "2.99", "2.99.0.1", "v2.99.0", "2..0", "2.256.0", "2.-1.0", "128.0.0"):
            with self.subTest(version):
                self.assertRegex(self.told(version, command), rf"^{VERSION} \w+: .*ASIO_KAFKA_RDKAFKA_VERSION must be a version")

    def test_all_missing_functions_are_named_before_the_first_call(self):
        copy = self.library("librdkafka.so.1", COPY + self.NEW_FUNCTIONS, "-Wl,-soname,librdkafka.so.1")
        module = self.library("module.so", CALLER + self.USE_OF_THEM, copy, "-Wl,-z,lazy")
        strict = self.library("strict.so", CALLER + self.USE_OF_THEM, copy, "-Wl,-z,now")
        program = self.program("program", CALLER + self.USE_OF_THEM + MAIN, copy, "-Wl,-z,lazy")
        opener = self.opener()
        for subject, command, status in ((module, [opener, module], 0), (strict, [opener, strict], 1), ("the program", [program], 0)):
            with self.subTest(subject):
                done = self.start(RUN, *command)
                self.assertEqual(done.returncode, status, done.stdout)
                named = re.findall(rf"asio-kafka-run: {re.escape(str(subject))} needs (\w+), which asio-kafka lacks", done.stderr)
                self.assertEqual(sorted(named), ["rd_kafka_first_novelty", "rd_kafka_second_novelty"])

    def test_a_function_that_a_binding_can_do_without_is_not_named(self):
        optional = "__attribute__((weak)) void rd_kafka_novelty(void); void later(void) { if (rd_kafka_novelty) rd_kafka_novelty(); }"
        module = self.library("module.so", CALLER + optional, self.copy("librdkafka.so.1"))
        self.assertEqual(self.output(RUN, self.opener(), module), OURS)


class NothingElse(Case):
    def test_a_process_without_librdkafka_loads_only_the_auditor_in_addition(self):
        def files(*launcher):
            return set(re.findall(r"/\S+", self.output(*launcher, "cat", "/proc/self/maps")))

        self.assertEqual(files(RUN) - files(), {str(BUILD / "rdkafka/asio-kafka-audit.so")})

    def test_the_cpp_wrapper_and_libraries_with_similar_names_stay_and_call_this_library(self):
        opener, copy = self.opener(), self.copy("librdkafka.so.1")
        for name in ("librdkafka++.so.1", "librdkafka++-0a1b2c3d.so.1", "librdkafka-wrapper.so", "libjni-librdkafka.so"):
            with self.subTest(name):
                source = CALLER.replace("{ report(", '{ printf("wrapped "); report(')
                wrapper = self.library(name, source, copy, f"-Wl,-soname,{name},-rpath,$ORIGIN")
                self.assertEqual(self.output(RUN, opener, wrapper), f"wrapped {OURS}")

    def test_a_program_keeps_its_own_openssl_and_cpp_runtime(self):
        opener = self.opener("-Wl,-rpath,$ORIGIN/lib")
        for name in ("libcrypto.so.3", "libstdc++.so.6"):
            with self.subTest(name):
                self.library(f"lib/{name}", '#include <stdio.h>\nvoid call(void) { puts("own"); }')
                self.assertEqual(self.output(RUN, opener, name), "own")

    def test_a_damaged_library_fails_as_it_does_without_the_launcher(self):
        opener, whole = self.opener(), self.copy("copy").read_bytes()
        damaged = self.folder / "librdkafka-damaged.so"
        for content in (b"", whole[:10], whole[:70], whole[:24] + b"\xff" * 4000):
            damaged.write_bytes(content)
            done = self.start(RUN, opener, damaged)
            self.assertEqual((done.returncode, done.stdout), (1, self.start(opener, damaged).stdout))

    def test_libraries_with_much_static_thread_local_storage_load(self):
        # jemalloc has 2.6 kB, the thread sanitizer hundreds.
        for size in (3000, 500_000):
            with self.subTest(size):
                source = f"__thread char bytes[{size}]; char* address(void) {{ return bytes; }}"
                allocator = self.library("liballocator.so", source, "-ftls-model=initial-exec")
                self.assert_replaced(self.opener(allocator), self.copy("librdkafka.so"))

    def test_a_program_that_uses_the_thread_local_storage_of_a_library_starts(self):
        library = self.library("libstorage.so", "__thread char bytes[3000];")
        program = self.program("program", "extern __thread char bytes[]; int main(void) { return bytes[7]; }", library)
        self.assertEqual(self.output(RUN, program), "")

    def test_variables_whose_names_are_not_identifiers_reach_the_program(self):
        variables = {**os.environ, "Kafka:Servers": "1", "a.b-c": "2"}
        for options in ([], ["--check"]):
            self.assertEqual(self.start(RUN, *options, "printenv", "Kafka:Servers", "a.b-c", env=variables).stdout, "1\n2\n")

    def test_a_script_whose_interpreter_needs_more_thread_local_storage_keeps_arguments_and_tunables(self):
        source = "__thread char bytes[9000]; char* address(void) { return bytes; }"
        allocator = self.library("liballocator.so", source, "-ftls-model=initial-exec")
        script = self.folder / "script"
        script.write_text('#!/bin/sh\necho "$0|$1|$2|${GLIBC_TUNABLES%%:*}"\n')
        script.chmod(0o755)
        said = self.output(RUN, "env", f"LD_PRELOAD={allocator}", "GLIBC_TUNABLES=glibc.malloc.arena_max=2", script, "a b", "")
        self.assertEqual(said, f"{script}|a b||glibc.malloc.arena_max=2")

    def test_programs_with_sanitizers_run(self):
        copy = self.copy("librdkafka.so")
        # The thread sanitizer cannot place its shadow memory with every random layout.
        fixed = ["setarch", "-R"] if self.start("setarch", "-R", "true").returncode == 0 else []
        for sanitizer in ("address", "thread"):
            with self.subTest(sanitizer):
                self.assert_replaced(*fixed, self.opener(f"-fsanitize={sanitizer}"), copy)

    def test_no_search_path_has_an_empty_or_relative_entry(self):
        clean = {"PATH": os.environ["PATH"], "LD_LIBRARY_PATH": "", "PKG_CONFIG_PATH": "", "LIBRARY_PATH": ""}
        paths = self.output("bin/asio-kafka-run", "printenv", "LD_LIBRARY_PATH", "PKG_CONFIG_PATH", "LIBRARY_PATH", "LD_AUDIT",
                            env=clean, cwd=BUILD)
        paths = paths.splitlines()
        for file in [*BUILD.glob("rdkafka/*[!+].so"), *BUILD.glob("src/*.so"), *BUILD.glob("bin/kafka-*")]:  # librdkafka++.so is a script
            paths += re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", self.output("readelf", "--dynamic", file))
        self.assertEqual([path for path in paths for entry in path.split(":") if not entry.startswith(("/", "$ORIGIN"))], [])

    def test_the_program_gets_its_arguments_input_and_variables_and_decides_the_exit_status(self):
        for options in ([], ["--check"]):
            script = 'read -r line; echo "$line|$1|$folder|$path|$library"; exit 7'
            variables = {**os.environ, "folder": "f", "path": "p", "library": "l"}
            done = self.start(RUN, *options, "--", "sh", "-c", script, "sh", "--help", input="in\n", env=variables)
            self.assertEqual((done.returncode, done.stdout), (7, "in|--help|f|p|l\n"))

    def test_wrong_usage_and_a_broken_installation_are_reported(self):
        self.assertEqual([self.start(RUN, *words).returncode for words in ([], ["--check"], ["--other", "true"])], [2, 2, 2])
        self.assertIn("':' or ';'", self.start(self.installed("a:b"), "true").stderr)
        run = self.installed("incomplete")
        (self.folder / "incomplete/rdkafka/asio-kafka-audit.so").unlink()
        done = self.start(run, "true")
        self.assertEqual(done.returncode, 1)
        self.assertIn("asio-kafka-audit.so is missing", done.stderr)


class Checking(Case):
    def assert_verdict(self, command, status, *texts):
        done = self.start(RUN, "--check", *command)
        self.assertEqual(done.returncode, status, done.stderr)
        for text in texts:
            self.assertIn(text, done.stderr)

    def test_check_passes_and_names_the_copy_that_a_child_process_asked_for(self):
        opener, copy = self.opener(), self.copy("librdkafka.so")
        self.assert_verdict(["sh", "-c", f"{opener} {copy}; true"], 0, f"{opener}: {copy} is replaced", "asio-kafka took over")

    def test_check_passes_for_a_renamed_copy_and_a_node_module(self):
        opener, copy = self.opener(), self.copy("librdkafka_vendored.so", "librdkafka_vendored.so")
        self.assert_verdict([opener, self.library("module.so", CALLER, copy, "-Wl,-rpath,$ORIGIN")], 0, "took over")
        self.assert_verdict([opener, self.library("binding.node", COPY + CALLER)], 0, "but calls asio-kafka", "took over")

    def test_check_fails_if_no_process_loads_the_library(self):
        self.assert_verdict(["true"], 1, "no process loaded it")
        self.assert_verdict(["--preload", "true"], 1, "replaced no copy")
        self.assert_verdict(["env", "-i", self.opener(), self.copy("librdkafka.so")], 1, "no process loaded it")

    def test_check_fails_for_a_stripped_static_copy_even_if_another_process_loads_the_library(self):
        static = self.program("static", COPY + CALLER + MAIN + 'const char name[] = "rdk:broker%d";', "-s")
        both = f"{static}; {self.opener()} librdkafka.so.1"
        self.assert_verdict(["sh", "-c", both], 1, f"{static}: the executable still uses its built-in librdkafka", "did not take over")

    def test_check_advises_preloading_only_for_a_module_where_it_works(self):
        opener, module = self.opener(), self.library("module.so", COPY + CALLER)
        self.assert_verdict([opener, module], 1, "try --preload")
        self.assert_verdict(["--preload", opener, module], 0, "took over")
        bound = self.library("bound.node", COPY + CALLER, "-Wl,-Bsymbolic")
        self.assert_verdict(["--preload", opener, bound], 1, "link it with the shared library")

    def test_check_reports_after_an_interrupt_and_leaves_no_file(self):
        script = f"{self.opener()} librdkafka.so.1; echo; exec cat"
        (self.folder / "tmp").mkdir()
        with subprocess.Popen([RUN, "--check", "sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True, start_new_session=True,
                              env={**os.environ, "TMPDIR": str(self.folder / "tmp")}) as process:
            process.stdout.readline()
            os.killpg(process.pid, signal.SIGTERM)
            self.assertIn("asio-kafka took over", process.stderr.read())
        self.assertEqual(process.returncode, 128 + signal.SIGTERM)
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])


if __name__ == "__main__":
    unittest.main()
