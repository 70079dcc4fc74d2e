// SPDX-License-Identifier: Apache-2.0
#include "cli/system/extended_regex.hpp"

#include <stdexcept>

#ifdef __GLIBC__
#include <regex.h>
#else
#include "cli/system/portable_regex.hpp"
#endif

namespace kafka::cli {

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

extended_regex::extended_regex(const std::string& expression) : compiled_(std::make_shared<compiled>(expression)) {}

bool extended_regex::finds(std::string_view bytes) const {
  return compiled_->finds(bytes);
}

}  // namespace kafka::cli
