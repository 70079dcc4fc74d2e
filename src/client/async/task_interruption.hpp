// SPDX-License-Identifier: Apache-2.0
// What an io_context or a thread_pool checks between two tasks, for a task that calls several handlers. Asio has no
// public interface for this, so these are the only uses of its namespace `detail`.
#pragma once

#include <boost/asio/detail/thread_context.hpp>
#include <boost/asio/detail/thread_info_base.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>

namespace kafka::client {

/// An io_context catches the exception of a function that it dispatches, such as the completion handler of co_spawn,
/// and keeps it until the running task ends. If further handlers threw in that task, the application would get
/// multiple_exceptions in place of them all. This throws the exception that the calling thread keeps, if any.
inline void rethrow_dispatched_exception() {
  auto* const this_thread = boost::asio::detail::thread_context::top_of_thread_call_stack();
  if (this_thread) this_thread->rethrow_pending_exception();
}

/// Tells whether an io_context or a thread_pool is stopped. Other contexts never are. The context must outlive the
/// calls.
class context_state {
 public:
  explicit context_state(boost::asio::execution_context& context) {
    if (boost::asio::has_service<scheduler>(context)) scheduler_ = &boost::asio::use_service<scheduler>(context);
  }

  [[nodiscard]] bool is_stopped() const { return scheduler_ && scheduler_->stopped(); }

 private:
  using scheduler = boost::asio::detail::io_context_impl;

  const scheduler* scheduler_ = nullptr;
};

}  // namespace kafka::client
