// SPDX-License-Identifier: Apache-2.0
// Counts dead letters in bounded memory. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::cli::letters {

struct letter_tally {
  std::int64_t count = 0;
  /// The earliest and the latest timestamp; -1 if no letter has one.
  timestamp_ms first = -1;
  timestamp_ms last = -1;

  void add(timestamp_ms time) { add({1, time, time}); }
  void add(const letter_tally& more);
};

/// The total of each origin and group is exact. When there are too many reasons, as when each names its record, the
/// rarer half is merged into `other_reasons`. So frequent reasons stay, wherever in the topic they begin.
class letter_counts {
 public:
  static constexpr std::size_t reasons_max = 1000;
  static constexpr std::size_t reason_bytes_max = 1000;
  static constexpr std::string_view other_reasons = "(other reasons)";
  /// Further pairs of an origin and a group count as the origin `other_origins`.
  static constexpr std::size_t sources_max = 1000;
  static constexpr std::string_view other_origins = "(other origins)";

  /// Borrows from the counts.
  struct row {
    std::string_view origin;
    std::string_view group;
    std::string_view reason;
    letter_tally letters;
  };

  void add(std::string_view origin, std::string_view group, std::string_view reason, timestamp_ms time);
  /// By origin and group, and then with the most frequent reason first.
  [[nodiscard]] std::vector<row> rows() const;
  /// Whether `other_reasons` may include letters of the listed reasons.
  [[nodiscard]] bool has_merged() const noexcept { return has_merged_; }

 private:
  /// The letters of one origin and group.
  struct source {
    std::map<std::string, letter_tally, std::less<>> reasons;
    letter_tally merged;
  };

  [[nodiscard]] source& source_of(std::string_view origin, std::string_view group);
  void merge_rare_reasons();

  std::map<std::tuple<std::string, std::string>, source, std::less<>> sources_;
  std::size_t reason_count_ = 0;
  bool has_merged_ = false;
};

}  // namespace kafka::cli::letters
