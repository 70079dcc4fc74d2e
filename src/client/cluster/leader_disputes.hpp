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

/// The partitions for which brokers report an older leader than the known one. Usually those brokers lag, but a cluster
/// that was restored from a backup really goes back, and so does a recreated topic without an id. A client that never
/// believed it would be stuck. So the older leader wins if the known one keeps failing, or has served nothing for a
/// minute, while no response agrees with it. Pure.
class leader_disputes {
 public:
  /// While there is a dispute, metadata is requested this often, so that several brokers have a say.
  static constexpr std::chrono::seconds review_interval{15};

  /// A response reports an older leader. Returns whether that wins. `is_failure`: it counts as a failure of the known
  /// leader, because there is none. `may_be_recreated`: the topic has no id that would show it.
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
  /// Failures count once between two responses.
  static constexpr unsigned failures_max = 3;
  static constexpr std::chrono::seconds failing_max{3};
  /// For producers with acks=0, which hear of neither failure nor success.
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
