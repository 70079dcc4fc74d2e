// SPDX-License-Identifier: Apache-2.0
// The requests and responses of the registry's REST API. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/registry.hpp>

namespace kafka::registry {

struct rest_request {
  /// Below the registry's URL.
  std::string path = {};
  /// Empty: GET. Otherwise POST.
  std::string body = {};
  /// Whether a successful response never changes.
  bool is_cacheable = false;
  /// Whether a registry may lack this route. A 404 without the code for a missing schema is then not retried, but gives
  /// errc::unexpected_response.
  bool may_be_unknown = false;

  /// For errors: `GET /subjects`.
  [[nodiscard]] std::string name() const { return (body.empty() ? "GET " : "POST ") + path; }
};

/// `subject` selects the context of a number, unless it is empty. A GUID is the same in all contexts.
[[nodiscard]] rest_request request_by_id(const schema_id& id, std::string_view subject);
[[nodiscard]] rest_request request_for_contexts(const schema_id& guid);
[[nodiscard]] rest_request request_by_subject(std::string_view subject, std::int32_t version);
/// Also finds a version that was soft-deleted, as old records still need it.
[[nodiscard]] rest_request request_for_reference(std::string_view subject, std::int32_t version);
[[nodiscard]] rest_request request_to_find(std::string_view subject, const schema& wanted);
[[nodiscard]] rest_request request_to_register(std::string_view subject, const schema& added);
[[nodiscard]] rest_request request_for_subjects();
[[nodiscard]] rest_request request_for_versions(std::string_view subject);

// These read the body of a successful response. Errors: errc::unexpected_response.

/// Sets the members that the response has. It must have a schema if `needs_text`, and otherwise an id.
[[nodiscard]] error read_schema(std::string_view body, bool needs_text, registered_schema& out);
[[nodiscard]] error read_subjects(std::string_view body, std::vector<std::string>& out);
[[nodiscard]] error read_versions(std::string_view body, std::vector<std::int32_t>& out);

/// For the response to request_for_contexts: `:.NAME:` if it lists one context, and that is not the default. Otherwise
/// empty.
[[nodiscard]] std::string read_only_context(std::string_view body);

/// For a response with the status 2xx, which may be a proxy's maintenance page or cut short. The error is retriable.
[[nodiscard]] error check_json(std::string_view body);

/// The error for a response with another status than 2xx. It is retriable if the registry is busy or broken, or if a
/// 404 lacks the registry's own code. The registry's text is omitted for rejected credentials, because it may repeat
/// them.
[[nodiscard]] error read_rejection(int status, std::string_view body, bool may_be_unknown = false);

}  // namespace kafka::registry
