// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <stdexcept>

#include "base/syntax/phrases.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/settings/change_requests.hpp"
#include "cli/commands/settings/file_reader.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/text/exit_status.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace settings {
namespace {

constexpr int drift_exit_code = 3;

struct apply_options {
  cluster_options cluster = {};
  std::vector<std::string> files = {};
  bool dry_run = false;
  bool yes = false;
  bool prune = false;
  bool force = false;
  std::vector<std::string> accepted = {};
};

void show_plan(const change_plan& plan, output& out) {
  try {
    out.text += plan.difference;
    out.flush();
  } catch (const closed_pipe&) {
    // Ending here, as other commands do after `| head`, would report success without a change.
  }
  for (const std::string& each : plan.warnings) print_warning("apply", each);
  if (plan.unlisted > 0)
    notice("the files do not list the " + counted(plan.unlisted, "item") +
           " marked with ?, which --prune would remove");
}

void apply_files(const apply_options& options, context& work) {
  const std::vector<std::string> files = expand_directories(options.files);
  const resources wanted = read_files(files, work.interrupted);
  admin_session admin(options.cluster, work.interrupted);
  notice(describe_target(admin));
  const auto compare = [&] {
    return plan_changes(wanted, {admin, options.cluster.timeout, work.interrupted}, options.prune);
  };
  const change_plan plan = compare();
  validate_changes(*admin, plan, options.dry_run);
  show_plan(plan, work.out);
  for (const auto& [principal, acl] : plan.other_principals)
    notice(principal + " is not in the files, but has access to their topics, such as: " + to_string(acl));

  problem_log conflicts;
  for (const std::string& each : plan.conflicts) conflicts.add(each);
  if (plan.changes == 0 && !conflicts) return notice("nothing to change");
  const std::string changes = counted(plan.changes, "change");
  std::string unaccepted;
  for (const auto& [kind, text] : plan.risk_kinds) {
    if (options.force || std::ranges::find(options.accepted, kind) != options.accepted.end()) continue;
    unaccepted.append(unaccepted.empty() ? "" : ",").append(kind);
    notice(std::string("a change needs --accept ").append(kind).append(": ").append(text));
  }
  if (options.dry_run) {
    notice("dry run: " + (conflicts ? "apply would stop at " + conflicts.summary() : changes + " would be made"));
    throw exit_status{drift_exit_code};
  }
  if (conflicts) throw std::runtime_error(conflicts.summary() + "; nothing was changed");
  if (!unaccepted.empty())
    throw usage_error("pass --force to accept the " + counted(plan.risks, "marked risk") + ", or add --accept " +
                      unaccepted + "; nothing was changed");
  if (!options.yes) confirm("Apply " + changes + "?", changes + " would be made", work.interrupted);
  execute_changes(*admin, plan, work.interrupted);
  await_changes(compare, options.cluster.timeout, work.interrupted);
}

}  // namespace
}  // namespace settings

void declare_apply(command_set& program) {
  const shared_options<settings::apply_options> options;
  const command apply = program.add(
      "apply", "Make topics, ACLs and quotas match YAML files",
      "Examples:\n"
      "  kafka-cli apply cluster.yaml\n"
      "  kafka-cli apply topics.yaml acls.yaml --prune --dry-run\n"
      "The command validates the files, shows the difference and asks. It changes only the topics, principals and "
      "quotas that the files name, and never deletes a topic.\n");
  apply
      .add("FILE", options->files,
           "Files as written by export or for Jikkou, or with Strimzi's KafkaTopic; directories of them; - for "
           "standard input")
      .required();
  apply.flag("--dry-run", options->dry_run,
             "Only show the difference. The exit code is 3 if there is something to change.");
  apply.flag("--yes", options->yes, "Do not ask for confirmation");
  apply.flag("--prune", options->prune,
             "Also remove the settings, ACLs and quota values that the files do not list for what they name");
  apply.flag("--force", options->force, "Allow changes that can lose records, move keys or lock someone out");
  using namespace settings::risk_kind;
  apply.repeatable("--accept", options->accepted, "Like --force, but only for these kinds of risk, separated by commas")
      .split_at(',')
      .one_of({data_loss, moved_keys, lockout, first_acl, last_acl});
  apply.runs(settings::apply_files, options);
}

}  // namespace kafka::cli
