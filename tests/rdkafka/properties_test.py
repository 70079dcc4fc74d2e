#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""docs/librdkafka-properties.md says of each property what the sources of librdkafka.so.1 do with it."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SOURCES = ROOT / "src/rdkafka"
CONF = (SOURCES / "config/conf.cpp").read_text()
# The properties that are kept in a member, and the code that shows that the member is used.
MEMBERS = {name: rf"(\.|->){member}\b" for name, member in re.findall(r'named\("([\w.]+)", conf\.(\w+)', CONF)} | {
    "enabled_events": r"conf->events\b",
    "interceptors": r"\.on_new\b",
    "ssl_ca": r"certificates\[RD_KAFKA_CERT_CA\]",
    "ssl_certificate": r"certificates\[RD_KAFKA_CERT_PUBLIC_KEY\]\)",
    "ssl_key": r"certificates\[RD_KAFKA_CERT_PRIVATE_KEY\]\)",
}
# rd_kafka_conf_set() itself acts on these.
AT_ONCE = {"builtin.features", "plugin.library.paths"}


def rows():
    """By scope and name: the property that this is, or is another name of."""
    text = (SOURCES / "config/property_rows.cpp").read_text()
    found = re.findall(r'\{"([\w.]+)", scope::(\w+),.*?"([\w.]*)"\}(?=,\n|\};)', text, re.S)
    return {(scope, name): alias_of or name for name, scope, alias_of in found}


def listed(heading, column):
    """Scopes and names in a column of the first table under this heading."""
    page = (ROOT / "docs/librdkafka-properties.md").read_text()
    table = re.search(rf"^## {heading}\n.*?^\|---.*?\n(.*?)\n\n", page, re.S | re.M)[1]
    cells = " ".join(line.split("|")[column] for line in table.splitlines())
    return [("topic" if topic else "client", name) for name, topic in re.findall(r"`([\w.]+)`( \(topic\))?", cells)]


def acting_code():
    """The sources without what only keeps, shows or checks properties."""
    keeping = ("property_rows.cpp", "conf.cpp", "conf.hpp")
    text = "\n".join(path.read_text() for path in sorted(SOURCES.rglob("*.?pp")) if path.name not in keeping)
    text = re.sub(r"^\s*//.*| // .*", "", text, flags=re.M)
    return re.sub(r"^void check_\w+\([^;{]*\{\n.*?^\}", "", text, flags=re.S | re.M)


class Page(unittest.TestCase):
    maxDiff = None
    rows = rows()
    code = acting_code()
    effective = listed("Properties that take effect", 2)
    idle = listed("Properties that have nothing to do", 1)
    refused = listed("Refused properties", 1)

    def is_read(self, key):
        scope, name = key
        if name in AT_ONCE:
            return f'== "{name}"' in CONF
        if name in MEMBERS:
            return re.search(MEMBERS[name], self.code) is not None
        names = [other for (of, other), meant in self.rows.items() if of == scope and meant == self.rows[key]]
        return any(f'"{one}"' in self.code for one in names)

    def test_each_property_is_listed_once(self):
        self.assertGreater(len(self.rows), 199)
        self.assertEqual(sorted(self.effective + self.idle + self.refused), sorted(self.rows))

    def test_a_property_that_takes_effect_is_read(self):
        self.assertEqual([one for one in self.effective if not self.is_read(one)], [])

    def test_no_other_property_is_read(self):
        self.assertEqual([one for one in self.idle + self.refused if self.is_read(one)], [])

    def test_the_properties_listed_as_rejected_are_those_that_conf_set_rejects(self):
        unsupported = re.findall(r'"([\w.]+)"', re.search(r"unsupported\[\] = \{(.*?)\}", CONF, re.S)[1])
        self.assertEqual(sorted(name for _, name in self.refused), sorted(unsupported))


if __name__ == "__main__":
    unittest.main()
