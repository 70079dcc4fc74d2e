// SPDX-License-Identifier: Apache-2.0
#include "protocol/compression/compression_codecs.hpp"

#if KAFKA_WITH_ZSTD
#include <zstd.h>

#include <memory>
#include <new>

#include "base/thread_kept.hpp"

namespace kafka::protocol::codec {

namespace {

constexpr int window_log_max = 27;  // 128 MiB, what zstd's own decoders take by default
// ZSTD_error_memory_allocation as a result. A copy of zstd in the including project may lack zstd_errors.h.
constexpr std::size_t zstd_lacks_memory = std::size_t{0} - 64;
constexpr std::size_t decoder_bytes_kept_max = 12U << 20U;

struct free_zstd_compressor {
  void operator()(ZSTD_CCtx* context) const noexcept { ZSTD_freeCCtx(context); }
};
struct free_zstd_decompressor {
  void operator()(ZSTD_DCtx* context) const noexcept { ZSTD_freeDCtx(context); }
};
using decompressor_pointer = std::unique_ptr<ZSTD_DCtx, free_zstd_decompressor>;

// A frame with an unusually large window makes the context large, too. Such a context is freed after use.
class zstd_decompressor_use {
 public:
  zstd_decompressor_use() {
    if (!kept()) {
      kept().reset(ZSTD_createDCtx());
      if (!kept()) throw std::bad_alloc();
      ZSTD_DCtx_setParameter(kept().get(), ZSTD_d_windowLogMax, window_log_max);
    }
  }
  zstd_decompressor_use(const zstd_decompressor_use&) = delete;
  zstd_decompressor_use& operator=(const zstd_decompressor_use&) = delete;
  ~zstd_decompressor_use() {
    if (ZSTD_sizeof_DCtx(kept().get()) > decoder_bytes_kept_max) {
      kept().reset();
    } else {
      ZSTD_DCtx_reset(kept().get(), ZSTD_reset_session_only);
    }
  }
  [[nodiscard]] ZSTD_DCtx* get() const noexcept { return kept().get(); }

 private:
  static decompressor_pointer& kept() { return thread_kept<decompressor_pointer>::get(); }
};

}  // namespace

error zstd_compress(int level, std::span<const std::byte> input, growable_buffer& out) {
  auto& context = thread_kept<std::unique_ptr<ZSTD_CCtx, free_zstd_compressor>>::get();
  if (!context) context.reset(ZSTD_createCCtx());
  if (!context) throw std::bad_alloc();
  ZSTD_CCtx_reset(context.get(), ZSTD_reset_session_only);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, level);
  const auto room = out.room(ZSTD_compressBound(input.size()));
  const std::size_t size = ZSTD_compress2(context.get(), room.data(), room.size(), input.data(), input.size());
  // There is room for the worst case, so the only possible error is a lack of memory.
  if (ZSTD_isError(size) != 0) {
    context.reset();
    throw std::bad_alloc();
  }
  out.commit(size);
  return {};
}

error zstd_decompress(std::span<const std::byte> input, bounded_output& out) {
  const zstd_decompressor_use context;
  ZSTD_inBuffer in{input.data(), input.size(), 0};
  std::size_t hint = 1;
  // More frames may follow the first. Once all input is read, a call that does not fill its room has written
  // everything.
  for (bool room_left = false; in.pos < in.size || !room_left;) {
    const auto room = out.room();
    ZSTD_outBuffer piece{room.data(), room.size(), 0};
    hint = ZSTD_decompressStream(context.get(), &piece, &in);
    if (hint == zstd_lacks_memory) throw std::bad_alloc();
    if (ZSTD_isError(hint) != 0) return corrupt("zstd: the data is corrupt");
    if (!out.commit(piece.pos)) return over_limit();
    room_left = piece.pos < piece.size;
    if (hint == 0 && in.pos == in.size) return {};
  }
  return corrupt("zstd: the data is truncated");
}

}  // namespace kafka::protocol::codec
#endif
