// SPDX-License-Identifier: Apache-2.0
// Polls with a timeout of 0 while more is fetched than the queue holds.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A consumer that has fetched about twice as much of partition 0 as its queue holds.
struct prefetched_backlog {
  static constexpr int total = 4500;

  prefetched_backlog() { fill_with_kilobytes(brokers, total); }
  void fetch() const {
    REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
    REQUIRE_FALSE(wait_until([&] { return rd_kafka_queue_length(queue.get()) > 3000; }, std::chrono::seconds(2)));
  }
  /// Makes one batch call with a timeout of 0, and returns the number of messages.
  [[nodiscard]] ssize_t take(std::size_t max = 2 * std::size_t{total}) {
    std::vector<rd_kafka_message_t*> batch(max);
    const auto began = std::chrono::steady_clock::now();
    const ssize_t count = rd_kafka_consume_batch_queue(queue.get(), 0, batch.data(), max);
    has_waited = std::chrono::steady_clock::now() - began >= std::chrono::milliseconds(100);
    std::for_each_n(batch.begin(), count, rd_kafka_message_destroy);
    return count;
  }

  cluster brokers;
  owned<rd_kafka_t> client = quiet_consumer(brokers, {{"fetch.wait.max.ms", "500"}});
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_get_consumer(client.get())};
  bool has_waited = false;
};

TEST_CASE("calls with a timeout of 0 get all fetched messages, although the queue holds only some") {
  prefetched_backlog self;
  self.fetch();
  SECTION("a batch") {
    CHECK(self.take() == prefetched_backlog::total);
    CHECK_FALSE(self.has_waited);
  }
  SECTION("single messages") {
    while (self.take(1) == 1) continue;
    CHECK_FALSE(self.has_waited);
  }
  CHECK(position_in(self.client.get()) == prefetched_backlog::total);
}

TEST_CASE("a batch call with a timeout of 0 gets all fetched messages of a partition's own queue") {
  prefetched_backlog self;
  self.queue.reset(rd_kafka_queue_get_partition(self.client.get(), "t", 0));
  rd_kafka_queue_forward(self.queue.get(), nullptr);
  self.fetch();
  CHECK(self.take() == prefetched_backlog::total);
  CHECK_FALSE(self.has_waited);
}

/// Writes messages of 1 kB in gzip batches that are large enough for the workers to decompress.
void fill_compressed(const cluster& brokers, int count, std::int32_t partition) {
  const auto writer = brokers.producer({{"batch.size", "50000"}, {"compression.type", "gzip"}, {"linger.ms", "100"}});
  std::minstd_rand draw(1);
  std::string value(1000, 'x');
  for (int number = 0; number < count; ++number) {
    std::generate_n(value.begin(), 200, [&] { return static_cast<char>(draw()); });
    REQUIRE(cluster::send(writer.get(), value, partition) == 0);
  }
  REQUIRE(rd_kafka_flush(writer.get(), 30'000) == 0);
}

/// Polls with a timeout of 0 until a call gets nothing. Returns the offset after the messages that came in order from
/// `next`, or -1 if one did not.
std::int64_t drain(rd_kafka_queue_t* queue, std::size_t batch_max, std::int64_t next = 0) {
  std::vector<rd_kafka_message_t*> batch(batch_max);
  while (const ssize_t count = rd_kafka_consume_batch_queue(queue, 0, batch.data(), batch.size())) {
    next = batch.front()->offset == next ? next + count : -1;
    std::for_each_n(batch.begin(), count, rd_kafka_message_destroy);
  }
  return next;
}

TEST_CASE("calls with a timeout of 0 get all fetched messages that workers are decompressing") {
  constexpr int total = 12'000;
  const cluster brokers;
  fill_compressed(brokers, total, 0);
  const auto client = quiet_consumer(brokers, {{"compression.threads", GENERATE("1", "4")}});
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE_FALSE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == total; }, std::chrono::seconds(2)));
  CHECK(drain(queue.get(), GENERATE(1U, 20'000U)) == total);
}

TEST_CASE("threads that poll their partitions' queues with a timeout of 0 get all compressed messages in order") {
  constexpr int partitions = 3, total = 8000;
  const cluster brokers(partitions);
  const auto client = quiet_consumer(brokers, {{"compression.threads", "1"}});
  std::vector<owned<rd_kafka_queue_t>> queues;
  for (std::int32_t partition = 0; partition < partitions; ++partition) {
    fill_compressed(brokers, total, partition);
    rd_kafka_queue_forward(queues.emplace_back(rd_kafka_queue_get_partition(client.get(), "t", partition)).get(),
                           nullptr);
  }
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {1, 0}, {2, 0}}).get()) == 0);
  std::vector<std::future<std::int64_t>> readers;
  readers.reserve(queues.size());
  for (const auto& queue : queues) {
    readers.push_back(std::async(std::launch::async, [&queue] {
      std::int64_t next = 0;
      (void)wait_until([&] { return (next = drain(queue.get(), 1, next)) == total; });
      return next;
    }));
  }
  for (auto& reader : readers) CHECK(reader.get() == total);
}

