// SPDX-License-Identifier: Apache-2.0
// The rules of rebalances, with each protocol.
#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

constexpr rd_kafka_resp_err_t assigns = RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
constexpr rd_kafka_resp_err_t revokes = RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS;
using lines = std::vector<std::string>;

/// `protocol`: an assignor, or "consumer".
properties settings_for(const std::string& protocol, properties more = {}) {
  if (protocol == "consumer") {
    more.emplace_back("group.protocol", protocol);
  } else {
    more.insert(more.begin(), {{"partition.assignment.strategy", protocol}, {"heartbeat.interval.ms", "50"}});
  }
  return more;
}

struct group_cluster : cluster {
  explicit group_cluster(int partitions = 1) : cluster(partitions) {
    rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(brokers.get(), 50);
  }
};

/// A member with a rebalance callback, which has subscribed to `t`.
struct group_member {
  group_member(const cluster& brokers, const std::string& protocol, properties more = {})
      : is_eager(protocol == "range") {
    rd_kafka_conf_t* const conf = consumer_conf(brokers, settings_for(protocol, std::move(more)));
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_rebalance_cb(conf, [](rd_kafka_t* of, rd_kafka_resp_err_t what,
                                            rd_kafka_topic_partition_list_t* which, void* opaque) {
      auto& self = *static_cast<group_member*>(opaque);
      const char* const verb = what == assigns ? "assign " : rd_kafka_assignment_lost(of) != 0 ? "lost " : "revoke ";
      self.heard.push_back(verb + std::to_string(which->cnt));
      self.in_callback && !self.is_ending ? self.in_callback(what, which) : self.answer(what, which);
    });
    client = make_client(RD_KAFKA_CONSUMER, conf);
    handle = client.get();
    subscribe("t");
  }
  group_member(const group_member&) = delete;
  group_member& operator=(const group_member&) = delete;
  ~group_member() { is_ending = true; }

  void subscribe(const char* topic) const { REQUIRE(rd_kafka_subscribe(handle, list_of({{-1, 0}}, topic).get()) == 0); }
  void answer(rd_kafka_resp_err_t what, const rd_kafka_topic_partition_list_t* which) {
    last_answer = is_eager          ? rd_kafka_assign(handle, what == assigns ? which : nullptr)
                  : what == assigns ? code_in(rd_kafka_incremental_assign(handle, which))
                                    : code_in(rd_kafka_incremental_unassign(handle, which));
  }
  void await_assignment(int size) const {
    REQUIRE(poll_until(handle, [&] { return assignment_size(handle) == size; }));
  }
  /// Without the empty assignments, which depend on the timing.
  [[nodiscard]] lines changes() const {
    lines out = heard;
    std::erase(out, "assign 0");
    return out;
  }

  const bool is_eager;
  bool is_ending = false;
  lines heard;
  std::function<void(rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*)> in_callback;
  rd_kafka_resp_err_t last_answer = RD_KAFKA_RESP_ERR_NO_ERROR;
  rd_kafka_t* handle = nullptr;
  owned<rd_kafka_t> client;
};

#define EACH_PROTOCOL GENERATE(as<std::string>(), "range", "cooperative-sticky", "consumer")

TEST_CASE("a second member takes half of the partitions, and starts at the offsets of the first") {
  const std::string protocol = EACH_PROTOCOL;
  const group_cluster brokers(2);
  for (const int partition : {0, 1}) brokers.fill(3, partition);
  group_member first(brokers, protocol);
  for (int count = 0; count < 6; ++count) (void)next_message(first.handle);
  CHECK(std::string_view(rd_kafka_rebalance_protocol(first.handle)) == (first.is_eager ? "EAGER" : "COOPERATIVE"));
  const group_member second(brokers, protocol);
  REQUIRE(wait_until([&] {
    for (rd_kafka_t* const one : {first.handle, second.handle}) REQUIRE(rd_kafka_consumer_poll(one, 5) == nullptr);
    return assignment_size(first.handle) == 1 && assignment_size(second.handle) == 1;
  }));
  CHECK(first.changes() ==
        (first.is_eager ? lines{"assign 2", "revoke 2", "assign 1"} : lines{"assign 2", "revoke 1"}));
  for (const int partition : {0, 1}) brokers.fill(1, partition);
  CHECK(next_message(first.handle)->offset == 3);
  CHECK(next_message(second.handle)->offset == 3);
}

TEST_CASE("a partition that stays through a cooperative rebalance loses and repeats no message") {
  const std::string protocol = GENERATE(as<std::string>(), "cooperative-sticky", "consumer");
  const group_cluster brokers(2);
  for (const int partition : {0, 1}) brokers.fill(50, partition);
  group_member first(brokers, protocol);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(first.handle));
  std::vector<std::int64_t> next(2, 0);
  ++next.at(static_cast<std::size_t>(next_message(first.handle)->partition));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 99; }));
  const group_member second(brokers, protocol);
  // No message waits before the question.
  REQUIRE(poll_until(second.handle, [&] { return rd_kafka_queue_length(queue.get()) == 1; }));
  const std::int32_t kept = [&] {
    const auto message = next_message(first.handle);
    REQUIRE(message->offset == next.at(static_cast<std::size_t>(message->partition))++);
    return message->partition;
  }();
  for (std::int64_t offset = next.at(static_cast<std::size_t>(kept)); offset < 50; ++offset) {
    const auto message = next_message(first.handle);
    REQUIRE(message->partition == kept);
    REQUIRE(message->offset == offset);
  }
}

