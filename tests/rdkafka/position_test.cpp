// SPDX-License-Identifier: Apache-2.0
// Pauses, seeks and the ends of partitions.
#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A consumer of partition 0 whose callback for statistics runs inside its polls, every 10 ms.
struct interrupted_consumer {
  interrupted_consumer(const cluster& brokers, properties more) {
    more.emplace_back("statistics.interval.ms", "10");
    rd_kafka_conf_t* const conf = consumer_conf(brokers, std::move(more));
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char*, std::size_t, void* opaque) {
      auto& self = *static_cast<interrupted_consumer*>(opaque);
      if (self.in_callback && --self.calls_left == 0) std::exchange(self.in_callback, nullptr)();
      return 0;
    });
    client = make_client(RD_KAFKA_CONSUMER, conf);
    queue.reset(rd_kafka_queue_get_consumer(client.get()));
    REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  }
  /// The offsets of one batch; negative for the end. `meanwhile` is called when the batch has waited for a while.
  std::vector<std::int64_t> gather(std::size_t max, std::function<void()> meanwhile) {
    calls_left = rd_kafka_outq_len(client.get()) + 5;
    in_callback = std::move(meanwhile);
    REQUIRE(rd_kafka_poll_set_consumer(client.get()) == 0);
    std::vector<rd_kafka_message_t*> batch(max);
    batch.resize(static_cast<std::size_t>(rd_kafka_consume_batch_queue(queue.get(), 30'000, batch.data(), max)));
    in_callback = nullptr;
    std::vector<std::int64_t> out;
    for (rd_kafka_message_t* const one : batch) {
      out.push_back(one->err == 0 ? one->offset : -one->offset);
      rd_kafka_message_destroy(one);
    }
    return out;
  }
  void pause_and_resume() const {
    (void)rd_kafka_pause_partitions(client.get(), list_of({{0, 0}}).get());
    (void)rd_kafka_resume_partitions(client.get(), list_of({{0, 0}}).get());
  }

  std::function<void()> in_callback;
  int calls_left = 0;
  owned<rd_kafka_t> client;
  owned<rd_kafka_queue_t> queue;
};

TEST_CASE("pausing while several threads poll neither skips nor repeats a message", "[real_time]") {
  constexpr int count = 20'000;
  const cluster brokers;
  brokers.fill(count);
  const auto client = quiet_consumer(brokers);
  const auto partition = list_of({{0, 0}});
  REQUIRE(rd_kafka_assign(client.get(), partition.get()) == 0);
  std::vector<std::atomic<int>> seen(count);
  std::atomic<int> total = 0;
  {
    const auto poll = [&](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        const owned<rd_kafka_message_t> message(rd_kafka_consumer_poll(client.get(), 10));
        if (!message) continue;
        ++seen.at(static_cast<std::size_t>(message->offset));
        if (++total % 97 != 0) continue;
        const auto own = list_of({{0, 0}});
        (void)rd_kafka_pause_partitions(client.get(), own.get());
        (void)rd_kafka_resume_partitions(client.get(), own.get());
      }
    };
    const std::array pollers{std::jthread(poll), std::jthread(poll), std::jthread(poll)};
    REQUIRE(wait_until([&] { return total >= count; }));
  }
  CHECK(std::count(seen.begin(), seen.end(), 1) == count);
  CHECK(position_in(client.get()) == count);
}

TEST_CASE("a pause while a batch is being collected keeps the end-of-partition event after the last message") {
  const cluster brokers;
  brokers.fill(3);
  interrupted_consumer consumer(brokers, {{"enable.partition.eof", "true"}});
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(consumer.queue.get()) == 4; }));
  const std::vector<std::int64_t> offsets = consumer.gather(5, [&] {
    consumer.pause_and_resume();
    brokers.fill(1);
  });
  CHECK(offsets == std::vector<std::int64_t>{0, 1, 2, -3, 3});
}

