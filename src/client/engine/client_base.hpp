// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <unordered_map>
#include <utility>

#include <kafka/error.hpp>
#include <kafka/log.hpp>

#include "base/deadline.hpp"
#include "client/config/bootstrap_servers.hpp"
#include "client/config/config_table.hpp"
#include "client/runtime/guarded.hpp"
#include "client/runtime/runtime.hpp"
#include "system/random.hpp"

namespace kafka::client {

/// Checks a client's configuration, limits its waiting times, resolves `automatic` values, and returns the core's part
/// of it. Throws kafka::error (invalid_config).
template <class Config>
[[nodiscard]] core_config checked_core_config(Config& config, bool allow_auto_create_topics);

/// A handler that drops what `log` throws: where lines are written, nobody could catch it. If `log` is null, errors go
/// to standard error, because nobody else would tell why a program seems to hang.
[[nodiscard]] log_handler safe_log(log_handler log);

/// The settings for a client's runtime. Both will use the same log handler, which throws nothing.
template <class Config>
[[nodiscard]] runtime_options runtime_options_of(Config& config) {
  config.log = safe_log(std::move(config.log));
  runtime_options options{config.connection, config.client_id, config.log};
  options.bootstrap_servers = config.bootstrap_servers;
  options.connection.response_bytes_max = response_limit(config);
  return options;
}

/// Never 0, and never the same again: the core cancels calls of all kinds by their ids.
[[nodiscard]] operation_id next_operation_id() noexcept;

[[nodiscard]] inline error cancelled_by_user() {
  return {client_errc::cancelled, "the operation's cancellation slot was signalled"};
}

/// A kafka::error as it is, anything else as handler_failed.
[[nodiscard]] error error_of_handler(const std::exception_ptr& thrown);

/// The callbacks of unfinished calls, by id. Thread-safe. Each callback is called at most once.
template <class... Result>
class pending_calls {
 public:
  using callback = std::function<void(Result...)>;

  operation_id add(callback done) {
    const operation_id id = next_operation_id();
    const std::lock_guard lock(mutex_);
    waiting_.emplace(id, std::move(done));
    return id;
  }
  /// Removes and returns the callback, to be called without a lock; null if it was already taken.
  [[nodiscard]] callback take(operation_id id) {
    const std::lock_guard lock(mutex_);
    const auto found = waiting_.find(id);
    if (found == waiting_.end()) return nullptr;
    callback done = std::move(found->second);
    waiting_.erase(found);
    return done;
  }
  [[nodiscard]] bool empty() {
    const std::lock_guard lock(mutex_);
    return waiting_.empty();
  }
  [[nodiscard]] std::unordered_map<operation_id, callback> take_all() {
    const std::lock_guard lock(mutex_);
    return std::exchange(waiting_, {});
  }

 private:
  std::mutex mutex_;
  std::unordered_map<operation_id, callback> waiting_;
};

/// A result that one thread waits for and another sets. Only for the blocking facades. Both threads own it, because the
/// waiting one may be gone before the other has finished waking it. So it can be woken without holding the lock, on
/// which it would only block again.
template <class T>
class promised {
 public:
  void set(T value) {
    {
      const std::lock_guard lock(mutex_);
      value_.emplace(std::move(value));
    }
    ready_.notify_all();
  }
  [[nodiscard]] bool is_set() {
    const std::lock_guard lock(mutex_);
    return value_.has_value();
  }
  [[nodiscard]] T get() {
    std::unique_lock lock(mutex_);
    ready_.wait(lock, [&] { return value_.has_value(); });
    return std::move(*value_);
  }
  [[nodiscard]] bool wait_until(steady_time until) {
    std::unique_lock lock(mutex_);
    return ready_.wait_until(lock, until, [&] { return value_.has_value(); });
  }

 private:
  std::mutex mutex_;
  std::condition_variable ready_;
  std::optional<T> value_;
};

/// The instance_id() of the blocking clients. Throws the error if `failure` is null.
[[nodiscard]] uuid wait_for_instance_id(runtime& running, std::chrono::milliseconds timeout, error* failure);

/// Milliseconds since the epoch, as in the timestamps of records.
[[nodiscard]] inline timestamp_ms wall_clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

/// When a call with this timeout ends; see deadline_after.
[[nodiscard]] inline steady_time after(std::chrono::milliseconds timeout) {
  return deadline_after(std::chrono::steady_clock::now(), timeout);
}

template <class Config>
core_config checked_core_config(Config& config, bool allow_auto_create_topics) {
  core_config out;
  if (error bad = validate(config)) throw bad;
  bound_waits(config);
  if constexpr (std::is_same_v<Config, consumer_config>) config.offset_reset = effective_reset(config);
  if (error bad = parse_bootstrap_servers(config.bootstrap_servers, out.bootstrap)) throw bad;
  out.connection = config.connection;
  out.allow_auto_create_topics = allow_auto_create_topics;
  out.wall_clock = wall_clock_ms;
  out.seed = system::random_number();
  return out;
}

/// Passes the actions of a runtime to an engine. Does not own the engine: if nobody runs its executor any more, nothing
/// would ever break the reference cycle of engine, runtime and sink.
template <class Engine>
[[nodiscard]] runtime::action_sink sink_of(std::weak_ptr<Engine> engine) {
  return [engine = std::move(engine)](actions& step) {
    if (const auto alive = engine.lock()) alive->take(step);
  };
}

/// For the end of a runtime: owns the engine until then, since the core refers to its members, and releases it before
/// `done`. So a caller that waits for `done` holds the last reference, and can join the IO thread.
template <class Engine>
[[nodiscard]] std::function<void()> keeping_alive(std::shared_ptr<Engine> engine, std::function<void()> done) {
  return [engine = std::move(engine), done = std::move(done)]() mutable {
    const auto last = std::exchange(done, nullptr);
    engine.reset();
    if (last) last();
  };
}

/// Ends an engine and waits for the end. If the caller is inside its runtime, returns at once; the end then follows by
/// itself.
template <class Engine>
void shut_down_and_wait(Engine& engine, const error& why, steady_time push_by = without_last_push) {
  if (engine.running().inside()) return engine.shut_down(why, nullptr, push_by);
  const auto over = std::make_shared<promised<bool>>();
  engine.shut_down(why, [over] { over->set(true); }, push_by);
  (void)over->get();
}

}  // namespace kafka::client
