// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/name_matcher.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/syntax/pattern_program.hpp"

namespace kafka {

namespace {

/// One attempt to match, by backtracking. For `char`, it matches a whole name like libstdc++. For `char32_t`, it
/// searches a text as ECMA-262 specifies.
template <class Char>
class pattern_run {
 public:
  pattern_run(const pattern::program& program, std::basic_string_view<Char> name) : program_(program), name_(name) {
    constexpr std::size_t tried_bits_max = std::size_t{1} << 28U;
    if (!program.has_back_references && name.size() < tried_bits_max / program.code.size()) {
      tried_.resize(program.code.size() * (name.size() + 1));
    } else {
      groups_.resize(program.group_count + 1);
      loops_.resize(has_exact_loops() ? program.loop_count : program.code.size());
    }
    steps_ = tried_.size() / 512 + groups_.size() + loops_.size();
  }

  [[nodiscard]] bool matches() {
    for (;;) {
      const instruction& next = program_.code[at_];
      if (next.what == operation::accept && lookaheads_.empty() && position_ == name_.size()) return true;
      if (!step(next) && !backtrack()) return false;
    }
  }

  [[nodiscard]] std::optional<bool> finds(std::size_t steps_max) {
    const std::size_t entries_max = (std::size_t{1} << 20U) + 8 * name_.size();
    const std::size_t last_start = program_.code[0].what == operation::begin ? 0 : name_.size();
    for (std::size_t start = 0; ++steps_ <= steps_max && fallbacks_.size() + recent_tries_.size() <= entries_max;) {
      const instruction& next = program_.code[at_];
      if (next.what == operation::accept && lookaheads_.empty()) return true;
      if (step(next) || backtrack()) continue;
      if (start == last_start) return false;
      at_ = 0;
      position_ = ++start;
    }
    return std::nullopt;
  }

  [[nodiscard]] std::size_t steps() const noexcept { return steps_; }

 private:
  using instruction = pattern::instruction;
  using operation = pattern::operation;
  static constexpr bool is_ecma = std::is_same_v<Char, char32_t>;
  static constexpr std::size_t unset = std::string_view::npos;

  struct group {
    std::size_t begin = 0;
    std::size_t end = unset;
  };
  /// Where a loop last entered its body, and how often in a row it did so there.
  struct loop {
    std::size_t position = unset;
    std::size_t entries = 0;
  };
  /// What to do when the current path fails.
  struct fallback {
    enum class action : std::uint8_t { resume, enter_body, restore_group, restore_loop, leave_lookahead };
    action what;
    std::size_t index;       // of an instruction or a group
    std::size_t first;       // a position, or the members of a group or a loop
    std::size_t second = 0;  // for a lookahead, where its entries of `recent_tries_` begin
  };
  using action = typename fallback::action;

  [[nodiscard]] std::size_t target(std::int32_t offset) const noexcept {
    return at_ + static_cast<std::size_t>(static_cast<std::ptrdiff_t>(offset));
  }
  /// As in libstdc++, `^` and `\b` in a lookahead take its start for the start of the name.
  [[nodiscard]] std::size_t start() const noexcept {
    return is_ecma || lookaheads_.empty() ? 0 : fallbacks_[lookaheads_.back()].first;
  }
  [[nodiscard]] int byte_at(std::size_t position) const noexcept {
    return position < name_.size() ? static_cast<int>(static_cast<std::make_unsigned_t<Char>>(name_[position])) : -1;
  }
  [[nodiscard]] bool is_member(std::size_t set, char32_t one) const {
    if (!is_ecma || one < 0x80) return program_.sets[set][one];
    const pattern::character_ranges& ranges = program_.wide_sets[set];
    const auto found = std::ranges::partition_point(ranges, [one](const auto& range) { return range.second < one; });
    return found != ranges.end() && found->first <= one;
  }
  /// Whether the program itself ends loops that consume nothing.
  [[nodiscard]] bool has_exact_loops() const noexcept { return is_ecma && program_.has_back_references; }
  [[nodiscard]] bool is_word(std::size_t position) const noexcept {
    const int one = byte_at(position);
    return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || (one >= '0' && one <= '9') || one == '_';
  }

  bool advance_if(bool condition, std::size_t bytes = 0) noexcept {
    ++at_;
    position_ += bytes;
    return condition;
  }

  /// Returns false if the current path fails.
  bool step(const instruction& next) {
    const auto value = static_cast<std::size_t>(next.value);
    const int byte = byte_at(position_);
    switch (next.what) {
      case operation::byte:
        return advance_if(byte == next.value, 1);
      case operation::set:
        return advance_if(byte >= 0 && is_member(value, static_cast<char32_t>(byte)), 1);
      case operation::back_reference:
        return repeat_text(groups_[value]);
      case operation::begin:
        return advance_if(position_ == start());
      case operation::end:
        return advance_if(byte < 0);
      case operation::word_boundary:
        return advance_if(((position_ != start() && is_word(position_ - 1)) != is_word(position_)) != next.is_negated);
      case operation::open_group:
      case operation::close_group:
        if (program_.has_back_references) {
          group& changed = groups_[value];
          fallbacks_.push_back({action::restore_group, value, changed.begin, changed.end});
          (next.what == operation::open_group ? changed.begin : changed.end) = position_;
        }
        return advance_if(true);
      case operation::jump:
        at_ = target(next.value);
        return true;
      case operation::choice:
        if (!is_first_try()) return false;
        fallbacks_.push_back({action::resume, target(next.value), position_});
        return advance_if(true);
      case operation::repeat:
        if (!is_first_try()) return false;
        if (next.is_negated) {
          fallbacks_.push_back({action::enter_body, at_, position_});
          at_ = target(next.exit);
          return true;
        }
        fallbacks_.push_back({action::resume, target(next.exit), position_});
        return enter_body();
      case operation::lookahead:
        begin_lookahead(next);
        return advance_if(true);
      case operation::accept:
        return !lookaheads_.empty() && accept_lookahead();
      case operation::clear_groups:
        clear_groups(value, static_cast<std::size_t>(next.exit));
        return advance_if(true);
      case operation::begin_iteration:
        fallbacks_.push_back({action::restore_loop, value, loops_[value].position});
        loops_[value].position = position_;
        return advance_if(true);
      case operation::end_iteration:
        return advance_if(loops_[value].position != position_);
    }
    return false;
  }

