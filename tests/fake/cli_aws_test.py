# SPDX-License-Identifier: Apache-2.0
"""The login to Amazon MSK with IAM, through kafka-cli, through librdkafka.so.1, and from Python's confluent-kafka.

AWS's services are mocks. The tests run in a network namespace, so that no mistake can reach a real metadata service, and are skipped
where none can be created.

Usage: cli_aws_test.py KAFKA_CLI Cli
       KAFKA_RDKAFKA=LIBRARY cli_aws_test.py KAFKA_CLI Librdkafka
       KAFKA_LAUNCHER=PROGRAM KAFKA_PYTHON=PROGRAM cli_aws_test.py KAFKA_CLI Wheel
"""

import base64
import contextlib
import fcntl
import hashlib
import hmac
import http.server
import json
import os
import queue
import re
import select
import shutil
import socket
import socketserver
import struct
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from urllib.parse import parse_qsl, quote, urlsplit

import cli_test
from cli_test import PATIENCE, Fake

SKIPPED = 77
SECRET_KEYS = {"AKIDUSER": "user/secret+key", "ASIAINSTANCE": "instance-secret", "ASIAROLE": "role-secret"}

WITH_CTYPES = """
import ctypes, json, os, sys
library = ctypes.CDLL(os.environ["KAFKA_RDKAFKA"])
library.rd_kafka_conf_new.restype = library.rd_kafka_new.restype = ctypes.c_void_p
conf, text, size = ctypes.c_void_p(library.rd_kafka_conf_new()), ctypes.create_string_buffer(999), ctypes.c_size_t(999)
for name, value in json.loads(sys.argv[1]).items():
    assert library.rd_kafka_conf_set(conf, name.encode(), value.encode(), text, size) == 0, text.value
client = ctypes.c_void_p(library.rd_kafka_new(0, conf, text, size))
assert client, text.value
code = library.rd_kafka_metadata(client, 1, None, ctypes.byref(ctypes.c_void_p()), 50000)
library.rd_kafka_destroy(client)
sys.exit(code != 0)
"""
WITH_WHEEL = """
import confluent_kafka, json, sys
producer, reports = confluent_kafka.Producer(json.loads(sys.argv[1])), []
producer.list_topics(timeout=50)
producer.produce("orders", "a record", on_delivery=lambda why, _: reports.append(why))
producer.flush(50)
assert reports == [None], reports
"""


def signer_of(token):
    """The access key, region and session token of an MSK token, or None if its Signature Version 4 is wrong."""
    url = urlsplit(base64.urlsafe_b64decode(token + b"=" * (-len(token) % 4)).decode())
    query = dict(parse_qsl(url.query))
    signature = query.pop("X-Amz-Signature")
    del query["User-Agent"]
    key_id, _, scope = query["X-Amz-Credential"].partition("/")
    _, region, service, _ = scope.split("/")
    request = "\n".join(("GET", url.path, "&".join(f"{name}={quote(value, safe='')}" for name, value in sorted(query.items())),
                         f"host:{url.netloc}", "", "host", hashlib.sha256().hexdigest()))
    signed = "\n".join(("AWS4-HMAC-SHA256", query["X-Amz-Date"], scope, hashlib.sha256(request.encode()).hexdigest()))
    key = b"AWS4" + SECRET_KEYS[key_id].encode()
    for part in (*scope.split("/"), signed):
        key = hmac.digest(key, part.encode(), "sha256")
    is_for_msk = (query["Action"], service, url.netloc) == ("kafka-cluster:Connect", "kafka-cluster", f"kafka.{region}.amazonaws.com")
    return (key_id, region, query.get("X-Amz-Security-Token")) if is_for_msk and key.hex() == signature else None


class Relay(socketserver.BaseRequestHandler):
    """Passes a connection on to the embedded cluster, which accepts any token, and records the client's token."""

    def handle(self):
        sent = b""
        with socket.create_connection(self.server.broker) as broker, contextlib.suppress(OSError):
            while True:
                source = select.select([self.request, broker], [], [])[0][0]
                if not (data := source.recv(65536)):
                    return
                sent += b"" if source is broker else data
                if found := re.search(rb"auth=Bearer ([\w-]+)\x01", sent):
                    self.server.tokens.put(found[1])
                    sent = b""
                (self.request if source is broker else broker).sendall(data)


