// SPDX-License-Identifier: Apache-2.0
// The types that the core exchanges with the machines of the client and with its drivers (the Asio runtime, the
// simulation).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/compact_variant.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "client/cluster/network_actions.hpp"
#include "client/cluster/remote_call.hpp"
#include "protocol/api.hpp"
#include "protocol/codec.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/find_coordinator.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/group_offsets.hpp"
#include "protocol/messages/list_offsets.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/offset_for_leader_epoch.hpp"
#include "protocol/messages/produce.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::client {

/// Identifies a call of the user (an admin call, a flush).
using operation_id = std::uint64_t;

/// The client has one connection per broker and lane. A broker answers the requests of a connection one at a time, so a
/// fetch that waits half a second for records would delay every produce request behind it. `calls` is for requests
/// with a deadline of the application, because a missed deadline closes the connection.
enum class lane : std::uint8_t { control, produce, fetch, group, telemetry, calls };

/// In outgoing::node: the broker that can be reached best.
inline constexpr std::int32_t any_node = std::numeric_limits<std::int32_t>::min();

[[nodiscard]] bool is_same_address(const auto& one, const auto& other) noexcept {
  return one.host == other.host && one.port == other.port;
}

/// The requests that machines send. What only an admin call asks goes through remote().
using request_types =
    one_of<protocol::metadata_request, protocol::produce_request, protocol::fetch_request,
           protocol::list_offsets_request, protocol::init_producer_id_request, protocol::find_coordinator_request,
           protocol::add_partitions_to_txn_request, protocol::add_offsets_to_txn_request, protocol::end_txn_request,
           protocol::txn_offset_commit_request, protocol::join_group_request, protocol::sync_group_request,
           protocol::heartbeat_request, protocol::leave_group_request, protocol::offset_commit_request,
           protocol::offset_fetch_request, protocol::describe_groups_request,
           protocol::consumer_group_heartbeat_request, protocol::offset_for_leader_epoch_request, remote_request>;

template <class Requests>
struct responses_of;
template <class... Request>
struct responses_of<one_of<Request...>> {
  using type = one_of<std::monostate, typename Request::response...>;
};
/// The responses in the order of their requests, after std::monostate for "none".
using response_types = responses_of<request_types>::type;

using any_response = variant_of<response_types>;

/// Encodes one type of request, and decodes its response.
struct request_codec {
  error (*encode)(const void* request, std::int16_t version, protocol::encoded_message& out);
  /// Null for a remote_request, whose call keeps the response.
  error (*decode)(const shared_bytes& body, std::int16_t version, any_response& out);
};
/// Instantiated in wire.cpp.
template <class Request>
[[nodiscard]] const request_codec& codec_of() noexcept;

/// A request brings its codec, so that a program contains only the codecs of the requests that it creates.
class any_request : public variant_of<request_types> {
 public:
  any_request() : codec_(&codec_of<protocol::metadata_request>()) {}
  template <class Request>
    requires(index_of<std::remove_cvref_t<Request>> < size)
  any_request(Request&& request)
      : variant_of<request_types>(std::forward<Request>(request)), codec_(&codec_of<std::remove_cvref_t<Request>>()) {}

  [[nodiscard]] const request_codec& codec() const noexcept { return *codec_; }

 private:
  const request_codec* codec_;
};

/// The machine that sent a request and gets its reply.
enum class owner : std::uint8_t { metadata, producer, transaction, fetcher, group, admin, attached, telemetry };

/// A request that a machine wants to send. The version is chosen once there is a connection.
struct outgoing {
  owner from{};
  request_id id = 0;
  std::int32_t node = any_node;
  client::lane lane = client::lane::control;
  any_request request;
  /// The newest version to use, for requests that newer versions cannot express.
  std::int16_t version_max = protocol::no_version;
  /// When the request fails. Time that a broker's quota makes it wait does not count, so the router may move this.
  /// Its connection moves it while a large message is in transit.
  steady_time deadline = never;
  bool expects_response = true;
  /// Nobody wants the request or its response after this, whatever holds it up.
  steady_time useless_after = never;
};

/// Takes a request back from its connection. False if some of its bytes may reach the broker. Otherwise none will, and
/// the connection reports nothing of the request.
using take_back_function = std::function<bool(connection_id connection, request_id request)>;

/// How a response came over its connection.
struct response_timing {
  std::size_t bytes = 0;
  /// From the request to the first byte, and from there to the last.
  steady_time::duration wait{};
  steady_time::duration transfer{};
};

/// The result of an outgoing request: a response, or the reason why there is none.
struct reply {
  request_id id = 0;
  /// The broker that the request went to or was meant for, as text for errors: `host:port (id N)`.
  std::string broker;
  std::int16_t version = -1;
  any_response response;
  /// For owner::transaction: the cluster supports the second version of transactions (KIP-890).
  bool second_transactions = false;
  /// For owner::group: the cluster supports groups whose coordinator computes the assignment (KIP-848).
  bool consumer_groups = false;
  /// For owner::group: the broker takes commits by topic id.
  bool commits_by_id = false;
  error failure;
  /// For a failure: whether the broker may have acted on the request.
  write_outcome outcome = write_outcome::not_written;
  /// 0 if the request was given to none.
  connection_id connection = 0;
  response_timing timing = {};
  /// The client has closed the connection itself, so the broker may be alive and execute the request later.
  bool is_abandoned = false;
};

/// A Fetch or Produce request that was answered or failed; for metrics.
struct observed_request {
  std::int32_t node_id = -1;
  /// The size of the records.
  std::size_t bytes = 0;
  steady_time::duration latency{};
  bool failed = false;
  /// How long the broker asked to pause.
  std::int32_t throttle_ms = 0;
  /// The limits of flow control: the bytes that a fetch asked for, or what a producer may have in flight now.
  std::size_t bytes_limit = 0;
  std::size_t small_requests_limit = 0;
};

/// What the metrics tell about a broker besides its requests.
struct broker_condition {
  std::int32_t node_id = -1;
  bool connected = false;
  /// Why the last connection failed; no error after a success.
  error failure;
  /// Until when the broker asked this client to pause.
  steady_time throttled_until{};
};

}  // namespace kafka::client
