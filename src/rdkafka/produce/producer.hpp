// SPDX-License-Identifier: Apache-2.0
// Sends the messages of a client and reports what became of them.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "client/engine/producer_engine.hpp"
#include "client/produce/record_budget.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/produce/producer_statistics.hpp"
#include "rdkafka/produce/sent_messages.hpp"
#include "rdkafka/produce/transactions.hpp"

namespace kafka::rdkafka {

/// One producer_engine, with librdkafka's calls and reports. Thread-safe.
class producer final : public client_role {
 public:
  explicit producer(rd_kafka_t& client);
  void start() override;
  void end() override;
  /// Asks again for topics that take no messages, since that may end. Returns when to call it again.
  steady_time tick(steady_time now) override;
  [[nodiscard]] role_statistics describe() override;
  void on_fatal_error() override;
  /// Messages whose reports were not served yet.
  [[nodiscard]] std::size_t waiting() const noexcept override { return budget_->count(); }
  bool suspend(rd_kafka_topic_partition_list_t& partitions, bool is_suspended) override;

  /// Never waits, but with RD_KAFKA_MSG_F_BLOCK for room. Returns why the message was not accepted; it is the caller's
  /// then.
  /// Not noexcept: the thread may be cancelled while it waits for room.
  rd_kafka_resp_err_t send(const outgoing& what);
  /// Asks for the topic, which brokers may create then. Waits until `end` for so many partitions. Throws kafka::error.
  void look_up(rd_kafka_topic_t& topic, std::size_t partitions = 0, steady_time end = {});
  rd_kafka_resp_err_t flush(steady_time end);
  void purge(int flags);

  [[nodiscard]] client::producer_engine& engine() const noexcept { return *engine_; }
  [[nodiscard]] transactions& transaction() noexcept { return transaction_; }

 private:
  [[nodiscard]] client::declared_topic& declare(rd_kafka_topic_t& topic);
  [[nodiscard]] rd_kafka_resp_err_t submit(const client::send_permit& permit, const outgoing& what,
                                           const sent_message& as) noexcept;
  [[nodiscard]] rd_kafka_resp_err_t submit_intercepted(const client::send_permit& permit, const outgoing& what,
                                                       sent_message as) noexcept;

  /// Ends the linger time of all batches. May wait for their results, but not beyond `end`.
  void start_flush(steady_time end);
  /// Returns when the engine's thread has done what was posted to it before.
  void wait_for_engine();

  // On the engine's thread.
  void on_step(const client::actions& step, const client::core& machine);
  void on_view(const client::action::publish_view& reported);
  void on_result(client::completed_batch& done);

  rd_kafka_t& client_;
  const std::size_t bytes_max_;  // of one message
  const std::chrono::milliseconds propagation_;
  const bool reports_successes_;
  const bool has_callback_;
  const bool is_intercepted_;
  const bool is_gapless_;
  const std::shared_ptr<client::record_budget> budget_;
  transactions transaction_;
  producer_statistics statistics_;
  std::atomic<bool> is_flushed_{false};  // a flush has begun since the last result
  steady_time ask_again_at_{};           // only for tick()

  std::mutex mutex_;
  /// With the time until which tick() asks for them. Later, only a message for the topic does.
  std::map<std::string, steady_time> failed_topics_;

  std::shared_ptr<client::producer_engine> engine_;
};

/// Null: the client is no producer.
[[nodiscard]] inline producer* producer_of(const rd_kafka_t& client) noexcept {
  return client.role->what() == client_role::kind::producer ? static_cast<producer*>(client.role.get()) : nullptr;
}

}  // namespace kafka::rdkafka
