// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "random/frame/program_cluster.hpp"

namespace kafka::test {

/// Of group members, with either protocol.
inline constexpr std::chrono::milliseconds group_session_timeout{6000};

/// One to three nodes that all have a replica of each partition. Topics are not created automatically.
[[nodiscard]] fake_cluster_options any_cluster();

/// In some programs, this thread and those that it starts from now on stall, too briefly for any timeout to expire.
void maybe_allow_short_stalls();

/// What may go wrong in a program.
struct fault_plan {
  std::vector<api_key> requests = {};
  std::vector<topic_partition> partitions = {};
  /// Groups and transactional ids.
  std::vector<std::string> coordinated = {};
  /// Whether brokers may apply a request after the client gave up on it; docs/failures.md says what that can cause.
  bool applies_late = false;
  /// Whether brokers may reject a batch for good, with one of the codes of is_injected_rejection.
  bool rejects_records = false;
  /// Called on the cluster's thread before it rejects a batch in that way.
  std::function<void()> on_rejection = {};
  /// Requests that may keep failing for longer than a session timeout.
  std::vector<api_key> outages = {};
  /// The heartbeat request, if the coordinator may respond that it does not know the member.
  std::optional<api_key> expels_with = {};
};

[[nodiscard]] bool is_injected_rejection(const error& failure);

/// Disturbs a cluster from a thread of its own. In some programs it does nothing, so that more can be demanded.
class faults {
 public:
  faults(program_cluster& cluster, fault_plan plan, int calm_percent);
  ~faults() { heal(); }

  [[nodiscard]] bool is_calm() const { return is_calm_; }
  /// Returns when all nodes run and no request is delayed any more.
  void heal();

 private:
  void disturb();
  void disturb_requests();
  void begin_outage();
  void expel_member(api_key heartbeat);

  fake_cluster& cluster_;
  int nodes_;
  fault_plan plan_;
  bool is_calm_;
  std::vector<fake_cluster::control_id> controls_;
  std::atomic<bool> is_healing_ = false;
  std::thread thread_;
};

/// The records that a read_committed consumer gets from a healthy cluster.
[[nodiscard]] std::vector<record> committed_records(const program_cluster& cluster,
                                                    const std::vector<topic_partition>& partitions);

/// Values start with a number that is unique in the program.
[[nodiscard]] int number_in(std::string_view value);

[[nodiscard]] std::vector<topic_partition> create_partitions(fake_cluster& cluster, const std::string& topic,
                                                             int count);

}  // namespace kafka::test
