// SPDX-License-Identifier: Apache-2.0
// libdeflate compresses, and zlib reads the result, whether or not the library is built with KAFKA_WITH_LIBDEFLATE.
#include <string>

#include "base/backoff.hpp"
#include "protocol/compression/compression.hpp"
#include "protocol/compression/compression_codecs.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::protocol;

namespace {

std::string random_bytes(std::size_t size) {
  random_source random(1);
  std::string text(size, '\0');
  for (char& letter : text) letter = static_cast<char>(random.below(256));
  return text;
}

std::string json_orders(std::size_t size) {
  random_source random(2);
  std::string text;
  while (text.size() < size) text += R"({"customer":)" + std::to_string(random.below(100000)) + R"(,"item":"apple"})";
  text.resize(size);
  return text;
}

std::string text_of(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string compressed_with(decltype(&codec::gzip_compress) function, int level, const std::string& input) {
  buffer_pool pool;
  growable_buffer out(pool);
  REQUIRE_FALSE(function(level, std::as_bytes(std::span(input)), out));
  return text_of(out.span());
}

}  // namespace

TEST_CASE("zlib reads what libdeflate appends to a buffer, at each level and size") {
  const compression_levels levels = compression_level_range(compression::gzip);
  const std::string front = "front";
  for (const std::size_t size : {0U, 1U, 13U, 1000U, 32768U, 65535U, 65536U, 65537U, 400000U}) {
    for (const std::string& input : {json_orders(size), random_bytes(size), std::string(size, '\0')}) {
      for (int level = levels.min; level <= levels.max; ++level) {
        INFO("level " << level << ", size " << size);
        buffer_pool pool;
        growable_buffer batch(pool);
        batch.append(std::as_bytes(std::span(front)));
        REQUIRE_FALSE(codec::gzip_compress_with_libdeflate(level, std::as_bytes(std::span(input)), batch));
        REQUIRE(text_of(batch.span().first(front.size())) == front);
        growable_buffer read(pool);
        REQUIRE_FALSE(decompress(compression::gzip, batch.span().subspan(front.size()), size, read));
        REQUIRE(text_of(read.span()) == input);
      }
    }
  }
}

TEST_CASE("libdeflate obeys each call's level, when a thread alternates between levels") {
  const std::string input = json_orders(300000);
  const auto size_at = [&](int level) {
    return compressed_with(codec::gzip_compress_with_libdeflate, level, input).size();
  };
  CHECK(size_at(9) < size_at(1));
  CHECK(size_at(0) > input.size());
  CHECK(size_at(1) < input.size() / 3);
}

TEST_CASE("at each level, libdeflate's output for integers is at most five percent larger than zlib's") {
  std::string input;
  for (unsigned number = 0; number < 50000; ++number) {
    for (const unsigned shift : {0U, 8U, 16U, 24U}) input += static_cast<char>(number >> shift);
  }
  for (int level = 1; level <= compression_level_range(compression::gzip).max; ++level) {
    CAPTURE(level);
    CHECK(compressed_with(codec::gzip_compress_with_libdeflate, level, input).size() * 100 <=
          compressed_with(codec::gzip_compress, level, input).size() * 105);
  }
}

TEST_CASE("at the default level, libdeflate's output for JSON is at most two percent larger than zlib's") {
  const int level = compression_level_range(compression::gzip).standard;
  for (const std::size_t size : {16000U, 1000000U}) {
    const std::string input = json_orders(size);
    CHECK(compressed_with(codec::gzip_compress_with_libdeflate, level, input).size() * 100 <=
          compressed_with(codec::gzip_compress, level, input).size() * 102);
  }
}
