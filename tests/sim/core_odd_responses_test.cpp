// SPDX-License-Identifier: Apache-2.0
// Responses that are reordered or incomplete must not give a record or an offset a wrong result.
#include "protocol/messages/api_versions.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

template <class Response>
void edit_next_response(fake::cluster& cluster, api_key key, void (*edit)(Response&)) {
  cluster.control(key, [edit](auto&) { return fake::verdict::edited<Response>(edit); }, 1);
}

TEST_CASE("a Produce response with reordered, repeated and foreign entries gives each batch its own offset once") {
  producer_fixture self;
  for (const char* topic : {"a", "b"}) self.create_topic(topic);
  std::size_t sent = 0;
  for (const char* topic : {"a", "b", "b"}) {
    self.send(topic, "earlier");
    REQUIRE(self.run_until_completed(++sent));
  }
  self.done.clear();
  edit_next_response<protocol::produce_response>(self.cluster, api_key::produce, [](auto& response) {
    auto& topics = response.responses;
    std::ranges::reverse(topics);
    for (auto& topic : topics) {
      const auto own = topic.partition_responses.at(0);
      auto foreign = own;
      foreign.index = 9;
      foreign.base_offset = 900;
      topic.partition_responses = {foreign, own, own};
    }
    topics.emplace(topics.begin())->partition_responses.emplace_back().base_offset = 900;
  });
  for (const char* topic : {"a", "b"}) self.send(topic, "later");
  self.client.run_for(5s);
  CHECK(self.requests(api_key::produce) == sent + 1);
  REQUIRE(self.completed().size() == 2);
  for (const client::completed_batch& one : self.done) {
    CHECK_FALSE(one.failure);
    CHECK(one.base_offset == (one.batch->partition.topic == "a" ? 1 : 2));
  }
}

TEST_CASE("a Fetch response with only part of a batch stops the partition at that batch with an error") {
  consumer_fixture self;
  self.create_topic("t");
  self.write("t", {"a", "b"});
  edit_next_response<protocol::fetch_response>(self.cluster, api_key::fetch, [](auto& response) {
    auto& bytes = response.responses.at(0).partitions.at(0).records;
    bytes = bytes->slice(0, bytes->size() - 1);
  });
  self.assign("t", position::at(0));
  self.client.run_for(5s);
  CHECK(self.values_received().empty());
  CHECK(self.next_offset == 0);
  REQUIRE(self.failures.size() == 1);
  CHECK(self.failures[0] == client_errc::limit_exceeded);
  self.seek("t", position::at(0));
  CHECK(self.run_until_received(2));
}

TEST_CASE("a transaction over two topics and groups commits everything after responses without partitions") {
  producer_config config;
  config.transactional_id = std::string("tx");
  producer_fixture self(config, 3, "3.9");
  for (const char* topic : {"a", "b"}) self.create_topic(topic);
  edit_next_response<protocol::txn_offset_commit_response>(self.cluster, api_key::txn_offset_commit,
                                                           [](auto& response) { response.topics.clear(); });
  edit_next_response<protocol::add_partitions_to_txn_response>(self.cluster, api_key::add_partitions_to_txn,
                                                               [](auto& response) { response = {}; });
  REQUIRE_FALSE(self.transact(client::transaction_call::init{}));
  REQUIRE_FALSE(self.transact(client::transaction_call::begin{}));
  for (const char* topic : {"a", "b"}) self.send(topic, topic);
  for (const std::string group : {"g", "h"}) {
    client::transaction_call::send_offsets call;
    call.group.group_id = group;
    call.offsets.emplace_back().partition = {"a", 0};
    call.offsets[0].offset = 42;
    REQUIRE_FALSE(self.transact(call));
  }
  REQUIRE(self.run_until_completed(2));
  REQUIRE_FALSE(self.transact(commit));
  CHECK(self.requests(api_key::add_partitions_to_txn) == 2);
  CHECK(self.requests(api_key::txn_offset_commit) == 3);
  for (const char* topic : {"a", "b"}) CHECK(self.committed_values(topic) == std::vector<std::string>{topic});
  for (const char* group : {"g", "h"}) {
    const auto* stored = self.cluster.state().offsets().find(group, {"a", 0});
    REQUIRE(stored);
    CHECK(stored->offset == 42);
  }
}

void hide_api(fake::cluster& cluster, api_key key) {
  cluster.control(
      api_key::api_versions,
      [key](auto&) {
        return fake::verdict::edited<protocol::api_versions_response>([key](auto& response) {
          std::erase_if(response.api_keys,
                        [key](const auto& one) { return one.api_key == static_cast<std::int16_t>(key); });
        });
      },
      SIZE_MAX);
}

TEST_CASE("a batch for a broker that does not list Produce fails at once as not written") {
  producer_fixture self;
  self.create_topic("t");
  hide_api(self.cluster, api_key::produce);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1, 1s));
  CHECK(self.done[0].failure == client_errc::unsupported_version);
  CHECK(self.done[0].failure.outcome() == write_outcome::not_written);
  CHECK(self.requests(api_key::produce) == 0);
}

TEST_CASE("a commit at a broker that does not list EndTxn is fatal, with an unknown outcome if it was sent before") {
  const bool was_sent = GENERATE(false, true);
  producer_config config;
  config.transactional_id = std::string("tx");
  producer_fixture self(config, 1, "3.9");
  self.create_topic("t");
  if (!was_sent) hide_api(self.cluster, api_key::end_txn);
  self.cluster.control(api_key::end_txn, [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_drop}; }, 1);
  REQUIRE_FALSE(self.transact(client::transaction_call::init{}));
  REQUIRE_FALSE(self.transact(client::transaction_call::begin{}));
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  if (was_sent) hide_api(self.cluster, api_key::end_txn);
  const error failure = self.transact(commit);
  CHECK(failure == client_errc::unsupported_version);
  CHECK(failure.outcome() == (was_sent ? write_outcome::unknown : write_outcome::not_written));
  CHECK(self.committed_values("t").size() == (was_sent ? 1 : 0));
  CHECK(self.transact(client::transaction_call::begin{}) == client_errc::unsupported_version);
}

TEST_CASE("a producer whose cluster enables KIP-890 during a transaction gets a new epoch for the next one") {
  producer_config config;
  config.transactional_id = std::string("tx");
  producer_fixture self(config);
  self.create_topic("t");
  const auto without_features = [](auto&) {
    return fake::verdict::edited<protocol::api_versions_response>([](auto& all) { all.finalized_features.clear(); });
  };
  const auto before_upgrade = self.cluster.control(api_key::api_versions, without_features, SIZE_MAX);
  self.cluster.control(api_key::end_txn, [](auto&) { return fake_verdict{fake_verdict::kind::drop_connection}; }, 1);
  REQUIRE_FALSE(self.transact(client::transaction_call::init{}));
  self.cluster.remove_control(before_upgrade);
  for (std::size_t sent = 0; const char* value : {"a", "b"}) {
    REQUIRE_FALSE(self.transact(client::transaction_call::begin{}));
    self.send("t", value);
    REQUIRE(self.run_until_completed(++sent));
    REQUIRE_FALSE(self.transact(commit));
  }
  CHECK(self.requests(api_key::add_partitions_to_txn) == 1);
  CHECK(self.done[1].batch->stamp.producer_epoch > self.done[0].batch->stamp.producer_epoch);
  CHECK(self.committed_values("t") == std::vector<std::string>{"a", "b"});
}

}  // namespace
}  // namespace kafka::test
