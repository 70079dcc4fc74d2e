// SPDX-License-Identifier: Apache-2.0
#include "random/operations/polled_records.hpp"

#include <algorithm>

#include "random/frame/injection.hpp"
#include "random/frame/program.hpp"

namespace kafka::test {

void polled_records::judge_poll(const records& found) {
  std::map<std::int32_t, int> left;
  for (const record_view& record : found) ++left[record.partition()];
  for (const record_view& record : found) {
    const bool is_followed = --left[record.partition()] > 0;
    if (is_followed && !next_.contains(record.partition()) && injects(bug::lost)) continue;
    receive(record);
    if (!subscribes_ && injects(bug::repeated)) receive(record);
  }
}

void polled_records::judge_commit() {
  std::int64_t committed = cluster_.committed_offset(group_, "t", 0).value_or(0);
  if (next_.empty() && !cluster_.records("t", 0).empty() && injects(bug::premature))
    committed = cluster_.end_offset("t", 0);
  if (committed > 0 && has_unread_below(0, committed))
    broken("commit-beyond", {group_, " has committed offset ", committed, " at position ", next_[0]});
}

void polled_records::receive(const record_view& record) {
  std::int64_t& next = next_[record.partition()];
  const std::string what =
      joined({"offset ", record.offset(), " of partition ", record.partition(), " comes at position ", next});
  if (has_unread_below(record.partition(), record.offset())) broken("skipped-record", {what});
  if (record.offset() < next && !subscribes_) broken("repeated-record", {what});
  next = std::max(next, record.offset() + 1);
}

bool polled_records::has_unread_below(std::int32_t partition, std::int64_t offset) {
  const std::int64_t next = next_[partition];
  // Markers of transactions leave gaps.
  const auto is_unread = [&](const fake_record& one) { return one.offset >= next && one.offset < offset; };
  return offset > next && std::ranges::any_of(cluster_.records("t", partition), is_unread);
}

}  // namespace kafka::test
