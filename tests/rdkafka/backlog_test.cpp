// SPDX-License-Identifier: Apache-2.0
// Polls with a timeout of 0 while more is fetched than the queue holds.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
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

void pass(std::chrono::milliseconds time) {
  (void)wait_until([] { return false; }, time);
}

/// Keeps a consumer's IO thread in a callback while it exists.
class blocked_io_thread {
 public:
  explicit blocked_io_thread(rd_kafka_t* client) : results_(rd_kafka_queue_new(client)) {
    const auto block = [](rd_kafka_t*, void* opaque) {
      auto& flag = *static_cast<std::atomic<bool>*>(opaque);
      flag = true;
      (void)wait_until([&] { return !flag; });
    };
    rd_kafka_queue_cb_event_enable(results_.get(), block, &is_blocked_);
    REQUIRE(rd_kafka_commit_queue(client, list_of({{0, 0}}).get(), results_.get(), nullptr, nullptr) == 0);
    REQUIRE(wait_until([&] { return is_blocked_.load(); }));
  }
  blocked_io_thread(const blocked_io_thread&) = delete;
  blocked_io_thread& operator=(const blocked_io_thread&) = delete;
  ~blocked_io_thread() { is_blocked_ = false; }

 private:
  std::atomic<bool> is_blocked_{false};
  owned<rd_kafka_queue_t> results_;
};

/// A consumer that has fetched over twice its limit of about 6,000 messages, because they are compressed.
struct compressed_backlog {
  static constexpr std::int64_t total = 24'000, limit = 6000;

  explicit compressed_backlog(bool has_own_queue) {
    fill_compressed(brokers, total, 0);
    if (has_own_queue) {
      queue.reset(rd_kafka_queue_get_partition(client.get(), "t", 0));
      rd_kafka_queue_forward(queue.get(), nullptr);
    }
    REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
    pass(std::chrono::seconds(2));
  }
  /// One batch call with a timeout of 0.
  [[nodiscard]] std::int64_t take(std::size_t max) const {
    std::vector<rd_kafka_message_t*> batch(max);
    const ssize_t count = rd_kafka_consume_batch_queue(queue.get(), 0, batch.data(), max);
    std::for_each_n(batch.begin(), count, rd_kafka_message_destroy);
    return count;
  }

  cluster brokers;
  owned<rd_kafka_t> client = quiet_consumer(brokers, {{"queued.max.messages.kbytes", "6000"}});
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_get_consumer(client.get())};
};

TEST_CASE("each tick of a timer gets about queued.max.messages.kbytes of a compressed backlog, however it polls") {
  const compressed_backlog self(GENERATE(false, true));
  rd_kafka_queue_t* const queue = self.queue.get();
  // A loop also gets what the IO thread adds meanwhile, which depends on the order of the threads.
  std::optional<blocked_io_thread> blocked(std::in_place, self.client.get());
  std::function<void()> tick;
  SECTION("one batch") {
    blocked.reset();
    tick = [&] { (void)self.take(compressed_backlog::total); };
  }
  SECTION("batches until one is empty") {
    tick = [&] { (void)drain(queue, compressed_backlog::total); };
  }
  SECTION("single messages") {
    tick = [&] {
      while (owned<rd_kafka_message_t>(rd_kafka_consume_queue(queue, 0))) continue;
    };
  }
  SECTION("events") {
    tick = [&] {
      while (owned<rd_kafka_event_t>(rd_kafka_queue_poll(queue, 0))) continue;
    };
  }
  SECTION("a callback") {
    tick = [&] {
      while (rd_kafka_consume_callback_queue(queue, 0, [](rd_kafka_message_t*, void*) {}, nullptr) > 0) continue;
    };
  }
  for (std::int64_t ticks = 0, position = 0; ticks < 2; ++ticks) {
    tick();
    const std::int64_t before = std::exchange(position, position_in(self.client.get()));
    CHECK(position - before > compressed_backlog::limit * 9 / 10);
    CHECK(position - before < compressed_backlog::limit * 5 / 4);
    pass(std::chrono::milliseconds(1));
  }
}

TEST_CASE("a timer that takes less than queued.max.messages.kbytes in each tick always gets a full batch") {
  const compressed_backlog self(false);
  const std::chrono::milliseconds pause(GENERATE(20, 200));
  for (int tick = 0; tick < 5; ++tick) {
    CHECK(self.take(4500) == 4500);
    pass(pause);
  }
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
  const blocked_io_thread blocked(self.client.get());
  const std::size_t max = GENERATE(1U, 700U, 10'000U);
  ssize_t taken = 0;
  while (const ssize_t count = self.take(max)) taken += count;
  CHECK(taken == prefetched_backlog::total);
  CHECK_FALSE(self.has_waited);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
