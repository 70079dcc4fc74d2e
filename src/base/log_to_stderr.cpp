// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <chrono>
#include <cstdio>
#include <string>

#include <kafka/log.hpp>

#include "base/text.hpp"

namespace kafka {

namespace {

/// `2027-01-31T23:59:59.123Z`
std::string time_text(std::chrono::sys_time<std::chrono::milliseconds> time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  std::array<char, 64> text{};
  const int size =
      std::snprintf(text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", static_cast<int>(date.year()),
                    static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                    static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                    static_cast<int>(clock.seconds().count()), static_cast<int>(clock.subseconds().count()));
  return {text.data(), static_cast<std::size_t>(size)};
}

void append_escaped(std::string& out, std::string_view line) {
  const auto append_code = [&](unsigned char code) { append_hex_byte(out.append("\\x"), code); };
  for (std::size_t at = 0; at < line.size(); ++at) {
    const auto code = static_cast<unsigned char>(line[at]);
    const auto next = at + 1 < line.size() ? static_cast<unsigned char>(line[at + 1]) : 0U;
    if (code < 0x20 || code == 0x7f) {
      append_code(code);
    } else if (code == 0xc2 && next >= 0x80 && next < 0xa0) {  // U+0080 to U+009F in UTF-8
      append_code(static_cast<unsigned char>(next));
      ++at;
    } else {
      out += line[at];
    }
  }
}

}  // namespace

void log_to_stderr(log_level level, std::string_view line) noexcept {
  try {
    std::string text = time_text(std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now()));
    text.append(" ").append(to_string(level)).append(" ");
    append_escaped(text, line);
    text += '\n';
    (void)std::fwrite(text.data(), 1, text.size(), stderr);  // in one call: other threads write, too
  } catch (...) {                                            // out of memory: the line is lost
  }
}

}  // namespace kafka
