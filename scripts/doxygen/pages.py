# SPDX-License-Identifier: Apache-2.0
"""Turns the README, docs/ and every file that they link to into Doxygen pages.

Doxygen's Markdown differs from the dialect that the pages are written in, so cmark-gfm renders them. Doxygen receives the
headings, which it needs for navigation and search, and the C++, which it links to the API. The rest is included as HTML.
"""
import base64
import html
import mimetypes
import re
import subprocess
import textwrap
from pathlib import Path
from urllib.parse import unquote

# The chapter for the files of each directory.
CHAPTERS = {"docs": "Guide", "examples": "Examples"}
OTHER_CHAPTER = "Project"
PART = re.compile(r'<h(?P<level>\d)>(?P<title>.*?)</h\d>|<pre><code class="language-cpp">(?P<code>.*?)</code></pre>', re.S)


def plain_text(markup: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


def escaped(title: str) -> str:
    return re.sub(r'[\\@&$#<>%"]|--', r"\\\g<0>", title)


def embedded(image: Path) -> str:
    """The image as a data URL. Doxygen does not copy the files that included HTML refers to."""
    return f"data:{mimetypes.guess_type(image.name)[0]};base64,{base64.b64encode(image.read_bytes()).decode()}"


class Pages:
    def __init__(self, root: Path, fragments: Path) -> None:
        self.root = root
        self.fragments = fragments
        self.fragment_count = 0
        self.readme = root / "README.md"
        self.files = [self.readme]

    def name_of(self, file: Path) -> str:
        if file == self.readme:
            return "index"
        return re.sub(r"[^a-z0-9]+", "-", file.relative_to(self.root).as_posix().removesuffix(".md").lower())

    def fragment(self, text: str, suffix: str) -> str:
        self.fragment_count += 1
        name = f"{self.fragment_count}{suffix}"
        (self.fragments / name).write_text(text, encoding="utf-8")
        return name

    def address(self, page: Path, link: str) -> str:
        """Where a link leads in the reference. Its target becomes a page, unless it is a public header."""
        if re.match(r"\w+:", link):
            return link
        path, _, anchor = unquote(link).partition("#")
        target = (page.parent / path).resolve() if path else page
        if target == self.root / "docs":
            return "guide.html"
        if target.is_dir():
            target /= "README.md"
        if not target.is_file() or not target.is_relative_to(self.root):
            raise SystemExit(f"reference: {page.relative_to(self.root)} links to {link}, which is not a file of the project")
        if target.parent == self.root / "include/kafka":
            return target.name.replace("_", "__").replace(".", "_8") + ".html"
        if target not in self.files:
            self.files.append(target)
        name = self.name_of(target)
        return f"{name}.html#{name}_{anchor}" if anchor else f"{name}.html"

    def included_html(self, page: Path, markup: str) -> str:
        markup = re.sub(r'<a href="([^"]*)"', lambda link: f'<a href="{self.address(page, link[1])}"', markup)
        markup = re.sub(r'<img src="([^":]*)"', lambda image: f'<img src="{embedded(page.parent / unquote(image[1]))}"', markup)
        # Long names may wrap after a dot or an underscore, so that the tables of settings fit on the page.
        markup = re.sub(r"<code>[\w.]{18,}</code>", lambda name: re.sub(r"[._]", r"\g<0><wbr>", name[0]), markup)
        markup = re.sub(r"</?t(head|body)>", "", markup)  # the theme would lay these out as two tables
        markup = markup.replace("<table>", '<table class="markdownTable">').replace("<pre>", '<pre class="fragment">')
        return f"\\htmlinclude[block] {self.fragment(markup, '.html')}" if markup.strip() else ""

    def markdown(self, page: Path) -> tuple[str, list[str]]:
        """The title, and the Doxygen commands for the rest."""
        markup = subprocess.run(["cmark-gfm", "--extension", "table", page], check=True, capture_output=True, encoding="utf-8").stdout
        title, commands, position, depth = page.name, [], 0, -1
        anchors: list[str] = []
        for part in PART.finditer(markup):
            commands.append(self.included_html(page, markup[position : part.start()]))
            position = part.end()
            if part["code"]:
                commands.append(f"\\include {self.fragment(textwrap.dedent(html.unescape(part['code'])), '.cpp')}")
                continue
            heading = plain_text(part["title"])
            anchor = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
            label = f"{self.name_of(page)}_{anchor}" + (f"-{anchors.count(anchor)}" if anchor in anchors else "")
            anchors.append(anchor)
            if part["level"] == "1":
                title = heading
                commands.append(f"\\anchor {label}")
            else:
                depth = min(int(part["level"]) - 2, depth + 1)  # Doxygen does not allow skipping a level
                commands.append(f"\\{'sub' * depth}section {label} {escaped(heading)}")
        return title, [*commands, self.included_html(page, markup[position:])]

    def source(self, file: Path) -> tuple[str, list[str]]:
        command = "include" if file.suffix in (".cpp", ".hpp") else "verbinclude"
        return file.name, [f"\\{command} {self.fragment(file.read_text(encoding='utf-8'), file.suffix)}"]

    def for_doxygen(self) -> str:
        # The README ends with a table of the pages, so the last link to each gives their order.
        readme = self.readme.read_text(encoding="utf-8")
        self.files += sorted((self.root / "docs").glob("*.md"), key=lambda page: readme.rfind(f"(docs/{page.name})"))
        chapters: dict[str, list[str]] = {title: [] for title in (*CHAPTERS.values(), OTHER_CHAPTER)}
        pages = []
        for file in self.files:  # the list grows as links are found
            title, commands = self.markdown(file) if file.suffix == ".md" else self.source(file)
            if file == self.readme:
                pages.append([f"\\mainpage {escaped(title)}", *commands])
            else:
                pages.append([f"\\page {self.name_of(file)} {escaped(title)}", *commands])
                chapter = CHAPTERS.get(file.relative_to(self.root).parts[0], OTHER_CHAPTER)
                chapters[chapter].append(f"- \\subpage {self.name_of(file)}")
        contents = [[f"\\page {title.lower()} {title}", "\n".join(entries)] for title, entries in chapters.items()]
        return "".join("/**\n" + "\n\n".join(filter(None, page)) + "\n*/\n" for page in contents + pages)