TEST_CASE("the group waits until the application has handled a revocation") {
  const group_cluster brokers(2);
  group_member first(brokers, EACH_PROTOCOL);
  first.await_assignment(2);
  owned<rd_kafka_topic_partition_list_t> going;
  first.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    what == revokes ? going.reset(rd_kafka_topic_partition_list_copy(which)) : first.answer(what, which);
  };
  rd_kafka_conf_t* const same = rd_kafka_conf_dup(rd_kafka_conf(first.handle));
  rd_kafka_conf_set_rebalance_cb(same, nullptr);
  const auto second = make_client(RD_KAFKA_CONSUMER, same);
  REQUIRE(rd_kafka_subscribe(second.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(poll_until(first.handle, [&] { return going != nullptr; }));
  REQUIRE(rd_kafka_consumer_poll(second.get(), 200) == nullptr);
  CHECK(assignment_size(second.get()) == 0);
  first.answer(revokes, going.get());
  CHECK(poll_until(first.handle, [&] { return assignment_size(second.get()) == 1; }));
}

TEST_CASE("an assign call for the wrong rebalance protocol is rejected, and the rebalance stays pending") {
  const group_cluster brokers;
  group_member member(brokers, EACH_PROTOCOL);
  rd_kafka_resp_err_t wrong = RD_KAFKA_RESP_ERR_NO_ERROR;
  member.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    wrong = member.is_eager ? code_in(rd_kafka_incremental_assign(member.handle, which))
                            : rd_kafka_assign(member.handle, which);
    member.answer(what, which);
  };
  member.await_assignment(1);
  CHECK(wrong == RD_KAFKA_RESP_ERR__STATE);
}

TEST_CASE("offsets and pauses set in the rebalance callback apply to the new assignment") {
  const group_cluster brokers(2);
  for (const int partition : {0, 1}) brokers.fill(5, partition);
  group_member member(brokers, EACH_PROTOCOL);
  const auto paused = list_of({{0, 0}});
  member.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    for (int at = 0; at < which->cnt; ++at) which->elems[at].offset = 4;
    (void)rd_kafka_pause_partitions(member.handle, paused.get());
    member.answer(what, which);
  };
  const auto first = next_message(member.handle);
  CHECK((first->partition == 1 && first->offset == 4));
  CHECK(rd_kafka_consumer_poll(member.handle, 50) == nullptr);
  member.in_callback = nullptr;
  REQUIRE(rd_kafka_resume_partitions(member.handle, paused.get()) == 0);
  const auto second = next_message(member.handle);
  CHECK((second->partition == 0 && second->offset == 4));
}

TEST_CASE("without a callback, unsubscribe revokes and commits inside the call, and a manual assignment stays") {
  const group_cluster brokers;
  brokers.fill(10);
  const auto client = quiet_consumer(brokers, settings_for(EACH_PROTOCOL));
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  REQUIRE(rd_kafka_unsubscribe(client.get()) == 0);
  CHECK(assignment_size(client.get()) == 0);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_STORED}}).get()) == 0);
  for (int offset = 1; offset < 10; ++offset) REQUIRE(next_message(client.get())->offset == offset);
  brokers.fill(1);
  CHECK(next_message(client.get())->offset == 10);
  rd_kafka_topic_partition_list_t* topics = nullptr;
  REQUIRE(rd_kafka_subscription(client.get(), &topics) == 0);
  CHECK(owned<rd_kafka_topic_partition_list_t>(topics)->cnt == 0);
}

TEST_CASE("with a callback, the next poll after unsubscribe revokes once, and returns no message") {
  const group_cluster brokers;
  brokers.fill(10);
  const group_member member(brokers, EACH_PROTOCOL);
  REQUIRE(next_message(member.handle)->offset == 0);
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  CHECK(rd_kafka_consumer_poll(member.handle, 0) == nullptr);
  CHECK(member.changes() == lines{"assign 1", "revoke 1"});
  REQUIRE(rd_kafka_consumer_close(member.handle) == 0);
  CHECK(member.changes() == lines{"assign 1", "revoke 1"});
  CHECK(committed_offset(brokers) == 1);
}

TEST_CASE("a new subscription replaces the partitions of the old topic") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 3, 1) == 0);
  const group_member member(brokers, EACH_PROTOCOL);
  member.await_assignment(1);
  member.subscribe("u");
  member.await_assignment(3);
  CHECK(member.changes() == lines{"assign 1", "revoke 1", "assign 3"});
  rd_kafka_topic_partition_list_t* topics = nullptr;
  REQUIRE(rd_kafka_subscription(member.handle, &topics) == 0);
  const owned<rd_kafka_topic_partition_list_t> subscribed(topics);
  REQUIRE(subscribed->cnt == 1);
  CHECK(std::string_view(subscribed->elems->topic) == "u");
}

TEST_CASE("consuming continues when a topic is resubscribed immediately") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 1, 1) == 0);
  brokers.fill(10);
  const auto client = quiet_consumer(brokers, settings_for(EACH_PROTOCOL));
  for (int offset = 0; offset < 4; ++offset) {
    REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
    REQUIRE(next_message(client.get())->offset == offset);
    REQUIRE((offset % 2 == 0 ? rd_kafka_subscribe(client.get(), list_of({{-1, 0}}, "u").get())
                             : rd_kafka_unsubscribe(client.get())) == 0);
  }
}

TEST_CASE("repeating an eager subscription rewinds to the committed offset") {
  const group_cluster brokers;
  brokers.fill(3);
  const auto client = quiet_consumer(brokers, {{"enable.auto.commit", "false"}});
  for (int round = 0; round < 2; ++round) {
    REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
    REQUIRE(next_message(client.get())->offset == 0);
  }
}

