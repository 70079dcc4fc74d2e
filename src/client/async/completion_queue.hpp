// SPDX-License-Identifier: Apache-2.0
// Who owns an asynchronous operation, and how its completion handler gets to its executor.
#pragma once

#include <atomic>
#include <boost/asio/any_completion_executor.hpp>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>

#include "client/async/operation_list.hpp"
#include "client/async/task_interruption.hpp"

namespace kafka::client {

class completion_queue;

/// An asynchronous operation of a client. Its handler may own the client that it waits for, as a coroutine does, so
/// ownership by the client would be a cycle. Instead, it belongs to the client's execution context, as an operation of
/// a socket does: the destruction of the context destroys the handler.
class open_operation {
 public:
  open_operation(const open_operation&) = delete;
  open_operation& operator=(const open_operation&) = delete;

  [[nodiscard]] bool over() const noexcept { return over_.load(std::memory_order_acquire); }
  /// Lets a task that was posted for an earlier operation pass this one on. That is cheaper, but the handler may then
  /// overtake what the application has posted in between. Call it before anything can end the operation.
  void allow_shared_task() noexcept { needs_own_task_ = false; }

 protected:
  open_operation() = default;
  ~open_operation() = default;

  /// Marks the operation as ended. Returns true only to the first caller, who must then call make_due().
  [[nodiscard]] bool end() noexcept { return !over_.exchange(true); }
  /// Queues the call of deliver(). Another thread may deliver and destroy the operation before this returns. If the
  /// client's executor throws, the handler is destroyed without a call.
  void make_due();
  /// Ends the operation without a call of deliver(). Only the first caller gets the context's reference to it; later
  /// callers get null.
  [[nodiscard]] std::shared_ptr<open_operation> claim();
  /// Null once the operation has ended. Call it only while nothing can end the operation.
  [[nodiscard]] const std::shared_ptr<completion_queue>& queue() const noexcept { return queue_; }

 private:
  friend class completion_queue;

  /// Calls the handler, on this thread.
  virtual void deliver() = 0;
  /// Destroys the handler and the result without a call.
  virtual void drop_handler() = 0;
  /// drop_handler(), after which the handler's executor is no longer kept running.
  void drop();

  std::shared_ptr<completion_queue> queue_;
  /// While the operation is pending or due: its entry in that list, and the list's reference to it.
  operation_list::entry entry_{.operation = this};
  std::shared_ptr<open_operation> owner_;
  /// The handler's executor, which tracks work. Null if the handler runs on the client's executor.
  boost::asio::any_completion_executor own_executor_;
  std::atomic<bool> over_{false};
  /// While it is set, the operation is not passed on, nor are later ones. The task that make_due() posts resets it.
  bool needs_own_task_ = true;
};

/// Passes the completion handlers of one client to their executors, in the order in which the operations completed.
/// One task on the client's executor does that for all handlers that are due. Unlike a strand, the queue never waits
/// for a handler to return: while more are due, a spare task is posted, which continues on another thread, in a nested
/// run of the context, or after the handler's exception.
///
/// Only sends are frequent enough to share a task. Any other operation waits for a task of its own, so that its handler
/// follows what was posted before it completed, as a flush follows the work that delivery callbacks have posted.
///
/// Pending operations, reservations and tasks own the queue. It keeps the client's context running while it has an
/// operation. Thread-safe.
class completion_queue : public std::enable_shared_from_this<completion_queue> {
 public:
  /// Reserves a place in the order for the next operation that this thread completes. A cancellation needs this: it
  /// first removes its operation from the engine, which may let a flush or a close complete on another thread. Without
  /// the reservation, the handler of that flush or close could overtake the handler of the cancelled operation.
  class reservation {
   public:
    /// Reserves nothing if `queue` is null.
    explicit reservation(std::shared_ptr<completion_queue> queue);
    reservation(const reservation&) = delete;
    reservation& operator=(const reservation&) = delete;
    ~reservation();

