// SPDX-License-Identifier: Apache-2.0
// librdkafka's share consumer on a share_engine. Unlike there, decisions stay here until the next poll or commit, and
// the last one counts.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "client/engine/share_engine.hpp"
#include "rdkafka/base/partitions.hpp"
#include "rdkafka/client.hpp"
#include "rdkafka/handle/messages.hpp"

/// The result of a poll, which may end before its records are decided, or after their consumer.
struct rd_kafka_messages_s {
  std::shared_ptr<const kafka::acquired_records> records;
  std::shared_ptr<kafka::rdkafka::topic_table> topics;
  std::vector<kafka::rdkafka::message_box> boxes = {};
};

struct rd_kafka_share_partition_offsets_s {
  kafka::rdkafka::list_ptr partition;
  std::vector<std::int64_t> offsets = {};
};
/// Each call of the callback is about one partition.
struct rd_kafka_share_partition_offsets_list_s {
  rd_kafka_share_partition_offsets_s only;
};

/// One thread at a time, which `user` ensures. Errors are the caller's; null: none.
struct rd_kafka_share_s {
  using commit_callback = void (*)(rd_kafka_share_t*, rd_kafka_share_partition_offsets_list_t*, rd_kafka_resp_err_t,
                                   void*);

  /// Throws if the configuration does not work.
  explicit rd_kafka_share_s(const rd_kafka_conf_t& settings);
  rd_kafka_share_s(const rd_kafka_share_s&) = delete;
  rd_kafka_share_s& operator=(const rd_kafka_share_s&) = delete;
  ~rd_kafka_share_s();

  [[nodiscard]] rd_kafka_error_t* subscribe(std::vector<std::string> names);
  [[nodiscard]] rd_kafka_error_t* poll(int timeout_ms, rd_kafka_messages_t*& out);
  [[nodiscard]] rd_kafka_error_t* acknowledge(std::string_view topic, std::int32_t partition, std::int64_t offset,
                                              kafka::decision what);
  /// The results by partition; null if there was nothing to commit.
  [[nodiscard]] kafka::rdkafka::list_ptr commit(int timeout_ms);
  /// Callbacks go to `to` meanwhile. Null: serves them, waits for the end, and returns share_engine::skipped().
  kafka::error close(const kafka::rdkafka::queue_ptr& to);
  [[nodiscard]] bool is_closing() const noexcept { return engine_->is_closed(); }
  [[nodiscard]] bool is_closed() const noexcept { return *is_closed_; }

  std::unique_ptr<kafka::rdkafka::client_instance> client;
  std::vector<std::string> topics;
  commit_callback on_commit = nullptr;
  void* commit_opaque = nullptr;
  /// Who is inside a call.
  std::atomic<std::thread::id> user;

 private:
  struct open_record {
    kafka::acquired_record record;
    std::optional<kafka::decision> what;
  };
  using outcomes = std::map<kafka::topic_partition, rd_kafka_resp_err_t>;

  /// Gives the engine what is decided, and returns the partitions.
  outcomes send_decisions();
  /// Without memory, leaves the records to the next poll and returns null.
  [[nodiscard]] rd_kafka_messages_t* hand_over(kafka::acquired_records records);
  [[nodiscard]] rd_kafka_error_t* wait_for_records(int timeout_ms, rd_kafka_messages_t*& out);
  /// On the strand.
  void on_decided(const kafka::decided_range& result);
  void call_back();

  const bool is_explicit_;
  std::shared_ptr<kafka::client::share_engine> engine_;
  std::shared_ptr<const kafka::acquired_records> polled_;
  kafka::steady_time polled_at_{};
  std::vector<open_record> open_;
  /// Where the search for the next record begins.
  std::size_t next_ = 0;
  std::mutex mutex_;  // guards what follows
  std::vector<kafka::decided_range> results_;
  outcomes awaited_;
  /// Elements of the application's queue refer to it weakly: they may outlive this.
  const std::shared_ptr<std::atomic<bool>> is_closed_ = std::make_shared<std::atomic<bool>>(false);
};
