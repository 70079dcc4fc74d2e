#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""portable_test.py FOLDER: the archive and the wheel that scripts/wheel has made there, used as on another machine."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = Path(sys.argv.pop(1)).resolve()
COMPILER = FOLDER / "tools/bin/x86_64-conda-linux-gnu-gcc"
OLD_GLIBC = FOLDER / "tools/x86_64-conda-linux-gnu/sysroot/lib64"
GLIBC = {"libc.so.6", "libm.so.6", "libdl.so.2", "libpthread.so.0", "librt.so.1", "ld-linux-x86-64.so.2"}
TOOK_OVER = "asio-kafka as librdkafka"
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(("SSL_", "OPENSSL_", "KAFKA_"))}
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "scripts"))

import binaries  # noqa: E402


def start(*command, **variables):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900,
                          env={**CLEAN, **variables})


def output(*command, **variables):
    done = start(*command, **variables)
    assert done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout}"
    return done.stdout


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        cls.package = cls.work / "package"
        cls.package.mkdir()
        output("tar", "-xzf", *FOLDER.glob("packages/*.tar.gz"), "-C", cls.package, "--strip-components=1")
        cls.cli, cls.launcher = cls.package / "bin/kafka-cli", cls.package / "bin/asio-kafka-run"
        cls.bench = cls.package / "bin/kafka-bench"
        cls.library = cls.package / "lib/asio-kafka/librdkafka.so.1"

    @classmethod
    def start_cluster(cls, *options):
        cluster = cls.enterClassContext(subprocess.Popen([cls.cli, "fake", "--port", "0", *options], text=True,
                                                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        cls.addClassCleanup(cluster.terminate)
        return next(found[0] for line in cluster.stdout if (found := re.search(r"127\.0\.0\.1:\d+", line)))

    def build_sender(self, launcher, path, *options, source=ROOT / "bench/rdkafka_speed.c"):
        flags = output(launcher, "pkg-config", "--cflags", "--libs", "rdkafka").split()
        output(COMPILER, source, *options, *flags, f"-Wl,-rpath-link,{OLD_GLIBC}", "-o", path)


class Files(Case):
    def binaries(self):
        return self.cli, self.bench, self.library, self.library.with_name("asio-kafka-audit.so")

    def test_the_library_exports_the_functions_of_librdkafka_and_nothing_else(self):
        output(sys.executable, ROOT / "tests/rdkafka/interface_test.py", self.library)

    def test_the_files_need_only_glibc_2_17_and_have_no_search_path(self):
        for file in self.binaries():
            with self.subTest(file.name):
                dynamic = output("readelf", "--dynamic", file)
                needed = set(re.findall(r"\(NEEDED\).*\[(.*)\]", dynamic))
                self.assertIn("libc.so.6", needed)
                self.assertLessEqual(needed, GLIBC)
                self.assertNotRegex(dynamic, "RPATH|RUNPATH|TEXTREL|STATIC_TLS")
                versions = re.findall(r"Name: (\S+)", output("readelf", "--version-info", file))
                self.assertLessEqual(max(int(re.fullmatch(r"GLIBC_2\.(\d+)[.\d]*", each)[1]) for each in versions), 17)

    def test_a_thread_that_exits_in_a_callback_is_unwound(self):
        source = self.work / "exiting.c"
        source.write_text("""#include <librdkafka/rdkafka.h>
            #include <pthread.h>
            static void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) { pthread_exit("exited"); }
            static void* serve(void* client) { for (;;) rd_kafka_poll(client, 100); }
            int main(void) {
              rd_kafka_conf_t* conf = rd_kafka_conf_new();
              rd_kafka_conf_set(conf, "test.mock.num.brokers", "1", NULL, 0);
              rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
              rd_kafka_t* client = rd_kafka_new(RD_KAFKA_PRODUCER, conf, NULL, 0);
              rd_kafka_producev(client, RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_END);
              pthread_t thread;
              void* result;
              pthread_create(&thread, NULL, serve, client);
              pthread_join(thread, &result);
              puts(result);
            }""")
        self.build_sender(self.launcher, self.work / "exiting", "-pthread", source=source)
        self.assertIn("exited", output(self.launcher, self.work / "exiting"))

    def test_the_files_are_hardened_and_name_no_folder_of_the_build(self):
        for folder in (FOLDER, ROOT):
            self.assertEqual(list(binaries.defects(self.package, folder)), [])

    def test_the_files_name_the_pinned_openssl_as_scanners_expect(self):
        (pinned,) = re.findall(rb"(?m)^version=(.*)", (ROOT / "scripts/openssl").read_bytes())
        for file in (self.cli, self.bench, self.library):
            self.assertTrue(b"OpenSSL " + pinned + b" " in file.read_bytes(), file.name)

    def test_the_authorities_of_the_system_are_trusted_and_no_others(self):
        output(sys.executable, ROOT / "tests/package/system_trust_test.py", self.cli, "1")

    def test_the_archive_contains_the_manual_page_with_all_levels_of_commands(self):
        page = (self.package / "share/man/man1/kafka-cli.1").read_text(encoding="utf-8")
        self.assertIn(".SS kafka\\-cli groups reset\\-offsets\n", page)
        self.assertIn("\\-\\-to\\-earliest", page)

    def test_kafka_cli_writes_and_reads_protobuf_with_a_built_in_import(self):
        schema = self.work / "event.proto"
        schema.write_text('syntax = "proto3"; import "google/protobuf/timestamp.proto"; message E { google.protobuf.Timestamp at = 1; }')
        value, options = '{"at":"2026-01-01T00:00:00Z"}', ("-q", "-b", self.start_cluster(), "--schema-file", schema)
        output(self.cli, "produce", "events", *options, "-v", value)
        self.assertEqual(output(self.cli, "consume", "events", "-e", *options), value + "\n")

    def test_kafka_cli_applies_and_exports_yaml(self):
        file, options = self.work / "topic.yaml", ("-q", "-b", self.start_cluster())
        file.write_text("{apiVersion: kafka.jikkou.io/v1, kind: KafkaTopic, metadata: {name: applied}}")
        output(self.cli, "apply", file, "--yes", *options)
        self.assertIn('name: "applied"', output(self.cli, "export", *options))

    def test_kafka_bench_measures_both_roles(self):
        told = output(self.bench, "steady", "-b", self.start_cluster(), "-t", "t", "--warm-up", "0", "--seconds", "0.1")
        self.assertRegex(told, "(?s)until acknowledged.*until read")

    def test_each_part_has_its_licence(self):
        sizes = {file.stem: file.stat().st_size for file in self.package.glob("share/doc/asio-kafka/licences/*")}
        self.assertEqual(set(sizes), {"asio-kafka", "boost", "cli11", "libdeflate", "libstdc++", "lz4", "openssl", "protobuf",
                                      "snappy", "yaml-cpp", "zlib", "zstd"})
        self.assertGreater(min(sizes.values()), 500)

    def test_without_micromamba_the_script_says_how_to_get_it(self):
        (self.work / "bin").mkdir()
        for name in ("bash", "dirname", "uname"):
            (self.work / "bin" / name).symlink_to(shutil.which(name))
        done = start(ROOT / "scripts/portable", self.work / "build", PATH=str(self.work / "bin"))
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, "micromamba is not in PATH.*Install it")


class OldSystem(Case):
    """In a root folder with nothing but glibc 2.17, the package, and a program that sends ten messages."""

    MOCK = "send", "", "t", "10", "test.mock.num.brokers=1", "debug=generic"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.brokers = cls.start_cluster("--protocol", "SSL", "--client-files", cls.work / "client")
        cls.authority = cls.work / "client/ca.pem"

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in GLIBC:
            self.put(f"/lib64/{name}", OLD_GLIBC / name)
        shutil.copytree(self.package, f"{self.root}{self.package}", symlinks=True)
        self.build_sender(self.launcher, self.root / "sender")
        self.inside = [shutil.which("unshare"), "--map-root-user", f"--root={self.root}"]

    def put(self, path, source):
        target = self.root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)

    def sender_on_the_old_loader(self, *libraries):
        """For what needs /proc or a temporary folder, and so runs outside the root folder."""
        loader = f"-Wl,--dynamic-linker={self.root}/lib64/ld-linux-x86-64.so.2,--disable-new-dtags,-rpath,{self.root}/lib64"
        self.build_sender(self.launcher, self.root / "sender", loader, "-Wl,--no-as-needed", *libraries)
        return self.root / "sender"

    def sending(self, *settings):
        return [self.launcher, *self.inside, "/sender", "send", self.brokers, "t", "10", "security.protocol=ssl",
                "message.timeout.ms=60000", *settings]

    def assert_trusted(self, **variables):
        self.assertIn(" 10 messages", output(*self.sending(), **variables))
        output(*self.inside, self.cli, "topics", "list", "-b", self.brokers, "-X", "security.protocol=ssl", **variables)

    def test_the_demo_runs(self):
        output(*self.inside, self.cli, "demo")

    def test_the_library_compresses_with_each_codec(self):
        self.put("/ca.pem", self.authority)
        for codec in ("gzip", "snappy", "lz4", "zstd"):
            with self.subTest(codec):
                self.assertIn(" 10 messages", output(*self.sending("ssl.ca.location=/ca.pem", f"compression.type={codec}")))

    def test_the_launcher_replaces_a_copy_that_is_opened_by_its_path(self):
        (self.root / "opener.c").write_text("""#include <dlfcn.h>
            #include <stdio.h>
            int main(void) {
              const char* (*version)(void) = dlsym(dlopen("/ext/librdkafka.so", RTLD_LAZY), "rd_kafka_version_str");
              fputs(version(), stdout);
            }""")
        output(COMPILER, self.root / "opener.c", "-ldl", "-o", self.root / "opener")
        self.put("/ext/librdkafka.so", OLD_GLIBC / "librt.so.1")
        self.assertEqual(output(self.launcher, *self.inside, "/opener"), "2.17.0")

    def test_check_advises_binding_at_the_start_unless_that_is_done(self):
        command = self.launcher, "--check", self.sender_on_the_old_loader(), *self.MOCK
        self.assertRegex(output(*command), "set LD_BIND_NOW=1\n.*\n.*asio-kafka took over")
        self.assertNotIn("LD_BIND_NOW", output(*command, LD_BIND_NOW="1"))

    def test_a_program_with_much_static_thread_local_storage_runs_without_the_auditor(self):
        (self.root / "allocator.c").write_text("__thread char bytes[3000]; char* address(void) { return bytes; }")
        output(COMPILER, "-shared", "-fPIC", "-ftls-model=initial-exec", self.root / "allocator.c", "-o", self.root / "allocator.so")
        said = output(self.launcher, self.sender_on_the_old_loader(self.root / "allocator.so"), *self.MOCK)
        for text in ("needs more thread-local storage than glibc 2.17", TOOK_OVER, " 10 messages"):
            self.assertIn(text, said)

    def test_the_certificates_of_the_usual_distributions_are_trusted(self):
        self.assertIn("no trusted CA certificates", start(*self.sending()).stdout)
        for path in ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                     "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"):
            with self.subTest(path):
                shutil.rmtree(self.root / "etc", ignore_errors=True)
                self.put(path, self.authority)
                self.assert_trusted()

    def test_the_certificates_that_variables_name_are_trusted(self):
        name = output("openssl", "x509", "-hash", "-noout", "-in", self.authority).strip() + ".0"
        self.put(f"/own/{name}", self.authority)
        self.assert_trusted(SSL_CERT_FILE=f"/own/{name}")
        self.assert_trusted(SSL_CERT_DIR="/own")

    def test_the_configuration_of_openssl_is_read_only_if_a_variable_names_it(self):
        self.put("/etc/ssl/cert.pem", self.authority)
        (self.root / "etc/ssl/openssl.cnf").write_text("config_diagnostics = 1\nopenssl_conf = start\n[start]\nproviders = list\n"
                                                       "[list]\nfips = fips\n[fips]\nactivate = 1\n")
        self.assert_trusted()
        self.assertEqual(start(*self.sending(), OPENSSL_CONF="/etc/ssl/openssl.cnf").returncode, 2)

    def test_a_store_with_an_old_cipher_is_read_without_a_module_of_openssl(self):
        output("openssl", "pkcs12", "-export", "-legacy", "-nokeys", "-in", self.authority, "-passout", "pass:secret",
               "-out", self.root / "old.p12")
        output(*self.inside, self.cli, "topics", "list", "-b", self.brokers, "-X", "security.protocol=ssl",
               "-X", "ssl.truststore.location=/old.p12", "-X", "ssl.truststore.password=secret")


