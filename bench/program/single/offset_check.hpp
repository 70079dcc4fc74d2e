// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace kafka::bench {

/// Checks that the offsets in each partition of one topic rise by one from record to record. Not thread-safe.
class offset_check {
 public:
  /// Checks the next record of a partition. The first one may have any offset.
  void note(std::int32_t partition, std::int64_t offset) {
    const auto index = static_cast<std::size_t>(partition);
    if (index >= next_.size()) next_.resize(index + 1, unknown);
    if (next_[index] != offset && next_[index] != unknown && !gap_) {
      gap_ = "partition " + std::to_string(partition) + ": offset " + std::to_string(offset) + " came after " +
             std::to_string(next_[index] - 1);
    }
    next_[index] = offset + 1;
  }

  /// To be called when the partition is read from another position. Its next record may have any offset.
  void forget(std::int32_t partition) {
    const auto index = static_cast<std::size_t>(partition);
    if (index < next_.size()) next_[index] = unknown;
  }

  /// Describes, as a sentence, the first record that did not follow its predecessor.
  [[nodiscard]] const std::optional<std::string>& gap() const noexcept { return gap_; }

 private:
  static constexpr std::int64_t unknown = -1;
  std::vector<std::int64_t> next_;
  std::optional<std::string> gap_;
};

}  // namespace kafka::bench
