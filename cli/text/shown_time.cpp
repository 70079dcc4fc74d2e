// SPDX-License-Identifier: Apache-2.0
#include "cli/text/shown_time.hpp"

#include <cstdlib>
#include <ctime>

#include "cli/system/calendar.hpp"

namespace kafka::cli {
namespace {

/// The last millisecond of the year 9999.
constexpr timestamp_ms shown_last = 253'402'300'799'999;

void append_digits(std::string& out, int number, int divisor) {
  for (; divisor > 0; divisor /= 10) out += static_cast<char>('0' + number / divisor % 10);
}

void append_date_and_clock(std::string& out, const std::tm& parts, timestamp_ms time) {
  append_digits(out, parts.tm_year + 1900, 1000);
  out += '-';
  append_digits(out, parts.tm_mon + 1, 10);
  out += '-';
  append_digits(out, parts.tm_mday, 10);
  out += 'T';
  append_digits(out, parts.tm_hour, 10);
  out += ':';
  append_digits(out, parts.tm_min, 10);
  out += ':';
  append_digits(out, parts.tm_sec, 10);
  out += '.';
  append_digits(out, static_cast<int>(time % 1000), 100);
}

}  // namespace

bool append_utc_time(std::string& out, timestamp_ms time) {
  if (time < 0 || time > shown_last) return false;
  const std::optional<calendar_time> utc = utc_calendar_time(time / 1000);
  if (!utc) return false;
  append_date_and_clock(out, utc->parts, time);
  out += 'Z';
  return true;
}

bool append_local_time(std::string& out, timestamp_ms time) {
  if (time < 0 || time > shown_last) return false;
  const std::optional<calendar_time> local = local_calendar_time(time / 1000);
  // In some zones the last day is one of the year 10000, and the first one of 1969.
  if (!local || local->parts.tm_year >= 8100) return false;
  append_date_and_clock(out, local->parts, time);
  const int minutes = static_cast<int>(std::labs(local->utc_offset) / 60);
  out += local->utc_offset < 0 ? '-' : '+';
  append_digits(out, minutes / 60, 10);
  out += ':';
  append_digits(out, minutes % 60, 10);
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
