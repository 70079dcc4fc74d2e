// SPDX-License-Identifier: Apache-2.0
// Servers that differ from Apache Kafka, and the setting that limits the versions for them.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/share_consumer.hpp>

#include "support/catch.hpp"
#include "support/deviating_server.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

void write_both_partitions(producer& writer) {
  writer.send({.topic = "t", .value = "a", .partition = 0});
  writer.send({.topic = "t", .value = "b", .partition = 1});
}

/// Reads the records of write_both_partitions() as a member of group g, and commits them.
void read_both_partitions(consumer_config config, const std::string& topic = "t") {
  config.group_id = "g";
  config.offset_reset = offset_reset::earliest;
  consumer reader(config);
  reader.subscribe({topic});
  std::multiset<std::string> values;
  const auto has_both = [&] {
    for (const record_view& one : reader.poll(100ms)) values.emplace(one.value().view());
    return values.size() >= 2;
  };
  REQUIRE(test::wait_until(has_both));
  (void)has_both();
  CHECK(values == std::multiset<std::string>{"a", "b"});
  reader.commit();
}

TEST_CASE("records are produced, consumed once and committed on a server that deviates from Kafka") {
  test::deviating_server server;
  INFO(server.name);
  server.deviate();
  producer writer({.bootstrap_servers = server.address()});
  write_both_partitions(writer);
  server.deviate();
  read_both_partitions({.bootstrap_servers = server.address(), .group_protocol = group_protocol::classic});
}

TEST_CASE("a static leader that restarts with another subscription gets the partitions of that topic") {
  fake_cluster cluster;
  cluster.cap_version(api_key::join_group, GENERATE(as<std::int16_t>(), 8, 9));
  for (const char* topic : {"t", "u"}) {
    cluster.create_topic(topic, 2);
    cluster.append(topic, 0, {{.value = "a"}});
    cluster.append(topic, 1, {{.value = "b"}});
    read_both_partitions({.bootstrap_servers = cluster.bootstrap_servers(), .group_instance_id = "one"}, topic);
  }
}

TEST_CASE("no client sends a version above api_versions_max, not even in the handshake") {
  const std::map<api_key, std::int16_t> limits{{api_key::api_versions, 2}, {api_key::sasl_authenticate, 0},
                                               {api_key::metadata, 10},    {api_key::produce, 7},
                                               {api_key::fetch, 10},       {api_key::share_fetch, 1}};
  fake_cluster cluster(
      {.nodes = 2, .security = {.protocol = security_protocol::sasl_plaintext, .users = {{"alice", "sesame"}}}});
  cluster.create_topic("t", 2);
  connection_config connection;
  connection.security = {
      .protocol = security_protocol::sasl_plaintext, .mechanism = "PLAIN", .username = "alice", .password = "sesame"};
  connection.api_versions_max = "ApiVersions=2,SaslAuthenticate=0, metadata = 10,Produce=7,Fetch=10,ShareFetch=1,";
  const std::string servers = cluster.bootstrap_servers();

  producer writer({.bootstrap_servers = servers, .connection = connection});
  write_both_partitions(writer);
  read_both_partitions({.bootstrap_servers = servers, .connection = connection});
  CHECK(admin({.bootstrap_servers = servers, .connection = connection}).list_topics().size() == 1);
  std::map<api_key, std::int16_t> highest;
  share_consumer worker({.bootstrap_servers = servers, .connection = connection, .group_id = "workers"});
  worker.subscribe({"t"});
  REQUIRE(test::wait_until([&] {
    (void)worker.poll(100ms);
    for (const recorded_request& one : cluster.requests()) {
      if (limits.contains(one.key)) highest[one.key] = std::max(highest[one.key], one.version);
    }
    return highest.size() == limits.size();
  }));
  CHECK(highest == limits);
}

TEST_CASE("a transaction adds its partitions itself if api_versions_max rules out a request of KIP-890") {
  fake_cluster cluster;
  cluster.create_topic("t", 2);
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "mover"};
  config.connection.api_versions_max = GENERATE(as<std::string>(), "Produce=11", "EndTxn=4", "TxnOffsetCommit=4");
  producer writer(config);
  writer.init_transactions();
  writer.begin();
  write_both_partitions(writer);
  writer.commit();
  CHECK(std::ranges::count(cluster.requests(), api_key::add_partitions_to_txn, &recorded_request::key) == 2);
  read_both_partitions({.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = true});
}

