# SPDX-License-Identifier: Apache-2.0
"""lint.py is shown what it must refuse and what it must let pass, in a small project with a history of its own."""
import io
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from unittest import mock

import lint

LINT = Path(__file__).with_name("lint.py")
ROOT = LINT.parents[2]
USED_AFTER_MOVE = """#include <string>
#include <utility>
inline std::string twice(std::string a) {
  std::string b = std::move(a);
  return a + b;
}
"""
# Each line that ends with "joined" breaks the rule.
COMMAS = """void f(int = 0, int = 0);
bool in_return() { return f(), false; }  // joined
void in_statement(int& a, int& b) { a = 1, b = 2; }  // joined
void in_body(int a) { for (; a < 3; ++a) f(), f(); }  // joined
template <class T> bool in_template(T t) { return t.f(), true; }  // joined
void in_header(int a, int b) { for (a = 0, b = 0; a < 3; ++a, ++b, f()) f(a, b); }
template <class... T> void in_fold(T... t) { (f(t), ...); }
void others() { int a = 0, b = 0; in_fold(a, b, 3); [](auto... t) { (f(t), ...); }(a, b); }
"""


class Lint(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.cache = self.root / "build/cache"
        self.enterContext(mock.patch.dict(os.environ, KAFKA_LINT_CACHE=str(self.cache), KAFKA_LINT_BASE=""))
        for name in (".clang-tidy", "ruff.toml", "tests/tidy/commas.yaml"):
            self.write(name, (ROOT / name).read_text())
        self.write("src/old.cpp", USED_AFTER_MOVE)
        self.write("scripts/old", "#!/bin/bash\ncd $1\n")
        self.git("init", "--quiet")
        self.commit()
        self.since = self.git("rev-parse", "HEAD").strip()

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def git(self, *words):
        identity = ("-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false")
        return subprocess.run(["git", *identity, *words], cwd=self.root, check=True, capture_output=True, text=True).stdout

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=all")

    def lint(self, *words):
        done = subprocess.run([sys.executable, "-B", LINT, "--root", self.root, "--since", self.since, *words],
                              capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    def compiled(self, *sources):
        """As CMake writes it for g++, with a precompiled header; the sources are compiled as one."""
        unit = self.root / "build/release/Unity/unity_0_cxx.cxx"
        self.write(unit, "".join(f'#include "{self.root / source}"\n' for source in sources))
        command = f"ccache g++ -DX=1 -I{self.root}/src -std=c++20 -Wall -Wno-restrict -Winvalid-pch -include none.hxx -c {unit}"
        self.write("build/release/compile_commands.json",
                   json.dumps([{"directory": str(self.root), "file": str(unit), "command": command}]))

    def compiled_apart(self, **options):
        """Each src/NAME.cpp is compiled alone, with its options."""
        self.write("build/release/compile_commands.json", json.dumps([
            {"directory": str(self.root), "file": f"src/{name}.cpp", "command": f"g++ {words}"} for name, words in options.items()]))

    def units_checked(self):
        """Runs clang-tidy on what is new. Returns the names of the sources in each of its runs, and the findings."""
        units, run = [], subprocess.run

        def recording(words, **options):
            units.append("".join(re.findall(r"(\w+)\.cpp", Path(words[words.index("--") - 1]).read_text())))
            return run(words, **options)

        names = lint.files_added(self.root, self.since)
        with mock.patch("subprocess.run", recording), mock.patch("cached.RESULTS", self.cache), redirect_stdout(io.StringIO()) as text:
            passed = lint.lint_cpp(self.root, names, lint.Build(self.root, self.root / "build/release"))
        self.assertEqual(passed, not text.getvalue())
        return sorted(units), text.getvalue()

    def test_sources_that_declare_the_same_name_are_not_tried_together(self):
        self.write("src/d.hpp", "struct limit {};\n")
        for name, text in dict(a="int limit = 1;", b="", c="void limit() {}", d='#include "d.hpp"').items():
            self.write(f"src/{name}.cpp", text + "\nint main() {}\n")
        self.compiled_apart(a="", b="", c="", d="")
        self.assertEqual(self.units_checked(), (["ab", "c", "d"], ""))

    def test_a_definition_separates_only_the_sources_that_use_it(self):
        self.write("src/a.cpp", "")
        self.write("src/b.cpp", "static_assert(KAFKA_X);\n")
        self.write("src/c.cpp", "#ifndef KAFKA_X\nint* none = 0;\n#endif\n")
        self.compiled_apart(a="", b="-DKAFKA_X", c="")
        units, text = self.units_checked()
        self.assertEqual(units, ["ab", "c"])
        self.assertRegex(text, "c.cpp:2:.*modernize-use-nullptr")

    def test_after_an_unforeseen_clash_only_the_later_source_leaves(self):
        for name, text in dict(a="enum { red };", b="enum { red };", c="", d="int* none = 0;").items():
            self.write(f"src/{name}.cpp", text + "\n")
        self.compiled_apart(a="", b="", c="", d="")
        units, text = self.units_checked()
        self.assertEqual(units, ["abcd", "acd", "b"])
        self.assertIn("modernize-use-nullptr", text)
        self.assertNotIn("redefinition", text)

    def test_each_source_that_does_not_compile_is_reported(self):
        self.write("src/a.cpp", "int a = missing;\n")
        self.write("src/b.cpp", "int b = absent;\n")
        self.compiled_apart(a="", b="")
        text = self.units_checked()[1]
        self.assertIn("'missing'", text)
        self.assertIn("'absent'", text)

    def test_only_what_was_added_is_checked(self):
        self.git("mv", "scripts/old", "scripts/moved")
        self.assertEqual(self.lint(), (0, ""))
        self.write("scripts/new", "#!/usr/bin/env bash\ncd $1\n")
        self.commit()
        code, text = self.lint()
        self.assertEqual(code, 1)
        self.assertIn("scripts/new", text)
        self.assertNotIn("moved", text)

    def test_with_a_base_only_changed_sources_are_checked_unless_the_rules_have_changed(self):
        self.write("src/kept.cpp", USED_AFTER_MOVE.replace("twice", "kept"))
        self.write("src/edited.cpp", "")
        self.commit()
        self.write("src/edited.cpp", USED_AFTER_MOVE.replace("twice", "edited"))
        self.write("src/added.cpp", USED_AFTER_MOVE.replace("twice", "added"))
        self.compiled("src/kept.cpp", "src/edited.cpp", "src/added.cpp")

        def reported(base):
            os.environ["KAFKA_LINT_BASE"] = base
            return set(re.findall(r"src/(\w+)\.cpp:\d+:\d+: error", self.lint()[1]))

        self.assertEqual(reported("HEAD"), {"edited", "added"})
        self.assertIn("kept", reported("unknown"))
        self.write(".clang-tidy", (ROOT / ".clang-tidy").read_text() + "# changed\n")
        self.assertIn("kept", reported("HEAD"))

    def test_an_old_file_stays_exempt_after_it_is_renamed_and_rewritten(self):
        self.git("mv", "scripts/old", "scripts/moved")
        self.commit()
        self.write("scripts/moved", "#!/usr/bin/env sh\nls $2\nls $3\n")
        self.commit()
        self.assertEqual(self.lint(), (0, ""))

    def test_a_source_that_passed_is_checked_again_only_after_a_header_changes(self):
        self.write("src/inner.hpp", "using result = int;\n")
        self.write("src/outer.hpp", '#include "inner.hpp"  // for "result"\n')
        self.write("src/user.cpp", '#include "outer.hpp"\nresult none() { return 0; }\n')
        self.compiled("src/user.cpp")
        self.assertEqual(self.lint(), (0, ""))
        (entry,) = self.cache.iterdir()
        os.utime(entry, (0, 0))
        self.assertEqual(self.lint(), (0, ""))
        self.assertEqual([each.stat().st_mtime for each in self.cache.iterdir()], [0])
        self.write("src/inner.hpp", "using result = int*;\n")
        for _ in range(2):
            self.assertIn("modernize-use-nullptr", self.lint()[1])

    def test_a_cached_command_runs_again_only_after_a_failure_or_a_change(self):
        def run():
            done = subprocess.run([sys.executable, "-B", LINT.with_name("cached.py"), "--root", self.root, "--reads", "src", "--",
                                   "sh", "-c", "echo ran; test ! -e src/bad"], cwd=self.root, capture_output=True, text=True)
            return done.returncode, done.stdout

        self.assertEqual([run(), run()], [(0, "ran\n"), (0, "")])
        self.write("src/old.cpp", "")
        self.assertEqual(run(), (0, "ran\n"))
        self.write("src/bad", "")
        self.assertEqual([run(), run()], [(1, "ran\n")] * 2)

    def test_sources_and_headers_are_checked_as_they_are_compiled(self):
        self.write("src/new.hpp", "#pragma once\n" + USED_AFTER_MOVE)
        self.write("src/user.cpp", '#include "new.hpp"\nint* none() { return 0; }\n')
        self.compiled("src/old.cpp", "src/user.cpp")
        code, text = self.lint("--only", "cpp", str(self.root / "src/new.hpp"))
        self.assertEqual(code, 1, text)
        self.assertIn("src/new.hpp:6:10: error: 'a' used after it was moved", text)
        self.assertNotIn("user.cpp", text)
        code, text = self.lint("--only", "cpp", str(self.root / "src/user.cpp"))
        self.assertEqual(code, 1, text)
        self.assertIn("modernize-use-nullptr", text)
        self.assertNotIn("new.hpp", text)

    def test_a_comma_operator_is_rejected_except_in_folds_and_for_headers(self):
        self.write("src/new.cpp", COMMAS)
        self.compiled("src/new.cpp")
        code, text = self.lint("--only", "commas", "--commas-since", self.since)
        self.assertEqual(code, 1, text)
        joined = [str(number) for number, line in enumerate(COMMAS.splitlines(), 1) if line.endswith("joined")]
        self.assertEqual(re.findall(r"new\.cpp:(\d+):\d+: error", text), joined, text)

    def test_old_files_may_keep_their_commas_except_in_the_loops(self):
        sources = ("src/client/loops/a.cpp", "src/client/net/b.cpp")
        for number, source in enumerate(sources):
            self.write(source, f"void f();\nbool g{number}() {{ return f(), false; }}\n")
        self.commit()
        self.since = self.git("rev-parse", "HEAD").strip()
        self.compiled(*sources)
        code, text = self.lint("--commas-since", self.since)
        self.assertEqual(code, 1, text)
        self.assertIn("a.cpp:2", text)
        self.assertNotIn("b.cpp", text)

    def test_sources_and_headers_for_windows_are_skipped(self):
        self.write("src/windows_calls.hpp", "#pragma once\n#include <windows.h>\n")
        self.write("src/socket_windows.cpp", '#include "windows_calls.hpp"\n')
        self.commit()
        self.compiled("src/old.cpp")
        self.assertEqual(self.lint(), (0, ""))

    def test_a_script_may_use_the_variables_of_a_file_that_it_sources(self):
        self.write("scripts/shared.sh", "# shellcheck shell=bash\nexport folder=build\n")
        self.write("scripts/new", '#!/usr/bin/env bash\nsource scripts/shared.sh\necho "$folder"\n')
        self.assertEqual(self.lint(str(self.root / "scripts/new")), (0, ""))

    def test_python_has_annotations_outside_tests(self):
        self.write("tests/a.py", "def f(a):\n    return a\n")
        self.write("scripts/b", "#!/usr/bin/env python3\ndef f(a):\n    return a\n")
        self.commit()
        code, text = self.lint()
        self.assertEqual(code, 1)
        self.assertIn("scripts/b:2: error: Function is missing a type annotation", text)
        self.assertNotIn("tests/a.py", text)
        self.write("tests/a.py", "import os\n")
        self.assertIn("F401", self.lint("--only", "python", str(self.root / "tests/a.py"))[1])

    def test_without_the_history_it_is_skipped_and_says_so(self):
        self.since = "0123456789"
        code, text = self.lint()
        self.assertEqual(code, 77)
        self.assertIn("git fetch --unshallow", text)

    def test_a_build_that_is_not_configured_is_named(self):
        self.write("src/new.cpp", "int a;\n")
        self.commit()
        code, text = self.lint()
        self.assertEqual(code, 1)
        self.assertIn("compile_commands.json is missing", text)


if __name__ == "__main__":
    unittest.main()
