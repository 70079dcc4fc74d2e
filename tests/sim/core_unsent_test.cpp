// SPDX-License-Identifier: Apache-2.0
// Records whose requests never leave the client: certainly not written, and never sent later. Through the whole pure
// client, in virtual time.
#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;
using test::producer_fixture;

producer_config brief(acks wanted = acks::all) {
  producer_config out;
  out.acks = wanted;
  out.linger = 0ms;
  out.delivery_timeout = 2s;
  return out;
}

/// The broker accepts connections, and answers nothing on them.
void keep_silent(producer_fixture& self, std::int32_t node) {
  self.cluster.control(api_key::api_versions, [node](fake::call& one) {
    return fake_verdict{one.node() == node ? fake_verdict::kind::swallow : fake_verdict::kind::pass, {}, {}};
  });
}

/// What ends the records that are under way.
enum class ending { expiry, purge_queued, purge_all, close };

void end(producer_fixture& self, ending how) {
  if (how == ending::expiry) return self.client.run_for(2s);
  if (how == ending::close) return self.client.post(event::closed{error(client_errc::closed)});
  self.discard(how == ending::purge_all ? purge::all : purge::queued);
}

TEST_CASE("a record that fails while its request waits for a connection is marked as not written") {
  for (const ending how : {ending::expiry, ending::purge_queued, ending::purge_all, ending::close}) {
    CAPTURE(static_cast<int>(how));
    producer_fixture self(brief(), 2);
    self.create_topic("t");
    self.cluster.state().set_leader(self.partition("t"), 2);
    keep_silent(self, 2);
    self.send("t", "a");
    self.client.run_for(1s);
    end(self, how);
    REQUIRE(self.completed().size() == 1);
    REQUIRE(self.done[0].failure.outcome() == write_outcome::not_written);
    if (how == ending::close) continue;
    self.cluster.remove_all_controls();
    self.client.run_for(30s);
    REQUIRE(self.requests(api_key::produce) == 0);
  }
}

TEST_CASE("a record that fails while its connection is not writable is marked as not written") {
  for (const acks wanted : {acks::all, acks::leader, acks::none}) {
    for (const ending how : {ending::expiry, ending::purge_queued, ending::purge_all, ending::close}) {
      CAPTURE(static_cast<int>(wanted), static_cast<int>(how));
      producer_fixture self(brief(wanted));
      self.create_topic("t", 2);
      self.send("t", "a");
      REQUIRE(self.run_until_completed(1));
      self.client.set_cut_off(true);
      self.send("t", "b");
      end(self, how);
      REQUIRE(self.completed().size() == 2);
      REQUIRE(self.done[1].failure.outcome() == write_outcome::not_written);
      if (how == ending::close) continue;
      self.client.set_cut_off(false);
      self.send("t", "c");
      self.send("t", "d", 1);
      REQUIRE(self.run_until_completed(4, 1s));
      REQUIRE(self.values("t") == strings{"a", "c"});
      REQUIRE(self.values("t", 1) == strings{"d"});
    }
  }
}

TEST_CASE("records after one that expired unsent are sent in order as soon as the connection is writable") {
  for (const acks wanted : {acks::all, acks::leader}) {
    producer_fixture self(brief(wanted));
    self.create_topic("t", 2);
    self.send("t", "a", 0);
    self.send("t", "b", 1);
    REQUIRE(self.run_until_completed(2));
    self.client.set_cut_off(true);
    self.send("t", "expires", 0);
    self.client.run_for(1s);
    for (const char* name : {"c", "d", "e"}) {
      self.send("t", name, 0);
      self.send("t", name, 1);
    }
    self.client.run_for(1500ms);
    REQUIRE(self.completed().size() == 3);
    REQUIRE(self.done[2].failure.outcome() == write_outcome::not_written);
    self.client.set_cut_off(false);
    REQUIRE(self.run_until_completed(9, 1s));
    REQUIRE(self.values("t", 0) == strings{"a", "c", "d", "e"});
    REQUIRE(self.values("t", 1) == strings{"b", "c", "d", "e"});
  }
}

