// SPDX-License-Identifier: Apache-2.0
// KAFKA_ASSERT(condition, "rule") checks an invariant of the library itself. No call of an application and no response
// of a broker may be able to violate it. Without the CMake option KAFKA_ASSERTIONS, the condition is compiled but never
// evaluated, so it must have no side effects.
#pragma once

#ifdef KAFKA_ASSERTIONS

#include <cstdio>
#include <cstdlib>

namespace kafka::base {

[[noreturn]] inline void fail_assertion(const char* file, int line, const char* rule, const char* condition) noexcept {
  static_cast<void>(std::fprintf(stderr, "%s:%d: KAFKA_ASSERT failed: %s (%s)\n", file, line, rule, condition));
  std::abort();
}

}  // namespace kafka::base

#define KAFKA_ASSERT(condition, rule) \
  ((condition) ? void() : ::kafka::base::fail_assertion(__FILE__, __LINE__, rule, #condition))

#else

#define KAFKA_ASSERT(condition, rule) static_cast<void>(false && (condition))

#endif
