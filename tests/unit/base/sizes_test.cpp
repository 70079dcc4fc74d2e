// SPDX-License-Identifier: Apache-2.0
#include "base/sizes.hpp"

#include "support/catch.hpp"

namespace kafka {
namespace {

TEST_CASE("a limit keeps its value unless it exceeds the largest possible object") {
  constexpr std::int64_t four_gib = std::int64_t{1} << 32U;
  constexpr std::uint64_t expected = sizeof(std::size_t) == 4 ? INT32_MAX : four_gib;
  STATIC_REQUIRE(size_limit(0) == 0);
  STATIC_REQUIRE(size_limit(INT32_MAX) == INT32_MAX);
  STATIC_REQUIRE(size_limit(four_gib) == expected);
}

}  // namespace
}  // namespace kafka
