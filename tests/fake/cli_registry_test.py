# SPDX-License-Identifier: Apache-2.0
"""How kafka-cli reaches a schema registry: logins, TLS, outages and limits.

Usage: cli_registry_test.py KAFKA_CLI [unittest's own arguments]
"""

import base64
import resource
import signal
import socket
import ssl
import subprocess
import threading

import cli_test
from cli_test import PATIENCE, Fake, unused_port
from schema_test_case import PAY, PAY_BYTES, PAY_JSON, SchemaTest, frame, main

PASSWORD = "hunter2/@:,x"
BASIC = "Basic " + base64.b64encode(f"key:{PASSWORD}".encode()).decode()


class FakeRegistry(SchemaTest):
    def test_the_client_files_name_the_registry_on_its_port(self):
        port = unused_port()
        fake = Fake("--registry", "--registry-port", str(port), "--client-files", str(self.folder))
        self.addCleanup(fake.end)
        self.assertEqual(fake.process.stdout.readline(), f"http://127.0.0.1:{port}\n")
        file = ("-F", str(self.folder / "client.properties"), "-b", fake.brokers)
        self.run_cli("produce", "t", *file, "--schema-file", self.file("pay.avsc", PAY), "--register", "-v", PAY_JSON)
        self.assertEqual(self.out("schemas", "list", *file), b"t-value\n")
        self.assertIn("requires --registry", self.run_cli("fake", "--port", "0", "--registry-port", "0", code=2)[1])

    def test_an_id_lists_the_versions_that_have_it_in_its_context(self):
        for subject, schema in (("a", '"int"'), ("b", '"long"'), ("b", '"int"'), (":.test:c", '"int"')):
            self.registry.add(subject, schema)
        self.assertEqual(self.registry.call("GET", "/schemas/ids/1/versions"), [{"subject": "a", "version": 1}, {"subject": "b", "version": 2}])
        self.assertEqual(self.registry.call("GET", "/contexts/.test/schemas/ids/1/versions"), [{"subject": ":.test:c", "version": 1}])
        status, response = self.registry.forward("GET", "/schemas/ids/3/versions")
        self.assertEqual((status, response["error_code"]), (404, 40403))

    def test_requests_may_be_chunked_and_bad_ones_are_rejected(self):
        post = b"POST /subjects/s/versions HTTP/1.1\r\n"
        for request, status in ((post + b'Transfer-Encoding: chunked\r\n\r\n14\r\n{"schema":"\\"int\\""}\r\n0\r\n\r\n', 200),
                                (post + b"Content-Length: 1\r\n\r\n{", 400), (post + b"Content-Length: x\r\n\r\n", 400), (b"\n\r\n", 400),
                                (post + b"Content-Length: 40000000\r\n\r\n", 413), (b"x" * 100_000, 413), (b"GET /\xff HTTP/1.1\r\n\r\n", 404)):
            with socket.create_connection(("127.0.0.1", self.registry.direct_url.rpartition(":")[2]), PATIENCE) as connection:
                connection.sendall(request)
                with connection.makefile("rb") as response:
                    self.assertEqual(int(response.read().decode().split()[1]), status, request[:100])


