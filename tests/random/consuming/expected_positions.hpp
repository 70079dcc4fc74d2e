// SPDX-License-Identifier: Apache-2.0
// The judge of a consumer that assigns its partitions itself. It knows which record must come next in each.
#pragma once

#include <map>
#include <optional>
#include <set>

#include <kafka/record.hpp>

#include "random/consuming/history.hpp"

namespace kafka::test {

/// For one thread at a time.
class expected_positions {
 public:
  struct reading {
    /// No record before this offset may come, and none from here on may be left out.
    std::int64_t next = 0;
    bool is_paused = false;
    /// Offsets that run_parallel has processed. Those from `next` on may come again or be left out.
    std::set<std::int64_t> processed = {};
  };

  explicit expected_positions(const history& written) : history_(written) {}

  /// The program updates this when it assigns, seeks or pauses.
  [[nodiscard]] std::map<std::int32_t, reading>& assigned() { return assigned_; }

  void receive(const record_view& record);
  void receive_in_any_order(const record_view& record);
  /// A position may be after markers and removed records, but not after a record that has not come.
  void judge_position(const char* what, std::int32_t partition, std::int64_t offset) const;
  /// The offset of the first record that must still come.
  [[nodiscard]] std::optional<std::int64_t> first_due(std::int32_t partition) const;

 private:
  /// Null if no record of the partition may come.
  reading* judge_arrival(const record_view& record);
  [[nodiscard]] bool skips(std::int32_t partition, std::int64_t offset) const;

  const history& history_;
  std::map<std::int32_t, reading> assigned_;
};

}  // namespace kafka::test
