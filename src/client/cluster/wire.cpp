// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/wire.hpp"

#include <type_traits>

namespace kafka::client {

namespace {

template <class Request>
error encode_request(const void* request, std::int16_t version, protocol::encoded_message& out) {
  return protocol::encode(*static_cast<const Request*>(request), version, out);
}

error encode_remote(const void* request, std::int16_t version, protocol::encoded_message& out) {
  return static_cast<const remote_request*>(request)->call->encode(version, out);
}

template <class Request>
error decode_response(const shared_bytes& body, std::int16_t version, any_response& out) {
  out = typename Request::response();
  return protocol::decode(body, version, get<typename Request::response>(out));
}

}  // namespace

template <class Request>
const request_codec& codec_of() noexcept {
  if constexpr (std::is_same_v<Request, remote_request>) {
    static constexpr request_codec codec{.encode = encode_remote, .decode = nullptr};
    return codec;
  } else {
    static constexpr request_codec codec{.encode = encode_request<Request>, .decode = decode_response<Request>};
    return codec;
  }
}

template const request_codec& codec_of<protocol::metadata_request>() noexcept;
template const request_codec& codec_of<protocol::produce_request>() noexcept;
template const request_codec& codec_of<protocol::fetch_request>() noexcept;
template const request_codec& codec_of<protocol::list_offsets_request>() noexcept;
template const request_codec& codec_of<protocol::init_producer_id_request>() noexcept;
template const request_codec& codec_of<protocol::find_coordinator_request>() noexcept;
template const request_codec& codec_of<protocol::add_partitions_to_txn_request>() noexcept;
template const request_codec& codec_of<protocol::add_offsets_to_txn_request>() noexcept;
template const request_codec& codec_of<protocol::end_txn_request>() noexcept;
template const request_codec& codec_of<protocol::txn_offset_commit_request>() noexcept;
template const request_codec& codec_of<protocol::join_group_request>() noexcept;
template const request_codec& codec_of<protocol::sync_group_request>() noexcept;
template const request_codec& codec_of<protocol::heartbeat_request>() noexcept;
template const request_codec& codec_of<protocol::leave_group_request>() noexcept;
template const request_codec& codec_of<protocol::offset_commit_request>() noexcept;
template const request_codec& codec_of<protocol::offset_fetch_request>() noexcept;
template const request_codec& codec_of<protocol::describe_groups_request>() noexcept;
template const request_codec& codec_of<protocol::consumer_group_heartbeat_request>() noexcept;
template const request_codec& codec_of<protocol::offset_for_leader_epoch_request>() noexcept;
template const request_codec& codec_of<remote_request>() noexcept;

}  // namespace kafka::client