TEST_CASE("the client matches a pattern in any part of a name, and a coordinator in the whole name") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "two", 2, 1) == 0);
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "my-events", 4, 1) == 0);
  const bool by_coordinator = GENERATE(false, true);
  const auto client = quiet_consumer(brokers, settings_for(by_coordinator ? "consumer" : "range"));
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}, "^t|events").get()) == 0);
  REQUIRE(poll_until(client.get(), [&] { return assignment_size(client.get()) > 0; }));
  CHECK(assignment_size(client.get()) == (by_coordinator ? 1 : 7));
}

TEST_CASE("close waits for another thread to handle the revocation, and that thread may still commit") {
  const group_cluster brokers;
  brokers.fill(5);
  group_member member(brokers, EACH_PROTOCOL, {{"enable.auto.commit", "false"}});
  for (int offset = 0; offset < 3; ++offset) REQUIRE(next_message(member.handle)->offset == offset);
  std::thread other;
  rd_kafka_resp_err_t last_commit = RD_KAFKA_RESP_ERR__FAIL;
  member.in_callback = [&](rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*) {
    other = std::thread([&] {
      const auto all = list_of({{0, 0}});
      (void)rd_kafka_committed(member.handle, all.get(), 30'000);  // meanwhile the callback has returned
      last_commit = rd_kafka_commit(member.handle, nullptr, 0);
      member.answer(revokes, all.get());
    });
  };
  const rd_kafka_resp_err_t closed = rd_kafka_consumer_close(member.handle);
  other.join();
  CHECK(closed == 0);
  CHECK(last_commit == 0);
  CHECK(committed_offset(brokers) == 3);
}

TEST_CASE("close after unsubscribe waits for the pending revocation, and does not raise another") {
  const group_cluster brokers;
  group_member member(brokers, EACH_PROTOCOL);
  member.await_assignment(1);
  member.in_callback = [](rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*) {};
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  REQUIRE(poll_until(member.handle, [&] { return member.changes().size() == 2; }));
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(member.handle));
  REQUIRE(rd_kafka_consumer_close_queue(member.handle, queue.get()) == nullptr);
  CHECK(rd_kafka_queue_poll_callback(queue.get(), 100) == 0);
  CHECK(rd_kafka_consumer_closed(member.handle) == 0);
  member.answer(revokes, list_of({{0, 0}}).get());
  REQUIRE(wait_until([&] {
    return (void)rd_kafka_queue_poll_callback(queue.get(), 10), rd_kafka_consumer_closed(member.handle) == 1;
  }));
  CHECK(member.changes() == lines{"assign 1", "revoke 1"});
  CHECK(rd_kafka_consumer_close(member.handle) == RD_KAFKA_RESP_ERR__DESTROY);
}

TEST_CASE("close returns even if a rebalance event was taken and never handled") {
  const group_cluster brokers;
  rd_kafka_conf_t* const conf = consumer_conf(brokers, settings_for(EACH_PROTOCOL));
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_REBALANCE);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(rd_kafka_event_error(next_event(queue.get()).get()) == assigns);
  if (GENERATE(false, true)) REQUIRE(rd_kafka_unsubscribe(client.get()) == 0);
  const auto start = std::chrono::steady_clock::now();
  CHECK(rd_kafka_consumer_close(client.get()) == 0);
  CHECK(std::chrono::steady_clock::now() - start < std::chrono::minutes(1));
}

TEST_CASE("close raises the revocation again if it is in a queue that is not served") {
  const group_cluster brokers;
  group_member member(brokers, EACH_PROTOCOL, {{"max.poll.interval.ms", "60000"}});
  member.await_assignment(1);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(member.handle));
  REQUIRE(rd_kafka_consumer_close_queue(member.handle, queue.get()) == nullptr);
  CHECK(rd_kafka_consumer_close(member.handle) == 0);
  CHECK(member.changes() == lines{"assign 1", "revoke 1"});
}

TEST_CASE("a callback at close that takes longer than the poll interval can still commit") {
  const group_cluster brokers;
  brokers.fill(1);
  group_member member(brokers, "consumer", {{"max.poll.interval.ms", "1500"}, {"enable.auto.commit", "false"}});
  REQUIRE(next_message(member.handle)->offset == 0);
  const owned<rd_kafka_queue_t> empty(rd_kafka_queue_new(member.handle));
  rd_kafka_resp_err_t commit = RD_KAFKA_RESP_ERR__FAIL;
  member.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    rd_kafka_event_destroy(rd_kafka_queue_poll(empty.get(), 2000));
    commit = rd_kafka_commit(member.handle, nullptr, 0);
    member.answer(what, which);
  };
  CHECK(rd_kafka_consumer_close(member.handle) == 0);
  CHECK(commit == 0);
  CHECK(committed_offset(brokers) == 1);
}

TEST_CASE("close stops waiting after max.poll.interval.ms if the callback never handles the revocation") {
  const group_cluster brokers;
  group_member member(brokers, "consumer", {{"max.poll.interval.ms", "1000"}});
  member.await_assignment(1);
  member.in_callback = [](rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*) {};
  CHECK(rd_kafka_consumer_close(member.handle) == 0);
  CHECK(assignment_size(member.handle) == 0);
}

