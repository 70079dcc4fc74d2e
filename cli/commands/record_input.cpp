// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/record_input.hpp"

#include <algorithm>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "base/syntax/utf8.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/records/csv_record_reader.hpp"

namespace kafka::cli {
namespace {

std::optional<std::uint64_t> size_of(const std::string& name) {
  return name == standard_input ? standard_input_size() : readable_size(name);
}

/// Whether a file with this first line is a tar archive, which begins with a name, zeros and, further on, its mark.
bool begins_tar(std::string_view line) {
  constexpr std::size_t name_max = 100;
  constexpr std::size_t mark_at = 257;
  return line.size() > mark_at && line.substr(mark_at).starts_with("ustar") && line.find('\0') <= name_max;
}

/// Whether a line ends like the first one of JSON that was printed on several.
bool continues_on_next_line(std::string_view line) {
  const std::size_t last = line.find_last_not_of(" \t\r");
  return last != std::string_view::npos && std::string_view("{[,:").find(line[last]) != std::string_view::npos;
}

}  // namespace

line_records::line_records(const produce_options& options, interrupts& interrupted)
    : options_(options), schemas_(options.cluster, options.schemas, options.topic, options.json, interrupted) {
  if (options.encoder) schemas_.leave_values_to_program();
  for (const auto& [name, value] : options.headers) common_headers_.push_back({name, bytes_view(value)});
  record_.topic = options.topic;
}

bytes_view line_records::field(std::string_view text) const {
  return options_.empty_is_null && text.empty() ? bytes_view() : bytes_view(text);
}

bytes_view line_records::common_key() const {
  return options_.key ? field(*options_.key) : bytes_view();
}

void line_records::set_common(std::string_view value) {
  record_.key = common_key();
  record_.value = field(value);
  record_.headers = common_headers_;
  record_.timestamp = -1;
  record_.partition = options_.partition;
}

const message& line_records::encoded() {
  schemas_.encode(record_);
  return record_;
}

const message& line_records::with_value(std::string_view value) {
  set_common(value);
  return encoded();
}

bool line_records::skips(std::string_view line) const {
  const bool is_json = options_.json || (schemas_.encodes_values() && !options_.whole_files && !options_.empty_is_null);
  return is_json && line.find_first_not_of(" \t\r\n") == std::string_view::npos;
}

const message& line_records::read(std::string_view line) {
  if (options_.json) return take(json_.read(schemas_.take_nested(line)));
  const std::size_t delimiter =
      options_.key_delimiter.empty() ? std::string_view::npos : line.find(options_.key_delimiter);
  if (delimiter == std::string_view::npos) return with_value(line);
  set_common(line.substr(delimiter + options_.key_delimiter.size()));
  record_.key = field(line.substr(0, delimiter));
  return encoded();
}

const message& line_records::take(const json_record& read) {
  const auto nulled = [this](bytes_view of) { return of.is_null() ? of : field(of.view()); };
  record_.key = read.key ? nulled(*read.key) : common_key();
  record_.value = nulled(read.value);
  headers_ = read.headers;
  headers_.insert(headers_.end(), common_headers_.begin(), common_headers_.end());
  record_.headers = headers_;
  // The producer of a restore would write a missing timestamp as -1.
  record_.timestamp = read.has_timestamp || !options_.is_restore ? read.timestamp : wall_clock_now();
  if (options_.uses_current_time) record_.timestamp = -1;
  highest_partition_ = std::max(highest_partition_, read.partition.value_or(-1));
  record_.partition = options_.keep_partition ? read.partition : options_.partition;
  if (options_.csv) {
    // A key from -k was not decoded, and the program of --encode-with gets the text.
    schemas_.describe_cells(read.key ? read.key_schema : std::string_view(),
                            options_.encoder ? std::string_view() : read.value_schema);
  }
  return encoded();
}

/// An open file.
class record_input::file {
 public:
  file(const std::string& name, const stop_event* stop, const produce_options& options, std::uint64_t text_bytes_max)
      : bytes_(name, stop, options.whole_files ? input_file::form::unchanged : input_file::form::text), lines_(bytes_) {
    lines_.set_limit(text_bytes_max);
    if (options.csv) rows_.emplace(lines_);
    if (options.whole_files || options.delimiter) lines_.set_delimiter(options.delimiter.value_or(""));
  }

