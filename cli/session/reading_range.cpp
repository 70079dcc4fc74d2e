// SPDX-License-Identifier: Apache-2.0
#include "cli/session/reading_range.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "base/syntax/iso_time.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

using from_kind = starting_point::kind;
using until_kind = range_end::kind;

[[noreturn]] void reject_reversed(std::string_view begin, std::string_view end) {
  throw usage_error("--from: the range from " + std::string(begin) + " to " + std::string(end) +
                    " ends before it begins");
}

/// Parses the text between `@` and a colon.
std::optional<starting_point> parse_time_begin(std::string_view text, timestamp_ms now) {
  if (text.empty()) return starting_point{from_kind::oldest, 0};
  const auto moment = parse_moment(text, now);
  if (!moment) return std::nullopt;
  return starting_point{from_kind::timestamp, *moment};
}

std::optional<range_end> parse_time_end(std::string_view text, const starting_point& from, timestamp_ms now) {
  if (text == "end") return range_end{until_kind::newest, 0};
  if (const auto moment = parse_moment(text, now)) return range_end{until_kind::timestamp, *moment};
  const auto length = parse_duration(text);
  if (!length || from.what != from_kind::timestamp) return std::nullopt;
  return range_end{until_kind::timestamp, from.value + length->count()};
}

/// Whether the colon between these texts separates two times, not the hours, minutes and seconds of one. After a date,
/// the end cannot be a time of day alone: `@2026-11-24T08:00:09:00` may mean either of two days.
bool parts_times(std::string_view begin, std::string_view end, timestamp_ms now) {
  const bool digits_alone = end.find_first_not_of("0123456789") == std::string_view::npos;
  if (digits_alone && end.size() <= 2) return false;
  return !parse_clock_time(end, now) || parse_clock_time(begin, now) || begin.empty() || begin.starts_with('-');
}

std::optional<reading_range> parse_times(std::string_view text, timestamp_ms now) {
  if (text.empty()) return std::nullopt;
  if (const auto begin = parse_time_begin(text, now)) return reading_range{*begin, {}};
  std::optional<reading_range> found;
  std::size_t found_at = 0;
  for (std::size_t colon = text.find(':'); colon != std::string_view::npos; colon = text.find(':', colon + 1)) {
    const std::string_view left = text.substr(0, colon);
    const std::string_view right = text.substr(colon + 1);
    const auto begin = parse_time_begin(left, now);
    if (!begin || !parts_times(left, right, now)) continue;
    const auto end = parse_time_end(right, *begin, now);
    if (!end) continue;
    if (found) return std::nullopt;  // ambiguous
    found = reading_range{*begin, *end};
    found_at = colon;
  }
  if (found && found->until.what == until_kind::timestamp && found->until.value < found->from.value) {
    const std::string_view left = text.substr(0, found_at);
    const std::string_view right = text.substr(found_at + 1);
    // With only one side relative to now, as in `@08:00:-1h`, the same range is valid at another time.
    if (left.starts_with('-') == right.starts_with('-') && !left.empty()) reject_reversed(left, right);
  }
  return found;
}

std::optional<reading_range> parse_offsets(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || text.size() == 1) return std::nullopt;
  // Offsets have no leading zeros, so this is a time without its `@`.
  if (parse_clock_time(text, 0) && (text.starts_with('0') || text.find(":0") != std::string_view::npos))
    return std::nullopt;
  reading_range range;
  const std::string_view begin = text.substr(0, colon);
  const std::string_view end = text.substr(colon + 1);
  if (!begin.empty() && begin != "start") {
    const auto offset = parse_count(begin);
    if (!offset) return std::nullopt;
    range.from = {from_kind::absolute, *offset};
  }
  if (end == "end") {
    range.until = {until_kind::newest, 0};
  } else if (!end.empty()) {
    const auto offset = parse_count(end);
    if (!offset) return std::nullopt;
    if (*offset < range.from.value) reject_reversed(begin, end);
    range.until = {until_kind::absolute, *offset};
  }
  return range;
}

/// Whether the text is `-48h`, or a range with such a side where it begins, as `-48h:-24h` and `:-24h`. Counts of
/// records have no unit.
bool begins_before_now(std::string_view text) {
  if (text.starts_with(':')) text.remove_prefix(1);
  return text.starts_with('-') && parse_duration(text.substr(1, text.find(':') - 1));
}

}  // namespace

reading_range parse_reading_range(std::string_view text, timestamp_ms now) {
  std::optional<reading_range> range;
  if (text == "start") return {{from_kind::oldest, 0}, {}};
  if (text.starts_with('@')) {
    range = parse_times(text.substr(1), now);
  } else if (text.starts_with('+')) {
    if (const auto count = parse_count(text.substr(1))) range = reading_range{{from_kind::after_oldest, *count}, {}};
  } else if (begins_before_now(text)) {
    range = parse_times(text, now);
  } else {
    range = parse_offsets(text);
  }
  return range ? *range : reading_range{parse_starting_point(text), {}};
}

bool needs_bounds(const reading_range& range) noexcept {
  return range.from.what == from_kind::last || range.from.what == from_kind::after_oldest ||
         range.until.what != until_kind::none;
}

std::optional<std::int64_t> end_of(const range_end& until, const range_bounds& bounds, bool stop_at_end) noexcept {
  const std::int64_t newest = bounds.bounds.newest;
  switch (until.what) {
    case until_kind::absolute:
      return stop_at_end ? std::min(until.value, newest) : until.value;
    case until_kind::timestamp:
      return bounds.since_end >= 0 ? std::min(bounds.since_end, newest) : newest;
    case until_kind::newest:
      return newest;
    case until_kind::none:
      break;
  }
  return stop_at_end ? std::optional(newest) : std::nullopt;
}

}  // namespace kafka::cli
