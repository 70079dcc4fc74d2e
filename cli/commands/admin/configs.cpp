// SPDX-License-Identifier: Apache-2.0
// configs get, set, unset, diff.
#include <algorithm>
#include <map>

#include <kafka/config_admin.hpp>

#include "cli/commands/admin/setting.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* resource_doc =
    "TOPIC, broker:ID, broker: (defaults for all brokers), logger:ID, group:NAME or metrics:NAME";

/// Topic names have no colon.
config_resource resource_of(const std::string& text) {
  using kind = config_resource::kind;
  constexpr std::pair<std::string_view, kind> prefixes[] = {{"topic:", kind::topic},
                                                            {"broker:", kind::broker},
                                                            {"logger:", kind::broker_logger},
                                                            {"group:", kind::group},
                                                            {"metrics:", kind::client_metrics}};
  for (const auto& [prefix, type] : prefixes) {
    if (text.starts_with(prefix)) return {type, text.substr(prefix.size())};
  }
  if (text.find(':') != std::string::npos) throw usage_error("\"" + text + "\" is not valid; expected " + resource_doc);
  return {kind::topic, text};
}

std::vector<config_resource> resources_of(const std::vector<std::string>& texts) {
  std::vector<config_resource> out;
  out.reserve(texts.size());
  for (const std::string& text : texts) out.push_back(resource_of(text));
  return out;
}

struct configs_get_options {
  cluster_options cluster = {};
  std::vector<std::string> resources = {};
  /// Also what has its default value.
  bool all = false;
  std::vector<std::string> keys = {};
  bool json = false;
};

/// Whether the value was set for this resource, not for the cluster or by Kafka.
bool is_own(const config_resource& resource, config_source source) {
  using kind = config_resource::kind;
  switch (resource.type) {
    case kind::topic:
      return source == config_source::topic;
    case kind::broker:
      return source == config_source::dynamic_broker || source == config_source::dynamic_default_broker ||
             source == config_source::static_broker;
    case kind::broker_logger:
      return source == config_source::dynamic_broker_logger;
    case kind::group:
      return source == config_source::group;
    case kind::client_metrics:
      break;
  }
  return source != config_source::standard;
}

void get_configs(const configs_get_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"resource", "key", "value", "source"});
  for (const config_description& description : admin->describe_configs(resources_of(options.resources))) {
    wrong.add(description.failure);
    for (const config_entry& one : description.entries) {
      const bool is_named = std::find(options.keys.begin(), options.keys.end(), one.name) != options.keys.end();
      if (options.keys.empty() ? !options.all && !is_own(description.resource, one.source) : !is_named) continue;
      append_line(out, options.json,
                  {{"resource", to_string(description.resource)},
                   {"key", one.name},
                   {"value", one.value},
                   {"source", to_string(one.source)},
                   {"read_only", one.read_only},
                   {"sensitive", one.sensitive}});
      work.out.step();
    }
  }
  wrong.end(work.out);
}

struct configs_change_options {
  cluster_options cluster = {};
  std::string resource = {};
  /// KEY=VALUE, or keys alone.
  std::vector<std::string> changes = {};
  std::vector<std::string> appended = {};
  std::vector<std::string> subtracted = {};
  bool dry_run = false;
};

config_change change_of(const std::string& text, config_change::operation what) {
  const auto [key, value] = parse_setting("", text);
  return {key, value, what};
}

void apply(const configs_change_options& options, std::vector<config_change> changes, context& work) {
  const config_resource resource = resource_of(options.resource);
  const auto alter = [&](context&) {
    admin_session admin(options.cluster, work.interrupted);
    throw_failure(admin->alter_configs({{resource, changes}}, options.dry_run));
    notice(options.dry_run ? to_string(resource) + " would accept this change; nothing was changed"
                           : "changed " + to_string(resource));
  };
  if (options.dry_run) return alter(work);
  run_on_named_cluster(options.cluster, work, alter);
}

