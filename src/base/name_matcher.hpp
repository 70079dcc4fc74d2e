// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace kafka {

/// Returns whether a regular expression matches a whole name. Throws std::runtime_error that says what is wrong with
/// the expression; the result throws it if matching takes too many steps.
[[nodiscard]] std::function<bool(std::string_view)> name_matcher(const std::string& pattern);

}  // namespace kafka
