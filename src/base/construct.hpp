// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <utility>

#include <kafka/error.hpp>

namespace kafka {

/// Constructs a `T` and clears `failure`, or stores the constructor's kafka::error there.
template <class T, class... Arguments>
[[nodiscard]] std::optional<T> construct_or_report(error& failure, Arguments&&... arguments) {
  failure = {};
  try {
    // Not in place: the linker may take the templates of std::optional from an application that has no exceptions, and
    // then they would not clean up.
    T made(std::forward<Arguments>(arguments)...);
    return made;
  } catch (const error& thrown) {
    failure = thrown;
    return std::nullopt;
  }
}

/// Returns `call()` and clears `failure`, or stores its kafka::error there and returns an empty result.
template <class Call>
auto call_or_report(error& failure, const Call& call) -> decltype(call()) {
  failure = {};
  try {
    return call();
  } catch (const error& thrown) {
    failure = thrown;
    return decltype(call())();
  }
}

}  // namespace kafka
