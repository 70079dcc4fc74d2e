// SPDX-License-Identifier: Apache-2.0
// What a loop does with a record whose handler has thrown. docs/dead-letters.md has examples.
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <kafka/error.hpp>
#include <kafka/language.hpp>

namespace kafka::client {
struct letter_writer;
}

KAFKA_BEGIN_EXPORTS
namespace kafka {

class producer;
class record_view;
namespace async {
class producer;
}

/// The headers that say where a dead letter comes from and why it failed. They follow the record's own headers, and
/// replace those of the same style that the record already has.
enum class letter_headers : std::uint8_t {
  kafka,    ///< `__dlq.errors.*`, as brokers write them for share groups.
  spring,   ///< `kafka_dlt-*`, as Spring for Apache Kafka writes them.
  connect,  ///< `__connect.errors.*`, as Kafka Connect writes them.
  streams,  ///< `__streams.errors.*`, as Kafka Streams writes them.
};

/// Where dead letters go; see dead_letters_to. Without a topic, none are written.
struct dead_letter_topic {
  std::string topic = {};
  letter_headers headers = letter_headers::kafka;
  std::shared_ptr<const client::letter_writer> writer = {};
};

/// Writes each dead letter to `topic`, with the record's key, value and headers, and the first 1,000 bytes of the
/// reason. Letters do not linger, and unless request_bytes_max is set, only the broker limits their size. Once `writer`
/// is closed or destroyed, letters fail. Throws kafka::error (invalid_argument) without a topic, and for a producer
/// that could lose a letter after reporting success: one with acks::none or a transactional_id.
[[nodiscard]] dead_letter_topic dead_letters_to(producer& writer, std::string topic,
                                                letter_headers headers = letter_headers::kafka);
/// A share consumer may need letters until it has closed. If `writer` is destroyed earlier, it therefore goes on for up
/// to five seconds, with its operations and the callbacks of its configuration.
[[nodiscard]] dead_letter_topic dead_letters_to(async::producer& writer, std::string topic,
                                                letter_headers headers = letter_headers::kafka);
/// For a transactional_processor. It needs no producer, because it always writes letters in its own transactions.
[[nodiscard]] inline dead_letter_topic dead_letters_to(std::string topic,
                                                       letter_headers headers = letter_headers::kafka) {
  return {std::move(topic), headers};
}

enum class failure_action : std::uint8_t {
  retry,        ///< Uses up an attempt. After the last one, gives up the record if letter_allowance permits.
  wait,         ///< Retries without using up an attempt, because the record is not the cause.
  dead_letter,  ///< Gives up the record at once. Without failure_policy::dead_letters, the same as stop.
  stop,         ///< Ends the loop with the handler's exception. The record is read again.
};

/// The argument of failure_policy::classify. Borrows; valid during the call.
struct handler_failure {
  const record_view& record;
  /// Starts at 1.
  int attempt;
  const std::exception_ptr& thrown;
  /// The kafka::error that was thrown, or handler_failed with the text of any other exception.
  const error& cause;
  /// What happens without `classify`:
  /// - dead_letter for malformed_record and incompatible_record, which no retry changes. The second may be the
  ///   reader's fault, so failure_policy::letter_allowance applies to it.
  /// - wait for a retriable kafka::error, such as an outage of the brokers or the schema registry.
  /// - stop for a kafka::error that would fail other records too, such as rejected credentials or a closed producer.
  /// - retry for anything else, including a record that a producer or a broker has rejected.
  failure_action usual;

#ifdef KAFKA_WITH_EXCEPTIONS
  /// Whether `catch (const Exception&)` would catch what the handler threw.
  template <class Exception>
  [[nodiscard]] bool is() const noexcept {
    try {
      std::rethrow_exception(thrown);
    } catch (const Exception&) {
      return true;
    } catch (...) {
      return false;
    }
  }
#endif
};

/// Retries and dead letters, for every loop. By default, there are neither: any exception ends the loop, except in a
/// share group, which delivers the record again. Setting `attempts` above 1, `dead_letters` or `classify` turns the
/// policy on.
///
/// A record that waits for its retry holds up its partition, or in a parallel loop the records that processing_order
/// puts after it. It holds up no thread, rebalance or stop: the next owner of the partition begins with the first
/// attempt. A record is committed only when its handler has returned or its letter is acknowledged. A letter that
/// meets an outage is written again. Any other that cannot be written, as to a missing topic, ends the loop, except in
/// a share group, whose member keeps the record and tries again.
struct failure_policy {
  /// How often the handler is called for a record, including the first time. A share group counts deliveries instead.
  /// 0: once, or in a share group, as often as the group allows.
  std::int32_t attempts = 0;
  /// The wait before the first retry. Each failure doubles it, up to the maximum, with 20 % jitter. Share consumers use
  /// consumer_config::share_retry_backoff instead, unless the policy is on.
  std::chrono::milliseconds backoff = std::chrono::milliseconds(100);
  std::chrono::milliseconds backoff_max = std::chrono::seconds(10);
  /// Where a record goes after its last attempt. Without this, the exception ends the loop.
  dead_letter_topic dead_letters = {};
  /// Overrides handler_failure::usual. Called where the handler has run, so in run_parallel by several threads at once.
  /// If it throws, the loop ends with that exception.
  std::function<failure_action(const handler_failure& failure)> classify = {};
  /// Keeps an outage of the handler's service from turning good records into dead letters. A consumer may write this
  /// many letters without knowing that their records are bad. Each processed record gives one back, and so does each
  /// `backoff_max` that passes. While none is left, a record that has used its attempts is retried, as with
  /// failure_action::wait. -1: no limit.
  ///
  /// A record takes its letter when it fails, so the records that are processed during its retries count for it, unless
  /// new records then only fail. On a share group's last delivery, a record that is retried gets its letter anyway.
  ///
  /// A record is known to be bad if its handler throws malformed_record, if a share group's handler rejects it, or if
  /// `classify` chooses dead_letter where handler_failure::usual is something else.
  std::int32_t letter_allowance = 10;
};

}  // namespace kafka
KAFKA_END_EXPORTS