class RegistryLogins(SchemaTest):
    def authorization_with(self, *lines, url=None):
        self.run_cli("schemas", "list", *self.properties(f"schema.registry.url={url or self.registry.url}", *lines))
        return self.registry.headers[-1]["Authorization"]

    def test_each_source_of_basic_credentials_gives_the_same_header(self):
        jaas = f'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="key" password="{PASSWORD}";'
        for lines in (["basic.auth.credentials.source=USER_INFO", f"basic.auth.user.info=key:{PASSWORD}"],
                      [f"schema.registry.basic.auth.user.info=key:{PASSWORD}"],
                      [f"basic.auth.user.info=${{file:{self.file('secret', f'key:{PASSWORD}')}}}"],
                      ["basic.auth.credentials.source=SASL_INHERIT", "sasl.mechanism=PLAIN", jaas],
                      ["basic.auth.credentials.source=SASL_INHERIT", "sasl.username=key", f"sasl.password={PASSWORD}"]):
            with self.subTest(lines):
                self.assertEqual(self.authorization_with(*lines), BASIC)
        for written in (PASSWORD, "hunter2%2F%40%3A%2Cx"):
            self.assertEqual(self.authorization_with(url=self.registry.url.replace("//", f"//key:{written}@")), BASIC)
        self.assertIsNone(self.authorization_with())

    def test_a_static_token_is_sent_with_the_cluster_and_the_pool(self):
        self.assertEqual(self.authorization_with("bearer.auth.credentials.source=STATIC_TOKEN", "bearer.auth.token=abc",
                                                 "bearer.auth.logical.cluster=lsrc-1", "bearer.auth.identity.pool.id=pool-2"), "Bearer abc")
        self.assertEqual([self.registry.headers[-1][each] for each in ("target-sr-cluster", "Confluent-Identity-Pool-Id")], ["lsrc-1", "pool-2"])

    def test_a_token_from_a_provider_is_reused_and_replaced_once_if_it_is_rejected(self):
        provider = self.new_server()
        provider.intercept = lambda _: (200, {"access_token": f"token-{len(provider.requests)}", "expires_in": 3600})
        self.registry.add("s", '"int"')
        own = ("bearer.auth.credentials.source=OAUTHBEARER", f"bearer.auth.issuer.endpoint.url={provider.url}/token",
               "bearer.auth.client.id=key", f"bearer.auth.client.secret={PASSWORD}")
        self.run_cli("schemas", "list", "s", *self.url, *self.properties(*own))
        self.assertEqual([each["Authorization"] for each in self.registry.headers + provider.headers], ["Bearer token-1"] * 2 + [BASIC])
        self.registry.intercept = lambda request: (401, {}) if request.headers["Authorization"] == "Bearer token-2" else None
        self.assertEqual(self.authorization_with(
            "bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT", f"sasl.oauthbearer.token.endpoint.url={provider.url}/token",
            "sasl.oauthbearer.client.id=key", f"sasl.oauthbearer.client.secret={PASSWORD}"), "Bearer token-3")
        self.registry.intercept = lambda _: (401, {})
        self.run_cli("schemas", "list", *self.url, *self.properties(*own), code=1)
        self.assertEqual(len(provider.requests), 5)

    def test_errors_contain_no_credentials(self):
        self.registry.intercept = lambda request: (401, {"error_code": 401, "message": request.headers["Authorization"]})
        for url, code in ((self.registry.url, 1), (f"http://127.0.0.1:{unused_port()}", 1), ("ftp://x", 2), ("http://a b", 2)):
            told = self.run_cli("schemas", "list", "--timeout", "0.3", "--registry", url.replace("//", f"//key:{PASSWORD}@"), code=code)[1]
            self.assertNotRegex(told, f"hunter2|{BASIC[6:16]}")


