// SPDX-License-Identifier: Apache-2.0
// acls list, add, delete.
#include <algorithm>
#include <set>

#include "base/syntax/words.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* acl_resource_doc =
    "TOPIC, group:NAME, transactional-id:NAME, user:NAME or cluster. Use NAME* to match a prefix and * to "
    "match all names";

/// The part of a rule, or of a filter, that a word such as `group:billing*` stands for.
struct acl_place {
  acl_resource type = acl_resource::topic;
  acl_pattern pattern = acl_pattern::literal;
  std::string name = {};
};

acl_place acl_place_of(const std::string& text) {
  constexpr const char* whole_cluster = "kafka-cluster";
  if (text == "cluster") return {acl_resource::cluster, acl_pattern::literal, whole_cluster};
  acl_place out;
  const std::size_t colon = text.find(':');
  out.name = colon == std::string::npos ? text : text.substr(colon + 1);
  if (colon != std::string::npos) {
    const auto type = parse_acl_resource(text.substr(0, colon));
    if (!type || *type == acl_resource::any || *type == acl_resource::unknown)
      throw usage_error("\"" + text + "\" is not valid; expected " + acl_resource_doc);
    out.type = *type;
  }
  if (out.name.empty()) throw usage_error("\"" + text + "\" is missing a name");
  if (out.name.size() > 1 && out.name.ends_with('*')) {
    out.pattern = acl_pattern::prefixed;
    out.name.pop_back();
  }
  return out;
}

/// `alice` means `User:alice`.
std::string principal_of(const std::string& text) {
  if (text.empty()) throw usage_error("the principal is empty");
  return text.find(':') == std::string::npos ? "User:" + text : text;
}

std::vector<acl_operation> acl_operations_of(const std::string& words) {
  std::vector<acl_operation> out;
  for (const std::string_view word : split_at(words, ',')) {
    const auto read = parse_acl_operation(word);
    if (!read || *read == acl_operation::any || *read == acl_operation::unknown) {
      throw usage_error("\"" + std::string(word) +
                        "\" is not an operation; expected one of: all, read, write, create, delete, alter, describe, "
                        "cluster-action, describe-configs, alter-configs, idempotent-write");
    }
    out.push_back(*read);
  }
  return out;
}

struct acls_filter_options {
  cluster_options cluster = {};
  std::vector<std::string> resources = {};
  std::optional<std::string> principal = {};
  std::optional<std::string> host = {};
  std::string operations = {};
  /// For names, also the prefixed and general rules that apply to them.
  bool matching = false;
  bool json = false;
  // Of `acls delete` only.
  bool all = false;
  bool dry_run = false;
  bool yes = false;
};

std::vector<acl_filter> acl_filters_of(const acls_filter_options& options) {
  acl_filter general;
  if (options.principal) general.principal = principal_of(*options.principal);
  general.host = options.host;
  std::vector<acl_filter> filters;
  for (const std::string& resource : options.resources) {
    const acl_place place = acl_place_of(resource);
    acl_filter& one = filters.emplace_back(general);
    one.type = place.type;
    one.name = place.name;
    one.pattern = options.matching ? acl_pattern::match : place.pattern;
  }
  if (filters.empty()) filters.push_back(general);
  if (options.operations.empty()) return filters;
  std::vector<acl_filter> out;
  for (const acl_filter& filter : filters) {
    for (const acl_operation operation : acl_operations_of(options.operations))
      out.emplace_back(filter).operation = operation;
  }
  return out;
}

std::vector<acl_binding> matching_rules(admin_session& admin, const std::vector<acl_filter>& filters) {
  std::vector<acl_binding> rules;
  for (const acl_filter& filter : filters) {
    for (acl_binding& rule : admin->describe_acls(filter)) rules.push_back(std::move(rule));
  }
  std::sort(rules.begin(), rules.end());
  rules.erase(std::unique(rules.begin(), rules.end()), rules.end());
  return rules;
}

void show_rules(const std::vector<acl_binding>& rules, bool json, context& work) {
  if (!json) append_heading(work.out.text, {"permission", "principal", "host", "operation", "type", "pattern", "name"});
  for (const acl_binding& rule : rules) {
    append_line(work.out.text, json,
                {{"permission", to_string(rule.permission)},
                 {"principal", rule.principal},
                 {"host", rule.host},
                 {"operation", to_string(rule.operation)},
                 {"resource_type", to_string(rule.type)},
                 {"pattern", to_string(rule.pattern)},
                 {"name", rule.name}});
    work.out.step();
  }
}

void list_acls(const acls_filter_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  show_rules(matching_rules(admin, acl_filters_of(options)), options.json, work);
}