TEST_CASE("a batch that shared an unsent request with an expired one is not overtaken") {
  producer_config config = brief(acks::leader);
  config.linger = 500ms;
  producer_fixture self(config);
  self.create_topic("t", 2);
  for (const int partition : {0, 1}) self.send("t", "a", partition);
  REQUIRE(self.run_until_completed(2));
  self.client.set_cut_off(true);
  self.send("t", "expires", 0);
  for (const char* name : {"b", "c"}) {
    self.client.run_for(400ms);
    self.send("t", name, 1);
  }
  REQUIRE(self.run_until_completed(3));
  self.client.set_cut_off(false);
  REQUIRE(self.run_until_completed(5));
  CHECK(self.values("t", 1) == strings{"a", "b", "c"});
}

TEST_CASE("a commit that times out unsent has an unknown outcome, and is sent when the connection is back") {
  producer_config config = brief();
  config.transactional_id = "mover";
  producer_fixture self(config);
  self.create_topic("t");
  REQUIRE_FALSE(self.transact(transaction_call::init{}));
  REQUIRE_FALSE(self.transact(transaction_call::begin{}));
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.client.set_cut_off(true);
  const error late = self.transact(test::commit, 5s);
  REQUIRE(late == client_errc::timed_out);
  REQUIRE(late.outcome() == write_outcome::unknown);
  self.client.set_cut_off(false);
  self.client.run_for(10s);
  REQUIRE(self.committed_values("t") == strings{"a"});
  REQUIRE_FALSE(self.transact(test::commit));
}

TEST_CASE("aborting a transaction discards the records that wait for a connection") {
  producer_config config = brief();
  config.delivery_timeout = 60s;
  config.transactional_id = "mover";
  producer_fixture self(config, 2);
  self.create_topic("t");
  const std::int32_t coordinator = self.cluster.state().coordinator(fake::coordinator_type::transaction, "mover");
  self.cluster.state().set_leader(self.partition("t"), 3 - coordinator);
  REQUIRE_FALSE(self.transact(transaction_call::init{}));
  REQUIRE_FALSE(self.transact(transaction_call::begin{}));
  keep_silent(self, 3 - coordinator);
  self.send("t", "a");
  self.client.run_for(1s);
  REQUIRE_FALSE(self.transact(test::abandon, 1s));
  REQUIRE(self.completed().size() == 1);
  REQUIRE(self.done[0].failure.outcome() == write_outcome::not_written);
  REQUIRE(self.values("t").empty());
}

TEST_CASE("records whose requests are never sent use up no retries") {
  producer_config config = brief(acks::leader);
  config.delivery_timeout = 60s;
  config.retries = 0;
  producer_fixture self(config, 2);
  self.create_topic("t");
  self.cluster.state().set_leader(self.partition("t"), 2);
  self.cluster.control(api_key::api_versions, [&self, until = self.client.now().steady + 5s](fake::call& one) {
    const bool is_away = one.node() == 2 && self.client.now().steady < until;
    return fake_verdict{is_away ? fake_verdict::kind::drop_connection : fake_verdict::kind::pass, {}, {}};
  });
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  REQUIRE_FALSE(self.done[0].failure);
  REQUIRE(self.values("t") == strings{"a"});
}

TEST_CASE("each record of a partition that is held up times out shortly after its own delivery timeout") {
  producer_fixture self(brief(), 2);
  self.create_topic("t");
  self.cluster.state().set_leader(self.partition("t"), 2);
  keep_silent(self, 2);
  std::vector<steady_time> sent_at;
  for (int count = 0; count < 300; ++count) {
    sent_at.push_back(self.client.now().steady);
    self.send("t", "a");
    self.client.run_for(7ms);
  }
  self.client.run_for(3s);
  std::size_t next = 0;
  for (const completed_batch& one : self.completed()) {
    REQUIRE(one.failure == client_errc::timed_out);
    for (std::int32_t index = 0; index < one.batch->record_count(); ++index) {
      const auto waited = one.completed_at - sent_at.at(next++);
      REQUIRE(waited >= 2s);
      REQUIRE(waited <= 2s + 40ms);
    }
  }
  REQUIRE(next == sent_at.size());
}

}  // namespace
}  // namespace kafka::client
