// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::cli {

/// Where a name is declared: in a struct or enum, in a namespace, or outside of any.
enum class cpp_place : std::uint8_t { member, in_namespace, global };

/// Whether an identifier is a keyword, a known macro, or taken in this place by the headers that a program includes.
[[nodiscard]] bool is_reserved(std::string_view name, cpp_place place);

}  // namespace kafka::cli
