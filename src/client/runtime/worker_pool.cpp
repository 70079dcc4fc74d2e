// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/worker_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <list>
#include <mutex>
#include <vector>

#include "base/process.hpp"
#include "system/thread.hpp"

namespace kafka::client {

void worker_pool::task_queue::push(std::function<void()>& task, const void* partition) {
  if (const auto found = by_partition_.find(partition); found != by_partition_.end())
    return found->second->tasks.push_back(std::move(task));
  std::list<partition_tasks> added{{partition, {}}};
  added.front().tasks.push_back(std::move(task));
  by_partition_.emplace(partition, &added.front());
  waiting_.splice(waiting_.end(), added);
}

std::function<void()> worker_pool::task_queue::pop() {
  partition_tasks& next = waiting_.front();
  std::function<void()> out = std::move(next.tasks.front());
  next.tasks.pop_front();
  if (next.tasks.empty()) {
    by_partition_.erase(next.partition);
    waiting_.pop_front();
  } else {
    waiting_.splice(waiting_.end(), waiting_, waiting_.begin());
  }
  return out;
}

/// The state of the pool. The threads share its ownership, because a task may destroy the worker_pool.
class worker_pool::crew : public std::enable_shared_from_this<crew> {
 public:
  explicit crew(scheduling wanted) : how(std::move(wanted)) {}

  const scheduling how;

  /// Refuses the task if the queue has `unfinished_max` already.
  bool post(const std::shared_ptr<task_queue>& to, std::function<void()>& task, const void* partition,
            std::size_t unfinished_max) {
    std::unique_lock lock(mutex_);
    if (to->unfinished_ >= unfinished_max) return false;
    regular_max_ = std::max(regular_max_, to->running_max_);
    const bool needs_thread = idle_.empty() && alive_ < threads_max_for(*to);
    // A new thread inherits the priority of the thread that starts it, and few processes may raise a priority. So if
    // the caller's priority is below the pool's, the client's IO thread starts the worker instead.
    const bool delegates = needs_thread && to->io_thread_ && system::thread_priority().is_below(how.priority);
    if (alive_ == 0 && !delegates && !start_thread(to)) return false;
    to->push(task, partition);
    ++to->unfinished_;
    line_up(to);
    const bool calls_io_thread = delegates && !std::exchange(to->is_io_thread_called_, true);
    call_next(lock, needs_thread && !delegates);
    if (calls_io_thread) to->io_thread_([all = shared_from_this(), to] { all->start_on_io_thread(to); });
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
    // The client with the least worker time (`served_`) is served first. A client that was idle must not save up that
    // time, or it would keep the other clients waiting afterwards.
    tasks->served_ = std::max(tasks->served_, last_served_);
    ready_.push_back(tasks);
    tasks->is_ready_ = true;
  }

  /// The queue from which a free thread should take its next task: of the queues that may use another thread, the one
  /// that has had the least worker time. Null if there is none.
  [[nodiscard]] std::shared_ptr<task_queue> next_queue() const {
    const std::shared_ptr<task_queue>* next = nullptr;
    for (const auto& one : ready_) {
      if (busy_ < threads_max_for(*one) && (!next || one->served_ < (*next)->served_)) next = &one;
    }
    return next ? *next : nullptr;
  }

  [[nodiscard]] std::size_t threads_max_for(const task_queue& tasks) const noexcept {
    if (tasks.running_ > 0) return regular_max_;
    return tasks.io_thread_ ? SIZE_MAX : 2 * regular_max_ + busy_for_blocking_;
  }

  /// Wakes or starts a worker if a task can run. Only one worker is being woken at a time, and that worker wakes the
  /// next, so a burst of tasks costs the posting thread one system call. The worker that became idle last is woken
  /// first, so that surplus workers reach `idle_max` and end. Releases the lock.
  void call_next(std::unique_lock<std::mutex>& lock, bool may_start = true) {
    worker* called = nullptr;
    if (const auto first = is_one_coming_ || is_ending_ ? nullptr : next_queue(); first && !idle_.empty()) {
      called = idle_.back();
      idle_.pop_back();
      called->is_called = is_one_coming_ = true;
    } else if (first && may_start && alive_ == busy_) {
      start_thread(first);
    }
    lock.unlock();
    if (called) called->call.notify_one();
  }

