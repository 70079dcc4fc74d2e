// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/record_finder.hpp"

#include <algorithm>
#include <utility>

#include "cli/schemas/json.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

bool is_json_string_of(std::string_view json, std::string_view text) {
  if (!json.starts_with('"')) return false;
  if (json.find('\\') == std::string_view::npos) return json.substr(1, json.size() - 2) == text;
  try {
    return parse_json(json).text == text;
  } catch (const schema_error&) {
    return false;  // half of a surrogate pair
  }
}

}  // namespace

record_finder::record_finder(std::optional<std::string> key, const record_filter& filter,
                             std::span<const field_condition> conditions)
    : key_(std::move(key)), filter_(filter), conditions_(conditions), scanner_(conditions), fields_(conditions.size()) {
  for (const field_condition& each : conditions) {
    for (const field_condition::step& step : each.path())
      if (std::ranges::count(names_, step.name) == 0) names_.push_back(step.name);
  }
}

std::optional<bool> record_finder::passes(const shown_record& record, const payload_codec* codec, bool is_key_unknown,
                                          bool is_value_unknown) {
  ++read_;
  const bool by_key = !key_ || has_key(record);
  if (!(by_key || is_key_unknown) || !filter_.may_pass(record, is_key_unknown, is_value_unknown)) return false;
  const bool by_fields = conditions_.empty() || has_fields(record.value, codec);
  if (!by_fields && !is_value_unknown) return false;
  if (!by_key || !by_fields || ((is_key_unknown || is_value_unknown) && !filter_.passes(record))) return std::nullopt;
  ++matched_;
  return true;
}

bool record_finder::has_key(const shown_record& record) {
  if (record.key.is_null()) {
    ++null_keys_;
    return false;
  }
  if (record.key.view() == *key_) return true;
  if (record.key_schema == undecoded_schema) {
    ++undecodable_keys_;
    return false;
  }
  return !record.key_schema.empty() && is_json_string_of(record.key.view(), *key_);
}

bool record_finder::scan(std::string_view json, const payload_codec* codec) {
  if (!scanner_.scan(json)) return false;
  with_defaults_.clear();
  for (std::size_t at = 0; codec && at < fields_.size() && with_defaults_.empty(); ++at) {
    if (scanner_.result(at) == field_result::missing) codec->append_with_defaults(names_, with_defaults_);
  }
  return with_defaults_.empty() || scanner_.scan(with_defaults_);
}

bool record_finder::has_fields(bytes_view value, const payload_codec* codec) {
  if (!value.is_null() && !scan(value.view(), codec)) {
    ++undecodable_values_;
    return false;
  }
  bool all_match = true;
  for (std::size_t at = 0; at < fields_.size(); ++at) {
    const field_result result = value.is_null() ? field_result::missing : scanner_.result(at);
    if (result == field_result::missing) {
      ++fields_[at].missing;
    } else if (result == field_result::incomparable) {
      ++fields_[at].incomparable;
    } else {
      ++fields_[at].compared;
    }
    all_match = all_match && result == field_result::matches;
  }
  return all_match;
}

void record_finder::report() const {
  if (!key_ && conditions_.empty()) return;
  std::string summary = std::to_string(read_) + (read_ == 1 ? " record read" : " records read");
  const auto add = [&summary](std::uint64_t count, const std::string& what) {
    summary.append(", ").append(std::to_string(count)).append(" ").append(what);
  };
  add(matched_, "matched");
  add(undecodable_keys_ + undecodable_values_, "undecodable");
  if (key_) add(null_keys_, "without a key");
  for (std::size_t at = 0; at < fields_.size(); ++at) {
    const field_counts& counts = fields_[at];
    const std::string field = conditions_[at].pointer().empty() ? "the value" : conditions_[at].pointer();
    add(counts.missing, "without " + field);
    if (counts.incomparable > 0) add(counts.incomparable, "with another type in " + field);
    if (counts.compared > 0) continue;
    if (counts.incomparable > 0) {
      print_warning("consume", "--where: the type of " + field + " never fits the comparison");
    } else if (counts.missing > 0) {
      print_warning("consume", "--where: no searched record has " + field);
    } else if (undecodable_values_ > 0 && at == 0) {
      print_warning(
          "consume",
          "--where: no searched value is JSON; to decode values, use --registry, --schema-file or --decode-with");
    }
  }
  notice(summary);
}

}  // namespace kafka::cli
