// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::client {

/// The records [begin, end).
struct offset_range {
  std::int64_t begin = 0;
  std::int64_t end = 0;

  friend bool operator==(const offset_range&, const offset_range&) = default;
};

/// The records of a partition that a group has handled beyond its committed offset, because threads handle records in
/// parallel. They are committed as a text in that offset's metadata, so that the partition's next owner skips them.
///
/// The text is a stored format: README.md describes it, and every later release reads it. It holds only
/// for the very group, topic, partition and offset that it was written for: tools copy offsets together with their
/// metadata, and topics are recreated. In all other cases the records are handled again.
struct processed_ranges {
  /// Ascending, with gaps between them; none is empty.
  std::vector<offset_range> ranges;
  /// The leader epoch at the end of the last range. A record with a higher epoch is not the one that was handled, but
  /// has replaced it after a truncation.
  std::int32_t leader_epoch = -1;
  /// True if the ranges come from commit metadata in format version 1, which may list a record as handled without an
  /// earlier one with the same key. All other ranges contain, with each record, all earlier ones of its key from the
  /// committed offset on.
  bool needs_key_check = false;

  /// Whether the record with this offset and leader epoch was handled. The result is valid only for the log in which
  /// the records were handled, which skip_filter checks.
  [[nodiscard]] bool covers(std::int64_t offset, std::int32_t epoch) const noexcept;
  /// Appends the parts of the `earlier` ranges from offset `from` on, which reading has not reached yet.
  void extend(const processed_ranges& earlier, std::int64_t from);
  /// Where the last range ends.
  [[nodiscard]] std::int64_t end() const noexcept { return ranges.empty() ? 0 : ranges.back().end; }

  friend bool operator==(const processed_ranges&, const processed_ranges&) = default;
};

/// The group, topic, partition and committed offset for which a text of processed ranges is valid.
struct progress_place {
  std::string_view group;
  uuid topic;
  std::int32_t partition = 0;
  /// The committed offset.
  std::int64_t offset = 0;
};

/// Whether text_of() has room for this many ranges among `offsets` consecutive offsets, wherever they lie.
[[nodiscard]] bool can_store(std::int64_t ranges, std::int64_t offsets) noexcept;
/// can_store() is true up to this many ranges, however many offsets they span.
inline constexpr std::int64_t ranges_always_stored = 48;

/// Encodes the ranges as the metadata of an offset commit. Ranges below `where.offset` are left out. If there are too
/// many ranges, the first are kept, because a later record must not be skipped when an earlier one is repeated. Empty
/// if no range lies beyond the offset, or if the topic has no id by which it could be recognized.
[[nodiscard]] std::string text_of(const processed_ranges& handled, const progress_place& where);
/// Parses commit metadata. Returns no value unless it is a valid text of processed ranges for exactly the group, topic,
/// partition and offset in `where`.
[[nodiscard]] std::optional<processed_ranges> read_handled(std::string_view metadata, const progress_place& where);

}  // namespace kafka::client
