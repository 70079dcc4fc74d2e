// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/error.hpp>

namespace kafka::client {

// Queries of the users of both consumers to the leaders of partitions, and the answers in the form that users get.

[[nodiscard]] inline std::vector<assignment> queries_for(const std::vector<topic_partition>& partitions,
                                                         position which) {
  std::vector<assignment> out;
  for (const topic_partition& one : partitions) out.push_back({one.topic, one.partition, which});
  return out;
}

/// Sets `failure` if a time is negative.
[[nodiscard]] inline std::vector<assignment> queries_for(const std::map<topic_partition, timestamp_ms>& times,
                                                         error& failure) {
  std::vector<assignment> out;
  for (const auto& [where, time] : times) {
    if (time < 0) failure = {client_errc::invalid_argument, to_string(where) + ": the timestamp is negative"};
    out.push_back({where.topic, where.partition, position::since(time)});
  }
  return out;
}

/// Leaves out partitions with an error.
[[nodiscard]] inline std::map<topic_partition, std::int64_t> offsets_by_partition(std::vector<offset_result> offsets) {
  std::map<topic_partition, std::int64_t> out;
  for (offset_result& one : offsets) {
    if (!one.failure) out[{std::move(one.topic), one.partition}] = one.offset;
  }
  return out;
}

/// Leaves out partitions with an error, and those without a record from that time on.
[[nodiscard]] inline std::map<topic_partition, offset_at_time> found_of(std::vector<offset_result> offsets) {
  std::map<topic_partition, offset_at_time> out;
  for (offset_result& one : offsets) {
    if (!one.failure && one.offset >= 0) out[{std::move(one.topic), one.partition}] = {one.offset, one.timestamp};
  }
  return out;
}

}  // namespace kafka::client
