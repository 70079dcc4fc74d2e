// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "base/syntax/name_matcher.hpp"

namespace kafka::client {

using topic_matcher = std::function<bool(std::string_view topic)>;

/// Returns a function that tells whether a topic's whole name matches `pattern`, which has the syntax of std::regex.
/// Returns null if the pattern is invalid; `problem` then says why.
[[nodiscard]] inline topic_matcher matcher_of(const std::string& pattern, std::string& problem) {
  try {
    return name_matcher(pattern);
  } catch (const std::runtime_error& thrown) {
    problem = thrown.what();
    return nullptr;
  }
}

}  // namespace kafka::client
