// SPDX-License-Identifier: Apache-2.0
// Copies topics and group offsets from one cluster to another; see fake_cluster::mirror_from. The two steps are
// separate because each cluster has its own thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "fake/cluster_state.hpp"

namespace kafka::fake {

/// What a read_committed consumer and an admin client can read of a cluster.
struct mirror_source {
  using batches = std::vector<std::vector<fake_record>>;
  struct topic {
    std::string name;
    uuid id;
    config_map configs;
    std::vector<batches> partitions;
  };

  std::string cluster_id;
  std::vector<topic> topics;
  std::map<std::string, group_offsets::offsets> groups;
};

/// The records of a partition that a read_committed consumer gets.
[[nodiscard]] mirror_source::batches committed_batches(const partition_state& partition, buffer_pool& buffers);

[[nodiscard]] mirror_source read_for_mirror(cluster_state& from);

/// Adds what `to` lacks. Throws std::invalid_argument if the clusters have the same id, or a topic cannot be created.
void write_to_mirror(const mirror_source& from, cluster_state& to, instant now);

}  // namespace kafka::fake
