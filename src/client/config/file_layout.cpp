// SPDX-License-Identifier: Apache-2.0
#include "client/config/file_layout.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "client/config/layout_sorter.hpp"
#include "client/config/name_lookup.hpp"

namespace kafka::client {
namespace {

/// If the property is really a section header such as `[default]`, returns the section's name in lower case. Otherwise
/// returns an empty string.
std::string section_of(const property& each) {
  std::string text = each.key;
  if (!each.value.empty()) text += ' ' + each.value;
  const std::size_t end = text.find_last_not_of(" \t");
  if (!text.starts_with('[') || text[end] != ']') return {};
  return to_lower(text.substr(1, end - 1));
}

/// A prefix, such as `consumer.`, with which Kafka Streams and Kafka Connect address a setting to one kind of client.
struct client_prefix {
  std::string_view text;
  /// The kind of client. Empty for the restore consumer and the global consumer, which only Kafka Streams has.
  std::string_view client;
  int rank = 0;
};
constexpr std::array<client_prefix, 9> client_prefixes{{{"consumer.override.", "consumer", 3},
                                                        {"producer.override.", "producer", 3},
                                                        {"admin.override.", "admin", 3},
                                                        {"main.consumer.", "consumer", 2},
                                                        {"restore.consumer.", ""},
                                                        {"global.consumer.", ""},
                                                        {"consumer.", "consumer", 1},
                                                        {"producer.", "producer", 1},
                                                        {"admin.", "admin", 1}}};
/// The precedence (`rank` in layout_sorter::take) of the client's own section, such as `[consumer]`. Its properties
/// override those in `[default]`, whatever prefix they have.
constexpr int section_rank = 4;

/// Passes a property to `sorter`. Its key is a plain Kafka name, which may begin with one of the `client_prefixes`.
void sort_plain(std::string_view client, property one, int rank, layout_sorter& sorter) {
  const auto prefix = std::find_if(client_prefixes.begin(), client_prefixes.end(), [&](const client_prefix& each) {
    return one.key.starts_with(each.text) && known_name(one.key) != one.key;
  });
  if (prefix == client_prefixes.end()) return sorter.take(std::move(one), rank);
  const std::string_view rest = std::string_view(one.key).substr(prefix->text.size());
  sorter.mark_optional(one, rest, prefix->client == client, rank + prefix->rank);
  std::string name = known_name(rest);
  if (name.empty()) return sorter.refuse_name(one, one.key, rest);
  if (prefix->client != client) return sorter.leave(std::move(one), std::string(prefix->text));
  one.key = std::move(name);
  sorter.take(std::move(one), rank + prefix->rank);
}

error sort_sections(std::string_view client, std::vector<property> properties, layout_sorter& sorter) {
  const auto first = std::find_if(properties.begin(), properties.end(),
                                  [](const property& each) { return !section_of(each).empty(); });
  const bool has_default =
      std::any_of(first, properties.end(), [](const property& each) { return section_of(each) == "default"; });
  if (first != properties.end() && !has_default) {
    return {client_errc::invalid_config,
            "line " + std::to_string(first->line) +
                ": starts a section, but the file has no [default] section with the settings for all clients"};
  }
  std::string section = "default";
  for (property& each : properties) {
    if (std::string name = section_of(each); !name.empty()) {
      section = std::move(name);
    } else if (has_default && each.key.starts_with(';')) {  // in an INI file, a semicolon begins a comment
    } else if (section == "default" || section == client) {
      sort_plain(client, std::move(each), section == client ? section_rank : 0, sorter);
    } else {
      sorter.leave(std::move(each), section);
    }
  }
  return {};
}

/// The numbers of the lines (`#---` or `!---`) that separate the documents of a Spring Boot properties file.
std::vector<std::size_t> document_starts(std::string_view text) {
  std::vector<std::size_t> starts;
  for (std::size_t line = 1; !text.empty(); ++line) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    const std::string_view mark = trimmed_back(text.substr(0, end), " \t");
    if (mark == "#---" || mark == "!---") starts.push_back(line);
    text.remove_prefix(std::min(end + (text.substr(end).starts_with("\r\n") ? 2 : 1), text.size()));
  }
  return starts;
}

/// Removes the first line from `text` and returns it without indentation and trailing white space. Sets `indent` to the
/// number of leading spaces.
std::string_view take_indented_line(std::string_view& text, std::size_t& indent) noexcept {
  std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  line = trimmed_back(line, " \t\r");
  indent = std::min(line.find_first_not_of(' '), line.size());
  return line.substr(indent);
}

}  // namespace

bool looks_like_yaml(std::string_view text) noexcept {
  bool opens = false;  // whether the previous line is a name without a value
  std::size_t outer = 0;
  while (!text.empty()) {
    std::size_t indent = 0;
    const std::string_view line = take_indented_line(text, indent);
    if (line.empty() || line.front() == '#') continue;
    if (line == "---" || (opens && (indent > outer || line.starts_with("- ")))) return true;
    opens = line.ends_with(':') && line.find_first_of("= ") == std::string_view::npos;
    outer = indent;
  }
  return false;
}

error read_layout(std::string_view client, std::string_view text, std::vector<property> properties,
                  const std::vector<property>& winning, const std::set<std::size_t>& skipped, file_content& content) {
  layout_sorter sorter(skipped);
  const bool is_for_spring =
      std::any_of(properties.begin(), properties.end(), [](const property& each) { return is_of_spring(each.key); });
  const bool is_of_application = is_for_spring || is_of_quarkus(properties);
  if (is_for_spring) {
    read_spring(client, document_starts(text), std::move(properties), sorter);
  } else if (is_of_application) {
    read_quarkus(client, winning, std::move(properties), sorter);
  } else if (error failure = sort_sections(client, std::move(properties), sorter)) {
    return failure;
  }
  // Spring Boot and Quarkus allow references to variables inside a longer value. value_references only replaces such
  // references if config.providers declares their providers, so declare them here.
  if (is_of_application && !sorter.has("config.providers"))
    sorter.take({.key = "config.providers", .value = "env,file,directory"}, 0);
  content = sorter.finish();
  return {};
}

}  // namespace kafka::client
