# SPDX-License-Identifier: Apache-2.0
"""The house rules. Each takes a Tree and yields (path, line, message)."""
import re
import shutil
import subprocess

from cached import Results, identity_of, record_pass
from checkout import BUILD, CODE
from cpp_text import code_only, without_comments


def _matches(pattern, text):
    for match in re.finditer(pattern, text):
        yield text.count("\n", 0, match.start()) + 1, match


# --- who may include whom ---------------------------------------------------------------------------------------------

# The first pattern that fits a file decides. "ours" are folders under src/, "boost" the Boost libraries and "system" the
# others that the file may name beyond the standard library; None: anything. Public headers: see _PUBLIC_BY_FLOOR.
# All of src/ may include src/system.
_LAW = (
    (r"include/kafka/async(_abi|_admin|_consumer|_producer|_registry|_serde|_share_consumer|_tail|_transactional_processor)?\.hpp", dict(ours=(), boost=("asio", "system", "throw_exception", "version"), system=())),
    (r"include/kafka/described\.hpp", dict(ours=(), boost=("current_function", "describe", "mp11", "version"), system=())),
    (r"include/kafka/protobuf_", dict(ours=(), boost=(), system=("protobuf",))),
    (r"include/", dict(ours=(), boost=(), system=())),
    (r"src/system/exception_type", dict(ours=(), boost=("core",), system=())),
    (r"src/system/", dict(ours=(), boost=(), system=("posix", "intrin"))),
    (r"src/base/syntax/utf8\.hpp", dict(ours=(), boost=("nowide",), system=())),
    (r"src/base/", dict(ours=("base",), boost=(), system=())),
    (r"src/io/", dict(ours=("base", "io"), boost=("asio", "system", "version"), system=())),
    (r"src/protocol/", dict(ours=("base", "protocol"), boost=("endian",), system=("zlib", "libdeflate", "lz4", "zstd", "snappy", "zdict"))),
    (r"src/group/", dict(ours=("base", "protocol", "group"), boost=(), system=())),
    (r"src/client/(async/|facade/async|loops/(\w+/)?async)", dict(ours=("base", "io", "protocol", "group", "client"), boost=("asio", "system"), system=())),
    (r"src/client/(runtime/|diagnosis/diagnose\.|facade/password_salting)", dict(ours=("base", "io", "protocol", "group", "client", "net"), boost=(), system=())),
    (r"src/client/cluster/network_actions", dict(ours=("base", "protocol", "client", "net"), boost=(), system=())),
    (r"src/client/config/login_settings", dict(ours=("base", "client", "net"), boost=(), system=())),
    (r"src/client/", dict(ours=("base", "protocol", "group", "client"), boost=(), system=())),
    (r"src/net/", dict(ours=("base", "io", "protocol", "net"), boost=(), system=("openssl",))),
    (r"src/fake/(registry/)?tcp_server", dict(ours=("base", "io", "protocol", "fake", "net"), boost=("asio", "system"), system=())),
    (r"src/fake/registry/", dict(ours=("base", "protocol", "fake", "schemas"), boost=(), system=())),
    (r"src/fake/security/certificates", dict(ours=("fake", "net"), boost=(), system=())),
    (r"src/fake/security/(sasl|scram)_server", dict(ours=("base", "fake", "net"), boost=(), system=())),
    (r"src/fake/", dict(ours=("base", "protocol", "fake"), boost=(), system=())),
    (r"src/schemas/", dict(ours=("base", "schemas"), boost=(), system=())),
    (r"src/registry/", dict(ours=("base", "io", "protocol", "client", "net", "registry"), boost=(), system=())),
    (r"src/rdkafka/launcher/", dict(ours=("rdkafka",), boost=(), system=("posix", "intrin"))),
    (r"src/rdkafka/mock/", dict(ours=("base", "protocol", "fake", "rdkafka"), boost=(), system=())),
    (r"src/rdkafka/(config/|cluster/|system/)", dict(ours=("base", "protocol", "client", "net", "rdkafka"), boost=(), system=("openssl", "posix"))),
    (r"src/rdkafka/", dict(ours=("base", "protocol", "client", "rdkafka"), boost=(), system=("posix",))),
    (r"bench/program/single/codec", dict(ours=("base", "protocol"), boost=None, system=("CLI", "posix"))),
    (r"bench/program/system/cores", dict(ours=("system",), boost=(), system=())),
    (r"cli/text/(unpacking_source|gzip_member)", dict(ours=(), boost=None, system=("CLI", "posix", "zlib", "zstd"))),
    (r"cli/text/name_filter", dict(ours=("base",), boost=(), system=())),
    (r"cli/text/json_text", dict(ours=("schemas",), boost=(), system=())),
    (r"cli/schemas/", dict(ours=("schemas",), boost=None, system=("CLI", "posix", "protobuf"))),
    (r"examples/protobuf_", dict(ours=(), boost=None, system=("protobuf",))),
    (r"(cli|bench)/", dict(ours=(), boost=None, system=("CLI", "posix"))),
    (r"examples/read_with_epoll", dict(ours=(), boost=(), system=("posix",))),
    (r"examples/", dict(ours=(), boost=None, system=())),
)
# Private headers that kafka-cli and kafka-bench may use. A shared library does not export what is not inline.
_OPEN_TO_TOOLS = ("base/assertion.hpp", "base/fnv1a.hpp", "base/keys_of.hpp", "base/syntax/base64.hpp", "base/syntax/characters.hpp",
                  "base/syntax/iso_time.hpp", "base/syntax/phrases.hpp", "base/syntax/utf8.hpp", "base/syntax/words.hpp", "base/text.hpp",
                  "system/number.hpp", "system/random.hpp", "client/facade/tool_admin.hpp", "client/facade/tool_consumer.hpp",
                  "client/facade/tool_producer.hpp", "client/progress/letter_styles.hpp")
