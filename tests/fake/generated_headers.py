# SPDX-License-Identifier: Apache-2.0
"""Writes a test of `kafka-cli schemas show --cpp`: headers for awkward and for random Avro schemas, and one source that
includes them all and converts values with each.

Usage: generated_headers.py KAFKA_CLI FOLDER [FIRST_SEED COUNT]
"""

import json
import random
import re
import struct
import subprocess
import sys
import uuid
from pathlib import Path

NAMES = ["id", "name", "value", "class", "class_", "default", "errno", "NULL", "EOF", "assert", "linux", "__op", "op", "std", "boost",
         "kafka", "Node", "Item", "_Item", "operator", "IN_PROGRESS", "INT_MAX"]
TEXTS = ["plain", "ends with \\", "ends with ??/", "*/ #error", 'a)" b', "line\n#error x\r#error y", "\u202e\u00e9\0\x1b", "??=\\\n"]


def logical(base, name, **more):
    return {"type": base, "logicalType": name, **more}


def connect(base, name):
    return {"type": base, "connect.name": f"io.debezium.time.{name}"}


# A union takes at most one of each list.
SCALARS = [["null"], ["boolean"], ["float"], ["double"],
           ["int", logical("int", "date"), logical("int", "time-millis"), connect("int", "Date"), connect("int", "Time")],
           ["long", logical("long", "timestamp-micros"), logical("long", "local-timestamp-nanos"), connect("long", "MicroTimestamp"),
            connect("long", "NanoTime")],
           ["string", logical("string", "uuid"), connect("string", "ZonedTimestamp")],
           ["bytes", logical("bytes", "decimal", precision=9, scale=2), logical("bytes", "decimal", precision=65, scale=30)]]


def record(name, fields, **more):
    return {"type": "record", "name": name, "fields": [{"name": key, "type": kind} for key, kind in fields.items()], **more}


def enum(name, symbols):
    return {"type": "enum", "name": name, "symbols": symbols}


def array(items):
    return {"type": "array", "items": items}


def varint(number):
    rest, out = number << 1 ^ number >> 63, bytearray()
    while rest >= 0x80:
        out.append(rest & 0x7F | 0x80)
        rest >>= 7
    return bytes([*out, rest])


def counted(content):
    return varint(len(content)) + content


