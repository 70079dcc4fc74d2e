// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/change_plan.hpp"

#include <algorithm>
#include <utility>

#include "base/keys_of.hpp"
#include "base/syntax/phrases.hpp"
#include "cli/commands/settings/acl_risks.hpp"
#include "cli/commands/settings/file_format.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/settings/setting_values.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/integer.hpp"

namespace kafka::cli::settings {
namespace {

constexpr const char* too_few_replicas = "min.insync.replicas exceeds the replicas, so brokers can reject producers";

bool needs_more_replicas(const std::string& key, const std::optional<std::string>& value, std::int16_t replicas) {
  return key == "min.insync.replicas" && value && replicas > 0 && parse_integer(*value).value_or(0) > replicas;
}

std::string as_default(const std::optional<std::string>& value) {
  return value ? *value + " (default)" : "the default";
}

/// A prefix is shown with a star, but in a name, Kafka takes only a lone literal star as a wildcard.
std::string acl_text(const acl_binding& acl) {
  const bool is_wildcard = acl.name == "*" && acl.pattern == acl_pattern::literal;
  if (is_wildcard || acl.name.find('*') == std::string::npos) return to_string(acl);
  return to_string(acl) + " (the * in \"" + acl.name + "\" is literal, not a wildcard)";
}

bool controls_cluster(const acl_binding& acl) {
  using enum acl_operation;
  return acl.type == acl_resource::cluster &&
         (acl.operation == all || acl.operation == alter || acl.operation == cluster_action);
}

/// Whether administrators or brokers depend on it. If a cluster's ACLs need several requests, these are added first
/// and removed last.
bool is_vital(const acl_binding& acl) {
  return controls_cluster(acl) && acl.permission == acl_permission::allow;
}

class planner {
 public:
  planner(const resources& wanted, cluster_reader& cluster, bool prune)
      : wanted_(wanted), cluster_(cluster), prune_(prune) {}

  change_plan make() && {
    plan_topics();
    if (!wanted_.quotas.empty()) plan_quotas();
    if (!wanted_.principals.empty()) plan_acls();
    return std::move(plan_);
  }

 private:
  void plan_topics() {
    const std::vector<std::string> names = keys_of(wanted_.topics);
    cluster_.read_topics(names, [this](const std::string& name, const error& why) {
      if (why != broker_errc::unknown_topic_or_partition) throw why.with_context(wanted_.topics.at(name).where.text());
    });
    for (const auto& [name, topic] : wanted_.topics) {
      const auto found = cluster_.state.topics.find(name);
      if (found == cluster_.state.topics.end()) {
        create_topic(name, topic);
        continue;
      }
      heading_ = "~ topic " + name;
      compare_counts(name, topic, found->second);
      compare_settings(name, topic, found->second);
    }
  }

  void create_topic(const std::string& name, const topic_resource& topic) {
    // The controller compares a new name only with the topics that exist.
    std::string unified = name;
    std::ranges::replace(unified, '.', '_');
    if (const std::string other = std::exchange(new_names_[std::move(unified)], name); !other.empty())
      reject(topic.where, "topic " + name + " collides with " + other + ", because Kafka treats . and _ alike");

    change& creation = add(stage::create_topics, "create topic " + name, topic.where);
    creation.topic = name;
    creation.declared = &topic;
    constexpr std::size_t likely_default = 10;
    creation.weight =
        1 + topic.configs.size() + (topic.partitions > 0 ? static_cast<std::size_t>(topic.partitions) : likely_default);
    show("+ topic " + name);
    if (topic.partitions > 0) show_value('+', "partitions", std::to_string(topic.partitions));
    if (topic.replicas > 0) show_value('+', "replicas", std::to_string(topic.replicas));
    for (const auto& [key, each] : topic.configs) {
      creation.configs.push_back({key, each.value});
      show_value('+', key, each.value);
      if (needs_more_replicas(key, each.value, topic.replicas))
        plan_.warnings.push_back(each.where.text() + ": " + too_few_replicas);
    }
  }

