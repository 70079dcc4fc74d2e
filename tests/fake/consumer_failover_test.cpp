// SPDX-License-Identifier: Apache-2.0
// A consumer whose cluster is replaced by a mirror with other offsets, or by an empty one.
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// The values of `t` count from 0. In the mirror, seven other records come first.
struct two_clusters {
  static constexpr std::int64_t shift = 7;

  explicit two_clusters(const std::string& version = "4.4")
      : primary({.broker_version = version}), standby({.broker_version = version, .seed = 2}) {
    for (fake_cluster* one : {&primary, &standby}) one->create_topic("t");
    standby.append("t", 0, std::vector<fake_record>(shift, {.value = "own"}));
    standby.stop_node(1);
    for (int number = 0; number < 40; ++number) primary.append("t", 0, {{.value = std::to_string(number)}});
  }
  [[nodiscard]] consumer_config config(const std::string& group = "g") {
    consumer_config out{.bootstrap_servers = primary.bootstrap_servers() + "," + standby.bootstrap_servers(),
                        .connection = {.retry_backoff = 10ms, .retry_backoff_max = 50ms},
                        .group_id = group,
                        .poll_records_max = 10};
    out.auto_commit = false;
    out.on_position_moved = [this](const position_move& made) { moves.push_back(made); };
    out.log = [](log_level, std::string_view) {};
    return out;
  }
  /// The first value of the next poll that has records.
  std::string next_value(consumer& reader) {
    for (const auto end = std::chrono::steady_clock::now() + 30s;;) {
      REQUIRE(std::chrono::steady_clock::now() < end);
      error failure;
      const records polled = reader.poll(100ms, failure);
      if (failure == client_errc::topic_recreated) ++recreations;
      if (!polled.empty()) return polled.begin()->value().str();
    }
  }
  void read_all(consumer& reader) {
    reader.assign({{"t", 0, position::at(0)}});
    while (reader.position_of(where) != 40) (void)next_value(reader);
  }
  void fail_over() {
    primary.stop_node(1);
    standby.start_node(1);
  }
  /// Without a poll. The lookup ends after the client has moved.
  void await_failover(consumer& reader) { (void)reader.committed({where}, 30s); }
  error commit(consumer& reader, std::int64_t offset) {
    const group_offset offsets[] = {{where, offset}};
    try {
      reader.commit(offsets);
    } catch (const error& failure) {
      return failure;
    }
    return {};
  }

  fake_cluster primary;
  fake_cluster standby;
  const topic_partition where{"t", 0};
  std::vector<position_move> moves;
  int recreations = 0;
};

TEST_CASE("after a failover, a manually assigned partition continues at the group's offset in the mirror") {
  two_clusters self(GENERATE("2.1", "3.9", "4.4"));
  consumer reader(self.config());
  self.read_all(reader);
  REQUIRE_FALSE(self.commit(reader, 25));
  self.standby.mirror_from(self.primary);
  self.fail_over();
  CHECK(self.next_value(reader) == "25");
  CHECK(self.recreations == 0);
  REQUIRE(self.moves.size() == 1);
  CHECK(self.moves[0].from == 40);
  CHECK(self.moves[0].to == 25 + two_clusters::shift);
  CHECK(self.moves[0].cause == broker_errc::inconsistent_cluster_id);
  CHECK_FALSE(self.commit(reader, 26 + two_clusters::shift));
}

TEST_CASE("an offset of the former cluster is neither committed to the mirror nor sought there") {
  two_clusters self(GENERATE("2.1", "4.4"));
  consumer reader(self.config());
  self.read_all(reader);
  REQUIRE_FALSE(self.commit(reader, 25));
  self.standby.mirror_from(self.primary);
  self.fail_over();
  self.await_failover(reader);
  CHECK(self.commit(reader, 40) == broker_errc::illegal_generation);
  CHECK(self.standby.committed_offset("g", "t", 0) == 25 + two_clusters::shift);
  reader.seek(self.where, position::at(39));
  CHECK(self.next_value(reader) == "25");
}

