// SPDX-License-Identifier: Apache-2.0
#include "cli/text/terminal.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/system/console.hpp"

namespace kafka::cli {
namespace {

struct code_points {
  char32_t first;
  char32_t last;
};

// The blocks that matter in names and messages, not the whole of Unicode's tables.
constexpr std::array<code_points, 4> without_width{
    {{0x300, 0x36F}, {0x200B, 0x200F}, {0x20D0, 0x20FF}, {0xFE00, 0xFE0F}}};
constexpr std::array<code_points, 11> with_double_width{{{0x1100, 0x115F},
                                                         {0x2E80, 0x303E},
                                                         {0x3041, 0xA4CF},
                                                         {0xAC00, 0xD7A3},
                                                         {0xF900, 0xFAFF},
                                                         {0xFE30, 0xFE6F},
                                                         {0xFF00, 0xFF60},
                                                         {0xFFE0, 0xFFE6},
                                                         {0x1F300, 0x1F64F},
                                                         {0x1F900, 0x1F9FF},
                                                         {0x20000, 0x3FFFD}}};

template <std::size_t Count>
bool has(const std::array<code_points, Count>& blocks, char32_t character) {
  return std::any_of(blocks.begin(), blocks.end(),
                     [=](const code_points& one) { return one.first <= character && character <= one.last; });
}

/// Takes the next character off a text and returns its width. A byte that begins no character counts as one.
std::size_t take_width(std::string_view& text) {
  const char32_t character = take_code_point(text);
  return has(without_width, character) ? 0 : has(with_double_width, character) ? 2 : 1;
}

}  // namespace

std::optional<std::size_t> terminal_width(int descriptor) {
  if (const char* columns = std::getenv("COLUMNS")) {
    if (const auto width = parse_integer<std::size_t>(columns); width > 0U) return width;
  }
  return terminal_columns(descriptor);
}

bool shows_styles(int descriptor) {
  const char* const no_color = std::getenv("NO_COLOR");
  return (!no_color || *no_color == '\0') && is_capable_terminal(descriptor);
}

std::size_t shown_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) width += take_width(text);
  return width;
}

std::string shortened(std::string_view text, std::size_t width) {
  if (shown_width(text) <= width) return std::string(text);
  if (width == 0) return {};
  std::string_view rest = text;
  std::size_t kept = 0;
  for (std::size_t taken = 0;; kept = text.size() - rest.size()) {
    taken += take_width(rest);
    if (taken + 1 > width) break;
  }
  return std::string(text.substr(0, kept)) + "\xE2\x80\xA6";
}

}  // namespace kafka::cli
