// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/buffer_pool.hpp"
#include "client/core.hpp"
#include "client/runtime/traffic_meter.hpp"
#include "io/executor.hpp"
#include "system/module.hpp"

namespace kafka::net {
struct connection_options;
}

namespace kafka::client {

/// For an interface that shows more of a client than its engine does: sees all that goes in and out of the core. Called
/// on the strand.
class runtime_observer {
 public:
  virtual ~runtime_observer() = default;
  /// May change how connections are made. Called once, by whoever makes the runtime.
  virtual void prepare(net::connection_options& options) = 0;
  /// May change what telemetry reports. Called once, before the first event, by whoever starts the runtime.
  virtual void prepare(telemetry_source& source) = 0;
  /// The first event for the core.
  [[nodiscard]] virtual any_event on_start() = 0;
  /// Before the core gets the event.
  virtual void on_event(connection_id connection, const net::connection_event& what) = 0;
  /// Before the actions are carried out.
  virtual void on_step(const actions& step, const core& machine) = 0;
  /// Nothing follows.
  virtual void on_end() = 0;
};

/// For runtime::shut_down: no time is left for a terminating push.
inline constexpr steady_time without_last_push = steady_time::min();

/// The settings of a runtime.
struct runtime_options {
  connection_config connection;
  std::string client_id;
  log_handler log;
  std::shared_ptr<runtime_observer> observer = {};
  /// Needed only for connection_config::canonical_bootstrap_servers.
  std::string bootstrap_servers = {};
};

/// Runs a core on Asio: moves bytes and events and supplies the time, but decides nothing. The core is accessed on one
/// strand only. Held by shared_ptr, because pending work keeps it alive.
class runtime {
 public:
  /// Called on the strand after each step of the core, when the runtime has carried out the network_actions.
  using action_sink = std::function<void(actions& step)>;

  virtual ~runtime() = default;

  /// Frees the unused blocks of this pool from time to time. Call it before start(). The pool must live as long as the
  /// core.
  virtual void sweep(buffer_pool& pool) = 0;
  /// Starts to run `machine`, which nobody else may access from then on.
  virtual void start(std::unique_ptr<core> machine, action_sink sink) = 0;
  /// Passes an event to the core. Any thread. Ignored after shut_down, and if a stop is requested before the strand
  /// gets to it.
  virtual void post(any_event event, std::stop_token stop) = 0;
  void post(any_event event) { post(std::move(event), {}); }
  /// Passes a tick to the core soon. Any thread. Several calls may become one tick.
  virtual void wake() = 0;
  /// Passes a tick to the core at this time or earlier. Any thread. Cheaper than wake(), because the thread that runs
  /// the core can sleep on until then.
  virtual void wake_by(steady_time when) = 0;
  /// Only inside the sink: its next call comes at this time at the latest.
  virtual void wake_at(steady_time when) = 0;
  /// Calls the function on the strand, never inside this call. Any thread. Dropped with the runtime.
  virtual void call(std::function<void()> what) = 0;
  /// Any thread.
  [[nodiscard]] virtual const traffic_meter& meter() const = 0;
  /// Whether the caller runs on the strand, where blocking would wait for itself.
  [[nodiscard]] virtual bool inside() const = 0;
  /// Where everything of the runtime happens.
  [[nodiscard]] virtual io::executor& strand() const = 0;
  /// False if the strand runs on the application's executor.
  [[nodiscard]] virtual bool has_io_thread() const { return false; }
  /// A caller that waited has just received its result, and will soon call again. Call it on the strand.
  virtual void expect_call() {}
  /// Does the IO thread's work on the calling thread, if the IO thread has stepped aside. Calls `begin` and, if that
  /// returns true, works until `over` returns true or until `until`. Returns false if nothing was begun. Any thread.
  virtual bool run_here(const std::function<bool()>& /*begin*/, const std::function<bool()>& /*over*/,
                        steady_time /*until*/) {
    return false;
  }
  /// Ends the core with `why`, delivers what that completes, closes all connections and releases the sink. Any thread.
  /// `done` is called on the strand at the end, even if the runtime was shut down before. If the client pushes metrics,
  /// the end waits for its terminating push: for one second, until `push_by`, or until the next call of this function,
  /// whichever comes first.
  virtual void shut_down(error why, std::function<void()> done, steady_time push_by) = 0;

  using instance_id_callback = std::function<void(error, uuid)>;
  /// Gets the client instance id. `done` is called once, on the strand. To cancel, request a stop and then post
  /// event::operation_cancelled. Any thread.
  virtual void ask_instance_id(event::instance_id_wanted call, instance_id_callback done, std::stop_token stop) = 0;

  /// Lets large reads and writes over TLS run on other threads; see net::tls_workers::outlet. Call it before start().
  virtual void share_tls_with(std::function<bool(std::function<void()>)> workers) = 0;

  /// Its address identifies the client to its asynchronous operations, which may outlive the client.
  const std::shared_ptr<const void> identity = std::make_shared<char>();

 private:
  system::module_hold hold_;  // an asynchronous client starts its first thread later, on its executor
};

/// A runtime with its own IO thread. Releasing the last reference ends the thread: it is joined, or detached if that
/// happens on the thread itself. Throws kafka::error if the system refuses a thread or a descriptor.
[[nodiscard]] std::shared_ptr<runtime> make_threaded_runtime(runtime_options options);
/// A runtime that starts no thread. The execution context must outlive the work that shut_down() completes, or be
/// destroyed without running it.
[[nodiscard]] std::shared_ptr<runtime> make_runtime(io::executor_ptr strand, runtime_options options);

}  // namespace kafka::client
