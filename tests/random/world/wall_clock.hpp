// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace kafka::test::world {

/// Advances only the wall clock, as a suspended machine does.
void skip_wall_seconds(std::int64_t count);

}  // namespace kafka::test::world
