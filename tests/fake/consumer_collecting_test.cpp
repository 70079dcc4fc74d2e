// SPDX-License-Identifier: Apache-2.0
// consumer_config::poll_records_min: "N records, or what has arrived after T".
#include <poll.h>

#include <algorithm>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/transactional_processor.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct collecting_fixture {
  collecting_fixture() { cluster.create_topic("t", 2); }

  void append(std::int32_t partition, std::size_t count, std::size_t bytes = 1) {
    cluster.append("t", partition, {count, {.value = std::string(bytes, 'v')}});
  }
  consumer assigned() const {
    consumer out(config);
    out.assign({{"t", 0, position::oldest()}, {"t", 1, position::oldest()}});
    return out;
  }
  static void await_waiting(const consumer& reader, std::uint64_t count) {
    REQUIRE(test::wait_until([&] { return reader.metrics().records_waiting == count; }));
  }

  fake_cluster cluster;
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(),
                         .poll_records_max = 10,
                         .poll_records_min = 10,
                         .poll_wait_max = 1h};
};

TEST_CASE_METHOD(collecting_fixture, "a poll returns nothing until all partitions together have poll_records_min") {
  consumer reader = assigned();
  for (std::uint64_t count = 1; count < 10; ++count) {
    append(static_cast<std::int32_t>(count % 2), 1);
    await_waiting(reader, count);
    REQUIRE(reader.poll(1ms).empty());
  }
  append(0, 16);
  CHECK(reader.poll(1min).size() == 10);
  CHECK(reader.poll(1min).size() == 10);
  CHECK(reader.poll(1ms).empty());
  append(1, 5);
  CHECK(reader.poll(1min).size() == 10);
}

TEST_CASE_METHOD(collecting_fixture, "fewer records than poll_records_min are returned after poll_wait_max") {
  config.poll_wait_max = 700ms;
  config.fetch_wait_max = 25s;  // so that no response wakes the consumer
  const std::size_t full = GENERATE(0U, 10U);
  append(0, full + 3);
  const auto began = std::chrono::steady_clock::now();
  consumer reader = assigned();
  if (full > 0) REQUIRE(reader.poll(1min).size() == full);
  if (GENERATE(false, true)) {
    ::pollfd one{reader.descriptor(), POLLIN, 0};
    REQUIRE(::poll(&one, 1, 60'000) == 1);
    CHECK(reader.poll(0ms).size() == 3);
  } else {
    CHECK(reader.poll(1min).size() == 3);
  }
  const auto took = std::chrono::steady_clock::now() - began;
  CHECK((took >= 700ms && took < 20s));
}

TEST_CASE_METHOD(collecting_fixture, "records of a paused partition do not count towards poll_records_min") {
  append(0, 8);
  consumer reader = assigned();
  await_waiting(reader, 8);
  reader.pause({{"t", 0}});
  append(1, 4);
  await_waiting(reader, 12);
  REQUIRE(reader.poll(1ms).empty());
  reader.resume({{"t", 0}});
  CHECK(reader.poll(1min).size() == 10);
}

TEST_CASE_METHOD(collecting_fixture, "a full prefetch buffer ends the wait for poll_records_min") {
  config.prefetch_bytes_max = 100'000;
  append(0, 3, 40'000);
  CHECK(assigned().poll(1min).size() == 3);
}

TEST_CASE_METHOD(collecting_fixture, "an error does not wait for poll_records_min") {
  config.offset_reset = offset_reset::none;
  append(0, 3);
  consumer reader = assigned();
  await_waiting(reader, 3);
  reader.seek({"t", 1}, position::at(99));
  error failure;
  CHECK(reader.poll(1min, failure).size() == 3);
  CHECK(reader.poll(1min, failure).empty());
  CHECK(failure == client_errc::no_such_offset);
}

TEST_CASE_METHOD(collecting_fixture, "run_batches gets full batches, and does not commit records that still wait") {
  config.group_id = "loaders";
  append(0, 14);
  append(1, 11);
  consumer reader = assigned();
  std::vector<std::size_t> sizes;
  reader.run_batches([&](const records& batch) {
    sizes.push_back(batch.size());
    if (sizes.size() == 2) reader.stop();
  });
  CHECK(sizes == std::vector<std::size_t>{10, 10});
  std::int64_t committed = 0;
  for (const group_offset& one : reader.committed({{"t", 0}, {"t", 1}})) committed += one.offset;
  CHECK(committed == 20);
}

TEST_CASE_METHOD(collecting_fixture, "a transactional processor collects at most the records of one transaction") {
  config.group_id = "movers";
  config.offset_reset = offset_reset::earliest;
  append(0, 4);
  transactional_processor processor(
      {.consumer = config,
       .producer = {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "mover"},
       .topics = {"t"},
       .batch_records_max = 4});
  processor.run([&](const record_view& record, transactional_output&) {
    if (record.offset() == 3) processor.stop();
  });
  CHECK(processor.counts().committed == 1);
}

TEST_CASE_METHOD(collecting_fixture, "a consumer rejects a poll_records_min above poll_records_max") {
  config.poll_records_min = 11;
  error failure;
  CHECK_FALSE(consumer::create(config, failure));
  CHECK(failure.cause() == "min.poll.records: 11 must not exceed max.poll.records, which is 10");
}

}  // namespace
}  // namespace kafka
