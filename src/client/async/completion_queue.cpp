// SPDX-License-Identifier: Apache-2.0
#include "client/async/completion_queue.hpp"

#include <boost/asio/execution/context.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/prefer.hpp>
#include <boost/asio/query.hpp>
#include <boost/asio/require.hpp>
#include <exception>
#include <map>
#include <utility>

#include "base/assertion.hpp"
#include "base/thread_kept.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

namespace {

namespace execution = boost::asio::execution;

boost::asio::execution_context& context_of(const boost::asio::any_io_executor& executor) {
  return boost::asio::query(executor, execution::context);
}

boost::asio::any_io_executor posting_form_of(const boost::asio::any_io_executor& executor) {
  const boost::asio::any_io_executor never_blocking = boost::asio::require(executor, execution::blocking_t::never);
  return boost::asio::prefer(never_blocking, execution::relationship_t::fork);
}

/// An operation has left the processor's cache by the time that it is delivered.
KAFKA_ALWAYS_INLINE inline void prefetch_operation(const open_operation* operation) noexcept {
  constexpr std::size_t cache_line = 64;
  constexpr std::size_t usual_size = 256;
  if (!operation) return;
  const char* const bytes = static_cast<const char*>(static_cast<const void*>(operation));
  for (std::size_t at = 0; at < usual_size; at += cache_line) system::prefetch_for_writing(bytes + at);
}

}  // namespace

// --- the queues of an execution context

/// Finds the queue of a client, and ends all pending operations when the context is destroyed.
class completion_service final : public boost::asio::execution_context::service {
 public:
  // Asio finds a service by the address of this member.
  static inline boost::asio::execution_context::id id;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

  explicit completion_service(boost::asio::execution_context& context) : service(context) {}

  [[nodiscard]] std::shared_ptr<completion_queue> queue_of(const boost::asio::any_io_executor& executor,
                                                           const std::shared_ptr<const void>& identity) {
    const std::lock_guard lock(mutex_);
    const auto known = queues_.find(identity.get());
    if (known == queues_.end()) {
      std::erase_if(queues_, [](const auto& one) { return one.second.expired(); });
    } else if (auto queue = known->second.lock()) {
      return queue;
    }
    auto made = std::make_shared<completion_queue>(executor, identity);
    queues_[identity.get()] = made;
    return made;
  }

 private:
  using queue_map = std::map<const void*, std::weak_ptr<completion_queue>>;

  /// This needs a loop, because destroying a handler may complete other operations and begin new ones.
  void shutdown() override {
    bool has_dropped = true;
    while (has_dropped) {
      has_dropped = false;
      for (const auto& [identity, weak] : copy_of_queues()) {
        const auto queue = weak.lock();
        if (!queue) continue;
        if (queue->drop_pending()) has_dropped = true;
      }
    }
  }

  [[nodiscard]] queue_map copy_of_queues() {
    const std::lock_guard lock(mutex_);
    return queues_;
  }

  std::mutex mutex_;
  queue_map queues_;
};

std::shared_ptr<completion_queue> completion_queue::of(const boost::asio::any_io_executor& executor,
                                                       const std::shared_ptr<const void>& identity) {
  // A thread usually starts many operations of one client in a row, and the lookup takes two locks.
  struct last_used {
    const void* identity = nullptr;
    std::weak_ptr<completion_queue> queue;
  };
  last_used& last = thread_kept<last_used>::get();
  if (last.identity == identity.get()) {
    if (auto queue = last.queue.lock()) return queue;
  }
  auto queue = boost::asio::use_service<completion_service>(context_of(executor)).queue_of(executor, identity);
  last = {identity.get(), queue};
  return queue;
}

completion_queue::completion_queue(const boost::asio::any_io_executor& executor, std::shared_ptr<const void> identity)
    : executor_(executor),
      posting_executor_(posting_form_of(executor)),
      context_(context_of(executor)),
      identity_(std::move(identity)) {}

completion_queue::~completion_queue() {
  while (open_operation* const first = due_.first_operation()) take(due_, *first)->drop();
}

// --- pending operations

