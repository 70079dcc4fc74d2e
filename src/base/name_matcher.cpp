// SPDX-License-Identifier: Apache-2.0
#include "base/name_matcher.hpp"

#include <regex>
#include <stdexcept>

namespace kafka {

std::function<bool(std::string_view)> name_matcher(const std::string& pattern) {
  try {
    return [compiled = std::regex(pattern)](std::string_view name) {
      return std::regex_match(name.begin(), name.end(), compiled);
    };
  } catch (const std::regex_error& problem) {
    // The wording of the brokers' regex library where it is known.
    if (problem.code() == std::regex_constants::error_paren) throw std::runtime_error("missing closing )");
    if (problem.code() == std::regex_constants::error_brack) throw std::runtime_error("missing closing ]");
    throw;
  }
}

}  // namespace kafka
