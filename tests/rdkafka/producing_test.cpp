// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <set>
#include <string>
#include <vector>

#include "c_program.h"
#include "session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// What the reports of some messages say.
struct reported {
  int delivered = 0;
  std::set<std::int32_t> partitions;

  static void hear(rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
    auto& self = *static_cast<reported*>(opaque);
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return;
    ++self.delivered;
    self.partitions.insert(message->partition);
  }
  void listen(rd_kafka_conf_t* conf) {
    rd_kafka_conf_set_dr_msg_cb(conf, hear);
    rd_kafka_conf_set_opaque(conf, this);
  }
};

TEST_CASE("a C program gets a report for each delivery and consumes what it sent") {
  const cluster brokers(4);
  const c_program_result out = c_program(brokers.address(), "t", 500);
  REQUIRE(out.delivered == 500);
  REQUIRE(out.read == 500);
  REQUIRE(out.with_key == 500);
}

TEST_CASE("a message for a partition that does not exist is rejected immediately") {
  const cluster brokers(2);
  const auto client = brokers.producer();
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", nullptr));
  const struct rd_kafka_metadata* found = nullptr;
  REQUIRE(rd_kafka_metadata(client.get(), 0, topic.get(), &found, 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(found->topics[0].partition_cnt == 2);
  rd_kafka_metadata_destroy(found);
  char text[] = "x";
  REQUIRE(rd_kafka_produce(topic.get(), 5, RD_KAFKA_MSG_F_COPY, text, 1, nullptr, 0, nullptr) == -1);
  REQUIRE(rd_kafka_last_error() == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
}

TEST_CASE("messages without a key go to all partitions if sticky.partitioning.linger.ms is 0") {
  const cluster brokers(4);
  reported reports;
  rd_kafka_conf_t* const conf = brokers.conf({{"sticky.partitioning.linger.ms", "0"}});
  reports.listen(conf);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  for (int number = 0; number < 200; ++number) REQUIRE(cluster::send(client.get(), "x") == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(reports.partitions.size() == 4);
}

TEST_CASE("small messages without a key move to another partition after sticky.partitioning.linger.ms") {
  const cluster brokers(4);
  rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), -1, 2);
  reported reports;
  rd_kafka_conf_t* const conf = brokers.conf({{"sticky.partitioning.linger.ms", "1"}});
  reports.listen(conf);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  for (int number = 0; number < 100; ++number) {
    REQUIRE(cluster::send(client.get(), "x") == 0);
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  REQUIRE(reports.partitions.size() == 4);
}

/// A message as it was sent. It is the opaque value of itself.
struct sample_message {
  std::string text;
  bool has_key, has_value, is_copied;
  int right_reports = 0;

  static void hear(rd_kafka_t*, const rd_kafka_message_t* message, void*) {
    auto& self = *static_cast<sample_message*>(message->_private);
    const auto is_right = [&](bool is_there, const void* bytes, std::size_t size) {
      return is_there ? bytes && std::string_view(static_cast<const char*>(bytes), size) == self.text
                      : !bytes && size == 0;
    };
    if (is_right(self.has_key, message->key, message->key_len) &&
        is_right(self.has_value, message->payload, message->len) &&
        (!self.has_value || self.is_copied == (message->payload != self.text.data())) &&
        rd_kafka_message_timestamp(message, nullptr) == (message->err == 0 ? std::ssize(self.text) + 1 : -1))
      ++self.right_reports;
  }
  [[nodiscard]] rd_kafka_resp_err_t send(rd_kafka_t* client) {
    std::string passing = text;
    char* const value = is_copied ? passing.data() : text.data();
    rd_kafka_headers_t* const headers = rd_kafka_headers_new(1);
    if (text.size() % 2 == 1) rd_kafka_header_add(headers, "odd", -1, "yes", -1);
    return rd_kafka_producev(
        client, RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_KEY(has_key ? passing.data() : nullptr, text.size()),
        RD_KAFKA_V_VALUE(has_value ? value : nullptr, text.size()),
        RD_KAFKA_V_MSGFLAGS(is_copied ? RD_KAFKA_MSG_F_COPY : 0), RD_KAFKA_V_TIMESTAMP(std::ssize(text) + 1),
        RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_OPAQUE(this), RD_KAFKA_V_END);
  }
};

TEST_CASE("a delivery report contains the message, whether its batch is delivered, split, rejected or purged") {
  const auto fate = GENERATE(RD_KAFKA_RESP_ERR_NO_ERROR, RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE,
                             RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED, RD_KAFKA_RESP_ERR__PURGE_QUEUE);
  const char* const codec = GENERATE("none", "gzip");
  const cluster brokers;
  rd_kafka_conf_t* const conf =
      brokers.conf({{"compression.codec", codec}, {"linger.ms", "100000"}, {"log_level", "0"}});
  rd_kafka_conf_set_dr_msg_cb(conf, sample_message::hear);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  std::vector<sample_message> all(210);
  for (std::size_t at = 0; at < all.size(); ++at)
    all[at] = {std::string(at % 11 * at * 11, static_cast<char>(at)), at % 2 == 0, at % 3 != 0, at % 5 != 0};
  // The first ones wait for their topic.
  for (int round = 1; round <= 2; ++round) {
    if (round == 2 && fate > 0) rd_kafka_mock_push_request_errors(brokers.brokers.get(), 0, 1, fate);
    for (sample_message& one : all) REQUIRE(one.send(client.get()) == 0);
    if (round == 2 && fate < 0) rd_kafka_purge(client.get(), RD_KAFKA_PURGE_F_QUEUE);
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
    for (const sample_message& one : all) REQUIRE(one.right_reports == round);
  }
}

TEST_CASE("a batch is sent without lingering once it has batch.num.messages messages") {
  const cluster brokers;
  reported reports;
  rd_kafka_conf_t* const conf = brokers.conf({{"linger.ms", "100000"}, {"batch.num.messages", "10"}});
  reports.listen(conf);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  for (int number = 0; number < 10; ++number) REQUIRE(cluster::send(client.get(), "x", 0) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 10), reports.delivered == 10; }));
}

