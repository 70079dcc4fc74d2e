// SPDX-License-Identifier: Apache-2.0
// The part of consumer_engine that tracks which records the application has received and processed, and that lets loops
// report their progress to the partition_table.
#include <utility>

#include "base/assertion.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/progress/shutdown_rule.hpp"

namespace kafka::client {

consumer_engine::loop_scope::loop_scope(consumer_engine& engine, record_loop& loop, record_loop::style style,
                                        std::shared_ptr<loop_signals> signals)
    : engine_(engine), transactions_(engine.config_.group_id, [&engine] { engine.stop_holding_commits(); }) {
  const std::lock_guard attaching(engine_.loop_mutex_);
  const auto guard = engine_.lock();
  KAFKA_ASSERT(!engine_.loop_, "a consumer runs one loop at a time");
  engine_.end_processing(next_step::loop);
  engine_.rewind_all();
  engine_.partitions_.begin_loop();
  engine_.loop_ = &loop;
  engine_.loop_style_ = style;
  engine_.loop_failure_ = {};
  engine_.signals_ = std::move(signals);
  engine_.watches_loop_ = engine_.signals_->is_watched;
  if (engine_.watches_loop_) engine_.runtime_->wake();
  engine_.budget_->set_shared(style == record_loop::style::parallel);
  engine_.schedule_.begin_loop(style != record_loop::style::transactional && !engine_.config_.group_id.empty(),
                               after({}));
  engine_.commit_first_positions();
}

consumer_engine::loop_scope::~loop_scope() {
  engine_.update_progress();
  const std::lock_guard detaching(engine_.loop_mutex_);
  const auto guard = engine_.lock();
  engine_.end_renewal();
  engine_.rewind_all();
  engine_.post_loop_commit(engine_.partitions_.take_uncommitted());
  engine_.schedule_.end_loop(after({}));
  engine_.loop_ = nullptr;
  engine_.signals_.reset();
  engine_.watches_loop_ = engine_.is_postponed_ = false;
  engine_.wakes_after_fetches_ = false;
  engine_.budget_->set_shared(false);
  engine_.set_saturated(false);
  (void)engine_.partitions_.set_suspended(engine_.partitions_.all(), false);
  engine_.fetched_.look_again();
  // Without a loop, nothing may call pace_fetching() again, for example after a seek has dropped what is queued.
  event::partitions_paused released{{}, false};
  for (auto& [where, one] : engine_.partitions_) {
    if (std::exchange(one.is_paused_for_memory, false) && !one.paused) released.partitions.push_back(where);
  }
  if (!released.partitions.empty()) engine_.runtime_->post(std::move(released));
  engine_.metrics_.set_load(0, false, std::chrono::steady_clock::now());
}

void consumer_engine::wake_loop_now() {
  const std::shared_ptr<loop_signals> loop = signals();
  if (loop && !loop->has_results.exchange(true)) wake_loop();
}

void consumer_engine::watch_loop() {
  constexpr std::chrono::milliseconds interval{20};
  const std::shared_ptr<loop_signals> loop = signals();
  if (!loop) return;
  const steady_time now = after({});
  if (loops_stopped()) loop->stop_all(now);
  if (now >= stop_deadline(config_, loop->stopped_at()) && !is_rebalancing()) commit_loop_now();
  runtime_->wake_at(now + interval);
}

consumer_engine::standing consumer_engine::standing_of(const topic_partition& partition) const {
  return read(partition, [this](const assigned_partition& one) {
    const auto first = partitions_.progress_of(one, progress_stage::processed);
    return standing{one.seek_version, first && partitions_.has_unprocessed(one) ? first->offset : INT64_MAX};
  });
}

std::vector<topic_partition> consumer_engine::unprocessed_partitions() const {
  std::vector<topic_partition> out;
  const auto guard = lock();
  for (const auto& [where, one] : partitions_) {
    if (partitions_.has_unprocessed(one)) out.push_back(where);
  }
  return out;
}

void consumer_engine::withdraw_last_poll() {
  const auto guard = lock();
  if (!loop_) partitions_.withdraw(partitions_.all());
}

void consumer_engine::update_progress() {
  const std::lock_guard attached(loop_mutex_);
  if (loop_) loop_->report_progress();
}

void consumer_engine::rewind_locked(const topic_partition& partition) {
  const assigned_partition* const moved = partitions_.rewind(partition);
  if (moved && moved->at.offset) fetch_from(partition, *moved, position::at(*moved->at.offset, moved->at.leader_epoch));
}

void consumer_engine::rewind_all() {
  for (const auto& [where, one] : partitions_) rewind_locked(where);
  partitions_.mark_received();
}

records consumer_engine::receive(std::vector<record_chunk> polled) {
  const auto guard = lock();
  topic_partition where;
  bool is_wanted = false;
  std::erase_if(polled, [&](const record_chunk& chunk) {
    if (where.partition == chunk.partition && where.topic == *chunk.topic) return !is_wanted;
    where = {*chunk.topic, chunk.partition};
    is_wanted = partitions_.change_since_poll(where) == partition_change::none && !partitions_.find(where)->is_revoked;
    if (!is_wanted) rewind_locked(where);
    return !is_wanted;
  });
  // Constructing `records` may throw, so it comes before the records are marked as received.
  records out(std::move(polled));
  partitions_.hand_out(out);
  return out;
}

group::offsets::positions consumer_engine::offsets_of(const std::vector<topic_partition>& partitions,
                                                      progress_stage stage) {
  {
    const std::lock_guard attached(loop_mutex_);
    if (loop_) loop_->report_progress_of(partitions);
  }
  return locked([&] { return partitions_.offsets_of(partitions, stage); });
}

std::optional<std::int64_t> consumer_engine::next_offset(const topic_partition& where,
                                                         const assigned_partition& one) const {
  if (loop_ && loop_style_ == record_loop::style::parallel && !one.is_revoked) return one.at.offset;
  const auto end = partitions_.progress_of(one, progress_stage::received);
  if (!end) return std::nullopt;
  return std::min(end->offset, partitions_.first_unreached(where, one).value_or(end->offset));
}

std::optional<std::int64_t> consumer_engine::next_offset_of(const topic_partition& partition) {
  if (locked([&] { return loop_ && loop_style_ != record_loop::style::parallel; })) update_progress();
  return read(partition, [&](const assigned_partition& one) { return next_offset(partition, one); });
}

std::optional<std::int64_t> consumer_engine::lag_of(const topic_partition& partition) {
  if (!next_offset_of(partition)) return std::nullopt;
  return read(partition,
              [&](const assigned_partition& one) { return partitions_.lag_at(one, next_offset(partition, one)); });
}

bool consumer_engine::is_at_end(const topic_partition& partition) {
  if (lag_of(partition) != 0) return false;
  const auto guard = lock();
  // If the group has no offset yet and a poll has yet to commit the start position, return false once. That makes a job
  // that reads to the end call poll. Otherwise the job would commit nothing, and would skip to the new end of the log
  // the next time it starts. Later calls return true, because a lag monitor also calls this function, and must neither
  // commit nor wait forever.
  assigned_partition* const one = partitions_.find(partition);
  const bool needs_poll = one && config_.auto_commit && one->log.first == log_state::first_commit::automatic;
  return !needs_poll || std::exchange(one->log.has_reported_not_at_end, true);
}

}  // namespace kafka::client
