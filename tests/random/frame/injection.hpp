// SPDX-License-Identifier: Apache-2.0
// Bugs that a program commits on purpose, to test its checker. Each affects one record. Any thread may call this.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

namespace kafka::test {

enum class bug : std::uint8_t {
  none,
  lost,
  repeated,
  premature,  ///< A record is committed, accepted or flushed before it is done.
  condemned,  ///< A good record becomes a dead letter.
  overtaken,  ///< A record is begun before an earlier one with its key.
  leaked,     ///< The output of an attempt that has not succeeded is committed.
  flooded,    ///< A member has no limit for dead letters during an outage, which affects many records.
};

/// Appears in the calls of a seed that has found an opportunity for its bug.
constexpr std::string_view injection_mark = "INJECTED";

void plan_bug(bug planned);
[[nodiscard]] bug planned_bug();
/// Whether the caller must commit this bug now. True at most once.
[[nodiscard]] bool injects(bug kind);

/// Loses or repeats the first suitable record, if that is planned.
template <class Record, class Predicate>
[[nodiscard]] std::vector<Record> with_injection(std::vector<Record> records, Predicate is_suitable) {
  const auto found = std::ranges::find_if(records, is_suitable);
  if (found == records.end()) return records;
  if (injects(bug::lost)) {
    records.erase(found);
  } else if (injects(bug::repeated)) {
    records.insert(found, *found);
  }
  return records;
}

}  // namespace kafka::test
