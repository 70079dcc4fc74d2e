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

  /// Adds a finding if a schema id of the record is missing or different in the target's registry. Each id is looked up
  /// once for a topic's keys, and once for its values.
  void check(const topic_copy& topic, const record_view& record, findings& found) {
    if (is_active_) check_record(topic, record, found);
  }
  /// Forgets which ids of the topic were checked. Call it if the topic's findings were discarded, to get them again.
  void forget(const topic_copy& topic);

 private:
  /// The schema ids that were seen in a topic's keys, or in its values.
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
  /// A recent error of a registry. Until `failure_until_`, lookups fail with it at once, so that not every topic waits
  /// for a timeout.
  error failure_;
  std::chrono::steady_clock::time_point failure_until_;
  std::map<std::pair<const topic_copy*, std::string_view>, seen_ids> seen_;
};

}  // namespace kafka::cli::copying
