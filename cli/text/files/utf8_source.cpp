// SPDX-License-Identifier: Apache-2.0
#include "cli/text/files/utf8_source.hpp"

#include <stdexcept>

#include "base/syntax/utf8.hpp"

namespace kafka::cli {
namespace {

constexpr std::size_t unit = 2;
constexpr std::size_t read_size = 64U << 10U;

}  // namespace

std::size_t utf8_source::read(char* to, std::size_t size) {
  if (encoding_ == encoding::unknown) begin();
  if (given_ == text_.size()) {
    if (encoding_ == encoding::bytes) return from_.read(to, size);
    if (!convert()) return 0;
  }
  const std::size_t taken = text_.copy(to, size, given_);
  given_ += taken;
  return taken;
}

/// Reads no more than it needs to decide, because a user may be typing the input.
void utf8_source::begin() {
  constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
  constexpr std::string_view little_endian_mark = "\xFF\xFE";
  constexpr std::string_view big_endian_mark = "\xFE\xFF";
  encoding_ = encoding::bytes;
  char buffer[4];
  std::string_view held;
  while (held.size() < sizeof buffer) {
    const std::size_t taken = from_.read(buffer + held.size(), sizeof buffer - held.size());
    held = {buffer, held.size() + taken};
    const bool open = utf8_mark.starts_with(held) || held.starts_with(little_endian_mark) ||
                      held.starts_with(big_endian_mark) || little_endian_mark.starts_with(held) ||
                      big_endian_mark.starts_with(held);
    if (taken == 0 || !open) break;
  }
  if (held.starts_with(utf8_mark)) {
    text_ = held.substr(utf8_mark.size());
    return;
  }
  // UTF-16 needs a mark and a whole character. Anything shorter is returned as it is.
  if (held.size() == sizeof buffer) {
    if (held.starts_with(little_endian_mark)) encoding_ = encoding::utf16_little_endian;
    if (held.starts_with(big_endian_mark)) encoding_ = encoding::utf16_big_endian;
  }
  if (encoding_ == encoding::bytes) {
    text_ = held;
  } else {
    wide_ = held.substr(unit);
    if (wide_.find_first_not_of('\0') == std::string::npos) refuse();  // UTF-32
  }
}

bool utf8_source::convert() {
  text_.clear();
  given_ = 0;
  for (;;) {
    std::string_view rest = wide_;
    if (!convert_utf16(rest, encoding_ == encoding::utf16_little_endian, text_)) refuse();
    wide_.erase(0, wide_.size() - rest.size());
    if (!text_.empty()) return true;
    const std::size_t held = wide_.size();
    wide_.resize(held + read_size);
    const std::size_t taken = from_.read(wide_.data() + held, read_size);
    wide_.resize(held + taken);
    if (taken > 0) continue;
    if (!wide_.empty() && !stopped()) refuse();
    return false;
  }
}

void utf8_source::refuse() const {
  throw std::runtime_error(name_ + ": has a UTF-16 byte-order mark but is not valid UTF-16; save it as UTF-8");
}

}  // namespace kafka::cli
