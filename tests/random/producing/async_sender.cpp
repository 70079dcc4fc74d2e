// SPDX-License-Identifier: Apache-2.0
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <list>

#include <kafka/async_producer.hpp>

#include "random/producing/sender.hpp"

namespace kafka::test {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

class async_sender final : public sender {
 public:
  async_sender(const producer_config& config, sent_records& judge)
      : judge_(judge), max_block_(config.max_block), producer_(std::in_place, context_, config) {}
  ~async_sender() override {
    producer_.reset();
    context_.run_for(slack);
  }

  [[nodiscard]] std::vector<way> ways() const override {
    return {way::async_send, way::async_send, way::try_send, way::try_send_detached};
  }

  void send(const std::vector<sent_record*>& records) override {
    for (sent_record* record : records) record->how == way::async_send ? start_send(*record) : try_send(*record);
    if (chance(cancel_percent_)) cancel_one();
  }

  void idle(millis duration) override {
    context_.run_for(duration);
    if (chance(cancel_percent_)) cancel_one();
  }

  /// The operation has no timeout, so it is cancelled.
  void flush(millis timeout) override {
    asio::cancellation_signal signal;
    producer_->async_flush(failure_, asio::bind_cancellation_slot(signal.slot(), completion()));
    for (const millis end = now() + timeout; !is_complete_ && now() < end;) context_.run_one_for(end - now());
    if (!is_complete_) signal.emit(asio::cancellation_type::terminal);
    await();
  }

  void purge(kafka::purge what) override { producer_->purge(what); }
  [[nodiscard]] producer_metrics metrics() const override { return producer_->metrics(); }

  [[nodiscard]] uuid instance_id(millis timeout) override {
    uuid out;
    producer_->async_instance_id(timeout, failure_, [&out, done = completion()](error_code code, uuid id) {
      out = id;
      done(code);
    });
    await();
    return out;
  }

  void close(millis timeout) override {
    producer_->async_close(timeout, failure_, completion());
    await();
  }

  void transact(transaction_call call, millis timeout, const std::vector<group_offset>& offsets) override {
    switch (call) {
      case transaction_call::init:
        producer_->async_init_transactions(timeout, failure_, completion());
        break;
      case transaction_call::begin:
        producer_->async_begin(failure_, completion());
        break;
      case transaction_call::send_offsets:
        producer_->async_send_offsets(offsets, {.group_id = offsets_group}, timeout, failure_, completion());
        break;
      case transaction_call::commit:
        producer_->async_commit(timeout, failure_, completion());
        break;
      case transaction_call::abort:
        producer_->async_abort(timeout, failure_, completion());
        break;
    }
    await();
  }

 private:
  struct open_send {
    sent_record* record = nullptr;
    asio::cancellation_signal signal;
    error failure;
    bool is_complete = false;
  };

  std::function<void(error_code)> completion() {
    is_complete_ = false;
    return [this](error_code) { is_complete_ = true; };
  }

  void await() {
    while (!is_complete_) context_.run_one();
    raise(std::exchange(failure_, {}));
  }

  void start_send(sent_record& record) {
    open_send& open = sends_.emplace_back();
    open.record = &record;
    const auto done = [this, &open](error_code code, const delivery& written) {
      open.is_complete = true;
      if (code.failed() != static_cast<bool>(open.failure))
        broken("false-outcome", {open.record->name(), " ends with ", code.message(), " and ", open.failure});
      judge_.settle(*open.record, code ? delivery_result(open.failure) : written);
    };
    producer_->async_send(record.as_message(), open.failure, asio::bind_cancellation_slot(open.signal.slot(), done));
    judge_.returned(record);
  }

  void try_send(sent_record& record) {
    try {
      const message content = record.as_message();
      const bool is_accepted = record.is_detached() ? producer_->try_send(content)
                                                    : producer_->try_send(content, judge_.callback_for(record));
      judge_.returned(record, is_accepted);
      if (is_accepted || chance(50)) return;
    } catch (const error& refusal) {
      return judge_.returned(record, false, refusal);
    }
    timed({"async_room"}, max_block_, [this] {
      producer_->async_room(failure_, completion());
      await();
    });
  }

  void cancel_one() {
    std::vector<open_send*> waiting;
    for (open_send& open : sends_) {
      if (!open.is_complete) waiting.push_back(&open);
    }
    if (waiting.empty()) return;
    open_send& chosen = *(chance(50) ? waiting.back() : any_in(waiting));
    judge_.cancel(*chosen.record);
    chosen.signal.emit(asio::cancellation_type::terminal);
  }

  sent_records& judge_;
  millis max_block_;
  int cancel_percent_ = one_of({0, 10, 60});
  std::list<open_send> sends_;
  error failure_;
  bool is_complete_ = false;
  asio::io_context context_;
  asio::executor_work_guard<asio::io_context::executor_type> work_{context_.get_executor()};
  std::optional<async::producer> producer_;
};

}  // namespace

std::unique_ptr<sender> make_async_sender(const producer_config& config, sent_records& judge) {
  return std::make_unique<async_sender>(config, judge);
}

}  // namespace kafka::test
