// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/csv_row.hpp"

#include <algorithm>
#include <stdexcept>

namespace kafka::cli {

void csv_row::clear() {
  text_.clear();
  ends_.clear();
  quoted_ = false;
  open_ = false;
}

std::string_view csv_row::operator[](std::size_t cell) const {
  if (cell >= ends_.size()) return {};
  const std::size_t begin = cell == 0 ? 0 : ends_[cell - 1];
  return std::string_view(text_).substr(begin, ends_[cell] - begin);
}

bool csv_row::add(std::string_view line, char ending) {
  bool more = true;
  if (open_) more = take_quoted(line);
  while (more) {
    const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
    if (!line.substr(begin).starts_with('"')) {
      more = take_plain(line);
      continue;
    }
    // Some readers remove the spaces, others keep spaces and quotes.
    if (begin > 0) throw std::runtime_error("remove the spaces before the quoted cell");
    line.remove_prefix(1);
    quoted_ = open_ = true;
    more = take_quoted(line);
  }
  if (open_) text_ += ending;
  return !open_;
}

bool csv_row::take_plain(std::string_view& line) {
  const std::size_t end = separator_ == 0 ? std::string_view::npos : line.find(separator_);
  std::string_view cell = line.substr(0, end);
  line.remove_prefix(cell.size());
  const bool more = !line.empty();
  if (more) line.remove_prefix(1);
  if (!more && cell.ends_with('\r')) cell.remove_suffix(1);
  text_ += cell;
  ends_.push_back(text_.size());
  return more;
}

bool csv_row::take_quoted(std::string_view& line) {
  for (;;) {
    const std::size_t quote = line.find('"');
    text_ += line.substr(0, quote);
    if (quote == std::string_view::npos) return false;
    line.remove_prefix(quote + 1);
    if (!line.starts_with('"')) break;
    text_ += '"';
    line.remove_prefix(1);
  }
  open_ = false;
  ends_.push_back(text_.size());
  if (line.empty() || line == "\r") return false;
  if (separator_ == 0 || line.front() != separator_)
    throw std::runtime_error(
        "unexpected text after the closing quote of a cell; write a quote inside a cell as two quotes");
  line.remove_prefix(1);
  return true;
}

}  // namespace kafka::cli
