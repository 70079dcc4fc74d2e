// SPDX-License-Identifier: Apache-2.0
#include "cli/text/table.hpp"

#include "base/syntax/words.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/aligned_table.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"

namespace kafka::cli {

void append_row(std::string& out, std::initializer_list<std::string_view> cells) {
  bool first = true;
  for (const std::string_view cell : cells) {
    if (!first) out += '\t';
    first = false;
    append_visible(out, cell.empty() ? "-" : cell);
  }
  out += '\n';
}

void append_heading(std::string& out, std::initializer_list<std::string_view> cells) {
  if (!is_terminal(output_descriptor)) return;
  out += heading_mark;
  append_row(out, cells);
}

std::string text_of(std::optional<std::int64_t> number) {
  return number ? std::to_string(*number) : std::string();
}

std::optional<std::int64_t> known(std::int64_t offset) {
  return offset < 0 ? std::nullopt : std::optional(offset);
}

std::string text_of(const std::vector<topic_partition>& partitions) {
  std::string text;
  const std::string* topic = nullptr;
  for (const topic_partition& each : partitions) {
    if (topic && *topic == each.topic) {
      text += ',';
    } else {
      text += (text.empty() ? "" : " ") + each.topic + ":";
    }
    text += std::to_string(each.partition);
    topic = &each.topic;
  }
  return text;
}

std::string text_of(const std::vector<std::int32_t>& ids) {
  return join_list(ids, ",", [](std::int32_t id) { return std::to_string(id); });
}

void append_json_text(std::string& out, std::string_view name, bytes_view text) {
  append_json_name(out, name);
  const std::size_t begin = out.size();
  append_json(out, text);
  escape_controls(out, begin);
}

void append_json_number(std::string& out, std::string_view name, std::optional<std::int64_t> number) {
  append_json_name(out, name);
  if (number) {
    append_json(out, *number);
  } else {
    append_json(out, bytes_view());
  }
}

void append_json_partitions(std::string& out, std::string_view name, const std::vector<topic_partition>& partitions) {
  append_json_name(out, name);
  out += '[';
  for (std::size_t at = 0; at < partitions.size(); ++at) {
    out += at > 0 ? ",{" : "{";
    append_json_text(out, "topic", partitions[at].topic);
    append_json_number(out, "partition", partitions[at].partition);
    out += '}';
  }
  out += ']';
}

void cell::append_json(std::string& out) const {
  if (const auto* text = std::get_if<bytes_view>(&value_)) return append_json_text(out, name_, *text);
  if (const auto* number = std::get_if<1>(&value_)) return append_json_number(out, name_, *number);
  if (const auto* partitions = std::get_if<2>(&value_)) return append_json_partitions(out, name_, **partitions);
  append_json_name(out, name_);
  out += std::get<bool>(value_) ? "true" : "false";
}

std::string cell::text() const {
  if (const auto* text = std::get_if<bytes_view>(&value_)) return text->str();
  const auto* number = std::get_if<1>(&value_);
  return number ? text_of(*number) : text_of(*std::get<2>(value_));
}

void append_line(std::string& out, bool json, std::initializer_list<cell> cells) {
  if (json) out += '{';
  const std::size_t begin = out.size();
  for (const cell& each : cells) {
    if (!each.is_in(json ? cell::form::json : cell::form::table)) continue;
    if (json) {
      each.append_json(out);
      continue;
    }
    if (out.size() != begin) out += '\t';
    const std::string text = each.text();
    append_visible(out, text.empty() ? "-" : text);
  }
  out += json ? "}\n" : "\n";
}

}  // namespace kafka::cli
