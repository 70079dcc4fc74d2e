// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/current_poll.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

namespace {

bool is_same_partition(const record_chunk& one, const record_chunk& other) noexcept {
  return one.partition == other.partition && one.topic == other.topic;
}

}  // namespace

current_poll::current_poll(consumer_engine& engine, loop_control& control, style how,
                           std::function<bool()> is_on_strand)
    : engine_(engine),
      control_(control),
      style_(how),
      is_on_strand_(std::move(is_on_strand)),
      keep_alive_interval_(std::min(std::chrono::milliseconds(100), engine.config().max_poll_interval / 10)),
      failures_(engine, control, how),
      scope_(std::in_place, engine, *this, how, control.signals()) {}

// --- the beginning and the end of a poll

error current_poll::begin(std::vector<record_chunk> polled) try {
  KAFKA_ASSERT(partitions_.empty(), "a poll ends before the next one begins");
  const std::lock_guard lock(mutex_);
  for (std::size_t index = 0; index < polled.size(); ++index) {
    const record_chunk& chunk = polled[index];
    const bool continues_run = index > 0 && is_same_partition(polled[index - 1], chunk);
    if (!continues_run) runs_.push_back({&add_partition(chunk), 0});
    runs_.back().count += chunk.count;
    runs_.back().of->count += chunk.count;
  }
  chunks_ = polled;
  records_ = records(std::move(polled));
  schedule_next_keep_alive();
  return {};
} catch (const std::bad_alloc&) {
  end();
  return {client_errc::out_of_memory, "passing records to the handler; the loop reads them again"};
}

current_poll::polled_partition& current_poll::add_partition(const record_chunk& chunk) {
  auto& [where, one] = *partitions_.try_emplace({*chunk.topic, chunk.partition}).first;
  one.seek_version = engine_.seek_version_of(where);
  one.has_failure = failures_.contains(where);
  one.stop = control_.token_of(where);
  return one;
}

void current_poll::end() {
  stalls_from_.store(never, std::memory_order_relaxed);
  if (engine_.change_count() != applied_change_count_) apply_partition_changes();
  report_to_engine();
  for (const auto& [where, one] : partitions_) {
    if (one.needs_rewind()) failures_.rewind(where);
    if (one.processed.count > 0) failures_.remove_before(where, one.processed.end.offset);
  }

  const std::lock_guard lock(mutex_);
  records_ = {};
  chunks_ = {};
  partitions_.clear();
  runs_.clear();
  next_run_ = 0;
  left_in_run_ = 0;
}

void current_poll::detach() {
  failures_.apply_written_letters();
  scope_.reset();
}

void current_poll::schedule_next_keep_alive() noexcept {
  keep_alive_at_ = std::chrono::steady_clock::now() + keep_alive_interval_;
  stalls_from_.store(keep_alive_at_, std::memory_order_relaxed);
}

// --- one record at a time

void current_poll::begin_run(const record_view& first) noexcept {
  KAFKA_ASSERT(next_run_ < runs_.size(), "each record of a poll is received once");
  const run& next = runs_[next_run_++];
  partition_ = next.of;
  left_in_run_ = next.count;
  if (partition_->received.count == 0) partition_->processed.end = {first.offset(), first.leader_epoch()};
}

const failed_record* current_poll::previous_failure() const {
  if (!partition_->has_failure) return nullptr;
  return failures_.find(*record_);
}

bool current_poll::receive_after_failure() {
  const failed_record* const waiting = previous_failure();
  if (!waiting) {
    // After an abort, a processor repeats the records before the failed one, so that one may still come.
    if (style_ == style::transactional) return true;
    // The failed record is processed, or compaction or a truncation has removed it.
    failures_.remove(record_->to_topic_partition());
    partition_->has_failure = false;
    return true;
  }
  switch (waiting->next_step(after({}))) {
    case failed_record::step::wait:
      postpone_until_due();
      return false;
    case failed_record::step::mark_processed:
      on_letter_written();
      return false;
    case failed_record::step::send_letter:
      KAFKA_ASSERT(style_ == style::transactional, "only a processor sends dead letters itself");
      break;
    case failed_record::step::call_handler:
      break;
  }
  return true;
}

void current_poll::on_unfinished(const std::exception_ptr& thrown) {
  failure_count count;
  if (const failed_record* const before = previous_failure()) count = before->count();

  unfinished_outcome outcome = control_.on_unfinished(*record_, thrown, stop(), count);
  if (outcome.fatal) std::rethrow_exception(outcome.fatal);
  if (!outcome.waiting) return leave_unprocessed();
  failures_.add(*record_, std::move(*outcome.waiting), partition_->seek_version);
  postpone_until_due();
}

void current_poll::postpone_until_due() {
  const topic_partition where = record_->to_topic_partition();
  const bool was_skipped = partition_->rest != remainder::deliver;
  leave_unprocessed();
  failures_.check_soon();

  // If the handler has moved or paused the partition, the next poll does not return this record anyway.
  if (was_skipped) return;
  if (engine_.change_since_poll(where) != consumer_engine::partition_change::none) return;

  if (failures_.suspend(where) == failed_partitions::reread_by::caller) return;
  // This comes first, because keeping the records may throw.
  partition_->rest = remainder::retry_later;
  failures_.keep(where, chunks_, partition_->processed.count);
}

void current_poll::leave_unprocessed() {
  partition_->received = partition_->processed;
  // This comes first, because only the progress of partitions that are not skipped is reported.
  if (engine_.change_count() != applied_change_count_) {
    apply_partition_changes();
  } else {
    // In an outage, a record fails in each partition of the poll. So the others are left out.
    const std::lock_guard lock(mutex_);
    report_partition(record_->to_topic_partition(), *partition_);
  }
  partition_->skip_rest();
}

