# SPDX-License-Identifier: Apache-2.0
"""compare_cpp_header.py THEIRS OURS: the rdkafkacpp.h of both folders gives programs the same declarations and macros."""

import difflib
import json
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

Node = dict[str, Any]
FUNCTIONS = ("FunctionDecl", "CXXMethodDecl", "CXXConstructorDecl", "CXXDestructorDecl", "CXXConversionDecl")


def clang(header: pathlib.Path, *options: str) -> str:
    command = ["clang++-19", "-std=c++11", "-xc++", *options, str(header)]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def parts(node: Node) -> list[Node]:
    return [one for one in node.get("inner", []) if not one.get("isImplicit") and not re.search("(Comment|Attr)$", one["kind"])]


def plain(written: str, aliases: dict[str, str]) -> str:
    """A type without the scopes and aliases that one header may write and the other not."""
    return re.sub(r"\w+", lambda word: aliases.get(word[0], word[0]), re.sub(r"\b(?!std)\w+::|\bstruct ", "", written))


def enumerators(node: Node) -> Iterator[str]:
    value = -1
    for one in parts(node):
        given = re.search(r'"value": "(-?\d+)"', json.dumps(parts(one)))
        value = int(given[1]) if given else value + 1
        yield f"enum {node.get('name', '')} {one['name']} = {value}"


def function(node: Node, aliases: dict[str, str]) -> str:
    """The mangled name has the types of the parameters."""
    result, _, rest = node["type"]["qualType"].partition("(")
    flags = [flag for flag in ("virtual", "pure", "explicitlyDeleted") if node.get(flag)]
    defaults = [str(place) for place, one in enumerate(parts(node)) if one["kind"] == "ParmVarDecl" and "init" in one]
    qualifiers = rest.rpartition(")")[2].split()
    words = [node.get("storageClass", ""), *flags, plain(result, aliases), node["mangledName"], *qualifiers]
    return " ".join(words) + "".join(f", default for parameter {place}" for place in defaults)


def declarations(scope: Node, path: str, aliases: dict[str, str]) -> Iterator[str]:
    """All but the private ones. Virtual functions and data members have their places."""
    access = "private" if scope.get("tagUsed") == "class" else "public"
    virtuals = fields = 0
    for node in parts(scope):
        kind, name, prefix = node["kind"], node.get("name", ""), f"{path}: {access}"
        if kind == "AccessSpecDecl":
            access = node["access"]
        elif access == "private" and not node.get("virtual"):
            continue
        elif kind in FUNCTIONS:
            virtuals += bool(node.get("virtual"))
            yield f"{prefix} {function(node, aliases)}" + (f", virtual function {virtuals}" if node.get("virtual") else "")
        elif kind == "EnumDecl":
            yield from (f"{prefix} {one}" for one in enumerators(node))
        elif kind == "TypedefDecl":
            aliases[name] = plain(node["type"].get("desugaredQualType", node["type"]["qualType"]), {})
            yield f"{prefix} typedef {aliases[name]} {name}"
        elif kind in ("FieldDecl", "VarDecl"):
            fields += kind == "FieldDecl"
            yield f"{prefix} {node.get('storageClass', f'field {fields}')} {plain(node['type']['qualType'], aliases)} {name}"
        elif kind == "CXXRecordDecl" and node.get("completeDefinition"):
            bases = [(one["access"], one.get("isVirtual", False), plain(one["type"]["qualType"], {})) for one in node.get("bases", [])]
            is_final = any(one["kind"] == "FinalAttr" for one in node["inner"])
            yield f"{prefix} {node['tagUsed']} {name}, bases {bases}, final {is_final}"
            yield from declarations(node, f"{path}::{name}", aliases)
        elif kind != "CXXRecordDecl":
            sys.exit(f"{path}: {kind} {name} is not understood")


def described(folder: str) -> list[str]:
    header = pathlib.Path(folder, "rdkafkacpp.h")
    namespace = json.loads(clang(header, "-fsyntax-only", "-Xclang", "-ast-dump=json", "-Xclang", "-ast-dump-filter=RdKafka"))
    # Those of the standard headers show that the same ones are included. RD_EXPORT has the visibility here, and our version may be newer.
    macros = [re.sub(r"^(#define (RD_EXPORT|RD_KAFKA_VERSION)) .*", r"\1", line) for line in clang(header, "-E", "-dM").splitlines()]
    return sorted([*declarations(namespace, "RdKafka", {}), *macros])


theirs, ours = map(described, sys.argv[1:])
counts = [sum(bool(re.search(pattern, line)) for line in theirs) for pattern in (r"^RdKafka.* _Z", r"^RdKafka.* enum ", r", bases ")]
assert counts[0] >= 200 and counts[1] >= 200 and counts[2] >= 30, f"the header was not understood: {counts}"
differences = list(difflib.unified_diff(theirs, ours, "theirs", "ours", n=0, lineterm=""))
print("\n".join(differences) or "equal in C++: {} functions, {} enumerators, {} classes".format(*counts))
sys.exit(bool(differences))
