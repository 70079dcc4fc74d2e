// SPDX-License-Identifier: Apache-2.0
// Records that wait for topic metadata or for buffer space. A blocked sender appends its records itself. Records of
// calls that do not block are copied, and the strand appends the copies.
#include <algorithm>
#include <exception>
#include <new>
#include <utility>

#include "base/error_parts.hpp"
#include "client/engine/producer_engine.hpp"

namespace kafka::client {

// --- blocked senders

bool producer_engine::append(send_permit& permit, std::span<const message> records, delivery_callback* done,
                             bool urgent, error& failure) {
  const std::uint64_t seen = routes_.version();
  const taken first = try_append(permit, records, done, urgent, failure);
  if (first.status == engine_status::accepted) return true;
  if (first.status == engine_status::failed) return false;
  blocked_sender sender(permit);
  if (!add_blocked(sender, failure)) return false;
  bool is_appended = false;
  try {
    is_appended = append_blocking(sender, records, done, urgent, first, seen, failure);
  } catch (...) {
    remove_blocked(sender, {client_errc::invalid_argument, "a send ended with an exception"});
    throw;
  }
  remove_blocked(sender, is_appended ? error() : failure);
  return is_appended;
}

bool producer_engine::add_blocked(blocked_sender& sender, error& failure) {
  if (runtime_->inside()) {
    failure = {client_errc::would_deadlock, "a send from inside a callback would have to block"};
    return false;
  }
  const std::lock_guard lock(mutex_);
  if (const bool is_admitted = admission_.admits(sender.permit); !is_admitted || admission_.has_failed()) {
    failure = is_admitted ? admission_.failure() : admission_.rejection();
    return false;
  }
  sender.thread = std::this_thread::get_id();
  sender.turn = next_turn_++;
  blocked_.push_back(&sender);
  return true;
}

void producer_engine::drop_claim(std::uint64_t& place) {
  if (!records_.drop_claim(place)) return;
  changes_.fetch_add(1);
  if (has_waiting_) runtime_->wake();
}

void producer_engine::remove_blocked(blocked_sender& sender, const error& why) {
  drop_claim(sender.permit.place);
  const std::lock_guard lock(mutex_);
  // If a commit is already waiting for this record, fail the transaction here. The sender would learn of the failure
  // too late to prevent that commit.
  if (why && admission_.awaits(sender.permit)) fail_transaction(why);
  std::erase(blocked_, &sender);
  if (!deferred_.empty()) runtime_->wake();
}

bool producer_engine::append_blocking(blocked_sender& sender, std::span<const message> records, delivery_callback* done,
                                      bool urgent, taken last, std::uint64_t seen, error& failure) {
  steady_time until{};
  steady_time since = never;
  std::string_view wanted;
  while (last.status == engine_status::needs_topic || last.status == engine_status::needs_room) {
    records = records.subspan(last.count);
    if (until == steady_time{} || last.count > 0) until = after(config_.max_block);
    if (last.count > 0 || last.status == engine_status::needs_topic || last.held_for) drop_claim(sender.permit.place);
    bool may_succeed = false;
    if (last.status == engine_status::needs_topic) {
      const std::string_view topic = records.front().topic;
      if (std::exchange(wanted, topic) != topic) since = std::chrono::steady_clock::now();
      want(topic, until);
      may_succeed = wait_for_view(sender, seen, since, until);
    } else if (last.held_for) {
      may_succeed = wait_for_own_records(sender, *last.held_for, until);
    } else {
      records_.claim_room(sender.permit.place, last.wanted_bytes);
      may_succeed = records_.wait_for_room(last.wanted_bytes, until, &sender.is_interrupted, sender.permit.place) ||
                    records_.is_closed();
    }
    if (sender.is_interrupted) break;
    if (!may_succeed) {
      failure =
          last.status == engine_status::needs_topic ? topic_timed_out(records.front()) : held_up(buffer_timed_out());
      return false;
    }
    seen = routes_.version();
    last = append_admitted(sender.permit, records, done, urgent, failure, since);
  }
  drop_claim(sender.permit.place);
  if (last.status == engine_status::accepted) return true;
  const std::lock_guard lock(mutex_);
  if (sender.interruption) failure = sender.interruption;
  return false;
}

bool producer_engine::wait_for_view(const blocked_sender& sender, std::uint64_t seen, steady_time since,
                                    steady_time until) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(lock, until, [&] {
    return routes_.version() != seen || sender.is_interrupted || (refused_at_ && *refused_at_ >= since);
  });
}

