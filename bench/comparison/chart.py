# SPDX-License-Identifier: Apache-2.0
"""CPU per record against the rate, as SVG. It has no background, and its colors are legible on light and dark pages."""

import math
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .results import OURS, Summary

TEXT = "#777f89"
# Color and dashes, so that the lines differ without color, too.
STYLES = {OURS: ("#2f81f7", "none"), "librdkafka": ("#d9730d", "7 4"), "franz-go": ("#2da44e", "2 4")}
WIDTH, HEIGHT, TOP, BOTTOM, PANEL = 800, 380, 66, 326, 330
LEFT = {"producer": 64, "consumer": 454}


class LogAxis(NamedTuple):
    """Maps the values from `low` to `high` to the coordinates from `start` to `end`."""

    low: float
    high: float
    start: float
    end: float

    def at(self, value: float) -> float:
        return round(self.start + (self.end - self.start) * math.log(value / self.low) / math.log(self.high / self.low), 1)

    def ticks(self, steps: Iterable[int]) -> list[float]:
        powers = range(math.floor(math.log10(self.low)), math.ceil(math.log10(self.high)) + 1)
        return sorted(tick for step in steps for power in powers if self.low <= (tick := step * 10.0**power) <= self.high)


def label(x: float, y: float, text: str, attributes: str = 'text-anchor="middle"') -> str:
    return f'<text x="{x:g}" y="{y:g}" {attributes}>{text}</text>'


def line(points: Iterable[tuple[float, float]], attributes: str) -> str:
    return f'<polyline points="{" ".join(f"{x:g},{y:g}" for x, y in points)}" fill="none" {attributes}/>'


def stroke(client: str) -> str:
    color, dashes = STYLES[client]
    return f'stroke="{color}" stroke-width="{3 if client == OURS else 2}" stroke-dasharray="{dashes}" stroke-linejoin="round"'


def cpu(result: Summary, client: str, role: str) -> float:
    return float(result["clients"][client][f"{role}_cpu_us_per_record"]["median"])


def panel(role: str, steady: Sequence[Summary], clients: Sequence[str], y: LogAxis) -> Iterator[str]:
    left = LEFT[role]
    x = LogAxis(steady[0]["rate"] / 1.4, steady[-1]["rate"] * 1.4, left, left + PANEL)
    grid = f'stroke="{TEXT}" stroke-opacity="0.3"'
    yield label(left + PANEL / 2, TOP - 12, role.capitalize(), 'text-anchor="middle" font-weight="bold" font-size="15"')
    for tick in y.ticks((1, 2, 5)):
        yield line([(left, y.at(tick)), (left + PANEL, y.at(tick))], grid)
        yield label(left - 6, y.at(tick) + 4, f"{tick:,g}", 'text-anchor="end"')
    for tick in x.ticks((1,) if x.high / x.low > 50 else (1, 2, 5)):
        yield line([(x.at(tick), TOP), (x.at(tick), BOTTOM)], grid)
        yield label(x.at(tick), BOTTOM + 18, f"{tick:,.0f}")
    yield line([(left, TOP), (left, BOTTOM), (left + PANEL, BOTTOM)], f'stroke="{TEXT}"')
    yield label(left + PANEL / 2, BOTTOM + 42, "records per second")
    for client in reversed(clients):
        points = [(x.at(result["rate"]), y.at(cpu(result, client, role))) for result in steady]
        yield line(points, f'class="{role} {client}" {stroke(client)}')
        yield from (f'<circle cx="{at_x:g}" cy="{at_y:g}" r="3.5" fill="{STYLES[client][0]}"/>' for at_x, at_y in points)


def cpu_by_rate(results: Iterable[Summary]) -> str:
    """Raises ValueError if the results have nothing to draw."""
    steady = sorted((result for result in results if "rate" in result), key=lambda result: result["rate"])
    clients = [client for client in STYLES if steady and client in steady[0]["clients"]]
    if not clients:
        raise ValueError("the chart needs results of the job steady")
    values = [cpu(result, client, role) for result in steady for client in clients for role in LEFT]
    y = LogAxis(min(values) / 1.4, max(values) * 1.4, BOTTOM, TOP)
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" viewBox="0 0 {WIDTH} {HEIGHT}" '
             f'font-family="sans-serif" font-size="13" fill="{TEXT}" role="img">',
             "<title>CPU time per record against records per second, on logarithmic axes</title>",
             label(-(TOP + BOTTOM) / 2, 16, "CPU per record, µs (lower is better)", 'text-anchor="middle" transform="rotate(-90)"')]
    for index, client in enumerate(clients):
        left = WIDTH / 2 + 30 + (index - len(clients) / 2) * 140
        parts += [line([(left, 16), (left + 32, 16)], stroke(client)), label(left + 40, 20, client, 'font-size="14"')]
    for role in LEFT:
        parts += panel(role, steady, clients, y)
    return "\n".join([*parts, "</svg>", ""])
