// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "support/hold_point.hpp"

namespace kafka::test {

/// Every gzip compression of the program passes this point. held_compression.cpp replaces zlib's deflate for that.
hold_point& in_compression();

}  // namespace kafka::test
