#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a stress program against `kafka-cli fake`, and restarts a node every few seconds."""
import argparse
import itertools
import subprocess
import sys
import time

NODES = 3
SETTINGS = ("num.partitions=4", f"default.replication.factor={NODES}", "group.initial.rebalance.delay.ms=0")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kafka_cli")
    parser.add_argument("program")
    parser.add_argument("--seconds", type=int, default=30)
    options = parser.parse_args()
    command = [options.kafka_cli, "fake", "--quiet", "--commands", "--port=0", f"--nodes={NODES}"]
    command += [f"--config={setting}" for setting in SETTINGS]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as cluster:
        try:
            brokers = cluster.stdout.readline().strip()
            return stress(cluster, brokers, options) if brokers else "the cluster did not start"
        finally:
            cluster.kill()


def stress(cluster, brokers, options):
    end = time.monotonic() + options.seconds
    nodes = itertools.cycle(range(1, NODES + 1))
    with subprocess.Popen([options.program, brokers, str(options.seconds)]) as program:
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
