// SPDX-License-Identifier: Apache-2.0
// The threads of run_parallel that call the handler. While all workers are busy with quick handlers, each takes the
// lock only once for many records, and wakes no other worker.
#include <algorithm>
#include <string>
#include <utility>

#include "client/loops/parallel/consumer_workers.hpp"

namespace kafka::client {

namespace {

/// A worker claims as many records at once as it is expected to handle in this time, but at least one, and at most
/// `claim_size_max`.
constexpr std::chrono::microseconds claim_time{100};
constexpr std::size_t claim_size_max = 128;
/// How long claimed records may wait for an unexpectedly slow handler before an idle worker takes them over.
constexpr std::chrono::milliseconds takeover_delay{1};

/// The fewest records for which it pays to wake a worker, which costs about a tenth of `claim_time`.
std::size_t records_worth_wakeup(std::size_t claim_size) noexcept {
  return std::max<std::size_t>(claim_size / 10, 1);
}

/// The size of a worker's next claim, after it has handled `count` records in this time.
std::size_t claim_size_for(std::size_t count, steady_time::duration took) noexcept {
  const auto per_record = took / static_cast<std::int64_t>(count);
  const auto fitting = claim_time / std::max<steady_time::duration>(per_record, std::chrono::nanoseconds(1));
  return std::clamp<std::size_t>(static_cast<std::size_t>(fitting), 1, claim_size_max);
}

/// Identifies the worker of run_parallel that runs on this thread. Both pointers are null on other threads.
struct worker_identity {
  consumer_workers* loop = nullptr;
  const claimed_records* claimed = nullptr;
};
worker_identity& this_worker() noexcept {
  thread_local worker_identity identity;
  return identity;
}

}  // namespace

// --- a worker's thread

void consumer_workers::work(worker& self) {
  this_worker() = {this, &self.claimed};
  std::unique_lock lock(mutex_);
  for (;;) {
    end_claim(self);
    const bool has_records = await_claim(self, lock);
    if (!has_records) return;
    lock.unlock();
    self.spent.clear();
    handle_claimed(self);
    lock.lock();
  }
}

void consumer_workers::handle_claimed(worker& self) {
  const steady_time begun = std::chrono::steady_clock::now();
  self.begun_at.store(begun, std::memory_order_relaxed);
  std::size_t count = 0;
  while (may_start_handler()) {
    const claimed_records::entry* const next = self.claimed.start_next();
    if (!next) break;
    std::exception_ptr thrown;
    try {
      if (!control_.is_interrupted(*next->stop)) handler_(next->record, *next->stop);
    } catch (...) {
      thrown = std::current_exception();
    }
    if (thrown || control_.is_interrupted(*next->stop)) {
      self.outcome = apply_failure_policy(next->ticket, next->record, thrown, *next->stop);
      self.unfinished = next->ticket;
      return;
    }
    self.claimed.finish();
    control_.on_processed();
    ++count;
  }
  if (count > 0) self.claim_size = claim_size_for(count, std::chrono::steady_clock::now() - begun);
}

void consumer_workers::end_claim(worker& self) {
  collect_from(self, self.spent);
  if (self.unfinished != key_schedule::none) {
    on_unfinished(self.unfinished, std::exchange(self.outcome, {}), self.spent);
    self.unfinished = key_schedule::none;
    if (take_wakeup_request()) wake_polling_thread();
  }
  take_back_from(self, self.spent);
  self.claimed.clear();
  claim_size_ = self.claim_size;
}

bool consumer_workers::await_claim(worker& self, std::unique_lock<std::mutex>& lock) {
  while (!is_over_) {
    if (may_start_handler()) {
      claim_ready_records(self);
      if (self.claimed.size() > 0) return true;
    } else {
      wake_polling_thread();  // it must handle a stop, an exception, a seek or another change
    }
    if (self.spent.empty()) {
      wait_idle(self, lock);
      continue;
    }
    // The polling thread may be waiting for this memory.
    lock.unlock();
    self.spent.clear();
    lock.lock();
    if (take_wakeup_request()) wake_polling_thread();
  }
  return false;
}

void consumer_workers::claim_ready_records(worker& self) {
  const std::size_t size_max = std::min(self.claim_size, claim_size_);
  const std::size_t fair_share = std::max(schedule_.ready() / workers_.size(), records_worth_wakeup(size_max));
  ticket last = key_schedule::none;
  while (self.claimed.size() < size_max) {
    ticket next = key_schedule::none;
    if (self.claimed.size() < fair_share) next = schedule_.take();
    // No other worker could start the next record with the same key, so it does not count against the share.
    if (next == key_schedule::none && last != key_schedule::none) next = schedule_.take_next(last);
    if (next == key_schedule::none) break;
    self.claimed.add({next, tasks_[next].record, &tasks_[next].batch->stop});
    last = next;
  }
  if (self.claimed.size() == 0) return;
  self.claimed.publish();
  wake_handlers();

  // An idle worker must watch this claim, and take it over if the handler turns out to be slow.
  if (has_watcher_) return;
  if (idle_ <= woken_) return;
  if (self.claimed.has_several_pending()) wake_one_worker();
}

bool consumer_workers::needs_watcher() const {
  if (has_watcher_) return false;
  return std::ranges::any_of(workers_, [](const worker& each) { return each.claimed.has_several_pending(); });
}

void consumer_workers::wait_idle(worker& self, std::unique_lock<std::mutex>& lock) {
  const bool watches = needs_watcher();
  ++idle_;
  report_load();
  if (watches) {
    has_watcher_ = true;
    if (ready_.wait_for(lock, takeover_delay) == std::cv_status::timeout) {
      reclaim_records(self.spent);
      if (schedule_.ready() > 0) claim_size_ = 1;  // handlers have become slower
    }
    has_watcher_ = false;
  } else {
    ready_.wait(lock);
  }
  --idle_;
  report_load();
  if (woken_ > 0) --woken_;
}

error consumer_workers::seek(consumer_engine& engine, const topic_partition& partition, position to) {
  const auto [loop, claimed] = this_worker();
  const bool is_own_handler = loop && &loop->engine_ == &engine;
  if (!is_own_handler) return engine.seek(partition, to);
  return loop->seek_in_handler(claimed->running(), partition, to);
}

// --- the workers' records, as any thread sees them

void consumer_workers::collect_from(worker& of, batches& spent) {
  of.claimed.collect_finished([&](ticket one) { finish(one, spent); });
  if (take_wakeup_request()) wake_polling_thread();
}

void consumer_workers::take_back_from(worker& of, batches& spent) {
  of.claimed.take_back([&](ticket one) {
    const bool is_still_scheduled = schedule_.put_back(one);
    if (!is_still_scheduled) release(one, spent);
  });
}

void consumer_workers::collect_finished(batches& spent) {
  for (worker& each : workers_) collect_from(each, spent);
}

void consumer_workers::reclaim_records(batches& spent) {
  for (worker& each : workers_) {
    collect_from(each, spent);
    take_back_from(each, spent);
  }
}

bool consumer_workers::is_handling(const std::vector<topic_partition>& partitions) const {
  for (const worker& each : workers_) {
    const record_view* const record = each.claimed.running();
    for (const topic_partition& where : partitions) {
      if (is_record_of(record, where)) return true;
    }
  }
  return false;
}

std::vector<stall> consumer_workers::slow_handlers(steady_time now) {
  // For each partition: since when its slowest handler has been running, and for which offset.
  std::map<topic_partition, std::pair<steady_time, std::int64_t>> oldest;
  {
    const std::lock_guard lock(mutex_);
    for (const worker& each : workers_) {
      const record_view* const record = each.claimed.running();
      if (!record) continue;
      const std::pair running(each.begun_at.load(std::memory_order_relaxed), record->offset());
      if (now - running.first < slow_handler) continue;
      auto& known = oldest.try_emplace(record->to_topic_partition(), running).first->second;
      known = std::min(known, running);
    }
  }
  std::vector<stall> out;
  out.reserve(oldest.size());
  for (const auto& [where, running] : oldest) out.push_back(stall_of(where, running.second, now - running.first));
  return out;
}

// --- waking threads

void consumer_workers::on_failure(const std::exception_ptr& thrown, const record_view* /*record*/) {
  if (!thrown_) thrown_ = thrown;
  engine_.nudge();
}

void consumer_workers::wake_polling_thread() {
  must_step_ = true;
  engine_.nudge();
}

void consumer_workers::wake_one_worker() {
  ++woken_;
  ready_.notify_one();
}

void consumer_workers::wake_handlers() {
  if (!may_start_handler()) return;
  const std::size_t per_worker = records_worth_wakeup(claim_size_);
  const std::size_t wanted = std::min(idle_, (schedule_.ready() + per_worker - 1) / per_worker);
  while (woken_ < wanted) wake_one_worker();
}

}  // namespace kafka::client
