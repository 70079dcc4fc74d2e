// SPDX-License-Identifier: Apache-2.0
#include "client/engine/unpacking.hpp"

#include <deque>

#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

constexpr std::size_t value_bytes = 100'000;
/// Buffers come in powers of two.
constexpr std::size_t opened_bytes = 128U << 10U;

struct unpacking_fixture {
  /// Batches of one record each, which pack to a few hundred bytes.
  std::vector<protocol::record_batch> batches(std::size_t count) {
    std::vector<protocol::record_batch> out;
    for (std::size_t index = 0; index < count; ++index) {
      protocol::record_batch_writer writer(pool);
      REQUIRE(writer.append(1000, nullptr, std::string(value_bytes, 'x')));
      protocol::sealed_batch sealed;
      REQUIRE_FALSE(writer.seal({.codec = compression::lz4, .base_offset = static_cast<std::int64_t>(index)}, sealed));
      protocol::record_batch_reader reader(sealed.bytes());
      REQUIRE(reader.next() == protocol::batch_step::batch);
      out.push_back(reader.batch());
    }
    return out;
  }
  std::shared_ptr<unpacker> make(std::size_t limit) {
    budget = std::make_shared<fetch_budget>(limit);
    return std::make_shared<unpacker>(
        work_outlet{[this](std::function<void()> work, const void*) { waiting.push_back(std::move(work)); }}, budget,
        limit);
  }
  std::shared_ptr<unpacking> begin(const std::shared_ptr<unpacker>& with, std::vector<protocol::record_batch> which,
                                   std::size_t first, bool is_next) {
    set_origin from;
    from.topic = std::make_shared<const std::string>("t");
    from.partition = {*from.topic, 0};
    auto out = std::make_shared<unpacking>(with, from, first, std::move(which), is_next);
    with->post(out);
    return out;
  }
  void run_all() {
    for (; !waiting.empty(); waiting.pop_front()) waiting.front()();
  }
  static void require_content(unpacking& work, std::size_t index) {
    record_chunk chunk;
    REQUIRE_FALSE(work.take(index, chunk));
    REQUIRE(chunk.count == 1);
    protocol::record_ref record;
    REQUIRE(chunk.cursor.next(record));
    REQUIRE(record.offset == static_cast<std::int64_t>(index));
    REQUIRE(record.value.size() == value_bytes);
  }

  buffer_pool pool;
  std::shared_ptr<fetch_budget> budget;
  std::deque<std::function<void()>> waiting;
};

TEST_CASE("opened batches of paused partitions leave the workers their room, up to half of the prefetch limit") {
  constexpr std::size_t limit = 64U << 20U;
  unpacker ahead({.post = [](const std::function<void()>&, const void*) {}, .threads = 2},
                 std::make_shared<fetch_budget>(limit), limit);
  CHECK_FALSE(ahead.has_room(limit / 16));
  ahead.set_parked(limit);
  CHECK(ahead.has_room(limit / 16));
  CHECK_FALSE(ahead.has_room(limit / 4));
}

TEST_CASE_METHOD(unpacking_fixture,
                 "decompressed batches are charged in full and stay within their limit, whatever their size") {
  constexpr std::size_t limit = 1U << 20U;
  const auto with = make(limit);
  const std::vector<protocol::record_batch> all = batches(60);
  const std::size_t fetched = 3 * all.front().bytes().size();
  std::vector<std::shared_ptr<unpacking>> works;
  for (std::size_t first = 0; first < all.size(); first += 3) {
    REQUIRE(with->has_room(fetched));  // nobody can know better
    works.push_back(begin(with, {all[first], all[first + 1], all[first + 2]}, first, false));
  }
  run_all();
  REQUIRE(budget->used() >= limit / 2);
  REQUIRE(budget->used() < limit / 2 + opened_bytes);
  REQUIRE_FALSE(with->has_room(fetched));
  for (std::size_t index = 0; index < all.size(); ++index) {
    REQUIRE(works[index / 3]->now() == unpacking::state::done);
    require_content(*works[index / 3], index);
  }
  REQUIRE(budget->used() == 0);
  // By now it is known how far these unfold.
  REQUIRE(with->has_room(fetched));
  REQUIRE_FALSE(with->has_room(3 * fetched));
}

TEST_CASE_METHOD(unpacking_fixture,
                 "a batch that alone is more than the budget is opened for the next poll, which makes room again") {
  const auto with = make(value_bytes / 10);
  const auto work = begin(with, batches(2), 0, true);
  run_all();
  REQUIRE(budget->used() == opened_bytes);
  REQUIRE(budget->exhausted(false));
  require_content(*work, 0);
  REQUIRE_FALSE(budget->exhausted(false));
  require_content(*work, 1);
}

TEST_CASE_METHOD(unpacking_fixture, "decompressed batches that were dropped are not charged any longer") {
  const auto with = make(1U << 20U);
  auto work = begin(with, batches(2), 0, false);
  run_all();
  REQUIRE(budget->used() == 2 * opened_bytes);
  work.reset();
  REQUIRE(budget->used() == 0);
}

TEST_CASE("a compacted batch with unordered offsets keeps all records from the first wanted one") {
  buffer_pool pool;
  protocol::record_batch_writer writer(pool);
  for (int index = 0; index < 4; ++index) REQUIRE(writer.append(1000, nullptr, nullptr));
  protocol::sealed_batch sealed;
  REQUIRE_FALSE(writer.seal({.base_offset = 10, .last_offset_delta = 4}, sealed));
  // Each record has one byte for its length, attributes, timestamp, offset, key, value and headers.
  std::string bytes(sealed.bytes().text());
  const auto offset_of = [&](std::size_t index) -> char& {
    return bytes.at(protocol::batch_overhead + (index * protocol::record_bytes_min) + 3);
  };
  std::swap(offset_of(1), offset_of(2));
  protocol::record_batch_reader reader(shared_bytes::copy_of(bytes), {.checks_crc = false});
  REQUIRE(reader.next() == protocol::batch_step::batch);

  std::vector<record_chunk> chunks(1);
  const set_origin from{{"t", 0}, std::make_shared<const std::string>("t"), 12};
  REQUIRE_FALSE(open_batch(reader.batch(), from, pool, chunks.front()));
  std::vector<std::int64_t> offsets;
  for (const record_view& record : records(std::move(chunks))) offsets.push_back(record.offset());
  CHECK(offsets == std::vector<std::int64_t>{12, 11, 13});
}

}  // namespace
}  // namespace kafka::client
