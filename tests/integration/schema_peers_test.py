# SPDX-License-Identifier: Apache-2.0
"""Random Avro values compared with fastavro, and random JSON Schema checks compared with the jsonschema package.

Needs the Python environment that scripts/setup installs. KAFKA_SIM_FIRST and KAFKA_SIM_SEEDS choose the seeds.
Usage: schema_peers_test.py KAFKA_CLI [unittest's own arguments]
"""

import base64
import datetime
import decimal
import io
import json
import math
import os
import random
import struct
import sys
import uuid
from pathlib import Path

import fastavro
import jsonschema

sys.path.append(str(Path(__file__).parents[1] / "fake"))
from schema_test_case import SchemaTest, frame, main

decimal.getcontext().prec = 100
TEXTS = ("", "a", "ab", "NaN", "string", "YWJj", "2026-01-01", 'é"\\\n\0', "\U0001F600")
EPOCH = datetime.datetime(1970, 1, 1)


def seeds(count):
    first = int(os.environ.get("KAFKA_SIM_FIRST", "1"))
    return range(first, first + int(os.environ.get("KAFKA_SIM_SEEDS", count)))


class AvroTypes:
    """Makes random types. Each is a schema, and a function that returns a value for fastavro with the JSON expected for it."""

    def __init__(self, seed):
        self.random, self.count = random.Random(seed), 0

    def name(self):
        self.count += 1
        return f"space{self.count % 2}.T{self.count}"

    def integer(self, bits):
        size = self.random.randint(1, bits - 1)
        return self.random.choice((-(1 << size), (1 << size) - 1, self.random.randint(-(1 << size), (1 << size) - 1)))

    def real(self, code):
        value = struct.unpack(code, self.random.randbytes(struct.calcsize(code)))[0]
        value = self.random.choice((value, value, 0.5, 5.0, -0.0, math.inf, -math.inf, math.nan))
        if math.isfinite(value):
            return value, lambda shown: struct.pack(code, float(shown)) == struct.pack(code, value)
        return (math.nan, "NaN") if math.isnan(value) else (value, "Infinity" if value > 0 else "-Infinity")

    def binary(self, size):
        data = self.random.randbytes(size)
        return data, base64.b64encode(data).decode()

    def time(self, name, digits):
        per_second = 10 ** digits
        value = self.random.randrange(86_400 * per_second) if name == "time" else self.random.randint(-9 * 10 ** 9 * per_second, 9 * 10 ** 9 * per_second)
        seconds, fraction = divmod(self.random.choice((value, value // per_second * per_second)), per_second)
        text = (EPOCH + datetime.timedelta(seconds=seconds)).isoformat() + (f".{fraction:0{digits}}" if fraction else "")
        return seconds * per_second + fraction, {"time": text[11:], "timestamp": text + "Z"}.get(name, text)

    def logical(self):
        def both(value):
            return value, value

        choice = self.random.randrange(4)
        if choice == 0:
            precision = self.random.randint(1, 38)
            scale = self.random.randint(0, precision)
            base = self.random.choice(({"type": "bytes"}, {"type": "fixed", "name": self.name(), "size": 16}))
            return (base | {"logicalType": "decimal", "precision": precision, "scale": scale},
                    lambda: both(decimal.Decimal(self.random.randint(1 - 10 ** precision, 10 ** precision - 1) // 10 ** self.random.randrange(precision)).scaleb(-scale)))
        if choice == 1:
            return {"type": "int", "logicalType": "date"}, lambda: (day := datetime.date.fromordinal(self.random.randint(1, 3_652_059)), day.isoformat())
        if choice == 2:
            return {"type": "string", "logicalType": "uuid"}, lambda: both(str(uuid.UUID(int=self.random.getrandbits(128))))
        name = self.random.choice(("time", "timestamp", "local-timestamp"))
        unit, digits = self.random.choice((("millis", 3), ("micros", 6), ("nanos", 9))[:2 if name == "time" else 3])
        return {"type": "int" if (name, digits) == ("time", 3) else "long", "logicalType": f"{name}-{unit}"}, lambda: self.time(name, digits)

    def scalar(self):
        size, name = self.random.randrange(4), self.name()
        return self.random.choice((
            ("null", lambda: (None, None)), ("boolean", lambda: (self.random.random() < 0.5,) * 2),
            ("int", lambda: (self.integer(32),) * 2), ("long", lambda: (self.integer(64),) * 2),
            ("float", lambda: self.real("<f")), ("double", lambda: self.real("<d")),
            ("string", lambda: (self.random.choice(TEXTS),) * 2), ({"type": "bytes", "doc": ""}, lambda: self.binary(self.random.randrange(5))),
            ({"type": "fixed", "name": name, "size": size}, lambda: self.binary(size)),
            ({"type": "enum", "name": name, "symbols": ["a", "NaN", "z"]}, lambda: (self.random.choice(("a", "NaN", "z")),) * 2)))

    def record(self, depth):
        fields = {name: self.any(depth - 1) for name in self.random.sample(("a", "b", "string", "map"), self.random.randrange(4))}
        return ({"type": "record", "name": self.name(), "fields": [{"name": name, "type": each[0]} for name, each in fields.items()]},
                lambda: self.split({name: each[1]() for name, each in fields.items()}))

    @staticmethod
    def split(pairs):
        return tuple({name: pair[side] for name, pair in pairs.items()} for side in (0, 1))

    def union(self, depth):
        branches = {}
        for _ in range(self.random.randint(1, 4)):
            schema, make = self.any(depth - 1, is_in_union=True)
            branches[schema if isinstance(schema, str) else schema.get("name", schema["type"])] = schema, make

        def make_value():
            name, (schema, make) = self.random.choice(list(branches.items()))
            value, expected = make()
            label = name if isinstance(schema, str) or "name" in schema else schema["type"]
            # Only a value that another branch could take may be wrapped.
            may_wrap = len(branches.keys() - {"null", "boolean", "array"}) > 1 or isinstance(expected, dict) and len(expected) == 1
            return (label, value), lambda shown: agrees(expected, shown) or (may_wrap and agrees({name: expected}, shown))

        return [each[0] for each in branches.values()], make_value

    def any(self, depth, is_in_union=False):
        choice = self.random.randrange(9 - is_in_union) if depth > 0 else self.random.randrange(4)
        if choice < 4:
            return self.logical() if choice == 0 else self.scalar()
        if choice < 6:
            return self.record(depth)
        if choice == 8:
            return self.union(depth)
        items, make = self.any(depth - 1)
        if choice == 6:
            return {"type": "map", "values": items}, lambda: self.split({key: make() for key in self.random.sample((*TEXTS, "map"), self.random.randrange(3))})
        return {"type": "array", "items": items}, lambda: tuple(map(list, zip(*[make() for _ in range(self.random.randrange(4))]))) or ([], [])


def agrees(expected, shown):
    if callable(expected):
        try:
            return expected(shown)
        except (TypeError, ValueError, OverflowError):
            return False
    if isinstance(expected, dict):
        return isinstance(shown, dict) and list(shown) == list(expected) and all(map(agrees, expected.values(), shown.values()))
    if isinstance(expected, list):
        return isinstance(shown, list) and len(shown) == len(expected) and all(map(agrees, expected, shown))
    return shown == expected and isinstance(shown, bool) == isinstance(expected, bool)


def same_value(one, other):
    """For what fastavro has read. A float may come back as the double with the same digits."""
    if isinstance(one, dict) and isinstance(other, dict):
        return list(one) == list(other) and all(map(same_value, one.values(), other.values()))
    if isinstance(one, (list, tuple)) and isinstance(other, (list, tuple)):
        return len(one) == len(other) and all(map(same_value, one, other))
    if isinstance(one, float) and isinstance(other, float):
        return (math.isnan(one) and math.isnan(other)) or one == other or (abs(other) < 3.5e38 and struct.unpack("f", struct.pack("f", other))[0] == one)
    return one == other or (isinstance(one, (str, uuid.UUID)) and str(one) == str(other))


class Fastavro(SchemaTest):
    def test_random_values_of_random_schemas_agree_with_fastavro_and_survive_the_round_trip(self):
        cases = []
        for seed in seeds(400):
            types = AvroTypes(seed)
            inner, make = types.union(3) if seed % 2 else types.any(3)
            schema = {"type": "record", "name": "Root", "fields": [{"name": "v", "type": inner}]}
            number, parsed = self.registry.add("s", schema), fastavro.parse_schema(schema)
            for _ in range(8):
                (value, expected), payload = make(), io.BytesIO()
                fastavro.schemaless_writer(payload, parsed, {"v": value})
                cases.append((f"seed {seed}: {schema}: {value!r}", parsed, frame(number, payload.getvalue()), {"v": expected}))
        self.send(*(each[2] for each in cases))
        lines, told = self.consume(*self.url, "--json")
        self.assertEqual((len(lines), told), (len(cases), []))
        self.produce(*self.url, "--json", lines=lines)
        copies = self.values()[len(cases):]
        self.assertEqual(len(copies), len(cases))
        for (name, parsed, written, expected), line, copy in zip(cases, lines, copies):
            self.assertTrue(agrees(expected, json.loads(line, parse_float=decimal.Decimal)["value"]), f"{name}: {line}")
            before, after = (fastavro.schemaless_reader(io.BytesIO(each[5:]), parsed, return_record_name=True) for each in (written, copy))
            self.assertTrue(same_value(before, after), f"{name}: {line}: {after!r}")


class JsonSchemas:
    def __init__(self, seed):
        self.random = random.Random(seed)

    def value(self, depth=2):
        choice = self.random.randrange(4 if depth else 2)
        if choice == 2:
            return [self.value(depth - 1) for _ in range(self.random.randrange(4))]
        if choice == 3:
            return {name: self.value(depth - 1) for name in self.random.sample(("a", "b", "é"), self.random.randrange(4))}
        return self.random.choice((None, True, 0, 1, 1.0, 2, 2.5, -3, "", "a", "ab", "é", "éüa"))

    def schema(self, depth, is_new):
        def inner():
            return self.schema(depth - 1, is_new)

        def several():
            return [inner() for _ in range(self.random.randint(1, 3))]

        if depth == 0:
            return self.random.choice((True, False, {"type": "string"}, {"$ref": "#/definitions/a~1b"}))
        pick, count = self.random.choice, lambda: self.random.randrange(3)
        keywords = {
            "type": lambda: pick(("integer", "object", "array", ["string", "null"], ["number", "boolean"])),
            "enum": lambda: [self.value(1) for _ in range(4)], "const": lambda: self.value(1), "multipleOf": lambda: pick((2, 0.5)),
            "pattern": lambda: pick(("^.$", "b$", "^[à-ö]", "\\u00fc")), "uniqueItems": lambda: True, "required": lambda: [pick("ab")],
            "properties": lambda: {pick("ab"): inner()}, "patternProperties": lambda: {"^[aé]": inner()},
            **dict.fromkeys(("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minLength", "maxLength", "minItems", "maxItems",
                             "minProperties", "maxProperties"), count),
            **dict.fromkeys(("items", "contains", "additionalProperties", "propertyNames", "not", "if", "then", "else"), inner),
            **dict.fromkeys(("allOf", "anyOf", "oneOf"), several)}
        if is_new:
            keywords |= {"prefixItems": several, "minContains": count, "maxContains": count, "dependentRequired": lambda: {"a": ["b"]},
                         "dependentSchemas": lambda: {"a": inner()}}
        else:
            keywords |= {"items": lambda: pick((several(), {"type": "string"})), "additionalItems": inner, "dependencies": lambda: {"a": pick((["b"], inner()))}}
        return {name: keywords[name]() for name in self.random.sample(list(keywords), self.random.randint(1, 8))}


class JsonSchema(SchemaTest):
    def test_random_values_are_accepted_exactly_if_jsonschema_accepts_them(self):
        # A rejected line ends the command, so each line has to fit: invalid values are sent for the schema's negation.
        lines = []
        for seed in seeds(400):
            made, is_new = JsonSchemas(seed), seed % 2
            root = {"$schema": "https://json-schema.org/draft/2020-12/schema" if is_new else "http://json-schema.org/draft-07/schema#",
                    "definitions": {"a/b": {"type": "integer"}}}
            schema = made.schema(2, is_new)
            validator = jsonschema.validators.validator_for(root)(root | schema)
            numbers = {True: self.registry.add("s", root | schema, "JSON"), False: self.registry.add("s", root | {"not": schema}, "JSON")}
            for value in (made.value() for _ in range(20)):
                lines.append(json.dumps({"value": value, "value_schema": {"id": numbers[validator.is_valid(value)]}}))
        self.produce(*self.url, "--json", lines=lines)
        self.assertEqual(len(self.values()), len(lines))
        negated = sum(json.loads(each)["value_schema"]["id"] % 2 == 0 for each in lines)
        self.assertTrue(0.1 < negated / len(lines) < 0.9)


if __name__ == "__main__":
    main()
