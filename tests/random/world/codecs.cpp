// SPDX-License-Identifier: Apache-2.0
// Compressing and decompressing take time. The definitions are weak, so that codecs that are linked statically win.
#include <cstddef>

#include "random/world/scheduler.hpp"

using kafka::test::world::maybe_stall_in_codec;
using std::size_t;

extern "C" {

[[gnu::weak]] int deflate(void* stream, int flush) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(deflate)(stream, flush);
}

[[gnu::weak]] int inflate(void* stream, int flush) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(inflate)(stream, flush);
}

[[gnu::weak]] size_t LZ4F_compressEnd(void* context, void* out, size_t room, const void* options) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(LZ4F_compressEnd)(context, out, room, options);
}

[[gnu::weak]] size_t LZ4F_decompress(void* context, void* out, size_t* room, const void* in, size_t* size,
                                     const void* options) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(LZ4F_decompress)(context, out, room, in, size, options);
}

[[gnu::weak]] size_t ZSTD_compress2(void* context, void* out, size_t room, const void* in, size_t size) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(ZSTD_compress2)(context, out, room, in, size);
}

[[gnu::weak]] size_t ZSTD_decompressStream(void* context, void* out, void* in) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(ZSTD_decompressStream)(context, out, in);
}

/// snappy::RawCompress
[[gnu::weak]] void _ZN6snappy11RawCompressEPKcmPcPm(const char* in, size_t size, char* out, size_t* written) {
  maybe_stall_in_codec();
  KAFKA_REPLACED(_ZN6snappy11RawCompressEPKcmPcPm)(in, size, out, written);
}

/// snappy::RawUncompress
[[gnu::weak]] bool _ZN6snappy13RawUncompressEPKcmPc(const char* in, size_t size, char* out) {
  maybe_stall_in_codec();
  return KAFKA_REPLACED(_ZN6snappy13RawUncompressEPKcmPc)(in, size, out);
}

}  // extern "C"
