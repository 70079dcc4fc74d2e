// SPDX-License-Identifier: Apache-2.0
// The way of records from the engine into the buffers of their partitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/buffer_pool.hpp"
#include "rdkafka/consume/assignment.hpp"

namespace kafka::rdkafka {

/// Also reports the ends of partitions, and keeps their watermarks current.
class feeder {
 public:
  feeder(consumer_context& context, assignment& partitions);

  /// Moves batches as far as the queues have room; on the engine's thread.
  void feed();
  /// Moves some batches on the thread that polls, if there is a backlog for its queue.
  [[nodiscard]] consumer_context::poll_outlook refill(queue& polled);
  /// All records before `end` are in the buffer. Called by the engine, inside feed() or refill().
  void on_end(const topic_partition& where, std::int64_t end);
  /// As after a seek, the application hears again of those that are at their end.
  void on_resumed(const assignment::partitions& which);
  void on_step(const client::actions& step, const client::cluster_view& view);
  /// Returns when to call it again.
  [[nodiscard]] steady_time tick(steady_time now);

 private:
  struct broker_fetches {
    steady_time answered_at{};
    steady_time had_records_at{};
  };

  /// Moves the batches of one poll of the engine. Returns false if it had nothing.
  [[nodiscard]] bool feed_once();
  void add(std::vector<client::record_chunk>& batches);
  void on_failure(consumed_partition& of, const error& why);
  void on_result(const client::fetched& result, std::int32_t leader, steady_time now);
  void report_ends();
  void refresh_watermarks(const assignment::partitions& all, steady_time now);

  consumer_context& context_;
  assignment& partitions_;
  const bool reports_ends_;
  const bool counts_bytes_;
  std::map<std::int32_t, broker_fetches> brokers_;
  /// Those that have reached their end, and may have left it since.
  std::set<consumed_partition*> at_end_;
  steady_time tick_at_{};
  int open_queries_ = 0;
  /// The current step has replaced the cluster. The engine drops the former cluster's records only after on_step().
  bool is_engine_outdated_ = false;
};

}  // namespace kafka::rdkafka
