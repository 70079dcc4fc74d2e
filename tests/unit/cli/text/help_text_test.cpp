// SPDX-License-Identifier: Apache-2.0
#include "cli/text/help_text.hpp"

#include "support/catch.hpp"

using namespace kafka::cli;

TEST_CASE("prose is broken between words, and the line feeds of the source do not show") {
  CHECK(wrapped("one two\nthree four", 9) == "one two\nthree\nfour");
  CHECK(wrapped("one two\nthree four", 40) == "one two three four");
  CHECK(wrapped("one two three", 7, 2) == "one two\n  three");
  CHECK(wrapped("", 10).empty());
}

TEST_CASE("a line feed after the end of a sentence is kept") {
  CHECK(wrapped("One.\nTwo three", 40) == "One.\nTwo three");
  CHECK(wrapped("Examples:\nTwo", 40) == "Examples:\nTwo");
}

TEST_CASE("a list that is longer than a line is broken after a comma") {
  CHECK(wrapped("--to {oldest,newest,all}", 16, 2) == "--to\n  {oldest,newest,\n  all}");
}

TEST_CASE("a long example can still be copied, and its remark follows it") {
  const std::string command = "kafka-cli topics create orders --partitions 6 --config retention.ms=3600000";
  CHECK(fitted_examples("Examples:\n  a   one\n  abc          two\n") == "Examples:\n  a    # one\n  abc  # two\n");
  CHECK(fitted_examples("  " + command + "    which keeps an hour\n") ==
        "  " + command + "\n      # which keeps an hour\n");
  CHECK(fitted_examples("  " + command + " --config 'a=b c'\n") == "  " + command + " \\\n      --config 'a=b c'\n");
}

TEST_CASE("text in quotes is not broken") {
  const std::string quoted = "'" + std::string(60, 'a') + " b'";
  CHECK(fitted_examples("  kafka-cli produce orders -v " + quoted + "\n") ==
        "  kafka-cli produce orders -v \\\n      " + quoted + "\n");
}
