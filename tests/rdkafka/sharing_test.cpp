// SPDX-License-Identifier: Apache-2.0
// Share consumers.
#include <array>
#include <set>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

using share_consumer = std::shared_ptr<rd_kafka_share_t>;
using batch = std::shared_ptr<rd_kafka_messages_t>;
using offsets = std::vector<std::int64_t>;

/// A cluster whose share groups read `t` from its start.
struct shared_cluster : cluster {
  explicit shared_cluster(int records) {
    rd_kafka_mock_sharegroup_set_auto_offset_reset(brokers.get(), 1);
    rd_kafka_mock_sharegroup_set_heartbeat_interval(brokers.get(), 50);
    for (int number = 0; number < records; ++number) fill(1);
  }

  [[nodiscard]] share_consumer member(const std::string& mode = "explicit",
                                      const char* poll_interval_ms = "300000") const {
    auto out = keep(rd_kafka_share_consumer_new(conf({{"group.id", "g"},
                                                      {"share.acknowledgement.mode", mode},
                                                      {"max.poll.interval.ms", poll_interval_ms},
                                                      {"fetch.wait.max.ms", "20"},
                                                      {"log_level", "0"}}),
                                                nullptr, 0),
                    rd_kafka_share_destroy);
    REQUIRE(rd_kafka_share_subscribe(out.get(), list_of({{0, 0}}).get()) == no_error);
    return out;
  }
};

batch next_batch(const share_consumer& from) {
  rd_kafka_messages_t* out = nullptr;
  REQUIRE(code_taken(rd_kafka_share_poll(from.get(), patient_ms, &out)) == no_error);
  return keep(out, rd_kafka_messages_destroy);
}

offsets offsets_in(const batch& all) {
  offsets out(rd_kafka_messages_count(all.get()));
  for (std::size_t at = 0; at < out.size(); ++at) out[at] = rd_kafka_messages_get(all.get(), at)->offset;
  return out;
}

void commit_now(const share_consumer& of) {
  rd_kafka_topic_partition_list_t* results = nullptr;
  REQUIRE(!rd_kafka_share_commit_sync(of.get(), patient_ms, &results));
  const owned<rd_kafka_topic_partition_list_t> owner(results);
  REQUIRE(results);
  CHECK(results->elems[0].err == no_error);
}

TEST_CASE("a share consumer gets a released record again, and no accepted or rejected one") {
  const shared_cluster in(3);
  const auto member = in.member();
  batch polled = next_batch(member);
  REQUIRE(offsets_in(polled) == offsets{0, 1, 2});
  CHECK(rd_kafka_messages_get(polled.get(), 3) == nullptr);
  CHECK(rd_kafka_share_acknowledge(member.get(), rd_kafka_messages_get(polled.get(), 0)) == no_error);
  commit_now(member);
  CHECK(rd_kafka_share_acknowledge_type(member.get(), rd_kafka_messages_get(polled.get(), 1),
                                        RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE) == no_error);
  rd_kafka_messages_t* early = nullptr;
  CHECK(code_taken(rd_kafka_share_poll(member.get(), 0, &early)) == RD_KAFKA_RESP_ERR__STATE);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), "t", 0, 9, RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT) ==
        RD_KAFKA_RESP_ERR__STATE);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), "t", 0, 2, RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT) == no_error);
  commit_now(member);
  polled = next_batch(member);
  REQUIRE(offsets_in(polled) == offsets{1});
  CHECK(rd_kafka_message_delivery_count(rd_kafka_messages_get(polled.get(), 0)) == 2);
}

