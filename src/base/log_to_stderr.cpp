// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <cstdio>
#include <string>

#include <kafka/log.hpp>

#include "base/syntax/iso_time.hpp"
#include "base/text.hpp"

namespace kafka {

namespace {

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
    const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
    std::string text;
    append_iso_time(text, now.time_since_epoch().count());
    text.append("Z ").append(to_string(level)).append(" ");
    append_escaped(text, line);
    text += '\n';
    (void)std::fwrite(text.data(), 1, text.size(), stderr);  // in one call: other threads write, too
  } catch (...) {                                            // out of memory: the line is lost
  }
}

}  // namespace kafka
