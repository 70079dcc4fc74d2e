// SPDX-License-Identifier: Apache-2.0
#include <kafka/config.hpp>
#include <kafka/log.hpp>

#include <regex>
#include <string>

#include "support/captured_errors.hpp"

using kafka::test::errors_of;

TEST_CASE("log_to_stderr writes the time, level and text on one line") {
  kafka::producer_config config;
  config.log = kafka::log_to_stderr;
  const std::string text = errors_of([&] { config.log(kafka::log_level::warning, "b1:9092: connection refused"); });
  INFO(text);
  CHECK(std::regex_match(
      text, std::regex(R"(20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z warning b1:9092: connection refused\n)")));
}

TEST_CASE("log_to_stderr escapes control characters and leaves other text unchanged") {
  const std::string text = errors_of([] {
    kafka::log_to_stderr(kafka::log_level::info,
                         "a\nb\x1b[31m\x7f \xc2\x9b"
                         "5m Gr\xc3\xbc\xc3\x9f"
                         "e");
  });
  CHECK(text.substr(text.find("info")) ==
        "info a\\x0ab\\x1b[31m\\x7f \\x9b5m Gr\xc3\xbc\xc3\x9f"
        "e\n");
}