TEST_CASE("the commit callback of a share consumer gets the accepted offsets, and may not call the consumer") {
  const shared_cluster in(2);
  struct report {
    offsets accepted;
    std::string topic;
    rd_kafka_resp_err_t of_inner_call = no_error;
  } heard;
  const auto member = in.member("implicit");
  const auto on_commit = [](rd_kafka_share_t* self, rd_kafka_share_partition_offsets_list_t* list,
                            rd_kafka_resp_err_t code, void* opaque) {
    report& to = *static_cast<report*>(opaque);
    if (code != no_error || rd_kafka_share_partition_offsets_list_count(list) != 1) return;
    const auto* const one = rd_kafka_share_partition_offsets_list_get(list, 0);
    const std::int64_t* const first = rd_kafka_share_partition_offsets_offsets(one);
    to.accepted.insert(to.accepted.end(), first, first + rd_kafka_share_partition_offsets_offsets_cnt(one));
    to.topic = rd_kafka_share_partition_offsets_partition(one)->topic;
    to.of_inner_call = rd_kafka_share_unsubscribe(self);
  };
  REQUIRE(!rd_kafka_share_set_acknowledgement_commit_cb(member.get(), on_commit, &heard));
  REQUIRE(offsets_in(next_batch(member)) == offsets{0, 1});
  REQUIRE(!rd_kafka_share_commit_async(member.get()));
  REQUIRE(!rd_kafka_share_consumer_close(member.get()));
  CHECK(heard.accepted == offsets{0, 1});
  CHECK(heard.topic == "t");
  CHECK(heard.of_inner_call == RD_KAFKA_RESP_ERR__STATE);
  rd_kafka_share_partition_offsets_list_destroy(nullptr);
}

TEST_CASE("a share consumer shows its subscription until it unsubscribes, and rejects calls after close") {
  const shared_cluster in(0);
  const auto member = in.member();
  const auto topic_count = [&] {
    rd_kafka_topic_partition_list_t* topics = nullptr;
    REQUIRE(rd_kafka_share_subscription(member.get(), &topics) == no_error);
    return owned<rd_kafka_topic_partition_list_t>(topics)->cnt;
  };
  CHECK(topic_count() == 1);
  REQUIRE(rd_kafka_share_unsubscribe(member.get()) == no_error);
  CHECK(topic_count() == 0);
  CHECK(rd_kafka_share_consumer_closed(member.get()) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(in.owner.get()));
  REQUIRE(!rd_kafka_share_consumer_close_queue(member.get(), queue.get()));
  CHECK(wait_until([&] { return rd_kafka_share_consumer_closed(member.get()) == 1; }));
  CHECK(rd_kafka_share_unsubscribe(member.get()) == RD_KAFKA_RESP_ERR__STATE);
  CHECK(code_taken(rd_kafka_share_set_log_queue(member.get(), queue.get())) == RD_KAFKA_RESP_ERR__NOT_CONFIGURED);
}

TEST_CASE("closing a share consumer that never polled calls the callbacks of its queued events", "[real_time]") {
  struct observed {
    rd_kafka_t* client = nullptr;
    int calls = 0;
  };
  // Leaving can complete before close begins to wait for it, so one attempt proves little.
  for (int attempt = 0; attempt < 200; ++attempt) {
    observed seen;
    rd_kafka_conf_t* const conf = conf_of({{"group.id", "g"}, {"statistics.interval.ms", "1"}, {"log_level", "0"}});
    rd_kafka_conf_set_opaque(conf, &seen);
    rd_kafka_conf_set_stats_cb(
        conf, [](rd_kafka_t*, char*, std::size_t, void* to) { return ++static_cast<observed*>(to)->calls, 0; });
    const auto on_new = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* to, char*, std::size_t) {
      static_cast<observed*>(to)->client = client;
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    REQUIRE(rd_kafka_conf_interceptor_add_on_new(conf, "observer", on_new, &seen) == no_error);
    const auto member = keep(rd_kafka_share_consumer_new(conf, nullptr, 0), rd_kafka_share_destroy);
    const owned<rd_kafka_queue_t> events(rd_kafka_queue_get_main(seen.client));
    REQUIRE(wait_until([&] { return rd_kafka_queue_length(events.get()) > 0; }));
    REQUIRE(!rd_kafka_share_consumer_close(member.get()));
    REQUIRE(seen.calls > 0);
  }
}

TEST_CASE("the records of a share consumer that stops polling go to another member when their locks expire") {
  const shared_cluster in(1);
  rd_kafka_mock_sharegroup_set_record_lock_duration(in.brokers.get(), 200);
  const auto stuck = in.member();
  const batch held = next_batch(stuck);
  const auto begin = std::chrono::steady_clock::now();
  CHECK(offsets_in(next_batch(in.member())) == offsets{0});
  CHECK(std::chrono::steady_clock::now() - begin < std::chrono::seconds(25));
}

