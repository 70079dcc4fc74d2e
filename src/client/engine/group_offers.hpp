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
    // Within one generation, a revocation is offered before the assignment of new partitions, unless it revokes one of
    // those new partitions.
    const bool overtakes =
        !change.renamed && change.news.what == kind::revoking && !waiting_.empty() &&
        waiting_.back().news.what == kind::assigned && waiting_.back().generation == change.generation &&
        std::ranges::none_of(change.news.partitions,
                             [&](const auto& one) { return waiting_.back().news.since.contains(one); });
    waiting_.insert(waiting_.end() - (overtakes ? 1 : 0), std::move(change));
  }
  /// Returns the next change, which then stays open until close(), unless it changes only the generation and member id.
  /// Returns nothing while a change is open.
  [[nodiscard]] std::optional<action::change_group> open() {
    if (open_ || waiting_.empty()) return std::nullopt;
    action::change_group next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!next.renamed) open_ = next.news;
    for (const auto& [where, ownership_id] : next.news.since) granted_[where] = ownership_id;
    return next;
  }
  /// Ends the open change, if there is one, and returns it.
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
  /// The ownership id of the assignment that the application has seen for this partition. Commits carry this id, so
  /// that an offset from before a loss is not committed after the partition was assigned again.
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
