// SPDX-License-Identifier: Apache-2.0
// Guards for the calls of a blocking client that a child process has inherited through fork(). These calls must not
// reach the engine: its thread does not exist in the child, and its locks may be held for ever.
#pragma once

#include <kafka/error.hpp>

#include "base/process.hpp"

namespace kafka::client {

[[nodiscard]] inline error inherited_client() {
  return {client_errc::invalid_state, "the client belongs to the parent process; create another one after fork()"};
}

/// For calls that report errors as values. If this process has inherited the client through fork(), sets `failure` and
/// returns true.
[[nodiscard]] inline bool is_inherited(const process_origin& origin, error& failure) {
  if (origin.is_inherited()) failure = inherited_client();
  return origin.is_inherited();
}

/// For calls that report errors by throwing. Throws if this process has inherited the client through fork().
inline void throw_if_inherited(const process_origin& origin) {
  if (origin.is_inherited()) throw inherited_client();
}

/// For calls that cannot fail: returns `call()`, or an empty result if this process has inherited the client through
/// fork().
template <class Call>
auto unless_inherited(const process_origin& origin, const Call& call) -> decltype(call()) {
  if (origin.is_inherited()) return decltype(call())();
  return call();
}

}  // namespace kafka::client