TEST_CASE_METHOD(two_clusters, "a commit that is pending during a failover fails, and does not reach the mirror") {
  consumer_config settings = config();
  settings.commit_first_position = false;  // the mirror would get that commit, at any moment
  consumer reader(settings);
  read_all(reader);
  standby.mirror_from(primary);
  primary.control(api_key::offset_commit, [this](fake_request& request) {
    standby.start_node(1);
    primary.stop_node(1);
    return request.drop_connection();
  });
  CHECK(commit(reader, 40) == broker_errc::illegal_generation);
  CHECK_FALSE(standby.committed_offset("g", "t", 0));
}

TEST_CASE("a commit does not reach the mirror if its coordinator lookup is the first request there") {
  two_clusters self(GENERATE("2.1", "3.9", "4.4"));
  consumer_config settings = self.config();
  settings.commit_first_position = false;
  consumer reader(settings);
  if (GENERATE(true, false)) self.read_all(reader);
  REQUIRE_FALSE(self.commit(reader, 25));
  reader.assign(std::vector<assignment>());  // no fetch fails, so nothing asks for metadata
  self.standby.mirror_from(self.primary);
  self.fail_over();
  CHECK(self.commit(reader, 40) == broker_errc::illegal_generation);
  CHECK(self.standby.committed_offset("g", "t", 0) == 25 + two_clusters::shift);
}

TEST_CASE("without a committed offset in the new cluster, a topic counts as recreated and is read from its start") {
  two_clusters self(GENERATE("2.1", "4.4"));
  const std::string group = GENERATE("", "g");
  consumer reader(self.config(group));
  self.read_all(reader);
  self.standby.mirror_from(self.primary);
  if (!group.empty()) REQUIRE_FALSE(self.commit(reader, 40));
  self.fail_over();
  CHECK(self.next_value(reader) == "own");
  CHECK(self.recreations == 1);
  REQUIRE(self.moves.size() == 1);
  CHECK(self.moves[0].from == 40);
  CHECK(self.moves[0].cause == client_errc::topic_recreated);
}

TEST_CASE_METHOD(two_clusters,
                 "after a failover, a consumer that has never used its group's offset does not go there") {
  consumer other(config());
  REQUIRE_FALSE(commit(other, 40));
  consumer reader(config());
  reader.assign({{"t", 0, position::at(0)}});
  CHECK(next_value(reader) == "0");
  reader.pause({where});
  standby.mirror_from(primary);
  fail_over();
  await_failover(reader);
  reader.resume({where});
  CHECK(next_value(reader) == "own");
}

TEST_CASE_METHOD(two_clusters, "a partition that was started at the result of committed uses the mirror's offset") {
  consumer other(config());
  REQUIRE_FALSE(commit(other, 30));
  consumer reader(config());
  const position committed = position::at(reader.committed({where}).at(0).offset);
  const bool seeks = GENERATE(false, true);
  reader.assign({{"t", 0, seeks ? position::newest() : committed}});
  if (seeks) reader.seek(where, committed);
  CHECK(next_value(reader) == "30");
  standby.mirror_from(primary);
  fail_over();
  CHECK(next_value(reader) == "30");
}

TEST_CASE_METHOD(two_clusters, "after a failover, a member can seek in on_position_moved but not in on_assigned") {
  consumer_config settings = config();
  settings.group_protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  const bool seeks_at_move = GENERATE(false, true);
  std::optional<consumer> reader;
  error last_commit;
  settings.on_rebalance.on_assigned = [&](const std::vector<topic_partition>& assigned) {
    if (assigned.empty()) return;
    reader->seek(where, position::at(30));
    last_commit = commit(*reader, 25);
  };
  settings.commit_first_position = false;
  if (seeks_at_move)
    settings.on_position_moved = [&](const position_move&) { reader->seek(where, position::at(shift)); };
  reader.emplace(settings).subscribe({"t"});
  CHECK(next_value(*reader) == "30");
  CHECK_FALSE(last_commit);
  standby.mirror_from(primary);
  fail_over();
  CHECK(next_value(*reader) == (seeks_at_move ? "0" : "25"));
  CHECK(last_commit == broker_errc::illegal_generation);
}

