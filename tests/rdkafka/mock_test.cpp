// SPDX-License-Identifier: Apache-2.0
// What clients see after a test has steered the mock cluster.
#include <algorithm>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

constexpr std::int16_t number_of(api_key key) {
  return static_cast<std::int16_t>(key);
}

std::shared_ptr<const struct rd_kafka_metadata> metadata_of(const owned<rd_kafka_t>& client) {
  const struct rd_kafka_metadata* all = nullptr;
  REQUIRE(rd_kafka_metadata(client.get(), 1, nullptr, &all, patient_ms) == no_error);
  return keep(all, rd_kafka_metadata_destroy);
}

/// The brokers that have received requests of this kind since tracking began, in order.
std::vector<std::int32_t> receivers(const cluster& in, api_key key) {
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(in.brokers.get(), &count);
  std::vector<std::int32_t> out;
  for (std::size_t at = 0; at < count; ++at) {
    if (rd_kafka_mock_request_api_key(all[at]) == number_of(key)) out.push_back(rd_kafka_mock_request_id(all[at]));
  }
  rd_kafka_mock_request_destroy_array(all, count);
  return out;
}

rd_kafka_resp_err_t commit_one(const owned<rd_kafka_t>& client) {
  return rd_kafka_commit(client.get(), list_of({{0, 1}}).get(), 0);
}

TEST_CASE("a client with test.mock.num.brokers has a mock cluster, whose brokers can be added and removed") {
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"test.mock.num.brokers", "3"}, {"log_level", "0"}}));
  rd_kafka_mock_cluster_t* const mock = rd_kafka_handle_mock_cluster(client.get());
  REQUIRE(mock);
  CHECK(rd_kafka_mock_cluster_handle(mock) == client.get());
  REQUIRE(rd_kafka_mock_broker_add(mock, 7) == no_error);
  CHECK(rd_kafka_mock_broker_add(mock, 7) == invalid_arg);
  REQUIRE(rd_kafka_mock_broker_decommission(mock, 2) == no_error);
  REQUIRE(rd_kafka_mock_broker_remove_from_metadata(mock, 3) == no_error);
  REQUIRE(rd_kafka_mock_broker_set_rack(mock, 7, "north") == no_error);
  rd_kafka_mock_broker_set_host_port(mock, 7, "localhost", metadata_of(client)->brokers[1].port);
  rd_kafka_mock_set_controller_id(mock, 7);
  const owned<rd_kafka_queue_t> results(rd_kafka_queue_new(client.get()));
  rd_kafka_DescribeCluster(client.get(), nullptr, results.get());
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(results.get(), patient_ms));
  REQUIRE(items_of(rd_kafka_DescribeCluster_result_nodes, event.get()).size() == 2);
  const rd_kafka_Node_t* const controller = rd_kafka_DescribeCluster_result_controller(event.get());
  CHECK(text_or_null(rd_kafka_Node_host(controller)) == "localhost");
  CHECK(text_or_null(rd_kafka_Node_rack(controller)) == "north");
}