  bool repeat_text(const group& of) {
    if (of.end == unset || of.begin > of.end) return advance_if(is_ecma);
    const auto text = name_.substr(of.begin, of.end - of.begin);
    const auto rest = name_.substr(position_);
    if (text.size() > rest.size()) return false;
    const auto equal = static_cast<std::size_t>(std::ranges::mismatch(text, rest).in1 - text.begin());
    steps_ += equal / 8;
    return advance_if(equal == text.size(), equal);
  }

  void clear_groups(std::size_t first, std::size_t end) {
    steps_ += end - first;
    for (std::size_t number = first; number < end; ++number) {
      const group before = std::exchange(groups_[number], {});
      if (before.end != unset) fallbacks_.push_back({action::restore_group, number, before.begin, before.end});
    }
  }

  /// Without back references, a second try of an instruction at the same position can only fail like the first.
  bool is_first_try() {
    if (tried_.empty()) return true;
    const std::size_t bit = at_ * (name_.size() + 1) + position_;
    if (tried_[bit]) return false;
    tried_[bit] = true;
    if (!lookaheads_.empty()) recent_tries_.push_back(bit);
    return true;
  }

  /// A body that consumes nothing runs twice at most, so that the loop ends.
  bool enter_body() {
    if (!loops_.empty() && !has_exact_loops()) {
      loop& current = loops_[at_];
      const std::size_t entries = current.position == position_ ? current.entries : 0;
      if (entries == 2) return false;
      fallbacks_.push_back({action::restore_loop, at_, current.position, current.entries});
      current = {position_, entries + 1};
    }
    at_ = target(program_.code[at_].value);
    return true;
  }

  void begin_lookahead(const instruction& lookahead) {
    if (!loops_.empty() && !has_exact_loops()) {
      // What an earlier run of the lookahead has entered does not count.
      std::fill_n(loops_.begin() + static_cast<std::ptrdiff_t>(at_), lookahead.value, loop());
      steps_ += static_cast<std::size_t>(lookahead.value) / 8;
    }
    lookaheads_.push_back(fallbacks_.size());
    fallbacks_.push_back({action::leave_lookahead, at_, position_, recent_tries_.size()});
  }

  /// Its other paths are dropped, and its groups keep their text. In ECMA-262, they lose it when the path fails later.
  bool accept_lookahead() {
    const auto first = fallbacks_.begin() + static_cast<std::ptrdiff_t>(lookaheads_.back());
    const fallback begun = *first;
    const auto is_dropped = [](const fallback& one) { return !is_ecma || one.what != action::restore_group; };
    steps_ += (fallbacks_.size() - lookaheads_.back()) / 4;
    fallbacks_.erase(std::remove_if(first, fallbacks_.end(), is_dropped), fallbacks_.end());
    return leave_lookahead(begun, true);
  }

  bool leave_lookahead(const fallback& begun, bool has_matched) {
    lookaheads_.pop_back();
    // Its next run must try these again, unless they have all failed and do not depend on where it began.
    if (has_matched || !is_ecma) {
      for (std::size_t at = begun.second; at < recent_tries_.size(); ++at) tried_[recent_tries_[at]] = false;
    }
    recent_tries_.resize(begun.second);
    const instruction& lookahead = program_.code[begun.index];
    at_ = begun.index + static_cast<std::size_t>(lookahead.value);
    position_ = begun.first;
    return has_matched != lookahead.is_negated;
  }

  /// Returns false if no path is left.
  bool backtrack() {
    while (!fallbacks_.empty()) {
      const fallback last = fallbacks_.back();
      fallbacks_.pop_back();
      if (last.what == action::restore_group) {
        groups_[last.index] = {last.first, last.second};
      } else if (last.what == action::restore_loop) {
        loops_[last.index] = {last.first, last.second};
      } else if (last.what == action::leave_lookahead) {
        if (leave_lookahead(last, false)) return true;
      } else {
        at_ = last.index;
        position_ = last.first;
        if (last.what == action::resume || enter_body()) return true;
      }
    }
    return false;
  }

  const pattern::program& program_;
  std::basic_string_view<Char> name_;
  std::size_t steps_ = 0;
  std::size_t at_ = 0;        // in the program
  std::size_t position_ = 0;  // in the name
  std::vector<fallback> fallbacks_;
  std::vector<std::size_t> lookaheads_;    // the fallbacks of those that are running
  std::vector<std::size_t> recent_tries_;  // the bits of `tried_` that they have set
  // Either the first of these is used, or the other two.
  std::vector<bool> tried_;
  std::vector<group> groups_;
  std::vector<loop> loops_;
};

}  // namespace

std::function<bool(std::string_view)> name_matcher(const std::string& pattern) {
  return [program = pattern::compile(pattern)](std::string_view name) {
    return pattern_run<char>(program, name).matches();
  };
}

std::optional<bool> pattern::search(const program& compiled, std::u32string_view text, std::size_t& steps_left) {
  pattern_run<char32_t> run(compiled, text);
  const std::optional<bool> found = run.finds(steps_left);
  steps_left -= std::min(steps_left, run.steps());
  return found;
}

}  // namespace kafka
