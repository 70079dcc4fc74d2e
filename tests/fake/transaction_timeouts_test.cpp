// SPDX-License-Identifier: Apache-2.0
// Transaction calls that time out: what they report, and what their late responses do to the next calls.
#include <array>
#include <atomic>
#include <future>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <memory>
#include <string>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds brief = 20ms;
constexpr std::chrono::milliseconds patient = 60s;

producer_config mover_of(const fake_cluster& cluster) {
  producer_config out;
  out.bootstrap_servers = cluster.bootstrap_servers();
  out.transactional_id = "mover";
  return out;
}

struct blocking_transaction {
  explicit blocking_transaction(const std::string& version)
      : cluster({.broker_version = version}), sender(mover_of(cluster)) {
    cluster.create_topic("t");
    sender.init_transactions();
    sender.begin();
  }

  error send_offset(const std::string& group, std::int64_t offset, std::chrono::milliseconds timeout) {
    error failure;
    const std::array offsets{group_offset{{"t", 0}, offset}};
    sender.send_offsets(offsets, {.group_id = group}, failure, timeout);
    return failure;
  }
  error commit(std::chrono::milliseconds timeout) {
    error failure;
    sender.commit(failure, timeout);
    return failure;
  }
  error abort(std::chrono::milliseconds timeout) {
    error failure;
    sender.abort(failure, timeout);
    return failure;
  }

  /// Lets send_offsets time out while it looks up the coordinator of the group "denied". The cluster responds to
  /// nothing until the returned promise is set or destroyed, and then rejects the lookup.
  std::promise<void> time_out_in_lookup() {
    std::promise<void> release;
    const auto arrived = std::make_shared<std::atomic<bool>>(false);
    cluster.control(api_key::find_coordinator, [arrived, gate = release.get_future().share()](fake_request& request) {
      if (request.body_json().find("denied") == std::string::npos) return request.pass();
      *arrived = true;
      gate.wait();
      return request.fail(broker_errc::group_authorization_failed);
    });
    while (!*arrived) REQUIRE(send_offset("denied", 1, brief) == client_errc::timed_out);
    return release;
  }

  fake_cluster cluster;
  producer sender;
};

TEST_CASE("a producer that is fenced after its transaction has timed out does not blame a newer producer") {
  fake_cluster cluster({.broker_version = "3.9"});
  cluster.create_topic("t");
  producer_config config = mover_of(cluster);
  config.transaction_timeout = 5s;
  producer sender(config);
  sender.init_transactions();
  sender.begin();
  sender.send({.topic = "t", .value = "a"});
  const auto has_marker = [&] { return cluster.end_offset("t", 0) == 2; };
  REQUIRE(test::wait_until(has_marker));
  error failure;
  sender.commit(failure);
  INFO(failure);
  CHECK(failure == broker_errc::producer_fenced);
  CHECK(failure.message().find("transaction.timeout.ms") != std::string::npos);
  CHECK(failure.message().find("newer producer") == std::string::npos);
}

TEST_CASE("a producer that is fenced before its transaction has timed out blames a newer producer") {
  blocking_transaction self("3.9");
  self.sender.send({.topic = "t", .value = "a"});
  producer(mover_of(self.cluster)).init_transactions();
  const error failure = self.commit(patient);
  INFO(failure);
  CHECK(failure == broker_errc::producer_fenced);
  CHECK(failure.message().find("newer producer") != std::string::npos);
}

TEST_CASE("a commit that was applied has an unknown outcome if it times out while the producer needs a new epoch") {
  blocking_transaction self("3.9");
  self.sender.send({.topic = "t", .value = "a"}, nullptr);
  // The lost request could end a later transaction, so the producer asks for a new epoch after the retry.
  self.cluster.control(api_key::end_txn, [](fake_request& request) { return request.drop_connection(); }, 1);
  const auto renews = std::make_shared<std::atomic<bool>>(false);
  const auto loading = self.cluster.control(api_key::init_producer_id, [renews](fake_request& request) {
    *renews = true;
    return request.fail(broker_errc::coordinator_load_in_progress);
  });
  while (!*renews) REQUIRE(self.commit(brief) == client_errc::timed_out);
  const error late = self.commit(brief);
  REQUIRE(late == client_errc::timed_out);
  CHECK(late.outcome() == write_outcome::unknown);
  self.cluster.remove_control(loading);
  CHECK_FALSE(self.commit(patient));
  CHECK(self.cluster.records("t", 0).size() == 1);
}

