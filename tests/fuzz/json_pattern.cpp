// SPDX-License-Identifier: Apache-2.0
// A line with a pattern of JSON Schema, and then a text. Every search ends within its steps. The result is the same
// with and without the table of failed paths, and equals that of the POSIX engine where the dialects agree.
#include "schemas/json_pattern.hpp"

#include "cli/system/extended_regex.hpp"
#include "fuzz/fuzz_input.hpp"
#include "fuzz/regex_input.hpp"
#include "schemas/schema_error.hpp"

namespace {

using namespace kafka;

constexpr std::size_t steps_max = 100'000;

/// No result if the expression is rejected or needs too many steps.
std::optional<bool> search(const std::string& expression, std::string_view text) {
  try {
    const schemas::json_pattern pattern(expression);
    std::size_t left = steps_max;
    const std::optional<bool> found = pattern.finds(text, left);
    fuzz::require(left < steps_max);
    if (!found) return found;
    std::size_t enough = steps_max - left;
    std::size_t half = enough / 2;
    fuzz::require(pattern.finds(text, enough) == found && enough == 0);
    fuzz::require(pattern.finds(text, half).value_or(*found) == *found && half == 0);
    return found;
  } catch (const schemas::schema_error&) {
    return std::nullopt;
  }
}

bool means_the_same_in_posix(const fuzz::regex_input& given) {
  const auto is_plain = [](char one) { return one >= ' ' && one <= '~'; };
  return given.is_small() && std::ranges::all_of(given.expression + given.text, is_plain) &&
         given.count_pairs("[^", "]") + given.count_pairs("[", ":.=") + given.count_pairs("(*+?}", "?") == 0 &&
         !(given.has_any_of("[") && given.has_any_of("\\")) &&
         given.count_pairs("\\", "bBsSwW.()") == static_cast<std::size_t>(std::ranges::count(given.expression, '\\'));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const fuzz::regex_input given(data, size);
  const std::optional<bool> found = search(given.expression, given.text);
  if (!found || given.expression.size() > 200) return 0;
  // A back reference turns the table off, and a lookahead has its own rules for it.
  if (!given.has_back_reference())
    fuzz::require(search("()\\1(?:" + given.expression + ')', given.text).value_or(*found) == *found);
  fuzz::require(search("^(?![^]*?(?:" + given.expression + "))", given.text).value_or(!*found) != *found);
  if (!means_the_same_in_posix(given)) return 0;
  try {
    fuzz::require(cli::extended_regex(given.expression).finds(given.text) == *found);
  } catch (const std::invalid_argument&) {
    return 0;  // such as a hyphen after a range
  }
  return 0;
}
