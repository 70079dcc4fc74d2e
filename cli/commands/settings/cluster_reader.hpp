// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/settings/resources.hpp"
#include "cli/session/admin_session.hpp"

namespace kafka::cli::settings {

/// Reads the current state of a cluster. Calls throw kafka::error if they fail as a whole.
class cluster_reader {
 public:
  using topic_failure = std::function<void(const std::string& topic, const error& why)>;

  cluster_reader(admin_session& admin, std::chrono::milliseconds timeout, const interrupts& interrupted)
      : admin_(admin), timeout_(timeout), interrupted_(interrupted) {}

  /// Calls `failed` for each topic that does not exist or cannot be read.
  void read_topics(const std::vector<std::string>& names, const topic_failure& failed);
  [[nodiscard]] error read_acls();
  [[nodiscard]] error read_quotas();

  /// What was read.
  resources state;

  /// The type of a setting of the topics that were read.
  [[nodiscard]] config_value_type type_of(const std::string& key) const;
  /// The value for a topic that does not override the setting, if the cluster tells it.
  [[nodiscard]] std::optional<std::string> default_of(const std::string& key);
  /// Whether everyone may have access to resources without ACLs.
  [[nodiscard]] bool may_allow_everyone();

 private:
  /// Returns the topics that exist, but have to be read again, unless this `is_last_attempt`. `moves` collects the
  /// reassignments of all attempts, because brokers describe a partition as moving for longer than the controller does.
  std::vector<std::string> try_topics(const std::vector<std::string>& names, bool is_last_attempt,
                                      std::vector<reassignment>& moves, const topic_failure& failed);
  void add_topic(const topic_description& topic, const config_description& configs,
                 const std::vector<reassignment>& moves, bool knows_moves);
  /// Empty if it cannot be read.
  const std::vector<config_entry>& broker_configuration();

  admin_session& admin_;
  std::chrono::milliseconds timeout_;
  const interrupts& interrupted_;
  /// The type of each setting, and its value if some topic inherits it.
  std::map<std::string, config_entry> inherited_;
  std::optional<std::vector<config_entry>> broker_;
  std::set<std::string> read_again_;
};

}  // namespace kafka::cli::settings
