// SPDX-License-Identifier: Apache-2.0
#include "cli/text/value_program.hpp"

#include <csignal>

#include <unistd.h>

#include "cli/text/program_words.hpp"
#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;
using namespace std::chrono_literals;

/// What the program answers to these values, one after the other; the last text is the complaint, if there is one.
std::vector<std::string> answers_of(const std::string& command, const std::vector<std::string>& values,
                                    std::chrono::milliseconds patience = 30s) {
  ::signal(SIGPIPE, SIG_IGN);
  std::vector<std::string> out;
  try {
    value_program program(command, "--with", patience, -1);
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
  // cat answers each value with itself.
  const std::vector<std::string> values{"a", "", std::string("\0\n\xFF", 3), std::string(5'000'000, 'x'), "last"};
  CHECK(answers_of("cat", values) == values);
}

TEST_CASE("a program that cannot be started or ends early is named") {
  CHECK_THAT(answers_of("no-such-program-anywhere x", {"a"}).back(), Contains("no-such-program-anywhere x"));
  CHECK_THAT(answers_of("false", {"a"}).back(), Contains("\"false\" exited with code 1 before it responded"));
  CHECK_THAT(answers_of("sh -c 'kill -9 $$'", {"a"}).back(), Contains("was killed by signal 9"));
  const std::vector<std::string> one = answers_of("head -c 5", {"a", "b"});
  REQUIRE(one.size() == 2);
  CHECK(one.front() == "a");
  CHECK_THAT(one.back(), Contains("exited with code 0 before it responded"));
}

TEST_CASE("a program that does not respond or writes other output causes an error that explains why") {
  CHECK_THAT(answers_of("sh -c 'cat > /dev/null'", {"a"}, 50ms).back(), Contains("did not respond within 50 ms"));
  CHECK_THAT(answers_of("echo decoding", {"a"}).back(), Contains("must write messages to standard error"));
}

TEST_CASE("waiting for an answer ends when it is stopped") {
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  REQUIRE(::write(ends[1], "x", 1) == 1);
  value_program program("sh -c 'cat > /dev/null'", "--with", 30s, ends[0]);
  CHECK_FALSE(program.answer_to("a"));
  ::close(ends[0]);
  ::close(ends[1]);
}

}  // namespace
}  // namespace kafka::cli
