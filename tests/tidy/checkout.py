# SPDX-License-Identifier: Apache-2.0
"""The files that the checks read."""
import os
from pathlib import Path

SKIPPED_FOLDERS = {".git", ".cache", ".ccache", "build", "__pycache__"}
CODE = (".cpp", ".hpp")
BUILD = (".cmake", "CMakeLists.txt")


class Tree:
    """The files of a checkout, by path relative to its root."""

    def __init__(self, root):
        self.root = Path(root)
        self._texts = {}

    def files(self, *endings):
        found = []
        for folder, below, names in os.walk(self.root):
            # Not looked into: compilers may be at work there, and what is seen is gone the next moment.
            below[:] = [each for each in below if each not in SKIPPED_FOLDERS]
            found += [Path(folder, name) for name in names if name not in SKIPPED_FOLDERS]
        for path in sorted(found):
            if path.is_file() and not path.is_symlink():
                name = path.relative_to(self.root).as_posix()
                if not endings or name.endswith(endings):
                    yield name

    def text(self, name):
        """The file's text; None when it is no text."""
        if name not in self._texts:
            try:
                self._texts[name] = (self.root / name).read_text(encoding="utf-8")
            except UnicodeDecodeError:
                self._texts[name] = None
        return self._texts[name]

    def is_script(self, name):
        text = self.text(name)
        return text is not None and text.startswith("#!")

    def ours(self):
        """Sources, build files and scripts."""
        for name in self.files():
            if name.endswith(CODE + BUILD + (".py", ".sh")) or self.is_script(name):
                yield name