  void compare_counts(const std::string& name, const topic_resource& topic, const topic_resource& now) {
    const auto conflict = [&](const origin& where, const std::string& noun, int current, int declared,
                              const std::string& remedy) {
      show_value('!', noun + 's', std::to_string(current) + " -> " + std::to_string(declared));
      plan_.conflicts.push_back(where.text() + ": topic " + name + " has " +
                                counted(static_cast<std::size_t>(current), noun) + remedy);
    };
    if (topic.partitions > now.partitions) {
      change& growth = add(stage::add_partitions, "add partitions to topic " + name, topic.partitions_at);
      growth.topic = name;
      growth.declared = &topic;
      growth.weight = static_cast<std::size_t>(topic.partitions - now.partitions);
      show_value('~', "partitions", std::to_string(now.partitions) + " -> " + std::to_string(topic.partitions),
                 {{risk_kind::moved_keys, "keys move to other partitions"}});
    } else if (topic.partitions > 0 && topic.partitions < now.partitions) {
      conflict(topic.partitions_at, "partition", now.partitions, topic.partitions, ", and Kafka cannot remove any");
    }
    for (const auto& [replicas, partitions] : now.replica_counts) {
      if (topic.replicas <= 0 || topic.replicas == replicas) continue;
      const std::string part =
          " in " + std::to_string(partitions) + " of " + std::to_string(now.partitions) + " partitions";
      conflict(topic.replicas_at, "replica", replicas, topic.replicas,
               (partitions < now.partitions ? part : "") + "; change that with: kafka-cli topics alter " + name +
                   " --replication-factor " + std::to_string(topic.replicas));
    }
  }

  void compare_settings(const std::string& name, const topic_resource& topic, const topic_resource& now) {
    std::vector<config_change> configs;
    for (const auto& [key, each] : topic.configs) {
      const auto found = now.configs.find(key);
      const bool is_new = found == now.configs.end();
      if (!is_new && found->second.is_hidden) {
        plan_.warnings.push_back(each.where.text() + ": " + key +
                                 " stays as it is, because brokers do not report its value");
        continue;
      }
      if (!is_new && is_same_value(cluster_.type_of(key), found->second.value, each.value)) continue;
      const std::optional<std::string> before = is_new ? cluster_.default_of(key) : found->second.value;
      configs.push_back({key, each.value});
      show_value(is_new ? '+' : '~', key, (is_new ? as_default(before) : *before) + " -> " + each.value,
                 risk_of(key, before, each.value, now));
    }
    for (const auto& [key, each] : now.configs) {
      // What an export leaves out must survive applying that export.
      if (topic.configs.contains(key) || each.is_hidden || is_throttle(key)) continue;
      if (!prune_) {
        show_unlisted(key, each.value);
        continue;
      }
      const std::optional<std::string> after = cluster_.default_of(key);
      configs.push_back({key, {}, config_change::operation::unset});
      show_value('-', key, each.value + " -> " + as_default(after), risk_of(key, each.value, after, now));
    }
    if (configs.empty()) return;
    change& alteration = add(stage::alter_topics, "change the settings of topic " + name, topic.where);
    alteration.topic = name;
    alteration.declared = &topic;
    alteration.weight = configs.size();
    alteration.configs = std::move(configs);
  }

  [[nodiscard]] risk_list risk_of(const std::string& key, const std::optional<std::string>& before,
                                  const std::optional<std::string>& after, const topic_resource& topic) const {
    if (before && after && is_same_value(cluster_.type_of(key), *before, *after)) return {};
    risk_list out;
    if (needs_more_replicas(key, after, topic.replicas)) out.push_back({risk_kind::lockout, too_few_replicas});
    if (const auto loss = risk_of_change(key, before, after); !loss.empty())
      out.push_back({risk_kind::data_loss, loss});
    return out;
  }

  void plan_quotas() {
    if (const error failure = cluster_.read_quotas()) throw failure.with_context("the files have quotas");
    for (const auto& [entity, quota] : wanted_.quotas) compare_quota(entity, quota, cluster_.state.quotas[entity]);
  }

  void compare_quota(const quota_entity& entity, const quota_resource& quota, const quota_resource& now) {
    heading_ = (now.values.empty() ? "+ quota of " : "~ quota of ") + to_string(entity);
    quota_alteration alteration{entity};
    for (const auto& [key, value] : quota.values) {
      const auto found = now.values.find(key);
      const bool is_new = found == now.values.end();
      if (!is_new && found->second == value) continue;
      alteration.values[key] = value;
      show_value(is_new ? '+' : '~', key, (is_new ? "" : quota_text(found->second) + " -> ") + quota_text(value));
    }
    for (const auto& [key, value] : now.values) {
      if (quota.values.contains(key) || !quota_key_of(key)) continue;
      if (prune_) {
        alteration.values[key] = std::nullopt;
        show_value('-', key, quota_text(value));
      } else {
        show_unlisted(key, quota_text(value));
      }
    }
    if (alteration.values.empty()) return;
    change& added = add(stage::alter_quotas, "change the quota of " + to_string(entity), quota.where);
    added.weight = alteration.values.size();
    added.quota = std::move(alteration);
  }

