// SPDX-License-Identifier: Apache-2.0
// Sends the messages of a client and reports what became of them.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "client/engine/producer_engine.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/statistics.hpp"
#include "rdkafka/produce/partitioners.hpp"
#include "rdkafka/produce/sent_messages.hpp"
#include "rdkafka/produce/transactions.hpp"

namespace kafka::rdkafka {

/// How the messages of one topic handle are sent.
struct topic_sender {
  rd_kafka_topic_t& topic;
  client::producer_engine& engine;
  partitioner chooser;
  /// Whether new messages have to queue behind those that wait.
  std::atomic<bool> has_waiting{false};

  // Guarded by the lock of its producing.
  struct waiting_message {
    sent_message* message;
    steady_time until;
  };
  /// Messages for a topic that is not known yet.
  std::deque<waiting_message> waiting = {};
  /// Since when brokers say that there is no such topic.
  steady_time missing_since = never;
};

/// What the statistics tell of a topic.
struct sent_totals {
  struct partition {
    client::partition_view leader;
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
  };
  std::vector<partition> partitions;
  window batch_bytes, batch_messages;
  steady_time refreshed_at = std::chrono::steady_clock::now();
};

/// Thread-safe. Topics with the same settings share an engine.
class producing final : public client_role {
 public:
  explicit producing(rd_kafka_t& client);
  void start() override;
  void end() override;
  /// Fails messages that have waited too long for their topic. Returns when to call it again.
  steady_time tick(steady_time now) override;
  [[nodiscard]] role_statistics describe() override;
  void on_fatal_error() override { purge(RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING); }

  /// Never waits, but with RD_KAFKA_MSG_F_BLOCK for room. Returns why the message was not accepted; it is the caller's
  /// then.
  rd_kafka_resp_err_t send(outgoing& what) noexcept;
  /// Asks for the topic, which brokers may create then. Waits until `end` for so many partitions. Throws kafka::error.
  void look_up(rd_kafka_topic_t& topic, std::size_t partitions = 0, steady_time end = {});
  [[nodiscard]] static bool has_leader(const rd_kafka_topic_t& topic, std::int32_t partition);
  /// Messages whose reports were not served yet.
  [[nodiscard]] std::size_t waiting() const noexcept override { return budget_->count(); }
  [[nodiscard]] std::size_t waiting_bytes() const noexcept { return budget_->bytes(); }
  rd_kafka_resp_err_t flush(steady_time end);
  void purge(int flags);

  /// The windows begin anew.
  [[nodiscard]] std::map<std::string, sent_totals> take_totals();
  /// What the last batch carried.
  [[nodiscard]] protocol::producer_stamp stamp();
  /// With the default settings. A transactional producer has no other.
  [[nodiscard]] client::producer_engine& main_engine() const noexcept { return *main_; }
  [[nodiscard]] transactions& transaction() noexcept { return transaction_; }

 private:
  [[nodiscard]] topic_sender& sender_of(rd_kafka_topic_t& topic);
  [[nodiscard]] client::producer_engine& engine_for(const rd_kafka_topic_conf_t& settings);
  [[nodiscard]] std::vector<client::producer_engine*> engines();
  [[nodiscard]] rd_kafka_resp_err_t accept(topic_sender& to, sent_message& message);
  /// The result of append() while the topic is not known.
  static constexpr rd_kafka_resp_err_t needs_topic = RD_KAFKA_RESP_ERR__WAIT_CACHE;
  [[nodiscard]] rd_kafka_resp_err_t append(topic_sender& to, const outgoing& what, sent_message& as);
  /// The same for a message that is not kept yet.
  [[nodiscard]] rd_kafka_resp_err_t append_new(topic_sender& to, const outgoing& what,
                                               sent_message::keeping of_content);
  /// The same for one that keeps its content. If it succeeds, the caller must not use the message any more.
  [[nodiscard]] rd_kafka_resp_err_t append_kept(topic_sender& to, sent_message& message);
  /// With the lock: why brokers will not take messages for a topic without partitions; no error: they still may.
  [[nodiscard]] rd_kafka_resp_err_t refusal_of(topic_sender& to, steady_time now) const;
  /// On the engine's thread: sends the messages that wait, or fails them. With `otherwise`, all fail.
  void advance(client::producer_engine& engine, rd_kafka_resp_err_t otherwise = RD_KAFKA_RESP_ERR_NO_ERROR);
  void advance(topic_sender& to, rd_kafka_resp_err_t otherwise);
  void on_step(const client::actions& step);
  void on_batch(const client::completed_batch& done);
  void report(std::vector<sent_message*> messages, delivery_outcome outcome, sent_records records = {});

  rd_kafka_t& client_;
  const std::size_t bytes_max_;  // of one message
  const std::chrono::milliseconds propagation_;
  const bool reports_successes_;
  const bool has_callback_;
  const bool has_statistics_;
  const std::shared_ptr<message_budget> budget_;
  transactions transaction_;
  client::producer_engine* main_ = nullptr;
  std::atomic<int> flushing_{0};
  std::atomic<std::size_t> waiting_topics_{0};

  std::mutex mutex_;
  std::vector<std::unique_ptr<topic_sender>> senders_;
  std::map<std::string, sent_totals> totals_;
  protocol::producer_stamp stamp_;
  std::map<std::string, std::shared_ptr<client::producer_engine>> engines_;  // by the settings that make them differ
};

/// Null: the client is no producer.
[[nodiscard]] inline producing* producer_of(const rd_kafka_t& client) noexcept {
  return client.role->what() == client_role::kind::producer ? static_cast<producing*>(client.role.get()) : nullptr;
}

}  // namespace kafka::rdkafka
