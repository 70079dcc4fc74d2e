// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <stdexcept>
#include <string>

#include <kafka/record.hpp>

#include "cli/commands/consume/consume_options.hpp"
#include "cli/commands/schemas/record_decoder.hpp"
#include "cli/schemas/record_finder.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/output.hpp"
#include "cli/text/records/record_format.hpp"
#include "cli/text/records/shown_record.hpp"
#include "cli/text/value_program.hpp"

namespace kafka::cli {

/// A record cannot be filtered or printed as asked, for example because the registry has failed. It must not be
/// committed.
struct undecoded_record : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Appends records that pass the filter to the output, in the chosen format. On a terminal, control characters of
/// records are escaped, unless --raw is given.
class record_writer final : public record_sink {
 public:
  /// Reads the schema files, and starts the programs that decode values and keys, if there are any.
  record_writer(const consume_options& options, context& work);

  /// Whether a signal kept the last record from being decoded. No other is written after that.
  [[nodiscard]] bool stopped() const noexcept override { return stopped_; }

  /// Returns false if the filter rejects the record, or if stopped() is true. Throws std::runtime_error if a program
  /// cannot decode the record, or a schema with --stop-on-decode-error. Throws undecoded_record.
  bool write(const record_view& record) override {
    shown_record shown(record);
    if (stopped_ || !schemas_.decode(shown)) {
      stopped_ = true;
      return false;
    }
    if (decoder_ && !decode(*decoder_, shown, shown.value)) return false;
    if (key_decoder_ && !decode(*key_decoder_, shown, shown.key)) return false;
    if (!passes(shown)) return false;
    if (json_) {
      const std::size_t begin = out_.text.size();
      append_json_line(out_.text, shown);
      if (visible_) escape_controls(out_.text, begin);
    } else if (csv_) {
      write_row(shown);
    } else {
      format_.append(shown, out_.text, visible_);
    }
    return true;
  }

  /// Call it before reading if a group commits what is read. With a filter, it prints a notice.
  void commit_for(const std::string& group) const;
  /// A share group discards records that it has delivered too often. So for its records, write() prints what it has
  /// instead of throwing undecoded_record, and the command must end after the acquired ones.
  [[nodiscard]] bool has_printed_undecoded() const noexcept { return !undecoded_.empty(); }
  /// Prints the summary of a search, after the buffered records. Throws undecoded_record if one was printed.
  void finish();

 private:
  /// Replaces the value or the key of the record by what the program makes of it. Returns false after a signal.
  bool decode(value_program& program, const shown_record& record, bytes_view& part);
  bool passes(const shown_record& record);
  void refuse(const shown_record& record, const std::string& cause);
  void write_row(const shown_record& record);

  bool json_;
  bool csv_;
  bool visible_;
  /// Null without a filter.
  std::unique_ptr<record_finder> finder_;
  record_format format_;
  bool prints_keys_;
  bool prints_values_;
  bool is_sharing_;
  output& out_;
  record_decoder schemas_;
  std::unique_ptr<value_program> decoder_;
  std::unique_ptr<value_program> key_decoder_;
  bool stopped_ = false;
  std::string undecoded_;
};

}  // namespace kafka::cli
