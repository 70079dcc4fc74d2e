// SPDX-License-Identifier: Apache-2.0
// The building blocks of all asynchronous operations. This header includes Asio, because completion handlers are Asio
// types.
#pragma once

#include <atomic>
#include <boost/asio/any_completion_executor.hpp>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/cancellation_type.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <tuple>
#include <utility>

#include <kafka/async.hpp>
#include <kafka/error.hpp>

#include "client/async/completion_queue.hpp"
#include "client/async/runtime_on_executor.hpp"
#include "client/engine/client_base.hpp"

namespace kafka::client {

template <class Engine>
[[nodiscard]] std::shared_ptr<completion_queue> completion_queue_of(Engine& client) {
  return completion_queue::of(executor_of(client.running()), client.running().identity);
}

/// The code that a completion handler gets for this outcome.
[[nodiscard]] inline boost::system::error_code completion_code_of(const error& why) {
  if (!why) return {};
  if (why == client_errc::cancelled) return boost::asio::error::operation_aborted;
  return why.code();
}

/// Calls a user's completion handler once, on the handler's own executor, and never inside complete(). Keeps that
/// executor's context running until then. If the execution context is destroyed first, the handler is destroyed without
/// a call. completion_queue keeps the handlers of one client in order.
template <class... Result>
class async_operation final : public open_operation {
 public:
  using handler = boost::asio::any_completion_handler<void(boost::system::error_code, Result...)>;

  /// Creates an operation that the client's execution context owns. Unless `failure` is null, it receives the full
  /// error just before `done` is called.
  template <class Engine>
  [[nodiscard]] static std::shared_ptr<async_operation> open(Engine& client, handler done, error* failure) {
    auto queue = completion_queue_of(client);
    auto made = std::make_shared<async_operation>(std::move(done), failure);
    const auto executor = boost::asio::get_associated_executor(made->done_, queue->executor());
    completion_queue::open(std::move(queue), made, executor);
    return made;
  }
  async_operation(handler done, error* failure) : done_(std::move(done)), failure_(failure) {}

  [[nodiscard]] bool may_be_cancelled() const {
    return boost::asio::get_associated_cancellation_slot(done_).is_connected();
  }
  /// Installs `cancel(type)` in the handler's cancellation slot. Call this before anything can complete the operation.
  /// `cancel` runs on the thread that emits the cancellation signal, and must lead to a call of complete(). It must own
  /// neither the operation nor the client.
  template <class Cancel>
  void on_cancel_with_type(Cancel cancel) {
    auto slot = boost::asio::get_associated_cancellation_slot(done_);
    if (!slot.is_connected()) return;
    slot.assign([cancel = std::move(cancel), weak = std::weak_ptr(queue())](boost::asio::cancellation_type type) {
      if (type == boost::asio::cancellation_type::none) return;
      const completion_queue::reservation place(weak.lock());
      cancel(type);
    });
  }
  /// Like on_cancel_with_type(), but calls `cancel()` only for the cancellation types in `types`.
  template <class Cancel>
  void on_cancel(Cancel cancel, boost::asio::cancellation_type types = boost::asio::cancellation_type::all) {
    on_cancel_with_type([cancel = std::move(cancel), types](boost::asio::cancellation_type type) {
      if ((type & types) != boost::asio::cancellation_type::none) cancel();
    });
  }
  /// Installs `take_back`, which is called just before the handler would get a successful result. If `take_back`
  /// returns true, the handler gets operation_aborted instead. Call this before anything can complete the operation.
  void on_result(std::function<bool(Result&...)> take_back) {
    take_back_ = std::make_unique<std::function<bool(Result & ...)>>(std::move(take_back));
  }

  /// Queues the handler with this result. Returns false, and drops the result, if the operation has already ended.
  /// Callable from any thread.
  bool complete(error why, Result... result) {
    if (!end()) return false;
    if (why) why_ = std::move(why);
    result_.emplace(std::move(result)...);
    make_due();
    return true;
  }
  bool fail(error why) { return complete(std::move(why), Result{}...); }

  /// A number by which a cancellation finds the operation in the engine, or 0. It is here to save an allocation.
  std::atomic<std::uint64_t> engine_number{0};

