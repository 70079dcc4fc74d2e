// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace kafka::test {

/// Records that the rest of the test case cannot run here; the caller then returns. ctest reports the test as skipped,
/// unless one of its assertions failed. Catch2 has SKIP only since 3.3.
void skip(std::string_view reason);

}  // namespace kafka::test