TEST_CASE("metadata of the mock cluster show the leaders and errors that were set, and no deleted topic") {
  const cluster in(1, 2);
  const auto client = in.producer();
  REQUIRE(rd_kafka_mock_partition_set_leader(in.brokers.get(), "t", 0, 2) == no_error);
  REQUIRE(rd_kafka_mock_partition_push_leader_response(in.brokers.get(), "t", 0, 1, 99) == no_error);
  CHECK(metadata_of(client)->topics[0].partitions[0].leader == 1);
  CHECK(metadata_of(client)->topics[0].partitions[0].leader == 2);
  rd_kafka_mock_topic_set_error(in.brokers.get(), "t", RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  CHECK(metadata_of(client)->topics[0].err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  REQUIRE(rd_kafka_mock_topic_delete(in.brokers.get(), "t") == no_error);
  CHECK(metadata_of(client)->topic_cnt == 0);
}

TEST_CASE("the mock cluster returns injected errors in order until they are cleared") {
  const cluster in;
  const auto client = in.consumer({{"log_level", "0"}});
  const std::int16_t key = number_of(api_key::offset_commit);
  const rd_kafka_resp_err_t planned[] = {RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE,
                                         RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED};
  rd_kafka_mock_push_request_errors_array(in.brokers.get(), key, 2, planned);
  REQUIRE(rd_kafka_mock_broker_push_request_error_rtts(in.brokers.get(), 1, key, 1,
                                                       RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE, 1) == no_error);
  std::size_t count = 0;
  REQUIRE(rd_kafka_mock_broker_error_stack_cnt(in.brokers.get(), 1, key, &count) == no_error);
  CHECK(count == 1);
  CHECK(commit_one(client) == RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE);
  CHECK(commit_one(client) == planned[0]);
  rd_kafka_mock_clear_request_errors(in.brokers.get(), key);
  CHECK(commit_one(client) == no_error);
  REQUIRE(rd_kafka_mock_set_apiversion(in.brokers.get(), key, -1, -1) == no_error);
  CHECK(commit_one(in.consumer({{"log_level", "0"}})) == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE);
}

/// A configuration whose client appends the throttle times that it hears of to `heard`.
rd_kafka_conf_t* noting_throttles(rd_kafka_conf_t* conf, std::vector<int>& heard) {
  rd_kafka_conf_set_opaque(conf, &heard);
  rd_kafka_conf_set_throttle_cb(conf, [](rd_kafka_t*, const char*, std::int32_t, int time_ms, void* to) {
    static_cast<std::vector<int>*>(to)->push_back(time_ms);
  });
  return conf;
}

/// The times between the tracked requests of this kind, in milliseconds.
std::vector<std::int64_t> gaps_between(const cluster& in, api_key key) {
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(in.brokers.get(), &count);
  std::vector<std::int64_t> out;
  std::optional<std::int64_t> previous_us;
  for (std::size_t at = 0; at < count; ++at) {
    if (rd_kafka_mock_request_api_key(all[at]) != number_of(key)) continue;
    const std::int64_t time_us = rd_kafka_mock_request_timestamp(all[at]);
    if (previous_us) out.push_back((time_us - *previous_us) / 1000);
    previous_us = time_us;
  }
  rd_kafka_mock_request_destroy_array(all, count);
  return out;
}

TEST_CASE("a broker of the mock cluster throttles its next requests for the times that were pushed, in order") {
  const cluster in(1, 2);
  const std::int16_t key = number_of(api_key::produce);
  REQUIRE(rd_kafka_mock_partition_set_leader(in.brokers.get(), "t", 0, 1) == no_error);
  REQUIRE(rd_kafka_mock_broker_push_request_throttle(in.brokers.get(), 2, key, 1, 900) == no_error);
  REQUIRE(rd_kafka_mock_broker_push_request_throttle(in.brokers.get(), 1, key, 2, 300, 0) == no_error);
  REQUIRE(rd_kafka_mock_broker_push_request_throttle(in.brokers.get(), 1, key, 1, 200) == no_error);
  rd_kafka_mock_start_request_tracking(in.brokers.get());
  std::vector<int> heard;
  const auto client = make_client(RD_KAFKA_PRODUCER, noting_throttles(in.conf(), heard));
  for (int sent = 0; sent < 4; ++sent) {
    REQUIRE(cluster::send(client.get(), "v") == no_error);
    REQUIRE(rd_kafka_flush(client.get(), patient_ms) == no_error);
  }
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 100), heard.size() >= 4; }));
  CHECK(heard == std::vector{300, 0, 200, 0});
  const std::vector<std::int64_t> gaps = gaps_between(in, api_key::produce);
  REQUIRE(gaps.size() == 3);
  CHECK(gaps[0] >= 300);
  CHECK(gaps[2] >= 200);
}

TEST_CASE("a throttled fetch of the mock cluster returns no messages, and a later one returns all") {
  const cluster in;
  in.fill(2);
  REQUIRE(rd_kafka_mock_broker_push_request_throttle(in.brokers.get(), 1, number_of(api_key::fetch), 2, 300, 200) ==
          no_error);
  const auto client = in.consumer();
  const auto begin = std::chrono::steady_clock::now();
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == no_error);
  CHECK(next_message(client.get())->offset == 0);
  CHECK(std::chrono::steady_clock::now() - begin >= std::chrono::milliseconds(500));
  CHECK(next_message(client.get())->offset == 1);
}

TEST_CASE("the mock cluster keeps no throttle time of a call with a wrong argument") {
  const cluster in;
  rd_kafka_mock_cluster_t* const mock = in.brokers.get();
  const std::int16_t key = number_of(api_key::produce);
  CHECK(rd_kafka_mock_broker_push_request_throttle(mock, 9, key, 1, 5) == RD_KAFKA_RESP_ERR__UNKNOWN_BROKER);
  CHECK(rd_kafka_mock_broker_push_request_throttle(nullptr, 1, key, 1, 5) == invalid_arg);
  CHECK(rd_kafka_mock_broker_push_request_throttle(mock, 1, 9999, 1, 5) == invalid_arg);
  CHECK(rd_kafka_mock_broker_push_request_throttle(mock, 1, key, 0) == invalid_arg);
  CHECK(rd_kafka_mock_broker_push_request_throttle(mock, 1, key, 2, 5, -1) == invalid_arg);
  REQUIRE(rd_kafka_mock_broker_push_request_throttle(mock, 1, key, 1, 7) == no_error);
  std::vector<int> heard;
  const auto client = make_client(RD_KAFKA_PRODUCER, noting_throttles(in.conf(), heard));
  REQUIRE(cluster::send(client.get(), "v") == no_error);
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 100), !heard.empty(); }));
  CHECK(heard == std::vector{7});
}