TEST_CASE("a commit that times out before its records are written has an unknown outcome, because it continues") {
  std::promise<void> ended;
  const std::future<void> ending = ended.get_future();
  blocking_transaction self("4.4");
  self.cluster.control(
      api_key::end_txn,
      [&ended](fake_request& request) {
        ended.set_value();
        return request.delay(0ms);
      },
      1);
  const auto rejecting = self.cluster.control(
      api_key::produce, [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  self.sender.send({.topic = "t", .value = "a"}, nullptr);
  const error late = self.commit(brief);
  self.cluster.remove_control(rejecting);
  ending.wait();
  REQUIRE(late == client_errc::timed_out);
  CHECK(late.outcome() == write_outcome::unknown);
  CHECK_FALSE(self.commit(patient));
}

TEST_CASE("a commit that times out during rejected logins has an unknown outcome, and can be retried") {
  constexpr auto protocol = security_protocol::sasl_plaintext;
  fake_cluster cluster(
      {.security = {.protocol = protocol, .mechanisms = {"PLAIN"}, .users = {{"alice", secret("one")}}}});
  cluster.create_topic("t");
  producer_config settings = mover_of(cluster);
  settings.connection.security = {
      .protocol = protocol, .mechanism = "PLAIN", .username = "alice", .password = secret("one")};
  producer sender(settings);
  sender.init_transactions();
  sender.begin();
  sender.send({.topic = "t", .value = "a"}, nullptr);
  REQUIRE_FALSE(sender.flush());
  cluster.set_password("alice", secret("two"));
  cluster.drop_connections(1);
  error failure;
  do {
    sender.commit(failure, brief);
    REQUIRE(failure == client_errc::timed_out);
    CHECK(failure.outcome() == write_outcome::unknown);
  } while (failure.message().find("authentication_failed") == std::string::npos);
  cluster.set_password("alice", secret("one"));
  sender.commit(failure);
  CHECK_FALSE(failure);
}

TEST_CASE("a send_offsets that times out has an unknown outcome, and names no error of an earlier call") {
  blocking_transaction self("4.4");
  self.cluster.control(
      api_key::txn_offset_commit,
      [](fake_request& request) { return request.fail(broker_errc::coordinator_load_in_progress); }, 1);
  REQUIRE_FALSE(self.send_offset("readers", 1, patient));
  self.cluster.control(api_key::txn_offset_commit, [](fake_request& request) { return request.apply_then_swallow(); });
  const error late = self.send_offset("readers", 2, brief);
  REQUIRE(late == client_errc::timed_out);
  CHECK(late.outcome() == write_outcome::unknown);
  CHECK_THAT(late.message(), !Catch::Matchers::Contains("COORDINATOR_LOAD_IN_PROGRESS"));
}

TEST_CASE("a producer aborts and continues if the lookup for a send_offsets that timed out is rejected late") {
  const std::string version = GENERATE("3.9", "4.4");
  CAPTURE(version);
  blocking_transaction self(version);
  std::promise<void> release = self.time_out_in_lookup();
  REQUIRE(self.abort(brief) == client_errc::timed_out);
  release.set_value();
  REQUIRE_FALSE(self.abort(patient));
  self.sender.begin();
  REQUIRE_FALSE(self.send_offset("readers", 2, patient));
  REQUIRE_FALSE(self.commit(patient));
  CHECK(self.cluster.committed_offset("readers", "t", 0) == 2);
}

TEST_CASE("send_offsets succeeds although the lookup for another group is rejected while it waits") {
  const std::string version = GENERATE("3.9", "4.4");
  CAPTURE(version);
  blocking_transaction self(version);
  std::promise<void> release = self.time_out_in_lookup();
  REQUIRE(self.send_offset("readers", 2, brief) == client_errc::timed_out);
  release.set_value();
  REQUIRE_FALSE(self.send_offset("readers", 2, patient));
  REQUIRE_FALSE(self.commit(patient));
  CHECK(self.cluster.committed_offset("readers", "t", 0) == 2);
  CHECK_FALSE(self.cluster.committed_offset("denied", "t", 0));
}

}  // namespace
}  // namespace kafka
