// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/telemetry_machine.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "base/buffer_pool.hpp"
#include "base/error_parts.hpp"
#include "protocol/compression/compression.hpp"

namespace kafka::client {

namespace {

/// The defaults of brokers, for a subscription that is missing or has no valid value.
constexpr std::chrono::milliseconds default_push_interval = std::chrono::minutes(5);
constexpr std::size_t default_payload_max = std::size_t{1} << 20U;
/// Opening the telemetry connection at once would delay the application's first requests.
constexpr std::chrono::milliseconds start_delay{100};

constexpr unsigned bit_of(compression codec) noexcept {
  return 1U << static_cast<unsigned>(codec);
}

/// The first of the broker's codecs that this build has and that is not in the bit set `rejected`; otherwise no
/// compression.
compression choose_codec(const std::vector<std::int8_t>& accepted, unsigned rejected) noexcept {
  for (const std::int8_t number : accepted) {
    if (number < 0 || number > static_cast<std::int8_t>(compression::zstd)) continue;
    const auto codec = static_cast<compression>(number);
    if (protocol::compression_supported(codec) && (rejected & bit_of(codec)) == 0) return codec;
  }
  return compression::none;
}

}  // namespace

telemetry_machine::telemetry_machine(const connection_config& config, const telemetry_source& source,
                                     const std::function<timestamp_ms()>& wall_clock, std::uint64_t seed,
                                     steady_time now)
    : config_(config),
      source_(source),
      wall_clock_(wall_clock),
      random_(seed),
      meter_(now, wall_time_now()),
      due_(now + start_delay) {}

std::chrono::milliseconds telemetry_machine::interval() const noexcept {
  const std::chrono::milliseconds given(subscription_.push_interval_ms);
  return given.count() > 0 ? given : default_push_interval;
}

void telemetry_machine::want_id(operation_id operation, steady_time deadline) {
  waiting_.add(operation, {operation, {}}, deadline);
  // Brokers do not throttle a subscription request without a client instance id, so the caller need not wait for the
  // end of a long backoff.
  if (id_.is_zero()) due_ = steady_time::min();
}

void telemetry_machine::cancel(operation_id operation) {
  waiting_call* const call = waiting_.find(operation);
  if (!call) return;
  call->failure = client_errc::cancelled;
  waiting_.set_deadline(operation, steady_time::min());
}

void telemetry_machine::close(const error& why) {
  is_closed_ = true;
  for (waiting_call& call : waiting_) {
    call.failure = why;
    waiting_.set_deadline(call.operation, steady_time::min());
  }
}

void telemetry_machine::push_last(steady_time until) {
  if (!subscription_.requested_metrics.empty()) terminate_by_ = until;
  failures_ = std::min(failures_, 1U);
}

error telemetry_machine::why_no_id(const turn& core) const {
  if (is_stopped_) return last_failure_;
  if (const error& rejected = core.brokers.why_refused(any_node, core.now)) return rejected;
  if (core.brokers.connections_created() == 0 || core.brokers.offers_telemetry()) return {};
  return {client_errc::unsupported_version,
          "the brokers do not support GetTelemetrySubscriptions: that requires Kafka 3.7 or later with a client "
          "telemetry plugin in metric.reporters"};
}

void telemetry_machine::complete_calls(const turn& core) {
  const error of_all = id_.is_zero() ? why_no_id(core) : error();
  const auto complete = [&](const waiting_call& call, const error& otherwise) {
    const error& why = call.failure ? call.failure : otherwise;
    core.ids.push_back({call.operation, why ? uuid() : id_, why});
  };
  if (of_all || is_stopped_ || !id_.is_zero()) {
    for (const waiting_call& call : std::exchange(waiting_, {})) complete(call, of_all);
    return;
  }
  const error& cause = last_failure_ ? last_failure_ : core.brokers.last_failure();
  for (const operation_id id : waiting_.due(core.now)) {
    const error late(client_errc::timed_out,
                     "no broker has assigned a client instance id" + (cause ? ": " + cause.message() : std::string()));
    complete(waiting_.take(id), error_parts::caused_by(cause, late));
  }
}

bool telemetry_machine::choose_broker(const turn& core) {
  const std::uint64_t news = core.brokers.connections_created() + core.topics.view().version;
  // Repeating a rejected login may lock the account, so telemetry waits until another connection has succeeded.
  const std::uint64_t connections = core.brokers.connections_created();
  if (last_failure_ == client_errc::authentication_failed && login_rejected_at_ == 0) login_rejected_at_ = connections;
  const bool is_pointless = connections > 0 && (login_rejected_at_ == connections || !core.brokers.offers_telemetry());
  if (blocked_at_ == news || is_pointless || core.brokers.is_login_in_doubt()) {
    blocked_at_ = news;
    return false;
  }
  const std::int32_t chosen = core.brokers.choose_for_telemetry(node_, failures_ > 0, random_);
  blocked_at_ = chosen < 0 ? news : 0;
  if (chosen < 0) {
    const bool knows_none = core.topics.answered() == 0 && core.topics.asked() == 0;
    if (knows_none && !is_closed_) core.topics.invalidate();
    return false;
  }
  if (std::exchange(node_, chosen) != chosen) core.brokers.close_telemetry(chosen, core.out);
  return true;
}

protocol::push_telemetry_request telemetry_machine::make_push(const turn& core) {
  const std::string payload =
      meter_.collect(source_, {subscription_.requested_metrics, subscription_.delta_temporality, bytes_max_,
                               core.brokers.connections_created(), core.now, wall_time_now()});
  std::span<const std::byte> bytes = std::as_bytes(std::span(payload));
  sent_bytes_ = bytes.size();
  sent_codec_ = choose_codec(subscription_.accepted_compression_types, rejected_codecs_);
  buffer_pool pool(0);
  protocol::growable_buffer compressed(pool);
  // The broker's size limit applies before and after decompression, so the payload is sent compressed only if that
  // makes it smaller.
  if (sent_codec_ != compression::none && !bytes.empty() &&
      !protocol::compress(sent_codec_, protocol::compression_level_default, bytes, compressed) &&
      compressed.size() < bytes.size()) {
    bytes = compressed.span();
  } else {
    sent_codec_ = compression::none;
  }
  return {.client_instance_id = id_,
          .subscription_id = subscription_.subscription_id,
          .terminating = is_closed_,
          .compression_type = static_cast<std::int8_t>(sent_codec_),
          .metrics = shared_bytes::copy_of(bytes)};
}

void telemetry_machine::step(const turn& core) {
  if (!waiting_.empty()) complete_calls(core);
  if (core.now >= terminate_by_) is_stopped_ = true;
  if (is_stopped_ || in_flight_ != request_kind::none) return;
  if (is_closed_ ? !is_terminating() : core.now < due_) return;
  // A client that closes does not wait for a broker that it knows to be unreachable.
  if (!choose_broker(core) || (is_closed_ && core.brokers.why_unreachable(node_))) {
    is_stopped_ = is_closed_;
    return;
  }
  outgoing request{.from = owner::telemetry,
                   .id = core.next_id++,
                   .node = node_,
                   .lane = lane::telemetry,
                   .request = {},
                   .deadline = std::min(core.now + config_.request_timeout, terminate_by_)};
  // A closing client cannot wait for the push interval. It therefore requests a subscription only if a broker has
  // rejected a push for its subscription id or codec, because brokers then accept that request at once.
  if (needs_subscription_ && (!is_closed_ || waits_whole_interval_)) {
    in_flight_ = request_kind::subscription;
    request.request = remote(protocol::get_telemetry_subscriptions_request{.client_instance_id = id_});
  } else {
    in_flight_ = is_closed_ ? request_kind::last_push : request_kind::push;
    request.request = remote(make_push(core));
  }
  core.requests.push_back(std::move(request));
}

void telemetry_machine::on_reply(reply& answer, steady_time now, network_actions& out) {
  auto* const subscription = response_to<protocol::get_telemetry_subscriptions_request>(answer.response);
  const auto* const pushed = response_to<protocol::push_telemetry_request>(answer.response);
  if (answer.failure || !(subscription || pushed)) {
    on_failure(answer, now);
  } else if (const std::int16_t code = subscription ? subscription->error_code : pushed->error_code; code != 0) {
    failures_ = 0;
    const char* const request = subscription ? "GetTelemetrySubscriptions to " : "PushTelemetry to ";
    on_rejection(error(static_cast<broker_errc>(code)).with_context(request + answer.broker), now, out);
  } else {
    failures_ = 0;
    last_failure_ = {};
    due_ = now + interval();
    if (subscription) on_subscription(*subscription, now, out);
    if (in_flight_ == request_kind::last_push) is_stopped_ = true;
  }
  in_flight_ = request_kind::none;
  login_rejected_at_ = 0;
  if (last_failure_ && !is_stopped_) out.log.push_back({log_level::debug, "telemetry: " + last_failure_.message()});
}

void telemetry_machine::on_subscription(protocol::get_telemetry_subscriptions_response& response, steady_time now,
                                        network_actions& out) {
  if (id_.is_zero()) {
    id_ = response.client_instance_id;
    if (id_.is_zero()) return;  // no push would be accepted
    out.log.push_back({log_level::debug, "telemetry: the client instance id is " + id_.str()});
  }
  if (bytes_max_ == 0 || response.telemetry_max_bytes != subscription_.telemetry_max_bytes) {
    bytes_max_ =
        response.telemetry_max_bytes > 0 ? static_cast<std::size_t>(response.telemetry_max_bytes) : default_payload_max;
  }
  subscription_ = std::move(response);
  needs_subscription_ = subscription_.requested_metrics.empty();
  if (needs_subscription_ && is_closed_) is_stopped_ = true;
  // Spreads the first pushes of clients that start together over 0.8 to 1.2 intervals, as in librdkafka. With
  // `waits_whole_interval_`, the range is 1 to 1.2 intervals.
  const steady_time::duration fifth = std::chrono::duration_cast<steady_time::duration>(interval()) / 5;
  const steady_time::duration::rep fifths = std::exchange(waits_whole_interval_, false) ? 1 : 2;
  const steady_time::duration jitter(random_.below(static_cast<std::uint64_t>((fifths * fifth).count())));
  due_ = now + interval();
  if (!needs_subscription_) due_ += fifth - jitter;
}

void telemetry_machine::on_rejection(const error& why, steady_time now, network_actions& out) {
  const bool is_push = in_flight_ != request_kind::subscription;
  if (is_push) meter_.roll_back();
  last_failure_ = why;
  needs_subscription_ = true;
  due_ = now + interval();
  waits_whole_interval_ = false;
  if (why == broker_errc::invalid_request || why == broker_errc::invalid_record ||
      why == broker_errc::unsupported_version) {
    is_stopped_ = true;
    if (!is_closed_) out.log.push_back({log_level::warning, "no longer pushing client metrics: " + why.message()});
  } else if (in_flight_ == request_kind::last_push) {
    is_stopped_ = true;  // the broker accepts nothing after a terminating push, even after a rejected one
  } else if (is_push &&
             (why == broker_errc::unknown_subscription_id || why == broker_errc::unsupported_compression_type)) {
    if (why == broker_errc::unsupported_compression_type) rejected_codecs_ |= bit_of(sent_codec_);
    waits_whole_interval_ = true;
    due_ = now;
  } else if (is_push && why == broker_errc::telemetry_too_large) {
    bytes_max_ = std::max<std::size_t>(sent_bytes_ / 2, 1);
  }
}

void telemetry_machine::on_failure(const reply& answer, steady_time now) {
  last_failure_ = answer.failure;
  const bool is_push = in_flight_ != request_kind::subscription;
  if (is_push && answer.outcome != write_outcome::not_written) {
    // The broker may have received the push. So the meter is not rolled back, or the push's deltas could be counted
    // twice.
    due_ = now + interval();
    if (in_flight_ == request_kind::last_push) is_stopped_ = true;
  } else {
    if (is_push) meter_.roll_back();
    const backoff pause{std::chrono::milliseconds(100), default_push_interval};
    due_ = now + pause.wait(failures_, random_);
  }
  // A client that closes tries one more broker, without a pause.
  if (++failures_ > 1 && is_closed_) is_stopped_ = true;
}

steady_time telemetry_machine::deadline() const noexcept {
  steady_time first = is_terminating() ? terminate_by_ : never;
  if (!is_stopped_ && !is_closed_ && in_flight_ == request_kind::none && blocked_at_ == 0) first = due_;
  return std::min(first, waiting_.deadline());
}

}  // namespace kafka::client
