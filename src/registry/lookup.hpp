// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "registry/rest.hpp"

namespace kafka::registry {

/// A call of the clients, with the arguments that its kind has.
struct call {
  enum class kind : std::uint8_t { by_id, by_subject, find, add, subjects, versions };

  kind what = kind::by_id;
  schema_id id = {};
  std::string subject = {};
  std::int32_t version = latest_version;
  registry::schema schema = {};
};

/// A successful call sets one member.
struct call_result {
  schema_ptr schema = {};
  std::vector<std::string> subjects = {};
  std::vector<std::int32_t> versions = {};
};

/// A subject of the form `:.CONTEXT:NAME` passes its context on to references that name none.
[[nodiscard]] std::string in_context_of(const std::string& parent, const std::string& subject);

/// Errors: invalid_argument, limit_exceeded.
[[nodiscard]] error check_call(const call& wanted);

/// The requests of one call, one after the other: the schema, and then its references, depth first. Pure.
class lookup {
 public:
  explicit lookup(call wanted);

  /// The request to send now; null if the call is complete.
  [[nodiscard]] const rest_request* next() const noexcept { return next_ ? &*next_ : nullptr; }
  /// Takes the outcome of that request. An error ends the call.
  [[nodiscard]] error take(const error& failure, std::string_view body);
  [[nodiscard]] call_result finish();

 private:
  enum class step : std::uint8_t { first, sign_of_life, version_of_added, context_of_guid, reference };
  /// A schema whose references are being read.
  struct open_schema {
    resolved_reference one;
    /// With its context.
    std::string subject = {};
    std::size_t references_done = 0;
  };

  [[nodiscard]] error take_unknown_route(const error& failure);
  [[nodiscard]] error take_sign_of_life(const error& failure);
  [[nodiscard]] error take_first(std::string_view body);
  [[nodiscard]] error take_reference(std::string_view body);
  /// Chooses the next reference to request.
  [[nodiscard]] error walk();

  call wanted_;
  step step_ = step::first;
  bool is_registry_up_ = false;
  std::optional<rest_request> next_;
  call_result result_;
  registered_schema found_;
  std::string subject_with_context_;
  std::size_t references_done_ = 0;
  std::vector<open_schema> path_;
  std::set<std::string> names_;
  std::size_t reference_bytes_ = 0;
};

}  // namespace kafka::registry
