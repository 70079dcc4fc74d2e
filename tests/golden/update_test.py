# SPDX-License-Identifier: Apache-2.0
"""The script `update` on Kafka's jars, and the codec on the samples that it makes.

usage: update_test.py UNIT_MESSAGES [CLASS...]
"""
import gzip
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections import defaultdict
from pathlib import Path

GOLDEN = Path(__file__).resolve().parent
SAMPLES = ("messages.tsv.gz", "messages.jsonl.gz")
FILES = (*SAMPLES, "broker_errors.tsv.gz", "schema.jsonl.gz")
ZERO_UUID = "A" * 22


def lines_of(file):
    return gzip.decompress(file.read_bytes()).decode().split("\n")[:-1]


def write_lines(file, lines):
    file.write_bytes(gzip.compress("".join(line + "\n" for line in lines).encode()))


def contents(folder):
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def update(folder, *options):
    return subprocess.run([GOLDEN / "update", *options, folder], capture_output=True, text=True, check=False)


def run_codec(folder, *tests):
    return subprocess.run([UNIT_MESSAGES, *tests], env={**os.environ, "KAFKA_TEST_GOLDEN": str(folder)}, stdout=subprocess.PIPE,
                          text=True, errors="replace", check=False)


def remove_samples(folder, start):
    """Those whose line in messages.tsv.gz has this start."""
    keeps = [not line.startswith(start) for line in lines_of(folder / SAMPLES[0])]
    for name in SAMPLES:
        write_lines(folder / name, [line for line, is_kept in zip(lines_of(folder / name), keeps) if is_kept])


def includes(versions, version):
    if versions == "none":
        return False
    first, _, last = versions.replace("+", "-32767").partition("-")
    return int(first) <= version <= int(last or first)


def is_set(field, value):
    """Whether a value is neither empty nor the field's default."""
    default = str(field.get("default", "0"))
    if field["type"] == "bool":
        return value != (default.lower() == "true")
    if field["type"].startswith(("int", "uint")):
        return value != int(default, 0)
    return bool(value) and value != ZERO_UUID


def unexercised(message, holder, version, structs, path):
    """What none of these values of a struct has."""
    for field in holder["fields"]:
        if not includes(field["versions"], version):
            continue
        name, member = f"{path}.{field['name']}", field["name"][0].lower() + field["name"][1:]
        values = [struct[member] for struct in structs if member in struct]
        if not any(is_set(field, value) for value in values):
            yield f"{name} is never set"
        # A tagged field with its default value is absent.
        if includes(field.get("nullableVersions", "none"), version) and None not in values and (
                "tag" not in field or field.get("default") != "null" or len(values) == len(structs)):
            yield f"{name} is never null"
        element = field["type"].removeprefix("[]")
        if element[0].isupper():
            nested = [each for value in values if value for each in (value if isinstance(value, list) else [value])]
            common = (struct for struct in message.get("commonStructs", []) if struct["name"] == element)
            yield from unexercised(message, next(common, field), version, nested, name)


class WithFolder(unittest.TestCase):
    def copy_of(self, source):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in FILES:
            shutil.copy(source / name, folder)
        return folder

    def assert_succeeded(self, done):
        self.assertEqual(done.returncode, 0, (done.stdout + (done.stderr or ""))[-4000:])


