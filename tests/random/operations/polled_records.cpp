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
    if (is_followed && !reached_.contains(record.partition()) && injects(bug::lost)) continue;
    receive(record);
    if (!subscribes_ && injects(bug::repeated)) receive(record);
  }
}

void polled_records::judge_commit() {
  std::int64_t committed = cluster_.committed_offset(group_, "t", 0).value_or(0);
  if (reached_.empty() && !cluster_.records("t", 0).empty() && injects(bug::premature))
    committed = cluster_.end_offset("t", 0);
  if (committed > 0 && has_records(0, reached_[0], committed))
    broken("commit-beyond", {group_, " has committed offset ", committed, ", but handlers have reached ", reached_[0]});
}

void polled_records::judge_position(std::int64_t position) {
  if (has_records(0, next_[0], position)) broken("wrong-position", {group_, " is at ", position, ", not ", next_[0]});
}

std::int64_t polled_records::any_earlier_offset() {
  return between(0, static_cast<int>(next_[0]));
}

void polled_records::sought(std::int64_t offset) {
  if (!subscribes_) next_[0] = offset;
}

void polled_records::receive(const record_view& record) {
  std::int64_t& next = next_[record.partition()];
  const std::string what =
      joined({"offset ", record.offset(), " of partition ", record.partition(), " comes at position ", next});
  if (has_records(record.partition(), next, record.offset())) broken("skipped-record", {what});
  if (record.offset() < next && !subscribes_) broken("repeated-record", {what});
  next = std::max(next, record.offset() + 1);
  reached_[record.partition()] = std::max(reached_[record.partition()], next);
}

bool polled_records::has_records(std::int32_t partition, std::int64_t from, std::int64_t to) const {
  // Markers of transactions leave gaps.
  const auto is_inside = [&](const fake_record& one) { return one.offset >= from && one.offset < to; };
  return to > from && std::ranges::any_of(cluster_.records("t", partition), is_inside);
}

}  // namespace kafka::test