TEST_CASE("a revocation handled after its topic was recreated commits no offset of the old topic") {
  const group_cluster brokers;
  brokers.fill(5);
  group_member member(brokers, GENERATE("range", "cooperative-sticky"),
                      {{"auto.commit.interval.ms", "600000"}, {"topic.metadata.refresh.interval.ms", "50"}});
  for (int offset = 0; offset < 5; ++offset) REQUIRE(next_message(member.handle)->offset == offset);
  member.in_callback = [](rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*) {};
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  REQUIRE(poll_until(member.handle, [&] { return member.changes().size() == 2; }));
  member.in_callback = nullptr;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "t", 1, 1) == 0);
  brokers.fill(8);
  member.answer(revokes, list_of({{0, 0}}).get());
  owned<rd_kafka_message_t> first;
  REQUIRE(wait_until([&] { return first.reset(rd_kafka_consumer_poll(member.handle, 20)), first && first->err == 0; }));
  CHECK(first->offset == 0);
}

TEST_CASE("subscribe rejects a pattern that the coordinator cannot match, and the member continues") {
  const group_cluster brokers;
  const group_member member(brokers, "consumer");
  CHECK(rd_kafka_subscribe(member.handle, list_of({{-1, 0}}, GENERATE("^(?=t)t", "^(t)\\1")).get()) ==
        RD_KAFKA_RESP_ERR__INVALID_ARG);
  member.await_assignment(1);
}

TEST_CASE("destroying without closing calls no callback and commits nothing") {
  const group_cluster brokers;
  brokers.fill(1);
  group_member member(brokers, EACH_PROTOCOL, {{"auto.commit.interval.ms", "600000"}});
  REQUIRE(next_message(member.handle)->offset == 0);
  rd_kafka_destroy_flags(member.client.release(), RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
  CHECK(member.changes() == lines{"assign 1"});
  CHECK(committed_offset(brokers) == RD_KAFKA_OFFSET_INVALID);
}

TEST_CASE("a member that the coordinator has forgotten loses its partitions without a commit, and joins again") {
  const group_cluster brokers;
  brokers.fill(1);
  const group_member member(brokers, GENERATE("range", "cooperative-sticky"), {{"auto.commit.interval.ms", "600000"}});
  REQUIRE(next_message(member.handle)->offset == 0);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), heartbeat_api, 1, RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION);
  CHECK(next_message(member.handle)->offset == 0);
  CHECK(member.changes() == lines{"assign 1", "lost 1", "assign 1"});
}

TEST_CASE("a late poll gets an error, then the loss of the partitions, then a new assignment") {
  const group_cluster brokers;
  brokers.fill(1);
  const group_member member(brokers, "consumer", {{"max.poll.interval.ms", "1000"}, {"enable.auto.commit", "false"}});
  REQUIRE(next_message(member.handle)->offset == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(member.handle));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 2; }));
  CHECK(rd_kafka_commit(member.handle, nullptr, 0) == RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST);
  CHECK(owned<rd_kafka_message_t>(rd_kafka_consumer_poll(member.handle, 0))->err ==
        RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED);
  CHECK(next_message(member.handle)->offset == 0);
  CHECK(member.changes() == lines{"assign 1", "lost 1", "assign 1"});
}

TEST_CASE("neither the time before the first poll nor a callback inside a poll counts as time between polls") {
  const group_cluster brokers;
  brokers.fill(1);
  const auto idle = quiet_consumer(brokers, {{"group.id", "other"}});
  // Waits for more than the interval, in a poll of another consumer.
  const auto work = [&] { (void)rd_kafka_consumer_poll(idle.get(), 1300); };
  group_member member(brokers, "consumer", {{"max.poll.interval.ms", "1000"}});
  work();
  member.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    member.answer(what, which);
    if (which->cnt > 0) work();
  };
  CHECK(next_message(member.handle)->offset == 0);
  CHECK(member.changes() == lines{"assign 1"});
}

TEST_CASE("a new member detects another one joining long before its heartbeat interval elapses") {
  const group_cluster brokers(2);
  const properties slow = {{"heartbeat.interval.ms", "100000"}, {"session.timeout.ms", "300000"}};
  const group_member first(brokers, "range", slow);
  first.await_assignment(2);
  const group_member second(brokers, "range", slow);
  first.await_assignment(1);
}

TEST_CASE("group metadata identifies the member that has joined") {
  const group_cluster brokers;
  const group_member member(brokers, EACH_PROTOCOL);
  member.await_assignment(1);
  char* const id = rd_kafka_memberid(member.handle);
  rd_kafka_consumer_group_metadata_t* const group = rd_kafka_consumer_group_metadata(member.handle);
  CHECK_FALSE(std::string_view(id).empty());
  CHECK(std::string_view(rd_kafka_consumer_group_metadata_member_id(group)) == id);
  CHECK(std::string_view(rd_kafka_consumer_group_metadata_group_id(group)) == "g");
  CHECK(rd_kafka_consumer_group_metadata_generation_id(group) > 0);
  rd_kafka_consumer_group_metadata_destroy(group);
  rd_kafka_mem_free(member.handle, id);
  rd_kafka_consumer_group_metadata_t* const outsider = rd_kafka_consumer_group_metadata_new("h");
  CHECK(std::string_view(rd_kafka_consumer_group_metadata_group_id(outsider)) == "h");
  CHECK(rd_kafka_consumer_group_metadata_generation_id(outsider) == -1);
  rd_kafka_consumer_group_metadata_destroy(outsider);
}

constexpr std::int16_t consumer_group_heartbeat_api = 68;

using shared_metadata = std::shared_ptr<rd_kafka_consumer_group_metadata_t>;

