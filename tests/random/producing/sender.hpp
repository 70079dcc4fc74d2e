// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include <kafka/group.hpp>

#include "random/producing/sent_records.hpp"

namespace kafka::test {

enum class transaction_call : std::uint8_t { init, begin, send_offsets, commit, abort };

/// A blocking or an asynchronous producer. Calls return when their operation has completed, and throw its error.
/// Callbacks may send, purge, start a close and read the metrics.
class sender {
 public:
  virtual ~sender() = default;

  [[nodiscard]] virtual std::vector<way> ways() const = 0;
  /// Whether several threads may use it.
  [[nodiscard]] virtual bool is_shared() const = 0;
  /// All records are sent in the same way. With async_send, they are sent by one operation.
  virtual void send(const std::vector<sent_record*>& records) = 0;
  /// Lets time pass, in which the producer works.
  virtual void idle(millis duration) = 0;
  virtual void flush(millis timeout) = 0;
  virtual void wait_ready(const std::vector<std::string>& topics, millis timeout) = 0;
  virtual void purge(kafka::purge what) = 0;
  virtual void close(millis timeout) = 0;
  /// For callbacks: does not wait for the producer's thread or strand while it runs there.
  virtual void start_close(millis timeout) = 0;
  virtual void transact(transaction_call call, millis timeout, const std::vector<group_offset>& offsets) = 0;
  [[nodiscard]] virtual producer_metrics metrics() const = 0;
  [[nodiscard]] virtual uuid instance_id(millis timeout) = 0;
};

/// The group whose offsets transactions commit.
constexpr const char* offsets_group = "outbox";

[[nodiscard]] std::unique_ptr<sender> make_blocking_sender(const producer_config& config, sent_records& judge);
/// Its context is run by the calling thread, or by several threads of its own. Cancels some of its sends.
[[nodiscard]] std::unique_ptr<sender> make_async_sender(const producer_config& config, sent_records& judge);

}  // namespace kafka::test
