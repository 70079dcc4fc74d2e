// SPDX-License-Identifier: Apache-2.0
#include "client/engine/fetched_queue.hpp"

#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// The queue of a member with one partition.
struct queue_of_member {
  [[nodiscard]] fetched result_at(std::int64_t offset, error failure = {}) const {
    fetched out;
    out.partition = where;
    out.version = table.find(where)->version;
    out.from_offset = out.next_offset = offset;
    out.failure = std::move(failure);
    return out;
  }
  void add(fetched result) { queue.add(std::move(result), *table.find(where)); }
  [[nodiscard]] std::optional<fetched_set> pop() { return queue.pop(false, false, false, removals); }

  consumer_config config;
  partition_table table{config};
  fetched_queue queue{table, nullptr};
  partition_table::positions removals;
  const topic_partition where{"t", 0};
};

TEST_CASE_METHOD(queue_of_member, "a queued result from before a seek is dropped and the next one is returned") {
  table.add(where, {7}, 1);
  add(result_at(7));
  REQUIRE(table.seek(where, position::at(3), nullptr));
  add(result_at(3));
  CHECK(pop().value().what().from_offset == 3);
  CHECK(queue.is_empty());
}

TEST_CASE_METHOD(queue_of_member, "a fetch error counts as repeated only with the same code and position version") {
  table.add(where, {7}, 1);
  add(result_at(7, client_errc::corrupt_batch));
  CHECK(queue.is_repeated(result_at(7, client_errc::corrupt_batch)));
  CHECK_FALSE(queue.is_repeated(result_at(7, client_errc::log_truncated)));
  REQUIRE(table.seek(where, position::at(8), nullptr));
  CHECK_FALSE(queue.is_repeated(result_at(8, client_errc::corrupt_batch)));
}

TEST_CASE_METHOD(queue_of_member, "the removal of stored progress commits the latest offset that was not cancelled") {
  table.add(where, {7, -1, "asio-kafka:progress"}, 1);
  const partition_table::positions cancelled{{where, {50}}};
  const auto before = table.on_commit_requested(cancelled);
  const bool has_later = GENERATE(false, true);
  if (has_later) (void)table.on_commit_requested({{where, {9, -1, "of the application"}}});
  table.on_commit_cancelled(cancelled, before);
  add(result_at(7));
  CHECK_FALSE(pop().has_value());
  CHECK(removals.at(where).offset == (has_later ? 9 : 7));
  CHECK(removals.at(where).metadata == (has_later ? "of the application" : ""));
  table.end_removal(where);
  CHECK(pop().has_value());
}

TEST_CASE_METHOD(queue_of_member, "a set that a poll held while others were opened ahead is opened ahead afterwards") {
  buffer_pool pool;
  table.add(where, {0}, 1);
  fetched result = result_at(0);
  const std::string value(1000, 'v');
  protocol::record_batch_writer writer(pool);
  REQUIRE(writer.append(1000, "k", value));
  protocol::sealed_batch sealed;
  REQUIRE_FALSE(writer.seal({.codec = compression::lz4}, sealed));
  protocol::record_batch_reader reader(sealed.bytes());
  REQUIRE(reader.next() == protocol::batch_step::batch);
  result.batches.push_back(reader.batch());
  fetched_set held(std::move(result), table.find(where)->topic, true, never);

  fetched_queue ahead(table,
                      std::make_shared<unpacker>(work_outlet(), std::make_shared<fetch_budget>(1U << 20U), 1U << 20U));
  CHECK(ahead.begin_ahead().empty());
  ahead.put_back(std::move(held));
  CHECK(ahead.begin_ahead().size() == 1);
  CHECK(ahead.has_ready(true));
}

}  // namespace
}  // namespace kafka::client
