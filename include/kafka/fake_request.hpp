// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include <kafka/api_key.hpp>
#include <kafka/broker_errc.hpp>
#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// A request that the cluster received. Requests are recorded in the order of arrival, over all nodes.
struct recorded_request {
  api_key key{};
  std::int16_t version = 0;
  std::int32_t node = 0;
  std::uint64_t connection = 0;
  std::int32_t correlation_id = 0;
  std::string client_id = {};
  std::chrono::steady_clock::time_point arrived = {};

  friend bool operator==(const recorded_request&, const recorded_request&) = default;
};

/// What a control function decides about a request. The functions of fake_request create these values.
struct fake_verdict {
  enum class kind : std::uint8_t {
    pass,
    fail,
    delay,
    drop_connection,
    swallow,
    apply_then_drop,
    apply_then_swallow,
    apply_then_delay,
    apply_then_fail,
    drop_then_apply,
  };
  kind what = kind::pass;
  broker_errc code = broker_errc::none;
  std::chrono::milliseconds duration{0};

  friend bool operator==(const fake_verdict&, const fake_verdict&) = default;
};

/// An incoming request, as passed to a control function. Valid only during that call.
class fake_request {
 public:
  virtual ~fake_request() = default;

  [[nodiscard]] virtual const recorded_request& header() const noexcept = 0;
  [[nodiscard]] api_key key() const noexcept { return header().key; }
  [[nodiscard]] std::int16_t version() const noexcept { return header().version; }
  [[nodiscard]] std::int32_t node() const noexcept { return header().node; }
  [[nodiscard]] std::uint64_t connection() const noexcept { return header().connection; }
  [[nodiscard]] const std::string& client_id() const noexcept { return header().client_id; }
  /// The body as one line of JSON, in the format of Kafka's own converters.
  [[nodiscard]] virtual std::string body_json() const = 0;

  // Each of these functions only creates the value to return.

  /// No decision: the next control function decides, or the request is handled as usual.
  [[nodiscard]] fake_verdict pass() const noexcept { return {}; }
  /// Applies nothing. The response has this error wherever the API has a field for one (each partition, topic, key).
  [[nodiscard]] fake_verdict fail(broker_errc code) const noexcept { return {fake_verdict::kind::fail, code, {}}; }
  /// Handles the request as usual, but after this time, even if the client has given up and disconnected by then:
  /// brokers notice that only when they respond. Later requests on the same connection wait too.
  [[nodiscard]] fake_verdict delay(std::chrono::milliseconds duration) const noexcept {
    return {fake_verdict::kind::delay, {}, duration};
  }
  /// Applies nothing and closes the connection without a response.
  [[nodiscard]] fake_verdict drop_connection() const noexcept { return {fake_verdict::kind::drop_connection, {}, {}}; }
  /// Applies nothing and never responds. The connection stays open but hangs, as with a broker that hangs.
  [[nodiscard]] fake_verdict swallow() const noexcept { return {fake_verdict::kind::swallow, {}, {}}; }
  /// Applies the request in full, then closes the connection instead of responding.
  [[nodiscard]] fake_verdict apply_then_drop() const noexcept { return {fake_verdict::kind::apply_then_drop, {}, {}}; }
  /// Applies the request in full but never responds. The connection hangs.
  [[nodiscard]] fake_verdict apply_then_swallow() const noexcept {
    return {fake_verdict::kind::apply_then_swallow, {}, {}};
  }
  /// Applies the request at once and responds after this time.
  [[nodiscard]] fake_verdict apply_then_delay(std::chrono::milliseconds duration) const noexcept {
    return {fake_verdict::kind::apply_then_delay, {}, duration};
  }
  /// Applies the request in full but responds with this error, like a leader that gets no response from its followers.
  [[nodiscard]] fake_verdict apply_then_fail(broker_errc code) const noexcept {
    return {fake_verdict::kind::apply_then_fail, code, {}};
  }
  /// Closes the connection without a response and applies the request in full after this time. By then the client may
  /// have sent it again.
  [[nodiscard]] fake_verdict drop_then_apply(std::chrono::milliseconds duration) const noexcept {
    return {fake_verdict::kind::drop_then_apply, {}, duration};
  }
};

}  // namespace kafka
KAFKA_END_EXPORTS
