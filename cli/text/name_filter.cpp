// SPDX-License-Identifier: Apache-2.0
#include "cli/text/name_filter.hpp"

#include <stdexcept>

#include "base/syntax/name_matcher.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

name_filter::name_filter(const char* option, const std::optional<std::string>& pattern) {
  if (!pattern) return;
  try {
    matches_ = name_matcher(*pattern);
  } catch (const std::runtime_error&) {
    throw usage_error(std::string(option) + ": \"" + *pattern + "\" is not a valid regular expression");
  }
}

}  // namespace kafka::cli