class RegistryTls(SchemaTest):
    def environment(self, brokers=None):
        return super().environment(brokers) | self.system_trust

    def setUp(self):
        self.system_trust = {}
        super().setUp()
        self.system_trust = {"SSL_CERT_FILE": str(self.folder / "public.pem"), "SSL_CERT_DIR": str(self.folder / "none")}
        for name in ("public", "company", "client"):
            for command in (f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -keyout {name}.key -out {name}.pem "
                            "-addext subjectAltName=IP:127.0.0.1",
                            f"pkcs12 -export -nokeys -in {name}.pem -out {name}.p12 -passout pass:changeit"):
                subprocess.run(["openssl", *command.split()], cwd=self.folder, capture_output=True, check=True)
            self.file(f"{name}.both", (self.folder / f"{name}.key").read_text() + (self.folder / f"{name}.pem").read_text())
        self.truststore = (f"schema.registry.ssl.truststore.location={self.folder}/company.p12",
                           "schema.registry.ssl.truststore.password=changeit")
        self.keystore = f"schema.registry.ssl.keystore.location={self.folder}/client.both"

    def new_provider(self, certificate, client_auth=ssl.CERT_NONE, client_ca="client"):
        provider = self.new_server(self.folder / f"{certificate}.both")
        provider.tls.load_verify_locations(self.folder / f"{client_ca}.pem")
        provider.tls.verify_mode = client_auth
        provider.intercept = lambda request: (200, {"access_token": "bound" if request.connection.getpeercert() else "plain"})
        return provider

    def log_in(self, provider, *lines, code=0):
        """The token that the registry receives, or else the error."""
        told = self.run_cli("schemas", "list", *self.url, *self.properties(
            "bearer.auth.credentials.source=OAUTHBEARER", f"bearer.auth.issuer.endpoint.url={provider.url}/token",
            "bearer.auth.client.id=key", "bearer.auth.client.secret=secret", *lines), code=code)[1]
        return told if code else self.registry.headers[-1]["Authorization"].removeprefix("Bearer ")

    def test_the_provider_is_trusted_by_the_truststore_of_the_registry_and_by_the_system(self):
        for certificate in ("company", "public"):
            self.assertEqual(self.log_in(self.new_provider(certificate), *self.truststore), "plain")
        self.log_in(self.new_provider("company"), "bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT", *self.truststore)
        self.assertIn("to schema.registry.ssl.truststore.location", self.log_in(self.new_provider("client"), *self.truststore, code=1))

    def test_the_settings_of_the_registry_do_not_weaken_the_check_of_the_provider(self):
        for certificate, lines in (("public", [f"schema.registry.ssl.ca.location={self.folder}/company.pem"]),
                                   ("client", ["schema.registry.enable.ssl.certificate.verification=false"]),
                                   ("company", ["bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT", *self.truststore,
                                                f"https.ca.location={self.folder}/public.pem"])):
            provider = self.new_provider(certificate)
            self.assertIn("not trusted", self.log_in(provider, self.keystore, *lines, code=1))
            self.assertEqual(provider.requests, [])

    def test_the_certificate_for_the_registry_is_presented_to_a_provider_that_requires_one(self):
        for certificate in ("company", "public"):
            self.assertEqual(self.log_in(self.new_provider(certificate, ssl.CERT_REQUIRED), self.keystore, *self.truststore), "bound")
        provider = self.new_provider("public", ssl.CERT_OPTIONAL)
        provider.intercept = lambda request: (200, {"access_token": "bound"}) if request.connection.getpeercert() else (401, {})
        self.assertEqual(self.log_in(provider, self.keystore), "bound")
        provider.intercept = lambda _: (401, {})
        self.assertIn("HTTP 401", self.log_in(provider, self.keystore, code=1))
        self.assertEqual(len(provider.requests), 4)

    def test_a_provider_that_needs_no_certificate_gets_none(self):
        for client_ca in ("client", "company"):
            self.assertEqual(self.log_in(self.new_provider("public", ssl.CERT_OPTIONAL, client_ca), self.keystore), "plain")
        self.assertEqual(self.log_in(self.new_provider("public"), "schema.registry.ssl.keystore.location=absent"), "plain")

    def test_a_login_that_worked_without_a_certificate_presents_none_after_a_rejection(self):
        provider = self.new_provider("public", ssl.CERT_OPTIONAL)
        accept = provider.intercept
        provider.intercept = lambda request: (401, {}) if len(provider.requests) == 2 else accept(request)
        self.registry.intercept = lambda _: (401, {}) if len(self.registry.requests) == 1 else None
        self.assertIn("HTTP 401", self.log_in(provider, self.keystore, code=1))
        self.assertEqual(len(provider.requests), 2)

    def test_the_registry_has_its_own_truststore(self):
        pem = self.folder / "company.pem"
        url = ("--registry", self.new_registry(self.folder / "company.both").url)
        told = self.run_cli("schemas", "list", *url, *self.properties(f"ssl.ca.location={pem}"), code=1)[1]
        self.assertIn("schema.registry.ssl.truststore.location", told)
        for lines in ([f"schema.registry.ssl.ca.location={pem}"],
                      ["schema.registry.ssl.truststore.type=PEM", f"schema.registry.ssl.truststore.location={pem}"]):
            self.run_cli("schemas", "list", *url, *self.properties(*lines))


