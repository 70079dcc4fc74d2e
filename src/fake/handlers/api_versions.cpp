// SPDX-License-Identifier: Apache-2.0
// ApiVersions, 0 to 5.
// - An unknown version gets a response of version 0 with UNSUPPORTED_VERSION. Since Kafka 2.4, it has one entry for the
//   retry: the range of ApiVersions itself (KIP-511).
// - 3 adds features, and the name and version of the client. Both must consist of [a-zA-Z0-9.-], and begin and end with
//   a letter or digit. Otherwise the error is INVALID_REQUEST.
// - Up to 3, features with the lowest level 0 are left out, because old clients cannot handle them (KAFKA-17492).
// - 5 may name the broker that the client wants to reach, by cluster id and node id. Only one of them is
//   INVALID_REQUEST, and another broker answers REBOOTSTRAP_REQUIRED (KIP-1242). Before a SASL login, the request does
//   not reach the part of Kafka that compares the ids.
#include <algorithm>
#include <string_view>

#include "base/syntax/characters.hpp"
#include "fake/cluster_state.hpp"
#include "fake/handlers.hpp"
#include "fake/security/login.hpp"
#include "protocol/api.hpp"
#include "protocol/messages/api_versions.hpp"

namespace kafka::fake {

namespace {

bool is_software_name(std::string_view name) noexcept {
  return !name.empty() && is_alphanumeric(name.front()) && is_alphanumeric(name.back()) &&
         is_all_alphanumeric(name, ".-");
}

broker_errc refusal_of(const call& one, const protocol::api_versions_request& request) {
  if (one.version() >= 3 &&
      !(is_software_name(request.client_software_name) && is_software_name(request.client_software_version))) {
    return broker_errc::invalid_request;
  }
  if (request.cluster_id.has_value() != (request.node_id != -1)) return broker_errc::invalid_request;
  if (!request.cluster_id || !one.client().is_known()) return broker_errc::none;
  const bool is_meant = *request.cluster_id == one.state().cluster_id() && request.node_id == one.node();
  return is_meant ? broker_errc::none : broker_errc::rebootstrap_required;
}

void add_range(protocol::api_versions_response& response, call& one, api_key key) {
  const auto range = one.state().announced(one.node(), key);
  if (range) response.api_keys.push_back({static_cast<std::int16_t>(key), range->min, range->max, {}});
}

}  // namespace

void handle_api_versions(call& one) {
  protocol::api_versions_response response;
  const auto* request = one.as<protocol::api_versions_request>();
  if (!request) {
    response.error_code = static_cast<std::int16_t>(broker_errc::unsupported_version);
    const bool gives_hint = one.state().versions().name != "2.1";
    if (gives_hint) add_range(response, one, api_key::api_versions);
    return one.answer_version(response, 0);
  }
  if (one.forced_error() != broker_errc::none) {
    response.error_code = static_cast<std::int16_t>(one.forced_error());
    // Clients decode every response with this error as version 0.
    if (one.forced_error() == broker_errc::unsupported_version) return one.answer_version(response, 0);
    return one.answer(std::move(response));
  }
  if (const broker_errc refused = refusal_of(one, *request); refused != broker_errc::none) {
    response.error_code = static_cast<std::int16_t>(refused);
    return one.answer(std::move(response));
  }
  for (const auto& api : protocol::all_apis()) {
    if (find_handler(api.key)) add_range(response, one, api.key);
  }
  for (const auto& feature : one.state().versions().features) {
    const std::string name(feature.name);
    if (feature.supported_min > 0 || one.version() >= 4) {
      response.supported_features.push_back({name, feature.supported_min, feature.supported_max, {}});
    }
    if (feature.finalized > 0) {
      response.finalized_features.push_back({name, feature.finalized, feature.finalized, {}});
    }
  }
  one.client().sent_versions();
  if (!response.finalized_features.empty()) response.finalized_features_epoch = one.state().versions().features_epoch;
  one.answer(std::move(response));
}

}  // namespace kafka::fake
