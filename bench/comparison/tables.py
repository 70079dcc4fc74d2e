# SPDX-License-Identifier: Apache-2.0
"""Results as text: everything for a terminal, and a selection as the Markdown tables of bench/README.md."""

from collections.abc import Iterable, Sequence
from typing import Any

from .results import BASELINE, BASELINE_LIBRARY, JAVA, LIBRARY, OURS, PEERS, Summary

CPU, THROUGHPUT = "cpu_seconds_per_million_records", "records_per_second"
COLUMNS = (OURS, LIBRARY, BASELINE, BASELINE_LIBRARY, *PEERS, JAVA)
HEADINGS = {LIBRARY: "our `librdkafka.so.1`", JAVA: "Java"}


def each_role(figure: str) -> tuple[str, str]:
    return f"producer_{figure}", f"consumer_{figure}"


# For each table, its rows: the job or the beginning of its name, the label, in which {} describes the job, and the figures.
TABLES: dict[str, list[tuple[str, str, Sequence[str]]]] = {
    "One record at a time": [
        ("latency", "{}: median, µs", ["p50_us"]),
        ("first_ack", "{}: ms", ["first_ack_ms"]),
    ],
    "Steady": [
        ("steady-", "{}: CPU per record, producer / consumer, µs", each_role("cpu_us_per_record")),
        ("steady-", "{}: Produce / Fetch requests per second", each_role("requests_per_second")),
        ("steady-", "{}: commits per second", ["consumer_commits_per_second"]),
        ("steady-", "{}: until the same library has read, p50 / p99, ms", ["read_p50_ms", "read_p99_ms"]),
        ("idle-", "{}: CPU per minute, ms", ["cpu_ms_per_minute"]),
        ("pause", "{}: pause of moved partitions, ms", ["pause_ms"]),
    ],
    "Other ways of use": [
        ("commit-each-", "{}: CPU per record, µs", ["cpu_us_per_record"]),
        ("commit-each-", "{}: OffsetCommit requests / failed commits", ["commit_requests", "failed_commits"]),
        ("rare-commits", "{}: CPU per record, µs", ["run_cpu_us_per_record", "poll_cpu_us_per_record"]),
        ("share-wait-", "{}: wait of a member's first job, ms", ["first_wait_ms"]),
        ("share-wait-", "{}: wait of later jobs, p50 / p99, ms", ["wait_p50_ms", "wait_p99_ms"]),
        ("share-wait-", "{}: ShareFetch requests per second", ["requests_per_second"]),
        ("await-", "{}: CPU per record, µs", ["cpu_us_per_record"]),
        ("many-handlers", "{}: CPU per record, with / without Kafka, µs", ["cpu_us_per_record", "without_kafka_cpu_us"]),
        ("many-partitions", "{}: peak memory, MiB", ["peak_mib"]),
        ("commit-blocking", "{}: CPU per record, µs", ["cpu_us_per_record"]),
    ],
    "Ten times the size": [
        ("scaled-", "{}: CPU for each, µs", ["small_us", "large_us"]),
    ],
    "Far": [
        ("far-", "{}: until acknowledged, p90, ms", ["acknowledged_p90_ms"]),
        ("far-", "{}: until the same library has read, p90, ms", ["read_p90_ms"]),
        ("start", "round trips until the first acknowledgement", ["producer_round_trips"]),
        ("start", "round trips until a group's first record, without / with committed offsets",
         ["new_group_round_trips", "known_group_round_trips"]),
    ],
    "Bad days": [
        ("slow-broker", "{}: median wait, s", ["median_wait_s"]),
        ("slow-share-", "{}: its share, %", ["share_percent"]),
        ("thin-link-", "{}: use of the link / records missing, %", ["link_percent", "missing_percent"]),
        ("real-slow-broker", "{}: median wait, s", ["median_wait_s"]),
        ("real-quota", "{}: use of the quota / records missing, %", ["link_percent", "missing_percent"]),
    ],
    "Silent hosts": [("silent-", "{}: s", ["seconds"])],
    "Crowded start": [
        ("crowded-start-", "{}: until all are acknowledged, s / producers stuck", ["seconds", "stuck"]),
        ("crowded-start-", "{}: connections / attempts", ["connections", "attempts"]),
    ],
    "Links": [
        *((job, "{}: s", ["seconds"]) for job in ("jitter-load", "rising-delay", "object-storage", "cold-data")),
        *((job, "{}: p90 of the wait, ms", ["p90_wait_ms"]) for job in ("jitter-steady", "turns-slow")),
    ],
    "Memory": [
        ("memory", "before the burst, producer / consumer, MiB", each_role("before_mib")),
        ("memory", "peak, MiB", each_role("peak_mib")),
        ("memory", "after {}, MiB", each_role("after_mib")),
        ("memory", "growth, MiB", each_role("growth_mib")),
    ],
    "librdkafka's interface": [
        ("flush-each", "{}: CPU per record, µs", ["cpu_us_per_record"]),
        ("flush-each", "{}: time per record, µs", ["us_per_record"]),
        ("quiet-topic", "{}: median / longest wait, ms", ["median_wait_ms", "longest_wait_ms"]),
    ],
}
# The figures of the production jobs: a heading for a terminal, and the title of a Markdown table.
PRODUCTION = {
    "cpu_seconds_per_gb": ("CPU s/GB", "CPU seconds per GB"),
    "measured_mb_per_second": ("measured MB/s", "Measured throughput, MB/s"),
    "busiest_thread_percent": ("busiest thread, %", "The busiest thread's share of the CPU time, %"),
    "computed_ceiling_mb_per_second": ("computed ceiling, MB/s", "Ceiling computed from the busiest thread, MB/s"),
    "longest_send_ms": ("longest send, ms", "Longest non-blocking send, CPU ms"),
    "peak_rss_mib": ("peak MiB", "Peak memory, MiB"),
    "stored_bytes_per_record": ("stored B/record", "Stored bytes per record"),
    "overlapping_tls_calls": ("TLS calls at a time", "TLS calls that overlap when they are made to sleep"),
}


