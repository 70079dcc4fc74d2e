// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <string>

#include "base/time.hpp"
#include "client/cluster/metadata.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Holds back a commit for an unknown topic until there is newer metadata. The topic may only have been unknown to a
/// lagging broker, so the commit must not be dropped. But it may also have been recreated, and a coordinator that
/// stores offsets by name would apply them to the new topic. Pure.
class commit_gate {
 public:
  explicit commit_gate(bool is_used) noexcept : is_used_(is_used) {}

  /// Whether the commit that is due may be sent now.
  [[nodiscard]] bool admits(const group::offsets& offsets, metadata& cluster, steady_time now) {
    const auto is_in_doubt = [&](const std::string& name) {
      const topic_view* topic = cluster.view().find(name);
      return topic && topic->failure == broker_errc::unknown_topic_or_partition && !topic->id.is_zero() &&
             topic->failure_as_of < closed_at_;
    };
    const bool is_overdue = closed_at_ != never && now >= opens_at();
    if (!is_used_ || is_overdue || std::ranges::none_of(offsets.topics_due(now), is_in_doubt)) {
      closed_at_ = never;
      return true;
    }
    if (closed_at_ == never) cluster.invalidate();
    closed_at_ = std::min(closed_at_, now);
    return false;
  }
  /// When the commit is admitted even without metadata.
  [[nodiscard]] steady_time opens_at() const noexcept {
    return closed_at_ == never ? steady_time() : closed_at_ + wait_max;
  }

 private:
  /// Less than a revocation waits for its commit with the shortest session timeout that brokers allow by default.
  static constexpr std::chrono::seconds wait_max{2};

  bool is_used_;
  steady_time closed_at_ = never;
};

}  // namespace kafka::client
