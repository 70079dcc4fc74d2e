# SPDX-License-Identifier: Apache-2.0
"""kafka-cli for Windows under wine: UTF-8, binary streams, the console, Ctrl-C and closed pipes.

Usage: cli_windows_test.py WINE KAFKA_CLI_EXE [unittest's own arguments]

wine turns SIGINT into Ctrl-C, and a pseudo-terminal into a console.
"""

import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import sys
import tempfile
import termios
import time
import tty
import unittest
from pathlib import Path

WINE = "wine"
PROGRAM = "kafka-cli.exe"
TIMEOUT = 120
# No legacy code page has all of these characters, and the last one needs two UTF-16 units.
TEXT = "grüß-注文-😀"


def environment(**more):
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("KAFKA_", "XDG_CONFIG"))}
    return dict(inherited, LC_ALL="C.UTF-8", **more)


def windows_path(path):
    return "Z:" + str(path).replace("/", "\\")


def read_until(descriptor, wanted):
    """Returns what was read, without the escape sequences with which wine draws a console."""
    deadline = time.monotonic() + TIMEOUT
    read = b""
    while wanted.encode() not in (plain := re.sub(rb"\x1b\[[0-9;?]*[A-Za-z]", b"", read)):
        is_ready = select.select([descriptor], [], [], max(deadline - time.monotonic(), 0))[0]
        piece = os.read(descriptor, 4096) if is_ready else b""
        if not piece:
            raise AssertionError(f"{wanted!r} is missing in {read!r}")
        read += piece
    return plain.decode(errors="replace")


def put_away(process):
    with process:
        process.kill()


