// SPDX-License-Identifier: Apache-2.0
#include "random/consuming/expected_positions.hpp"

#include "random/frame/faults.hpp"

namespace kafka::test {
namespace {

std::string place_of(const record_view& record) {
  return joined({"offset ", record.offset(), " of partition ", record.partition()});
}

}  // namespace

expected_positions::reading* expected_positions::judge_arrival(const record_view& record) {
  const auto found = assigned_.find(record.partition());
  if (found == assigned_.end() || found->second.is_paused) {
    broken("unwanted-record", {place_of(record)});
    return nullptr;
  }
  reading& state = found->second;
  if (history_.is_aborted(number_in(record.value()))) broken("aborted-visible", {place_of(record)});
  if (record.offset() < state.next) broken("repeated-record", {place_of(record), " comes at position ", state.next});
  return &state;
}

void expected_positions::receive(const record_view& record) {
  reading* const state = judge_arrival(record);
  if (!state) return;
  if (skips(record.partition(), record.offset()))
    broken("skipped-record", {place_of(record), " comes at position ", state->next});
  state->next = record.offset() + 1;
}

void expected_positions::receive_in_any_order(const record_view& record) {
  if (reading* const state = judge_arrival(record)) state->processed.insert(record.offset());
}

void expected_positions::judge_position(const char* what, std::int32_t partition, std::int64_t offset) const {
  const std::int64_t next = assigned_.at(partition).next;
  if (offset < next || skips(partition, offset))
    broken("wrong-position", {what, " of partition ", partition, " is ", offset, ", not ", next});
}

std::optional<std::int64_t> expected_positions::first_due(std::int32_t partition) const {
  const reading& state = assigned_.at(partition);
  for (const fake_record& one : history_.visible(partition)) {
    if (one.offset >= state.next && !state.processed.contains(one.offset)) return one.offset;
  }
  return std::nullopt;
}

bool expected_positions::skips(std::int32_t partition, std::int64_t offset) const {
  return offset > assigned_.at(partition).next && first_due(partition).value_or(offset) < offset;
}

}  // namespace kafka::test
