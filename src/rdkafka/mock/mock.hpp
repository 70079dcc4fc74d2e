// SPDX-License-Identifier: Apache-2.0
// The embedded cluster, with the ways of librdkafka's mock cluster: nothing happens that the test has not asked for.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <librdkafka/rdkafka_mock.h>

#include "fake/tcp_server.hpp"

struct rd_kafka_mock_cluster_s {
  /// Throws std::system_error if ports cannot be opened.
  rd_kafka_mock_cluster_s(rd_kafka_t* owner, int nodes);

  /// How to treat one request. The time is that of a round trip.
  struct plan {
    rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::chrono::milliseconds time{0};
  };
  /// What responses say of a partition, whatever is true.
  struct partition_plan {
    std::deque<kafka::fake::leadership> leaders;
    std::map<kafka::api_key, std::deque<rd_kafka_resp_err_t>> errors;
    std::int32_t follower = -1;
    std::int64_t follower_start = -1;
  };

  rd_kafka_t* const client;
  std::string bootstrap_servers;

  // Only on the server's thread.
  /// By node and API. Node 0: for all, when a node has no plan of its own.
  std::map<std::pair<std::int32_t, std::int16_t>, std::deque<plan>> planned;
  /// By node and API.
  std::map<std::pair<std::int32_t, kafka::api_key>, std::deque<std::chrono::milliseconds>> throttles;
  std::map<std::int32_t, std::chrono::milliseconds> latency;
  std::map<std::string, rd_kafka_resp_err_t> topic_errors;
  std::map<kafka::topic_partition, partition_plan> partitions;
  std::map<std::string, std::int32_t> coordinators;
  std::optional<std::int32_t> controller;
  bool tracks_requests = false;

  kafka::fake::tcp_server server;  // last: its thread ends first
};

namespace kafka::rdkafka {

/// The brokers for a client with test.mock.num.brokers. Throws if ports cannot be opened. A program that links the
/// archive and calls no function of the mock cluster gets the weak definition in client.cpp, which always throws.
/// So nothing else outside mock/ may name the constructor, the destructor or those functions.
[[nodiscard]] std::shared_ptr<rd_kafka_mock_cluster_t> start_mock_cluster(rd_kafka_t& client);

}  // namespace kafka::rdkafka