TEST_CASE("share groups of the mock cluster honour the configured limits on locks and delivery attempts") {
  const shared_cluster in(2);
  rd_kafka_mock_sharegroup_set_max_record_locks(in.brokers.get(), 1);
  rd_kafka_mock_sharegroup_set_max_delivery_attempts(in.brokers.get(), 1);
  const auto member = in.member();
  REQUIRE(offsets_in(next_batch(member)) == offsets{0});
  REQUIRE(rd_kafka_share_acknowledge_offset(member.get(), "t", 0, 0, RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE) ==
          no_error);
  commit_now(member);
  CHECK(offsets_in(next_batch(member)) == offsets{1});
}

TEST_CASE("a share group of the mock cluster that reads committed records skips those of an aborted transaction") {
  const shared_cluster in(0);
  rd_kafka_mock_sharegroup_set_isolation_level(in.brokers.get(), 1);
  const auto writer = in.producer({{"transactional.id", "x"}});
  REQUIRE(!rd_kafka_init_transactions(writer.get(), patient_ms));
  REQUIRE(!rd_kafka_begin_transaction(writer.get()));
  REQUIRE(cluster::send(writer.get(), "aborted") == no_error);
  REQUIRE(rd_kafka_flush(writer.get(), patient_ms) == no_error);
  REQUIRE(!rd_kafka_abort_transaction(writer.get(), patient_ms));
  in.fill(1);
  CHECK(offsets_in(next_batch(in.member())) == offsets{2});
}

TEST_CASE("a full share group rejects a member, until the session of one that did not leave has ended") {
  const shared_cluster in(1);
  rd_kafka_mock_sharegroup_set_max_size(in.brokers.get(), 1);
  rd_kafka_mock_sharegroup_set_session_timeout(in.brokers.get(), 3000);
  rd_kafka_share_t* const first =
      rd_kafka_share_consumer_new(in.conf({{"group.id", "g"}, {"log_level", "0"}}), nullptr, 0);
  REQUIRE(rd_kafka_share_subscribe(first, list_of({{0, 0}}).get()) == no_error);
  next_batch(share_consumer(first, [](rd_kafka_share_t*) {}));
  const auto join = [&] {
    rd_kafka_messages_t* polled = nullptr;
    const rd_kafka_resp_err_t code = code_taken(rd_kafka_share_poll(in.member().get(), patient_ms, &polled));
    rd_kafka_messages_destroy(polled);
    return code;
  };
  CHECK(join() == RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED);
  REQUIRE(!rd_kafka_share_destroy_flags(first, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE));
  in.fill(1);
  CHECK(wait_until([&] { return join() == no_error; }));
}

TEST_CASE("a share consumer gets no records while the mock cluster has no session left for it") {
  const shared_cluster in(1);
  rd_kafka_mock_sharegroup_set_max_fetch_sessions(in.brokers.get(), 1);
  const auto first = in.member("implicit");
  next_batch(first);
  commit_now(first);
  in.fill(1);
  const auto second = in.member();
  rd_kafka_messages_t* polled = nullptr;
  code_taken(rd_kafka_share_poll(second.get(), 500, &polled));
  CHECK(polled == nullptr);
  REQUIRE(!rd_kafka_share_consumer_close(first.get()));
  CHECK(offsets_in(next_batch(second)) == offsets{1});
}

TEST_CASE("a share consumer authenticates with a token or password that is set later") {
  fake_cluster brokers({.security = {.protocol = security_protocol::sasl_plaintext, .users = {{"ann", "right"}}}});
  brokers.create_topic("t");
  const std::string mechanism = GENERATE("OAUTHBEARER", "PLAIN");
  const auto member = keep(rd_kafka_share_consumer_new(conf_for(brokers, {{"group.id", "g"},
                                                                          {"security.protocol", "sasl_plaintext"},
                                                                          {"sasl.mechanism", mechanism},
                                                                          {"sasl.username", "ann"},
                                                                          {"sasl.password", "wrong"},
                                                                          {"enable_sasl_queue", "true"}}),
                                                       nullptr, 0),
                           rd_kafka_share_destroy);
  const bool has_tokens = mechanism == "OAUTHBEARER";
  CHECK((owned<rd_kafka_queue_t>(rd_kafka_share_queue_get_sasl(member.get())) != nullptr) == has_tokens);
  CHECK((code_taken(rd_kafka_share_sasl_background_callbacks_enable(member.get())) == no_error) == has_tokens);
  const rd_kafka_resp_err_t expected = has_tokens ? no_error : RD_KAFKA_RESP_ERR__STATE;
  CHECK(rd_kafka_share_oauthbearer_set_token_failure(member.get(), "not yet") == expected);
  CHECK(rd_kafka_share_oauthbearer_set_token(member.get(), "token", 4'000'000'000'000, "ann", nullptr, 0, nullptr, 0) ==
        expected);
  REQUIRE(!rd_kafka_share_sasl_set_credentials(member.get(), "ann", "right"));
  REQUIRE(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}}).get()) == no_error);
  CHECK(wait_until([&] { return brokers.login_count() > 0; }));
}

