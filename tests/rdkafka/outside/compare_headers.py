# SPDX-License-Identifier: Apache-2.0
"""compare_headers.py THEIRS OURS WORK: one program prints all that the headers in THEIRS name, compiled with each pair."""

import difflib
import pathlib
import re
import subprocess
import sys

theirs, ours, work = map(pathlib.Path, sys.argv[1:])
INCLUDES = '#include "rdkafka.h"\n#include "rdkafka_mock.h"\n'


def output(*command, text=None):
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, text=True, check=True).stdout


def members(body):
    """Those of an inner union come behind its name."""
    for inner, name in re.findall(r"union\s*\{(.*)\}\s*(\w+);", body, re.S):
        yield from (f"{name}.{one}" for one in members(inner))
    yield from re.findall(r"(\w+)(?:\[\d+\])?;", re.sub(r"(union|struct)\s*\{(?:[^{}]|\{[^{}]*\})*\}", "", body))


code = output("gcc", "-E", "-P", "-I", theirs, "-xc", "-", text=INCLUDES)
macros = output("gcc", "-E", "-dM", "-I", theirs, "-xc", "-", text=INCLUDES)
functions = sorted(set(re.findall(r"\b(rd_kafka_\w+)(?<!_t)\s*\((?!\*)", code)))
types = sorted(set(re.findall(r"\brd_kafka_\w+_t\b", code)))
values = sorted(set(re.findall(r"\bRD_KAFKA_\w+", code) + re.findall(r"#define (RD_KAFKA_\w+) \S", macros)))
structs = re.findall(r"struct (rd_kafka_\w+)\s*\{(.*?)\n\}", code, re.S)
assert len(functions) >= 553 and len(values) >= 314 and len(structs) >= 12, "the headers were not understood"
values.remove("RD_KAFKA_VERSION")  # ours may be newer than the sources that npm has

shown = [f"typeid({name}).name()" for name in functions] + [f"typeid({name}*).name()" for name in types] + values
for name, body in structs:
    shown.append(f"sizeof(struct {name})")
    for member in members(body):
        if "._" not in member:  # padding
            shown += [f"offsetof(struct {name}, {member})", f"sizeof(((struct {name}*)0)->{member})"]
program = "#include <cstddef>\n#include <iostream>\n#include <typeinfo>\n" + INCLUDES
program += "".join(f"#ifndef {name}\n#error {name}\n#endif\n" for name in re.findall(r"#define (RD_KAFKA_\w+)", macros))
program += "int main() {\n" + "".join(f'std::cout << "{one} " << ({one}) << "\\n";\n' for one in shown) + "}\n"


def printed(folder):
    output("g++", "-w", "-I", folder, "-I", folder.parent, "-xc++", "-", "-o", work / "show", text=program)
    return output(work / "show").replace(" FKi", " Fi").splitlines()  # to return a const int is to return an int


differences = list(difflib.unified_diff(printed(theirs), printed(ours), "theirs", "ours", n=0, lineterm=""))
print("\n".join(differences) or f"equal: {len(functions)} functions, {len(values)} values, {len(structs)} structures")
sys.exit(bool(differences))