bool producer_engine::wait_for_own_records(const blocked_sender& sender, const topic_partition& where,
                                           steady_time until) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(
      lock, until, [&] { return sender.is_interrupted || !waiting_.has_from(topic_routes::this_sender(), where); });
}

bool producer_engine::would_overtake(const accumulator::queue& to) {
  const std::lock_guard lock(mutex_);
  if (!waiting_.has_from(topic_routes::this_sender(), to.partition())) return false;
  last_held_ = &to.partition();
  return true;
}

void producer_engine::interrupt_blocked(const error& why) {
  if (blocked_.empty()) return;
  for (blocked_sender* const sender : blocked_) {
    if (!sender->interruption) sender->interruption = why;
    sender->is_interrupted = true;
    sender->permit.revoke();
  }
  changed_.notify_all();
  records_.wake_waiters();
}

// --- copied records of calls that do not block

bool producer_engine::must_wait(std::string_view topic) const {
  if (!has_waiting_) return false;
  const std::lock_guard lock(mutex_);
  return (lacks_room_ && !waiting_.empty()) || waiting_.has_topic(topic);
}

producer_engine::taken producer_engine::append_enqueued(const send_permit& permit, const message& record,
                                                        delivery_callback& done, steady_time since, error& failure) {
  try {
    return append_admitted(permit, {&record, 1}, &done, /*urgent=*/permit.is_letter, failure, since);
  } catch (const std::exception& thrown) {
    failure = {client_errc::handler_failed, std::string("the partitioner threw an exception: ") + thrown.what()};
  } catch (...) {
    failure = {client_errc::handler_failed, "the partitioner threw an exception"};
  }
  return {engine_status::failed};
}

std::uint64_t producer_engine::enqueue(const message& record, delivery_callback done, waiting_limit limit) {
  send_permit permit = admit();
  return enqueue(permit, record, std::move(done), limit);
}

std::uint64_t producer_engine::enqueue(send_permit& permit, const message& record, delivery_callback&& done,
                                       waiting_limit limit) {
  if (!config_.on_send) return enqueue_as_is(permit, record, std::move(done), limit);
  hooked_record hooked = apply_hook(permit, record, &done);
  follow_hook(permit);
  return enqueue_as_is(permit, hooked.record, std::move(hooked.done), limit);
}

std::uint64_t producer_engine::enqueue_as_is(const send_permit& permit, const message& record, delivery_callback&& done,
                                             waiting_limit limit) {
  error failure;
  if (!admission_.admits(permit)) {
    failure = admission_.rejection();
  } else if (!must_wait(record.topic) &&
             append_enqueued(permit, record, done, never, failure).status == engine_status::accepted) {
    return 0;
  }
  waiting_records::record_ptr copy;
  try {
    if (!failure) copy = std::make_shared<waiting_record>(record, nullptr);
  } catch (const std::bad_alloc&) {
    failure = why_refused({accumulator::append_status::no_memory}, record);
  }
  if (copy) {
    copy->done = std::exchange(done, nullptr);
    copy->permit.watch = permit.watch;
    copy->permit.is_letter = permit.is_letter;
    if (record.timestamp == -1) copy->kept.record.timestamp = wall_clock_ms();
  }
  const std::lock_guard lock(mutex_);
  if (copy && admission_.admits(permit) && !admission_.has_failed()) {
    failure = check_limit(record.topic, limit);
    if (!failure) {
      copy->since = std::chrono::steady_clock::now();
      copy->until = deadline_after(copy->since, config_.max_block);
      add_waiting(copy);
      return copy->turn;
    }
    if (config_.log && drops_.add(record.topic, failure)) runtime_->wake();
  }
  metrics_.count_unbatched_failures(record.topic, 1);
  failed_record failed(permit, copy ? copy->done : done, topic_routes::this_sender());
  if (!admission_.admits(permit)) {
    if (!failure) failure = admission_.rejection();
    if (admission_.was_begun_here()) fail_transaction(failure);
    report_failed({&failed, 1}, failure, !admission_.was_begun_here());
    return 0;
  }
  if (!failure) failure = admission_.failure();
  fail_records({&failed, 1}, failure);
  return 0;
}

