// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <kafka/admin.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// Lookups for kafka-cli that the public admin client does not offer. They retry no request.
struct tool_admin {
  /// The topics as this broker knows them, by name. Empty if the request fails, or the broker has no metadata yet.
  /// `with_ids` requires Kafka 2.8.
  [[nodiscard]] static std::map<std::string, topic_description> describe_topics_at(admin& client, std::int32_t broker,
                                                                                   std::vector<std::string> names,
                                                                                   bool with_ids);
  /// Asks for a topic's metadata as a producer does, so that a broker creates it if auto.create.topics.enable allows
  /// that. Does not wait for the topic.
  [[nodiscard]] static error ask_for_auto_creation(admin& client, const std::string& topic);
  /// The end of each leader's log. Unlike the high watermark, it is after the records that are not replicated yet.
  /// Omits the partitions without a leader or leader epoch, as before Kafka 2.1.
  [[nodiscard]] static std::vector<offset_result> log_ends(admin& client, const std::vector<topic_description>& topics);
};

}  // namespace kafka::client
KAFKA_END_EXPORTS
