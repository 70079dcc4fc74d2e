// SPDX-License-Identifier: Apache-2.0
// pipelined_gateway [BROKERS [SOCKET]]: like gateway.cpp, but on a Unix socket and with many lines in flight per
// client. It writes the lines to the topic "lines" in order, and replies to each in the same order:
//   written PARTITION OFFSET  |  failed REASON (not written)  |  unknown REASON (possibly written)
// On SIGTERM it stops reading, delivers and replies to the lines it has already read, and exits.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <csignal>
#include <deque>
#include <filesystem>
#include <iostream>
#include <kafka/async.hpp>
#include <list>
#include <string>
#include <utility>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using local = asio::local::stream_protocol;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
constexpr std::size_t clients_max = 256;
constexpr std::size_t line_max = 65'536;
/// Per client. The server stops reading from a client that does not read its replies.
constexpr std::size_t pending_replies_max = 4096;

std::string reply_to(const kafka::error& failure) {
  return (failure.outcome() == kafka::write_outcome::not_written ? "failed " : "unknown ") + failure.message();
}

std::string reply_to(const kafka::delivery_result& result) {
  if (!result) return reply_to(result.error());
  return "written " + std::to_string(result.delivery().partition) + ' ' + std::to_string(result.delivery().offset);
}

void rethrow(const std::exception_ptr& thrown) {
  if (thrown) std::rethrow_exception(thrown);
}

/// One client connection, served by two coroutines: read_lines and write_replies.
class session {
 public:
  session(local::socket socket, kafka::async::producer& producer, std::string key)
      : socket_(std::move(socket)), producer_(producer), key_(std::move(key)) {}

  asio::awaitable<void> read_lines() {
    std::string input;
    while (may_read_) {
      if (replies_.size() >= pending_replies_max) {
        co_await changed_.async_wait(as_result);
        continue;
      }
      const auto [code, size] =
          co_await asio::async_read_until(socket_, asio::dynamic_buffer(input, line_max), '\n', as_result);
      if (code == asio::error::not_found) replies_.emplace_back("failed The line exceeds 64 KiB");
      if (code) break;
      co_await send(std::string_view(input).substr(0, size - 1));
      input.erase(0, size);
    }
    has_read_all_ = true;
    changed_.cancel();
  }

  /// Returns after read_lines and the last delivery callback have finished, so the session can then be destroyed.
  asio::awaitable<void> write_replies() {
    while (!has_read_all_ || !replies_.empty()) {
      std::string output;
      for (; !replies_.empty() && !replies_.front().empty(); replies_.pop_front()) output += replies_.front() + '\n';
      if (output.empty()) {
        co_await changed_.async_wait(as_result);
        continue;
      }
      changed_.cancel();
      const auto [code, size] = co_await asio::async_write(socket_, asio::buffer(output), as_result);
      if (code) stop_reading();
    }
  }

  void stop_reading() {
    may_read_ = false;
    boost::system::error_code ignored;
    socket_.shutdown(local::socket::shutdown_receive, ignored);
    changed_.cancel();
  }
  void hang_up() { socket_.close(); }

 private:
  asio::awaitable<void> send(std::string_view line) {
    const kafka::message record{.topic = "lines", .key = key_, .value = line};
    std::string& reply = replies_.emplace_back();  // empty until the outcome is known
    const auto complete = [this, &reply](const auto& outcome) {
      reply = reply_to(outcome);
      changed_.cancel();  // wakes write_replies
    };
    kafka::error failure;
    try {
      while (!failure && !producer_.try_send(record, complete)) co_await producer_.async_room(failure, as_result);
    } catch (const kafka::error& rejected) {
      failure = rejected;
    }
    if (failure) complete(failure);
  }

  local::socket socket_;
  kafka::async::producer& producer_;
  /// All lines use the same key, so they go to one partition and stay in order.
  const std::string key_;
  std::deque<std::string> replies_;
  /// Never expires. cancel() wakes the coroutines that are waiting on it.
  asio::steady_timer changed_{socket_.get_executor(), asio::steady_timer::time_point::max()};
  bool may_read_ = true;
  bool has_read_all_ = false;
};

class gateway {
 public:
  gateway(local::acceptor acceptor, kafka::async::producer& producer)
      : acceptor_(std::move(acceptor)), producer_(producer) {}

  asio::awaitable<void> accept() {
    asio::steady_timer pause(acceptor_.get_executor());
    for (std::uint64_t number = 0;; ++number) {
      auto [code, socket] = co_await acceptor_.async_accept(as_result);
      if (!acceptor_.is_open()) break;
      if (code) {  // for example, too many open files
        std::cerr << "accept: " << code.message() << '\n';
        pause.expires_after(100ms);
        co_await pause.async_wait(as_result);
      } else if (sessions_.size() < clients_max) {
        serve(sessions_.emplace(sessions_.end(), std::move(socket), producer_, std::to_string(number)));
      } else {
        std::cerr << "connection rejected: the limit of " << clients_max << " clients has been reached\n";
      }
    }
  }

  asio::awaitable<void> end_on(asio::signal_set& signals) {
    co_await signals.async_wait(as_result);
    acceptor_.close();
    for (session& client : sessions_) client.stop_reading();
    co_await wait_for_replies(20s);
    kafka::error failure;
    co_await producer_.async_close(0s, failure, as_result);  // fails any remaining records
    if (failure) std::cerr << failure.what() << '\n';
    co_await wait_for_replies(5s);
    for (session& client : sessions_) client.hang_up();  // clients that are not reading their replies
  }

 private:
  void serve(std::list<session>::iterator client) {
    asio::co_spawn(acceptor_.get_executor(), client->read_lines(), rethrow);
    asio::co_spawn(acceptor_.get_executor(), client->write_replies(), [this, client](const std::exception_ptr& thrown) {
      rethrow(thrown);
      sessions_.erase(client);
      if (sessions_.empty()) limit_.cancel();
    });
  }

  asio::awaitable<void> wait_for_replies(std::chrono::seconds limit) {
    limit_.expires_after(limit);
    if (!sessions_.empty()) co_await limit_.async_wait(as_result);
  }

  local::acceptor acceptor_;
  kafka::async::producer& producer_;
  std::list<session> sessions_;
  asio::steady_timer limit_{acceptor_.get_executor()};
};

}  // namespace

int main(int argc, char** argv) try {
  const std::string path = argc > 2 ? argv[2] : "gateway.socket";
  if (std::filesystem::is_socket(path)) std::filesystem::remove(path);  // left over from an earlier run

  asio::io_context context;
  asio::signal_set signals(context, SIGTERM, SIGINT);
  kafka::async::producer producer(
      context, {.bootstrap_servers = argc > 1 ? argv[1] : "127.0.0.1:9092", .log = kafka::log_to_stderr});
  gateway server(local::acceptor(context, local::endpoint(path)), producer);
  asio::co_spawn(context, server.accept(), rethrow);
  asio::co_spawn(context, server.end_on(signals), rethrow);
  std::cout << "listening on " << path << std::endl;
  context.run();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
