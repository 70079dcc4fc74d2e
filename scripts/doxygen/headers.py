# SPDX-License-Identifier: Apache-2.0
"""Translates the comment conventions of the public headers into Doxygen's."""
import re

# These members belong to their class as a whole, even if they follow a group.
UNGROUPED = ("close", "metrics", "request")
# Implementation details that the headers have to declare in public namespaces.
INTERNAL = ("executor_of", "initiate", "initiation", "plain_handler", "record_argument", "result_handler", "typed_handler")
ATTRIBUTE = re.compile(r"\[\[.*?\]\]")


def comment_text(block: str) -> str:
    return re.sub(r"(?m)^ *// ?", "", block)


def documentation(text: str, indent: str = "") -> str:
    return "".join(f"{indent}/// {line}\n" for line in text.splitlines())


def declared_name(declaration: str) -> str:
    """The name of the function or data member; empty for anything else."""
    code = ATTRIBUTE.sub("", re.sub(r"(?m)^ *(template <|requires[ (]).*\n|//.*", "", declaration))
    while (shorter := re.sub(r"<[^<>]*>", "", code)) != code:
        code = shorter
    found = re.search(r"(~?\w+) *[(={;]", code)
    return found[1] if found and found[1] != "operator" else ""


def applies_to(comment: str, documented: str, declaration: str) -> bool:
    """Whether the comment on the member `documented` also describes a declaration that follows it directly."""
    name = declared_name(declaration)
    if not name or "///<" in declaration or re.search(rf"\b{name}\((const )?{name}&", declaration):
        return False
    is_named = "_" in name and re.search(rf"\b{name}\b(?!\()", comment) is not None
    return name in (documented, f"{documented}_max") or is_named


def share_comments(text: str, indent: str) -> str:
    """Repeats a comment for the overloads that follow its declaration, and for the neighbours that it describes."""
    result, comment, documented = [], "", ""
    continued = rf"(?:{indent} .*\n)*"
    member = rf"(?:{indent}template <.*\n{continued})?{indent}[^\s/}}].*\n{continued}(?:{indent}\}}.*\n)?"
    for part in re.finditer(rf"(?P<comment>(?:{indent}///.*\n)+)|(?P<member>{member})|.*\n", text):
        if part["comment"]:
            comment, documented = part[0], ""
        elif part["member"] and comment and not documented:
            documented = declared_name(part[0]) or "?"
        elif part["member"] and comment and applies_to(comment, documented, part[0]):
            result.append(comment)
        else:
            comment = ""
        result.append(part[0])
    return "".join(result)


def group_members(text: str) -> str:
    """In a class, a `// --- title. Description` or a free-standing `//` comment starts a group of members."""
    start = r"\n  // --- .*\n(?:  // .*\n)*|\n(?:  // .*\n)+(?=\n)"
    ungrouped = rf"\n(?:  ///.*\n)*  [^ /].* (?:{'|'.join(UNGROUPED)})\("

    def group(found: re.Match[str]) -> str:
        title, description = "", comment_text(found[1]).strip()
        if description.startswith("--- "):
            title, _, description = description[4:].partition(". ")
        heading = documentation(f"\\name {title[:1].upper()}{title[1:]}\n{description}", "  ")
        return f"\n{heading}  ///@{{\n\n{found[2]}  ///@}}\n"

    return re.sub(rf"(?<=\n)({start})((?:.*\n)*?)(?={start}|{ungrouped}|\}};)", group, text)


def describe_file(text: str) -> str:
    """The first `//` comment before the namespace describes the header."""
    text = text.partition("\n")[2]  # the licence
    found = re.search(r"(?m)(?:^// .*\n)+", text.partition("\nnamespace kafka")[0])
    return documentation("\\file\n" + (comment_text(found[0]) if found else "")) + "\n" + text


def escape_comments(text: str) -> str:
    """Comments are plain text with `code`. They contain no Doxygen commands and no HTML."""

    def escape(comment: re.Match[str]) -> str:
        return re.sub(r"(`[^`]*`|///<)|[\\@<>#%&]", lambda found: found[1] or f"\\{found[0]}", comment[0])

    return re.sub(r"//.*(?:\n *//(?!/<).*)*", escape, text)


def drop_details(text: str) -> str:
    """Removes private members, internal names, and specializations of other libraries' templates, which Doxygen cannot place."""
    text = re.sub(r"(?m)^( *) private:\n(?:\1  .*\n|\n)*", "", text)
    names = "|".join(INTERNAL)
    first_line = rf"struct (?:std|boost)::|(?:class|struct|using) (?:{names}) |[^\s/].* (?:{names})\("
    rest = r".*;\n|.*\n(?:(?: .*)?\n)*?\};?\n"
    return re.sub(rf"(?m)^(?:///.*\n)*(?:template <.*\n)?(?:{first_line})(?:{rest})", "", text)


def for_doxygen(header: str) -> str:
    text = escape_comments(drop_details(header))
    for indent in ("", "  "):  # in namespaces, in classes
        text = share_comments(text, indent)
    return describe_file(group_members(text))
