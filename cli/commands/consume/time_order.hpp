// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include <kafka/types.hpp>

#include "cli/text/records/shown_record.hpp"

namespace kafka::cli {

/// Holds the formatted records of a bounded read, to print them in the order of their timestamps. Timestamps need not
/// ascend within a partition, so nothing can be printed before everything is read. Equal timestamps are ordered by
/// topic, partition and offset. Pure.
class time_order {
 public:
  enum class keep : std::uint8_t { earliest, latest };
  static constexpr std::size_t default_bytes_max = std::size_t{256} << 20U;

  /// Holds only the `count` earliest or latest records.
  time_order(keep which, std::uint64_t count, std::size_t bytes_max = default_bytes_max)
      : which_(which), count_(count), bytes_max_(bytes_max) {}

  /// Copies `text`, the output for the record. Throws std::runtime_error if the held records exceed the memory limit.
  void add(const shown_record& record, std::string_view text);
  /// Passes the texts to `print`, the earliest first, until it returns false. Call it once.
  void finish(const std::function<bool(std::string_view)>& print);

 private:
  struct entry {
    timestamp_ms timestamp;
    /// An element of `topics_`.
    const std::string* topic;
    std::int32_t partition;
    std::int64_t offset;
    std::string text;
  };
  static bool is_earlier(const entry& left, const entry& right) noexcept;

  const keep which_;
  const std::uint64_t count_;
  const std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::set<std::string, std::less<>> topics_;
  /// A heap whose top is the first to be dropped. Unlike a vector, a deque grows without a second copy.
  std::deque<entry> entries_;
};

}  // namespace kafka::cli
