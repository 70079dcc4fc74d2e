// SPDX-License-Identifier: Apache-2.0
// What commands need to know of share groups.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

inline constexpr const char* share_reset_key = "share.auto.offset.reset";

/// Empty if there is no such entry, or nothing could be described.
[[nodiscard]] inline std::string setting_in(const config_description& all, std::string_view name) {
  const auto found = std::ranges::find(all.entries, name, &config_entry::name);
  return found == all.entries.end() ? std::string() : found->value.value_or("");
}

[[nodiscard]] inline config_description settings_of_group(admin_session& admin, const std::string& group) {
  return admin->describe_configs({{config_resource::kind::group, group}}).at(0);
}

/// The command that makes a share group begin with the oldest records.
[[nodiscard]] inline std::string command_for_oldest(const std::string& group) {
  return "kafka-cli configs set group:" + group + " " + share_reset_key + "=earliest";
}

/// The offsets that a group has stored; of a share group its start offsets. Throws if the group cannot be asked.
[[nodiscard]] inline std::vector<group_offset_result> stored_offsets(admin_session& admin, const std::string& group,
                                                                     bool is_share) {
  if (!is_share) {
    group_offsets stored = admin->list_group_offsets({{group, std::nullopt}}).at(0);
    if (stored.failure) throw error(stored.failure);
    return std::move(stored.offsets);
  }
  const share_group_offsets stored = admin->list_share_group_offsets({group}).at(0);
  if (stored.failure) throw error(stored.failure);
  std::vector<group_offset_result> out;
  out.reserve(stored.offsets.size());
  for (const share_offset& one : stored.offsets) out.push_back({{one.partition, one.start_offset}, one.failure});
  return out;
}

}  // namespace kafka::cli
