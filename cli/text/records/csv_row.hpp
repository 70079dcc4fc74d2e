// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::cli {

/// The cells of one row of CSV, as RFC 4180 and spreadsheets write them. A quoted cell may contain line ends, so a row
/// may take several lines.
class csv_row {
 public:
  /// 0: there is no separator, and each row is one cell.
  explicit csv_row(char separator = ',') : separator_(separator) {}

  /// Begins a new row.
  void clear();
  /// Adds a line, which may end with a carriage return but not with a line feed. Returns whether the row is complete.
  /// Throws std::runtime_error for quotes that do not enclose a whole cell. `ending` followed the line.
  bool add(std::string_view line, char ending = '\n');

  [[nodiscard]] std::size_t size() const noexcept { return ends_.size(); }
  /// Empty for a cell that the row does not have. Valid until the row changes.
  [[nodiscard]] std::string_view operator[](std::size_t cell) const;
  /// Whether the row holds nothing but separators and spaces. Quotes count as content.
  [[nodiscard]] bool is_blank() const noexcept { return !quoted_ && text_.find_first_not_of(' ') == text_.npos; }
  /// The content of all cells.
  [[nodiscard]] std::string_view text() const noexcept { return text_; }

 private:
  /// Adds a cell that is not quoted. Returns whether another one follows.
  bool take_plain(std::string_view& line);
  /// Adds the rest of a quoted cell. Returns whether another one follows.
  bool take_quoted(std::string_view& line);

  char separator_;
  /// The content of one cell after the other, and where each ends.
  std::string text_;
  std::vector<std::size_t> ends_;
  /// Whether any cell has quotes, and whether one is not closed yet.
  bool quoted_ = false;
  bool open_ = false;
};

}  // namespace kafka::cli
