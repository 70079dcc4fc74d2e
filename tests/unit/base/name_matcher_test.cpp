// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/name_matcher.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <regex>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

/// Empty if the pattern is valid.
std::string problem_of(const std::string& pattern) {
  try {
    (void)name_matcher(pattern);
    return {};
  } catch (const std::runtime_error& problem) {
    return problem.what();
  }
}

TEST_CASE("a pattern matches whole names, with ECMAScript's syntax") {
  struct example {
    const char* pattern;
    const char* matching;
    const char* other;
  };
  for (const auto& [pattern, matching, other] : std::vector<example>{
           {"orders", "orders", "orders-eu"},
           {"^orders\\..*$", "orders.eu", "orders-eu"},
           {"a|bc|", "", "ac"},
           {"(?:eu|us)-\\d{2,3}", "us-123", "us-1234"},
           {"[^_][\\w.-]+?", "a-b.c_1", "_schemas"},
           {"[[:upper:]][[.hyphen.]][a-c]{2}", "X-ab", "x-ab"},
           {"(?!.*-dlq$).*", "orders-dlq-2", "orders-dlq"},
           {"(?=.*\\d)\\S+", "v2", "v"},
           {".*\\beu\\b.*", "orders-eu-1", "orders_eu"},
           {"(\\w+)-\\1", "ab-ab", "ab-ba"},
           {"\\x41\\u0042[]*[^]", "AB!", "AB"},
       }) {
    CAPTURE(pattern);
    const auto matches = name_matcher(pattern);
    CHECK(matches(matching));
    CHECK_FALSE(matches(other));
  }
}

TEST_CASE("an invalid pattern is rejected with the reason") {
  CHECK(problem_of("orders-(") == "missing closing )");
  CHECK(problem_of("orders-[a") == "missing closing ]");
  CHECK(problem_of("orders)") == "unexpected )");
  CHECK(problem_of("*.eu") == "missing argument to repetition operator");
  CHECK(problem_of("a{3,2}") == "invalid repetition count");
  CHECK(problem_of("[z-a]") == "invalid character class range");
  CHECK(problem_of("[[:vowel:]]") == "unknown character class");
  CHECK(problem_of("(?i)orders") == "unsupported syntax after (?");
  CHECK(problem_of("(a\\1)") == "back reference to a group that has not ended");
  CHECK(problem_of("a\\") == "trailing \\");
  CHECK(problem_of("(a{1000}){1000}") == "pattern too large");
  CHECK(problem_of("a{99999999999999999999}") == "pattern too large");
}

TEST_CASE("names and patterns of any length need no deep stack") {
  const std::string name = "orders-" + std::string(200'000, 'a');
  CHECK(name_matcher("orders-([a-z]|[0-9]|-)*")(name));
  CHECK(name_matcher("orders-(a)\\1*")(name));
  CHECK(name_matcher(name.substr(0, 90'000))(name.substr(0, 90'000)));
  CHECK(name_matcher(std::string(40'000, '(') + "a" + std::string(40'000, ')'))("a"));
}

TEST_CASE("nested repetitions do not take exponential time on a name that does not match") {
  const std::string name(249, 'a');
  CHECK_FALSE(name_matcher("(a*)*b")(name));
  CHECK_FALSE(name_matcher("(a|aa)+(?=(a+)+b).*")(name));
}

// Earlier releases used libstdc++'s std::regex. Those of other standard libraries differ from it in details.
#ifdef __GLIBCXX__

template <std::size_t count>
std::string_view any_of(random_source& random, const std::array<std::string_view, count>& choices) {
  return choices[static_cast<std::size_t>(random.below(count))];
}

/// Most of these are invalid.
std::string any_tokens(random_source& random) {
  static constexpr auto tokens = std::to_array<std::string_view>(
      {"a",   "b",   "B",  "c",     "d",         "x",     "0",          "1",     "2",       "-",   "-",  "_",
       ".",   ",",   ":",  "=",     "!",         "^",     "$",          "*",     "+",       "?",   "|",  "(",
       ")",   "(?",  "[",  "[",     "[^",        "]",     "]",          "{",     "}",       "\\",  "\\", "{1",
       "\\w", "\\b", "\n", "\\x61", "[:alpha:]", "[.a.]", "[.hyphen.]", "[=a=]", "\\u0062", "\xC3"});
  std::string out;
  for (std::uint64_t left = random.below(7); left > 0; --left) out += any_of(random, tokens);
  return random.below(3) == 0 ? "[" + out + "]" : out;
}

/// Only a back reference can make these invalid.
std::string any_expression(random_source& random, int depth) {
  static constexpr auto atoms =
      std::to_array<std::string_view>({"a", "a", "b", "-", ".", "[ab]", "[^a]", "\\w", "\\W", "\\1", "\\2"});
  static constexpr auto assertions = std::to_array<std::string_view>({"^", "$", "\\b", "\\B", "|", "|", "|"});
  static constexpr auto quantifiers =
      std::to_array<std::string_view>({"*", "+", "?", "*?", "+?", "??", "{2}", "{0,2}", "{1,}", "{1,2}?", "{0}"});
  std::string out;
  for (std::uint64_t left = 1 + random.below(3); left > 0; --left) {
    const std::uint64_t kind = random.below(depth > 0 ? 10 : 5);
    if (kind == 0) {
      out += any_of(random, assertions);
    } else if (kind == 5) {
      out += random.below(2) == 0 ? "(?=" : "(?!";
      out += any_expression(random, depth - 1) + ")";
    } else {
      out += kind < 5 ? std::string(any_of(random, atoms))
                      : (kind == 6 ? "(?:" : "(") + any_expression(random, depth - 1) + ")";
      if (random.below(2) == 0) out += any_of(random, quantifiers);
    }
  }
  return out;
}

struct comparison {
  /// Names are short, because std::regex may take exponential time.
  void add(const std::string& pattern, std::string_view alphabet, random_source& random) {
    CAPTURE(pattern);
    std::optional<std::regex> expected;
    try {
      expected.emplace(pattern);
    } catch (const std::regex_error&) {
      ++rejected;
    }
    REQUIRE(problem_of(pattern).empty() == expected.has_value());
    if (!expected) return;
    const auto matches = name_matcher(pattern);
    for (int round = 0; round < 20; ++round) {
      std::string name(static_cast<std::size_t>(round / 5), ' ');
      for (char& one : name) one = alphabet[static_cast<std::size_t>(random.below(alphabet.size()))];
      const bool found = matches(name);
      if (found != std::regex_match(name, *expected)) FAIL("another result for '" << name << "'");
      if (found) ++matched;
    }
  }

  int rejected = 0;
  int matched = 0;
};

TEST_CASE("random text is accepted as a pattern, and matches, exactly if it does with std::regex") {
  random_source random(1);
  comparison all;
  for (int round = 0; round < 4000; ++round) all.add(any_tokens(random), "aabAB-_0,]\n\b\xC3", random);
  CHECK(all.rejected > 500);
  CHECK(all.matched > 500);
}

TEST_CASE("random nested patterns match the same names as with std::regex") {
  random_source random(2);
  comparison all;
  for (int round = 0; round < 2000; ++round) all.add(any_expression(random, 2), "aab-", random);
  CHECK(all.matched > 1000);
}

#endif

}  // namespace
}  // namespace kafka
