// SPDX-License-Identifier: Apache-2.0
#include "protocol/compression/compression_codecs.hpp"

#if KAFKA_WITH_LIBDEFLATE
#include <libdeflate.h>

#include <memory>
#include <new>

#include "base/thread_kept.hpp"

static_assert(LIBDEFLATE_VERSION_MAJOR > 1 || LIBDEFLATE_VERSION_MINOR >= 7, "level 0 needs libdeflate 1.7 or newer");

namespace kafka::protocol::codec {

namespace {

struct free_libdeflate_compressor {
  void operator()(libdeflate_compressor* context) const noexcept { libdeflate_free_compressor(context); }
};

// A compressor's level is fixed when it is allocated.
struct leveled_compressor {
  std::unique_ptr<libdeflate_compressor, free_libdeflate_compressor> context;
  int level = 0;
};

}  // namespace

error gzip_compress_with_libdeflate(int level, std::span<const std::byte> input, growable_buffer& out) {
  // Its level 1 finds no matches of three bytes, so arrays of integers would be up to twice as large as with zlib.
  if (level == 1) level = 2;
  leveled_compressor& kept = thread_kept<leveled_compressor>::get();
  if (!kept.context || kept.level != level) {
    kept.context.reset(libdeflate_alloc_compressor(level));
    if (!kept.context) throw std::bad_alloc();
    kept.level = level;
  }
  // libdeflate cannot continue in a larger buffer, so it gets room for the worst case.
  const auto room = out.room(libdeflate_gzip_compress_bound(kept.context.get(), input.size()));
  const std::size_t size =
      libdeflate_gzip_compress(kept.context.get(), input.data(), input.size(), room.data(), room.size());
  if (size == 0) return {client_errc::limit_exceeded, "gzip: libdeflate's output exceeds its own bound"};
  out.commit(size);
  return {};
}

}  // namespace kafka::protocol::codec
#endif
