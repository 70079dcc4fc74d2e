// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "bench/program/load/client_settings.hpp"

namespace kafka::bench {

/// How the processes of a run wait for each other: each writes the steps that it has reached to a topic with one
/// partition, and reads those of all.
class team {
 public:
  enum class step : char {
    joined = 'j',   ///< with a random number, by which a process recognizes its own
    agreed = 'a',   ///< with a checksum of the workload
    created = 'c',  ///< the first process has created the topics; with the run's tag
    ready = 'r',    ///< with the time
    sent = 's',
    read = 'e',
    left = 'l',
    stopped = 'x',  ///< interrupted, or failed
  };

  /// The topic must exist.
  team(const workload& load, const client_settings& clients, std::string topic);

  /// Does not wait.
  void announce(step reached, std::int64_t value = 0);
  /// Reads what has arrived, without waiting.
  void listen();
  /// By process: the first value that it announced with this step.
  [[nodiscard]] const std::map<std::uint64_t, std::int64_t>& announced(step reached) { return announced_[reached]; }
  [[nodiscard]] bool all_have(step reached) { return announced(reached).size() == load_.processes; }
  /// `process 2`, `process 2 and 3 more`: those that have not reached the step.
  [[nodiscard]] std::string missing(step reached);
  /// Waits until the announcements are written.
  void flush(std::chrono::milliseconds timeout) { (void)producer_.flush(timeout); }

 private:
  const workload& load_;
  std::string topic_;
  std::map<step, std::map<std::uint64_t, std::int64_t>> announced_;
  producer producer_;
  consumer consumer_;
};

}  // namespace kafka::bench
