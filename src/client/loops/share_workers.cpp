// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share_workers.hpp"

#include <algorithm>
#include <thread>

#include "base/signals.hpp"
#include "client/runtime/thread_start.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t share_threads_max = 4096;
/// A thread asks for as many records as it handles in this time. More would wait here while other members are idle.
constexpr std::chrono::nanoseconds work_ahead = std::chrono::milliseconds(100);
/// A few quick records say little about the next ones.
constexpr std::size_t appetite_growth_max = 8;

}  // namespace

void share_workers::run(std::size_t threads) {
  if (threads == 0 || threads > share_threads_max || !handler_)
    throw error(client_errc::invalid_argument, "a handler and 1 to 4096 threads are needed");
  if (engine_.is_closed()) throw error(client_errc::closed, "the consumer was closed");
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  {
    std::vector<std::jthread> others;
    try {
      const signals_blocked during_the_start;
      while (others.size() + 1 < threads) {
        others.emplace_back([this] {
          begin_thread(engine_.config().connection, "worker");
          work();
        });
      }
    } catch (...) {
      fail(std::current_exception());
    }
    work();
  }
  engine_.end_demand();
  supply_.reset();
  const error late = engine_.flush_and_wait(after(engine_.config().connection.request_timeout));
  if (thrown_) std::rethrow_exception(thrown_);
  if (late) report(late);
  if (!on_error_) return;
  for (const error& problem : engine_.take_problems()) report(problem);
}

void share_workers::work() noexcept {
  try {
    for (std::size_t appetite = 1; const auto from = next_supply(appetite);) {
      const steady_time begin = std::chrono::steady_clock::now();
      std::size_t handled = 0;
      for (std::size_t at = from->next++; at < from->records.size() && !is_over(); at = from->next++) {
        if (from->records[at].is_lost()) continue;
        handle(from->records[at]);
        ++handled;
      }
      if (handled == 0) continue;
      const auto each = (std::chrono::steady_clock::now() - begin) / static_cast<std::int64_t>(handled);
      const auto fitting = static_cast<std::size_t>(work_ahead / (each + std::chrono::nanoseconds(1)));
      appetite = std::clamp<std::size_t>(fitting, 1, std::max(appetite, appetite_growth_max * handled));
    }
  } catch (...) {
    fail(std::current_exception());
  }
}

std::shared_ptr<share_workers::supply> share_workers::next_supply(std::size_t appetite) {
  ++free_threads_;
  const std::lock_guard lock(polling_);
  while (!is_over() && (!supply_ || supply_->next >= supply_->records.size())) {
    supply_.reset();
    share_demand demand = engine_.usual_demand();
    const auto most = static_cast<std::size_t>(demand.records);
    demand.records = static_cast<std::int32_t>(std::min(most, appetite * free_threads_));
    // Whole batches, however large, only for handlers that need less than a millisecond.
    demand.is_exact = demand.is_exact || appetite < 100;
    auto polled = engine_.poll({demand, static_cast<bool>(on_error_), false}, never, [this] { return is_over(); });
    if (is_over()) break;
    if (polled.is_final) throw polled.failure;
    if (polled.failure) report(polled.failure);
    supply_ = std::make_shared<supply>();
    supply_->owner = std::move(polled.records);
    supply_->records.reserve(supply_->owner.size());
    for (const acquired_record& record : supply_->owner) supply_->records.push_back(record);
  }
  --free_threads_;
  return is_over() ? nullptr : supply_;
}

void share_workers::handle(const acquired_record& record) {
  acquired_queue::hand_over(record);
  const auto failed = [&](const error& why) {
    record.release();
    report(why.with_context("attempt " + std::to_string(record.attempt()) + " at offset " +
                            std::to_string(record.offset()) + " of " +
                            to_string(topic_partition{std::string(record.topic()), record.partition()})));
  };
  try {
    handler_(record);
    record.accept();
  } catch (const error& thrown) {
    failed(thrown);
  } catch (const std::exception& thrown) {
    failed({client_errc::handler_failed, thrown.what()});
  } catch (...) {
    failed(client_errc::handler_failed);
  }
}

void share_workers::report(const error& problem) {
  const std::lock_guard lock(reporting_);
  if (engine_.is_abandoned()) return;
  on_error_ ? on_error_(problem) : engine_.config().log(log_level::error, problem.message());
}

void share_workers::fail(std::exception_ptr thrown) noexcept {
  if (!has_failed_.exchange(true)) thrown_ = std::move(thrown);
  engine_.nudge();
}

}  // namespace kafka::client
