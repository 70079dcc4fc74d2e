// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "bench/program/load/schedule.hpp"
#include "bench/program/load/workload.hpp"
#include "bench/program/system/resources.hpp"

namespace kafka::bench {

/// Measures all threads of the process from its construction on, so also the library's compression workers. It leaves
/// out an embedded cluster.
class cpu_meter {
 public:
  /// Raises the CPU figures of a phase, which has those of the clients' own threads.
  void complete(phase& ended, const workload& load) const;

 private:
  std::int64_t time_ = load_time();
  cpu_time process_ = process_cpu_time();
  std::map<std::string, thread_time> threads_ = times_by_thread();
};

}  // namespace kafka::bench