TEST_CASE("the mock cluster records requests while it tracks them, such as the retry after an error of a partition") {
  const cluster in;
  REQUIRE(rd_kafka_mock_partition_push_request_errors(in.brokers.get(), "t", 0, number_of(api_key::produce), 1,
                                                      RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS) == no_error);
  rd_kafka_mock_start_request_tracking(in.brokers.get());
  in.fill(1);
  CHECK(receivers(in, api_key::produce) == std::vector<std::int32_t>{1, 1});
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(in.brokers.get(), &count);
  CHECK(rd_kafka_mock_request_timestamp(all[0]) < rd_kafka_mock_request_timestamp(all[count - 1]));
  std::for_each(all, all + count, rd_kafka_mock_request_destroy);
  rd_kafka_mem_free(nullptr, static_cast<void*>(all));
  rd_kafka_mock_clear_requests(in.brokers.get());
  CHECK(receivers(in, api_key::produce).empty());
  rd_kafka_mock_stop_request_tracking(in.brokers.get());
  in.fill(1);
  CHECK(receivers(in, api_key::produce).empty());
}

TEST_CASE("a consumer of the mock cluster starts after deleted records, and reads from the follower that was set") {
  const cluster in(1, 2);
  REQUIRE(rd_kafka_mock_partition_set_leader(in.brokers.get(), "t", 0, 1) == no_error);
  in.fill(3);
  REQUIRE(rd_kafka_mock_partition_delete_records(in.brokers.get(), "t", 0, 1) == no_error);
  REQUIRE(rd_kafka_mock_partition_set_follower(in.brokers.get(), "t", 0, 2) == no_error);
  REQUIRE(rd_kafka_mock_partition_set_follower_wmarks(in.brokers.get(), "t", 0, 1, 2) == no_error);
  rd_kafka_mock_start_request_tracking(in.brokers.get());
  const auto client = in.consumer({{"client.rack", "north"}, {"fetch.wait.max.ms", "10"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_BEGINNING}}).get()) == no_error);
  CHECK(next_message(client.get())->offset == 1);
  CHECK(receivers(in, api_key::fetch).back() == 2);
}

TEST_CASE("the coordinator of a mock cluster stays where it is while brokers go down, unless it is set") {
  const cluster in(1, 3);
  const auto coordinator = [&] {
    rd_kafka_mock_start_request_tracking(in.brokers.get());
    REQUIRE(commit_one(in.consumer({{"log_level", "0"}})) == no_error);
    return receivers(in, api_key::offset_commit).back();
  };
  const std::int32_t first = coordinator();
  for (const std::int32_t other : {first % 3 + 1, (first + 1) % 3 + 1}) {
    REQUIRE(rd_kafka_mock_broker_set_down(in.brokers.get(), other) == no_error);
    CHECK(coordinator() == first);
    REQUIRE(rd_kafka_mock_broker_set_up(in.brokers.get(), other) == no_error);
  }
  REQUIRE(rd_kafka_mock_broker_set_down(in.brokers.get(), first) == no_error);
  CHECK(rd_kafka_committed(in.consumer({{"log_level", "0"}}).get(), list_of({{0, 0}}).get(), 300) != no_error);
  REQUIRE(rd_kafka_mock_coordinator_set(in.brokers.get(), "group", "g", first % 3 + 1) == no_error);
  CHECK(coordinator() == first % 3 + 1);
}

TEST_CASE("a classic group of the mock cluster forms after the initial delay") {
  const cluster in;
  in.fill(1);
  rd_kafka_mock_group_initial_rebalance_delay_ms(in.brokers.get(), 300);
  const auto client = in.consumer();
  const auto begin = std::chrono::steady_clock::now();
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{0, 0}}).get()) == no_error);
  next_message(client.get());
  CHECK(std::chrono::steady_clock::now() - begin >= std::chrono::milliseconds(300));
}

TEST_CASE("members of the mock cluster send heartbeats at the set interval, and expire after the set timeout") {
  const cluster in;
  in.fill(1);
  rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(in.brokers.get(), 20);
  rd_kafka_mock_set_group_consumer_session_timeout_ms(in.brokers.get(), 1000);
  // A static member keeps its partitions when it leaves, until its session ends.
  const auto read_as = [&](const char* instance) {
    auto client =
        in.consumer({{"group.protocol", "consumer"}, {"group.instance.id", instance}, {"enable.auto.commit", "false"}});
    REQUIRE(rd_kafka_subscribe(client.get(), list_of({{0, 0}}).get()) == no_error);
    next_message(client.get());
    return client;
  };
  read_as("first");
  rd_kafka_mock_start_request_tracking(in.brokers.get());
  const auto begin = std::chrono::steady_clock::now();
  const auto second = read_as("second");
  CHECK(std::chrono::steady_clock::now() - begin < std::chrono::seconds(30));  // the default is 45 s
  // With the default interval, these would take longer than the wait.
  CHECK(wait_until([&] { return receivers(in, api_key::consumer_group_heartbeat).size() > 20; }));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
