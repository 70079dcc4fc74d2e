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


def broken_links(site: Path) -> Iterator[str]:
    texts = {page.resolve(): page.read_text(encoding="utf-8") for page in sorted(site.glob("*.html"))}
    anchors = {page: set(re.findall(r'\b(?:id|name)="([^"]*)"', text)) for page, text in texts.items()}
    for page, text in texts.items():
        for link in sorted(set(re.findall(r'<\w[^<>]* (?:href|src)="([^"]+)"', text))):
            if re.match(r"\w+:", link):
                continue
            path, _, anchor = html.unescape(link).partition("#")
            target = page.parent / path if path else page
            if not target.is_file() or (anchor and anchor not in anchors.get(target, ())):
                yield f"{page.name}: broken link to {link}"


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
    if broken := list(broken_links(directory / "html")):
        sys.exit("\n".join(broken))
    print(f"reference: {directory / 'html/index.html'}", file=sys.stderr)
    return 0


if __name__ == "__main__":
    sys.exit(main())
