// SPDX-License-Identifier: Apache-2.0
#include "cli/text/name_filter.hpp"

#include <regex>

#include "cli/text/usage_error.hpp"

namespace kafka::cli {

name_filter::name_filter(const char* option, const std::optional<std::string>& pattern) {
  if (!pattern) return;
  try {
    matches_ = [compiled = std::regex(*pattern, std::regex::ECMAScript | std::regex::optimize)](
                   const std::string& name) { return std::regex_match(name, compiled); };
  } catch (const std::regex_error&) {
    throw usage_error(std::string(option) + ": \"" + *pattern + "\" is not a valid regular expression");
  }
}

}  // namespace kafka::cli
