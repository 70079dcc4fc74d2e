// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/pattern_program.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <regex>
#include <stdexcept>
#include <string>
#include <utility>

#include "base/syntax/characters.hpp"

namespace kafka::pattern {

namespace {

/// Counted repetitions are written out, so a short pattern can need many instructions.
constexpr std::size_t instructions_max = 200'000;

[[noreturn]] void reject_pattern(const char* why) {
  throw std::runtime_error(why);
}

/// The part of a pattern that has not been read yet.
class pattern_text {
 public:
  explicit pattern_text(std::string_view text) noexcept : rest_(text) {}

  [[nodiscard]] bool empty() const noexcept { return rest_.empty(); }
  [[nodiscard]] bool next_is_any_of(std::string_view characters) const noexcept {
    return !rest_.empty() && characters.find(rest_.front()) != std::string_view::npos;
  }
  bool skip(std::string_view prefix) noexcept { return take_off(rest_, prefix); }
  char take(const char* if_missing) {
    if (rest_.empty()) reject_pattern(if_missing);
    const char next = rest_.front();
    rest_.remove_prefix(1);
    return next;
  }
  /// A number that is too large for any purpose is not exact.
  std::optional<std::size_t> take_number() {
    std::optional<std::size_t> number;
    while (next_is_any_of("0123456789"))
      number = std::min(number.value_or(0) * 10 + static_cast<std::size_t>(take("") - '0'), instructions_max + 1);
    return number;
  }
  /// The name in `[:name:]` and the like, after the opening `mark`.
  std::string take_name(char mark) {
    constexpr const char* unclosed = "missing closing ]";
    std::string name;
    for (char next = take(unclosed); next != mark; next = take(unclosed)) name += next;
    if (!skip("]")) reject_pattern(unclosed);
    return name;
  }
  /// The character that an escape sequence stands for, after its backslash.
  char take_escaped() {
    constexpr std::string_view letters = "0bfnrtv";
    constexpr std::string_view meanings("\0\b\f\n\r\t\v", letters.size());
    const char letter = take("trailing \\");
    if (const std::size_t at = letters.find(letter); at != std::string_view::npos) return meanings[at];
    if (letter == 'c') return take("invalid escape sequence");
    if (letter != 'x' && letter != 'u') return letter;
    const std::size_t digits = letter == 'x' ? 2 : 4;
    unsigned code = 0;
    if (rest_.size() < digits ||
        std::from_chars(rest_.data(), rest_.data() + digits, code, 16).ptr != rest_.data() + digits)
      reject_pattern("invalid escape sequence");
    rest_.remove_prefix(digits);
    return static_cast<char>(code);
  }

 private:
  std::string_view rest_;
};

/// Reads character classes. Their names and members are those of the standard library.
class class_reader {
 public:
  static constexpr std::string_view shorthands = "dswDSW";

  explicit class_reader(pattern_text& text) : text_(text) {}

  /// `\d` and the like, after the backslash.
  [[nodiscard]] byte_set shorthand() {
    const std::size_t at = shorthands.find(text_.take(""));
    const byte_set members = named(std::string(1, shorthands[at % 3]));
    return at < 3 ? members : ~members;
  }

  /// After the opening bracket.
  [[nodiscard]] byte_set brackets() {
    const bool is_negated = text_.skip("^");
    byte_set members;
    element last;
    bool can_begin_range = false;  // not at the start, nor after a range
    while (!text_.skip("]")) {
      const element next = take_element();
      if (next.is_dash && can_begin_range && !text_.next_is_any_of("]")) {
        const element end = take_element();
        if (!last.single || !end.single || end.is_named || *end.single < *last.single)
          reject_pattern("invalid character class range");
        members |= all_where([&](char one) { return one >= *last.single && one <= *end.single; });
        can_begin_range = false;
      } else {
        members |= next.members;
        if (next.single) members.set(static_cast<unsigned char>(*next.single));
        last = next;
        can_begin_range = true;
      }
    }
    return is_negated ? ~members : members;
  }

 private:
  struct element {
    std::optional<char> single = {};
    byte_set members = {};
    bool is_dash = false;
    bool is_named = false;
  };

