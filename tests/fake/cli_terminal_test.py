# SPDX-License-Identifier: Apache-2.0
"""What kafka-cli shows on a terminal: tables, help, progress, notices, and how soon it says that nobody listens.

Usage: cli_terminal_test.py KAFKA_CLI [unittest's own arguments]
"""

import fcntl
import os
import pty
import re
import socket
import socketserver
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import time
import unittest

import cli_test
from cli_test import PATIENCE, CliTest, unused_port


class TerminalTest(CliTest):
    def shown(self, *arguments, columns=80, stdin=b"", stdout=None, code=0, **variables):
        """Runs a command on a terminal of that width. Returns all that the terminal got."""
        leader, follower = pty.openpty()
        fcntl.ioctl(follower, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
        environment = {**self.environment(), "TERM": "dumb", **variables}
        if "COLUMNS" not in variables:
            environment.pop("COLUMNS", None)
        with tempfile.TemporaryFile() as typed:
            typed.write(stdin)
            typed.seek(0)
            process = subprocess.Popen([cli_test.CLI, *arguments], stdin=typed, stdout=stdout or follower,
                                       stderr=follower, env=environment)
        self.addCleanup(self.put_away, process)
        os.close(follower)
        shown = self.shown_by(leader)
        self.assertEqual(process.wait(PATIENCE), code, shown)
        return shown

    @staticmethod
    def shown_by(leader):
        """All that this terminal shows until its last process ends."""
        shown = b""
        while True:
            try:
                piece = os.read(leader, 4096)
            except OSError:  # what Linux says when the last process has left the terminal
                break
            if not piece:
                break
            shown += piece
        os.close(leader)
        return shown.decode().replace("\r\n", "\n")


class Tables(TerminalTest):
    def test_columns_are_aligned_on_a_terminal_and_separated_by_tabs_in_a_pipe(self):
        self.run_cli("topics", "create", "t", "--partitions", "1")
        self.run_cli("topics", "create", "a-longer-name", "--partitions", "1")
        lines = self.shown("topics", "describe", "t", "a-longer-name").splitlines()
        self.assertEqual(lines[0].split(), ["topic", "partition", "leader", "replicas", "in_sync", "oldest", "newest"])
        self.assertEqual({line.index(line.split()[1]) for line in lines}, {len("a-longer-name") + 2})
        self.assertNotIn("\t", "".join(lines))
        piped = self.out("topics", "describe", "t", "a-longer-name").decode().splitlines()
        self.assertEqual([line.split("\t") for line in piped], [line.split() for line in lines[1:]])

    def test_long_values_are_cut_to_the_width_of_the_terminal(self):
        name = self.topic()
        hosts = ",".join(f"{number}:{number}" for number in range(40))
        self.run_cli("configs", "set", name, f"leader.replication.throttled.replicas={hosts}")
        arguments = ("configs", "get", name, "-k", "leader.replication.throttled.replicas")
        for more in ({"columns": 130}, {"COLUMNS": "130"}):
            lines = self.shown(*arguments, **more).splitlines()
            self.assertEqual(len(lines), 2)
            self.assertEqual(max(map(len, lines)), 130, lines)
            self.assertTrue(lines[1].startswith(f"topic {name}  leader.replication.throttled.replicas  0:0,"), lines)
            self.assertIn("\u2026", lines[1])
        # Nothing is known of this terminal, so nothing is cut.
        self.assertIn(hosts, self.shown(*arguments, columns=0))
        self.assertIn(hosts, self.out(*arguments).decode())

    def test_headings_are_bold_only_if_the_terminal_allows_styles(self):
        name = self.topic()
        self.assertTrue(self.shown("offsets", name, TERM="xterm").startswith("\x1b[1mtopic"))
        self.assertNotIn("\x1b", self.shown("offsets", name, TERM="xterm", NO_COLOR="1"))
        self.assertNotIn("\x1b", self.shown("offsets", name))


class Help(TerminalTest):
    def commands(self, *words):
        """The words of all commands below this one, hidden ones included."""
        found = self.out("complete", "--", *words, "").decode().split()
        return [list(words)] + [each for word in found for each in self.commands(*words, word)]

    def test_every_help_fits_80_columns_and_has_an_example(self):
        commands = self.commands()
        self.assertIn(["groups", "reset-offsets"], commands)
        for words in [*commands, ["complete"], ["config-doc"]]:
            text = self.out(*words, "--help").decode()
            with self.subTest(words):
                self.assertEqual([line for line in text.splitlines() if len(line) > 80], [])
                self.assertIn("\nExamples:\n  ", text)

    def test_only_the_main_help_mentions_the_options_of_go_kafka(self):
        old_option = r"go-kafka| -(brokers|list|query|produce|consume|create|delete|topic|value|key|partition|offset|replica|group)\b"
        self.assertEqual([words for words in self.commands() if re.search(old_option, self.out(*words, "--help").decode())], [[]])


class Progress(TerminalTest):
    def test_progress_stays_on_one_line_of_a_narrow_terminal(self):
        name = self.topic()
        lines = b"".join(b"%d\n" % number for number in range(3000))
        shown = self.shown("produce", name, columns=40, stdin=lines)
        # The summary takes the place of the progress.
        *drawn, summary = shown.removesuffix("\n").split("\x1b[K")
        self.assertRegex(summary, r"^3000 records, .* MB/s$")
        self.assertGreater(len(drawn), 1)
        for text in drawn:
            self.assertRegex(text, r"^\r[^\r\n]{0,39}$")
        with tempfile.TemporaryFile() as file:
            shown = self.shown("consume", name, "-e", columns=40, stdout=file)
        self.assertRegex(shown, r"^(\r[^\r\n]{1,39}\x1b\[K)+\n$")

    def test_grep_shows_progress_without_overwriting_its_matches(self):
        name = self.topic()
        self.run_cli("produce", name, stdin=b"".join(b"%d\n" % number for number in range(3000)))
        for more in ((), ("-g", "searching")):
            with self.subTest(more):
                shown = self.shown("consume", name, "-e", "--grep", "^2999$", *more)
                self.assertRegex(shown, r"^(.* will skip them\n)?\r[^\r\n]* found, [^\n]*\r\x1b\[K2999\n$")
        shown = self.shown("consume", name, "-e", "--grep", "nothing")
        self.assertRegex(shown, r"\r3000 records, 0 found, [^\r\n]*, 100 %: [^\r\n]*\x1b\[K\n$")
        self.assertEqual(self.shown("consume", name, "-e", "--grep", "^2999$", "-f", "%s;"), "2999;")

    def test_lines_that_are_typed_have_no_progress_between_them(self):
        name = self.topic()
        leader, follower = pty.openpty()
        process = subprocess.Popen([cli_test.CLI, "produce", name], stdin=follower, stdout=follower, stderr=follower,
                                   env=self.environment())
        self.addCleanup(self.put_away, process)
        os.close(follower)
        os.write(leader, b"one\ntwo\n\x04")
        self.assertRegex(self.shown_by(leader), r"^one\ntwo\n(\^D\x08\x08)?2 records, [^\n]*\n$")
        self.assertEqual(process.wait(PATIENCE), 0)
        # Nothing is typed if the records are in a file.
        with tempfile.NamedTemporaryFile() as file:
            file.write(b"x\n")
            file.flush()
            leader, follower = pty.openpty()
            process = subprocess.Popen([cli_test.CLI, "produce", name, file.name], stdin=follower, stderr=follower,
                                       env=self.environment())
            self.addCleanup(self.put_away, process)
            os.close(follower)
            self.assertIn("\x1b[K", self.shown_by(leader))

    def test_quiet_suppresses_notices_but_not_errors(self):
        name = self.topic()
        self.assertEqual(self.shown("produce", name, "-q", stdin=b"x\ny\n"), "")
        self.assertEqual(self.run_cli("-q", "topics", "create", name + "-2"), (b"", ""))
        self.assertEqual(self.run_cli("topics", "delete", name + "-2", "--yes", "--quiet"), (b"", ""))
        _, told = self.run_cli("topics", "delete", name + "-2", "--yes", "-q", code=1)
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", told)
        self.assertEqual(told.count("\n"), 1)


class WebServer(socketserver.BaseRequestHandler):
    """Answers whatever comes as a web server does."""

    def handle(self):
        self.request.recv(4096)
        self.request.sendall(b"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n")


class Refusals(TerminalTest):
    def prompt_failure(self, *arguments, **more):
        """The error of a command that must fail without waiting for its timeout."""
        timeouts = cli_test.LONG_API_TIMEOUT + (cli_test.LONG_MAX_BLOCK if arguments[0] == "produce" else ())
        began = time.monotonic()
        _, told = self.run_cli(*arguments, *timeouts, code=1, **more)
        self.assertLess(time.monotonic() - began, cli_test.PROMPTLY)
        self.assertNotIn(": timed_out: ", told)
        return told

    def test_a_command_ends_soon_if_nobody_listens_and_names_each_address_once(self):
        addresses = [f"127.0.0.1:{unused_port()}" for _ in range(2)]
        for command, *arguments in (("topics list",), ("topics describe", "a", "b"), ("topics delete", "a", "--yes"),
                                    ("groups lag",), ("produce", "a"), ("produce", "a", "-v", "1"), ("produce", "a", "-p", "3"),
                                    ("consume", "a", "-e"), ("consume", "a", "-g", "g")):
            told = self.prompt_failure(*command.split(), *arguments, "-b", ",".join(addresses), stdin=b"1\n2\n")
            self.assertTrue(told.startswith(f"kafka-cli: {command}: connect_failed: "), told)
            self.assertIn("check that the broker is running", told)
            self.assertEqual(told.count("\n"), 1, told)
            for address in addresses:
                self.assertEqual(told.count(address), 1, told)

    def test_a_command_fails_quickly_if_the_server_is_not_kafka(self):
        with socketserver.ThreadingTCPServer(("127.0.0.1", 0), WebServer) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            for arguments in (("topics", "list"), ("produce", "a"), ("consume", "a", "-e")):
                told = self.prompt_failure(*arguments, "-b", f"127.0.0.1:{server.server_address[1]}", stdin=b"1\n")
                self.assertIn("this is the port of a web server", told)
                self.assertEqual(told.count("\n"), 1, told)

    def test_a_command_connects_to_a_silent_server_only_once(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            told = self.prompt_failure("produce", "a", "-b", f"127.0.0.1:{silent.getsockname()[1]}", stdin=b"1\n")
            silent.setblocking(False)
            silent.accept()[0].close()
            self.assertRaises(BlockingIOError, silent.accept)
            self.assertIn("timed out waiting for a response; check the port in bootstrap.servers", told)
            self.assertEqual(told.count("\n"), 1, told)

    def test_a_command_ends_soon_if_nobody_listens_at_the_token_endpoint(self):
        endpoint = f"127.0.0.1:{unused_port()}"
        settings = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER", "sasl.oauthbearer.client.id": "me",
                    "sasl.oauthbearer.token.endpoint.url": endpoint, "sasl.oauthbearer.client.secret": "hidden"}
        told = self.prompt_failure("topics", "list", *(word for each in settings.items() for word in ("-X", "=".join(each))))
        self.assertIn(f"getting a token for OAUTHBEARER: {endpoint}: Connection refused", told)
        self.assertIn("check sasl.oauthbearer.token.endpoint.url", told)
        self.assertEqual(told.count("\n"), 1, told)

    def test_a_command_keeps_retrying_until_an_explicit_timeout_expires(self):
        address = f"127.0.0.1:{unused_port()}"
        began = time.monotonic()
        _, told = self.run_cli("topics", "list", "-b", address, "--timeout", "3", code=1)
        self.assertGreater(time.monotonic() - began, 2.9)
        self.assertIn("Connection refused", told)
        self.assertEqual(told.count("127.0.0.1"), 1, told)


class LargeRecords(TerminalTest):
    def test_produce_sends_records_up_to_the_size_limit_of_the_topic(self):
        self.run_cli("topics", "create", "large", "--config", "max.message.bytes=10000000")
        _, told = self.run_cli("produce", "large", stdin=b"x" * 9_000_000 + b"\n")
        self.assertIn("1 record", told)
        self.assertEqual(len(self.out("consume", "large", "-e")), 9_000_001)

    def test_an_oversized_record_is_reported_with_its_line_and_the_setting_to_change(self):
        name = self.topic()
        lines = b"a\n" + b"x" * 9_000_000 + b"\nb\nc\n"
        _, told = self.run_cli("produce", name, "--linger", "0", stdin=lines, code=1)
        self.assertIn("standard input: line 2", told)
        self.assertIn(f"configs set {name} max.message.bytes=", told)
        _, told = self.run_cli("produce", name, "-X", "max.request.size=1000000", stdin=lines, code=1)
        self.assertIn("standard input: line 2", told)
        self.assertIn("-X max.request.size=", told)
        self.assertIn("1 of 2 records were not delivered, 2 more were read but not sent", told)


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
