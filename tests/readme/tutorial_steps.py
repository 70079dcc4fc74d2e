#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Types the C++ of docs/tutorial.md into files, as its reader does.

A block goes into the file that the page has named last: at its end, or above the line that the paragraph before it names.

  tutorial_steps.py check            fails unless the reader ends up with the files in examples/
  tutorial_steps.py write FOLDER...  writes the files as they are at each `build service` but the last, each time into the next folder
"""
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The text before a block, the block's language, and its lines.
BLOCK = re.compile(r"(?ms)(.*?)^```(\w+)\n(.*?)^```$")

Files = dict[str, str]


def inserted(text: str, start: str, block: str) -> str:
    places = [found.start() for found in re.finditer(rf"(?m)^ *{re.escape(start)}", text)]
    if len(places) != 1:
        sys.exit(f"{len(places)} lines begin with `{start}`")
    return text[: places[0]] + block + "\n" + text[places[0] :]


def builds() -> list[tuple[str, Files]]:
    """Each program that the reader builds, with the files at that moment."""
    files: Files = {}
    found = []
    name = ""
    for text, language, block in BLOCK.findall((ROOT / "docs/tutorial.md").read_text(encoding="utf-8")):
        if language == "sh":
            found += [(program, dict(files)) for program in re.findall(r"(?m)^build (\w+)", block)]
            continue
        for named in re.findall(r"`(tutorial_\w+\.[ch]pp)`", text):
            name = named
        if place := re.search(r"insert\s+above\s+`([^`]+)`", text):
            files[name] = inserted(files[name], place[1], block)
        else:
            files[name] = files.get(name, "") + block + "\n"
    return found


def code_of(text: str) -> list[str]:
    """The lines without the empty ones, and without the comment at the top."""
    return [line for line in re.sub(r"\A(//.*\n)*", "", text).splitlines() if line]


def check() -> None:
    """Each program's last build has the finished files. The examples' tests and those of `write` therefore cover all builds."""
    finished = {path.name: code_of(path.read_text(encoding="utf-8")) for path in (ROOT / "examples").glob("tutorial_*")}
    steps = builds()
    if steps[-1][1].keys() != finished.keys():
        sys.exit(f"the reader writes {sorted(steps[-1][1])}, but examples/ has {sorted(finished)}")
    for program, files in dict(steps).items():
        for name, text in files.items():
            if code_of(text) != finished[name]:
                sys.exit(f"at the last `build {program}`, the reader's {name} differs from that in examples/")


def write(folders: list[str]) -> None:
    unfinished = [files for program, files in builds() if program == "service"][:-1]
    if len(unfinished) != len(folders):
        sys.exit(f"the tutorial builds {len(unfinished)} unfinished services, but the tests expect {len(folders)}")
    for folder, files in zip(folders, unfinished):
        Path(folder).mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            Path(folder, name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    if sys.argv[1] == "check":
        check()
    else:
        write(sys.argv[2:])
