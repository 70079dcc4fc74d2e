// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/admin/operation.hpp"

namespace kafka::client {

/// A call about partitions that only their leaders answer. Finds the leaders, and again when they move. Derived classes
/// define the requests and interpret the responses.
class leader_operation : public admin_operation {
 public:
  /// Before the call begins: asks this broker without a look-up. The leader is looked up if that fails.
  void assume_leader(const topic_partition& where, std::int32_t node, std::int32_t epoch) {
    leaders_[where] = {node, epoch};
  }

 protected:
  /// A partition, with the items about it.
  struct named_partition {
    const topic_partition& where;
    std::int32_t leader_epoch;
    const items& named;
  };

  /// `partitions`: the partition of each item. Items about the same partition share a request, and an answer.
  explicit leader_operation(std::vector<topic_partition> partitions);

  /// The request for partitions of one leader, which come sorted by topic.
  [[nodiscard]] virtual any_request ask_leader(const std::vector<named_partition>& led) = 0;
  /// For ask_leader(): looks up an offset of each partition, for the position that the items about it want.
  [[nodiscard]] protocol::list_offsets_request list_offsets(const std::vector<named_partition>& led,
                                                            bool read_committed,
                                                            const std::function<position(const items&)>& wanted) const;
  /// Handles the response to it. Calls conclude() for each partition.
  virtual void take(reply& answer) = 0;

  /// Notes what the leader says about a partition. Returns the items that have their outcome with that; none if the
  /// partition is to be asked for again.
  items conclude(const topic_partition& where, std::int16_t code, const std::optional<std::string>& message,
                 const std::string& request);
  [[nodiscard]] const topic_partition& partition(std::size_t item) const { return partitions_[item]; }
  [[nodiscard]] std::string name_of(std::size_t item) const final { return to_string(partitions_[item]); }
  [[nodiscard]] const topic_partition* partition_of(std::size_t item) const final { return &partitions_[item]; }

 private:
  struct leader {
    std::int32_t node = -1;
    std::int32_t epoch = -1;
  };

  std::optional<std::int32_t> node_of(std::size_t item) const final;
  question look_up(const items& wanted) final;
  void on_found(reply& answer, const items& wanted) final;
  void forget_node(std::size_t item) final { leaders_.erase(partitions_[item]); }
  question ask(const items& asked) final;
  void on_answer(reply& answer, const items& asked) final;
  void find_leader(std::size_t item, const topic_description& topic);
  [[nodiscard]] std::map<topic_partition, items> by_partition(const items& asked) const;

  std::vector<topic_partition> partitions_;
  std::map<topic_partition, leader> leaders_;
  /// The partitions of the response that is being handled.
  std::map<topic_partition, items> answered_;
};

}  // namespace kafka::client
