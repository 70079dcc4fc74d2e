#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""README.md and docs/ must tell the truth: `snippet` extracts README's first program, `table` compares the table of APIs,
`blocks` looks for each piece of C++ in a program under examples/, all of which are compiled and run, and `links` follows the links
of all pages."""
import pathlib
import re
import subprocess
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
README = ROOT / "README.md"
PROTOCOL = ROOT / "src/protocol/README.md"
TABLE = re.compile(r"(<!-- api table:[^\n]*-->\n)(.*?)(<!-- end of api table -->)", re.S)


def snippet(out):
    programs = re.findall(r"```cpp\n(.*?)```", README.read_text(), re.S)
    if not programs or "int main(" not in programs[0]:
        sys.exit("README.md does not begin with a program")
    pathlib.Path(out).write_text(programs[0])


def table(tool, update):
    wanted = subprocess.run([tool], check=True, capture_output=True, text=True).stdout
    text = PROTOCOL.read_text()
    found = TABLE.search(text)
    if not found:
        sys.exit(f"{PROTOCOL.name} has no table of APIs")
    if update:
        PROTOCOL.write_text(text[: found.start(2)] + "\n" + wanted + "\n" + text[found.end(2) :])
    elif found.group(2).strip() != wanted.strip():
        sys.exit(f"the table of APIs is out of date; run: {sys.argv[0]} table {tool} --update")


def plain(text):
    """Without indentation and line breaks, which differ between a page and a program."""
    return " ".join(text.split())


def blocks():
    programs = [plain(path.read_text()) for path in sorted((ROOT / "examples").glob("*.[ch]pp"))]
    missing = [
        f"{page.relative_to(ROOT)}:\n{textwrap.indent(block, '  ')}"
        for page in [README, *sorted((ROOT / "docs").glob("*.md"))]
        for block in re.findall(r"```cpp\n(.*?)```", page.read_text(), re.S)[page == README :]
        if not any(plain(block) in program for program in programs)
    ]
    if missing:
        sys.exit("no program under examples/ has these lines:\n" + "\n".join(missing))


def anchors(page):
    """Of the headings, as GitHub makes them."""
    text = re.sub(r"(?ms)^```.*?^```", "", page.read_text())
    titles = [re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", title) for title in re.findall(r"(?m)^#+ (.*)$", text)]
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def links():
    pages = [ROOT / name for name in ("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")]
    for folder in ("docs", "examples", "bench", "cli", "cmake", "src", "tests"):
        pages += sorted((ROOT / folder).rglob("*.md"))
    faults, linked = [], set()
    for page in pages:
        for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"(?ms)^```.*?^```", "", page.read_text())):
            if re.match(r"\w+:", link):
                continue
            path, _, anchor = link.partition("#")
            target = (page.parent / path).resolve() if path else page
            if not target.exists() or (anchor and anchor not in anchors(target)):
                faults.append(f"{page.relative_to(ROOT)}: {link} leads nowhere")
            linked.add((page, target))
    index = ROOT / "examples/README.md"
    faults += [
        f"{index.relative_to(ROOT)} does not list {program.name}"
        for program in sorted(index.parent.glob("*.cpp"))
        if (index, program) not in linked
    ]
    if faults:
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    if sys.argv[1] == "snippet":
        snippet(sys.argv[2])
    elif sys.argv[1] == "blocks":
        blocks()
    elif sys.argv[1] == "links":
        links()
    else:
        table(sys.argv[2], "--update" in sys.argv[3:])
