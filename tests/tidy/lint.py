#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the linters on files that were added to the project since they came: clang-tidy, ruff and mypy, shellcheck.
A second run of clang-tidy rejects comma operators in the loops, in the code beneath them, and in files added after 0.12.0.

A file that has passed is checked again only if it, a file that it includes, its options or the linter have changed.
clang-tidy also skips the files that are as in the commit $KAFKA_LINT_BASE, unless its configuration has changed.
With FILEs exactly these are checked. Ends with 77, which ctest reports as
skipped, where git cannot say what is new: in a shallow clone, or in sources without their history. All other tests can
run there.
"""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from functools import cache, cached_property
from pathlib import Path

from cached import CACHE, Results, identity_of, record_pass
from checkout import Tree

SKIPPED = 77
CPP = (".cpp", ".hpp")
# A build here has neither the commands of these nor the headers that they include: those of Windows, and of Avro C++.
COMPILED_ELSEWHERE = re.compile(r"_windows\.cpp$|/windows_\w+\.hpp$|^bench/typed/avro_cpp\.cpp$")
# How many sources are checked as one unit, at most. This limits memory, and the work that an unforeseen clash wastes.
TOGETHER = 70
# No comma operator joins statements in these folders, and in files that are new since this commit.
WITHOUT_COMMAS = ("src/client/loops/", "src/client/progress/", "src/client/share/")
COMMAS_SINCE = "5d775f3a"
# Each program defines one of these, so they are renamed.
ENTRY_POINTS = ("main", "LLVMFuzzerTestOneInput")
# A name that is declared at namespace scope, where clang-format does not indent.
DECLARED = re.compile(r"(?m)^(?!namespace |using namespace |template )[a-z\[][^(={;\n]*? (\w+)(?: final)?(?:[({;\[]| [={:])")
RENAMES_BOOST = "src/io/private_asio.hpp"
# These silence false alarms of g++ in some targets.
FOR_GCC = ("-Wno-array-bounds", "-Wno-maybe-uninitialized", "-Wno-stringop-overflow", "-Wno-subobject-linkage")
# With these, clang-tidy needs a tenth less time.
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}
# Where scripts/setup puts them.
INSTALLED = CACHE / "linters/bin"


class Unavailable(Exception):
    """Something that the check needs is missing."""


def program(name: str) -> str:
    found = shutil.which(name, path=str(INSTALLED)) or shutil.which(name)
    if found is None:
        raise Unavailable(f"{name} is not installed: scripts/setup --for lint brings it")
    return found


def files_added(root: Path, since: str) -> list[str] | None:
    """Files that are new since that commit, those that only moved left out; None if git does not know the commit."""

    def git(*words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["git", "-C", str(root), *words], capture_output=True, text=True)

    if shutil.which("git") is None or git("merge-base", "--is-ancestor", since, "HEAD").returncode != 0:
        return None

    def listed(*words: str) -> list[str]:
        done = git(words[0], "-z", *words[1:])
        done.check_returncode()
        return [word for word in done.stdout.split("\0") if word.strip()]

    # Commit by commit: after enough edits, a renamed file no longer resembles its original.
    renamed = ("-M", "-l0", "--diff-filter=R", "--name-status")
    renames = listed("log", *renamed, "--format=", "--topo-order", "--reverse", f"{since}..HEAD") + listed("diff", *renamed, "HEAD")
    exempt = set(listed("ls-tree", "-r", "--name-only", since))
    for before, after in zip(renames[1::3], renames[2::3]):
        if before in exempt:
            exempt.add(after)
    added = listed("diff", "-M", "-l0", "--diff-filter=A", "--name-only", since) + listed("ls-files", "--others", "--exclude-standard")
    return [name for name in added if name not in exempt and (root / name).is_file()]


def without_unchanged(root: Path, names: list[str], base: str, config: str) -> list[str]:
    """All of them if git does not know that commit."""
    commands = (["diff", "-z", "--name-only", base, "--"], ["ls-files", "-z", "--others", "--exclude-standard"])
    done = [subprocess.run(["git", "-C", str(root), *words], capture_output=True, text=True) for words in commands]
    changed = {name for each in done for name in each.stdout.split("\0")}
    if any(each.returncode != 0 for each in done) or config in changed:
        return names
    return [name for name in names if name in changed]


def has_interpreter(path: Path, pattern: str) -> bool:
    with path.open("rb") as file:
        return re.match(rb"#!.*\b" + pattern.encode() + rb"\b", file.readline(200)) is not None


class Build:
    """How a configured build compiles our sources."""

    def __init__(self, root: Path, folder: Path) -> None:
        self.root = root
        self.folder = folder
        self.included: dict[str, set[str]] = {}

    @cached_property
    def commands(self) -> dict[str, tuple[Path, str]]:
        """For each source what is compiled, itself or a file that includes it beside others, and by which command."""
        database = self.folder / "compile_commands.json"
        if not database.is_file():
            raise Unavailable(f"{database} is missing: configure that build, or name another one with --build")
        found: dict[str, tuple[Path, str]] = {}
        for entry in json.loads(database.read_text(encoding="utf-8")):
            unit = Path(entry["directory"], entry["file"])
            sources = [str(unit)]
            if "Unity" in unit.parts and unit.is_file():
                sources = re.findall(r'#include "(.+)"', unit.read_text(encoding="utf-8"))
            for source in map(Path, sources):
                if source.is_relative_to(self.root):
                    found.setdefault(source.relative_to(self.root).as_posix(), (unit, entry["command"]))
        return found

    def command_of(self, source: str) -> tuple[Path, str]:
        """The same for one source; what only other configurations compile goes by the library's flags."""
        if source in self.commands:
            return self.commands[source]
        if source.endswith(("_off.cpp", "_off_test.cpp", "/own_openssl.cpp", "/own_unwinder.cpp")) or source.startswith(("tests/fuzz/", "tests/targets/")):
            like = "tests/unit/net/session_test.cpp" if source.startswith("tests/unit/") else "src/net/session.cpp"
            return self.root / source, f"{self.commands[like][1]} {shlex.quote(f'-I{self.root}/tests')} {shlex.quote(f'-I{self.root}')}"
        raise Unavailable(f"{self.folder} does not compile {source}: configure it again")

    @cached_property
    def include_folders(self) -> set[str]:
        """The folders of ours in which any source looks for headers."""
        named = {folder for _, command in self.commands.values() for folder in re.findall(r'(?:-I|-isystem )("[^"]+"|\S+)', command)}
        paths = [Path(folder.strip('"')) for folder in named]
        return {os.path.relpath(path, self.root) for path in paths if path.is_relative_to(self.root)} | {"tests", "."}

    def included_by(self, name: str) -> set[str]:
        """The files of ours that a source or header names."""
        if name not in self.included:
            path = self.root / name
            headers = re.findall(r'(?m)^# *include ["<](.+?)[">]', path.read_text(encoding="utf-8")) if path.is_file() else []
            folders = (*self.include_folders, os.path.dirname(name) or ".")
            places = {os.path.normpath(f"{folder}/{header}") for header in headers if "." in header for folder in folders}
            self.included[name] = {place for place in places if os.path.isfile(f"{self.root}/{place}")}
        return self.included[name]

    def parts_of(self, source: str) -> set[str]:
        """The files of ours that are compiled with `source`."""
        seen: set[str] = set()
        waiting = [source]
        while waiting:
            name = waiting.pop()
            if name not in seen:
                seen.add(name)
                waiting += self.included_by(name)
        return seen

    def sources_for(self, wanted: list[str]) -> list[str]:
        """The wanted sources, and for each wanted header that none of them includes another one that does."""
        sources = [name for name in wanted if name.endswith(".cpp")]
        headers = {name for name in wanted if name.endswith(".hpp")}.difference(*map(self.parts_of, sources))
        parts = {name: self.parts_of(name) for name in self.commands} if headers else {}
        for name in sorted(parts, key=lambda each: len(parts[each])):
            if headers & parts[name]:
                headers -= parts[name]
                sources.append(name)
        if headers:
            raise Unavailable(f"no source includes {', '.join(sorted(headers))}")
        return sources

    def options_of(self, source: str) -> list[str]:
        return understood(self.command_of(source)[1])

    def meanings_in(self, source: str) -> dict[str, str]:
        """The values of the macros that a source uses, and where its names are declared. Sources that disagree would clash."""
        parts = self.parts_of(source)
        # What the build compiles together does not clash.
        unit = str(self.command_of(source)[0])
        meanings = {key: unit for name in names_in(self.root / source) for key in (name, f"the definition of {name}")}
        meanings |= {name: "a header" for part in parts - {source} for name in names_in(self.root / part)}
        if any("#include <boost/" in text_of(self.root / part) for part in parts) or RENAMES_BOOST in parts:
            meanings["namespace boost"] = "renamed" if RENAMES_BOOST in parts else "as usual"
        defined = {word[2:].partition("=")[0]: word for word in self.options_of(source) if word.startswith("-D")}
        return meanings | {macro: defined.get(macro, "") for part in parts for macro in macros_in(self.root / part)}

    def units_of(self, sources: list[str]) -> list[list[str]]:
        """Related sources come together unless they would clash, because what they include takes most of the time."""
        units: list[tuple[list[str], dict[str, str]]] = []
        for source in sources:
            meanings = {
                "the folder": "/".join(source.split("/")[:-1][: 2 if source.startswith(("src/", "tests/")) else 1]),
                # What only other configurations compile may define what others do.
                "is built": str(source in self.commands),
                "the options": str(sorted(word for word in self.options_of(source) if not word.startswith(("-DKAFKA_", "-I", "-isystem")))),
            } | self.meanings_in(source)
            for members, agreed in units:
                if len(members) < TOGETHER and all(agreed.get(name, meaning) == meaning for name, meaning in meanings.items()):
                    members.append(source)
                    agreed.update(meanings)
                    break
            else:
                units.append(([source], meanings))
        # The longest first, so that no processor waits for the last one.
        return sorted((members for members, _ in units), key=len, reverse=True)


