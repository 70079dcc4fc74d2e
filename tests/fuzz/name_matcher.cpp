// SPDX-License-Identifier: Apache-2.0
// A line with a pattern for topic names, and then a name. The matcher accepts and matches what libstdc++'s std::regex
// does.
#include "base/syntax/name_matcher.hpp"

#include <regex>
#include <stdexcept>

#include "fuzz/fuzz_input.hpp"
#include "fuzz/regex_input.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kafka;
  const fuzz::regex_input given(data, size);
  std::function<bool(std::string_view)> matches;
  try {
    matches = name_matcher(given.expression);
  } catch (const std::runtime_error&) {
    matches = nullptr;
  }
  const std::string name = given.text.substr(0, 4);
  if (!given.is_small()) {
    // Only these two can take exponential time.
    if (matches && !given.has_back_reference() && given.count_pairs("?", "=!") == 0) (void)matches(name);
    return 0;
  }
  const bool found = matches && matches(name);
#ifdef __GLIBCXX__
  // libstdc++ takes a zero byte for an operator, and overflows on a long number.
  if (given.has_any_of({"\0", 1}) || given.count_pairs("0123456789", "0123456789") >= 9) return 0;
  try {
    const std::regex expected(given.expression);
    fuzz::require(matches && found == std::regex_match(name, expected));
  } catch (const std::regex_error&) {
    fuzz::require(!matches);
  }
#else
  (void)found;
#endif
  return 0;
}
