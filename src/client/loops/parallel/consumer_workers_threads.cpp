// SPDX-License-Identifier: Apache-2.0
// The threads of run_parallel that call the handler. While all workers are busy with quick handlers, each takes the
// lock only once for many records, and wakes no other worker.
#include <algorithm>
#include <string>
#include <utility>

#include "client/loops/parallel/consumer_workers.hpp"

namespace kafka::client {

namespace {

/// A worker takes as many records at once as it is expected to handle in this time, but at least one, and at most
/// `taken_max`.
constexpr std::chrono::microseconds taken_time{100};
constexpr std::size_t taken_max = 128;
/// Waking another worker costs about `taken_time / call_part`.
constexpr std::size_t call_part = 10;
/// How long records that a worker has taken may wait for an unexpectedly slow handler before an idle worker takes them
/// over.
constexpr std::chrono::milliseconds held_up_max{1};

/// Identifies the worker of run_parallel that runs on this thread. Both pointers are null on other threads.
struct worker_identity {
  consumer_workers* loop = nullptr;
  const claimed_records* taken = nullptr;
};
worker_identity& this_worker() noexcept {
  thread_local worker_identity identity;
  return identity;
}

}  // namespace

error consumer_workers::seek(consumer_engine& engine, const topic_partition& partition, position to) {
  const auto [loop, taken] = this_worker();
  if (!loop || &loop->engine_ != &engine) return engine.seek(partition, to);
  return loop->seek_in_handler(taken->running(), partition, to);
}

bool consumer_workers::is_handling(const std::vector<topic_partition>& partitions) const {
  return std::any_of(workers_.begin(), workers_.end(), [&](const worker& each) {
    const record_view* const record = each.taken.running();
    return std::any_of(partitions.begin(), partitions.end(),
                       [&](const auto& one) { return is_record_of(record, one); });
  });
}

void consumer_workers::work(worker& self) {
  this_worker() = {this, &self.taken};
  std::unique_lock lock(mutex_);
  while (take(self, lock)) {
    lock.unlock();
    self.spent.clear();
    handle(self);
    lock.lock();
  }
}

void consumer_workers::handle(worker& self) {
  const steady_time begun = std::chrono::steady_clock::now();
  self.begun_at.store(begun, std::memory_order_relaxed);
  std::size_t count = 0;
  while (may_begin()) {
    const claimed_records::entry* const next = self.taken.begin_next();
    if (!next) break;
    std::exception_ptr thrown;
    try {
      if (!control_.is_interrupted(*next->stop)) handler_(next->record, *next->stop);
    } catch (...) {
      thrown = std::current_exception();
    }
    if (thrown || control_.is_interrupted(*next->stop)) {
      self.failure = judge(next->ticket, next->record, thrown, *next->stop);
      self.failed = next->ticket;
      return;
    }
    self.taken.finish();
    ++count;
  }
  if (count == 0) return;
  const auto each = (std::chrono::steady_clock::now() - begun) / static_cast<std::int64_t>(count);
  const auto fitting = taken_time / std::max<steady_time::duration>(each, std::chrono::nanoseconds(1));
  self.pace = std::clamp<std::size_t>(static_cast<std::size_t>(fitting), 1, taken_max);
}

bool consumer_workers::take(worker& self, std::unique_lock<std::mutex>& lock) {
  report(self, self.spent);
  if (self.failed != key_schedule::none) {
    set_back(std::exchange(self.failed, key_schedule::none), std::exchange(self.failure, {}), self.spent);
    if (needs_look()) call_polling_thread();
  }
  take_back(self, self.spent);
  self.taken.clear();
  pace_ = self.pace;
  while (!is_over_) {
    if (!may_begin()) {
      call_polling_thread();  // it must handle a stop, an exception, a seek or another change
    } else if (fill(self)) {
      return true;
    }
    if (self.spent.empty()) {
      rest(self, lock);
    } else {
      lock.unlock();
      self.spent.clear();
      lock.lock();
      if (needs_look()) call_polling_thread();
    }
  }
  return false;
}

bool consumer_workers::fill(worker& self) {
  // Take a fair share of the ready records, but at least as many as would justify waking another worker.
  const std::size_t pace = std::min(self.pace, pace_);
  const std::size_t share = std::max({schedule_.ready() / workers_.size(), pace / call_part, std::size_t{1}});
  key_schedule::ticket last = key_schedule::none;
  while (self.taken.size() < pace) {
    key_schedule::ticket one = self.taken.size() < share ? schedule_.take() : key_schedule::none;
    if (one == key_schedule::none && last != key_schedule::none) one = schedule_.take_next(last);
    if (one == key_schedule::none) break;
    self.taken.add({one, tasks_[one].record, &tasks_[one].of->stop});
    last = one;
  }
  if (self.taken.size() == 0) return false;
  self.taken.open();
  wake_handlers();
  // Wake an idle worker, which takes over this worker's unstarted records if this worker's handler is slow; see rest().
  if (self.taken.hides_more() && !is_watched_ && idle_ > called_) call_thread();
  return true;
}

void consumer_workers::rest(worker& self, std::unique_lock<std::mutex>& lock) {
  const bool watches = !is_watched_ && std::any_of(workers_.begin(), workers_.end(),
                                                   [](const worker& each) { return each.taken.hides_more(); });
  ++idle_;
  report_load();
  if (watches) {
    is_watched_ = true;
    if (ready_.wait_for(lock, held_up_max) == std::cv_status::timeout) {
      gather(self.spent);
      if (schedule_.ready() > 0) pace_ = 1;  // handlers have become slower
    }
    is_watched_ = false;
  } else {
    ready_.wait(lock);
  }
  --idle_;
  report_load();
  if (called_ > 0) --called_;
}

void consumer_workers::on_failure(const std::exception_ptr& thrown, const record_view* /*record*/) {
  if (!thrown_) thrown_ = thrown;
  engine_.nudge();
}

void consumer_workers::report(worker& of, batches& spent) {
  of.taken.report([&](key_schedule::ticket one) { finish(one, spent); });
  if (needs_look()) call_polling_thread();
}

void consumer_workers::call_polling_thread() {
  must_look_ = true;
  engine_.nudge();
}

void consumer_workers::take_back(worker& of, batches& spent) {
  of.taken.take_back([&](key_schedule::ticket one) {
    if (!schedule_.put_back(one)) release(one, spent);
  });
}

void consumer_workers::gather(batches& spent) {
  for (worker& each : workers_) {
    report(each, spent);
    take_back(each, spent);
  }
}

void consumer_workers::collect(batches& spent) {
  for (worker& each : workers_) report(each, spent);
}

std::vector<stall> consumer_workers::slow_handlers(steady_time now) {
  std::map<topic_partition, std::pair<steady_time, std::int64_t>> oldest;
  {
    const std::lock_guard lock(mutex_);
    for (const worker& each : workers_) {
      const record_view* const record = each.taken.running();
      if (!record) continue;
      const std::pair running(each.begun_at.load(std::memory_order_relaxed), record->offset());
      if (now - running.first < slow_handler) continue;
      auto& known = oldest.try_emplace({std::string(record->topic()), record->partition()}, running).first->second;
      known = std::min(known, running);
    }
  }
  std::vector<stall> out;
  out.reserve(oldest.size());
  for (const auto& [where, running] : oldest) out.push_back(stall_of(where, running.second, now - running.first));
  return out;
}

void consumer_workers::call_thread() {
  ++called_;
  ready_.notify_one();
}

void consumer_workers::wake_handlers() {
  if (!may_begin()) return;
  const std::size_t worth = std::max<std::size_t>(pace_ / call_part, 1);
  const std::size_t wanted = std::min(idle_, (schedule_.ready() + worth - 1) / worth);
  while (called_ < wanted) call_thread();
}

}  // namespace kafka::client
