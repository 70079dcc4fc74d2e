// SPDX-License-Identifier: Apache-2.0
// Producers that move to another cluster, or see a topic's id change.
#include "client/produce/producer_identity.hpp"
#include "sim/watched_producer.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using test::watched_producer;
using kind = fake_verdict::kind;
using lines = std::vector<std::string>;
namespace call = transaction_call;

using test::abandon;
using test::commit;

enum class topic_ids : std::uint8_t { other, same };

struct standby_cluster {
  standby_cluster(const std::string& version, topic_ids ids)
      : second({.port = 9092, .broker_version = version, .seed = ids == topic_ids::same ? 1U : 2U, .cluster_id = "b"}) {
  }

  test::cluster_fixture second;
};

/// Two clusters of one node at the same address, of which one runs. Both assign the same first producer id.
class moving_producer : public standby_cluster, public watched_producer {
 public:
  explicit moving_producer(const std::string& version, topic_ids ids = topic_ids::other,
                           producer_config settings = one_record_a_batch())
      : standby_cluster(version, ids), watched_producer(std::move(settings), 1, version) {
    create_topic("t");
    second.create_topic("t");
    second.cluster.stop_node(1);
    client.network().add_cluster(second.cluster);
  }

  void fail_over() {
    const bool is_first = cluster.state().is_running(1);
    (is_first ? cluster : second.cluster).stop_node(1);
    (is_first ? second.cluster : cluster).start_node(1);
    client.nudge();
  }
  static lines names(lines all) {
    for (std::string& one : all) one = name_of(one);
    return all;
  }
};

class moving_transactions : public moving_producer {
 public:
  explicit moving_transactions(const std::string& version) : moving_producer(version, topic_ids::other, settings()) {
    // As an earlier run of the application has left it: the same producer id and epoch.
    (void)second.cluster.state().transactions().init_producer("mover", 1min, {}, client.now());
    REQUIRE_FALSE(transact(call::init{}));
    REQUIRE_FALSE(transact(call::begin{}));
  }

  void commit_next(const std::string& name) {
    REQUIRE_FALSE(transact(call::begin{}));
    send_together({name});
    const error failure = transact(commit);
    INFO(failure.message());
    REQUIRE_FALSE(failure);
    client.run_for(1s);
  }

 private:
  static producer_config settings() {
    producer_config out = one_record_a_batch();
    out.transactional_id = "mover";
    return out;
  }
};

TEST_CASE("a producer gets a new id in each cluster that it moves to, and no waiting record fails") {
  const std::string version = GENERATE("2.1", "3.9", "4.4");
  const topic_ids ids = GENERATE(topic_ids::other, topic_ids::same);
  CAPTURE(version, ids);
  moving_producer self(version, ids);
  self.acknowledge_one("a");
  self.fail_over();
  self.acknowledge_one("b");
  CHECK(self.second.requests(api_key::init_producer_id) == 1);
  self.fail_over();
  self.acknowledge_one("c");
  CHECK(self.requests(api_key::init_producer_id) == 2);
  CHECK(self.wire() == lines{"a@0", "c@0"});
  CHECK(self.log_names() == lines{"a", "c"});
  CHECK(self.names(self.second.values("t")) == lines{"b"});
}

TEST_CASE("without the cluster check, a producer gets a new id only if its topic has another id too") {
  const topic_ids ids = GENERATE(topic_ids::other, topic_ids::same);
  producer_config settings = watched_producer::one_record_a_batch();
  settings.connection.check_cluster = false;
  moving_producer self("4.4", ids, settings);
  self.acknowledge_one("a");
  self.fail_over();
  self.acknowledge_one("b");
  CHECK(self.second.requests(api_key::init_producer_id) == (ids == topic_ids::other ? 1U : 0U));
}

TEST_CASE("a batch that the old cluster may have is not reported as not_written if the new one lacks its partition") {
  producer_config settings = watched_producer::one_record_a_batch();
  settings.delivery_timeout = 40s;
  moving_producer self("4.4", topic_ids::other, settings);
  self.create_topic("wide", 2);
  self.second.cluster.start_node(1);
  self.second.create_topic("wide", 1);
  self.second.cluster.stop_node(1);
  self.misfortune("a", kind::apply_then_fail, broker_errc::not_leader_or_follower);
  self.misfortune("a", fake_verdict{kind::fail, broker_errc::not_leader_or_follower, {}}, SIZE_MAX);
  self.send_together({"a"}, 1, "wide");
  self.client.run_for(1s);
  REQUIRE(self.log_names(1, "wide") == lines{"a"});
  self.fail_over();
  REQUIRE(self.run_until_completed(1, 1min));
  CHECK(self.done[0].failure.outcome() == write_outcome::unknown);
}

TEST_CASE("a producer does not use the id of a cluster that has gone before the first record") {
  moving_producer self("4.4");
  self.client.post(event::tick{});
  self.client.run_for(1s);
  REQUIRE(self.core.identity().ready());
  self.fail_over();
  self.acknowledge_one("a");
  CHECK(self.second.requests(api_key::init_producer_id) == 1);
}

TEST_CASE("a batch that the old cluster may have is sent to the new one only if its topic has another id") {
  const std::string version = GENERATE("2.1", "3.9", "4.4");
  const topic_ids ids = GENERATE(topic_ids::other, topic_ids::same);
  CAPTURE(version, ids);
  moving_producer self(version, ids);
  self.acknowledge_one("first");
  self.misfortune("a", kind::apply_then_swallow);
  self.send_together({"a"});
  self.fail_over();
  self.send_together({"b"});
  REQUIRE(self.run_until_completed(3, 5s));
  const bool is_sent_again = ids == topic_ids::other && version != "2.1";
  CHECK(self.names(self.second.values("t")) == (is_sent_again ? lines{"a", "b"} : lines{"b"}));
  CHECK((is_sent_again ? !self.done[1].failure : self.done[1].failure.outcome() == write_outcome::unknown));
  CHECK_FALSE(self.done[2].failure);
}