# The rooms of a floor, and the other rooms whose headers each may include; "" is the floor's own folder.
_ROOMS = {
    "src/client": {
        "config": (), "cluster": ("config",), "produce": ("config", "cluster"), "consume": ("config", "cluster"),
        "admin": ("config", "cluster"), "share": ("config", "cluster", "progress"), "": ("config", "cluster", "produce", "consume", "admin"),
        "progress": ("consume",), "runtime": ("config", "cluster", ""),
        "engine": ("config", "cluster", "produce", "consume", "admin", "share", "progress", "", "runtime"),
        **dict.fromkeys(("diagnosis", "async"), ("config", "cluster", "produce", "consume", "admin", "share", "progress", "", "runtime", "engine")),
        "loops": ("config", "cluster", "produce", "consume", "admin", "share", "progress", "", "runtime", "engine", "async"),
        "facade": ("config", "cluster", "produce", "consume", "admin", "share", "progress", "", "runtime", "engine", "loops", "async"),
    },
    "src/fake": {"log": (), "groups": ("", "log"), "share": ("", "log", "groups"), "security": ("",), "registry": ("",),
                 "handlers": ("", "log", "groups", "share", "security"), "": ("log", "groups", "share", "security", "registry")},
    "src/rdkafka": {
        "launcher": (), "cpp": (), "base": (), "config": ("base",), "handle": ("base", "config"), "cluster": ("base", "config", "handle"),
        **dict.fromkeys(("produce", "consume", "mock"), ("base", "config", "handle", "cluster")),
        "admin": ("base", "config", "handle", "cluster", "produce", "consume"),
        "": ("base", "config", "handle", "cluster", "produce", "consume", "mock"),
        "share": ("base", "config", "handle", "cluster", ""),
    },
    "cli": {"text": (), "schemas": ("text",), "session": ("text", "schemas"), "commands": ("text", "schemas", "session"),
            "": ("text", "session", "commands")},
}
_FACADES = ("admin", "async", "async_admin", "async_consumer", "async_producer", "consumer", "fake_cluster", "kafka", "producer")
_PUBLIC_BY_FLOOR = (
    (r"src/(system|base|io|protocol|group|net|schemas)/", ()),
    (r"src/client/((runtime|async|facade)/|loops/(\w+/)?async)", ("admin", "async", "consumer", "producer")),
    (r"src/client/", ("admin", "consumer", "producer")),
    (r"src/fake/", ("fake_cluster",)),
)
_SYSTEM = (
    ("zlib", r"zlib\.h"), ("libdeflate", r"libdeflate\.h"),
    ("lz4", r"lz4\w*\.h"), ("zstd", r"zstd\w*\.h"), ("zdict", r"zdict\.h"), ("snappy", r"snappy[\w-]*\.h"),
    ("intrin", r"\w*intrin\.h|arm_acle\.h|sys/auxv\.h|cpuid\.h"), ("openssl", r"openssl/.*"), ("CLI", r"CLI/.*"),
    ("posix", r"(sys|linux|netinet|arpa|net)/.*|(unistd|netdb|fcntl|poll|signal|pthread|termios|dirent)\.h"),
    ("catch", r"catch2/.*"), ("protobuf", r"google/protobuf/.*"),
)


