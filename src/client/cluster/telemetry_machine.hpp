// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <kafka/config.hpp>

#include "base/backoff.hpp"
#include "base/timed_list.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/telemetry_meter.hpp"
#include "client/cluster/telemetry_source.hpp"
#include "protocol/messages/telemetry.hpp"

namespace kafka::client {

/// Gets the cluster's metrics subscription for this client, and pushes those metrics at its interval (KIP-714). Pure.
/// At most one request is in flight, on lane::telemetry. The machine keeps using the same broker until a request fails
/// or that broker becomes unusable. Apart from the log, failures reach the application only as results of want_id().
///
/// Brokers reject a request that comes within the interval after the previous one, except for the first push after a
/// subscription and the terminating push. Intervals therefore start when a response arrives.
class telemetry_machine {
 public:
  /// The arguments must outlive the machine. `wall_clock` may be null.
  telemetry_machine(const connection_config& config, const telemetry_source& source,
                    const std::function<timestamp_ms()>& wall_clock, std::uint64_t seed, steady_time now);

  [[nodiscard]] telemetry_meter& meter() noexcept { return meter_; }

  /// Adds a result to `turn::ids` when the client instance id is known or cannot be obtained, at `deadline` at the
  /// latest.
  void want_id(operation_id operation, steady_time deadline);
  void cancel(operation_id operation);
  /// Fails the calls that wait for the id. Nothing is sent any more, unless push_last() follows.
  void close(const error& why);
  /// After close(): sends the terminating push if the subscription has metrics, and gives up at `until`.
  void push_last(steady_time until);
  /// Whether push_last() has not finished yet.
  [[nodiscard]] bool is_terminating() const noexcept { return terminate_by_ != never && !is_stopped_; }

  struct turn {
    metadata& topics;
    broker_directory& brokers;
    steady_time now;
    request_id& next_id;
    std::vector<outgoing>& requests;
    network_actions& out;
    std::vector<instance_id_result>& ids;
  };
  void step(const turn& core);
  void on_reply(reply& answer, steady_time now, network_actions& out);
  [[nodiscard]] steady_time deadline() const noexcept;

 private:
  struct waiting_call {
    operation_id operation = 0;
    error failure;
  };

  /// Why no call can get an instance id; no error if waiting may help.
  [[nodiscard]] error why_no_id(const turn& core) const;
  void complete_calls(const turn& core);
  /// False if there is no broker to send to at present.
  [[nodiscard]] bool choose_broker(const turn& core);
  [[nodiscard]] protocol::push_telemetry_request make_push(const turn& core);
  void on_subscription(protocol::get_telemetry_subscriptions_response& response, steady_time now, network_actions& out);
  void on_rejection(const error& why, steady_time now, network_actions& out);
  void on_failure(const reply& answer, steady_time now);
  [[nodiscard]] std::chrono::milliseconds interval() const noexcept;
  [[nodiscard]] timestamp_ms wall_time_now() const { return wall_clock_ ? wall_clock_() : 0; }

  const connection_config& config_;
  const telemetry_source& source_;
  const std::function<timestamp_ms()>& wall_clock_;
  random_source random_;
  telemetry_meter meter_;

  uuid id_;
  protocol::get_telemetry_subscriptions_response subscription_;
  bool needs_subscription_ = true;
  /// Set after a push was rejected for its subscription id or codec. The broker counts that push too, so the first push
  /// for the next subscription must wait for a whole interval.
  bool waits_whole_interval_ = false;
  /// Bit N: a broker has rejected codec N.
  unsigned rejected_codecs_ = 0;
  /// The size limit for a payload. It is lowered when a broker rejects a payload as too large.
  std::size_t bytes_max_ = 0;

  /// The broker in use, or the one that failed last; -1 at first.
  std::int32_t node_ = -1;
  unsigned failures_ = 0;
  steady_time due_;
  /// While no broker can be used: the sum of the metadata version and the number of created connections at the last
  /// attempt. A broker is chosen again when that sum has grown. Otherwise 0.
  std::uint64_t blocked_at_ = 0;
  enum class request_kind : std::uint8_t { none, subscription, push, last_push };
  request_kind in_flight_ = request_kind::none;
  compression sent_codec_ = compression::none;
  std::size_t sent_bytes_ = 0;

  error last_failure_;
  bool is_closed_ = false;
  bool is_stopped_ = false;
  steady_time terminate_by_ = never;
  /// A call that has failed is due at once.
  timed_list<waiting_call> waiting_;
  /// After a rejected login: how many connections the client had created by then. Otherwise 0.
  std::uint64_t login_rejected_at_ = 0;
};

}  // namespace kafka::client
