# SPDX-License-Identifier: Apache-2.0
"""system_trust_test.py KAFKA_CLI OWN_OPENSSL: whom kafka-cli trusts by default, in a root folder with the certificates of a test.

OWN_OPENSSL is 1 for a build with KAFKA_STATIC or KAFKA_SELF_CONTAINED, and otherwise 0. Ends with 4 where no such root folder can be entered."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CLI = sys.argv.pop(1)
OWN_OPENSSL = sys.argv.pop(1) == "1"
BUNDLE, HASHED = "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/certs"
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(("SSL_", "OPENSSL_", "KAFKA_"))}


def output(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


class SystemTrust(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cluster = cls.enterClassContext(subprocess.Popen([CLI, "fake", "--port", "0", "--protocol", "SSL", "--client-files", work / "client"],
                                                         stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
        cls.addClassCleanup(cluster.terminate)
        cls.brokers = re.findall(r"127\.0\.0\.1:\d+", cluster.stdout.readline())[0]
        cls.issuer, cls.other, cls.root = work / "client/ca.pem", work / "other.pem", work / "root"
        output("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=other",
               "-keyout", work / "other.key", "-out", cls.other)
        cls.put("/kafka-cli", CLI)
        libraries = re.findall(r"/\S+", output("ldd", CLI))
        cls.library_path = ":".join(os.path.dirname(each) for each in libraries)
        for library in libraries:
            cls.put(library, library)
        # Without any certificates, the error lists the paths, beginning with those that are compiled into OpenSSL.
        cls.openssl_folder = Path(re.findall(r"searched (\S+)/cert\.pem", cls.list_topics().stderr)[0])

    def setUp(self):
        for folder in ("/etc", "/own", self.openssl_folder):
            shutil.rmtree(self.inside(folder), ignore_errors=True)
        self.inside(HASHED).mkdir(parents=True)
        self.own_folder = self.inside(self.openssl_folder / "certs")
        if not self.own_folder.exists():  # as on Debian
            self.own_folder.parent.mkdir(parents=True)
            self.own_folder.symlink_to(HASHED)

    @classmethod
    def inside(cls, path):
        return Path(f"{cls.root}{path}")

    @classmethod
    def put(cls, path, source):
        cls.inside(path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, cls.inside(path))

    def put_hashed(self, folder, certificate):
        self.put(f"{folder}/{output('openssl', 'x509', '-hash', '-noout', '-in', certificate).strip()}.0", certificate)

    @classmethod
    def list_topics(cls, *options, **variables):
        return subprocess.run(["unshare", "--map-root-user", f"--root={cls.root}", "/kafka-cli", "topics", "list", "-b", cls.brokers,
                               "-X", "security.protocol=ssl", *options], capture_output=True, text=True, timeout=120,
                              env={**CLEAN, "LD_LIBRARY_PATH": cls.library_path, **variables})

    def connects(self, *options, **variables):
        done = self.list_topics(*options, **variables)
        if done.returncode:
            self.assertIn("not trusted", done.stderr)
        return done.returncode == 0

    def test_beside_a_hashed_file_only_a_build_with_its_own_openssl_looks_for_the_bundle(self):
        self.put_hashed(HASHED, self.other)
        self.inside(self.openssl_folder / "openssl.cnf").write_text("")
        for bundle in (BUNDLE, "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"):
            with self.subTest(bundle):
                self.put(bundle, self.issuer)
                self.assertEqual(self.connects(), OWN_OPENSSL)
            self.inside(bundle).unlink()

    def test_beside_a_hashed_file_an_openssl_that_was_copied_from_another_system_looks_for_the_bundle(self):
        self.put_hashed(HASHED, self.other)
        self.put(BUNDLE, self.issuer)
        self.assertTrue(self.connects())

    def test_a_hashed_file_is_trusted_with_and_without_a_bundle(self):
        self.put_hashed(HASHED, self.issuer)
        self.assertTrue(self.connects())
        self.put(BUNDLE, self.other)
        self.assertTrue(self.connects())

    def test_an_openssl_with_its_own_bundle_gets_no_other(self):
        self.put(BUNDLE, self.issuer)
        self.put_hashed(HASHED, self.other)
        self.put(self.openssl_folder / "cert.pem", self.other)
        self.assertFalse(self.connects())
        self.inside(self.openssl_folder / "cert.pem").write_text("")
        self.assertFalse(self.connects())

    def test_an_openssl_with_its_own_folder_gets_no_bundle(self):
        if not self.own_folder.is_symlink():
            self.skipTest("the folder of this OpenSSL is that of the system")
        self.own_folder.unlink()
        self.put_hashed(self.openssl_folder / "certs", self.other)
        self.put(BUNDLE, self.issuer)
        self.assertFalse(self.connects())

    def test_variables_and_settings_that_name_authorities_get_no_bundle(self):
        self.put(BUNDLE, self.issuer)
        self.put_hashed(HASHED, self.other)
        self.put("/own/other.pem", self.other)
        self.assertFalse(self.connects(SSL_CERT_DIR=HASHED))
        self.assertFalse(self.connects(SSL_CERT_FILE="/own/other.pem"))
        self.assertFalse(self.connects("-X", "ssl.ca.location=/own/other.pem"))


if __name__ == "__main__":
    if not shutil.which("unshare") or subprocess.run(["unshare", "--map-root-user", "--root=/", "true"]).returncode:
        sys.exit(4)
    unittest.main()
