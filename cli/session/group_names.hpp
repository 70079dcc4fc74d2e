// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli {

/// What is missing from a list of all groups.
inline void add_missing(admin_session& admin, const group_list& list, failures& wrong) {
  for (const broker_failure& each : list.failures)
    wrong.add(each.failure.with_context("the groups of " + to_string(each.broker) + " are missing"));
  wrong.add(why_incomplete(admin, "__consumer_offsets", "the groups"));
}

/// The named groups or, if none is named, all. What is missing counts as a failure.
[[nodiscard]] inline std::vector<std::string> names_or_all(admin_session& admin, const std::vector<std::string>& named,
                                                           failures& wrong) {
  if (!named.empty()) return named;
  std::vector<std::string> names;
  const group_list list = admin->list_groups(
      {.types = {group_type::classic, group_type::consumer, group_type::share, group_type::streams}});
  names.reserve(list.groups.size());
  for (const group_listing& each : list.groups) names.push_back(each.group_id);
  add_missing(admin, list, wrong);
  return names;
}

}  // namespace kafka::cli
