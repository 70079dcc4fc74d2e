// SPDX-License-Identifier: Apache-2.0
// The records of a sequential loop that wait for their retry or their dead letter.
#include <algorithm>
#include <utility>

#include "client/loops/sequential/current_poll.hpp"

namespace kafka::client {

bool poll_in_hand::has_failures() const {
  return std::ranges::any_of(parts_, [](const auto& one) { return one.second.has_failure; });
}

poll_in_hand::identity poll_in_hand::identity_of_last() const {
  const record_view& last = *last_received_;
  return {last.offset(), last.leader_epoch(), last.timestamp(), engine_.topic_of(last.to_topic_partition())};
}

setback* poll_in_hand::last_setback() {
  const auto found = current_->has_failure ? failures_.find(last_received_->to_topic_partition()) : failures_.end();
  return found != failures_.end() && found->second.which == identity_of_last() ? &found->second.state : nullptr;
}

bool poll_in_hand::admits() {
  if (control_.is_interrupted(stop())) return leave(), false;
  const topic_partition where = last_received_->to_topic_partition();
  const setback* const before = last_setback();
  if (before && after({}) < before->retry_at) return wait_for(failures_.at(where)), false;
  // A processor writes the letter itself. After an abort, it also repeats the records before the failed one.
  if (style_ == style::transactional) return true;
  if (before && before->letter) return settle(nullptr), false;
  if (before) return true;
  // The failed record is processed, or compaction or a truncation has removed it.
  failures_.erase(where);
  current_->has_failure = false;
  return true;
}

void poll_in_hand::set_back(const std::exception_ptr& thrown) {
  const setback* const before = last_setback();
  setback state = control_.judge(*last_received_, thrown, stop(), before ? before->count : failure_count());
  if (state.thrown) std::rethrow_exception(state.thrown);
  if (!state.waits) return leave();
  wait_for(
      failures_[last_received_->to_topic_partition()] = {std::move(state), identity_of_last(), current_->seek_version});
}

void poll_in_hand::wait_for(failed_record& failed) {
  const topic_partition where = last_received_->to_topic_partition();
  const bool was_gone = current_->is_gone;
  leave();
  look_at_ = {};
  // After a seek or a pause, the partition is not read anyway, or not here.
  if (was_gone || engine_.change_since_poll(where) != consumer_engine::partition_change::none) return;
  engine_.set_suspended({where}, true);
  failed.suspends = true;
  // If the handler has committed its record, only a rewind takes that back.
  if (engine_.standing_of(where).first_unprocessed > last_received_->offset()) return rewind(where);
  failed.is_polled = current_->is_kept = true;
  if (memory_.bytes() >= engine_.config().prefetch_bytes_max) return;
  std::vector<kept_batch> rest;
  std::size_t processed = current_->processed.count;
  for (const record_chunk& chunk : chunks_) {
    if (chunk.partition != where.partition || *chunk.topic != where.topic) continue;
    const std::size_t skipped = std::min(processed, chunk.count);
    processed -= skipped;
    if (skipped < chunk.count) rest.emplace_back(chunk, memory_).content.skip(skipped);
  }
  failed.rest = std::move(rest);
}

void poll_in_hand::rewind(const topic_partition& where) {
  const auto found = failures_.find(where);
  const bool stays = found != failures_.end() && found->second.seek_version == engine_.standing_of(where).seek_version;
  engine_.rewind(where);
  if (stays) found->second.seek_version = engine_.standing_of(where).seek_version;
}

void poll_in_hand::note_letters() {
  if (control_.take_written().empty()) return;
  for (auto& [where, failed] : failures_) {
    if (!failed.state.letter || !failed.state.letter->is_written) continue;
    look_at_ = failed.state.retry_at = {};
    const progress_mark end{std::get<0>(failed.which) + 1, std::get<1>(failed.which)};
    if (failed.is_polled)
      engine_.advance(where, failed.seek_version, {.received = end, .processed = end, .needs_commit = true});
  }
}

std::vector<record_chunk> poll_in_hand::take_due() {
  std::vector<record_chunk> out;
  note_letters();
  if (failures_.empty()) look_at_ = never;
  if (std::exchange(has_taken_due_, false) || failures_.empty()) return out;
  const steady_time now = after({});
  const std::uint64_t choices = engine_.choices();
  if (std::exchange(looked_at_choices_, choices) == choices && now < look_at_) return out;
  look_at_ = never;
  for (auto next = failures_.begin(); next != failures_.end();) {
    auto& [where, failed] = *next;
    if (going_.contains(where)) {
      ++next;
      continue;
    }
    const consumer_engine::standing standing = engine_.standing_of(where);
    const bool is_moved = std::exchange(failed.seek_version, standing.seek_version) != standing.seek_version;
    const bool is_due = failed.state.retry_at <= now;
    is_due ? failed.state.waits.reset() : void(look_at_ = std::min(look_at_, failed.state.retry_at));
    if ((is_due || is_moved) && std::exchange(failed.suspends, false)) {
      // Nothing is unprocessed any more after a seek, or if the topic was recreated.
      const bool is_wanted = !failed.rest.empty() && standing.first_unprocessed != INT64_MAX &&
                             engine_.change_since_poll(where) == consumer_engine::partition_change::none;
      for (kept_batch& one : std::exchange(failed.rest, {})) {
        if (is_wanted) out.push_back(std::move(one.content));
      }
      failed.is_polled = false;
      if (!is_wanted) rewind(where);
      engine_.set_suspended({where}, false);
    }
    // Only a processor's own aborts seek in its partitions.
    next = is_moved && style_ != style::transactional ? failures_.erase(next) : std::next(next);
  }
  has_taken_due_ = !out.empty();
  return out;
}

}  // namespace kafka::client
