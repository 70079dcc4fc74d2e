// SPDX-License-Identifier: Apache-2.0
#include "protocol/compression/compression_codecs.hpp"

#if KAFKA_WITH_LIBDEFLATE
#include <libdeflate.h>

#include <cstddef>
#include <memory>
#include <new>

#include <boost/endian/conversion.hpp>

#include "base/thread_kept.hpp"

static_assert(LIBDEFLATE_VERSION_MAJOR > 1 || LIBDEFLATE_VERSION_MINOR >= 7, "level 0 needs libdeflate 1.7 or newer");

namespace kafka::protocol::codec {

namespace {

struct free_libdeflate_context {
  void operator()(libdeflate_compressor* context) const noexcept { libdeflate_free_compressor(context); }
  void operator()(libdeflate_decompressor* context) const noexcept { libdeflate_free_decompressor(context); }
};

// A compressor's level is fixed when it is allocated.
struct leveled_compressor {
  std::unique_ptr<libdeflate_compressor, free_libdeflate_context> context;
  int level = 0;
};

using owned_decompressor = std::unique_ptr<libdeflate_decompressor, free_libdeflate_context>;

/// libdeflate needs room for the whole output in advance. A member ends with that size, but this may be a lie, or
/// belong to the last of several members. Returns 0 unless it is plausible and within `bytes_max`.
std::size_t announced_size(std::span<const std::byte> member, std::size_t bytes_max) noexcept {
  constexpr std::size_t size_bytes = 4;
  constexpr std::size_t plausible_ratio = 50;
  if (member.size() < size_bytes) return 0;
  const auto* const field = reinterpret_cast<const unsigned char*>(member.data() + member.size() - size_bytes);
  const std::size_t size = boost::endian::load_little_u32(field);
  return size <= bytes_max && size / plausible_ratio <= member.size() ? size : 0;
}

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

error gzip_decompress_with_libdeflate(std::span<const std::byte> input, bounded_output& out) {
  if (const std::size_t size = announced_size(input, out.left()); size > 0) {
    owned_decompressor& context = thread_kept<owned_decompressor>::get();
    if (!context) context.reset(libdeflate_alloc_decompressor());
    if (!context) throw std::bad_alloc();
    std::size_t read = 0;
    const bool is_whole =
        libdeflate_gzip_decompress_ex(context.get(), input.data(), input.size(), out.room(size).data(), size, &read,
                                      nullptr) == LIBDEFLATE_SUCCESS;
    if (is_whole && read == input.size()) return out.commit(size) ? error() : over_limit();
  }
  return gzip_decompress(input, out);
}

}  // namespace kafka::protocol::codec
#endif
