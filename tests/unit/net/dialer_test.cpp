// SPDX-License-Identifier: Apache-2.0
#include "net/dialer.hpp"

#include <chrono>
#include <string>
#include <variant>

#include "support/catch.hpp"
#include "unit/net/net_support.hpp"

using namespace kafka;
using namespace kafka::net_test;
using namespace std::chrono_literals;
using net::dialer;

namespace {

const net::dial_options options{
    .peer = "b1:9092", .connect_timeout = 10s, .connect_timeout_max = 30s, .resolve_timeout = 20s};

std::string address(const dialer::step& step) {
  REQUIRE(std::holds_alternative<std::string>(step));
  return std::get<std::string>(step);
}

error failure(const dialer::step& step) {
  REQUIRE(std::holds_alternative<error>(step));
  return std::get<error>(step);
}

}  // namespace

TEST_CASE("every address of a name is tried in turn, and the error names each") {
  net::dial_memory memory;
  dialer dial(options, memory);
  dial.start(start);
  CHECK(address(dial.resolved({{"10.0.0.1", "::1"}, {}}, start)) == "10.0.0.1");
  CHECK(address(dial.connect_failed("Connection refused", start)) == "::1");
  const error why = failure(dial.connect_failed("Network is unreachable", start));
  CHECK(why == client_errc::connect_failed);
  CHECK(why.cause() == "b1:9092: 10.0.0.1: Connection refused; ::1: Network is unreachable");
  CHECK(dial.deadline() == never);
}

TEST_CASE("each address has its own time-out") {
  net::dial_memory memory;
  dialer dial(options, memory);
  dial.start(start);
  (void)dial.resolved({{"10.0.0.1", "10.0.0.2"}, {}}, start + 1s);
  CHECK(dial.deadline() == start + 11s);
  CHECK_FALSE(dial.tick(start + 11s - 1ns));
  const auto second = dial.tick(start + 11s);
  REQUIRE(second);
  CHECK(address(*second) == "10.0.0.2");
  CHECK(dial.deadline() == start + 21s);
  dial.connected();
  CHECK(dial.deadline() == never);
}

TEST_CASE("attempts that reach nothing stretch the time-out up to its maximum, one that connects resets it") {
  net::dial_memory memory;
  for (const auto expected : {10s, 20s, 30s, 30s}) {
    dialer dial(options, memory);
    dial.start(start);
    (void)dial.resolved({{"10.0.0.1"}, {}}, start);
    CHECK(dial.deadline() == start + expected);
    (void)dial.tick(start + expected);
  }
  dialer good(options, memory);
  (void)good.resolved({{"10.0.0.1"}, {}}, start);
  good.connected();
  dialer next(options, memory);
  (void)next.resolved({{"10.0.0.1"}, {}}, start);
  CHECK(next.deadline() == start + 10s);
}

TEST_CASE("a look-up that gives nothing, or takes too long, is told as such") {
  net::dial_memory memory;
  dialer dial(options, memory);
  dial.start(start);
  const error why = failure(dial.resolved({{}, "Name or service not known"}, start));
  CHECK(why == client_errc::resolve_failed);
  CHECK(why.cause() == "b1:9092: Name or service not known");
  CHECK_FALSE(dial.is_passing());

  dialer slow(options, memory);
  slow.start(start);
  CHECK(slow.deadline() == start + 20s);
  CHECK_FALSE(slow.tick(start + 19s));
  const auto late = slow.tick(start + 20s);
  REQUIRE(late);
  CHECK(failure(*late) == client_errc::resolve_failed);
  CHECK(slow.is_passing());
}

TEST_CASE("the address that worked comes first next time, behind the one that did not begins the next attempt") {
  const net::resolution found{{"10.0.0.1", "10.0.0.2", "10.0.0.3"}, {}};
  net::dial_memory memory;
  dialer first(options, memory);
  (void)first.resolved(found, start);
  CHECK(address(first.connect_failed("refused", start)) == "10.0.0.2");
  first.connected();

  dialer second(options, memory);
  CHECK(address(second.resolved(found, start)) == "10.0.0.2");
  second.connected();
  second.disappointed();

  dialer third(options, memory);
  CHECK(address(third.resolved(found, start)) == "10.0.0.3");
  CHECK(address(third.connect_failed("refused", start)) == "10.0.0.1");

  dialer moved(options, memory);
  CHECK(address(moved.resolved({{"10.9.9.9"}, {}}, start)) == "10.9.9.9");
}

