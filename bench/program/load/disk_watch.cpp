// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/disk_watch.hpp"

#include <algorithm>

namespace kafka::bench {

disk_watch::disk_watch(plan& shared, admin& cluster)
    : shared_(shared), cluster_(cluster), budget_(shared.load, shared.topics, ask()) {}

std::vector<log_directory> disk_watch::ask() const {
  error untold;
  return cluster_.describe_log_dirs({}, untold);
}

void disk_watch::refresh(double written) {
  const std::int64_t now = load_time();
  if (answer_.valid()) {
    if (answer_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
    budget_.update(answer_.get(), written_at_question_);
    ++answers_;
    // A response lists all replicas of a broker, so asking a large cluster often would be a load of its own.
    next_question_ = now + std::clamp(50 * (now - asked_at_), nanoseconds_of(5), nanoseconds_of(60));
  }
  if (now < next_question_ && written - written_at_question_ <= budget_.room(written) / 8) return;
  written_at_question_ = written;
  asked_at_ = now;
  answer_ = std::async(std::launch::async, [this] { return ask(); });
}

bool disk_watch::follow(const totals& counts) {
  const auto written = static_cast<double>(counts.batch_bytes);
  // The first response may have timed out, or come before the replicas existed.
  if (budget_.watches_disks() || answers_ < 3) refresh(written);
  // A record in a producer's buffer will be written too: at worst uncompressed, and in a batch of its own.
  const double fitting = std::clamp(budget_.room(written) / (shared_.load.mean_record_bytes() + 75), 0.0, 1e18);
  shared_.records_allowed = counts.acknowledged + counts.failed + static_cast<std::uint64_t>(fitting);
  return shared_.records_accepted < shared_.records_allowed;
}

double disk_watch::records_left(const totals& counts) const {
  if (counts.acknowledged == 0 || counts.batch_bytes == 0) return disk_budget::unlimited;
  const auto written = static_cast<double>(counts.batch_bytes);
  return budget_.expected_room(written) / written * static_cast<double>(counts.acknowledged);
}

}  // namespace kafka::bench
