// SPDX-License-Identifier: Apache-2.0
#include "guarantees/consuming/member.hpp"

#include <algorithm>
#include <thread>

#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

constexpr millis processing_time = 10ms;
constexpr millis action_time_max = 3min;

std::string names_of(const std::vector<topic_partition>& partitions) {
  std::string out;
  for (const topic_partition& one : partitions) out += text(' ', one);
  return out;
}

}  // namespace

member::member(journal& records, const way& how, const mode& assigned_by, consumer_config config,
               producer_config output, const std::vector<std::string>& topics)
    : journal_(records), mode_(assigned_by), name_(config.client_id) {
  note(name_ + " starts");
  listen(config);
  const millis poll_timeout = config.fetch_wait_max;
  reader_ = how.make({*this, std::move(config), std::move(output), poll_timeout});
  read(topics);
  std::thread([this] { run(); }).detach();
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
    const std::lock_guard lock(mutex_);
    assignments_.insert(assignments_.end(), partitions.begin(), partitions.end());
  };
  config.on_rebalance.on_revoked = [this](const std::vector<topic_partition>& partitions) {
    note(text(name_, " gives up", names_of(partitions)));
    std::unique_lock lock(mutex_);
    const std::function<void()> action = on_revoked_;
    lock.unlock();
    if (action) action();
  };
  config.on_rebalance.on_lost = [this](const std::vector<topic_partition>& partitions) {
    note(text(name_, " loses", names_of(partitions)));
  };
}

void member::run() {
  for (bool runs = true; std::exchange(runs, false);) {
    try {
      reader_->run();
    } catch (const processing_failure&) {
      runs = true;
    } catch (const error& failure) {
      if (!is_frozen_ && !(is_closed_ && failure == client_errc::closed))
        broken(guarantee::at_least_once, text("the loop of ", name_, " ends with ", failure));
    }
  }
  if (!is_closed_) close();
  has_ended_ = true;
}

void member::read(const std::vector<std::string>& topics) {
  if (mode_.traits & subscribes) return reader_->subscribe(topics);
  if (mode_.traits & assigns_topics) return reader_->assign_topics(topics);
  reader_->assign(journal_.partitions_of(topics));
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
  return pass_until([this] { return has_ended(); }, action_time_max);
}

void member::process(const topic_partition& partition, std::int64_t offset, std::string_view value) {
  journal_.begin(partition, offset);
  perform(while_processing_);
  pass(processing_time);
  while (is_frozen_) pass(24h);
  journal_.finish(partition, offset, value);
  note(name_ + " has processed " + std::string(value));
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
  return pass_until([this] { return is_action_over_.load(); }, action_time_max);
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

void member::on_revoked(std::function<void()> action) {
  const std::lock_guard lock(mutex_);
  on_revoked_ = std::move(action);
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
