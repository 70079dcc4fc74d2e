// SPDX-License-Identifier: Apache-2.0
// GetTelemetrySubscriptions and PushTelemetry, version 0. Unlike a broker, which leaves that to its plugin, this
// cluster decodes the payload, and rejects a malformed one with INVALID_RECORD.
#include "protocol/messages/telemetry.hpp"

#include <algorithm>
#include <utility>

#include "fake/cluster_state.hpp"
#include "fake/handlers.hpp"
#include "fake/otlp_reader.hpp"
#include "protocol/compression/compression.hpp"

namespace kafka::fake {

namespace {

broker_errc read_payload(call& one, const protocol::push_telemetry_request& request, fake_telemetry_push& out) {
  if (out.codec > compression::zstd || !protocol::compression_supported(out.codec))
    return broker_errc::unsupported_compression_type;
  const auto bytes_max = static_cast<std::size_t>(std::max(one.state().telemetry().subscription()->bytes_max, 0));
  std::span<const std::byte> bytes = request.metrics.span();
  if (bytes.size() > bytes_max) return broker_errc::telemetry_too_large;
  protocol::growable_buffer plain(one.state().buffers());
  if (out.codec != compression::none && !bytes.empty()) {
    if (protocol::decompress(out.codec, bytes, bytes_max, plain)) return broker_errc::invalid_record;
    bytes = plain.span();
  }
  const std::string_view payload(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  auto metrics = read_otlp(payload);
  if (!metrics) return broker_errc::invalid_record;
  out.payload = payload;
  out.metrics = *std::move(metrics);
  return broker_errc::none;
}

}  // namespace

void handle_get_telemetry_subscriptions(call& one) {
  telemetry_receiver& receiver = one.state().telemetry();
  uuid id = one.as<protocol::get_telemetry_subscriptions_request>()->client_instance_id;
  if (id.is_zero()) id = one.state().random_uuid();
  broker_errc code = one.forced_error();
  if (code == broker_errc::none) code = receiver.admit_subscription_request(one.node(), id, one.now().steady);
  protocol::get_telemetry_subscriptions_response response;
  response.error_code = static_cast<std::int16_t>(code);
  if (code != broker_errc::none) return one.answer(std::move(response));
  const fake_telemetry_subscription& wanted = *receiver.subscription();
  response.client_instance_id = id;
  response.subscription_id = receiver.subscription_id();
  for (const compression codec : wanted.codecs) {
    if (protocol::compression_supported(codec))
      response.accepted_compression_types.push_back(static_cast<std::int8_t>(codec));
  }
  response.push_interval_ms = static_cast<std::int32_t>(wanted.interval.count());
  response.telemetry_max_bytes = wanted.bytes_max;
  response.delta_temporality = wanted.delta_temporality;
  response.requested_metrics = wanted.metrics;
  one.answer(std::move(response));
}

void handle_push_telemetry(call& one) {
  const auto& request = *one.as<protocol::push_telemetry_request>();
  telemetry_receiver& receiver = one.state().telemetry();
  fake_telemetry_push push{.instance_id = request.client_instance_id,
                           .client_id = one.header().client_id,
                           .node = one.node(),
                           .arrived = one.now().steady,
                           .terminating = request.terminating,
                           .codec = static_cast<compression>(request.compression_type),
                           .rejected = one.forced_error()};
  if (push.rejected == broker_errc::none) push.rejected = receiver.admit_push(push, request.subscription_id);
  if (push.rejected == broker_errc::none) push.rejected = read_payload(one, request, push);
  protocol::push_telemetry_response response;
  response.error_code = static_cast<std::int16_t>(push.rejected);
  receiver.record(std::move(push), one.state().options().recorded_requests_max);
  one.answer(std::move(response));
}

}  // namespace kafka::fake
