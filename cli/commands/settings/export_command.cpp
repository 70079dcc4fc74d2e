// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <stdexcept>

#include "base/syntax/phrases.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/settings/cluster_reader.hpp"
#include "cli/commands/settings/file_format.hpp"
#include "cli/commands/settings/file_writer.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/settings/yaml_tree.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace settings {
namespace {

struct export_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  std::optional<std::string> pattern = {};
  std::vector<std::string> principals = {};
  std::vector<std::string> only = {};

  [[nodiscard]] bool selects_topics() const { return !topics.empty() || pattern; }
  [[nodiscard]] bool includes(std::string_view kind) const {
    if (!only.empty()) return std::ranges::find(only, kind) != only.end();
    if (!selects_topics() && principals.empty()) return true;
    return kind == "topics" ? selects_topics() : !principals.empty();
  }
};

void check_selection(export_options& options) {
  if (options.selects_topics()) {
    check_names_or_pattern(options.topics, options.pattern);
    if (!options.includes("topics"))
      throw usage_error("--only excludes the selected topics; ACLs and quotas are selected with --principal");
  }
  if (!options.principals.empty() && !options.includes("acls") && !options.includes("quotas"))
    throw usage_error("--principal selects ACLs and quotas, which --only excludes");
  for (std::string& each : options.principals) {
    if (!is_principal(each)) each.insert(0, "User:");
  }
}

std::vector<std::string> topics_to_export(admin_session& admin, const export_options& options) {
  if (options.selects_topics()) return named_or_matching(admin, options.topics, options.pattern);
  const std::vector<std::string> all = admin->list_topics(true);
  std::vector<std::string> ordinary = admin->list_topics();
  for (const std::string& name : all) {
    if (name.starts_with("__") && !std::ranges::binary_search(ordinary, name))
      notice("the internal topic " + name + " is not included");
  }
  return ordinary;
}

/// A principal keeps all its ACLs, so that `apply --prune` of the result removes none.
void keep_principals(resources& all, const std::vector<std::string>& principals) {
  std::set<std::string> found;
  const auto is_other = [&](const std::string& principal) {
    found.insert(principal);
    return std::ranges::find(principals, principal) == principals.end();
  };
  std::erase_if(all.acls, [&](const auto& each) { return is_other(each.first.principal); });
  std::erase_if(all.quotas, [&](const auto& each) {
    const auto user = each.first.find("user");
    return user == each.first.end() || !user->second || is_other("User:" + *user->second);
  });
  for (const std::string& each : principals) {
    if (!found.contains(each)) print_warning("export", "nothing was found for " + each);
  }
}

void export_resources(const export_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  cluster_reader cluster(admin, options.cluster.timeout, work.interrupted);
  failures unread;
  if (options.includes("topics")) {
    cluster.read_topics(topics_to_export(admin, options), [&](const std::string& name, const error& why) {
      const bool was_just_deleted = options.topics.empty() && why == broker_errc::unknown_topic_or_partition;
      if (!was_just_deleted) unread.add(why.with_context("topic " + name + " is not included"));
    });
  }
  const error acls = options.includes("acls") ? cluster.read_acls() : error();
  if (acls == broker_errc::security_disabled) {
    notice("there are no ACLs, because the cluster has no authorizer");
  } else {
    if (acls) unread.add(acls.with_context("ACLs are not included"));
    if (options.includes("topics") && options.topics.empty())
      notice("brokers list only the topics that this user may describe");
  }
  if (const error quotas = options.includes("quotas") ? cluster.read_quotas() : error())
    unread.add(quotas.with_context("quotas are not included"));
  if (!options.principals.empty()) keep_principals(cluster.state, options.principals);

  std::size_t missing = 0;
  work.out.text = to_yaml(cluster.state, &missing);
  if (work.out.text.size() > file_bytes_max)
    print_warning("export", "apply reads files of up to 32 MiB; split this one at lines with ---");
  unread.end(work.out);
  if (missing > 0)
    throw std::runtime_error("the output lacks " + counted(missing, "item") + "; --only selects what is exported");
}

}  // namespace
}  // namespace settings

void declare_export(command_set& program) {
  const shared_options<settings::export_options> options;
  const command exported = program.add("export", "Print topics with their settings, ACLs and quotas as YAML",
                                       "Examples:\n"
                                       "  kafka-cli export > cluster.yaml\n"
                                       "  kafka-cli export orders returns --principal billing\n"
                                       "  kafka-cli export --only acls,quotas\n"
                                       "Without a selection, everything is exported. The output is sorted, has "
                                       "Jikkou's format, and is what apply reads. "
                                       "To export records, use consume --json.\n");
  exported.add("TOPIC,-t,--topic", options->topics, "Export these topics");
  exported.add("--pattern", options->pattern, "Export the topics whose full name matches this regular expression");
  exported.repeatable("--principal", options->principals,
                      "Export the ACLs and quotas of this principal, such as alice or User:alice (repeatable)");
  exported.repeatable("--only", options->only, "Export these kinds of resources, separated by commas")
      .split_at(',')
      .one_of({"topics", "acls", "quotas"});
  exported.runs(settings::export_resources, options, client_kind::admin, settings::check_selection);
}

}  // namespace kafka::cli
