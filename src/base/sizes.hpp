// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace kafka {

/// A limit in bytes, which is not negative, as a size. With 32 bits, a limit of 2 GiB or more becomes the size of the
/// largest possible object, so that the same settings work on every machine.
[[nodiscard]] constexpr std::size_t size_limit(std::int64_t bytes) noexcept {
  return static_cast<std::size_t>(std::min<std::int64_t>(bytes, PTRDIFF_MAX));
}

}  // namespace kafka
