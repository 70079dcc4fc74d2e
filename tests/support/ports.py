# SPDX-License-Identifier: Apache-2.0
"""Loopback ports for tests that run in parallel."""

import socket


def unused_port():
    """A port that refuses connections, and that a server can bind with SO_REUSEADDR.

    It is left in TIME_WAIT, so for a minute the system does not give it to another test that binds port 0.
    """
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.create_connection(listener.getsockname()):
        listener.accept()[0].close()
        return listener.getsockname()[1]
