// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::cli {

struct file_offset {
  /// Empty if the file is about one group. May contain escapes, because tables print names like that (see
  /// append_visible).
  std::string group;
  topic_partition where;
  std::int64_t offset = -1;
};

/// Reads offsets, one per line:
/// - `topic,partition,offset` or `group,topic,partition,offset`, which Kafka's own tool exports and `--csv` prints;
/// - the tables and the JSON of `groups lag` (the committed offset), `groups reset-offsets` (the offset after the
///   reset) and `offsets` (the one of --since, else the newest), and the table of Kafka's own `--describe`;
/// - each of these as spreadsheets save it: with tabs or semicolons, spaces around cells, double quotes, empty lines
///   and a heading, which may name the columns in any order.
/// Skips lines without an offset (`-`). Throws a usage_error that names the line.
[[nodiscard]] std::vector<file_offset> parse_offsets_file(std::string_view text);

}  // namespace kafka::cli