def _first(table, name, otherwise=None):
    return next((value for pattern, value in table if re.match(pattern, name)), otherwise)


def _include_fault(tree, name, law, quoted, target):
    if quoted:
        if target.startswith(("kafka/", "..", "./")):
            return "public headers go in <>, private ones by their path below src/"
        folder = target.split("/")[0]
        if "/" in target and (tree.root / "src" / folder).is_dir():
            is_open = folder == "system" and name.startswith("src/")
            is_open = is_open or (target in _OPEN_TO_TOOLS and name.startswith(("cli/", "bench/")))
            return None if is_open or folder in law["ours"] else f"may not include {folder}/"
        own = name.split("/")[0]
        if own in ("cli", "bench", "examples") and (folder == own or "/" not in target or (own, folder) == ("bench", "cli")):
            return None
        return "names no folder of src/"
    if target.startswith("kafka/"):
        header = target[6:].removesuffix(".hpp")
        if header.startswith("protobuf_") and "protobuf" not in law["system"]:
            return f"may not include <{target}>, which needs Protobuf"
        allowed = _first(_PUBLIC_BY_FLOOR, name, _FACADES)
        return f"may not include the facade <{target}>" if header in _FACADES and header not in allowed else None
    if target.startswith("boost/"):
        library = re.split(r"[/.]", target)[1]
        allowed = law["boost"]
        return None if allowed is None or library in allowed else f"may not include Boost ({library})"
    for system, pattern in _SYSTEM:
        if re.fullmatch(pattern, target):
            return None if system in law["system"] else f"may not include <{target}>"
    return None


def _room_fault(name, target):
    """`target` as it stands between quotes: below src/ or, for the command line, below the project. A floor's system/
    may be included by all its rooms."""
    for floor, rooms in _ROOMS.items():
        prefix = floor.removeprefix("src/") + "/"
        if name.startswith(floor + "/") and target.startswith(prefix):
            own, other = (path.rpartition("/")[0].partition("/")[0] for path in (name[len(floor) + 1 :], target[len(prefix) :]))
            if other not in (own, "system", *rooms.get(own, ())):
                return f"{floor}/{own} may not include {floor}/{other}"
    return None


def include_law(tree):
    """Every floor includes only the floors below it, and every room only those that it knows; Asio, Boost, codecs and
    OpenSSL stay where they belong."""
    for name in tree.files(*CODE):
        law = _first(_LAW, name)
        if law is None:
            continue
        text = without_comments(tree.text(name))
        for line, match in _matches(r'(?m)^[ \t]*#[ \t]*include[ \t]*(["<])([^">]+)[">]', text):
            fault = _include_fault(tree, name, law, match[1] == '"', match[2]) or _room_fault(name, match[2])
            if fault:
                yield name, line, f"{fault}: {match[2]}"


# --- what differs between systems -------------------------------------------------------------------------------------

