// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

#include "base/syntax/characters.hpp"
#include "cli/system/regex_program.hpp"

namespace kafka::cli {
namespace {

using byte_set = std::bitset<256>;
using operation = regex_program::operation;
using fragment = std::vector<regex_program::step>;

constexpr std::size_t repetitions_max = 32'767;
constexpr std::size_t steps_max = 1'000'000;

[[noreturn]] void reject(const char* why) {
  throw std::invalid_argument(why);
}

/// `bounds` holds the first and last byte of each range.
byte_set set_of_ranges(std::string_view bounds) {
  byte_set set;
  for (; !bounds.empty(); bounds.remove_prefix(2)) {
    for (unsigned byte = static_cast<unsigned char>(bounds[0]); byte <= static_cast<unsigned char>(bounds[1]); ++byte)
      set.set(byte);
  }
  return set;
}

byte_set named_set(std::string_view name) {
  using namespace std::string_view_literals;
  constexpr std::pair<std::string_view, std::string_view> classes[] = {
      {"alnum", "09AZaz"},   {"alpha", "AZaz"},   {"blank", "\t\t  "}, {"cntrl", "\0\x1F\x7F\x7F"sv},
      {"digit", "09"},       {"graph", "!~"},     {"lower", "az"},     {"print", " ~"},
      {"punct", "!/:@[`{~"}, {"space", "\t\r  "}, {"upper", "AZ"},     {"xdigit", "09AFaf"}};
  for (const auto& [known, bounds] : classes) {
    if (known == name) return set_of_ranges(bounds);
  }
  reject("unknown character class");
}

std::size_t checked_size(std::size_t steps) {
  if (steps > steps_max) reject("it is too large");
  return steps;
}

void append(fragment& to, const fragment& more) {
  checked_size(to.size() + more.size());
  to.insert(to.end(), more.begin(), more.end());
}

std::int32_t length_of(const fragment& steps) {
  return static_cast<std::int32_t>(steps.size());
}

/// Without `most`, there is no upper limit.
fragment repeated(const fragment& once, std::size_t least, std::optional<std::size_t> most) {
  fragment out;
  for (std::size_t count = 0; count < least; ++count) append(out, once);
  if (!most) {
    if (least == 0) {
      out.push_back({operation::fork, length_of(once) + 2});
      append(out, once);
    }
    out.push_back({operation::fork, -length_of(once)});
    return out;
  }
  for (std::size_t left = *most - least; left > 0; --left) {
    out.push_back({operation::fork, static_cast<std::int32_t>(std::min(left * (once.size() + 1), steps_max))});
    append(out, once);
  }
  return out;
}

/// Open groups are on a stack of its own, so that deep nesting cannot overflow the thread's.
class regex_parser {
 public:
  explicit regex_parser(std::string_view expression) : rest_(expression) {}

  regex_program parse() && {
    while (!rest_.empty()) {
      const char c = take();
      if (c == '(') {
        open_.push_back({.number = group_count_++, .steps_before = steps_so_far(), .closed_before = closed_});
      } else if (c == '|') {
        start_alternative();
      } else if (c == ')' && open_.size() > 1) {
        add_repeatable(close_group());
      } else if (c == '^' || c == '$') {
        add_anchor(c);
      } else if (c == '\\') {
        add_escape();
      } else if (c == '*' || c == '+' || c == '?' || c == '{') {
        reject("there is nothing to repeat");
      } else {
        add_set(c == '[' ? bracket_expression() : c == '.' ? ~byte_set(1) : single(c));
      }
    }
    if (open_.size() > 1) reject("missing closing )");
    program_.steps = alternatives_of(open_.back());
    return std::move(program_);
  }

 private:
  using group_set = std::bitset<regex_program::groups_max>;

  struct group {
    std::size_t number = 0;
    /// Those of the earlier alternatives and the enclosing groups. They count towards the limit too.
    std::size_t steps_before = 0;
    /// A back-reference cannot name a group of another alternative.
    group_set closed_before = {};
    group_set closed_in_alternatives = {};
    std::vector<fragment> earlier_alternatives = {};
    fragment current = {};
  };

  static byte_set single(char c) { return byte_set().set(static_cast<unsigned char>(c)); }

  static fragment alternatives_of(const group& of) {
    // Each earlier alternative has a fork to the next one before it, and a jump to the end after it.
    std::int32_t end = length_of(of.current);
    for (const fragment& each : of.earlier_alternatives) end += length_of(each) + 2;
    fragment out;
    for (const fragment& each : of.earlier_alternatives) {
      out.push_back({operation::fork, length_of(each) + 2});
      append(out, each);
      out.push_back({operation::jump, end - length_of(out)});
    }
    append(out, of.current);
    return out;
  }

  [[nodiscard]] std::size_t steps_so_far() const {
    return checked_size(open_.back().steps_before + open_.back().current.size());
  }

  char take() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }

  bool skip(std::string_view expected) { return take_off(rest_, expected); }

