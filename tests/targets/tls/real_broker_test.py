# SPDX-License-Identifier: Apache-2.0
"""real_broker_test.py KAFKA_CLI StaticHost|Fips: another TLS library or the FIPS provider against a real Kafka.

CMakeLists.txt sets the environment.
"""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BROKER = Path(__file__).resolve().parents[3] / "scripts/broker"
CLI = sys.argv.pop(1)
HOST = os.environ["KAFKA_TLS_HOST"]
TIMEOUT = 180


class OnBroker(unittest.TestCase):
    variables = {}

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.broker = cls.folder / "broker"
        cls.addClassCleanup(subprocess.run, [BROKER, "stop", "--dir", cls.broker], check=False)
        started = subprocess.run([BROKER, "start", "--secure", "--dir", cls.broker], stdout=subprocess.PIPE, text=True, check=True)
        cls.plaintext = next(line.split()[1] for line in started.stdout.splitlines() if line.startswith("bootstrap:"))

    def setUp(self):
        self.topic = self._testMethodName
        subprocess.run([CLI, "topics", "create", self.topic, "-b", self.plaintext, "--timeout", "120"], capture_output=True, check=True)

    def send(self, program, settings, *lines):
        """Runs the host or kafka-cli with one of the broker's files for clients, and these further lines."""
        file = self.folder / "client.properties"
        file.write_text("\n".join([(self.broker / "clients" / settings).read_text(), *lines]))
        command = [HOST, file, self.topic] if program == HOST else [CLI, "produce", self.topic, "-F", file, "--log", "warning"]
        return subprocess.run(command, input="a record\n", capture_output=True, text=True, timeout=TIMEOUT, check=False,
                              env=os.environ | self.variables)

    def succeeds(self, *arguments):
        done = self.send(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("ssl.providers", done.stderr)
        return done.stdout

    def fails(self, expected, *arguments):
        done = self.send(*arguments)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, expected)

    def assert_records(self, count):
        read = subprocess.run([CLI, "consume", self.topic, "-e", "-b", self.plaintext], capture_output=True, text=True, check=True)
        self.assertEqual(read.stdout, "a record\n" * count)


class StaticHost(OnBroker):
    def test_the_host_sends_with_mutual_tls_and_with_scram(self):
        libraries = subprocess.run(["ldd", HOST], capture_output=True, text=True, check=True).stdout
        self.assertNotRegex(libraries, "libssl|libcrypto")
        files = ("mtls.conf", "mtls.properties", "sasl_ssl-scram-sha-256.conf", "odd/sasl_ssl-scram-sha-512.properties")
        for settings in files:
            for version in ("TLSv1.2", "TLSv1.3"):
                self.assertIn(os.environ["KAFKA_TLS_TARGET"], self.succeeds(HOST, settings, f"ssl.enabled.protocols={version}").lower())
        self.assert_records(2 * len(files))

    def test_the_host_rejects_a_wrong_name_an_expired_certificate_and_an_unknown_ca(self):
        for name, expected in (("other_host", "the certificate is for other.example"), ("expired", "expired on 2021-01-01 00:00 UTC"),
                               ("not_yet_valid", "not valid before 2090-01-01"), ("foreign", "CN=foreign_ca.* is not trusted"),
                               ("self_signed", "self-signed and not trusted")):
            with self.subTest(name):
                self.fails(expected, HOST, f"wrong/{name}.conf")
        self.assert_records(0)
        self.succeeds(HOST, "wrong/other_host.conf", "ssl.endpoint.identification.algorithm=none")


class Fips(OnBroker):
    """openssl.cnf describes the provider without activating it. The host has activated the default provider; kafka-cli has not."""

    SCRAM = "sasl_ssl-scram-sha-512.conf"
    PROVIDERS = "ssl.providers=fips,base"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        module, installed = Path(os.environ["KAFKA_FIPS_MODULE"]), cls.folder / "fipsmodule.cnf"
        subprocess.run(["openssl", "fipsinstall", "-module", module, "-out", installed], capture_output=True, check=True)
        (cls.folder / "openssl.cnf").write_text("openssl_conf = start\n[start]\nproviders = list\n[list]\nfips = fips_sect\n" +
                                                installed.read_text().replace("activate = 1\n", ""))
        cls.variables = {"OPENSSL_CONF": str(cls.folder / "openssl.cnf"), "OPENSSL_MODULES": str(module.parent)}

    def test_a_client_sends_over_tls_with_scram_or_a_certificate(self):
        for program in (HOST, CLI):
            for version in ("TLSv1.2", "TLSv1.3"):
                self.succeeds(program, self.SCRAM, self.PROVIDERS, f"ssl.enabled.protocols={version}")
            self.succeeds(program, "mtls.conf", "ssl.providers=fips")
        self.assert_records(6)

    def test_the_default_provider_is_active_only_if_it_is_listed(self):
        """This key's encryption derives its key with MD5."""
        key = self.folder / "md5.key"
        subprocess.run(["openssl", "pkey", "-in", self.broker / "certificates/server.key", "-traditional", "-aes128", "-passout", "pass:secret",
                        "-out", key], check=True)
        lines = (f"ssl.certificate.location={self.broker}/certificates/server.crt", f"ssl.key.location={key}", "ssl.key.password=secret")
        self.fails("private key", CLI, "ssl.conf", *lines, "ssl.providers=base,fips")
        self.succeeds(CLI, "ssl.conf", *lines, "ssl.providers=fips,default")

    def test_other_providers_do_not_add_the_default_one_if_openssl_cnf_activates_only_fips(self):
        only = self.folder / "only_fips.cnf"
        only.write_text("openssl_conf = start\n[start]\nproviders = list\n[list]\nfips = fips_sect\nbase = base\n[base]\nactivate = 1\n" +
                        (self.folder / "fipsmodule.cnf").read_text())
        self.variables = self.variables | {"OPENSSL_CONF": str(only)}
        self.succeeds(CLI, self.SCRAM, "ssl.providers=base")
        for name in ("base", "legacy", "absent"):
            with self.subTest(name):
                self.fails("cipher", CLI, self.SCRAM, "ssl.cipher.suites=TLS_CHACHA20_POLY1305_SHA256", f"ssl.providers={name}")
        self.assert_records(1)

    def test_a_cipher_that_fips_forbids_is_refused(self):
        for program in (HOST, CLI):
            for suite in ("TLS_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"):
                with self.subTest(program=program, suite=suite):
                    self.succeeds(program, self.SCRAM, f"ssl.cipher.suites={suite}")
                    self.fails("cipher", program, self.SCRAM, f"ssl.cipher.suites={suite}", self.PROVIDERS)
        self.assert_records(4)


if __name__ == "__main__":
    unittest.main(verbosity=2)
