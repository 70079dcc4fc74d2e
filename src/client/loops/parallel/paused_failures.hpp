// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/loops/failed_record.hpp"
#include "client/progress/failure_rules.hpp"

namespace kafka::client {

/// The attempts of one partition's failed records across a pause. A parallel loop drops the records of a paused
/// partition, and reads them again after the application has resumed it.
class paused_failures {
 public:
  [[nodiscard]] bool empty() const noexcept { return records_.empty(); }

  /// Call it at each pause. Forgets the records before `first_unfinished`, or all of them if the application has
  /// called seek since the last pause.
  void remove_outdated(std::uint64_t seek_version, std::int64_t first_unfinished) {
    if (seek_version != seek_version_) records_.clear();
    std::erase_if(records_, [&](const auto& one) { return one.first.first < first_unfinished; });
  }
  void add(const record_view& record, const failed_record& waiting) {
    const steady_time backoff_end = waiting.letter() ? steady_time() : waiting.due_at();
    records_[key_of(record)] = {waiting.count(), backoff_end};
  }
  /// The seek version under which the records will be read again.
  void set_seek_version(std::uint64_t seek_version) noexcept { seek_version_ = seek_version; }

  /// What the failures before the pause have used up, for a record that has now failed again.
  [[nodiscard]] failure_count count_of(const record_view& record, std::uint64_t seek_version, steady_time now) const {
    if (seek_version != seek_version_) return {};
    const auto found = records_.find(key_of(record));
    if (found == records_.end()) return {};
    failure_count count = found->second.count;
    // After a short pause, the handler is called before the backoff has ended. That uses up no further attempt.
    if (now < found->second.backoff_end && count.attempts > 0) --count.attempts;
    return count;
  }

 private:
  /// The timestamp tells a record from one that has replaced it at its offset.
  using key = std::pair<std::int64_t, timestamp_ms>;
  struct failure {
    failure_count count;
    steady_time backoff_end;
  };

  [[nodiscard]] static key key_of(const record_view& record) { return {record.offset(), record.timestamp()}; }

  std::uint64_t seek_version_ = 0;
  std::map<key, failure> records_;
};

}  // namespace kafka::client
