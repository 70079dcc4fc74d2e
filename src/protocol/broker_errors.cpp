// SPDX-License-Identifier: Apache-2.0
// The only table of broker errors: names and retriable flags from Kafka 4.4.0, messages of our own.
#include <kafka/broker_errc.hpp>

#include <iterator>
#include <string>

#include "base/everlasting.hpp"

namespace kafka {

namespace {

struct broker_error {
  std::string_view name;
  bool retriable;
  const char* sentence;
};

constexpr bool retriable = true;
constexpr bool lasting = false;

/// In order of their codes, from first_code on.
constexpr int first_code = -1;
constexpr broker_error table[] = {
    {"UNKNOWN_SERVER_ERROR", lasting, "The broker had an unexpected error; see its log for details"},
    {"NONE", lasting, "No error"},
    {"OFFSET_OUT_OF_RANGE", lasting, "The offset is before the start of the log or after its end"},
    {"CORRUPT_MESSAGE", retriable,
     "The broker found a corrupt record batch: a wrong checksum, a wrong size, or a record without a key for a "
     "compacted topic"},
    {"UNKNOWN_TOPIC_OR_PARTITION", retriable,
     "The topic or partition is unknown to the broker, or is not visible to this client"},
    {"INVALID_FETCH_SIZE", lasting, "The requested fetch size is not allowed"},
    {"LEADER_NOT_AVAILABLE", retriable, "The partition has no leader at the moment; an election is in progress"},
    {"NOT_LEADER_OR_FOLLOWER", retriable, "The broker is not the leader of the partition, or has no replica of it"},
    {"REQUEST_TIMED_OUT", retriable, "The broker could not complete the request within the request's timeout"},
    {"BROKER_NOT_AVAILABLE", lasting, "The broker is not reachable"},
    {"REPLICA_NOT_AVAILABLE", retriable, "The requested replica is not available"},
    {"MESSAGE_TOO_LARGE", lasting, "A record batch is larger than the broker or the topic accepts (max.message.bytes)"},
    {"STALE_CONTROLLER_EPOCH", lasting, "The controller that sent the request has been replaced"},
    {"OFFSET_METADATA_TOO_LARGE", lasting, "The metadata of the offset commit is too long (offset.metadata.max.bytes)"},
    {"NETWORK_EXCEPTION", retriable, "The connection was lost before the response arrived"},
    {"COORDINATOR_LOAD_IN_PROGRESS", retriable, "The coordinator is still loading its state"},
    {"COORDINATOR_NOT_AVAILABLE", retriable, "No coordinator is available at the moment"},
    {"NOT_COORDINATOR", retriable, "The broker is not the coordinator for this group or transactional id"},
    {"INVALID_TOPIC_EXCEPTION", lasting, "The name is not a valid topic name, or the topic is internal"},
    {"RECORD_LIST_TOO_LARGE", lasting, "The batch is larger than a log segment"},
    {"NOT_ENOUGH_REPLICAS", retriable,
     "There are fewer in-sync replicas than min.insync.replicas requires; nothing was written"},
    {"NOT_ENOUGH_REPLICAS_AFTER_APPEND", retriable,
     "The records were written, but to fewer replicas than min.insync.replicas requires"},
    {"INVALID_REQUIRED_ACKS", lasting, "The value of acks must be 0, 1 or -1"},
    {"ILLEGAL_GENERATION", lasting, "The member belongs to an older generation of its group"},
    {"INCONSISTENT_GROUP_PROTOCOL", lasting,
     "The member has no protocol in common with the rest of its group, or lists no protocols"},
    {"INVALID_GROUP_ID", lasting, "The group id is not valid"},
    {"UNKNOWN_MEMBER_ID", lasting, "The member is unknown to the coordinator, or was removed from the group"},
    {"INVALID_SESSION_TIMEOUT", lasting,
     "The session timeout is outside the broker's limits (group.min.session.timeout.ms, group.max.session.timeout.ms)"},
    {"REBALANCE_IN_PROGRESS", lasting, "The group is rebalancing, so its members must rejoin"},
    {"INVALID_COMMIT_OFFSET_SIZE", lasting, "The offsets to commit do not fit into one record of the offsets topic"},
    {"TOPIC_AUTHORIZATION_FAILED", lasting, "The ACLs do not permit this operation on the topic"},
    {"GROUP_AUTHORIZATION_FAILED", lasting, "The ACLs do not permit this operation on the group"},
    {"CLUSTER_AUTHORIZATION_FAILED", lasting, "The ACLs do not permit this operation on the cluster"},
    {"INVALID_TIMESTAMP", lasting, "The timestamp of a record is too far from the broker's clock"},
    {"UNSUPPORTED_SASL_MECHANISM", lasting, "This SASL mechanism is not enabled on the broker"},
    {"ILLEGAL_SASL_STATE", lasting, "The request is not allowed at this step of the SASL exchange"},
    {"UNSUPPORTED_VERSION", lasting, "The broker does not support this version of the API"},
    {"TOPIC_ALREADY_EXISTS", lasting, "The topic already exists"},
    {"INVALID_PARTITIONS", lasting, "The number of partitions is not valid"},
    {"INVALID_REPLICATION_FACTOR", lasting, "The replication factor is below 1 or above the number of brokers"},
    {"INVALID_REPLICA_ASSIGNMENT", lasting, "The assignment of replicas to brokers is not valid"},
    {"INVALID_CONFIG", lasting, "A configuration value is not valid"},
    {"NOT_CONTROLLER", retriable, "The broker is not the controller"},
    {"INVALID_REQUEST", lasting, "The broker rejected the request as invalid"},
    {"UNSUPPORTED_FOR_MESSAGE_FORMAT", lasting, "The topic's message format does not support this request"},
    {"POLICY_VIOLATION", lasting, "The request violates a cluster policy"},
    {"OUT_OF_ORDER_SEQUENCE_NUMBER", lasting,
     "The sequence number of the batch is not the next one expected from this producer"},
    {"DUPLICATE_SEQUENCE_NUMBER", lasting, "The broker has already received this batch"},
    {"INVALID_PRODUCER_EPOCH", lasting, "The producer's epoch is older than the current epoch on the broker"},
    {"INVALID_TXN_STATE", lasting, "The operation is not allowed in the current state of the transaction"},
    {"INVALID_PRODUCER_ID_MAPPING", lasting, "The producer id does not belong to the transactional id"},
    {"INVALID_TRANSACTION_TIMEOUT", lasting,
     "The transaction timeout exceeds the broker's limit (transaction.max.timeout.ms)"},
    {"CONCURRENT_TRANSACTIONS", retriable, "An earlier operation on the transaction is still in progress"},
    {"TRANSACTION_COORDINATOR_FENCED", lasting, "The transaction coordinator that sent the marker has been replaced"},
    {"TRANSACTIONAL_ID_AUTHORIZATION_FAILED", lasting, "The ACLs do not permit this operation on the transactional id"},
    {"SECURITY_DISABLED", lasting, "The broker has no authorizer configured"},
    {"OPERATION_NOT_ATTEMPTED", lasting,
     "The broker skipped this operation because another part of the request failed"},
    {"KAFKA_STORAGE_ERROR", retriable, "The broker cannot read from or write to its disk"},
    {"LOG_DIR_NOT_FOUND", lasting, "The broker has no such log directory"},
    {"SASL_AUTHENTICATION_FAILED", lasting, "The broker rejected the credentials"},
    {"UNKNOWN_PRODUCER_ID", lasting,
     "The producer id is unknown to the broker; the producer's last records may have been deleted"},
    {"REASSIGNMENT_IN_PROGRESS", lasting, "The partition is already being reassigned"},
    {"DELEGATION_TOKEN_AUTH_DISABLED", lasting, "Delegation tokens are disabled"},
    {"DELEGATION_TOKEN_NOT_FOUND", lasting, "The delegation token is unknown to the broker"},
    {"DELEGATION_TOKEN_OWNER_MISMATCH", lasting, "Only the owner or a renewer of the delegation token may do this"},
    {"DELEGATION_TOKEN_REQUEST_NOT_ALLOWED", lasting,
     "Delegation token requests are not allowed on a connection that is unauthenticated, or authenticated with a "
     "delegation token"},
    {"DELEGATION_TOKEN_AUTHORIZATION_FAILED", lasting, "The ACLs do not permit this operation on the delegation token"},
    {"DELEGATION_TOKEN_EXPIRED", lasting, "The delegation token has expired"},
    {"INVALID_PRINCIPAL_TYPE", lasting, "The broker does not support this type of principal"},
    {"NON_EMPTY_GROUP", lasting, "The group still has members"},
    {"GROUP_ID_NOT_FOUND", lasting, "The group does not exist"},
    {"FETCH_SESSION_ID_NOT_FOUND", retriable, "The fetch session is unknown to the broker"},
    {"INVALID_FETCH_SESSION_EPOCH", retriable, "The request is out of sequence in its fetch session"},
    {"LISTENER_NOT_FOUND", retriable, "The leader has no listener that matches the one the client connected to"},
    {"TOPIC_DELETION_DISABLED", lasting, "The broker does not allow the deletion of topics (delete.topic.enable)"},
    {"FENCED_LEADER_EPOCH", retriable, "The leader epoch of the request is older than the broker's"},
    {"UNKNOWN_LEADER_EPOCH", retriable, "The leader epoch of the request is newer than the broker's"},
    {"UNSUPPORTED_COMPRESSION_TYPE", lasting,
     "This version of the request does not support the topic's compression codec"},
    {"STALE_BROKER_EPOCH", lasting, "The broker that sent the request has since registered again"},
    {"OFFSET_NOT_AVAILABLE", retriable,
     "The leader was recently elected, and its high watermark is not up to date yet"},
    {"MEMBER_ID_REQUIRED", lasting, "The member must rejoin with the member id that the coordinator assigned"},
    {"PREFERRED_LEADER_NOT_AVAILABLE", retriable, "The preferred replica cannot become the leader at the moment"},
    {"GROUP_MAX_SIZE_REACHED", lasting, "The group is at its maximum number of members (group.max.size)"},
    {"FENCED_INSTANCE_ID", lasting, "Another member with the same group instance id has taken over"},
    {"ELIGIBLE_LEADERS_NOT_AVAILABLE", retriable, "No replica that is eligible to become the leader is available"},
    {"ELECTION_NOT_NEEDED", retriable, "The partition already has the requested leader"},
    {"NO_REASSIGNMENT_IN_PROGRESS", lasting, "The partition is not being reassigned"},
    {"GROUP_SUBSCRIBED_TO_TOPIC", lasting, "A member of the group is still subscribed to the topic"},
    {"INVALID_RECORD", lasting, "The broker rejected the batch because it contains an invalid record"},
    {"UNSTABLE_OFFSET_COMMIT", retriable, "An open transaction has pending offset commits for the group"},
    {"THROTTLING_QUOTA_EXCEEDED", retriable, "The request was throttled because a quota is exceeded"},
    {"PRODUCER_FENCED", lasting, "The transaction coordinator has fenced the producer"},
    {"RESOURCE_NOT_FOUND", lasting, "The requested resource does not exist"},
    {"DUPLICATE_RESOURCE", lasting, "The request contains the same resource twice"},
    {"UNACCEPTABLE_CREDENTIAL", lasting, "The credential is too weak or malformed"},
    {"INCONSISTENT_VOTER_SET", lasting, "The sender or the receiver is not among the voters"},
    {"INVALID_UPDATE_VERSION", lasting, "The feature cannot be set to this version"},
    {"FEATURE_UPDATE_FAILED", lasting, "The features could not be changed"},
    {"PRINCIPAL_DESERIALIZATION_FAILURE", lasting, "The broker could not read the principal of a forwarded request"},
    {"SNAPSHOT_NOT_FOUND", lasting, "The snapshot does not exist"},
    {"POSITION_OUT_OF_RANGE", lasting, "The position is outside the snapshot"},
    {"UNKNOWN_TOPIC_ID", retriable, "The topic id is unknown to the broker"},
    {"DUPLICATE_BROKER_REGISTRATION", lasting, "The broker id is in use"},
    {"BROKER_ID_NOT_REGISTERED", lasting, "The broker id is not registered"},
    {"INCONSISTENT_TOPIC_ID", retriable, "The topic id in the request does not match the topic id of the log"},
    {"INCONSISTENT_CLUSTER_ID", lasting, "The broker belongs to another cluster"},
    {"TRANSACTIONAL_ID_NOT_FOUND", lasting, "The transactional id is unknown to the coordinator"},
    {"FETCH_SESSION_TOPIC_ID_ERROR", retriable,
     "The fetch session began with topic names and continued with ids, or the reverse"},
    {"INELIGIBLE_REPLICA", lasting, "A replica is not eligible to join the in-sync replicas at the moment"},
    {"NEW_LEADER_ELECTED", lasting, "The partition was updated as requested and now has a different leader"},
    {"OFFSET_MOVED_TO_TIERED_STORAGE", lasting, "The offset is in tiered storage only"},
    {"FENCED_MEMBER_EPOCH", lasting,
     "The coordinator has fenced the member, which must give up its partitions and rejoin"},
    {"UNRELEASED_INSTANCE_ID", lasting, "Another member still uses the group instance id"},
    {"UNSUPPORTED_ASSIGNOR", lasting, "The group coordinator does not support the assignor"},
    {"STALE_MEMBER_EPOCH", lasting, "The member's epoch is out of date; the next heartbeat updates it"},
    {"MISMATCHED_ENDPOINT_TYPE", lasting, "The request went to a controller instead of a broker, or the reverse"},
    {"UNSUPPORTED_ENDPOINT_TYPE", lasting, "The broker does not support this type of endpoint"},
    {"UNKNOWN_CONTROLLER_ID", lasting, "The controller id is not known"},
    {"UNKNOWN_SUBSCRIPTION_ID", lasting, "The metrics subscription has changed"},
    {"TELEMETRY_TOO_LARGE", lasting, "The metrics payload is larger than the broker accepts"},
    {"INVALID_REGISTRATION", lasting, "The controller rejected the broker's registration"},
    {"TRANSACTION_ABORTABLE", lasting, "The transaction must be aborted; the producer can then continue"},
    {"INVALID_RECORD_STATE", lasting, "The record is not in a state that allows this acknowledgement"},
    {"SHARE_SESSION_NOT_FOUND", retriable, "The share session is unknown to the broker"},
    {"INVALID_SHARE_SESSION_EPOCH", retriable, "The request is out of sequence in its share session"},
    {"FENCED_STATE_EPOCH", lasting, "The share coordinator has a newer state epoch for the partition"},
    {"INVALID_VOTER_KEY", lasting, "The voter key does not match the key of the replica"},
    {"DUPLICATE_VOTER", lasting, "The node is already a voter"},
    {"VOTER_NOT_FOUND", lasting, "The node is not a voter"},
    {"INVALID_REGULAR_EXPRESSION", lasting, "The regular expression is not valid"},
    {"REBOOTSTRAP_REQUIRED", lasting,
     "The client's metadata is out of date, so it must reconnect to its bootstrap servers"},
    {"STREAMS_INVALID_TOPOLOGY", lasting, "The topology of the streams application is not valid"},
    {"STREAMS_INVALID_TOPOLOGY_EPOCH", lasting, "The epoch of the topology is not valid"},
    {"STREAMS_TOPOLOGY_FENCED", lasting, "The epoch of the topology is older than the current one"},
    {"SHARE_SESSION_LIMIT_REACHED", retriable, "The broker is at its maximum number of share sessions"},
    {"GROUP_DELETION_FAILED", lasting, "The group could not be deleted"},
    {"STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED", lasting,
     "The description of the streams application's topology could not be stored"},
    {"CONTROLLER_ID_NOT_REGISTERED", lasting, "No controller is registered under the id"},
};
static_assert(first_code + static_cast<int>(std::size(table)) ==
              1 + static_cast<int>(broker_errc::controller_id_not_registered));

/// Null for a code that only newer brokers know.
const broker_error* find(int code) noexcept {
  const int index = code - first_code;
  return index >= 0 && index < static_cast<int>(std::size(table)) ? &table[index] : nullptr;
}

class broker_error_category final : public std::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "kafka.broker"; }
  [[nodiscard]] std::string message(int code) const override {
    const broker_error* row = find(code);
    return row ? row->sentence : "The broker returned error code " + std::to_string(code);
  }
};

}  // namespace

const std::error_category& broker_category() noexcept {
  return everlasting<broker_error_category>();
}

std::error_code make_error_code(broker_errc code) noexcept {
  return {static_cast<int>(code), broker_category()};
}

std::string_view broker_error_name(broker_errc code) noexcept {
  const broker_error* row = find(static_cast<int>(code));
  return row ? row->name : "UNKNOWN_CODE";
}

bool is_retriable(broker_errc code) noexcept {
  const broker_error* row = find(static_cast<int>(code));
  return row && row->retriable;
}

}  // namespace kafka
