# SPDX-License-Identifier: Apache-2.0
"""An HTTP server on a loopback port, for what the embedded registry lacks: TLS, logins, proxies and malformed responses."""

import http.server
import json
import ssl
import threading


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        script = self.server.script
        script.requests.append(f"{self.command} {self.path}")
        script.headers.append(self.headers)
        status, response = script.intercept(self) or script.respond(self.command, self.path, body)
        text = response if isinstance(response, bytes) else json.dumps(response).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class ScriptedServer:
    """`intercept(request)` may return a status and a body in place of those of `respond(method, path, body)`.

    With a `certificate`, `tls` is the server's SSLContext."""

    def __init__(self, respond, certificate=None):
        self.respond, self.requests, self.headers = respond, [], []
        self.intercept = lambda _: None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.script, self.server.daemon_threads = self, True
        self.server.handle_error = lambda *_: None
        if certificate:
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(certificate)
            self.server.socket = self.tls.wrap_socket(self.server.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()
