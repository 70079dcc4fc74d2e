// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/text/line_reader.hpp"
#include "cli/text/records/csv_row.hpp"
#include "cli/text/records/json_record.hpp"

namespace kafka::cli {

/// Reads records from CSV: what append_csv_row writes, and what spreadsheets save.
///
/// The first row names the columns: `value`, and perhaps `key`, `headers`, `timestamp` and `partition`, in any order;
/// `topic` and `offset` are ignored. It also decides whether commas, semicolons or tabs separate cells, and whether
/// a carriage return alone ends a line. Rows without any text are skipped, and so is a title above the first row.
/// Whatever could mean two things is an error. Not thread-safe.
class csv_record_reader {
 public:
  explicit csv_record_reader(line_reader& from) : from_(from) {}

  /// The next record, valid until the next call; null at the end. Throws a std::runtime_error that says what is wrong
  /// with the row at line_number(), and what the source throws.
  const json_record* next();
  /// Where the last row began. The first line is 1.
  [[nodiscard]] std::uint64_t line_number() const noexcept { return row_begin_; }
  /// The size of the last row, without quotes.
  [[nodiscard]] std::uint64_t row_bytes() const noexcept { return row_.text().size() + row_.size(); }
  /// The line of the column names if a title above it was skipped, otherwise 0.
  [[nodiscard]] std::uint64_t line_after_title() const noexcept { return line_after_title_; }

 private:
  enum column : std::uint8_t { topic, partition, offset, timestamp, key, value, headers, columns };
  static constexpr std::size_t none = static_cast<std::size_t>(-1);

  /// Reads the next row that is not blank; false at the end.
  bool read_row();
  void read_heading();
  /// Finds out which separator makes the line a heading; false if none does.
  bool choose_separator(std::string_view line);
  /// Throws if the lines above the heading could be records.
  void check_title(const std::vector<std::string>& lines) const;
  /// Notes the place of each column.
  void name_columns();
  void check_row() const;
  [[nodiscard]] std::string_view cell(column of) const { return row_[places_[of]]; }
  bytes_view bytes_of(column of, std::string& decoded) const;
  [[nodiscard]] timestamp_ms time() const;

  line_reader& from_;
  csv_row row_;
  std::uint64_t lines_ = 0;
  std::uint64_t row_begin_ = 0;
  std::uint64_t line_after_title_ = 0;
  bool has_heading_ = false;
  std::array<std::size_t, columns> places_{};
  std::size_t width_ = 0;
  std::string decoded_key_;
  std::string decoded_value_;
  json_record_reader json_;
  json_record record_;
};

}  // namespace kafka::cli
