// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/cpu_meter.hpp"

#include <algorithm>

namespace kafka::bench {

void cpu_meter::complete(phase& ended, const workload& load) const {
  const cpu_meter now;
  const double seconds = std::max(seconds_between(time_, now.time_), 0.01);
  // Unlike a sum over the threads, this includes workers that have ended meanwhile.
  double all =
      now.process_.user_seconds + now.process_.system_seconds - process_.user_seconds - process_.system_seconds;
  for (const auto& [id, used] : now.threads_) {
    const thread_time before = threads_.contains(id) ? threads_.at(id) : thread_time{};
    const double cpu = used.cpu_seconds - before.cpu_seconds;
    if (load.cluster_threads && load.cluster_threads->contains(id)) {
      all -= cpu;
      continue;
    }
    ended.busiest_thread = std::max(ended.busiest_thread, cpu / seconds);
    ended.cpu_wait = std::max(ended.cpu_wait, (used.wait_seconds - before.wait_seconds) / seconds);
  }
  if (!load.cluster_threads || !load.cluster_threads->empty()) ended.cpu_seconds = std::max(ended.cpu_seconds, all);
  ended.cpu_share = ended.cpu_seconds / seconds / load.cores;
  if (load.processes > 1) ended.busiest_process = static_cast<std::uint32_t>(load.index);
}

}  // namespace kafka::bench
