// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <exception>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include <kafka/record.hpp>

#include "client/progress/failure_rules.hpp"

namespace kafka::client {

/// What an asynchronous processor knows of its failed records until they are committed. An abort makes the loop drop
/// its records and read them again, which must neither reset their attempts nor ask for a second dead letter.
class failure_history {
 public:
  struct entry {
    /// Tells the record from one that has replaced it at its offset.
    timestamp_ms timestamp = -1;
    failure_count count = {};
    /// Why its output was rejected after its handler had returned, until the policy has seen that.
    std::exception_ptr rejection = {};
    std::optional<record> letter = {};
  };

  /// Null unless this very record has failed.
  [[nodiscard]] entry* find(const record_view& record) {
    if (entries_.empty()) return nullptr;
    const auto found = entries_.find(std::tuple(record.partition(), record.topic(), record.offset()));
    if (found == entries_.end()) return nullptr;
    if (found->second.timestamp != record.timestamp()) return nullptr;
    return &found->second;
  }
  [[nodiscard]] entry& find_or_add(const topic_partition& where, std::int64_t offset, timestamp_ms timestamp) {
    entry& out = entries_[{where.partition, where.topic, offset}];
    if (out.timestamp != timestamp) out = {.timestamp = timestamp};
    return out;
  }
  void remove_before(const topic_partition& where, std::int64_t offset) {
    const auto first_from = [&](std::int64_t from) {
      return entries_.lower_bound(std::tuple(where.partition, std::string_view(where.topic), from));
    };
    entries_.erase(first_from(INT64_MIN), first_from(offset));
  }
  void clear() noexcept { entries_.clear(); }

 private:
  std::map<std::tuple<std::int32_t, std::string, std::int64_t>, entry, std::less<>> entries_;
};

}  // namespace kafka::client
