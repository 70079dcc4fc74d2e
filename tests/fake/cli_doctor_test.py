# SPDX-License-Identifier: Apache-2.0
"""`kafka-cli doctor`, on the fake cluster.

Usage: cli_doctor_test.py KAFKA_CLI [unittest's own arguments]
"""

import contextlib
import json
import os
import signal
import socket
import sys
import threading
import time
import unittest
from pathlib import Path

import cli_test
from cli_test import PATIENCE, CliTest, unused_port

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from token_endpoint import TokenEndpoint


def with_tokens_from(url):
    properties = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER",
                  "sasl.oauthbearer.token.endpoint.url": url, "sasl.oauthbearer.client.credentials.client.id": "me",
                  "sasl.oauthbearer.client.credentials.client.secret": "hidden"}
    return [word for name, value in properties.items() for word in ("-X", f"{name}={value}")]


class Doctor(CliTest):
    def findings(self, *arguments, **more):
        return [json.loads(line) for line in self.out("doctor", "--json", *arguments, **more).splitlines()]

    def of_step(self, step, *arguments, **more):
        return [each for each in self.findings(*arguments, **more) if each["step"] == step]

    def test_doctor_checks_every_advertised_address_of_a_healthy_cluster(self):
        topic, servers = self.topic(partitions=3), self.fake.brokers.split(",")
        found = self.findings("-b", servers[0], "--topic", topic, "--group", "billing")
        self.assertEqual({each["verdict"] for each in found}, {"ok"})
        self.assertEqual([each["subject"] for each in found if each["step"] == "metadata"], servers)
        self.assertEqual([each["subject"] for each in found if each["step"] in ("topic", "group")], [topic, "billing"])
        self.assertIn(", ".join(servers), next(each["text"] for each in found if each["step"] == "metadata"))

    def test_doctor_reports_one_dead_bootstrap_server_of_several_but_succeeds(self):
        dead = f"127.0.0.1:{unused_port()}"
        lines = self.out("doctor", "-b", f"{dead},{self.fake.brokers}").decode().splitlines()
        self.assertTrue(lines[0].startswith(dead) and "FAILED: Connection refused" in lines[0], lines[0])
        self.assertIn("bootstrap.servers", lines[1])
        self.assertEqual(lines[1].index(lines[1].strip()), lines[0].index("FAILED"))
        out, told = self.run_cli("doctor", "-b", dead, code=1)
        self.assertEqual(out.decode().splitlines()[1:], [lines[1]])
        self.assertEqual(told.count("\n"), 1)

    def test_doctor_names_the_property_to_change_if_tls_meets_a_plaintext_port(self):
        found = self.of_step("tls", "-X", "security.protocol=SSL", code=1)
        self.assertEqual([each["verdict"] for each in found], ["failed"] * 3)
        self.assertIn("set security.protocol to PLAINTEXT", found[0]["mend"])

    def test_doctor_reports_a_port_that_closes_during_the_tls_handshake_as_plaintext(self):
        def serve(listener):
            for _ in range(10 * 8):  # each run tries eight connections
                with listener.accept()[0] as client:
                    client.recv(4)  # what is left unread breaks the connection
                    client.shutdown(socket.SHUT_WR)

        with socket.create_server(("127.0.0.1", 0)) as plain:
            server = threading.Thread(target=serve, args=(plain,), daemon=True)
            server.start()
            for _ in range(10):
                found = self.findings("-b", f"127.0.0.1:{plain.getsockname()[1]}", "-X", "security.protocol=SSL", code=1)
                self.assertEqual([each["step"] for each in found], ["tcp", "tls"])
                self.assertIn("a plaintext port", found[1]["text"])
            server.join(PATIENCE)
            self.assertFalse(server.is_alive())

    def test_doctor_advises_to_check_a_port_forward_that_closes_connections_before_it_advises_to_turn_tls_off(self):
        def serve(listener):
            with contextlib.suppress(OSError):
                while True:
                    with listener.accept()[0] as client:
                        client.recv(65536)

        forward = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        threading.Thread(target=serve, args=(forward,), daemon=True).start()
        address = f"127.0.0.1:{forward.getsockname()[1]}"
        for protocol in ("SSL", "PLAINTEXT"):
            with self.subTest(protocol):
                setting = ("-X", f"security.protocol={protocol}")
                mapped = self.findings("-b", "kafka.invalid:9093", "--address-map", f"kafka.invalid={address}", *setting, code=1)[-1]
                self.assertRegex(mapped["mend"], f"^check that {address} in broker.address.map .* a running broker")
                self.assertNotIn("PLAINTEXT", mapped["mend"])
                self.assertRegex(self.findings("-b", address, *setting, code=1)[-1]["mend"], "^if this is a port forward")

    def test_doctor_tries_rejected_credentials_only_once(self):
        properties = ("security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", "sasl.username=me", "sasl.password=hidden")
        out = self.out("doctor", "--json", *(word for each in properties for word in ("-X", each)), code=1)
        self.assertNotIn(b"hidden", out)
        found = [each for each in map(json.loads, out.splitlines()) if each["step"] == "login"]
        self.assertEqual([each["verdict"] for each in found], ["failed", "skipped", "skipped"])
        self.assertIn(self.fake.brokers.split(",")[0], found[1]["text"])

    def test_doctor_fails_for_a_missing_topic_and_does_not_create_it(self):
        found = self.of_step("topic", "--topic", "absent", code=1)
        self.assertEqual([each["verdict"] for each in found], ["failed"])
        self.assertNotIn("absent", self.out("topics", "list").decode().splitlines())

    def test_doctor_stops_waiting_for_a_silent_server_on_timeout_or_signal(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            server = f"127.0.0.1:{silent.getsockname()[1]}"
            found = self.findings("-b", server, "--timeout", "0.2", code=1)
            self.assertEqual((found[-1]["step"], found[-1]["verdict"]), ("api_versions", "failed"))
            process = self.start("doctor", "-b", server, "--timeout", "1000")
            silent.accept()[0].close()  # the first one's
            with silent.accept()[0]:
                process.send_signal(signal.SIGINT)
                self.assertEqual(process.wait(PATIENCE), 130)
                self.assertNotIn(cli_test.FORCED_EXIT, process.stderr.read())

    def test_the_shortest_timeout_expires_and_is_no_configuration_error(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            told = self.run_cli("topics", "list", "--timeout", "1ms", brokers=f"127.0.0.1:{silent.getsockname()[1]}", code=1)[1]
        self.assertIn("timed_out", told)

    def test_doctor_names_a_silent_token_endpoint_before_the_timeout(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            endpoint = f"127.0.0.1:{silent.getsockname()[1]}"
            settings = with_tokens_from(f"http://{endpoint}/token")
            found = self.findings("--timeout", "0.5", *settings, code=1)
            self.assertEqual([(each["step"], each["verdict"]) for each in found],
                             [("login", "failed"), ("tcp", "skipped"), ("tcp", "skipped")])
            self.assertIn(f"{endpoint} has not responded", found[0]["text"])
            self.assertIn("sasl.oauthbearer.token.endpoint.url", found[0]["mend"])
            found = self.of_step("login", "-X", "sasl.login.read.timeout.ms=300", *settings, code=1)
            self.assertIn(f"{endpoint}: the token endpoint did not respond within 300 ms", found[0]["text"])
            settings += ["-X", "sasl.login.connect.timeout.ms=60000", "-X", "sasl.login.read.timeout.ms=60000"]
            for command in (("topics", "list"), ("produce", "t", "-v", "x"), ("consume", "t", "-e")):
                begun = time.monotonic()
                told = self.run_cli(*command, "--timeout", "0.5", *settings, code=1)[1]
                self.assertLess(time.monotonic() - begun, cli_test.PROMPTLY)
                self.assertIn(f"{endpoint} has not responded", told)
                self.assertNotIn("hidden", told)

    def test_doctor_attributes_a_failed_token_request_to_the_token_endpoint(self):
        endpoint = TokenEndpoint({"me": "another"})
        threading.Thread(target=endpoint.serve_forever, daemon=True).start()
        self.addCleanup(endpoint.server_close)
        self.addCleanup(endpoint.shutdown)

        def told(url):
            found = self.of_step("login", *with_tokens_from(url), code=1)
            self.assertEqual([each["verdict"] for each in found], ["failed", "skipped", "skipped"])
            return found[0]

        self.assertIn("sasl.oauthbearer.client.credentials.client.secret", told(endpoint.url)["mend"])
        plain = told(endpoint.url.replace("http:", "https:"))
        self.assertIn("the token endpoint does not use TLS", plain["text"])
        self.assertIn("sasl.oauthbearer.token.endpoint.url", plain["mend"])
        endpoint.refusal = 503
        self.assertIn("token endpoint", told(endpoint.url)["mend"])
        self.assertIn("sasl.oauthbearer.token.endpoint.url", told(f"http://127.0.0.1:{unused_port()}/token")["mend"])


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
