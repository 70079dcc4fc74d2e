// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/poll_in_hand.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// The common part of the loops of consumer::run. Stores the positions of handled records without waiting, and goes
/// back to records that were not handled.
class loop_progress {
 public:
  using error_handler = std::function<void(const error& failure)>;

  loop_progress(consumer_engine& engine, const error_handler& on_error);

  /// Throws if the membership has already ended.
  void begin() const;
  /// Handles the errors of a poll, and of commits before it. Errors that the loop can survive are reported. Others are
  /// thrown, and so are those that a person must fix if there is no error handler to report them to.
  void check(const error& failed_poll);
  /// Stores positions in the group, if there is one.
  void store(group::offsets::positions done);
  /// When offsets that did not move must be stored again: returns them. Only for callers that have handled everything
  /// before them.
  [[nodiscard]] group::offsets::positions due_again();
  /// The record at `to` is the next to be read; has no effect if the partition is gone. A loop that ends calls this
  /// for records that were polled and not handled. Otherwise close() would store a position behind them.
  void go_back(const topic_partition& partition, position to);
  /// The user has moved this partition: its new position is what to store, once it is known.
  void follow(const topic_partition& partition, group::offsets::positions& done) const;

 private:
  /// Outlives the loop, because a commit may be answered later.
  struct failed_commit {
    std::mutex mutex;
    error why;
  };

  consumer_engine& engine_;
  const error_handler& on_error_;
  steady_time again_at_;
  std::shared_ptr<failed_commit> failed_ = std::make_shared<failed_commit>();
};

/// Polls and passes the records to a handler, on one thread, until a stop is requested or the handler throws.
class consumer_loop {
 public:
  consumer_loop(consumer_engine& engine, std::stop_token stop, const loop_progress::error_handler& on_error);

  void run(const std::function<void(const record_view& record)>& handler);
  void run_batches(const std::function<void(const records& batch)>& handler);

 private:
  [[nodiscard]] bool must_stop() const noexcept { return stop_.stop_requested() || engine_.loops_stopped(); }
  /// Waits for records if there are none, and returns at most this many; may return none.
  records next(std::size_t records_max);
  void handle(const records& polled, const std::function<void(const record_view& record)>& handler);
  /// For use between records. From time to time, stores the positions of handled records and applies the group's
  /// changes.
  void keep_alive();
  /// These partitions go while some of their records may wait for the handler. Those records are no longer ours.
  void give_up(const std::vector<topic_partition>& which, bool may_store);
  /// The partitions of these records that are still ours, each with the position of its first record after the first
  /// `passed`, if there is one.
  [[nodiscard]] std::map<topic_partition, std::optional<position>> rest_of(const records& polled,
                                                                           std::size_t passed) const;
  /// If the user has moved, paused or deselected partitions: skips the records of `polled` after the first `passed`
  /// that are no longer wanted. Those of paused partitions are read again after they are resumed.
  void heed_choices(const records& polled, std::size_t passed);
  /// Goes back to the records of `polled` after the first `passed`, unless the user has moved their partition.
  void go_back(const records& polled, std::size_t passed);
  void store();

  consumer_engine& engine_;
  std::stop_token stop_;
  loop_progress progress_;
  poll_in_hand in_hand_;
  /// consumer_engine::choices() when they were last heeded.
  std::uint64_t choices_ = 0;
  /// Positions of handled records that are not stored yet, and the entry of the last record.
  group::offsets::positions done_;
  group::offsets::positions::value_type* last_ = nullptr;
};

/// Where the records of each partition end: the positions to store when all of them are handled.
[[nodiscard]] group::offsets::positions ends_of(const records& handled);

}  // namespace kafka::client
