// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/sample.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include <kafka/schema_frame.hpp>

#include "base/syntax/base64.hpp"
#include "bench/program/files.hpp"
#include "bench/program/units.hpp"
#include "cli/commands/schemas/original_bytes.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

using json_kind = cli::json_value::kind;
/// The indexes of the records, by the topic and partition from which they were exported.
using sample_sources = std::map<std::string, std::vector<std::size_t>>;

/// The user's own JSON may well have a "value" or a "payload", but hardly the other members too.
bool is_exported_record(std::string_view line, std::string_view value_name) {
  try {
    const cli::json_value object = cli::parse_json(line);
    return object.find("partition") && object.find("offset") && object.find(value_name);
  } catch (const std::runtime_error&) {
    return false;
  }
}

/// False for several lines that are an array each.
bool is_one_json_array(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || text[first] != '[') return false;
  try {
    std::string unused;
    cli::append_compact_json(unused, text);
    return true;
  } catch (const std::runtime_error&) {
    return false;
  }
}

/// A line of `kafka-cli consume --json`. Throws std::runtime_error.
class exported_line {
 public:
  exported_line(std::string_view line, std::deque<std::string>& storage)
      : object_(cli::parse_json(line)), storage_(storage) {
    if (!object_.find("value")) throw std::runtime_error("\"value\" is missing");
  }

  [[nodiscard]] sample::entry record() {
    sample::entry made{.headers = headers()};
    made.key = part("key", registry::key_schema_header, made.headers);
    made.value = part("value", registry::value_schema_header, made.headers);
    return made;
  }

  [[nodiscard]] std::string topic() const { return std::string(object_.text_of("topic")); }
  [[nodiscard]] std::string source() const {
    const cli::json_value* const partition = object_.find("partition");
    return topic().append(" ").append(partition ? partition->raw : "");
  }

 private:
  std::vector<header> headers() {
    std::vector<header> all;
    const cli::json_value* const list = object_.find("headers");
    if (!list) return all;
    const auto is_pair = [](const cli::json_value& each) {
      return each.is == json_kind::array && each.items.size() == 2;
    };
    if (list->is != json_kind::array || !std::ranges::all_of(list->items, is_pair))
      throw std::runtime_error("\"headers\" is not an array of pairs");
    all.reserve(list->items.size());
    for (const cli::json_value& each : list->items)
      all.push_back({bytes_of(each.items[0], "headers").view(), bytes_of(each.items[1], "headers")});
    return all;
  }

  bytes_view part(const std::string& name, std::string_view id_header, const std::vector<header>& all_headers) {
    const cli::json_value* const data = object_.find(name);
    const cli::json_value* const schema = object_.find(name + "_schema");
    if (!data) return {};
    if (!schema) return bytes_of(*data, name);
    bytes_view id;
    for (const header& each : all_headers) {
      if (each.key == id_header) id = each.value;
    }
    // The original bytes of an edited record would still have what the user has removed.
    if (cli::read_original({data->raw, *schema, id}, storage_.emplace_back())) return storage_.back();
    throw std::runtime_error(
        "the decoded " + name +
        " was edited, or lacks its original bytes: export with kafka-cli consume --json --no-registry");
  }

  bytes_view bytes_of(const cli::json_value& data, const std::string& name) {
    if (data.is == json_kind::null) return {};
    if (data.is == json_kind::string) return storage_.emplace_back(data.text);
    const cli::json_value* const packed = data.items.size() == 1 ? data.find("base64") : nullptr;
    if (packed && packed->is == json_kind::string && decode_any_base64(packed->text, storage_.emplace_back()))
      return storage_.back();
    throw std::runtime_error("\"" + name + R"(" must be a string, null or {"base64":"..."})");
  }

  cli::json_value object_;
  std::deque<std::string>& storage_;
};

/// An export has long runs of one partition, whose keys would load one broker at a time. This spreads the records of
/// each partition evenly, and keeps their order.
void interleave_partitions(std::vector<sample::entry>& entries, const sample_sources& sources) {
  std::vector<std::pair<double, std::size_t>> places;
  places.reserve(entries.size());
  for (const auto& [name, indexes] : sources) {
    for (std::size_t at = 0; at < indexes.size(); ++at)
      places.emplace_back((static_cast<double>(at) + 0.5) / static_cast<double>(indexes.size()), indexes[at]);
  }
  std::ranges::sort(places);
  std::vector<sample::entry> spread;
  spread.reserve(entries.size());
  for (const auto& [place, index] : places) spread.push_back(std::move(entries[index]));
  entries = std::move(spread);
}

}  // namespace

sample::sample(std::string path) : path_(std::move(path)) {
  try {
    read_lines(read_text_file(path_, bytes_max));
  } catch (const std::bad_alloc&) {
    storage_.clear();
    reject_for_memory(path_);
  }
  if (entries_.empty()) throw cli::usage_error(path_ + " contains no records");
}

void sample::read_lines(std::string_view text) {
  // The magic numbers of gzip and zstd. Pieces of such a file would pass for incompressible values.
  if (text.starts_with("\x1f\x8b\x08") || text.starts_with("\x28\xb5\x2f\xfd"))
    throw cli::usage_error(path_ + " is compressed; decompress it first");
  if (is_one_json_array(text))
    warning_ =
        path_ + " looks like a JSON array, but each line is sent as a value; jq -c '.[]' prints an element per line";
  const bool splits_at_returns = cli::returns_end_lines(text);
  sample_sources sources;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, splits_at_returns ? text.find_first_of("\r\n") : text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    if (entries_.size() == records_max)
      throw cli::usage_error(path_ + " exceeds the limit of " + count_text(records_max) + " records");
    if (entries_.empty()) {
      is_export_ = is_exported_record(line, "value");
      if (!is_export_ && is_exported_record(line, "payload"))
        warning_ =
            path_ + " looks like kcat's JSON, but each line is sent as a value; export with kafka-cli consume --json";
    }
    if (!is_export_) {
      add({.value = storage_.emplace_back(line)});
      continue;
    }
    try {
      exported_line exported(line, storage_);
      sources[exported.source()].push_back(entries_.size());
      topics_.insert(exported.topic());
      add(exported.record());
    } catch (const std::runtime_error& failure) {
      throw cli::usage_error(path_ + ": line " + std::to_string(number) + ": " + failure.what());
    }
  }
  if (with_key_ != 0) interleave_partitions(entries_, sources);
}

void sample::add(entry record) {
  record.bytes = record.key.size() + record.value.size();
  for (const header& each : record.headers) record.bytes += each.key.size() + each.value.size();
  if (!record.key.is_null()) ++with_key_;
  value_bytes_ += record.value.size();
  total_bytes_ += record.bytes;
  largest_bytes_ = std::max(largest_bytes_, record.bytes);
  entries_.push_back(std::move(record));
}

std::uint64_t sample::mean_value_bytes() const noexcept {
  return std::max<std::uint64_t>((value_bytes_ + entries_.size() / 2) / entries_.size(), 1);
}

}  // namespace kafka::bench
