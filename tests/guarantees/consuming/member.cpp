// SPDX-License-Identifier: Apache-2.0
#include "guarantees/consuming/member.hpp"

#include <algorithm>
#include <thread>

#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

constexpr millis processing_time = 10ms;
/// How long a thread may take from its look for a stop to its call of the handler.
constexpr millis call_time_max = 8ms;
constexpr millis action_time_max = 12min;

std::string names_of(const std::vector<topic_partition>& partitions) {
  std::string out;
  for (const topic_partition& one : partitions) out += text(' ', one);
  return out;
}

}  // namespace

member::member(journal& records, const way& how, const mode& assigned_by, bool uses_pattern, bool takes_token,
               consumer_config config, producer_config output, const std::vector<std::string>& topics,
               std::function<void(member&)> before_loop)
    : journal_(records),
      mode_(assigned_by),
      uses_pattern_(uses_pattern),
      takes_token_(takes_token),
      name_(config.client_id) {
  note(name_ + " starts");
  listen(config);
  const millis poll_timeout = config.fetch_wait_max;
  reader_ = how.make({*this, std::move(config), std::move(output), poll_timeout});
  read(topics);
  std::thread([this, prepare = std::move(before_loop)] {
    if (prepare) prepare(*this);
    run();
  }).detach();
}

void member::listen(consumer_config& config) {
  config.on_partition_end = [this](const topic_partition& partition, std::int64_t end) {
    journal_.reach_end(partition, end);
  };
  config.on_position_moved = [this](const position_move& move) {
    note(text(name_, " moves ", move.partition, " from ", move.from, " to ", move.to));
    const std::lock_guard lock(mutex_);
    moves_.push_back(move);
  };
  config.on_rebalance.on_assigned = [this](const std::vector<topic_partition>& partitions) {
    note(text(name_, " gets", names_of(partitions)));
    for (const topic_partition& partition : partitions) {
      journal_.take_over(partition);
      std::unique_lock lock(mutex_);
      assignments_.push_back(partition);
      owned_.insert(partition);
      const auto action = on_assigned_.extract(partition);
      lock.unlock();
      if (action) action.mapped()();
    }
  };
  config.on_rebalance.on_revoked = [this](const std::vector<topic_partition>& partitions) {
    note(text(name_, " gives up", names_of(partitions)));
    disown(partitions);
    std::unique_lock lock(mutex_);
    const std::function<void()> action = on_revoked_;
    lock.unlock();
    if (action) action();
  };
  config.on_rebalance.on_lost = [this](const std::vector<topic_partition>& partitions) {
    note(text(name_, " loses", names_of(partitions)));
    disown(partitions);
  };
}

void member::disown(const std::vector<topic_partition>& partitions) {
  const std::lock_guard lock(mutex_);
  for (const topic_partition& partition : partitions) owned_.erase(partition);
}

void member::run() {
  for (bool runs = !is_closed_; std::exchange(runs, false);) {
    try {
      reader_->run();
    } catch (const processing_failure&) {
      runs = !is_stopping_;
    } catch (const error& failure) {
      if (may_be_fenced_ && failure == broker_errc::producer_fenced) break;
      if (may_fail_letters_ && failure == broker_errc::topic_authorization_failed) {
        note_error(failure);
        has_failed_letter_ = true;
        pass(300ms);
        runs = !is_stopping_;
        continue;
      }
      if (!is_frozen_ && !(is_closed_ && failure == client_errc::closed))
        broken(guarantee::at_least_once, text("the loop of ", name_, " ends with ", failure));
    }
  }
  if (!is_closed_) close();
  has_ended_ = true;
}

void member::read(const std::vector<std::string>& topics) {
  if (uses_pattern_ && !topics.empty()) {
    std::string pattern;
    for (const std::string& topic : topics) pattern += '|' + topic;
    return reader_->subscribe_matching(pattern.substr(1));
  }
  if (mode_.traits & subscribes) return reader_->subscribe(topics);
  for (const topic_partition& one : journal_.partitions_of(topics)) journal_.assign(one);
  if (mode_.traits & assigns_topics) return reader_->assign_topics(topics);
  std::vector<assignment> partitions;
  for (const topic_partition& one : journal_.partitions_of(topics)) partitions.push_back({one.topic, one.partition});
  reader_->assign(partitions);
}

