# SPDX-License-Identifier: Apache-2.0
"""kafka-cli fake with TLS and logins, from the outside.

Usage: cli_security_test.py KAFKA_CLI [unittest's own arguments]
"""

import http.server
import os
import signal
import socket
import ssl
import stat
import subprocess
import sys
import tempfile
import threading
import unittest

CLI = "kafka-cli"
PATIENCE = 60
PASSWORD = 'se"sa\\me;'


class FakeSecurity(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = os.path.join(folder.name, "made")

    def start(self, *arguments):
        """Gives the process and its address; what it prints to standard error comes when it ends."""
        process = subprocess.Popen([CLI, "fake", "--port", "0", "--client-files", self.folder, *arguments],
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(process.stderr.close)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.kill)
        host, port = process.stdout.readline().strip().rsplit(":", 1)
        return process, (host, int(port))

    def path(self, name):
        return os.path.join(self.folder, name)

    def text(self, name):
        with open(self.path(name), encoding="latin-1") as file:
            return file.read()

    def test_fake_writes_working_client_files_and_never_prints_passwords(self):
        process, address = self.start("--protocol", "sasl_ssl", "--user", f"alice={PASSWORD}", "--client-auth",
                                      "--mechanism", "SCRAM-SHA-256")
        self.assertEqual(sorted(os.listdir(self.folder)), ["ca.pem", "client.pem", "client.properties"])
        for name in os.listdir(self.folder):
            self.assertEqual(stat.S_IMODE(os.stat(self.path(name)).st_mode), 0o600)
        text = self.text("client.properties")
        self.assertIn("security.protocol=SASL_SSL\n", text)
        self.assertIn("sasl.mechanism=SCRAM-SHA-256\n", text)
        self.assertIn('username="alice" password="se\\\\"sa\\\\\\\\me;";\n', text)
        self.assertIn(f"ssl.truststore.location={self.path('ca.pem')}\n", text)
        self.assertIn(f"ssl.keystore.location={self.path('client.pem')}\n", text)

        trusting = ssl.create_default_context(cafile=self.path("ca.pem"))
        trusting.load_cert_chain(self.path("client.pem"))
        trusting.maximum_version = ssl.TLSVersion.TLSv1_2
        session = None
        for _ in range(2):  # who comes again shows what he was given, as Java's clients do
            with socket.create_connection(address, PATIENCE) as plain:
                with trusting.wrap_socket(plain, server_hostname=address[0], session=session) as secured:
                    session = secured.session
                    self.assertEqual(secured.version(), "TLSv1.2")

        done = subprocess.run([CLI, "topics", "list", "-F", self.path("client.properties")], capture_output=True, text=True,
                              timeout=PATIENCE, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

        process.send_signal(signal.SIGINT)
        out, complaints = process.communicate(timeout=PATIENCE)
        self.assertIn(self.path("client.properties"), complaints)
        self.assertNotIn("sa\\me", out + complaints)

    def test_a_container_logs_in_to_amazon_msk_with_the_keys_of_its_service(self):
        self.start("--protocol", "SASL_SSL", "--user", "alice=sesame")

        class Keys(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                known = self.headers["Authorization"] == "pod-pass"
                body = b'{"AccessKeyId": "ASIAPOD", "SecretAccessKey": "hunter2+hunter2", "Token": "t"}' if known else b"{}"
                self.send_response(200 if known else 403)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Keys)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        # The file that Amazon shows, with this cluster's address and certificate.
        lines = self.text("client.properties").splitlines()[:4] + [
            "sasl.mechanism=AWS_MSK_IAM", "sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;",
            "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler"]
        with open(self.path("iam.properties"), "w", encoding="ascii") as file:
            file.write("\n".join(lines))

        def list_topics(**variables):
            return subprocess.run([CLI, "topics", "list", "--log", "debug", "-F", self.path("iam.properties")],
                                  env={"HOME": self.folder, "AWS_REGION": "eu-west-1", "AWS_EC2_METADATA_DISABLED": "true",
                                       **variables}, capture_output=True, text=True, timeout=PATIENCE, check=False)

        address = f"http://127.0.0.1:{server.server_address[1]}/keys"
        good = list_topics(AWS_CONTAINER_CREDENTIALS_FULL_URI=address, AWS_CONTAINER_AUTHORIZATION_TOKEN="pod-pass")
        self.assertEqual(good.returncode, 0, good.stderr)
        self.assertNotIn("hunter2", good.stderr)
        refused = list_topics(AWS_CONTAINER_CREDENTIALS_FULL_URI=address, AWS_CONTAINER_AUTHORIZATION_TOKEN="another-pass")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("returned HTTP 403", refused.stderr)
        self.assertNotIn("another-pass", refused.stderr)
        without = list_topics()
        self.assertEqual(without.returncode, 1)
        self.assertIn("set AWS_ACCESS_KEY_ID", without.stderr)

    def test_inconsistent_security_options_are_a_usage_error_that_contains_no_password(self):
        for arguments, words in (
                (("--protocol", "SSL"), "--client-files"),
                (("--protocol", "SASL_PLAINTEXT"), "--user"),
                (("--user", "alice=sesame"), "--protocol"),
                (("--protocol", "SASL_PLAINTEXT", "--user", "sesame"), "name=password"),
                (("--client-auth",), "--protocol"),
                (("--protocol", "TLS"), "SASL_SSL")):
            with self.subTest(arguments=arguments):
                done = subprocess.run([CLI, "fake", "--port", "0", *arguments], capture_output=True, text=True,
                                      timeout=PATIENCE, check=False)
                self.assertEqual(done.returncode, 2)
                self.assertIn(words, done.stderr)
                self.assertNotIn("sesame", done.stdout + done.stderr)


if __name__ == "__main__":
    CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
