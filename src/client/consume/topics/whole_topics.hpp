// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/consume/consume_messages.hpp"

namespace kafka::client {

/// Topics of which a consumer reads all partitions without a group assigning them. Finds the partitions that the
/// cluster has, including those that are added later. Pure.
class whole_topics {
 public:
  using found = found_partition;

  /// Replaces the topics. With an empty list, no topic is followed any more.
  void follow(const std::vector<std::string>& names, metadata& cluster, steady_time now);
  [[nodiscard]] bool contains(const std::string& topic) const { return topics_.contains(topic); }
  /// The partitions of the followed topics that no call has returned since follow().
  [[nodiscard]] std::vector<found> take_found(const cluster_view& view);
  /// Adds the error of each topic that cannot be read yet to `out`.
  void add_missing(const cluster_view& view, outage_reporter::findings& out) const;

 private:
  struct followed {
    std::size_t partitions = 0;
    bool was_missing = false;
  };

  std::map<std::string, followed> topics_;
  std::uint64_t seen_version_ = 0;
};

}  // namespace kafka::client