def shown(value: float) -> str:
    """At least three significant digits of a figure that is at least 0.1; counts are exact."""
    if abs(value) >= 100 or value == round(value):
        return f"{value:,.0f}"
    return f"{value:.1f}" if abs(value) >= 10 else f"{value:.2f}" if abs(value) >= 1 else f"{value:.3f}"


def conditions(run: dict[str, Any]) -> str:
    machine, load = run["machine"], run["load_average"]
    parts = [f"{broker}: medians of {runs} rounds (least-most); " for broker, runs in
             ((run["broker"], run["runs"]), ("service jobs on embedded clusters", run["service_runs"])) if runs]
    if runs := run.get("production_runs"):
        parts.append(f"six embedded brokers with TLS: {f'medians of {runs} rounds' if runs > 1 else 'one round'}; ")
    if run.get("bad_days"):
        parts.append("bad days: one round; ")
    parts += [f"{jobs}: {f'medians of {runs} rounds' if runs > 1 else 'one round'}; " for jobs, runs in run.get("other_runs", {}).items()]
    if links := run.get("links"):
        parts.append(f"links to {links['broker']}: medians of {links['runs']} rounds for loads, otherwise one round; ")
    return (f"{''.join(parts)}{machine['cores']} cores of {machine['cpu']}; "
            f"load average {load['before']:.1f} before, {load['after']:.1f} after")


def verdict_text(target: dict[str, Any]) -> str:
    whose = "" if target["client"] == OURS else f" of {target['client']}"
    if "value" in target:
        value = shown(target["value"])
    else:
        value = f"{target['ratio']:.3f} of {target['to']}'s" if target["ratio"] is not None else f"0 for {target['to']}"
    return f"{'met' if target['met'] else 'MISSED'}: {target['figure']}{whose} is {value}, wanted {target['wanted']}"


def is_production(result: Summary) -> bool:
    return "cpu_seconds_per_gb" in next(iter(result["clients"].values()))


