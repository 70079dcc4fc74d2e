// SPDX-License-Identifier: Apache-2.0
// What works with which release of Kafka, and what the errors say otherwise.
#include <algorithm>
#include <fstream>
#include <functional>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "fake/broker_versions.hpp"
#include "protocol/api.hpp"
#include "protocol/kafka_releases.hpp"
#include "support/catch.hpp"
#include "support/source_folder.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

/// Has the topic t with one record.
struct cluster_of_release {
  explicit cluster_of_release(const std::string& release, std::map<std::string, std::string> settings = {})
      : cluster({.nodes = 2, .broker_version = release, .broker_configs = {settings.begin(), settings.end()}}) {
    cluster.create_topic("t", 1);
    cluster.append("t", 0, {{.value = "a"}});
  }

  [[nodiscard]] consumer_config reading() const {
    return {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .offset_reset = offset_reset::earliest};
  }
  [[nodiscard]] producer_config writing() const {
    return {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "tx"};
  }

  fake_cluster cluster;
  admin client{{.bootstrap_servers = cluster.bootstrap_servers()}};
};

const topic_partition first_of_t{"t", 0};

/// These throw the first error in the result of a call.
template <class Item>
void throw_first(const std::vector<Item>& items) {
  for (const Item& one : items) {
    if (one.failure) throw error(one.failure);
  }
}
template <class List>
void throw_first(const List& list) {
  throw_first(list.failures);
}

void read_first_record(const consumer_config& config) {
  consumer reader(config);
  reader.subscribe({"t"});
  while (reader.poll(1s).empty()) continue;
}

void commit_offset_in_transaction(cluster_of_release& in, const group_metadata& group) {
  producer writer(in.writing());
  writer.init_transactions();
  writer.begin();
  writer.send_offsets(std::vector<group_offset>{{first_of_t, 1}}, group);
  writer.commit();
}

/// By the words of the table in docs/protocol.md.
std::map<std::string, std::function<void(cluster_of_release&)>> uses_of_features() {
  using old = cluster_of_release;
  return {
      {"`elect_leaders`", [](old& in) { throw_first(in.client.elect_leaders(election::preferred, {first_of_t})); }},
      {"`alter_configs`",
       [](old& in) { throw_first(in.client.alter_configs({{{.name = "t"}, {{"retention.ms", "1"}}}})); }},
      {"`group.instance.id`",
       [](old& in) {
         consumer_config config = in.reading();
         config.group_instance_id = "one";
         read_first_record(config);
       }},
      {"unclean elections", [](old& in) { throw_first(in.client.elect_leaders(election::unclean, {first_of_t})); }},
      {"reassignments", [](old& in) { (void)in.client.list_reassignments(); }},
      {"`delete_group_offsets`", [](old& in) { throw_first(in.client.delete_group_offsets("g", {first_of_t})); }},
      {"`remove_group_members`", [](old& in) { throw_first(in.client.remove_group_members("g", {"one"})); }},
      {"`send_offsets` with a member id", [](old& in) { commit_offset_in_transaction(in, {"g", 1, "member"}); }},
      {"`transactional_processor`",
       [](old& in) {
         transactional_processor processor({.consumer = in.reading(), .producer = in.writing(), .topics = {"t"}});
         processor.run([&processor](const record_view&, transactional_output&) { processor.stop(); }, {},
                       [](const error& failure) { throw error(failure); });
       }},
      {"further transactions after a lost response",
       [](old& in) {
         in.cluster.control(api_key::add_partitions_to_txn, [](fake_request& one) { return one.apply_then_drop(); }, 1);
         producer writer(in.writing());
         writer.init_transactions();
         writer.begin();
         writer.send({.topic = "t", .value = "b"}, detached);
         writer.commit();
         writer.begin();
       }},
      {"quotas", [](old& in) { (void)in.client.describe_quotas(); }},
      {"`list_groups` by state", [](old& in) { throw_first(in.client.list_groups({.states = {group_state::empty}})); }},
      {"SCRAM users", [](old& in) { (void)in.client.describe_scram_users(); }},
      {"`update_features`", [](old& in) { throw_first(in.client.update_features({{"group.version", 1}})); }},
      {"`describe_producers`", [](old& in) { throw_first(in.client.describe_producers({first_of_t})); }},
      {"`abort_transactions`", [](old& in) { throw_first(in.client.abort_transactions({{first_of_t, 1, 0, 0}})); }},
      {"`list_transactions`", [](old& in) { throw_first(in.client.list_transactions()); }},
      {"`describe_transactions`", [](old& in) { throw_first(in.client.describe_transactions({"tx"})); }},
      {"`describe_quorum`", [](old& in) { (void)in.client.describe_quorum(); }},
      {"client telemetry", [](old& in) { (void)in.client.instance_id(1min); }},
      {"`list_transactions` by duration", [](old& in) { throw_first(in.client.list_transactions({.open_for = 1s})); }},
      {"`group.protocol=consumer`",
       [](old& in) {
         consumer_config config = in.reading();
         config.group_protocol = group_protocol::consumer;
         read_first_record(config);
       }},
      {"`list_fenced_brokers`", [](old& in) { (void)in.client.list_fenced_brokers(); }},
      {"share groups", [](old& in) { throw_first(in.client.list_share_group_offsets({"g"})); }},
  };
}

