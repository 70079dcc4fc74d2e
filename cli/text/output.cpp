// SPDX-License-Identifier: Apache-2.0
#include "cli/text/output.hpp"

#include <system_error>

#include "cli/system/console.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/terminal.hpp"

namespace kafka::cli {

namespace {

constexpr std::chrono::milliseconds waiting_interval{100};

}  // namespace

output::output(int descriptor) : descriptor_(descriptor), writer_(descriptor) {
  text.reserve(write_at + write_at / 4);
  if (is_terminal()) table_.emplace(terminal_width(descriptor), shows_styles(descriptor));
}

bool output::is_terminal() const {
  return cli::is_terminal(descriptor_);
}

void output::align_tables() {
  if (!table_ || (!table_->has_begun() && text.find(heading_mark) == std::string::npos)) return;
  text = table_->align(text);
}

void output::flush() {
  align_tables();
  if (!text.empty() && table_) erase_progress();
  for (std::size_t begin = 0; begin < text.size();) {
    std::error_code failure;
    begin += writer_.write(std::string_view(text).substr(begin), failure);
    check(failure);
  }
  text.clear();
}

void output::flush(const std::function<void(std::size_t left)>& waiting) {
  if (!text.empty() && table_) erase_progress();
  while (!text.empty()) {
    std::size_t begin = 0;
    while (begin < text.size()) {
      std::error_code failure;
      const auto written = writer_.write_within(std::string_view(text).substr(begin), waiting_interval, failure);
      check(failure);
      if (!written) break;
      begin += *written;
    }
    text.erase(0, begin);
    // A pipe frees its memory page by page, which may be hundreds of lines. The number of unread bytes shows earlier
    // that the reader reads.
    if (!text.empty()) waiting(text.size() + writer_.unread());
  }
}

void output::check(const std::error_code& failure) {
  if (!failure) return;
  text.clear();
  if (failure == std::errc::broken_pipe) throw closed_pipe{};
  throw std::system_error(failure, "standard output");
}

}  // namespace kafka::cli
