// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "rdkafka/admin/administration.hpp"
#include "rdkafka/cluster/known_leaders.hpp"

namespace kafka::rdkafka {

/// The first lookup of leaders by a call about partitions. As in librdkafka, a partition that has no leader then fails
/// with a code of its own, and does not delay the others.
class leader_lookup {
 public:
  /// Follows `call`, which has not begun. The result may be read when the call is over. `known`, if given,
  /// gets the leaders of each lookup.
  [[nodiscard]] static std::shared_ptr<const leader_lookup> of(client::admin_operation& call,
                                                               std::vector<topic_partition> partitions,
                                                               known_leaders* known = nullptr);

  /// Whether metadata have answered for each partition.
  [[nodiscard]] bool is_complete() const noexcept { return open_.empty(); }
  /// Whether there are partitions, and metadata say that none has a leader.
  [[nodiscard]] bool found_none() const noexcept { return is_complete() && !found_some_ && !failures_.empty(); }
  [[nodiscard]] bool found_some() const noexcept { return found_some_; }
  /// Why the partition has no leader; no error if it has one.
  [[nodiscard]] rd_kafka_resp_err_t failure_of(const topic_partition& where) const;

 private:
  void take(protocol::metadata_response& response);

  std::vector<topic_partition> open_;
  std::map<topic_partition, rd_kafka_resp_err_t> failures_;
  bool found_some_ = false;
};

}  // namespace kafka::rdkafka
