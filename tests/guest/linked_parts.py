#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""linked_parts.py PRODUCER CONSUMER: fails unless each of the two programs has the machines and codecs of its own client, and none
of the other's or of a processor. The consumer calls poll and run, and must not have the parts of other loops."""
import subprocess
import sys

PRODUCING = ("client::produce_machine::", "client::transaction::", "protocol::encode<kafka::protocol::produce_request>",
             "protocol::decode<kafka::protocol::end_txn_response>")
CONSUMING = ("client::fetch_machine::", "client::group_session::", "group::member::", "group::consumer_member::",
             "make_assignor(", "protocol::decode<kafka::protocol::fetch_response>",
             "protocol::encode<kafka::protocol::join_group_request>")
OTHER_LOOPS = ("client::catch_up_goal::update(", "client::catch_up_goal::is_reached(", "client::batch_calls::next(")
PROCESSING = ("client::processor_machine::", "client::processor_session::", "client::blocking_processor::")


def problems_of(program: str, own: tuple[str, ...], others: tuple[str, ...]) -> list[str]:
    symbols = subprocess.run(["nm", "--demangle", "--defined-only", program], check=True, capture_output=True, text=True).stdout
    return ([f"{program} lacks {name}" for name in own if f"kafka::{name}" not in symbols]
            + [f"{program} contains {name}" for name in others + PROCESSING if f"kafka::{name}" in symbols])


def main() -> None:
    producer, consumer = sys.argv[1:]
    problems = problems_of(producer, PRODUCING, CONSUMING) + problems_of(consumer, CONSUMING, PRODUCING + OTHER_LOOPS)
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
