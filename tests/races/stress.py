#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a stress program against `kafka-cli fake`, and restarts a node every few seconds: without TLS, and then with TLS and large records."""
import argparse
import itertools
import subprocess
import sys
import tempfile
import time

NODES = 3
SETTINGS = ("num.partitions=4", f"default.replication.factor={NODES}", "group.initial.rebalance.delay.ms=0", "message.max.bytes=12000000")
PROTOCOLS = ("PLAINTEXT", "SSL")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kafka_cli")
    parser.add_argument("program")
    parser.add_argument("--seconds", type=int, default=30, help="for each protocol")
    parser.add_argument("--protocol", choices=PROTOCOLS, help="only this one")
    options = parser.parse_args()
    for protocol in [options.protocol] if options.protocol else PROTOCOLS:
        with tempfile.TemporaryDirectory() as files:
            if failure := run_with_cluster(protocol, files, options):
                return failure
    return 0


def run_with_cluster(protocol, files, options):
    command = [options.kafka_cli, "fake", "--quiet", "--commands", "--port=0", f"--nodes={NODES}", f"--protocol={protocol}", f"--client-files={files}"]
    command += [f"--config={setting}" for setting in SETTINGS]
    ca = [f"{files}/ca.pem"] if protocol == "SSL" else []
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as cluster:
        try:
            brokers = cluster.stdout.readline().strip()
            return stress(cluster, [brokers, str(options.seconds), *ca], options) if brokers else "the cluster did not start"
        finally:
            cluster.kill()


def stress(cluster, arguments, options):
    end = time.monotonic() + options.seconds
    nodes = itertools.cycle(range(1, NODES + 1))
    with subprocess.Popen([options.program, *arguments]) as program:
        try:
            while time.monotonic() < end + 180:
                try:
                    return program.wait(timeout=4)
                except subprocess.TimeoutExpired:
                    if time.monotonic() < end:
                        node = next(nodes)
                        print(f"stop {node}\nstart {node}", file=cluster.stdin, flush=True)
            return f"{options.program} hangs"
        finally:
            program.kill()


if __name__ == "__main__":
    sys.exit(main())
