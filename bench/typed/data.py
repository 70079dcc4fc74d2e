# SPDX-License-Identifier: Apache-2.0
"""For bench/serdes. Without arguments, writes the schemas and framed records into the current folder. With the file of
the measurements, prints their table."""

import json
import random
import statistics
import struct
import sys
from pathlib import Path
from typing import Any


def record(name: str, fields: dict[str, Any], defaults: dict[str, Any] | None = None) -> dict[str, Any]:
    given = {key: {"default": value} for key, value in (defaults or {}).items()}
    return {"type": "record", "name": name, "namespace": "shop",
            "fields": [{"name": key, "type": kind} | given.get(key, {}) for key, kind in fields.items()]}


def array(items: Any) -> dict[str, Any]:
    return {"type": "array", "items": items}


def varint(number: int) -> bytes:
    rest, out = number << 1 ^ number >> 63, bytearray()
    while rest >= 0x80:
        out.append(rest & 0x7F | 0x80)
        rest >>= 7
    return bytes([*out, rest])


def encode(schema: Any, value: Any) -> bytes:
    if isinstance(schema, list):
        return varint(0) if value is None else varint(1) + encode(schema[1], value)
    kind = schema if isinstance(schema, str) else schema["type"]
    if kind == "record":
        return b"".join(encode(each["type"], value[each["name"]]) for each in schema["fields"])
    if kind == "array":
        return varint(len(value)) + b"".join(encode(schema["items"], each) for each in value) + varint(0)
    if kind == "map":
        return varint(len(value)) + b"".join(encode("string", part) for entry in value.items() for part in entry) + varint(0)
    if kind in ("string", "bytes"):
        content: bytes = value.encode() if kind == "string" else round(value * 100).to_bytes(2, "big")
        return varint(len(content)) + content
    if kind in ("double", "boolean"):
        return struct.pack("<d" if kind == "double" else "?", value)
    return varint(schema["symbols"].index(value) if kind == "enum" else value)


def write(name: str, fields: dict[str, Any], defaults: dict[str, Any], value: dict[str, Any], narrower: dict[str, str]) -> None:
    """The other version lacks the fields with defaults, has narrower numbers, its first field last, and a further field."""
    first, *rest = (key for key in fields if key not in defaults)
    other = {key: narrower.get(key, fields[key]) for key in [*rest, first]} | {"referrer": "string"}
    for number, path, schema in ((1, name, record(name, fields, defaults)), (2, f"{name}-other", record(name, other))):
        Path(f"{path}.avsc").write_text(json.dumps(schema))
        Path(f"{path}.bin").write_bytes(number.to_bytes(5, "big") + encode(schema, value | {"referrer": "newsletter"}))
    Path(f"{name}.json").write_bytes((3).to_bytes(5, "big") + json.dumps(value, separators=(",", ":")).encode())


def write_all() -> None:
    text = ["null", "string"]
    write("Order", {
        "id": {"type": "string", "logicalType": "uuid"}, "customer_id": "long",
        "status": {"type": "enum", "name": "Status", "symbols": ["NEW", "PAID", "SHIPPED"]},
        "created_at": {"type": "long", "logicalType": "timestamp-millis"}, "deliver_on": {"type": "int", "logicalType": "date"},
        "currency": "string", "total": {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 2},
        "lines": array(record("Line", {"sku": "string", "quantity": "int", "unit_cents": "long"})),
        "shipping": record("Address", dict.fromkeys(("street", "city", "postcode", "country"), "string")),
        "note": text, "coupon": text, "gift": "boolean", "weight_kg": "double", "priority": "int",
        "attributes": {"type": "map", "values": "string"}}, {"coupon": None, "priority": 0}, {
        "id": "3b9c2f1e-58a4-4d07-9e6b-c41d7a20f583", "customer_id": 73920184, "status": "PAID", "created_at": 1795508130250,
        "deliver_on": 20784, "currency": "EUR", "total": 142.85,
        "lines": [{"sku": f"ART-{20817 + 613 * at}", "quantity": at + 1, "unit_cents": 1895 + 365 * at} for at in range(3)],
        "shipping": {"street": "Lindenallee 48, rear building 3", "city": "Leipzig", "postcode": "04109", "country": "DE"},
        "note": "Ring twice, the bell is very quiet", "coupon": None, "gift": False, "weight_kg": 3.25, "priority": 0,
        "attributes": {"campaign": "autumn-sale", "channel": "app"}}, {"customer_id": "int"})
    write("Tick", {"symbol": "string", "time": "long", "price": "double", "size": "int", "is_buy": "boolean"}, {"is_buy": False},
          {"symbol": "EURUSD", "time": 1795508130250, "price": 1.0842, "size": 2500, "is_buy": False}, {})
    draw = random.Random(1)
    write("Series", {"sensor": "string", "times": array("long"), "values": array("double"), "labels": array("string")}, {},
          {"sensor": "hall-7/line-2/press", "times": [1795508130250 + 20 * at for at in range(1000)],
           "values": [round(draw.uniform(1, 500), 3) for _ in range(1000)], "labels": [f"step-{at}" for at in range(100)]}, {})
    for count in (50, 500):
        columns = {f"column{at}": ["null", "string" if at % 2 else "long"] for at in range(count)}
        events = [record(f"Event{at}", {"id": "long"}) for at in range(count)]
        Path(f"Fields{count}.avsc").write_text(json.dumps(record("Wide", columns)))
        Path(f"Branches{count}.avsc").write_text(json.dumps(record("Wide", {"event": events})))


def print_table(path: str) -> None:
    runs: dict[tuple[str, str], dict[str, list[float]]] = {}
    for line in Path(path).read_text().splitlines():
        who, name, what, time = line.split("\t")
        runs.setdefault((name, what), {}).setdefault(who, []).append(float(time))
    print("| record | nanoseconds to | asio-kafka | Java | ratio | Avro C++ | ratio | generated struct | ratio |\n|---|---|" + "--:|" * 7)
    for (name, what), times in runs.items():
        median = {who: statistics.median(each) for who, each in times.items()}
        peers = (f"{median[who]:,.0f} | {median['ours'] / median[who]:.2f}" if who in median else " | "
                 for who in ("Java", "Avro C++", "generated"))
        print(f"| {name} | {what} | {median['ours']:,.0f} | {' | '.join(peers)} |")


if __name__ == "__main__":
    if len(sys.argv) > 1:
        print_table(sys.argv[1])
    else:
        write_all()
