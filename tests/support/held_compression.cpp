// SPDX-License-Identifier: Apache-2.0
#include "support/held_compression.hpp"

#include <dlfcn.h>
#include <bit>
#include <new>

kafka::test::hold_point& kafka::test::in_compression() {
  static hold_point point;
  return point;
}

extern "C" int deflate(void* stream, int flush) {
  static const auto real = std::bit_cast<int (*)(void*, int)>(dlsym(RTLD_NEXT, "deflate"));
  kafka::test::in_compression().pass();
  if (kafka::test::fails_next_compression.exchange(false)) throw std::bad_alloc();
  return real(stream, flush);
}
