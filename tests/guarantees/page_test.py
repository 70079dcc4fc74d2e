#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""docs/guarantees.md and the suite name the same guarantees, ways and exceptions."""

import re
import unittest
from pathlib import Path

SUITE = Path(__file__).resolve().parent
PAGE = (SUITE.parent.parent / "docs" / "guarantees.md").read_text(encoding="utf-8")
PROMISES = (SUITE / "promises.hpp").read_text(encoding="utf-8")
# By the name of their constant.
GUARANTEES = dict(re.findall(r'std::string_view (\w+) = "([a-z-]+)";', PROMISES))
# The page names a form of sending by its call.
FORMS = {"`async::producer::try_send` without a callback": ["async_try_send_detached"]}
# The text under each guarantee's heading, by its anchor.
SECTIONS = [
    (title.lower().replace(" ", "-"), text) for title, text in re.findall(r"(?ms)^### (.+?)$(.*?)(?=^#|\Z)", PAGE)
]
# An exception for some ways is a list item that begins with their names in bold.
EXCEPTION = re.compile(r"(?m)^- \*\*(.+?):\*\*")


def rows_of(section: str) -> list[list[str]]:
    """The cells of the table under this heading, without its head."""
    text = PAGE.split(f"\n## {section}\n")[1].split("\n## ")[0]
    return [line.split("|")[1:-1] for line in text.splitlines() if line.startswith("|")][2:]


def names_in(cell: str) -> list[str]:
    return re.findall(r"`(\w+)`", cell)


class PageTest(unittest.TestCase):
    def test_the_headings_are_the_guarantees_of_the_suite(self) -> None:
        self.assertEqual([anchor for anchor, _ in SECTIONS], list(GUARANTEES.values()))

    def test_each_guarantee_is_checked(self) -> None:
        sources = "".join(path.read_text(encoding="utf-8") for path in SUITE.rglob("*.cpp"))
        self.assertEqual(set(re.findall(r"guarantee::(\w+)", sources)), set(GUARANTEES))

    def test_the_page_lists_the_ways_to_consume(self) -> None:
        ways = re.findall(r'\{"(\w+)", read_', (SUITE / "consuming" / "way.hpp").read_text(encoding="utf-8"))
        self.assertEqual([name for row in rows_of("Ways") for name in names_in(row[0])], ways)

    def test_each_guarantee_lists_the_exceptions_of_the_suite(self) -> None:
        in_suite = {(GUARANTEES[name], way) for name, way in re.findall(r'\{guarantee::(\w+), "(\w+)"', PROMISES)}
        on_page = {
            (anchor, way)
            for anchor, text in SECTIONS
            for ways in EXCEPTION.findall(text)
            for way in FORMS.get(ways) or names_in(ways) or [ways]
        }
        self.assertEqual(on_page, in_suite)


if __name__ == "__main__":
    unittest.main()
