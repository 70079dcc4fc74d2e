// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_limits.hpp"

#include <algorithm>
#include <optional>

#include "client/config/bootstrap_servers.hpp"

namespace kafka::client {
namespace {

/// The default max.request.size of Java's producer.
constexpr std::size_t standard_record = 1U << 20U;
/// Without max.request.size, a request takes batches of more partitions up to this size.
constexpr std::size_t standard_request = 4U << 20U;
/// Event Hubs closes a connection when it receives a request of more than 1,046,528 bytes.
constexpr std::size_t event_hubs_request = 1'000'000;
/// A broker closes a connection for a request beyond its socket.request.max.bytes, whose default this is.
constexpr std::size_t broker_request = 100U << 20U;
/// The most room that is left for what a request adds to a single batch: the client id, the topic's name and the fixed
/// fields.
constexpr std::size_t framing_max = 1024;

}  // namespace

produce_limits limits_of(const producer_config& config) {
  std::optional<std::size_t> bound;
  if (config.request_bytes_max) {
    bound = static_cast<std::size_t>(*config.request_bytes_max);
  } else if (names_event_hubs(config.bootstrap_servers)) {
    bound = event_hubs_request;
  }
  if (bound) {
    const std::size_t batch = std::min(config.batch_bytes_max, *bound - std::min(framing_max, *bound / 4));
    return {.batch = batch, .record = *bound, .request = *bound, .letter = *bound};
  }
  const std::size_t record = std::max(standard_record, config.batch_bytes_max);
  return {.batch = config.batch_bytes_max,
          .record = record,
          .request = standard_request,
          .letter = std::max(record, broker_request - framing_max)};
}

}  // namespace kafka::client