void delete_acls(const acls_filter_options& options, context& work) {
  const std::vector<acl_filter> filters = acl_filters_of(options);
  const bool is_general =
      options.resources.empty() && !options.principal && !options.host && options.operations.empty();
  if (is_general && !options.all)
    throw usage_error("acls delete requires a resource, --principal, --host, --operation or --all");
  const auto remove = [&](context&) {
    admin_session admin(options.cluster, work.interrupted);
    const std::vector<acl_binding> rules = matching_rules(admin, filters);
    show_rules(rules, options.json, work);
    work.out.flush();
    if (options.dry_run || rules.empty()) {
      notice(rules.empty() ? "no rule matches" : "dry run: these rules would be deleted");
      return;
    }
    const std::string what = std::to_string(rules.size()) + " rule(s)";
    if (!options.yes) confirm("Delete " + what + "?", what + " would be deleted", work.interrupted);
    failures wrong;
    // Several filters may match the same rule.
    std::set<acl_binding> deleted;
    for (const acl_deletion& one : admin->delete_acls(filters)) {
      wrong.add(one.failure);
      for (const acl_result& rule : one.rules) {
        if (wrong.passes(rule.failure)) deleted.insert(rule.rule);
      }
    }
    notice("deleted " + std::to_string(deleted.size()) + " rule(s)");
    wrong.end(work.out);
  };
  if (options.dry_run) return remove(work);
  run_on_named_cluster(options.cluster, work, remove);
}

struct acls_add_options {
  cluster_options cluster = {};
  std::string principal = {};
  std::string operations = {};
  std::vector<std::string> resources = {};
  std::string host = "*";
  bool deny = false;
  bool dry_run = false;
};

void add_acls(const acls_add_options& options, context& work) {
  std::vector<acl_binding> rules;
  for (const std::string& resource : options.resources) {
    const acl_place place = acl_place_of(resource);
    for (const acl_operation operation : acl_operations_of(options.operations)) {
      rules.push_back({place.type, place.name, place.pattern, principal_of(options.principal), options.host, operation,
                       options.deny ? acl_permission::deny : acl_permission::allow});
    }
  }
  if (options.dry_run) {
    show_rules(rules, false, work);
    notice("dry run: these rules would be added");
    return;
  }
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::vector<acl_binding> added;
  for (const acl_result& one : admin->create_acls(rules)) {
    if (wrong.passes(one.failure)) added.push_back(one.rule);
  }
  if (!added.empty()) show_rules(added, false, work);
  wrong.end(work.out);
}

constexpr const char* acls_examples =
    "Examples:\n"
    "  kafka-cli acls add alice read,describe orders group:billing\n"
    "  kafka-cli acls add bob write 'orders-*' --host 10.0.0.7\n"
    "  kafka-cli acls list orders --matching\n"
    "  kafka-cli acls delete --principal alice --dry-run\n";

void declare_filter(const command& of, const shared_options<acls_filter_options>& options) {
  of.add("RESOURCE", options->resources, acl_resource_doc);
  of.add("--principal", options->principal, "Match only rules for this principal, such as alice or User:alice");
  of.add("--host", options->host, "Match only rules for this host: an IP address or *");
  of.add("--operation", options->operations, "Match only rules for these operations, such as read,write");
  of.flag("--matching", options->matching, "Also match prefix and wildcard rules that apply to the resources");
  of.flag("--json", options->json, "Print one JSON object per line");
}

}  // namespace

void declare_acls(command_set& program) {
  program.add_family("acls", "List, add and delete access control rules (ACLs)", acls_examples);
  const shared_options<acls_filter_options> shown;
  const command list = program.add(
      "acls list",
      "List access control rules. Columns: permission, principal, host, operation, resource type, pattern type, name.",
      acls_examples);
  declare_filter(list, shown);
  list.runs(list_acls, shown);

  const shared_options<acls_add_options> added;
  const command add = program.add("acls add", "Add rules that allow or deny operations", acls_examples);
  add.add("PRINCIPAL", added->principal, "Principal, such as alice or User:alice. User:* matches all users.")
      .required();
  add.add("OPERATION", added->operations, "Comma-separated operations: all, read, write, describe, ...").required();
  add.add("RESOURCE", added->resources, acl_resource_doc).required();
  add.add("--host", added->host, "Apply the rules only to clients at this IP address");
  add.flag("--deny", added->deny, "Deny the operations. Deny rules override allow rules.");
  add.flag("--dry-run", added->dry_run, "Print the rules without adding them");
  add.runs(add_acls, added);

  const shared_options<acls_filter_options> deleted;
  const command remove = program.add("acls delete", "Delete the matching rules and print them", acls_examples);
  declare_filter(remove, deleted);
  remove.flag("--all", deleted->all, "Delete all rules if no filter is given");
  remove.flag("--dry-run", deleted->dry_run, "Print the matching rules without deleting them");
  remove.flag("--yes", deleted->yes, "Do not ask for confirmation");
  remove.runs(delete_acls, deleted);
}

}  // namespace kafka::cli
