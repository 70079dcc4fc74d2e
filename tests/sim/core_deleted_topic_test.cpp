// SPDX-License-Identifier: Apache-2.0
// When a producer makes the broker create a deleted topic again, and when it does not. In virtual time.
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"
#include "support/rule_sets.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using test::rule_set;

/// Has used its topics for so long that its first lookup no longer allows the broker to create them.
class old_producer : public test::producer_fixture {
 public:
  explicit old_producer(const producer_config& settings = {}, const fake_cluster_options& options = test::nodes(1),
                        rule_set rules = rule_set::native)
      : old_producer(settings, options, test::produce_rules_of(rules)) {}
  old_producer(const producer_config& settings, const fake_cluster_options& options, const produce_rules& rules)
      : producer_fixture(settings, options, rules) {
    create_topic("t");
    create_topic("other");
    if (is_transactional()) REQUIRE_FALSE(transact(transaction_call::init{}));
    REQUIRE_FALSE(write("t", "first"));
    REQUIRE_FALSE(write("other", "first"));
    client.run_for(130s);
    REQUIRE_FALSE(write("t", "second"));
  }

  error write(const std::string& topic, const std::string& value) {
    if (is_transactional()) REQUIRE_FALSE(transact(transaction_call::begin{}));
    const std::size_t before = completed().size();
    send(topic, value);
    REQUIRE(run_until_completed(before + 1, 3min));
    if (done.back().failure || !is_transactional()) return done.back().failure;
    return transact(test::commit);
  }
  void delete_topic(const std::string& topic) { REQUIRE(cluster.state().delete_topic(topic)); }
  bool exists(const std::string& topic) { return cluster.state().find_topic(topic) != nullptr; }

 private:
  [[nodiscard]] bool is_transactional() const { return !config.transactional_id.empty(); }
};

fake_cluster_options without_auto_creation() {
  fake_cluster_options out = test::nodes(1);
  out.auto_create_topics = false;
  return out;
}

TEST_CASE("a waiting record of an old producer creates its deleted topic again, and no other topic") {
  const std::string version = GENERATE("2.8", "3.9", "4.4");
  const std::string mode = GENERATE("plain", "idempotent", "transactional");
  const rule_set rules = GENERATE(rule_set::native, rule_set::librdkafka);
  CAPTURE(version, mode, test::rules_name(rules));
  producer_config config;
  if (mode == "plain") config.idempotence = idempotence::off;
  if (mode == "transactional") config.transactional_id = "writer";
  old_producer self(config, test::nodes(1, version), rules);
  self.delete_topic("t");
  self.delete_topic("other");
  const steady_time start = self.client.now().steady;
  REQUIRE_FALSE(self.write("t", "after"));
  CHECK(self.client.now().steady - start < 3s);
  CHECK(self.committed_values("t") == std::vector<std::string>{"after"});
  CHECK_FALSE(self.exists("other"));
}

TEST_CASE("a record creates its topic again although a refresh noticed the deletion long before") {
  old_producer self({}, test::nodes(1), GENERATE(rule_set::native, rule_set::librdkafka));
  self.delete_topic("t");
  self.client.run_for(230s);
  REQUIRE(self.core.view().find("t")->failure == broker_errc::unknown_topic_or_partition);
  REQUIRE_FALSE(self.exists("t"));
  REQUIRE_FALSE(self.write("t", "after"));
  CHECK(self.values("t") == std::vector<std::string>{"after"});
}

TEST_CASE("a producer that has created its topic again does not repeat that while it is idle") {
  producer_config config;
  config.connection.metadata_max_age = 10s;
  old_producer self(config);
  self.delete_topic("t");
  REQUIRE_FALSE(self.write("t", "after"));
  self.delete_topic("t");
  self.client.run_for(10min);
  CHECK_FALSE(self.exists("t"));
}

TEST_CASE("a waiting record of an old benchmark producer fails, and does not create its deleted topic again") {
  old_producer self({}, test::nodes(1), produce_rules{.recreates_topics = false});
  self.delete_topic("t");
  CHECK(self.write("t", "after") == client_errc::timed_out);
  CHECK_FALSE(self.exists("t"));
}

TEST_CASE("without allow_auto_create_topics, a record that waits for a deleted topic causes no further requests") {
  producer_config config;
  config.allow_auto_create_topics = false;
  config.transactional_id = GENERATE("", "writer");
  const auto requests_with = [&](const produce_rules& rules) {
    old_producer self(config, test::nodes(1, "3.9"), rules);
    self.delete_topic("t");
    self.cluster.clear_requests();
    CHECK(self.write("t", "after"));
    CHECK_FALSE(self.exists("t"));
    return self.requests(api_key::metadata);
  };
  const std::size_t needed = config.transactional_id.empty() ? requests_with({.recreates_topics = false}) : 1;
  CHECK(requests_with({}) <= needed);
}