TEST_CASE("a name has another address until each was tried, in any attempt and in any order of the lookups") {
  net::dial_memory memory;
  const auto fails_handshake = [&](const net::resolution& found) {
    dialer dial(options, memory);
    if (address(dial.resolved(found, start)) == "refusing") (void)dial.connect_failed("refused", start);
    dial.connected();
    dial.disappointed();
    return dial;
  };
  CHECK(fails_handshake({{"refusing", "a", "b", "c"}, {}}).has_other_address());
  CHECK(fails_handshake({{"a", "b", "refusing", "c"}, {}}).has_other_address());
  CHECK(fails_handshake({{"b", "a", "refusing", "c"}, {}}).has_other_address());
  CHECK_FALSE(fails_handshake({{"a", "c", "refusing", "b"}, {}}).has_other_address());
  CHECK_FALSE(fails_handshake({{"moved"}, {}}).has_other_address());
}

TEST_CASE("an address that a lookup lists twice is tried once, and is no other address") {
  net::dial_memory memory;
  dialer dial(options, memory);
  CHECK(address(dial.resolved({{"b", "b", "a", "b"}, {}}, start)) == "b");
  CHECK(address(dial.connect_failed("refused", start)) == "a");
  CHECK(failure(dial.connect_failed("refused", start)).cause() == "b1:9092: b: refused; a: refused");
  CHECK_FALSE(dial.has_other_address());
}

TEST_CASE("a name runs out of other addresses even if its lookups keep returning new ones") {
  net::dial_memory memory;
  for (int attempt = 1; attempt <= 3; ++attempt) {
    dialer dial(options, memory);
    (void)dial.resolved({{"a" + std::to_string(attempt), "b" + std::to_string(attempt)}, {}}, start);
    dial.connected();
    dial.disappointed();
    CHECK(dial.has_other_address() == (attempt == 1));
  }
}

TEST_CASE("an address whose connect was overtaken does not count as another address") {
  net::dial_memory memory;
  dialer hanging(options, memory);
  (void)hanging.resolved({{"a", "b"}, {}}, start);
  dialer overtaking = hanging.overlap(start + 400ms).value();
  REQUIRE(address(overtaking.next_address(start + 400ms)) == "b");
  overtaking.connected();
  overtaking.disappointed();
  CHECK_FALSE(overtaking.has_other_address());
}

TEST_CASE("attempts overlap while no address responds, and fail together as one") {
  net::dial_memory memory;
  dialer first(options, memory);
  (void)first.resolved({{"10.0.0.1", "10.0.0.2", "10.0.0.3"}, {}}, start);
  CHECK_FALSE(first.overlap(start + 399ms));
  dialer second = first.overlap(start + 400ms).value();
  CHECK(address(second.next_address(start + 400ms)) == "10.0.0.2");
  CHECK(first.overlap_at() == start + 800ms);
  CHECK(address(second.connect_failed("refused", start + 500ms)) == "10.0.0.3");
  (void)failure(first.connect_failed("unreachable", start + 3s));
  CHECK(first.is_continued_by(second));
  CHECK(failure(second.tick(start + 10500ms).value()).cause() ==
        "b1:9092: 10.0.0.1: unreachable; 10.0.0.2: refused; 10.0.0.3: the connection attempt timed out");
  CHECK(memory.failures == 1);
}

TEST_CASE("the address that accepts first is remembered, and is not soon tried again if it then fails") {
  const net::resolution found{{"10.0.0.1", "10.0.0.2"}, {}};
  const bool fails = GENERATE(false, true);
  net::dial_memory memory;
  dialer first(options, memory);
  (void)first.resolved(found, start);
  dialer second = first.overlap(start + 1s).value();
  (void)second.next_address(start + 1s);
  second.accepted();
  CHECK(second.overlap_at() == never);
  if (fails) second.disappointed();
  dialer next(options, memory);
  CHECK(address(next.resolved(found, start)) == (fails ? "10.0.0.1" : "10.0.0.2"));
  CHECK(next.overlap_at() == start + (fails ? 5000ms : 400ms));
}

TEST_CASE("a name is looked up again while its address accepts no connection, without changing the timeouts") {
  net::dial_memory memory;
  dialer first(options, memory);
  (void)first.resolved({{"10.0.0.1"}, {}}, start);
  REQUIRE(first.overlap_at() == start + 5s);
  SECTION("the connect hangs") {
    dialer second = first.overlap(start + 5s).value();
    CHECK_FALSE(second.has_addresses());
    CHECK(address(second.resolved({{"10.0.0.9"}, {}}, start + 5s)) == "10.0.0.9");
    CHECK(second.overlap_at() == never);
    (void)failure(second.connect_failed("refused", start + 5s));
    CHECK(memory.failures == 0);
    (void)failure(first.tick(start + 10s).value());
    CHECK_FALSE(first.is_continued_by(second));
  }
  SECTION("only the handshake is slow") {
    first.connected();
    CHECK_FALSE(first.overlap(start + 5s));
    CHECK(first.overlap_at() == never);
  }
}
