// SPDX-License-Identifier: Apache-2.0
#include <kafka/record.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "protocol/compression/compression.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "protocol/records/record_chunk.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::protocol;

namespace {

/// Up to 200 records, of which some have headers, null, or more bytes than a short length tells.
client::record_chunk random_chunk(random_source& random, buffer_pool& pool, std::int64_t base_offset) {
  constexpr std::array<std::size_t, 6> sizes = {0, 1, 63, 64, 9000, std::size_t{1} << 20U};
  const std::string text(sizes.back(), 'x');
  const std::vector<header> headers{{"a", "1"}, {"b", nullptr}};
  const auto any_bytes = [&](std::size_t choices) {
    const std::size_t size = sizes.at(random.size_below(choices));
    return random.below(5) == 0 ? bytes_view() : bytes_view(std::string_view(text).substr(0, size));
  };
  record_batch_writer writer(pool, {.bytes_max = std::size_t{64} << 20U});
  const std::size_t count = random.size_below(200);
  for (std::size_t index = 0; index <= count; ++index) {
    const auto timestamp =
        static_cast<timestamp_ms>(random.below(random.below(2) == 0 ? 100 : std::uint64_t{1} << 40U));
    const bool has_headers = random.below(8) == 0;
    REQUIRE(writer.append(timestamp, any_bytes(4), any_bytes(random.below(50) == 0 ? 6 : 5),
                          has_headers ? std::span<const header>(headers) : std::span<const header>()));
  }
  sealed_batch sealed;
  REQUIRE_FALSE(writer.seal({.base_offset = base_offset}, sealed));
  record_batch_reader reader(sealed.bytes());
  REQUIRE(reader.next() == batch_step::batch);
  client::record_chunk out;
  REQUIRE_FALSE(reader.batch().open(pool, out.data));
  REQUIRE_FALSE(out.data.check());
  out.topic = std::make_shared<const std::string>("t" + std::to_string(base_offset));
  out.cursor = out.data.cursor();
  out.count = count + 1;
  return out;
}

}  // namespace

TEST_CASE("iterating returns all records of all chunks, on both the fast and the general path") {
  buffer_pool pool;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    random_source random(seed);
    std::vector<client::record_chunk> chunks;
    for (std::int64_t index = 0; index != 3; ++index) chunks.push_back(random_chunk(random, pool, index * 1'000'000));
    const records all(chunks);
    auto at = all.begin();
    for (const client::record_chunk& chunk : chunks) {
      record_cursor cursor = chunk.cursor;
      for (record_ref wanted; cursor.next(wanted); ++at) {
        REQUIRE(at != all.end());
        const bool is_same = at->topic() == *chunk.topic && at->offset() == wanted.offset &&
                             at->timestamp() == wanted.timestamp && at->key() == wanted.key &&
                             at->value() == wanted.value && at->headers().size() == wanted.headers.size();
        REQUIRE(is_same);
        const record_view& stored = *std::as_const(at);
        const bool is_stored = stored.topic() == *chunk.topic && stored.offset() == wanted.offset &&
                               stored.value().data() == wanted.value.data();
        REQUIRE(is_stored);
      }
    }
    REQUIRE(at == all.end());
  }
}

TEST_CASE("a chunk that skips records continues where reading them would have ended") {
  buffer_pool pool;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    random_source random(seed);
    client::record_chunk chunk = random_chunk(random, pool, 500);
    record_cursor reading = chunk.cursor;
    while (chunk.count > 0) {
      const std::size_t count = random.size_below(std::min<std::size_t>(chunk.count, 20) + 1);
      record_ref wanted;
      for (std::size_t left = count; left > 0; --left) REQUIRE(reading.next(wanted));
      chunk.skip(count);
      REQUIRE(std::cmp_equal(chunk.count, reading.remaining()));
      REQUIRE(chunk.cursor.remaining() == reading.remaining());
      record_cursor after_skipping = chunk.cursor;
      record_cursor after_reading = reading;
      record_ref found;
      REQUIRE(after_skipping.next(found) == after_reading.next(wanted));
      REQUIRE_FALSE(after_skipping.failed());
      if (chunk.count > 0) REQUIRE(found.offset == wanted.offset);
    }
  }
}

TEST_CASE("a cursor that skips more records than it has stops at the end without a failure") {
  buffer_pool pool;
  random_source random(1);
  const client::record_chunk chunk = random_chunk(random, pool, 0);
  record_cursor cursor = chunk.cursor;
  cursor.skip_checked(chunk.count + 1);
  record_ref record;
  CHECK_FALSE(cursor.next(record));
  CHECK_FALSE(cursor.failed());
}

TEST_CASE("each record of a partly returned batch describes the whole batch") {
  buffer_pool pool;
  const std::string value(500, 'v');
  const std::vector<header> headers{{"a", "1"}};
  std::size_t plain_bytes = 0;
  for (const compression codec : {compression::none, compression::lz4}) {
    if (!compression_supported(codec)) continue;
    record_batch_writer writer(pool, {.bytes_max = 10'000});
    for (std::size_t index = 0; index != 4; ++index)
      REQUIRE(writer.append(1, {}, value, std::span(headers).first(index % 2)));
    sealed_batch sealed;
    REQUIRE_FALSE(writer.seal({.codec = codec, .base_offset = 10, .producer = {7, 0, 0}}, sealed));
    if (codec == compression::none) plain_bytes = sealed.bytes().size();
    record_batch_reader reader(sealed.bytes());
    REQUIRE(reader.next() == batch_step::batch);
    client::record_chunk chunk;
    REQUIRE_FALSE(reader.batch().open(pool, chunk.data));
    chunk.topic = std::make_shared<const std::string>("t");
    chunk.cursor = chunk.data.cursor();
    chunk.count = 3;
    chunk.skip(1);
    const batch_description wanted{.last_offset = 13,
                                   .producer_id = 7,
                                   .record_count = 4,
                                   .bytes = static_cast<std::uint32_t>(sealed.bytes().size()),
                                   .uncompressed_bytes = static_cast<std::uint32_t>(plain_bytes),
                                   .codec = codec};
    const records some(std::vector{chunk});
    CHECK(std::ranges::count(some, wanted, &record_view::batch) == 2);
  }
  CHECK(record_view().batch() == batch_description{});
}
