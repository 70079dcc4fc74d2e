# SPDX-License-Identifier: Apache-2.0
"""TLS, logins and what may be wrong with them, on a real broker: scripts/broker start --secure says what it offers."""

import base64
import json
import os
import re
import socket
import subprocess
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support import PATIENCE, ClusterTest, main
from token_endpoint import TokenEndpoint

LOGIN_SECONDS = 10  # how long a login lasts
# How long a client may take to say what is wrong. One that retries until its timeout takes twice as long.
FAILURE_SECONDS = 30
# kafka-cli allows two seconds, and a broker's first TLS handshake on a busy machine can take longer.
SLOW_CONNECT = ("-X", "socket.connection.setup.timeout.ms=60000", "-X", "socket.connection.setup.timeout.max.ms=60000")


def settings_in(path):
    return dict(line.split("=", 1) for line in path.read_text(encoding="utf-8").splitlines())


def spellings(secret):
    """How a secret may leak: as it is, escaped, in hexadecimal or as part of something in base64."""
    data = secret.encode()
    yield from (data, json.dumps(secret)[1:-1].encode(), urllib.parse.quote(secret, safe="").encode(), repr(data)[2:-1].encode(),
                data.hex().encode(), data.hex().upper().encode(), data.hex(" ").encode())
    for before in range(3):
        # Without the characters that the neighbours have a part in.
        text = base64.b64encode(bytes(before) + data)[(before * 8 + 5) // 6:]
        yield text[:(len(data) * 8 - (-before * 8) % 6) // 6]


class Security(ClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start(os.getpid(), settings=(f"connections.max.reauth.ms={LOGIN_SECONDS * 1000}",), secure=True)
        cls.brokers = cls.cluster.brokers()
        cls.certificates = cls.cluster.folder / "certificates"
        cls.clients = cls.cluster.folder / "clients"
        cls.scratch = cls.cluster.folder / "scratch"
        cls.scratch.mkdir(exist_ok=True)

    def run_with(self, file, *arguments, stdin=b""):
        """Runs kafka-cli with the connection settings of a file; returns exit code, output and complaints."""
        environment = {name: value for name, value in os.environ.items() if name != "KAFKA_BROKERS"}
        done = subprocess.run([self.cli, "-F", str(file), *SLOW_CONNECT, *arguments], input=stdin, capture_output=True,
                              timeout=PATIENCE, env=environment, check=False)
        return done.returncode, done.stdout, done.stderr

    def changed(self, name, **changes):
        """A file that a client got, with other settings: a dot is written as _ ; None takes a line out."""
        settings = settings_in(self.clients / name)
        for key, value in changes.items():
            settings[key.replace("_", ".")] = value
        file = self.scratch / f"{self.id().split('.')[-1]}-{len(list(self.scratch.iterdir()))}"
        file.write_text("".join(f"{key}={value}\n" for key, value in settings.items() if value is not None), encoding="utf-8")
        return file

    def endpoint(self, **more):
        """A token endpoint of this test's own, whose tokens the broker takes."""
        endpoint = TokenEndpoint({"alice": "alice-secret"}, key=str(self.certificates / "server.key"), **more)
        self.addCleanup(endpoint.server_close)
        self.addCleanup(endpoint.shutdown)
        self.threads = ThreadPoolExecutor(1)
        self.threads.submit(endpoint.serve_forever)
        return endpoint

    # --- what works -----------------------------------------------------------------------------------------------------

    def test_every_protocol_and_mechanism_works_with_java_and_librdkafka_property_names(self):
        files = sorted([*self.clients.glob("*.*"), *self.clients.glob("odd/*.*")])
        self.assertEqual(len(files), 2 * (2 + 2 * 8))
        with ThreadPoolExecutor(6) as several:
            for file, trouble in zip(files, several.map(self.trouble_with, files, range(len(files)))):
                with self.subTest(f"{file.parent.name}/{file.name}"):
                    self.assertIsNone(trouble, trouble)

    def trouble_with(self, file, number):
        """Goes through a topic's life; returns the first step that went wrong."""
        topic, value = f"topic-{number}", f"value {number}\n".encode()
        for arguments, stdin, expected in (
                (("topics", "create", topic), b"", None),
                (("produce", topic), value, b""),
                (("consume", topic, "-g", f"group-{number}", "--from", "oldest", "-n", "1"), b"", value),
                (("groups", "describe", f"group-{number}"), b"", None),
                (("topics", "delete", topic, "--yes"), b"", None)):
            done = self.run_with(file, *arguments, stdin=stdin)
            if done[0] != 0 or (expected is not None and done[1] != expected):
                return arguments, done
        return None

    def test_a_new_user_authenticates_and_is_granted_permissions(self):
        """What kafka-cli grants is what the broker then allows, and what Kafka's own tool lists."""
        admin = self.clients / "sasl_ssl-scram-sha-512.properties"
        done = self.run_with(admin, "users", "set", "dave", "--password-file", "-", stdin=b"dave's secret\n")
        self.assertEqual(done[0], 0, done)
        self.assertEqual(self.run_with(admin, "topics", "create", "granted")[0], 0)
        dave = self.changed(admin.name, sasl_jaas_config="org.apache.kafka.common.security.scram.ScramLoginModule required "
                            "username=\"dave\" password=\"dave's secret\";")
        # Everybody may do what no rule is about.
        self.wait_until(lambda: self.run_with(dave, "produce", "granted", "-v", "x")[0] == 0, "the login")
        self.assertEqual(self.run_with(admin, "acls", "add", "erin", "write", "granted")[0], 0)
        self.wait_until(lambda: self.run_with(dave, "produce", "granted", "-v", "x", "--timeout", "3")[0] == 1, "no right")
        self.assertEqual(self.run_with(admin, "acls", "add", "dave", "write", "granted")[0], 0)
        self.wait_until(lambda: self.run_with(dave, "produce", "granted", "-v", "x")[0] == 0, "the right")
        self.assertEqual(self.run_with(admin, "acls", "list", "granted", "--principal", "dave")[1],
                         b"allow\tUser:dave\t*\twrite\ttopic\tliteral\tgranted\n")
        java = self.tool("org.apache.kafka.tools.AclCommand", "--bootstrap-server", self.brokers, "--list", "--topic",
                         "granted").decode()
        self.assertIn("principal=User:dave, host=*, operation=WRITE, permissionType=ALLOW", java)
        self.assertEqual(self.run_with(admin, "acls", "delete", "granted", "--yes")[0], 0)
        self.wait_until(lambda: not self.run_with(admin, "acls", "list", "granted")[1], "no rule")

    def test_without_the_permission_to_read_times_are_used_unless_a_deletion_is_in_doubt(self):
        admin = self.clients / "sasl_ssl-scram-sha-512.properties"
        for arguments in (("users", "set", "frank", "--password-file", "-"), ("topics", "create", "purged", "-p", "1"),
                          ("produce", "purged", "-v", "x"), ("produce", "purged", "-v", "y"),
                          ("records", "delete", "purged", "--before", "1", "--yes"), ("acls", "add", "User:*", "write,delete", "purged")):
            self.assertEqual(self.run_with(admin, *arguments, stdin=b"of frank\n")[0], 0, arguments)
        frank = self.changed(admin.name, sasl_jaas_config="org.apache.kafka.common.security.scram.ScramLoginModule required "
                             'username="frank" password="of frank";')
        self.wait_until(lambda: b"AUTHORIZATION_FAILED" in self.run_with(frank, "consume", "purged", "-e")[2], "the login and the rule")
        code, out, complaints = self.run_with(frank, "records", "delete", "purged", "--before", "@4000000000", "--yes")
        self.assertEqual((code, out.split()), (0, [b"purged", b"0", b"2"]), complaints)

        # A deleted record with a later timestamp could hide another.
        lines = b"".join(b'{"value":"x","timestamp":%d}\n' % (time.time() * 1000 + ahead) for ahead in (1_800_000, 0, 0))
        self.assertEqual(self.run_with(admin, "produce", "purged", "--json", stdin=lines)[0], 0)
        self.assertEqual(self.run_with(admin, "records", "delete", "purged", "--before", "3", "--yes")[0], 0)
        between = f"@{int(time.time()) + 600}"
        code, out, complaints = self.run_with(frank, "offsets", "purged", "--since", between)
        self.assertEqual((code, out.split()[-1:]), (0, [b"-"]), complaints)
        self.assertIn(b"not checking that all records are earlier", complaints)
        code, _, complaints = self.run_with(frank, "records", "delete", "purged", "--before", between, "--yes")
        self.assertEqual((code, b"AUTHORIZATION_FAILED" in complaints), (1, True), complaints)
        self.assertEqual(self.run_with(frank, "offsets", "purged")[1].split()[2:4], [b"3", b"5"])

    # --- what does not --------------------------------------------------------------------------------------------------

    def assert_refused(self, file, pattern):
        """One line says what is wrong and what to do, at once."""
        begun = time.monotonic()
        code, out, complaints = self.run_with(file, "topics", "list", "-X", "default.api.timeout.ms=60000")
        took = time.monotonic() - begun
        text = complaints.decode()
        self.assertEqual((code, out, text.count("\n")), (1, b"", 1), text)
        self.assertRegex(text, re.compile(pattern, re.IGNORECASE))
        self.assertLess(took, FAILURE_SECONDS, text)

    def assert_all_refused(self, cases):
        for name, (file, pattern) in cases.items():
            with self.subTest(name):
                self.assert_refused(file, pattern)

    def test_invalid_certificates_are_reported_with_their_cause(self):
        wrong = self.clients / "wrong"
        self.assert_all_refused({
            "expired": (wrong / "expired.conf", r"expired.*2021"),
            "not yet valid": (wrong / "not_yet_valid.conf", r"not .*valid.*2090"),
            "self-signed": (wrong / "self_signed.conf", r"self-signed.*ssl\.(truststore|ca)\.location"),
            "foreign CA": (wrong / "foreign.properties", r"foreign_ca.*ssl\.(truststore|ca)\.location"),
            "host name": (wrong / "other_host.conf", r"127\.0\.0\.2.*127\.0\.0\.1"),
            "none of the client": (self.changed("ssl.conf", bootstrap_servers=settings_in(self.clients / "mtls.conf")["bootstrap.servers"]),
                                   r"client certificate.*ssl\.(keystore|certificate)\.location"),
            "client's from a foreign CA": (self.changed("mtls.conf", ssl_certificate_location=self.certificates / "foreign.crt",
                                                        ssl_key_location=self.certificates / "foreign.key", ssl_key_password=None),
                                           r"certificate"),
            "client's from a foreign CA, where it is optional": (
                self.changed("ssl.conf", ssl_certificate_location=self.certificates / "foreign.crt",
                             ssl_key_location=self.certificates / "foreign.key"), r"certificate"),
            "key's password": (self.changed("mtls.conf", ssl_key_password="wrong"), r"ssl\.key\.password"),
            "key store's password": (self.changed("mtls.properties", ssl_keystore_password="wrong"), r"ssl\.keystore\.password"),
        })

    def test_failed_authentication_is_reported_with_its_cause(self):
        self.assert_all_refused({
            "password, PLAIN": (self.changed("sasl_ssl-plain.conf", sasl_password="wrong"), r"authentication as alice.*invalid username or password"),
            "password, SCRAM": (self.changed("sasl_plaintext-scram-sha-256.conf", sasl_password="wrong"), r"authentication as alice.*invalid credentials"),
            "user": (self.changed("sasl_ssl-scram-sha-512.conf", sasl_username="nobody"), r"authentication as nobody.*invalid credentials"),
            "mechanism that is not enabled": (self.clients / "wrong" / "plain_only.conf", r"SCRAM-SHA-256.*supports PLAIN"),
        })
        code, _, complaints = self.run_with(self.changed("sasl_ssl-plain.conf", sasl_mechanism="PLAN"), "topics", "list")
        self.assertEqual((code, complaints.count(b"\n")), (2, 1), "a misprint, which no broker needs to be asked about")
        self.assertRegex(complaints, rb"sasl\.mechanism.*PLAIN.*SCRAM-SHA-512")

    def test_a_protocol_that_does_not_match_the_port_is_reported(self):
        def at(listener, **changes):
            return {"bootstrap_servers": settings_in(self.clients / listener)["bootstrap.servers"], **changes}

        plain = {"bootstrap_servers": self.brokers}
        self.assert_all_refused({
            "plain at TLS": (self.changed("ssl.conf", security_protocol="PLAINTEXT"), r"uses TLS.*security\.protocol"),
            "TLS at plain": (self.changed("ssl.conf", **plain), r"plaintext port.*security\.protocol"),
            "no login at SASL": (self.changed("sasl_plaintext-plain.conf", security_protocol="PLAINTEXT"), r"SASL"),
            "no login at SASL_SSL": (self.changed("ssl.conf", **at("sasl_ssl-plain.conf")), r"SASL"),
            "login at plain": (self.changed("sasl_plaintext-plain.conf", **plain), r"SASL|authentication"),
            "login at TLS": (self.changed("sasl_ssl-plain.conf", **at("ssl.conf")), r"SASL|authentication"),
        })

    def test_doctor_names_the_failing_step_and_its_fix(self):
        wrong, mtls = self.clients / "wrong", settings_in(self.clients / "mtls.conf")["bootstrap.servers"]
        for name, file, step, mend in (
                ("expired", wrong / "expired.conf", "tls", "renew the broker's certificate"),
                ("foreign CA", wrong / "foreign.conf", "tls", "ssl.truststore.location"),
                ("host name", wrong / "other_host.conf", "tls", "ssl.endpoint.identification.algorithm"),
                ("no client certificate", self.changed("ssl.conf", bootstrap_servers=mtls), "tls", "ssl.keystore.location"),
                ("plain at TLS", self.changed("ssl.conf", security_protocol="PLAINTEXT"), "api_versions", "security.protocol to SSL"),
                ("mechanism", wrong / "plain_only.conf", "login", "sasl.mechanism"),
                ("password", self.changed("sasl_ssl-plain.conf", sasl_password="wrong"), "login", "the password"),
                ("no login", self.changed("sasl_plaintext-plain.conf", security_protocol="PLAINTEXT"), "metadata", "SASL_PLAINTEXT")):
            with self.subTest(name):
                code, out, _ = self.run_with(file, "doctor", "--json")
                failed = [each for each in map(json.loads, out.splitlines()) if each["verdict"] == "failed"]
                self.assertEqual((code, [each["step"] for each in failed]), (1, [step]), out)
                self.assertIn(mend, failed[0]["mend"])
        code, out, _ = self.run_with(self.clients / "sasl_ssl-scram-sha-256.conf", "doctor", "--json", "--group", "doctor")
        found = [json.loads(line) for line in out.splitlines()]
        self.assertEqual((code, {each["verdict"] for each in found}), (0, {"ok"}), out)
        self.assertEqual([each["step"] for each in found], ["name", "tcp", "tls", "certificate", "certificate", "api_versions",
                                                            "login", "metadata", "group"])

    def test_a_failure_to_get_a_token_is_reported(self):
        def asking(url, **changes):
            return self.changed("sasl_ssl-oauthbearer.conf", sasl_oauthbearer_token_endpoint_url=url, **changes)

        with socket.socket() as nobody:
            nobody.bind(("127.0.0.1", 0))
            down = asking(f"http://127.0.0.1:{nobody.getsockname()[1]}/token")
            # It may come back, as brokers may: the client waits as long as it shall.
            code, _, complaints = self.run_with(down, "topics", "list", "--timeout", "2")
        self.assertEqual((code, complaints.count(b"\n")), (1, 1), complaints)
        self.assertIn(b"getting a token for OAUTHBEARER: ", complaints)
        self.assertIn(b"refused", complaints)
        endpoint = self.endpoint()
        self.assert_refused(asking(endpoint.url, sasl_oauthbearer_client_secret="wrong"), r"401.*invalid_client|invalid_client.*401")
        endpoint.lifetime = -60
        self.assert_refused(asking(endpoint.url), r"OAUTHBEARER authentication.*invalid_token")

    # --- what lasts -----------------------------------------------------------------------------------------------------

    def test_reauthentication_under_load_keeps_the_same_connections(self):
        rate, seconds = 200, 2.5 * LOGIN_SECONDS
        count = int(rate * seconds)
        files = [self.clients / "sasl_plaintext-scram-sha-512.conf", self.clients / "sasl_ssl-oauthbearer.conf"]
        clients = []
        for number, file in enumerate(files):
            self.create(f"load-{number}", partitions=2)
            clients += [self.background(file, "consume", f"load-{number}", "-n", str(count)),
                        self.background(file, "verifiable-producer", "--bootstrap-server", settings_in(file)["bootstrap.servers"],
                                        "--topic", f"load-{number}", "--max-messages", str(count), "--throughput", str(rate))]
        time.sleep(0.4 * LOGIN_SECONDS)
        before = [self.connections(client) for client in clients]
        time.sleep(1.8 * LOGIN_SECONDS)
        after = [self.connections(client) for client in clients]
        self.assertEqual([client.wait(PATIENCE) for client in clients], [0] * len(clients))
        self.assertNotIn(set(), before)
        self.assertEqual(before, after)
        for number, _ in enumerate(files):
            read, sent = (Path(client.output).read_bytes() for client in clients[2 * number:2 * number + 2])
            self.assertEqual(sent.count(b"producer_send_success"), count)
            self.assert_same(sorted(map(int, read.split())), range(count), f"values in load-{number}")

    def background(self, file, *arguments):
        """Its output goes to a file, named by `output`: in a pipe that nobody reads it would stop."""
        path = self.scratch / f"{arguments[0]}-{file.stem}"
        with open(path, "wb") as out:
            client = subprocess.Popen([self.cli, "-F", str(file), *arguments], stdout=out)
        client.output = path
        self.addCleanup(client.wait)
        self.addCleanup(client.kill)
        return client

    @staticmethod
    def connections(client):
        """The sockets that a process has, by their numbers in the kernel."""
        return {os.readlink(link) for link in Path(f"/proc/{client.pid}/fd").iterdir() if os.readlink(link).startswith("socket:")}

    # --- what stays secret ----------------------------------------------------------------------------------------------

    def test_no_output_has_a_secret_in_it(self):
        endpoint = self.endpoint()
        secrets = ["alice-secret", "store-secret", "wrong-secret", settings_in(self.clients / "odd" / "sasl_ssl-plain.conf")["sasl.password"]]
        wrong = {"sasl_password": "wrong-secret"}
        files = [*self.clients.glob("*.*"), *self.clients.glob("odd/*.*"),
                 self.changed("mtls.conf", ssl_key_password="wrong-secret"),
                 self.changed("mtls.properties", ssl_keystore_password="wrong-secret"),
                 self.changed("sasl_ssl-plain.conf", **wrong), self.changed("sasl_ssl-scram-sha-512.conf", **wrong),
                 self.changed("sasl_ssl-oauthbearer.conf", sasl_oauthbearer_client_secret="wrong-secret"),
                 self.changed("sasl_ssl-plain.properties", sasl_jaas_config='PlainLoginModule required password="wrong-secret'),
                 self.changed("sasl_ssl-oauthbearer.conf", sasl_oauthbearer_token_endpoint_url=endpoint.url)]
        with ThreadPoolExecutor(6) as several:
            runs = list(several.map(lambda file: self.run_with(file, "--log", "debug", "topics", "list"), files))
        self.assertEqual({code for code, _, _ in runs}, {0, 1, 2})
        self.assertGreater(len(endpoint.tokens), 0)
        for file, (_, out, complaints) in zip(files, runs):
            for secret in (*secrets, *(token.split(".")[2] for token in endpoint.tokens)):
                for spelling in spellings(secret):
                    self.assertNotIn(spelling, out + complaints, file.name)


if __name__ == "__main__":
    main()
