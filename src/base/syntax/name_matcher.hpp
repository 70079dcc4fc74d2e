// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace kafka {

/// Returns a function that tells whether a regular expression matches a whole name. Throws std::runtime_error that says
/// what is wrong with the expression.
///
/// The syntax and the results are those of libstdc++'s std::regex. That one recurses for each character of the pattern
/// and of the name, so a long topic name overflows a small stack. This one does not recurse. Only back references
/// and deeply nested lookaheads can make it take exponential time.
[[nodiscard]] std::function<bool(std::string_view)> name_matcher(const std::string& pattern);

}  // namespace kafka
