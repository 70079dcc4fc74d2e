// SPDX-License-Identifier: Apache-2.0
#include "net/stream_loan.hpp"

#include <condition_variable>
#include <mutex>
#include <new>
#include <utility>

#include "base/assertion.hpp"
#include "system/fork_delay.hpp"

namespace kafka::net {

/// What a connection shares with its tasks. A task does whichever job is offered when it runs, if any, so the task of a
/// job that was taken back needs no cancellation.
class stream_loan::state : public std::enable_shared_from_this<state> {
 public:
  state(stream& lent, io::executor& executor, std::function<void()> on_done)
      : stream_(lent), executor_(executor), on_done_(std::move(on_done)) {}

  bool offer(const job& what, const tls_workers::outlet& workers) {
    std::function<void()> task = [self = shared_from_this()] { self->attend(); };
    {
      const std::lock_guard lock(mutex_);
      KAFKA_ASSERT(stage_ == stage::none, "a stream has one job at a time");
      job_ = what;
      socket_ = stream_.descriptor();
      result_ = transfer{};
      stage_ = stage::offered;
    }
    if (workers(std::move(task))) return true;
    const std::lock_guard lock(mutex_);
    if (stage_ != stage::offered) return true;  // an earlier task has just come
    stage_ = stage::none;
    return false;
  }

  [[nodiscard]] stage progress() const {
    const std::lock_guard lock(mutex_);
    return stage_;
  }

  std::optional<transfer> take_back() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return stage_ != stage::working; });
    stage_ = stage::none;
    return result_;
  }

  void end() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return attending_ == 0; });
    stage_ = stage::none;
  }

 private:
  /// On a worker.
  void attend() noexcept {
    std::unique_lock lock(mutex_);
    if (stage_ != stage::offered) return;
    stage_ = stage::working;
    ++attending_;
    lock.unlock();

    const std::optional<transfer> result = work();

    lock.lock();
    result_ = result;
    stage_ = stage::done;
    lock.unlock();

    report();  // without the lock, which the thread that this wakes needs at once

    lock.lock();
    --attending_;
    changed_.notify_all();
  }

  std::optional<transfer> work() noexcept try {
    constexpr std::size_t limit = tls_workers::job_bytes_max;
    if (const auto* reading = std::get_if<read_job>(&job_)) return stream_.read_much(socket_, reading->into, limit);
    return stream_.write_much(socket_, std::get_if<write_job>(&job_)->pieces, limit);
  } catch (const std::bad_alloc&) {
    return std::nullopt;
  }

  void report() noexcept try {
    const system::fork_delay delay;  // a child needs the executor's locks to destroy the client
    executor_.post([self = shared_from_this()] { self->on_done_(); });
  } catch (const std::bad_alloc&) {
    return;  // the connection's timer finds the result
  }

  stream& stream_;
  io::executor& executor_;
  const std::function<void()> on_done_;

  mutable std::mutex mutex_;  // guards the members below; a worker reads its job without it
  std::condition_variable changed_;
  stage stage_ = stage::none;
  unsigned attending_ = 0;  // the workers that may use `stream_` or `executor_`
  job job_;
  native_descriptor socket_ = system::no_socket;
  std::optional<transfer> result_;
};

stream_loan::stream_loan(stream& lent, io::executor& executor, std::function<void()> on_done)
    : state_(std::make_shared<state>(lent, executor, std::move(on_done))) {}

stream_loan::~stream_loan() {
  state_->end();
}

bool stream_loan::offer(const job& what, const tls_workers::outlet& workers) {
  return state_->offer(what, workers);
}

stream_loan::stage stream_loan::progress() const {
  return state_->progress();
}

std::optional<transfer> stream_loan::take_back() {
  return state_->take_back();
}

}  // namespace kafka::net
