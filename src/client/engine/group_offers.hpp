// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "client/core.hpp"

namespace kafka::client {

/// Queues the group's assignment changes ("offers") for an application that applies them itself, one at a time and at
/// its own pace. Guarded by the lock of its offering_engine.
class group_offers {
 public:
  using kind = group::membership_news::kind;

  void add(action::change_group&& change) {
    // Within one generation, a revocation is queued before the assignment of new partitions, unless it revokes one of
    // those new partitions.
    const bool overtakes =
        !change.renamed && change.news.what == kind::revoking && !waiting_.empty() &&
        waiting_.back().news.what == kind::assigned && waiting_.back().generation == change.generation &&
        std::ranges::none_of(change.news.partitions,
                             [&](const auto& one) { return waiting_.back().news.since.contains(one); });
    waiting_.insert(waiting_.end() - (overtakes ? 1 : 0), std::move(change));
  }
  /// Returns the next assignment change, which the application must apply and then confirm with close(). Until then,
  /// the change is "open" and this function returns nothing. A change of only the generation and member id needs no
  /// close().
  [[nodiscard]] std::optional<action::change_group> open() {
    if (open_ || waiting_.empty()) return std::nullopt;
    action::change_group next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!next.renamed) open_ = next.news;
    for (const auto& [where, ownership_id] : next.news.since) granted_[where] = ownership_id;
    return next;
  }
  /// Records that the application has applied the change from the last open(), and returns that change. Returns nothing
  /// if no change is waiting for this confirmation.
  [[nodiscard]] std::optional<assignment_change> close() {
    if (open_ && open_->what != kind::assigned) {
      for (const topic_partition& where : open_->partitions) granted_.erase(where);
    }
    return std::exchange(open_, std::nullopt);
  }
  [[nodiscard]] bool has_loss() const {
    return (open_ && open_->what == kind::lost) ||
           std::ranges::any_of(waiting_, [](const auto& one) { return one.is_loss(); });
  }
  /// Identifies the assignment of this partition that the application has last seen. Commits carry this id, so that an
  /// offset from before a loss is not committed after the partition was assigned again.
  [[nodiscard]] std::uint64_t ownership_id_of(const topic_partition& where) const {
    const auto found = granted_.find(where);
    return found == granted_.end() ? any_ownership_id : found->second;
  }
  /// The member's partitions according to the changes so far. open() adds assigned partitions, and close() removes
  /// revoked or lost ones.
  [[nodiscard]] const ownership_ids& granted() const noexcept { return granted_; }

 private:
  std::deque<action::change_group> waiting_;
  std::optional<assignment_change> open_;
  ownership_ids granted_;
};

}  // namespace kafka::client