error producer_engine::check_limit(std::string_view topic, waiting_limit limit) const {
  if (waiting_.bytes() <= limit.bytes) return {};
  const std::string_view outage = outage_.outage_of(topic);
  if (limit.only_in_outage && outage.empty()) return {};
  std::string cause = "the records waiting for topic metadata or buffer space exceed buffer.memory";
  if (!outage.empty()) cause.append(", and ").append(outage);
  return error_parts::caused_by(last_obstacle(topic), {client_errc::buffer_full, std::move(cause)});
}

void producer_engine::add_waiting(const waiting_records::record_ptr& record) {
  record->turn = next_turn_++;
  record->permit = admit();
  record->permit.sender = topic_routes::this_sender();
  const bool is_first_of_topic = !waiting_.has_topic(record->kept.record.topic);
  waiting_.add(record);
  has_waiting_ = true;
  if (is_first_of_topic) runtime_->wake();
}

error producer_engine::withdraw(std::uint64_t turn) {
  waiting_records::record_ptr record;  // declared first, so that its callback is destroyed after the unlock
  const std::lock_guard lock(mutex_);
  record = waiting_.remove(turn);
  if (!record) return {};
  runtime_->wake();  // later records and deferred calls may be able to continue now
  // The error must not be `cancelled`: the transaction's other operations would then end with operation_aborted, as if
  // the user had cancelled them too.
  fail_transaction({broker_errc::transaction_abortable, "a record in the transaction was cancelled"});
  error why = cancelled_while_waiting(record->kept.record);
  if (record != in_hand_) return why;
  record->removed_for = why;
  return why.with_outcome(write_outcome::unknown);
}

void producer_engine::fail_transaction(const error& why) {
  // The event is posted with the lock held, so that the core gets it before any later commit.
  if (admission_.on_lost_record()) runtime_->post(event::record_rejected{why});
}

void producer_engine::fail_records(std::span<failed_record> records, const error& why) {
  if (records.empty()) return;
  report_failed(records, why);
  fail_transaction(why);
}

void producer_engine::fail_record(waiting_record& record, const error& why) {
  metrics_.count_unbatched_failures(record.kept.record.topic, 1);
  failed_record failed(record.permit, record.done, record.permit.sender);
  fail_records({&failed, 1}, why);
}

void producer_engine::report_failed(std::span<failed_record> records, const error& why, bool is_stray) {
  std::vector<delivery_callback> callbacks;
  for (failed_record& one : records) {
    if (one.is_detached) failures_.add({&one.sender, 1}, 1, why, is_stray);
    if (one.done) callbacks.push_back(std::move(one.done));
  }
  if (callbacks.empty()) return;
  ++*posted_reports_;
  // This task may run after the engine is destroyed, so it does not capture `this`.
  runtime_->call(
      [callbacks = std::move(callbacks), result = delivery_result(why), log = config_.log, posted = posted_reports_] {
        for (const delivery_callback& done : callbacks) guarded(log, "a delivery callback", [&] { done(result); });
        --*posted;
      });
}

void producer_engine::discard_waiting(const error& why) {
  interrupt_blocked(why);
  if (in_hand_) {
    in_hand_->removed_for = why;
    in_hand_->permit.revoke();
  }
  if (waiting_.empty()) return;
  std::vector<failed_record> failed;
  for (const waiting_records::record_ptr& record : waiting_.remove_all()) {
    if (record == in_hand_) continue;
    if (record->run) {
      fail_run(*record, why);
    } else {
      metrics_.count_unbatched_failures(record->kept.record.topic, 1);
      failed.emplace_back(record->permit, record->done, record->permit.sender);
    }
  }
  fail_records(failed, why);
  runtime_->wake();
}

std::uint64_t producer_engine::oldest_turn(bool with_blocked) const {
  std::uint64_t oldest = next_turn_;
  if (in_hand_) oldest = in_hand_->turn;
  if (!waiting_.empty()) oldest = std::min(oldest, waiting_.oldest()->turn);
  return !with_blocked || blocked_.empty() ? oldest : std::min(oldest, blocked_.front()->turn);
}

// --- on the strand

