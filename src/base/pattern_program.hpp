// SPDX-License-Identifier: Apache-2.0
// A regular expression as a list of instructions, which name_matcher runs.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace kafka::pattern {

using byte_set = std::bitset<256>;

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
  std::vector<byte_set> sets;
  /// Groups are numbered from 1.
  std::size_t group_count = 0;
  bool has_back_references = false;
};

/// Accepts ECMAScript's syntax in the dialect of libstdc++'s std::regex, on every system. Throws std::runtime_error
/// that says what is wrong with `text`.
[[nodiscard]] program compile(std::string_view text);

}  // namespace kafka::pattern
