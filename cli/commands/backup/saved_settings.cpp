// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/saved_settings.hpp"

#include "cli/commands/settings/file_format.hpp"
#include "cli/commands/settings/file_reader.hpp"
#include "cli/commands/settings/file_writer.hpp"
#include "cli/commands/settings/yaml_tree.hpp"
#include "cli/schemas/json.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"
#include "system/number.hpp"

namespace kafka::cli::backups {
namespace {

/// YAML that is cut off after a line is still valid, so only these comments show whether the file is complete.
constexpr std::string_view opening_comment = "# kafka-cli backup: the line \"# end\" shows that this file is complete";
constexpr std::string_view closing_comment = "# end";

void append_quota_line(std::string& out, const quota_entity& entity, const std::string& key, double value) {
  out += R"({"entity":{)";
  for (const auto& [type, name] : entity) {
    if (out.back() != '{') out += ',';
    append_json(out, bytes_view(type));
    append_json(out += ':', name ? bytes_view(*name) : bytes_view());
  }
  append_json(out += R"(},"key":)", bytes_view(key));
  out.append(R"(,"value":)").append(settings::quota_text(value)) += "}\n";
}

void add_quota_line(settings::resources& to, std::string_view line) {
  const json_value quota = parse_json(line);
  const json_value *parts = quota.find("entity"), *number = quota.find("value");
  const std::optional<double> value = number ? system::parse_double(number->raw) : std::nullopt;
  if (!parts || parts->items.empty() || quota.text_of("key").empty() || !value)
    throw std::runtime_error("expected an entity, a key and a value");
  quota_entity entity;
  for (const json_value& part : parts->items)
    entity[part.name] = part.is == json_value::kind::null ? std::nullopt : std::optional(part.text);
  to.quotas[entity].values[std::string(quota.text_of("key"))] = *value;
}

/// Returns whether the file has both comments.
bool check_comments(const std::string& path, const interrupts& interrupted) {
  bool is_opened = false, is_closed = false;
  read_lines(path, correct_file, interrupted, [&](std::string_view line) {
    is_opened = is_opened || line == opening_comment;
    is_closed = is_closed || line == closing_comment;
  });
  if (is_opened && !is_closed)
    refuse(path + " was cut off, because it lacks the line " + std::string(closing_comment), correct_file);
  return is_opened;
}

}  // namespace

std::string take_other_quotas(settings::resources& state) {
  std::string lines;
  for (auto& [entity, quota] : state.quotas) {
    for (auto each = quota.values.begin(); each != quota.values.end();) {
      const bool is_expressible =
          settings::quota_type_of(entity) && settings::quota_key_of(each->first) && each->second > 0;
      if (!is_expressible) append_quota_line(lines, entity, each->first, each->second);
      each = is_expressible ? std::next(each) : quota.values.erase(each);
    }
  }
  return lines;
}

std::vector<acl_binding> take_unknown_acls(settings::resources& state) {
  std::vector<acl_binding> unknown;
  for (const auto& [acl, where] : state.acls) {
    if (!settings::is_expressible(acl)) unknown.push_back(acl);
  }
  for (const acl_binding& each : unknown) state.acls.erase(each);
  return unknown;
}

std::string to_settings_file(const settings::resources& state) {
  std::string text = std::string(opening_comment) + '\n' + settings::to_yaml(state);
  text.append(closing_comment) += '\n';
  constexpr std::size_t announcements_max = 128;
  if (text.size() + announcements_max > settings::file_bytes_max)
    throw std::runtime_error(
        "cluster.yaml would exceed the 32 MiB that restore reads; save fewer topics in each backup");
  return text;
}

void announce(std::string& settings_text, const char* file, std::string_view lines) {
  settings_text.insert(opening_comment.size(),
                       '\n' + line_count_comment(file) + std::to_string(std::ranges::count(lines, '\n')));
}

settings::resources read_settings(const std::vector<std::string>& files, const std::string& directory,
                                  const saved_topics& counted, const interrupts& interrupted) {
  const std::string& path = files.front();
  settings::resources declared;
  try {
    declared = settings::read_files(files, interrupted);
  } catch (const usage_error& wrong) {
    throw usage_error(path + ": " + wrong.what() + correct_file);
  }
  const bool is_complete = check_comments(path, interrupted);
  if (!is_complete && !ends_with_line_feed(path))
    refuse(path + " may be cut off, because it lacks its last line feed", correct_file);
  for (const auto& [name, topic] : counted) {
    if (declared.topics.contains(name)) continue;
    const std::string lack = (path + " lacks the topic ").append(name);
    // The topics are sorted, so one that precedes another was removed on purpose.
    if (!is_complete && declared.topics.upper_bound(name) == declared.topics.end())
      refuse(lack + ", so it may be cut off", correct_file);
    print_warning("restore", lack + ", so only its records and inherited settings are restored");
  }
  read_optional_file(directory, quotas_file, interrupted,
                     [&declared](std::string_view line) { add_quota_line(declared, line); });
  return declared;
}

}  // namespace kafka::cli::backups