@cache
def text_of(path: Path) -> str:
    return path.read_text(encoding="utf-8")


@cache
def names_in(path: Path) -> set[str]:
    """An estimate: a mistake only costs time."""
    return set(DECLARED.findall(text_of(path))).difference(ENTRY_POINTS, ["final", "operator"])


@cache
def macros_in(path: Path) -> set[str]:
    return set(re.findall(r"KAFKA_\w+", text_of(path)))


@cache
def understood(command: str) -> list[str]:
    """Definitions, folders, the standard and warnings; without what is for g++ alone, such as precompiled headers."""
    kept = []
    words = iter(shlex.split(command))
    for word in words:
        if word == "-isystem":
            kept.append(word + next(words))
        elif word.startswith(("-D", "-I", "-std=", "-W")) and word not in ("-Werror", "-Winvalid-pch", *FOR_GCC):
            kept.append(word)
    if "-Wno-unused-result" in kept:
        kept.append("-Wno-unused-value")  # clang's name for it, which must follow -Wall
    return [*kept, "-Wno-unknown-warning-option"]


def split_at_errors(root: Path, sources: list[str], output: str) -> tuple[list[str], list[str]]:
    """The sources that did not compile, and the others. Two halves if the errors name none of them, or all."""
    broken = set()
    for error in re.split(r"(?m)^(?=.+:\d+: error: )", output):
        # An error in a header has notes that name the sources. Of two that clash, the later one leaves.
        if "[clang-diagnostic-error]" in error:
            broken.update([source for source in sources if f"{root / source}:" in error][-1:])
    if len(broken) in (0, len(sources)):
        broken = set(sources[len(sources) // 2 :])
    return [source for source in sources if source in broken], [source for source in sources if source not in broken]


def lint_cpp(root: Path, names: list[str], build: Build, config: str = ".clang-tidy") -> bool:
    wanted = [name for name in names if name.endswith(CPP) and not COMPILED_ELSEWHERE.search(name)]
    # opentelemetry-cpp is optional.
    wanted = [name for name in wanted if "/opentelemetry" not in name or name in build.commands]
    if base := os.environ.get("KAFKA_LINT_BASE"):
        wanted = without_unchanged(root, wanted, base, config)
    if not wanted:
        return True
    tidy = program("clang-tidy")
    shown = json.dumps([{"name": str(root / name)} for name in wanted])
    results = Results(root)
    # The compiler brings the standard library's headers.
    tools = [identity_of(tidy), identity_of("c++")]

    def entry_of(source: str) -> Path:
        parts = build.parts_of(source)
        words = [*tools, *build.options_of(source), *sorted(parts.intersection(wanted))]
        return results.entry(words, [*parts, config, __file__])

    entries = {source: entry_of(source) for source in build.sources_for(wanted)}

    def check(sources: list[str]) -> tuple[bool, str]:
        with tempfile.NamedTemporaryFile("w", suffix=".cpp") as unit:
            for number, source in enumerate(sources):
                unit.writelines(f"#undef {name}\n#define {name} {name}_{number}\n" for name in ENTRY_POINTS)
                unit.write(f'#include "{root / source}"\n')
            unit.flush()
            # A local name of one source may be another's, and the result must not depend on which sources are cached.
            merged = ["-Wno-shadow", "-Wno-return-type", "-ferror-limit=0"]
            options = dict.fromkeys(word for source in sources for word in build.options_of(source))
            words = [tidy, "--quiet", "--experimental-custom-checks", f"--config-file={root / config}", "--header-filter=.*",
                     f"--line-filter={shown}", unit.name, "--", *options, *merged]
            done = subprocess.run(words, cwd=root, env=HUGE_PAGES | os.environ, capture_output=True, text=True)
        if len(sources) > 1 and "[clang-diagnostic-error]" in done.stdout:  # perhaps a name that two of them have
            # After an error, clang omits some warnings, so the other sources are checked again too.
            again = [check(part) for part in split_at_errors(root, sources, done.stdout)]
            return all(right for right, _ in again), "".join(text for _, text in again)
        if done.returncode == 0:
            for source in sources:
                record_pass(entries[source])
        # Standard error counts what is not shown; it matters where nothing else says what is wrong.
        return done.returncode == 0, done.stdout or ("" if done.returncode == 0 else done.stderr)

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        outcomes = list(pool.map(check, build.units_of([source for source, entry in entries.items() if not entry.exists()])))
    print("".join(dict.fromkeys(text for _, text in outcomes)), end="")
    return all(right for right, _ in outcomes)


def files_without_commas(root: Path, since: str) -> list[str]:
    """Those of the folders include files that the other linters leave out."""
    in_folders = [name for name in Tree(root).files(*CPP) if name.startswith(WITHOUT_COMMAS)]
    return sorted({*in_folders, *(files_added(root, since) or [])})


def lint_commas(root: Path, names: list[str], build: Build) -> bool:
    return lint_cpp(root, names, build, "tests/tidy/commas.yaml")


def passes(root: Path, command: list[str], reads: list[str], environment: dict[str, str] | None = None) -> bool:
    entry = Results(root).entry([*command, identity_of(command[0])], reads)
    if not entry.exists():
        if subprocess.run(command, cwd=root, env=environment).returncode != 0:
            return False
        record_pass(entry)
    return True


def lint_python(root: Path, names: list[str], _build: Build) -> bool:
    wanted = [name for name in names if name.endswith(".py") or has_interpreter(root / name, r"python\d?")]
    if not wanted:
        return True
    is_clean = passes(root, [program("ruff"), "check", "--quiet", "--no-cache", *wanted], [*wanted, "ruff.toml"])
    typed = [program("mypy"), "--no-error-summary", "--disallow-untyped-defs", "--ignore-missing-imports"]
    modules = [name for name in Tree(root).files(".py") if not name.startswith("tests/")]
    with tempfile.TemporaryDirectory() as types:  # most of the time goes into the standard library's
        environment = os.environ | {"MYPY_CACHE_DIR": types}
        # One at a time: programs without an ending are all the module __main__.
        return all([is_clean, *(passes(root, [*typed, name], [name, *modules], environment)
                                for name in wanted if not name.startswith("tests/"))])


def lint_shell(root: Path, names: list[str], _build: Build) -> bool:
    wanted = [name for name in names if name.endswith(".sh") or has_interpreter(root / name, "(ba|da)?sh")]
    return not wanted or passes(root, [program("shellcheck"), "-x", *wanted], [*wanted, *Tree(root).files(".sh")])


def main() -> int:
    linters = {"cpp": lint_cpp, "commas": lint_commas, "python": lint_python, "shell": lint_shell}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2])
    parser.add_argument("--since", metavar="COMMIT", default="f418980", help="the last one before the linters came")
    parser.add_argument("--commas-since", metavar="COMMIT", default=COMMAS_SINCE, help="the same for the rule against commas")
    parser.add_argument("--build", type=Path, metavar="FOLDER", help="a configured build; build/release unless given")
    parser.add_argument("--only", choices=linters)
    parser.add_argument("files", nargs="*", metavar="FILE")
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    given = [Path(name).resolve().relative_to(root).as_posix() for name in arguments.files]
    names = given or files_added(root, arguments.since)
    if names is None:
        print(f"skipped: {arguments.since} is not in git's history here; in a shallow clone: git fetch --unshallow")
        return SKIPPED
    build = Build(root, (arguments.build or root / "build/release").resolve())
    files = dict.fromkeys(linters, names)
    files["commas"] = [name for name in files_without_commas(root, arguments.commas_since) if name in given or not given]
    try:
        results = [lint(root, files[kind], build) for kind, lint in linters.items() if arguments.only in (None, kind)]
    except Unavailable as why:
        print(f"lint.py: {why}", file=sys.stderr)
        return 1
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
