# SPDX-License-Identifier: Apache-2.0
"""Finds the conditions of a C++ source, and gives each a switch.

A disabled `if` or operand of `||` is false, and a disabled operand of `&&` is true. Its side effects remain.
"""

from collections.abc import Iterator
from typing import NamedTuple

import tree_sitter_cpp
from tree_sitter import Language, Node, Parser

AT_COMPILE_TIME = {"static_assert_declaration", "requires_clause", "template_argument_list", "concept_definition"}


class Condition(NamedTuple):
    path: str
    lines: range
    text: str
    disabled_value: str

    def __str__(self) -> str:
        return f"{self.path}:{self.lines.start}: `{self.text}` is always {self.disabled_value}"


def operator_of(node: Node) -> str:
    while node.type == "parenthesized_expression":
        node = node.named_children[0]
    return node.child_by_field_name("operator").type if node.type == "binary_expression" else ""


def conditions_in(node: Node) -> Iterator[tuple[Node, str]]:
    """Outer conditions come before those within them."""
    if node.type in AT_COMPILE_TIME or node.text.startswith(b"KAFKA_ASSERT("):
        return
    test = node.child_by_field_name("condition")
    is_constant = node.type.startswith("preproc") or node.text.startswith(b"if constexpr")
    if node.type == "if_statement" and not is_constant and not test.has_error:
        value = test.child_by_field_name("value")
        if operator_of(value) != "||":
            yield value, "false"
    if node.type == "binary_expression" and operator_of(node) in ("&&", "||") and not node.has_error:
        for side in map(node.child_by_field_name, ("left", "right")):
            if operator_of(side) != operator_of(node):
                yield side, "true" if operator_of(node) == "&&" else "false"
    for child in node.named_children:
        if not (is_constant and child == test):
            yield from conditions_in(child)


def with_switches(path: str, source: bytes, found: list[Condition]) -> bytes:
    """Appends to `found`. A condition's id is its position there, counted from 1."""
    insertions = []
    for node, value in conditions_in(Parser(Language(tree_sitter_cpp.language())).parse(source).root_node):
        lines = range(node.start_point.row + 1, node.end_point.row + 2)
        found.append(Condition(path, lines, " ".join(node.text.decode().split()), value))
        call = f"kafka_mutant({len(found)}, {value}, static_cast<bool>("
        if node.type == "declaration":
            name = node.child_by_field_name("declarator").text.decode().split()[-1]
            insertions.append((node.end_byte, f"; {call}{name}))"))
        else:
            insertions += [(node.start_byte, call), (node.end_byte, "))")]
    for at, text in reversed(sorted(insertions, key=lambda one: (one[0], one[1] != "))"))):
        source = source[:at] + text.encode() + source[at:]
    # With a switch, the compiler no longer sees that a check protects a pointer.
    quiet = "".join(f'#pragma GCC diagnostic ignored "-W{name}"\n' for name in ("maybe-uninitialized", "nonnull", "array-bounds"))
    return f'{quiet}#include "{"../" * path.count("/")}tests/mutants/switch.hpp"\n#line 1\n'.encode() + source
