// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/resource_reader.hpp"

#include <cmath>

#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "cli/commands/admin/setting.hpp"
#include "cli/commands/settings/file_format.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/settings/setting_values.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/notice.hpp"
#include "system/number.hpp"

namespace kafka::cli::settings {
namespace {

/// Kafka's rule for the names of topics, which those of settings also follow.
bool is_legal_name(std::string_view name) {
  constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return !name.empty() && name.size() <= 249 && name != "." && name != ".." &&
         name.find_first_not_of(allowed) == std::string_view::npos;
}

std::int32_t count_of(const yaml_field& field, std::int32_t most) {
  if (!field) return -1;
  const std::int32_t count = parse_integer<std::int32_t>(field.text()).value_or(0);
  if (count != -1 && (count < 1 || count > most))
    field.reject_value("a whole number from 1 to " + std::to_string(most));
  return count;
}

std::string setting_value(const yaml_field& field) {
  if (field.is_list()) return join_list(field.items(), ",", [](const yaml_field& each) { return each.name(); });
  const std::string text = field.text();
  if (field.is_plain() && (equal_ignoring_case(text, "true") || equal_ignoring_case(text, "false")))
    return to_lower(text);
  if (field.key() == "cleanup.policy") return normalized_list(text);
  return parse_setting("", field.key() + '=' + text).second;
}

/// Rejects the words that only filters may use.
template <class Word>
Word acl_word(const yaml_field& field, std::optional<Word> (*parse)(std::string_view), std::string_view expected) {
  const Word word = parse(field.text()).value_or(Word::unknown);
  if (word == Word::unknown || word == Word::any) field.reject_value(expected);
  return word;
}

acl_binding acl_resource_of(const yaml_field& resource) {
  resource.allow({"type", "pattern", "patternType"});
  acl_binding acl;
  acl.type = acl_word(resource["type"], parse_acl_resource,
                      "TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN or USER");
  acl.pattern = acl_word(resource["patternType"], parse_acl_pattern, "LITERAL or PREFIXED");
  if (acl.pattern == acl_pattern::match)
    resource["patternType"].reject("MATCH is not supported; use LITERAL or PREFIXED");
  acl.name = resource["pattern"].name();
  if (acl.type == acl_resource::cluster && acl.name != "kafka-cluster")
    resource["pattern"].reject_value("kafka-cluster, which is the name of every cluster");
  return acl;
}

const quota_type& quota_type_named(const yaml_field& type) {
  std::string known;
  for (const quota_type& each : quota_types) {
    if (equal_ignoring_case(each.word, type.text())) return each;
    known.append(known.empty() ? "one of: " : ", ").append(each.word);
  }
  type.reject_value(known);
}

quota_entity entity_of(const yaml_field& spec) {
  const quota_type& type = quota_type_named(spec["type"]);
  spec["entity"].allow({"user", "clientId"});
  quota_entity entity;
  const auto add = [&](const char* kind, entity_part part, const yaml_field& name) {
    if (part == entity_part::named) {
      entity[kind] = name.name();
      return;
    }
    if (name && !name.text().empty()) name.reject(std::string("does not belong in a quota of type ").append(type.word));
    if (part == entity_part::by_default) entity[kind] = std::nullopt;
  };
  add("user", type.user, spec["entity"]["user"]);
  add("client-id", type.client, spec["entity"]["clientId"]);
  return entity;
}

}  // namespace

void read_topic(const yaml_field& resource, dialect format, resources& to) {
  const yaml_field spec = resource["spec"];
  const std::string_view configs = format == dialect::jikkou ? "configs" : "config";
  spec.allow({"partitions", "replicas", configs, format == dialect::jikkou ? "configMapRefs" : "topicName"});
  if (!spec["configMapRefs"].items().empty())
    spec["configMapRefs"].reject("is not supported; list the settings under configs");
  const yaml_field name = spec["topicName"] ? spec["topicName"] : resource["metadata"].required()["name"];
  if (!is_legal_name(name.text()))
    name.reject_value("a topic name, which has up to 249 ASCII letters, digits, dots, underscores and hyphens");

  topic_resource& topic = to.topics[name.text()];
  if (topic.where.line != 0)
    reject(name.where(), "topic " + name.text() + " is already declared in " + topic.where.text());
  topic.where = name.where();
  topic.partitions = count_of(spec["partitions"], INT32_MAX);
  topic.partitions_at = spec["partitions"].where();
  topic.replicas = static_cast<std::int16_t>(count_of(spec["replicas"], INT16_MAX));
  topic.replicas_at = spec["replicas"].where();
  for (const yaml_field& each : spec[configs].members()) {
    if (!is_legal_name(each.key())) each.reject("is not the name of a setting; write \"key: value\"");
    if (is_throttle(each.key())) {
      print_warning("apply", each.where().text() + ": " + each.key() + " is skipped, because reassignments set it");
    } else {
      topic.configs[each.key()] = {setting_value(each), each.where()};
    }
  }
}

void read_principal(const yaml_field& resource, resources& to) {
  const yaml_field name = resource["metadata"].required()["name"];
  if (!is_principal(name.text())) name.reject_value("a principal, such as User:alice");
  const yaml_field spec = resource["spec"].required();
  spec.allow({"acls", "roles"});
  if (!spec["roles"].items().empty()) spec["roles"].reject("are not supported; list their ACLs under acls");
  to.principals.insert(name.text());
  for (const yaml_field& entry : spec["acls"].required().items()) {
    entry.allow({"resource", "type", "operations", "host"});
    acl_binding acl = acl_resource_of(entry["resource"].required());
    acl.principal = name.text();
    acl.permission = acl_word(entry["type"], parse_acl_permission, "ALLOW or DENY");
    if (!entry["host"].is_absent()) acl.host = entry["host"].name();  // a forgotten value must not mean all hosts
    for (const yaml_field& operation : entry["operations"].required().items()) {
      acl.operation =
          acl_word(operation, parse_acl_operation, "an operation, such as READ, WRITE, DESCRIBE_CONFIGS or ALL");
      to.acls[acl] = operation.where();
    }
  }
}

void read_quota(const yaml_field& resource, resources& to) {
  const yaml_field spec = resource["spec"].required();
  spec.allow({"type", "entity", "configs"});
  const quota_entity entity = entity_of(spec);
  quota_resource& quota = to.quotas[entity];
  if (quota.where.line != 0)
    reject(spec.where(), "the quota of " + to_string(entity) + " is already declared in " + quota.where.text());
  quota.where = spec.where();
  const yaml_field configs = spec["configs"].required();
  configs.allow({quota_keys[0].in_file, quota_keys[1].in_file, quota_keys[2].in_file});
  for (const quota_key& key : quota_keys) {
    const yaml_field field = configs[key.in_file];
    if (!field) continue;  // Jikkou's exports have null for a quota that is not set
    const double value = system::parse_double(field.text()).value_or(0);
    if (!std::isfinite(value) || value <= 0 || (key.is_whole && value != std::floor(value)))
      field.reject_value(key.is_whole ? "a positive whole number" : "a positive number");
    quota.values[key.in_kafka] = value;
  }
}

}  // namespace kafka::cli::settings
