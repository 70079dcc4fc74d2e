// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/broker_errc.hpp>
#include <kafka/error.hpp>

namespace kafka::client {

/// What a broker's response means for a batch. "Not written" holds unless the error may_follow_append().
enum class produce_verdict : std::uint8_t {
  written,        ///< It is in the log, from this attempt or an earlier one.
  again,          ///< Not written; may be sent again.
  unknown,        ///< May be written; the same bytes may be sent again.
  refused,        ///< Not written, and never will be.
  too_large,      ///< Not written; smaller parts may be.
  bad_records,    ///< Not written because of some of its records; the others may be.
  out_of_order,   ///< Not written: the broker expects another sequence number, or knows none.
  epoch_refused,  ///< Not written: the broker knows a later epoch.
};

/// Interprets a response. `base_offset` comes from it: a broker that appended the batch, but whose replicas did not
/// follow in time, returns both an error and the offset.
[[nodiscard]] produce_verdict judge(broker_errc code, std::int64_t base_offset) noexcept;

/// Whether a broker may return this error both before and after it has appended the batch. Apache Kafka does so when it
/// loses the partition while it waits for the replicas (KAFKA-13574). It then adds the base offset, but other brokers
/// do not.
[[nodiscard]] bool may_follow_append(broker_errc code) noexcept;

/// Whether the response shows that our metadata is wrong.
[[nodiscard]] bool means_stale_metadata(broker_errc code) noexcept;

/// Whether the error only shows that the batch went to the wrong broker. librdkafka then sends it again, whatever
/// `retries` says.
[[nodiscard]] bool is_misdirected(const error& why) noexcept;

/// Whether the broker gives no reason for the failure that this client knows. librdkafka then does not retry.
[[nodiscard]] bool is_unexplained(broker_errc code) noexcept;

/// Whether a request that got no valid response for this reason may get one when it is sent again. A peer that answered
/// in the broker's place (such as a proxy while the broker restarts), or with something that is not Kafka, may be gone
/// by then.
[[nodiscard]] inline bool may_pass(const error& failure) noexcept {
  return failure.retriable() || failure == client_errc::not_kafka || failure == client_errc::malformed_response;
}

}  // namespace kafka::client
