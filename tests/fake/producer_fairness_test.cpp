// SPDX-License-Identifier: Apache-2.0
// Which sends get buffer space, and which partitions get records without a key, if a broker is slow.
#include <atomic>
#include <chrono>
#include <future>
#include <string>
#include <thread>

#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a large record gets buffer space although another thread keeps the buffer full of small ones",
          "[real_time]") {
  const bool blocks = GENERATE(true, false);
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.control(api_key::produce, [](fake_request& request) { return request.delay(2ms); });
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(),
                   .batch_bytes_max = 4096,
                   .buffer_memory = 256U << 10U,
                   .max_block = 30s});
  std::atomic<bool> is_over{false};
  std::promise<void> filled;
  std::future<void> others = std::async(std::launch::async, [&] {
    const std::string value(1000, 's');
    for (int count = 0; !is_over; ++count) {
      sender.send({.topic = "t", .value = value}, detached);
      if (count == 500) filled.set_value();
    }
  });
  filled.get_future().wait();
  const std::string large(200'000, 'l');
  std::promise<error> outcome;
  const auto report = [&](const delivery_result& result) { outcome.set_value(result.error()); };
  error failure;
  if (blocks) {
    sender.send({.topic = "t", .value = large}, report, failure);
  } else {
    sender.enqueue({.topic = "t", .value = large}, report);
  }
  if (!failure) failure = outcome.get_future().get();
  is_over = true;
  others.get();
  CHECK_FALSE(failure);
}

TEST_CASE("a record that has waited for buffer space in vain keeps none from later records") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .buffer_memory = 256U << 10U, .max_block = 200ms});
  REQUIRE(test::wait_until(
      [&] { return sender.try_send({.topic = "t", .value = "first"}, [](const delivery_result&) {}); }));
  REQUIRE_FALSE(sender.flush());
  std::promise<error> outcome;
  const std::shared_future<error> expired = outcome.get_future().share();
  cluster.control(
      api_key::produce,
      [expired](fake_request& request) {
        expired.wait();
        return request.pass();
      },
      1);
  std::promise<void> delivered;
  // Does not fit into the buffer together with the large record.
  const std::string other(70'000, 'o');
  sender.send({.topic = "t", .value = other}, [&](const delivery_result&) { delivered.set_value(); });
  sender.enqueue({.topic = "t", .value = std::string(200'000, 'l')},
                 [&](const delivery_result& result) { outcome.set_value(result.error()); });
  delivered.get_future().wait();
  CHECK(expired.get() == client_errc::buffer_full);
  CHECK(sender.try_send({.topic = "t", .value = other}, [](const delivery_result&) {}));
}

TEST_CASE("a broker that stops responding gets few records without a key, long before a batch for it is full") {
  fake_cluster cluster({.nodes = 2});
  cluster.create_topic("t", 2);
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(),
                   .connection = {.request_timeout = 60s},
                   .batch_bytes_max = 16U << 20U,
                   .buffer_memory = 256U << 20U});
  for (const std::int32_t partition : {0, 1}) sender.send({.topic = "t", .value = "first", .partition = partition});
  const std::int32_t slow = cluster.leader("t", 0);
  REQUIRE(cluster.leader("t", 1) != slow);
  cluster.control(api_key::produce, [slow](fake_request& request) {
    return request.node() == slow ? request.swallow() : request.delay(5ms);
  });
  sender.send({.topic = "t", .value = "held", .partition = 0}, detached);
  // Each of these records is a whole turn. Without the broker's slowness, the partitions would alternate.
  const std::string value(64U << 10U, 'v');
  int in_a_row = 0;
  for (int count = 0; in_a_row < 10 && count < 500; ++count) {
    const std::int64_t before = cluster.end_offset("t", 1);
    sender.send({.topic = "t", .value = value}, detached);
    sender.send({.topic = "t", .value = "marker", .partition = 1});
    in_a_row = cluster.end_offset("t", 1) == before + 2 ? in_a_row + 1 : 0;
  }
  CHECK(in_a_row == 10);
  (void)sender.close(0ms);
}

TEST_CASE("consistent_random spreads small records without a key that are sent one by one") {
  fake_cluster cluster;
  cluster.create_topic("t", 4);
  cluster.control(api_key::produce, [](fake_request& request) { return request.delay(11ms); });
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .partitioner = partitioning::consistent_random});
  for (int count = 0; count < 8; ++count) sender.send({.topic = "t", .value = "job"});
  for (std::int32_t partition = 0; partition < 4; ++partition) CHECK(cluster.end_offset("t", partition) == 2);
}

}  // namespace
}  // namespace kafka