class RegistryOutages(SchemaTest):
    def test_a_failing_registry_is_named_and_retried(self):
        self.send(frame(self.registry.add("v", PAY), PAY_BYTES))
        self.registry.intercept = lambda _: (503, {}) if len(self.registry.requests) <= 3 else None
        lines, (told,) = self.consume(*self.url)
        self.assertEqual(lines, [PAY_JSON])
        self.assertIn(f"{self.registry.url}: GET /schemas/ids/1?subject={self.name}-value: HTTP 503; retrying", told)

    def test_the_next_url_is_used_if_one_fails(self):
        self.registry.add("s", '"int"')
        self.assertEqual(self.out("schemas", "list", "--registry", f"http://127.0.0.1:{unused_port()}, {self.registry.url}/"), b"s\n")

    def test_an_unavailable_registry_stops_consume_before_the_first_record_that_needs_it(self):
        self.send(b"plain", frame(self.registry.add("v", PAY), PAY_BYTES))
        for status, way in ((500, ("--timeout", "2")), (401, ("-g", "member")), (401, ("-g", "by-hand", "-p", "0")), (401, ("-X", "group.id=automatic"))):
            self.registry.intercept = lambda _, status=status: (status, {})
            out, told = self.run_cli("consume", self.name, "-e", "-q", *self.url, *way, code=1)
            self.assertEqual(out, b"plain\n")
            self.assertRegex(told, f"stopped at .* offset 1.*HTTP {status}")
        self.assertEqual(self.consume(*self.url, "-f", "%o\\n")[0], ["0", "1"])
        self.registry.intercept = lambda _: None
        for group in ("member", "by-hand", "automatic"):
            self.assertEqual(self.consume(*self.url, "-g", group)[0], [PAY_JSON])

    def test_a_share_group_prints_the_bytes_that_it_has_acquired_and_fails(self):
        self.send(frame(1, b"x"))
        self.out("configs", "set", "group:workers", "share.auto.offset.reset=earliest")
        self.registry.intercept = lambda _: (401, {})
        out, told = self.run_cli("consume", self.name, "--share-group", "workers", *self.url, code=1)
        self.assertEqual(out, frame(1, b"x\n"))
        self.assertIn("could not fully decode", told)

    def test_a_signal_ends_the_wait_and_commits_nothing(self):
        self.send(frame(1, b"x"))
        asked, ended = threading.Event(), threading.Event()
        self.addCleanup(ended.set)
        self.registry.intercept = lambda _: asked.set() or ended.wait(PATIENCE) and None
        process = self.start("consume", self.name, *self.url, "-g", "waiting", "--timeout", "600")
        self.assertTrue(asked.wait(PATIENCE))
        process.send_signal(signal.SIGINT)
        self.assertEqual((process.communicate(timeout=PATIENCE), process.returncode), ((b"", b""), 130))
        self.assertEqual(len(self.consume("-g", "waiting")[0]), 1)