  void note_other_principal(const acl_binding& acl) {
    if (acl.type != acl_resource::topic || acl.permission != acl_permission::allow || wanted_.topics.empty()) return;
    const auto next = wanted_.topics.lower_bound(acl.name);
    if (acl.pattern == acl_pattern::prefixed ? next != wanted_.topics.end() && next->first.starts_with(acl.name)
                                             : acl.name == "*" || wanted_.topics.contains(acl.name))
      plan_.other_principals.try_emplace(acl.principal, acl);
  }

  void plan_acls() {
    if (const error failure = cluster_.read_acls()) throw failure.with_context("the files have ACLs");
    const acl_map& before = cluster_.state.acls;
    acl_map after = wanted_.acls;
    for (const auto& [acl, where] : before) {
      if (!wanted_.principals.contains(acl.principal)) note_other_principal(acl);
      const bool is_unlisted =
          wanted_.principals.contains(acl.principal) && !wanted_.acls.contains(acl) && is_expressible(acl);
      if (is_unlisted && prune_) continue;
      after[acl] = where;
      if (!is_unlisted) continue;
      ++plan_.unlisted;
      show("? ACL " + acl_text(acl));
    }
    for (const bool vital : {true, false}) {
      for (const auto& [acl, where] : wanted_.acls) {
        if (is_vital(acl) != vital || before.contains(acl)) continue;
        add(acl.type == acl_resource::cluster ? stage::add_cluster_acls : stage::add_acls, "add ACL " + acl_text(acl),
            where)
            .acl = acl;
        show("+ ACL " + acl_text(acl), risk_of_adding(acl, before, after, cluster_.may_allow_everyone()));
      }
    }
    plan_removals(before, after);
  }

  void plan_removals(const acl_map& before, const acl_map& after) {
    const std::size_t searched =
        before.size() + changes_of(stage::add_acls).size() + changes_of(stage::add_cluster_acls).size();
    for (const bool vital : {false, true}) {
      for (const auto& [acl, where] : before) {
        if (is_vital(acl) != vital || after.contains(acl)) continue;
        change& removal = add(controls_cluster(acl) ? stage::remove_vital_acls : stage::remove_acls,
                              "remove ACL " + acl_text(acl), where);
        removal.acl = acl;
        // The controller compares each removal with every ACL, on its only thread. The vital ones stay in one request,
        // because this user may lose the right to send another.
        if (removal.step == stage::remove_acls) removal.weight += searched / 1000;
        show("- ACL " + acl_text(acl), risk_of_removing(acl, after, cluster_.may_allow_everyone()));
      }
    }
    // Between two requests, an ALLOW must not outlast the DENY that restricted it.
    std::vector<change>& removals = changes_of(stage::remove_acls);
    std::vector<change> denials;
    for (change& each : std::exchange(removals, {}))
      (each.acl.permission == acl_permission::allow ? removals : denials).push_back(std::move(each));
    removals.insert(removals.end(), denials.begin(), denials.end());
  }

  std::vector<change>& changes_of(stage step) { return plan_.stages[static_cast<std::size_t>(step)]; }

  change& add(stage step, std::string title, const origin& where) {
    ++plan_.changes;
    return changes_of(step).emplace_back(change{step, std::move(title), where});
  }

  void show(std::string_view line, const risk_list& risks = {}) {
    append_visible(plan_.difference, line);
    for (const risk& each : risks) plan_.risk_kinds.emplace(each.kind, each.text);
    if (!risks.empty()) {
      ++plan_.risks;
      plan_.difference.append("  [--force: ").append(risks[0].text) += ']';
    }
    plan_.difference += '\n';
    heading_.clear();
  }

  void show_value(char sign, std::string_view key, std::string_view value, const risk_list& risks = {}) {
    if (!heading_.empty()) show(heading_);
    show(std::string("    ").append(1, sign).append(" ").append(key).append(": ").append(value), risks);
  }

  void show_unlisted(std::string_view key, std::string_view value) {
    ++plan_.unlisted;
    show_value('?', key, value);
  }

  const resources& wanted_;
  cluster_reader& cluster_;
  bool prune_;
  change_plan plan_;
  /// The line of the current resource, until one of its values is shown.
  std::string heading_;
  /// The topics to create, by their names with underscores for dots.
  std::map<std::string, std::string> new_names_;
};

}  // namespace

change_plan plan_changes(const resources& wanted, cluster_reader cluster, bool prune) {
  return planner(wanted, cluster, prune).make();
}

}  // namespace kafka::cli::settings
