// SPDX-License-Identifier: Apache-2.0
#include "client/progress/letter_allowance.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

namespace kafka::client {

namespace {

constexpr std::chrono::minutes log_interval{1};
/// About as many records as a parallel loop holds by default.
constexpr std::size_t reservations_max = 65'536;

std::string describe_hold(const error& last_error) {
  std::string out = last_error.message() +
                    "; the allowance of dead letters is used up, so failed records wait and are retried. If they are "
                    "bad, throw malformed_record";
  // For this error, dead_letter is the usual choice, and so tells nothing about the record.
  if (last_error != client_errc::incompatible_record) out += " or let `classify` choose dead_letter";
  return out + ", or raise on_failure.letter_allowance (handler.letter.allowance)";
}

}  // namespace

letter_allowance::letter_allowance(const failure_policy& policy) noexcept
    : limit_(policy.letter_allowance), refill_interval_(std::max(policy.backoff, policy.backoff_max)) {}

void letter_allowance::give_back(std::size_t count) noexcept {
  if (count == 0) return;
  const std::lock_guard lock(mutex_);
  taken_ = std::max<std::int64_t>(taken_ - static_cast<std::int64_t>(count), 0);
  ++success_count_;
  suspects_outage_ = false;
}

void letter_allowance::refill(steady_time now) noexcept {
  // Another thread may have passed a later time.
  if (now < refilled_at_) return;
  std::int64_t intervals = taken_;
  if (refill_interval_.count() > 0) intervals = (now - refilled_at_) / refill_interval_;
  if (intervals >= taken_) {
    taken_ = 0;
    refilled_at_ = now;
    return;
  }
  taken_ -= intervals;
  refilled_at_ += intervals * refill_interval_;
}

bool letter_allowance::take(steady_time now) {
  if (limit_ < 0) return true;
  const std::lock_guard lock(mutex_);
  return take_locked(now);
}

bool letter_allowance::take_locked(steady_time now) noexcept {
  refill(now);
  if (taken_ >= limit_) return false;
  ++taken_;
  return true;
}

letter_allowance::record_id letter_allowance::id_of(const record_view& record) noexcept {
  return {std::hash<std::string_view>()(record.topic()), record.partition(), record.offset()};
}

void letter_allowance::reserve(const record_view& record, std::int32_t attempt, steady_time now) {
  if (limit_ < 0) return;
  const record_id id = id_of(record);
  const std::lock_guard lock(mutex_);
  if (reserved_.contains(id)) return;
  if (!take_locked(now)) {
    if (attempt == 1) suspects_outage_ = true;
    return;
  }
  reserved_in_order_.push_back(id);
  reserved_.emplace(id, success_count_);
  if (reserved_in_order_.size() <= reservations_max) return;
  reserved_.erase(reserved_in_order_.front());
  reserved_in_order_.pop_front();
}

bool letter_allowance::take_reserved(const record_view& record) {
  const std::lock_guard lock(mutex_);
  const auto found = reserved_.find(id_of(record));
  if (found == reserved_.end()) return false;
  if (suspects_outage_ && found->second != success_count_) return false;
  reserved_.erase(found);
  return true;
}

letter_allowance::hold letter_allowance::hold_back(const topic_partition& where, const error& cause, steady_time now) {
  error last_error = cause.with_context("a record of " + to_string(where) + " is held back").with_partition(where);
  const std::lock_guard lock(mutex_);
  if (now >= may_log_at_) {
    log_line_ = describe_hold(last_error);
    has_log_line_ = true;
    may_log_at_ = now + log_interval;
    std::erase_if(held_, [](const auto& one) { return one.second.expired(); });
  }
  std::weak_ptr<held_partition>& known = held_[where];
  std::shared_ptr<held_partition> out = known.lock();
  if (!out) {
    out = std::make_shared<held_partition>(held_partition{now, {}});
    known = out;
  }
  out->last_error = std::move(last_error);
  return out;
}

std::vector<stall> letter_allowance::stalls(steady_time now) const {
  std::vector<stall> out;
  const std::lock_guard lock(mutex_);
  for (const auto& [where, known] : held_) {
    const std::shared_ptr<const held_partition> held = known.lock();
    if (!held) continue;
    const auto lasts = std::chrono::floor<std::chrono::milliseconds>(std::max(now, held->since) - held->since);
    out.push_back({where, lasts, held->last_error});
  }
  return out;
}

std::optional<std::string> letter_allowance::take_log_line() {
  if (!has_log_line_.load(std::memory_order_relaxed)) return std::nullopt;
  const std::lock_guard lock(mutex_);
  if (!has_log_line_.exchange(false)) return std::nullopt;
  return std::move(log_line_);
}

}  // namespace kafka::client
