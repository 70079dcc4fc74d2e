// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/strand.hpp>
#include <future>
#include <list>

#include <kafka/async_producer.hpp>

#include "random/producing/sender.hpp"

namespace kafka::test {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

struct call_handler {
  using executor_type = asio::any_io_executor;

  executor_type executor;
  std::function<void()> complete;

  [[nodiscard]] executor_type get_executor() const noexcept { return executor; }
  void operator()(error_code) const { complete(); }
};

/// Of all callbacks, only a completion handler may make io_context::run throw.
struct completion_exception : std::exception {};

class async_sender final : public sender {
 public:
  async_sender(const producer_config& config, sent_records& judge) : judge_(judge), max_block_(config.max_block) {
    const bool shares_executor = chance(30);
    note({"the context has ", thread_count_, " threads of its own", shares_executor ? ", and one executor" : ""});
    if (is_shared() || chance(30)) handlers_ = asio::make_strand(context_);
    producer_.emplace(shares_executor ? handlers_ : context_.get_executor(), config);
    for (int left = thread_count_; left > 0; --left) threads_.emplace_back([this] { run_to_end(); });
  }
  ~async_sender() override {
    producer_.reset();
    work_.reset();
    if (threads_.empty()) run_to_end();
  }

  [[nodiscard]] std::vector<way> ways() const override {
    return {way::async_send, way::async_send, way::try_send, way::try_send_detached};
  }
  [[nodiscard]] bool is_shared() const override { return thread_count_ > 0; }

  void send(const std::vector<sent_record*>& records) override {
    if (records.front()->how == way::async_send) {
      start_send(records);
    } else {
      for (sent_record* record : records) try_send(*record);
    }
    maybe_cancel();
  }

  void idle(millis duration) override {
    for (const millis end = now() + duration; now() < end;) is_shared() ? pass(end - now()) : run_one_for(end - now());
    maybe_cancel();
  }

  void flush(millis timeout) override {
    if (chance(60))
      return await([&](error& failure, const call_handler& done) { producer_->async_flush(timeout, failure, done); });
    const auto call = std::make_shared<open_call>();
    with_handlers([this, call] {
      producer_->async_flush(call->failure, asio::bind_cancellation_slot(call->signal.slot(), completion(call)));
    });
    if (!wait_for(*call, timeout)) with_handlers([call] { call->signal.emit(asio::cancellation_type::terminal); });
    finish(*call);
  }

  void wait_ready(const std::vector<std::string>& topics, millis timeout) override {
    await(
        [&](error& failure, const call_handler& done) { producer_->async_wait_ready(topics, timeout, failure, done); });
  }

  void purge(kafka::purge what) override { producer_->purge(what); }
  [[nodiscard]] producer_metrics metrics() const override { return producer_->metrics(); }

  [[nodiscard]] uuid instance_id(millis timeout) override {
    uuid out;
    await([&](error& failure, const call_handler& done) {
      const auto keep = [&out, done](error_code code, uuid id) {
        out = id;
        done(code);
      };
      producer_->async_instance_id(timeout, failure, asio::bind_executor(handlers_, keep));
    });
    return out;
  }

  void close(millis timeout) override {
    await([&](error& failure, const call_handler& done) {
      const auto judge_order = [this, done, earlier = pending_sends()](error_code code) {
        for (const open_send* open : earlier) {
          // After another close, sends are rejected, and this close may time out while the producer still works.
          if (!open->is_complete && !has_other_close_)
            broken("close-overtakes", {"the handler of ", open->records.front()->name(), " has not run"});
        }
        done(code);
      };
      producer_->async_close(timeout, failure, asio::bind_executor(handlers_, judge_order));
    });
  }

  void start_close(millis timeout) override {
    has_other_close_ = true;
    producer_->async_close(timeout, completion(std::make_shared<open_call>()));
  }

  void transact(transaction_call call, millis timeout, const std::vector<group_offset>& offsets) override {
    await([&](error& failure, const call_handler& done) {
      switch (call) {
        case transaction_call::init:
          return producer_->async_init_transactions(timeout, failure, done);
        case transaction_call::begin:
          return producer_->async_begin(failure, done);
        case transaction_call::send_offsets:
          return producer_->async_send_offsets(offsets, {.group_id = offsets_group}, timeout, failure, done);
        case transaction_call::commit:
          return producer_->async_commit(timeout, failure, done);
        case transaction_call::abort:
          return producer_->async_abort(timeout, failure, done);
      }
    });
  }

 private:
  struct open_send {
    std::vector<sent_record*> records;
    asio::cancellation_signal signal;
    error failure;
    std::atomic<bool> is_complete = false;
  };

  struct open_call {
    asio::cancellation_signal signal;
    error failure;
    std::promise<void> completing;
    std::future<void> completed = completing.get_future();
  };

  void run_one_for(millis limit) {
    try {
      context_.run_one_for(limit);
    } catch (const completion_exception&) {
      note({"the context passes on the exception"});
    }
  }

  void run_to_end() {
    while (!context_.stopped()) {
      try {
        context_.run();
      } catch (const completion_exception&) {
        note({"the context passes on the exception"});
      }
    }
  }

