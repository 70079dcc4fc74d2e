// SPDX-License-Identifier: Apache-2.0
// What came with Kafka 4.4: ApiVersions 5, DeleteGroups 3 and TxnOffsetCommit 6, as a broker of 4.4.0 answers them.
#include "unit/fake/group_script.hpp"
#include "unit/fake/transaction_script.hpp"

namespace kafka::fake {
namespace {

TEST_CASE("ApiVersions 5 rejects a client that expects another broker or sends only one of the two ids") {
  script cluster({.nodes = 2, .broker_version = "4.4"});
  const std::string id = cluster.core.state().cluster_id();
  const auto code = [&](std::optional<std::string> cluster_id, std::int32_t node_id) {
    const protocol::api_versions_request request{"a", "1", std::move(cluster_id), node_id, {}};
    const auto client = cluster.connect(2);
    const auto answer = cluster.ask(client, request, 5);
    CHECK_FALSE(cluster.is_closed(client));
    CHECK(answer.api_keys.empty() == (answer.error_code != 0));
    return code_of(answer.error_code);
  };
  CHECK(code(std::nullopt, -1) == broker_errc::none);
  CHECK(code(id, 2) == broker_errc::none);
  CHECK(code(id, 1) == broker_errc::rebootstrap_required);
  CHECK(code("another", 2) == broker_errc::rebootstrap_required);
  CHECK(code("", 2) == broker_errc::rebootstrap_required);
  CHECK(code(id, -1) == broker_errc::invalid_request);
  CHECK(code(std::nullopt, 2) == broker_errc::invalid_request);
}

TEST_CASE("each version of DeleteGroups is announced by the brokers that have it") {
  for (const auto& [version, newest] : {std::pair("4.3", 2), std::pair("4.4", 3)}) {
    script cluster({.broker_version = version});
    CHECK(cluster.core.state().announced(1, api_key::delete_groups)->max == newest);
  }
  script cluster({.broker_version = "4.4"});
  const auto answer = cluster.ask(cluster.connect(), protocol::delete_groups_request{{"nobody"}, {}}, 3);
  CHECK(code_of(answer.results.at(0).error_code) == broker_errc::group_id_not_found);
  CHECK_FALSE(answer.results.at(0).error_message);
}

TEST_CASE("TxnOffsetCommit 6 identifies topics by id and reports a missing group") {
  script cluster({.broker_version = "4.4"});
  const uuid id = cluster.create_topic("t");
  transactional_producer producer(cluster, "tx", true);
  producer.begin();
  const auto code = [&](const uuid& topic, std::int32_t partition, std::int32_t generation = -1) {
    auto request = producer.offsets_request("g", "", 7);
    request.topics[0].topic_id = topic;
    request.topics[0].partitions[0].partition_index = partition;
    request.generation_id = generation;
    request.member_id = generation < 0 ? "" : "member";
    const auto answer = cluster.ask(cluster.connect(), request, 6);
    CHECK(answer.topics.at(0).topic_id == topic);
    return code_of(answer.topics.at(0).partitions.at(0).error_code);
  };
  CHECK(code(id, 0, 3) == broker_errc::group_id_not_found);
  CHECK(code(id, 0) == broker_errc::none);
  CHECK(code(id, 0, 3) == broker_errc::unknown_member_id);
  CHECK(code(id, 9) == broker_errc::unknown_topic_or_partition);
  CHECK(code(uuid(), 0) == broker_errc::unknown_topic_id);
  REQUIRE(producer.end(true) == broker_errc::none);
  const auto* stored = cluster.core.state().offsets().find("g", {"t", 0});
  REQUIRE(stored);
  CHECK(stored->offset == 7);
}

}  // namespace
}  // namespace kafka::fake
