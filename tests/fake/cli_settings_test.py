# SPDX-License-Identifier: Apache-2.0
"""The files of properties that kafka-cli takes, and what it says of those that it cannot use.

Usage: cli_settings_test.py KAFKA_CLI [unittest's own arguments]
"""

import os
import sys
import tempfile
import unittest

import cli_test
from cli_test import CliTest, unused_port


PEM = "-----BEGIN PRIVATE KEY-----\nSESAME\n-----END PRIVATE KEY-----\n"


class Settings(CliTest):
    def setUp(self):
        home = tempfile.TemporaryDirectory()
        self.addCleanup(home.cleanup)
        self.folder = os.path.join(home.name, "kafka-cli")
        os.mkdir(self.folder)
        self.more = {"XDG_CONFIG_HOME": home.name}

    def environment(self, brokers=None):
        return dict(super().environment(brokers), **self.more)

    def save(self, text, name="mine"):
        """The path of a file, which is also the profile of that name."""
        path = os.path.join(self.folder, name + ".properties")
        with open(path, "wb") as file:
            file.write(text if isinstance(text, bytes) else text.encode())
        return path

    def test_a_file_may_be_a_pipe_and_so_may_what_its_values_refer_to(self):
        elsewhere = f"127.0.0.1:{unused_port()}"
        self.run_cli("topics", "list", "-F", "/dev/stdin", brokers=elsewhere,
                     stdin=f"bootstrap.servers={self.fake.brokers}\n".encode())
        referring = self.save("bootstrap.servers=${file:/dev/stdin}\n")
        self.run_cli("topics", "list", "-F", referring, brokers=elsewhere, stdin=self.fake.brokers.encode())

    def test_a_private_key_given_instead_of_a_path_is_hidden_and_its_property_is_named(self):
        self.more["KEY"] = PEM
        self.save("security.protocol=SSL\nssl.key.location=${env:KEY}\n")
        for command in (("topics", "list"), ("produce", "t", "-v", "x"), ("consume", "t", "-e"), ("doctor",)):
            with self.subTest(command):
                _, told = self.run_cli(*command, "-c", "mine", code=2)
                self.assertIn("line 2: ssl.key.location: ", told)
                self.assertIn("belongs in ssl.key.pem", told)
                self.assertNotIn("SESAME", told)
        out, _ = self.run_cli("profile", "check", "mine", code=1)
        self.assertIn(b"belongs in ssl.key.pem", out)
        self.save("ssl.keystore.location=" + PEM.replace("\n", "\\n") + "\n")
        self.assertEqual(self.out("profile", "show", "mine"), b"ssl.keystore.location=[hidden]\n")
        _, told = self.run_cli("topics", "list", "-X", "ssl.ca.location=" + PEM, code=2)
        self.assertIn("ssl.truststore.certificates", told)
        self.assertNotIn("SESAME", told)

    def test_errors_do_not_repeat_text_that_may_be_a_password(self):
        for text in ("sasl.password=\nhunter2-secret\n", "sasl.password=\nmy.hunter2\n",
                     "bootstrap.servers=kafka://alice:hunter2,secret@127.0.0.1:1\n",
                     "metadata.broker.list=alice:hunter2@127.0.0.1:1\n"):
            with self.subTest(text):
                self.save(text)
                _, told = self.run_cli("topics", "list", "-c", "mine", code=2)
                self.assertRegex(told, "line 2: .* backslash" if "password" in text else "contains a user name")
                told += self.run_cli("profile", "check", "mine", code=1)[0].decode()
                told += (self.out("profile", "show", "mine") + self.out("profile", "list")).decode()
                self.assertNotIn("hunter2", told)
                self.assertNotIn("secret", told)

    def test_the_command_line_overrides_another_form_of_the_same_setting_in_a_file(self):
        secured = cli_test.Fake("--protocol", "SASL_PLAINTEXT", "--user", "alice=sesame")
        self.addCleanup(secured.end)
        module = "org.apache.kafka.common.security.plain.PlainLoginModule"
        login = f'sasl.mechanism=PLAIN\nsasl.jaas.config={module} required username="bob" password="no";\n'
        alice = ("-X", "sasl.username=alice", "-X", "sasl.password=sesame")
        for protocol, more in (("SASL_PLAINTEXT", ()), ("PLAINTEXT", ("-X", "security.protocol=SASL_PLAINTEXT"))):
            with self.subTest(protocol):
                path = self.save(f"bootstrap.servers={secured.brokers}\nsecurity.protocol={protocol}\n{login}")
                self.run_cli("topics", "list", "-F", path, *alice, *more)

    def test_files_from_windows_and_for_java_are_read(self):
        text = f"bootstrap.servers={self.fake.brokers}\r\nclient.id=G\u00fcte\r\n"
        for encoding in ("utf-16", "latin-1", "utf-8-sig"):
            with self.subTest(encoding):
                self.run_cli("topics", "list", "-F", self.save(text.encode(encoding)), brokers=f"127.0.0.1:{unused_port()}")

    def test_a_missing_file_is_reported_with_the_property_name_used_in_the_configuration(self):
        for written in ("ssl.ca.location", "ssl.truststore.location"):
            path = self.save(f"security.protocol=SSL\n{written}=/no/such/file\n")
            _, told = self.run_cli("topics", "list", "-F", path, code=1)
            self.assertRegex(told, rf"{written}\b.*: /no/such/file")

    def test_an_invalid_setting_is_a_usage_error_but_a_missing_file_is_not(self):
        for host in ("localhost", "kafka.ssl.invalid"):
            self.run_cli("topics", "list", "-b", host + ":99999", code=2)
        self.more["SSL_CERT_FILE"] = "/no/such/file"
        self.run_cli("topics", "list", "-X", "security.protocol=SSL", code=1)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
