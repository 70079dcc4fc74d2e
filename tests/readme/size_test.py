# SPDX-License-Identifier: Apache-2.0
"""The manual, and all Markdown together, stay within the limits that CONTRIBUTING.md sets."""
import os
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The table of settings is generated, and counts only towards all Markdown.
MANUAL = [ROOT / "README.md", *(page for page in (ROOT / "docs").rglob("*.md") if page.name != "configuration.md")]
IGNORED_FOLDERS = {".git", ".cache", ".ccache", "build"}
ADVICE = "make room by deleting rare cases, not by moving text or compressing sentences"


def words_in(pages: Iterable[Path]) -> int:
    """As `wc -w` counts them."""
    return sum(len(page.read_text(encoding="utf-8").split()) for page in pages)


def pages_outside_builds(root: Path) -> set[Path]:
    """A build folder of any name can hold the pages of other projects."""
    pages: set[Path] = set()
    for folder, below, names in os.walk(root):
        below[:] = [name for name in below if name not in IGNORED_FOLDERS and not Path(folder, name, "CMakeCache.txt").exists()]
        pages.update(Path(folder, name) for name in names if name.endswith(".md"))
    return pages


def all_pages(root: Path) -> set[Path]:
    """In a clone, this also leaves out what git ignores."""
    pages = pages_outside_builds(root)
    if not (root / ".git").exists() or shutil.which("git") is None:
        return pages
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", "*.md"]
    listed = subprocess.run(command, cwd=root, capture_output=True, encoding="utf-8", check=False)
    if listed.returncode != 0:  # git refuses the clone of another user
        return pages
    return pages & {root / name for name in listed.stdout.split("\0")}


class Size(unittest.TestCase):
    def test_the_manual_has_at_most_42_pages(self) -> None:
        self.assertLessEqual(len(MANUAL), 42, ADVICE)

    def test_the_manual_has_at_most_40000_words(self) -> None:
        self.assertLessEqual(words_in(MANUAL), 40_000, ADVICE)

    def test_all_markdown_has_at_most_92000_words(self) -> None:
        pages = all_pages(ROOT)
        self.assertGreater(pages, set(MANUAL))
        self.assertLessEqual(words_in(pages), 92_000, ADVICE)

    def test_without_git_all_pages_count_except_those_of_builds(self) -> None:
        counted = ["README.md", ".github/notes.md", "src/client/README.md"]
        others = ["build/README.md", "out/CMakeCache.txt", "out/_deps/README.md", "src/notes.txt"]
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            for name in counted + others:
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).touch()
            self.assertEqual(all_pages(root), {root / name for name in counted})


if __name__ == "__main__":
    unittest.main()
