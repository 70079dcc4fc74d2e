# SPDX-License-Identifier: Apache-2.0
"""Inspects the binaries in the packages of a release, and collects their symbols."""
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

# What readelf must show for every binary.
REQUIRED = {
    "a build ID": r"Build ID: \w+",
    "position-independent code": r"Type:\s+DYN",
    "read-only relocations": r"GNU_RELRO",
    "immediate binding": r"\(FLAGS_1\).* NOW\b",
    "a stack that is not executable": r"GNU_STACK.* RW ",
    "the stack protector": r"__stack_chk_fail",
}


def readelf(binary: Path, *options: str) -> str:
    return subprocess.run(["readelf", "--wide", *options, binary], stdout=subprocess.PIPE, text=True, check=True,
                          env=os.environ | {"LC_ALL": "C"}).stdout


def files_in(folder: Path) -> list[Path]:
    return [path for path in sorted(folder.rglob("*")) if path.is_file() and not path.is_symlink()]


def is_binary(path: Path) -> bool:
    """Whether it is an ELF program or shared library, and not an object."""
    with path.open("rb") as file:
        header = file.read(17)
    return header.startswith(b"\x7fELF") and header[16:] in (b"\x02", b"\x03")


def binaries_in(folder: Path) -> list[Path]:
    return list(filter(is_binary, files_in(folder)))


def has_binaries(package: Path) -> bool:
    return package.suffix in (".deb", ".whl") or "-portable-" in package.name


def unpack(package: Path, folder: Path) -> Path:
    if package.suffix == ".deb":
        subprocess.run(["dpkg-deb", "--extract", package, folder], check=True)
    else:
        shutil.unpack_archive(package, folder, "zip" if package.suffix == ".whl" else "gztar")
    return folder


def build_id(binary: Path) -> str:
    return "".join(re.findall(r"Build ID: (\w+)", readelf(binary, "--notes")))


def needed_libraries(folder: Path) -> set[str]:
    """The names of the shared libraries that the binaries there load."""
    return {name for binary in binaries_in(folder) for name in re.findall(r"\(NEEDED\).*\[(.*)\]", readelf(binary, "--dynamic"))}


def files_that_name(folder: Path, machine_path: Path) -> list[Path]:
    pattern = re.compile(rb"(?<![a-z0-9.])" + re.escape(bytes(machine_path)) + rb"(?![\w.-])")
    return [path for path in files_in(folder) if bytes(machine_path) in (content := path.read_bytes()) and pattern.search(content)]


def defects(folder: Path, machine_path: Path) -> Iterator[str]:
    """Why the unpacked package must not be released."""
    for path in files_that_name(folder, machine_path):
        yield f"{path.name} contains the path {machine_path}"
    shown = {binary: readelf(binary, "--file-header", "--program-headers", "--dynamic", "--notes", "--dyn-syms") for binary in binaries_in(folder)}
    for binary, text in shown.items():
        yield from (f"{binary.name} lacks {what}" for what, pattern in REQUIRED.items() if not re.search(pattern, text))
    # A small binary may call no function that has a checked form.
    if shown and not any(re.search(r"\b__\w+_chk\b", text) for text in shown.values()):
        yield "no binary was compiled with _FORTIFY_SOURCE"


def write_symbols(released: list[Path], builds: list[Path], folder: Path) -> None:
    """Writes the symbol table of each released binary where gdb looks for it below its debug-file-directory. Raises LookupError if the
    builds have no such binary with symbols."""
    originals = {build_id(path): path for build in builds for path in binaries_in(build) if ".symtab" in readelf(path, "--sections")}
    for identifier, binary in {build_id(binary): binary for binary in released}.items():
        if not identifier or identifier not in originals:
            raise LookupError(f"the build has no symbols for {binary.name}")
        symbols = folder / ".build-id" / identifier[:2] / f"{identifier[2:]}.debug"
        symbols.parent.mkdir(parents=True, exist_ok=True)
        # Some static libraries bring debug information, with the paths of their own build machines.
        subprocess.run(["objcopy", "--strip-debug", originals[identifier], symbols], check=True)
        subprocess.run(["objcopy", "--only-keep-debug", symbols], check=True)
        symbols.chmod(0o644)
