// SPDX-License-Identifier: Apache-2.0
// Quotas: a broker answers, then reads nothing from the connection for some time (KIP-219). Through the whole pure
// client, in virtual time.
#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

producer_config impatient(acks wanted = acks::leader) {
  producer_config out;
  out.acks = wanted;
  out.linger = 0ms;
  out.connection.request_timeout = 3s;
  return out;
}

TEST_CASE("requests that are delayed by throttling neither time out nor are resent") {
  for (const acks wanted : {acks::leader, acks::all}) {
    test::producer_fixture self(impatient(wanted));
    self.create_topic("t");
    self.cluster.state().throttle(api_key::produce, 2500ms);
    strings all;
    for (const char* name : {"a", "b", "c", "d", "e", "f", "g"}) {
      self.send("t", all.emplace_back(name));
      self.client.run_for(50ms);
    }
    REQUIRE(self.run_until_completed(7));
    for (const auto& one : self.done) REQUIRE_FALSE(one.failure);
    REQUIRE(self.values("t") == all);
    REQUIRE(self.requests(api_key::produce) == 7);
  }
}

TEST_CASE("throttling for longer than the request timeout fails no request, whichever request triggered it") {
  for (const api_key key : {api_key::metadata, api_key::api_versions, api_key::init_producer_id, api_key::produce}) {
    INFO(to_string(key));
    test::producer_fixture self(impatient(acks::all));
    self.create_topic("t");
    self.cluster.state().throttle(key, 8s);
    self.send("t", "a");
    self.client.run_for(100ms);
    self.send("t", "b");
    REQUIRE(self.run_until_completed(2));
    for (const auto& one : self.done) REQUIRE_FALSE(one.failure);
    REQUIRE(self.values("t") == strings{"a", "b"});
    REQUIRE(self.requests(api_key::produce) == 2);
  }
}

TEST_CASE("a broker that hangs after throttling is detected as quickly as any other") {
  test::producer_fixture self(impatient(acks::all));
  self.create_topic("t");
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.state().throttle(api_key::produce, 2s);
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2));
  self.cluster.control(api_key::produce, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; }, 1);
  self.send("t", "c");
  const std::size_t opened = self.client.opened();
  self.client.run_for(4900ms);
  REQUIRE(self.client.opened() == opened);
  REQUIRE(self.client.run_until([&] { return self.client.opened() > opened; }, 1s));
  REQUIRE(self.run_until_completed(3));
  REQUIRE(self.values("t") == strings{"a", "b", "c"});
}

TEST_CASE("a record that expires during throttling reports that cause and is marked as not written") {
  producer_config config = impatient();
  config.delivery_timeout = 5s;
  test::producer_fixture self(config);
  self.create_topic("t");
  self.cluster.state().throttle(api_key::produce, 60s);
  self.send("t", "a");
  self.client.run_for(10ms);
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2, 6s));
  REQUIRE(self.done[1].failure == client_errc::timed_out);
  REQUIRE(self.done[1].failure.outcome() == write_outcome::not_written);
  REQUIRE(self.done[1].failure.message().find("is throttling this client") != std::string::npos);
  self.client.run_for(120s);
  REQUIRE(self.values("t") == strings{"a"});
}

TEST_CASE("requests that any broker can serve do not wait for a throttled broker") {
  test::admin_fixture self(2);
  (void)self.get<strings>(admin_calls::list_topics(false));
  self.cluster.state().throttle(api_key::metadata, 30s);
  (void)self.get<strings>(admin_calls::list_topics(false));
  self.cluster.state().throttle(api_key::metadata, 0ms);
  const steady_time before = self.client.now().steady;
  (void)self.get<strings>(admin_calls::list_topics(false));
  REQUIRE(self.client.now().steady - before < 1s);
}

TEST_CASE("an admin call that times out during throttling names the quota, and afterwards a silent broker") {
  using Catch::Matchers::Contains;
  test::admin_fixture self;
  const auto create = [&] {
    const completed_call done = self.call(admin_calls::create_topics({{.name = "t"}}, false), 5s);
    return admin_call<std::vector<topic_result>>::take(done.result).at(0).failure;
  };
  self.cluster.state().throttle(api_key::create_topics, 30s);
  self.cluster.control(
      api_key::create_topics,
      [](auto&) { return fake_verdict{fake_verdict::kind::fail, broker_errc::throttling_quota_exceeded, {}}; }, 1);
  for (const error& why : {create(), self.call(admin_calls::list_topics(false), 5s).failure}) {
    CHECK(why == client_errc::timed_out);
    CHECK_THAT(why.message(), Contains("THROTTLING_QUOTA_EXCEEDED") && !Contains("did not respond"));
  }
  self.client.run_for(30s);
  self.cluster.control(api_key::create_topics, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; });
  CHECK_THAT(create().message(), Contains("did not respond") && !Contains("QUOTA"));
}

TEST_CASE("an admin call that has already ended is not sent when throttling ends") {
  test::admin_fixture self;
  (void)self.get<strings>(admin_calls::list_topics(false));
  self.cluster.state().throttle(api_key::metadata, 10s);
  (void)self.get<strings>(admin_calls::list_topics(false));
  self.cluster.state().throttle(api_key::metadata, 0ms);
  const std::size_t before = self.cluster.requests().size();
  REQUIRE(self.call(admin_calls::list_topics(false), 2s).failure == client_errc::timed_out);
  self.client.run_for(20s);
  for (std::size_t index = before; index < self.cluster.requests().size(); ++index) {
    REQUIRE(self.cluster.requests()[index].key == api_key::api_versions);
  }
}

}  // namespace
}  // namespace kafka::client
