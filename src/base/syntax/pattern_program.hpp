// SPDX-License-Identifier: Apache-2.0
// A regular expression as a list of instructions, which name_matcher.cpp runs.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace kafka::pattern {

using byte_set = std::bitset<256>;
/// The first and last character of each range. They are sorted and do not overlap.
using character_ranges = std::vector<std::pair<char32_t, char32_t>>;

enum class operation : std::uint8_t {
  byte,            // consumes the byte `value`
  set,             // consumes a byte of `program::sets[value]`
  back_reference,  // consumes the text of group `value`
  begin,           // ^
  end,             // $
  word_boundary,   // \b; \B if `is_negated`
  open_group,      // `value` is the group's number
  close_group,
  jump,       // continues at `value`
  choice,     // tries the next instruction, and then `value`
  repeat,     // tries the body at `value`, and then `exit`; the other way round if `is_negated`
  lookahead,  // continues at `value` if the next instructions match, or if they do not and `is_negated`
  accept,     // ends a lookahead or the program
  // Only for group_rules::ecma_262:
  clear_groups,     // from `value` up to `exit`
  begin_iteration,  // notes the position for loop `value`
  end_iteration,    // fails if the position is still that one
};

/// What a repetition does to the groups inside it. Only back references show the difference.
enum class group_rules : std::uint8_t {
  libstdcxx,
  /// Each iteration begins without their text, and an optional one must not be empty.
  ecma_262,
};

/// Targets are relative to the instruction, so that a part of a program can be moved and copied.
struct instruction {
  operation what = operation::accept;
  bool is_negated = false;
  std::int32_t value = 0;
  std::int32_t exit = 0;
};

struct program {
  std::vector<instruction> code;
  /// One for each `.`, class and class escape, in the order of the pattern.
  std::vector<byte_set> sets;
  /// For `search`, the caller adds the members of each set that are not ASCII.
  std::vector<character_ranges> wide_sets;
  /// Groups are numbered from 1.
  std::size_t group_count = 0;
  /// Of those that have `begin_iteration`.
  std::size_t loop_count = 0;
  bool has_back_references = false;
};

/// Accepts ECMAScript's syntax in the dialect of libstdc++'s std::regex, on every system. Throws std::runtime_error
/// that says what is wrong with `text`.
[[nodiscard]] program compile(std::string_view text, group_rules rules = group_rules::libstdcxx);

/// Whether a part of the text matches, by the rules of ECMA-262. A program with back references must have its group
/// rules. Subtracts about one step per executed instruction, and has no result if it runs out of steps or would need
/// far more memory than the text.
[[nodiscard]] std::optional<bool> search(const program& compiled, std::u32string_view text, std::size_t& steps_left);

}  // namespace kafka::pattern
