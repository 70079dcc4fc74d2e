// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/awaited_sends.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <kafka/async_producer.hpp>

#include "bench/program/payload.hpp"
#include "bench/program/single/interruption.hpp"

namespace kafka::bench {
namespace {

class awaiting_load {
 public:
  awaiting_load(const producer_options& options, bool has_keys, const std::stop_token& stop)
      : topic_(options.topic),
        stop_(stop),
        values_(options.payload, options.size, options.records),
        keys_("random", has_keys ? 8 : 0, 4096),
        sender_(context_, make_config(options)),
        gives_up_(stop, grace_time, [this] { context_.stop(); }) {}

  /// Returns when all records are acknowledged, or after a failure or a stop request.
  report send(std::uint64_t records, std::size_t coroutines) {
    measured_ = {.benchmark = "produce", .error = measured_.error};
    unsent_ = records;
    running_ = coroutines;
    const process_usage before = process_usage::now();
    for (std::size_t index = 0; index < coroutines; ++index) {
      boost::asio::co_spawn(context_, send_in_turn(), [this](const std::exception_ptr& thrown) {
        if (thrown) std::rethrow_exception(thrown);
        if (--running_ == 0) context_.stop();
      });
    }
    context_.restart();
    if (!stop_.stop_requested()) context_.run();
    measured_.used = process_usage::now() - before;
    measured_.bytes = measured_.records * (values_.size() + keys_.size());
    measured_.interrupted = stop_.stop_requested();
    measured_.failed = measured_.interrupted ? 0 : records - measured_.records;
    return measured_;
  }

 private:
  boost::asio::awaitable<void> send_in_turn() {
    error failure;
    message record{.topic = topic_};
    try {
      while (unsent_ > 0 && measured_.error.empty() && !stop_.stop_requested()) {
        --unsent_;
        record.value = value_.next();
        if (keys_.size() != 0) record.key = key_.next();
        co_await sender_.async_send(record, failure);
        ++measured_.records;
      }
    } catch (const boost::system::system_error&) {
      if (measured_.error.empty()) measured_.error = failure.what();
    }
  }

  const std::string topic_;
  const std::stop_token stop_;
  const payload values_;
  const payload keys_;
  payload_cursor value_{values_, 0};
  payload_cursor key_{keys_, 0};
  std::uint64_t unsent_ = 0;
  std::size_t running_ = 0;
  report measured_;
  boost::asio::io_context context_;
  async::producer sender_;
  after_stop gives_up_;
};

}  // namespace

report produce_in_coroutines(const producer_options& options, std::size_t coroutines, bool has_keys,
                             const std::stop_token& stop) {
  awaiting_load load(options, has_keys, stop);
  (void)load.send(options.warm_up, coroutines);
  return load.send(options.records, coroutines);
}

}  // namespace kafka::bench
