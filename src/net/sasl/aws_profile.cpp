// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_profile.hpp"

#include <algorithm>
#include <cstddef>

#include "base/text.hpp"

namespace kafka::net {

namespace {

constexpr std::string_view blanks = " \t\r\f\v";

/// The words of a heading without quotes, and with one space between them: [ profile  "my team" ] is "profile my team".
std::string heading(std::string_view line) {
  std::string out;
  char quote = 0;
  for (const char one : trimmed(line.substr(1, line.find(']') - 1), blanks)) {
    const bool is_space = quote == 0 && (one == ' ' || one == '\t');
    if (one == quote) {
      quote = 0;
    } else if (quote == 0 && (one == '"' || one == '\'')) {
      quote = one;
    } else if (!is_space || !out.ends_with(' ')) {
      out += is_space ? ' ' : one;
    }
  }
  return out;
}

}  // namespace

void read_aws_profile(std::string_view text, std::string_view name, aws_file kind, aws_profile& out) {
  const bool is_config = kind == aws_file::config;
  const std::string section = (is_config ? "profile " : "") + std::string(name);
  aws_profile found;
  bool is_inside = false;
  bool has_setting = false;  // whether a setting has followed the last heading
  std::size_t level = 0;     // how far the last setting is indented
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view whole = text.substr(0, end);
    const std::string_view line = trimmed(whole, blanks);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#') || line.starts_with(';')) continue;
    const std::size_t indent = whole.find_first_not_of(blanks);
    // Skip lines that are indented further than the setting above them. They are nested settings for a single AWS
    // service.
    if (has_setting && indent > level) continue;
    level = indent;
    has_setting = !line.starts_with('[');
    if (!has_setting) {
      const std::string words = heading(line);
      is_inside = words == section || (is_config && name == "default" && words == name);
      if (is_inside) found.clear();
      continue;
    }
    const std::size_t middle = line.find_first_of("=:");
    if (!is_inside || middle == std::string_view::npos) continue;
    found.insert_or_assign(to_lower(trimmed(line.substr(0, middle), blanks)), trimmed(line.substr(middle + 1), blanks));
  }
  out.merge(found);
}

}  // namespace kafka::net