TEST_CASE("transactions on an existing topic cause no Metadata request") {
  producer_config config;
  config.transactional_id = "writer";
  old_producer self(config, test::nodes(1, "3.9"));
  self.cluster.clear_requests();
  for (int round = 0; round < 5; ++round) {
    REQUIRE_FALSE(self.write("t", "more"));
    self.client.run_for(1s);
  }
  CHECK(self.requests(api_key::metadata) == 0);
}

TEST_CASE("a waiting record asks for its deleted topic again if the first request did not create it") {
  bool has_asked = false;
  old_producer self;
  self.cluster.control(api_key::metadata, [&](fake::call& one) -> fake::verdict {
    if (!one.as<protocol::metadata_request>()->allow_auto_topic_creation || std::exchange(has_asked, true)) return {};
    return fake_verdict{fake_verdict::kind::fail, broker_errc::unknown_topic_or_partition, {}};
  });
  self.delete_topic("t");
  CHECK_FALSE(self.write("t", "after"));
  CHECK(has_asked);
}

TEST_CASE("a producer stops requesting a deleted topic when its records are purged") {
  old_producer self({}, without_auto_creation());
  self.delete_topic("t");
  self.send("t", "after");
  self.client.run_for(10s);
  self.discard(purge::all);
  self.client.run_for(3s);
  self.cluster.clear_requests();
  self.client.run_for(1min);
  CHECK(self.requests(api_key::metadata) == 0);
}

TEST_CASE("a record for a topic that brokers do not create fails in time, after few requests") {
  const rule_set rules = GENERATE(rule_set::native, rule_set::librdkafka);
  old_producer self({}, without_auto_creation(), rules);
  self.delete_topic("t");
  self.cluster.clear_requests();
  const steady_time start = self.client.now().steady;
  CHECK(self.write("t", "after"));
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(self.client.now().steady - start);
  CHECK(seconds <= (rules == rule_set::native ? 121s : 33s));
  CHECK(self.requests(api_key::metadata) <= 2 * static_cast<std::size_t>(seconds.count()) + 10);
}

/// Makes the brokers deny requests that may create "t", and with `denies_all` every request for its metadata.
void deny_metadata(old_producer& self, bool denies_all, int& denials) {
  self.cluster.control(api_key::metadata, [denies_all, &denials](fake::call& one) -> fake::verdict {
    if (!denies_all && !one.as<protocol::metadata_request>()->allow_auto_topic_creation) return {};
    ++denials;
    return fake::verdict::edited<protocol::metadata_response>([](auto& response) {
      for (auto& topic : response.topics) {
        if (topic.name == "t") topic.error_code = static_cast<std::int16_t>(broker_errc::topic_authorization_failed);
      }
    });
  });
}

TEST_CASE("a record waits for its deleted topic if the producer may write to it, but not create it") {
  int denials = 0;
  old_producer self({}, without_auto_creation(), GENERATE(rule_set::native, rule_set::librdkafka));
  deny_metadata(self, false, denials);
  for (int deletions = 1; deletions <= 2; ++deletions) {
    self.delete_topic("t");
    const std::size_t before = self.completed().size();
    self.send("t", "after");
    self.client.run_for(10s);
    self.create_topic("t");
    REQUIRE(self.run_until_completed(before + 1, 1min));
    CHECK_FALSE(self.done.back().failure);
    CHECK(denials == deletions);
  }
}

TEST_CASE("a record for a deleted topic fails soon if the producer loses all access to that topic") {
  int denials = 0;
  old_producer self({}, without_auto_creation());
  self.delete_topic("t");
  const std::size_t before = self.completed().size();
  self.send("t", "after");
  self.client.run_for(5s);
  deny_metadata(self, true, denials);
  REQUIRE(self.run_until_completed(before + 1, 5s));
  CHECK(self.done.back().failure == broker_errc::topic_authorization_failed);
}

TEST_CASE("records that wait for a deleted topic do not delay the first records of other topics") {
  old_producer self({}, without_auto_creation());
  constexpr std::int32_t partitions = 6;  // each retry causes a Metadata request
  self.create_topic("wide", partitions);
  REQUIRE_FALSE(self.write("wide", "first"));
  self.client.run_for(130s);
  self.delete_topic("wide");
  for (std::int32_t partition = 0; partition < partitions; ++partition) self.send("wide", "after", partition);
  self.client.run_for(5s);
  for (int number = 0; number < 30; ++number) {
    const std::string name = "new" + std::to_string(number);
    self.create_topic(name);
    const steady_time start = self.client.now().steady;
    REQUIRE_FALSE(self.write(name, "first"));
    CHECK(self.client.now().steady - start < 250ms);
    self.client.run_for(370ms);
  }
}

}  // namespace
}  // namespace kafka::client