  void start_alternative() {
    group& inner = open_.back();
    inner.steps_before = steps_so_far() + 2;
    inner.earlier_alternatives.push_back(std::exchange(inner.current, {}));
    inner.closed_in_alternatives |= std::exchange(closed_, inner.closed_before);
  }

  fragment close_group() {
    const group inner = std::move(open_.back());
    open_.pop_back();
    closed_ |= inner.closed_in_alternatives;
    if (inner.number >= regex_program::groups_max) return alternatives_of(inner);
    closed_.set(inner.number);
    const auto start = static_cast<std::int32_t>(2 * inner.number);
    fragment out{{operation::mark, start}};
    append(out, alternatives_of(inner));
    out.push_back({operation::mark, start + 1});
    return out;
  }

  void add_anchor(char kind) { append(open_.back().current, {{operation::anchor, kind}}); }

  void add_set(const byte_set& set) {
    program_.sets.push_back(set);
    add_repeatable({{operation::consume, static_cast<std::int32_t>(program_.sets.size() - 1)}});
  }

  void add_escape() {
    if (rest_.empty()) reject("it ends with a backslash");
    const char c = take();
    if (c == 'b' || c == 'B' || c == '<' || c == '>') return add_anchor(c);
    if (c == '`' || c == '\'') return add_anchor(c == '`' ? '^' : '$');
    if (c == 'w' || c == 'W' || c == 's' || c == 'S') {
      const byte_set set = c == 'w' || c == 'W' ? named_set("alnum") | single('_') : named_set("space");
      return add_set(c == 'w' || c == 's' ? set : ~set);
    }
    if (c < '1' || c > '9') return add_set(single(c));
    const auto number = static_cast<std::size_t>(c - '1');
    if (!closed_[number]) reject("a back-reference does not name an earlier group");
    program_.referenced.set(number);
    add_repeatable({{operation::back_reference, c - '1'}});
  }

  /// Applies the repetition operators that follow.
  void add_repeatable(fragment steps) {
    for (;;) {
      if (skip("*")) {
        steps = repeated(steps, 0, std::nullopt);
      } else if (skip("+")) {
        steps = repeated(steps, 1, std::nullopt);
      } else if (skip("?")) {
        steps = repeated(steps, 0, 1);
      } else if (skip("{")) {
        const std::optional<std::size_t> least = count();
        const bool has_comma = skip(",");
        const std::optional<std::size_t> most = has_comma ? count() : least;
        if (!skip("}") || (!least && !has_comma) || (least && most && *least > *most))
          reject("invalid repetition count in { }");
        steps = repeated(steps, least.value_or(0), most);
      } else {
        return append(open_.back().current, steps);
      }
    }
  }

  std::optional<std::size_t> count() {
    std::optional<std::size_t> number;
    while (!rest_.empty() && is_digit(rest_.front())) {
      number = number.value_or(0) * 10 + static_cast<std::size_t>(take() - '0');
      if (*number > repetitions_max) reject("a repetition count is too large");
    }
    return number;
  }

  /// The text up to `closing`, such as the name in [:alpha:].
  std::string_view name_before(std::string_view closing) {
    const std::size_t end = rest_.find(closing);
    if (end == std::string_view::npos) reject("missing closing ]");
    const std::string_view name = rest_.substr(0, end);
    rest_.remove_prefix(end + closing.size());
    return name;
  }

  /// In the C locale, collating elements and equivalence classes are single bytes.
  char element_before(std::string_view closing) {
    const std::string_view name = name_before(closing);
    if (name.size() != 1) reject("unknown collating element");
    return name.front();
  }

  char range_bound() {
    if (rest_.empty()) reject("missing closing ]");
    if (rest_.starts_with("[:") || rest_.starts_with("[=")) reject("invalid range in [ ]");
    return skip("[.") ? element_before(".]") : take();
  }

  byte_set bracket_expression() {
    const bool is_negated = skip("^");
    byte_set set;
    for (bool is_first = true; is_first || !skip("]"); is_first = false) {
      if (skip("[:")) {
        set |= named_set(name_before(":]"));
      } else if (skip("[=")) {
        set |= single(element_before("=]"));
      } else {
        if (!is_first && rest_.starts_with('-') && !rest_.starts_with("-]")) reject("invalid range in [ ]");
        const char first = range_bound();
        const char last = !rest_.starts_with("-]") && skip("-") ? range_bound() : first;
        if (static_cast<unsigned char>(first) > static_cast<unsigned char>(last)) reject("invalid range in [ ]");
        const char bounds[2] = {first, last};
        set |= set_of_ranges({bounds, 2});
      }
    }
    return is_negated ? ~set : set;
  }

  std::string_view rest_;
  regex_program program_;
  /// The first entry is the whole expression.
  std::vector<group> open_ = std::vector<group>(1);
  std::size_t group_count_ = 0;
  group_set closed_;
};

}  // namespace

regex_program compile_regex(std::string_view expression) {
  return regex_parser(expression).parse();
}

}  // namespace kafka::cli
