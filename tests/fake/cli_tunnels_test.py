# SPDX-License-Identifier: Apache-2.0
"""The options --address-map and --socks5 of kafka-cli, on the embedded cluster.

Usage: cli_tunnels_test.py KAFKA_CLI [unittest's own arguments]
"""

import os
import sys
import tempfile
import unittest
from pathlib import Path

import cli_test
from cli_test import CliTest, unused_port


class Tunnels(CliTest):
    def setUp(self):
        self.dead = f"127.0.0.1:{unused_port()}"
        self.entry = f"{self.dead}={self.fake.brokers.split(',')[0]}"

    def properties(self, text):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name, "client.properties")
        path.write_text(text, encoding="ascii")
        return str(path)

    def test_address_map_is_repeatable_and_applies_to_every_kind_of_client(self):
        options = ("-b", self.dead, "--address-map", self.entry, "--address-map", "[::1]:1=localhost")
        self.out(*options, "topics", "create", "mapped")
        self.out("produce", "mapped", "-v", "x", *options)
        self.assertEqual(self.out("consume", *options, "mapped", "-e"), b"x\n")
        self.assertIn(b"(broker.address.map)", self.out("doctor", *options))
        self.assertIn(b"mapped", self.out("complete", "--", *options, "consume", "").split())

    def test_socks5_names_the_proxy_in_errors_and_hides_its_password(self):
        file = self.properties("socks5.username=me\nsocks5.password=hidden\n")
        told = self.run_cli("topics", "list", "-F", file, "--socks5", self.dead, "--log", "debug", code=1)[1]
        self.assertIn(f"via SOCKS5 proxy {self.dead}: the proxy is unreachable", told)
        self.assertNotIn("hidden", told)

    def test_the_options_replace_the_values_of_a_file(self):
        file = self.properties(f"socks5.proxy={self.dead}\nbroker.address.map=127.0.0.1={self.dead}\n")
        self.assertIn(f"SOCKS5 proxy {self.dead} to {self.dead}", self.run_cli("topics", "list", "-F", file, code=1)[1])
        self.out("topics", "create", "replaced", "-F", file, "--socks5", "", "--address-map", self.entry)

    def test_an_invalid_value_is_a_usage_error_that_names_the_property(self):
        self.assertIn('broker.address.map: "kafka"', self.run_cli("topics", "list", "--address-map", "kafka", code=2)[1])
        told = self.run_cli("doctor", "--socks5", f"me:hidden@{self.dead}", code=2)[1]
        self.assertIn("socks5.proxy", told)
        self.assertNotIn("hidden", told)

    def test_help_and_completion_list_the_options(self):
        for listed in (self.out("--help"), self.out("complete", "--", "doctor", "--")):
            self.assertIn(b"--address-map", listed)
            self.assertIn(b"--socks5", listed)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
