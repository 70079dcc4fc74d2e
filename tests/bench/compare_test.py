# SPDX-License-Identifier: Apache-2.0
"""bench/compare and its modules, without the peers: ratios, targets, tables, the chart, and short runs of the jobs.

Usage: compare_test.py FOLDER_OF_KAFKA_BENCH [unittest's own arguments]
"""

import json
import math
import queue
import re
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

BENCH = Path(__file__).resolve().parents[2] / "bench"
sys.path.insert(0, str(BENCH))
from comparison import crowded_start, links, production, scaled, service, tables  # noqa: E402
from comparison.chart import cpu_by_rate  # noqa: E402
from comparison.results import BASELINE, BASELINE_LIBRARY, LIBRARY, OURS, PEERS, Target, in_turns, summary  # noqa: E402
from comparison.slow_proxy import FETCH, METADATA, PRODUCE, Link, Request, address_of, only, slow_proxy  # noqa: E402
from comparison.traces import Passed, Trace, bulk_seconds, p90_wait, share_percent, transfer_of, waits  # noqa: E402

FOLDER = "."
SVG = "{http://www.w3.org/2000/svg}"


def rounds_of(figure, values):
    return {client: [{figure: value} for value in each] for client, each in values.items()}


def steady_at(rate, ours, theirs):
    def figures(cpu):
        return [{"producer_cpu_us_per_record": cpu, "consumer_cpu_us_per_record": cpu / 2, "producer_requests_per_second": 400,
                 "consumer_requests_per_second": 300, "read_p50_ms": 5, "read_p99_ms": 6}]

    job = f"steady-{rate}"
    return summary(job, f"{rate} per second", {OURS: figures(ours), "librdkafka": figures(theirs), "franz-go": figures(2 * theirs)},
                   [Target("producer_cpu_us_per_record", job, "<=", 0.5, PEERS)]) | {"rate": rate}


def run_with(*results):
    return {"broker": "", "machine": {"cpu": "a CPU", "cores": 2}, "load_average": {"before": 0, "after": 1}, "runs": 0,
            "service_runs": 1, "results": results}


def compare(*arguments):
    return subprocess.run([sys.executable, "-B", BENCH / "compare", "--bin", FOLDER, *arguments], capture_output=True, text=True,
                          timeout=200, check=False)


class Results(unittest.TestCase):
    def test_clients_take_turns_and_the_warm_up_is_discarded(self):
        order = []

        def measure(client):
            order.append(client)
            return {"call": len(order)}

        self.assertEqual(in_turns("job", ["a", "b"], 2, measure, warm_up=True), rounds_of("call", {"a": [4, 5], "b": [3, 6]}))
        self.assertEqual("".join(order), "abbaab")

    def test_the_ratio_is_the_median_of_the_rounds_to_the_better_peer_and_never_to_our_other_builds(self):
        results = rounds_of("cpu", {OURS: [1, 4, 9], "librdkafka": [2, 20, 10], "franz-go": [1, 30, 30], LIBRARY: [1, 1, 1],
                                    BASELINE: [1, 1, 1], BASELINE_LIBRARY: [1, 1, 1]})
        self.assertEqual(summary("job", "", results, [])["ratios"], {"cpu": {"to": "librdkafka", "ratio": 0.5}})

    def test_for_throughput_the_faster_peer_is_the_better_one(self):
        results = rounds_of("records_per_second", {OURS: [6], "librdkafka": [2], "franz-go": [3]})
        self.assertEqual(summary("job", "", results, [])["ratios"]["records_per_second"], {"to": "franz-go", "ratio": 2})

    def test_targets_bound_a_ratio_or_a_value_and_are_skipped_without_their_clients(self):
        results = rounds_of("ms", {OURS: [40], "librdkafka": [50], LIBRARY: [60]})
        targets = [Target("ms", "job", "<=", 36), Target("ms", "job", "<=", 1.0, PEERS), Target("ms", "job", "<=", 1.0, PEERS, LIBRARY),
                   Target("ms", "job", "<=", 1.0, [BASELINE]), Target("ms", "other", "<=", 1)]
        self.assertEqual([(each.get("value"), each.get("ratio"), each["met"]) for each in summary("job", "", results, targets)["targets"]],
                         [(40, None, False), (None, 0.8, True), (None, 1.2, False)])

    def test_a_peer_with_zero_gives_no_ratio_and_misses_the_target(self):
        result = summary("job", "", rounds_of("ms", {OURS: [1], "librdkafka": [0]}), [Target("ms", "job", "<=", 1.0, PEERS)])
        self.assertEqual(result["ratios"], {})
        self.assertIn("MISSED", tables.plain(result))


