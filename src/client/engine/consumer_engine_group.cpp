// SPDX-License-Identifier: Apache-2.0
// consumer_engine as a group member. The strand puts the group's decisions into the inbox, and the polling thread
// applies them at the beginning of a poll, when all records that were returned before have been processed.
#include <algorithm>
#include <span>
#include <utility>

#include "base/assertion.hpp"
#include "client/engine/consumer_engine.hpp"

namespace kafka::client {

namespace {

using kind = group::membership_news::kind;

bool takes_partitions_away(const action::change_group& change) {
  return !change.renamed && change.news.what != kind::assigned && change.news.what != kind::failed;
}

}  // namespace

void consumer_engine::queue_group_change(action::change_group& changed) {
  metrics_.count_generation(changed.generation);
  // The tokens come first, so that the polling thread cannot have renewed them yet.
  if (const auto loop = signals(); loop && takes_partitions_away(changed)) loop->stop(changed.news.partitions);
  {
    const auto guard = lock();
    if (changed.is_loss()) partitions_.mark_lost(changed.news.partitions);
    if (!config_.on_rebalance.on_assigned) commit_appeared(changed.news);
    if (!inbox_.add(std::move(changed))) return;
    is_postponed_ = false;
  }
  wake_waiter();
}

error consumer_engine::end_of_membership() const {
  const auto guard = lock();
  return inbox_.has_ended() && !partitions_.is_chosen_by_application() ? inbox_.refusal() : error();
}

group_metadata consumer_engine::metadata_of_group() {
  may_send_offsets_ = true;
  const auto guard = lock();
  release_held_commit();  // it could overwrite the offsets of a producer that no transaction_watch sees
  group_metadata out = metadata_of(inbox_.generation(), inbox_.member_id());
  out.has_auto_commit = config_.auto_commit && !loop_;
  return out;
}

// --- the polling thread

void consumer_engine::keep_alive() {
  serve_group(std::chrono::steady_clock::now(), false);
}

void consumer_engine::notify_poll(steady_time now, bool is_member) {
  // While the poll timeout is far away, waking the IO thread is not worth it: a response or a heartbeat will soon do
  // that. If none has by the next time, this call does.
  const steady_time before = std::exchange(poll_notified_at_, now);
  const bool can_wait = is_member && config_.max_poll_interval >= std::chrono::minutes(1) &&
                        now < before + config_.max_poll_interval / 10;
  if (can_wait && !has_unreported_poll_.exchange(true)) return;
  has_unreported_poll_ = false;
  runtime_->post(event::user_polled{});
}

bool consumer_engine::serve_group(steady_time now, bool is_poll) {
  auto guard = lock();
  if (is_closed()) return true;
  if (is_poll && !loop_) {
    partitions_.mark_processed(next_step::poll);
    if (partitions_.may_have_unreceived()) rewind_all();
  }
  if (config_.group_id.empty()) return true;
  // Later changes must wait for the one whose listener is running.
  const bool is_busy = is_rebalancing();
  std::vector<action::change_group> changes;
  if (!is_busy && !inbox_.is_empty()) changes = inbox_.take_changes();
  if (must_notify_poll(now)) notify_poll(now, !is_busy && changes.empty() && inbox_.generation() >= 0);
  if (is_busy) return false;
  if (is_poll || loop_) partitions_.confirm_positions();
  commit_first_positions();
  const bool stores = schedule_.take_periodic(now);
  if (config_.auto_commit && !loop_) stores ? commit_by(never) : schedule_overdue_commit(now);
  if (changes.empty() && !stores) return true;
  is_applying_ = !changes.empty();
  if (is_applying_ && !std::exchange(is_postponed_, false))
    release_held_commit();  // listeners and running handlers may take long
  guard.unlock();
  const auto self = shared_from_this();  // a listener may destroy the consumer
  // While a revocation is postponed, the partitions that stay are read and committed.
  if (!changes.empty() && !apply_all(changes) && locked([&] { return inbox_.has_loss(); })) return false;
  if (!stores) return true;
  update_progress();
  // Includes positions that did not move: brokers forget an offset that is not stored again for
  // offsets.retention.minutes.
  locked([&] { post_automatic_commit(partitions_.processed(partitions_.all(), !config_.auto_commit)); });
  renew_group_offsets(now);
  return true;
}

bool consumer_engine::apply_all(std::vector<action::change_group>& changes) {
  std::span rest(changes);
  for (; !rest.empty() && !is_closed(); rest = rest.subspan(1)) {  // a listener may close the consumer
    const assignment_change& news = rest.front().news;
    const bool may_commit = news.what == kind::revoking && !news.why;
    // A cooperative revocation comes with a new generation, which the transaction that it waits for must name.
    if (may_commit && is_of_processor_) locked([&] { inbox_.enter_generation(rest.front()); });
    if (takes_partitions_away(rest.front()) && loop_ &&
        loop_->prepare_revocation(news.partitions, may_commit) != revocation_step::give_up) {
      const auto guard = lock();
      inbox_.put_back(rest);
      is_postponed_ = true;
      is_applying_ = false;
      return false;
    }
    apply(rest.front());
  }
  is_applying_ = false;
  wake_waiter();
  return true;
}

bool consumer_engine::notify(const std::function<void(const std::vector<topic_partition>&)>& listener,
                             const std::vector<topic_partition>& partitions) {
  return !listener || partitions.empty() || call_listener([&] { listener(partitions); });
}

void consumer_engine::apply(action::change_group& change) {
  assignment_change& news = change.news;
  {
    const auto guard = lock();
    inbox_.enter_generation(change);
    if (change.is_loss()) fence_.on_loss_reported();
    if (news.what == kind::failed) return inbox_.end_membership(news.why);
  }
  if (change.renamed) return;
  if (news.what == kind::assigned) return on_assigned(news);
  on_revoked(news);
}

fetch_start consumer_engine::add_assigned(const topic_partition& where, assignment_change& news) {
  const group::stored_offset& known = news.stored[where];
  assigned_partition& made = partitions_.add(where, known, news.since[where]);
  KAFKA_ASSERT(made.ownership_id != 0, "commits name the assignment that the polling thread has seen");
  // An assignment from a former cluster is followed by its loss.
  fetch_start out{.partition = where,
                  .from = position::at(std::max<std::int64_t>(known.offset, 0), known.leader_epoch),
                  .version = made.version,
                  .topic_id = known.offset > 0 ? known.topic : uuid{},
                  .is_stopped = known.cluster != partitions_.failover().cluster_number(),
                  .is_committed = known.offset >= 0};
  if (known.offset >= 0) return out;
  const start_settings settings{config_.offset_reset, config_.offset_reset_duration, config_.new_partitions_from_start};
  const start_cause cause = news.causes.at(where);
  const std::optional<position> from = start_of(cause, settings, wall_clock_ms());
  if (!from) {
    fetched_.add_failure(where, made.version, lack_of_offset(where));
    out.is_stopped = true;
    return out;
  }
  out.from = *from;
  const bool is_recreated = cause == start_cause::reassigned && config_.new_partitions_from_start;
  // A processor saves the transaction unless a restart would skip records, or find an offset of the old topic.
  const bool skips = skips_records(config_.offset_reset);
  if (skips || !is_of_processor_ || is_recreated) partitions_.want_first_position(where);
  // Until the topic has an offset, the next owner cannot tell that it is new. So this commit does not wait for the
  // leader.
  if (skips && *from == position::oldest() && !out.is_stopped) made.at.valid_in = known.topic;
  // The session notices a recreation only with the next assignment, which may come long after a poll has reported it.
  const bool is_known = partitions_.has_restarted(where, known.topic) && !made.at.unfinished_move;
  if (is_recreated && !is_known) {
    const error why(client_errc::topic_recreated,
                    to_string(where) + ": the topic was recreated while it was being read");
    made.begin_move(where, -1, why.with_partition(where));
    made.log.new_topic_id = known.topic;
    if (!partitions_.has_reported(where.topic, known.topic)) made.log.recreation = why;
    if (made.log.recreation) fetched_.add_failure(where, made.version, why);
    if (made.log.recreation || config_.on_position_moved) partitions_.failover().keep_former_log(made);
  }
  return out;
}

void consumer_engine::on_assigned(assignment_change& news) {
  event::partitions_added added;
  {
    const auto guard = lock();
    if (partitions_.is_chosen_by_application()) return;  // too late: the group revokes them by itself
    added.partitions.reserve(news.partitions.size());
    for (const topic_partition& where : news.partitions) added.partitions.push_back(add_assigned(where, news));
    if (!news.stored.empty() && news.stored.begin()->second.cluster == partitions_.failover().cluster_number())
      partitions_.failover().on_assignment();
    if (!added.partitions.empty()) runtime_->post(std::move(added));
  }
  // Called even without partitions, as in Java's client, so that a listener can wait for the end of the rebalance.
  if (const auto& listener = config_.on_rebalance.on_assigned) call_listener([&] { listener(news.partitions); });
  const auto guard = lock();
  partitions_.confirm_positions();
  commit_first_positions();
}

event::commit_requested consumer_engine::remove(const std::vector<topic_partition>& partitions, bool may_commit,
                                                steady_time stored_by) {
  group::offsets::positions what;
  if (may_commit && schedule_.loop_commits()) what = partitions_.take_uncommitted();  // the listener's seeks
  if (may_commit && config_.auto_commit && !loop_) what = partitions_.processed(partitions);
  // A destroyed consumer may only have looked at a partition, from a position of its choice.
  if (is_abandoned() && !loop_)
    std::erase_if(what, [this](const auto& one) {
      return one.second.offset <= partitions_.find(one.first)->at.progress.first_read;
    });
  ownership_ids heard = partitions_.ownership_ids_of(what);
  (void)partitions_.on_commit_requested(what);
  end_renewal();
  partitions_.remove(partitions);
  fetched_.drop_unassigned();
  if (what.empty()) return {};
  return commit_of(std::move(what), std::move(heard), stored_by,
                   [this](const error& failure) { on_last_commit(failure); });
}

void consumer_engine::release_from_loop(const std::vector<topic_partition>& partitions, bool may_commit) {
  if (!loop_) return;
  loop_->give_up(partitions, may_commit);
  const auto guard = lock();
  partitions_.withdraw(partitions);
  if (!may_commit || !schedule_.loop_commits()) return;
  // Before the listener, so that a commit of its own is the last one.
  group::offsets::positions what = partitions_.take_uncommitted();
  what.merge(partitions_.processed(partitions, !config_.auto_commit && !schedule_.has_open_commits()));
  if (what.empty() || is_leaving() || is_closed()) return post_automatic_commit(std::move(what));
  post_commit(std::move(what), after(commit_wait_max()), [this](const error& failure) { on_last_commit(failure); });
}

void consumer_engine::on_revoked(assignment_change& news) {
  const bool asked_for = news.what == kind::revoking;
  const bool may_commit = asked_for && !news.why;
  if (const auto loop = signals()) loop->forget(news.partitions);
  const auto known = locked([&] { return partitions_.begin_revocation(news.partitions); });
  if (!may_commit) metrics_.count_lost(known.size());
  release_from_loop(news.partitions, may_commit);
  const bool has_returned = notify(may_commit ? config_.on_rebalance.on_revoked : config_.on_rebalance.on_lost, known);
  if (const auto& listener = config_.on_rebalance.on_lost_with_reason; listener && !may_commit) {
    notify([&](const auto& gone) { listener(gone, news.why); }, known);
  }
  // The group waits until the offsets are stored, including those that the user committed without waiting.
  const steady_time stored_by = asked_for ? after(commit_wait_max()) : never;
  const auto guard = lock();
  std::erase_if(news.partitions, [&](const topic_partition& where) {
    const assigned_partition* const one = partitions_.find(where);
    return one && one->ownership_id == 0;  // the listener has assigned it manually
  });
  event::commit_requested last = remove(news.partitions, may_commit && has_returned, stored_by);
  runtime_->post(event::partitions_given_up{std::move(news.partitions), asked_for, std::move(last), stored_by});
}

std::set<topic_partition> consumer_engine::skipped_by_restart(
    const std::vector<action::change_group>& unapplied) const {
  std::set<topic_partition> out;
  if (config_.offset_reset != offset_reset::latest || !config_.commit_first_position || may_send_offsets_) return out;
  for (const auto& [where, one] : partitions_) {
    const bool lacks_commit = one.log.first != log_state::first_commit::none && !one.log.has_sent_first;
    if (lacks_commit && one.at.wanted.is_stored()) out.insert(where);
  }
  for (const action::change_group& one : unapplied) {
    if (one.is_loss()) out.clear();  // the next owners may have committed
    for (const auto& [where, cause] : one.news.causes) {
      if (cause == start_cause::first_start) out.insert(where);
    }
  }
  return out;
}

void consumer_engine::leave(steady_time deadline, std::function<void()> done) {
  std::vector<action::change_group> changes;
  {
    const auto guard = lock();
    if (left_) {
      left_ = [first = std::move(left_), second = std::move(done)] {
        first();
        second();
      };
      return;
    }
    changes = inbox_.take_changes();
    for (action::change_group& one : changes) commit_appeared(one.news);
  }
  leaving_ = true;
  if (const auto loop = signals()) loop->stop_all(after({}));
  // The listener hears of the losses that no poll has reported yet.
  for (action::change_group& one : changes) {
    const bool is_overtaken = one.news.what == kind::revoking && one.news.why;
    if (one.is_loss() || is_overtaken) on_revoked(one.news);
  }
  const std::vector<topic_partition> all = assignment_now();
  release_from_loop(all, true);
  std::vector<topic_partition> given;
  {
    const auto guard = lock();
    // A listener that keep_alive has called interrupts the processing.
    if (!is_applying_) end_processing(next_step::close);
    given = partitions_.give_up_all();
    left_ = std::move(done);
    if (!config_.group_id.empty()) given = partitions_.begin_revocation(given);
  }
  if (config_.group_id.empty()) {
    leaving_ = false;
    return runtime_->post(event::group_left{});
  }
  const bool has_returned = notify(config_.on_rebalance.on_revoked, given);
  leaving_ = false;
  const steady_time stored_by = commits_deadline(deadline);
  auto guard = lock();
  std::set<topic_partition> skipped = skipped_by_restart(changes);
  event::commit_requested last = remove(all, has_returned, stored_by);
  for (const auto& [where, offset] : last.what) skipped.erase(where);
  runtime_->post(event::group_left{std::move(last), stored_by});
  guard.unlock();
  if (skipped.empty() || !config_.log) return;
  config_.log(log_level::warning, "closing without a committed offset for " + to_string(*skipped.begin()) +
                                      (skipped.size() > 1 ? " and other partitions" : "") +
                                      ", so the next run skips the records written until then; poll until position_of "
                                      "is known and commit, or use auto.offset.reset=earliest");
}

}  // namespace kafka::client
