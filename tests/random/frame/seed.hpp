// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "random/families.hpp"
#include "random/world/world.hpp"

namespace kafka::test {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool is_sanitized = true;
#else
constexpr bool is_sanitized = false;
#endif

/// Runs one program in virtual time, checks that nothing remains of it, and ends the process. Calls and broken promises
/// go to standard output.
[[noreturn]] void run_seed(const family& of, std::uint64_t seed, world::threading how);

}  // namespace kafka::test
