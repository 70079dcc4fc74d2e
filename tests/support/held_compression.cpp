// SPDX-License-Identifier: Apache-2.0
#include "support/held_compression.hpp"

#include <dlfcn.h>
#include <bit>
#include <cstddef>
#include <new>

kafka::test::hold_point& kafka::test::in_compression() {
  static hold_point point;
  return point;
}

namespace {

void begin_compression() {
  kafka::test::in_compression().pass();
  if (kafka::test::fails_next_compression.exchange(false)) throw std::bad_alloc();
}

}  // namespace

extern "C" int deflate(void* stream, int flush) {
  static const auto real = std::bit_cast<decltype(&deflate)>(dlsym(RTLD_NEXT, "deflate"));
  begin_compression();
  return real(stream, flush);
}

extern "C" std::size_t libdeflate_gzip_compress(void* context, const void* in, std::size_t size, void* out,
                                                std::size_t room) {
  static const auto real =
      std::bit_cast<decltype(&libdeflate_gzip_compress)>(dlsym(RTLD_NEXT, "libdeflate_gzip_compress"));
  begin_compression();
  return real(context, in, size, out, room);
}