def line_per_client(result: Summary) -> list[str]:
    def cell(each: dict[str, float] | None) -> str:
        if not each:
            return ""
        return shown(each["median"]) + (f" ({shown(each['least'])}-{shown(each['most'])})" if each["least"] < each["most"] else "")

    rows = [["", *(heading for heading, _ in PRODUCTION.values())],
            *([client, *(cell(figures.get(figure)) for figure in PRODUCTION)] for client, figures in result["clients"].items())]
    first, *widths = (max(map(len, column)) for column in zip(*rows))
    return [f"  {name:{first}}" + "".join(text.rjust(width + 3) for text, width in zip(cells, widths)) for name, *cells in rows]


def line_per_figure(result: Summary) -> list[str]:
    clients = result["clients"]
    lines = [f"  {'':32}" + "".join(f"{client:>28}" for client in clients) + "   ours : better peer"]
    for figure in next(iter(clients.values())):
        line = f"  {figure:32}"
        for figures in clients.values():
            each = figures[figure]
            line += f"{shown(each['median']):>12} {'(' + shown(each['least']) + '-' + shown(each['most']) + ')':>15}"
        if ratio := result.get("ratios", {}).get(figure):
            line += f"   {ratio['ratio']:.3f} of {ratio['to']}"
        lines.append(line)
    return lines


def plain(result: Summary) -> str:
    """All figures of a job with their ranges, and its targets."""
    lines = line_per_client(result) if is_production(result) else line_per_figure(result)
    return "\n".join([f"{result['job']}: {result['about']}", *lines, *(f"  {verdict_text(target)}" for target in result["targets"]), ""])


def medians(result: Summary, client: str, figures: Iterable[str]) -> str:
    found = result["clients"].get(client)
    return " / ".join(shown(found[figure]["median"]) for figure in figures if figure in found) if found else ""


def ratios(result: Summary, figures: Sequence[str]) -> str:
    found = result.get("ratios", {})
    figures = [figure for figure in figures if figure not in ("missing_percent", "stuck", "failed_commits")]  # usually zero
    # Differences can be zero or negative, which makes their ratios meaningless.
    if not all(figure in found and "growth" not in figure for figure in figures):
        return ""
    return " / ".join(f"{found[figure]['ratio']:.2f}" for figure in figures)


def grid(title: str, headings: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """Leaves out the columns that are empty, and the whole table if it has no rows."""
    if not rows:
        return ""
    kept = [index for index in range(len(headings)) if any(row[index] for row in rows)]
    head, *body = ("| " + " | ".join(row[index] for index in kept) + " |" for row in (headings, *rows))
    return "\n".join([f"### {title}", "", head, "|---|" + "--:|" * (len(kept) - 1), *body, "", ""])


def flat_out_row(result: Summary) -> list[str]:
    ours = result["clients"].get(OURS)
    return [f"`{result['job']}`: {result['about']}", *(medians(result, client, [CPU]) for client in COLUMNS), ratios(result, [CPU]),
            f"{ours[THROUGHPUT]['median'] / 1e6:.1f}" if ours else "", ratios(result, [THROUGHPUT])]


def production_tables(results: Sequence[Summary]) -> str:
    clients = list(dict.fromkeys(client for result in results for client in result["clients"]))
    headings = [HEADINGS.get(name, name) + (f", workers: {workers}" if workers else "")
                for name, _, workers in (client.partition("/") for client in clients)]
    text = ""
    for figure, (_, title) in PRODUCTION.items():
        rows = [[result["about"], *(medians(result, client, [figure]) for client in clients)] for result in results]
        text += grid(title, ["", *headings], [row for row in rows if any(row[1:])])
    return text


def markdown(run: dict[str, Any]) -> str:
    results = run["results"]
    clients = [HEADINGS.get(client, client) for client in COLUMNS]
    text = grid("Flat out", ["CPU seconds per million records", *clients, "ratio", "million records per second", "ratio"],
                [flat_out_row(result) for result in results if CPU in next(iter(result["clients"].values()))])
    for title, rows in TABLES.items():
        text += grid(title, ["", *clients, "ratio"],
                     [[label.format(result["about"]), *(medians(result, client, figures) for client in COLUMNS),
                       ratios(result, figures)]
                      for job, label, figures in rows for result in results if result["job"].startswith(job)])
    text += production_tables([result for result in results if is_production(result)])
    return text + conditions(run).replace(" (least-most)", "") + "\n"
