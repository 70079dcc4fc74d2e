// SPDX-License-Identifier: Apache-2.0
#include "io/callback.hpp"

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "support/catch.hpp"

namespace kafka::io {
namespace {

/// Whether the function was inside the callback when it was called.
template <std::size_t Bytes>
bool is_held_inline() {
  const auto owned = std::make_shared<int>(0);
  const void* place = nullptr;
  std::optional<callback<int>> first([owned = owned, &place, filling = std::array<char, Bytes>{}](int added) {
    *owned += added;
    place = &filling;
  });
  std::optional<callback<int>> second(std::move(*first));
  first.reset();
  CHECK(owned.use_count() == 2);
  (*second)(7);
  CHECK(*owned == 7);
  const bool is_inside =
      std::less_equal<const void*>()(&*second, place) && std::less<const void*>()(place, &*second + 1);
  second.reset();
  CHECK(owned.use_count() == 1);
  return is_inside;
}

TEST_CASE("a callback that is moved keeps its function and destroys it once, whatever its size") {
  CHECK_FALSE(is_held_inline<200>());
  CHECK(is_held_inline<8>());
}

}  // namespace
}  // namespace kafka::io
