# SPDX-License-Identifier: Apache-2.0
"""The manual stays within the limits that CONTRIBUTING.md sets. The generated table of settings does not count."""
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGES = [ROOT / "README.md", *(page for page in (ROOT / "docs").rglob("*.md") if page.name != "configuration.md")]
ADVICE = "make room by deleting rare cases, not by moving text or compressing sentences"


class ManualSize(unittest.TestCase):
    def test_the_manual_has_at_most_42_pages(self):
        self.assertLessEqual(len(PAGES), 42, ADVICE)

    def test_the_manual_has_at_most_40000_words(self):
        words = sum(len(page.read_text(encoding="utf-8").split()) for page in PAGES)  # as `wc -w` counts them
        self.assertLessEqual(words, 40_000, ADVICE)


if __name__ == "__main__":
    unittest.main()
