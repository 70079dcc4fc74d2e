// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>

#include "support/hold_point.hpp"

namespace kafka::test {

/// Every gzip compression of the program passes this point. held_compression.cpp replaces zlib's deflate for that.
hold_point& in_compression();
/// If this is set, the next gzip compression resets it and runs out of memory.
inline std::atomic<bool> fails_next_compression = false;

}  // namespace kafka::test
