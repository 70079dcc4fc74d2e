// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/base/errors.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>
#include <vector>

#include "base/syntax/words.hpp"
#include "base/text.hpp"

namespace kafka::rdkafka {

namespace {

struct error_row {
  rd_kafka_resp_err_t code;
  const char* name;
  /// Null: the name in words.
  const char* text;
};

#define KAFKA_LOCAL(name, text)           \
  error_row {                             \
    RD_KAFKA_RESP_ERR_##name, #name, text \
  }
#define KAFKA_BROKER(name)                   \
  error_row {                                \
    RD_KAFKA_RESP_ERR_##name, #name, nullptr \
  }

constexpr error_row error_rows[] = {
    KAFKA_LOCAL(_BAD_MSG, "Bad message format"),
    KAFKA_LOCAL(_BAD_COMPRESSION, "Invalid compressed data"),
    KAFKA_LOCAL(_DESTROY, "Broker handle destroyed"),
    KAFKA_LOCAL(_FAIL, "Communication failure with broker"),
    KAFKA_LOCAL(_TRANSPORT, "Broker transport failure"),
    KAFKA_LOCAL(_CRIT_SYS_RESOURCE, "Critical system resource failure"),
    KAFKA_LOCAL(_RESOLVE, "Host resolution failure"),
    KAFKA_LOCAL(_MSG_TIMED_OUT, "Message timed out"),
    KAFKA_LOCAL(_PARTITION_EOF, "No more messages"),
    KAFKA_LOCAL(_UNKNOWN_PARTITION, "Unknown partition"),
    KAFKA_LOCAL(_FS, "File or filesystem error"),
    KAFKA_LOCAL(_UNKNOWN_TOPIC, "Unknown topic"),
    KAFKA_LOCAL(_ALL_BROKERS_DOWN, "All broker connections are down"),
    KAFKA_LOCAL(_INVALID_ARG, "Invalid argument or configuration"),
    KAFKA_LOCAL(_TIMED_OUT, "Timed out"),
    KAFKA_LOCAL(_QUEUE_FULL, "Queue full"),
    KAFKA_LOCAL(_ISR_INSUFF, "ISR count insufficient"),
    KAFKA_LOCAL(_NODE_UPDATE, "Broker node update"),
    KAFKA_LOCAL(_SSL, "SSL error"),
    KAFKA_LOCAL(_WAIT_COORD, "Waiting for coordinator"),
    KAFKA_LOCAL(_UNKNOWN_GROUP, "Unknown group"),
    KAFKA_LOCAL(_IN_PROGRESS, "Operation in progress"),
    KAFKA_LOCAL(_PREV_IN_PROGRESS, "Previous operation in progress"),
    KAFKA_LOCAL(_EXISTING_SUBSCRIPTION, "Existing subscription"),
    KAFKA_LOCAL(_ASSIGN_PARTITIONS, "Assign partitions"),
    KAFKA_LOCAL(_REVOKE_PARTITIONS, "Revoke partitions"),
    KAFKA_LOCAL(_CONFLICT, "Conflicting use"),
    KAFKA_LOCAL(_STATE, "Erroneous state"),
    KAFKA_LOCAL(_UNKNOWN_PROTOCOL, "Unknown protocol"),
    KAFKA_LOCAL(_NOT_IMPLEMENTED, "Not implemented"),
    KAFKA_LOCAL(_AUTHENTICATION, "Authentication failure"),
    KAFKA_LOCAL(_NO_OFFSET, "No offset stored"),
    KAFKA_LOCAL(_OUTDATED, "Outdated"),
    KAFKA_LOCAL(_TIMED_OUT_QUEUE, "Timed out in queue"),
    KAFKA_LOCAL(_UNSUPPORTED_FEATURE, "Required feature not supported by broker"),
    KAFKA_LOCAL(_WAIT_CACHE, "Awaiting cache update"),
    KAFKA_LOCAL(_INTR, "Operation interrupted"),
    KAFKA_LOCAL(_KEY_SERIALIZATION, "Key serialization error"),
    KAFKA_LOCAL(_VALUE_SERIALIZATION, "Value serialization error"),
    KAFKA_LOCAL(_KEY_DESERIALIZATION, "Key deserialization error"),
    KAFKA_LOCAL(_VALUE_DESERIALIZATION, "Value deserialization error"),
    KAFKA_LOCAL(_PARTIAL, "Partial response"),
    KAFKA_LOCAL(_READ_ONLY, "Read-only object"),
    KAFKA_LOCAL(_NOENT, "No such entry"),
    KAFKA_LOCAL(_UNDERFLOW, "Read underflow"),
    KAFKA_LOCAL(_INVALID_TYPE, "Invalid type"),
    KAFKA_LOCAL(_RETRY, "Retry operation"),
    KAFKA_LOCAL(_PURGE_QUEUE, "Purged in queue"),
    KAFKA_LOCAL(_PURGE_INFLIGHT, "Purged in flight"),
    KAFKA_LOCAL(_FATAL, "Fatal error"),
    KAFKA_LOCAL(_INCONSISTENT, "Inconsistent state"),
    KAFKA_LOCAL(_GAPLESS_GUARANTEE, "Gap-less ordering would not be guaranteed if proceeding"),
    KAFKA_LOCAL(_MAX_POLL_EXCEEDED, "Maximum application poll interval (max.poll.interval.ms) exceeded"),
    KAFKA_LOCAL(_UNKNOWN_BROKER, "Unknown broker"),
    KAFKA_LOCAL(_NOT_CONFIGURED, "Functionality not configured"),
    KAFKA_LOCAL(_FENCED, "This instance has been fenced by a newer instance"),
    KAFKA_LOCAL(_APPLICATION, "Application generated error"),
    KAFKA_LOCAL(_ASSIGNMENT_LOST, "Group partition assignment lost"),
    KAFKA_LOCAL(_NOOP, "No operation performed"),
    KAFKA_LOCAL(_AUTO_OFFSET_RESET, "No offset to automatically reset to"),
    KAFKA_LOCAL(_LOG_TRUNCATION, "Partition log truncation detected"),
    KAFKA_LOCAL(_INVALID_DIFFERENT_RECORD,
                "An invalid record in the same batch caused the failure of this message too"),
    KAFKA_LOCAL(_DESTROY_BROKER, "Broker handle destroyed without termination"),
    KAFKA_BROKER(UNKNOWN),
    KAFKA_BROKER(NO_ERROR),
    KAFKA_BROKER(OFFSET_OUT_OF_RANGE),
    KAFKA_BROKER(INVALID_MSG),
    KAFKA_BROKER(UNKNOWN_TOPIC_OR_PART),
    KAFKA_BROKER(INVALID_MSG_SIZE),
    KAFKA_BROKER(LEADER_NOT_AVAILABLE),
    KAFKA_BROKER(NOT_LEADER_FOR_PARTITION),
    KAFKA_BROKER(REQUEST_TIMED_OUT),
    KAFKA_BROKER(BROKER_NOT_AVAILABLE),
    KAFKA_BROKER(REPLICA_NOT_AVAILABLE),
    KAFKA_BROKER(MSG_SIZE_TOO_LARGE),
    KAFKA_BROKER(STALE_CTRL_EPOCH),
    KAFKA_BROKER(OFFSET_METADATA_TOO_LARGE),
    KAFKA_BROKER(NETWORK_EXCEPTION),
    KAFKA_BROKER(COORDINATOR_LOAD_IN_PROGRESS),
    KAFKA_BROKER(COORDINATOR_NOT_AVAILABLE),
    KAFKA_BROKER(NOT_COORDINATOR),
    KAFKA_BROKER(TOPIC_EXCEPTION),
    KAFKA_BROKER(RECORD_LIST_TOO_LARGE),
    KAFKA_BROKER(NOT_ENOUGH_REPLICAS),
    KAFKA_BROKER(NOT_ENOUGH_REPLICAS_AFTER_APPEND),
    KAFKA_BROKER(INVALID_REQUIRED_ACKS),
    KAFKA_BROKER(ILLEGAL_GENERATION),
    KAFKA_BROKER(INCONSISTENT_GROUP_PROTOCOL),
    KAFKA_BROKER(INVALID_GROUP_ID),
    KAFKA_BROKER(UNKNOWN_MEMBER_ID),
    KAFKA_BROKER(INVALID_SESSION_TIMEOUT),
    KAFKA_BROKER(REBALANCE_IN_PROGRESS),
    KAFKA_BROKER(INVALID_COMMIT_OFFSET_SIZE),
    KAFKA_BROKER(TOPIC_AUTHORIZATION_FAILED),
    KAFKA_BROKER(GROUP_AUTHORIZATION_FAILED),
    KAFKA_BROKER(CLUSTER_AUTHORIZATION_FAILED),
    KAFKA_BROKER(INVALID_TIMESTAMP),
    KAFKA_BROKER(UNSUPPORTED_SASL_MECHANISM),
    KAFKA_BROKER(ILLEGAL_SASL_STATE),
    KAFKA_BROKER(UNSUPPORTED_VERSION),
    KAFKA_BROKER(TOPIC_ALREADY_EXISTS),
    KAFKA_BROKER(INVALID_PARTITIONS),
    KAFKA_BROKER(INVALID_REPLICATION_FACTOR),
    KAFKA_BROKER(INVALID_REPLICA_ASSIGNMENT),
    KAFKA_BROKER(INVALID_CONFIG),
    KAFKA_BROKER(NOT_CONTROLLER),
    KAFKA_BROKER(INVALID_REQUEST),
    KAFKA_BROKER(UNSUPPORTED_FOR_MESSAGE_FORMAT),
    KAFKA_BROKER(POLICY_VIOLATION),
    KAFKA_BROKER(OUT_OF_ORDER_SEQUENCE_NUMBER),
    KAFKA_BROKER(DUPLICATE_SEQUENCE_NUMBER),
    KAFKA_BROKER(INVALID_PRODUCER_EPOCH),
    KAFKA_BROKER(INVALID_TXN_STATE),
    KAFKA_BROKER(INVALID_PRODUCER_ID_MAPPING),
    KAFKA_BROKER(INVALID_TRANSACTION_TIMEOUT),
    KAFKA_BROKER(CONCURRENT_TRANSACTIONS),
    KAFKA_BROKER(TRANSACTION_COORDINATOR_FENCED),
    KAFKA_BROKER(TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
    KAFKA_BROKER(SECURITY_DISABLED),
    KAFKA_BROKER(OPERATION_NOT_ATTEMPTED),
    KAFKA_BROKER(KAFKA_STORAGE_ERROR),
    KAFKA_BROKER(LOG_DIR_NOT_FOUND),
    KAFKA_BROKER(SASL_AUTHENTICATION_FAILED),
    KAFKA_BROKER(UNKNOWN_PRODUCER_ID),
    KAFKA_BROKER(REASSIGNMENT_IN_PROGRESS),
    KAFKA_BROKER(DELEGATION_TOKEN_AUTH_DISABLED),
    KAFKA_BROKER(DELEGATION_TOKEN_NOT_FOUND),
    KAFKA_BROKER(DELEGATION_TOKEN_OWNER_MISMATCH),
    KAFKA_BROKER(DELEGATION_TOKEN_REQUEST_NOT_ALLOWED),
    KAFKA_BROKER(DELEGATION_TOKEN_AUTHORIZATION_FAILED),
    KAFKA_BROKER(DELEGATION_TOKEN_EXPIRED),
    KAFKA_BROKER(INVALID_PRINCIPAL_TYPE),
    KAFKA_BROKER(NON_EMPTY_GROUP),
    KAFKA_BROKER(GROUP_ID_NOT_FOUND),
    KAFKA_BROKER(FETCH_SESSION_ID_NOT_FOUND),
    KAFKA_BROKER(INVALID_FETCH_SESSION_EPOCH),
    KAFKA_BROKER(LISTENER_NOT_FOUND),
    KAFKA_BROKER(TOPIC_DELETION_DISABLED),
    KAFKA_BROKER(FENCED_LEADER_EPOCH),
    KAFKA_BROKER(UNKNOWN_LEADER_EPOCH),
    KAFKA_BROKER(UNSUPPORTED_COMPRESSION_TYPE),
    KAFKA_BROKER(STALE_BROKER_EPOCH),
    KAFKA_BROKER(OFFSET_NOT_AVAILABLE),
    KAFKA_BROKER(MEMBER_ID_REQUIRED),
    KAFKA_BROKER(PREFERRED_LEADER_NOT_AVAILABLE),
    KAFKA_BROKER(GROUP_MAX_SIZE_REACHED),
    KAFKA_BROKER(FENCED_INSTANCE_ID),
    KAFKA_BROKER(ELIGIBLE_LEADERS_NOT_AVAILABLE),
    KAFKA_BROKER(ELECTION_NOT_NEEDED),
    KAFKA_BROKER(NO_REASSIGNMENT_IN_PROGRESS),
    KAFKA_BROKER(GROUP_SUBSCRIBED_TO_TOPIC),
    KAFKA_BROKER(INVALID_RECORD),
    KAFKA_BROKER(UNSTABLE_OFFSET_COMMIT),
    KAFKA_BROKER(THROTTLING_QUOTA_EXCEEDED),
    KAFKA_BROKER(PRODUCER_FENCED),
    KAFKA_BROKER(RESOURCE_NOT_FOUND),
    KAFKA_BROKER(DUPLICATE_RESOURCE),
    KAFKA_BROKER(UNACCEPTABLE_CREDENTIAL),
    KAFKA_BROKER(INCONSISTENT_VOTER_SET),
    KAFKA_BROKER(INVALID_UPDATE_VERSION),
    KAFKA_BROKER(FEATURE_UPDATE_FAILED),
    KAFKA_BROKER(PRINCIPAL_DESERIALIZATION_FAILURE),
    KAFKA_BROKER(UNKNOWN_TOPIC_ID),
    KAFKA_BROKER(INCONSISTENT_TOPIC_ID),
    KAFKA_BROKER(FENCED_MEMBER_EPOCH),
    KAFKA_BROKER(UNRELEASED_INSTANCE_ID),
    KAFKA_BROKER(UNSUPPORTED_ASSIGNOR),
    KAFKA_BROKER(STALE_MEMBER_EPOCH),
    KAFKA_BROKER(MISMATCHED_ENDPOINT_TYPE),
    KAFKA_BROKER(UNSUPPORTED_ENDPOINT_TYPE),
    KAFKA_BROKER(UNKNOWN_CONTROLLER_ID),
    KAFKA_BROKER(UNKNOWN_SUBSCRIPTION_ID),
    KAFKA_BROKER(TELEMETRY_TOO_LARGE),
    KAFKA_BROKER(INVALID_REGISTRATION),
    KAFKA_BROKER(TRANSACTION_ABORTABLE),
    KAFKA_BROKER(INVALID_RECORD_STATE),
    KAFKA_BROKER(SHARE_SESSION_NOT_FOUND),
    KAFKA_BROKER(INVALID_SHARE_SESSION_EPOCH),
    KAFKA_BROKER(FENCED_STATE_EPOCH),
    KAFKA_BROKER(INVALID_VOTER_KEY),
    KAFKA_BROKER(DUPLICATE_VOTER),
    KAFKA_BROKER(VOTER_NOT_FOUND),
    KAFKA_BROKER(INVALID_REGULAR_EXPRESSION),
    KAFKA_BROKER(REBOOTSTRAP_REQUIRED),
    KAFKA_BROKER(STREAMS_INVALID_TOPOLOGY),
    KAFKA_BROKER(STREAMS_INVALID_TOPOLOGY_EPOCH),
    KAFKA_BROKER(STREAMS_TOPOLOGY_FENCED),
    KAFKA_BROKER(SHARE_SESSION_LIMIT_REACHED),
};

/// A slot for each number from the lowest to the highest: programs use the number as an index, and size buffers by it.
struct error_table {
  static constexpr int first = RD_KAFKA_RESP_ERR__BEGIN;
  static constexpr std::size_t size = RD_KAFKA_RESP_ERR_END_ALL - first;

  error_table() {
    texts.reserve(std::size(error_rows));  // the slots point into them
    for (const error_row& row : error_rows) {
      rd_kafka_err_desc& slot = slots[static_cast<std::size_t>(row.code - first)];
      slot.code = row.code;
      slot.name = row.name;
      slot.desc = texts.emplace_back(text_of(row)).c_str();
    }
  }
  static std::string text_of(const error_row& row) {
    if (row.code == RD_KAFKA_RESP_ERR_NO_ERROR) return "Success";
    if (row.code == RD_KAFKA_RESP_ERR__PARTITION_EOF) return std::string("Broker: ") + row.text;
    if (row.text) return std::string("Local: ") + row.text;
    if (row.code == RD_KAFKA_RESP_ERR_UNKNOWN) return "Unknown broker error";
    if (row.code == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION) return "Broker: Invalid topic";
    if (row.code == RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS) return "Broker: Invalid required acks value";
    if (row.code == RD_KAFKA_RESP_ERR_INVALID_CONFIG) return "Broker: Configuration is invalid";
    // Programs and their alerts search for these words: "Broker: Unknown topic or partition".
    std::string out = "Broker:";
    for (std::string word : words_of(row.name, "_")) {
      if (word == "MSG") word = "MESSAGE";
      if (word == "PART") word = "PARTITION";
      const std::size_t capitals = word == "SASL" ? word.size() : out.ends_with(':') ? 1 : 0;
      for (std::size_t at = capitals; at < word.size(); ++at) word[at] = to_lower(word[at]);
      out += ' ' + word;
    }
    return out;
  }

  std::array<rd_kafka_err_desc, size> slots{};
  std::vector<std::string> texts;
};

const error_table& table() {
  static const error_table& made = *new error_table;  // never destroyed: exit handlers use its texts
  return made;
}

const rd_kafka_err_desc* slot_of(rd_kafka_resp_err_t code) {
  const int index = code - error_table::first;
  if (index < 0 || static_cast<std::size_t>(index) >= error_table::size) return nullptr;
  const rd_kafka_err_desc& slot = table().slots[static_cast<std::size_t>(index)];
  return slot.name ? &slot : nullptr;
}

/// Of an unknown number.
const char* unknown_name(char (&text)[32], const char* prefix, rd_kafka_resp_err_t code) {
  (void)std::snprintf(text, sizeof text, "%s%d?", prefix, static_cast<int>(code));
  return text;
}

constexpr std::pair<int, rd_kafka_resp_err_t> errno_rows[] = {
    {EINVAL, RD_KAFKA_RESP_ERR__INVALID_ARG},     {EBUSY, RD_KAFKA_RESP_ERR__CONFLICT},
    {ENOENT, RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC},   {ESRCH, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION},
    {ETIMEDOUT, RD_KAFKA_RESP_ERR__TIMED_OUT},    {EMSGSIZE, RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE},
    {ENOBUFS, RD_KAFKA_RESP_ERR__QUEUE_FULL},     {ECANCELED, RD_KAFKA_RESP_ERR__FATAL},
    {ENOSYS, RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED},
};

thread_local rd_kafka_resp_err_t last_error = RD_KAFKA_RESP_ERR_NO_ERROR;

rd_kafka_resp_err_t code_of(client_errc code) noexcept {
  switch (code) {
    case client_errc::ok:
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    case client_errc::invalid_argument:
    case client_errc::invalid_config:
    case client_errc::value_not_encodable:
      return RD_KAFKA_RESP_ERR__INVALID_ARG;
    case client_errc::closed:
      return RD_KAFKA_RESP_ERR__DESTROY;
    case client_errc::lock_expired:
      return RD_KAFKA_RESP_ERR_INVALID_RECORD_STATE;
    case client_errc::would_deadlock:
    case client_errc::invalid_state:
    case client_errc::handler_failed:
      return RD_KAFKA_RESP_ERR__STATE;
    case client_errc::cancelled:
      return RD_KAFKA_RESP_ERR__INTR;
    case client_errc::buffer_full:
      return RD_KAFKA_RESP_ERR__QUEUE_FULL;
    case client_errc::record_too_large:
      return RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE;
    case client_errc::unsupported_feature:
    case client_errc::unsupported_version:
      return RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE;
    case client_errc::no_such_offset:
      return RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET;
    case client_errc::log_truncated:
      return RD_KAFKA_RESP_ERR__LOG_TRUNCATION;
    case client_errc::topic_recreated:
      return RD_KAFKA_RESP_ERR__OUTDATED;
    case client_errc::timed_out:
    case client_errc::request_timed_out:
      return RD_KAFKA_RESP_ERR__TIMED_OUT;
    case client_errc::resolve_failed:
      return RD_KAFKA_RESP_ERR__RESOLVE;
    case client_errc::connect_failed:
    case client_errc::connection_lost:
    case client_errc::not_kafka:
    case client_errc::no_brokers:
      return RD_KAFKA_RESP_ERR__TRANSPORT;
    case client_errc::authentication_failed:
      return RD_KAFKA_RESP_ERR__AUTHENTICATION;
    case client_errc::malformed_response:
    case client_errc::corrupt_batch:
    case client_errc::malformed_record:
    case client_errc::incompatible_record:
    case client_errc::limit_exceeded:
      return RD_KAFKA_RESP_ERR__BAD_MSG;
    case client_errc::out_of_memory:
      return RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
  }
  return RD_KAFKA_RESP_ERR__FAIL;
}

}  // namespace

rd_kafka_resp_err_t code_of(const error& why) noexcept {
  if (why.code().category() == client_category()) return code_of(static_cast<client_errc>(why.code().value()));
  if (why && why.code().category() != broker_category()) return RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
  return static_cast<rd_kafka_resp_err_t>(why.code().value());
}

rd_kafka_resp_err_t delivery_code_of(const error& why) noexcept {
  if (why == client_errc::timed_out) return RD_KAFKA_RESP_ERR__MSG_TIMED_OUT;
  if (why == client_errc::cancelled || why == client_errc::closed) {
    return why.outcome() == write_outcome::not_written ? RD_KAFKA_RESP_ERR__PURGE_QUEUE
                                                       : RD_KAFKA_RESP_ERR__PURGE_INFLIGHT;
  }
  return code_of(why);
}

rd_kafka_error_t* new_error(const error& why) {
  if (!why) return nullptr;
  return new rd_kafka_error_t{code_of(why), why.message(), false, why.retriable()};
}

rd_kafka_error_t* new_error(rd_kafka_resp_err_t code, std::string text) {
  return new rd_kafka_error_t{code, std::move(text)};
}

rd_kafka_resp_err_t report(rd_kafka_resp_err_t code) noexcept {
  last_error = code;
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return code;
  const auto row = std::find_if(std::begin(errno_rows), std::end(errno_rows),
                                [code](const auto& one) { return one.second == code; });
  errno = row == std::end(errno_rows) ? EINVAL : row->first;
  return code;
}

void write_text(std::string_view text, char* to, std::size_t size) noexcept {
  if (!to || size == 0) return;
  const std::size_t count = std::min(text.size(), size - 1);
  std::memcpy(to, text.data(), count);
  to[count] = 0;
}

char* copy_text(std::string_view text) {
  char* const out = static_cast<char*>(std::malloc(text.size() + 1));
  if (out) write_text(text, out, text.size() + 1);
  return out;
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

void rd_kafka_get_err_descs(const rd_kafka_err_desc** to, size_t* count) {
  *to = table().slots.data();
  *count = error_table::size;
}
const char* rd_kafka_err2str(rd_kafka_resp_err_t code) {
  const rd_kafka_err_desc* const slot = slot_of(code);
  thread_local char text[32];
  return slot ? slot->desc : unknown_name(text, "Err-", code);
}
const char* rd_kafka_err2name(rd_kafka_resp_err_t code) {
  const rd_kafka_err_desc* const slot = slot_of(code);
  thread_local char text[32];
  return slot ? slot->name : unknown_name(text, "ERR_", code);
}
rd_kafka_resp_err_t rd_kafka_last_error(void) {
  return last_error;
}
rd_kafka_resp_err_t rd_kafka_errno2err(int number) {
  if (number == 0) return RD_KAFKA_RESP_ERR_NO_ERROR;
  for (const auto& [known, code] : errno_rows) {
    if (known == number) return code;
  }
  return RD_KAFKA_RESP_ERR__FAIL;
}
int rd_kafka_errno(void) {
  return errno;
}

rd_kafka_resp_err_t rd_kafka_error_code(const rd_kafka_error_t* error) {
  return error ? error->code : RD_KAFKA_RESP_ERR_NO_ERROR;
}
const char* rd_kafka_error_name(const rd_kafka_error_t* error) {
  return error ? rd_kafka_err2name(error->code) : "";
}
const char* rd_kafka_error_string(const rd_kafka_error_t* error) {
  if (!error) return "";
  return error->text.empty() ? rd_kafka_err2str(error->code) : error->text.c_str();
}
int rd_kafka_error_is_fatal(const rd_kafka_error_t* error) {
  return error && error->is_fatal ? 1 : 0;
}
int rd_kafka_error_is_retriable(const rd_kafka_error_t* error) {
  return error && error->is_retriable ? 1 : 0;
}
int rd_kafka_error_txn_requires_abort(const rd_kafka_error_t* error) {
  return error && error->requires_abort ? 1 : 0;
}
void rd_kafka_error_destroy(rd_kafka_error_t* error) {
  delete error;
}
rd_kafka_error_t* rd_kafka_error_new(rd_kafka_resp_err_t code, const char* format, ...) {
  char text[512] = "";
  if (format) {
    va_list values;
    va_start(values, format);
    (void)std::vsnprintf(text, sizeof text, format, values);
    va_end(values);
  }
  return new_error(code, text);
}
