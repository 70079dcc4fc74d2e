// SPDX-License-Identifier: Apache-2.0
// A cluster that is too small for its internal topics never gets coordinators. Errors name the settings.
#include <string>
#include <vector>

#include <kafka/diagnosis.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "client/diagnosis/internal_topics.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

struct cluster_without_coordinator {
  explicit cluster_without_coordinator(api_key failing = api_key::find_coordinator) {
    cluster.create_topic("t", 1);
    cluster.control(failing, [](fake_request& one) { return one.fail(broker_errc::coordinator_not_available); });
  }

  fake_cluster cluster;
  std::string servers = cluster.bootstrap_servers();
};

template <class Consumer>
error first_error_of(Consumer reader) {
  reader.subscribe({"t"});
  error failure;
  while (!failure) (void)reader.poll(1s, failure);
  return failure;
}

TEST_CASE_METHOD(cluster_without_coordinator,
                 "clients of a group without a coordinator name the offsets topic's setting") {
  const auto names_setting = Contains("offsets.topic.replication.factor");
  const consumer_config config{.bootstrap_servers = servers, .group_id = "g"};
  CHECK_THAT(first_error_of(consumer(config)).message(), names_setting);
  CHECK_THAT(first_error_of(share_consumer(config)).message(), names_setting);
  CHECK_THAT(admin({.bootstrap_servers = servers, .api_timeout = 2s}).describe_groups({"g"}).at(0).failure.message(),
             names_setting);
  finding last;
  CHECK_FALSE(diagnose({.bootstrap_servers = servers, .api_timeout = 2s}, {.group = "g"},
                       [&last](const finding& one) { last = one; }));
  CHECK_THAT(last.mend, names_setting);
}

TEST_CASE("init_transactions without a working coordinator names the transaction log's settings") {
  cluster_without_coordinator small(GENERATE(api_key::find_coordinator, api_key::init_producer_id));
  error failure;
  producer({.bootstrap_servers = small.servers, .transactional_id = "tx"}).init_transactions(failure, 2s);
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.message(),
             Contains("transaction.state.log.replication.factor") && Contains("transaction.state.log.min.isr"));
}

TEST_CASE("the diagnosis warns of internal topics that are missing and need more brokers than there are") {
  protocol::describe_configs_response response;
  for (const char* topic : {"__consumer_offsets", "__transaction_state", "__share_group_state"})
    response.results.push_back(
        {.error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition), .resource_name = topic});
  response.results.push_back({.resource_name = "1",
                              .configs = {{.name = "offsets.topic.replication.factor", .value = "2"},
                                          {.name = "transaction.state.log.replication.factor", .value = "3"},
                                          {.name = "transaction.state.log.min.isr", .value = "2"},
                                          {.name = "share.coordinator.state.topic.replication.factor", .value = "3"}}});
  const auto explain = [&response](std::size_t brokers, bool has_share_groups) {
    return client::explain_internal_topics(response, brokers, has_share_groups, "b:1");
  };
  const client::missing_coordinators alone = explain(1, true);
  REQUIRE(alone.warnings.size() == 3);
  CHECK(alone.of_groups);
  CHECK_THAT(alone.warnings[0].text, Contains("offsets.topic.replication.factor is 2"));
  CHECK_THAT(alone.warnings[1].mend,
             Contains("transaction.state.log.replication.factor=1 and transaction.state.log.min.isr=1"));
  CHECK(explain(2, false).warnings.size() == 1);
  CHECK_FALSE(explain(2, false).of_groups);
  // Brokers are down, but the topic was created while they ran.
  response.results[0].error_code = 0;
  CHECK_FALSE(explain(1, true).of_groups);
}

}  // namespace
}  // namespace kafka
