// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <system_error>

#include <kafka/metric_list.hpp>

#include "random/frame/program_cluster.hpp"

namespace kafka::test {

/// The judge of what one client reports about itself: its requests, its metrics and its instance id. Destroy it
/// directly after the client. For one thread or strand.
class client_watch {
 public:
  /// Sometimes sets `config.on_request`.
  client_watch(const program_cluster& cluster, connection_config& config);
  client_watch(const client_watch&) = delete;
  client_watch& operator=(const client_watch&) = delete;
  ~client_watch() { *is_destroyed_ = true; }

  template <class Snapshot>
  void judge_metrics(const Snapshot& snapshot) {
    judge_counters([&](const metric_visitor& visit) { for_each_metric(snapshot, visit); }, snapshot.connections);
  }

  /// For the result of a call of instance_id that begins now. May outlive this object.
  using id_judge = std::function<void(std::error_code, const uuid&)>;
  [[nodiscard]] id_judge expect_id(millis timeout) const;
  /// For clients whose instance_id blocks.
  template <class Client>
  void ask_for_id(Client& client) const {
    const millis timeout = up_to(2s);
    const id_judge judge = expect_id(timeout);
    uuid id;
    const error failure = timed({"instance_id in ", timeout}, timeout, [&] { id = client.instance_id(timeout); });
    judge(failure.code(), id);
  }

 private:
  void judge_counters(const std::function<void(const metric_visitor&)>& walk, const connection_counts& connections);

  const program_cluster& cluster_;
  bool pushes_metrics_;
  std::shared_ptr<std::atomic<bool>> is_destroyed_ = std::make_shared<std::atomic<bool>>(false);
  std::shared_ptr<uuid> id_ = std::make_shared<uuid>();
  /// By name and labels.
  std::map<std::string, double> counters_;
};

}  // namespace kafka::test
