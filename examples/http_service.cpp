// SPDX-License-Identifier: Apache-2.0
// http_service [BROKERS [PORT]]: an HTTP service on the loopback interface, made with Boost.Beast.
//   GET /ready    200 if the topic "events" is usable, otherwise 503 with the reason
//   POST /events  writes each line of the body as a record. Responds with 503 if one failed, and with a line for each:
//                 written PARTITION OFFSET  |  failed REASON (not written)  |  unknown REASON (possibly written)
// On SIGTERM it stops accepting, completes the requests that it has read, closes the producer and exits.
#include <utility>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <csignal>
#include <iostream>
#include <kafka/async.hpp>
#include <list>
#include <string>
#include <vector>

namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using namespace std::chrono_literals;
using request = http::request<http::string_body>;
using response = http::response<http::string_body>;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
constexpr const char* topic = "events";
constexpr std::size_t connections_max = 500;

void rethrow(const std::exception_ptr& thrown) {
  if (thrown) std::rethrow_exception(thrown);
}

response respond(http::status status, std::string text) {
  response out(status, 11, std::move(text));
  out.set(http::field::content_type, "text/plain");
  return out;
}

std::vector<kafka::record> records_in(std::string_view body) {
  std::vector<kafka::record> out;
  while (!body.empty()) {
    const std::string_view line = body.substr(0, body.find('\n'));
    out.push_back({.topic = topic, .value = std::string(line)});
    body.remove_prefix(std::min(line.size() + 1, body.size()));
  }
  return out;
}

std::string line_for(const kafka::delivery_result& result) {
  if (result)
    return "written " + std::to_string(result.delivery().partition) + ' ' + std::to_string(result.delivery().offset);
  const bool is_certain = result.error().outcome() == kafka::write_outcome::not_written;
  return (is_certain ? "failed " : "unknown ") + result.error().message();
}

asio::awaitable<response> get_ready(kafka::async::producer& producer) {
  const std::vector<std::string> topics{topic};
  kafka::error failure;
  co_await producer.async_wait_ready(topics, 1s, failure, as_result);
  if (failure) co_return respond(http::status::service_unavailable, failure.message() + '\n');
  co_return respond(http::status::ok, "ready\n");
}

asio::awaitable<response> post_events(kafka::async::producer& producer, std::string_view body) {
  const std::vector<kafka::record> records = records_in(body);
  const auto [code, results] = co_await producer.async_send(records, as_result);
  std::string text;
  for (const kafka::delivery_result& result : results) text += line_for(result) + '\n';
  co_return respond(code ? http::status::service_unavailable : http::status::ok, std::move(text));
}

class service {
 public:
  service(tcp::acceptor acceptor, kafka::async::producer& producer)
      : acceptor_(std::move(acceptor)), producer_(producer) {}

  asio::awaitable<void> accept() {
    asio::steady_timer pause(acceptor_.get_executor());
    while (acceptor_.is_open()) {
      auto [code, socket] = co_await acceptor_.async_accept(as_result);
      if (!acceptor_.is_open()) break;
      if (code) {  // for example, too many open files
        std::cerr << "accept: " << code.message() << '\n';
        pause.expires_after(100ms);
        co_await pause.async_wait(as_result);
      } else if (connections_.size() < connections_max) {
        start(connections_.emplace(connections_.end(), std::move(socket)));
      }
    }
  }

  asio::awaitable<void> end_on(asio::signal_set& signals) {
    co_await signals.async_wait(as_result);
    acceptor_.close();
    for (connection& client : connections_) {
      if (client.is_reading) client.stream.cancel();
    }
    // Each step of a request has a time limit, so this wait ends.
    if (!connections_.empty()) co_await drained_.async_wait(as_result);
    kafka::error failure;
    co_await producer_.async_close(5s, failure, as_result);
    if (failure) std::cerr << failure.what() << '\n';
  }

 private:
  struct connection {
    explicit connection(tcp::socket socket) : stream(std::move(socket)) {}

    boost::beast::tcp_stream stream;
    bool is_reading = false;
  };

  void start(std::list<connection>::iterator client) {
    asio::co_spawn(acceptor_.get_executor(), serve(*client), [this, client](const std::exception_ptr& thrown) {
      rethrow(thrown);
      connections_.erase(client);
      if (connections_.empty()) drained_.cancel();
    });
  }

  asio::awaitable<response> route(const request& asked) {
    if (asked.method() == http::verb::get && asked.target() == "/ready") co_return co_await get_ready(producer_);
    if (asked.method() == http::verb::post && asked.target() == "/events")
      co_return co_await post_events(producer_, asked.body());
    co_return respond(http::status::not_found, "not found\n");
  }

  asio::awaitable<void> serve(connection& client) {
    boost::beast::flat_buffer buffer;
    while (acceptor_.is_open()) {
      request asked;  // Beast limits its body to 1 MiB
      client.stream.expires_after(30s);
      client.is_reading = true;
      const auto [not_read, read_bytes] = co_await http::async_read(client.stream, buffer, asked, as_result);
      client.is_reading = false;
      if (not_read) break;
      response reply = co_await route(asked);
      reply.keep_alive(asked.keep_alive() && acceptor_.is_open());
      reply.prepare_payload();
      client.stream.expires_after(10s);
      const auto [not_written, written_bytes] = co_await http::async_write(client.stream, reply, as_result);
      if (not_written || !reply.keep_alive()) break;
    }
  }

  tcp::acceptor acceptor_;
  kafka::async::producer& producer_;
  std::list<connection> connections_;
  asio::steady_timer drained_{acceptor_.get_executor(), asio::steady_timer::time_point::max()};
};

}  // namespace

int main(int argc, char** argv) try {
  asio::io_context context;
  asio::signal_set signals(context, SIGTERM, SIGINT);
  // These two timeouts limit a request to three seconds. A timer would not do: the producer would still write the
  // records long after the response.
  kafka::async::producer producer(context, {.bootstrap_servers = argc > 1 ? argv[1] : "127.0.0.1:9092",
                                            .max_block = 1s,
                                            .delivery_timeout = 2s,
                                            .allow_auto_create_topics = false,
                                            .log = kafka::log_to_stderr});
  const auto port = static_cast<std::uint16_t>(argc > 2 ? std::stoi(argv[2]) : 8080);
  tcp::acceptor acceptor(context, {asio::ip::address_v4::loopback(), port});
  std::cout << "listening on port " << acceptor.local_endpoint().port() << std::endl;
  service server(std::move(acceptor), producer);
  asio::co_spawn(context, server.accept(), rethrow);
  asio::co_spawn(context, server.end_on(signals), rethrow);
  context.run();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
