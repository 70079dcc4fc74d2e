// SPDX-License-Identifier: Apache-2.0
// A form of sending is one call of one producer API, or a mix of its calls.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>

#include <kafka/producer.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

/// Gets the outcome of the record with this message::opaque.
using outcome_handler = std::function<void(std::uint64_t id, const delivery_result& result)>;

enum class transaction_call : std::uint8_t { init, begin, commit, abort };

/// A producer that sends in one form. Thread-safe. It must live until the cell ends.
class sender {
 public:
  virtual ~sender() = default;
  /// A record that is not accepted has that error as its outcome.
  virtual void send(std::span<const message> records) = 0;
  virtual error flush() = 0;
  virtual void purge() = 0;
  virtual error close(millis timeout) = 0;
  virtual error transact(transaction_call call) = 0;
};

using sender_factory = std::unique_ptr<sender>(const producer_config& config, const outcome_handler& report);

sender_factory send_and_wait, send_with_callback, send_detached, send_several, send_with_on_delivery,
    enqueue_with_callback, enqueue_detached, try_send_with_callback, try_send_detached, try_send_several,
    async_send_one, async_send_several, async_try_send_with_callback, async_try_send_detached, send_by_rdkafka,
    enqueue_then_send, send_by_mixed_calls, async_send_by_mixed_calls;

/// How an application learns of a record's outcome.
enum class told_by : std::uint8_t { callback, flush };

struct form {
  std::string_view name;
  sender_factory* make;
  told_by outcomes;
};

constexpr form forms[] = {
    {"send", send_and_wait, told_by::callback},
    {"send_callback", send_with_callback, told_by::callback},
    {"send_detached", send_detached, told_by::flush},
    {"send_several", send_several, told_by::flush},
    {"on_delivery", send_with_on_delivery, told_by::callback},
    {"enqueue_callback", enqueue_with_callback, told_by::callback},
    {"enqueue_detached", enqueue_detached, told_by::flush},
    {"try_send_callback", try_send_with_callback, told_by::callback},
    {"try_send_detached", try_send_detached, told_by::flush},
    {"try_send_several", try_send_several, told_by::flush},
    {"enqueue_then_send", enqueue_then_send, told_by::callback},
    {"mixed_calls", send_by_mixed_calls, told_by::callback},
    {"async_send", async_send_one, told_by::callback},
    {"async_send_several", async_send_several, told_by::callback},
    {"async_try_send_callback", async_try_send_with_callback, told_by::callback},
    {"async_try_send_detached", async_try_send_detached, told_by::flush},
    {"async_mixed_calls", async_send_by_mixed_calls, told_by::callback},
#ifdef KAFKA_TEST_RDKAFKA
    {"rd_kafka_produce", send_by_rdkafka, told_by::callback},
#endif
};

/// The callback for one record.
[[nodiscard]] inline delivery_callback callback_for(const message& record, const outcome_handler& report) {
  return [report, id = record.opaque](const delivery_result& result) { report(id, result); };
}

/// Calls `send` for each record. If it throws, that is the record's outcome.
inline void send_each(std::span<const message> records, const outcome_handler& report,
                      const std::function<void(const message&)>& send) {
  for (const message& record : records) {
    try {
      send(record);
    } catch (const error& failure) {
      report(record.opaque, failure);
    }
  }
}

/// Repeats `attempt` until it returns true, as an application does with try_send. Throws after a few seconds.
inline void keep_trying(const std::function<bool()>& attempt) {
  if (!pass_until(attempt, 5s)) throw error(client_errc::buffer_full, "the application gives up");
}

}  // namespace kafka::test