class Reports(unittest.TestCase):
    def test_markdown_has_only_the_tables_and_clients_that_ran(self):
        text = tables.markdown(run_with(steady_at(100, 120, 200)))
        self.assertEqual([line for line in text.splitlines() if line.startswith("#")], ["### Steady"])
        self.assertIn("|  | asio-kafka | librdkafka | franz-go | ratio |\n", text)
        self.assertIn("| 120 / 60 | 200 / 100 | 400 / 200 | 0.60 / 0.60 |\n", text)

    def test_the_chart_has_a_line_per_client_and_role_on_logarithmic_axes(self):
        chart = ElementTree.fromstring(cpu_by_rate([steady_at(10_000, 1, 2), steady_at(100, 100, 200), steady_at(1000, 10, 20)]))
        lines = {line.get("class"): [tuple(map(float, point.split(","))) for point in line.get("points").split()]
                 for line in chart.iter(f"{SVG}polyline") if line.get("class")}
        self.assertEqual(set(lines), {f"{role} {client}" for role in ("producer", "consumer") for client in (OURS, *PEERS)})
        for first, middle, last in lines.values():
            self.assertLess(first, last)
            self.assertLess(math.dist(middle, [(one + other) / 2 for one, other in zip(first, last)]), 0.3)
            self.assertTrue(0 < first[1] < last[1] < float(chart.get("height")))
        self.assertGreater(lines[f"producer {OURS}"][0][1], lines["producer librdkafka"][0][1])

    def test_a_chart_without_steady_results_is_rejected(self):
        self.assertRaises(ValueError, cpu_by_rate, [])

    def test_check_fails_for_a_saved_run_only_if_it_missed_a_target(self):
        for ours, code in ((100, 0), (101, 1)):
            with tempfile.NamedTemporaryFile("w") as saved:
                json.dump(run_with(steady_at(100, ours, 200)), saved)
                saved.flush()
                self.assertEqual(compare("--load", saved.name, "--check").returncode, code)