_SYSTEM_FOLDERS = r"(src|src/rdkafka|cli|bench/program)/system/|src/rdkafka/(launcher|librdkafka)/"
# Public headers cannot include src/system, so these have the few conditions that they need.
_PUBLIC_CONDITIONS = r"include/kafka/(language|async_abi|types)\.hpp"
_PORTABLE_HEADER = r"\w+|(kafka|librdkafka|boost|openssl|CLI|google/protobuf|yaml-cpp)/.*|(zlib|libdeflate|lz4\w*|zstd\w*|zdict|snappy[\w-]*)\.h"
_UNPORTABLE_WORDS = (
    # Reserved names cover built-ins, __attribute__, __int128, and the macros of systems, processors and compilers.
    (r"\b(?!__(VA_ARGS|VA_OPT|FILE|LINE|func)__\b)(__\w+|_Pragma\b)", "belongs to a compiler or a system"),
    (r"\b(gnu|clang|msvc)::\w+|\basm\b|#[ \t]*pragma[ \t]+(?!once\b)\w+", "belongs to a compiler"),
    (r"(?m)^[ \t]*#[ \t]*(el)?if.*\b(_[A-Z]\w*|WIN32|linux|unix|BOOST_(ASIO_)?(WINDOWS|MSVC|GCC|CLANG|OS_)\w*)\b", "is a condition on the system"),
)
_THREADS = (r"\bstd::(jthread|async|thread(?!::))\b", "has the system's stack size and receives signals")


def portable_code(tree):
    """In the libraries and the programs, only the system folders have system headers, compiler extensions and conditions on the system.
    The headers of src/system include no system header either, because their macros would reach every includer."""
    for name in tree.files(*CODE):
        if not name.startswith(("src/", "include/", "cli/", "bench/program/")):
            continue
        is_system = re.match(_SYSTEM_FOLDERS, name)
        if not is_system or re.fullmatch(r"src/system/.*\.hpp", name):
            for line, match in _matches(r"(?m)^[ \t]*#[ \t]*include[ \t]*<([^>]+)>", without_comments(tree.text(name))):
                if not re.fullmatch(_PORTABLE_HEADER, match[1]):
                    yield name, line, f"<{match[1]}> is a system header: include it in a source of system/"
        if not is_system and not re.fullmatch(_PUBLIC_CONDITIONS, name):
            code = code_only(tree.text(name))
            for pattern, why in _UNPORTABLE_WORDS + (() if name.startswith(("cli/", "bench/")) else (_THREADS,)):
                for line, match in _matches(pattern, code):
                    yield name, line, f"'{match[0].strip()}' {why}: use system/"


# --- words --------------------------------------------------------------------------------------------------------------

_PURE = r"src/(base|protocol|group|fake|client|schemas)/"
# Drivers and facades: they own clocks and threads; everything else under src/ is told the time.
_IMPURE = r"src/client/(engine|runtime|async|diagnosis|loops|facade)/|src/base/log_to_stderr|src/fake/(tcp_server|fake_cluster)"
# KAFKA_ASSERT prints and aborts, but never in a user's build.
_ASSERTION = r"src/base/assertion\.hpp$"
_CODE_WORDS = (
    (r"src/|include/", None, r"\b(dynamic_cast|dynamic_pointer_cast|typeid|get_deleter)\b|\.target<", "the libraries compile without RTTI"),
    (r"src/|include/|tests/(?!integration/)", r"tests/support/wait_until\.hpp|tests/random/world/",
     r"\b(sleep_for|sleep_until|usleep|nanosleep)\b", "time is an argument; only test::wait_until sleeps"),
    # The race in thread_test.cpp is shorter than any sleep.
    (r"tests/", r"tests/unit/system/thread_test\.cpp", r"\bwhile \(.*\)\s*\{?\s*std::this_thread::yield\b",
     "a test waits with test::wait_until"),
    (_PURE, _IMPURE, r"\b\w*clock\w*::now\s*\(|\bstd::chrono::\w+::now\s*\(", "a pure floor has no clock: time is an argument"),
    (r"", None, r"\brandom_device\b", "it repeats values on some processors: use system/random.hpp"),
    (_PURE, _IMPURE, r"\bsystem::(random_\w+|fill_random)\b|\bs?rand\s*\(|\bmt19937", "a pure floor is given its random_source"),
    (_PURE, _IMPURE, r"\b(std::(j?thread|async)|system::thread)\b", "a pure floor has no threads"),
    (r"", r"src/protocol/|bench/program/single/codec", r"\b(hton|ntoh)(s|l|ll)\b|\b__builtin_bswap\w+|\bboost::endian\b", "byte order is protocol's business"),
    (r"", None, r"\bauto\*[\w ]+= std::(find\w*|\w+_(bound|element))\([\w.]+\.c?begin\(\)", "with MSVC, no iterator is a pointer"),
    (r"src/|include/", _ASSERTION, r"(?<!void )(?<!producer::)(?<!->)\b(assert|abort|terminate)\s*\(|\bstd::exit\b|\bexit\s*\(", "the user's process is not ours to end"),
    # Programs written for librdkafka expect some of its functions to print.
    (r"src/|include/", _ASSERTION + r"|src/base/log_to_stderr\.|src/rdkafka/(handle/logging|config/conf)\.", r"\bstd::(cout|cerr|clog)\b|\bstderr\b|\bf?printf\s*\(", "the library prints nothing: it logs"),
)


