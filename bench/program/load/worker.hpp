// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <thread>
#include <utility>

#include <kafka/config.hpp>

#include "bench/program/histogram.hpp"
#include "bench/program/load/plan.hpp"
#include "bench/program/load/tally.hpp"

namespace kafka::bench {

/// A thread that runs some of the clients, and their figures. Only that thread may use it, unless a function says
/// otherwise.
class worker {
 public:
  struct latencies {
    histogram until_acknowledged;
    histogram until_read;
  };

  explicit worker(const plan& shared);
  worker(const worker&) = delete;
  worker& operator=(const worker&) = delete;
  ~worker() { stop(); }

  /// Any thread may call these three.
  [[nodiscard]] boost::asio::io_context& context() noexcept { return context_; }
  [[nodiscard]] totals published() const noexcept;
  /// Ends the thread. Handlers that wait are never called.
  void stop();

  [[nodiscard]] tally& figures() noexcept { return figures_; }
  /// Makes the totals of `figures` visible to other threads.
  void publish() noexcept;
  /// For the records that were due in a phase. Valid until the next take().
  [[nodiscard]] latencies& latencies_of(std::size_t phase) { return latencies_[phase]; }
  /// The figures of the last phase that has started, or of the first one.
  [[nodiscard]] phase& current_phase() { return figures_.phases[shared_.schedule.current().index]; }
  void note(const char* client, const error& failure, std::uint64_t times = 1);
  /// Makes a client report its Produce and Fetch requests.
  void observe(connection_config& config);
  /// Adds what brokers have throttled since the last call. `seen` is the client's memory of that. Returns
  /// whether any of them throttles now.
  template <class Brokers>
  bool note_throttling(const Brokers& brokers, std::map<std::int32_t, std::uint64_t>& seen) {
    bool now = false;
    for (const auto& [node, counts] : brokers) {
      now = now || counts.throttled;
      if (counts.throttle_ms == 0) continue;
      current_phase().brokers[node].throttle_ms += counts.throttle_ms - std::exchange(seen[node], counts.throttle_ms);
    }
    return now;
  }

  [[nodiscard]] tally take();

 private:
  void run();

  const plan& shared_;
  tally figures_;
  std::map<std::size_t, latencies> latencies_;
  std::atomic<std::uint64_t> due_flat_out_{0}, acknowledged_{0}, failed_{0}, unsent_{0}, read_{0}, skipped_{0},
      batch_bytes_{0};
  boost::asio::io_context context_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> running_{context_.get_executor()};
  std::thread thread_;
};

}  // namespace kafka::bench