class BadDays(unittest.TestCase):
    def test_a_record_without_an_acknowledgement_has_waited_until_the_limit(self):
        run = Trace([Passed(0, 0, 9), Passed(1, 0, 1.5), Passed(2, 0, 2.5)], records=6, limit=20, was_stopped=True)
        self.assertEqual(waits(run, rate=1), {"median_wait_s": 15, "longest_wait_s": 17, "missing_percent": 50})

    def test_the_share_of_a_slow_broker_includes_overtaken_records_but_not_the_warm_up_or_unsent_ones(self):
        passed = [Passed(number, partition, 0) for number, partition in ((0, 7), (1, 7), (2, 1), (4, 1), (5, 1))]
        run = Trace(passed, records=9, limit=1, was_stopped=True)
        self.assertAlmostEqual(share_percent(run, {7}), 40)

    def test_the_use_of_a_link_counts_until_the_limit_if_the_program_was_stopped(self):
        passed = [Passed(0, 0, 1), Passed(1, 0, 2)]
        self.assertEqual(transfer_of(Trace(passed, 4, 10, False), 1000), {"link_percent": 100, "missing_percent": 50})
        self.assertEqual(transfer_of(Trace(passed, 4, 10, True), 1000), {"link_percent": 20, "missing_percent": 50})

    def test_a_short_run_meets_the_slow_broker_and_the_link_and_gives_a_table(self):
        done = compare("--clients", OURS, "--jobs", "bad-days", "--slow-seconds", "0.5", "--link", "500000", "--link-records", "500", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        ours = {each["job"]: each["clients"][OURS] for each in run["results"]}
        self.assertEqual(list(ours), ["slow-broker", "slow-share-200", "slow-share-1000", "thin-link-read", "thin-link-load"])
        self.assertGreaterEqual(ours["slow-broker"]["median_wait_s"]["median"], 0.2)
        for job in ("thin-link-read", "thin-link-load"):
            self.assertEqual(ours[job]["missing_percent"]["median"], 0)
            self.assertLess(ours[job]["link_percent"]["median"], 110)
        self.assertEqual(sum(line.startswith("| ") for line in tables.markdown(run).splitlines()), 1 + len(ours))


class Proxy(unittest.TestCase):
    def test_transfer_and_service_occupy_the_connection_and_the_delay_does_not(self):
        link = Link(service=only(PRODUCE, 2), delay=lambda _: 10, bytes_per_second=100)
        self.assertEqual([link.times(api, 100, start=50) for api in (PRODUCE, FETCH)], [(53, 63), (51, 61)])
        link.times(PRODUCE, 500, start=53)
        self.assertEqual(link.first_waits, {PRODUCE: 13, FETCH: 11})

    def test_a_timing_sees_the_seconds_and_bytes_since_the_first_request_of_the_link(self):
        seen = []
        link = Link(delay=lambda request: seen.append(request) or 0)
        link.times(METADATA, 30, start=50)
        link.times(PRODUCE, 100, start=52)
        self.assertEqual(seen, [Request(METADATA, 0, 0), Request(PRODUCE, 2, 30)])

    def test_requests_are_served_one_after_the_other_and_only_metadata_gets_the_address_of_the_proxy(self):
        def frame(body):
            return len(body).to_bytes(4, "big") + body

        def responses(*ports):
            return b"".join(frame(number.to_bytes(4, "big") + address_of(port)) for number, port in enumerate(ports))

        requests = b"".join(frame(struct.pack(">hhi", api, 0, number)) for number, api in enumerate((PRODUCE, FETCH, PRODUCE, METADATA)))
        with socket.create_server(("127.0.0.1", 0)) as broker:
            port = broker.getsockname()[1]
            with slow_proxy(f"127.0.0.1:{port}", Link(service=only(PRODUCE, 0.1))) as proxy, \
                    socket.create_connection(tuple(proxy.split(":"))) as client, broker.accept()[0] as served:
                began = time.monotonic()
                client.sendall(requests)
                self.assertEqual(served.recv(len(requests), socket.MSG_WAITALL), requests)
                served.sendall(responses(port, port, port, port))
                expected = responses(port, port, port, client.getpeername()[1])
                self.assertEqual(client.recv(len(expected), socket.MSG_WAITALL), expected)
                self.assertGreaterEqual(time.monotonic() - began, 0.2)


class Links(unittest.TestCase):
    def test_jitter_covers_its_range_and_does_not_depend_on_earlier_requests(self):
        requests = [Request(PRODUCE, tenth / 10, 0) for tenth in range(300)]
        delays = [links.jitter(1, each) for each in requests]
        self.assertTrue(0.08 <= min(delays) < 0.09 and 0.31 < max(delays) <= 0.32)
        self.assertEqual([links.jitter(1, each) for each in requests[::7]], delays[::7])

    def test_object_storage_responds_to_all_produce_requests_of_a_flush_after_its_upload(self):
        first, second, later = (seconds + links.object_storage(1, Request(PRODUCE, seconds, 0)) for seconds in (1.01, 1.24, 1.26))
        self.assertAlmostEqual(first, second)
        self.assertTrue(1.35 <= first <= 1.5 and 1.6 <= later <= 1.75)
        self.assertEqual(links.object_storage(1, Request(METADATA, 1, 0)), 0)

    def test_the_time_of_a_load_begins_with_its_first_request_and_is_extrapolated_if_records_are_missing(self):
        passed = [Passed(0, 0, 5), Passed(2, 0, 7), Passed(1, 0, 6)]
        self.assertEqual(bulk_seconds(Trace(passed, 3, 10, False), 0.5), {"seconds": 2.5, "missing_percent": 0})
        self.assertEqual(bulk_seconds(Trace(passed, 3, 10, False), 0.5, skipped=1)["seconds"], 1.5)
        self.assertEqual(bulk_seconds(Trace(passed, 6, 10, True), 0.5), {"seconds": 11, "missing_percent": 50})
        self.assertEqual(bulk_seconds(Trace([], 6, 10, True), 0), {"seconds": 10, "missing_percent": 100})

    def test_the_p90_of_the_wait_leaves_out_the_warm_up_and_the_longest_tenth(self):
        passed = [Passed(number, 0, number + (100 if number < 4 else number)) for number in range(24)]
        self.assertEqual(p90_wait(Trace(passed, 24, 200, False), rate=1)["p90_wait_ms"], 22_000)

    def test_a_short_run_meets_each_link_and_gives_a_table(self):
        done = compare("--clients", OURS, "--fake", "--jobs", "links", "--runs", "1", "--slow-seconds", "0.5", "--bulk-records", "700", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        ours = {each["job"]: each["clients"][OURS] for each in run["results"]}
        least = {"jitter-load": 0.08, "jitter-steady": 80, "rising-delay": 0.3, "object-storage-1": 0.1, "object-storage-24": 0.1,
                 "turns-slow": 500, "cold-data": 0.8}
        self.assertEqual(list(ours), list(least))
        for job, (figure, missing) in ((job, figures.values()) for job, figures in ours.items()):
            self.assertGreaterEqual(figure["median"], least[job], job)
            self.assertEqual(missing["median"], 0, job)
        self.assertEqual(sum(line.startswith("| ") for line in tables.markdown(run).splitlines()), 1 + len(ours))


class Production(unittest.TestCase):
    def test_values_are_json_objects_of_the_given_size(self) -> None:
        for size in (1000, 100_000):
            pool = production.orders(size)
            self.assertEqual(len({json.loads(pool[at:at + size])["id"] for at in range(0, len(pool), size)}), production.POOL_BYTES // size)

    def test_the_share_and_the_ceiling_follow_from_the_busiest_thread(self) -> None:
        printed = {"records": 500_000, "seconds": 4, "cpu_user_seconds": 4, "cpu_system_seconds": 1, "busiest_thread_seconds": 2,
                   "longest_send_us": 500, "peak_rss_kib": 2048}
        self.assertEqual(production.figures_of(printed, 1000), dict(zip(tables.PRODUCTION, (10, 125, 40, 250, 0.5, 2))))

    def test_clients_with_workers_have_targets_and_are_no_peers_and_a_peer_may_lack_figures(self) -> None:
        job = production.JOBS["send-zstd-1"]
        results = {client: [dict.fromkeys(tables.PRODUCTION, value)] for client, value in
                   ((OURS, 2), (f"{OURS}/auto", 1), (f"{OURS}/8", 8), ("librdkafka", 4))}
        result = summary(job.name, job.about, {"franz-go": [{"cpu_seconds_per_gb": 5}]} | results, production.targets(job))
        self.assertEqual({each["to"] for each in result["ratios"].values()}, {"librdkafka"})
        self.assertEqual([(each.get("ratio"), each["met"]) for each in result["targets"]], [(0.25, False), (2, True), (0.5, True), (None, True)])
        self.assertIn("MISSED: measured_mb_per_second of asio-kafka/auto", tables.plain(result))
        self.assertEqual(tables.markdown(run_with(result)).count("franz-go"), 1)

    def test_a_short_run_of_the_jobs_that_match_a_pattern_has_every_figure(self) -> None:
        done = compare("--clients", OURS, "--jobs", "*-zstd-24", "--workers", "default", "--scale", "0.05", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        sent, read = (each["clients"][OURS] for each in json.loads(done.stdout)["results"])
        self.assertEqual(set(sent), set(tables.PRODUCTION) - {"overlapping_tls_calls"})
        self.assertEqual(set(sent) - set(read), {"longest_send_ms", "stored_bytes_per_record"})
        self.assertGreater(min(each["median"] for each in (*sent.values(), *read.values())), 0)

    def test_gzip_misses_a_target_if_a_peer_stores_clearly_less(self) -> None:
        job = production.JOBS["send-gzip-24"]
        for size, is_met in ((170, True), (184, True), (195, False)):
            results = {client: [dict.fromkeys(tables.PRODUCTION, value)] for client, value in ((LIBRARY, size), ("franz-go", 182))}
            verdicts = summary(job.name, job.about, results, production.targets(job))["targets"]
            self.assertEqual(all(each["met"] for each in verdicts if each["figure"] == "stored_bytes_per_record"), is_met, size)

    def test_large_records_also_run_on_several_clients_and_their_stored_size_survives_retention(self) -> None:
        done = compare("--clients", OURS, "--jobs", "*-100k-24", "--workers", "default", "--scale", "0.25", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        sent, read = (each["clients"] for each in json.loads(done.stdout)["results"])
        for column in (OURS, production.SEVERAL):
            self.assertAlmostEqual(sent[column]["stored_bytes_per_record"]["median"], 100_050, delta=50)
        self.assertLess(read[production.SEVERAL]["busiest_thread_percent"]["median"], read[OURS]["busiest_thread_percent"]["median"])


class SilentHosts(unittest.TestCase):
    def test_a_short_run_meets_each_silent_host_and_gives_a_table(self) -> None:
        done = compare("--clients", OURS, "--jobs", "silent-hosts", "--runs", "1", "--fence-seconds", "0.5", "--give-up-seconds", "2", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        seconds = {each["job"]: each["clients"][OURS]["seconds"]["median"] for each in run["results"]}
        self.assertEqual(list(seconds), ["silent-leader", "silent-coordinator", "silent-bootstrap"])
        self.assertTrue(all(0 < each <= 2 for each in seconds.values()), seconds)
        self.assertIn("### Silent hosts", tables.markdown(run))


class CrowdedStart(unittest.TestCase):
    def test_the_last_first_acknowledgement_counts_and_late_or_silent_producers_are_stuck(self) -> None:
        began = int(time.monotonic()) - 100  # the limit has passed, so nothing waits

        def figures(*producers: list[int]) -> dict[str, float]:
            queues: list[queue.Queue[float]] = [queue.Queue() for _ in producers]
            for times, seconds in zip(queues, producers):
                for each in seconds:
                    times.put(began + each)
            return crowded_start.await_all(queues, began, 90)

        self.assertEqual(figures([18, 19], [1, 50]), {"seconds": 18, "stuck": 0})
        self.assertEqual(figures([], [1], [91]), {"seconds": 90, "stuck": 2})

    def test_sockets_are_read_from_the_tcp_counters(self) -> None:
        snmp = "Ip: Forwarding\nIp: 2\nTcp: MaxConn ActiveOpens PassiveOpens\nTcp: -1 700 95\nUdp: NoPorts\nUdp: 0\n"
        self.assertEqual(crowded_start.sockets(snmp), {"connections": 95, "attempts": 700})

    def test_a_row_wants_twice_the_necessary_time_and_nobody_stuck(self) -> None:
        result = crowded_start.row(37, {client: [{"seconds": seconds, "stuck": stuck, "connections": 74, "attempts": 80}]
                                        for client, seconds, stuck in ((OURS, 38, 0), (LIBRARY, 37, 5), ("franz-go", 19, 0))})
        self.assertEqual([(each["client"], each["figure"]) for each in result["targets"] if not each["met"]],
                         [(OURS, "seconds"), (LIBRARY, "stuck")])
        self.assertIn("| 38 / 0 | 37 / 5 | 19 / 0 | 2.00 |", tables.markdown(run_with(result)))


class Runs(unittest.TestCase):
    def test_a_saved_run_of_the_service_jobs_gives_the_same_tables_and_a_chart(self):
        with tempfile.TemporaryDirectory() as folder:
            saved, chart = Path(folder, "run.json"), Path(folder, "chart.svg")
            done = compare("--clients", OURS, "--jobs", "service", "--runs", "1", "--seconds", "1", "--rates", "500", "--delays", "10",
                           "--start-delay", "10", "--burst", "1000", "--rest-seconds", "0.1", "--idle-seconds", "0.1", "--markdown",
                           "--save", saved)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(compare("--load", saved, "--markdown", "--chart", chart).stdout, done.stdout)
            self.assertEqual(ElementTree.parse(chart).getroot().tag, f"{SVG}svg")
            ours = {each["job"]: each["clients"][OURS] for each in json.loads(saved.read_text(encoding="utf-8"))["results"]}
        self.assertEqual(list(ours), ["steady-500", "far-10", "start", "pause", "memory", "idle-500", "idle-5000"])
        self.assertGreaterEqual(ours["far-10"]["acknowledged_p90_ms"]["median"], 10)
        self.assertGreaterEqual(ours["start"]["new_group_round_trips"]["median"], 5)
        self.assertGreater(ours["memory"]["consumer_before_mib"]["median"], 1)

    def test_a_short_run_of_the_other_ways_of_use_gives_a_table(self):
        done = compare("--clients", OURS, "--jobs", "ways", "--runs", "1", "--commits", "500", "--sends", "2000", "--seconds", "1",
                       "--share-seconds", "2", "--blocking-commits", "500", "--spread-records", "4000", "--handlers", "100", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        ours = {each["job"]: each["clients"][OURS] for each in run["results"]}
        self.assertEqual(list(ours), ["commit-each-500", "rare-commits", "share-wait-3", "share-wait-8", "await-each", "await-on-strand",
                                      "many-handlers", "many-partitions", "commit-blocking"])
        self.assertGreater(ours["share-wait-8"]["first_wait_ms"]["median"], 0)
        self.assertGreater(ours["many-handlers"]["without_kafka_cpu_us"]["median"], 0)
        self.assertGreaterEqual(ours["commit-blocking"]["commit_requests"]["median"], 500)
        self.assertGreater(ours["commit-each-500"]["commit_requests"]["median"], 0)
        self.assertGreater(ours["share-wait-8"]["requests_per_second"]["median"], 0)
        self.assertIn("### Other ways of use", tables.markdown(run))

    def test_a_short_run_of_the_scaled_jobs_has_both_sizes_of_each_part(self) -> None:
        done = compare("--clients", OURS, "--jobs", "scaled", "--runs", "1", "--scale", "0.01", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        self.assertEqual(len(run["results"]), sum(len(job.parts) for job in scaled.JOBS.values()))
        self.assertGreater(min(figure["median"] for each in run["results"] for figure in each["clients"][OURS].values()), 0)
        self.assertIn("| a commit of 8 / 80 topics: CPU for each, µs |", tables.markdown(run))

    def test_a_baseline_is_a_further_client_with_targets_in_the_flat_out_jobs(self):
        done = compare("--clients", OURS, "--fake", "--jobs", "produce,consume", "--records", "2000", "--runs", "1", "--baseline", FOLDER,
                       "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        self.assertEqual([(list(each["clients"]), [target["to"] for target in each["targets"]]) for each in run["results"]],
                         [([OURS, BASELINE], [BASELINE, BASELINE])] * 2)
        self.assertIn("| CPU seconds per million records | asio-kafka | baseline |", tables.markdown(run))

    def test_only_the_figures_of_a_consumer_come_from_the_run_with_the_common_producer(self):
        def measure(client, sender):
            return dict.fromkeys(("producer_cpu", "consumer_cpu", "read_p50_ms"), f"{sender} to {client}")

        self.assertEqual(service.with_common_producer(measure, "peer"),
                         {"producer_cpu": "peer to peer", "consumer_cpu": f"{OURS} to peer", "read_p50_ms": "peer to peer"})

    def test_a_baseline_runs_its_own_program_in_the_service_jobs_and_also_reads_the_common_producer(self):
        with tempfile.TemporaryDirectory() as folder:
            program = Path(folder) / "kafka-bench"
            program.write_text(f'#!/bin/sh\necho "$*" >> "$0.calls"\nexec "{FOLDER}/kafka-bench" "$@"\n', encoding="utf-8")
            program.chmod(0o755)
            done = compare("--clients", OURS, "--jobs", "steady", "--rates", "500", "--seconds", "1", "--runs", "1", "--baseline", folder,
                           "--json")
            self.assertEqual(done.returncode, 0, done.stderr)
            calls = program.with_suffix(".calls").read_text(encoding="utf-8")
            self.assertEqual(re.findall(r"--role (\w+)", calls), ["consumer", "producer", "consumer"])
        result, = json.loads(done.stdout)["results"]
        self.assertEqual([target["to"] for target in result["targets"]], [BASELINE] * 3)

    def test_invalid_options_exit_with_two(self):
        for options in (("--jobs", "nothing"), ("--jobs", "steady", "--tls"), ("--rates", "0"), ("--seconds", "0"), ("--runs", "0"),
                        ("--jobs", "bad-days", "--tls"), ("--jobs", "steady", "--clients", "java"),
                        ("--jobs", "production", "--tls"), ("--jobs", "nothing-*"), ("--workers", "many"), ("--scale", "0"),
                        ("--jobs", "crowded-start", "--fake"), ("--producers", "37,0"),
                        ("--jobs", "links", "--tls"), ("--jobs", "links", "--bulk-records", "1"), ("--baseline", str(BENCH / "peers"))):
            self.assertEqual(compare(*options).returncode, 2, options)


if __name__ == "__main__":
    FOLDER = str(Path(sys.argv.pop(1)).resolve())
    unittest.main(verbosity=2)
