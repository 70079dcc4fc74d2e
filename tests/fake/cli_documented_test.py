# SPDX-License-Identifier: Apache-2.0
"""What the documentation of kafka-cli shows: the working day in docs/kafka-cli.md, and the examples of each --help.

Usage: cli_documented_test.py KAFKA_CLI [--write | unittest's own arguments]

--write runs the commands of docs/kafka-cli.md and writes what they print into the page.
"""

import fcntl
import os
import pty
import re
import struct
import subprocess
import sys
import tempfile
import termios
import unittest
from pathlib import Path

import cli_test
from cli_test import PATIENCE, CliTest, Fake
from schema_test_case import Registry

PAGE = Path(__file__).resolve().parents[2] / "docs" / "kafka-cli.md"
COLUMNS = 100
PLAN = '{"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}'
# What is different each time, and what stands for it in comparisons.
VOLATILE = (
    (r"\b[\w-]{22}\b", "ID"),
    (r"\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f-]{22}\b", "ID"),
    (r"127\.0\.0\.1:\d+", "ADDRESS"),
    (r"\b\d{4}-\d\d-\d\d[T ][\d:.]+(Z|[+-]\d\d:?\d\d)?", "TIME"),
    (r"\b1[5-9]\d{11}\b", "TIME"),
    (r"\b[\d.]+ (ms|s|MB|MB/s|records/s)(?=\W|$)", "AMOUNT"),
    (r"[ \t]+", " "),
    (r"-{3,}", "---"),
)


def steady(text):
    for pattern, name in VOLATILE:
        text = re.sub(pattern, name, text)
    return text.strip()


def shown(screen):
    """What is left on a terminal: lines that were drawn again count once, and nothing is coloured."""
    text = re.sub(r"\x1b\[[\d;]*[A-Za-z]", "", screen.replace("\r\n", "\n"))
    return "\n".join(line.rsplit("\r", 1)[-1].rstrip() for line in text.split("\n")).strip("\n")


class Terminal:
    """Runs commands as somebody at a terminal would, one after the other in one folder."""

    def __init__(self, brokers, folder):
        self.folder = folder
        self.environment = dict(os.environ, KAFKA_BROKERS=brokers, COLUMNS=str(COLUMNS), TERM="xterm", TZ="UTC",
                                XDG_CONFIG_HOME=folder, PATH=f"{os.path.dirname(cli_test.CLI)}:{os.environ['PATH']}")

    def run(self, command):
        ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 50, COLUMNS, 0, 0))
        with subprocess.Popen(["bash", "-c", command], stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs,
                              cwd=self.folder, env=self.environment) as process:
            os.close(theirs)
            screen = b""
            while True:
                try:
                    piece = os.read(ours, 65536)
                except OSError:  # nobody has the other end any more
                    break
                if not piece:
                    break
                screen += piece
            process.wait(PATIENCE)
        os.close(ours)
        return shown(screen.decode())


def sessions(page):
    """The blocks of the page that show a terminal, as lists of [command, output]."""
    for block in re.findall(r"^```console\n(.*?)^```", page, re.MULTILINE | re.DOTALL):
        steps = []
        for line in block.splitlines():
            if line.startswith("$ "):
                steps.append([line[2:], []])
            elif steps and steps[-1][0].endswith("\\"):
                steps[-1][0] += "\n" + line
            else:
                steps[-1][1].append(line)
        yield block, [(command, "\n".join(output)) for command, output in steps]


class WorkingDay(CliTest):
    def test_the_page_shows_what_the_commands_print(self):
        with tempfile.TemporaryDirectory() as folder:
            terminal = Terminal(self.fake.brokers, folder)
            for _, steps in sessions(PAGE.read_text(encoding="utf-8")):
                for command, expected in steps:
                    with self.subTest(command):
                        self.assertEqual(steady(terminal.run(command)), steady(expected))


class Examples(CliTest):
    def commands(self, *words):
        """All commands, as lists of words."""
        found = [each for each in self.out("complete", "--", *words, "").decode().split() if re.fullmatch(r"[a-z-]+", each)]
        return [each for word in found for each in self.commands(*words, word)] if found and len(words) < 2 else [words]

    def examples(self):
        """Whole examples, as somebody copies them: with remarks, and with what follows a backslash."""
        for words in self.commands():
            told = self.out(*words, "--help").decode()
            found = re.findall(r"^  (kafka-cli (?:.*\\\n)*.*)$", told, re.MULTILINE)
            self.assertTrue(found, words)
            yield from found

    def prepare(self, folder):
        """What the examples name."""
        Path(folder, "kafka-cli").mkdir(exist_ok=True)
        for name, text in (("secret.txt", "secret\n"), ("plan.json", PLAN), ("client.properties", "client.id=me\n"),
                           ("kafka-cli/production.properties", f"bootstrap.servers={self.fake.brokers}\n")):
            Path(folder, name).write_text(text, encoding="utf-8")

    def test_no_example_of_a_help_is_a_usage_error(self):
        for topic in ("orders", "payments", "returns"):
            self.run_cli("topics", "create", topic, "--partitions", "3")
        registry = Registry()
        self.addCleanup(registry.stop)
        with tempfile.TemporaryDirectory() as folder:
            terminal = Terminal(self.fake.brokers, folder)
            terminal.environment["KAFKA_NEW_PASSWORD"] = "secret"  # nobody types one
            for example in sorted(set(self.examples())):
                if re.search(r" -(b|brokers|-bootstrap-server) ", example):
                    continue  # brokers somewhere else
                with self.subTest(example):
                    self.prepare(folder)
                    command = example.replace("http://localhost:8081", registry.url)
                    said = terminal.run(f"timeout -s INT 3 bash -c {self.quoted(command)}; echo exit code $?")
                    self.assertNotIn("exit code 2", said)

    @staticmethod
    def quoted(text):
        return "'" + text.replace("'", "'\\''") + "'"


def write():
    page = PAGE.read_text(encoding="utf-8")
    fake = Fake("--nodes", "3")
    with tempfile.TemporaryDirectory() as folder:
        terminal = Terminal(fake.brokers, folder)
        for block, steps in list(sessions(page)):
            text = "".join(f"$ {command}\n{output}{output and chr(10)}" for command, output in
                           [(command, terminal.run(command)) for command, _ in steps])
            for port, address in enumerate(fake.brokers.split(","), 9092):
                # A shorter address must not move the columns behind it.
                text = text.replace(address + "  ", f"127.0.0.1:{port}".ljust(len(address)) + "  ")
                text = text.replace(address, f"127.0.0.1:{port}")
            page = page.replace(block, text, 1)
    fake.end()
    PAGE.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    if sys.argv[1:] == ["--write"]:
        write()
    else:
        unittest.main(verbosity=2)
