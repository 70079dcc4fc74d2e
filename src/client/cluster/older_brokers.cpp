// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/older_brokers.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "protocol/kafka_releases.hpp"

namespace kafka::client {

namespace {

/// The lowest version that can encode the request.
std::optional<std::int16_t> first_fitting_version(const outgoing& request, const protocol::api_spec& api) {
  const int last = std::min(api.stable_max, request.version_max);
  for (int next = api.versions.min; next <= last; ++next) {
    const auto version = static_cast<std::int16_t>(next);
    protocol::encoded_message unused;
    if (!request.request.codec().encode(request.request.storage(), version, unused)) return version;
  }
  return std::nullopt;
}

/// Returns whether the request had an instance id that `version` lacks.
template <class Request>
bool omit_instance_id(any_request& request, std::int16_t version, std::int16_t since) {
  auto* const typed = get_if<Request>(&request);
  return typed && version < since && std::exchange(typed->group_instance_id, std::nullopt).has_value();
}

}  // namespace

bool fit_to_version(any_request& request, std::int16_t version) {
  // The first version of OffsetFetch with `require_stable`. Older brokers have no notion of unstable offsets.
  constexpr std::int16_t stable_offsets_since = 7;
  auto* const offsets = get_if<protocol::offset_fetch_request>(&request);
  if (offsets) return version < stable_offsets_since && std::exchange(offsets->require_stable, false);
  // Without these flags, the responses report the authorized operations as unknown.
  if (auto* const topics = get_if<protocol::metadata_request>(&request); topics && version < 8)
    topics->include_cluster_authorized_operations = topics->include_topic_authorized_operations = false;
  if (auto* const groups = get_if<protocol::describe_groups_request>(&request); groups && version < 3)
    groups->include_authorized_operations = false;
  auto* const heartbeat = get_if<protocol::consumer_group_heartbeat_request>(&request);
  if (heartbeat && version < 1 && heartbeat->subscribed_topic_regex == "") heartbeat->subscribed_topic_regex.reset();
  return false;
}

bool omit_as_librdkafka(any_request& request, std::int16_t version) {
  if (auto* const offsets = get_if<protocol::txn_offset_commit_request>(&request); offsets && version < 3) {
    offsets->generation_id = -1;
    offsets->member_id.clear();
    offsets->group_instance_id.reset();
  }
  omit_instance_id<protocol::sync_group_request>(request, version, 3);
  omit_instance_id<protocol::heartbeat_request>(request, version, 3);
  omit_instance_id<protocol::offset_commit_request>(request, version, 7);
  return omit_instance_id<protocol::join_group_request>(request, version, 5);
}

error explain_unsendable(const outgoing& request, api_key key, const protocol::api_versions& broker, const error& why) {
  const protocol::api_spec* const api = protocol::find_api(key);
  const auto offered = broker.range(key);
  // The error names a newer Kafka release only if that would help. It would not if no version can encode the request,
  // or if this broker already supports the needed version or a later one.
  const auto needed = api ? first_fitting_version(request, *api) : std::nullopt;
  if (!needed || (offered && offered->max >= *needed)) {
    if (why) return why;
    return {client_errc::unsupported_version, "the broker supports no API version that can encode this request"};
  }
  const std::string requirement = protocol::requirement_of(key, *needed);
  if (why) return error(why.code(), why.cause() + "; that " + requirement);
  return {client_errc::unsupported_version, "the broker does not support this request, which " + requirement};
}

}  // namespace kafka::client