shared_metadata metadata_of(const group_member& member) {
  return {rd_kafka_consumer_group_metadata(member.handle), rd_kafka_consumer_group_metadata_destroy};
}
std::string member_id_in(const shared_metadata& group) {
  return rd_kafka_consumer_group_metadata_member_id(group.get());
}
std::int32_t generation_in(const shared_metadata& group) {
  return rd_kafka_consumer_group_metadata_generation_id(group.get());
}

/// Commits offset 7 in a transaction. Returns false if sending the offset required an abort.
bool commits_in_transaction(const cluster& brokers, const shared_metadata& group) {
  const auto producer = brokers.producer({{"transactional.id", "x"}, {"log_level", "0"}});
  REQUIRE(code_in(rd_kafka_init_transactions(producer.get(), 60'000)) == 0);
  REQUIRE(code_in(rd_kafka_begin_transaction(producer.get())) == 0);
  const owned<rd_kafka_error_t> why(
      rd_kafka_send_offsets_to_transaction(producer.get(), list_of({{0, 7}}).get(), group.get(), 60'000));
  if (why) REQUIRE(rd_kafka_error_txn_requires_abort(why.get()) == 1);
  REQUIRE(code_in((why ? rd_kafka_abort_transaction : rd_kafka_commit_transaction)(producer.get(), 60'000)) == 0);
  return !why;
}

TEST_CASE("group metadata keeps the id of an expelled member, so that a transaction cannot commit its offsets") {
  const std::string protocol = EACH_PROTOCOL;
  CAPTURE(protocol);
  const group_cluster brokers;
  group_member member(brokers, protocol);
  member.await_assignment(1);
  const std::string id = member_id_in(metadata_of(member));
  shared_metadata expelled;
  member.in_callback = [&](rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* which) {
    if (!expelled) expelled = metadata_of(member);
    member.answer(what, which);
  };
  rd_kafka_mock_push_request_errors(brokers.brokers.get(),
                                    protocol == "consumer" ? consumer_group_heartbeat_api : heartbeat_api, 1,
                                    RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  REQUIRE(poll_until(member.handle, [&] { return expelled != nullptr; }));
  CHECK(member_id_in(expelled) == id);
  CHECK_FALSE(commits_in_transaction(brokers, expelled));
}

TEST_CASE("a fenced member that gets its epoch back commits no transaction until it has handled the loss") {
  const group_cluster brokers;
  group_member member(brokers, "consumer");
  member.await_assignment(1);
  const shared_metadata before = metadata_of(member);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), consumer_group_heartbeat_api, 1,
                                    RD_KAFKA_RESP_ERR_FENCED_MEMBER_EPOCH);
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  // The rejected one, the one that joins again, and one that shows that the member has its response.
  REQUIRE(wait_until([&] { return request_times(brokers, consumer_group_heartbeat_api).size() >= 3; }));
  CHECK_FALSE(commits_in_transaction(brokers, before));
  REQUIRE(poll_until(member.handle, [&] { return member.changes() == lines{"assign 1", "lost 1", "assign 1"}; }));
  const shared_metadata after = metadata_of(member);
  REQUIRE(member_id_in(after) == member_id_in(before));
  REQUIRE(generation_in(after) == generation_in(before));
  CHECK(commits_in_transaction(brokers, after));
}

TEST_CASE("group metadata has no member id after a change to a manual assignment, and a transaction commits") {
  const group_cluster brokers;
  const group_member member(brokers, EACH_PROTOCOL);
  member.await_assignment(1);
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  REQUIRE(poll_until(member.handle, [&] { return generation_in(metadata_of(member)) < 0; }));
  REQUIRE(rd_kafka_assign(member.handle, list_of({{0, 0}}).get()) == 0);
  CHECK(member_id_in(metadata_of(member)).empty());
  CHECK(commits_in_transaction(brokers, metadata_of(member)));
  CHECK(committed_offset(brokers) == 7);
}

TEST_CASE("the group's first assignment keeps the offset at which the application assigned after subscribing") {
  const std::string protocol = EACH_PROTOCOL;
  const bool has_callback = GENERATE(false, true);
  CAPTURE(protocol, has_callback);
  const group_cluster brokers(2);
  brokers.fill(10);
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), -1) == 0);  // so that the group comes second
  std::optional<group_member> member;
  owned<rd_kafka_t> plain;
  if (has_callback) {
    member.emplace(brokers, protocol, properties{{"enable.auto.commit", "false"}});
  } else {
    plain = quiet_consumer(brokers, settings_for(protocol, {{"enable.auto.commit", "false"}}));
    REQUIRE(rd_kafka_subscribe(plain.get(), list_of({{-1, 0}}).get()) == 0);
  }
  rd_kafka_t* const client = member ? member->handle : plain.get();
  REQUIRE(rd_kafka_assign(client, list_of({{0, 7}}).get()) == 0);
  REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), -1) == 0);
  std::vector<std::int64_t> offsets;
  REQUIRE(wait_until([&] {
    const owned<rd_kafka_message_t> message(rd_kafka_consumer_poll(client, 5));
    if (message && message->err == 0) offsets.push_back(message->offset);
    return assignment_size(client) == 2;
  }));
  brokers.fill(1);
  while (offsets.empty() || offsets.back() < 10) offsets.push_back(next_message(client)->offset);
  CHECK(offsets == std::vector<std::int64_t>{7, 8, 9, 10});
}

TEST_CASE("an assignment whose callback is still queued keeps the offset at which the application assigns first") {
  const group_cluster brokers;
  brokers.fill(10);
  const group_member member(brokers, "range");
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(member.handle));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) > 0; }));
  REQUIRE(rd_kafka_assign(member.handle, list_of({{0, 7}}).get()) == 0);
  CHECK(next_message(member.handle)->offset == 7);
  CHECK(member.changes() == lines{"assign 1"});
}