TEST_CASE_METHOD(two_clusters, "after a failover, a seek to an offset that the new cluster has returned is obeyed") {
  const bool subscribes = GENERATE(false, true);
  const bool has_offset = GENERATE(false, true);
  std::optional<consumer> reader;
  const auto seek_to_end = [&] { reader->seek(where, position::at(reader->end_offsets({where}).at(where))); };
  consumer_config settings = config();
  settings.commit_first_position = false;
  settings.on_rebalance.on_assigned = [&](const std::vector<topic_partition>& assigned) {
    if (!assigned.empty()) seek_to_end();
  };
  reader.emplace(settings);
  subscribes ? reader->subscribe({"t"}) : reader->assign({{"t", 0}});
  while (!reader->is_at_end(where)) (void)reader->poll(10ms);
  if (has_offset) REQUIRE_FALSE(commit(*reader, 25));
  standby.mirror_from(primary);
  fail_over();
  if (!subscribes) seek_to_end();
  for (error failure; reader->position_of(where) != 40 + shift;) REQUIRE(reader->poll(10ms, failure).empty());
  standby.append("t", 0, {{.value = "new"}});
  CHECK(next_value(*reader) == "new");
  REQUIRE(moves.size() == 1);
  CHECK(moves[0].from == 40);
}

TEST_CASE_METHOD(two_clusters, "a seek that is ignored after a failover is reported even if the position is the same") {
  consumer reader(config());
  read_all(reader);
  REQUIRE_FALSE(commit(reader, 40 - shift));
  standby.mirror_from(primary);
  fail_over();
  await_failover(reader);
  reader.seek(where, position::at(12));
  CHECK(next_value(reader) == "33");
  REQUIRE(moves.size() == 1);
  CHECK(moves[0].from == 12);
}

TEST_CASE("a mirror that has the group's offset but lacks records before it is read from its start") {
  two_clusters self;
  consumer_config config = self.config();
  config.group_protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  const bool subscribes = GENERATE(false, true);
  const std::int32_t epoch = GENERATE(-1, 0);
  const group_offset ahead[] = {{self.where, 39, epoch}};
  self.standby.start_node(1);
  for (const fake_cluster* one : {&self.primary, &self.standby})
    consumer({.bootstrap_servers = one->bootstrap_servers(), .group_id = "g"}).commit(ahead);
  self.standby.stop_node(1);
  consumer reader(config);
  if (subscribes) {
    reader.subscribe({"t"});
  } else {
    reader.assign({{"t", 0}});
  }
  CHECK(self.next_value(reader) == "39");
  self.fail_over();
  CHECK(self.next_value(reader) == "own");
  REQUIRE_FALSE(self.moves.empty());
  CHECK(self.moves.back().to == 0);
}

TEST_CASE("a member whose cluster is replaced by an empty one reads all that is written there") {
  two_clusters self(GENERATE("2.1", "4.4"));
  consumer reader(self.config());
  reader.subscribe({"t"});
  while (reader.position_of(self.where) != 40) (void)reader.poll(10ms);
  self.fail_over();
  CHECK(self.next_value(reader) == "own");
  REQUIRE(self.moves.size() == 1);
  CHECK(self.moves[0].to == 0);
}

TEST_CASE_METHOD(two_clusters, "a mirror gets each record once, and needs another cluster id than its source") {
  standby.mirror_from(primary);
  primary.append("t", 0, {{.value = "40"}});
  standby.mirror_from(primary);
  CHECK(standby.end_offset("t", 0) == 41 + shift);
  CHECK(standby.records("t", 0).back().value == "40");
  CHECK_THROWS_AS(fake_cluster().mirror_from(primary), std::invalid_argument);
  fake_cluster same_seed({.cluster_id = "other"});
  same_seed.mirror_from(primary);
  CHECK(same_seed.topic_id("t") != primary.topic_id("t"));
}

}  // namespace
}  // namespace kafka
