// SPDX-License-Identifier: Apache-2.0
#include "client/async/async_operation.hpp"

#include <boost/asio/execution/context.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/query.hpp>
#include <map>
#include <mutex>

#include "base/assertion.hpp"

namespace kafka::client {

/// Owns the pending operations of one execution context.
class operation_service final : public boost::asio::execution_context::service {
 public:
  // Asio finds a service by the address of this member.
  static inline boost::asio::execution_context::id id;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

  explicit operation_service(boost::asio::execution_context& context) : service(context) {}

  void add(const std::shared_ptr<open_operation>& operation) {
    const std::lock_guard lock(mutex_);
    KAFKA_ASSERT(!operation->service_ && !operation->over(), "one execution context owns an operation from its start");
    operation->service_ = this;
    operation->place_ = open_.insert(open_.end(), operation);
  }

  std::shared_ptr<open_operation> remove(open_operation& operation) {
    const std::lock_guard lock(mutex_);
    std::shared_ptr<open_operation> removed = std::move(*operation.place_);
    KAFKA_ASSERT(removed.get() == &operation, "the execution context owns an operation until it completes");
    open_.erase(operation.place_);
    return removed;
  }

  std::pair<std::shared_ptr<const operation_home>, std::shared_ptr<const handler_work>> share(
      const boost::asio::any_io_executor& executor, const std::shared_ptr<completion_order>& order,
      const boost::asio::any_completion_executor& of_handler) {
    const bool is_at_home = of_handler == boost::asio::any_completion_executor(executor);
    const std::lock_guard lock(mutex_);
    if (!homes_.contains(order.get())) std::erase_if(homes_, [](const auto& one) { return one.second.expired(); });
    std::weak_ptr<operation_home>& known = homes_[order.get()];
    auto home = known.lock();
    if (!home) known = home = std::make_shared<operation_home>(operation_home{executor, order, {}});
    auto work = is_at_home ? home->work.lock() : nullptr;
    if (!work) work = std::make_shared<const handler_work>(of_handler);
    if (is_at_home) home->work = work;
    return {std::move(home), std::move(work)};
  }

 private:
  [[nodiscard]] std::list<std::shared_ptr<open_operation>> all() {
    const std::lock_guard lock(mutex_);
    return open_;
  }

  /// Destroys the handlers of all pending operations. This needs a loop, because destroying a handler may complete
  /// other operations and begin new ones.
  void shutdown() override {
    for (auto left = all(); !left.empty(); left = all()) {
      for (const auto& operation : left) {
        if (operation->claim()) operation->drop_handler();
      }
    }
  }

  std::mutex mutex_;
  std::list<std::shared_ptr<open_operation>> open_;
  std::map<const completion_order*, std::weak_ptr<operation_home>> homes_;
};

void open_operation::open(const std::shared_ptr<open_operation>& operation,
                          const boost::asio::any_io_executor& executor) {
  boost::asio::use_service<operation_service>(boost::asio::query(executor, boost::asio::execution::context))
      .add(operation);
}

std::pair<std::shared_ptr<const operation_home>, std::shared_ptr<const handler_work>> open_operation::share(
    const boost::asio::any_io_executor& executor, const std::shared_ptr<completion_order>& order,
    const boost::asio::any_completion_executor& of_handler) {
  return boost::asio::use_service<operation_service>(boost::asio::query(executor, boost::asio::execution::context))
      .share(executor, order, of_handler);
}

std::shared_ptr<open_operation> open_operation::claim() {
  return over_.exchange(true) ? nullptr : service_->remove(*this);
}

}  // namespace kafka::client
