# SPDX-License-Identifier: Apache-2.0
"""What the tests of kafka-cli's schema options share."""

import base64
import http.client
import json
import os
import sys
import tempfile
import unittest
import uuid
from pathlib import Path
from urllib.parse import quote

import cli_test
from cli_test import PATIENCE, CliTest, Fake

sys.path.append(str(Path(__file__).parents[1] / "support"))
from scripted_server import ScriptedServer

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


def text_of(schema):
    return schema if isinstance(schema, str) else json.dumps(schema)


def first_versions(subjects):
    return [{"name": each, "subject": each, "version": 1} for each in subjects]


class Registry(ScriptedServer):
    """An embedded registry that checks no compatibility, behind a proxy at `url`. The other methods bypass the proxy.

    `forged` has members that the proxy replaces in the responses, by the GUID of their schema."""

    def __init__(self, certificate=None):
        self.fake, self.forged = Fake("--registry"), {}
        self.direct_url = self.fake.process.stdout.readline().strip()
        super().__init__(self.forward, certificate)
        self.call("PUT", "/config", {"compatibility": "NONE"})

    def stop(self):
        super().stop()
        self.fake.end()

    def forward(self, method, path, body=None):
        connection = http.client.HTTPConnection(self.direct_url.removeprefix("http://"), timeout=PATIENCE)
        connection.request(method, path, body)
        with connection.getresponse() as response:
            content = json.load(response)
        return response.status, content | self.forged.get(content.get("guid"), {}) if isinstance(content, dict) else content

    def call(self, method, path, body=None):
        status, response = self.forward(method, path, body and json.dumps(body))
        assert status == 200, response
        return response

    def register(self, subject, entry):
        return self.call("POST", f"/subjects/{quote(subject, safe='')}/versions", entry)["id"]

    def add(self, subject, schema, kind=None, references=(), rule_set=None):
        """Returns the id. `references` are subjects, whose first version is used under the same name."""
        return self.register(subject, {"schema": text_of(schema), "schemaType": kind, "references": first_versions(references), "ruleSet": rule_set})

    def forge(self, subject, schema, references=()):
        """Like add, for an Avro schema that a registry would reject."""
        number = self.add(subject, f"// {len(self.forged)}", "PROTOBUF")
        self.forged[str(self.guid_of(number))] = {"schema": text_of(schema), "schemaType": "AVRO", "references": first_versions(references)}
        return number

    def subjects(self):
        return self.call("GET", "/subjects")

    def schema(self, number, context=""):
        return self.call("GET", f"/schemas/ids/{number}?subject={context}")

    def guid_of(self, number, context=""):
        return uuid.UUID(self.schema(number, context)["guid"])


class SchemaTest(CliTest):
    """Each test has a registry, a topic and a folder of its own."""

    def setUp(self):
        self.registry = self.new_registry()
        self.url = ("--registry", self.registry.url)
        self.name = self.topic()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def new_registry(self, certificate=None):
        registry = Registry(certificate)
        self.addCleanup(registry.stop)
        return registry

    def new_server(self, certificate=None):
        server = ScriptedServer(lambda *_: (404, b""), certificate)
        self.addCleanup(server.stop)
        return server

    def file(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else text_of(content).encode())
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
