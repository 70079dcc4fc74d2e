// SPDX-License-Identifier: Apache-2.0
// pipelined_gateway [BROKERS [SOCKET]]: the server of gateway.cpp on a Unix socket, with many lines of each client in
// flight. It writes them to the topic "lines" in their order, and answers each in that order:
//   written PARTITION OFFSET  |  failed REASON (it is not in the topic)  |  unknown REASON (it may be)
// On SIGTERM it takes no more lines, delivers and answers those that it has, and ends.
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
/// Of one client. One that does not read its answers is not read either.
constexpr std::size_t unanswered_max = 4096;

std::string answer_to(const kafka::error& failure) {
  return (failure.outcome() == kafka::write_outcome::not_written ? "failed " : "unknown ") + failure.message();
}

std::string answer_to(const kafka::delivery_result& result) {
  if (!result) return answer_to(result.error());
  return "written " + std::to_string(result.delivery().partition) + ' ' + std::to_string(result.delivery().offset);
}

void rethrow(const std::exception_ptr& thrown) {
  if (thrown) std::rethrow_exception(thrown);
}

/// One client. Two coroutines serve it: take_lines and write_answers.
class session {
 public:
  session(local::socket socket, kafka::async::producer& producer, std::string key)
      : socket_(std::move(socket)), producer_(producer), key_(std::move(key)) {}

  asio::awaitable<void> take_lines() {
    std::string input;
    while (may_take_) {
      if (answers_.size() >= unanswered_max) {
        co_await changed_.async_wait(as_result);
        continue;
      }
      const auto [code, size] =
          co_await asio::async_read_until(socket_, asio::dynamic_buffer(input, line_max), '\n', as_result);
      if (code == asio::error::not_found) answers_.emplace_back("failed The line is too long");
      if (code) break;
      co_await send(std::string_view(input).substr(0, size - 1));
      input.erase(0, size);
    }
    has_taken_all_ = true;
    changed_.cancel();
  }

  /// Ends after take_lines and the last delivery callback: then nothing refers to the session.
  asio::awaitable<void> write_answers() {
    while (!has_taken_all_ || !answers_.empty()) {
      std::string output;
      for (; !answers_.empty() && !answers_.front().empty(); answers_.pop_front()) output += answers_.front() + '\n';
      if (output.empty()) {
        co_await changed_.async_wait(as_result);
        continue;
      }
      changed_.cancel();
      const auto [code, size] = co_await asio::async_write(socket_, asio::buffer(output), as_result);
      if (code) stop_taking();
    }
  }

  void stop_taking() {
    may_take_ = false;
    boost::system::error_code gone;
    socket_.shutdown(local::socket::shutdown_receive, gone);
    changed_.cancel();
  }
  void hang_up() { socket_.close(); }

 private:
  asio::awaitable<void> send(std::string_view line) {
    const kafka::message record{.topic = "lines", .key = key_, .value = line};
    std::string& answer = answers_.emplace_back();  // empty until the outcome is known
    const auto settle = [this, &answer](const auto& outcome) {
      answer = answer_to(outcome);
      changed_.cancel();  // wakes write_answers
    };
    kafka::error failure;
    try {
      while (!failure && !producer_.try_send(record, settle)) co_await producer_.async_room(failure, as_result);
    } catch (const kafka::error& refused) {
      failure = refused;
    }
    if (failure) settle(failure);
  }

  local::socket socket_;
  kafka::async::producer& producer_;
  /// The same for all lines: one partition keeps their order.
  const std::string key_;
  std::deque<std::string> answers_;
  /// Never expires: cancel() wakes whoever waits for it.
  asio::steady_timer changed_{socket_.get_executor(), asio::steady_timer::time_point::max()};
  bool may_take_ = true;
  bool has_taken_all_ = false;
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
      if (code) {  // for example too many open files
        std::cerr << "accept: " << code.message() << '\n';
        pause.expires_after(100ms);
        co_await pause.async_wait(as_result);
      } else if (sessions_.size() < clients_max) {
        serve(sessions_.emplace(sessions_.end(), std::move(socket), producer_, std::to_string(number)));
      } else {
        std::cerr << "a client is refused: " << clients_max << " are connected\n";
      }
    }
  }

  asio::awaitable<void> end_on(asio::signal_set& signals) {
    co_await signals.async_wait(as_result);
    acceptor_.close();
    for (session& client : sessions_) client.stop_taking();
    co_await until_answered(20s);
    co_await producer_.async_close(0s, as_result);  // lines that are left get their outcome now
    co_await until_answered(5s);
    for (session& client : sessions_) client.hang_up();  // those that do not read
  }

 private:
  void serve(std::list<session>::iterator client) {
    asio::co_spawn(acceptor_.get_executor(), client->take_lines(), rethrow);
    asio::co_spawn(acceptor_.get_executor(), client->write_answers(), [this, client](const std::exception_ptr& thrown) {
      rethrow(thrown);
      sessions_.erase(client);
      if (sessions_.empty()) limit_.cancel();
    });
  }

  asio::awaitable<void> until_answered(std::chrono::seconds limit) {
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
  if (std::filesystem::is_socket(path)) std::filesystem::remove(path);  // left by an earlier run

  asio::io_context context;
  asio::signal_set signals(context, SIGTERM, SIGINT);
  kafka::async::producer producer(
      context, {.bootstrap_servers = argc > 1 ? argv[1] : "127.0.0.1:9092", .log = kafka::log_to_stderr});
  gateway server(local::acceptor(context, local::endpoint(path)), producer);
  asio::co_spawn(context, server.accept(), rethrow);
  asio::co_spawn(context, server.end_on(signals), rethrow);
  std::cout << "listening at " << path << std::endl;
  context.run();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
