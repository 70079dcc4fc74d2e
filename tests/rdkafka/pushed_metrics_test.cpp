// SPDX-License-Identifier: Apache-2.0
// Client telemetry (KIP-714) with the mock cluster.
#include <cstddef>
#include <string>

#include <kafka/api_key.hpp>

#include "session.hpp"

namespace kafka::rdkafka_tests {
namespace {

std::size_t received(const cluster& in, api_key key) {
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(in.brokers.get(), &count);
  std::size_t out = 0;
  for (std::size_t at = 0; at < count; ++at) {
    if (rd_kafka_mock_request_api_key(all[at]) == static_cast<std::int16_t>(key)) ++out;
  }
  rd_kafka_mock_request_destroy_array(all, count);
  return out;
}

void request_all_metrics(const cluster& in, std::int64_t interval_ms) {
  std::string all = "*";
  char* names[] = {all.data()};
  REQUIRE(rd_kafka_mock_telemetry_set_requested_metrics(in.brokers.get(), names, 1) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(rd_kafka_mock_telemetry_set_push_interval(in.brokers.get(), interval_ms) == RD_KAFKA_RESP_ERR_NO_ERROR);
  rd_kafka_mock_start_request_tracking(in.brokers.get());
}

TEST_CASE("a handle pushes the metrics that the mock cluster requests, and once more when it is destroyed") {
  const cluster in;
  request_all_metrics(in, 1000);
  auto client = GENERATE(true, false) ? in.producer() : in.consumer();
  const struct rd_kafka_metadata* metadata = nullptr;
  REQUIRE(rd_kafka_metadata(client.get(), 1, nullptr, &metadata, 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  rd_kafka_metadata_destroy(metadata);
  REQUIRE(wait_until([&] { return received(in, api_key::push_telemetry) > 0; }));
  const std::size_t before = received(in, api_key::push_telemetry);
  client.reset();
  CHECK(wait_until([&] { return received(in, api_key::push_telemetry) > before; }));
  CHECK(received(in, api_key::get_telemetry_subscriptions) == 1);
}

TEST_CASE("a handle with enable.metrics.push=false sends no telemetry request") {
  const cluster in;
  request_all_metrics(in, 1);
  const auto client = in.producer({{"enable.metrics.push", "false"}});
  REQUIRE(cluster::send(client.get(), "v", 0) == RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  CHECK(received(in, api_key::get_telemetry_subscriptions) == 0);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
