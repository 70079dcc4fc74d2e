// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

namespace kafka {

/// A new `Made` whose owners know it as `Known`: a base class with a virtual destructor, or void. For families of many
/// types that are rarely made: it allocates twice, but std::make_shared compiles forty functions for each type.
template <class Known, class Made, class... Arguments>
[[nodiscard]] std::shared_ptr<Known> make_shared_as(Arguments&&... arguments) {
  Known* const made = new Made(std::forward<Arguments>(arguments)...);
  if constexpr (std::is_void_v<Known>) {
    return std::shared_ptr<void>(made, +[](void* old) { delete static_cast<Made*>(old); });
  } else {
    static_assert(std::has_virtual_destructor_v<Known>);
    return std::shared_ptr<Known>(made);
  }
}

}  // namespace kafka
