#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""linked_rdkafka_parts.py PRODUCER ARCHIVE: fails if the program has the mock cluster or admin calls of librdkafka.a."""
import subprocess
import sys

UNUSED = ("rd_ak::fake::", "rd_kafka_mock_cluster_new", "rd_kafka_CreateTopics", "rd_ak::rdkafka::admin_order::",
          "rd_ak::protocol::create_topics_request")


def main() -> None:
    program, archive = (subprocess.check_output(["nm", "--demangle", "--defined-only", file], text=True) for file in sys.argv[1:])
    problems = [f"the archive lacks {name}" for name in UNUSED if name not in archive]
    problems += [f"the program contains {name}" for name in UNUSED if name in program]
    if "rd_kafka_new" not in program:
        problems.append("the program lacks rd_kafka_new")
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
