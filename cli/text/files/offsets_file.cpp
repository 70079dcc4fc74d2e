// SPDX-License-Identifier: Apache-2.0
#include "cli/text/files/offsets_file.hpp"

#include <algorithm>
#include <optional>

#include "base/syntax/characters.hpp"
#include "base/text.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/offsets_json.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

using cells = std::vector<std::string>;

/// The position of each column in a line.
struct layout {
  static constexpr std::size_t none = std::string::npos;
  std::size_t group = none;
  std::size_t topic = 0;
  std::size_t partition = 1;
  std::size_t offset = 2;
};

/// Takes a quoted text off the line and appends its content to `cell`. Returns false if the closing quote is missing.
bool take_quoted(std::string_view& line, std::string& cell) {
  for (std::size_t at = 1; at < line.size(); ++at) {
    if (line[at] != '"') {
      cell += line[at];
    } else if (at + 1 < line.size() && line[at + 1] == '"') {
      cell += line[at++];
    } else {
      line.remove_prefix(at + 1);
      return true;
    }
  }
  return false;
}

/// Splits a line into cells, without the empty ones at its end. Returns nothing if quotes do not enclose whole cells.
std::optional<cells> split(std::string_view line, char separator) {
  cells out;
  for (bool more = true; more;) {
    std::string cell;
    line = trimmed_front(line, " ");
    if (line.starts_with('"')) {
      if (!take_quoted(line, cell)) return std::nullopt;
      if (separator != ' ') line = trimmed_front(line, " ");
      if (!line.empty() && line.front() != separator) return std::nullopt;
    } else {
      cell = line.substr(0, line.find(separator));
      line.remove_prefix(cell.size());
      cell.erase(cell.find_last_not_of(' ') + 1);
    }
    more = !line.empty();
    if (more) line.remove_prefix(1);
    out.push_back(std::move(cell));
  }
  while (!out.empty() && out.back().empty()) out.pop_back();
  return out;
}

bool is_numeric_cell(const std::string& text) {
  return parse_count(text).has_value();
}

/// Removes what differs between tools from a column name: `CURRENT-OFFSET` becomes currentoffset.
std::string plain_word(const std::string& cell) {
  std::string word;
  for (const char letter : to_lower(cell)) {
    if (letter >= 'a' && letter <= 'z') word += letter;
  }
  return word;
}

/// Whether a heading is this word, perhaps cut as on a narrow terminal.
bool is_heading(const std::string& cell, std::string_view word) {
  const std::string read = plain_word(cell);
  return cell.ends_with("\xE2\x80\xA6") ? !read.empty() && word.starts_with(read) : read == word;
}

/// The columns that this line names, if it is a heading.
std::optional<layout> named_layout(const cells& heading) {
  const auto place_of = [&](std::initializer_list<std::string_view> words) {
    for (const std::string_view word : words) {
      const auto found = std::find_if(heading.begin(), heading.end(),
                                      [word](const std::string& cell) { return is_heading(cell, word); });
      if (found != heading.end()) return static_cast<std::size_t>(found - heading.begin());
    }
    return layout::none;
  };
  const layout named{place_of({"group", "groupid", "consumergroup"}), place_of({"topic", "topicname"}),
                     place_of({"partition", "partitionid"}),
                     place_of({"offset", "committed", "currentoffset", "committedoffset", "after", "newoffset"})};
  const bool complete = named.topic != layout::none && named.partition != layout::none && named.offset != layout::none;
  if (!complete || std::any_of(heading.begin(), heading.end(), is_numeric_cell)) return std::nullopt;
  return named;
}

/// Whether this is the heading of `offsets`, whose lines may have one more offset for each --since.
bool is_heading_of_offsets(const cells& heading) {
  return heading.size() >= 4 && heading[0] == "topic" && heading[1] == "partition" && heading[2] == "oldest" &&
         heading[3] == "newest";
}

/// The columns of a line without a heading above it, known from the output of the tools.
std::optional<layout> usual_layout(const cells& line, char separator) {
  const bool table = separator == '\t' || separator == ' ';
  if (line.size() == 3) return layout{};
  if (table && (line.size() == 4 || line.size() == 5) && is_numeric_cell(line[1])) {  // offsets
    const bool since = line.size() == 5 && line[4] != "-";
    return layout{.offset = since ? 4U : 3U};
  }
  if (line.size() == 4 || line.size() == 9) return layout{0, 1, 2, 3};  // an export, groups lag
  if (line.size() == 5) return layout{0, 1, 2, 4};                      // groups reset-offsets
  return std::nullopt;
}

/// Collects the offsets from the lines of a file.
class offsets_reader {
 public:
  /// Returns false if the line is invalid.
  bool read(std::string_view line) {
    if (line.starts_with('{')) return read_offsets_json(line, out_);
    // The order matters: a group's name may contain, unquoted, the separators that are tried later.
    return read(line, '\t') || read(line, ';') || read(line, ',') || read(line, ' ');
  }
  [[nodiscard]] std::vector<file_offset> take() { return std::move(out_); }

 private:
  bool read(std::string_view line, char separator) {
    const auto found = split(line, separator);
    if (!found) return false;
    if (found->empty()) return true;
    if (const auto named = named_layout(*found)) {
      named_ = named;
      return true;
    }
    if (is_heading_of_offsets(*found)) {
      named_.reset();
      return true;
    }
    const auto places = named_ ? named_ : usual_layout(*found, separator);
    return places && read(*found, *places);
  }

  bool read(const cells& line, const layout& places) {
    if (line.size() <= std::max({places.topic, places.partition, places.offset})) return false;
    file_offset one;
    if (places.group < line.size()) one.group = line[places.group];
    one.where.topic = line[places.topic];
    const auto partition = parse_count<std::int32_t>(line[places.partition]);
    if (one.where.topic.empty() || !partition) return false;
    if (line[places.offset] == "-") return true;
    const auto offset = parse_count(line[places.offset]);
    if (!offset) return false;
    one.where.partition = *partition;
    one.offset = *offset;
    out_.push_back(std::move(one));
    return true;
  }

  std::vector<file_offset> out_;
  std::optional<layout> named_;
};

}  // namespace

std::vector<file_offset> parse_offsets_file(std::string_view text) {
  offsets_reader reader;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_line(text);
    const bool is_separator_hint = number == 1 && line.starts_with("sep=");  // a hint for Excel
    if (is_separator_hint || reader.read(line)) continue;
    throw usage_error("--from-file: line " + std::to_string(number) + ", \"" + visible(line) +
                      "\", is neither topic,partition,offset nor group,topic,partition,offset");
  }
  return reader.take();
}

}  // namespace kafka::cli