TEST_CASE("a pause skips nothing when a poll has overtaken a batch that is being collected") {
  const cluster brokers;
  brokers.fill(3);
  interrupted_consumer consumer(brokers, {});
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(consumer.queue.get()) == 3; }));
  std::int64_t single = -1;
  std::vector<std::int64_t> offsets = consumer.gather(4, [&] {
    brokers.fill(2);
    single = next_message(consumer.client.get())->offset;
    consumer.pause_and_resume();
  });
  offsets.push_back(single);
  std::ranges::sort(offsets);
  CHECK(offsets == std::vector<std::int64_t>{0, 1, 2, 3, 4});
}

TEST_CASE("messages of a batch that is being collected are not committed, and not returned after a seek") {
  const cluster brokers;
  brokers.fill(3);
  interrupted_consumer consumer(brokers, {});
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(consumer.queue.get()) == 3; }));
  rd_kafka_resp_err_t commit = RD_KAFKA_RESP_ERR__FAIL;
  const std::vector<std::int64_t> offsets = consumer.gather(4, [&] {
    commit = rd_kafka_commit(consumer.client.get(), nullptr, 0);
    (void)rd_kafka_seek_partitions(consumer.client.get(), list_of({{0, 2}}).get(), 0);
    brokers.fill(3);
  });
  CHECK(offsets == std::vector<std::int64_t>{2, 3, 4, 5});
  CHECK(commit == RD_KAFKA_RESP_ERR__NO_OFFSET);
  CHECK(position_in(consumer.client.get()) == 6);
}