class Services(http.server.BaseHTTPRequestHandler):
    """The instance metadata service, and STS."""

    def respond(self, status, body=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_PUT(self):
        status = self.server.session_statuses.pop(0) if self.server.session_statuses else self.server.session_status
        if status:
            self.respond(status, "session")
        else:
            self.rfile.read()  # until the client gives up

    def do_GET(self):
        has_session = self.headers["X-aws-ec2-metadata-token"] == "session"
        self.server.sessions.append(has_session)
        if "Action=AssumeRoleWithWebIdentity" in self.path and len(self.server.sessions) == 1:
            self.respond(400, "<Error><Code>IDPCommunicationError</Code></Error>")
        elif "Action=AssumeRoleWithWebIdentity" in self.path:
            self.respond(200, "<AccessKeyId>ASIAROLE</AccessKeyId><SecretAccessKey>role-secret</SecretAccessKey><SessionToken>r</SessionToken>")
        elif self.server.requires_session and not has_session:
            self.respond(401)
        elif self.path.endswith("/security-credentials/"):
            self.respond(200, "worker")
        else:
            self.respond(200, json.dumps({"AccessKeyId": "ASIAINSTANCE", "SecretAccessKey": "instance-secret", "Token": "i"}))

    def log_message(self, *_):
        pass


class Cases:
    """What all clients do. A subclass provides `command`."""

    @classmethod
    def setUpClass(cls):
        cls.fake = Fake("--protocol", "SASL_PLAINTEXT", "--user", "alice=sesame")
        cls.addClassCleanup(cls.fake.end)

    def serve(self, server):
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.relay = self.serve(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay))
        self.relay.broker = self.fake.brokers.split(":")
        self.aws = self.serve(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Services))
        self.aws.session_statuses, self.aws.session_status, self.aws.requires_session, self.aws.sessions = [], 200, False, []

    def run_client(self, **variables):
        self.relay.tokens = queue.Queue()
        url = f"http://127.0.0.1:{self.aws.server_address[1]}"
        properties = {"bootstrap.servers": f"127.0.0.1:{self.relay.server_address[1]}", "security.protocol": "SASL_PLAINTEXT",
                      "sasl.mechanism": "AWS_MSK_IAM"}
        own = {name: os.environ[name] for name in ("PATH", "KAFKA_RDKAFKA") if name in os.environ}
        return subprocess.run(self.command(properties), capture_output=True, text=True, timeout=PATIENCE, check=False, env=own | {
            "HOME": str(self.home), "AWS_REGION": "eu-west-3", "AWS_EC2_METADATA_SERVICE_ENDPOINT": url, "AWS_ENDPOINT_URL": url} | variables)

    def log_in(self, **variables):
        done = self.run_client(**variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        return signer_of(self.relay.tokens.get(timeout=PATIENCE))

    def test_the_token_is_signed_with_the_keys_of_the_environment(self):
        self.assertEqual(self.log_in(AWS_ACCESS_KEY_ID="AKIDUSER", AWS_SECRET_ACCESS_KEY=SECRET_KEYS["AKIDUSER"], AWS_SESSION_TOKEN="a/b="),
                         ("AKIDUSER", "eu-west-3", "a/b="))
        self.assertIsNone(self.log_in(AWS_ACCESS_KEY_ID="AKIDUSER", AWS_SECRET_ACCESS_KEY="another key"))

    def test_a_web_identity_logs_in_although_sts_first_fails_to_reach_its_provider(self):
        (self.home / "identity").write_text("a.web.identity")
        self.assertEqual(self.log_in(AWS_WEB_IDENTITY_TOKEN_FILE=str(self.home / "identity"), AWS_ROLE_ARN="arn:role"),
                         ("ASIAROLE", "eu-west-3", "r"))

    def test_an_instance_that_gives_no_session_token_is_queried_with_imdsv1(self):
        for self.aws.session_status in (403, 404, None):
            self.assertEqual(self.log_in(), ("ASIAINSTANCE", "eu-west-3", "i"))
        self.assertEqual(set(self.aws.sessions), {False})

    def test_an_instance_that_requires_imdsv2_logs_in_after_a_lost_response(self):
        self.aws.session_statuses, self.aws.requires_session = [None], True
        self.assertEqual(self.log_in(), ("ASIAINSTANCE", "eu-west-3", "i"))

    def test_imdsv1_is_not_used_if_it_is_disabled(self):
        self.aws.session_status = 403
        done = self.run_client(AWS_EC2_METADATA_V1_DISABLED="true")
        self.assertNotEqual(done.returncode, 0)
        self.assertEqual(self.aws.sessions, [])


class Cli(Cases, unittest.TestCase):
    def command(self, properties):
        return [cli_test.CLI, "topics", "list", *(word for name, value in properties.items() for word in ("-X", f"{name}={value}"))]

    def test_without_home_the_profile_is_found_through_the_user_database(self):
        (self.home / ".aws").mkdir()
        (self.home / ".aws/credentials").write_text(f"[default]\naws_access_key_id=AKIDUSER\naws_secret_access_key={SECRET_KEYS['AKIDUSER']}")
        (self.home / "passwd").write_text(f"root:x:0:0::{self.home}:/bin/sh\n")
        plain = self.command
        self.command = lambda properties: ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/passwd && exec env -u HOME "$@"',
                                           self.home / "passwd", *plain(properties)]
        self.assertEqual(self.log_in(AWS_EC2_METADATA_DISABLED="true"), ("AKIDUSER", "eu-west-3", None))
        self.assertEqual(self.log_in(), ("ASIAINSTANCE", "eu-west-3", "i"))


class Librdkafka(Cases, unittest.TestCase):
    def command(self, properties):
        return [sys.executable, "-c", WITH_CTYPES, json.dumps(properties)]


class Wheel(Cases, unittest.TestCase):
    def command(self, properties):
        return [os.environ["KAFKA_LAUNCHER"], os.environ["KAFKA_PYTHON"], "-c", WITH_WHEEL, json.dumps(properties)]


def enter_own_network():
    if sys.argv[1] == "--inside":
        del sys.argv[1]
        set_flags, is_up = 0x8914, 1
        with socket.socket() as handle:
            fcntl.ioctl(handle, set_flags, struct.pack("16sH22x", b"lo", is_up))
        return
    unshare = ["unshare", "--map-root-user", "--net"]
    if not shutil.which("unshare") or subprocess.run([*unshare, "true"], check=False).returncode:
        print("skipped: no network namespace can be created")
        sys.exit(SKIPPED)
    os.execvp(unshare[0], [*unshare, sys.executable, "-B", sys.argv[0], "--inside", *sys.argv[1:]])


if __name__ == "__main__":
    enter_own_network()
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
