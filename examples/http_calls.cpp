// SPDX-License-Identifier: Apache-2.0
// http_calls [BROKERS [PORT]]: posts each record of the topic "notifications" to an HTTP server on the loopback
// interface. One thread keeps a thousand calls in flight, in order per key, so allow it more than 1,024 open files.
// After SIGTERM or a record that fails for good, it commits the finished records, leaves the group and exits within ten
// seconds.
#include <utility>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <chrono>
#include <csignal>
#include <iostream>
#include <kafka/async.hpp>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using namespace std::chrono_literals;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

/// The server would reject the same request again.
struct rejection : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The handlers share it without a lock, because they run on one strand.
class http_client {
 public:
  http_client(asio::io_context& context, asio::ip::tcp::endpoint server)
      : context_(context), server_(std::move(server)) {}

  /// Throws unless the server accepts the body within five seconds.
  asio::awaitable<void> post(std::string_view body) {
    const bool is_new = idle_.empty();
    auto stream = is_new ? std::make_unique<beast::tcp_stream>(context_) : std::move(idle_.back());
    if (!is_new) idle_.pop_back();
    stream->expires_after(5s);
    if (is_new) co_await stream->async_connect(server_, asio::use_awaitable);

    http::request<http::string_body> request(http::verb::post, "/notifications", 11, body);
    request.set(http::field::host, "localhost");
    request.prepare_payload();
    beast::flat_buffer buffer;
    http::response<http::string_body> response;
    try {
      co_await http::async_write(*stream, request, asio::use_awaitable);
      co_await http::async_read(*stream, buffer, response, asio::use_awaitable);
    } catch (const boost::system::system_error&) {
      idle_.clear();  // if the server has closed this connection, the others are useless too
      throw;
    }
    if (response.keep_alive()) idle_.push_back(std::move(stream));
    const unsigned status = response.result_int();
    const std::string problem = "the server responds with status " + std::to_string(status);
    if (status / 100 == 4) throw rejection(problem);
    if (status / 100 != 2) throw std::runtime_error(problem);
  }

 private:
  asio::io_context& context_;
  const asio::ip::tcp::endpoint server_;
  std::vector<std::unique_ptr<beast::tcp_stream>> idle_;
};

void report(const kafka::error& failure) {
  if (failure) std::cerr << failure.what() << '\n';
}

/// Returns the exit code.
asio::awaitable<int> run_notifier(kafka::async::consumer& consumer, http_client& client) {
  const auto notify = [&](const kafka::record_view& record) { return client.post(record.value()); };
  consumer.subscribe({"notifications"});

  kafka::error loop_error, close_error;
  const kafka::async::consumer::run_options options{.on_error = report, .concurrency = 1000};
  co_await consumer.async_run(options, notify, loop_error, as_result);
  co_await consumer.async_close(3s, close_error, as_result);

  for (const kafka::error& failure : {loop_error, close_error}) report(failure);
  co_return loop_error || close_error ? 1 : 0;
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  const auto port = static_cast<unsigned short>(argc > 2 ? std::stoi(argv[2]) : 8080);
  asio::io_context context;
  asio::signal_set signals(context, SIGTERM, SIGINT);
  http_client client(context, {asio::ip::address_v4::loopback(), port});
  kafka::consumer_config config{.bootstrap_servers = brokers, .group_id = "notifier", .stop_timeout = 3s};
  config.on_failure.attempts = 6;
  config.on_failure.classify = [](const kafka::handler_failure& failure) {
    return failure.is<rejection>() ? kafka::failure_action::stop : failure.usual;
  };
  kafka::async::consumer consumer(context, config);
  signals.async_wait([&](boost::system::error_code, int) { consumer.stop(); });
  int exit_code = 1;
  asio::co_spawn(context, run_notifier(consumer, client), [&](const std::exception_ptr& thrown, int code) {
    if (thrown) std::rethrow_exception(thrown);
    signals.cancel();
    exit_code = code;
  });
  context.run();
  return exit_code;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