 private:
  void deliver() override {
    // The engine may keep the operation for longer than these should live.
    handler done = std::move(done_);
    const auto take_back = std::move(take_back_);
    error why = std::move(why_);
    std::tuple<Result...> result = std::move(*result_);
    result_.reset();

    // The slot is cleared only here, because it may be used only on the handler's executor, where the user emits the
    // cancellation signal.
    boost::asio::get_associated_cancellation_slot(done).clear();
    const bool is_taken_back = !why && take_back && std::apply(*take_back, result);
    if (is_taken_back) {
      why = cancelled_by_user();
      result = std::tuple<Result...>();
    }
    const boost::system::error_code code = completion_code_of(why);
    if (failure_ != nullptr) *failure_ = std::move(why);
    std::apply([&](Result&... values) { std::move(done)(code, std::move(values)...); }, result);
  }

  void drop_handler() override {
    // The handler is destroyed last, because it may own the client that the others refer to.
    const handler done = std::move(done_);
    take_back_.reset();
    result_.reset();
  }

  handler done_;
  error* const failure_;
  std::unique_ptr<std::function<bool(Result&...)>> take_back_;
  /// These two are set while the operation is due.
  error why_;
  std::optional<std::tuple<Result...>> result_;
};

/// Runs a call of an engine as an operation. `begin(done, stop)` makes the call, with `done` as its callback, and
/// returns its id. When the user cancels, a stop is requested, and `cancel(engine, id)` must cause `done` to be called.
template <class... Result, class Engine, class Cancel, class Begin>
void start_call(const std::shared_ptr<Engine>& engine, typename async_operation<Result...>::handler handler,
                error* failure, const Cancel& cancel, const Begin& begin) {
  const auto operation = async_operation<Result...>::open(*engine, std::move(handler), failure);
  const auto done = [operation](error why, Result... result) {
    operation->complete(std::move(why), std::move(result)...);
  };
  if (!operation->may_be_cancelled()) return void(begin(done, std::stop_token()));
  struct begun {
    std::stop_source stop;
    std::atomic<operation_id> id{0};
  };
  const auto call = std::make_shared<begun>();
  operation->on_cancel([weak = std::weak_ptr(engine), call, cancel] {
    const auto alive = weak.lock();
    if (alive && call->stop.request_stop()) std::invoke(cancel, *alive, call->id.load());
  });
  call->id = begin(done, call->stop.get_token());
}

/// Implements async_instance_id for all kinds of clients.
template <class Engine>
void start_instance_id(const std::shared_ptr<Engine>& engine, async_operation<uuid>::handler handler,
                       std::chrono::milliseconds timeout, error* failure) {
  start_call<uuid>(
      engine, std::move(handler), failure,
      [](Engine& of, operation_id id) { of.running().post(event::operation_cancelled{id}); },
      [&](const auto& done, const std::stop_token& stop) {
        const operation_id id = next_operation_id();
        engine->running().ask_instance_id({id, after(timeout)}, done, stop);
        return id;
      });
}

/// Creates the operation for an async_close; the caller must complete it. A terminal cancellation completes the
/// operation with operation_aborted and calls `end_now(engine)`, which must shut the client down as its destructor
/// does.
template <class Engine>
[[nodiscard]] std::shared_ptr<async_operation<>> open_close(const std::shared_ptr<Engine>& engine,
                                                            async_operation<>::handler handler, error* failure,
                                                            void (*end_now)(Engine&)) {
  auto operation = async_operation<>::open(*engine, std::move(handler), failure);
  operation->on_cancel(
      [weak = std::weak_ptr(engine), closing = std::weak_ptr(operation), end_now] {
        const auto alive = weak.lock();
        const auto waiting = closing.lock();
        if (alive && waiting && waiting->fail(cancelled_by_user())) end_now(*alive);
      },
      boost::asio::cancellation_type::terminal);
  return operation;
}

/// Creates an engine that runs on the user's executor. `rest` are the remaining arguments of Engine::make, after the
/// configuration and the runtime.
template <class Engine, class Config, class... Rest>
[[nodiscard]] std::shared_ptr<Engine> make_engine_on(const boost::asio::any_io_executor& executor, Config config,
                                                     Rest... rest) {
  runtime_options options = runtime_options_of(config);
  return Engine::make(std::move(config), make_runtime_on(executor, std::move(options)), rest...);
}

}  // namespace kafka::client
