// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/syntax/phrases.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/assignment_change.hpp"

namespace kafka::client {

/// For log lines: names the first partitions and counts the others.
[[nodiscard]] inline std::string names_of(const std::vector<topic_partition>& partitions) {
  constexpr std::size_t named_max = 20;
  if (partitions.empty()) return "no new partitions";
  return join_first(partitions, named_max, [](const topic_partition& one) { return to_string(one); });
}

/// The log line for news of a group. A loss is a warning, because records will be read twice.
[[nodiscard]] inline action::write_log line_of(const std::string& group, const assignment_change& news) {
  using kind = group::membership_news::kind;
  const std::string begin = "group " + group + ": ";
  switch (news.what) {
    case kind::assigned:
      break;
    case kind::revoking:
      return {log_level::info, begin + "revoking " + names_of(news.partitions)};
    case kind::lost:
      return {log_level::warning, begin + "lost " + names_of(news.partitions) + ": " + news.why.what()};
    case kind::failed:
      return {log_level::warning, begin + "this member was rejected: " + news.why.what()};
  }
  return {log_level::info, begin + "assigned " + names_of(news.partitions)};
}

[[nodiscard]] inline action::write_log line_of_join(const std::string& group, const std::string& member_id,
                                                    std::int32_t generation) {
  return {log_level::info,
          "group " + group + ": joined as " + member_id + ", generation " + std::to_string(generation)};
}

[[nodiscard]] inline action::write_log line_of_wait_for_others(const std::string& group) {
  return {log_level::info,
          "group " + group + ": waiting for other members; one that has crashed is dropped after its session timeout"};
}

}  // namespace kafka::client
