// SPDX-License-Identifier: Apache-2.0
#include "cli/text/program_words.hpp"

#include "cli/text/usage_error.hpp"

namespace kafka::cli {

std::vector<std::string> program_words(std::string_view text, std::string_view option) {
  std::vector<std::string> words;
  bool within = false;
  char quote = 0;
  for (const char c : text) {
    if (quote == 0 && (c == ' ' || c == '\t' || c == '\n')) {
      within = false;
      continue;
    }
    if (!within) words.emplace_back();
    within = true;
    if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = 0;
    } else {
      words.back() += c;
    }
  }
  const std::string reported = std::string(option) + ": \"" + std::string(text) + "\" ";
  if (quote != 0) throw usage_error(reported + "has an unclosed quote");
  if (words.empty() || words.front().empty()) throw usage_error(reported + "does not name a program");
  return words;
}

}  // namespace kafka::cli
