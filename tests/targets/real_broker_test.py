# SPDX-License-Identifier: Apache-2.0
"""real_broker_test.py EMULATOR KAFKA_CLI README_PROGRAM: runs programs that were built for another system against a real Kafka."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BROKER = Path(__file__).resolve().parents[2] / "scripts/broker"
EMULATOR, CLI, README_PROGRAM = (sys.argv.pop(1) for _ in range(3))
TIMEOUT = 180
PATIENT = ("--timeout", "120")  # a broker that has just started is slow on a busy machine
CODECS = ("none", "gzip", "snappy", "lz4", "zstd")


def run(program, *arguments, stdin=b""):
    return subprocess.run([EMULATOR, program, *arguments], input=stdin, capture_output=True, timeout=TIMEOUT, check=False)


class RealBroker(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "broker"
        cls.addClassCleanup(subprocess.run, [BROKER, "stop", "--dir", cls.folder], check=False)
        started = subprocess.run([BROKER, "start", "--secure", "--dir", cls.folder], stdout=subprocess.PIPE, text=True, check=True)
        cls.plaintext = next(line.split()[1] for line in started.stdout.splitlines() if line.startswith("bootstrap:"))
        cls.clients = cls.folder / "clients"

    def cli(self, settings, *arguments, stdin=b""):
        done = run(CLI, "-F", self.clients / settings, *arguments, stdin=stdin)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_the_program_of_the_readme_reads_its_record_back(self):
        done = run(README_PROGRAM, self.plaintext)
        self.assertEqual((done.returncode, done.stdout.splitlines()), (0, [b"0 three apples"]), done.stderr)

    def test_records_in_each_codec_sent_over_tls_with_scram_are_read_by_a_group_and_by_java(self):
        settings = "sasl_ssl-scram-sha-512.conf"
        self.cli(settings, "topics", "create", "secured", "--partitions", "1", *PATIENT)
        sent = b""
        for codec in CODECS:
            lines = "".join(f"{codec} {number} {'é' * number}\n" for number in range(200)).encode()
            self.cli(settings, "produce", "secured", "-X", f"compression.type={codec}", stdin=lines)
            sent += lines
        count = str(sent.count(b"\n"))
        # Java's format for the same settings, with a key store in place of the PEM file.
        self.assertEqual(self.cli("sasl_ssl-scram-sha-256.properties", "consume", "secured", "-g", "readers", "--from", "oldest",
                                  "-n", count), sent)
        java = subprocess.run([BROKER, "tool", "console-consumer", "--bootstrap-server", self.plaintext, "--topic", "secured",
                               "--partition", "0", "--offset", "earliest", "--max-messages", count, "--dir", self.folder],
                              capture_output=True, timeout=TIMEOUT, check=True)
        self.assertEqual(java.stdout, sent)

    def test_a_wrong_scram_password_is_rejected(self):
        done = run(CLI, "-F", self.clients / "sasl_ssl-scram-sha-512.conf", "-X", "sasl.password=wrong", "topics", "list",
                   *PATIENT)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, rb"authentication as alice.*invalid credentials")


if __name__ == "__main__":
    unittest.main()
