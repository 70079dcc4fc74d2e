# SPDX-License-Identifier: Apache-2.0
"""A proxy on loopback that makes a real broker slow."""

import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import BinaryIO

PRODUCE = (0).to_bytes(2, "big")


def frames(source: BinaryIO) -> Iterator[bytes]:
    """Requests or responses, with their sizes."""
    while len(size := source.read(4)) == 4:
        yield size + source.read(int.from_bytes(size, "big"))


def forward(source: socket.socket, target: socket.socket, produce_seconds: float) -> None:
    """Ends both connections when `source` ends."""
    with suppress(OSError), source.makefile("rb") as stream:
        for frame in frames(stream):
            if produce_seconds and frame[4:6] == PRODUCE:
                time.sleep(produce_seconds)
            target.sendall(frame)
    for each in (source, target):
        with suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)


def in_background(work: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def relay(client: socket.socket, port: int, produce_seconds: float) -> None:
    with suppress(OSError), client, socket.create_connection(("127.0.0.1", port)) as broker:
        for each in (client, broker):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        responses = in_background(forward, broker, client, 0)
        forward(client, broker, produce_seconds)
        responses.join()


@contextmanager
def slow_proxy(port: int, produce_seconds: float) -> Iterator[int]:
    """Yields a port that leads to `port`. Each Produce request is held, and with it the later requests of its connection."""
    def accept() -> None:
        with suppress(OSError):
            while True:
                in_background(relay, listener.accept()[0], port, produce_seconds)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        accepting = in_background(accept)
        try:
            yield listener.getsockname()[1]
        finally:
            listener.shutdown(socket.SHUT_RDWR)
            accepting.join()
