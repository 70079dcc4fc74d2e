// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/sequential/loop_goal.hpp"
#include "client/progress/catch_up_target.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

/// The end of catch_up: the assignment is known, and each of its partitions has reached its catch_up_target.
///
/// The partitions that have not are in a queue, and an update looks only at its front. Not until the queue is empty is
/// it compared with the assignment again. So the cost of a poll does not grow with the number of partitions.
class catch_up_goal final : public loop_goal {
 public:
  catch_up_goal(consumer_engine& engine, const loop_options& options)
      : engine_(engine), has_error_handler_(static_cast<bool>(options.on_error)) {}

  void update() override;
  void on_poll_error(const error& failure) override;
  [[nodiscard]] steady_time next_update() const noexcept override;
  [[nodiscard]] bool is_reached() const noexcept override { return is_reached_; }

 private:
  struct partition_state {
    catch_up_target target;
    /// It has reached its last target.
    bool has_arrived = false;
  };
  using partition_map = std::map<topic_partition, partition_state>;
  /// A query for high watermarks. The strand sets the results, and then `is_done`.
  struct lookup {
    std::map<topic_partition, std::int64_t> reported_before;
    std::vector<offset_result> results;
    error failure;
    std::atomic<bool> is_done{false};
  };

  /// Removes the partitions from the front of the queue that have arrived or are no longer assigned.
  void drain_queue();
  /// Queues the assigned partitions that have not arrived. If there are none, the goal may be reached.
  void compare_with_assignment(const consumer_engine::assignment_state& assignment, steady_time now);
  void start_over();

  void start_lookup();
  void finish_lookup(steady_time now);

  /// Logs the progress, and has the ends looked up again.
  void review(steady_time now);
  [[nodiscard]] std::string describe_front() const;

  consumer_engine& engine_;
  const bool has_error_handler_;
  bool is_reached_ = false;

  partition_map partitions_;
  std::deque<partition_map::iterator> queue_;
  /// The assignment_state::moves that the targets belong to.
  std::uint64_t moves_ = 0;
  /// While a member waits for further partitions: assignment_state::settled_since. Otherwise `never`.
  steady_time lacks_topic_since_ = never;

  /// Null unless one is in progress.
  std::shared_ptr<lookup> lookup_;
  steady_time next_lookup_ = never;
  error lookup_failure_;

  steady_time next_review_ = never;
  std::optional<std::int64_t> reviewed_lag_;
};

}  // namespace kafka::client