void producer_engine::append_waiting(lock_type& lock) {
  lacks_room_ = false;
  // Records that arrive during this loop are left for the next step. Otherwise a fast sender would keep the strand from
  // serving its connections.
  const std::uint64_t end = next_turn_;
  while (const waiting_records::record_ptr record = waiting_.next()) {
    if (record->turn >= end) return runtime_->wake();
    if (record->run) {
      advance_run(lock, record);
      continue;
    }
    in_hand_ = record;
    record->permit.place = place_;
    lock.unlock();  // the user's partitioner must run without the lock
    error failure;
    const auto [status, count, wanted_bytes, held_for] =
        append_enqueued(record->permit, record->kept.record, record->done, record->since, failure);
    if (status != engine_status::needs_room) drop_claim(place_);
    lock.lock();
    in_hand_.reset();
    outage_.set_missing(record->kept.record.topic, status == engine_status::needs_topic);
    if (status != engine_status::accepted && record->removed_for) failure = record->removed_for;
    if (status == engine_status::accepted || failure) {
      waiting_.remove(record->turn);
      if (failure) fail_record(*record, failure);
    } else if (status == engine_status::needs_topic) {
      waiting_.set_missing(*record);
      want(record->kept.record.topic, record->until);
    } else {
      lacks_room_ = true;
      return records_.claim_room(place_, wanted_bytes);
    }
  }
}

void producer_engine::expire_waiting(lock_type& lock, steady_time now) {
  bool has_expired = false;
  // For each topic: whether it was waiting for metadata before its first record expired. Removing a record resets that
  // state in `waiting_`.
  std::map<std::string, bool, std::less<>> missing;
  while (const waiting_records::record_ptr record = waiting_.first_due()) {
    if (record->until > now) {
      runtime_->wake_at(record->until);
      break;
    }
    const std::string_view topic = record->kept.record.topic;
    has_expired = true;
    if (record->run) {
      waiting_.remove(record->turn);
      fail_run(*record, run_timed_out(*record));
      continue;
    }
    const bool is_missing = missing.try_emplace(std::string(topic), waiting_.is_missing(topic)).first->second;
    in_hand_ = waiting_.remove(record->turn);
    lock.unlock();
    const error why = is_missing ? topic_timed_out(record->kept.record) : held_up(buffer_timed_out());
    lock.lock();
    in_hand_.reset();
    if (config_.log) drops_.add(topic, why);
    fail_record(*record, why);
    if (why == client_errc::invalid_argument) {
      // The topic exists, and only this record's partition is missing. The topic's later records have not been tried
      // yet, so try them before they expire too.
      missing.erase(std::string(topic));
      append_waiting(lock);
    }
  }
  if (has_expired && !waiting_.empty()) runtime_->wake();
}

std::string producer_engine::take_drop_line(steady_time now) {
  const steady_time due = drops_.due_at();
  if (due == never) return {};
  if (due <= now || admission_.is_closing()) return drops_.take_line(now);
  runtime_->wake_at(due);
  return {};
}

void producer_engine::advance_waiting(bool has_delivered) {
  lock_type lock(mutex_);
  const steady_time now = std::chrono::steady_clock::now();
  append_waiting(lock);
  expire_waiting(lock, now);
  // Release the buffer space that is reserved for the next waiting record (see room_claims) if no record needs it any
  // more, such as after that record has expired or was removed.
  if (!lacks_room_ || waiting_.empty()) drop_claim(place_);
  if (!on_result_) {  // only waiting_limit needs outage_watch, and it does not apply to a declared_topic
    outage_.check(waiting_, lacks_room_, machine_->brokers(), now);
    if (has_delivered) outage_.on_delivery();
    if (!waiting_.empty()) runtime_->wake_at(now + outage_watch::check_interval);
  }
  const std::string dropped = take_drop_line(now);
  const auto ready = deferred_.take_ready(now);
  runtime_->wake_at(deferred_.deadline());
  has_waiting_ = !waiting_.empty() || !deferred_.empty() || drops_.due_at() != never;
  lock.unlock();
  changed_.notify_all();  // for wait_for_own_records
  if (!dropped.empty()) config_.log(log_level::error, dropped);
  for (const auto& [then, is_due] : ready) then(is_due);
}

}  // namespace kafka::client
