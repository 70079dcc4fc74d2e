// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace kafka::client {

using topic_matcher = std::function<bool(std::string_view topic)>;

/// Tells whether the whole name of a topic matches `pattern`, a std::regex. Null if it is none; `problem` says why.
[[nodiscard]] std::function<bool(std::string_view topic)> matcher_of(const std::string& pattern, std::string& problem);

}  // namespace kafka::client
