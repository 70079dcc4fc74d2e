# SPDX-License-Identifier: Apache-2.0
"""What commands say on standard error about brokers that are slow or away for a while, which is no failure."""

import re

_OUTAGE = re.compile(r"kafka-cli: [\w-]+: brokers are (slow|unreachable|available again after)\b.*\n")


def complaints(told: bytes) -> str:
    """What is left of standard error without that."""
    return _OUTAGE.sub("", told.decode())