TEST_CASE("the queue of a slow consumer that polls with a timeout of 0 does not grow") {
  prefetched_backlog self;
  self.fetch();
  const std::size_t before = rd_kafka_queue_length(self.queue.get());
  REQUIRE(self.take(10) == 10);
  CHECK_FALSE(
      wait_until([&] { return rd_kafka_queue_length(self.queue.get()) != before - 10; }, std::chrono::seconds(1)));
}

TEST_CASE("a queue that has outlived the consumer of its backlog returns no further messages") {
  prefetched_backlog self;
  const owned<rd_kafka_t> other = quiet_consumer(self.brokers, {});
  const owned<rd_kafka_queue_t> kept(rd_kafka_queue_new(other.get()));
  rd_kafka_queue_forward(self.queue.get(), kept.get());
  self.fetch();
  self.queue.reset();
  self.client.reset();
  std::array<rd_kafka_message_t*, 1> batch{};
  CHECK(rd_kafka_consume_batch_queue(kept.get(), 0, batch.data(), batch.size()) == 0);
}

TEST_CASE("a call with a timeout of 0 does not wait for fetched messages that it cannot get") {
  prefetched_backlog self;
  self.fetch();
  SECTION("they are paused") {
    REQUIRE(rd_kafka_pause_partitions(self.client.get(), list_of({{0, 0}}).get()) == 0);
  }
  SECTION("they go to another queue") {
    const owned<rd_kafka_queue_t> own(rd_kafka_queue_get_partition(self.client.get(), "t", 0));
    rd_kafka_queue_forward(own.get(), nullptr);
  }
  SECTION("the consumer no longer forwards to this queue") {
    const auto source = std::exchange(self.queue, owned<rd_kafka_queue_t>(rd_kafka_queue_new(self.client.get())));
    rd_kafka_queue_forward(source.get(), self.queue.get());
    self.fetch();
    rd_kafka_queue_forward(source.get(), nullptr);
  }
  CHECK(self.take() <= 3000);
  CHECK_FALSE(self.has_waited);
}

TEST_CASE("a batch call with a timeout of 0 takes only the queued messages if a signal announces the others") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  prefetched_backlog self;
  SECTION("a descriptor") {
    rd_kafka_queue_io_event_enable(self.queue.get(), ends[1], "x", 1);
  }
  SECTION("a callback") {
    rd_kafka_queue_cb_event_enable(self.queue.get(), [](rd_kafka_t*, void*) {}, nullptr);
  }
  self.fetch();
  CHECK(self.take() <= 3000);
  rd_kafka_queue_io_event_enable(self.queue.get(), -1, nullptr, 0);
  for (const int end : ends) ::close(end);
}

TEST_CASE("a call with a timeout of 0 gets all fetched messages while a callback blocks the IO thread") {
  prefetched_backlog self;
  self.fetch();
  std::atomic<bool> is_blocked{false};
  const auto block = [](rd_kafka_t*, void* opaque) {
    auto& flag = *static_cast<std::atomic<bool>*>(opaque);
    flag = true;
    (void)wait_until([&] { return !flag; });
  };
  const owned<rd_kafka_queue_t> results(rd_kafka_queue_new(self.client.get()));
  rd_kafka_queue_cb_event_enable(results.get(), block, &is_blocked);
  REQUIRE(rd_kafka_commit_queue(self.client.get(), list_of({{0, 0}}).get(), results.get(), nullptr, nullptr) == 0);
  REQUIRE(wait_until([&] { return is_blocked.load(); }));
  const std::size_t max = GENERATE(1U, 700U, 10'000U);
  ssize_t taken = 0;
  while (const ssize_t count = self.take(max)) taken += count;
  CHECK(taken == prefetched_backlog::total);
  CHECK_FALSE(self.has_waited);
  is_blocked = false;
}

}  // namespace
}  // namespace kafka::rdkafka_tests
