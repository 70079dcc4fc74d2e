// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

namespace kafka::system {

/// The number that all of `text` represents, in the syntax of std::from_chars and in any locale. None if it is out of
/// range.
[[nodiscard]] std::optional<double> parse_double(std::string_view text);

namespace portable {

/// The same for standard libraries whose from_chars reads only integers, such as libc++ 19. Tests compare the two.
[[nodiscard]] std::optional<double> parse_double(std::string_view text);

}  // namespace portable

}  // namespace kafka::system
