// SPDX-License-Identifier: Apache-2.0

// Copies a topic to another, exactly once, until SIGTERM or SIGINT; each record to the partition of the same number.
// --concurrency uses the asynchronous processor. With --dead-letters, its handler fails for values that end in '!'.
// A JSON object a line:
//   {"handled":100}                                        the records that went through the handler, every 50th time
//   {"holding":95}                                         --hold-at: it is in the handler and stays there
//   {"got_over":"..."}                                     an error that on_error was told of
//   {"records":4711,"committed":240,"aborted":1}           the end
//   {"failed":"...","severity":"fatal"}                    another end, exit code 3
#include <pthread.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <csignal>
#include <cstdint>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <kafka/async.hpp>
#include <kafka/properties.hpp>
#include <kafka/transactional_processor.hpp>

#include "tests/chaos/arguments.hpp"
#include "tests/chaos/json_line.hpp"
#include "tests/support/wait_until.hpp"

namespace kafka::chaos {
namespace {

/// Asks to stop when a signal comes that ends the program. Made before there are other threads, so that none of them
/// gets the signals.
class stop_on_signal {
 public:
  stop_on_signal() {
    ::sigemptyset(&signals_);
    for (const int each : {SIGINT, SIGTERM, SIGUSR1}) ::sigaddset(&signals_, each);
    ::pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
    thread_ = std::thread([this] {
      int number = 0;
      ::sigwait(&signals_, &number);
      stop_.request_stop();
    });
  }
  stop_on_signal(const stop_on_signal&) = delete;
  stop_on_signal& operator=(const stop_on_signal&) = delete;
  ~stop_on_signal() {
    ::pthread_kill(thread_.native_handle(), SIGUSR1);
    thread_.join();
  }
  [[nodiscard]] std::stop_token token() const { return stop_.get_token(); }

 private:
  ::sigset_t signals_{};
  std::stop_source stop_;
  std::thread thread_;
};

std::string number(std::uint64_t value) {
  return std::to_string(value);
}

void print_recovery(const error& failure) {
  print_line("{\"got_over\":" + in_quotes(failure.what()) + '}');
}

void print_counts(const transactional_processor_counts& counts) {
  print_line("{\"records\":" + number(counts.records) + ",\"committed\":" + number(counts.committed) +
             ",\"aborted\":" + number(counts.aborted) + '}');
}

void process(const transactional_processor_config& config, const std::string& to, std::uint64_t hold_at,
             std::chrono::milliseconds record_time) {
  const stop_on_signal stop;
  transactional_processor processor(config);
  std::uint64_t handled = 0;
  processor.run(
      [&](const record_view& record, transactional_output& output) {
        test::wait_until([&] { return stop.token().stop_requested(); }, record_time);
        output.send({.topic = to, .key = record.key(), .value = record.value(), .partition = record.partition()});
        if (++handled == hold_at) {
          print_line("{\"holding\":" + number(handled) + '}');
          while (true) ::pause();  // to be killed in the middle of a transaction
        }
        if (handled % 50 == 0) print_line("{\"handled\":" + number(handled) + '}');
      },
      stop.token(), print_recovery);
  if (const error late = processor.close()) throw error(late);
  print_counts(processor.counts());
}

/// Handlers take up to twice `record_time`, so that they finish out of order.
void process_concurrently(const transactional_processor_config& config, const std::string& to, std::size_t concurrency,
                          std::chrono::milliseconds record_time) {
  namespace asio = boost::asio;
  const stop_on_signal stop;
  asio::io_context context;
  async::transactional_processor processor(context, config);
  const std::stop_callback on_stop(stop.token(), [&] { processor.stop(); });
  std::uint64_t handled = 0;
  const auto copy = [&](const record_view& record, transactional_output& output) -> asio::awaitable<void> {
    output.send({.topic = to, .key = record.key(), .value = record.value(), .partition = record.partition()});
    asio::steady_timer timer(co_await asio::this_coro::executor, record_time * (record.offset() * 7 % 21) / 10);
    co_await timer.async_wait(asio::use_awaitable);
    if (record.value().view().ends_with('!')) throw error(client_errc::malformed_record, "it ends in '!'");
    if (++handled % 50 == 0) print_line("{\"handled\":" + number(handled) + '}');
  };
  error failure;
  error late;
  processor.async_run({print_recovery, concurrency}, copy, failure, [&](const boost::system::error_code&) {
    processor.async_close(late, [](const boost::system::error_code&) {});
  });
  context.run();
  if (failure) throw error(failure);
  if (late) throw error(late);
  print_counts(processor.counts());
}

void set(consumer_config& reader, producer_config& writer, const std::string& property, bool reads) {
  const std::size_t equals = property.find('=');
  const std::string key = property.substr(0, equals);
  const std::string value = equals == std::string::npos ? "" : property.substr(equals + 1);
  if (const error wrong = reads ? set_property(reader, key, value) : set_property(writer, key, value)) {
    throw error(wrong);
  }
}

int run(int argc, char** argv) {
  arguments words(argc, argv);
  transactional_processor_config config;
  const std::string brokers = words.text("--brokers");
  const std::string from = words.text("--from");
  const std::string to = words.text("--to");
  config.consumer.group_id = words.text("--group");
  config.producer.transactional_id = words.text("--transactional-id");
  config.batch_records_max = words.number("--per-transaction", config.batch_records_max);
  const std::vector<std::string> reader = words.all("-X");  // properties of the consumer, key=value
  const std::vector<std::string> writer = words.all("-Y");  // and of the producer
  // Stays for ever in the handler of the record of this number, counted from 1.
  const auto hold_at = words.number("--hold-at", std::uint64_t{0});
  const std::chrono::milliseconds record_time(words.number("--record-ms", 0));  // how long the handler takes
  const auto concurrency = words.number("--concurrency", std::size_t{0});
  const std::string letters = words.text("--dead-letters", "");
  words.finish();
  try {
    config.consumer.bootstrap_servers = config.producer.bootstrap_servers = brokers;
    config.consumer.offset_reset = offset_reset::earliest;
    config.topics = {from};
    for (const std::string& each : reader) set(config.consumer, config.producer, each, true);
    for (const std::string& each : writer) set(config.consumer, config.producer, each, false);
    if (!letters.empty()) config.consumer.on_failure.dead_letters = dead_letters_to(letters);
    if (concurrency > 0) {
      process_concurrently(config, to, concurrency, record_time);
    } else {
      process(config, to, hold_at, record_time);
    }
  } catch (const error& failure) {
    const char* severity = failure.severity() == error_class::fatal ? "fatal" : "not fatal";
    print_line("{\"failed\":" + in_quotes(failure.what()) + ",\"severity\":" + in_quotes(severity) + '}');
    return 3;
  }
  return 0;
}

}  // namespace
}  // namespace kafka::chaos

int main(int argc, char** argv) {
  return kafka::chaos::run(argc, argv);
}
