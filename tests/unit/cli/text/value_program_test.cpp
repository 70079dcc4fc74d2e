// SPDX-License-Identifier: Apache-2.0
#include "cli/text/value_program.hpp"

#include "cli/text/program_words.hpp"
#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"
#include "unit/cli/pipes_and_signals.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;
using namespace std::chrono_literals;

#ifdef _WIN32
const std::string responding = "'" KAFKA_RESPONDING_PROGRAM "' ";
const std::string copies = responding + "copy";
const std::string copies_five_bytes = responding + "copy 5";
const std::string discards = responding + "discard";
const std::string prints_text = responding + "print";
const std::string fails = responding + "fail";
#else
const std::string copies = "cat";
const std::string copies_five_bytes = "head -c 5";
const std::string discards = "sh -c 'cat > /dev/null'";
const std::string prints_text = "echo decoding";
const std::string fails = "false";
#endif

/// What the program answers to these values, one after the other; the last text is the complaint, if there is one.
std::vector<std::string> answers_of(const std::string& command, const std::vector<std::string>& values,
                                    std::chrono::milliseconds patience = 30s) {
  test::ignore_broken_pipes();
  std::vector<std::string> out;
  try {
    value_program program(command, "--with", patience, nullptr);
    for (const std::string& value : values) out.emplace_back(program.answer_to(value).value());
  } catch (const std::exception& wrong) {
    out.emplace_back(wrong.what());
  }
  return out;
}

TEST_CASE("a program is named with its arguments, and quotes keep spaces") {
  using words = std::vector<std::string>;
  CHECK(program_words("python3  decode.py -x", "--with") == words{"python3", "decode.py", "-x"});
  CHECK(program_words("'my tools/decode' \"a 'b'\" '' c'd'$HOME", "--with") ==
        words{"my tools/decode", "a 'b'", "", "cd$HOME"});
  CHECK_THROWS_AS(program_words("", "--with"), usage_error);
  CHECK_THROWS_AS(program_words("'' x", "--with"), usage_error);
  CHECK_THROWS_AS(program_words("a 'b", "--with"), usage_error);
}

TEST_CASE("each value gets its answer, whatever its bytes and its size") {
  const std::vector<std::string> values{"a", "", std::string("\0\n\xFF", 3), std::string(5'000'000, 'x'), "last"};
  CHECK(answers_of(copies, values) == values);
}

TEST_CASE("a program that cannot be started or ends early is named") {
  CHECK_THAT(answers_of("no-such-program-anywhere x", {"a"}).back(), Contains("no-such-program-anywhere x"));
  CHECK_THAT(answers_of(fails, {"a"}).back(), Contains('"' + fails + "\" exited with code 1 before it responded"));
#ifndef _WIN32  // Windows has only exit codes
  CHECK_THAT(answers_of("sh -c 'kill -9 $$'", {"a"}).back(), Contains("was killed by signal 9"));
#endif
  const std::vector<std::string> one = answers_of(copies_five_bytes, {"a", "b"});
  REQUIRE(one.size() == 2);
  CHECK(one.front() == "a");
  CHECK_THAT(one.back(), Contains("exited with code 0 before it responded"));
}

TEST_CASE("a program that does not respond or writes other output causes an error that explains why") {
  CHECK_THAT(answers_of(discards, {"a"}, 50ms).back(), Contains("did not respond within 50 ms"));
  CHECK_THAT(answers_of(prints_text, {"a"}).back(), Contains("must write messages to standard error"));
}

#ifdef _WIN32
// Other systems pass the arguments as a list.
TEST_CASE("arguments with spaces, quotes and backslashes reach a Windows program unchanged") {
  CHECK(answers_of(responding + R"(respond 'a b' '' 'say "x"' c:\d\ 'c:\my d\' '\"')", {"a"}).back() ==
        R"(<a b><><say "x"><c:\d\><c:\my d\><\">)");
}
#endif

TEST_CASE("waiting for an answer ends when it is stopped") {
  stop_event stop;
  stop.set();
  value_program program(discards, "--with", 30s, &stop);
  CHECK_FALSE(program.answer_to("a"));
}

}  // namespace
}  // namespace kafka::cli