void member::close() {
  is_stopping_ = is_closed_ = true;
  const error failure = reader_->close();
  note(text(name_, " has closed", failure ? ": " : "", failure ? failure.message() : ""));
}

bool member::stop() {
  note(name_ + " stops");
  is_stopping_ = true;
  if (!is_closed_) reader_->stop();
  if (const std::lock_guard lock(mutex_); !stopped_at_) stopped_at_ = std::chrono::steady_clock::now();
  return pass_until([this] { return has_ended(); }, action_time_max);
}

std::stop_token& member::token() {
  thread_local std::stop_token stop;
  return stop;
}

void member::enter_handler() {
  const std::lock_guard lock(mutex_);
  if (stopped_at_ && std::chrono::steady_clock::now() > *stopped_at_ + call_time_max)
    broken(guarantee::stops_take_effect, name_ + " has been stopped, but a handler starts");
}

void member::process(const topic_partition& partition, std::int64_t offset, std::string_view value) {
  if (token().stop_requested()) return;  // the rest of an interrupted batch
  journal_.begin(partition, offset);
  std::unique_lock lock(mutex_);
  const auto action = at_record_.extract({partition, offset});
  lock.unlock();
  try {
    if (action) action.mapped()();
  } catch (const unfinished_record&) {
    return note(name_ + " gives up " + std::string(value));
  }
  perform(while_processing_);
  pass(processing_time);
  while (is_frozen_) pass(24h);
  journal_.attempt(partition, offset, value);
  journal_.finish(partition, offset, value);
  note(name_ + " has processed " + std::string(value));
}

void member::process(const record_view& next) {
  const topic_partition partition{std::string(next.topic()), next.partition()};
  process(partition, next.offset(), next.value());
  const std::lock_guard lock(mutex_);
  if (record& kept = retained_[partition]; next.offset() >= kept.offset) kept = next.retain();
}

void member::take_turn() {
  perform(in_turn_);
}

bool member::while_processing(const std::function<void()>& action) {
  return hand_over(while_processing_, action);
}

bool member::in_turn(const std::function<void()>& action) {
  return hand_over(in_turn_, action);
}

bool member::hand_over(std::function<void()>& slot, const std::function<void()>& action) {
  is_action_over_ = false;
  {
    const std::lock_guard lock(mutex_);
    slot = action;
  }
  for (millis wait = 4s; wait < action_time_max; wait *= 2) {
    if (pass_until([this] { return is_action_over_.load(); }, wait)) return true;
    std::unique_lock lock(mutex_);
    const bool has_begun = !slot;
    lock.unlock();
    if (!has_begun) journal_.append_to_all(1);  // other members may have taken the earlier records
  }
  return false;
}

void member::perform(std::function<void()>& slot) {
  std::unique_lock lock(mutex_);
  const std::function<void()> action = std::exchange(slot, nullptr);
  lock.unlock();
  if (!action) return;
  note(name_ + " begins the event's action");
  try {
    action();
  } catch (...) {
    is_action_over_ = true;
    throw;
  }
  note(name_ + " ends the event's action");
  is_action_over_ = true;
}

void member::at_record(const topic_partition& partition, std::int64_t offset, std::function<void()> action) {
  const std::lock_guard lock(mutex_);
  at_record_[{partition, offset}] = std::move(action);
}

void member::on_revoked(std::function<void()> action) {
  const std::lock_guard lock(mutex_);
  on_revoked_ = std::move(action);
}

void member::on_next_assignment(const topic_partition& partition, std::function<void()> action) {
  const std::lock_guard lock(mutex_);
  on_assigned_[partition] = std::move(action);
}

std::set<topic_partition> member::owned() const {
  const std::lock_guard lock(mutex_);
  return owned_;
}

record member::retained(const topic_partition& partition) const {
  const std::lock_guard lock(mutex_);
  return retained_.at(partition);
}

std::vector<position_move> member::moves() const {
  const std::lock_guard lock(mutex_);
  return moves_;
}

int member::assignments_of(const topic_partition& partition) const {
  const std::lock_guard lock(mutex_);
  return static_cast<int>(std::ranges::count(assignments_, partition));
}

}  // namespace kafka::test
