// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>

namespace kafka::cli {

/// What a consumer reads while topics and partitions are added to the cluster. Decides what it reads next, so that no
/// record of a new partition is left out and none of another is read twice. Pure.
class followed_topics {
 public:
  /// How far a partition was read.
  struct progress {
    /// The offset of the next record, if it is known.
    std::optional<std::int64_t> next;
    /// The topic that is read. Zero if it is not known.
    uuid topic_id;
  };

  explicit followed_topics(const std::vector<assignment>& first);

  /// `there`: the topics that exist now. Returns all partitions to read from now on, or nothing if there is no new one.
  /// New partitions, and those of a topic that was deleted and created again, begin with their oldest record. A topic
  /// that is missing or has an error stays as it is, because brokers that have just started do not know all topics.
  [[nodiscard]] std::optional<std::vector<assignment>> note(
      const std::vector<topic_description>& there, const std::function<progress(const topic_partition&)>& progress_of);

 private:
  /// Where reading began in each partition.
  std::map<topic_partition, position> begins_;
  std::map<std::string, uuid> ids_;
};

}  // namespace kafka::cli