class FreshSamples(WithFolder):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([GOLDEN / "update", cls.folder], stdout=subprocess.DEVNULL, check=True)

    def test_the_codec_passes_samples_of_every_declared_version(self):
        self.assert_succeeded(run_codec(self.folder))

    def test_the_codecs_tests_fail_if_a_declared_version_has_no_sample(self):
        folder = self.copy_of(self.folder)
        remove_samples(folder, "response\tHeartbeat\t12\t3\t")
        done = run_codec(folder, "*has a sample*")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("HeartbeatResponse 3 has no sample", done.stdout)

    def test_each_field_of_each_version_is_set_in_a_sample_and_null_in_another_if_it_may_be(self):
        messages = {message["name"]: message for message in map(json.loads, lines_of(self.folder / "schema.jsonl.gz"))}
        bodies = defaultdict(list)
        for sample in map(json.loads, lines_of(self.folder / "messages.jsonl.gz")):
            if sample["kind"] == "header":
                bodies[sample["api"], int(sample["flags"].split(",")[0].removeprefix("headerVersion="))].append(sample["body"])
            else:
                suffix = "" if sample["kind"] == "embedded" else sample["kind"].title()
                bodies[sample["api"] + suffix, sample["version"]].append(sample["body"])
        self.assertIn(("FetchResponse", 12), bodies)
        gaps = []
        for (name, version), values in bodies.items():
            gaps += unexercised(messages[name], messages[name], version, values, f"{name} {version}")
            if includes(messages[name]["flexibleVersions"], version) and not any("_unknownTaggedFields" in value for value in values):
                gaps.append(f"{name} {version} has no unknown tagged field")
        self.assertEqual(gaps, [])

    def test_a_missing_version_gets_the_same_samples_as_in_an_empty_folder(self):
        folder = self.copy_of(self.folder)
        remove_samples(folder, "response\tFetch\t1\t12\t")
        self.assert_succeeded(update(folder))
        self.assertEqual(sorted(lines_of(folder / SAMPLES[0])), sorted(lines_of(self.folder / SAMPLES[0])))


class Updates(WithFolder):
    def test_the_committed_files_are_up_to_date(self):
        folder = self.copy_of(GOLDEN)
        done = update(folder)
        self.assert_succeeded(done)
        self.assertEqual(done.stdout, "")
        for name in FILES:
            self.assertTrue(lines_of(folder / name) == lines_of(GOLDEN / name), name)

    def test_what_is_missing_is_appended_and_a_second_run_changes_nothing(self):
        folder = self.copy_of(GOLDEN)
        remove_samples(folder, "request\tMetadata\t3\t12\t")
        for name in ("broker_errors.tsv.gz", "schema.jsonl.gz"):
            write_lines(folder / name, lines_of(folder / name)[:-1])
        before = {name: lines_of(folder / name) for name in FILES}
        self.assert_succeeded(update(folder))
        for name in FILES:
            lines = lines_of(folder / name)
            self.assertTrue(lines[: len(before[name])] == before[name], name)
            self.assertGreater(len(lines), len(before[name]), name)
        self.assert_succeeded(run_codec(folder))

        written = contents(folder)
        self.assert_succeeded(update(folder))
        self.assertTrue(contents(folder) == written)

    def test_a_renamed_field_changes_only_the_json_of_its_samples(self):
        folder = self.copy_of(GOLDEN)
        write_lines(folder / SAMPLES[1], [line.replace('"generationId":', '"formerName":') for line in lines_of(GOLDEN / SAMPLES[1])])
        done = update(folder)
        self.assert_succeeded(done)
        self.assertIn("renamed fields of request Heartbeat 12 0\n", done.stdout)
        for name in SAMPLES:
            self.assertTrue(lines_of(folder / name) == lines_of(GOLDEN / name), name)

    def test_samples_that_kafka_does_not_reproduce_are_dropped_only_on_request(self):
        folder = self.copy_of(GOLDEN)
        removed, changed = "request\tProduce\t0\t2\t", "request\tHeartbeat\t12\t0\t"
        write_lines(folder / SAMPLES[0], [*lines_of(folder / SAMPLES[0]), removed + "-\t00", changed + "-\t000167"])
        write_lines(folder / SAMPLES[1], [*lines_of(folder / SAMPLES[1]), '{"id":99998,"body":{}}', '{"id":99999,"body":{}}'])
        before = contents(folder)
        refused = update(folder)
        self.assertEqual(refused.returncode, 1)
        self.assertIn("request Heartbeat 12 0\nrequest Produce 0 2\n", refused.stderr)
        self.assertTrue(contents(folder) == before)

        self.assert_succeeded(update(folder, "--drop-outdated"))
        others = [line for line in lines_of(folder / SAMPLES[0]) if not line.startswith(changed)]
        self.assertTrue(others == [line for line in lines_of(GOLDEN / SAMPLES[0]) if not line.startswith(changed)])
        self.assert_succeeded(run_codec(folder))


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    UNIT_MESSAGES = sys.argv.pop(1)
    unittest.main()