// --- several records as one batch

std::shared_ptr<iteration_mark> current_poll::watch_iteration() {
  return iteration_mark::attach_to(records_);
}

void current_poll::mark_received_processed() noexcept {
  for (auto& [where, one] : partitions_) one.processed = one.received;
}

void current_poll::mark_first_processed(std::size_t count) {
  records::iterator record = records_.begin();
  for (const auto& [of, length] : runs_) {
    const std::size_t in_run = std::min(length, count);
    count -= in_run;
    for (std::size_t index = 0; index < in_run; ++index) {
      const bool has_unprocessed = of->processed.count < of->received.count;
      if (has_unprocessed && record->offset() >= of->processed.end.offset) of->processed.extend(*record);
      ++record;
    }
  }

  std::vector<polled_partition*> unfinished;
  for (auto& [where, one] : partitions_) {
    if (one.processed.count == one.received.count) continue;
    one.received = one.processed;
    unfinished.push_back(&one);
  }
  // This comes first, because it reports the progress only of partitions that are not skipped.
  apply_partition_changes();
  for (polled_partition* const one : unfinished) one->skip_rest();
}

void current_poll::go_back(cursor to) {
  for (auto& [where, one] : partitions_) one.received = one.processed;
  next_run_ = to.next_run;
  left_in_run_ = to.left_in_run;
  if (left_in_run_ > 0) partition_ = runs_[next_run_ - 1].of;
  report_to_engine();
}

// --- progress

bool current_poll::is_on_loop_thread() const {
  if (is_on_strand_) return is_on_strand_();
  return std::this_thread::get_id() == thread_;
}

void current_poll::report_progress() {
  if (!is_on_loop_thread()) return report_from_other_thread();
  report_to_engine();
  if (engine_.change_count() == applied_change_count_) return;
  // Check for seeks now, and skip the remaining records of those partitions. The handler may be about to unassign a
  // partition in which it has called seek, and the seek could not be detected afterwards.
  for (auto& [where, one] : partitions_) {
    if (engine_.change_since_poll(where) == consumer_engine::partition_change::moved) one.skip_rest();
  }
}

void current_poll::report_from_other_thread() {
  const std::lock_guard lock(mutex_);
  for (auto& [where, one] : partitions_) {
    const record_view* const last = one.unreported.exchange(nullptr);
    if (!last) continue;
    const progress_mark end{last->offset() + 1, last->leader_epoch()};
    engine_.advance(where, one.seek_version, {.received = end, .processed = end, .needs_commit = true});
  }
}

void current_poll::report_to_engine() {
  const std::lock_guard lock(mutex_);
  for (auto& [where, one] : partitions_) report_partition(where, one);
}

void current_poll::report_partition(const topic_partition& where, polled_partition& one) {
  const bool has_received = one.reported_received != one.received.count;
  const bool has_processed = one.reported_processed != one.processed.count;
  one.unreported.store(nullptr, std::memory_order_relaxed);
  one.reported_received = one.received.count;
  if (one.rest != remainder::deliver) return;
  if (!has_received && !has_processed) return;

  progress_report report{.needs_commit = has_processed};
  if (one.received.count < one.count) report.received = one.received.end;
  if (one.processed.count < one.count) report.processed = one.processed.end;
  const bool is_assigned = engine_.advance(where, one.seek_version, std::move(report));
  if (is_assigned) one.reported_processed = one.processed.count;
}

std::vector<stall> current_poll::slow_handlers(steady_time now) {
  const steady_time from = stalls_from_.load(std::memory_order_relaxed);
  if (from == never) return {};
  if (now - from < slow_handler) return {};

  const auto duration = std::chrono::floor<std::chrono::milliseconds>(now - from);
  const error why(client_errc::timed_out, "the loop has not finished a record");
  std::vector<stall> out;
  for (const topic_partition& where : engine_.unprocessed_partitions())
    out.push_back({where, duration, why.with_partition(where)});
  return out;
}

// --- seeks, pauses and changes of the assignment

void current_poll::apply_partition_changes() {
  using partition_change = consumer_engine::partition_change;
  applied_change_count_ = engine_.change_count();
  report_to_engine();
  for (auto& [where, one] : partitions_) {
    if (one.rest != remainder::deliver) continue;
    const partition_change change = engine_.change_since_poll(where);
    if (change == partition_change::none) continue;
    one.skip_rest();
    // The engine takes no report for a partition that the handler has unassigned, so its last records need a commit.
    const bool has_unreported = one.reported_processed < one.processed.count;
    if (change == partition_change::deselected && has_unreported) engine_.commit_unassigned(where, one.processed.end);
  }
}

revocation_step current_poll::prepare_revocation(const std::vector<topic_partition>& partitions, bool may_commit) {
  if (revocation_since_ == never) revocation_since_ = after({});
  const revocation_step step =
      control_.check_revocation(partitions, revocation_since_, may_commit, /*has_running_handlers=*/false);
  // Their stop tokens are triggered, so each record that is polled meanwhile would be skipped and fetched again.
  if (step != revocation_step::give_up) failures_.suspend_revoked(partitions);
  return step;
}

void current_poll::give_up(const std::vector<topic_partition>& partitions, bool /*may_commit*/) {
  revocation_since_ = never;
  report_to_engine();
  failures_.apply_written_letters();
  for (const topic_partition& where : partitions) {
    failures_.remove(where);
    if (const auto found = partitions_.find(where); found != partitions_.end()) found->second.skip_rest();
  }
  failures_.resume_revoked();
}

}  // namespace kafka::client
