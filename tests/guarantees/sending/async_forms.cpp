// SPDX-License-Identifier: Apache-2.0
// The forms of kafka::async::producer. All calls are made on its context, so two threads of a scenario stand for two
// coroutines.
#include <kafka/async_producer.hpp>

#include "guarantees/io_thread.hpp"
#include "guarantees/sending/form.hpp"

namespace kafka::test {
namespace {

class async_sender : public sender {
 public:
  using send_function = std::function<void(async::producer& client, std::span<const message> records)>;

  async_sender(const producer_config& config, send_function how)
      : client_(io_.executor(), config), send_(std::move(how)) {}

  void send(std::span<const message> records) override { send_(client_, records); }
  error flush() override {
    return result_of([&](error& failure, const auto& done) { client_.async_flush(failure, done); });
  }
  void purge() override {
    io_thread::call(io_.executor(), [&] { client_.purge(purge::all); });
  }
  error close(millis timeout) override {
    return result_of([&](error& failure, const auto& done) { client_.async_close(timeout, failure, done); });
  }
  error transact(transaction_call call) override {
    return result_of([&](error& failure, const auto& done) {
      if (call == transaction_call::init) client_.async_init_transactions(1min, failure, done);
      if (call == transaction_call::begin) client_.async_begin(failure, done);
      if (call == transaction_call::commit) client_.async_commit(1min, failure, done);
      if (call == transaction_call::abort) client_.async_abort(1min, failure, done);
    });
  }

 private:
  using completion_handler = std::function<void(boost::system::error_code)>;

  error result_of(const std::function<void(error& failure, const completion_handler& done)>& start) {
    error failure;
    io_thread::await(io_.executor(),
                     [&](const auto& finish) { start(failure, [finish](boost::system::error_code) { finish(); }); });
    return failure;
  }

  io_thread io_;
  async::producer client_;
  send_function send_;
};

std::unique_ptr<sender> trying(const producer_config& config, const outcome_handler& report,
                               bool (*attempt)(async::producer&, const message&, const delivery_callback&)) {
  return std::make_unique<async_sender>(config, [=](async::producer& client, std::span<const message> records) {
    send_each(records, report, [&](const message& record) {
      keep_trying([&] {
        bool is_accepted = false;
        io_thread::call(client.get_executor(),
                        [&] { is_accepted = attempt(client, record, callback_for(record, report)); });
        return is_accepted;
      });
    });
  });
}

void start_send(async::producer& client, const message& record, const delivery_callback& done) {
  const auto failure = std::make_shared<error>();
  client.async_send(record, *failure, [failure, done](boost::system::error_code code, delivery where) {
    done(code ? delivery_result(*failure) : delivery_result(where));
  });
}

}  // namespace

std::unique_ptr<sender> async_send_one(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<async_sender>(config, [report](async::producer& client, std::span<const message> records) {
    io_thread::call(client.get_executor(), [&] {
      for (const message& record : records) start_send(client, record, callback_for(record, report));
    });
  });
}

std::unique_ptr<sender> async_send_several(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<async_sender>(config, [report](async::producer& client, std::span<const message> records) {
    // The ids of one call are consecutive.
    const auto done = [report, first = records.front().opaque](boost::system::error_code,
                                                               const std::vector<delivery_result>& results) {
      for (std::size_t at = 0; at < results.size(); ++at) report(first + at, results[at]);
    };
    io_thread::call(client.get_executor(), [&] { client.async_send(records, done); });
  });
}

std::unique_ptr<sender> async_try_send_with_callback(const producer_config& config, const outcome_handler& report) {
  return trying(config, report, [](auto& client, auto& record, auto& done) { return client.try_send(record, done); });
}

std::unique_ptr<sender> async_try_send_detached(const producer_config& config, const outcome_handler& report) {
  return trying(config, report, [](auto& client, auto& record, auto&) { return client.try_send(record); });
}

std::unique_ptr<sender> async_send_by_mixed_calls(const producer_config& config, const outcome_handler& report) {
  return trying(config, report, [](auto& client, auto& record, auto& done) {
    if (record.opaque % 3 == 2) return client.try_send(record, done);
    start_send(client, record, done);
    return true;
  });
}

}  // namespace kafka::test