TEST_CASE("the group's first assignment keeps a seek to the beginning, although the group has committed an offset") {
  const group_cluster brokers;
  brokers.fill(10);
  REQUIRE(rd_kafka_commit(quiet_consumer(brokers).get(), list_of({{0, 5}}).get(), 0) == 0);
  const group_member member(brokers, "range");
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(member.handle));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) > 0; }));
  REQUIRE(rd_kafka_assign(member.handle, list_of({{0, RD_KAFKA_OFFSET_INVALID}}).get()) == 0);
  const auto start = list_of({{0, RD_KAFKA_OFFSET_BEGINNING}});
  REQUIRE(code_in(rd_kafka_seek_partitions(member.handle, start.get(), 60'000)) == 0);
  REQUIRE(start->elems->err == 0);
  CHECK(next_message(member.handle)->offset == 0);
  CHECK(member.changes() == lines{"assign 1"});
}

TEST_CASE("the group's assignment replaces an offset at which the application assigned before subscribing") {
  const group_cluster brokers;
  brokers.fill(10);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 10}}).get()) == 0);
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("a member is assigned a new partition as soon as rd_kafka_metadata has shown it") {
  const group_cluster brokers;
  const group_member member(brokers, GENERATE("range", "cooperative-sticky"));
  member.await_assignment(1);
  const auto admin = brokers.producer();
  const owned<rd_kafka_queue_t> results(rd_kafka_queue_new(admin.get()));
  rd_kafka_NewPartitions_t* more = rd_kafka_NewPartitions_new("t", 2, nullptr, 0);
  rd_kafka_CreatePartitions(admin.get(), &more, 1, nullptr, results.get());
  rd_kafka_NewPartitions_destroy(more);
  REQUIRE(rd_kafka_event_error(next_event(results.get()).get()) == 0);
  const struct rd_kafka_metadata* seen = nullptr;
  REQUIRE(rd_kafka_metadata(member.handle, 1, nullptr, &seen, 60'000) == 0);
  rd_kafka_metadata_destroy(seen);
  member.await_assignment(2);
}

/// Waits without a poll.
void await_queued(rd_kafka_t* client, std::size_t count = 1) {
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) >= count; }));
}

TEST_CASE("an invalid change of the assignment is rejected as a whole") {
  const cluster brokers(2);
  const auto client = quiet_consumer(brokers);
  const auto result = [&](auto call, const auto& which) { return code_in(call(client.get(), which.get())); };
  REQUIRE(result(rd_kafka_incremental_assign, list_of({{0, 0}})) == 0);
  CHECK(result(rd_kafka_incremental_assign, list_of({{1, 0}, {0, 0}})) == RD_KAFKA_RESP_ERR__CONFLICT);
  CHECK(result(rd_kafka_incremental_assign, list_of({{1, 0}, {1, 0}})) == RD_KAFKA_RESP_ERR__INVALID_ARG);
  CHECK(result(rd_kafka_incremental_assign, list_of({{1, -3}})) == RD_KAFKA_RESP_ERR__INVALID_ARG);
  CHECK(result(rd_kafka_incremental_unassign, list_of({{0, 0}, {1, 0}})) == RD_KAFKA_RESP_ERR__INVALID_ARG);
  CHECK(assignment_size(client.get()) == 1);
  CHECK(result(rd_kafka_incremental_unassign, list_of({{0, -3}})) == 0);
}

TEST_CASE("a manual assignment survives one assignment by the group, if only the manual one names an offset") {
  const std::int64_t manual = GENERATE(7, RD_KAFKA_OFFSET_STORED, RD_KAFKA_OFFSET_INVALID);
  const std::int64_t in_callback = GENERATE(2, RD_KAFKA_OFFSET_INVALID);
  const bool is_kept = manual >= 0 && in_callback < 0;
  const group_cluster brokers;
  brokers.fill(10);
  group_member member(brokers, GENERATE("range", "cooperative-sticky"), {{"enable.auto.commit", "false"}});
  CAPTURE(manual, in_callback, member.is_eager);
  await_queued(member.handle);
  member.answer(assigns, list_of({{0, manual}}).get());
  await_queued(member.handle, 2);
  REQUIRE(rd_kafka_commit(member.handle, list_of({{0, 5}}).get(), 0) == 0);
  member.in_callback = [&](auto what, auto*) { member.answer(what, list_of({{0, in_callback}}).get()); };
  if (member.is_eager) {
    const std::int64_t otherwise = in_callback < 0 ? 5 : in_callback;
    CHECK(next_message(member.handle)->offset == (is_kept ? manual : otherwise));
    member.subscribe("t");
    CHECK(next_message(member.handle)->offset == otherwise);
  } else {
    member.answer(assigns, list_of({{0, RD_KAFKA_OFFSET_INVALID}}).get());
    CHECK(member.last_answer == RD_KAFKA_RESP_ERR__CONFLICT);
    (void)next_message(member.handle);
    CHECK(member.last_answer == (is_kept ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__CONFLICT));
  }
}