class Values:
    """Draws values as pairs of their JSON as a default, and their encoding."""

    def __init__(self, draw):
        self.draw, self.named = draw, {}

    def learn(self, schema):
        if isinstance(schema, list):
            for each in schema:
                self.learn(each)
        elif isinstance(schema, dict):
            if schema["type"] in ("record", "enum", "fixed"):
                self.named[schema["name"]] = schema
            self.learn([schema.get(key) for key in ("type", "fields", "items", "values")])

    def of(self, schema, depth=0, is_default=False):
        if isinstance(schema, list):  # the first branch ends a recursion
            at = 0 if is_default or depth > 3 else self.draw.randrange(len(schema))
            value, encoded = self.of(schema[at], depth, is_default)
            return value, varint(at) + encoded
        schema = self.named.get(schema, {"type": schema}) if isinstance(schema, str) else schema
        kind = schema["type"]
        if kind == "record":
            parts = {each["name"]: self.of(each["type"], depth + 1, is_default) for each in schema["fields"]}
            return {name: part[0] for name, part in parts.items()}, b"".join(part[1] for part in parts.values())
        if kind not in ("array", "map"):
            return self.scalar(schema)
        count = 0 if depth > 3 else self.draw.randrange(3)
        items = {f"k{at}": self.of(schema.get("items") or schema["values"], depth + 1, is_default) for at in range(count)}
        encoded = b"".join((counted(key.encode()) if kind == "map" else b"") + item[1] for key, item in items.items())
        values = {key: item[0] for key, item in items.items()}
        return values if kind == "map" else list(values.values()), (varint(count) if count else b"") + encoded + varint(0)

    def scalar(self, schema):
        kind, meaning, draw = schema["type"], schema.get("logicalType", ""), self.draw
        if kind == "null":
            return None, b""
        if kind == "boolean":
            return draw.choice([(False, b"\0"), (True, b"\1")])
        if kind in ("float", "double"):
            real = draw.randrange(-99, 99) / 4
            return real, struct.pack("<f" if kind == "float" else "<d", real)
        if kind in ("int", "long"):
            number = draw.choice([0, 7, 86_399_999] + ([] if meaning.startswith("time-") else [-2 ** (31 if kind == "int" else 63)]))
            return number, varint(number)
        if kind == "enum":
            at = draw.randrange(len(schema["symbols"]))
            return schema["symbols"][at], varint(at)
        if kind == "string":
            text = str(uuid.UUID(int=draw.getrandbits(128))) if meaning == "uuid" else draw.choice(TEXTS)
            return text, counted(text.encode())
        content = draw.randbytes(schema.get("size", 2))
        if meaning == "decimal":
            digits = draw.choice([-1, 1]) * draw.randrange(1, 10 ** 9) * 10 ** draw.choice([0, schema["precision"] // 2 - 4])
            content = digits.to_bytes(max(digits, ~digits).bit_length() // 8 + 1, "big", signed=True)
        return content.decode("latin-1"), content if kind == "fixed" else counted(content)


class RandomSchema:
    def __init__(self, seed):
        self.draw, self.space = random.Random(seed), f"seed{seed}"
        self.values, self.taken, self.unfinished = Values(self.draw), set(), []
        self.root = self.record(0)

    def new_name(self):
        name = ".".join([self.space, *self.draw.sample(NAMES, self.draw.choice([1, 1, 2]))])
        if name in self.taken:
            return self.new_name()
        self.taken.add(name)
        return name

    def define(self, schema):
        self.values.named[schema["name"]] = schema
        return schema | {"doc": self.draw.choice(TEXTS)}

    def record(self, depth):
        name = self.new_name()
        self.unfinished.append(name)
        fields = []
        for each in self.draw.sample(NAMES, self.draw.randrange(3) if depth else 7):
            field = {"name": each, "type": self.any(depth + 1), "doc": self.draw.choice(TEXTS)}
            if self.draw.random() < 0.6 and not self.is_open(field["type"]):
                field["default"] = self.values.of(field["type"], is_default=True)[0]
            fields.append(field)
        self.unfinished.pop()
        return self.define({"type": "record", "name": name, "fields": fields})

    def is_open(self, schema):
        """Whether a value could need a record that lacks fields so far."""
        text = json.dumps(schema)
        used = [name for name in self.taken if f'"{name}"' in text]
        return any(name in self.unfinished or f'"name": "{name}"' not in text for name in used)

    def named(self, depth):
        kind = self.draw.choice(["record", "record", "enum", "fixed"] if depth < 4 else ["enum", "fixed"])
        if kind == "record":
            return self.record(depth)
        if kind == "enum":
            return self.define(enum(self.new_name(), self.draw.sample(NAMES, 4)))
        return self.define({"type": "fixed", "name": self.new_name(), "size": 16} | self.draw.choice([{}, {"logicalType": "uuid"}]))

    def container(self, depth):
        items = self.draw.choice(self.unfinished) if self.draw.random() < 0.3 else self.any(depth + 1)
        return self.draw.choice([array(items), {"type": "map", "values": items}])

    def any(self, depth):
        kind = self.draw.choice(["scalar", "named", "earlier", "container", "union", "union"] if depth < 4 else ["scalar"])
        if kind == "named":
            return self.named(depth)
        if kind == "container":
            return self.container(depth)
        if kind == "earlier" and self.values.named:
            return self.draw.choice(list(self.values.named))
        branches = [self.draw.choice(each) for each in self.draw.sample(SCALARS, self.draw.randrange(1, 4))]
        if kind != "union":
            return branches[0]
        others = [lambda: self.named(depth), lambda: self.container(depth), lambda: self.draw.choice(self.unfinished)]
        return branches + [make() for make in self.draw.sample(others, self.draw.randrange(3))]


def with_defaults(schema, draw):
    values = Values(draw)
    values.learn(schema)
    drawn = [values.of(each["type"], is_default=True) for each in schema["fields"]]
    fields = [each | {"default": value} for each, (value, _) in zip(schema["fields"], drawn)]
    return schema | {"fields": fields}, b"".join(encoded for _, encoded in drawn)


def awkward_cases():
    """Each has a title, its references and then its schema, and maybe the payload of its defaults."""
    money = record("shared.Money", {"cents": "long", "unit": enum("shared.Unit", ["EUR", "DELETE"])})
    code = {"type": "fixed", "name": "defaults.Code", "size": 2}
    scalars = [each for kinds in SCALARS for each in kinds if "precision" not in each or each["precision"] < 38]
    kinds = [*scalars, *([each, "null"] for each in scalars[1:]), array(array("string")), {"type": "map", "values": ["long", "int"]},
             ["string", "boolean", "null"], record("defaults.Inner", {"Inner": "bytes", "class": array(code)})]
    defaults, payload = with_defaults(record("defaults.All", {f"f{at}": each for at, each in enumerate(kinds)}), random.Random(1))
    yield "the defaults of all types", [defaults], payload
    yield "a reference", [money, record("shared.Order", {"Money": "shared.Money", "unit": "shared.Unit"})], None
    yield "a type that another header also has", [money], None
    yield "a union as the whole value", [money, ["null", "shared.Money", record("shared.Refund", {"sum": "shared.Money"})]], None
    yield "a string as the whole value", ["string"], b"\0"
    yield "global names of the C library", [record("time", {"a": record("log.Entry", {"b": enum("log.Entry.Kind", ["A"])})})], None
    large = enum("wide.Country", [f"C{at}" for at in range(60)])
    branches = [record(f"wide.Event{at}", {}) for at in range(53)]
    columns = {f"column{at}": "int" for at in range(105)} | {"@timestamp": "int", "RowPart1": ["null", "wide.Row"]}
    yield "more names than Boost.Describe lists", [record("wide.Row", columns | {"from": [large, "string"], "event": branches})], None


def literal(content):
    return 'std::string("' + "".join(f"\\{byte:03o}" for byte in content) + f'", {len(content)})'


def test_for(cli, folder, number, title, schemas, defaults):
    subjects = [each["name"] for each in schemas[:-1]] + [f"case-{number}"]
    texts = [json.dumps(each, ensure_ascii=False, indent=1 if number % 2 else None) for each in schemas]
    command = [cli, "schemas", "show", "--cpp"]
    for subject, text in zip(subjects, texts):
        Path(folder, f"{subject}.avsc").write_text(text, encoding="utf-8", newline="")
        command += ["--schema-file", str(folder / f"{subject}.avsc")]
    header = subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout
    Path(folder, f"case{number}.hpp").write_bytes(header)
    space, name = re.search(r"(?m)^(?:namespace (\S+) \{\s+)?///.*\n.* avro_schema_of\(std::type_identity<(\w+)>", header.decode()).groups()
    values = Values(random.Random(number))
    values.learn(schemas)
    registered = ", ".join(f'{{"{subject}", {literal(text.encode())}, {{{json.dumps(subjects[:at])[1:-1]}}}}}'
                           for at, (subject, text) in enumerate(zip(subjects, texts)))
    payloads = ", ".join(literal(values.of(schemas[-1])[1]) for _ in range(8))
    last = "" if defaults is None else f", {literal(defaults)}"
    return (f'#include "case{number}.hpp"\nTEST_CASE("a generated header converts {title}") {{\n'
            f'  kafka::test::check_generated<{space or ""}::{name}>({{{{{registered}}}, {{{payloads}}}{last}}});\n}}\n')


def main():
    cli, folder = sys.argv[1], Path(sys.argv[2])
    first, count = map(int, sys.argv[3:] or (1, 3))
    folder.mkdir(exist_ok=True)
    cases = [*awkward_cases(), *((f"the random schema {seed}", [RandomSchema(seed).root], None) for seed in range(first, first + count))]
    tests = [test_for(cli, folder, number, *each) for number, each in enumerate(cases)]
    Path(folder, "test.cpp").write_text('#include "support/generated_records.hpp"\n' + "".join(tests), encoding="utf-8")


if __name__ == "__main__":
    main()
