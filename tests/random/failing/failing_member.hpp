// SPDX-License-Identifier: Apache-2.0
// A member whose handlers fail, and that leaves retries, dead letters and its stop to its loop.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <stop_token>
#include <string>

#include <kafka/config.hpp>
#include <kafka/producer.hpp>

#include "random/failing/attempt_book.hpp"

namespace kafka::test {

struct failing_setup {
  program_cluster& cluster;
  const failing_plan& plan;
  attempt_book& book;
  /// From 1 on.
  int number;
  /// No two members with the same slot run at the same time. Processors derive their transactional id from it.
  int slot;
  /// A reliable member neither stalls, nor stops by itself, nor crashes.
  bool is_reliable;
  /// The injected bug: it ignores the plan's letter_allowance.
  bool floods = false;
};

/// What all loops have in common, and the judge of their stops. Thread-safe.
class failing_member {
 public:
  virtual ~failing_member() = default;

  /// Runs the loop until it is stopped or fails, and closes the client or crashes.
  void live();
  void stop(const char* caller);
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] bool has_had_partitions() const { return has_had_partitions_; }
  [[nodiscard]] int slot() const { return setup_.slot; }

 protected:
  explicit failing_member(const failing_setup& setup);

  /// One call of the loop. Returns the error that has ended it.
  [[nodiscard]] virtual error run() = 0;
  virtual void stop_loop() = 0;
  virtual error close() = 0;

  /// How many times the member catches up before it runs its loop.
  [[nodiscard]] static int catch_ups() { return one_of({0, 0, 0, 1, 2}); }
  /// Returns `has_arrived`, the result of a catch_up that began when the partitions ended at `due`.
  [[nodiscard]] bool judge_catch_up(bool has_arrived, const partition_ends& due);

  /// A handler is called.
  void begin(std::span<const int> numbers);
  /// How long the handler works on this record.
  [[nodiscard]] millis time_for(const record_view& record);
  /// How long a handler works before it looks at its token again.
  [[nodiscard]] millis step_of(millis left) const { return takes_token_ ? std::min(left, 100ms) : left; }
  /// Whether the token is triggered.
  [[nodiscard]] bool must_give_up(const std::stop_token& stop);
  /// A handler that gives up may return or throw.
  void give_up(int number) const;
  /// The work of a blocking handler. Returns false or throws if it gives up, and throws if it fails.
  [[nodiscard]] bool work_on(const record_view& record, const std::stop_token& stop);
  void finish(std::span<const int> numbers);
  void report(const error& problem);
  /// `limit` after the stop, this must not happen any more.
  void judge_delay(const char* kind, const char* what, millis limit);

  const failing_setup setup_;
  const std::string name_ = joined({"member ", setup_.number});
  const bool takes_token_ = chance(35);
  consumer_config config_;
  /// How many handlers may run at a time, and how many threads may be about to call one.
  std::size_t concurrency_ = 1;
  int threads_ = 1;

 private:
  /// Sets `config_.on_failure`, with a producer for the letters unless the loop is a processor.
  void set_policy();
  void maybe_stop(const char* caller, int percent, bool is_in_loop);

  const bool stops_itself_ = !setup_.is_reliable && chance(30);
  std::atomic<int> stalls_ = setup_.is_reliable ? 0 : one_of({0, 1, 3});
  std::atomic<bool> has_ended_ = false;
  std::atomic<bool> has_had_partitions_ = false;
  std::optional<producer> letter_writer_;
  std::mutex mutex_;
  /// According to the listener.
  std::set<std::int32_t> owned_;
  /// When the first stop had returned, and how many handlers were possibly being called then.
  std::optional<millis> stopped_at_;
  int starts_left_ = 0;
};

[[nodiscard]] std::unique_ptr<failing_member> make_failing_consumer(const failing_setup& setup);
[[nodiscard]] std::unique_ptr<failing_member> make_failing_async_consumer(const failing_setup& setup);
[[nodiscard]] std::unique_ptr<failing_member> make_failing_processor(const failing_setup& setup);
[[nodiscard]] std::unique_ptr<failing_member> make_failing_async_processor(const failing_setup& setup);

}  // namespace kafka::test