class SchemaLimits(SchemaTest):
    def limited(self, *arguments, stdin=b""):
        """Runs a command with 1 GiB of memory and 20 CPU seconds."""
        def limit():
            resource.setrlimit(resource.RLIMIT_CPU, (20, 20))
            if b"__asan_init" not in program and b"__tsan_init" not in program:
                resource.setrlimit(resource.RLIMIT_DATA, (1 << 30, 1 << 30))

        with open(cli_test.CLI, "rb") as file:
            program = file.read()
        done = subprocess.run([cli_test.CLI, *arguments, self.name, *self.url], input=stdin, capture_output=True, timeout=PATIENCE,
                              env=self.environment(), preexec_fn=limit, check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stderr.decode()

    @staticmethod
    def doubling(levels, **more):
        """Records without data whose value has 2^levels members."""
        schema = {"type": "record", "name": "R0", "fields": []}
        for level in range(1, levels):
            schema = {"type": "record", "name": f"R{level}", "fields": [{"name": "a", "type": schema, **more}, {"name": "b", "type": f"R{level - 1}", **more}]}
        return schema

    def test_payloads_that_claim_too_much_are_reported(self):
        huge = b"\xfe" + b"\xff" * 8 + b"\1"
        linked = {"type": "record", "name": "L", "fields": [{"name": "next", "type": ["null", "L"]}]}
        cases = (({"type": "array", "items": "null"}, huge, "too large for the size of its payload"),
                 ({"type": "map", "values": "int"}, huge, "ends inside a value"),
                 ('"string"', huge, "ends inside a value"),
                 (self.doubling(60), b"", "too large for the size of its payload"),
                 (linked, b"\2" * 100_000, "more than 250 levels"),
                 ({"type": "record", "name": "S", "fields": [{"name": "self", "type": "S"}]}, b"", "more than 250 levels"),
                 (PAY["fields"][1]["type"], b"\x80\x80\x40" + b"\x7f" * (1 << 19), "larger than its precision"),
                 ("[" * 100_000, b"", "more than 512 levels"),
                 ("[" + "0," * 4_000_000 + "0]", b"", "more than 1000000 values"),
                 (" " * (17 << 20), b"", "larger than 16 MiB"),
                 (" " * (33 << 20), b"", "larger than 32 MiB"))
        self.send(*(frame(self.registry.forge("s", schema), payload) for schema, payload, _ in cases))
        told = self.limited("consume", "-e").splitlines()
        self.assertEqual(len(told), len(cases), told)
        for line, (_, _, expected) in zip(told, cases):
            self.assertIn(expected, line)

    def test_references_are_limited_in_depth_and_number_and_cycles_end(self):
        for level in range(34):
            deep = self.registry.add(f"deep{level}", '"int"', references=[f"deep{level - 1}"][:level])
        for each in range(1001):
            self.registry.add(f"wide{each}", '"int"')
        wide = self.registry.add("wide", '"int"', references=[f"wide{each}" for each in range(1001)])
        cycle = self.registry.forge("cycle", '"int"', references=["cycle"])
        self.send(*(frame(each, b"\2") for each in (deep, wide, deep - 1, cycle)))
        first, second = self.limited("consume", "-e").splitlines()
        self.assertIn("more than 32 levels", first)
        self.assertIn("more than 1000 references", second)

    def test_short_lines_that_stand_for_endless_work_are_rejected(self):
        unused = {f"unused{n}": True for n in range(50_000)}
        branching = {"$defs": unused | {f"d{n}": {"anyOf": [{"$ref": f"#/$defs/d{n + 1}"}] * 2} for n in range(60)} | {"d60": False}, "$ref": "#/$defs/d0"}
        for schema, kind, expected in ((self.doubling(60, default={}), None, "too large with its defaults"),
                                       ({"$ref": "#"}, "JSON", "more than 512 levels"), (branching, "JSON", "too many steps")):
            with self.subTest(expected):
                self.assertIn(expected, self.limited("produce", "--schema-id", str(self.registry.add("s", schema, kind)), stdin=b"{}"))
        self.assertEqual(self.values(), [])


if __name__ == "__main__":
    main()
