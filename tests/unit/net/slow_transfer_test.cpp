// SPDX-License-Identifier: Apache-2.0
// Deadlines while a large message is in transit.
#include <algorithm>
#include <chrono>
#include <string>
#include <variant>

#include "net/session.hpp"
#include "support/catch.hpp"
#include "unit/net/loopback.hpp"
#include "unit/net/net_support.hpp"

namespace kafka::net_test {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

constexpr std::size_t megabyte = 1'000'000;

/// A ready session whose requests have 30 seconds.
class slow_conversation : public conversation {
 public:
  slow_conversation() { become_ready(); }

  /// Returns the large response to the request.
  std::string ask(net::request_id id, std::size_t bytes = 5, steady_time deadline_max = never) {
    net::request made = fetch(id, std::string(bytes, 'q'), now + 30s);
    made.deadline_max = deadline_max;
    session.send(std::move(made), now);
    return answer(written().at(0).correlation_id, std::string(megabyte, 'a'));
  }
  void pass(steady_time::duration time) {
    const steady_time end = now + time;
    while (session.deadline() <= end) {
      now = session.deadline();
      session.tick(now, backlog);
    }
    now = end;
  }
  void receive_slowly(std::string_view bytes, std::size_t per_second) {
    for (; !bytes.empty() && !session.is_closed(); bytes.remove_prefix(std::min(per_second, bytes.size()))) {
      pass(1s);
      receive(bytes.substr(0, per_second));
    }
  }
  /// Waits for the end of the connection, and returns its reason.
  std::string timeout() {
    while (!session.is_closed()) pass(250ms);
    const error why = std::get<net::event::closed>(events().back()).why;
    CHECK(why == client_errc::request_timed_out);
    return why.message();
  }

  net::transport_backlog backlog;
};

TEST_CASE_METHOD(slow_conversation,
                 "a response that keeps arriving outlasts its timeout and that of the next request") {
  const std::string first = ask(1);
  ask(2);
  receive_slowly(first, 2000);
  const auto all = events();
  CHECK(std::get<net::event::progress>(all.front()) == net::event::progress{2000, first.size()});
  CHECK(std::get<net::event::response>(all.back()).transfer == 500s);
  pass(10s);
  CHECK_FALSE(session.is_closed());
  CHECK_THAT(timeout(), Contains("timed out waiting for a response"));
  CHECK(now <= start + 532s);
}

TEST_CASE_METHOD(slow_conversation, "a response that only trickles times out as too slow") {
  receive_slowly(ask(1), 1000);
  CHECK(now == start + 30s);
  CHECK_THAT(timeout(), Contains("the connection is too slow, after 29000 of 1000008 bytes"));
}

TEST_CASE_METHOD(slow_conversation, "a response that stops times out one timeout after its last progress") {
  receive_slowly(ask(1).substr(0, megabyte / 2), 50'000);
  CHECK_THAT(timeout(), Contains("timed out after 500000 of 1000008 bytes"));
  CHECK((now >= start + 40s && now <= start + 41s));
}

TEST_CASE_METHOD(slow_conversation, "progress does not extend a request beyond the timeout of its call") {
  receive_slowly(ask(1, 5, start + 45s), 10'000);
  CHECK(now == start + 45s);
  CHECK_THAT(timeout(), Contains("too slow"));
}

TEST_CASE_METHOD(slow_conversation,
                 "bytes that wait in the buffers of the socket count as progress in both directions") {
  const std::string response = ask(1, megabyte);
  for (backlog.unsent = megabyte; backlog.unsent > 0; backlog.unsent -= 10'000) pass(1s);
  CHECK(std::get<net::event::progress>(events().back()) == net::event::progress{});
  receive(response.substr(0, 10));
  for (; backlog.unread < 120'000; backlog.unread += 2000) pass(1s);
  CHECK_FALSE(session.is_closed());
}

TEST_CASE_METHOD(slow_conversation, "a request that leaves too slowly times out as too slow") {
  ask(1, megabyte);
  for (backlog.unsent = megabyte; !session.is_closed(); backlog.unsent -= 1000) pass(1s);
  CHECK(now == start + 30s);
  CHECK_THAT(timeout(), Contains("too slow, while a request was still being sent"));
}

TEST_CASE_METHOD(slow_conversation, "sending a later request does not extend one that the broker has received") {
  ask(1, megabyte);
  pass(10s);
  ask(2, megabyte);
  for (backlog.unsent = megabyte; !session.is_closed(); backlog.unsent -= 10'000) pass(1s);
  CHECK(now == start + 30s);
  CHECK(events().size() == 3);  // two failures and the end, but no progress
}

TEST_CASE("a connection reports the progress of a response in parts that are too small to wake it") {
  loopback net;
  net.open_and_wait(1);
  std::string response;
  net.on_request = [&](peer& to, const heard& request) {
    response = answer(request.correlation_id, std::string(megabyte, 'a'));
    to.write(response.substr(0, 100));
  };
  net.send(1, fetch(7));
  for (const std::size_t arrived : {100U, 10'100U, 20'100U}) {
    net.run_until([&] { return !net.progresses.empty() && net.progresses.back().arrived == arrived; });
    net.peers.at(0)->write(response.substr(arrived, 10'000));
  }
  CHECK(net.progresses.back().size == response.size());
}

}  // namespace
}  // namespace kafka::net_test
