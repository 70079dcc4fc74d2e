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

/// What a group has handled of a partition beyond its committed offset, because threads handle records side by side.
/// Kept as a text beside that offset, so that the next owner of the partition skips these records.
///
/// The text is a stored format: docs/stored-progress.md describes it, and every later release reads it. It holds only
/// for the very group, topic, partition and offset that it was written for: tools copy offsets together with their
/// metadata, and topics are recreated. In all other cases the records are handled again.
struct processed_ranges {
  /// Ascending, with gaps between them; none is empty.
  std::vector<offset_range> ranges;
  /// The leader epoch at the end of the last range. Records with a higher one have replaced what was handled.
  std::int32_t leader_epoch = -1;
  /// Read from a text of version 1, which may name a record without naming an earlier one with the same key. All other
  /// ranges contain, with each record, all earlier ones of its key from the committed offset on.
  bool needs_key_check = false;

  /// Holds only for the log in which the records were handled; skip_filter checks that.
  [[nodiscard]] bool covers(std::int64_t offset, std::int32_t epoch) const noexcept;
  /// Adds what was known of the records from this offset on before any of them was read.
  void extend(const processed_ranges& earlier, std::int64_t from);
  /// Where the last range ends.
  [[nodiscard]] std::int64_t end() const noexcept { return ranges.empty() ? 0 : ranges.back().end; }

  friend bool operator==(const processed_ranges&, const processed_ranges&) = default;
};

/// What a text belongs to.
struct progress_place {
  std::string_view group;
  uuid topic;
  std::int32_t partition = 0;
  /// The committed offset.
  std::int64_t offset = 0;
};

/// The text to commit. Ranges below the offset are left out. If there are too many, the first are kept: a later one
/// must not be skipped when an earlier one is repeated. Empty if there is nothing to tell, or the topic has no id by
/// which it could be recognized.
[[nodiscard]] std::string text_of(const processed_ranges& handled, const progress_place& where);
/// Nothing if the metadata is anything but such a text for exactly this place.
[[nodiscard]] std::optional<processed_ranges> read_handled(std::string_view metadata, const progress_place& where);

}  // namespace kafka::client
