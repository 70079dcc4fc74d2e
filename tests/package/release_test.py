# SPDX-License-Identifier: Apache-2.0
"""scripts/release in a new repository that has only the files which it reads. The binaries take too long to be built here."""

import os
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
VERSION = re.findall(r"project\(asio_kafka VERSION ([\d.]+)", (ROOT / "CMakeLists.txt").read_text())[0]
MINOR = VERSION.rpartition(".")[0]
PLACES = {"ports/asio-kafka/vcpkg.json": [f'"{VERSION}"'], "CHANGELOG.md": [f"## {VERSION}"], "README.md": [f"Version {MINOR}"],
          "docs/getting-started.md": [f"asio_kafka {MINOR}"],
          "docs/building.md": [f"libasio-kafka{MINOR}", f"asio-kafka/{VERSION}", f"asio-kafka-{VERSION}.tar"]}
WITHOUT_CONFIGURATION = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")} | {
    "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}


class Release(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.work / "checkout"
        for name in (*PLACES, ".gitattributes", ".gitignore", "CMakeLists.txt", "scripts/release", "scripts/openssl",
                     "scripts/bill_of_materials.py", "scripts/binaries.py"):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.root / name)
        changes = self.root / "CHANGELOG.md"
        changes.write_text(re.sub(rf"(?m)^(## {VERSION}) .*", r"\1", changes.read_text()))  # as it was before its release
        self.git("init")
        self.commit()

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words], cwd=self.root, env=WITHOUT_CONFIGURATION,
                       capture_output=True, check=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", "A change")

    def edit(self, name, old, new):
        text = (self.root / name).read_text()
        self.assertIn(old, text)
        (self.root / name).write_text(text.replace(old, new, 1))

    def release(self, *options):
        return subprocess.run([self.root / "scripts/release", *options], env=WITHOUT_CONFIGURATION, capture_output=True, text=True, timeout=120)

    def sources(self):
        done = self.release("--sources")
        self.assertEqual(done.returncode, 0, done.stderr)
        return Path(done.stdout.strip())

    def assert_refused(self, text):
        done = self.release()
        self.assertEqual(done.returncode, 1)
        self.assertIn(text, done.stderr)
        self.assertFalse((self.root / "build").exists())

    def test_the_source_archive_of_another_clone_with_other_settings_has_the_same_bytes(self):
        first = self.sources() / f"asio-kafka-{VERSION}.tar.gz"
        self.git("clone", "--config", "tar.umask=077", "--config", "core.autocrlf=true", ".", self.work / "clone")
        self.root = self.work / "clone"
        os.utime(self.root / "README.md", (0, 0))
        self.assertEqual((self.sources() / first.name).read_bytes(), first.read_bytes())
        self.assertEqual(first.read_bytes()[4:8], bytes(4), "the time in gzip's header")
        with tarfile.open(first) as archive:
            self.assertEqual(archive.getmember(f"asio-kafka-{VERSION}/scripts/release").mode, 0o755)

    def test_the_checksums_cover_each_file_and_the_notes_have_that_of_the_sources(self):
        folder = self.sources()
        checked = subprocess.run(["sha256sum", "--check", "SHA256SUMS"], cwd=folder, capture_output=True, text=True, check=True).stdout
        self.assertEqual({line.partition(":")[0] for line in checked.splitlines()}, {path.name for path in folder.iterdir()} - {"SHA256SUMS"})
        checksum = re.findall(r"(\w+)  asio-kafka-", (folder / "SHA256SUMS").read_text())[0]
        self.assertIn(f"URL_HASH SHA256={checksum})", (folder / "NOTES.md").read_text())

    def test_the_notes_have_only_the_changes_of_this_version_and_no_links_into_the_sources(self):
        (self.root / "CHANGELOG.md").write_text(f"# Changes\n\n## {VERSION}\n\nSee [this\npage](docs/a.md#b).\n\n### Fixed\n\nNew.\n\n## 0.0.1\n\nOld.\n")
        self.commit()
        self.assertEqual((self.sources() / "NOTES.md").read_text().partition("## Changes\n\n")[2], "See this\npage.\n\n### Fixed\n\nNew.\n")

    def test_a_changed_or_new_file_is_refused(self):
        self.edit("README.md", "#", "##")
        self.assert_refused("not committed:\n M README.md")
        self.commit()
        (self.root / "new.cpp").touch()
        self.assert_refused("not committed:\n?? new.cpp")

    def test_another_version_in_any_place_is_refused(self):
        for name, texts in PLACES.items():
            for text in texts:
                with self.subTest(text):
                    self.edit(name, text, text.replace(MINOR, "77.7"))
                    self.commit()
                    self.assert_refused(f"{name} has 77.7")
                    self.git("reset", "--hard", "HEAD~")

    def test_a_page_that_no_longer_names_the_version_is_refused(self):
        self.edit("README.md", f"Version {MINOR}", "It")
        self.commit()
        self.assert_refused("README.md names no version")

    def test_a_tag_is_accepted_only_if_it_has_this_version_and_this_commit(self):
        self.git("tag", "v77.7.0")
        self.assert_refused("the commit has the tag v77.7.0")
        self.commit()
        self.git("tag", "--annotate", "--message", "A release", f"v{VERSION}")
        self.commit()
        self.assert_refused(f"the tag v{VERSION} is at another commit")
        self.git("checkout", f"v{VERSION}")
        self.sources()

    def test_a_version_that_the_changelog_lists_as_released_is_refused(self):
        self.edit("CHANGELOG.md", f"## {VERSION}", f"## {VERSION} (commit 1234abc)")
        self.commit()
        self.assert_refused("already released, as commit 1234abc")

    def test_a_warning_is_given_only_after_the_support_of_openssl_has_ended(self):
        for day, warns in (("9999-12-31", False), ("2020-01-02", True)):
            script = self.root / "scripts/openssl"
            script.write_text(re.sub(r"(?m)^supported_until=.*", f"supported_until={day}", script.read_text()))
            self.commit()
            done = self.release("--sources")
            self.assertEqual((done.returncode, f"support ended on {day}" in done.stderr), (0, warns), done.stderr)

    def test_a_failing_step_leaves_no_folder_with_the_name_of_the_release(self):
        (self.root / "scripts/setup").symlink_to(shutil.which("false"))
        self.commit()
        done = self.release()
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertEqual([path.name for path in (self.root / "build/publish").iterdir()], ["unfinished"])


if __name__ == "__main__":
    unittest.main()
