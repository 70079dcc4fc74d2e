// SPDX-License-Identifier: Apache-2.0
// A commit in the background covers a message only after the next poll.
#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// Reads ten messages of each partition, and commits every 20 ms.
struct timed_committer {
  explicit timed_committer(int partitions = 1, properties more = {}) : brokers(partitions) {
    more.emplace_back("auto.commit.interval.ms", "20");
    client = quiet_consumer(brokers, std::move(more));
    queue.reset(rd_kafka_queue_get_consumer(client.get()));
    for (int partition = 0; partition < partitions; ++partition) brokers.fill(10, partition);
  }
  void assign() const { REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0); }
  /// Whether the committed offset reaches `offset`, and is still there ten intervals later.
  [[nodiscard]] bool settles_at(std::int64_t offset, std::int32_t partition = 0) const {
    if (!wait_until([&] { return committed_offset(brokers, partition) >= offset; })) return false;
    rd_kafka_poll(client.get(), 200);  // serves only callbacks, so it finishes no message
    return committed_offset(brokers, partition) == offset;
  }
  [[nodiscard]] owned<rd_kafka_message_t> poll() const {
    return owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client.get(), 30'000));
  }

  cluster brokers;
  owned<rd_kafka_t> client;
  owned<rd_kafka_queue_t> queue;
};

TEST_CASE("the commit timer covers what a call has returned only after the next call") {
  const std::string way = GENERATE("poll", "queue", "batch", "event", "callback");
  CAPTURE(way);
  const timed_committer at;
  at.assign();
  rd_kafka_queue_t* const queue = at.queue.get();
  const auto read = [&](int timeout_ms) -> std::int64_t {
    if (way == "event") return owned<rd_kafka_event_t>(rd_kafka_queue_poll(queue, timeout_ms)) ? 1 : 0;
    if (way == "callback") {
      const auto only_one = [](rd_kafka_message_t*, void* client) { rd_kafka_yield(static_cast<rd_kafka_t*>(client)); };
      return rd_kafka_consume_callback_queue(queue, timeout_ms, only_one, at.client.get());
    }
    std::vector<rd_kafka_message_t*> got(5);
    if (way == "batch") {
      got.resize(static_cast<std::size_t>(rd_kafka_consume_batch_queue(queue, timeout_ms, got.data(), got.size())));
    } else {
      got = {way == "poll" ? rd_kafka_consumer_poll(at.client.get(), timeout_ms)
                           : rd_kafka_consume_queue(queue, timeout_ms)};
      std::erase(got, nullptr);
    }
    for (rd_kafka_message_t* const one : got) rd_kafka_message_destroy(one);
    return std::ssize(got);
  };
  std::int64_t count = 0;
  for (std::int64_t total = 0; total < 10; total += count) REQUIRE((count = read(30'000)) > 0);
  CHECK(at.settles_at(10 - count));
  REQUIRE(read(0) == 0);
  CHECK(at.settles_at(10));
}

TEST_CASE("the commit timer leaves out the message that consume_cb is processing") {
  struct {
    cluster brokers;
    std::vector<std::int64_t> committed;
  } at;
  at.brokers.fill(3);
  rd_kafka_conf_t* const conf = consumer_conf(at.brokers, {{"auto.commit.interval.ms", "20"}});
  rd_kafka_conf_set_opaque(conf, &at);
  rd_kafka_conf_set_consume_cb(conf, [](rd_kafka_message_t*, void* opaque) {
    auto& self = *static_cast<decltype(at)*>(opaque);
    rd_kafka_poll(self.brokers.owner.get(), 500);
    self.committed.push_back(committed_offset(self.brokers));
  });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_poll_set_consumer(client.get()) == 0);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 10), committed_offset(at.brokers) == 3; }));
  REQUIRE(at.committed.size() == 3);
  for (std::size_t offset = 0; offset < 3; ++offset) CHECK(std::cmp_less_equal(at.committed[offset], offset));
}

TEST_CASE("a message that its thread keeps is committed after that thread's next poll") {
  const timed_committer at;
  at.assign();
  const auto kept = at.poll();
  CHECK(at.settles_at(0));
  REQUIRE(at.poll());
  CHECK(at.settles_at(1));
}

