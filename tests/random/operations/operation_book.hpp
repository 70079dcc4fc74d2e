// SPDX-License-Identifier: Apache-2.0
// The judge of asynchronous operations: each completes once, in time, and leaves nothing behind.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/system/error_code.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <kafka/acquired_records.hpp>
#include <kafka/record.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {

/// Which operations of a client may wait at the same time depends on this.
enum class role : std::uint8_t { any, poll, exclusive, close };

struct operation {
  std::string name;
  int client = 0;
  test::role role = role::any;
  /// When it must have completed, and the promise that is broken otherwise.
  millis due = never;
  const char* promise = "late-completion";
  boost::asio::cancellation_signal signal = {};
  bool is_starting = true;
  bool is_cancelled = false;
  /// An abort of its transaction cancels a record, too.
  bool is_aborted = false;
  bool is_complete = false;
  /// Nothing is left that it would have to wait for, so no timeout is too short.
  bool is_trivial = false;
  millis began = now();
  /// The operations of its client that had not completed then.
  std::vector<operation*> earlier = {};
  boost::system::error_code result = {};
  /// Expires when the handler is destroyed.
  std::weak_ptr<void> handler = {};
};

/// The completion handler of any operation.
class operation_handler {
 public:
  using executor_type = boost::asio::any_io_executor;
  using cancellation_slot_type = boost::asio::cancellation_slot;

  /// Keeps `owned` alive, as a coroutine keeps its variables.
  operation_handler(operation& of, executor_type executor, std::shared_ptr<void> owned);

  [[nodiscard]] executor_type get_executor() const noexcept { return executor_; }
  [[nodiscard]] cancellation_slot_type get_cancellation_slot() const noexcept { return of_->signal.slot(); }
  void operator()(boost::system::error_code code, const auto&...) const { complete(code); }
  void operator()(boost::system::error_code code, const records& found) const {
    on_records(found);
    complete(code);
  }
  void operator()(boost::system::error_code code, const acquired_records& found) const {
    on_jobs(found);
    complete(code);
  }
  void operator()(boost::system::error_code code, const uuid& id) const {
    if (!of_->is_cancelled) on_id(code, id);
    complete(code);
  }

  /// Required for async_instance_id.
  std::function<void(std::error_code, const uuid&)> on_id;
  /// Required for the polls of a consumer.
  std::function<void(const records&)> on_records;
  /// Required for the polls of a share consumer.
  std::function<void(const acquired_records&)> on_jobs;

 private:
  void complete(boost::system::error_code code) const;

  operation* of_;
  executor_type executor_;
  std::shared_ptr<void> owned_;
};

/// For one strand. Clients have numbers.
class operation_book {
 public:
  operation& add(int client, const std::string& name, role its_role, millis limit);
  /// The operations of this client that have not completed.
  [[nodiscard]] std::vector<operation*> open(int client);
  [[nodiscard]] bool has_open(int client, role wanted);

  static void cancel(operation& one);
  /// The client is gone, so its operations must complete now.
  void ended(int client, const char* promise);

  void judge_waiting();
  /// After the context was destroyed.
  void judge_handlers();

 private:
  std::deque<operation> operations_;
};

}  // namespace kafka::test