def banned_words(tree):
    """Code avoids what the house has banned: sleeping, clocks in pure floors, byte swapping, aborting, printing."""
    for name in tree.files(*CODE):
        code = code_only(tree.text(name))
        for where, but_not, pattern, why in _CODE_WORDS:
            if re.match(where, name) and not (but_not and re.match(but_not, name)):
                for line, match in _matches(pattern, code):
                    yield name, line, f"'{match[0].strip()}': {why}"


def unfinished_work(tree):
    """Nothing says in capitals that work was left to do."""
    for name in tree.ours():
        for line, match in _matches(r"\b(TO" r"DO|FIX" r"ME|X{3})\b", tree.text(name)):
            yield name, line, f"'{match[0]}': finish it or file an issue"


def machine_names(tree):
    """No absolute path of somebody's machine and no registry's host name."""
    paths = r"(?<![\w.$}~/-])/(work|root|home|Users)/"
    hosts = r"\b[\w.-]*(maven|maven\.apache|debian|npmjs|golang|pypi|pythonhosted)\.org\b|\bcrates\.io\b"
    for name in tree.files():
        text = tree.text(name)
        if text is None or name == "LICENSE":
            continue
        for line, match in _matches(f"{paths}|{hosts}", text):
            yield name, line, f"'{match[0]}': true on one machine only"


# --- form ---------------------------------------------------------------------------------------------------------------


_SEARCH = r"\s*\.\s*(r?find\w*|starts_with|ends_with|contains|substr|compare)\s*\("
_TEXT_OF_ERROR = r"(?:\.|->)(?:cause|what|message)\(\)"


def searched_errors(tree):
    """Nothing decides by the words of an error or a log line, which are for people: error_parts.hpp has what code needs."""
    why = "searches the words of an error or a log line: decide by its code or by error_parts"
    for name in tree.files(*CODE):
        if not re.match(r"(include|src|cli|bench|examples)/", name):
            continue
        code = code_only(tree.text(name))
        for line, _ in _matches(rf"{_TEXT_OF_ERROR}{_SEARCH}|(?:\.|->)(?:cause|message)\(\)\s*[!=]=", code):
            yield name, line, why
        for match in re.finditer(rf"(\w+)\s*[=({{]\s*[\w.:>(-]*{_TEXT_OF_ERROR}|\blog_level\b\s*\w*,\s*std::string_view (\w+)\)", code):
            rest = code[match.end() :].partition("\n}")[0]  # of the function
            if found := re.search(rf"\b{match[1] or match[2]}{_SEARCH}", rest):
                yield name, code.count("\n", 0, match.end() + found.start()) + 1, why


def licence_line(tree):
    """Every source, build file and script names its licence in its first line (the second after #!)."""
    for name in tree.ours():
        lines = tree.text(name).split("\n", 2)
        first = lines[1] if lines[0].startswith("#!") and len(lines) > 1 else lines[0]
        if not re.fullmatch(r"(//|#) SPDX-License-Identifier: Apache-2\.0", first):
            yield name, 1, "the first line is not the SPDX line"


