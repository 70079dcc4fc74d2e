// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <exception>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>

#include <kafka/broker_errc.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Errors detected by this client. Errors returned by brokers are broker_errc.
enum class client_errc {
  ok = 0,
  // Use of the library.
  invalid_argument,     ///< The call does not accept this value; the message names it.
  invalid_config,       ///< A configuration value is out of range; the message names the key.
  closed,               ///< The client was closed before or while the operation ran.
  would_deadlock,       ///< A blocking call from inside one of the client's own callbacks.
  invalid_state,        ///< The call is not allowed in the current state (a transaction that was not begun).
  cancelled,            ///< The caller cancelled the operation.
  buffer_full,          ///< No buffer space within max_block. See buffer_memory.
  record_too_large,     ///< The record does not fit in a batch or a request.
  unsupported_feature,  ///< The build lacks a feature: a codec, TLS. The message names the build option.
  unsupported_version,  ///< The broker supports no version of the API that can carry this request.
  no_such_offset,       ///< The position is outside the log and the reset policy is none.
  log_truncated,        ///< Records that were read were lost: a new leader did not have them (KIP-320).
  topic_recreated,      ///< The topic was deleted and recreated: old positions are no longer valid.
  // Time.
  timed_out,          ///< The operation's own deadline passed; the cause text has the last error before it.
  request_timed_out,  ///< One request got no response within request_timeout.
  // Connection.
  resolve_failed,         ///< The host name could not be resolved.
  connect_failed,         ///< No address of the broker accepted a connection.
  connection_lost,        ///< The connection ended while requests were waiting for responses.
  not_kafka,              ///< The peer does not speak the Kafka protocol; the message says what it looks like.
  no_brokers,             ///< The metadata lists no broker.
  authentication_failed,  ///< One side rejected the credentials or a certificate.
  // Bytes.
  malformed_response,   ///< A response violates its schema; the connection is closed.
  corrupt_batch,        ///< The CRC or structure of a record batch is wrong.
  limit_exceeded,       ///< A size, count or decompressed size exceeds its limit.
  value_not_encodable,  ///< The negotiated version cannot carry the value of a field.
  // Share groups.
  lock_expired,    ///< A record's lock expired before its acknowledgement could be sent.
  handler_failed,  ///< A handler of the application threw; the message has the record and what was thrown.
  // Resources.
  out_of_memory,  ///< A buffer for records could not be allocated. No record was skipped; try again.
  // Typed records.
  malformed_record,     ///< The record does not conform to its own schema, or names none; the message has the field.
  incompatible_record,  ///< The record's schema or value does not fit the application's type or the reader's schema.
};

/// The category of client_errc; `name()` is "kafka.client".
[[nodiscard]] const std::error_category& client_category() noexcept;
[[nodiscard]] std::error_code make_error_code(client_errc code) noexcept;

/// What the application can do about an error.
enum class error_class : std::uint8_t {
  retriable,  ///< Retrying may help; the client gave up only because of a deadline.
  abortable,  ///< The transaction must be aborted; the producer stays usable.
  fatal,      ///< Retrying the same operation does not help.
};

/// For an error about a record: whether the record is in the log.
enum class write_outcome : std::uint8_t {
  not_written,  ///< Certainly not.
  unknown,      ///< Possibly: the request was sent, but no definite response arrived.
  written,      ///< Yes, though a later step failed. No call reports it today.
};

/// An error with its cause. A default-constructed error means no error and converts to false. Throwing calls throw it
/// by value; the overloads with a `kafka::error&` fill it in. The text never contains a secret. Copying allocates
/// no memory.
class [[nodiscard]] error : public std::exception {
 public:
  error() noexcept = default;
  /// `cause` names the broker, the request and any earlier error, in one line.
  explicit error(std::error_code code, std::string cause = {});
  error(std::error_code code, std::string cause, error_class severity,
        write_outcome outcome = write_outcome::not_written);
  error(client_errc code, std::string cause = {}) : error(make_error_code(code), std::move(cause)) {}
  error(broker_errc code, std::string cause = {}) : error(make_error_code(code), std::move(cause)) {}

