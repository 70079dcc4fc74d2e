// SPDX-License-Identifier: Apache-2.0
// cluster features, set-features.
#include <algorithm>

#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct features_show_options {
  cluster_options cluster = {};
  bool json = false;
};

void list_features(const features_show_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"feature", "level", "lowest", "highest"});
  for (const cluster_feature& each : admin->describe_features().features) {
    append_line(out, options.json,
                {{"feature", each.name}, {"level", each.level}, {"lowest", each.lowest}, {"highest", each.highest}});
  }
}

struct features_set_options {
  cluster_options cluster = {};
  /// NAME=LEVEL.
  std::vector<std::string> levels = {};
  bool downgrade = false;
  bool unsafe = false;
  bool dry_run = false;
  bool yes = false;
};

feature_update update_of(const std::string& text, const features_set_options& options) {
  const std::size_t equals = std::min(text.find('='), text.size());
  const auto level = parse_count<std::int16_t>(std::string_view(text).substr(std::min(equals + 1, text.size())));
  if (equals == 0 || !level) throw usage_error("\"" + text + "\" is not NAME=LEVEL");
  feature_update out;
  out.name = text.substr(0, equals);
  out.level = *level;
  if (options.downgrade) out.change = feature_change::safe_downgrade;
  if (options.unsafe) out.change = feature_change::unsafe_downgrade;
  return out;
}

void set_features(const features_set_options& options, context& work) {
  std::vector<feature_update> updates;
  updates.reserve(options.levels.size());
  for (const std::string& each : options.levels) updates.push_back(update_of(each, options));
  const auto update = [&](context& with) {
    if (options.unsafe && !options.dry_run && !options.yes) {
      confirm("Downgrade, and lose any metadata that the lower level does not support?", "this may lose metadata",
              with.interrupted);
    }
    admin_session admin(options.cluster, with.interrupted);
    failures wrong;
    for (const feature_result& one : admin->update_features(updates, options.dry_run)) {
      if (wrong.passes(one.failure))
        notice(options.dry_run ? "the cluster would accept this change for " + one.name + "; nothing was changed"
                               : "changed " + one.name);
    }
    wrong.end(with.out);
  };
  if (options.dry_run) return update(work);
  run_on_named_cluster(options.cluster, work, update);
}

constexpr const char* features_examples =
    "Examples:\n"
    "  kafka-cli cluster features\n"
    "  kafka-cli cluster set-features transaction.version=2\n"
    "  kafka-cli cluster set-features group.version=0 --downgrade --dry-run\n"
    "A feature level applies to the whole cluster. Level 0 disables the feature.\n";

}  // namespace

void declare_cluster_features(command_set& program) {
  const shared_options<features_show_options> shown;
  const command list =
      program.add("cluster features",
                  "List the cluster's features. Columns: name, current level, lowest and highest supported level.",
                  features_examples);
  list.flag("--json", shown->json, "JSON");
  list.runs(list_features, shown);

  const shared_options<features_set_options> set;
  const command change =
      program.add("cluster set-features", "Set feature levels for the whole cluster", features_examples);
  change.add("FEATURE", set->levels, "NAME=LEVEL").required();
  change.flag("--downgrade", set->downgrade, "Allow a downgrade if it loses no metadata");
  change.flag("--unsafe-downgrade", set->unsafe, "Allow a downgrade even if it loses metadata");
  change.flag("--dry-run", set->dry_run, "Validate the change without applying it");
  change.flag("--yes", set->yes, "Do not ask for confirmation");
  change.runs(set_features, set);
}

}  // namespace kafka::cli
