// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/cpp/source_text.hpp"

#include <algorithm>

#include "base/syntax/characters.hpp"
#include "base/syntax/utf8.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"

namespace kafka::cli {
namespace {

constexpr std::size_t source_columns = 120;

bool is_printable_ascii(char one) {
  return one >= ' ' && one <= '~';
}

/// Control characters, other line ends, and the marks that change the direction of text, which compilers warn about.
bool is_unfit_for_comments(char32_t code) {
  const bool is_control = code < U' ' || (code >= 0x7F && code <= 0x9F);
  const bool is_direction = code == 0x61C || code == 0x200E || code == 0x200F || (code >= 0x2066 && code <= 0x2069);
  return is_control || is_direction || (code >= 0x2028 && code <= 0x202E);
}

std::vector<std::string> comment_words(std::string_view line) {
  std::string fit;
  while (!line.empty()) {
    const std::string_view character = line.substr(0, std::max<std::size_t>(character_length(line), 1));
    line.remove_prefix(character.size());
    std::string_view decoded = character;
    const bool is_fit = is_utf8(character) && !is_unfit_for_comments(take_code_point(decoded));
    fit += is_fit ? character : " ";
  }
  return words_of(fit, " ");
}

void end_comment_line(std::string& out, std::string& line) {
  // A backslash, also as a trigraph, would make the next line a part of the comment.
  if (line.ends_with('\\') || line.ends_with("?\?/")) line += '.';
  out += line + '\n';
  line.clear();
}

bool ends_raw_literal(std::string_view text) {
  return text.find(")\"") != std::string_view::npos;
}

/// Raw if possible, because JSON is full of quotes.
std::string readable_literal(std::string_view text) {
  const bool may_be_raw = std::ranges::all_of(text, is_printable_ascii) && !ends_raw_literal(text);
  if (may_be_raw) return "R\"(" + std::string(text) + ")\"";
  if (text.size() > 1 && text.find('\n') == text.size() - 1)
    return readable_literal(text.substr(0, text.size() - 1)) + R"( "\n")";
  return cpp_literal(text);
}

/// The beginning of a text that goes on one line: up to its line end, or else preferably up to an object.
std::string_view first_piece(std::string_view text) {
  constexpr std::size_t piece_max = 100;
  const std::string_view most = text.substr(0, piece_max);
  if (const std::size_t end = most.find('\n'); end != std::string_view::npos) return most.substr(0, end + 1);
  if (most.size() == text.size()) return most;
  for (const std::string_view gap : {"},", ",", " "}) {
    if (const std::size_t at = most.rfind(gap); at != std::string_view::npos) return most.substr(0, at + gap.size());
  }
  return most;
}

}  // namespace

std::string cpp_comment(std::string_view text, std::string_view marker) {
  std::string out;
  std::string line;
  for (const std::string_view paragraph : split_at(text, '\n')) {
    for (const std::string& word : comment_words(paragraph)) {
      if (!line.empty() && line.size() + 1 + word.size() > source_columns) end_comment_line(out, line);
      if (line.empty()) line = marker;
      line += ' ' + word;
    }
    if (!line.empty()) end_comment_line(out, line);
  }
  return out;
}

std::string cpp_literal(std::string_view text) {
  std::string out = "\"";
  for (const char one : text) {
    const bool may_be_trigraph = one == '?' && out.back() == '?';
    if (one == '"' || one == '\\' || may_be_trigraph) {
      out += {'\\', one};
    } else if (one == '\n') {
      out += "\\n";
    } else if (is_printable_ascii(one)) {
      out += one;
    } else {
      // Unlike a hexadecimal escape, an octal one ends after three digits.
      const unsigned byte = static_cast<unsigned char>(one);
      out += {'\\', hex_digit(byte >> 6U), hex_digit(byte >> 3U & 7U), hex_digit(byte & 7U)};
    }
  }
  return out + '"';
}

std::string cpp_long_string(std::string_view text, std::string_view indent) {
  // MSVC accepts no longer raw literal.
  constexpr std::size_t raw_size_max = 16'000;
  const auto is_plain = [](char one) { return one == '\n' || (is_printable_ascii(one) && one != '\\'); };
  const bool has_lines = trimmed_back(text, "\n").find('\n') != std::string_view::npos;
  if (has_lines && text.size() <= raw_size_max && std::ranges::all_of(text, is_plain) && !ends_raw_literal(text))
    return " R\"(" + std::string(text) + ")\"";
  // Compilers need not accept a literal of more than 65,535 bytes.
  constexpr std::size_t literal_max = 60'000;
  std::string out = text.size() > literal_max ? " std::string() +" : "";
  for (std::size_t size = 0; !text.empty();) {
    const std::string_view piece = first_piece(text);
    text.remove_prefix(piece.size());
    size += piece.size();
    if (size > literal_max) {
      out += " +";
      size = piece.size();
    }
    out += '\n' + std::string(indent) + readable_literal(piece);
  }
  return out;
}

std::string cpp_wrapped(std::string_view line, std::string_view indent) {
  std::string out;
  std::size_t line_begin = 0;
  while (!line.empty()) {
    const std::size_t comma = line.find(", ");
    std::string_view item = line.substr(0, comma == std::string_view::npos ? comma : comma + 1);
    line.remove_prefix(item.size());
    if (!out.empty() && out.size() - line_begin + item.size() > source_columns) {
      line_begin = out.size() + 1;
      out += '\n' + std::string(indent);
      item.remove_prefix(1);
    }
    out += item;
  }
  return out;
}

std::string cpp_identifier(std::string_view name, cpp_place place) {
  std::string out;
  for (const char one : name) {
    if (is_alphanumeric(one, "_")) {
      out += one;
    } else if (!out.empty() && !out.ends_with('_')) {
      out += '_';
    }
  }
  // These beginnings belong to the compiler and its library, which have macros with them.
  if (out.size() > 1 && out[0] == '_' && (out[1] == '_' || is_upper_case(out[1])))
    out.erase(0, out.find_first_not_of('_'));
  if (out.empty()) return "unnamed";
  if (is_digit(out[0])) out.insert(0, 1, '_');
  if (is_reserved(out, place)) out += '_';
  return out;
}

std::string cpp_scope::add(const std::string& identifier) {
  std::size_t& uses = uses_[identifier];
  if (++uses == 1) return identifier;
  const std::string stem = identifier.ends_with('_') ? identifier : identifier + '_';
  if (!has(stem)) return add(stem);
  while (has(stem + std::to_string(uses))) ++uses;
  return add(stem + std::to_string(uses));
}

std::vector<std::string> cpp_scope::add_all(const std::vector<std::string_view>& names, cpp_place place) {
  std::vector<std::string> out(names.size());
  std::vector<std::size_t> changed;
  for (std::size_t at = 0; at < names.size(); ++at) {
    out[at] = cpp_identifier(names[at], place);
    if (out[at] == names[at] && !has(out[at])) {
      add(out[at]);
    } else {
      changed.push_back(at);
    }
  }
  for (const std::size_t at : changed) out[at] = add(out[at]);
  return out;
}

}  // namespace kafka::cli