  [[nodiscard]] explicit operator bool() const noexcept { return static_cast<bool>(code_); }
  [[nodiscard]] const std::error_code& code() const noexcept { return code_; }
  /// The code of the last error that led to this one, or code() if there was none. For timed_out it tells a missing
  /// topic (UNKNOWN_TOPIC_OR_PARTITION) from brokers that cannot be reached (such as connect_failed).
  [[nodiscard]] const std::error_code& underlying_code() const noexcept;
  [[nodiscard]] error_class severity() const noexcept { return severity_; }
  [[nodiscard]] bool retriable() const noexcept { return severity_ == error_class::retriable; }
  [[nodiscard]] write_outcome outcome() const noexcept { return outcome_; }
  /// With invalid_config: whether the problem is in a file that a setting names, such as a trust store. The setting
  /// itself may be right.
  [[nodiscard]] bool concerns_file() const noexcept { return concerns_file_; }
  /// Whether one record is the cause, although the code does not say so, as for a schema id that the registry does not
  /// know. A failure_policy then counts an attempt.
  [[nodiscard]] bool concerns_record() const noexcept { return concerns_record_; }
  /// The partition, if the error concerns exactly one: a fetch, a record that failed, an offset that was not committed.
  [[nodiscard]] const std::optional<topic_partition>& partition() const noexcept;
  /// For an error from a poll: the offset to seek to in partition() in order to continue. That is the first offset
  /// after a batch that cannot be read, or the offset at which a truncated log diverged. If the end of a damaged batch
  /// is not known, it is a lower offset, so that no intact record is skipped; the next poll then reports the error
  /// again.
  [[nodiscard]] std::optional<std::int64_t> next_offset() const noexcept;
  /// The name of the code, such as `NOT_ENOUGH_REPLICAS` or `timed_out`, for labels and spans. Empty for no error.
  [[nodiscard]] std::string name() const;
  /// One line: the code's name and sentence, then the cause.
  [[nodiscard]] const char* what() const noexcept override { return message().c_str(); }
  [[nodiscard]] const std::string& message() const noexcept;
  [[nodiscard]] const std::string& cause() const noexcept;

  /// This error with `context` added before its cause ("produce to orders-3 at b1:9092 (id 1)").
  [[nodiscard]] error with_context(std::string_view context) const;
  [[nodiscard]] error with_outcome(write_outcome outcome) const;
  [[nodiscard]] error with_severity(error_class severity) const;
  /// This error with partition() and next_offset(). The text does not change.
  [[nodiscard]] error with_partition(const topic_partition& where, std::optional<std::int64_t> next = {}) const;
  [[nodiscard]] error about_file() const;    ///< This error, with concerns_file().
  [[nodiscard]] error about_record() const;  ///< This error, with concerns_record().

  /// Compares code, severity, outcome and cause.
  friend bool operator==(const error& left, const error& right) noexcept { return left.equals(right); }
  /// Compares the code. Unlike a comparison of code(), this also holds for an error from another copy of the library,
  /// as between a host and its plugin.
  friend bool operator==(const error& left, client_errc right) noexcept { return left.has(make_error_code(right)); }
  friend bool operator==(const error& left, broker_errc right) noexcept { return left.has(make_error_code(right)); }
  template <class Code>
    requires std::is_error_code_enum_v<Code>
  friend bool operator==(const error& left, Code right) noexcept {
    return left.has(right);
  }

 private:
  friend struct error_parts;  // base/error_parts.hpp: lets the library inspect errors without parsing texts
  struct detail;
  [[nodiscard]] bool equals(const error& other) const noexcept;
  [[nodiscard]] bool has(const std::error_code& code) const noexcept {
    return code_.value() == code.value() && is_in(code.category());
  }
  [[nodiscard]] bool is_in(const std::error_category& category) const noexcept;

  std::error_code code_;
  error_class severity_ = error_class::fatal;
  write_outcome outcome_ = write_outcome::not_written;
  bool concerns_file_ = false;
  bool concerns_record_ = false;
  std::shared_ptr<const detail> detail_;
};

std::ostream& operator<<(std::ostream& out, const error& value);

namespace client {
/// Throws an error that is set. Used by headers, which must compile without exceptions.
void throw_if_set(const error& failure);
}  // namespace client

}  // namespace kafka
KAFKA_END_EXPORTS

template <>
struct std::is_error_code_enum<kafka::client_errc> : std::true_type {};
