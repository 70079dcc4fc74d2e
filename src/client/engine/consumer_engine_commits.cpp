// SPDX-License-Identifier: Apache-2.0
// The part of consumer_engine that commits without explicit offsets, and reports the failures of such commits. The core
// retries a commit silently until its deadline, so these commits have a deadline. After the deadline, the core still
// sends the latest offsets. The commits of renew_group_offsets() are neither retried nor reported.
#include <utility>

#include "client/engine/consumer_engine.hpp"

namespace kafka::client {

void consumer_engine::post_commit(group::offsets::positions what, steady_time deadline, commit_callback done) {
  ownership_ids heard = partitions_.ownership_ids_of(what);
  (void)partitions_.on_commit_requested(what);
  runtime_->post(commit_of(std::move(what), std::move(heard), deadline, std::move(done)));
}

group::offsets::positions consumer_engine::received_offsets() {
  const progress_stage stage = stage_of_caller();
  // The partition_table does not see what transactions commit, nor other clients, which only a membership keeps out.
  if (stage != progress_stage::received || may_send_offsets_ || partitions_.is_chosen_by_application())
    return partitions_.offsets_of(partitions_.all(), stage);
  return partitions_.unacknowledged_offsets(after({}));
}

group::offsets::positions consumer_engine::offsets_to_commit() {
  update_progress();
  const auto guard = lock();
  release_held_commit();
  return received_offsets();
}

void consumer_engine::commit_received(steady_time deadline, commit_callback done) {
  const auto self = shared_from_this();  // the callback may destroy the consumer
  update_progress();
  if (const auto guard = lock(); !is_closed()) {
    release_held_commit();
    return post_commit(received_offsets(), deadline, std::move(done));
  }
  commit({}, deadline, std::move(done));  // fails with `closed`
}

operation_id consumer_engine::commit_offsets(group::offsets::positions what, steady_time deadline, commit_callback done,
                                             const std::stop_token& stop, bool are_chosen) {
  update_progress();
  locked([&] { release_held_commit(); });
  return commit(std::move(what), deadline, std::move(done), stop, are_chosen);
}

void consumer_engine::post_automatic_commit(group::offsets::positions what) {
  if (!what.empty() && !is_closed()) post_commit(std::move(what), after(config_.session_timeout), unattended());
}

bool consumer_engine::commit_first_positions() {
  if (is_of_processor_ || is_closed()) return partitions_.may_have_first_positions();
  if (auto first = partitions_.take_first_positions(schedule_.is_automatic()); !first.empty()) {
    ownership_ids heard;
    for (const auto& [where, offset] : first) heard[where] = partitions_.find(where)->ownership_id;
    runtime_->post(commit_of(std::move(first), std::move(heard), after(config_.session_timeout), unattended()));
  }
  return partitions_.may_have_first_positions();
}

void consumer_engine::commit_appeared(assignment_change& news) {
  const bool has_polled = poll_notified_at_ != steady_time();
  const bool is_wanted =
      config_.commit_first_position && config_.new_partitions_from_start && skips_records(config_.offset_reset);
  if (news.appeared.empty() || !has_polled || !is_wanted || is_closed()) return;
  runtime_->post(commit_of(std::exchange(news.appeared, {}), news.since, after(config_.session_timeout), unattended()));
}

void consumer_engine::post_loop_commit(group::offsets::positions what) {
  if (what.empty() || !schedule_.loop_commits() || is_closed()) return;
  schedule_.on_commit_sent(after({}));
  post_commit(std::move(what), after(config_.session_timeout),
              [this](const error& failure) { on_loop_commit(failure); });
}

void consumer_engine::commit_progress() {
  locked([&] { commit_or_hold(false); });
}

void consumer_engine::commit_or_hold(bool skips_provisional) {
  const commit_schedule::action next = schedule_.on_progress(partitions_.has_uncommitted(), after({}));
  if (next.commits) post_loop_commit(partitions_.take_uncommitted(skips_provisional));
  if (next.wake_by != never) runtime_->wake_by(next.wake_by);
}

void consumer_engine::release_held_commit() {
  if (schedule_.take_held()) post_loop_commit(partitions_.take_uncommitted());
  schedule_.end_interval();
}

void consumer_engine::stop_holding_commits() {
  const auto guard = lock();
  if (schedule_.stop_holding()) release_held_commit();
}

void consumer_engine::commit_held() {
  if (!schedule_.is_held_due(after({}))) return;
  // A parallel loop decides itself how often the records beyond a position are worth a commit.
  if (locked([&] { return loop_style_ != record_loop::style::parallel; })) update_progress();
  const auto guard = lock();
  if (is_rebalancing()) return schedule_.postpone_held(after({}));
  if (schedule_.take_held()) commit_or_hold(false);  // unless a seek or another thread has made the commit since
}

void consumer_engine::commit_overdue() {
  if (!schedule_.take_overdue(after({}))) return;
  update_progress();
  const auto guard = lock();
  // Try again after the rebalance, so that this commit cannot overwrite one that the rebalance listener makes.
  if (is_rebalancing()) return commit_by(after(commit_schedule::rebalance_check));
  if (loop_) return commit_or_hold(true);
  if (!schedule_.is_periodic_due(after({}))) return;
  group::offsets::positions what = partitions_.processed(partitions_.all());
  // Commit only new progress. The application may have stopped using this consumer, and repeating an old offset could
  // then overwrite a higher one that another consumer has committed.
  std::erase_if(what, [this](const auto& entry) {
    const assigned_partition& one = *partitions_.find(entry.first);
    return partitions_.is_provisional(one) || one.at.last == position_state::event::assigned ||
           entry.second.offset == one.log.committed;
  });
  post_automatic_commit(std::move(what));
}

void consumer_engine::commit_deferred() {
  const auto guard = lock();
  if (schedule_.take_deferred()) post_loop_commit(partitions_.take_uncommitted());
}

void consumer_engine::commit_loop_now() {
  update_progress();
  locked([&] { post_loop_commit(partitions_.take_uncommitted()); });
}

void consumer_engine::commit_unassigned(const topic_partition& partition, progress_mark end) {
  locked([&] { post_loop_commit({{partition, {end.offset, end.leader_epoch}}}); });
}

void consumer_engine::renew_group_offsets(steady_time now) {
  const auto guard = lock();
  if (!schedule_.take_renewal(now)) return;
  end_renewal();  // the offsets that it has looked up may be outdated by now
  const std::set<topic_partition> quiet = partitions_.awaiting_renewal();
  if (quiet.empty() || is_closed()) return;
  const auto commit_found = [this, quiet, round = schedule_.renewal_round()](const error& failure,
                                                                             const group::offsets::positions& found) {
    if (failure) return;
    const auto relocked = lock();
    if (renewal_ == 0 || schedule_.renewal_round() != round) return;  // it has ended while the response was on its way
    group::offsets::positions what = partitions_.confirm_renewals(quiet, found);
    if (what.empty()) return;
    ownership_ids heard = partitions_.ownership_ids_of(what);
    event::commit_requested request = commit_of(std::move(what), std::move(heard), never, nullptr);
    request.is_renewal = true;
    renewal_ = request.operation;
    runtime_->post(std::move(request));
  };
  renewal_ = look_ups_.add(commit_found);
  runtime_->post(event::stored_offsets_wanted{renewal_, quiet, never});
}

void consumer_engine::end_renewal() {
  if (renewal_ == 0) return;
  runtime_->post(event::operation_cancelled{renewal_});
  (void)commits_.take(std::exchange(renewal_, 0));  // a cancelled commit gets no result
}

// --- results, on the strand

bool consumer_engine::is_of_rebalance(const error& failure) const {
  // With a manual assignment, UNKNOWN_MEMBER_ID does not mean a rebalance: the coordinator returns it for as long as
  // the group has members.
  if (failure == broker_errc::unknown_member_id) return !partitions_.is_chosen_by_application();
  return failure == broker_errc::illegal_generation || failure == broker_errc::rebalance_in_progress ||
         failure == broker_errc::stale_member_epoch || failure == client_errc::closed;
}

void consumer_engine::remember_for_close(const error& failure) {
  // A timeout is not kept for close() to report: the core continues to send the offsets of a commit that has timed out,
  // so only the core knows whether they are committed in the end.
  if (failure && failure != client_errc::timed_out && !is_of_rebalance(failure)) commit_failure_ = failure;
}

error consumer_engine::close_failure(error unfinished) {
  if (const std::exception_ptr thrown = take_listener_exception()) return error_of_handler(thrown);
  if (unfinished) return unfinished;
  const auto guard = lock();
  const bool is_deleted = is_unknown_topic(commit_failure_);
  return is_deleted || is_of_rebalance(commit_failure_) || config_.group_id.empty() ? error() : commit_failure_;
}

void consumer_engine::log_commit_failure(const error& failure) const {
  if (config_.log) config_.log(log_level::warning, std::string("could not commit offsets: ") + failure.what());
}

void consumer_engine::on_automatic_commit(const error& failure) {
  {
    const auto guard = lock();
    if (is_of_rebalance(failure) || config_.group_id.empty()) return;
    remember_for_close(failure);
    if (std::exchange(reported_unstored_, static_cast<bool>(failure)) || !failure) return;
    inbox_.add_error(failure, error_filter::all, true);
  }
  log_commit_failure(failure);
  wake_waiter();
}

void consumer_engine::on_last_commit(const error& failure) {
  {
    const auto guard = lock();
    if (!failure || is_of_rebalance(failure)) return;
    commit_failure_ = failure;
    if (left_) return;  // close() returns the failure
    inbox_.add_error(failure, error_filter::all, true);
  }
  log_commit_failure(failure);
  wake_waiter();
}

void consumer_engine::on_loop_commit(const error& failure) {
  auto guard = lock();
  schedule_.on_commit_ended();
  if (schedule_.take_deferred()) post_loop_commit(partitions_.take_uncommitted());
  if (!failure || !loop_) {
    guard.unlock();
    return on_automatic_commit(failure);
  }
  if (failure == client_errc::closed) return;
  if (failure == client_errc::timed_out && !schedule_.take_timeout_report(after({}))) return;
  const bool is_logged = !is_of_rebalance(failure) && failure.code() != commit_failure_.code();
  remember_for_close(failure);
  loop_failure_ = failure;
  guard.unlock();
  if (is_logged) log_commit_failure(failure);
}

}  // namespace kafka::client
