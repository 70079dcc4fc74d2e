// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/codec_workers.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <utility>

#include "base/process.hpp"
#include "client/runtime/guarded.hpp"
#include "client/runtime/runtime.hpp"
#include "client/runtime/worker_pool.hpp"
#include "system/processors.hpp"

namespace kafka::client {

/// The state that a client shares with its tasks, which may still be queued when the client is gone.
class codec_workers::link {
 public:
  /// The processor affinity and priority of the thread that created the client.
  const worker_pool::scheduling scheduling{};

  /// Returns the shared pool, or null after stop(). The pool is looked up when the first task needs it, and not in the
  /// constructor, because the process may have forked in between.
  [[nodiscard]] std::shared_ptr<worker_pool> pool() {
    if (has_inherited_pool()) return nullptr;
    const std::lock_guard lock(mutex_);
    if (!pool_ && !is_stopped_) {
      pool_ = bound_to_process(worker_pool::shared(scheduling));
      pool_origin_ = process_origin();
      has_had_pool_ = true;
    }
    return pool_;
  }

  void run(const std::function<void()>& task) {
    {
      const std::lock_guard lock(mutex_);
      if (is_stopped_) return;
      ++running_;
    }
    const visit mine(*this);
    task();
  }

  void stop() {
    if (has_inherited_pool()) return;  // the parent's tasks never end here
    // Declared before the lock, so that the pool is released, which may join its threads, after the mutex is unlocked.
    std::shared_ptr<worker_pool> last;
    std::unique_lock lock(mutex_);
    is_stopped_ = true;
    // A task may release the last owner of its client, and so call stop() itself. Do not wait for that task, which
    // would deadlock.
    ended_.wait(lock, [this] { return running_ == (current == this ? 1U : 0U); });
    last.swap(pool_);
  }

  std::atomic<bool> works_in_place{false};

 private:
  /// Marks this thread as running a task of the client, and reports the end of that task to stop().
  struct visit {
    explicit visit(link& client) : of(client), outer(std::exchange(current, &client)) {}
    visit(const visit&) = delete;
    visit& operator=(const visit&) = delete;
    ~visit() {
      current = outer;
      const std::lock_guard lock(of.mutex_);
      --of.running_;
      of.ended_.notify_all();
    }

    link& of;
    const link* outer;
  };
  static inline constinit thread_local const link* current = nullptr;

  [[nodiscard]] bool has_inherited_pool() const noexcept { return has_had_pool_ && pool_origin_.is_inherited(); }

  std::mutex mutex_;
  std::condition_variable ended_;
  std::shared_ptr<worker_pool> pool_;
  process_origin pool_origin_;  // constant once `has_had_pool_` is set
  std::atomic<bool> has_had_pool_{false};
  std::size_t running_ = 0;
  bool is_stopped_ = false;
};

codec_workers::codec_workers(const producer_config& config, runtime& running)
    : codec_workers(config.compression_threads, config.compress_on, "compress_on", config.connection, config.log,
                    running) {}

codec_workers::codec_workers(const consumer_config& config, runtime& running)
    : codec_workers(config.compression_threads, config.unpack_on, "unpack_on", config.connection, config.log, running) {
}

codec_workers::codec_workers(std::int32_t threads, const work_executor& own, const char* own_name,
                             const connection_config& connection, const log_handler& log, runtime& running) {
  if (!own && threads == 0) return;
  link_ = std::make_shared<link>();
  std::shared_ptr<worker_pool::task_queue> queue;
  if (!own) {
    outlet_.threads = threads > 0
                          ? static_cast<std::size_t>(threads)
                          : std::min(link_->scheduling.processors.size(), system::processor_quota().value_or(SIZE_MAX));
    const auto on_thread_start = [hook = connection.on_thread_start] {
      if (hook) guarded({}, "on_thread_start", [&] { hook("compression"); });
    };
    worker_pool::task_queue::executor io_thread;
    if (running.has_io_thread()) {
      io_thread = [client = link_, &running](std::function<void()> work) {
        guarded({}, "a call of the IO thread", [&] { client->run([&] { running.call(std::move(work)); }); });
      };
    }
    queue = std::make_shared<worker_pool::task_queue>(outlet_.threads, on_thread_start, std::move(io_thread));
    running.share_tls_with([client = link_, queue](std::function<void()> task) {
      bool is_taken = false;
      guarded({}, "a job of TLS", [&] {
        const auto pool = client->works_in_place ? nullptr : client->pool();
        std::function<void()> checked = [client, task = std::move(task)] { client->run(task); };
        is_taken = pool && pool->post_if_free(queue, checked);
      });
      return is_taken;
    });
  }
  outlet_.post = [client = link_, queue, own, own_name, log = own ? log : log_handler()](
                     const std::function<void()>& task, const void* partition) {
    if (client->works_in_place) return client->run(task);
    bool is_taken = false;
    guarded(log, own_name, [&] {
      std::function<void()> checked = [client, task] { client->run(task); };
      if (own) {
        own(std::move(checked));
        is_taken = true;
      } else if (const auto pool = client->pool()) {
        is_taken = pool->post(queue, checked, partition);
      }
    });
    if (!is_taken) client->run(task);
  };
}

void codec_workers::work_in_place() noexcept {
  if (link_) link_->works_in_place = true;
}

void codec_workers::stop() {
  if (link_) link_->stop();
}

}  // namespace kafka::client
