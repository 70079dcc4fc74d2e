// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <future>
#include <string>
#include <vector>

#include "bench/program/load/disk_budget.hpp"
#include "bench/program/load/tally.hpp"

namespace kafka::bench {

/// Keeps a disk_budget up to date, and turns it into a number of records that the producers may accept.
class disk_watch {
 public:
  /// Asks the brokers and waits for them. The destructor may wait too, unless `cluster` is closed.
  disk_watch(plan& shared, admin& cluster);

  /// Call it often; it does not wait. Returns false if the budget is used up.
  bool follow(const totals& counts);
  /// An estimate, from the size of the batches so far.
  [[nodiscard]] double records_left(const totals& counts) const;
  [[nodiscard]] std::string limit_text(const totals& counts) const {
    return budget_.limit_text(static_cast<double>(counts.batch_bytes));
  }
  [[nodiscard]] const disk_budget& budget() const noexcept { return budget_; }

 private:
  [[nodiscard]] std::vector<log_directory> ask() const;
  void refresh(double written);

  plan& shared_;
  admin& cluster_;
  disk_budget budget_;
  double written_at_question_ = 0;
  std::uint64_t answers_ = 0;
  std::int64_t asked_at_ = 0;
  std::int64_t next_question_ = 0;
  std::future<std::vector<log_directory>> answer_;
};

}  // namespace kafka::bench