TEST_CASE("a batch that is larger than the queue is filled without waiting for its timeout") {
  const cluster brokers;
  fill_with_kilobytes(brokers, 300);
  const auto client = quiet_consumer(
      brokers,
      {{"queued.min.messages", "1"}, {"queued.max.messages.kbytes", "16"}, {"max.partition.fetch.bytes", "20000"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  std::array<rd_kafka_message_t*, 250> batch{};
  REQUIRE(rd_kafka_consume_batch_queue(queue.get(), 30'000, batch.data(), batch.size()) == 250);
  CHECK(batch.back()->offset == 249);
  std::ranges::for_each(batch, rd_kafka_message_destroy);
  CHECK(next_message(client.get())->offset == 250);
}

TEST_CASE("a partition that has reached its end reports it again after a pause") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers, {{"enable.partition.eof", "true"}});
  const auto partition = list_of({{0, 0}});
  REQUIRE(rd_kafka_assign(client.get(), partition.get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  for (int round = 0; round < 2; ++round) {
    const owned<rd_kafka_message_t> end(rd_kafka_consumer_poll(client.get(), 30'000));
    REQUIRE((end && end->err == RD_KAFKA_RESP_ERR__PARTITION_EOF && end->offset == 1));
    REQUIRE(rd_kafka_pause_partitions(client.get(), partition.get()) == 0);
    REQUIRE(rd_kafka_resume_partitions(client.get(), partition.get()) == 0);
  }
}

TEST_CASE("end of partition is reported for an idle partition, but not for one with gaps shorter than the fetch wait") {
  const cluster brokers(2);
  const auto producer = brokers.producer({{"linger.ms", "0"}});
  const auto client = quiet_consumer(brokers, {{"enable.partition.eof", "true"}, {"fetch.wait.max.ms", "20000"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {1, 0}}).get()) == 0);
  REQUIRE(cluster::send(producer.get(), "x", 0) == 0);
  std::array<int, 2> ends{};
  for (int count = 0; count < 20;) {
    const owned<rd_kafka_message_t> message(rd_kafka_consumer_poll(client.get(), 30'000));
    REQUIRE(message);
    if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
      ++ends.at(static_cast<std::size_t>(message->partition));
    } else if (++count < 20) {
      REQUIRE(cluster::send(producer.get(), "x", 0) == 0);
    }
  }
  CHECK(ends == std::array{0, 1});
}

TEST_CASE("the watermarks are known when end of partition is reported to a consumer that started at the end") {
  const cluster brokers;
  brokers.fill(7);
  const auto client = quiet_consumer(
      brokers, {{"enable.partition.eof", "true"}, {"isolation.level", GENERATE("read_committed", "read_uncommitted")}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_END}}).get()) == 0);
  const owned<rd_kafka_message_t> end(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE((end && end->err == RD_KAFKA_RESP_ERR__PARTITION_EOF));
  std::int64_t low = -1;
  std::int64_t high = -1;
  REQUIRE(rd_kafka_get_watermark_offsets(client.get(), "t", 0, &low, &high) == 0);
  CHECK((low == 0 && high == 7));
}

TEST_CASE("the position advances past the transaction marker with the last message") {
  const cluster brokers;
  const auto producer = brokers.producer({{"transactional.id", "x"}});
  REQUIRE(rd_kafka_init_transactions(producer.get(), 30'000) == nullptr);
  REQUIRE(rd_kafka_begin_transaction(producer.get()) == nullptr);
  for (int count = 0; count < 2; ++count) REQUIRE(cluster::send(producer.get(), "x", 0) == 0);
  REQUIRE(rd_kafka_commit_transaction(producer.get(), 30'000) == nullptr);
  const auto client = quiet_consumer(brokers, {{"enable.partition.eof", "true"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 3; }));
  CHECK(position_in(client.get()) == RD_KAFKA_OFFSET_INVALID);
  REQUIRE(next_message(client.get())->offset == 0);
  CHECK(position_in(client.get()) == 1);
  REQUIRE(next_message(client.get())->offset == 1);
  CHECK(position_in(client.get()) == 3);
}

TEST_CASE("an assigned partition is reported as unknown when its topic stays deleted") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers, {{"topic.metadata.propagation.max.ms", "50"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE(notice);
  CHECK(notice->err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(notice->offset == 1);
}

TEST_CASE("store, seek and pause accept an unassigned partition of an assigned topic before metadata arrives") {
  const cluster brokers;
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), -1) == 0);
  const auto client = quiet_consumer(brokers, {{"enable.auto.offset.store", "false"}});
  const auto other = list_of({{1, 5}});
  const auto results = [&] {
    std::vector<rd_kafka_resp_err_t> out{rd_kafka_offsets_store(client.get(), other.get())};
    REQUIRE(rd_kafka_seek_partitions(client.get(), other.get(), 30'000) == nullptr);
    out.push_back(other->elems->err);
    REQUIRE(rd_kafka_pause_partitions(client.get(), other.get()) == 0);
    out.push_back(other->elems->err);
    return out;
  };
  CHECK(results() == std::vector(3, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  CHECK(results() == std::vector{RD_KAFKA_RESP_ERR__STATE, RD_KAFKA_RESP_ERR__STATE, RD_KAFKA_RESP_ERR_NO_ERROR});
}

TEST_CASE("a failed fetch is retried after the configured backoff") {
  const cluster brokers;
  brokers.fill(1);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), fetch_api, 2, RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR,
                                    RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR);
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  const auto client = quiet_consumer(brokers, {{"fetch.error.backoff.ms", "600"}, {"retry.backoff.max.ms", "100"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  const std::vector<std::int64_t> times = request_times(brokers, fetch_api);
  REQUIRE(times.size() >= 3);
  CHECK(times[2] - times[0] >= 600'000);
}

TEST_CASE("the backoff after a failed fetch does not delay the first fetch from a new leader") {
  constexpr std::int16_t last_without_current_leader = 11;
  const cluster brokers(1, 2);
  REQUIRE(rd_kafka_mock_set_apiversion(brokers.brokers.get(), fetch_api, 4, last_without_current_leader) == 0);
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, 1) == 0);
  brokers.fill(1);
  const auto client = quiet_consumer(brokers, {{"fetch.error.backoff.ms", "120000"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, 2) == 0);
  brokers.fill(1);
  CHECK(next_message(client.get())->offset == 1);
}

TEST_CASE("a seek by topic handle in a partition that nothing has named fails as unknown") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", nullptr));
  CHECK(rd_kafka_seek(topic.get(), 7, 0, 30'000) == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  CHECK(rd_kafka_seek(topic.get(), 0, 0, 30'000) == 0);
  REQUIRE(rd_kafka_assign(client.get(), nullptr) == 0);
  CHECK(rd_kafka_seek(topic.get(), 0, 0, 30'000) == RD_KAFKA_RESP_ERR__STATE);
}

TEST_CASE("a seek to the invalid offset applies the reset policy, although there is a committed offset") {
  const auto [policy, code, offset] = GENERATE(table<const char*, rd_kafka_resp_err_t, std::int64_t>(
      {{"earliest", RD_KAFKA_RESP_ERR_NO_ERROR, 0},
       {"latest", RD_KAFKA_RESP_ERR__PARTITION_EOF, 9},
       {"error", RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET, RD_KAFKA_OFFSET_INVALID}}));
  const cluster brokers;
  brokers.fill(9);
  const auto client = quiet_consumer(brokers, {{"auto.offset.reset", policy}, {"enable.partition.eof", "true"}});
  const auto invalid = list_of({{0, RD_KAFKA_OFFSET_INVALID}});
  REQUIRE(rd_kafka_commit(client.get(), list_of({{0, 3}}).get(), 0) == 0);
  REQUIRE(rd_kafka_assign(client.get(), invalid.get()) == 0);
  REQUIRE(next_message(client.get())->offset == 3);
  REQUIRE(rd_kafka_seek_partitions(client.get(), invalid.get(), 30'000) == nullptr);
  const owned<rd_kafka_message_t> first(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE(first);
  CHECK(first->err == code);
  CHECK(first->offset == offset);
  if (first->err) CHECK_FALSE(owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client.get(), 500)));
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 5}}).get(), 30'000) == nullptr);
  CHECK(next_message(client.get())->offset == 5);
}

/// The group has committed 3 of 9 messages. The broker is distant, so a seek precedes the response to any lookup.
struct early_seek {
  explicit early_seek(const char* policy) : client(quiet_consumer(brokers, {{"auto.offset.reset", policy}})) {
    brokers.fill(9);
    REQUIRE(rd_kafka_commit(client.get(), list_of({{0, 3}}).get(), 0) == 0);
    REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 300) == 0);
  }
  void seek(std::int64_t offset) const {
    const auto target = list_of({{0, offset}});
    REQUIRE(rd_kafka_seek_partitions(client.get(), target.get(), 30'000) == nullptr);
    CHECK(target->elems->err == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  [[nodiscard]] std::int64_t first_offset_after(std::int64_t assigned, std::int64_t sought) const {
    REQUIRE(rd_kafka_assign(client.get(), list_of({{0, assigned}}).get()) == 0);
    seek(sought);
    return next_message(client.get())->offset;
  }

  cluster brokers;
  owned<rd_kafka_t> client;
};

TEST_CASE("a seek to the invalid offset directly after each assignment leaves the partition at its committed offset") {
  const early_seek self(GENERATE(as<const char*>(), "earliest", "latest", "error"));
  CHECK(self.first_offset_after(RD_KAFKA_OFFSET_INVALID, RD_KAFKA_OFFSET_INVALID) == 3);
  REQUIRE(rd_kafka_commit(self.client.get(), nullptr, 0) == 0);
  CHECK(self.first_offset_after(RD_KAFKA_OFFSET_STORED, RD_KAFKA_OFFSET_INVALID) == 4);
}

TEST_CASE("a seek directly after an assignment applies if either of them names a position") {
  const early_seek self("earliest");
  CHECK(self.first_offset_after(RD_KAFKA_OFFSET_INVALID, 7) == 7);
  CHECK(self.first_offset_after(RD_KAFKA_OFFSET_END, RD_KAFKA_OFFSET_INVALID) == 0);
}

TEST_CASE("a seek to the invalid offset directly after the start of a simple consumer applies the reset policy") {
  const early_seek self("earliest");
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(self.client.get(), "t", nullptr));
  REQUIRE(rd_kafka_consume_start(topic.get(), 0, RD_KAFKA_OFFSET_STORED) == 0);
  self.seek(RD_KAFKA_OFFSET_INVALID);
  const owned<rd_kafka_message_t> first(rd_kafka_consume(topic.get(), 0, 30'000));
  REQUIRE(first);
  CHECK(first->offset == 0);
  REQUIRE(rd_kafka_consume_stop(topic.get(), 0) == 0);
}

constexpr std::int16_t list_offsets_api = 2, metadata_api = 3;

TEST_CASE("a failed look-up of a partition's tail is reported once and repeated") {
  const cluster brokers;
  brokers.fill(5);
  const std::vector errors(4, RD_KAFKA_RESP_ERR_UNKNOWN);
  rd_kafka_mock_push_request_errors_array(brokers.brokers.get(), list_offsets_api, errors.size(), errors.data());
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_TAIL(2)}}).get()) == 0);
  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE(notice);
  CHECK(notice->err == RD_KAFKA_RESP_ERR_UNKNOWN);
  CHECK(next_message(client.get())->offset == 3);
}

TEST_CASE("without a reset policy, the error's text tells an offset outside the log from a missing one") {
  const std::string start = GENERATE("assign", "assign at 500", "classic", "consumer");
  const bool has_committed = GENERATE(false, true);
  const cluster brokers(1);
  brokers.fill(3);
  if (has_committed) REQUIRE(rd_kafka_commit(quiet_consumer(brokers).get(), list_of({{0, 400}}).get(), 0) == 0);
  const bool has_offset = start == "assign at 500";
  const auto client = quiet_consumer(
      brokers, {{"auto.offset.reset", "error"}, {"group.protocol", start == "consumer" ? "consumer" : "classic"}});
  const auto partitions = list_of({{0, has_offset ? 500 : RD_KAFKA_OFFSET_INVALID}});
  REQUIRE((start.starts_with("assign") ? rd_kafka_assign : rd_kafka_subscribe)(client.get(), partitions.get()) == 0);

  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE(notice);
  REQUIRE(notice->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET);
  const std::string text = rd_kafka_message_errstr(notice.get());
  CAPTURE(start, has_committed, text);
  CHECK(text.ends_with(has_offset || has_committed ? "Broker: Offset out of range" : "Local: No offset stored"));
}

TEST_CASE("queries for watermarks look up the leaders once, and again when a leader has moved or stopped") {
  const cluster brokers(8, 2);
  rd_kafka_mock_cluster_t* const mock = brokers.brokers.get();
  REQUIRE(rd_kafka_mock_partition_set_leader(mock, "t", 0, 1) == 0);
  brokers.fill(3);
  const auto client = quiet_consumer(brokers);
  const auto end_of = [&](std::int32_t partition) {
    std::int64_t low = -1;
    std::int64_t high = -1;
    REQUIRE(rd_kafka_query_watermark_offsets(client.get(), "t", partition, &low, &high, 60'000) == 0);
    return high;
  };
  CHECK(end_of(0) == 3);
  rd_kafka_mock_start_request_tracking(mock);
  for (std::int32_t partition = 1; partition < 8; ++partition) CHECK(end_of(partition) == 0);
  CHECK(request_times(brokers, metadata_api).size() <= 2);  // new clients ask for the brokers
  REQUIRE(rd_kafka_mock_partition_set_leader(mock, "t", 0, 2) == 0);
  CHECK(end_of(0) == 3);
  REQUIRE(rd_kafka_mock_broker_set_down(mock, 2) == 0);
  REQUIRE(rd_kafka_mock_partition_set_leader(mock, "t", 0, 1) == 0);
  CHECK(end_of(0) == 3);
}

TEST_CASE("a missing partition is reported once, and neither it nor an invalid entry stops the others") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers, {{"topic.metadata.refresh.interval.ms", "50"}});
  const auto partitions = list_of({{-1, 0}, {0, 0}, {9, 4}});
  rd_kafka_topic_partition_list_add(partitions.get(), "", 0);
  REQUIRE(rd_kafka_assign(client.get(), partitions.get()) == 0);
  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(client.get(), 30'000));
  REQUIRE(notice);
  CHECK((notice->err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION && notice->partition == 9 && notice->offset == 4));
  CHECK(rd_kafka_consumer_poll(client.get(), 500) == nullptr);
  brokers.fill(1);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("a partition of a topic that has no leader yet is not reported as missing") {
  const cluster brokers;
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
  const auto client = quiet_consumer(brokers, {{"topic.metadata.propagation.max.ms", "0"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  CHECK(rd_kafka_consumer_poll(client.get(), 500) == nullptr);
}

TEST_CASE("a seek overrides a look-up of the tail that is still in flight") {
  const cluster brokers;
  brokers.fill(5);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_TAIL(2)}}).get()) == 0);
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 0}}).get(), 0) == nullptr);
  (void)rd_kafka_poll(client.get(), 200);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("a partition whose queue is not read stays within its limit, and does not stop the others") {
  const cluster brokers(2);
  for (const int partition : {0, 1}) fill_with_kilobytes(brokers, 300, partition);
  const auto client =
      quiet_consumer(brokers, {{"queued.max.messages.kbytes", "16"}, {"max.partition.fetch.bytes", "20000"}});
  std::array queues{owned<rd_kafka_queue_t>(rd_kafka_queue_get_partition(client.get(), "t", 0)),
                    owned<rd_kafka_queue_t>(rd_kafka_queue_get_consumer(client.get()))};
  rd_kafka_queue_forward(queues[0].get(), nullptr);
  if (GENERATE(false, true)) std::swap(queues[0], queues[1]);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {1, 0}}).get()) == 0);
  for (const auto& queue : queues) {
    (void)rd_kafka_poll(client.get(), 200);
    CHECK(rd_kafka_queue_length(queue.get()) < 150);
    for (int offset = 0; offset < 300; ++offset) {
      const owned<rd_kafka_message_t> message(rd_kafka_consume_queue(queue.get(), 30'000));
      REQUIRE((message && message->offset == offset));
    }
  }
}

TEST_CASE("a pause empties the queue, and a partition that is moved during it resumes at the new offset") {
  const cluster brokers;
  brokers.fill(5);
  const auto client = quiet_consumer(brokers);
  const auto partition = list_of({{0, 0}});
  const owned<rd_kafka_queue_t> queue(GENERATE(false, true) ? rd_kafka_queue_get_partition(client.get(), "t", 0)
                                                            : rd_kafka_queue_get_consumer(client.get()));
  rd_kafka_queue_forward(queue.get(), nullptr);
  REQUIRE(rd_kafka_assign(client.get(), partition.get()) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 5; }));
  REQUIRE(rd_kafka_pause_partitions(client.get(), partition.get()) == 0);
  CHECK(rd_kafka_queue_length(queue.get()) == 0);
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 3}}).get(), 0) == nullptr);
  CHECK(rd_kafka_consume_queue(queue.get(), 2500) == nullptr);
  REQUIRE(rd_kafka_resume_partitions(client.get(), partition.get()) == 0);
  const owned<rd_kafka_message_t> message(rd_kafka_consume_queue(queue.get(), 30'000));
  CHECK((message && message->offset == 3));
}

TEST_CASE("a pause accepts the partitions of an unused topic that metadata has listed") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const struct rd_kafka_metadata* seen = nullptr;
  REQUIRE(rd_kafka_metadata(client.get(), 1, nullptr, &seen, 30'000) == 0);
  rd_kafka_metadata_destroy(seen);
  const auto partitions = list_of({{1, 0}, {0, 0}});
  REQUIRE(rd_kafka_pause_partitions(client.get(), partitions.get()) == 0);
  CHECK(partitions->elems[0].err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(partitions->elems[1].err == 0);
}

TEST_CASE("a partition that is newer than the client's metadata is read without an error") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->partition == 0);
  const auto admin = brokers.producer();
  const owned<rd_kafka_queue_t> results(rd_kafka_queue_new(admin.get()));
  rd_kafka_NewPartitions_t* more = rd_kafka_NewPartitions_new("t", 2, nullptr, 0);
  rd_kafka_CreatePartitions(admin.get(), &more, 1, nullptr, results.get());
  rd_kafka_NewPartitions_destroy(more);
  REQUIRE(rd_kafka_event_error(next_event(results.get()).get()) == 0);
  brokers.fill(1, 1);
  REQUIRE(rd_kafka_incremental_assign(client.get(), list_of({{1, 0}}).get()) == nullptr);
  CHECK(next_message(client.get())->partition == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
