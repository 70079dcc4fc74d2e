// SPDX-License-Identifier: Apache-2.0
#include "base/name_matcher.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/pattern_program.hpp"

namespace kafka {

namespace {

/// One attempt to match a name, by backtracking.
class pattern_run {
 public:
  pattern_run(const pattern::program& program, std::string_view name) : program_(program), name_(name) {
    constexpr std::size_t tried_bits_max = std::size_t{1} << 28U;
    if (!program.has_back_references && name.size() < tried_bits_max / program.code.size()) {
      tried_.resize(program.code.size() * (name.size() + 1));
    } else {
      groups_.resize(program.group_count + 1);
      loops_.resize(program.code.size());
    }
  }

  [[nodiscard]] bool matches() {
    for (;;) {
      const instruction& next = program_.code[at_];
      if (next.what == operation::accept && lookaheads_.empty() && position_ == name_.size()) return true;
      if (!step(next) && !backtrack()) return false;
    }
  }

 private:
  using instruction = pattern::instruction;
  using operation = pattern::operation;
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
    std::size_t index;  // of an instruction or a group
    std::size_t first;  // a position, or the members of a group or a loop
    std::size_t second = 0;
  };
  using action = fallback::action;

  [[nodiscard]] std::size_t target(std::int32_t offset) const noexcept {
    return at_ + static_cast<std::size_t>(static_cast<std::ptrdiff_t>(offset));
  }
  /// As in libstdc++, `^` and `\b` in a lookahead take its start for the start of the name.
  [[nodiscard]] std::size_t start() const noexcept {
    return lookaheads_.empty() ? 0 : fallbacks_[lookaheads_.back()].first;
  }
  [[nodiscard]] int byte_at(std::size_t position) const noexcept {
    return position < name_.size() ? static_cast<unsigned char>(name_[position]) : -1;
  }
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
        return advance_if(byte >= 0 && program_.sets[value][static_cast<std::size_t>(byte)], 1);
      case operation::back_reference: {
        const auto [begin, end] = groups_[value];
        if (end == unset || begin > end) return false;
        return advance_if(name_.substr(position_).starts_with(name_.substr(begin, end - begin)), end - begin);
      }
      case operation::begin:
        return advance_if(position_ == start());
      case operation::end:
        return advance_if(byte < 0);
      case operation::word_boundary:
        return advance_if(((position_ != start() && is_word(position_ - 1)) != is_word(position_)) != next.is_negated);
      case operation::open_group:
      case operation::close_group:
        if (!groups_.empty()) {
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
    }
    return false;
  }

  /// Without back references, a second try of an instruction at the same position can only fail like the first.
  bool is_first_try() {
    if (tried_.empty()) return true;
    auto was_tried = tried_[at_ * (name_.size() + 1) + position_];
    if (was_tried) return false;
    was_tried = true;
    return true;
  }

  /// A body that consumes nothing runs twice at most, so that the loop ends.
  bool enter_body() {
    if (!loops_.empty()) {
      loop& current = loops_[at_];
      const std::size_t entries = current.position == position_ ? current.entries : 0;
      if (entries == 2) return false;
      fallbacks_.push_back({action::restore_loop, at_, current.position, current.entries});
      current = {position_, entries + 1};
    }
    at_ = target(program_.code[at_].value);
    return true;
  }

  /// An earlier run of the lookahead may have succeeded, so what it has tried and entered does not count.
  void begin_lookahead(const instruction& lookahead) {
    const auto forget = [&](auto& list, std::size_t per_instruction, auto initial) {
      if (list.empty()) return;
      std::fill_n(list.begin() + static_cast<std::ptrdiff_t>(at_ * per_instruction),
                  static_cast<std::size_t>(lookahead.value) * per_instruction, initial);
    };
    forget(tried_, name_.size() + 1, false);
    forget(loops_, 1, loop());
    lookaheads_.push_back(fallbacks_.size());
    fallbacks_.push_back({action::leave_lookahead, at_, position_});
  }

  /// Its other paths are dropped, and its groups keep their text.
  bool accept_lookahead() {
    const fallback begun = fallbacks_[lookaheads_.back()];
    fallbacks_.resize(lookaheads_.back());
    return leave_lookahead(begun, true);
  }

  bool leave_lookahead(const fallback& begun, bool has_matched) {
    lookaheads_.pop_back();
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
  std::string_view name_;
  std::size_t at_ = 0;        // in the program
  std::size_t position_ = 0;  // in the name
  std::vector<fallback> fallbacks_;
  std::vector<std::size_t> lookaheads_;  // the fallbacks of those that are running
  // Either the first of these is used, or the other two.
  std::vector<bool> tried_;
  std::vector<group> groups_;
  std::vector<loop> loops_;
};

}  // namespace

std::function<bool(std::string_view)> name_matcher(const std::string& pattern) {
  return [program = pattern::compile(pattern)](std::string_view name) { return pattern_run(program, name).matches(); };
}

}  // namespace kafka
