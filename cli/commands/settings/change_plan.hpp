// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/commands/settings/cluster_reader.hpp"

namespace kafka::cli::settings {

/// In the order of execution. ACLs come last, because they can take away the right to make the other changes.
enum class stage : std::uint8_t {
  create_topics,
  alter_topics,
  add_partitions,
  alter_quotas,
  add_acls,
  add_cluster_acls,
  remove_acls,
  remove_vital_acls,
};
inline constexpr std::size_t stage_count = static_cast<std::size_t>(stage::remove_vital_acls) + 1;

/// One item of a request, which succeeds or fails as a whole. Its stage decides which members it uses.
struct change {
  stage step = stage::create_topics;
  /// `create topic orders`
  std::string title = {};
  origin where = {};
  /// The controller's work for it: the records that it writes, or the thousands of ACLs that it searches.
  std::size_t weight = 1;

  std::string topic = {};
  const topic_resource* declared = nullptr;
  std::vector<config_change> configs = {};
  quota_alteration quota = {};
  acl_binding acl = {};
};

struct change_plan {
  std::array<std::vector<change>, stage_count> stages = {};
  /// The lines to show, with control characters escaped.
  std::string difference = {};
  /// Differences that apply cannot remove, with their lines in the files.
  std::vector<std::string> conflicts = {};
  std::vector<std::string> warnings = {};
  std::size_t changes = 0;
  /// How many lines of the difference need --force.
  std::size_t risks = 0;
  /// The text of one risk of each kind.
  std::map<std::string_view, std::string_view> risk_kinds = {};
  /// How many settings, quotas and ACLs only --prune would remove.
  std::size_t unlisted = 0;
  /// One ACL of each unlisted principal with access to the topics. It may be in another team's files, so is no drift.
  std::map<std::string, acl_binding> other_principals = {};
};

/// Reads what the files name from the cluster, and compares. The result refers to `wanted`. Throws kafka::error.
[[nodiscard]] change_plan plan_changes(const resources& wanted, cluster_reader cluster, bool prune);

}  // namespace kafka::cli::settings
