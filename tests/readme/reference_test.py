#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Generates the API reference in a temporary directory and checks what it shows."""
import html
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "scripts/doxygen"))

import generate  # noqa: E402
import headers  # noqa: E402

MAIN_CLASSES = {
    "kafka::producer": "producer.hpp",
    "kafka::consumer": "consumer.hpp",
    "kafka::share_consumer": "share_consumer.hpp",
    "kafka::transactional_processor": "transactional_processor.hpp",
    "kafka::admin": "admin.hpp",
    "kafka::error": "error.hpp",
    "kafka::producer_config": "config.hpp",
    "kafka::consumer_config": "config.hpp",
    "kafka::fake_cluster": "fake_cluster.hpp",
    "kafka::async::producer": "async_producer.hpp",
    "kafka::async::consumer": "async_consumer.hpp",
    "kafka::async::share_consumer": "async_share_consumer.hpp",
    "kafka::async::transactional_processor": "async_transactional_processor.hpp",
    "kafka::async::admin": "async_admin.hpp",
}


def letters(text):
    """Without the punctuation and white space that formatting changes."""
    return re.sub(r"[^A-Za-z0-9]", "", text)


class GeneratedReference(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        subprocess.run([sys.executable, generate.__file__, directory], check=True)
        cls.site = pathlib.Path(directory, "html")

    def test_each_main_class_shows_its_whole_comment(self):
        for name, header in MAIN_CLASSES.items():
            with self.subTest(name):
                source = (ROOT / "include/kafka" / header).read_text()
                comment, kind = re.search(rf"((?:///.*\n)+)(class|struct) (?:\S+]] )?{name.split('::')[-1]} [{{:]", source).groups()
                page = (self.site / f"{kind}{name.replace('_', '__').replace(':', '_1')}.html").read_text()
                self.assertIn(letters(comment), letters(html.unescape(re.sub(r"<[^>]*>", "", page))))

    def test_the_guide_lists_every_page_of_docs(self):
        listed = set(re.findall(r'href="docs-([\w-]+)\.html"', (self.site / "guide.html").read_text()))
        self.assertEqual(listed, {page.stem for page in (ROOT / "docs").glob("*.md")})

    def test_internal_names_and_macros_are_hidden(self):
        for page in self.site.glob("*.html"):
            self.assertNotIn("kafka_1_1client", page.name)
            if page.name.startswith(("class", "struct", "namespace")) or "_8hpp" in page.name:
                hidden = r"KAFKA_(?:ABI|BORROWED|SAME)|admin_calls?\b(?!\.hpp)|executor_of|typed_handler|facade_"
                self.assertEqual(re.findall(hidden, page.read_text()), [], page.name)

    def test_no_link_is_broken(self):
        self.assertEqual(list(generate.broken_links(self.site)), [])


class LinkCheck(unittest.TestCase):
    def test_missing_files_and_anchors_are_reported(self):
        with tempfile.TemporaryDirectory() as directory:
            site = pathlib.Path(directory)
            (site / "a.html").write_text('<a href="b.html#here"></a><a href="b.html#gone"></a><a href="c.html"></a>')
            (site / "b.html").write_text('<a id="here"></a>')
            self.assertEqual(list(generate.broken_links(site)), ["a.html: broken link to b.html#gone", "a.html: broken link to c.html"])

    def test_links_to_local_files_and_those_of_the_menu_are_checked(self):
        site = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (site / "a.html").write_text('<a id="here" href="file:PATH"></a><a href="https://example.org"></a>')
        (site / "menu.js").write_text('[ [ "Here", "a.html#here", null ], [ "Gone", "a.html#gone", null ] ]')
        self.assertEqual(list(generate.broken_links(site)), ["a.html: broken link to file:PATH", "menu.js: broken link to a.html#gone"])


class HeaderComments(unittest.TestCase):
    def test_a_comment_is_repeated_for_an_overload_but_not_for_another_member(self):
        members = "  /// Starts.\n  void begin();\n{}  void begin(error& failure);\n  void abort();\n"
        self.assertEqual(headers.share_comments(members.format(""), "  "), members.format("  /// Starts.\n"))

    def test_a_comment_on_a_constructor_is_not_repeated_for_the_move_constructor(self):
        members = "  /// Connects.\n  explicit admin(admin_config config);\n  admin(admin&&) noexcept;\n"
        self.assertEqual(headers.share_comments(members, "  "), members)


if __name__ == "__main__":
    unittest.main()
