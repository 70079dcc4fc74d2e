// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for log directories, features, controllers, leaders, replicas and raw requests.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <kafka/api_key.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// A replica in a broker's log directory.
struct stored_replica {
  topic_partition partition{};
  std::int64_t bytes = 0;
  /// By how many offsets the replica's log lags behind the partition's high watermark. If `is_future` is set, it is the
  /// lag behind the replica that this one will replace.
  std::int64_t lag = 0;
  /// Whether the replica is being copied here from another directory of the broker, and will replace the replica there.
  bool is_future = false;

  friend bool operator==(const stored_replica&, const stored_replica&) = default;
};

struct log_directory {
  std::int32_t broker = -1;
  std::string path{};
  /// The size of the volume; -1: the broker does not report it (before 3.3).
  std::int64_t total_bytes = -1;
  std::int64_t free_bytes = -1;
  /// Sorted by topic and partition.
  std::vector<stored_replica> replicas{};
  /// Why the broker could not be queried, or kafka_storage_error for a directory that is offline.
  error failure{};
};

/// A feature that the brokers of a cluster enable together (KIP-584), such as `metadata.version`.
struct cluster_feature {
  std::string name{};
  /// The finalized level; 0: off.
  std::int16_t level = 0;
  /// The levels that the broker supports.
  std::int16_t lowest = 0;
  std::int16_t highest = 0;

  friend bool operator==(const cluster_feature&, const cluster_feature&) = default;
};

struct cluster_features {
  /// Sorted by name.
  std::vector<cluster_feature> features{};
  /// Increases with each change; -1: unknown.
  std::int64_t epoch = -1;
};

/// Whether a feature_update may raise or lower the feature's level. The values match Kafka's.
enum class feature_change : std::int8_t {
  upgrade = 1,
  /// Lowers the level, but only if no metadata is lost.
  safe_downgrade = 2,
  /// Lowers the level, even if metadata that the lower level cannot represent is lost.
  unsafe_downgrade = 3,
};

struct feature_update {
  std::string name{};
  /// 0 switches the feature off.
  std::int16_t level = 0;
  feature_change change = feature_change::upgrade;
};

struct feature_result {
  std::string name{};
  error failure{};
};

/// A replica of the metadata log (KIP-595): a controller, or a broker that fetches the log as an observer.
struct quorum_replica {
  std::int32_t id = -1;
  std::int64_t end_offset = -1;
  /// When the replica last fetched from the leader, and when it was last caught up. -1: unknown.
  timestamp_ms fetched = -1;
  timestamp_ms caught_up = -1;
};

/// The replicas of the cluster's metadata. Only for clusters without ZooKeeper.
struct metadata_quorum {
  /// The active controller.
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;
  std::int64_t high_watermark = -1;
  std::vector<quorum_replica> voters{};
  std::vector<quorum_replica> observers{};
};

/// Which replica an election makes the leader. The values match Kafka's.
enum class election : std::int8_t {
  /// The first replica in the partition's replica list.
  preferred = 0,
  /// An out-of-sync replica, if no in-sync replica is alive. Records can be lost.
  unclean = 1,
};

/// The target replicas of a partition.
struct replica_placement {
  topic_partition partition{};
  /// The preferred leader first. Unset: cancels the reassignment in progress.
  std::optional<std::vector<std::int32_t>> replicas{};
};

/// A reassignment in progress.
struct reassignment {
  topic_partition partition{};
  /// Both the old and the new replicas.
  std::vector<std::int32_t> replicas{};
  std::vector<std::int32_t> adding{};
  std::vector<std::int32_t> removing{};

  friend bool operator==(const reassignment&, const reassignment&) = default;
};

/// A Kafka request that the application has encoded itself. `body` is what follows the request header, in the format of
/// `version`.
struct raw_request {
  api_key api{};
  std::int16_t version = 0;
  std::vector<std::byte> body{};
  /// The broker to send the request to; -1: any.
  std::int32_t broker = -1;
};

}  // namespace kafka
KAFKA_END_EXPORTS
