# SPDX-License-Identifier: Apache-2.0
"""kafka-cli topics analyze, compared with exact counts.

Usage: cli_analysis_test.py KAFKA_CLI [unittest's own arguments]
"""

import json
import math
import random
import subprocess
from collections import Counter

from cli_test import PATIENCE, CliTest
from schema_test_case import main, packed

START = 1_700_000_000_000
ONE_BATCH = ("-X", "linger.ms=60000")


def size_of(record):
    return len(record["key"] or "") + len(record["value"] or "")


def kinds_of(report):
    return [each["kind"] for each in report["findings"]]


class Analysis(CliTest):
    def fill(self, name, records, *arguments, **more):
        self.run_cli("produce", name, "--json", "--keep-partition", *arguments, stdin="\n".join(map(json.dumps, records)).encode(), **more)

    def report(self, name, *arguments, **more):
        return json.loads(self.out("topics", "analyze", name, "--json", *arguments, **more))

    def test_the_figures_of_more_keys_than_the_table_holds_agree_with_exact_counts(self):
        name, draw = self.topic(4), random.Random(1)
        self.fill(name, ({"key": draw.choices([f"k{at}", "hot", f"warm-{at // 4000}", "", None], [60, 30, 6, 2, 2])[0],
                          "value": None if at % 50 == 0 else "v" * int(draw.expovariate(0.01)), "timestamp": START + at}
                         for at in range(24_000)))
        stored, report = self.records(name), self.report(name)
        expected = {"complete": True, "sampled_since": None, "records": 24_000, "bytes": sum(map(size_of, stored)), "tombstones": 480,
                    "null_keys": sum(each["key"] is None for each in stored), "earliest_timestamp": START, "latest_timestamp": START + 23_999}
        self.assertEqual({each: report[each] for each in expected}, expected)
        for unit, weight_of in (("records", lambda _: 1), ("bytes", size_of)):
            partitions, keys = Counter(), Counter()
            for each in stored:
                partitions[each["partition"]] += weight_of(each)
                keys[each["key"], each["partition"]] += 0 if each["key"] is None else weight_of(each)
            self.assertEqual({each["partition"]: each[unit] for each in report["partitions"]}, partitions)
            ranking = report[f"keys_by_{unit}"]
            self.assertEqual({(each["key"], each["partition"]) for each in ranking["top"][:8]}, set(dict(keys.most_common(8))))
            for each in ranking["top"]:
                self.assertTrue(each["at_least"] <= keys.pop((each["key"], each["partition"])) <= each["at_most"], each)
            self.assertLessEqual(max(keys.values()), ranking["others_at_most"])
        for part in ("key", "value"):
            sizes = sorted(len(each[part]) for each in stored if each[part] is not None)
            for label, share in (("p50", 0.5), ("p90", 0.9), ("p99", 0.99), ("max", 1)):
                exact = sizes[math.ceil(share * len(sizes)) - 1]
                self.assertTrue(exact <= report[f"{part}_bytes"][label] <= exact * 1.01, (part, label))
        self.assertEqual(kinds_of(report), ["uneven_partitions", "hot_key", "uncompressed", "tombstones"])

    def test_batches_count_once_with_their_codec_even_if_polls_or_the_range_split_them(self):
        name = self.topic()
        for codec, count in (("none", 10), ("gzip", 50), ("gzip", 30)):
            self.fill(name, [{"value": "v" * 20, "timestamp": START}] * count, "-X", f"compression.type={codec}", *ONE_BATCH)
        report = self.report(name, "-o", "5:70", "-X", "max.poll.records=7")
        self.assertEqual((report["records"], report["records_per_batch"]), (65, {"p50": 30, "p90": 50, "p99": 50, "max": 50}))
        # A batch has a header of 61 bytes, and each of these records adds 7 to its value.
        self.assertEqual({codec: (each["batches"], each["uncompressed_bytes"]) for codec, each in report["codecs"].items()},
                         {"none": (1, 61 + 10 * 27), "gzip": (2, 2 * 61 + 80 * 27)})
        self.assertIn(str(report["stored_bytes"]), self.out("topics", "list", "--filter", name, "--sizes").decode().split())
        self.assertAlmostEqual(report["compression_ratio"], (3 * 61 + 90 * 27) / report["stored_bytes"], 2)

    def test_findings_name_single_record_batches_poor_compression_and_compaction(self):
        draw = random.Random(2)
        records = [{"key": str(at), "value": packed(draw.randbytes(300))} for at in range(120)]
        self.run_cli("topics", "create", "single", "--partitions", "1")
        self.fill("single", records, "-X", "batch.size=1")
        self.assertEqual(kinds_of(self.report("single")), ["single_record_batches"])
        self.run_cli("topics", "create", "noise", "--partitions", "1", "--config", "cleanup.policy=compact")
        self.fill("noise", records, "-X", "compression.type=gzip", *ONE_BATCH)
        self.assertEqual(kinds_of(self.report("noise")), ["poor_compression", "compacted"])

    def test_each_partitioner_of_kcat_is_recognized_until_partitions_are_added(self):
        for setting, name in (("murmur2", "murmur2"), ("consistent", "crc32"), ("fnv1a", "fnv1a")):
            self.run_cli("topics", "create", name, "--partitions", "5")
            subprocess.run(["kcat", "-P", "-b", self.fake.brokers, "-t", name, "-K:", "-X", f"partitioner={setting}"],
                           input=b"".join(b"key-\xff%d:v\n" % at for at in range(60)), check=True, timeout=PATIENCE)
            report = self.report(name, "-p", "1,3")
            self.assertEqual((report["partitioner"]["name"], report["findings"]), (name, []))
            self.assertEqual([each["partition"] for each in report["partitions"]], [1, 3])
        self.run_cli("topics", "add-partitions", "crc32", "7")
        report = self.report("crc32")
        self.assertEqual((report["partitioner"]["name"], kinds_of(report)), (None, ["partitioner"]))

    def test_one_key_does_not_identify_a_partitioner(self):
        name = self.topic(2)
        self.fill(name, [{"key": "k", "value": "v"}] * 200)
        report = self.report(name)
        self.assertIsNone(report["partitioner"]["name"])
        self.assertIn("empty_partitions", kinds_of(report))

    def test_a_sample_covers_the_same_period_of_all_partitions_and_says_so(self):
        name = self.topic(2)
        self.fill(name, ({"value": "v", "partition": int(at % 10 == 0), "timestamp": START + 1000 * at} for at in range(3000)))
        report = self.report(name, "--sample", "400")
        self.assertTrue(400 <= report["records"] <= 500, report)
        self.assertEqual(report["records"], sum(START + 1000 * at >= report["sampled_since"] for at in range(3000)))
        self.assertIn("uneven_partitions", kinds_of(report))
        self.assertIn(b"-o :end reads all 3000 offsets", self.out("topics", "analyze", name, "--sample", "400"))
        self.assertIn("offset_range", kinds_of(self.report(name, "-o", "-200")))
        self.assertEqual(self.report(name, "-o", f"@{START + 5000}:10s")["records"], 10)

    def test_timestamps_that_spoil_a_sample_are_reported(self):
        name = self.topic(2)
        self.fill(name, [{"value": "v", "partition": 0, "timestamp": START}] * 300)
        out, told = self.run_cli("topics", "analyze", name, "--sample", "100", "--json")
        self.assertEqual((json.loads(out)["records"], json.loads(out)["sampled_since"]), (300, None))
        self.assertIn("allow no sample", told)
        self.fill(name, ({"value": "v", "partition": 1, "timestamp": START + 1000 * (at == 0)} for at in range(200)))
        self.assertEqual(kinds_of(self.report(name, "--sample", "100")), ["unordered_timestamps", "uncompressed"])

    def test_the_text_has_bars_and_shows_binary_and_long_keys_safely(self):
        name = self.topic(2)
        keys = [("\x1b[2J", 0)] * 140 + [("x" + "\u00fc" * 100, 0)] * 60 + [(None, 1)] * 100
        self.fill(name, ({"key": key, "partition": partition, "value": ""} for key, partition in keys))
        text = self.out("topics", "analyze", name).decode()
        self.assertRegex(text, r"\n0 +200 +12620 +66.6% +#{30}\n1 +100 +0 +33.3% +#{15}\n")
        self.assertIn("The key 0x1b5b324a has 70.0% of the records of partition 0. Its last record is at offset 139.", text)
        self.assertIn('"x' + "\u00fc" * 47 + '"...', text)
        self.assertRegex(text, r"\n140 +0 +70.0% +0x1b5b324a\n")
        self.assertNotIn("\x1b", text)

    def test_keys_that_look_alike_come_with_the_offsets_of_their_last_records(self):
        name = self.topic()
        self.fill(name, ({"key": "k" * 100 + end, "value": ""} for end in "abaacb"))
        for ranking in ("keys_by_records", "keys_by_bytes"):
            self.assertEqual([each["last_offset"] for each in self.report(name)[ranking]["top"]], [3, 5, 4])

    def test_a_key_is_hot_only_if_it_stands_out_in_its_partition_or_topic(self):
        for number, (partitions, hot) in enumerate(((["abcd" * 50 + "a"], 0), (["a" * 100, "b" * 110], 0), (["a" * 100], 1),
                                                    (["ab" * 100, "cdefgh"], 2), (["a" * 2000, "b" * 100 + "cd"], 2))):
            name = f"standing-out-{number}"
            self.run_cli("topics", "create", name, "--partitions", "2")
            self.fill(name, ({"key": key, "value": "", "partition": at} for at, keys in enumerate(partitions) for key in keys))
            self.assertEqual(kinds_of(self.report(name)).count("hot_key"), hot, number)

    def test_each_of_two_equal_keys_is_hot_if_it_overloads_its_partition(self):
        name = self.topic(6)
        keys = [(None, partition) for partition in range(6)] * 24 + [("a", 0), ("b", 1)] * 176
        self.fill(name, ({"key": key, "partition": partition, "value": ""} for key, partition in keys))
        text = self.out("topics", "analyze", name).decode()
        self.assertIn('The key "a" has 88.0% of the records of partition 0.', text)
        self.assertIn('The key "b" has 88.0% of the records of partition 1.', text)
        self.assertNotIn(b"The key", self.out("topics", "analyze", name, "-o", "10"), "offsets say nothing about the load")

    def test_equal_keys_that_overload_their_partitions_do_not_displace_a_key_that_stands_out(self):
        name = self.topic(12)
        keys = [("a", 0, 1), ("b", 1, 1), ("c", 2, 1)] * 200 + [("blob", 3, 1000)] * 180
        self.fill(name, ({"key": key, "partition": partition, "value": "v" * size} for key, partition, size in keys))
        self.assertIn('The key "blob" has 100.0% of the bytes of partition 3.', self.out("topics", "analyze", name).decode())

    def test_an_empty_topic_has_a_report_a_missing_one_fails_and_no_group_is_used(self):
        name = self.topic()
        report = self.report(name)
        self.assertEqual([report[each] for each in ("records", "value_bytes", "compression_ratio", "findings")], [0, None, None, []])
        self.assertEqual(self.out("topics", "analyze", "missing", code=1), b"")
        self.fill(name, [{"value": "v"}], "--transactional-id", name)
        self.assertEqual(self.report(name, "--read-committed", "-X", "group.id=billing")["batches"], 1)
        self.assertEqual(self.out("groups", "list"), b"")

    def test_a_partition_without_a_leader_gives_a_report_that_is_marked_incomplete(self):
        fake = self.start("fake", "--port", "0", "--nodes", "2", "--commands", stdin=subprocess.PIPE)
        brokers = fake.stdout.readline().decode().strip()
        self.assertTrue(brokers)
        self.run_cli("topics", "create", "t", "--partitions", "2", "--replication-factor", "1", brokers=brokers)
        self.fill("t", ({"value": "v", "partition": at % 2} for at in range(400)), brokers=brokers)
        fake.stdin.write(b"stop 2\n")
        fake.stdin.flush()
        next(line for line in fake.stderr if b"stopped" in line)
        report = self.report("t", "--timeout", "2", brokers=brokers, code=1)
        self.assertEqual((report["complete"], report["records"], kinds_of(report)), (False, 200, ["incomplete", "uncompressed"]))


if __name__ == "__main__":
    main()
