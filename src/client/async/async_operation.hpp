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
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <tuple>
#include <utility>

#include <kafka/async.hpp>
#include <kafka/error.hpp>

#include "client/async/runtime_on_executor.hpp"
#include "client/engine/client_base.hpp"

namespace kafka::client {

class operation_service;

/// Keeps the execution context of a completion handler's executor from running out of work.
using handler_work = boost::asio::executor_work_guard<boost::asio::any_completion_executor>;

/// The state that all pending operations of one client share, to save memory: type-erased executors are large, and a
/// producer whose buffer is full of small records has very many pending sends.
struct operation_home {
  operation_home(operation_service& owner, const boost::asio::any_io_executor& of_client,
                 std::shared_ptr<completion_order> of_handlers);

  operation_service& service;
  const boost::asio::any_io_executor executor;
  /// The same executor in two other forms, which are expensive to derive: the one that asio::post would use, and the
  /// one that handlers have.
  const boost::asio::any_io_executor posting;
  const boost::asio::any_completion_executor for_handlers;
  const std::shared_ptr<completion_order> order;
  /// The work guard that is shared by all handlers that run on `executor`. The mutex of operation_service guards it.
  std::weak_ptr<const handler_work> work;
};

/// An asynchronous operation whose completion handler has not been posted yet. The handler may own the client that it
/// waits for, as a coroutine does, so ownership by the client would be a cycle. Instead, the client's execution context
/// owns the operation, as it does with socket operations, and destroys the handler when the context is destroyed.
class open_operation {
 public:
  open_operation(const open_operation&) = delete;
  open_operation& operator=(const open_operation&) = delete;

  [[nodiscard]] bool over() const noexcept { return over_.load(std::memory_order_acquire); }

 protected:
  open_operation() = default;
  ~open_operation() = default;

  static void open(const std::shared_ptr<open_operation>& operation, const boost::asio::any_io_executor& executor);
  /// The same for an operation whose handler runs on the client's executor. Returns the shared work guard.
  [[nodiscard]] static std::shared_ptr<const handler_work> open_at(operation_home& home,
                                                                   const std::shared_ptr<open_operation>& operation);
  /// Returns the operation_home of the client that has this `order`.
  [[nodiscard]] static std::shared_ptr<operation_home> home_of(const boost::asio::any_io_executor& executor,
                                                               const std::shared_ptr<completion_order>& order);
  /// Marks the operation as ended, and removes it from its execution context. Only the first caller gets the operation
  /// and may take its handler; later callers get null.
  [[nodiscard]] std::shared_ptr<open_operation> claim();

 private:
  friend class operation_service;
  /// Destroys the handler without calling it.
  virtual void drop_handler() = 0;

  operation_service* service_ = nullptr;
  /// While the operation is in the list of `service_`: its neighbours there, and the service's reference to it.
  open_operation* previous_ = nullptr;
  open_operation* next_ = nullptr;
  std::shared_ptr<open_operation> owner_;
  std::atomic<bool> over_{false};
};

/// Calls a user's completion handler once, on the handler's own executor, and never inside complete(). Keeps that
/// executor's context running until then. If the execution context is destroyed first, the handler is destroyed without
/// a call. completion_order keeps the handlers of one client in order.
template <class... Result>
class async_operation final : public open_operation {
 public:
  using handler = boost::asio::any_completion_handler<void(boost::system::error_code, Result...)>;

  /// Creates an operation that the client's execution context owns. Unless `failure` is null, it receives the full
  /// error just before `done` is called.
  template <class Engine>
  [[nodiscard]] static std::shared_ptr<async_operation> open(Engine& client, handler done, error* failure) {
    const boost::asio::any_io_executor& executor = executor_of(client.running());
    auto made =
        std::make_shared<async_operation>(std::move(done), failure, home_of(executor, client.running().completions));
    const boost::asio::any_completion_executor of_handler =
        boost::asio::get_associated_executor(made->waiter_->done, made->home_->for_handlers);
    made->is_at_home_ = of_handler == made->home_->for_handlers;
    if (made->is_at_home_) {
      made->waiter_->work = open_at(*made->home_, made);
    } else {
      made->waiter_->work = std::make_shared<const handler_work>(of_handler);
      open_operation::open(made, executor);
    }
    return made;
  }
  async_operation(handler done, error* failure, std::shared_ptr<operation_home> home)
      : home_(std::move(home)), waiter_(waiter{nullptr, std::move(done), failure, nullptr}) {}

  [[nodiscard]] bool may_be_cancelled() const {
    return boost::asio::get_associated_cancellation_slot(waiter_->done).is_connected();
  }
  /// Installs `cancel` in the handler's cancellation slot. Call this before anything can complete the operation.
  /// `cancel` runs on the thread that emits the cancellation signal, and must lead to a call of complete(). It must own
  /// neither the operation nor the client.
  void on_cancel_with_type(std::function<void(boost::asio::cancellation_type)> cancel) {
    auto slot = boost::asio::get_associated_cancellation_slot(waiter_->done);
    if (!slot.is_connected()) return;
    slot.assign([cancel = std::move(cancel), order = home_->order](boost::asio::cancellation_type type) {
      if (type == boost::asio::cancellation_type::none) return;
      const completion_order::reservation place(*order);
      cancel(type);
    });
  }
  /// Like on_cancel_with_type(), but calls `cancel` only for the cancellation types in `types`.
  void on_cancel(std::function<void()> cancel,
                 boost::asio::cancellation_type types = boost::asio::cancellation_type::all) {
    on_cancel_with_type([cancel = std::move(cancel), types](boost::asio::cancellation_type type) {
      if ((type & types) != boost::asio::cancellation_type::none) cancel();
    });
  }
  /// Installs `take_back`, which is called just before the handler would get a successful result. If `take_back`
  /// returns true, the handler gets operation_aborted instead. Call this before anything can complete the operation.
  void on_result(std::function<bool(Result&...)> take_back) {
    waiter_->take_back = std::make_unique<std::function<bool(Result & ...)>>(std::move(take_back));
  }

