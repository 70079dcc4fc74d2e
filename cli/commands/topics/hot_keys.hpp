// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace kafka::cli {

/// Finds the keys with the most weight, in fixed memory. A key counts separately in each partition.
///
/// This is the Space-Saving algorithm, except that a full table evicts its lighter half at once, so that it needs no
/// heap. Weights are exact for up to `capacity` keys. Beyond that, the error is at most 2 / capacity of the total.
class hot_keys {
 public:
  static constexpr std::size_t capacity = 4096;
  /// Longer keys are told apart by their size and hash.
  static constexpr std::size_t prefix_max = 96;

  struct entry {
    /// The bounds of the key's weight.
    std::uint64_t at_least;
    std::uint64_t at_most;
    std::size_t hash;
    /// Of the key's last record, which compaction and retention remove last.
    std::int64_t offset;
    std::int32_t partition;
    std::uint32_t size;
    /// Valid until the next add().
    const char* bytes;

    [[nodiscard]] bool is_cut() const noexcept { return size > prefix_max; }
    [[nodiscard]] std::string_view prefix() const noexcept { return {bytes, is_cut() ? prefix_max : size}; }
  };
  struct ranking {
    /// The heaviest first. Keys that do not stand out from the error are left out.
    std::vector<entry> keys;
    /// No other key has more weight.
    std::uint64_t others_at_most = 0;
  };

  hot_keys() = default;
  hot_keys(const hot_keys&) = delete;
  hot_keys& operator=(const hot_keys&) = delete;

  [[nodiscard]] static std::size_t hash_of(std::int32_t partition, std::string_view key) noexcept;
  /// Returns whether the key is new, or was evicted since its last record. Does not allocate.
  bool add(std::size_t hash, std::int32_t partition, std::int64_t offset, std::string_view key, std::uint64_t weight);
  [[nodiscard]] ranking top(std::size_t count) const;

 private:
  static constexpr std::size_t slot_count = 8 * capacity;

  void evict();
  void append(const entry& added);

  std::vector<entry> entries_ = std::vector<entry>(capacity);
  std::size_t used_ = 0;
  /// Without gaps, so that the table stays in the processor's cache if keys are short.
  std::vector<char> prefixes_ = std::vector<char>(capacity * prefix_max);
  std::size_t prefixes_used_ = 0;
  /// A hash table with linear probing: indexes of entries plus 1, or 0.
  std::vector<std::uint16_t> slots_ = std::vector<std::uint16_t>(slot_count);
  std::vector<std::uint64_t> weights_ = std::vector<std::uint64_t>(capacity);
  /// The most weight that a key without an entry can have.
  std::uint64_t evicted_ = 0;
};

}  // namespace kafka::cli