TEST_CASE("an injected broker error is not reported to the application if a retry succeeds") {
  const cluster brokers;
  reported reports;
  rd_kafka_conf_t* const conf = brokers.conf({{"log_level", "0"}});
  reports.listen(conf);
  constexpr std::int16_t produce = 0;
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), produce, 2, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS,
                                    RD_KAFKA_RESP_ERR__TRANSPORT);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(cluster::send(client.get(), "x", 0) == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(reports.delivered == 1);
  std::size_t left = 9;
  REQUIRE(rd_kafka_mock_broker_error_stack_cnt(brokers.brokers.get(), 1, produce, &left) == 0);
  REQUIRE(left == 0);
}

TEST_CASE("readers of committed messages see nothing of an aborted transaction") {
  const cluster brokers;
  const auto client = brokers.producer({{"transactional.id", "x"}});
  const auto succeeds = [](rd_kafka_error_t* why) {
    const owned<rd_kafka_error_t> kept(why);
    INFO((why ? rd_kafka_error_string(why) : ""));
    return !why;
  };
  REQUIRE(succeeds(rd_kafka_init_transactions(client.get(), 30'000)));
  REQUIRE(succeeds(rd_kafka_begin_transaction(client.get())));
  REQUIRE(cluster::send(client.get(), "dropped", 0) == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(succeeds(rd_kafka_abort_transaction(client.get(), 30'000)));
  REQUIRE(succeeds(rd_kafka_begin_transaction(client.get())));
  REQUIRE(cluster::send(client.get(), "kept", 0) == 0);
  REQUIRE(succeeds(rd_kafka_commit_transaction(client.get(), 30'000)));

  const auto reader = brokers.consumer();
  REQUIRE(rd_kafka_assign(reader.get(), list_of({{0, RD_KAFKA_OFFSET_BEGINNING}}).get()) == 0);
  const auto first = next_message(reader.get());
  REQUIRE(std::string(static_cast<const char*>(first->payload), first->len) == "kept");
}

TEST_CASE("interceptors see each sent message and its outcome") {
  struct seen {
    std::atomic<int> sent{0};
    std::atomic<int> acknowledged{0};
  } all;
  const cluster brokers;
  rd_kafka_conf_t* const conf = brokers.conf();
  const auto on_new = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* opaque, char*, std::size_t) {
    const auto on_send = [](rd_kafka_t*, rd_kafka_message_t*, void* to) {
      ++static_cast<seen*>(to)->sent;
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    const auto on_acknowledgement = [](rd_kafka_t*, rd_kafka_message_t*, void* to) {
      ++static_cast<seen*>(to)->acknowledged;
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    (void)rd_kafka_interceptor_add_on_send(client, "s", on_send, opaque);
    return rd_kafka_interceptor_add_on_acknowledgement(client, "a", on_acknowledgement, opaque);
  };
  REQUIRE(rd_kafka_conf_interceptor_add_on_new(conf, "n", on_new, &all) == 0);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  for (int number = 0; number < 3; ++number) REQUIRE(cluster::send(client.get(), "x", 0) == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(all.sent == 3);
  REQUIRE(all.acknowledged == 3);
}

TEST_CASE("a full queue rejects a message immediately, and purging reports each message") {
  std::vector<rd_kafka_resp_err_t> reports;
  rd_kafka_conf_t* const conf = conf_of({{"queue.buffering.max.messages", "2"}, {"log_level", "0"}});
  rd_kafka_conf_set_opaque(conf, &reports);
  rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* all) {
    static_cast<std::vector<rd_kafka_resp_err_t>*>(all)->push_back(message->err);
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(cluster::send(client.get(), "a") == 0);
  REQUIRE(cluster::send(client.get(), "b") == 0);
  REQUIRE(cluster::send(client.get(), "c") == RD_KAFKA_RESP_ERR__QUEUE_FULL);
  REQUIRE(rd_kafka_purge(client.get(), RD_KAFKA_PURGE_F_QUEUE) == 0);
  REQUIRE(reports.empty());
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  REQUIRE(reports == std::vector(2, RD_KAFKA_RESP_ERR__PURGE_QUEUE));
}

TEST_CASE("messages wait for brokers that are added later") {
  const cluster brokers;
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}}));
  REQUIRE(cluster::send(client.get(), "early") == 0);
  REQUIRE(rd_kafka_brokers_add(client.get(), brokers.address()) == 1);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  std::int64_t low = -1;
  std::int64_t high = -1;
  REQUIRE(rd_kafka_query_watermark_offsets(client.get(), "t", 0, &low, &high, 30'000) == 0);
  REQUIRE(high == 1);
}

TEST_CASE("a new topic gets the replicas that the application specifies") {
  const cluster brokers(1, 3);
  const auto client = brokers.producer();
  rd_kafka_NewTopic_t* wanted = rd_kafka_NewTopic_new("placed", 1, -1, nullptr, 0);
  std::vector<std::int32_t> replicas{3, 1};
  REQUIRE(rd_kafka_NewTopic_set_replica_assignment(wanted, 0, replicas.data(), 2, nullptr, 0) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  rd_kafka_CreateTopics(client.get(), &wanted, 1, nullptr, queue.get());
  rd_kafka_NewTopic_destroy(wanted);
  REQUIRE(owned<rd_kafka_event_t>(rd_kafka_queue_poll(queue.get(), 30'000)));
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "placed", nullptr));
  const rd_kafka_metadata_t* found = nullptr;
  REQUIRE(rd_kafka_metadata(client.get(), 0, topic.get(), &found, 30'000) == 0);
  const rd_kafka_metadata_partition& partition = found->topics[0].partitions[0];
  CHECK(std::vector(partition.replicas, partition.replicas + partition.replica_cnt) == replicas);
  rd_kafka_metadata_destroy(found);
}

TEST_CASE("a message follows a new leader even without retries, and is not sent again after a timeout") {
  const auto code = GENERATE(RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT);
  const cluster brokers;
  reported seen;
  rd_kafka_conf_t* const conf = brokers.conf({{"retries", "0"}});
  seen.listen(conf);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), 0, 1, code);
  REQUIRE(cluster::send(client.get(), "x") == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  REQUIRE(seen.delivered == (code == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION ? 1 : 0));
}

TEST_CASE("a broker going down raises an event even if the application has enabled no events") {
  const cluster brokers;
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  const auto client = brokers.producer({{"log_level", "0"}});
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_main(client.get()));
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue.get(), 30'000));
  REQUIRE(rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_ERROR);
  REQUIRE(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR__TRANSPORT);
}

TEST_CASE("a transaction with a message that was purged must be aborted as inconsistent") {
  const bool knows_topic = GENERATE(false, true);
  const cluster brokers;
  const auto client = brokers.producer({{"transactional.id", "x"}, {"linger.ms", "10000"}, {"log_level", "0"}});
  REQUIRE(rd_kafka_init_transactions(client.get(), 30'000) == nullptr);
  REQUIRE(rd_kafka_begin_transaction(client.get()) == nullptr);
  if (!knows_topic) rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
  REQUIRE(cluster::send(client.get(), "x") == 0);
  if (knows_topic) {
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
    REQUIRE(cluster::send(client.get(), "y") == 0);
  }
  REQUIRE(rd_kafka_purge(client.get(), RD_KAFKA_PURGE_F_QUEUE) == 0);
  const owned<rd_kafka_error_t> why(rd_kafka_commit_transaction(client.get(), 30'000));
  CHECK(rd_kafka_error_code(why.get()) == RD_KAFKA_RESP_ERR__INCONSISTENT);
  CHECK(rd_kafka_error_txn_requires_abort(why.get()) == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
