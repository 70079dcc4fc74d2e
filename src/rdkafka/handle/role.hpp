// SPDX-License-Identifier: Apache-2.0
// What a client does beyond holding connections: produce or consume.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include <librdkafka/rdkafka.h>

#include "base/time.hpp"
#include "rdkafka/handle/statistics.hpp"

namespace kafka::rdkafka {

/// Thread-safe. This class itself is the role of a share consumer's client, whose work is done outside of the handle.
class client_role {
 public:
  enum class kind : std::uint8_t { none, producer, consumer };

  explicit client_role(kind what = kind::none) noexcept : what_(what) {}
  client_role(const client_role&) = delete;
  client_role(client_role&&) = delete;
  client_role& operator=(const client_role&) = delete;
  client_role& operator=(client_role&&) = delete;
  virtual ~client_role() = default;

  [[nodiscard]] kind what() const noexcept { return what_; }

  /// Starts its engine. Throws kafka::error if the configuration does not work.
  virtual void start() {}
  /// Stops its engine; it calls the application no more afterwards.
  virtual void end() {}
  /// On the client's main thread. Returns when to call it again.
  virtual steady_time tick(steady_time /*now*/) { return never; }
  /// Its share of rd_kafka_outq_len().
  [[nodiscard]] virtual std::size_t waiting() const noexcept { return 0; }
  /// Starts new windows.
  [[nodiscard]] virtual role_statistics describe() { return {}; }
  /// Pauses or resumes the partitions of a producer, and sets the error of each. False: this is no producer.
  virtual bool suspend(rd_kafka_topic_partition_list_t& /*partitions*/, bool /*is_suspended*/) { return false; }

  /// Reports a fatal error to the application. False: the main queue is to report it.
  virtual bool report_fatal_error(const std::string& /*text*/) { return false; }
  /// Called once, after a fatal error was reported.
  virtual void on_fatal_error() {}
  /// For messages that were taken from one of its queues, before the application gets them.
  virtual void on_messages(std::span<rd_kafka_message_t* const> /*messages*/) noexcept {}

 private:
  kind what_;
};

}  // namespace kafka::rdkafka