TEST_CASE("a poll of one partition's queue finishes no message of another queue") {
  const timed_committer at(2);
  const owned<rd_kafka_queue_t> own(rd_kafka_queue_get_partition(at.client.get(), "t", 1));
  rd_kafka_queue_forward(own.get(), nullptr);
  REQUIRE(rd_kafka_assign(at.client.get(), list_of({{0, 4}, {1, 4}}).get()) == 0);
  REQUIRE(owned<rd_kafka_message_t>(rd_kafka_consume_queue(own.get(), 30'000)));
  for (int count = 0; count < 3; ++count) REQUIRE(at.poll());
  CHECK(at.settles_at(6, 0));
  CHECK(at.settles_at(4, 1));
}

TEST_CASE("a message that is kept for ever holds the commit timer back only for max.poll.interval.ms") {
  const timed_committer at(1, {{"max.poll.interval.ms", "6000"}, {"session.timeout.ms", "6000"}});
  at.assign();
  owned<rd_kafka_message_t> kept;
  std::thread([&] { kept = at.poll(); }).join();
  for (int count = 0; count < 4; ++count) REQUIRE(at.poll());
  CHECK(committed_offset(at.brokers) <= 0);
  CHECK(at.settles_at(4));
}

TEST_CASE("the polls of other threads do not commit a message that a thread has not destroyed") {
  const timed_committer at;
  at.assign();
  REQUIRE(at.poll());
  owned<rd_kafka_message_t> slow;
  std::thread([&] { slow = at.poll(); }).join();
  for (int count = 0; count < 4; ++count) REQUIRE(at.poll());
  CHECK(at.settles_at(1));
  slow.reset();
  CHECK(at.settles_at(5));
}

TEST_CASE("the polls of other threads do not at once commit a message that a thread has copied and destroyed") {
  const timed_committer at;
  at.assign();
  std::thread([&] { (void)at.poll(); }).join();
  for (int count = 0; count < 4; ++count) REQUIRE(at.poll());
  rd_kafka_poll(at.client.get(), 1000);
  CHECK(committed_offset(at.brokers) <= 0);
  CHECK(at.settles_at(4));
}

TEST_CASE("once polls have overlapped, a destroyed message is committed only after its own thread's next poll") {
  const timed_committer at;
  std::promise<void> has_message, is_done;
  std::thread worker([&] {
    (void)at.poll();
    has_message.set_value();
    is_done.get_future().wait();
    (void)at.poll();
  });
  rd_kafka_poll(at.client.get(), 200);
  CHECK_FALSE(rd_kafka_consumer_poll(at.client.get(), 10));
  at.assign();
  has_message.get_future().wait();
  for (int count = 0; count < 4; ++count) CHECK(at.poll());
  rd_kafka_poll(at.client.get(), 8000);
  CHECK(committed_offset(at.brokers) <= 0);
  is_done.set_value();
  worker.join();
  CHECK(at.settles_at(4));
}

TEST_CASE("a rebalance without a callback commits no unfinished message, and repeats no finished one") {
  const auto [key, value] =
      GENERATE(table<std::string, std::string>({{"partition.assignment.strategy", "range"},
                                                {"partition.assignment.strategy", "cooperative-sticky"},
                                                {"group.protocol", "consumer"}}));
  const std::string next = GENERATE("poll", "commit", "close", "nothing");
  CAPTURE(value, next);
  properties settings{{key, value}};
  if (key != "group.protocol") settings.emplace_back("heartbeat.interval.ms", "50");
  const timed_committer at(2, settings);
  rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(at.brokers.brokers.get(), 50);
  const auto topics = list_of({{RD_KAFKA_PARTITION_UA, 0}});
  REQUIRE(rd_kafka_subscribe(at.client.get(), topics.get()) == 0);
  std::vector<rd_kafka_message_t*> batch(20);
  REQUIRE(rd_kafka_consume_batch_queue(at.queue.get(), 30'000, batch.data(), batch.size()) == 20);
  for (rd_kafka_message_t* const one : batch) rd_kafka_message_destroy(one);

  const auto second = quiet_consumer(at.brokers, settings);
  REQUIRE(rd_kafka_subscribe(second.get(), topics.get()) == 0);
  rd_kafka_poll(second.get(), 1500);
  CHECK(assignment_size(second.get()) == 0);
  if (next == "poll") CHECK_FALSE(rd_kafka_consumer_poll(at.client.get(), 0));
  if (next == "commit") CHECK(rd_kafka_commit(at.client.get(), nullptr, 0) == 0);
  if (next == "close") CHECK(rd_kafka_consumer_close(at.client.get()) == 0);
  const auto began = std::chrono::steady_clock::now();
  REQUIRE(wait_until([&] { return assignment_size(second.get()) > 0; }));
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(next == "nothing" ? 6 : 2));

  const owned<rd_kafka_message_t> repeated(rd_kafka_consumer_poll(second.get(), 1000));
  CHECK((repeated ? repeated->offset : -1) == (next == "nothing" ? 0 : -1));
  if (next != "nothing") return;
  for (const int partition : {0, 1}) CHECK(committed_offset(at.brokers, partition) <= 0);
}

TEST_CASE("the commit timer follows a loop that moves to another thread") {
  const timed_committer at;
  at.assign();
  for (int count = 0; count < 3; ++count) REQUIRE(at.poll());
  CHECK(at.settles_at(2));
  std::thread([&] { (void)at.poll(); }).join();
  CHECK(at.settles_at(3));
}

TEST_CASE("the commit timer follows a partition that is forwarded to another queue") {
  const timed_committer at;
  at.assign();
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(at.queue.get()) == 10; }));
  std::thread([&] { (void)at.poll(); }).join();
  const owned<rd_kafka_queue_t> other(rd_kafka_queue_new(at.client.get()));
  rd_kafka_queue_forward(at.queue.get(), other.get());
  for (int count = 0; count < 3; ++count)
    REQUIRE(owned<rd_kafka_message_t>(rd_kafka_consume_queue(other.get(), 30'000)));
  CHECK(at.settles_at(3));
}

TEST_CASE("a call that stores, commits, unassigns or closes covers the last message without a further poll") {
  const std::string call = GENERATE("store", "commit", "unassign", "close");
  CAPTURE(call);
  const timed_committer at;
  at.assign();
  REQUIRE(at.poll());
  const auto last = at.poll();
  REQUIRE(at.settles_at(1));
  if (call == "store") REQUIRE(rd_kafka_offset_store_message(last.get()) == nullptr);
  if (call == "commit") REQUIRE(rd_kafka_commit(at.client.get(), nullptr, 0) == 0);
  if (call == "unassign") REQUIRE(rd_kafka_assign(at.client.get(), nullptr) == 0);
  if (call == "close") REQUIRE(rd_kafka_consumer_close(at.client.get()) == 0);
  CHECK(at.settles_at(2));
}

TEST_CASE("the commit timer needs no poll for an offset that the application has stored") {
  const timed_committer at(1, {{"enable.auto.offset.store", "false"}});
  at.assign();
  REQUIRE(rd_kafka_offset_store_message(at.poll().get()) == nullptr);
  CHECK(at.settles_at(1));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
