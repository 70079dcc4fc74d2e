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

/// An admin call whose requests must go to the leaders of partitions. It looks up the leaders, and does so again when
/// leadership moves. Derived classes define the requests and interpret the responses.
class leader_operation : public admin_operation {
 public:
  /// Makes the first request for the partition go to `node`, without a metadata lookup. If that request fails with a
  /// retriable error, the leader is looked up. Call this before the operation starts.
  void assume_leader(const topic_partition& where, std::int32_t node, std::int32_t epoch) {
    leaders_[where] = {node, epoch};
  }

 protected:
  /// A partition in a request. `named` has its indexes in the list of partitions that the constructor got.
  struct named_partition {
    const topic_partition& where;
    std::int32_t leader_epoch;
    const items& named;
  };

  /// Each element of `partitions` is one item of the call, with a result of its own. If a partition occurs several
  /// times, a request lists it once, and all of its items get the same result.
  explicit leader_operation(std::vector<topic_partition> partitions);

  /// Builds the request to one leader. `led` has that leader's partitions, sorted by topic.
  [[nodiscard]] virtual any_request ask_leader(const std::vector<named_partition>& led) = 0;
  /// A helper for ask_leader() that builds a ListOffsets request. `wanted` gets the indexes of one partition
  /// (named_partition::named), and returns the position to look up for that partition.
  [[nodiscard]] protocol::list_offsets_request list_offsets(const std::vector<named_partition>& led,
                                                            bool read_committed,
                                                            const std::function<position(const items&)>& wanted) const;
  /// Handles the response to the request from ask_leader(). Must call conclude() for each partition in the response.
  virtual void take(reply& answer) = 0;

  /// Applies the leader's result for one partition to each element of the constructor's list that names that partition.
  /// Returns the indexes of the elements that are now complete, with or without an error; none if the partition will be
  /// retried.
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
  /// While take() handles a response: the requested partitions for which conclude() has not been called yet.
  std::map<topic_partition, items> answered_;
};

}  // namespace kafka::client
