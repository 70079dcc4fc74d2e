# SPDX-License-Identifier: Apache-2.0
"""Makes confluent-kafka, and packages built on it, use asio-kafka instead of librdkafka.

Call install() before anything imports confluent_kafka:

    import asio_kafka; asio_kafka.install()
"""
from __future__ import annotations

import ctypes
import importlib.util
import os
import struct
from pathlib import Path

__all__ = ["install", "is_installed"]

_LIBRARY = Path(__file__).resolve().parent / "lib/asio-kafka/librdkafka.so.1"
_installed = False


def install() -> None:
    """Makes confluent_kafka use asio-kafka in this process and its forks.

    Does nothing if asio-kafka is already in use. Raises RuntimeError, without changing anything, if librdkafka is
    already loaded or if confluent-kafka needs a function that this version of asio-kafka lacks.
    """
    global _installed
    if is_installed():
        return
    for copy in _loaded_copies():
        raise RuntimeError(
            f"asio_kafka.install() was called too late: this process has already loaded {copy}. "
            "Call it before the first import of confluent_kafka or of any package that imports it, "
            "or start the program with asio-kafka-run."
        )
    # A call to a missing function would pass this library's objects to the librdkafka in confluent-kafka's wheel.
    missing = _functions_of_confluent_kafka() - _functions(_LIBRARY, defined=True)
    if missing:
        raise RuntimeError(
            f"confluent-kafka needs functions that this version of asio-kafka lacks: {', '.join(sorted(missing))}. "
            "Upgrade asio-kafka or install an older confluent-kafka."
        )
    # The library exports only librdkafka's functions, so nothing else in the process binds to it.
    ctypes.CDLL(str(_LIBRARY), os.RTLD_GLOBAL)
    _installed = True


def is_installed() -> bool:
    """Returns True if install() has succeeded, or if this process has loaded asio-kafka through asio-kafka-run."""
    copies = _loaded_copies()
    return _installed or (bool(copies) and all((copy.parent / "asio-kafka-audit.so").exists() for copy in copies))


def _loaded_copies() -> list[Path]:
    with open("/proc/self/maps", "rb") as maps:
        paths = {Path(os.fsdecode(line.rstrip(b"\n").split(maxsplit=5)[-1])) for line in maps}
    return sorted(path for path in paths if path.name.startswith(("librdkafka.so", "librdkafka-")))


def _functions_of_confluent_kafka() -> set[str]:
    package = importlib.util.find_spec("confluent_kafka")  # does not import it
    folders = (package and package.submodule_search_locations) or []
    modules = [module for folder in folders for module in Path(folder).glob("cimpl*.so")]
    return {name for module in modules for name in _functions(module, defined=False)}


def _functions(path: Path, defined: bool) -> set[str]:
    """The functions of librdkafka that a 64-bit ELF file defines, or that it needs."""
    dynamic_symbols = 11
    content = path.read_bytes()
    table, count = struct.unpack_from("=40xQ12xH", content)
    sections = list(struct.iter_unpack("=4xI16xQQI20x", content[table : table + 64 * count]))
    names = set()
    for kind, start, size, link in sections:
        if kind != dynamic_symbols:
            continue
        for offset, section in struct.iter_unpack("=I2xH16x", content[start : start + size]):
            name = sections[link][1] + offset
            if bool(section) == defined and content.startswith(b"rd_kafka_", name):
                names.add(content[name : content.index(0, name)].decode())
    return names
