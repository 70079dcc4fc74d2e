// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include <kafka/group.hpp>

namespace kafka::client {

/// Tells the producers of this process that a consumer has lost its partitions, which the coordinator does not always
/// do. With KIP-848, a fenced member joins again under the same id, and the coordinator may accept its old epoch for
/// the partitions that it gets back. The member reads on from the committed offsets, so a transaction with records from
/// before the loss would make it process them twice.
///
/// Members are found by their id, because applications copy and serialize group_metadata. Thread-safe.
class member_fence {
 public:
  member_fence() = default;
  member_fence(const member_fence&) = delete;
  member_fence& operator=(const member_fence&) = delete;
  ~member_fence();

  /// Call these two before the member can join again, and in the order of the events.
  void on_loss(const std::string& member_id);
  void on_generation(std::int32_t generation);
  /// The application learns of one loss. It gets no more metadata from before that.
  void on_loss_reported();

  /// Whether this is the metadata of a member that has lost its partitions since. Ask after the coordinator has
  /// accepted the offsets: from then on, a lookup of them waits for the end of the transaction.
  [[nodiscard]] static bool rejects(const group_metadata& member);

 private:
  /// Written only by on_loss(). Most consumers never need the common lock.
  bool is_listed_ = false;
  // With the lock of the list.
  std::string member_id_;
  std::size_t unreported_losses_ = 0;
  /// The lowest generation since the last loss.
  std::int32_t valid_from_ = 0;
};

}  // namespace kafka::client