  /// Never at the same time as a completion handler, as cancellation signals demand.
  void with_handlers(const std::function<void()>& function) {
    is_shared() ? asio::post(handlers_, function) : function();
  }

  call_handler completion(const std::shared_ptr<open_call>& call) {
    return {handlers_, [call] { call->completing.set_value(); }};
  }

  bool wait_for(const open_call& call, millis limit) {
    if (is_shared()) return call.completed.wait_for(limit) == std::future_status::ready;
    for (const millis end = now() + limit; call.completed.wait_for(0ms) != std::future_status::ready;) {
      if (now() >= end) return false;
      run_one_for(end - now());
    }
    return true;
  }

  void finish(const open_call& call) {
    wait_for(call, never);
    raise(call.failure);
  }

  void await(const std::function<void(error&, const call_handler&)>& start) {
    const auto call = std::make_shared<open_call>();
    start(call->failure, completion(call));
    finish(*call);
  }

  void complete_send(open_send& open, error_code code, const std::vector<delivery_result>& results) {
    open.is_complete = true;
    const std::string name = open.records.front()->name();
    if (results.size() != open.records.size()) return broken("no-outcome", {"the operation of ", name});
    const auto failed = std::ranges::find(results, false, [](const auto& one) { return static_cast<bool>(one); });
    const error first = failed == results.end() ? error() : failed->error();
    if (code.failed() != static_cast<bool>(first) || first.code() != open.failure.code())
      broken("false-outcome", {name, " ends with ", code.message(), " and ", open.failure});
    if (open.failure == client_errc::cancelled && open.failure.cause().ends_with("signalled"))
      broken("unexplained-cancellation", {name, " ends with ", open.failure});
    for (std::size_t at = 0; at + 1 < results.size(); ++at) judge_.settle(*open.records[at], results[at]);
    try {
      judge_.settle_in(producer_callback::completion, *open.records.back(), results.back());
    } catch (const callback_exception&) {
      throw completion_exception();
    }
  }

  void start_send(const std::vector<sent_record*>& records) {
    std::list<open_send> started(1);
    open_send& open = started.front();
    open.records = records;
    const asio::cancellation_slot slot = cancel_percent_ > 0 ? open.signal.slot() : asio::cancellation_slot();
    const auto bound = [&](auto done) {
      return asio::bind_cancellation_slot(slot, asio::bind_executor(handlers_, done));
    };
    std::vector<message> contents;
    contents.reserve(records.size());
    for (const sent_record* record : records) contents.push_back(record->as_message());
    if (records.size() == 1) {
      producer_->async_send(contents[0], open.failure, bound([this, &open](error_code code, const delivery& written) {
                              complete_send(open, code, {code ? delivery_result(open.failure) : written});
                            }));
    } else {
      producer_->async_send(contents, open.failure,
                            bound([this, &open](error_code code, const std::vector<delivery_result>& results) {
                              complete_send(open, code, results);
                            }));
    }
    for (sent_record* record : records) judge_.returned(*record);
    const std::lock_guard lock(mutex_);
    sends_.splice(sends_.end(), started);
  }

  void try_send(sent_record& record) {
    try {
      const message content = record.as_message();
      const bool is_accepted = record.is_detached() ? producer_->try_send(content)
                                                    : producer_->try_send(content, judge_.callback_for(record));
      judge_.returned(record, is_accepted);
      if (is_accepted || record.thread == from_callback || chance(50)) return;
    } catch (const error& refusal) {
      return judge_.returned(record, false, refusal);
    } catch (const callback_exception&) {
      return judge_.returned(record, false);
    }
    timed({"async_room"}, max_block_, [this] {
      await([this](error& failure, const call_handler& done) { producer_->async_room(failure, done); });
    });
  }

  std::vector<open_send*> pending_sends() {
    const std::lock_guard lock(mutex_);
    std::vector<open_send*> out;
    for (open_send& open : sends_) {
      if (!open.is_complete) out.push_back(&open);
    }
    return out;
  }

  void maybe_cancel() {
    if (!chance(cancel_percent_)) return;
    with_handlers([this] {
      const std::vector<open_send*> waiting = pending_sends();
      if (waiting.empty()) return;
      open_send& chosen = *(chance(50) ? waiting.back() : any_in(waiting));
      for (sent_record* record : chosen.records) judge_.cancel(*record);
      chosen.signal.emit(asio::cancellation_type::terminal);
    });
  }

  sent_records& judge_;
  millis max_block_;
  int cancel_percent_ = one_of({0, 10, 60});
  int thread_count_ = one_of({0, 0, 2, 2, 3});
  std::atomic<bool> has_other_close_ = false;
  std::mutex mutex_;
  /// Those whose initiating call has returned.
  std::list<open_send> sends_;
  asio::io_context context_;
  asio::executor_work_guard<asio::io_context::executor_type> work_{context_.get_executor()};
  asio::any_io_executor handlers_ = context_.get_executor();
  std::optional<async::producer> producer_;
  std::vector<std::jthread> threads_;
};

}  // namespace

std::unique_ptr<sender> make_async_sender(const producer_config& config, sent_records& judge) {
  return std::make_unique<async_sender>(config, judge);
}

}  // namespace kafka::test