TEST_CASE("the group's assignment takes over a manually assigned partition from the simple consumer") {
  const group_cluster brokers;
  const group_member member(brokers, "range");
  await_queued(member.handle);
  REQUIRE(rd_kafka_assign(member.handle, list_of({{0, 0}}).get()) == 0);
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(member.handle, "t", nullptr));
  REQUIRE(rd_kafka_consume_start(topic.get(), 0, 0) == 0);
  member.await_assignment(1);
}

TEST_CASE("a poll for messages applies a rebalance event, unless the application has already assigned") {
  const bool assigns_first = GENERATE(false, true);
  const group_cluster brokers;
  brokers.fill(10);
  rd_kafka_conf_t* const conf = consumer_conf(brokers, {{"enable.auto.commit", "false"}});
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_REBALANCE);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
  await_queued(client.get());
  if (assigns_first) REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 7}}).get()) == 0);
  CHECK(next_message(client.get())->offset == (assigns_first ? 7 : 0));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_INVALID}}).get()) == 0);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("a revocation that is still queued is completed by an unassign call, but not by an assign call") {
  const group_cluster brokers(2);
  const group_member first(brokers, "range");
  first.await_assignment(2);
  const group_member second(brokers, "range");
  await_queued(first.handle);
  first.subscribe("t");  // must not bring the old assignment back
  REQUIRE(rd_kafka_assign(first.handle, list_of({{0, 0}, {1, 0}}).get()) == 0);
  REQUIRE(rd_kafka_consumer_poll(second.handle, 500) == nullptr);
  CHECK(second.heard.empty());
  REQUIRE(rd_kafka_assign(first.handle, nullptr) == 0);
  second.await_assignment(1);
}

TEST_CASE("an empty assignment is revoked only with the eager protocol") {
  const std::string protocol = GENERATE("range", "cooperative-sticky");
  const group_cluster brokers;
  const auto owner = quiet_consumer(brokers, settings_for(protocol, {{"group.instance.id", "a"}}));
  REQUIRE(rd_kafka_subscribe(owner.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(poll_until(owner.get(), [&] { return assignment_size(owner.get()) == 1; }));
  const group_member spare(brokers, protocol, {{"group.instance.id", "b"}});
  REQUIRE(poll_until(spare.handle, [&] { return !spare.heard.empty(); }));
  REQUIRE((GENERATE(false, true) ? rd_kafka_unsubscribe : rd_kafka_consumer_close)(spare.handle) == 0);
  CHECK(rd_kafka_consumer_poll(spare.handle, 100) == nullptr);
  CHECK(spare.heard == (spare.is_eager ? lines{"assign 0", "revoke 0"} : lines{"assign 0"}));
  CHECK(std::string_view(rd_kafka_rebalance_protocol(spare.handle)) == "NONE");
}

TEST_CASE("repeating a subscription around a change of topics causes no further callback") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 3, 1) == 0);
  const group_member member(brokers, GENERATE("range", "cooperative-sticky"));
  member.subscribe("t");
  member.await_assignment(1);
  for (const char* const topic : {"t", "u", "u"}) member.subscribe(topic);
  member.await_assignment(3);
  CHECK((member.is_eager ? member.heard : member.changes()) == lines{"assign 1", "revoke 1", "assign 3"});
}

TEST_CASE("a rejected member joins again, unless it is fenced or uses the consumer protocol") {
  constexpr std::int16_t join_group_api = 11;
  const auto [protocol, code, is_fatal] = GENERATE(
      table<std::string, rd_kafka_resp_err_t, bool>({{"range", RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL, false},
                                                     {"range", RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID, true},
                                                     {"consumer", RD_KAFKA_RESP_ERR_UNSUPPORTED_ASSIGNOR, true}}));
  const group_cluster brokers;
  rd_kafka_mock_push_request_errors(brokers.brokers.get(),
                                    protocol == "range" ? join_group_api : consumer_group_heartbeat_api, 1, code);
  const group_member member(brokers, protocol, {{"group.instance.id", "a"}});
  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(member.handle, 30'000));
  REQUIRE(notice);
  CHECK(notice->err == (is_fatal ? RD_KAFKA_RESP_ERR__FATAL : code));
  CHECK(rd_kafka_fatal_error(member.handle, nullptr, 0) == (is_fatal ? code : RD_KAFKA_RESP_ERR_NO_ERROR));
  if (!is_fatal) member.await_assignment(1);
}

TEST_CASE("an expelled member sends no commit until it has joined again") {
  const group_cluster brokers;
  const group_member member(brokers, GENERATE("range", "cooperative-sticky"),
                            {{"session.timeout.ms", "2000"}, {"enable.auto.commit", "false"}});
  const auto commit = [&] { return rd_kafka_commit(member.handle, list_of({{0, 0}}).get(), 0); };
  member.await_assignment(1);
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), heartbeat_api, 1, RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION);
  await_queued(member.handle);
  CHECK(commit() == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  CHECK(rd_kafka_commit(member.handle, list_of({{0, 0}}, "u").get(), 0) == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  CHECK(request_times(brokers, offset_commit_api).empty());
  CHECK(poll_until(member.handle, [&] { return commit() == 0; }));
}

TEST_CASE("close waits for a delivered revocation if it is repeated, or if a cooperative member is losing all") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 1, 1) == 0);
  group_member member(brokers, EACH_PROTOCOL);
  member.await_assignment(1);
  member.in_callback = [](auto, auto*) {};
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(member.handle));
  const auto is_closed = [&] {
    return (void)rd_kafka_queue_poll_callback(queue.get(), 100), rd_kafka_consumer_closed(member.handle) == 1;
  };
  if (!member.is_eager) {
    member.subscribe("u");
    REQUIRE(poll_until(member.handle, [&] { return member.changes().size() == 2; }));
  }
  for (int call = 0; call < 2; ++call) {
    REQUIRE(rd_kafka_consumer_close_queue(member.handle, queue.get()) == nullptr);
    REQUIRE_FALSE(is_closed());
  }
  member.answer(assigns, list_of({{0, 0}}).get());  // any call unassigns now
  CHECK(assignment_size(member.handle) == 0);
  (void)code_in(rd_kafka_consumer_close_queue(member.handle, queue.get()));
  CHECK(rd_kafka_commit(member.handle, list_of({{0, 0}}).get(), 0) == RD_KAFKA_RESP_ERR__DESTROY);
  CHECK(wait_until(is_closed));
  CHECK(member.changes() == lines{"assign 1", "revoke 1"});
}

