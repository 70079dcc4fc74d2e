// SPDX-License-Identifier: Apache-2.0
// The types for the schema registry of a fake cluster; see fake_cluster_options::registry.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// A registered schema that another schema uses.
struct fake_schema_reference {
  /// A full type name in Avro, an imported path in Protobuf, or a `$ref` in JSON Schema.
  std::string name = {};
  std::string subject = {};
  std::int32_t version = 1;
};

/// What a control function decides about a request. The functions of fake_registry_request create these values.
struct fake_registry_verdict {
  enum class kind : std::uint8_t { pass, respond, delay, drop_connection, swallow };
  kind what = kind::pass;
  int status = 0;
  std::string body = {};
  std::chrono::milliseconds duration{0};
};

/// An HTTP request to the registry.
struct fake_registry_request {
  std::string method = {};
  /// The path and the query, as they were sent: `/schemas/ids/1?subject=orders-value`.
  std::string target = {};
  /// Empty in fake_cluster::registry_requests().
  std::string body = {};

  // Each of these functions only creates the value to return.

  /// No decision: the next control function decides, or the request is handled as usual.
  [[nodiscard]] static fake_registry_verdict pass() { return {}; }
  /// Applies nothing, and responds with this HTTP status and body, as a broken registry or a proxy in front of it does.
  [[nodiscard]] static fake_registry_verdict respond(int status, std::string text = {}) {
    return {fake_registry_verdict::kind::respond, status, std::move(text)};
  }
  /// Handles the request as usual after this time, which is limited to one hour. Other requests do not wait for it.
  [[nodiscard]] static fake_registry_verdict delay(std::chrono::milliseconds duration) {
    return {fake_registry_verdict::kind::delay, 0, {}, duration};
  }
  /// Applies nothing and closes the connection without a response.
  [[nodiscard]] static fake_registry_verdict drop_connection() {
    return {fake_registry_verdict::kind::drop_connection};
  }
  /// Applies nothing and never responds.
  [[nodiscard]] static fake_registry_verdict swallow() { return {fake_registry_verdict::kind::swallow}; }
};

}  // namespace kafka
KAFKA_END_EXPORTS
