// SPDX-License-Identifier: Apache-2.0
// Requests for partition 0 of a topic, to send through a wire_connection.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "base/buffer_pool.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/produce.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"

namespace kafka {

inline shared_bytes a_batch(std::string_view value, const protocol::producer_stamp& producer = {}) {
  static buffer_pool buffers;
  protocol::record_batch_writer writer(buffers, {});
  REQUIRE(writer.append(1000, bytes_view(), value));
  protocol::sealed_batch batch;
  protocol::record_batch_seal seal;
  seal.producer = producer;
  REQUIRE_FALSE(writer.seal(seal, batch));
  return batch.bytes();
}

inline protocol::produce_request producing(const uuid& topic, std::string_view value) {
  protocol::produce_request out;
  out.acks = -1;
  out.timeout_ms = 10'000;
  out.topic_data = {{"", topic, {{0, a_batch(value), {}}}, {}}};
  return out;
}

inline protocol::fetch_request fetching(const uuid& topic, std::int64_t offset, std::chrono::milliseconds wait) {
  protocol::fetch_request out;
  out.max_wait_ms = static_cast<std::int32_t>(wait.count());
  out.min_bytes = 1;
  out.topics = {{"", topic, {{}}, {}}};
  out.topics[0].partitions[0].fetch_offset = offset;
  out.topics[0].partitions[0].partition_max_bytes = 64U << 20U;
  return out;
}

inline broker_errc code_of(const protocol::produce_response& response) {
  return static_cast<broker_errc>(response.responses.at(0).partition_responses.at(0).error_code);
}

}  // namespace kafka
