// SPDX-License-Identifier: Apache-2.0
// Brokers that hang: their connections stay, but nothing comes. Through the whole pure client, in virtual time.
#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

constexpr std::int32_t hanging = 1;
constexpr std::int32_t other = 2;
/// Far below the request timeout.
constexpr auto soon = 5s;

void hang(fake::cluster& cluster) {
  for (const api_key key : {api_key::produce, api_key::fetch, api_key::metadata}) {
    cluster.control(key, [](fake::call& one) {
      return fake_verdict{one.node() == hanging ? fake_verdict::kind::swallow : fake_verdict::kind::pass, {}, {}};
    });
  }
}

/// What the cluster does some time after a broker has stopped to answer.
template <class Fixture>
void replace(Fixture& self) {
  self.cluster.state().set_leader(self.partition("t"), other);
  self.cluster.state().find_node(hanging)->listed = false;
  self.cluster.clear_requests();
}

/// Since a broker was first asked who leads, after that had changed (scenario 30).
template <class Fixture>
std::chrono::nanoseconds time_since_report(Fixture& self) {
  for (const recorded_request& one : self.cluster.requests()) {
    if (one.key == api_key::metadata && one.node == other) return self.client.now().steady - one.arrived;
  }
  return std::chrono::nanoseconds::max();
}

TEST_CASE("a producer whose leader hangs goes on with the next one as soon as there is one") {
  test::producer_fixture self({}, 2);
  self.create_topic("t", 1, 2);
  self.cluster.state().set_leader(self.partition("t"), hanging);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  hang(self.cluster);
  self.send("t", "b");
  self.client.run_for(9s);
  REQUIRE(self.completed().size() == 1);
  replace(self);
  self.send("t", "c");
  REQUIRE(self.run_until_completed(3, soon));
  REQUIRE(time_since_report(self) < 2s);
  REQUIRE_FALSE(self.done[1].failure);
  REQUIRE(self.values("t") == strings{"a", "b", "c"});
}

TEST_CASE("a broker that hangs once costs a producer no more than twice the time that a record may take") {
  producer_config config;
  config.delivery_timeout = 2s;
  test::producer_fixture self(config);
  self.create_topic("t");
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.control(api_key::produce, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; }, 1);
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2, 3s));
  const error& failure = self.done[1].failure;
  REQUIRE(failure == client_errc::timed_out);
  REQUIRE(failure.outcome() == write_outcome::unknown);
  CAPTURE(failure.message());
  REQUIRE(failure.message().find("broker 1 has not responded") != std::string::npos);
  self.client.run_for(2s);
  self.send("t", "c");
  REQUIRE(self.run_until_completed(3, 1s));
  REQUIRE_FALSE(self.done[2].failure);
  REQUIRE(self.values("t") == strings{"a", "c"});
}

TEST_CASE("a record that waited for the answer to an earlier one says so") {
  producer_config config;
  config.delivery_timeout = 2s;
  test::producer_fixture self(config);
  self.create_topic("t");
  self.cluster.control(api_key::produce, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; }, 1);
  self.send("t", "a");
  self.client.run_for(1s);
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2, 3s));
  const error& failure = self.done[1].failure;
  CAPTURE(failure.message());
  REQUIRE(failure.outcome() == write_outcome::not_written);
  REQUIRE(failure.message().find("attempts: 0; broker 1 has not responded to an earlier request") != std::string::npos);
}

TEST_CASE("a consumer whose leader hangs goes on with the next one as soon as there is one") {
  test::consumer_fixture self({}, 2);
  self.create_topic("t", 1, 2);
  self.cluster.state().set_leader(self.partition("t"), hanging);
  self.write("t", {"a"});
  self.assign("t", position::at(0));
  REQUIRE(self.run_until_received(1));
  hang(self.cluster);
  self.client.run_for(9s);
  replace(self);
  self.write("t", {"b"});
  REQUIRE(self.run_until_received(2, soon));
  REQUIRE(time_since_report(self) < 2s);
  REQUIRE(self.received == strings{"a", "b"});
  REQUIRE(self.failures.empty());
}

TEST_CASE("a broker that is slow is asked about now and then, and keeps its connections") {
  test::producer_fixture self({}, 2);
  self.create_topic("t", 1, 2);
  self.cluster.state().set_leader(self.partition("t"), hanging);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.client.run_for(1min);
  const std::size_t opened = self.client.opened(), asked = self.requests(api_key::metadata);
  self.cluster.control(api_key::produce,
                       [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_delay, {}, 9s}; });
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2));
  REQUIRE_FALSE(self.done[1].failure);
  REQUIRE(self.requests(api_key::produce) == 2);
  REQUIRE(self.requests(api_key::metadata) - asked <= 6);  // one verifies a new connection, and one an old one
  REQUIRE(self.client.opened() <= opened + 1);
}

}  // namespace
}  // namespace kafka::client
