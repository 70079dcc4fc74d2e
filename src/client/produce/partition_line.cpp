// SPDX-License-Identifier: Apache-2.0
#include "client/produce/partition_line.hpp"

#include <algorithm>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

bool is_before(std::int32_t sequence, std::int32_t other) {
  return sequence != other && sequence_after(other, -sequence) <= INT32_MAX / 2;
}

bool may_hold_numbers(const batch_ptr& batch) {
  return batch->stamped() && batch->may_be_in_log();
}
bool has_doubtful_numbers(const batch_ptr& batch) {
  return batch->stamped() && batch->doubt != append_doubt::none;
}
/// Its request may still be applied.
bool may_take_numbers(const batch_ptr& batch) {
  return batch->stamped() && batch->maybe_written;
}

}  // namespace

producer_batch* partition_line::oldest_unreported() const noexcept {
  const auto found = std::find_if(line_.begin(), line_.end(), [](const batch_ptr& batch) { return !batch->reported; });
  return found == line_.end() ? nullptr : found->get();
}

batch_ptr partition_line::next() const noexcept {
  const auto found = std::find_if(line_.begin(), line_.end(),
                                  [](const batch_ptr& batch) { return !batch->reported && !batch->under_way; });
  return found == line_.end() ? nullptr : *found;
}

bool partition_line::may_send(std::int32_t in_flight_max) const noexcept {
  if (renumbering_is_due_) return false;
  const std::size_t limit = sequenced_ && !sequences_.established ? 1 : static_cast<std::size_t>(in_flight_max);
  return under_way_ < limit;
}

void partition_line::use(std::int64_t producer_id, std::int16_t epoch) noexcept {
  if (uses(producer_id, epoch)) return;
  if (std::any_of(line_.begin(), line_.end(), [](const batch_ptr& batch) { return batch->stamped(); })) return;
  sequences_ = {producer_id, epoch, 0, false};
}

void partition_line::send(producer_batch& batch, bool transactional) {
  KAFKA_ASSERT(!renumbering_is_due_, "after a failure, nothing is sent until all batches have responses");
  KAFKA_ASSERT(next().get() == &batch, "the oldest batch is sent first");
  KAFKA_ASSERT(!batch.stamped() || uses(batch.stamp.producer_id, batch.stamp.producer_epoch),
               "a batch keeps its epoch");
  if (sequenced_ && !batch.stamped()) {
    batch.stamp = {sequences_.producer_id, sequences_.epoch, sequences_.next, transactional};
    batch.sealed_bytes.stamp(batch.stamp);
    sequences_.next = sequence_after(sequences_.next, batch.record_count());
  }
  KAFKA_ASSERT(batch.sealed_bytes.header().base_sequence == batch.stamp.base_sequence, "a batch keeps its sequence");
  batch.under_way = true;
  ++under_way_;
}

void partition_line::ended(producer_batch& batch) noexcept {
  KAFKA_ASSERT(batch.under_way && under_way_ > 0, "each attempt to send a batch has one result");
  batch.under_way = false;
  --under_way_;
}

void partition_line::remove(const batch_ptr& batch) {
  // It is at the front, or near it. std::erase would pass all others.
  const auto found = std::find(line_.begin(), line_.end(), batch);
  if (found != line_.end()) line_.erase(found);
}

void partition_line::note_ahead(const producer_batch& batch) noexcept {
  const std::int32_t sequence = batch.stamp.base_sequence;
  if (!sequences_.ahead || is_before(*sequences_.ahead, sequence)) sequences_.ahead = sequence;
}

void partition_line::acknowledged(const batch_ptr& batch) {
  ended(*batch);
  const bool is_in_sequence = batch->stamped() && uses(batch->stamp.producer_id, batch->stamp.producer_epoch);
  if (is_in_sequence && line_.front() != batch) note_ahead(*batch);
  remove(batch);  // which may have been its last owner
  if (!is_in_sequence) return;
  sequences_.established = !sequences_.ahead || line_.empty() || !line_.front()->stamped() ||
                           !is_before(line_.front()->stamp.base_sequence, *sequences_.ahead);
  if (sequences_.established) sequences_.ahead.reset();
}

void partition_line::not_written(producer_batch& batch) {
  ended(batch);
  renumbering_is_due_ = true;
}

void partition_line::maybe_written(producer_batch& batch) {
  ended(batch);
  batch.maybe_written = true;
  renumbering_is_due_ = true;
}

bool partition_line::reported(const batch_ptr& batch) {
  batch->reported = true;
  if (batch->under_way) return false;
  if (batch->stamped()) {
    renumbering_is_due_ = true;
    return false;
  }
  remove(batch);
  return true;
}

