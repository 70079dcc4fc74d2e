# SPDX-License-Identifier: Apache-2.0
"""A schema registry on a loopback port, for what the real one of the integration tests lacks: GUIDs, rules, logins and faults."""

import http.server
import json
import ssl
import threading
import uuid
from urllib.parse import unquote


def guid_of(number):
    return uuid.UUID(int=0xABC0 << 112 | number)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        registry = self.server.registry
        registry.requests.append(f"{self.command} {self.path}")
        registry.headers.append(self.headers)
        status, response = registry.intercept(self) or registry.respond(self.path, json.loads(body) if body else None)
        text = response if isinstance(response, bytes) else json.dumps(response).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class MockRegistry:
    """`intercept(request)` may return a status and a body in place of the registry's."""

    def __init__(self, certificate=None):
        self.schemas, self.subjects, self.requests, self.headers = {}, {}, [], []
        self.intercept = lambda _: None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.registry, self.server.daemon_threads = self, True
        self.server.handle_error = lambda *_: None
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()

    def add(self, subject, schema, kind=None, references=(), rule_set=None):
        """Returns the id. `references` are subjects, whose first version is used under the same name."""
        entry = {"schema": schema if isinstance(schema, str) else json.dumps(schema)}
        entry |= {"schemaType": kind} if kind else {}
        entry |= {"references": [{"name": each, "subject": each, "version": 1} for each in references]} if references else {}
        entry |= {"ruleSet": rule_set} if rule_set else {}
        return self.register(subject, entry)

    def register(self, subject, entry):
        number = next((known for known, each in self.schemas.items() if each == entry), len(self.schemas) + 1)
        self.schemas[number] = entry
        if number not in self.subjects.setdefault(subject, []):
            self.subjects[subject].append(number)
        return number

    def version(self, subject, number):
        return 200, self.schemas[number] | {"subject": subject, "version": self.subjects[subject].index(number) + 1, "id": number,
                                            "guid": str(guid_of(number))}

    def respond(self, path, body):
        def missing(code):
            return 404, {"error_code": code, "message": "Not found"}

        words = [unquote(each) for each in path.partition("?")[0].split("/")[1:]]
        if words[0] == "schemas":
            number = int(words[2]) if words[1] == "ids" else uuid.UUID(words[2]).int & 0xFFFFFFFF
            return (200, self.schemas[number]) if number in self.schemas else missing(40403)
        if len(words) == 1:
            return 200, list(self.subjects)
        if body and len(words) == 3:
            return 200, {"id": self.register(words[1], body)}
        if not (numbers := self.subjects.get(words[1])):
            return missing(40401)
        if body:
            return next((self.version(words[1], each) for each in numbers if body.items() <= self.schemas[each].items()), missing(40403))
        if len(words) == 3:
            return 200, list(range(1, len(numbers) + 1))
        index = len(numbers) if words[3] == "latest" else int(words[3])
        return self.version(words[1], numbers[index - 1]) if index <= len(numbers) else missing(40402)
