# SPDX-License-Identifier: Apache-2.0
"""A schema registry on a loopback port, for what the real one of the integration tests lacks: GUIDs, contexts, rules, logins and faults."""

import http.server
import json
import ssl
import threading
import uuid
from urllib.parse import parse_qs, unquote


def guid_of(number):
    return uuid.UUID(int=0xABC0 << 112 | number)


def missing(code):
    return 404, {"error_code": code, "message": "Not found"}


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


class Context:
    """The subjects and ids of one schema context. Its GUIDs are those of `guid_base` plus the id."""

    def __init__(self, guid_base=0):
        self.schemas, self.subjects, self.guid_base = {}, {}, guid_base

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
                                            "guid": str(guid_of(self.guid_base + number))}

    def handle(self, words, body):
        if words[0] == "schemas":
            number = int(words[2]) if words[1] == "ids" else uuid.UUID(words[2]).int % 2**32 - self.guid_base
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


class MockRegistry(Context):
    """The default context. `intercept(request)` may return a status and a body in place of the registry's.

    With a `certificate`, `tls` is the server's SSLContext."""

    def __init__(self, certificate=None):
        super().__init__()
        self.contexts, self.requests, self.headers = {".": self}, [], []
        self.intercept = lambda _: None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.registry, self.server.daemon_threads = self, True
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

    def context(self, name):
        """`name` begins with a dot."""
        return self.contexts.setdefault(name, Context(1000 * len(self.contexts)))

    def respond(self, path, body):
        """Chooses the context as Confluent's registry does."""
        path, _, query = path.partition("?")
        words = [unquote(each) for each in path.split("/")[1:]]
        if words[:2] == ["schemas", "guids"]:
            owners = [name for name, each in self.contexts.items() if each.handle(words, None)[0] == 200]
            if len(words) == 4:
                return 200, [{"context": name, "id": uuid.UUID(words[2]).int % 2**32 - self.contexts[name].guid_base} for name in owners]
            return self.contexts[owners[0]].handle(words, None) if owners else missing(40403)
        is_by_id, is_registration = words[0] == "schemas", body and len(words) == 3
        subject = parse_qs(query).get("subject", [""])[0] if is_by_id else "".join(words[1:2])
        names = ["."] if is_registration or not subject else list(self.contexts)
        if subject.startswith(":."):
            _, name, subject = subject.split(":", 2)
            names = [name]
        if not is_by_id and subject:
            words[1] = subject
        for name in names:
            context = self.context(name)
            if is_by_id and int(words[2]) not in context.subjects.get(subject, ()):
                continue
            status, response = context.handle(words, body)
            if status == 200:
                return status, response | {"subject": f":{name}:{subject}"} if name != "." and isinstance(response, dict) else response
        return missing(40403) if is_by_id and names[0] != "." else self.context(names[0]).handle(words, body)
