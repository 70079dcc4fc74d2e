# SPDX-License-Identifier: Apache-2.0
"""A proxy on loopback that makes a broker slow or distant."""

import math
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple

HOST = "127.0.0.1"
PRODUCE, FETCH, METADATA, FIND_COORDINATOR = 0, 1, 3, 10


class Request(NamedTuple):
    api: int
    seconds: float  # since the link's first request
    bytes_before: int  # of the link's earlier requests


# How many seconds a request takes.
Timing = Callable[[Request], float]


def no_time(_: Request) -> float:
    return 0


def only(api: int, seconds: float) -> Timing:
    return lambda request: seconds if request.api == api else 0


class Link:
    """What one client sees of the broker. Responses keep their order.

    A request first occupies its connection for its transfer and its `service`. Its response is due after a further `delay`, which
    overlaps with later requests. The broker works during these times, so its own speed does not count unless it needs longer.
    """

    def __init__(self, service: Timing = no_time, delay: Timing = no_time, bytes_per_second: float = math.inf) -> None:
        self.service, self.delay, self.bytes_per_second = service, delay, bytes_per_second
        self.gate = threading.Lock()  # no request passes while this is held
        self.has_fetched = threading.Event()
        self.first_waits: dict[int, float] = {}  # the seconds that the first request of each API took
        self.began: float | None = None
        self.bytes = 0

    def times(self, api: int, size: int, start: float) -> tuple[float, float]:
        """When the connection is free again, and when the response is due."""
        if self.began is None:
            self.began = start
        if api == FETCH:
            self.has_fetched.set()
        request = Request(api, start - self.began, self.bytes)
        self.bytes += size
        busy = size / self.bytes_per_second + self.service(request)
        wait = busy + self.delay(request._replace(seconds=request.seconds + busy))
        self.first_waits.setdefault(api, wait)
        return start + busy, start + wait


def frames(source: socket.socket) -> Iterator[bytes]:
    """Requests or responses, with their sizes."""
    with source.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield size + stream.read(int.from_bytes(size, "big"))


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.monotonic()))


def address_of(port: int) -> bytes:
    """As in a Metadata or FindCoordinator response of any version."""
    return HOST.encode() + port.to_bytes(4, "big")


def in_background(work: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def relay(client: socket.socket, port: int, link: Link) -> None:
    waiting: dict[bytes, tuple[int, float]] = {}  # by correlation id: the API, and when the response is due

    def requests() -> None:
        free = 0.0
        for frame in frames(client):
            api = int.from_bytes(frame[4:6], "big")
            with link.gate:
                start = max(free, time.monotonic())
                free, due = link.times(api, len(frame), start)
            waiting[frame[8:12]] = api, due
            sleep_until(start)
            broker.sendall(frame)

    def responses() -> None:
        for frame in frames(broker):
            api, due = waiting.pop(frame[4:8])
            if api in (METADATA, FIND_COORDINATOR):
                frame = frame.replace(address_of(port), address_of(client.getsockname()[1]))
            sleep_until(due)
            client.sendall(frame)

    def end_both_after(forward: Callable[[], None]) -> None:
        with suppress(OSError):
            forward()
        for each in (client, broker):
            with suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    with suppress(OSError), client, socket.create_connection((HOST, port)) as broker:
        for each in (client, broker):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        responding = in_background(end_both_after, responses)
        end_both_after(requests)
        responding.join()


@contextmanager
def slow_proxy(broker: str, link: Link) -> Iterator[str]:
    """Yields an address that leads over `link` to a single broker on loopback. The broker seems to advertise that address."""
    port = int(broker.removeprefix(f"{HOST}:"))

    def accept() -> None:
        with suppress(OSError):
            while True:
                in_background(relay, listener.accept()[0], port, link)

    with socket.create_server((HOST, 0)) as listener:
        accepting = in_background(accept)
        try:
            yield f"{HOST}:{listener.getsockname()[1]}"
        finally:
            listener.shutdown(socket.SHUT_RDWR)
            accepting.join()