TEST_CASE("a batch that the first cluster may have is not written there again after a move back") {
  moving_producer self("4.4");
  self.acknowledge_one("first");
  self.misfortune("a", kind::apply_then_swallow);
  self.second.cluster.control(api_key::produce, [](fake::call&) { return fake_verdict{kind::swallow, {}, {}}; });
  self.send_together({"a"});
  self.fail_over();
  REQUIRE(self.client.run_until([&] { return self.second.requests(api_key::produce) > 0; }));
  self.fail_over();
  REQUIRE(self.run_until_completed(2, 5s));
  CHECK(self.done[1].failure.outcome() == write_outcome::unknown);
  self.acknowledge_one("b");
  CHECK(self.log_names() == lines{"first", "a", "b"});
}

TEST_CASE("no sequence number is used twice when a broker briefly reports the id of a deleted topic") {
  watched_producer self;
  self.create_topic("t");
  self.acknowledge_one("first");
  const auto report_other_id = [](fake::call&) {
    return fake::verdict::edited<protocol::metadata_response>(
        [](auto& response) { response.topics.at(0).topic_id = uuid{{7}}; });
  };
  self.cluster.control(api_key::metadata, report_other_id, 1);
  self.misfortune("a", kind::fail, broker_errc::unknown_topic_id);
  self.send_together({"a"});
  REQUIRE(self.run_until_completed(2));
  self.verify(2);
  CHECK(self.log_names() == lines{"first", "a"});
}

TEST_CASE("a transaction loses no record that follows one which reached a recreated topic by its name") {
  producer_config config = watched_producer::one_record_a_batch();
  config.transactional_id = "mover";
  config.transaction_timeout = 15min;
  watched_producer self(config, 1, "3.9");
  self.create_topic("t", 2);
  REQUIRE_FALSE(self.transact(call::init{}));
  REQUIRE_FALSE(self.transact(call::begin{}));
  self.acknowledge_one("elsewhere", 1);
  REQUIRE(self.cluster.state().delete_topic("t"));
  self.create_topic("t", 2);
  self.acknowledge_one("a");
  self.client.run_for(310s);  // the next metadata has the new id
  self.acknowledge_one("b");
  CHECK(self.log_names() == lines{"a", "b"});
}

TEST_CASE("a producer that moves between transactions commits the next one, also after a move back") {
  const std::string version = GENERATE("2.8", "3.9", "4.4");
  CAPTURE(version);
  moving_transactions self(version);
  self.send_together({"a"});
  REQUIRE_FALSE(self.transact(commit));
  self.fail_over();
  self.commit_next("b");
  self.fail_over();
  self.commit_next("c");
  CHECK(self.names(self.committed_values("t")) == lines{"a", "c"});
  CHECK(self.names(self.second.committed_values("t")) == lines{"b"});
}

TEST_CASE("a transaction whose records or offsets are in the old cluster can only be aborted") {
  const std::string version = GENERATE("2.8", "3.9", "4.4");
  const bool has_offsets = GENERATE(false, true);
  CAPTURE(version, has_offsets);
  moving_transactions self(version);
  if (has_offsets) {
    REQUIRE_FALSE(self.transact(call::send_offsets{{{.partition = {"t", 0}, .offset = 7}}, {.group_id = "readers"}}));
  } else {
    self.acknowledge_one("a");
  }
  self.fail_over();
  self.send_together({"b"});
  const error failure = self.transact(commit);
  CHECK(failure.severity() == error_class::abortable);
  CHECK(failure.message().find("another cluster") != std::string::npos);
  REQUIRE_FALSE(self.transact(abandon));
  self.commit_next("c");
  CHECK(self.names(self.second.values("t")) == lines{"c"});
}

TEST_CASE("offsets without a member reach a new cluster only after an abort") {
  moving_transactions self(GENERATE("3.9", "4.4"));
  const call::send_offsets offsets{{{.partition = {"t", 0}, .offset = 7}}, {.group_id = "readers"}};
  self.fail_over();
  if (GENERATE(false, true)) {
    self.send_together({"a"});
    REQUIRE_FALSE(self.transact(commit));
    REQUIRE_FALSE(self.transact(call::begin{}));
  }
  CHECK(self.transact(offsets).severity() == error_class::abortable);
  CHECK(self.second.requests(api_key::txn_offset_commit) == 0);
  REQUIRE_FALSE(self.transact(abandon));
  REQUIRE_FALSE(self.transact(call::begin{}));
  CHECK_FALSE(self.transact(offsets));
  CHECK_FALSE(self.transact(commit));
}

TEST_CASE("a commit that the old cluster has not confirmed fails with an unknown outcome") {
  const std::string version = GENERATE("3.9", "4.4");
  CAPTURE(version);
  moving_transactions self(version);
  self.acknowledge_one("a");
  self.cluster.control(api_key::end_txn, [](fake::call&) { return fake_verdict{kind::apply_then_swallow, {}, {}}; });
  REQUIRE(self.transact(commit, 1s) == client_errc::timed_out);
  self.fail_over();
  const error failure = self.transact(commit);
  CHECK(failure.severity() == error_class::fatal);
  CHECK(failure.outcome() == write_outcome::unknown);
  CHECK(self.second.requests(api_key::end_txn) == 0);
}

}  // namespace
}  // namespace kafka::client
