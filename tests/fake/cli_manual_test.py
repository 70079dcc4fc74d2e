# SPDX-License-Identifier: Apache-2.0
"""The manual page that the build generates from the help of kafka-cli.

Usage: cli_manual_test.py KAFKA_CLI PAGE [unittest's own arguments]
"""

import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

CLI = sys.argv.pop(1)
PAGE = Path(sys.argv.pop(1))
ESCAPES = {"e": "\\", "-": "-", "&": "", "(aq": "'", "(dq": '"', "(ga": "`", "(ti": "~", "(ha": "^"}


def output(*words):
    return subprocess.run([CLI, *words], capture_output=True, text=True, check=True, timeout=60).stdout


def commands(*words):
    """This command and all below it, found through shell completion and therefore independently of the generator."""
    has_subcommands = re.search(r" COMMAND$", output(*words, "--help"), re.MULTILINE)
    found = output("complete", "--", *words, "").split() if has_subcommands else []
    return [words] + [each for word in found for each in commands(*words, word)]


def plain(roff):
    """The text without requests, escapes and white space. An unknown escape raises KeyError."""
    text = re.sub(r'^\.\w+(?: "(.*)"$)?', lambda match: match[1] or "", roff, flags=re.MULTILINE)
    return "".join(re.sub(r"\\(\(..|.|\n)", lambda match: ESCAPES[match[1]], text).split())


class Manual(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.page = PAGE.read_text(encoding="ascii")
        cls.commands = commands()
        main, *rest = re.split(r"^\.SS kafka\\-cli (.*)\n", cls.page, flags=re.MULTILINE)
        cls.sections = {(): main} | {tuple(title.replace("\\-", "-").split()): text for title, text in zip(rest[::2], rest[1::2])}

    def test_every_command_has_a_section_in_the_order_of_the_help(self):
        self.assertIn(("groups", "reset-offsets"), self.commands)
        self.assertEqual(list(self.sections), self.commands)

    def test_every_option_of_a_command_has_an_entry_in_its_section(self):
        for words in self.commands:
            options = set(re.findall(r"^  (-[^\s]+)", output(*words, "--help"), re.MULTILINE)) - ({"-h,--help"} if words else set())
            entries = {plain(name) for name in re.findall(r'^\.TP\n\.B "(\\-[^\s"]+)', self.sections[words], re.MULTILINE)}
            with self.subTest(words):
                self.assertEqual(entries, options)

    def test_every_line_of_the_help_is_in_the_section_of_its_command_or_of_the_parent(self):
        for words in self.commands:
            text = plain(self.sections[words]) + plain(self.sections[words[:-1]])
            lines = [line.removeprefix("Usage:").removesuffix(":") for line in output(*words, "--help").splitlines()
                     if not line.startswith(("  -h,--help", "See kafka-cli --help", "Options:"))]
            with self.subTest(words):
                self.assertEqual([line for line in lines if "".join(line.split()) not in text], [])

    def test_characters_that_roff_would_interpret_are_escaped(self):
        self.assertIn(r"\-f \(aq%p %o %k: %s\en\(aq", self.page)
        self.assertNotRegex(self.page, r"(?<!\\)-|['`~^]")
        requests = set(re.findall(r"^\.(\S*)", self.page, re.MULTILINE))
        self.assertEqual(requests, {"TH", "nr", "nh", "ad", "SH", "SS", "PP", "TP", "B", "I", "EX", "EE"})

    @unittest.skipUnless(shutil.which("groff"), "groff is not installed")
    def test_groff_formats_the_page_without_warnings(self):
        done = subprocess.run(["groff", "-man", "-Tutf8", "-ww", "-z", PAGE], capture_output=True, text=True, timeout=60)
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main(verbosity=2)
