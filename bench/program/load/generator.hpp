// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "bench/program/load/plan.hpp"
#include "bench/program/load/tally.hpp"

namespace kafka::bench {

/// By topic and partition.
using end_offsets = std::vector<std::vector<std::int64_t>>;

/// The producers and members of this process, on their threads. One thread uses it; its calls wait for those threads,
/// but only the closing ones for a broker.
class generator {
 public:
  /// The members start to join their groups. Throws kafka::error.
  explicit generator(const plan& shared);
  generator(const generator&) = delete;
  generator& operator=(const generator&) = delete;
  ~generator();

  [[nodiscard]] std::size_t threads() const noexcept;
  /// Does not wait, and may be slightly out of date.
  [[nodiscard]] totals glance() const;
  /// One tally for each thread.
  [[nodiscard]] std::vector<tally> take();

  /// Starts more clients, up to plan::most_clients, or lets members leave. Producers that a phase does not need stay
  /// idle. After a decrease, the numbers must not change again. Throws kafka::error.
  void set_clients(client_counts wanted);
  /// Call it after each change of the schedule.
  void follow_schedule();
  void pause_members(bool paused);
  [[nodiscard]] bool members_are_ready();
  /// Whether a broker holds up a client now, because of a quota.
  [[nodiscard]] bool is_throttled();
  /// See member::has_reached. With one process, each partition must also have a member.
  [[nodiscard]] bool members_have_reached(const end_offsets& ends, bool mark);

  /// See sender::close.
  void close_producers();
  void close_members(std::chrono::milliseconds timeout);
  /// Call it after both.
  [[nodiscard]] ledger make_ledger();

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace kafka::bench
