# SPDX-License-Identifier: Apache-2.0
"""What commands say on standard error about brokers that are slow or away for a while, which is no failure."""

import re

_OUTAGE = re.compile(
    r"kafka-cli: [\w-]+: (brokers are (slow|unreachable|available again after)|brokers respond, but|resumed after)\b.*\n")
_SLOW = re.compile(r"kafka-cli: [\w-]+: brokers are slow\b.*\n")
# No command calls its brokers slow before this time.
_PATIENCE_SECONDS = 1


def complaints(told: bytes) -> str:
    """What is left of standard error without that."""
    return _OUTAGE.sub("", told.decode())


def without_slow_notice(told: bytes, seconds: float = _PATIENCE_SECONDS) -> str:
    """Any broker can be slow on a busy machine. The notice stays if the command took too few `seconds` for it to be true."""
    return _SLOW.sub("", told.decode()) if seconds >= _PATIENCE_SECONDS else told.decode()
