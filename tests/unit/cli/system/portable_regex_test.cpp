// SPDX-License-Identifier: Apache-2.0
#include "cli/system/portable_regex.hpp"

#include <optional>
#include <random>
#include <stdexcept>
#include <string>

#include "cli/system/extended_regex.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

using namespace std::string_view_literals;

/// Returns nothing if the expression is rejected.
template <class Regex>
std::optional<Regex> compiled_as(const std::string& expression) {
  try {
    return Regex(expression);
  } catch (const std::invalid_argument&) {
    return std::nullopt;
  }
}

TEST_CASE("the system's and the portable regular expressions find the same matches") {
  struct sample {
    const char* expression;
    std::string_view found;
    std::string_view not_found;
  };
  const sample samples[] = {
      {"ap+le", "three apples", "ale"},
      {"^(ab|c)*$", "abcab", "abb"},
      {"^a{2,3}$", "aaa", "aaaa"},
      {"^a{,2}b{2,}$", "bbb", "aab"},
      {"^(a|)+?b$", "aab", "cb"},
      {"a.b", "a\nb", "a\0b"sv},
      {"a[^x]b", "a\0b"sv, "axb"},
      {"end$", "\0end"sv, "end\n"},
      {"^b", "b", "a\nb"},
      {"[]a-]", "-", "b"},
      {"[\\d]", "\\", "1"},
      {"\\d", "d", "1"},
      {"[[:digit:][.-.][=x=]]{3}", "1-x", "1-y"},
      {"[\x80-\xFF]", "gr\xC3\xBC\xC3\x9F", "gruess"},
      {"\\<id\\>", "an id.", "an_id"},
      {"\\bid\\B", "idle", "id le"},
      {"\\`\\w+\\s\\S\\W\\'", "a_1 b.", "a_1 bc"},
      {"a)}", "a)}", "a"},
      {"^(a+|b)-\\1$", "aa-aa", "aa-a"},
      {"(a*)*b\\1c", "aabac", "baac"},
  };
  for (const sample& each : samples) {
    CAPTURE(each.expression);
    CHECK(portable_regex(each.expression).finds(each.found));
    CHECK_FALSE(portable_regex(each.expression).finds(each.not_found));
    CHECK(extended_regex(each.expression).finds(each.found));
    CHECK_FALSE(extended_regex(each.expression).finds(each.not_found));
  }
}

TEST_CASE("the system's and the portable regular expressions reject the same mistakes") {
  for (const char* expression :
       {"(",  "(a|b", "*a",    "a|+",     "(?:a)",      "^*",       "{1}", "a{",  "a{}",    "a{2,1}", "a{40000}",
        "[a", "[]",   "[b-a]", "[a-c-e]", "[[:word:]]", "[[.ab.]]", "a\\", "\\1", "(a\\1)", "(a)|\\1"}) {
    CAPTURE(expression);
    CHECK_FALSE(compiled_as<portable_regex>(expression));
    CHECK_FALSE(compiled_as<extended_regex>(expression));
  }
}

TEST_CASE("a portable regular expression handles long values and deep nesting") {
  const std::string value(200'000, 'a');
  CHECK_FALSE(portable_regex("(a|aa)*(a*)*b").finds(value));
  CHECK(portable_regex("^(a|b)*$").finds(value));
  CHECK(portable_regex(std::string(20'000, '(').append("a").append(20'000, ')')).finds("a"));
  CHECK_THROWS_WITH(portable_regex("((a{1000}){1000}){1000}"), "it is too large");
}

TEST_CASE("the size limit of a portable regular expression includes groups that are still open") {
  CHECK_THROWS_WITH(portable_regex("a{600}{1000}(a{600}{1000}("), "it is too large");
}

TEST_CASE("a portable regular expression with thousands of alternatives finds each of them") {
  std::string expression = "^(none";
  for (int id = 0; id < 5000; ++id) expression += "|order-" + std::to_string(id);
  const portable_regex any_order(expression + ")$");
  for (const char* value : {"none", "order-0", "order-2500", "order-4999"}) CHECK(any_order.finds(value));
  CHECK_FALSE(any_order.finds("order-5000"));
}

#ifdef __GLIBC__
// Elsewhere, both classes are the same code. There are no back-references to repeated groups here: glibc misses matches
// of `(){2}a\1`, and does not return from `()\1++`.
TEST_CASE("random regular expressions give the same results as with glibc") {
  constexpr const char* tokens[] = {"a", "b", "a",  "b",   " ",   ".",    "(",     ")",   "(",   ")",         "|",  "*",
                                    "+", "?", "[",  "]",   "-",   "[^a]", "[a-]",  "{",   "}",   "{2}",       ",",  "1",
                                    "^", "$", "\\", "\\w", "\\S", "{,1}", "{1,2}", "\\<", "\\>", "[:alpha:]", "\\b"};
  constexpr std::string_view bytes = "aaabb -1]\0\xFF"sv;
  std::mt19937 random(1);
  int accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string expression;
    for (auto count = random() % 7; count > 0; --count) expression += tokens[random() % std::size(tokens)];
    const auto expected = compiled_as<extended_regex>(expression);
    const auto portable = compiled_as<portable_regex>(expression);
    if (expected.has_value() != portable.has_value()) FAIL("only one accepts " << expression);
    if (!expected) continue;
    ++accepted;
    for (int attempt = 0; attempt < 20; ++attempt) {
      std::string value;
      for (auto count = random() % 6; count > 0; --count) value += bytes[random() % bytes.size()];
      if (portable->finds(value) != expected->finds(value)) FAIL(expression << " differs for " << value);
    }
  }
  CHECK(accepted > 1000);
}
#endif

}  // namespace
}  // namespace kafka::cli
