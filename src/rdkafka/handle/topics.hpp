// SPDX-License-Identifier: Apache-2.0
// The handles of topics.
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "rdkafka/config/conf.hpp"

namespace kafka::rdkafka {
class topic_table;
struct topic_sender;
}  // namespace kafka::rdkafka

struct rd_kafka_topic_s {
  rd_kafka_t* const client;
  kafka::rdkafka::topic_table& table;
  const std::string name;
  const rd_kafka_topic_conf_t conf;
  const kafka::steady_time made_at = std::chrono::steady_clock::now();
  /// Belongs to the client's producer; null until that needs it.
  std::atomic<kafka::rdkafka::topic_sender*> sender{nullptr};
  /// References of the application; guarded by the lock of the table.
  int handles = 0;
};

namespace kafka::rdkafka {

/// The topics of a client. All live as long as the table, so that a message costs no reference: whatever may outlive
/// the client shares the table. Thread-safe.
class topic_table : public std::enable_shared_from_this<topic_table> {
 public:
  topic_table(rd_kafka_t* client, rd_kafka_topic_conf_t defaults) : client_(client), defaults_(std::move(defaults)) {}

  /// Made with the defaults if there is none of that name.
  [[nodiscard]] rd_kafka_topic_t& named(std::string_view name);
  /// A reference for the application. `settings` count unless it has another one already; null: those that the topic
  /// has.
  [[nodiscard]] rd_kafka_topic_t& open(std::string_view name, const rd_kafka_topic_conf_t* settings);
  void close(rd_kafka_topic_t& topic);
  [[nodiscard]] std::vector<rd_kafka_topic_t*> all() const;
  [[nodiscard]] const rd_kafka_topic_conf_t& defaults() const noexcept { return defaults_; }

 private:
  [[nodiscard]] rd_kafka_topic_t& find(std::string_view name, const rd_kafka_topic_conf_t* settings);

  rd_kafka_t* const client_;
  const rd_kafka_topic_conf_t defaults_;
  mutable std::mutex mutex_;
  /// For each name, one for all settings that it has had; the present one last.
  std::map<std::string, std::vector<std::unique_ptr<rd_kafka_topic_t>>, std::less<>> topics_;
  std::size_t handles_ = 0;
  std::shared_ptr<topic_table> self_;  // while there are handles
};

}  // namespace kafka::rdkafka
