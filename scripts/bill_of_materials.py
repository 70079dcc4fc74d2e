# SPDX-License-Identifier: Apache-2.0
"""What the binaries of a release contain, as CycloneDX 1.5. The shared libraries that a Debian package needs are in its own Depends."""
import json
import platform
import re
import subprocess
from pathlib import Path
from typing import Any
from urllib.parse import quote

Component = dict[str, Any]

# For each licence file that scripts/portable writes: the licence, and the package from which the part comes.
PARTS = {
    "boost": ("BSL-1.0", "conda", "libboost-headers"),
    "cli11": ("BSD-3-Clause", "conda", "cli11"),
    "libdeflate": ("MIT", "deb", "libdeflate-dev"),
    "libstdc++": ("GPL-3.0-only WITH GCC-exception-3.1", "conda", "libstdcxx-devel_linux-64"),
    "lz4": ("BSD-2-Clause", "conda", "lz4-c-static"),
    "openssl": ("Apache-2.0", "conda", "libopenssl-static"),
    "protobuf": ("BSD-3-Clause", "deb", "libprotobuf-dev"),
    "snappy": ("BSD-3-Clause", "deb", "libsnappy-dev"),
    "yaml-cpp": ("MIT", "conda", "yaml-cpp-static"),
    "zlib": ("Zlib", "conda", "zlib"),
    "zstd": ("BSD-3-Clause", "conda", "zstd-static"),
}


def dpkg_query(*words: str) -> str:
    return subprocess.run(["dpkg-query", *words], stdout=subprocess.PIPE, text=True, check=True).stdout


def library(part: str, version: str, purl: str) -> Component:
    return {"type": "library", "bom-ref": purl, "name": part, "version": version, "purl": purl, "licenses": [{"expression": PARTS[part][0]}]}


def from_debian(part: str, package: str) -> Component:
    version = dpkg_query("--show", "--showformat=${Version}\n", package).split()[0]
    return library(part, version, f"pkg:deb/{platform.freedesktop_os_release()['ID']}/{package}@{quote(version)}")


def from_conda(part: str, package: str, portable: Path) -> Component:
    records = (json.loads(path.read_text(encoding="utf-8")) for path in portable.glob(f"*/conda-meta/{package}-*.json"))
    (record,) = (each for each in records if each["name"] == package)
    return library(part, record["version"], f"pkg:conda/{package}@{record['version']}?build={record['build']}&channel=conda-forge")


def portable_parts(portable: Path) -> list[Component]:
    """Those of the self-contained archive, which the wheel has too."""
    parts = []
    for part in sorted({path.stem for path in portable.glob("asio-kafka/share/doc/asio-kafka/licences/*")} - {"asio-kafka"}):
        _, source, package = PARTS[part]
        parts.append(from_conda(part, package, portable) if source == "conda" else from_debian(part, package))
    return parts


def debian_parts(package: Path, build: Path) -> list[Component]:
    """Libraries of headers, and the static yaml-cpp. CMake's cache says which ones were used."""
    cache = dict(re.findall(r"(?m)^([\w-]+):\w+=(.*)", (build / "CMakeCache.txt").read_text(encoding="utf-8")))
    places = {"boost": f"{cache['Boost_INCLUDE_DIR']}/boost/version.hpp"}
    if package.name.startswith("asio-kafka-tools_"):
        places["cli11"] = cache["CLI11_DIR"]
        if cache.get("KAFKA_YAML_ARCHIVE_LINKS"):
            places["yaml-cpp"] = cache["yaml-cpp_DIR"]
    return [from_debian(part, dpkg_query("--search", path).partition(":")[0]) for part, path in places.items()]


def bill_of_materials(version: str, checksums: dict[Path, str], debian_build: Path, portable_build: Path) -> Component:
    """Of the files in `checksums`, it lists those with binaries. Each depends on the libraries that were compiled or linked into it."""
    contents = {path: debian_parts(path, debian_build) for path in checksums if path.suffix == ".deb"}
    contents |= {path: portable_parts(portable_build) for path in checksums if path.suffix == ".whl" or "-portable-" in path.name}
    ours = {"version": version, "licenses": [{"expression": "Apache-2.0"}]}
    files = [{"type": "file", "bom-ref": path.name, "name": path.name, "hashes": [{"alg": "SHA-256", "content": checksums[path]}]}
             for path in contents]
    libraries = {part["bom-ref"]: part for parts in contents.values() for part in parts}
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": {"type": "library", "bom-ref": "asio-kafka", "name": "asio-kafka", **ours}},
        "components": [*files, *libraries.values()],
        "dependencies": [{"ref": "asio-kafka", "dependsOn": [path.name for path in contents]},
                         *({"ref": path.name, "dependsOn": [part["bom-ref"] for part in parts]} for path, parts in contents.items())],
    }
