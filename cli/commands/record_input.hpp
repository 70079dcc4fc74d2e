// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/record.hpp>

#include "cli/commands/produce_options.hpp"
#include "cli/commands/schemas/record_encoder.hpp"
#include "cli/text/records/json_record.hpp"

namespace kafka::cli {

/// Converts lines to records, according to the options of `produce`. Not thread-safe.
class line_records {
 public:
  /// `options` must outlive this. Throws what record_encoder's constructor throws.
  line_records(const produce_options& options, interrupts& interrupted);

  [[nodiscard]] bool expects_json() const noexcept { return options_.json || schemas_.encodes_values(); }
  /// Whether a line holds no record: a blank line where JSON is expected.
  [[nodiscard]] bool skips(std::string_view line) const;
  /// The record of a line. It refers to the memory of the line and of this. Throws std::runtime_error for an invalid
  /// line.
  const message& read(std::string_view line);
  /// A record with this value, and with what all records have in common. It refers to the memory of `value` and of
  /// this.
  const message& with_value(std::string_view value);
  /// The record of a JSON object or a row of CSV. It refers to the memory of `read` and of this.
  const message& take(const json_record& read);
  /// The highest partition that a line has named, as those of `consume` do; -1: none.
  [[nodiscard]] std::int32_t highest_partition() const noexcept { return highest_partition_; }

 private:
  void set_common(std::string_view value);
  const message& encoded();
  [[nodiscard]] bytes_view field(std::string_view text) const;
  [[nodiscard]] bytes_view common_key() const;

  const produce_options& options_;
  std::vector<header> common_headers_;
  std::vector<header> headers_;
  json_record_reader json_;
  record_encoder schemas_;
  std::int32_t highest_partition_ = -1;
  message record_;
};

/// The records for a produce command: one per line, from its files or from standard input, as input_file reads them.
/// message::opaque identifies the record's line for place_of.
/// Lines end with a line feed, and a carriage return at their end is removed. If the first line of a file ends with a
/// carriage return alone, so may the others. For CSV see csv_record_reader. With a delimiter or whole files, a "line"
/// is what they define, and is not changed. Not thread-safe.
class record_input {
 public:
  /// Throws std::runtime_error if any of the files cannot be opened, so that nothing is sent from the others.
  record_input(const produce_options& options, interrupts& interrupted);
  record_input(const record_input&) = delete;
  record_input& operator=(const record_input&) = delete;
  ~record_input();

  /// Refuses text that is too long to become a record of this size, so that a line or quote without an end does not
  /// fill the memory. Call it before next().
  void limit_records(std::uint64_t bytes);

  /// The next record, valid until the next call. Null at the end, and soon after a signal. Throws a std::exception that
  /// names the file and, if a line is invalid, its number.
  const message* next();

  /// Whether the input can give records their timestamps.
  [[nodiscard]] bool has_timestamps() const noexcept {
    return (options_.json || options_.csv) && !options_.uses_current_time;
  }
  /// Whether all input comes from named, regular files.
  [[nodiscard]] bool can_rewind() const;
  /// Makes next() start again with the first record. Requires can_rewind().
  void rewind();

  /// Where a record that next() returned came from: `orders.txt: line 7`.
  [[nodiscard]] std::string place_of(std::uint64_t number) const;
  [[nodiscard]] const std::string& topic_of(std::uint64_t number) const;
  /// How many lines were read, including those that next() has not returned. Lines from a pipe cannot be read again.
  [[nodiscard]] std::uint64_t lines_read() const noexcept;
  /// The size of all lines so far, with their line feeds.
  [[nodiscard]] std::uint64_t line_bytes() const noexcept { return line_bytes_; }
  /// How many bytes of the files were read, before decompression; and the size of all files, if each has one.
  [[nodiscard]] std::uint64_t bytes_read() const noexcept;
  [[nodiscard]] std::optional<std::uint64_t> bytes_total() const noexcept { return bytes_total_; }
  [[nodiscard]] std::int32_t highest_partition() const noexcept { return records_.highest_partition(); }
  /// What may surprise in lines that are valid, for people.
  [[nodiscard]] const std::vector<std::string>& remarks() const noexcept { return remarks_; }

 private:
  class file;
  struct opened_file {
    std::string name;
    /// The number of its first line.
    std::uint64_t begin;
  };
  /// The next record of the current file; null at its end.
  const message* next_in_file();
  const message* next_line();
  const message* next_part();
  const message* next_row();
  const message& read(std::string_view line);
  [[nodiscard]] std::string place_in(const std::string& name, std::uint64_t line) const;
  /// Remarks on the first blank line of a file, and on the first that is not UTF-8.
  void check_text(std::string_view line);
  [[noreturn]] void refuse(const std::exception& wrong) const;

  const produce_options& options_;
  const interrupts& interrupted_;
  line_records records_;
  std::vector<std::string> names_;
  std::vector<opened_file> opened_;
  std::unique_ptr<file> current_;
  message record_;
  std::uint64_t text_bytes_max_ = UINT64_MAX;
  std::uint64_t next_number_ = 0;
  /// The line where the last record begins. The first line of each file is 1.
  std::uint64_t line_number_ = 0;
  bool warned_of_blank_ = false;
  bool warned_of_bytes_ = false;
  std::vector<std::string> remarks_;
  std::uint64_t lines_ = 0;
  std::uint64_t line_bytes_ = 0;
  std::uint64_t earlier_bytes_ = 0;
  std::optional<std::uint64_t> bytes_total_ = 0;
};

}  // namespace kafka::cli