/// Drops the messages.
rd_kafka_resp_err_t share_poll_code(const share_consumer& of, int timeout_ms = patient_ms) {
  rd_kafka_messages_t* polled = nullptr;
  const rd_kafka_resp_err_t code = code_taken(rd_kafka_share_poll(of.get(), timeout_ms, &polled));
  rd_kafka_messages_destroy(polled);
  return code;
}

TEST_CASE("a share consumer rejects the settings and callbacks of other consumers") {
  const cluster in;
  const auto with = [&](const char* name = "log_level", const char* value = "0") {
    return in.conf({{"group.id", "g"}, {name, value}});
  };
  const std::array wrong{with(),
                         with(),
                         with(),
                         with(),
                         with("auto.offset.reset", "earliest"),
                         with("enable.auto.commit", "true"),
                         with("share.acknowledgement.mode", "other")};
  rd_kafka_conf_set_rebalance_cb(wrong[0], [](auto...) {});
  rd_kafka_conf_set_offset_commit_cb(wrong[1], [](auto...) {});
  rd_kafka_conf_set_consume_cb(wrong[2], [](auto...) {});
  rd_kafka_conf_set_events(wrong[3], RD_KAFKA_EVENT_REBALANCE);
  for (rd_kafka_conf_t* const conf : wrong) {
    REQUIRE(rd_kafka_share_consumer_new(conf, nullptr, 0) == nullptr);
    rd_kafka_conf_destroy(conf);
  }
  keep(rd_kafka_share_consumer_new(with("consume.callback.max.messages", "1"), nullptr, 0), rd_kafka_share_destroy);
}

TEST_CASE("the functions of share consumers reject null pointers and invalid arguments") {
  constexpr auto accept = RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
  const shared_cluster in(0);
  const auto member = in.member();
  const rd_kafka_message_t without_topic{};
  CHECK(rd_kafka_share_consumer_new(nullptr, nullptr, 0) == nullptr);
  CHECK(rd_kafka_share_unsubscribe(nullptr) == RD_KAFKA_RESP_ERR__STATE);
  CHECK(rd_kafka_share_consumer_closed(nullptr) == 0);
  CHECK(rd_kafka_share_destroy(nullptr) == nullptr);
  CHECK(rd_kafka_share_partition_offsets_list_get(nullptr, 0) == nullptr);
  CHECK(code_taken(rd_kafka_share_poll(member.get(), 0, nullptr)) == invalid_arg);
  CHECK(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}, {1, 0}}).get()) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge(member.get(), nullptr) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge(member.get(), &without_topic) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), nullptr, 0, 0, accept) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), "t", -1, 0, accept) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), "t", 0, -1, accept) == invalid_arg);
  CHECK(rd_kafka_share_acknowledge_offset(member.get(), "t", 0, 0, {}) == invalid_arg);
  const auto earlier = list_of({});
  for (rd_kafka_share_t* const of : {member.get(), static_cast<rd_kafka_share_t*>(nullptr)}) {
    rd_kafka_topic_partition_list_t* results = earlier.get();
    code_taken(rd_kafka_share_commit_sync(of, patient_ms, &results));
    CHECK(results == nullptr);
  }
}

