// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <kafka/types.hpp>

namespace kafka::cli {

/// Notices that a consumer has reset a position, which no poll reports. Compaction and transactions leave gaps too, so
/// a gap counts only if it begins before the oldest offset of the log. The consumer logs a warning before each reset,
/// so that offset is looked up only at the first gap after a warning.
class position_jumps {
 public:
  struct jump {
    /// The offset that was to be read next, and the one that the consumer went to.
    std::int64_t from = 0;
    std::int64_t to = 0;
    /// If records were deleted: the oldest offset of the log. Otherwise the position moved back.
    std::optional<std::int64_t> oldest;
  };

  explicit position_jumps(std::function<std::int64_t(const topic_partition&)> look_up_oldest)
      : look_up_oldest_(std::move(look_up_oldest)) {}

  /// Reading begins at this offset, or was moved there on purpose.
  void expect(const topic_partition& where, std::int64_t offset) { partitions_[where].next = offset; }
  [[nodiscard]] std::optional<std::int64_t> expected(const topic_partition& where) const {
    const auto found = partitions_.find(where);
    return found == partitions_.end() ? std::nullopt : std::optional(found->second.next);
  }
  void forget(const topic_partition& where) { partitions_.erase(where); }
  void forget_all() noexcept { partitions_.clear(); }

  /// The consumer is at `offset`, and `next` is expected after that. `warnings`: how many it has logged. If the lookup
  /// throws, nothing is noted.
  [[nodiscard]] std::optional<jump> note(const topic_partition& where, std::int64_t offset, std::int64_t next,
                                         std::uint64_t warnings);

 private:
  struct progress {
    std::int64_t next = 0;
    /// The result of the last lookup, and the number of warnings before it.
    std::int64_t oldest = -1;
    std::uint64_t warnings = 0;
  };

  std::function<std::int64_t(const topic_partition&)> look_up_oldest_;
  std::map<topic_partition, progress> partitions_;
};

/// Names the cause of the jump, and the offset at which reading continues.
[[nodiscard]] std::string describe_jump(const topic_partition& where, const position_jumps::jump& found);

}  // namespace kafka::cli
