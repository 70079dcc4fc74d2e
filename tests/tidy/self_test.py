# SPDX-License-Identifier: Apache-2.0
"""Every rule of tidy is shown what it must refuse and what it must let pass."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import rules
from checkout import Tree

SPDX = "// SPDX-License-Identifier: Apache-2.0\n"

# rule: (files that break it, files that keep it). A file is (path, text).
REFUSED = {
    "portable_code": [
        ("src/net/a.cpp", "#include <unistd.h>\n"),
        ("src/base/a.cpp", "#  include <windows.h>\n"),
        ("src/rdkafka/handle/a.cpp", "#include <syslog.h>\n"),
        ("src/system/a.hpp", "#include <sys/socket.h>\n"),
        ("cli/text/a.cpp", "#include <unistd.h>\n"),
        ("bench/program/single/a.cpp", "#include <sys/wait.h>\n"),
        ("include/kafka/types.hpp", "#include <winsock2.h>\n"),
        ("src/protocol/a.cpp", "bool b = __builtin_add_overflow(1, 2, &c);\n"),
        ("src/base/a.hpp", "unsigned __int128 wide;\n"),
        ("src/client/a.hpp", "[[gnu::always_inline]] void f();\n"),
        ("src/client/a.hpp", "void f() __attribute__((noinline));\n"),
        ("src/fake/a.cpp", "#ifdef _WIN32\n#endif\n"),
        ("src/fake/a.cpp", "#if defined(__APPLE__)\n#endif\n"),
        ("src/net/a.cpp", "#if defined(BOOST_ASIO_WINDOWS)\n#endif\n"),
        ("include/kafka/producer.hpp", "#pragma GCC visibility push(default)\n"),
        ("src/net/a.cpp", "std::thread(work).detach();\n"),
    ],
    "include_law": [
        ("src/system/a.cpp", '#include "base/time.hpp"\n'),
        ("cli/a.cpp", '#include "system/thread.hpp"\n'),
        ("src/base/a.hpp", '#include "protocol/reader.hpp"\n'),
        ("src/protocol/a.hpp", '#include "client/core.hpp"\n'),
        ("src/group/a.hpp", '#include "net/connection.hpp"\n'),
        ("src/client/core.hpp", "#include <boost/asio/post.hpp>\n"),
        ("src/client/facade/producer.cpp", "#include <boost/asio/post.hpp>\n"),
        ("src/client/config/a.cpp", '#include "client/cluster/router.hpp"\n'),
        ("src/client/core.hpp", '#include "client/engine/poll_waiter.hpp"\n'),
        ("cli/text/a.cpp", '#include "cli/session/interrupts.hpp"\n'),
        ("src/client/runtime/runtime.cpp", "#include <boost/asio.hpp>\n"),
        ("src/net/a.hpp", "#include <boost/asio/ip/tcp.hpp>\n"),
        ("src/client/core.cpp", '# include "net/connection.hpp"\n'),
        ("src/client/core.cpp", "#include <kafka/async.hpp>\n"),
        ("src/group/a.cpp", "#include <kafka/consumer.hpp>\n"),
        ("src/net/a.hpp", '#include "client/core.hpp"\n'),
        ("src/fake/cluster.cpp", "#include <boost/asio/io_context.hpp>\n"),
        ("src/fake/cluster.cpp", '#include "net/stream.hpp"\n'),
        ("src/fake/cluster.cpp", "#include <sys/socket.h>\n"),
        ("src/client/core.cpp", "#include <zstd.h>\n"),
        ("src/protocol/a.cpp", "#include <openssl/evp.h>\n"),
        ("src/base/a.cpp", "#include <boost/endian/conversion.hpp>\n"),
        ("src/base/a.cpp", "#include <boost/nowide/utf/utf.hpp>\n"),
        ("include/kafka/producer.hpp", "#include <boost/asio/any_io_executor.hpp>\n"),
        ("include/kafka/kafka.hpp", "#include <kafka/protobuf_serde.hpp>\n"),
        ("src/registry/a.cpp", "#include <google/protobuf/descriptor.h>\n"),
        ("include/kafka/types.hpp", '#include "base/shared_bytes.hpp"\n'),
        ("include/kafka/types.hpp", '#include "kafka/error.hpp"\n'),
        ("cli/main.cpp", '#include "protocol/reader.hpp"\n'),
        ("cli/main.cpp", '#include "src/protocol/reader.hpp"\n'),
        ("cli/main.cpp", "#include <zlib.h>\n"),
        ("bench/program/single/produce.cpp", '#include "protocol/reader.hpp"\n'),
        ("bench/program/single/codec/a.cpp", '#include "client/core.hpp"\n'),
        ("examples/a.cpp", '#include "base/time.hpp"\n'),
        ("src/protocol/a.cpp", '#include "../base/time.hpp"\n'),
    ],
    "banned_words": [
        ("tests/unit/a_test.cpp", "std::this_thread::sleep_for(1s);\n"),
        ("tests/sim/a.cpp", "usleep(1);\n"),
        ("tests/fake/a_test.cpp", "while (!done()) std::this_thread::yield();\n"),
        ("src/net/a.cpp", "std::this_thread::sleep_until(t);\n"),
        ("src/base/a.cpp", "auto t = std::chrono::steady_clock::now();\n"),
        ("src/client/core.cpp", "auto t = steady_clock::now();\n"),
        ("src/group/a.cpp", "auto seed = system::random_number();\n"),
        ("src/client/runtime/a.cpp", "std::random_device seed;\n"),
        ("cli/a.cpp", "std::random_device seed;\n"),
        ("src/protocol/a.cpp", "std::thread worker;\n"),
        ("src/fake/cluster.cpp", "std::jthread worker;\n"),
        ("src/net/a.cpp", "auto n = htonl(1);\n"),
        ("cli/a.cpp", "auto n = boost::endian::native_to_big(1);\n"),
        ("cli/a.cpp", "const auto* found = std::find(names.begin(), names.end(), name);\n"),
        ("src/net/a.cpp", "assert(x);\n"),
        ("src/net/a.cpp", "std::abort();\n"),
        ("src/base/assertion.cpp", "std::abort();\n"),
        ("src/net/a.cpp", "std::cerr << 1;\n"),
    ],
    "unfinished_work": [
        ("src/a.cpp", "// TO" "DO: later\n"),
        ("scripts/a", "#!/bin/sh\n# FIX" "ME\n"),
        ("cmake/a.cmake", "# XX" "X\n"),
    ],
    "machine_names": [
        ("README.md", "see /ro" "ot/x\n"),
        ("src/a.cpp", '"/wo' 'rk/x"\n'),
        ("scripts/a", "cd /ho" "me/somebody\n"),
        ("docs/a.md", "from repo1.mav" "en.org\n"),
        ("docs/a.md", "https://cra" "tes.io/x\n"),
    ],
    "searched_errors": [
        ("src/net/a.cpp", 'if (why.cause().find("the proxy ") != std::string::npos) return;\n'),
        ("cli/a.cpp", 'if (thrown->message().starts_with("connect")) return;\n'),
        ("src/client/a.cpp", "if (failure.cause() == no_name) return;\n"),
        ("cli/a.cpp", 'void f() {\n  std::string left = failure.cause();\n  left.find("; line ");\n}\n'),
        ("cli/a.cpp", 'config.log = [](log_level, std::string_view line) {\n  refused = line.contains("refused");\n};\n'),
    ],
    "licence_line": [
        ("src/a.cpp", "#pragma once\n"),
        ("scripts/a", "#!/bin/sh\necho\n"),
        ("src/CMakeLists.txt", "add_library(x)\n"),
        ("src/a.hpp", "// SPDX-License-Identifier: MIT\n"),
    ],
    "header_form": [
        ("src/a.hpp", "int a;\n"),
        ("src/a.hpp", "#pragma once\nusing namespace std;\n"),
        ("src/a.hpp", "// #pragma once\n"),
        ("include/kafka/a.hpp", "#pragma once\nnamespace kafka {\nvoid f();\n}\n"),
    ],
    "listed_sources": [
        ("tests/unit/base/forgotten_test.cpp", ""),
        ("src/base/forgotten.cpp", ""),
        ("src/base/gotten.cpp", ""),
    ],
    "folder_size": [("src/full/z.cpp", ""), ("src/full/z/a.hpp", "")],
    "test_names": [
        ("tests/unit/a_test.cpp", 'TEST_CASE("lies in [0, 1)") {}\n'),
        ("tests/unit/a_test.cpp", 'TEST_CASE("one; two") {}\n'),
        ("tests/unit/a_test.cpp", 'TEST_CASE("a \\"word\\"") {}\n'),
        ("tests/unit/a_test.cpp", 'TEST_CASE(\n    " spaces") {}\n'),
    ],
    "clang_format": [("src/a.cpp", "int   f( ) {return 1 ;}\n")],
}

ALLOWED = {
    "portable_code": [
        ("src/system/a.cpp", "#ifdef _WIN32\n#include <windows.h>\n#endif\n"),
        ("src/system/a.hpp", "#include <cstdint>\n#ifdef __GNUC__\n[[gnu::noinline]] void f();\n#endif\n"),
        ("src/rdkafka/system/a.cpp", "#include <syslog.h>\n"),
        ("src/rdkafka/base/a.cpp", '#include <librdkafka/rdkafka.h>\nKAFKA_LOCAL(_BAD_MSG, "bad")\n'),
        ("cli/system/a.cpp", "#include <windows.h>\n"),
        ("bench/program/system/a.cpp", "#include <windows.h>\n"),
        ("bench/program/a.cpp", "std::jthread reader;\n"),
        ("cli/a.cpp", "#include <CLI/CLI.hpp>\nstd::jthread reader;\n"),
        ("src/net/a.cpp", "#include <openssl/ssl.h>\n#if KAFKA_WITH_ZLIB\n#endif\n"),
        ("src/fake/a.hpp", '#pragma once\nauto topic = "__consumer_offsets";  // not _WIN32\nstd::thread::id owner;\n'),
        ("include/kafka/language.hpp", "#ifdef _MSC_VER\n#endif\n"),
        ("tests/unit/a_test.cpp", "#include <unistd.h>\n"),
    ],
    "include_law": [
        ("src/base/a.cpp", '#include "system/thread.hpp"\n'),
        ("src/rdkafka/base/a.cpp", '#include "rdkafka/system/a.hpp"\n'),
        ("src/base/a.hpp", '#include <vector>\n#include <kafka/types.hpp>\n#include "base/b.hpp"\n'),
        ("src/protocol/a.hpp", '#include <boost/endian/conversion.hpp>\n#include "base/b.hpp"\n#include <zstd.h>\n'),
        ("src/client/core.hpp", '#include "group/member.hpp"\n// #include "net/connection.hpp"\n'),
        ("src/client/runtime/runtime.cpp", '#include "io/loop.hpp"\n#include "net/a.hpp"\n#include "client/core.hpp"\n'),
        ("src/client/facade/producer.cpp", "#include <kafka/producer.hpp>\n"),
        ("src/client/facade/async.cpp", "#include <boost/asio/post.hpp>\n#include <kafka/async.hpp>\n"),
        ("src/net/a.hpp", "#include <openssl/ssl.h>\n"),
        ("src/io/a.hpp", "#include <boost/asio/ip/tcp.hpp>\n"),
        ("src/fake/tcp_server.cpp", "#include <boost/asio/ip/tcp.hpp>\n#include <kafka/fake_cluster.hpp>\n"),
        ("include/kafka/async.hpp", "#include <boost/asio/async_result.hpp>\n#include <kafka/consumer.hpp>\n"),
        ("bench/program/single/codec/a.cpp", '#include "protocol/reader.hpp"\n#include <CLI/CLI.hpp>\n'),
        ("cli/main.cpp", '#include <kafka/kafka.hpp>\n#include "options.hpp"\n#include "cli/text/output.hpp"\n#include <boost/json.hpp>\n'),
        ("cli/text/unpacking_source.cpp", "#include <zlib.h>\n#include <zstd.h>\n"),
        ("tests/unit/a_test.cpp", '#include "fake/cluster.hpp"\n#include <boost/asio.hpp>\n'),
    ],
    "banned_words": [
        ("tests/unit/a_test.cpp", 'TEST_CASE("nobody calls sleep_for") {}\n'),
        ("tests/integration/a.cpp", "std::this_thread::sleep_for(1s);\n"),
        ("src/client/runtime/runtime.cpp", "auto t = std::chrono::steady_clock::now();\n"),
        ("src/client/facade/producer.cpp", "std::thread io;\n"),
        ("src/base/a.cpp", "// std::chrono::steady_clock::now() is not called here\n"),
        ("src/protocol/a.cpp", "boost::endian::big_to_native(x);\n"),
        ("bench/program/single/codec.cpp", "boost::endian::big_to_native(x);\n"),
        ("src/net/a.cpp", "static_assert(sizeof(int) == 4);\n"),
        ("src/base/assertion.hpp", "std::fprintf(stderr, text);\nstd::abort();\n"),
        ("cli/main.cpp", "std::cout << 1;\n"),
    ],
    "unfinished_work": [("src/a.cpp", "// a method todo() and FIXED\n")],
    "machine_names": [("README.md", "$HOME/x ~/work/x build/work/ https://kafka.apache.org/\n")],
    "searched_errors": [
        ("src/net/a.cpp", 'text += why.cause() + "; words.find(x)";  // why.cause().find("x")\n'),
        ("cli/a.cpp", "if (from.what() == position::kind::absolute) return;\n"),
        ("cli/a.cpp", "void f() {\n  const std::string text = why.what();\n}\nvoid g(std::string text) {\n  text.find('a');\n}\n"),
        ("tests/unit/a_test.cpp", 'CHECK(why.cause().find("x") == 0);\n'),
    ],
    "licence_line": [("src/a.cpp", SPDX), ("scripts/a", "#!/bin/sh\n# SPDX-License-Identifier: Apache-2.0\n"), ("a.md", "# A\n")],
    "header_form": [("src/a.hpp", SPDX + "#pragma once\nvoid f() {\n  using namespace std;\n}\n"), ("src/a.cpp", "using namespace a;\n"),
                    ("tests/unit/a.hpp", "#pragma once\nusing namespace a;\n")],
    "listed_sources": [("src/base/listed.cpp", ""), ("src/deep/er/listed.cpp", ""), ("src/deep/by_foreach.cpp", ""), ("src/x/listed_by_folder.cpp", "")],
    "folder_size": [("src/full/n07.cpp", ""), ("src/fake/handlers/z.cpp", ""), ("tests/unit/z.cpp", "")],
    "test_names": [("tests/unit/a_test.cpp", 'TEST_CASE("a sentence, with (that) and -1: fine", "[tag]") {}\n')],
    "clang_format": [("src/a.cpp", "int f() { return 1; }\n")],
}


class EachRule(unittest.TestCase):
    def faults(self, rule, path, text):
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            for floor in ("system", "base", "protocol", "io", "net", "group", "client", "fake"):
                (root / "src" / floor).mkdir(parents=True)
            (root / ".clang-format").write_text("BasedOnStyle: Google\n")
            (root / "src/base/CMakeLists.txt").write_text("target_sources(x PRIVATE listed.cpp unforgotten.cpp)\n")
            (root / "src/deep").mkdir()
            for full in ("src/full", "src/fake/handlers", "tests/unit"):
                (root / full).mkdir(parents=True)
                for number in range(30):
                    (root / full / f"n{number:02}.hpp").write_text("")
            (root / "src/deep/a.cmake").write_text("target_sources(x ${CMAKE_CURRENT_LIST_DIR}/er/listed.cpp)\nforeach(x a by_foreach)\n")
            (root / "CMakeLists.txt").write_text("add_library(y ${PROJECT_SOURCE_DIR}/src/x/listed_by_folder.cpp)\n")
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
            return [fault for fault in rule(Tree(root)) if fault[0] == path]

    def test_every_rule_is_tested(self):
        self.assertEqual({rule.__name__ for rule in rules.ALL}, set(REFUSED))
        self.assertEqual({rule.__name__ for rule in rules.ALL}, set(ALLOWED))

    def test_every_rule_is_registered(self):
        registered = (Path(__file__).parent / "CMakeLists.txt").read_text().replace(")", " ").split()
        self.assertEqual(set(), {rule.__name__ for rule in rules.ALL} - set(registered))

    def test_what_breaks_a_rule_is_refused(self):
        for rule in self.runnable():
            for path, text in REFUSED[rule.__name__]:
                with self.subTest(rule=rule.__name__, path=path, text=text[:60]):
                    self.assertTrue(self.faults(rule, path, text))

    def test_what_keeps_a_rule_passes(self):
        for rule in self.runnable():
            for path, text in ALLOWED[rule.__name__]:
                with self.subTest(rule=rule.__name__, path=path, text=text[:60]):
                    self.assertEqual([], self.faults(rule, path, text))

    def runnable(self):
        without = set() if rules.shutil.which("clang-format-19") else {"clang_format"}
        return [rule for rule in rules.ALL if rule.__name__ not in without]


class HeadersAlone(unittest.TestCase):
    """public_headers.cmake compiles each public header alone; here, that such a compilation can fail."""

    compiler = None

    def compiles(self, text):
        run = [self.compiler, "-std=c++20", "-fsyntax-only", "-x", "c++", "-"]
        return subprocess.run(run, input=text, text=True, capture_output=True).returncode == 0

    def test_a_header_that_forgets_an_include_does_not_compile(self):
        self.assertFalse(self.compiles("#pragma once\ninline std::string name() { return {}; }\n"))
        self.assertTrue(self.compiles("#include <string>\ninline std::string name() { return {}; }\n"))


if __name__ == "__main__":
    HeadersAlone.compiler = sys.argv.pop(1)
    unittest.main()