TEST_CASE("acknowledgements and their results keep the same offset of different topics and partitions apart") {
  using places = std::multiset<std::string>;
  const shared_cluster in(1);
  REQUIRE(rd_kafka_mock_topic_create(in.brokers.get(), "u", 2, 1) == no_error);
  const auto writer = in.producer();
  for (const int partition : {0, 1})
    REQUIRE(!rd_kafka_producev(writer.get(), RD_KAFKA_V_TOPIC("u"), RD_KAFKA_V_PARTITION(partition), RD_KAFKA_V_END));
  REQUIRE(rd_kafka_flush(writer.get(), patient_ms) == no_error);
  places polled, committed, called_back;
  const auto member = in.member();
  const auto topics = list_of({{0, 0}});
  rd_kafka_topic_partition_list_add(topics.get(), "u", 0);
  REQUIRE(rd_kafka_share_subscribe(member.get(), topics.get()) == no_error);
  const auto on_commit = [](rd_kafka_share_t* self, rd_kafka_share_partition_offsets_list_t* list, auto, void* to) {
    const auto* where = rd_kafka_share_partition_offsets_partition(rd_kafka_share_partition_offsets_list_get(list, 0));
    static_cast<places*>(to)->insert(where->topic + std::to_string(where->partition));
    CHECK(rd_kafka_share_partition_offsets_list_get(list, 1) == nullptr);
    CHECK(code_taken(rd_kafka_share_destroy(self)) == RD_KAFKA_RESP_ERR__STATE);
  };
  REQUIRE(!rd_kafka_share_set_acknowledgement_commit_cb(member.get(), on_commit, &called_back));
  while (polled.size() < 3) {
    const batch all = next_batch(member);
    for (const auto& [topic, partition] : {std::pair{"t", 1}, std::pair{"v", 0}}) {
      CHECK(rd_kafka_share_acknowledge_offset(member.get(), topic, partition, 0,
                                              RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT) == RD_KAFKA_RESP_ERR__STATE);
    }
    for (std::size_t at = 0; const rd_kafka_message_t* const one = rd_kafka_messages_get(all.get(), at); ++at) {
      polled.insert(rd_kafka_topic_name(one->rkt) + std::to_string(one->partition));
      CHECK(rd_kafka_share_acknowledge(member.get(), one) == no_error);
    }
    rd_kafka_topic_partition_list_t* results = nullptr;
    REQUIRE(!rd_kafka_share_commit_sync(member.get(), patient_ms, &results));
    const auto owner = keep(results, rd_kafka_topic_partition_list_destroy);
    for (int at = 0; at < results->cnt; ++at)
      committed.insert(results->elems[at].topic + std::to_string(results->elems[at].partition));
  }
  CHECK(polled == places{"t0", "u0", "u1"});
  CHECK(committed == polled);
  CHECK(called_back == polled);
}

TEST_CASE("closing a share consumer releases a redelivered record without asking for the delivery limit again") {
  const shared_cluster in(1);
  const auto member = in.member();
  REQUIRE(rd_kafka_share_acknowledge_type(member.get(), rd_kafka_messages_get(next_batch(member).get(), 0),
                                          RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE) == no_error);
  const batch again = next_batch(member);
  REQUIRE(offsets_in(again) == offsets{0});
  constexpr std::int16_t describe_configs = 32;
  rd_kafka_mock_push_request_errors(in.brokers.get(), describe_configs, 1,
                                    RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED);
  CHECK(code_taken(rd_kafka_share_consumer_close(member.get())) == no_error);
}

TEST_CASE("destroying a share consumer sends its acknowledgements only if it also closes") {
  const bool closes = GENERATE(true, false);
  const shared_cluster in(2);
  rd_kafka_mock_sharegroup_set_record_lock_duration(in.brokers.get(), 2000);
  rd_kafka_share_t* const first = rd_kafka_share_consumer_new(
      in.conf({{"group.id", "g"}, {"share.acknowledgement.mode", "explicit"}, {"log_level", "0"}}), nullptr, 0);
  REQUIRE(rd_kafka_share_subscribe(first, list_of({{0, 0}}).get()) == no_error);
  const batch polled = next_batch(share_consumer(first, [](rd_kafka_share_t*) {}));
  REQUIRE(rd_kafka_share_acknowledge(first, rd_kafka_messages_get(polled.get(), 0)) == no_error);
  REQUIRE(!rd_kafka_share_destroy_flags(first, closes ? 0 : RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE));
  CHECK(offsets_in(next_batch(in.member())) == (closes ? offsets{1} : offsets{0, 1}));
}