TEST_CASE("the callback after unsubscribe may outlast the poll interval, commit, and close the consumer") {
  const group_cluster brokers;
  brokers.fill(1);
  group_member member(
      brokers, "range",
      {{"session.timeout.ms", "1500"}, {"max.poll.interval.ms", "1500"}, {"enable.auto.commit", "false"}});
  REQUIRE(next_message(member.handle)->offset == 0);
  const owned<rd_kafka_queue_t> empty(rd_kafka_queue_new(member.handle));
  member.in_callback = [&](auto, auto*) {
    rd_kafka_event_destroy(rd_kafka_queue_poll(empty.get(), 2000));
    CHECK(rd_kafka_commit(member.handle, nullptr, 0) == 0);
    CHECK(rd_kafka_consumer_close(member.handle) == 0);
  };
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  CHECK(poll_until(member.handle, [&] { return rd_kafka_consumer_closed(member.handle) == 1; }));
}

TEST_CASE("without a callback, a cooperative member keeps its position while other topics come and go") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 1, 1) == 0);
  brokers.fill(3);
  const auto client = quiet_consumer(
      brokers, settings_for(GENERATE("cooperative-sticky", "consumer"), {{"enable.auto.commit", "false"}}));
  for (int offset = 0; offset < 3; ++offset) {
    const auto topics = list_of({{-1, 0}});
    if (offset == 1) rd_kafka_topic_partition_list_add(topics.get(), "u", -1);
    REQUIRE(rd_kafka_subscribe(client.get(), topics.get()) == 0);
    REQUIRE(wait_until([&] { return assignment_size(client.get()) == topics->cnt; }));
    CHECK(next_message(client.get())->offset == offset);
  }
}

TEST_CASE("a member that polled too late during a rebalance commits only after it has unsubscribed") {
  const group_cluster brokers;
  const group_member member(brokers, "range", {{"session.timeout.ms", "1000"}, {"max.poll.interval.ms", "1000"}});
  const auto commit = [&] { return rd_kafka_commit(member.handle, list_of({{0, 0}}).get(), 0); };
  member.await_assignment(1);
  member.subscribe("t");
  await_queued(member.handle, 2);
  CHECK(commit() == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  CHECK(poll_until(member.handle, [&] { return commit() == 0; }));
}

TEST_CASE("without a callback, an eager assignment replaces manually assigned partitions of other topics") {
  const group_cluster brokers;
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "u", 2, 1) == 0);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}, "u").get()) == 0);
  CHECK(poll_until(client.get(), [&] { return assignment_size(client.get()) == 2; }));
}

TEST_CASE("a callback that declines its assignment completes the rebalance") {
  const group_cluster brokers;
  group_member member(brokers, "range");
  member.in_callback = [&](auto, auto*) { member.answer(revokes, nullptr); };
  REQUIRE(poll_until(member.handle, [&] { return !member.heard.empty(); }));
  REQUIRE(rd_kafka_unsubscribe(member.handle) == 0);
  CHECK(poll_until(member.handle, [&] { return member.heard == lines{"assign 1", "revoke 1"}; }));
}

TEST_CASE("close restarts the poll interval, but a member that is already late does not join again") {
  const bool is_late = GENERATE(false, true);
  const group_cluster brokers;
  const group_member member(brokers, "consumer", {{"max.poll.interval.ms", "3000"}});
  member.await_assignment(1);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(member.handle));
  (void)rd_kafka_queue_poll_callback(queue.get(), is_late ? 4000 : 1800);
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  REQUIRE(rd_kafka_consumer_close_queue(member.handle, queue.get()) == nullptr);
  (void)rd_kafka_poll(brokers.producer().get(), 1800);
  CHECK(request_times(brokers, consumer_group_heartbeat_api).empty() == is_late);
  CHECK((rd_kafka_commit(member.handle, list_of({{0, 0}}).get(), 0) != 0) == is_late);
}

TEST_CASE("a member loses its partitions if a callback in a non-blocking poll outlasts the poll interval") {
  const group_cluster brokers;
  group_member member(brokers, "range", {{"session.timeout.ms", "1000"}, {"max.poll.interval.ms", "1000"}});
  member.await_assignment(1);
  constexpr std::int16_t leave_group_api = 13;
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  bool is_lost = false;
  member.in_callback = [&](auto, auto*) {
    is_lost = wait_until([&] { return !request_times(brokers, leave_group_api).empty(); });
  };
  member.subscribe("t");
  const owned<rd_kafka_message_t> notice(rd_kafka_consumer_poll(member.handle, 0));
  CHECK(is_lost);
}

#undef EACH_PROTOCOL

}  // namespace
}  // namespace kafka::rdkafka_tests