void open_operation::make_due() {
  // A due operation must not own the queue that owns it. The task does.
  const std::shared_ptr<completion_queue> queue = std::move(queue_);
  queue->make_due(*this);
}

std::shared_ptr<open_operation> open_operation::claim() {
  if (!end()) return nullptr;
  const std::shared_ptr<completion_queue> queue = std::move(queue_);
  return queue->remove_pending(*this);
}

void open_operation::drop() {
  drop_handler();
  own_executor_ = nullptr;
}

void completion_queue::open(std::shared_ptr<completion_queue> queue, std::shared_ptr<open_operation> operation,
                            const boost::asio::any_completion_executor& handler_executor) {
  completion_queue& self = *queue;
  open_operation& opened = *operation;
  KAFKA_ASSERT(!opened.queue_ && !opened.over(), "an operation is opened once");
  if (handler_executor != self.executor_)
    opened.own_executor_ = boost::asio::prefer(handler_executor, execution::outstanding_work_t::tracked);

  const std::lock_guard lock(self.mutex_);
  if (self.operation_count_ == 0) self.work_.emplace(self.executor_);
  ++self.operation_count_;
  self.pending_.push_back(opened.entry_);
  opened.queue_ = std::move(queue);
  opened.owner_ = std::move(operation);
}

std::shared_ptr<open_operation> completion_queue::take(operation_list& from, open_operation& operation) {
  KAFKA_ASSERT(operation.owner_.get() == &operation, "a list owns its operations");
  from.erase(operation.entry_);
  --operation_count_;
  if (operation_count_ == 0) work_.reset();
  return std::move(operation.owner_);
}

std::shared_ptr<open_operation> completion_queue::remove_pending(open_operation& operation) {
  const std::lock_guard lock(mutex_);
  return take(pending_, operation);
}

bool completion_queue::drop_pending() {
  bool has_found = false;
  for (;;) {
    lock_type lock(mutex_);
    const open_operation* const first = pending_.first_operation();
    if (!first) return has_found;
    has_found = true;
    const std::shared_ptr<open_operation> operation = first->owner_;
    lock.unlock();
    if (operation->claim()) operation->drop();
  }
}

// --- the order

completion_queue::reservation*& completion_queue::reservation::innermost() noexcept {
  thread_local reservation* of_thread = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
  return of_thread;
}

completion_queue::reservation::reservation(std::shared_ptr<completion_queue> queue)
    : queue_(std::move(queue)), outer_(innermost()) {
  if (queue_) {
    const std::lock_guard lock(queue_->mutex_);
    queue_->due_.push_back(place_);
    has_place_ = true;
  }
  innermost() = this;
}

completion_queue::reservation::~reservation() {
  innermost() = outer_;
  if (!has_place_) return;
  lock_type lock(queue_->mutex_);
  queue_->due_.erase(place_);
  queue_->unlock_and_try_post(lock);
}

void completion_queue::make_due(open_operation& operation) {
  reservation* const held = reservation::innermost();
  const bool is_reserved = held && held->has_place_ && held->queue_.get() == this;

  lock_type lock(mutex_);
  pending_.erase(operation.entry_);
  if (is_reserved) {
    due_.insert_before(held->place_, operation.entry_);
    due_.erase(held->place_);
    held->has_place_ = false;
  } else {
    due_.push_back(operation.entry_);
  }
  const bool needs_own_task = operation.needs_own_task_;
  if (!needs_own_task && !needs_task()) return;

  const std::shared_ptr<open_operation> kept = operation.owner_;
  try {
    if (needs_own_task) {
      lock.unlock();
      posting_executor_.execute([self = shared_from_this(), kept] { self->run_own_task(*kept); });
    } else {
      unlock_and_post(lock);
    }
  } catch (...) {
    // The exception may leave the initiating call, whose caller then expects no call of the handler.
    if (withdraw(*kept)) throw;
  }
}

bool completion_queue::withdraw(open_operation& operation) {
  lock_type lock(mutex_);
  if (!operation.owner_) return false;
  const std::shared_ptr<open_operation> withdrawn = take(due_, operation);
  unlock_and_try_post(lock);
  withdrawn->drop();
  return true;
}

