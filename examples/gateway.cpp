// SPDX-License-Identifier: Apache-2.0
// A server that writes each line it receives to a topic and replies with the outcome. One thread serves all clients. On
// SIGTERM it stops reading, replies to the lines it has already read, and exits.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <csignal>
#include <iostream>
#include <kafka/async.hpp>
#include <list>
#include <string>
#include <utility>

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

/// With this token, operations return their error instead of throwing it.
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

/// Prints the exception that has ended a coroutine, unless that is only the end of a client's input.
void report(const std::exception_ptr& thrown) try {
  if (thrown) std::rethrow_exception(thrown);
} catch (const boost::system::system_error& failure) {
  if (failure.code() != asio::error::eof) std::cerr << failure.what() << '\n';
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
}

asio::awaitable<void> serve(tcp::socket& client, kafka::async::producer& producer) {
  std::string input;
  kafka::error failure;
  while (true) {  // the read throws at the end of the input
    const std::size_t size =
        co_await asio::async_read_until(client, asio::dynamic_buffer(input, 65'536), '\n', asio::use_awaitable);
    const kafka::message record{.topic = "lines", .value = std::string_view(input).substr(0, size - 1)};
    const auto [code, written] = co_await producer.async_send(record, failure, as_result);
    const std::string reply = code ? failure.message() : "offset " + std::to_string(written.offset);
    co_await asio::async_write(client, asio::buffer(reply + '\n'), asio::use_awaitable);
    input.erase(0, size);
  }
}

asio::awaitable<void> accept(tcp::acceptor& acceptor, std::list<tcp::socket>& clients,
                             kafka::async::producer& producer) {
  asio::steady_timer pause(acceptor.get_executor());
  while (acceptor.is_open()) {
    auto [code, socket] = co_await acceptor.async_accept(as_result);
    if (code) {  // for example, too many open files
      if (acceptor.is_open()) std::cerr << "accept: " << code.message() << '\n';
      pause.expires_after(std::chrono::milliseconds(100));
      co_await pause.async_wait(as_result);
      continue;
    }
    const auto client = clients.insert(clients.end(), std::move(socket));
    asio::co_spawn(acceptor.get_executor(), serve(*client, producer),
                   [&clients, client](const std::exception_ptr& thrown) {
                     report(thrown);
                     clients.erase(client);
                   });
  }
}

/// A test client. Sends 1000 lines at once, stops the server after the first reply, and waits for the remaining ones.
asio::awaitable<void> try_out(tcp::endpoint server) {
  tcp::socket socket(co_await asio::this_coro::executor);
  co_await socket.async_connect(server, asio::use_awaitable);
  std::string lines;
  for (int number = 0; number < 1000; ++number) lines += "line\n";
  co_await asio::async_write(socket, asio::buffer(lines), asio::use_awaitable);
  std::string replies;
  int count = 0;
  while (true) {
    const auto [end, size] = co_await asio::async_read_until(socket, asio::dynamic_buffer(replies), '\n', as_result);
    if (end) break;
    if (++count == 1) {
      std::cout << replies.substr(0, size);
      std::raise(SIGTERM);
    }
    replies.erase(0, size);
  }
  std::cout << count << " replies\n";
}

}  // namespace

int main(int argc, char** argv) try {
  asio::io_context context;
  kafka::async::producer producer(context, {.bootstrap_servers = argc > 1 ? argv[1] : "127.0.0.1:9092",
                                            .linger = std::chrono::milliseconds(0),
                                            .log = kafka::log_to_stderr});
  tcp::acceptor acceptor(context, {asio::ip::address_v4::loopback(), 0});
  std::list<tcp::socket> clients;
  asio::co_spawn(context, accept(acceptor, clients, producer), report);

  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code, int) {
    // Stop accepting connections, and stop reading from the existing ones.
    acceptor.close();
    boost::system::error_code ignored;
    for (tcp::socket& client : clients) client.shutdown(tcp::socket::shutdown_receive, ignored);
    producer.async_close([](boost::system::error_code code) {
      std::cout << "producer: " << (code ? code.message() : "closed") << '\n';
    });
  });
  asio::co_spawn(context, try_out(acceptor.local_endpoint()), report);
  context.run();  // returns when the producer has closed and all replies are written
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
