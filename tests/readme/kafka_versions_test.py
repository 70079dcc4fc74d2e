# SPDX-License-Identifier: Apache-2.0
"""The manual and the embedded cluster agree with scripts/kafka-versions.txt."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TESTED = (ROOT / "scripts/kafka-versions.txt").read_text().splitlines()[0].split()
NEWEST = TESTED[0].rpartition(".")[0]
VERSION = r"\d+\.\d+\.\d+"


def statements(pattern):
    """The page and the text of each match in the manual, whatever its line breaks."""
    for page in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        for found in re.findall(pattern, " ".join(page.read_text().split())):
            yield page.relative_to(ROOT).as_posix(), found


class KafkaVersions(unittest.TestCase):
    def test_the_newest_version_comes_first(self):
        self.assertEqual(TESTED, sorted(TESTED, key=lambda version: [int(part) for part in version.split(".")], reverse=True))

    def test_each_list_of_tested_versions_is_that_of_the_file(self):
        lists = list(statements(rf"tested (?:against|on|with) (?:Apache )?Kafka ({VERSION}(?:(?:,| and|, and) {VERSION})*)"))
        self.assertIn("docs/protocol.md", dict(lists))
        for page, text in lists:
            with self.subTest(page):
                self.assertEqual(re.findall(VERSION, text), TESTED)

    def test_the_embedded_cluster_behaves_like_the_newest_version_by_default(self):
        header = (ROOT / "include/kafka/fake_cluster.hpp").read_text()
        self.assertEqual(re.findall(r'broker_version = "(.*)";', header), [NEWEST])
        for page, release in statements(r"behaves like Kafka (\d+\.\d+)"):
            with self.subTest(page):
                self.assertEqual(release, NEWEST)


if __name__ == "__main__":
    unittest.main()
