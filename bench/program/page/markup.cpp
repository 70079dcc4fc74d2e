// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/markup.hpp"

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka::bench::html {

std::string escaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto byte = static_cast<unsigned char>(text.front());
    std::size_t length = character_length(text);
    const bool c1_control = length == 2 && byte == 0xC2 && static_cast<unsigned char>(text[1]) < 0xA0;
    if (length == 0 || byte < 0x20 || byte == 0x7F || c1_control) {
      append_hex_byte(out += "\\x", byte);
      length = 1;
    } else if (std::string_view("&<>\"'").find(text.front()) != std::string_view::npos) {
      out += "&#" + std::to_string(byte) + ';';
    } else {
      out += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return out;
}

std::string element(std::string_view tag, std::string_view markup, std::string_view classes) {
  std::string out = "<";
  out += tag;
  if (!classes.empty()) out.append(" class=\"").append(classes).append("\"");
  out.append(">").append(markup).append("</").append(tag).append(">");
  return out;
}

std::string text_element(std::string_view tag, std::string_view text, std::string_view classes) {
  return element(tag, escaped(text), classes);
}

std::string colour(std::size_t index) {
  return "c" + std::to_string(index);
}

std::string table(const row& heading, const std::vector<row>& rows, std::string_view classes) {
  const auto line = [](const row& cells, std::string_view tag) {
    std::string out;
    for (const cell& each : cells) out += text_element(tag, each.text, each.classes);
    return element("tr", out) + '\n';
  };
  std::string body;
  for (const row& each : rows) body += line(each, "td");
  const std::string head = heading.empty() ? "" : element("thead", line(heading, "th"));
  return element("div", element("table", head + element("tbody", body), classes), "scroll");
}

std::string card(std::string_view title_text, std::string_view note_text, std::string_view markup) {
  std::string out = text_element("h2", title_text);
  if (!note_text.empty()) out += text_element("p", note_text, "note");
  return element("section", out.append(markup)) + '\n';
}

}  // namespace kafka::bench::html
