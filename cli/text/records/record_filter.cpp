// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/record_filter.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "base/syntax/characters.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

std::string advice_for_escape(char letter, bool is_in_brackets) {
  constexpr std::pair<char, const char*> classes[] = {{'d', "0-9"}, {'w', "[:alnum:]_"}, {'s', "[:space:]"}};
  for (const auto& [known, members] : classes) {
    if (letter == known)
      return is_in_brackets ? "; use " + std::string(members) : "; use [" + std::string(members) + ']';
  }
  if (letter == ']') return "; put ] first instead";
  if (letter == 'D' && !is_in_brackets) return "; use [^0-9]";
  return std::string_view("0fnrtuvx").find(letter) != std::string_view::npos ? "; use the character itself" : "";
}

/// What the first escape means that only other dialects have. Empty if there is none. The expression must be valid.
std::string foreign_escape_in(std::string_view rest) {
  constexpr std::string_view known = "123456789bBsSwW";
  bool is_in_brackets = false;
  while (rest.size() > 1) {
    const char next = rest[1];
    std::size_t length = 1;
    if (rest[0] == '\\' && is_in_brackets) {
      if (is_alphanumeric(next) || rest.starts_with("\\]]"))
        return std::string("\\") + next + " in [ ] is a backslash and " + next + advice_for_escape(next, true);
      length = next == '\\' ? 2 : 1;
    } else if (rest[0] == '\\') {
      if (is_alphanumeric(next) && known.find(next) == std::string_view::npos)
        return std::string("\\") + next + " matches the character " + next + advice_for_escape(next, false);
      length = 2;
    } else if (rest[0] == '[' && !is_in_brackets) {
      is_in_brackets = true;
      length = rest.starts_with("[^]") ? 3 : rest.starts_with("[]") ? 2 : 1;
    } else if (rest[0] == '[' && (next == ':' || next == '.' || next == '=')) {
      length = std::min(rest.find(std::string{next, ']'}, 2), rest.size() - 2) + 2;
    } else if (rest[0] == ']') {
      is_in_brackets = false;
    }
    rest.remove_prefix(length);
  }
  return {};
}

}  // namespace

void check_escapes(std::string_view expression, std::string_view option) {
  if (const std::string meaning = foreign_escape_in(expression); !meaning.empty())
    throw usage_error(std::string(option) + " takes a POSIX extended regular expression, in which " + meaning);
}

void record_filter::add(part of, const std::string& expression, std::string_view option) {
  try {
    conditions_.push_back({of, extended_regex(expression)});
  } catch (const std::invalid_argument& why) {
    throw usage_error(std::string(option) + ": \"" + expression +
                      "\" is not a valid regular expression: " + why.what());
  }
  check_escapes(expression, option);
}

bool record_filter::passes(const shown_record& record) const {
  return std::all_of(conditions_.begin(), conditions_.end(), [&](const auto& one) { return matches(one, record); });
}

bool record_filter::may_pass(const shown_record& record, bool is_key_unknown, bool is_value_unknown) const {
  return std::ranges::all_of(conditions_, [&](const condition& one) {
    return (is_key_unknown && one.of != part::header) || (is_value_unknown && one.of == part::content) ||
           matches(one, record);
  });
}

bool record_filter::matches(const condition& one, const shown_record& record) {
  const auto finds = [&](bytes_view in) { return !in.is_null() && one.expression.finds(in.view()); };
  switch (one.of) {
    case part::content:
      return finds(record.value) || finds(record.key);
    case part::key:
      return finds(record.key);
    case part::header:
      break;
  }
  for (const header& each : record.headers) {
    const std::string text = std::string(each.key) + "=" + each.value.str();
    if (one.expression.finds(text)) return true;
  }
  return false;
}

}  // namespace kafka::cli
