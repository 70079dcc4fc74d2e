#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""reuse_objects.py BUILD COMPILER ARGUMENT...: a compiler launcher that takes an object from BUILD instead, if that was made
from the same source with the same definitions. The libraries are half of the time that this project takes to compile."""
import json
import os
import re
import shutil
import sys
from pathlib import Path


def without_root(text):
    """The same text for every folder that the sources lie in. Files that include several sources name that folder."""
    return re.sub(r"/[^\s\"]*/(?=(src|include)\b)", "", text)


def essence(words):
    """What decides what an object means, beside its source: where headers are found, too, or the test could not notice that
    a project which includes this one does not find them. Hardening does not, so the build of a release serves too."""
    return sorted(without_root(word) for word in words if re.match(r"-D(?!_FORTIFY_SOURCE=)|-I|-std=|-fPIC|-fno-|-fsanitize", word))


def made_before(build, words):
    """The same object in the other build, if there is one."""
    if "-o" not in words or "-c" not in words:
        return None
    output, source = (Path(words[words.index(option) + 1]) for option in ("-o", "-c"))
    if "src" not in output.parts:
        return None
    name = Path(*output.parts[output.parts.index("src"):]).as_posix()
    for entry in json.loads((build / "compile_commands.json").read_text(encoding="utf-8")):
        theirs = entry["command"].replace('\\"', '"').split()
        if f"-o {name} " not in entry["command"] or essence(theirs) != essence(words):
            continue
        if without_root(Path(entry["file"]).read_text("utf-8")) == without_root(source.read_text("utf-8")):
            return build / name
    return None


if __name__ == "__main__":
    found = made_before(Path(sys.argv[1]), sys.argv[3:])
    if found is None or not found.is_file():
        os.execvp(sys.argv[2], sys.argv[2:])
    shutil.copyfile(found, sys.argv[sys.argv.index("-o") + 1])
