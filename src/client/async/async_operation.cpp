// SPDX-License-Identifier: Apache-2.0
#include "client/async/async_operation.hpp"

#include <boost/asio/execution/context.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/multiple_exceptions.hpp>
#include <boost/asio/prefer.hpp>
#include <boost/asio/query.hpp>
#include <boost/asio/require.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <map>
#include <mutex>
#include <system_error>
#include <vector>

#include "base/assertion.hpp"
#include "base/thread_kept.hpp"
#include "client/progress/failure_rules.hpp"

namespace kafka::client {

namespace {

/// Completion tokens throw only the code of a kafka::error. `a && b` and `a || b` wrap an exception if both fail.
std::exception_ptr unwrap_asio(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::system::system_error& coded) {
    const std::error_code code = coded.code();
    return is_ours(code) ? std::make_exception_ptr(error(code)) : nullptr;
  } catch (const boost::asio::multiple_exceptions& multiple) {
    return multiple.first_exception();
  } catch (...) {
    return nullptr;
  }
}

[[maybe_unused]] const exception_unwrapper installed_unwrapper = asio_unwrapper = unwrap_asio;

}  // namespace

/// Owns the pending operations of one execution context.
class operation_service final : public boost::asio::execution_context::service {
 public:
  // Asio finds a service by the address of this member.
  static inline boost::asio::execution_context::id id;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

  explicit operation_service(boost::asio::execution_context& context) : service(context) {}

  void add(const std::shared_ptr<open_operation>& operation) {
    const std::lock_guard lock(mutex_);
    link(operation);
  }

  std::shared_ptr<const handler_work> add_at(operation_home& home, const std::shared_ptr<open_operation>& operation) {
    const std::lock_guard lock(mutex_);
    auto work = home.work.lock();
    if (!work) home.work = work = std::make_shared<const handler_work>(home.for_handlers);
    link(operation);
    return work;
  }

  std::shared_ptr<open_operation> remove(open_operation& operation) {
    const std::lock_guard lock(mutex_);
    KAFKA_ASSERT(operation.owner_.get() == &operation, "the execution context owns an operation until it completes");
    (operation.previous_ ? operation.previous_->next_ : first_) = operation.next_;
    (operation.next_ ? operation.next_->previous_ : last_) = operation.previous_;
    return std::move(operation.owner_);
  }

  std::shared_ptr<operation_home> home_of(const boost::asio::any_io_executor& executor,
                                          const std::shared_ptr<completion_order>& order) {
    const std::lock_guard lock(mutex_);
    const auto known = homes_.find(order.get());
    if (known == homes_.end()) {
      std::erase_if(homes_, [](const auto& one) { return one.second.expired(); });
    } else if (auto home = known->second.lock()) {
      return home;
    }
    auto made = std::make_shared<operation_home>(*this, executor, order);
    homes_[order.get()] = made;
    return made;
  }

 private:
  /// Called under the lock.
  void link(const std::shared_ptr<open_operation>& operation) {
    KAFKA_ASSERT(!operation->service_ && !operation->over(), "one execution context owns an operation from its start");
    operation->service_ = this;
    operation->owner_ = operation;
    operation->previous_ = last_;
    (last_ ? last_->next_ : first_) = operation.get();
    last_ = operation.get();
  }

  [[nodiscard]] std::vector<std::shared_ptr<open_operation>> all() {
    std::vector<std::shared_ptr<open_operation>> out;
    const std::lock_guard lock(mutex_);
    for (const open_operation* one = first_; one; one = one->next_) out.push_back(one->owner_);
    return out;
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
  /// The pending operations, oldest first. The list is intrusive, which saves an allocation for each.
  open_operation* first_ = nullptr;
  open_operation* last_ = nullptr;
  std::map<const completion_order*, std::weak_ptr<operation_home>> homes_;
};

namespace {

operation_service& service_of(const boost::asio::any_io_executor& executor) {
  return boost::asio::use_service<operation_service>(boost::asio::query(executor, boost::asio::execution::context));
}

}  // namespace

operation_home::operation_home(operation_service& owner, const boost::asio::any_io_executor& of_client,
                               std::shared_ptr<completion_order> of_handlers)
    : service(owner),
      executor(of_client),
      posting(boost::asio::prefer(boost::asio::require(executor, boost::asio::execution::blocking_t::never),
                                  boost::asio::execution::relationship_t::fork)),
      for_handlers(executor),
      order(std::move(of_handlers)) {}

void open_operation::open(const std::shared_ptr<open_operation>& operation,
                          const boost::asio::any_io_executor& executor) {
  service_of(executor).add(operation);
}

std::shared_ptr<const handler_work> open_operation::open_at(operation_home& home,
                                                            const std::shared_ptr<open_operation>& operation) {
  return home.service.add_at(home, operation);
}

std::shared_ptr<operation_home> open_operation::home_of(const boost::asio::any_io_executor& executor,
                                                        const std::shared_ptr<completion_order>& order) {
  // A thread usually starts many operations of one client in a row, and the lookup takes two locks.
  struct last_used {
    const completion_order* order = nullptr;  // a home keeps its order alive, so no other client has this address
    std::weak_ptr<operation_home> home;
  };
  last_used& last = thread_kept<last_used>::get();
  auto home = last.order == order.get() ? last.home.lock() : nullptr;
  if (!home) {
    home = service_of(executor).home_of(executor, order);
    last = {order.get(), home};
  }
  return home;
}

std::shared_ptr<open_operation> open_operation::claim() {
  return over_.exchange(true) ? nullptr : service_->remove(*this);
}

}  // namespace kafka::client
