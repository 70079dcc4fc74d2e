// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <kafka/consumer.hpp>

#include "cli/text/notice.hpp"

namespace kafka::cli {

/// Says once that an export may have aborted records. A consumer of uncommitted records cannot recognize them, but each
/// transaction leaves a gap in the offsets, where its marker is.
class gap_watch {
 public:
  explicit gap_watch(bool is_wanted) : is_active_(is_wanted) {}
  gap_watch(const gap_watch&) = delete;
  gap_watch& operator=(const gap_watch&) = delete;

  /// Call it for the result of every poll.
  void note(const records& batch) {
    if (!is_active_) return;
    for (const record_view& record : batch) {
      if (!last_ || last_->first.partition != record.partition() || last_->first.topic != record.topic())
        last_ = &*next_.try_emplace({std::string(record.topic()), record.partition()}, record.offset()).first;
      if (record.offset() > last_->second) return report(last_->first);
      last_->second = record.offset() + 1;
    }
  }

  /// Finds gaps after the last records.
  void finish(const consumer& reader) {
    for (const auto& [where, next] : next_) {
      if (is_active_ && reader.position_of(where) > next) report(where);
    }
  }

 private:
  void report(const topic_partition& where) {
    is_active_ = false;
    notice(
        "kafka-cli: consume: " + to_string(where) +
        " may have transactions, whose aborted records are printed too; --read-committed and kafka-cli copy omit them");
  }

  bool is_active_;
  std::map<topic_partition, std::int64_t> next_;
  decltype(next_)::value_type* last_ = nullptr;
};

}  // namespace kafka::cli