def header_form(tree):
    """A header is guarded by #pragma once; none but a test's has a using-directive at file scope. What a public header
    declares is exported by the shared library."""
    for name in tree.files(".hpp"):
        code = code_only(tree.text(name))
        if not re.search(r"(?m)^#pragma once$", code):
            yield name, 1, "no #pragma once"
        if name.startswith("include/") and "\nnamespace kafka" in code and "\nKAFKA_BEGIN_EXPORTS\n" not in code:
            yield name, 1, "the shared library does not export it: KAFKA_BEGIN_EXPORTS"
        for line, _ in () if name.startswith("tests/") else _matches(r"(?m)^using namespace\b", code):
            yield name, line, "a header gives its includers no using-directive"


def listed_sources(tree):
    """Every .cpp is named by a CMake file in its folder or one above: an unlisted test would never run."""
    lists, everything = {}, ""
    for name in tree.files(*BUILD):
        folder = name.rpartition("/")[0]
        lists[folder] = lists.get(folder, "") + tree.text(name)
        everything += tree.text(name)
    for name in tree.files(".cpp"):
        folder = name.rpartition("/")[0]
        while folder:
            below = re.escape(name[len(folder) + 1 : -len(".cpp")])
            # By its name, or without .cpp in a list that a foreach goes through.
            if re.search(rf"(?<![\w.-]){below}\.cpp\b|(?<![^\s\"(]){below}(?![^\s\")])", lists.get(folder, "")):
                break
            folder = folder.rpartition("/")[0]
        else:
            if f"/{name}" not in everything:
                yield name, 1, "no CMake file names it"


def folder_size(tree):
    """At most 30 names stand side by side in a folder of src or cli; a source and its header share one. Folders with a
    file for each API may have more."""
    folders = {}
    for name in tree.files(*CODE):
        folder, _, file = name.rpartition("/")
        while folder and not re.fullmatch(r"src/protocol/messages|src/fake/handlers", folder):
            if re.match(r"(src|cli)(/|$)", folder):
                folders.setdefault(folder, {}).setdefault(file.partition(".")[0], name)
            folder, _, file = folder.rpartition("/")
    for folder, names in folders.items():
        for name in sorted(names)[30:]:
            yield names[name], 1, f"{folder} has {len(names)} names side by side: give some of them a folder"


def test_names(tree):
    """A test's name is a sentence that CMake and Catch2 can both hand on: no [ ] ; \\ or quote, no space at its ends."""
    for name in tree.files("_test.cpp"):
        for line, match in _matches(r'\bTEST_CASE(?:_METHOD)?\s*\([^"]*"((?:\\.|[^"\\\n])*)"', without_comments(tree.text(name))):
            if re.search(r"[\[\];\\]|^\s|\s$|^[~*]|\*$|^$", match[1]):
                yield name, line, f"not a name that every tool takes: {match[1]}"


def clang_format(tree, program="clang-format-19"):
    """Formatted as .clang-format says, by the version that wrote it."""
    program = shutil.which(program)
    if program is None:
        print("clang-format-19 is not installed: the formatting is unchecked")
        return
    results, styles = Results(tree.root), list(tree.files(".clang-format"))
    entries = {name: results.entry([identity_of(program)], [name, *styles]) for name in tree.files(*CODE)}
    names = [name for name, entry in entries.items() if not entry.exists()]
    for start in range(0, len(names), 50):
        run = subprocess.run([program, "--dry-run", *names[start : start + 50]], cwd=tree.root, capture_output=True, text=True)
        lines = re.findall(r"(?m)^(\S+?):(\d+):\d+: (?:warning|error): (.*)$", run.stderr)
        if run.returncode != 0 and not lines:
            yield ".clang-format", 1, run.stderr.strip()
        if run.returncode == 0 and not lines:
            for name in names[start : start + 50]:
                record_pass(entries[name])
        seen = set()
        for name, line, message in lines:
            if name not in seen:
                seen.add(name)
                yield name, int(line), message


ALL = (
    include_law, portable_code, banned_words, unfinished_work, machine_names, searched_errors, licence_line, header_form,
    listed_sources, folder_size, test_names, clang_format,
)
