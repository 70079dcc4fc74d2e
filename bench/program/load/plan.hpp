// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "bench/program/load/client_settings.hpp"
#include "bench/program/load/schedule.hpp"
#include "bench/program/load/stamp.hpp"
#include "bench/program/load/workload.hpp"
#include "bench/program/payload.hpp"

namespace kafka::bench {

struct run_topic {
  std::string name = {};
  std::uint32_t partitions = 0;
  std::vector<std::string> groups = {};
};

/// What all clients of a run share. Only the schedule and the counts of records change once they exist.
struct plan {
  const workload& load;
  const client_settings& clients;
  const payload& values;
  /// stamp::run
  std::uint32_t tag = 0;
  std::vector<run_topic> topics = {};
  bench::schedule schedule = {};
  /// The most that any phase may have.
  client_counts most_clients = load.clients();
  /// The producers of this process stop by themselves at the disk budget, even if the thread that watches it is late.
  std::atomic<std::uint64_t> records_allowed{UINT64_MAX};
  mutable std::atomic<std::uint64_t> records_accepted{0};

  /// Where a record has its stamp. Null if it cannot be one of this run.
  [[nodiscard]] const char* stamp_of(const record_view& record) const {
    if (!load.sample) return record.value().size() == values.size() ? record.value().data() : nullptr;
    const bytes_view found = record.headers().find(stamp::header_name).value_or(bytes_view());
    return found.size() == stamp::bytes ? found.data() : nullptr;
  }
};

}  // namespace kafka::bench
