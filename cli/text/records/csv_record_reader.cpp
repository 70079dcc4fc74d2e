// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/csv_record_reader.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include "base/syntax/base64.hpp"
#include "base/syntax/iso_time.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/records/csv_record.hpp"

namespace kafka::cli {
namespace {

/// In the order of csv_record_reader::column.
constexpr std::string_view column_names[] = {"topic", "partition", "offset", "timestamp", "key", "value", "headers"};

[[noreturn]] void refuse_csv(const std::string& what) {
  throw std::runtime_error(what);
}

/// A column's name without what people add: spaces around it, and capitals.
std::string name_of(std::string_view cell) {
  return to_lower(trimmed(cell, " "));
}

std::ptrdiff_t known_columns(const csv_row& row) {
  std::ptrdiff_t count = 0;
  for (std::size_t at = 0; at < row.size(); ++at)
    count += std::count(std::begin(column_names), std::end(column_names), name_of(row[at]));
  return count;
}

}  // namespace

const json_record* csv_record_reader::next() {
  if (!has_heading_) read_heading();
  if (!has_heading_ || !read_row()) return nullptr;
  check_row();
  record_.headers.clear();
  record_.key_schema.clear();
  record_.value_schema.clear();
  if (const std::string_view text = cell(headers); !text.empty()) {
    try {
      record_ = json_.read_headers(text);
    } catch (const std::runtime_error& wrong) {
      refuse_csv(std::string("invalid headers: ") + wrong.what());
    }
  }
  record_.timestamp = time();
  record_.partition.reset();
  if (const std::string_view text = cell(partition); !text.empty()) {
    record_.partition = parse_count<std::int32_t>(text);
    if (!record_.partition) refuse_csv("\"" + std::string(text) + "\" is not a partition number");
  }
  record_.key.reset();
  if (places_[key] != none) record_.key = bytes_of(key, decoded_key_);
  record_.value = bytes_of(value, decoded_value_);
  return &record_;
}

bool csv_record_reader::read_row() {
  do {
    row_.clear();
    row_begin_ = lines_ + 1;
    for (bool complete = false; !complete;) {
      if (row_bytes() >= from_.limit()) throw line_too_long("a quoted cell has no closing quote");
      const auto line = from_.next();
      if (!line && lines_ + 1 == row_begin_) return false;
      if (!line) refuse_csv("a quoted cell has no closing quote");
      ++lines_;
      complete = row_.add(*line, from_.ended_at_return() ? '\r' : '\n');
    }
  } while (row_.is_blank());
  return true;
}

void csv_record_reader::read_heading() {
  constexpr std::string_view separator_hint = "sep=";  // for Excel
  constexpr std::size_t title_lines_max = 20;
  std::vector<std::string> title;
  from_.split_at_returns(true);
  while (title.size() <= title_lines_max) {
    const bool follows_return = from_.ended_at_return();
    if (title.empty()) row_begin_ = lines_ + 1;
    const auto line = from_.next();
    if (!line) break;
    ++lines_;
    if (line->find_first_not_of(" \r,;\t") == std::string_view::npos || line->starts_with(separator_hint)) continue;
    // Below other text, the word "value" alone may be data.
    if (!choose_separator(*line) || (!title.empty() && known_columns(row_) < 2)) {
      title.emplace_back(*line);
      continue;
    }
    row_begin_ = lines_;
    name_columns();
    check_title(title);
    if (!title.empty()) line_after_title_ = lines_;
    from_.split_at_returns(follows_return || from_.ended_at_return());
    has_heading_ = true;
    return;
  }
  if (title.empty()) return;
  refuse_csv("the first row must name the columns, including \"value\", separated by commas, semicolons or tabs");
}

void csv_record_reader::check_title(const std::vector<std::string>& lines) const {
  csv_row row = row_;
  bool is_complete = true;
  bool has_record = false;
  for (const std::string& line : lines) {
    if (is_complete) row.clear();
    try {
      is_complete = row.add(line);
    } catch (const std::runtime_error&) {
      is_complete = true;
      continue;
    }
    // Spreadsheets pad a title, or a label with its text, with empty cells.
    std::size_t filled = 0;
    for (std::size_t at = 0; at < row.size(); ++at) filled += row[at].empty() ? 0U : 1U;
    const bool has_value = !row[places_[value]].empty();
    if (has_value ? filled > 1 || places_[value] > 0 : filled > 2 && row.size() > places_[value]) has_record = true;
  }
  if (has_record || !is_complete)
    refuse_csv("the lines above these column names could be records; remove them, or move the names to the first row");
}

bool csv_record_reader::choose_separator(std::string_view line) {
  for (const char separator : {',', ';', '\t'}) {
    csv_row tried(separator);
    try {
      if (!tried.add(line)) continue;
    } catch (const std::runtime_error&) {
      continue;
    }
    bool found = false;
    for (std::size_t at = 0; at < tried.size(); ++at) found = found || name_of(tried[at]) == column_names[value];
    if (!found) continue;
    // A spreadsheet with one column writes no separator, and quotes only the one that it would use.
    row_ = tried.size() > 1 ? std::move(tried) : csv_row('\0');
    if (row_.size() == 0) row_.add(line);
    return true;
  }
  return false;
}

void csv_record_reader::name_columns() {
  places_.fill(none);
  width_ = row_.size();
  for (std::size_t at = 0; at < width_; ++at) {
    const std::string name = name_of(row_[at]);
    if (name.empty()) continue;
    if (at > 0 && row_[at].starts_with(' '))
      refuse_csv("remove the spaces after the separators, because they would become part of the keys and values");
    const auto found = std::find(std::begin(column_names), std::end(column_names), name);
    if (found == std::end(column_names)) {
      refuse_csv("unknown column \"" + name +
                 "\"; remove it, or rename it to value, key, headers, timestamp, partition, topic or offset");
    }
    std::size_t& place = places_[static_cast<std::size_t>(found - std::begin(column_names))];
    if (place != none) refuse_csv("duplicate column \"" + name + "\"");
    place = at;
  }
}

void csv_record_reader::check_row() const {
  for (std::size_t at = 0; at < row_.size(); ++at) {
    if (row_[at].empty() || std::find(places_.begin(), places_.end(), at) != places_.end()) continue;
    refuse_csv("the row has " + std::to_string(row_.size()) + " cells, but cell " + std::to_string(at + 1) +
               " has no column name in the first row; quote any text that contains the separator");
  }
  // Spreadsheets may leave out empty cells at the end.
  for (const column needed : {key, value}) {
    if (places_[needed] != none && places_[needed] >= row_.size()) {
      refuse_csv("the row has " + std::to_string(row_.size()) + " cells, but the " + std::string(column_names[needed]) +
                 " is expected in cell " + std::to_string(places_[needed] + 1));
    }
  }
  if (!is_utf8(row_.text())) refuse_csv("the text is not valid UTF-8; save the file as \"CSV UTF-8\"");
}

bytes_view csv_record_reader::bytes_of(column of, std::string& decoded) const {
  const std::string_view text = cell(of);
  if (text == csv_null) return {};
  if (!text.starts_with(csv_base64)) return bytes_view(text);
  decoded.clear();
  if (!decode_any_base64(text.substr(csv_base64.size()), decoded))
    refuse_csv("the " + std::string(column_names[of]) + " starts with " + std::string(csv_base64) +
               " but is not valid base64");
  return bytes_view(std::string_view(decoded));
}

timestamp_ms csv_record_reader::time() const {
  const std::string_view text = cell(timestamp);
  if (text.empty()) return -1;
  const bool is_number = text.find_first_not_of("0123456789") == std::string_view::npos;
  std::optional<timestamp_ms> read = is_number ? parse_moment(text, 0) : parse_iso_time(text);
  // What append_csv_row writes for a time before 1970, or after the year 9999.
  if (!read && (text.starts_with('-') || (is_number && text.size() > 14))) read = parse_integer<timestamp_ms>(text);
  if (read) return *read;
  refuse_csv("the timestamp \"" + std::string(text) +
             "\" is not a time such as 2026-11-24T08:15:00Z or a Unix timestamp" + hint_for_moment(text));
}

}  // namespace kafka::cli
