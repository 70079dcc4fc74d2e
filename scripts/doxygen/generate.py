# SPDX-License-Identifier: Apache-2.0
"""Generates the API reference in DIRECTORY/html. Fails if Doxygen prints a warning or a link is broken."""
import argparse
import html
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import headers
from pages import Pages

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
THEME = Path("/usr/share/doxygen-awesome-css/doxygen-awesome.css")


def prepare(directory: Path) -> None:
    """Writes Doxygen's input."""
    for part in ("kafka", "fragments"):
        (directory / part).mkdir(parents=True)
    for header in (ROOT / "include/kafka").glob("*.hpp"):
        (directory / "kafka" / header.name).write_text(headers.for_doxygen(header.read_text(encoding="utf-8")), encoding="utf-8")
    (directory / "pages.dox").write_text(Pages(ROOT, directory / "fragments").for_doxygen(), encoding="utf-8")
    for name in ("layout.xml", "namespaces.dox", "style.css"):
        shutil.copy(HERE / name, directory)


def anchors_in(site: Path) -> dict[Path, set[str]]:
    return {page.resolve(): set(re.findall(r'\b(?:id|name)="([^"]*)"', page.read_text(encoding="utf-8"))) for page in site.glob("*.html")}


def repair_links(site: Path) -> None:
    """Doxygen makes a link of a setting's value such as file:PATH. Its menu looks for a function on the page of its header, although
    it is on that of its namespace."""
    for page in site.glob("*.html"):
        text, count = re.subn(r'<a href="file:[^"]*">(.*?)</a>', r"\1", page.read_text(encoding="utf-8"))
        if count:
            page.write_text(text, encoding="utf-8")
    places = {anchor: page.name for page, anchors in anchors_in(site).items() if page.name.startswith("namespace") for anchor in anchors}
    for menu in site.glob("*_8hpp.js"):
        text = re.sub(r"(\w+_8hpp\.html)#(\w+)", lambda link: f"{places.get(link[2], link[1])}#{link[2]}", menu.read_text(encoding="utf-8"))
        menu.write_text(text, encoding="utf-8")


def links_in(file: Path) -> set[str]:
    text = file.read_text(encoding="utf-8")
    if file.suffix == ".html":
        return set(re.findall(r'<\w[^<>]* (?:href|src)="([^"]+)"', text))
    # An entry of a menu is a list that begins with its title and its link.
    return set(re.findall(r'\[ "(?:[^"\\]|\\.)*", "([^"]+)"', text))


def broken_links(site: Path) -> Iterator[str]:
    anchors = anchors_in(site)
    for file in sorted([*anchors, *site.resolve().glob("*.js")]):
        for link in sorted(links_in(file)):
            if re.match(r"(?!file:)\w+:", link):
                continue
            path, _, anchor = html.unescape(link).partition("#")
            target = file.parent / path if path else file
            if not target.is_file() or (anchor and anchor not in anchors.get(target, ())):
                yield f"{file.name}: broken link to {link}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", metavar="DIRECTORY", type=Path)
    directory = parser.parse_args().directory.resolve()
    if missing := [program for program in ("doxygen", "cmark-gfm") if not shutil.which(program)]:
        sys.exit(f"reference: cannot find {' and '.join(missing)}; run scripts/setup --for reference")
    if not THEME.is_file():
        print(f"reference: {THEME} is missing; using Doxygen's default style", file=sys.stderr)

    for part in ("input", "html"):
        shutil.rmtree(directory / part, ignore_errors=True)
    prepare(directory / "input")
    version = re.findall(r"project\(asio_kafka VERSION ([\d.]+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))[0]
    variables = {"KAFKA_VERSION": version, "KAFKA_THEME": str(THEME) if THEME.is_file() else ""}
    if subprocess.run(["doxygen", HERE / "Doxyfile"], cwd=directory, env=os.environ | variables).returncode != 0:
        return 1
    repair_links(directory / "html")
    if broken := list(broken_links(directory / "html")):
        sys.exit("\n".join(broken))
    print(f"reference: {directory / 'html/index.html'}", file=sys.stderr)
    return 0


if __name__ == "__main__":
    sys.exit(main())