void set_configs(const configs_change_options& options, context& work) {
  using operation = config_change::operation;
  std::vector<config_change> changes;
  changes.reserve(options.changes.size());
  for (const std::string& each : options.changes) changes.push_back(change_of(each, operation::set));
  for (const std::string& each : options.appended) changes.push_back(change_of(each, operation::append));
  for (const std::string& each : options.subtracted) changes.push_back(change_of(each, operation::subtract));
  if (changes.empty()) throw usage_error("configs set requires KEY=VALUE, --append or --subtract");
  apply(options, std::move(changes), work);
}

void unset_configs(const configs_change_options& options, context& work) {
  std::vector<config_change> changes;
  changes.reserve(options.changes.size());
  for (const std::string& key : options.changes) changes.push_back({key, {}, config_change::operation::unset});
  apply(options, std::move(changes), work);
}

struct configs_diff_options {
  cluster_options cluster = {};
  std::string left = {};
  std::string right = {};
  bool json = false;
};

void diff_configs(const configs_diff_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const std::vector<config_resource> resources = resources_of({options.left, options.right});
  const std::vector<config_description> configs = admin->describe_configs(resources);
  std::map<std::string, std::array<std::string, 2>> values;
  for (std::size_t side = 0; side < 2; ++side) {
    if (configs.at(side).failure) throw error(configs[side].failure);
    for (const config_entry& one : configs[side].entries) values[one.name].at(side) = one.value.value_or("");
  }
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"key", to_string(resources[0]), to_string(resources[1])});
  for (const auto& [key, both] : values) {
    if (both[0] == both[1]) continue;
    append_line(out, options.json, {{"key", key}, {"left", both[0]}, {"right", both[1]}});
    work.out.step();
  }
}

constexpr const char* configs_examples =
    "Examples:\n"
    "  kafka-cli configs get orders  settings that were set on the topic\n"
    "  kafka-cli configs get broker:1 --all --json\n"
    "  kafka-cli configs set orders retention.ms=7d cleanup.policy=compact\n"
    "  kafka-cli configs set orders --append cleanup.policy=delete\n"
    "  kafka-cli configs unset orders retention.ms  restore the default\n"
    "  kafka-cli configs diff orders payments\n";

void declare_change(command_set& program, const char* words, const char* doc, bool unsets,
                    void (*work)(const configs_change_options&, context&)) {
  const shared_options<configs_change_options> options;
  const command change = program.add(words, doc, configs_examples);
  change.add("RESOURCE,-t,--topic", options->resource, resource_doc).required();
  const option changes = change.add(
      unsets ? "KEY" : "SETTING", options->changes,
      unsets ? "Keys to remove" : "Settings, as KEY=VALUE. Keys ending in .ms also accept durations such as 7d.");
  if (unsets) {
    changes.required();
  } else {
    change.repeatable("--append", options->appended, "Add an element to a list setting, as KEY=VALUE");
    change.repeatable("--subtract", options->subtracted, "Remove an element from a list setting, as KEY=VALUE");
  }
  change.flag("--dry-run", options->dry_run, "Validate the change without applying it");
  change.runs(work, options);
}

}  // namespace

void declare_configs(command_set& program) {
  program.add_family("configs", "Show and change the configuration of topics, brokers and groups", configs_examples);
  const shared_options<configs_get_options> shown;
  const command get = program.add(
      "configs get", "Show the configuration of resources. Columns: resource, key, value, source of the value.",
      configs_examples);
  get.add("RESOURCE,-t,--topic", shown->resources, resource_doc).required();
  get.flag("-a,--all", shown->all, "Include inherited and default values");
  get.repeatable("-k,--key", shown->keys, "Show only this key (repeatable)");
  get.flag("--json", shown->json, "Print one JSON object per line");
  get.runs(get_configs, shown);

  declare_change(program, "configs set", "Set configuration keys, leaving all other keys unchanged", false,
                 set_configs);
  declare_change(program, "configs unset", "Restore the default values of configuration keys", true, unset_configs);

  const shared_options<configs_diff_options> compared;
  const command diff =
      program.add("configs diff", "Show the keys whose values differ between two resources", configs_examples);
  diff.add("LEFT", compared->left, resource_doc).required();
  diff.add("RIGHT", compared->right, "The resource to compare it with").required();
  diff.flag("--json", compared->json, "Print one JSON object per line");
  diff.runs(diff_configs, compared);
}

}  // namespace kafka::cli
