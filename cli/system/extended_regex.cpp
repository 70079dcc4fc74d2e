// SPDX-License-Identifier: Apache-2.0
#include "cli/system/extended_regex.hpp"

#include <cstring>
#include <stdexcept>

#ifdef __GLIBC__
#include <regex.h>
#else
#include "cli/system/portable_regex.hpp"
#endif

namespace kafka::cli {
namespace {

std::optional<std::string> literal_of(std::string_view expression) {
  constexpr std::string_view operators = "\\.[(){*+?|^$";
  std::string text;
  for (std::size_t at = 0; at < expression.size(); ++at) {
    const bool is_escaped = expression[at] == '\\' && at + 1 < expression.size();
    const char next = expression[is_escaped ? ++at : at];
    const bool is_operator = operators.find(next) != std::string_view::npos;
    if (is_operator != is_escaped && next != ']' && next != '}') return std::nullopt;
    text += next;
  }
  if (text.empty()) return std::nullopt;
  return text;
}

bool contains_literal(std::string_view bytes, std::string_view text) noexcept {
#ifdef _WIN32
  return bytes.find(text) != std::string_view::npos;
#else
  return bytes.size() >= text.size() && ::memmem(bytes.data(), bytes.size(), text.data(), text.size()) != nullptr;
#endif
}

}  // namespace

#ifdef __GLIBC__

struct extended_regex::compiled {
  explicit compiled(const std::string& expression) {
    const int code = ::regcomp(&automaton, expression.c_str(), REG_EXTENDED | REG_NOSUB);
    if (code == 0) return;
    char why[256];
    ::regerror(code, &automaton, why, sizeof why);
    throw std::invalid_argument(why);
  }
  compiled(const compiled&) = delete;
  compiled& operator=(const compiled&) = delete;
  ~compiled() { ::regfree(&automaton); }

  [[nodiscard]] bool finds(std::string_view bytes) const {
    ::regmatch_t range{};
    range.rm_eo = static_cast<::regoff_t>(bytes.size());
    return ::regexec(&automaton, bytes.data(), 1, &range, REG_STARTEND) == 0;
  }

  ::regex_t automaton{};
};

#else

struct extended_regex::compiled : portable_regex {
  explicit compiled(const std::string& expression) : portable_regex(expression) {}
};

#endif

extended_regex::extended_regex(const std::string& expression)
    : compiled_(std::make_shared<compiled>(expression)), literal_(literal_of(expression)) {}

bool extended_regex::finds(std::string_view bytes) const {
  return literal_ ? contains_literal(bytes, *literal_) : compiled_->finds(bytes);
}

}  // namespace kafka::cli