  element take_element() {
    if (text_.skip("[:")) return {.members = named(text_.take_name(':'))};
    if (text_.skip("[.")) return {.single = collating(text_.take_name('.')), .is_named = true};
    if (text_.skip("[=")) {
      const std::string key = primary_key(collating(text_.take_name('=')));
      return {.members = all_where([&](char one) { return primary_key(one) == key; })};
    }
    const char next = text_.take("missing closing ]");
    if (next != '\\') return {.single = next, .is_dash = next == '-'};
    if (text_.next_is_any_of(shorthands)) return {.members = shorthand()};
    if (text_.next_is_any_of("B123456789")) reject_pattern("invalid escape sequence");
    return {.single = text_.take_escaped()};
  }

  template <class Predicate>
  static byte_set all_where(const Predicate& is_member) {
    byte_set members;
    for (std::size_t code = 0; code < members.size(); ++code) members[code] = is_member(static_cast<char>(code));
    return members;
  }
  [[nodiscard]] byte_set named(const std::string& name) const {
    const auto mask = traits_.lookup_classname(name.begin(), name.end());
    if (mask == decltype(mask)()) reject_pattern("unknown character class");
    return all_where([&](char one) { return traits_.isctype(one, mask); });
  }
  [[nodiscard]] char collating(const std::string& name) const {
    const std::string found = traits_.lookup_collatename(name.begin(), name.end());
    if (found.size() != 1) reject_pattern("unknown collating element");
    return found.front();
  }
  [[nodiscard]] std::string primary_key(char one) const { return traits_.transform_primary(&one, &one + 1); }

  pattern_text& text_;
  std::regex_traits<char> traits_;
};

class pattern_compiler {
 public:
  pattern_compiler(std::string_view text, group_rules rules) : text_(text), rules_(rules) {}

  program run() && {
    open_.emplace_back();
    while (!text_.empty()) {
      const std::size_t first = size();
      if (text_.skip("(")) {
        open_group();
      } else if (text_.skip(")")) {
        close_group();
      } else if (text_.skip("|")) {
        next_alternative();
      } else if (!read_assertion()) {
        read_atom();
        read_quantifiers(first);
      }
    }
    if (open_.size() > 1) reject_pattern("missing closing )");
    join_alternatives(open_.back());
    add({operation::accept});
    return std::move(out_);
  }

 private:
  /// A parenthesis that is not closed yet, or the whole pattern.
  struct group {
    std::size_t first = 0;
    std::size_t alternative = 0;          // where the current one begins
    std::vector<std::size_t> jumps = {};  // from the ends of the earlier ones
    std::size_t number = 0;               // 0 if it does not capture
    bool is_lookahead = false;
  };

  static std::int32_t narrow(std::size_t value) noexcept { return static_cast<std::int32_t>(value); }
  [[nodiscard]] std::size_t size() const noexcept { return out_.code.size(); }

  /// Nested groups copy their instructions again and again, even if the program does not grow.
  void count_work(std::size_t instructions) {
    if ((work_ += instructions) > 50 * instructions_max) reject_pattern("pattern too large");
  }
  void add(const instruction& one) {
    count_work(1);
    if (size() >= instructions_max) reject_pattern("pattern too large");
    out_.code.push_back(one);
  }
  void add_set(const byte_set& members) {
    add({operation::set, false, narrow(out_.sets.size())});
    out_.sets.push_back(members);
  }

  void open_group() {
    group opened{.first = size()};
    if (!text_.skip("?")) {
      opened.number = ++out_.group_count;
      add({operation::open_group, false, narrow(opened.number)});
    } else if (text_.next_is_any_of("=!")) {
      opened.is_lookahead = true;
      add({operation::lookahead, text_.take("") == '!'});
    } else if (!text_.skip(":")) {
      reject_pattern("unsupported syntax after (?");
    }
    opened.alternative = size();
    open_.push_back(std::move(opened));
  }

  void close_group() {
    if (open_.size() == 1) reject_pattern("unexpected )");
    const group closed = std::move(open_.back());
    open_.pop_back();
    join_alternatives(closed);
    if (closed.is_lookahead) {
      add({operation::accept});
      out_.code[closed.first].value = narrow(size() - closed.first);
      return;
    }
    if (closed.number != 0) add({operation::close_group, false, narrow(closed.number)});
    read_quantifiers(closed.first);
  }

  void next_alternative() {
    group& current = open_.back();
    add({operation::jump});
    const instruction choice{operation::choice, false, narrow(size() + 1 - current.alternative)};
    count_work((size() - current.alternative) / 16);
    out_.code.insert(out_.code.begin() + narrow(current.alternative), choice);
    current.jumps.push_back(size() - 1);
    current.alternative = size();
  }

