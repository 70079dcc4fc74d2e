// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace kafka::cli {

/// An expression compiled to a nondeterministic automaton. Execution starts at the first step, and has found a match
/// when it passes the last.
struct regex_program {
  enum class operation : std::uint8_t {
    /// Consumes a byte of sets[argument].
    consume,
    /// Continues `argument` steps further, which may be negative.
    jump,
    /// Continues both at the next step and like jump.
    fork,
    /// Continues only at a position of the kind `argument`, which is one of ^ $ b B < >.
    anchor,
    /// Notes the start (2n) or end (2n + 1) of group n, counted from 0.
    mark,
    /// Consumes the text of group `argument` again.
    back_reference,
  };
  struct step {
    operation what;
    std::int32_t argument;
  };
  /// Back-references can name only this many groups.
  static constexpr std::size_t groups_max = 9;

  std::vector<step> steps;
  std::vector<std::bitset<256>> sets;
  /// The groups that back-references name.
  std::bitset<groups_max> referenced;
};

/// Accepts the syntax of glibc's regcomp with REG_EXTENDED in the C locale. Throws std::invalid_argument with the
/// reason.
[[nodiscard]] regex_program compile_regex(std::string_view expression);

/// Searches like glibc's regexec, for systems without glibc. Windows has no regexec, that of musl stops at a zero byte,
/// and those of macOS and FreeBSD differ in syntax. std::regex and Boost.Regex backtrack, so they overflow the stack or
/// give up on long values. Here, the time is linear in the size of the value, unless there are back-references.
class portable_regex {
 public:
  /// Throws like compile_regex.
  explicit portable_regex(std::string_view expression);

  [[nodiscard]] bool finds(std::string_view bytes) const;

 private:
  /// The first position from `at` on where a match may start, or npos.
  [[nodiscard]] std::size_t next_start(std::string_view bytes, std::size_t at) const;
  [[nodiscard]] bool finds_in_one_pass(std::string_view bytes, std::size_t start) const;
  [[nodiscard]] bool matches_with_back_references(std::string_view bytes, std::size_t start) const;

  regex_program program_;
  std::bitset<256> first_bytes_;
  bool may_match_empty_ = false;
};

}  // namespace kafka::cli