  std::optional<std::string_view> first_line() {
    lines_.detect_line_ends();
    return lines_.next();
  }
  std::optional<std::string_view> next() { return lines_.next(); }
  /// Set for CSV, in place of next().
  std::optional<csv_record_reader>& rows() noexcept { return rows_; }
  [[nodiscard]] std::uint64_t waiting() const noexcept { return lines_.waiting(); }
  [[nodiscard]] const std::string& name() const noexcept { return bytes_.name(); }
  [[nodiscard]] bool stopped() const noexcept { return bytes_.stopped(); }
  [[nodiscard]] std::uint64_t taken() const noexcept { return bytes_.taken(); }

 private:
  input_file bytes_;
  line_reader lines_;
  std::optional<csv_record_reader> rows_;
};

record_input::record_input(const produce_options& options, interrupts& interrupted)
    : options_(options), interrupted_(interrupted), records_(options, interrupted), names_(options.files) {
  if (names_.empty()) names_.emplace_back(standard_input);
  for (const std::string& name : names_) {
    const std::optional<std::uint64_t> size = size_of(name);
    bytes_total_ = bytes_total_ && size ? std::optional(*bytes_total_ + *size) : std::nullopt;
  }
}

record_input::~record_input() = default;

void record_input::limit_records(std::uint64_t bytes) {
  // JSON needs up to six characters for a byte. A schema or a program can shrink the text much more.
  const bool is_encoded = options_.encoder || options_.schemas.key.is_given() || options_.schemas.value.is_given();
  text_bytes_max_ = bytes * (is_encoded ? 64U : 8U);
}

std::uint64_t record_input::bytes_read() const noexcept {
  return earlier_bytes_ + (current_ ? current_->taken() : 0);
}

std::uint64_t record_input::lines_read() const noexcept {
  return lines_ + (current_ ? current_->waiting() : 0);
}

const message* record_input::next() {
  while (!interrupted_) {
    if (!current_) {
      if (opened_.size() == names_.size()) return nullptr;
      const std::string& name = names_[opened_.size()];
      opened_.push_back({shown_name(name), next_number_});
      current_ = std::make_unique<file>(name, interrupted_.stop(), options_, text_bytes_max_);
      line_number_ = 0;
      warned_of_blank_ = warned_of_bytes_ = false;
    }
    if (const message* record = next_in_file()) {
      record_ = *record;
      // Counts lines, not records, because blank lines in JSON are no records.
      record_.opaque = opened_.back().begin + line_number_ - 1;
      next_number_ = record_.opaque + 1;
      if (!options_.topics_of_files.empty()) record_.topic = options_.topics_of_files[opened_.size() - 1];
      return &record_;
    }
    earlier_bytes_ += current_->taken();
    lines_ += current_->waiting();  // a last line that was cut off by a signal
    current_.reset();
    if (interrupted_.waiting_ended()) break;
  }
  return nullptr;
}

bool record_input::can_rewind() const {
  // On some systems, opening /dev/stdin or /dev/fd/N again does not start at the beginning.
  const auto is_descriptor = [](const std::string& name) {
    return name == standard_input || name.starts_with("/dev/");
  };
  return bytes_total_ && std::ranges::none_of(names_, is_descriptor);
}

void record_input::rewind() {
  opened_.clear();
  current_.reset();
  remarks_.clear();
  next_number_ = lines_ = line_bytes_ = earlier_bytes_ = 0;
}

std::string record_input::place_of(std::uint64_t number) const {
  for (auto each = opened_.rbegin(); each != opened_.rend(); ++each) {
    if (number >= each->begin) return place_in(each->name, number - each->begin + 1);
  }
  return "an unknown line";
}

const std::string& record_input::topic_of(std::uint64_t number) const {
  if (options_.topics_of_files.empty()) return options_.topic;
  const auto later = std::ranges::upper_bound(opened_, number, {}, &opened_file::begin);
  return options_.topics_of_files.at(static_cast<std::size_t>(later - opened_.begin() - 1));
}

std::string record_input::place_in(const std::string& name, std::uint64_t line) const {
  return options_.whole_files ? name : name + (options_.delimiter ? ": record " : ": line ") + std::to_string(line);
}

const message* record_input::next_in_file() {
  try {
    const bool has_lines = !options_.whole_files && !options_.delimiter;
    return options_.csv ? next_row() : has_lines ? next_line() : next_part();
  } catch (const line_too_long& wrong) {
    line_number_ = options_.csv ? current_->rows()->line_number() : line_number_ + 1;
    refuse(std::runtime_error(std::string(wrong.what()) + " within " + std::to_string(text_bytes_max_) +
                              " bytes; for larger records, raise -X max.request.size=... and -X buffer.memory=..."));
  }
}

const message* record_input::next_part() {
  for (;;) {
    std::optional<std::string_view> part = current_->next();
    // An empty file is a record too.
    if (!part && options_.whole_files && line_number_ == 0 && !current_->stopped()) part = "";
    if (!part) return nullptr;
    ++line_number_;
    if (!records_.skips(*part)) return &read(*part);
  }
}

const message* record_input::next_line() {
  while (std::optional<std::string_view> line = line_number_ == 0 ? current_->first_line() : current_->next()) {
    ++line_number_;
    if (line_number_ == 1 && begins_tar(*line))
      throw std::runtime_error(current_->name() + ": tar archives are not supported; extract the file first (tar -xO)");
    if (line->ends_with('\r')) line->remove_suffix(1);
    if (records_.skips(*line)) {
      if (interrupted_) break;
      continue;
    }
    const message& record = read(*line);
    if (!options_.json) check_text(*line);
    return &record;
  }
  return nullptr;
}

void record_input::check_text(std::string_view line) {
  // Later lines are not read twice: text in another encoding shows itself early.
  constexpr std::uint64_t checked_lines = 100'000;
  const auto note = [this](bool& noted, const char* what) {
    if (!std::exchange(noted, true))
      remarks_.push_back(current_->name() + ": line " + std::to_string(line_number_) + what);
  };
  if (line.empty()) {
    note(warned_of_blank_, " is blank and was sent as an empty record");
  } else if (line_number_ <= checked_lines && !warned_of_bytes_ && !is_utf8(line)) {
    note(warned_of_bytes_, " is not valid UTF-8 and was sent unchanged");
  }
}

const message* record_input::next_row() {
  csv_record_reader& rows = *current_->rows();
  try {
    const json_record* row = rows.next();
    if (line_number_ == 0 && rows.line_after_title() > 0) {
      remarks_.push_back(current_->name() + ": skipped the lines above the column names in line " +
                         std::to_string(rows.line_after_title()));
    }
    line_number_ = rows.line_number();
    if (!row) return nullptr;
    ++lines_;
    line_bytes_ += rows.row_bytes();
    return &records_.take(*row);
  } catch (const std::system_error&) {
    throw;  // names the file
  } catch (const line_too_long&) {
    throw;
  } catch (const std::runtime_error& wrong) {
    line_number_ = rows.line_number();
    refuse(wrong);
  }
}

const message& record_input::read(std::string_view line) {
  ++lines_;
  line_bytes_ += line.size() + 1;
  try {
    return records_.read(line);
  } catch (const std::runtime_error& wrong) {
    if (records_.expects_json() && !options_.whole_files && !options_.delimiter && continues_on_next_line(line)) {
      refuse(std::runtime_error(
          std::string(wrong.what()) +
          "; each line is one record, so pass pretty-printed JSON through jq -c, or use --whole-files"));
    }
    refuse(wrong);
  }
}

void record_input::refuse(const std::exception& wrong) const {
  throw std::runtime_error(place_in(current_->name(), line_number_) + ": " + wrong.what());
}

}  // namespace kafka::cli