class Wheel:
    """What holds in every kind of environment."""

    INSTALL = "import asio_kafka; asio_kafka.install()\n"
    PRODUCER = "import confluent_kafka; confluent_kafka.Producer(debug='generic')\n"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.environment = cls.work / "environment"
        cls.create_environment()
        cls.python, cls.launcher, cls.cli = (cls.environment / "bin" / name for name in ("python", "asio-kafka-run", "kafka-cli"))
        output(cls.python, "-m", "pip", "install", "--only-binary", ":all:", "confluent-kafka==2.16.2", *FOLDER.glob("packages/*.whl"))

    def test_a_program_administers_sends_and_reads_after_install_and_below_the_launcher(self):
        program = ROOT / "tests/rdkafka/outside/wheel_program.py"
        options = "--config", "group.initial.rebalance.delay.ms=0"
        output(self.python, "-c", f"{self.INSTALL}exec(open({str(program)!r}).read())", self.start_cluster(*options))
        self.assertIn("asio-kafka took over", output(self.launcher, "--check", self.python, program, self.start_cluster(*options)))

    def test_only_install_or_the_launcher_replaces_librdkafka(self):
        answer = "import asio_kafka; print('installed:', asio_kafka.is_installed())"
        for launcher, before, after in (([], "", ""), ([], self.INSTALL, self.INSTALL), ([self.launcher], "", self.INSTALL),
                                        ([self.launcher], self.INSTALL, ""), ([self.package / "bin/asio-kafka-run"], self.INSTALL, "")):
            with self.subTest(launcher=launcher, before=before):
                said = output(*launcher, self.python, "-c", before + self.PRODUCER + after + answer)
                self.assertEqual(TOOK_OVER in said, bool(launcher or before))
                self.assertIn(f"installed: {bool(launcher or before)}", said)

    def test_install_after_the_import_of_confluent_kafka_says_that_it_is_too_late(self):
        done = start(self.python, "-c", self.PRODUCER + self.INSTALL)
        self.assertRegex(done.stdout, r"RuntimeError: asio_kafka.install\(\) was called too late.*before the first import of confluent_kafka")

    def test_install_rejects_a_confluent_kafka_that_needs_an_unknown_function(self):
        package = self.work / "newer/confluent_kafka"
        package.mkdir(parents=True)
        (package / "__init__.py").write_text("")
        (package / "cimpl.c").write_text("void rd_kafka_new(), rd_kafka_novelty(); void call() { rd_kafka_new(); rd_kafka_novelty(); }")
        output(COMPILER, "-shared", "-fPIC", package / "cimpl.c", "-o", package / "cimpl.so")
        self.assertIn("asio-kafka lacks: rd_kafka_novelty.", start(self.python, "-c", self.INSTALL, PYTHONPATH=str(package.parent)).stdout)

    def test_python_keeps_its_openssl_when_it_imports_ssl_last(self):
        which = "import ssl; print('ssl:', ssl.OPENSSL_VERSION, {w for w in open('/proc/self/maps').read().split() if '/libssl.so' in w})"
        expected = output(self.python, "-c", which)
        self.assertIn(self.openssl_folder(), expected)
        self.assertIn(expected, output(self.python, "-c", self.INSTALL + self.PRODUCER + which))
        self.assertIn(expected, output(self.launcher, self.python, "-c", self.PRODUCER + which))

    def test_the_launcher_passes_on_the_signals_and_the_locale_that_it_was_given(self):
        command = "sh", "-c", "grep SigIgn /proc/self/status; echo ${LC_CTYPE-unset}"
        self.assertEqual(output("env", "-i", self.launcher, *command), output("env", "-i", *command))

    def test_a_c_program_is_built_with_the_headers_and_the_library_in_the_wheel(self):
        self.build_sender(self.launcher, self.work / "sender")
        self.assertIn(" 10 messages", output(self.launcher, self.work / "sender", "send", "", "t", "10", "test.mock.num.brokers=1"))


class WheelInVenv(Wheel, Case):
    @classmethod
    def create_environment(cls):
        output(sys.executable, "-m", "venv", cls.environment)

    def openssl_folder(self):
        return "ssl: OpenSSL"  # wherever this Python has it


class WheelInConda(Wheel, Case):
    @classmethod
    def create_environment(cls):
        output("micromamba", "create", "--quiet", "--yes", "--override-channels", "--channel", "conda-forge", "--prefix",
               cls.environment, "python=3.12", "pip")

    def openssl_folder(self):
        return f"{self.environment}/lib/libssl.so"


if __name__ == "__main__":
    unittest.main()