  /// Posts the handler with this result. Returns false, and drops the result, if the operation has already ended.
  /// Callable from any thread.
  bool complete(error why, Result... result) {
    const auto self = std::static_pointer_cast<async_operation>(claim());
    if (!self) return false;
    // Posts to the client's executor first, because the handler's type-erased executor can only dispatch.
    number_ = home_->order->take_number();
    home_->posting.execute(completion(self, std::move(why), std::move(result)...));
    return true;
  }
  bool fail(error why) { return complete(std::move(why), Result{}...); }

 private:
  struct waiter {
    void deliver(error why, Result... result) {
      work.reset();
      // The slot is cleared only here, because it may be used only on the handler's executor, where the user emits the
      // cancellation signal.
      boost::asio::get_associated_cancellation_slot(done).clear();
      if (!why && take_back && (*take_back)(result...)) {
        why = cancelled_by_user();
        ((result = Result{}), ...);
      }
      boost::system::error_code code;
      if (why == client_errc::cancelled) {
        code = boost::asio::error::operation_aborted;
      } else if (why) {
        code = why.code();
      }
      if (failure != nullptr) *failure = std::move(why);
      std::move(done)(code, std::move(result)...);
    }

    std::shared_ptr<const handler_work> work;
    handler done;
    error* failure;
    std::unique_ptr<std::function<bool(Result&...)>> take_back;
  };

  /// The task that is posted to the client's executor to dispatch the handler. The task owns the `waiter`, but leaves
  /// it inside the operation, because moving a `waiter` is expensive.
  struct completion {
    completion(std::shared_ptr<async_operation> claimed, error&& failure, Result&&... values)
        : of(std::move(claimed)), why(std::move(failure)), result(std::move(values)...) {}
    completion(completion&&) noexcept = default;
    ~completion() {
      if (of) of->drop_handler();
    }

    std::shared_ptr<async_operation> of;
    error why;
    std::tuple<Result...> result;

    void operator()() {
      if (!of->home_->order->is_next(of->number_)) return early_completion::hold(std::move(*this));
      if (of->is_at_home_) {
        const std::shared_ptr<async_operation> ending = std::move(of);
        waiter to = ending->take_waiter();
        ending->home_->order->pass(ending->number_);
        return std::apply([&](Result&... values) { to.deliver(std::move(why), std::move(values)...); }, result);
      }
      // Lets the client's next handler proceed even if dispatch() throws, which happens when dispatch() runs other
      // handlers of a strand and one of them throws.
      struct passing {
        std::shared_ptr<async_operation> of;
        ~passing() { of->home_->order->pass(of->number_); }
      } const passed{std::move(of)};  // the handler may outlive the client's executor
      const auto executor = passed.of->waiter_->work->get_executor();
      boost::asio::dispatch(executor, [to = passed.of->take_waiter(), failure = std::move(why), all = std::move(result),
                                       order = passed.of->home_->order, number = passed.of->number_]() mutable {
        order->pass(number);
        std::apply([&](Result&... values) { to.deliver(std::move(failure), std::move(values)...); }, all);
      });
    }
  };

  /// A completion that has overtaken an earlier one on another thread. It waits for the earlier completion, and the
  /// execution context owns it during that time.
  class early_completion final : public open_operation {
   public:
    explicit early_completion(completion&& early) : work_(early.of->home_->executor), held_(std::move(early)) {}

    static void hold(completion&& early) {
      const std::shared_ptr<async_operation> of = early.of;
      const auto made = std::make_shared<early_completion>(std::move(early));
      open_operation::open(made, of->home_->executor);
      of->home_->order->when_next(of->number_, [weak = std::weak_ptr(made)] {
        const auto due = weak.lock();
        if (!due || !due->claim()) return;
        boost::asio::post(due->work_.get_executor(), std::move(*due->held_));
        due->drop_handler();
      });
    }

   private:
    void drop_handler() override {
      held_.reset();
      work_.reset();
    }

    boost::asio::executor_work_guard<boost::asio::any_io_executor> work_;
    std::optional<completion> held_;
  };

  [[nodiscard]] waiter take_waiter() {
    waiter taken = std::move(*waiter_);
    waiter_.reset();
    return taken;
  }
  void drop_handler() override { (void)take_waiter(); }

  /// The handler runs on the client's executor.
  bool is_at_home_ = false;
  std::shared_ptr<operation_home> home_;
  std::uint64_t number_ = 0;
  std::optional<waiter> waiter_;
};

/// Runs a call of an engine as an operation. `begin(done, stop)` makes the call, with `done` as its callback, and
/// returns its id. When the user cancels, a stop is requested, and `cancel(engine, id)` must cause `done` to be called.
template <class... Result, class Engine, class Cancel, class Begin>
void start_call(const std::shared_ptr<Engine>& engine, typename async_operation<Result...>::handler handler,
                error* failure, Cancel cancel, const Begin& begin) {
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
