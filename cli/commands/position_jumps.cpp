// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/position_jumps.hpp"

namespace kafka::cli {

std::optional<position_jumps::jump> position_jumps::note(const topic_partition& where, std::int64_t offset,
                                                         std::int64_t next, std::uint64_t warnings) {
  progress& known = partitions_.try_emplace(where, progress{.next = offset}).first->second;
  if (offset > known.next && warnings != known.warnings) {
    known.oldest = look_up_oldest_(where);
    known.warnings = warnings;
  }
  const std::int64_t from = std::exchange(known.next, next);
  if (offset < from) return jump{from, offset, std::nullopt};
  // Records that were fetched before their deletion may still arrive, with gaps of their own.
  if (from < known.oldest && offset >= known.oldest) return jump{from, offset, known.oldest};
  return std::nullopt;
}

std::string describe_jump(const topic_partition& where, const position_jumps::jump& found) {
  std::string out = to_string(where) + ": ";
  if (found.oldest) {
    out += "offsets " + std::to_string(found.from) + " to " + std::to_string(*found.oldest - 1) +
           " were deleted, by retention or on request, before the group read them";
  } else {
    out += "the group's offset " + std::to_string(found.from) +
           " is not in the log, which was truncated or belongs to a recreated topic";
  }
  return out + "; continuing at offset " + std::to_string(found.to);
}

}  // namespace kafka::cli
