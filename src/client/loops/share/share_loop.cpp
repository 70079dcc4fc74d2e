// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/share_loop.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace kafka::client {

namespace {

/// A worker requests as many records as it can handle in this time. Further records would wait in this consumer while
/// other members are idle.
constexpr std::chrono::nanoseconds work_ahead = std::chrono::milliseconds(100);
/// The number of records that a worker requests grows to at most this multiple of the records that it has just handled,
/// because a few quick records say little about the next ones.
constexpr std::size_t appetite_growth_max = 8;
/// After a pause of this length, a worker requests only one record again: the next records may be slow ones that
/// another member has just released.
constexpr std::chrono::milliseconds appetite_lifetime{500};
/// Brokers may return more records than requested to complete a batch only if one worker wants at least
/// `whole_batch_appetite` records, and all free workers together `whole_batch_demand`. At that pace, even a large batch
/// is handled before its records are released for having waited too long.
constexpr std::size_t whole_batch_appetite = 100;
constexpr std::size_t whole_batch_demand = 500;

}  // namespace

share_supply::share_supply(acquired_records polled) : owner_(std::move(polled)) {
  records_.reserve(owner_.size());
  for (const acquired_record& record : owner_) records_.push_back(record);
}

void share_appetite::learn(steady_time::duration spent, std::size_t succeeded) noexcept {
  engine_.speed.learn(spent, succeeded);
  const steady_time now = std::chrono::steady_clock::now();
  if (std::exchange(valid_until_, now + appetite_lifetime) < now || succeeded == 0) records_ = 1;
  if (succeeded == 0) return;
  const auto each = spent / static_cast<std::int64_t>(succeeded);
  const auto fitting = static_cast<std::size_t>(work_ahead / (each + std::chrono::nanoseconds(1)));
  records_ = std::clamp<std::size_t>(fitting, 1, std::max(records_, appetite_growth_max * succeeded));
}

share_demand share_appetite::demand(std::size_t free_workers) const noexcept {
  share_demand out = engine_.usual_demand();
  const auto most = static_cast<std::size_t>(out.records);
  const std::size_t wanted = records_ * std::min(free_workers, most);
  out.records = static_cast<std::int32_t>(std::min(most, wanted));
  // With exact_records, the application accepts no surplus record.
  if (!out.is_exact) out.brokers_max = engine_.speed.brokers_max(free_workers);
  out.is_exact = out.is_exact || records_ < whole_batch_appetite || wanted < whole_batch_demand;
  out.shrinks_at = valid_until_;
  out.records_later = static_cast<std::int32_t>(std::min(free_workers, most));
  return out;
}

void loop_ending::stop() noexcept {
  steady_time unset = never;
  if (config_.stop_timeout) deadline_.compare_exchange_strong(unset, after(*config_.stop_timeout));
  stopped_.request_stop();
}

steady_time loop_ending::flush_deadline() const {
  return std::min(deadline(), after(config_.connection.request_timeout));
}

void make_attempt(share_attempt& attempt, const share_consumer::any_handler& handler, const ending_tokens& ending) {
  const std::stop_token& token = ending.for_handler(attempt.record());
  std::exception_ptr thrown;
  try {
    if (attempt.needs_handler()) handler(attempt.record(), token);
  } catch (...) {
    thrown = std::current_exception();
  }
  const bool has_heard_stop = handler.takes_token() && token.stop_requested();
  if (!attempt.needs_letter(has_heard_stop ? nullptr : std::move(thrown), has_heard_stop)) return;
  const auto outcome = std::make_shared<promised<error>>();
  attempt.write(std::chrono::steady_clock::now(), [outcome](const error& failure) { outcome->set(failure); });
  const std::stop_callback give_up(ending.overdue, [&] {
    if (!outcome->is_set()) outcome->set(letter_too_late());
  });
  const error result = outcome->get();
  attempt.on_written(result, std::chrono::steady_clock::now());
}

error retry_after(const acquired_record& record, const std::exception_ptr& thrown) {
  record.retry();
  return error_of_handler(thrown).with_context(
      "attempt " + std::to_string(record.attempt()) + " at offset " + std::to_string(record.offset()) + " of " +
      to_string(topic_partition{std::string(record.topic()), record.partition()}));
}

}  // namespace kafka::client
