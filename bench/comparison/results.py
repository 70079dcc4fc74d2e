# SPDX-License-Identifier: Apache-2.0
"""Rounds of measurements, their medians and ratios, and whether targets are met."""

import statistics
import sys
from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

OURS = "asio-kafka"
LIBRARY = "librdkafka.so.1"  # asio-kafka behind librdkafka's interface
BASELINE = "baseline"  # another build of asio-kafka
BASELINE_LIBRARY = "baseline.so.1"  # the librdkafka.so.1 of that build
PEERS = ("librdkafka", "franz-go")
JAVA = "java"
MORE_IS_BETTER = {"records_per_second", "link_percent", "measured_mb_per_second", "computed_ceiling_mb_per_second", "overlapping_tls_calls"}

Figures = dict[str, float]
# For each client, the figures of each round.
Results = dict[str, list[Figures]]
# What summary returns: one entry of "results" in the JSON output.
Summary = dict[str, Any]


class Target(NamedTuple):
    """A bound for the ratio to the best of `peers`, or without peers for the figure itself."""

    figure: str
    job: str
    direction: str  # <= or >=
    bound: float
    peers: Sequence[str] = ()
    client: str = OURS


def progress(text: str) -> None:
    """Replaces the status line of a terminal."""
    if sys.stderr.isatty():
        print(f"\r{text}\x1b[K", end="", file=sys.stderr)


def in_turns(job: str, clients: Sequence[str], runs: int, measure: Callable[[str], Figures], warm_up: bool = False) -> Results:
    """Runs one client at a time, and starts each round with another one. A round for warming up is discarded."""
    results: Results = {client: [] for client in clients}
    for number in range(0 if warm_up else 1, runs + 1):
        turn = number % len(clients)
        for client in (*clients[turn:], *clients[:turn]):
            progress(f"{job}: round {number} of {runs}, {client}")
            figures = measure(client)
            if number > 0:
                results[client].append(figures)
    progress("")
    return results


def median(results: Results, client: str, figure: str) -> float:
    return statistics.median(each[figure] for each in results[client])


def compared(results: Results, figure: str, peers: Iterable[str], client: str) -> tuple[str, float | None]:
    """The peer with the best median, and the median of the client's ratios to it in each round, if there are any."""
    better = max if figure in MORE_IS_BETTER else min
    peer = better(peers, key=lambda each: median(results, each, figure))
    ratios = [ours[figure] / theirs[figure] for ours, theirs in zip(results[client], results[peer]) if theirs[figure] > 0]
    return peer, statistics.median(ratios) if ratios else None


def judged(results: Results, target: Target) -> dict[str, Any] | None:
    """None if the clients that the target is about did not run."""
    peers = [each for each in target.peers if each in results]
    if target.client not in results or (target.peers and not peers):
        return None
    verdict: dict[str, Any] = {"figure": target.figure, "client": target.client}
    if peers:
        verdict["to"], value = compared(results, target.figure, peers, target.client)
        verdict["ratio"] = value
    else:
        verdict["value"] = value = median(results, target.client, target.figure)
    met = value is not None and (value <= target.bound if target.direction == "<=" else value >= target.bound)
    return verdict | {"wanted": f"{target.direction} {target.bound}", "met": met}


def summary(job: str, about: str, results: Results, targets: Iterable[Target]) -> Summary:
    """The ratios are those of asio-kafka, or of its librdkafka.so.1 if only that ran. A peer may lack some figures."""
    out: Summary = {"job": job, "about": about, "clients": {
        client: {figure: {"median": median(results, client, figure), "least": min(each[figure] for each in rounds),
                          "most": max(each[figure] for each in rounds)} for figure in rounds[0]}
        for client, rounds in results.items()}}
    subject = OURS if OURS in results else LIBRARY
    peers = [client for client in results if client in (*PEERS, JAVA)]
    if subject in results and peers:
        ratios = {figure: compared(results, figure, others, subject) for figure in results[subject][0]
                  if (others := [peer for peer in peers if figure in results[peer][0]])}
        out["ratios"] = {figure: {"to": peer, "ratio": ratio} for figure, (peer, ratio) in ratios.items() if ratio is not None}
    out["targets"] = [verdict for target in targets if target.job == job and (verdict := judged(results, target))]
    return out