TEST_CASE("the consumer protocol is not used if api_versions_max rules out a version that it needs") {
  fake_cluster cluster;
  cluster.create_topic("t", 2);
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  write_both_partitions(writer);
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_protocol = group_protocol::automatic};
  config.connection.api_versions_max = GENERATE(as<std::string>(), "Metadata=9", "OffsetCommit=8");
  read_both_partitions(config);

  config.group_id = "g";
  config.group_protocol = group_protocol::consumer;
  error failure;
  CHECK_FALSE(consumer::create(config, failure));
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith("api.max.versions: group.protocol=consumer needs version"));
}

TEST_CASE("a consumer warns once if api_versions_max keeps it from asking for stable offsets") {
  const std::string version = GENERATE("2.1", "4.4");
  const std::string limit = GENERATE("", "OffsetFetch=6", "OffsetFetch=7");
  CAPTURE(version, limit);
  fake_cluster cluster({.broker_version = version});
  cluster.create_topic("t");
  int warnings = 0;
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"};
  config.connection.api_versions_max = limit;
  config.log = [&](log_level level, std::string_view line) {
    if (level == log_level::warning && line.find("require_stable") != std::string_view::npos) ++warnings;
  };
  consumer reader(config);
  for (int count = 0; count < 2; ++count) (void)reader.committed(std::vector<topic_partition>{{"t", 0}});
  REQUIRE_FALSE(reader.close());
  CHECK(warnings == (version == "4.4" && limit == "OffsetFetch=6" ? 1 : 0));
}

TEST_CASE("a share consumer is not created if api_versions_max rules out topic ids") {
  const fake_cluster cluster;
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "workers"};
  config.connection.api_versions_max = "Metadata=9";
  CHECK_THROWS_WITH(share_consumer(config), Catch::Matchers::Contains("api.max.versions: a share consumer needs"));
}

TEST_CASE("the error of a request names api.max.versions only if a limit keeps it from being sent") {
  fake_cluster cluster;
  cluster.create_topic("t", 2);
  const bool is_limit_the_cause = GENERATE(true, false);
  if (!is_limit_the_cause) cluster.cap_version(api_key::join_group, 4);
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .group_instance_id = "one"};
  config.connection.api_versions_max = is_limit_the_cause ? "JoinGroup=4" : "JoinGroup=5";
  consumer reader(config);
  reader.subscribe({"t"});
  error failure;
  REQUIRE(test::wait_until([&] {
    (void)reader.poll(100ms, failure);
    return static_cast<bool>(failure);
  }));
  INFO(failure.message());
  CHECK(failure == client_errc::value_not_encodable);
  CHECK((failure.cause().find("api.max.versions limits JoinGroup to version") != std::string::npos) ==
        is_limit_the_cause);
}

TEST_CASE("a client with an invalid api_versions_max is not created, and the error names the entry") {
  const auto [text, problem] = GENERATE(table<std::string, std::string>({
      {"Fetch", "\"Fetch\" is not of the form API=VERSION"},
      {"Fetch=", "\"Fetch=\" is not of the form"},
      {"Fetch=12;Produce=9", "is not of the form"},
      {"Fetch=65548", "is not of the form"},
      {"Produce=9,Fletch=12", "\"Fletch=12\" names no API"},
      {"=1", "names no API"},
      {"Fetch=3", "needs version 4 or later"},
      {"Heartbeat=-1", "needs version 0 or later"},
      {"Metadata=3", "needs version 4 or later"},
      {"SaslHandshake=0", "needs version 1 or later"},
      {"Fetch=12,fetch=11", "is the second limit for Fetch"},
  }));
  const fake_cluster cluster;
  admin_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.connection.api_versions_max = text;
  error failure;
  CHECK_FALSE(admin::create(config, failure));
  CHECK(failure == client_errc::invalid_config);
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith("api.max.versions: ") && Catch::Matchers::Contains(problem));
}

}  // namespace
}  // namespace kafka
