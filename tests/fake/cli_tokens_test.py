# SPDX-License-Identifier: Apache-2.0
"""Where tokens for OAUTHBEARER come from: a file, or a provider behind a proxy, on the fake cluster.

Usage: cli_tokens_test.py KAFKA_CLI [unittest's own arguments]
"""

import base64
import http.server
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

import cli_test
from cli_test import CliTest, Fake, unused_port

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from token_endpoint import TokenEndpoint


class Proxy(http.server.BaseHTTPRequestHandler):
    """Opens a way to the server's `target`, whatever name it is asked for, to whom knows the password."""

    def do_CONNECT(self):
        self.server.asked.append(self.path)
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"me:p@ss").decode():
            self.send_error(407)
            return
        with socket.create_connection(self.server.target) as further:
            self.send_response(200)
            self.end_headers()
            back = threading.Thread(target=self.copy, args=(further, self.connection), daemon=True)
            back.start()
            self.copy(self.connection, further)
            back.join()
        self.close_connection = True

    @staticmethod
    def copy(source, sink):
        try:
            while piece := source.recv(4096):
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_WR)
        except OSError:  # the other side has ended
            pass

    def log_message(self, *_):
        """Says nothing."""


class Tokens(CliTest):
    @classmethod
    def setUpClass(cls):
        cls.fake = Fake("--protocol", "SASL_PLAINTEXT", "--user", "alice=sesame")

    def environment(self, brokers=None):
        return {"KAFKA_BROKERS": self.fake.brokers, "HOME": "/nowhere", **self.variables}

    def setUp(self):
        self.variables = {}
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def serve(self, server):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def list_topics(self, url, *settings, code=0):
        """Logs in with a token from there, and gives what is said of it."""
        properties = ("security.protocol=SASL_PLAINTEXT", "sasl.mechanism=OAUTHBEARER", "sasl.oauthbearer.client.id=me",
                      "sasl.oauthbearer.client.secret=hidden", f"sasl.oauthbearer.token.endpoint.url={url}", *settings)
        timeout = "4" if code else "60"
        told = self.run_cli("topics", "list", "--timeout", timeout, *(word for each in properties for word in ("-X", each)), code=code)[1]
        self.assertNotIn("hidden", told)
        self.assertNotIn("p@ss", told)
        return told

    def test_a_token_file_can_replace_a_token_endpoint(self):
        path = os.path.join(self.folder, "a token")
        Path(path).write_text(self.serve(TokenEndpoint({})).token("me") + "\n", encoding="ascii")
        self.list_topics("file://" + path.replace(" ", "%20"))
        self.assertIn("/nowhere/token cannot be read", self.list_topics("file:///nowhere/token", code=1))

    def test_an_https_token_endpoint_is_reached_by_name_through_the_proxy(self):
        own = os.path.join(self.folder, "own.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                        "-subj", "/CN=idp.test", "-addext", "subjectAltName=DNS:idp.test", "-keyout", own, "-out", own + ".crt"],
                       check=True, capture_output=True)
        endpoint = TokenEndpoint({"me": "hidden"})
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(own + ".crt", own)
        endpoint.socket = context.wrap_socket(endpoint.socket, server_side=True)
        self.serve(endpoint)
        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
        proxy.asked, proxy.target = [], endpoint.server_address
        address = f"127.0.0.1:{self.serve(proxy).server_address[1]}"
        provider = ("https://idp.test/token", f"https.ca.location={own}.crt")

        self.variables = {"HTTPS_PROXY": f"http://me:p%40ss@{address}"}
        self.list_topics(*provider)
        self.assertEqual(proxy.asked, ["idp.test:443"])
        self.assertEqual(len(endpoint.tokens), 1)
        self.variables = {"https_proxy": address}
        told = self.list_topics(*provider, code=1)
        self.assertIn(f"the proxy {address} (https_proxy) returned HTTP 407", told)
        self.variables = {"all_proxy": f"socks5h://me:p@ss@{address}"}
        self.assertIn("all_proxy specifies a proxy with the scheme socks5h", self.list_topics(*provider, code=2))
        nobody = f"127.0.0.1:{unused_port()}"
        self.variables = {"https_proxy": nobody}
        self.assertIn(f"the proxy {nobody}", self.list_topics(*provider, code=1))

    def test_no_proxy_bypasses_the_proxy_for_the_token_endpoint(self):
        endpoint = self.serve(TokenEndpoint({"me": "hidden"}))
        self.variables = {"http_proxy": f"http://127.0.0.1:{unused_port()}", "no_proxy": "10.0.0.0/8, 127.0.0.0/8"}
        self.list_topics(endpoint.url)

    def test_a_busy_token_endpoint_is_not_retried_before_its_retry_after_time(self):
        asked = []

        class Busy(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                asked.append(time.time())
                self.send_response(503)
                self.send_header("Retry-After", self.date_time_string(time.time() + 60))
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *_):
                pass

        server = self.serve(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Busy))
        told = self.list_topics(f"http://127.0.0.1:{server.server_address[1]}/token", code=1)
        self.assertIn("returned HTTP 503; retrying at 20", told)
        self.assertEqual(len(asked), 1)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
