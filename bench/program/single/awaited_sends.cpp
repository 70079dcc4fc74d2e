// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/awaited_sends.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/strand.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <kafka/async_producer.hpp>
#include <vector>

#include "bench/program/payload.hpp"
#include "bench/program/single/interruption.hpp"

namespace kafka::bench {
namespace {

class awaiting_load {
 public:
  awaiting_load(const producer_options& options, const awaiting_options& how, const std::stop_token& stop)
      : how_(how),
        topic_(options.topic),
        stop_(stop),
        values_(options.payload, options.size, options.records),
        keys_("random", how.has_keys ? 8 : 0, 4096),
        signals_(how.on_strand ? how.coroutines : 0),
        sender_(context_, make_config(options)),
        gives_up_(stop, grace_time, [this] { context_.stop(); }) {}

  /// Returns when all records are acknowledged, or after a failure or a stop request.
  report send(std::uint64_t records) {
    measured_ = {.benchmark = "produce", .error = measured_.error};
    unsent_ = records;
    running_ = how_.coroutines;
    const process_usage before = process_usage::now();
    start_coroutines();
    context_.restart();
    if (!stop_.stop_requested()) context_.run();
    measured_.used = process_usage::now() - before;
    measured_.bytes = measured_.records * (values_.size() + keys_.size());
    measured_.interrupted = stop_.stop_requested();
    measured_.failed = measured_.interrupted ? 0 : records - measured_.records;
    return measured_;
  }

 private:
  void start_coroutines() {
    const auto on_end = [this](const std::exception_ptr& thrown) {
      if (thrown) std::rethrow_exception(thrown);
      if (--running_ == 0) context_.stop();
    };
    boost::asio::any_io_executor executor = context_.get_executor();
    if (how_.on_strand) executor = boost::asio::make_strand(executor);
    for (std::size_t index = 0; index < how_.coroutines; ++index) {
      boost::asio::cancellation_slot slot;
      if (how_.on_strand) slot = signals_[index].slot();
      boost::asio::co_spawn(executor, send_in_turn(), boost::asio::bind_cancellation_slot(slot, on_end));
    }
  }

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

  const awaiting_options how_;
  const std::string topic_;
  const std::stop_token stop_;
  const payload values_;
  const payload keys_;
  payload_cursor value_{values_, 0};
  payload_cursor key_{keys_, 0};
  std::uint64_t unsent_ = 0;
  std::size_t running_ = 0;
  report measured_;
  /// They must outlive the coroutines, which the context may destroy.
  std::vector<boost::asio::cancellation_signal> signals_;
  boost::asio::io_context context_;
  async::producer sender_;
  after_stop gives_up_;
};

}  // namespace

report produce_in_coroutines(const producer_options& options, const awaiting_options& how,
                             const std::stop_token& stop) {
  awaiting_load load(options, how, stop);
  (void)load.send(options.warm_up);
  return load.send(options.records);
}

}  // namespace kafka::bench
