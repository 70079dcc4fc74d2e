# SPDX-License-Identifier: Apache-2.0
"""The libraries that the binaries of a release contain or load, as CycloneDX 1.5."""
import json
import platform
import re
import subprocess
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote

Component = dict[str, Any]


class Part(NamedTuple):
    licence: str
    cpe: str  # the vendor and product in the National Vulnerability Database, if it has the library
    shared: str  # a pattern for the names of its shared libraries


class Package(NamedTuple):
    path: Path
    sha256: str
    needed: set[str]  # the shared libraries that its binaries load


PARTS = {
    "boost": Part("BSL-1.0", "boost:boost", ""),
    "cli11": Part("BSD-3-Clause", "", ""),
    "glibc": Part("LGPL-2.1-or-later", "gnu:glibc", "lib(c|dl|m|pthread|rt)|ld-linux-x86-64"),
    "libdeflate": Part("MIT", "", "libdeflate"),
    "libgcc": Part("GPL-3.0-only WITH GCC-exception-3.1", "gnu:gcc", "libgcc_s"),
    "libstdc++": Part("GPL-3.0-only WITH GCC-exception-3.1", "gnu:gcc", r"libstdc\+\+"),
    "lz4": Part("BSD-2-Clause", "lz4_project:lz4", "liblz4"),
    "openssl": Part("Apache-2.0", "openssl:openssl", "libcrypto|libssl"),
    "protobuf": Part("BSD-3-Clause", "google:protobuf", "libprotobuf"),
    "snappy": Part("BSD-3-Clause", "google:snappy", "libsnappy"),
    "yaml-cpp": Part("MIT", "yaml-cpp_project:yaml-cpp", "libyaml-cpp"),
    "zlib": Part("Zlib", "zlib:zlib", "libz"),
    "zstd": Part("BSD-3-Clause", "facebook:zstandard", "libzstd"),
}
# For each licence file that scripts/portable writes, except OpenSSL's: the package from which the part comes.
FROM_CONDA = {"boost": "libboost-headers", "cli11": "cli11", "libstdc++": "libstdcxx-devel_linux-64", "lz4": "lz4-c-static",
              "yaml-cpp": "yaml-cpp-static", "zlib": "zlib", "zstd": "zstd-static"}
FROM_DEBIAN = {"libdeflate": "libdeflate-dev", "protobuf": "libprotobuf-dev", "snappy": "libsnappy-dev"}


def dpkg_query(*words: str) -> str:
    return subprocess.run(["dpkg-query", *words], stdout=subprocess.PIPE, text=True, check=True).stdout


def library(part: str, version: str, purl: str, linkage: str = "static") -> Component:
    """Without a version, it is whichever the host has."""
    component: Component = {"type": "library", "bom-ref": purl, "name": part, "purl": purl, "licenses": [{"expression": PARTS[part].licence}],
                            "properties": [{"name": "asio-kafka:linkage", "value": linkage}]}
    if version:
        component["version"] = version
    if PARTS[part].cpe:
        # The database knows the makers' versions, without Debian's epoch and suffixes.
        upstream = re.findall(r"^(?:\d+:)?(\d+(?:\.\d+)*)", version)[0] if version else "*"
        component["cpe"] = f"cpe:2.3:a:{PARTS[part].cpe}:{upstream}:*:*:*:*:*:*:*"
    return component


def from_debian(part: str, package: str, linkage: str = "static") -> Component:
    version = dpkg_query("--show", "--showformat=${Version}\n", package).split()[0]
    return library(part, version, f"pkg:deb/{platform.freedesktop_os_release()['ID']}/{quote(package)}@{quote(version)}", linkage)


def owner(path: str) -> str:
    """The installed Debian package that has this file."""
    return dpkg_query("--search", path).partition(":")[0]


def from_conda(part: str, package: str, portable: Path) -> Component:
    records = (json.loads(path.read_text(encoding="utf-8")) for path in portable.glob(f"*/conda-meta/{package}-*.json"))
    (record,) = (each for each in records if each["name"] == package)
    return library(part, record["version"], f"pkg:conda/{package}@{record['version']}?build={record['build']}&channel=conda-forge")


def loaded_parts(package: Package) -> dict[str, str]:
    """Each part that it loads, with one of its shared libraries. Raises LookupError for an unknown one."""
    parts = {}
    for name in sorted(package.needed):
        found = [part for part in PARTS if re.fullmatch(PARTS[part].shared, name.partition(".so")[0])]
        if found:
            parts[found[0]] = name
        elif not name.startswith("libasio_kafka"):
            raise LookupError(f"{package.path.name} loads {name}, which has no row in scripts/bill_of_materials.py")
    return parts


def portable_parts(package: Package, portable: Path, openssl: dict[str, str]) -> list[Component]:
    """Those of the self-contained archive, which the wheel has too."""
    parts = []
    for part in sorted({path.stem for path in portable.glob("asio-kafka/share/doc/asio-kafka/licences/*")} - {"asio-kafka"}):
        if part == "openssl":
            parts.append(library(part, openssl["version"], f"pkg:generic/openssl@{openssl['version']}?checksum=sha256:{openssl['sha256']}"))
        elif part in FROM_DEBIAN:
            parts.append(from_debian(part, FROM_DEBIAN[part]))
        else:
            parts.append(from_conda(part, FROM_CONDA[part], portable))
    return parts + [library(part, "", f"pkg:generic/{part}", "dynamic") for part in loaded_parts(package)]


def debian_parts(package: Package, build: Path) -> list[Component]:
    """CMake's cache says which libraries of headers were used, and whether yaml-cpp is static. Shared libraries have the versions of
    the build machine."""
    cache = dict(re.findall(r"(?m)^([\w-]+):\w+=(.*)", (build / "CMakeCache.txt").read_text(encoding="utf-8")))
    places = {"boost": f"{cache['Boost_INCLUDE_DIR']}/boost/version.hpp"}
    if package.path.name.startswith("asio-kafka-tools_"):
        places["cli11"] = cache["CLI11_DIR"]
        if cache.get("KAFKA_YAML_ARCHIVE_LINKS"):
            places["yaml-cpp"] = cache["yaml-cpp_DIR"]
    return [*(from_debian(part, owner(path)) for part, path in places.items()),
            *(from_debian(part, owner(f"*/lib/{platform.machine()}-linux-gnu/{name}"), "dynamic") for part, name in loaded_parts(package).items())]


def bill_of_materials(version: str, timestamp: str, contents: list[tuple[Package, list[Component]]]) -> Component:
    """Each package depends on its libraries."""
    ours = {"version": version, "licenses": [{"expression": "Apache-2.0"}]}
    files = [{"type": "file", "bom-ref": package.path.name, "name": package.path.name, "hashes": [{"alg": "SHA-256", "content": package.sha256}]}
             for package, _ in contents]
    libraries = {part["bom-ref"]: part for _, parts in contents for part in parts}
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"timestamp": timestamp, "component": {"type": "library", "bom-ref": "asio-kafka", "name": "asio-kafka", **ours}},
        "components": [*files, *libraries.values()],
        "dependencies": [{"ref": "asio-kafka", "dependsOn": [package.path.name for package, _ in contents]},
                         *({"ref": package.path.name, "dependsOn": [part["bom-ref"] for part in parts]} for package, parts in contents)],
    }
