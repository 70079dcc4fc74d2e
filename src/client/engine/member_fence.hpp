// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include <kafka/group.hpp>

namespace kafka::client {

/// Tells the producers of this process that a consumer has lost its partitions, which the coordinator does not always
/// do. With KIP-848, a fenced member joins again under the same id, and the coordinator may accept its old epoch for
/// the partitions that it gets back. The member resumes from the committed offsets, so a transaction with records from
/// before the loss would make it process them twice.
///
/// Members are found by their id, because applications copy and serialize group_metadata. Thread-safe.
class member_fence {
 public:
  member_fence() = default;
  member_fence(const member_fence&) = delete;
  member_fence& operator=(const member_fence&) = delete;
  ~member_fence();

  /// on_loss() records that the member has lost its partitions, and on_generation() that it has a new generation. Call
  /// them in the order of the events, and before the member can join again.
  void on_loss(const std::string& member_id);
  void on_generation(std::int32_t generation);
  /// Call it once for each loss, when the application is told of it. From then on, the application gets no
  /// group_metadata from before that loss.
  void on_loss_reported();

  /// Whether the member has lost its partitions since this metadata was taken. Call it after the coordinator has
  /// accepted the transaction's offsets: from then on, a new owner that fetches the offsets waits for the end of the
  /// transaction.
  [[nodiscard]] static bool rejects(const group_metadata& member);

 private:
  /// Whether this object is in the process-wide list. Only on_loss() sets it, so consumers that never lose partitions
  /// never take the list's lock.
  bool is_listed_ = false;
  // Guarded by the lock of the process-wide list.
  std::string member_id_;
  std::size_t unreported_losses_ = 0;
  /// The lowest generation since the last loss.
  std::int32_t valid_from_ = 0;
};

}  // namespace kafka::client