void partition_line::replace(const batch_ptr& batch, const std::vector<batch_ptr>& parts, bool same_numbers) {
  KAFKA_ASSERT(!batch->under_way && !batch->maybe_written, "a batch that may have been written is not split");
  const auto at = std::find(line_.begin(), line_.end(), batch);
  if (at == line_.end()) return;
  protocol::producer_stamp stamp = batch->stamp;
  for (const batch_ptr& part : parts) {
    if (batch->doubt != append_doubt::none) part->doubt = append_doubt::part;
    if (!batch->stamped()) continue;
    part->stamp = stamp;
    part->sealed_bytes.stamp(stamp);
    stamp.base_sequence = sequence_after(stamp.base_sequence, part->record_count());
  }
  if (batch->stamped() && !same_numbers) {
    if (!recut_at_) recut_at_ = batch->stamp.base_sequence;
    renumbering_is_due_ = true;
  }
  line_.insert(line_.erase(at), parts.begin(), parts.end());
}

void partition_line::out_of_sequence() noexcept {
  lose_numbers();
  log_lacks_batches_ = !line_.empty() && line_.front()->doubt != append_doubt::part;
}

void partition_line::renumber_from(std::size_t index, std::int32_t sequence) {
  for (std::size_t at = index; at < line_.size(); ++at) line_[at]->stamp = {};
  sequences_.next = sequence;
}

partition_line::gaps partition_line::release_reported(std::vector<batch_ptr>& released) {
  const std::optional<std::int32_t> recut = std::exchange(recut_at_, std::nullopt);
  gaps out;
  std::vector<batch_ptr> kept;
  for (batch_ptr& batch : line_) {
    const bool open_end = batch->reported && batch->stamped();
    if (open_end && batch->may_be_in_log()) {
      out.is_unknown = true;
      if (!kept.empty()) note_ahead(*batch);
    }
    const bool is_recut = recut && batch->stamped() && batch->stamp.base_sequence == *recut;
    if (!out.hole && (is_recut || (open_end && !batch->may_be_in_log()))) {
      out.hole = batch->stamp.base_sequence;
      out.behind_hole = kept.size();
    }
    (batch->reported ? released.emplace_back() : kept.emplace_back()) = std::move(batch);
  }
  line_ = std::move(kept);
  return out;
}

void partition_line::end_sequence(bool (*is_lost)(const batch_ptr&), std::vector<batch_ptr>& lost) {
  for (const batch_ptr& batch : line_) {
    if (is_lost(batch)) lost.push_back(batch);
  }
  std::erase_if(line_, is_lost);
  renumber_from(0, 0);
  sequences_ = {};
  by_name_ = false;
}

partition_line::renumbering partition_line::renumber() {
  KAFKA_ASSERT(under_way_ == 0, "no batch in flight is renumbered");
  renumbering out;
  out.producer_id = sequences_.producer_id;
  out.epoch = sequences_.epoch;
  renumbering_is_due_ = false;
  const bool numbers_lost = std::exchange(numbers_lost_, false);
  const bool log_lacks_batches = std::exchange(log_lacks_batches_, false);
  const bool restarts = std::exchange(restarting_, false);
  const bool revisits = std::exchange(revisiting_, false);
  const bool changes_cluster = std::exchange(changes_cluster_, false);
  const gaps left = release_reported(out.released);
  if (!sequenced_) return out;
  if (revisits || changes_cluster) {
    const auto may_be_there = [](const batch_ptr& batch) { return batch->may_be_in_log(); };
    end_sequence(revisits ? +may_be_there : +[](const batch_ptr&) { return false; }, out.lost);
    out.wants_epoch = !changes_cluster;
    return out;
  }
  if (restarts) begin_anew();
  const auto behind_hole = line_.begin() + static_cast<std::ptrdiff_t>(left.behind_hole);
  const bool is_broken = left.is_unknown || (left.hole && std::any_of(behind_hole, line_.end(), may_hold_numbers));
  if (restarts && !by_name_) {  // the new log is empty, so renumbered records cannot become duplicates
    renumber_from(0, 0);
    sequences_.ahead.reset();
  } else if (is_broken && !numbers_lost && std::ranges::any_of(line_, has_doubtful_numbers)) {
    begin_anew();  // the response to the next batch shows whether the sequence has a gap
  } else if (is_broken || numbers_lost) {
    end_sequence(log_lacks_batches ? may_take_numbers : may_hold_numbers, out.lost);
    out.wants_epoch = true;
  } else if (left.hole) {
    KAFKA_ASSERT(std::none_of(behind_hole, line_.end(), may_hold_numbers),
                 "a batch that may have been written is not renumbered");
    renumber_from(left.behind_hole, *left.hole);
  }
  return out;
}

}  // namespace kafka::client
