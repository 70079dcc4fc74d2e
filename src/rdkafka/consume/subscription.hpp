// SPDX-License-Identifier: Apache-2.0
// The topics and patterns that a member subscribes to.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <kafka/admin.hpp>

#include "client/consume/topic_pattern.hpp"
#include "rdkafka/consume/assignment.hpp"

namespace kafka::rdkafka {

class subscription {
 public:
  explicit subscription(consumer_context& context) : context_(context) {}

  /// Passes them to the group. None: the member leaves it.
  [[nodiscard]] error set(std::set<std::string> names);
  [[nodiscard]] const std::set<std::string>& names() const noexcept { return names_; }
  [[nodiscard]] bool is_empty() const noexcept { return names_.empty(); }
  /// False if the topic is certainly not subscribed to.
  [[nodiscard]] bool may_include(const std::string& topic) const {
    return !matchers_.empty() || names_.contains(topic);
  }
  /// Whether none of the names is available.
  [[nodiscard]] bool is_all_missing() const;

  /// Reports the names that are not available, each once. A name that was available gets some time to return.
  void on_metadata(const client::metadata& cluster);
  /// Whether a pattern matches one of these that has partitions the consumer does not know.
  [[nodiscard]] bool matches_new(const std::vector<topic_description>& topics, const assignment& known) const;
  /// Requests the metadata of subscribed topics that have another number of partitions than the engine knows.
  void refresh_changed(const std::vector<topic_description>& topics) const;

 private:
  struct availability {
    bool was_available = false;
    /// `never` unless it is known not to be available.
    steady_time missing_since = never;
    rd_kafka_resp_err_t reported = RD_KAFKA_RESP_ERR_NO_ERROR;
  };

  /// Why the name is not available; no error: it is. Nothing if that is not known yet.
  [[nodiscard]] std::optional<rd_kafka_resp_err_t> problem_of(const std::string& name,
                                                              const client::metadata& cluster) const;
  [[nodiscard]] error set_patterns(const std::set<std::string>& names);

  consumer_context& context_;
  std::set<std::string> names_;
  std::map<std::string, client::topic_matcher> matchers_;  // for each name, if any is a pattern
  std::map<std::string, availability> availability_;       // for each name
  steady_time set_at_{};
  /// Of the subscribed topics, in the engine's metadata.
  std::map<std::string, std::size_t> partition_counts_;
};

}  // namespace kafka::rdkafka
