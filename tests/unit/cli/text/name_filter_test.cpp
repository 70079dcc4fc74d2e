// SPDX-License-Identifier: Apache-2.0
#include "cli/text/name_filter.hpp"

#include <optional>
#include <string>

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

namespace kafka::cli {

TEST_CASE("a name filter matches whole names, and all names if it has no pattern") {
  const name_filter filter("--filter", R"(orders-\d+)");
  CHECK(filter.passes("orders-12"));
  CHECK_FALSE(filter.passes("orders-12x"));
  CHECK(name_filter("--filter", std::nullopt).passes("anything"));
}

TEST_CASE("a name filter rejects an invalid pattern and names the option") {
  CHECK_THROWS_MATCHES(name_filter("--pattern", "(a"), usage_error,
                       Catch::Message(R"(--pattern: "(a" is not a valid regular expression)"));
}

TEST_CASE("a name filter handles long names and nested repetitions") {
  CHECK(name_filter("--filter", "((((a))))*").passes(std::string(32'767, 'a')));
  CHECK_FALSE(name_filter("--filter", R"(([a-z]+-?)+\.dlq)").passes(std::string(249, 'a')));
}

}  // namespace kafka::cli
