// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "client/core.hpp"

namespace kafka::client {

/// The group's decisions for an application that follows them itself, one at a time and whenever it likes. Guarded by
/// the lock of its offering_engine.
class group_offers {
 public:
  using kind = group::membership_news::kind;

  void add(action::change_group&& change) {
    // Of one generation, what goes comes before what is new.
    const bool overtakes =
        !change.renamed && change.news.what == kind::revoking && !waiting_.empty() &&
        waiting_.back().news.what == kind::assigned && waiting_.back().generation == change.generation &&
        std::ranges::none_of(change.news.partitions,
                             [&](const auto& one) { return waiting_.back().news.since.contains(one); });
    waiting_.insert(waiting_.end() - (overtakes ? 1 : 0), std::move(change));
  }
  /// Makes the next decision the open one. Nothing while one is open.
  [[nodiscard]] std::optional<action::change_group> open() {
    if (open_ || waiting_.empty()) return std::nullopt;
    action::change_group next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!next.renamed) open_ = next.news;
    for (const auto& [where, ownership_id] : next.news.since) granted_[where] = ownership_id;
    return next;
  }
  /// Ends the open decision, if there is one, and returns it.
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
  /// The ownership id under which the application knows the partition, so that nothing is committed across a loss.
  [[nodiscard]] std::uint64_t ownership_id_of(const topic_partition& where) const {
    const auto found = granted_.find(where);
    return found == granted_.end() ? any_ownership_id : found->second;
  }
  /// The partitions of the member, as far as decisions were opened.
  [[nodiscard]] const ownership_ids& granted() const noexcept { return granted_; }

 private:
  std::deque<action::change_group> waiting_;
  std::optional<assignment_change> open_;
  ownership_ids granted_;
};

}  // namespace kafka::client
