// SPDX-License-Identifier: Apache-2.0
#include "cli/text/shown_time.hpp"

#include <cstdlib>

#include "base/syntax/iso_time.hpp"
#include "cli/system/calendar.hpp"

namespace kafka::cli {
namespace {

/// The last millisecond of the year 9999.
constexpr timestamp_ms shown_last = 253'402'300'799'999;

}  // namespace

bool append_utc_time(std::string& out, timestamp_ms time) {
  if (time < 0 || time > shown_last) return false;
  append_iso_time(out, time);
  out += 'Z';
  return true;
}

bool append_local_time(std::string& out, timestamp_ms time) {
  if (time < 0 || time > shown_last) return false;
  const std::optional<std::int64_t> east = utc_offset_at(time / 1000);
  // In some zones the last day is one of the year 10000, and the first one of 1969.
  if (!east || time + *east * 1000 > shown_last) return false;
  append_iso_time(out, time + *east * 1000);
  const auto digit = [minutes = std::abs(*east) / 60](int unit, int base) {
    return static_cast<char>('0' + minutes / unit % base);
  };
  out += {*east < 0 ? '-' : '+', digit(600, 10), digit(60, 10), ':', digit(10, 6), digit(1, 10)};
  return true;
}

std::string time_cell(timestamp_ms time, bool is_terminal) {
  if (time < 0) return {};
  std::string out = std::to_string(time);
  std::string local;
  if (is_terminal && append_local_time(local, time)) out += " (" + local + ")";
  return out;
}

}  // namespace kafka::cli