// --- passing handlers on

/// While it lasts, a handler is being passed to its own executor, and the queue passes on no other. It ends when that
/// executor has queued the handler, or starts it on this thread.
class completion_queue::hand_over {
 public:
  /// What the handler's executor runs. It may outlive the client's context, so it does not refer to the queue.
  class task {
   public:
    explicit task(std::shared_ptr<open_operation> operation) noexcept : operation_(std::move(operation)) {}
    task(task&&) noexcept = default;
    task& operator=(task&&) = delete;
    ~task() {
      if (operation_) operation_->drop();
    }

    void operator()() {
      const std::shared_ptr<open_operation> operation = std::move(operation_);
      hand_over* const current = innermost();
      if (current && current->operation_ == operation.get()) current->end();
      operation->own_executor_ = nullptr;
      operation->deliver();
    }

   private:
    std::shared_ptr<open_operation> operation_;
  };

  /// Releases the queue's lock.
  hand_over(completion_queue& queue, const open_operation& operation, lock_type& lock)
      : queue_(queue), operation_(&operation), outer_(innermost()) {
    queue_.is_handing_over_ = true;
    lock.unlock();
    innermost() = this;
  }
  hand_over(const hand_over&) = delete;
  hand_over& operator=(const hand_over&) = delete;
  /// The executor may have thrown, for example the exception of another handler that it has run first.
  ~hand_over() {
    innermost() = outer_;
    if (operation_) end();
  }

 private:
  [[nodiscard]] static hand_over*& innermost() noexcept {
    thread_local hand_over* of_thread = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
    return of_thread;
  }

  void end() {
    operation_ = nullptr;
    lock_type lock(queue_.mutex_);
    queue_.is_handing_over_ = false;
    queue_.unlock_and_try_post(lock);
  }

  completion_queue& queue_;
  /// Null after the end.
  const open_operation* operation_;
  hand_over* const outer_;
};

void completion_queue::run_shared_task() {
  lock_type lock(mutex_);
  is_posted_ = false;
  run(lock);
}

void completion_queue::run_own_task(open_operation& operation) {
  lock_type lock(mutex_);
  operation.needs_own_task_ = false;
  run(lock);
}

void completion_queue::run(lock_type& lock) {
  // Handlers that become due meanwhile are left to the next task, so that the executor's other work gets its turn.
  for (std::size_t left = due_.size(); left > 0 && can_pass_on(); --left) {
    std::shared_ptr<open_operation> next = take(due_, *due_.first_operation());
    prefetch_operation(due_.first_operation());
    pass_on(std::move(next), lock);
    rethrow_dispatched_exception();
    // A handler that has stopped the context may rely on no further handler being called.
    const bool must_end = left > 1 && context_.is_stopped();
    lock.lock();
    if (must_end) break;
  }
  unlock_and_post(lock);
}

void completion_queue::pass_on(std::shared_ptr<open_operation> operation, lock_type& lock) {
  if (!operation->own_executor_) {
    unlock_and_try_post(lock);  // the spare task
    operation->deliver();
    return;
  }
  const open_operation& passed = *operation;
  const hand_over passing(*this, passed, lock);
  hand_over::task task(std::move(operation));
  // The handler's context may be destroyed as soon as the handler has returned, while this copy still exists. So it
  // tracks no work, and the operation does that until its handler starts.
  const auto executor = boost::asio::prefer(passed.own_executor_, execution::outstanding_work_t::untracked);
  executor.execute(std::move(task));
}

void completion_queue::unlock_and_post(lock_type& lock) {
  if (!needs_task()) {
    lock.unlock();
    return;
  }
  is_posted_ = true;
  lock.unlock();
  try {
    posting_executor_.execute([self = shared_from_this()] { self->run_shared_task(); });
  } catch (...) {
    const std::lock_guard again(mutex_);
    is_posted_ = false;
    throw;
  }
}

void completion_queue::unlock_and_try_post(lock_type& lock) {
  try {
    unlock_and_post(lock);
  } catch (const std::exception&) {
    return;  // run() tries again when it ends, and so does each later completion
  }
}

}  // namespace kafka::client
