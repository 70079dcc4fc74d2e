// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <string_view>
#include <utility>

#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Tracks the partitions for which brokers report an older leader than the one that the client knows. Usually such
/// brokers lag. But leader epochs really fall in a cluster that was restored from a backup, and in a recreated topic
/// without an id, and a client that never accepted an older leader would be stuck there. So the older leader is
/// accepted if the known leader keeps failing, or has served nothing for a minute, while no Metadata response confirms
/// the known leader. Pure.
class leader_disputes {
 public:
  /// While any partition is tracked here, metadata is requested this often, so that several brokers contribute their
  /// view.
  static constexpr std::chrono::seconds review_interval{15};

  /// Call this when a Metadata response reports an older leader. Returns whether to accept the older leader. With
  /// `is_failure`, the call counts as a failure of the known leader, because the partition has no leader at present.
  /// `may_be_recreated` means that the topic has no id that would show a recreation.
  [[nodiscard]] bool on_older(const topic_partition& where, bool is_failure, bool may_be_recreated, steady_time now) {
    dispute& one = open_.try_emplace(where, dispute{now}).first->second;
    if (std::exchange(one.has_failed, false) || is_failure) {
      ++one.failures;
      one.failing_since = std::min(one.failing_since, now);
    }
    const bool keeps_failing =
        one.failures >= failures_max && (may_be_recreated || now - one.failing_since >= failing_max);
    return keeps_failing || now - one.since >= unconfirmed_max;
  }
  void on_failure(const topic_partition& where) {
    if (const auto found = open_.find(where); found != open_.end()) found->second.has_failed = true;
  }
  void end(const topic_partition& where) { open_.erase(where); }
  void end(std::string_view topic) {
    std::erase_if(open_, [topic](const auto& one) { return one.first.topic == topic; });
  }
  [[nodiscard]] bool empty() const noexcept { return open_.empty(); }

 private:
  /// The known leader must fail this often before the older leader is accepted. All failures between two Metadata
  /// responses count as one.
  static constexpr unsigned failures_max = 3;
  static constexpr std::chrono::seconds failing_max{3};
  /// When brokers have reported the older leader for this long, it is accepted even if the known leader has not failed.
  /// Producers with acks=0 need this, because they learn of neither failure nor success.
  static constexpr std::chrono::seconds unconfirmed_max{60};

  struct dispute {
    steady_time since{};
    steady_time failing_since = never;
    unsigned failures = 0;
    bool has_failed = false;  // since the last response
  };

  std::map<topic_partition, dispute> open_;
};

}  // namespace kafka::client
