// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/record_format.hpp"

#include <algorithm>

#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

std::int64_t size_of(bytes_view bytes) {
  return bytes.is_null() ? -1 : static_cast<std::int64_t>(bytes.size());
}

std::string big_endian(std::uint32_t number) {
  std::string bytes;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    bytes += static_cast<char>(static_cast<unsigned char>(number >> shift));
  }
  return bytes;
}

/// Appends text of a record: escaped for a terminal, or unchanged.
void append_text(std::string& out, std::string_view text, bool visible) {
  if (visible) {
    append_visible(out, text, "\n\t");
  } else {
    out += text;
  }
}

/// People who read a terminal do not count milliseconds.
void append_time_beside(std::string& out, timestamp_ms time) {
  const std::size_t begin = out.size();
  out += " (";
  if (append_local_time(out, time)) {
    out += ')';
  } else {
    out.resize(begin);
  }
}

void append_headers(std::string& out, const header_range& headers, bool visible) {
  bool first = true;
  for (const header& each : headers) {
    if (!first) out += ',';
    first = false;
    append_text(out, each.key, visible);
    out += '=';
    append_text(out, each.value.is_null() ? std::string_view("NULL") : each.value.view(), visible);
  }
}

}  // namespace

record_format::record_format() : parts_{{'s', {}}, {0, "\n"}} {}

record_format::record_format(std::string_view text) {
  constexpr std::string_view tokens = "tpoTLksKSRh";
  while (!text.empty()) {
    const std::size_t percent = std::min(text.find('%'), text.size());
    add_literal(unescaped(text.substr(0, percent)));
    text.remove_prefix(percent);
    if (text.empty()) break;
    if (text.size() < 2) throw usage_error("-f: the format ends with a single %; write %% for a percent sign");
    const char token = text[1];
    if (token == '%') {
      add_literal("%");
    } else if (tokens.find(token) != std::string_view::npos) {
      parts_.push_back({token, {}});
    } else {
      throw usage_error("-f: unknown placeholder %" + std::string(1, token) +
                        "; the placeholders are %t %p %o %T %L %k %s %K %S %R %h %%");
    }
    text.remove_prefix(2);
  }
}

bool record_format::has(char token) const noexcept {
  return std::ranges::find(parts_, token, &part::token) != parts_.end();
}

void record_format::add_literal(std::string_view text) {
  if (text.empty()) return;
  if (parts_.empty() || parts_.back().token != 0) parts_.emplace_back();
  parts_.back().text += text;
}

void record_format::append(const shown_record& record, std::string& out, bool visible) const {
  for (const part& each : parts_) {
    switch (each.token) {
      case 't':
        append_text(out, record.topic, visible);
        break;
      case 'p':
        append_json(out, std::int64_t{record.partition});
        break;
      case 'o':
        append_json(out, record.offset);
        break;
      case 'T':
        append_json(out, record.timestamp);
        if (visible) append_time_beside(out, record.timestamp);
        break;
      case 'L':
        if (!append_local_time(out, record.timestamp)) out += '-';
        break;
      case 'k':
        append_text(out, record.key.view(), visible);
        break;
      case 's':
        append_text(out, record.value.view(), visible);
        break;
      case 'K':
        append_json(out, size_of(record.key));
        break;
      case 'S':
        append_json(out, size_of(record.value));
        break;
      case 'R':
        append_text(out, big_endian(static_cast<std::uint32_t>(size_of(record.value))), visible);
        break;
      case 'h':
        append_headers(out, record.headers, visible);
        break;
      default:
        out += each.text;
    }
  }
}

}  // namespace kafka::cli