TEST_CASE("a share consumer with a commit callback is closed when its queue is served, which may outlive it") {
  const bool is_destroyed = GENERATE(false, true);
  const shared_cluster in(1);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(in.owner.get()));
  int calls = 0;
  auto member = in.member();
  REQUIRE(!rd_kafka_share_set_acknowledgement_commit_cb(
      member.get(), [](auto*, auto*, auto, void* to) { ++*static_cast<int*>(to); }, &calls));
  REQUIRE(rd_kafka_share_acknowledge(member.get(), rd_kafka_messages_get(next_batch(member).get(), 0)) == no_error);
  REQUIRE(!rd_kafka_share_consumer_close_queue(member.get(), queue.get()));
  (void)rd_kafka_poll(in.producer().get(), 200);
  CHECK(rd_kafka_share_consumer_closed(member.get()) == 0);
  if (is_destroyed) member.reset();
  CHECK(wait_until([&] {
    return (void)rd_kafka_queue_poll_callback(queue.get(), 10),
           !member || rd_kafka_share_consumer_closed(member.get()) == 1;
  }));
  CHECK(calls == (is_destroyed ? 0 : 1));
}

TEST_CASE("a late poll of a share consumer fails once, counting from when it subscribed") {
  const shared_cluster in(0);
  const auto member = in.member("implicit", "1000");
  const auto work = [&] { (void)rd_kafka_poll(in.producer().get(), 1100); };
  work();
  CHECK(share_poll_code(member, 0) == RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED);
  CHECK(share_poll_code(member, 0) == no_error);
  REQUIRE(rd_kafka_share_unsubscribe(member.get()) == no_error);
  work();
  CHECK(share_poll_code(member, 0) == RD_KAFKA_RESP_ERR__STATE);
  work();
  REQUIRE(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}}).get()) == no_error);
  CHECK(share_poll_code(member, 0) == no_error);
}

TEST_CASE("a share consumer survives a topic that it may not read, but not a rejection by its group") {
  constexpr std::int16_t share_group_heartbeat_api = 76;
  const shared_cluster in(1);
  rd_kafka_mock_topic_set_error(in.brokers.get(), "t", RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  const auto member = in.member("implicit");
  CHECK(share_poll_code(member) == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  rd_kafka_mock_topic_set_error(in.brokers.get(), "t", no_error);
  REQUIRE(wait_until([&] { return share_poll_code(member) == no_error; }));
  rd_kafka_mock_push_request_errors(in.brokers.get(), share_group_heartbeat_api, 1,
                                    RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED);
  CHECK(share_poll_code(member) == RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED);
  CHECK(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}}).get()) == RD_KAFKA_RESP_ERR__FATAL);
  CHECK(rd_kafka_share_unsubscribe(member.get()) == no_error);
}

TEST_CASE("a commit callback that yields ends the poll of a share consumer") {
  const shared_cluster in(1);
  const auto member = in.member("implicit");
  REQUIRE(
      !rd_kafka_share_set_acknowledgement_commit_cb(member.get(), [](auto...) { rd_kafka_yield(nullptr); }, nullptr));
  next_batch(member);
  const auto begin = std::chrono::steady_clock::now();
  CHECK(share_poll_code(member) == no_error);
  CHECK(std::chrono::steady_clock::now() - begin < std::chrono::milliseconds(patient_ms));
}

TEST_CASE("a rejected login is not fatal for a share consumer") {
  fake_cluster brokers({.security = {.protocol = security_protocol::sasl_plaintext, .users = {{"ann", "right"}}}});
  const properties login{{"group.id", "g"},
                         {"security.protocol", "sasl_plaintext"},
                         {"sasl.mechanism", "PLAIN"},
                         {"sasl.username", "ann"},
                         {"sasl.password", "wrong"}};
  const auto member = keep(rd_kafka_share_consumer_new(conf_for(brokers, login), nullptr, 0), rd_kafka_share_destroy);
  REQUIRE(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}}).get()) == no_error);
  CHECK(share_poll_code(member, 2000) == no_error);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
