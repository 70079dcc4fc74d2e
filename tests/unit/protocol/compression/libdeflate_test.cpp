// SPDX-License-Identifier: Apache-2.0
// libdeflate beside zlib, whose functions are those of a build without libdeflate.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.hpp"
#include "protocol/compression/compression.hpp"
#include "protocol/compression/compression_codecs.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::protocol;

namespace {

constexpr std::string_view front = "front";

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

/// The output, or the error's message.
std::string read_with(decltype(&codec::gzip_decompress) function, const std::string& input, std::size_t bytes_max,
                      std::size_t* memory = nullptr) {
  buffer_pool pool;
  growable_buffer out(pool);
  out.append(std::as_bytes(std::span(front)));
  codec::bounded_output bounded(out, bytes_max, input.size());
  const error failure = function(std::as_bytes(std::span(input)), bounded);
  if (memory) *memory = pool.held_bytes();
  REQUIRE(text_of(out.span().first(front.size())) == front);
  return failure ? failure.message() : text_of(out.span().subspan(front.size()));
}

}  // namespace

TEST_CASE("libdeflate gives zlib's result for several members, further bytes, damage and limits") {
  const std::string text = json_orders(3000);
  const std::string member = compressed_with(codec::gzip_compress, 6, text);
  const std::string empty = compressed_with(codec::gzip_compress, 6, "");
  std::vector<std::string> inputs{member,         member + member,   member + empty,
                                  empty + member, member + "junk\n", member + member.substr(member.size() - 4)};
  for (std::size_t at = 0; at < member.size(); ++at) {
    inputs.push_back(member.substr(0, at));
    inputs.push_back(member);
    inputs.back()[at] = static_cast<char>(~member[at]);
  }
  for (const std::size_t limit : {text.size() - 1, text.size(), 2 * text.size()}) {
    for (const std::string& input : inputs) {
      REQUIRE(read_with(codec::gzip_decompress_with_libdeflate, input, limit) ==
              read_with(codec::gzip_decompress, input, limit));
    }
  }
  CHECK(read_with(codec::gzip_decompress_with_libdeflate, member + member, SIZE_MAX) == text + text);
}

TEST_CASE("a gzip member that announces a gigabyte gets no memory for it") {
  std::string member = compressed_with(codec::gzip_compress, 6, json_orders(3000));
  member.back() = '\x40';
  std::size_t memory = 0;
  CHECK_THAT(read_with(codec::gzip_decompress_with_libdeflate, member, SIZE_MAX, &memory), Catch::Contains("corrupt"));
  CHECK(memory < 100'000);
}

TEST_CASE("zlib and libdeflate read what the other writes, at each level and size") {
  const compression_levels levels = compression_level_range(compression::gzip);
  for (const std::size_t size : {0U, 1U, 13U, 1000U, 32768U, 65535U, 65536U, 65537U, 400000U}) {
    for (const std::string& input : {json_orders(size), random_bytes(size), std::string(size, '\0')}) {
      for (int level = levels.min; level <= levels.max; ++level) {
        INFO("level " << level << ", size " << size);
        buffer_pool pool;
        growable_buffer batch(pool);
        batch.append(std::as_bytes(std::span(front)));
        REQUIRE_FALSE(codec::gzip_compress_with_libdeflate(level, std::as_bytes(std::span(input)), batch));
        REQUIRE(text_of(batch.span().first(front.size())) == front);
        REQUIRE(read_with(codec::gzip_decompress, text_of(batch.span().subspan(front.size())), size) == input);
        const std::string of_zlib = compressed_with(codec::gzip_compress, level, input);
        REQUIRE(read_with(codec::gzip_decompress_with_libdeflate, of_zlib, size) == input);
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

TEST_CASE("at the default levels, libdeflate's output for JSON is at most two percent larger than zlib's") {
  const int level = compression_level_range(compression::gzip).standard;
  CHECK(level == 5);
  for (const std::size_t size : {16000U, 1000000U}) {
    const std::string input = json_orders(size);
    CHECK(compressed_with(codec::gzip_compress_with_libdeflate, level, input).size() * 100 <=
          compressed_with(codec::gzip_compress, 6, input).size() * 102);
  }
}
