// SPDX-License-Identifier: Apache-2.0
// Does not use yaml-cpp's emitter, so that every build writes the same bytes.
#include "cli/commands/settings/file_writer.hpp"

#include <algorithm>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/commands/settings/file_format.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::settings {
namespace {

/// Escapes what a terminal, a YAML parser or Jikkou's template engine would interpret.
std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  while (!text.empty()) {
    const char* begin = text.data();
    const char32_t code = take_code_point(text);
    if (code < ' ' || (code >= 0x7F && code <= 0xA0) || code == '{' || code == 0x2028 || code == 0x2029 ||
        code == 0xFEFF || code == 0xFFFE || code == 0xFFFF) {
      out += "\\u";
      for (const unsigned shift : {12U, 8U, 4U, 0U}) out += hex_digit(code >> shift);
    } else {
      if (code == '"' || code == '\\') out += '\\';
      out.append(begin, text.data());
    }
  }
  return out + '"';
}

/// Words joined by dots need no quotes.
std::string setting_key(const std::string& key) {
  const bool is_plain = key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.") == std::string::npos &&
                        key.find('.') != std::string::npos && key.front() >= 'a';
  return is_plain ? key : in_quotes(key);
}

/// `DESCRIBE_CONFIGS` for `describe-configs`.
std::string java_constant(std::string_view word) {
  std::string out = to_upper(word);
  std::ranges::replace(out, '-', '_');
  return out;
}

void omit(const std::string& what, const char* why = "the file format cannot express it") {
  print_warning("export", what + " is not included, because " + why);
}

/// Jikkou calls this version v1 since 0.37, and still reads the older name.
void begin_document(std::string& out, const char* kind) {
  out.append("---\napiVersion: kafka.jikkou.io/v1beta2\nkind: ").append(kind) += '\n';
}

void append_entry(std::string& out, std::string_view key, std::string_view value) {
  out.append(key).append(": ").append(value) += '\n';
}

void append_topic(std::string& out, const std::string& name, const topic_resource& topic) {
  begin_document(out, "KafkaTopic");
  append_entry(out, "metadata:\n  name", in_quotes(name));
  append_entry(out, "spec:\n  partitions", std::to_string(topic.partitions));
  append_entry(out, "  replicas", std::to_string(topic.replicas));
  std::string configs;
  for (const auto& [key, each] : topic.configs) {
    if (each.is_hidden || is_throttle(key)) {
      omit(key + " of topic " + name,
           each.is_hidden ? "brokers do not report its value" : "it belongs to a reassignment");
    } else {
      append_entry(configs, "    " + setting_key(key), in_quotes(each.value));
    }
  }
  if (!configs.empty()) out.append("  configs:\n").append(configs);
}

/// An item of `acls`, up to its operations.
std::string acl_item(const acl_binding& acl) {
  std::string out = "    - resource:\n";
  append_entry(out, "        type", java_constant(to_string(acl.type)));
  append_entry(out, "        pattern", in_quotes(acl.name));
  append_entry(out, "        patternType", java_constant(to_string(acl.pattern)));
  append_entry(out, "      type", java_constant(to_string(acl.permission)));
  append_entry(out, "      host", in_quotes(acl.host));
  return out;
}

void append_principals(std::string& out, const acl_map& acls, std::size_t& missing) {
  // The operations, by principal and item.
  std::map<std::string, std::map<std::string, std::string>> principals;
  for (const auto& [acl, where] : acls) {
    if (!is_expressible(acl)) {
      omit("the ACL " + to_string(acl));
      ++missing;
      continue;
    }
    std::string& operations = principals[acl.principal][acl_item(acl)];
    operations.append(operations.empty() ? "" : ", ").append(java_constant(to_string(acl.operation)));
  }
  for (const auto& [principal, items] : principals) {
    begin_document(out, "KafkaPrincipalAuthorization");
    append_entry(out, "metadata:\n  name", in_quotes(principal));
    out += "spec:\n  acls:\n";
    for (const auto& [item, operations] : items)
      out.append(item).append("      operations: [").append(operations) += "]\n";
  }
}

void append_quota(std::string& out, const quota_entity& entity, const quota_resource& quota, std::size_t& missing) {
  const quota_type* type = quota_type_of(entity);
  std::string configs;
  for (const auto& [name, value] : quota.values) {
    const quota_key* key = quota_key_of(name);
    if (type && key && value > 0) {
      append_entry(configs, std::string("    ") + key->in_file, quota_text(value));
    } else {
      omit("the quota " + name + '=' + quota_text(value) + " of " + to_string(entity));
      ++missing;
    }
  }
  if (configs.empty()) return;
  std::string names;
  if (type->user == entity_part::named) append_entry(names, "    user", in_quotes(*entity.at("user")));
  if (type->client == entity_part::named) append_entry(names, "    clientId", in_quotes(*entity.at("client-id")));
  begin_document(out, "KafkaClientQuota");
  append_entry(out, "metadata: {}\nspec:\n  type", type->word);
  out.append(names.empty() ? "  entity: {}\n" : "  entity:\n").append(names).append("  configs:\n").append(configs);
}

}  // namespace

std::string to_yaml(const resources& all, std::size_t* missing) {
  std::string out;
  std::size_t count = 0;
  for (const auto& [name, topic] : all.topics) append_topic(out, name, topic);
  append_principals(out, all.acls, count);
  for (const auto& [entity, quota] : all.quotas) append_quota(out, entity, quota, count);
  if (missing) *missing = count;
  if (out.empty()) {  // apply rejects an empty file
    begin_document(out, "KafkaTopicList");
    out += "items: []\n";
  }
  return out;
}

}  // namespace kafka::cli::settings
