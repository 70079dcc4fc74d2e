// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "cli/commands/copy/copy_job.hpp"
#include "cli/session/registry_session.hpp"

namespace kafka::cli::copying {

/// Finds schema ids that mean something else in the target's registry than in the source's.
class schema_comparison {
 public:
  /// `job` must outlive this.
  explicit schema_comparison(copy_job& job);

  /// Asks the registries once for each topic and id.
  void check(const topic_copy& topic, const record_view& record, findings& found) {
    if (is_active_) check_record(topic, record, found);
  }
  /// For a topic whose findings were discarded.
  void forget(const topic_copy& topic);

 private:
  /// Of a topic's keys, or its values.
  struct seen_ids {
    std::set<registry::schema_id> all;
    int unregistered = 0;
  };

  void check_record(const topic_copy& topic, const record_view& record, findings& found);
  void compare(const topic_copy& topic, std::string_view suffix, const registry::schema_id& id, findings& found);

  registry_session source_;
  registry_session target_;
  bool is_active_;
  const bool forces_;
  /// The last error of a registry. It also stands for the next lookups, so that not every topic waits for its own.
  error failure_;
  std::chrono::steady_clock::time_point failure_until_;
  std::map<std::pair<const topic_copy*, std::string_view>, seen_ids> seen_;
};

}  // namespace kafka::cli::copying
