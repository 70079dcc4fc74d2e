// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/worker_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <exception>
#include <list>
#include <mutex>
#include <vector>

#include "base/process.hpp"
#include "system/thread.hpp"

namespace kafka::client {

/// Shared with the threads, because a task may destroy the pool.
class worker_pool::crew : public std::enable_shared_from_this<crew> {
 public:
  explicit crew(system::processor_set allowed) : processors(std::move(allowed)) {}

  const system::processor_set processors;

  bool post(const std::shared_ptr<task_queue>& to, std::function<void()>& task) {
    std::unique_lock lock(mutex_);
    if (alive_ == 0 && !start_thread(to)) return false;
    alive_max_ = std::max(alive_max_, to->running_max_);
    to->waiting_.push_back(std::move(task));
    line_up(to);
    call_next(lock);
    return true;
  }

  void end() {
    {
      const std::lock_guard lock(mutex_);
      is_ending_ = true;
    }
    for (worker& one : workers_) one.call.notify_one();
    for (worker& one : workers_) one.thread = {};
  }

 private:
  struct worker {
    system::thread thread;
    std::condition_variable call;
    bool is_alive = false;
    bool is_called = false;
  };

  void line_up(const std::shared_ptr<task_queue>& tasks) {
    if (tasks->is_ready_ || tasks->waiting_.empty() || tasks->running_ >= tasks->running_max_) return;
    tasks->served_ = std::max(tasks->served_, last_served_);  // a pause earns no credit
    ready_.push_back(tasks);
    tasks->is_ready_ = true;
  }

  /// Only one thread is on its way at a time, and it calls the next. So a burst of tasks costs its sender one system
  /// call. The thread that was busy last comes first, so that surplus ones reach idle_max. Releases the lock.
  void call_next(std::unique_lock<std::mutex>& lock) {
    const bool is_needed = !ready_.empty() && !is_one_coming_ && !is_ending_;
    if (is_needed && !idle_.empty()) {
      worker& next = *idle_.back();
      idle_.pop_back();
      next.is_called = is_one_coming_ = true;
      lock.unlock();
      return next.call.notify_one();
    }
    if (is_needed && alive_ < alive_max_) start_thread(ready_.front());
    lock.unlock();
  }

  bool start_thread(const std::shared_ptr<task_queue>& first) noexcept {
    try {
      const auto ended = std::ranges::find(workers_, false, &worker::is_alive);
      worker& self = ended == workers_.end() ? workers_.emplace_back() : *ended;
      idle_.reserve(workers_.size());
      self.thread = system::thread([all = shared_from_this(), &self, cause = first]() mutable {
        all->processors.adopt();  // the thread that has started this one may be bound to a single processor
        std::exchange(cause, nullptr)->on_thread_start_();
        all->work(self);
      });
      self.is_alive = self.is_called = is_one_coming_ = true;
      ++alive_;
      return true;
    } catch (const std::exception&) {
      return false;
    }
  }

  void work(worker& self) {
    std::unique_lock lock(mutex_);
    while (std::exchange(self.is_called, false)) {
      is_one_coming_ = false;
      while (!ready_.empty()) run_next(lock);
      idle_.push_back(&self);
      self.call.wait_for(lock, idle_max, [&] { return self.is_called || is_ending_; });
    }
    std::erase(idle_, &self);
    self.is_alive = false;
    --alive_;
  }

  void run_next(std::unique_lock<std::mutex>& lock) {
    const auto next = std::ranges::min_element(ready_, {}, [](const auto& one) { return one->served_; });
    const std::shared_ptr<task_queue> from = std::move(*next);
    ready_.erase(next);
    last_served_ = from->served_;
    from->is_ready_ = false;
    std::function<void()> task = std::move(from->waiting_.front());
    from->waiting_.pop_front();
    ++from->running_;
    line_up(from);
    call_next(lock);
    const auto begin = std::chrono::steady_clock::now();
    std::exchange(task, nullptr)();
    const auto took = std::chrono::steady_clock::now() - begin;
    lock.lock();
    from->served_ += took;
    --from->running_;
    line_up(from);
  }

  std::mutex mutex_;
  std::list<worker> workers_;  // only grows, and not after end()
  std::vector<worker*> idle_;
  /// Those with a task that may run now.
  std::vector<std::shared_ptr<task_queue>> ready_;
  std::chrono::steady_clock::duration last_served_{};
  std::size_t alive_ = 0;
  std::size_t alive_max_ = 1;
  bool is_one_coming_ = false;
  bool is_ending_ = false;
};

std::shared_ptr<worker_pool> worker_pool::shared(const system::processor_set& processors) {
  struct known_pools {
    std::mutex mutex;
    std::vector<std::weak_ptr<worker_pool>> all;
  };
  auto& known = per_process<known_pools>();
  const std::lock_guard lock(known.mutex);
  std::erase_if(known.all, [](const auto& one) { return one.expired(); });
  for (const auto& one : known.all) {
    if (auto pool = one.lock(); pool && pool->crew_->processors == processors) return pool;
  }
  auto made = std::make_shared<worker_pool>(processors);
  known.all.push_back(made);
  return made;
}

worker_pool::worker_pool(const system::processor_set& processors) : crew_(std::make_shared<crew>(processors)) {}

worker_pool::~worker_pool() {
  crew_->end();
}

bool worker_pool::post(const std::shared_ptr<task_queue>& to, std::function<void()>& task) {
  return crew_->post(to, task);
}

}  // namespace kafka::client
