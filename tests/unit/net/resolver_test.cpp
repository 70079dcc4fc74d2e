// SPDX-License-Identifier: Apache-2.0
#include "net/resolver.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "io/application_strand.hpp"
#include "support/catch.hpp"
#include "support/wait_until.hpp"

using namespace kafka;
using namespace std::chrono_literals;
namespace asio = boost::asio;

namespace {

/// Runs until `done`.
template <class Predicate>
void run_until(asio::io_context& io, Predicate done) {
  io.restart();
  const auto guard = asio::make_work_guard(io);
  while (!done()) REQUIRE(io.run_one_for(30s) == 1);
}

/// Responds at once for IPv4, but for both families only after `go`.
struct slow_name_server {
  ~slow_name_server() {
    go = {};
    test::wait_until([this] { return in_use.use_count() == 1; });
  }

  [[nodiscard]] std::function<net::resolution()> late() const {
    return [this, held = in_use] {
      gone.wait();
      return both;
    };
  }
  std::vector<std::string> resolve(std::function<net::resolution()> whole) {
    return net::resolve_in_time(std::move(whole), [this] { return four; }, state).addresses;
  }

  const net::resolution four{{"10.0.0.1"}, {}};
  const net::resolution both{{"2001:db8::1", "10.0.0.1"}, {}};
  net::lookup_state state{.timeout = 1ms, .short_timeout = 1ms};
  std::promise<void> go;
  const std::shared_future<void> gone = go.get_future();
  const std::shared_ptr<int> in_use = std::make_shared<int>();
};

}  // namespace

TEST_CASE("the system's resolver knows localhost, and says why it does not know a name") {
  const net::resolution local = net::resolve_by_system("localhost");
  CHECK((std::count(local.addresses.begin(), local.addresses.end(), "127.0.0.1") +
         std::count(local.addresses.begin(), local.addresses.end(), "::1")) > 0);
  CHECK(local.problem.empty());
  const net::resolution none = net::resolve_by_system("no such name");
  CHECK(none.addresses.empty());
  CHECK_FALSE(none.problem.empty());
}

TEST_CASE("only addresses of the wanted family are found") {
  CHECK(net::resolve_family("127.0.0.1", AF_INET).addresses == std::vector<std::string>{"127.0.0.1"});
  const net::resolution none = net::resolve_family("127.0.0.1", AF_INET6);
  CHECK(none.addresses.empty());
  CHECK(none.problem.find("for IPv6 only") != std::string::npos);
}

TEST_CASE_METHOD(slow_name_server, "a name server that never answers for IPv6 holds up no address of IPv4") {
  CHECK(resolve(late()) == four.addresses);
  state.timeout = 1h;  // only the first lookup waits for it
  for (int count = 1; count < 30; ++count) {
    REQUIRE(test::wait_until([&] { return state.running == std::min(count, 16); }));
    CHECK(resolve(late()) == four.addresses);
  }
}

TEST_CASE_METHOD(slow_name_server, "a slow lookup is awaited if the name has no address of IPv4") {
  const auto none = [&] {
    go.set_value();
    return net::resolution{{}, "no address of this family"};
  };
  CHECK(net::resolve_in_time(late(), none, state).addresses == both.addresses);
}

TEST_CASE_METHOD(slow_name_server, "after a slow lookup, a quick one finds IPv6 addresses and restores the timeout") {
  REQUIRE(resolve(late()) == four.addresses);
  state.timeout = state.short_timeout = 1h;
  CHECK(resolve([this] { return both; }) == both.addresses);
  CHECK(state.short_until.load() < std::chrono::steady_clock::now());
}

TEST_CASE("a result comes on the executor, later, to all who asked for the name") {
  asio::io_context io;
  std::atomic<int> calls = 0;
  std::promise<void> go;
  auto gone = go.get_future().share();
  net::resolver names(kafka::io::make_application_strand(io.get_executor()), [&calls, gone](const std::string& host) {
    ++calls;
    gone.wait();
    return net::resolution{{host + " address"}, {}};
  });
  std::vector<std::string> reported;
  const auto note = [&](const net::resolution& found) { reported.push_back(found.addresses.at(0)); };
  names.resolve("a", note);
  names.resolve("a", note);
  const auto dropped = names.resolve("a", note);
  names.resolve("b", note);
  names.cancel(dropped);
  CHECK(reported.empty());
  go.set_value();
  run_until(io, [&] { return reported.size() == 3; });
  CHECK(std::count(reported.begin(), reported.end(), "a address") == 2);
  CHECK(std::count(reported.begin(), reported.end(), "b address") == 1);
  CHECK(calls == 2);
  names.resolve("a", note);
  run_until(io, [&] { return reported.size() == 4; });
  CHECK(calls == 3);
}

TEST_CASE("a function that throws is a look-up that failed") {
  asio::io_context io;
  net::resolver names(kafka::io::make_application_strand(io.get_executor()),
                      [](const std::string&) -> net::resolution { throw std::runtime_error("out of order"); });
  std::string problem;
  names.resolve("a", [&](const net::resolution& found) { problem = found.problem; });
  run_until(io, [&] { return !problem.empty(); });
  CHECK(problem == "out of order");
}

TEST_CASE("a resolver may be destroyed inside a handler") {
  asio::io_context io;
  auto names = std::make_unique<net::resolver>(kafka::io::make_application_strand(io.get_executor()),
                                               [](const std::string&) { return net::resolution{}; });
  int reported = 0;
  for (int asked = 0; asked < 3; ++asked) {
    names->resolve("a", [&](const net::resolution&) {
      ++reported;
      names.reset();
    });
  }
  run_until(io, [&] { return reported == 1; });
  io.poll();
  CHECK(reported == 1);
}