/// The release of each feature in that table.
std::map<std::string, std::string> documented_minimums() {
  std::ifstream page(source_folder() + "/docs/protocol.md");
  std::string line;
  while (std::getline(page, line) && line != "| Kafka | features |") continue;
  std::getline(page, line);
  std::map<std::string, std::string> out;
  while (std::getline(page, line) && line.starts_with("| ")) {
    std::istringstream features(line.substr(7, line.size() - 9));
    for (std::string one; std::getline(features, one, ',');) out[one.substr(1)] = line.substr(2, 3);
  }
  return out;
}

TEST_CASE("a feature fails on brokers before its documented release, and the error names that release") {
  const std::string release = GENERATE("2.1", "2.8", "3.9", "4.3");
  const auto uses = uses_of_features();
  const auto minimums = documented_minimums();
  REQUIRE(minimums.size() == uses.size());
  for (const auto& [feature, minimum] : minimums) {
    INFO(feature << " on " << release);
    REQUIRE(uses.contains(feature));
    cluster_of_release in(release);
    if (feature == "client telemetry" && release >= minimum) in.cluster.subscribe_to_telemetry();
    error failure;
    try {
      uses.at(feature)(in);
    } catch (const error& thrown) {
      failure = thrown;
    }
    INFO(failure.message());
    const bool is_too_old = failure == client_errc::unsupported_version || failure == client_errc::value_not_encodable;
    CHECK(is_too_old == (release < minimum));
    if (is_too_old) CHECK_THAT(failure.message(), Contains("requires Kafka " + minimum));
  }
}

TEST_CASE("the release of each API version agrees with what brokers announce") {
  for (const std::string release : {"2.1", "2.8", "3.9", "4.3", "4.4"}) {
    const auto broker = fake::versions_like(release);
    for (const protocol::api_spec& api : protocol::all_apis()) {
      const auto announced = broker->announced(api.key);
      for (std::int16_t version = api.versions.min; version <= api.stable_max; ++version) {
        INFO(to_string(api.key) << " v" << version << " on " << release);
        CHECK((protocol::first_release_with(api.key, version) <= release) == (announced && version <= announced->max));
      }
    }
  }
}

TEST_CASE("a value that no version can encode is not blamed on the broker's release") {
  cluster_of_release in("2.1");
  const error failure =
      in.client.create_topics({{"u", 1, 1, {{"key", std::string(40'000, 'x')}}}, {"v", 1, 1}}).at(0).failure;
  CHECK(failure == client_errc::value_not_encodable);
  CHECK_THAT(failure.message(), !Contains("requires Kafka"));
}

TEST_CASE("topics get the broker's default partitions and replicas on every release") {
  const std::string release = GENERATE("2.1", "2.8");
  cluster_of_release in(release, {{"num.partitions", "3"}, {"default.replication.factor", "2"}});
  throw_first(
      in.client.create_topics({{"both"}, {"replicas", 5}, {"partitions", -1, 1}, {.name = "none", .replicas = {{1}}}}));
  std::vector<std::pair<std::size_t, std::size_t>> sizes;
  for (const topic_description& one : in.client.describe_topics({"both", "replicas", "partitions", "none"}))
    sizes.emplace_back(one.partitions.size(), one.partitions.at(0).replicas.size());
  CHECK(sizes == decltype(sizes){{3, 2}, {5, 2}, {3, 1}, {1, 1}});
  CHECK(std::ranges::count(in.cluster.requests(), api_key::describe_configs, &recorded_request::key) ==
        (release == "2.1" ? 1 : 0));
}

TEST_CASE("only topics that need the defaults of Kafka 2.1 fail if the user may not read them") {
  cluster_of_release in("2.1");
  in.cluster.control(api_key::describe_configs,
                     [](fake_request& one) { return one.fail(broker_errc::cluster_authorization_failed); });
  const std::vector<topic_result> results = in.client.create_topics({{"open"}, {"given", 1, 1}});
  CHECK(results.at(0).failure == client_errc::unsupported_version);
  CHECK_THAT(results[0].failure.message(), Contains("requires Kafka 2.4") && Contains("CLUSTER_AUTHORIZATION_FAILED"));
  CHECK_FALSE(results.at(1).failure);
}

TEST_CASE("a transaction on Kafka 2.1 commits offsets that name only their group") {
  cluster_of_release in("2.1");
  commit_offset_in_transaction(in, {.group_id = "g"});
  CHECK(in.client.list_group_offsets({{"g"}}).at(0).offsets.at(0).stored.offset == 1);
}

}  // namespace
}  // namespace kafka
