// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_verdict.hpp"

namespace kafka::client {

bool is_unexplained(broker_errc code) noexcept {
  // A newer broker may return codes that this client does not know.
  return code == broker_errc::unknown_server_error || broker_error_name(code) == "UNKNOWN_CODE";
}

produce_verdict judge(broker_errc code, std::int64_t base_offset) noexcept {
  switch (code) {
    case broker_errc::none:
    case broker_errc::duplicate_sequence_number:  // as in Java and librdkafka
      return produce_verdict::written;
    case broker_errc::request_timed_out:
    case broker_errc::not_enough_replicas_after_append:
    case broker_errc::kafka_storage_error:
    case broker_errc::network_exception:  // from a proxy, or from a broker that asked another one
      return produce_verdict::unknown;
    case broker_errc::message_too_large:
    case broker_errc::record_list_too_large:
      return produce_verdict::too_large;
    case broker_errc::invalid_record:
    case broker_errc::invalid_timestamp:
      return produce_verdict::bad_records;
    case broker_errc::out_of_order_sequence_number:
    case broker_errc::unknown_producer_id:
      return produce_verdict::out_of_order;
    case broker_errc::invalid_producer_epoch:
      return produce_verdict::epoch_refused;
    default:
      break;
  }
  if (base_offset >= 0) return produce_verdict::unknown;
  if (is_unexplained(code)) return produce_verdict::unknown;
  return is_retriable(code) ? produce_verdict::again : produce_verdict::refused;
}

bool may_follow_append(broker_errc code) noexcept {
  // Not UNKNOWN_TOPIC_ID: a broker that has appended to a topic forgets its id only when the log is deleted.
  switch (code) {
    case broker_errc::not_leader_or_follower:
    case broker_errc::leader_not_available:
    case broker_errc::unknown_topic_or_partition:
    case broker_errc::fenced_leader_epoch:
    case broker_errc::unknown_leader_epoch:
    case broker_errc::broker_not_available:
    case broker_errc::replica_not_available:
      return true;
    default:
      return false;
  }
}

bool means_stale_metadata(broker_errc code) noexcept {
  switch (code) {
    case broker_errc::not_leader_or_follower:
    case broker_errc::leader_not_available:
    case broker_errc::unknown_topic_or_partition:
    case broker_errc::unknown_topic_id:
    case broker_errc::inconsistent_topic_id:
    case broker_errc::fenced_leader_epoch:
    case broker_errc::unknown_leader_epoch:
    case broker_errc::kafka_storage_error:
      return true;
    default:
      return false;
  }
}

bool is_misdirected(const error& why) noexcept {
  if (why.code().category() != broker_category()) return false;
  const auto code = static_cast<broker_errc>(why.code().value());
  return (means_stale_metadata(code) && code != broker_errc::kafka_storage_error) ||
         code == broker_errc::broker_not_available || code == broker_errc::replica_not_available ||
         code == broker_errc::coordinator_not_available || code == broker_errc::not_coordinator;
}

}  // namespace kafka::client