  void join_alternatives(const group& closed) {
    for (const std::size_t at : closed.jumps) out_.code[at].value = narrow(size() - at);
  }

  bool read_assertion() {
    if (text_.skip("^")) {
      add({operation::begin});
    } else if (text_.skip("$")) {
      add({operation::end});
    } else if (text_.skip("\\b")) {
      add({operation::word_boundary});
    } else if (text_.skip("\\B")) {
      add({operation::word_boundary, true});
    } else {
      return false;
    }
    return true;
  }

  void read_atom() {
    if (text_.next_is_any_of("*+?{")) reject_pattern("missing argument to repetition operator");
    char next = text_.take("");
    if (next == '.') return add_set(byte_set().set().reset('\n').reset('\r'));
    if (next == '[') return add_set(classes_.brackets());
    if (next == '\\') {
      if (text_.next_is_any_of(class_reader::shorthands)) return add_set(classes_.shorthand());
      if (text_.next_is_any_of("123456789")) return add_back_reference(text_.take_number().value_or(0));
      next = text_.take_escaped();
    }
    add({operation::byte, false, static_cast<unsigned char>(next)});
  }

  void add_back_reference(std::size_t number) {
    if (number > out_.group_count || std::ranges::find(open_, number, &group::number) != open_.end())
      reject_pattern("back reference to a group that has not ended");
    out_.has_back_references = true;
    add({operation::back_reference, false, narrow(number)});
  }

  /// They apply to the instructions from `first` on.
  void read_quantifiers(std::size_t first) {
    while (text_.next_is_any_of("*+?{")) {
      const char kind = text_.take("");
      std::optional<std::size_t> least = 0;
      std::optional<std::size_t> most;
      if (kind == '?') most = 1;
      if (kind == '{') {
        least = text_.take_number();
        most = text_.skip(",") ? text_.take_number() : least;
        if (!least || !text_.skip("}") || most.value_or(*least) < *least) reject_pattern("invalid repetition count");
      }
      const bool is_lazy = text_.skip("?");
      if (kind == '+' && rules_ == group_rules::ecma_262) {
        repeat(first, 1, std::nullopt, is_lazy);
      } else if (kind == '+') {
        add({operation::repeat, is_lazy, -narrow(size() - first), 1});
      } else {
        repeat(first, *least, most, is_lazy);
      }
    }
  }

  void repeat(std::size_t first, std::size_t least, std::optional<std::size_t> most, bool is_lazy) {
    std::vector<instruction> body(out_.code.begin() + narrow(first), out_.code.end());
    const std::size_t copies = most.value_or(least);
    if (copies > instructions_max / std::max<std::size_t>(body.size(), 1)) reject_pattern("pattern too large");
    count_work(copies);
    const auto add_body = [&] {
      for (const instruction& one : body) add(one);
    };
    // A single character has no groups and is never empty.
    const bool is_exact = rules_ == group_rules::ecma_262 && (body.size() != 1 || body[0].what != operation::set);
    const auto outermost = std::ranges::find(body, operation::open_group, &instruction::what);
    if (is_exact && outermost != body.end())
      body.insert(body.begin(), {operation::clear_groups, false, outermost->value, narrow(out_.group_count + 1)});
    out_.code.resize(first);
    for (std::size_t left = least; left > 0; --left) add_body();
    if (is_exact) {
      body.insert(body.begin(), {operation::begin_iteration, false, narrow(out_.loop_count)});
      body.push_back({operation::end_iteration, false, narrow(out_.loop_count++)});
    }
    for (std::size_t left = copies - least; left > 0; --left) {
      add({operation::repeat, is_lazy, 1, narrow(left * (body.size() + 1))});
      add_body();
    }
    if (most) return;
    add({operation::repeat, is_lazy, 1, narrow(body.size() + 2)});
    add_body();
    add({operation::jump, false, -narrow(body.size() + 1)});
  }

  pattern_text text_;
  group_rules rules_;
  std::size_t work_ = 0;
  class_reader classes_{text_};
  std::vector<group> open_;
  program out_;
};

}  // namespace

program compile(std::string_view text, group_rules rules) {
  return pattern_compiler(text, rules).run();
}

}  // namespace kafka::pattern