class Windows(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        fake = subprocess.Popen([WINE, PROGRAM, "fake", "--port", "0"], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=environment())
        cls.addClassCleanup(put_away, fake)
        cls.brokers = read_until(fake.stdout.fileno(), "\n").strip()

    def setUp(self):
        self.topic = self.id().rpartition(".")[2]
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, *arguments, variables=None, program=None, **streams):
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **streams}
        process = subprocess.Popen([WINE, program or PROGRAM, *arguments], cwd=self.folder,
                                   env=environment(KAFKA_BROKERS=self.brokers, **(variables or {})), **streams)
        self.addCleanup(put_away, process)
        return process

    def run_cli(self, *arguments, data=b"", code=0, **more):
        process = self.start(*arguments, **more)
        out, errors = process.communicate(data, TIMEOUT)
        self.assertEqual(process.returncode, code, (arguments, out[-2000:], errors[-2000:]))
        return out, errors.decode()

    def start_on_console(self, *arguments):
        """Returns the process and the terminal's end of its console."""
        terminal, console = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, console)
        # wine does this only when the program first reads, which may be after the test has typed.
        tty.setraw(console)
        fcntl.ioctl(console, termios.TIOCSWINSZ, struct.pack("4H", 50, 200, 0, 0))
        return self.start(*arguments, stdin=console, stdout=console, stderr=console, start_new_session=True), terminal

    def stored(self):
        return self.run_cli("consume", self.topic, "-e")[0]

    def wait_for_record(self):
        return self.run_cli("consume", self.topic, "-n", "1")[0]

    def fill_topic(self):
        """Writes much more than a pipe holds."""
        self.run_cli("produce", self.topic, data=(b"x" * 999 + b"\n") * 2000)

    def test_demo_reads_back_its_records(self):
        self.assertIn(b"2000 records", self.run_cli("demo", "--records", "2000")[0])

    def test_arguments_are_utf8_and_wildcards_are_not_expanded(self):
        (self.folder / "a.txt").touch()
        self.run_cli("produce", self.topic, "-k", "*.txt", "-v", TEXT + ' "quoted" \\')
        record = json.loads(self.run_cli("consume", self.topic, "-e", "--json", "--grep", "注文")[0])
        self.assertEqual((record["key"], record["value"]), ("*.txt", TEXT + ' "quoted" \\'))

    def test_file_names_are_utf8(self):
        (self.folder / f"{TEXT}.txt").write_bytes(b"one\n")
        (self.folder / f"{TEXT}.properties").write_text(f"bootstrap.servers={self.brokers}\n")
        self.run_cli("produce", self.topic, f"{TEXT}.txt", "-F", f"{TEXT}.properties")
        self.assertEqual(self.stored(), b"one\n")
        self.assertIn(f"{TEXT}.missing", self.run_cli("produce", self.topic, f"{TEXT}.missing", code=1)[1])

    def test_environment_variables_and_profiles_are_utf8(self):
        profiles = self.folder / TEXT / "kafka-cli"
        profiles.mkdir(parents=True)
        (profiles / f"{TEXT}.properties").write_text("client.id=found\n")

        # cmd sets the variable, because wine may rename XDG_ variables that it inherits.
        def output_of(command):
            line = f"set XDG_CONFIG_HOME={windows_path(profiles.parent)}&& {windows_path(PROGRAM)} {command}"
            return self.run_cli("/c", line, program="cmd", variables={"KAFKA_PROFILE": TEXT})[0].decode()

        self.assertIn("found", output_of("profile show"))
        self.assertIn(TEXT, output_of("profile list"))
        self.assertIn("must not be a path", self.run_cli("profile", "show", "a\\b", code=2)[1])

    def test_a_path_in_the_profile_folder_has_only_backslashes(self):
        self.assertIn("\\.config\\kafka-cli\\missing.properties", self.run_cli("profile", "show", "missing", code=2)[1])

    def test_an_argument_that_begins_with_a_slash_is_not_an_option(self):
        self.run_cli("produce", self.topic, "-v", "one")
        self.assertNotEqual(self.start("topics", "delete", self.topic, "/yes", stdin=subprocess.DEVNULL).wait(TIMEOUT), 0)
        self.assertEqual(self.run_cli("consume", self.topic, "-e", "-g", "/team/billing")[0], b"one\n")
        self.assertEqual(self.run_cli("groups", "lag", "/team/billing", "-s")[0], b"/team/billing\t0\n")

    def test_a_pattern_with_nested_groups_matches_the_longest_topic_name(self):
        name = "a" * 249
        self.run_cli("produce", name, "-v", "one")
        self.assertEqual(self.run_cli("consume", "--pattern", "(" * 40 + "a" + ")" * 40 + "*", "-e")[0], b"one\n")

    def test_a_file_reference_may_have_the_prefix_for_long_paths(self):
        (self.folder / "values").write_text(f"brokers={self.brokers}\n")
        location = ("\\\\?\\" + windows_path(self.folder / "values")).replace("\\", "\\\\")
        (self.folder / "client.properties").write_text(f"bootstrap.servers=${{file:{location}:brokers}}\n")
        self.run_cli("topics", "create", self.topic, "-F", "client.properties")

    def test_standard_streams_are_binary(self):
        data = b"a\x1ab\rc\x00\xff\n\x1a\nlast\n"
        self.run_cli("produce", self.topic, data=data)
        self.assertEqual(self.stored(), data)
        with open(self.folder / "saved", "wb") as saved:
            self.assertEqual(self.start("consume", self.topic, "-e", stdout=saved).wait(TIMEOUT), 0)
        with open(self.folder / "saved", "rb") as saved:
            self.assertEqual(self.start("produce", self.topic, stdin=saved).wait(TIMEOUT), 0)
        self.assertEqual(self.stored(), data * 2)
        self.assertNotIn(b"\r", self.run_cli("--help")[0])

    def test_the_console_shows_utf8(self):
        self.run_cli("produce", self.topic, "-v", "grüß-Ωж")
        process, terminal = self.start_on_console("consume", self.topic, "-e")
        read_until(terminal, "grüß-Ωж")
        self.assertEqual(process.wait(TIMEOUT), 0)
        process, terminal = self.start_on_console("produce", self.topic, "grüß-Ωж.missing")
        read_until(terminal, "grüß-Ωж.missing")
        self.assertEqual(process.wait(TIMEOUT), 1)

    def test_typed_lines_are_utf8_and_ctrl_c_ends_the_input(self):
        self.run_cli("topics", "create", self.topic)
        process, terminal = self.start_on_console("produce", self.topic)
        os.write(terminal, "grüß-Ωж\r".encode())
        self.assertEqual(self.wait_for_record(), "grüß-Ωж\n".encode())
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(TIMEOUT), 130)

    def test_a_typed_password_is_not_shown(self):
        process, terminal = self.start_on_console("users", "set", "alice")
        read_until(terminal, "password:")
        os.write(terminal, b"sesame\r")
        shown = read_until(terminal, "Repeat")
        os.write(terminal, b"other\r")
        shown += read_until(terminal, "match")
        self.assertEqual(process.wait(TIMEOUT), 2)
        self.assertNotRegex(shown, "sesame|other")

    def test_ctrl_c_makes_a_group_member_commit(self):
        self.run_cli("produce", self.topic, data=b"one\ntwo\n")
        process = self.start("consume", self.topic, "-g", "interrupted")
        read_until(process.stdout.fileno(), "two\n")
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(TIMEOUT), 130)
        self.assertEqual(self.run_cli("groups", "lag", "interrupted", "-s")[0], b"interrupted\t0\n")

    def test_ctrl_c_ends_a_producer_that_waits_for_input(self):
        self.run_cli("topics", "create", self.topic)
        process = self.start("produce", self.topic)
        process.stdin.write(b"one\nhalf a li")
        process.stdin.flush()
        self.wait_for_record()
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(TIMEOUT), 130)
        self.assertNotIn(b"timed out", process.stderr.read())
        self.assertEqual(self.stored(), b"one\n")

    def test_ctrl_c_ends_a_consumer_whose_output_is_not_read(self):
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        # Less than the first record, so the consumer is blocked once it has written anything.
        size = fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096)
        self.run_cli("produce", self.topic, data=b"x" * 4 * size)
        process = self.start("consume", self.topic, stdout=writer)
        self.assertTrue(select.select([reader], [], [], TIMEOUT)[0])
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(TIMEOUT), 130)
        self.assertIn(b"the output is incomplete", process.stderr.read())

    def test_a_closed_output_pipe_ends_a_consumer_quietly(self):
        self.fill_topic()
        process = self.start("consume", self.topic, "-q")
        read_until(process.stdout.fileno(), "x")
        process.stdout.close()
        self.assertEqual(process.wait(TIMEOUT), 0)
        self.assertEqual(process.stderr.read(), b"")

    def test_fake_writes_client_files_takes_commands_and_ends_on_ctrl_c(self):
        process = self.start("fake", "--port", "0", "--commands", "--client-files", TEXT, "--protocol", "SASL_PLAINTEXT",
                             "--user", "alice=sesame", "--mechanism", "PLAIN")
        read_until(process.stdout.fileno(), "\n")
        self.run_cli("topics", "create", "secured", "-F", f"{TEXT}\\client.properties")
        process.stdin.write(b"stop 1\r\n")
        process.stdin.flush()
        read_until(process.stderr.fileno(), "node 1 is stopped")
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(TIMEOUT), 130)


if __name__ == "__main__":
    WINE = sys.argv.pop(1)
    PROGRAM = os.path.abspath(sys.argv.pop(1))
    unittest.main()
