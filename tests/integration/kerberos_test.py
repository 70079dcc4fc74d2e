# SPDX-License-Identifier: Apache-2.0
"""GSSAPI against a real KDC and a real broker.

KAFKA_PRODUCERS names the program scripted_producers. KAFKA_LAUNCHER names asio-kafka-run, or is empty in builds without it.
"""

import itertools
import os
import re
import select
import socket
import socketserver
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from kdc import REALM, Kdc, unused_port
from support import PATIENCE, ClusterTest, main

MODULE = "com.sun.security.auth.module.Krb5LoginModule required"
# The start of a GSS-API token or a keytab key would show as unprintable bytes, or as a long run of hex or base64 digits.
ENCODED_BYTES = re.compile(r"[^\n\t -~]|[A-Za-z0-9+]{40,}")


class Producers:
    """A process of scripted_producers."""

    def __init__(self, test, **environment):
        self.test, self.log = test, test.new_file("")
        with open(self.log, "w", encoding="utf-8") as log:
            self.process = subprocess.Popen([os.environ["KAFKA_PRODUCERS"]], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log,
                                            text=True, env=test.variables(environment))
        test.addCleanup(self.process.stdout.close)
        test.addCleanup(self.process.wait)
        test.addCleanup(self.process.kill)

    def result(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        self.test.assertTrue(select.select([self.process.stdout], [], [], PATIENCE)[0], words)
        return self.test.without_secrets(self.process.stdout.readline().strip())

    def do(self, *words):
        self.test.assertEqual(self.result(*words), "ok", words)

    def finish(self):
        """Ends the process, and returns its log."""
        self.process.stdin.close()
        code = self.process.wait(PATIENCE)
        log = self.log.read_text(encoding="utf-8")
        self.test.assertEqual(code, 0, log)
        return self.test.without_secrets(log)


class LosesFirstLogin(socketserver.StreamRequestHandler):
    """Relays requests to the broker, but closes the connection at the first SaslAuthenticate request that the server sees."""

    def handle(self):
        def frame(stream):
            size = stream.read(4)
            return size + stream.read(int.from_bytes(size, "big"))

        with socket.create_connection(self.server.broker) as broker, broker.makefile("rb") as responses:
            while request := frame(self.rfile):
                if int.from_bytes(request[4:6], "big") == 36 and not self.server.has_closed:
                    self.server.has_closed = True
                    return
                broker.sendall(request)
                self.wfile.write(frame(responses))


class KerberosTest(ClusterTest):
    SESSION_SECONDS = 2
    numbers = itertools.count()

    @classmethod
    def setUpClass(cls):
        cls.kdc = Kdc(cls.cluster.folder / "kdc")
        cls.kdc.start()
        cls.addClassCleanup(cls.kdc.stop)
        broker_keytab = cls.kdc.add("kafka/localhost")
        cls.alice, cls.bob = cls.kdc.add("alice", "+requires_preauth"), cls.kdc.add("bob")
        cls.certificate, key = cls.kdc.folder / "broker.crt", cls.kdc.folder / "broker.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost",
                        "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", cls.certificate], capture_output=True, check=True)
        key.write_bytes(key.read_bytes() + cls.certificate.read_bytes())
        cls.port, cls.tls_port, cls.second_port = unused_port(), unused_port(), unused_port()
        jaas = f'{MODULE} useKeyTab=true storeKey=true keyTab="{broker_keytab}" principal="kafka/localhost@{REALM}";'
        second_jaas = f'{MODULE} useKeyTab=true storeKey=true keyTab="{cls.kdc.add("kafka/second.test")}" principal="kafka/second.test@{REALM}";'
        settings = (
            "listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},"
            f"SASL_PLAINTEXT://127.0.0.1:{cls.port},SASL_SSL://127.0.0.1:{cls.tls_port},SECOND://127.0.0.1:{cls.second_port}",
            f"advertised.listeners=PLAINTEXT://127.0.0.1:{{port}},SASL_PLAINTEXT://localhost:{cls.port},SASL_SSL://localhost:{cls.tls_port},"
            f"SECOND://second.test:{cls.second_port}", f"listener.name.second.gssapi.sasl.jaas.config={second_jaas}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,"
            "SECOND:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=GSSAPI", "sasl.kerberos.service.name=kafka", "num.network.threads=1",
            f"listener.name.sasl_plaintext.gssapi.sasl.jaas.config={jaas}", f"listener.name.sasl_ssl.gssapi.sasl.jaas.config={jaas}",
            "listener.name.sasl_plaintext.sasl.enabled.mechanisms=GSSAPI,PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
            'user_carol="carol-secret";',
            f"connections.max.reauth.ms={cls.SESSION_SECONDS * 1000}", "ssl.keystore.type=PEM", f"ssl.keystore.location={key}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true",
            "super.users=User:ANONYMOUS")
        options = f"{os.environ.get('KAFKA_OPTS', '')} -XX:TieredStopAtLevel=1 -Djava.security.krb5.conf={cls.kdc.config}"
        cls.addClassCleanup(cls.cluster.stop)
        with mock.patch.dict(os.environ, KAFKA_OPTS=options):
            cls.cluster.start(os.getpid(), settings=settings)
        cls.brokers = cls.cluster.brokers()
        subprocess.run([cls.cli, "-b", cls.brokers, "topics", "create", "events", "--timeout", "60"], capture_output=True, check=True)

    def new_file(self, text):
        path = self.kdc.folder / f"file-{next(self.numbers)}"
        path.write_text(text, encoding="utf-8")
        return path

    def settings(self, *lines):
        return self.new_file("\n".join((f"bootstrap.servers=localhost:{self.port}", "security.protocol=SASL_PLAINTEXT", *lines, "")))

    def with_keytab(self, keytab, *lines):
        return self.settings("sasl.mechanism=GSSAPI", f"sasl.kerberos.keytab={keytab}", *lines)

    def tls(self, host):
        return f"bootstrap.servers={host}:{self.tls_port}", "security.protocol=SASL_SSL", f"ssl.ca.location={self.certificate}"

    def variables(self, changes):
        inherited = {name: value for name, value in os.environ.items() if name != "KAFKA_BROKERS"}
        return inherited | self.kdc.client_environment() | {name: str(value) for name, value in changes.items()}

    def without_secrets(self, text):
        self.assertNotRegex(text.replace(str(self.kdc.folder), ""), ENCODED_BYTES)
        return text

    def run_program(self, *command, stdin="", **environment):
        done = subprocess.run(list(map(str, command)), input=stdin, capture_output=True, text=True, timeout=PATIENCE,
                              env=self.variables(environment), check=False)
        return done.returncode, self.without_secrets(done.stdout + done.stderr)

    def assert_works(self, file, **environment):
        """Produces a record and reads it back."""
        value = f"record-{next(self.numbers)}\n"
        self.assertEqual(self.run_program(self.cli, "-F", file, "-q", "produce", "events", stdin=value, **environment), (0, ""))
        code, text = self.run_program(self.cli, "-F", file, "consume", "events", "-e", **environment)
        self.assertEqual(code, 0, text)
        self.assertIn(value, text)

    def assert_doctor_fails(self, file, *expected, **environment):
        code, text = self.run_program(self.cli, "-F", file, "doctor", **environment)
        self.assertNotEqual(code, 0, text)
        for each in expected:
            self.assertIn(each, text)

    def send_for(self, producers, name, seconds):
        """Sends records for a time that spans several sessions. Returns the log from that time."""
        start, end = len(producers.log.read_text(encoding="utf-8")), time.monotonic() + seconds
        while time.monotonic() < end:
            producers.do("send", name, "events")
            time.sleep(0.1)
        return producers.log.read_text(encoding="utf-8")[start:]

    def check_ticket_refresh(self, ticket_seconds, seconds):
        principal = f"short{ticket_seconds}"
        keytab = self.kdc.add(principal, "-maxlife", f"{ticket_seconds}s")
        producers = Producers(self)
        producers.do("open", "one", self.with_keytab(keytab))
        self.send_for(producers, "one", seconds)
        self.assertNotRegex(producers.finish(), "(?i)fail|kerberos ticket")
        self.assertGreaterEqual(self.kdc.tickets_issued(principal), seconds // ticket_seconds + 1)
        self.assertLessEqual(self.kdc.tickets_issued(principal), 2 * seconds // ticket_seconds + 3)


class Kerberos(KerberosTest):
    def test_a_java_file_with_a_keytab_works_without_sasl_mechanism(self):
        self.assert_works(self.settings(
            "sasl.kerberos.service.name=kafka", "sasl.kerberos.kinit.cmd=/usr/bin/kinit", "sasl.kerberos.ticket.renew.jitter=0.05",
            f'sasl.jaas.config={MODULE} useKeyTab=true storeKey=true doNotPrompt=true keyTab="{self.alice}" principal="alice@{REALM}";'))

    def test_a_librdkafka_file_with_a_keytab_works_and_writes_no_ticket_cache(self):
        file = self.with_keytab(self.alice, f"sasl.kerberos.principal=alice@{REALM}", "sasl.kerberos.min.time.before.relogin=60000")
        self.assert_works(file)
        self.assertFalse((self.kdc.folder / "no.cache").exists())
        code, text = self.run_program(self.cli, "-F", file, "doctor")
        self.assertEqual(code, 0, text)
        self.assertIn(f"GSSAPI as alice@{REALM}", text)

    def test_without_a_keytab_the_ticket_from_kinit_is_used(self):
        cache = self.kdc.folder / "bob.cache"
        self.kdc.kinit("bob", cache)
        self.assert_works(self.settings("sasl.mechanism=GSSAPI"), KRB5CCNAME=cache)
        self.assert_works(self.settings(f'sasl.jaas.config={MODULE} useTicketCache=true ticketCache="{cache}";'))

    def test_the_keytab_is_used_if_the_ticket_cache_is_empty(self):
        self.assert_works(self.settings(f'sasl.jaas.config={MODULE} useTicketCache=true useKeyTab=true keyTab="{self.bob}" principal=bob;'))

    def test_authentication_works_over_tls(self):
        self.assert_works(self.with_keytab(self.alice, *self.tls("localhost")))

    def test_a_literal_bootstrap_address_uses_the_principal_of_its_host_name(self):
        self.assert_works(self.with_keytab(self.alice, f"bootstrap.servers=127.0.0.1:{self.port}"))

    def test_client_dns_lookup_replaces_a_bootstrap_server_with_its_canonical_name(self):
        producers = Producers(self)
        producers.do("open", "literal", self.with_keytab(self.alice, *self.tls("127.0.0.1")))
        self.assertIn("the certificate is for localhost", producers.result("send", "literal", "events"))
        file = self.with_keytab(self.alice, *self.tls("127.0.0.1"), "client.dns.lookup=resolve_canonical_bootstrap_servers_only")
        producers.do("open", "canonical", file)
        producers.do("send", "canonical", "events")
        self.assertIn("thread kerberos\n", producers.finish())
        self.assert_works(file)
        code, text = self.run_program(self.cli, "-F", file, "doctor")
        self.assertEqual(code, 0, text)

    def test_an_alias_for_two_brokers_uses_the_principal_of_each(self):
        hosts = self.new_file("127.0.0.1 localhost\n127.0.0.2 second.test\n127.0.0.1 alias.test\n127.0.0.2 alias.test\n")
        with_hosts = ("unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts)
        if self.run_program(*with_hosts, "true")[0] != 0:
            self.skipTest("mount namespaces are not available")
        alias = (f"bootstrap.servers=alias.test:{self.port}", f"broker.address.map=second.test=127.0.0.1:{self.second_port}")
        code, text = self.run_program(*with_hosts, self.cli, "-F", self.with_keytab(self.alice, *alias), "doctor", RESOLV_MULTI="on")
        self.assertNotEqual(code, 0, text)
        self.assertIn("for a DNS alias, set client.dns.lookup", text)
        file = self.with_keytab(self.alice, *alias, "client.dns.lookup=resolve_canonical_bootstrap_servers_only")
        code, text = self.run_program(*with_hosts, self.cli, "-F", file, "doctor", RESOLV_MULTI="on")
        self.assertEqual(code, 0, text)
        for host in ("localhost", "second.test"):
            self.assertRegex(text, rf"{host}:{self.port} +login .* GSSAPI")

    def test_bootstrap_servers_without_a_principal_are_skipped(self):
        removed = "".join(f"removed{number}.test:{self.port}," for number in range(5))
        self.assert_works(self.with_keytab(self.alice, f"bootstrap.servers={removed}localhost:{self.port}"))
        mapped = self.with_keytab(self.alice, f"bootstrap.servers=removed.test:{self.port},localhost:{self.port}",
                                  "broker.address.map=removed.test=127.0.0.1")
        self.assertRegex(self.run_program(self.cli, "-F", mapped, "doctor")[1], rf"localhost:{self.port} +metadata")
        code, text = self.run_program(self.cli, "-F", self.with_keytab(self.alice, f"bootstrap.servers={removed[:-1]}"), "topics", "list")
        self.assertNotEqual(code, 0, text)
        self.assertIn("topics list: authentication_failed", text)

    def test_two_producers_in_one_process_keep_their_own_principals(self):
        producers = Producers(self)
        for user, keytab in (("alice", self.alice), ("bob", self.bob)):
            self.create(user)
            self.run_cli("acls", "add", user, "write", user)
            producers.do("open", user, self.with_keytab(keytab))
        for user, other in (("alice", "bob"), ("bob", "alice")):
            self.wait_until(lambda user=user, other=other: "TOPIC_AUTHORIZATION_FAILED" in producers.result("send", user, other), "the ACL")
            producers.do("send", user, user)
        producers.finish()

    def test_a_client_reauthenticates_and_refreshes_short_tickets(self):
        self.check_ticket_refresh(ticket_seconds=9, seconds=10)

    def test_records_wait_for_kinit_after_the_ticket_has_expired(self):
        cache = self.kdc.folder / "short.cache"
        self.kdc.kinit("bob", cache, "-l", "2s")
        producers = Producers(self, KRB5CCNAME=cache)
        producers.do("open", "one", self.settings("sasl.mechanism=GSSAPI"))

        def has_expired():
            return re.search("expired.*run kinit", producers.log.read_text(encoding="utf-8"))

        def send_until_expired():
            while not has_expired():
                producers.do("send", "one", "events")
                time.sleep(0.1)

        with ThreadPoolExecutor() as pool:
            sending = pool.submit(send_until_expired)
            self.wait_until(lambda: has_expired() or sending.done(), "the ticket's expiry")
            self.kdc.kinit("bob", cache)
            sending.result()
        producers.do("send", "one", "events")
        producers.finish()

    def test_an_unresponsive_kdc_delays_neither_connected_clients_nor_close_and_exit(self):
        producers = Producers(self)
        producers.do("open", "connected", self.with_keytab(self.alice))
        producers.do("send", "connected", "events")
        self.kdc.pause()
        self.addCleanup(self.kdc.resume)
        producers.do("open", "waiting", self.with_keytab(self.bob, "max.block.ms=500"))
        self.assertIn("the KDC has not responded yet", producers.result("send", "waiting", "events"))
        self.send_for(producers, "connected", self.SESSION_SECONDS + 0.5)
        start = time.monotonic()
        producers.do("close", "waiting")
        producers.finish()
        self.assertLess(time.monotonic() - start, 30)  # the library waits for about a minute

    def test_a_closed_kdc_port_is_reported_and_retried(self):
        self.kdc.stop()
        try:
            self.assert_doctor_fails(self.with_keytab(self.alice), "Cannot contact any KDC", "port 88")
            producers = Producers(self)
            producers.do("open", "one", self.with_keytab(self.alice, "max.block.ms=1000"))
            self.wait_until(lambda: "Cannot contact any KDC" in producers.result("send", "one", "events"), "the cause")
        finally:
            self.kdc.start()
        self.wait_until(lambda: producers.result("send", "one", "events") == "ok", "a login after the KDC's start")
        producers.finish()

    def test_each_problem_with_a_keytab_has_its_own_message(self):
        self.assert_doctor_fails(self.with_keytab(self.kdc.folder / "missing"), "cannot read the keytab", "No such file", "sasl.kerberos.keytab")
        self.assert_doctor_fails(self.with_keytab(self.kdc.folder), "cannot read the keytab", "Is a directory")
        self.assert_doctor_fails(self.with_keytab(self.new_file("text\n")), "is not a keytab", "export the keytab again")
        self.assert_doctor_fails(self.with_keytab(self.new_file("\x05\x02")), "has no key")
        self.assert_doctor_fails(self.with_keytab(self.alice, "sasl.kerberos.principal=bob"), "has no key for bob", "klist -k")
        for name, options in (("old", ()), ("old-preauth", ("+requires_preauth",))):
            keytab = self.kdc.add(name, *options)
            self.kdc.admin("cpw", "-randkey", name)
            self.assert_doctor_fails(self.with_keytab(keytab), "key has probably changed")

    def test_doctor_explains_why_there_is_no_ticket(self):
        self.assert_doctor_fails(self.settings("sasl.mechanism=GSSAPI"), "no.cache", "run kinit, or set sasl.kerberos.keytab")
        keytab = self.kdc.add("dave", "-allow_tix")
        self.assert_doctor_fails(self.with_keytab(keytab), "unlock the client's principal")
        self.kdc.admin("delprinc", "dave")
        self.assert_doctor_fails(self.with_keytab(keytab), f"dave@{REALM}", "administrator to create it")
        self.assert_doctor_fails(self.with_keytab(self.alice), "permitted_enctypes",
                                 KRB5_CONFIG=self.kdc.client_config("camellia.conf", "permitted_enctypes=camellia128-cts-cmac"))
        no_realm = self.new_file(self.kdc.config.read_text(encoding="utf-8").partition("[realms]")[0])
        self.assert_doctor_fails(self.with_keytab(self.alice), REALM, "KRB5_CONFIG", KRB5_CONFIG=no_realm)

    def test_a_wrong_service_name_is_reported_with_the_whole_principal(self):
        self.assert_doctor_fails(self.with_keytab(self.alice, "sasl.kerberos.service.name=kafak"), f"kafak/localhost@{REALM}",
                                 "sasl.kerberos.service.name")

    def test_a_ticket_that_the_broker_rejects_fails_calls_without_retries(self):
        self.kdc.add("other/localhost")
        file = self.with_keytab(self.alice, "sasl.kerberos.service.name=other")
        self.assert_doctor_fails(file, "other/localhost", "the broker's keytab", "clocks")
        log = self.cluster.folder / "node1" / "log"
        before = log.read_text(encoding="utf-8").count("Failed authentication")
        producers = Producers(self)
        producers.do("open", "one", file)
        self.assertRegex(producers.result("send", "one", "events"), "authentication.failed.*GSSAPI authentication: service other/localhost")
        producers.finish()
        self.assertIn(log.read_text(encoding="utf-8").count("Failed authentication") - before, (1, 2, 3))

    def test_a_connection_that_is_lost_during_authentication_is_retried(self):
        relay = socketserver.ThreadingTCPServer(("127.0.0.1", 0), LosesFirstLogin)
        relay.broker, relay.has_closed = ("127.0.0.1", self.port), False
        threading.Thread(target=relay.serve_forever).start()
        self.addCleanup(relay.server_close)
        self.addCleanup(relay.shutdown)
        producers = Producers(self)
        producers.do("open", "one", self.with_keytab(self.alice, f"bootstrap.servers=localhost:{relay.server_address[1]}"))
        producers.do("send", "one", "events")
        producers.finish()
        self.assertTrue(relay.has_closed)

    def test_without_the_library_gssapi_names_the_package_and_other_mechanisms_work(self):
        folder = self.kdc.folder / "no-library"
        folder.mkdir()
        for name in ("libgssapi_krb5.so.2", "libgssapi.so.3"):
            (folder / name).touch()
        self.assert_doctor_fails(self.with_keytab(self.alice), "cannot be loaded", "libgssapi-krb5-2", LD_LIBRARY_PATH=folder)
        self.assert_works(self.settings("sasl.mechanism=PLAIN", "sasl.username=carol", "sasl.password=carol-secret"), LD_LIBRARY_PATH=folder)

    @unittest.skipUnless(os.environ.get("KAFKA_LAUNCHER"), "this build has no librdkafka.so.1 that kcat can load")
    def test_kcat_authenticates_below_the_launcher(self):
        kcat = (os.environ["KAFKA_LAUNCHER"], "kcat", "-b", f"localhost:{self.port}", "-X", "security.protocol=SASL_PLAINTEXT",
                "-X", "builtin.features=sasl_gssapi")
        keytab = ("-X", f"sasl.kerberos.keytab={self.alice}", "-X", f"sasl.kerberos.principal=alice@{REALM}")
        self.assertEqual(self.run_program(*kcat, *keytab, "-P", "-t", "events", stdin="from-kcat\n"), (0, ""))
        self.assertFalse((self.kdc.folder / "no.cache").exists())  # which librdkafka's kinit would have written
        cache = self.kdc.folder / "kcat.cache"
        self.kdc.kinit("bob", cache)
        code, text = self.run_program(*kcat, "-X", "sasl.kerberos.principal=unused", "-X", "sasl.kerberos.kinit.cmd=true", "-C", "-e", "-t",
                                      "events", KRB5CCNAME=cache)
        self.assertEqual(code, 0, text)
        self.assertIn("from-kcat\n", text)
        self.assertIn("`sasl.kerberos.kinit.cmd` is not run", text)
        code, text = self.run_program(*kcat, "-X", f"sasl.kerberos.keytab={self.kdc.folder}/missing", "-L", KRB5CCNAME=cache)
        self.assertEqual(code, 0, text)
        self.assertIn("the ticket cache is tried first", text)
        for command in ((), ("-X", "sasl.kerberos.kinit.cmd=kinit alice")):
            code, text = self.run_program(*kcat, *command, "-X", "sasl.kerberos.principal=alice", "-L", KRB5CCNAME=cache)
            self.assertNotEqual(code, 0, "the client authenticated with bob's ticket")
            self.assertIn("principal alice", text)
            code, text = self.run_program(*kcat, *command, "-X", "sasl.kerberos.principal=bob", "-L", KRB5CCNAME=cache)
            self.assertEqual(code, 0, text)


class KerberosLong(KerberosTest):
    SESSION_SECONDS = 6

    def test_a_client_runs_for_five_minutes_with_short_tickets(self):
        self.check_ticket_refresh(ticket_seconds=80, seconds=300)

    def test_a_thousand_clients_leave_no_memory_or_descriptors_behind(self):
        producers, file = Producers(self), self.with_keytab(self.alice, "enable.idempotence=false", "linger.ms=0")

        def usage_after(clients):
            for _ in range(clients):
                producers.do("open", "one", file)
                producers.do("send", "one", "events")
                producers.do("close", "one")
            with open(f"/proc/{producers.process.pid}/statm", encoding="ascii") as pages:
                return int(pages.read().split()[1]) * os.sysconf("SC_PAGE_SIZE"), len(os.listdir(f"/proc/{producers.process.pid}/fd"))

        (memory, descriptors), (later_memory, later_descriptors) = usage_after(200), usage_after(1000)
        self.assertLessEqual(later_descriptors, descriptors + 2)
        if os.environ.get("KAFKA_LAUNCHER"):  # a sanitizer retains freed memory, and reports leaks at the exit instead
            self.assertLess(later_memory - memory, 1000 * 1024)
        producers.finish()


if __name__ == "__main__":
    main()