   private:
    friend class completion_queue;
    [[nodiscard]] static reservation*& innermost() noexcept;

    const std::shared_ptr<completion_queue> queue_;
    operation_list::entry place_;
    bool has_place_ = false;
    reservation* const outer_;
  };

  /// The queue of the client that has this executor and this `identity`, an object that no other client has.
  [[nodiscard]] static std::shared_ptr<completion_queue> of(const boost::asio::any_io_executor& executor,
                                                            const std::shared_ptr<const void>& identity);
  /// Use of(), which also tells the execution context of the queue.
  completion_queue(const boost::asio::any_io_executor& executor, std::shared_ptr<const void> identity);
  completion_queue(const completion_queue&) = delete;
  completion_queue& operator=(const completion_queue&) = delete;
  /// Destroys the handlers that are still due.
  ~completion_queue();

  /// The client's executor, as the type that handlers use.
  [[nodiscard]] const boost::asio::any_completion_executor& executor() const noexcept { return executor_; }

  /// Makes `operation` pending in `queue`. Its handler will run on `handler_executor`.
  static void open(std::shared_ptr<completion_queue> queue, std::shared_ptr<open_operation> operation,
                   const boost::asio::any_completion_executor& handler_executor);
  /// For the destruction of the context: destroys the handlers of all pending operations. Returns whether it found any.
  bool drop_pending();

 private:
  friend class open_operation;
  class hand_over;
  using lock_type = std::unique_lock<std::mutex>;

  void make_due(open_operation& operation);
  /// Destroys the handler of an operation that was made due. Returns false if it has been passed on already.
  [[nodiscard]] bool withdraw(open_operation& operation);
  [[nodiscard]] std::shared_ptr<open_operation> remove_pending(open_operation& operation);

  /// The task that unlock_and_post() posts.
  void run_shared_task();
  /// The task of an operation that shares none.
  void run_own_task(open_operation& operation);
  /// Passes on the handlers that are due. Releases the lock.
  void run(lock_type& lock);
  /// Calls the handler, or passes it to its own executor. Releases the lock first.
  void pass_on(std::shared_ptr<open_operation> operation, lock_type& lock);

  /// Releases the lock, and makes sure that a task is posted if a handler can be passed on. If posting throws, the
  /// handlers stay due, and the next change of the queue tries again.
  void unlock_and_post(lock_type& lock);
  /// The same for callers that must go on if posting fails.
  void unlock_and_try_post(lock_type& lock);

  // These three need the lock.
  [[nodiscard]] bool can_pass_on() const noexcept {
    const open_operation* const first = due_.first_operation();
    return first && !first->needs_own_task_ && !is_handing_over_;
  }
  [[nodiscard]] bool needs_task() const noexcept { return !is_posted_ && can_pass_on(); }
  /// Removes the operation from the list, and returns the list's reference to it.
  [[nodiscard]] std::shared_ptr<open_operation> take(operation_list& from, open_operation& operation);

  const boost::asio::any_completion_executor executor_;
  /// The same executor as asio::post would use it, which is expensive to derive.
  const boost::asio::any_io_executor posting_executor_;
  const context_state context_;
  /// Kept alive, so that no later client has the same address.
  const std::shared_ptr<const void> identity_;

  /// Guards the rest. No handler is called or destroyed while it is held.
  std::mutex mutex_;
  /// Both have the oldest first. `due_` also has the places of reservations.
  operation_list pending_;
  operation_list due_;
  /// The operations in both lists. `work_` is set while there are any.
  std::size_t operation_count_ = 0;
  std::optional<boost::asio::executor_work_guard<boost::asio::any_completion_executor>> work_;
  /// A shared task is posted and has not started.
  bool is_posted_ = false;
  /// A handler is on its way to its own executor, and the next must not overtake it.
  bool is_handing_over_ = false;
};

}  // namespace kafka::client
