# SPDX-License-Identifier: Apache-2.0
"""What the tests of kafka-cli's schema options share."""

import base64
import json
import os
import sys
import tempfile
import unittest
from pathlib import Path

import cli_test
from cli_test import CliTest

sys.path.append(str(Path(__file__).parents[1] / "support"))
from mock_registry import MockRegistry, guid_of  # noqa: F401

PAY = {"type": "record", "name": "Pay", "fields": [
    {"name": "note", "type": ["null", "string"], "default": None},
    {"name": "sum", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}
PAY_BYTES = bytes.fromhex("02046869 0404d2 80a0d5edee66")
PAY_JSON = '{"note":"hi","sum":12.34,"at":"2026-01-01T00:00:00Z"}'


def frame(number, payload):
    return b"\0" + number.to_bytes(4, "big") + payload


def packed(data):
    return None if data is None else {"base64": base64.b64encode(data).decode()}


def unpacked(field):
    return base64.b64decode(field["base64"]) if isinstance(field, dict) else field and field.encode()


class SchemaTest(CliTest):
    """Each test has a registry, a topic and a folder of its own."""

    def setUp(self):
        self.registry = self.new_registry()
        self.url = ("--registry", self.registry.url)
        self.name = self.topic()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def new_registry(self, certificate=None):
        registry = MockRegistry(certificate)
        self.addCleanup(registry.stop)
        return registry

    def file(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else (content if isinstance(content, str) else json.dumps(content)).encode())
        return str(path)

    def properties(self, *lines):
        return "-F", self.file("client.properties", "\n".join(lines))

    def send(self, *values, key=None, headers=()):
        lines = ({"key": packed(key), "value": packed(each), "headers": [[name, packed(value)] for name, value in headers]} for each in values)
        self.run_cli("produce", self.name, "--json", stdin="\n".join(map(json.dumps, lines)).encode())

    def consume(self, *arguments):
        """The lines of the output, and those of standard error."""
        out, told = self.run_cli("consume", self.name, "-e", *arguments)
        return out.decode(errors="surrogateescape").split("\n")[:-1], told.splitlines()

    def produce(self, *arguments, lines=(), code=0):
        return self.run_cli("produce", self.name, *arguments, stdin="\n".join(lines).encode(), code=code)[1]

    def stored(self, topic=None):
        """The key, the value and the headers of each record, as bytes."""
        return [(unpacked(each["key"]), unpacked(each["value"]), [(name, unpacked(value)) for name, value in each["headers"]])
                for each in self.records(topic or self.name, "--no-registry")]

    def values(self):
        return [each[1] for each in self.stored()]


def main():
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