  void start_on_io_thread(const std::shared_ptr<task_queue>& tasks) {
    std::unique_lock lock(mutex_);
    tasks->is_io_thread_called_ = false;
    call_next(lock);
    lock.lock();
    while (alive_ == 0 && tasks->is_ready_) run_next(tasks, lock);  // no thread can be started
  }

  bool start_thread(const std::shared_ptr<task_queue>& first) noexcept {
    try {
      const auto ended = std::ranges::find(workers_, false, &worker::is_alive);
      worker& self = ended == workers_.end() ? workers_.emplace_back() : *ended;
      idle_.reserve(workers_.size());
      self.thread = system::thread([all = shared_from_this(), &self, cause = first]() mutable {
        all->how.processors.adopt();  // the thread that has started this one may be bound to a single processor
        all->how.priority.adopt();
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
      while (const auto next = next_queue()) {
        ++busy_;
        if (next->io_thread_) ++busy_for_blocking_;
        last_served_ = next->served_;
        run_next(next, lock);
        --busy_;
        if (next->io_thread_) --busy_for_blocking_;
      }
      idle_.push_back(&self);
      self.call.wait_for(lock, idle_max, [&] { return self.is_called || is_ending_; });
    }
    std::erase(idle_, &self);
    self.is_alive = false;
    --alive_;
  }

  void run_next(const std::shared_ptr<task_queue>& from, std::unique_lock<std::mutex>& lock) {
    std::erase(ready_, from);
    from->is_ready_ = false;
    std::function<void()> task = from->pop();
    ++from->running_;
    line_up(from);
    call_next(lock);
    const auto begin = std::chrono::steady_clock::now();
    std::exchange(task, nullptr)();
    const auto took = std::chrono::steady_clock::now() - begin;
    lock.lock();
    from->served_ += took;
    --from->running_;
    --from->unfinished_;
    line_up(from);
  }

  std::mutex mutex_;
  std::list<worker> workers_;  // only grows, and not after end()
  std::vector<worker*> idle_;
  /// The queues that have a waiting task and are below their limit of running tasks.
  std::vector<std::shared_ptr<task_queue>> ready_;
  std::chrono::steady_clock::duration last_served_{};
  std::size_t alive_ = 0;
  std::size_t busy_ = 0;
  /// How many of the busy threads work for clients with an IO thread. The limit for other clients is raised by this
  /// number, so that clients with an IO thread cannot use up the spare threads of those without one.
  std::size_t busy_for_blocking_ = 0;
  std::size_t regular_max_ = 1;
  bool is_one_coming_ = false;
  bool is_ending_ = false;
};

std::shared_ptr<worker_pool> worker_pool::shared(const scheduling& how) {
  struct known_pools {
    std::mutex mutex;
    std::vector<std::weak_ptr<worker_pool>> all;
  };
  auto& known = per_process<known_pools>();
  const std::lock_guard lock(known.mutex);
  std::erase_if(known.all, [](const auto& one) { return one.expired(); });
  for (const auto& one : known.all) {
    if (auto pool = one.lock(); pool && pool->crew_->how == how) return pool;
  }
  auto made = std::make_shared<worker_pool>(how);
  known.all.push_back(made);
  return made;
}

worker_pool::worker_pool(const scheduling& how) : crew_(std::make_shared<crew>(how)) {}

worker_pool::~worker_pool() {
  crew_->end();
}

bool worker_pool::post(const std::shared_ptr<task_queue>& to, std::function<void()>& task, const void* partition) {
  return crew_->post(to, task, partition, SIZE_MAX);
}

bool worker_pool::post_if_free(const std::shared_ptr<task_queue>& to, std::function<void()>& task) {
  return crew_->post(to, task, nullptr, to->running_max_);
}

}  // namespace kafka::client
