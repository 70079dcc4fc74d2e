// SPDX-License-Identifier: Apache-2.0
#include "cli/text/help_text.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace kafka::cli {
namespace {

/// Takes the next word off a text. Sets `ends_line` if a line of its own ends after it.
std::string_view take_word(std::string_view& text, bool& ends_line) {
  text = trimmed_front(text, " \n");
  const std::size_t end = std::min(text.find_first_of(" \n"), text.size());
  const std::string_view word = text.substr(0, end);
  ends_line = end < text.size() && text[end] == '\n' && (word.ends_with('.') || word.ends_with(':'));
  text.remove_prefix(end);
  return word;
}

/// The end of the longest beginning that ends before a space outside of quotes, or npos.
std::size_t last_gap(std::string_view command, std::size_t width) {
  std::size_t found = std::string_view::npos;
  char quote = 0;
  for (std::size_t at = 0; at < std::min(command.size(), width + 1); ++at) {
    const char letter = command[at];
    if (quote != 0) {
      if (letter == quote) quote = 0;
    } else if (letter == '\'' || letter == '"') {
      quote = letter;
    } else if (letter == ' ') {
      found = at;
    }
  }
  return found;
}

void append_command(std::string_view command, std::string& out) {
  std::size_t indent = 2;
  while (indent + command.size() > help_width) {
    const std::size_t gap = last_gap(command, help_width - indent - 2);
    if (gap == std::string_view::npos || gap == 0) break;
    out.append(indent, ' ').append(command.substr(0, gap)) += " \\\n";
    command.remove_prefix(gap + 1);
    indent = 6;
  }
  out.append(indent, ' ').append(command) += '\n';
}

/// A command, and what is said of it.
struct example {
  std::string_view command;
  /// A comment of the shell, so that whole lines can be copied.
  std::string remark;

  /// The column of a remark beside its command, or 0 if there is no room for one.
  [[nodiscard]] std::size_t remark_column() const {
    const std::size_t column = indent + command.size() + 2;
    return remark.empty() || column + remark.size() > help_width ? 0 : column;
  }
  static constexpr std::size_t indent = 2;
};

example example_of(std::string_view line) {
  line.remove_prefix(example::indent);
  const std::size_t gap = std::min(line.find("  "), line.size());
  const std::string_view remark = line.substr(std::min(line.find_first_not_of(' ', gap), line.size()));
  return {line.substr(0, gap), remark.empty() ? std::string() : "# " + std::string(remark)};
}

template <class Handle>
void for_each_line(std::string_view text, const Handle& handle) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    handle(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

void append_example(const example& one, std::size_t column, std::string& out) {
  if (one.remark_column() == 0) {
    append_command(one.command, out);
    if (one.remark.empty()) return;
    const std::string remark = wrapped(std::string_view(one.remark).substr(2), help_width - 8);
    for_each_line(remark, [&](std::string_view line) { out.append("      # ").append(line) += '\n'; });
    return;
  }
  // The remarks are below each other where they can be.
  const std::size_t begin = std::min(column, help_width - one.remark.size());
  out.append(example::indent, ' ').append(one.command);
  out.append(begin - example::indent - one.command.size(), ' ').append(one.remark) += '\n';
}

bool is_example(std::string_view line) {
  return line.starts_with("  ");
}

}  // namespace

std::string wrapped(std::string_view text, std::size_t width, std::size_t indent) {
  std::string out;
  std::size_t column = 0;
  bool ends_line = false;
  const auto break_line = [&] {
    out += '\n';
    out.append(indent, ' ');
    column = 0;
  };
  while (true) {
    const bool breaks = ends_line;
    std::string_view word = take_word(text, ends_line);
    if (word.empty()) return out;
    if (column > 0 && (breaks || column + 1 + word.size() > width)) break_line();
    if (column > 0) {
      out += ' ';
      ++column;
    }
    // A list of values can be longer than a line.
    while (word.size() > width) {
      const std::size_t comma = word.find_last_of(",|", width - 1);
      if (comma == std::string_view::npos) break;
      out += word.substr(0, comma + 1);
      word.remove_prefix(comma + 1);
      break_line();
    }
    out += word;
    column += word.size();
  }
}

std::string fitted_examples(std::string_view text) {
  std::size_t column = 0;
  for_each_line(text, [&](std::string_view line) {
    if (is_example(line)) column = std::max(column, example_of(line).remark_column());
  });
  std::string out;
  std::string prose;
  const auto end_prose = [&] {
    if (!prose.empty()) out += wrapped(prose, help_width) + '\n';
    prose.clear();
  };
  for_each_line(text, [&](std::string_view line) {
    if (is_example(line)) {
      end_prose();
      append_example(example_of(line), column, out);
    } else {
      prose.append(line) += '\n';
    }
  });
  end_prose();
  return out;
}

}  // namespace kafka::cli
