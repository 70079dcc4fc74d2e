// SPDX-License-Identifier: Apache-2.0
// Where consumers start and what they commit with several topics, added partitions and errors.
#include <atomic>
#include <kafka/transactional_processor.hpp>
#include <memory>
#include <set>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct three_records : group_cluster {
  three_records() : group_cluster(1) { fill("t", 0, 3); }

  void fill(std::string_view topic, std::int32_t partition, std::size_t count) {
    cluster.append(topic, partition, std::vector<fake_record>(count, {-1, 1000, "key", "value", {}}));
  }

  std::stop_source stop;
};

TEST_CASE_METHOD(three_records, "run commits each topic's own offset if a poll has the same partition of two topics") {
  cluster.create_topic("u");
  fill("u", 0, 5);
  consumer reader(settings());
  reader.assign({{"t", 0, position::at(0)}, {"u", 0, position::at(0)}});
  REQUIRE(until([&] { return reader.metrics().records_waiting == 8; }, 60s));
  int handled = 0;
  reader.run(
      [&](const record_view&) {
        if (++handled == 8) stop.request_stop();
      },
      stop.get_token());
  CHECK(until([&] { return stored() == 3 && cluster.committed_offset("g", "u", 0) == 5; }, 60s));
}

TEST_CASE_METHOD(three_records, "a transactional processor of two topics commits each topic's own offset") {
  cluster.create_topic("u");
  fill("u", 0, 5);
  transactional_processor_config config;
  config.consumer = settings();
  config.producer.bootstrap_servers = cluster.bootstrap_servers();
  config.producer.transactional_id = std::string("tx");
  config.topics = {"t", "u"};
  transactional_processor processor(config);
  int handled = 0;
  processor.run(
      [&](const record_view&, transactional_output&) {
        if (++handled == 8) stop.request_stop();
      },
      stop.get_token());
  CHECK(until([&] { return stored() == 3 && cluster.committed_offset("g", "u", 0) == 5; }, 60s));
}

TEST_CASE_METHOD(three_records, "assign_topics reads an added partition without a committed offset from its start") {
  consumer_config config = settings();
  config.offset_reset = offset_reset::latest;
  config.connection.metadata_max_age = 50ms;
  consumer reader(config);
  reader.assign_topics({"t"}, position::stored());
  REQUIRE(until([&] { return reader.poll(10ms).empty() && reader.position_of({"t", 0}) == 3; }, 60s));
  // The records must be there before the consumer can find the end of the partition.
  const auto outage = cluster.control(
      api_key::list_offsets, [](fake_request& request) { return request.fail(broker_errc::leader_not_available); });
  cluster.add_partitions("t", 2);
  fill("t", 1, 2);
  cluster.remove_control(outage);
  CHECK(reader.poll(60s).size() == 2);
}

TEST_CASE_METHOD(three_records, "a query that times out closes no connection that has a commit in flight") {
  consumer reader(settings());
  const auto commit_of = [](std::int64_t offset) { return std::vector<group_offset>{{{"t", 0}, offset, -1, {}, {}}}; };
  reader.commit(commit_of(1));
  const auto held = std::make_shared<std::atomic<bool>>(false);
  cluster.control(api_key::offset_commit, [held](fake_request& request) { return *held = true, request.delay(1s); }, 1);
  reader.commit_async(commit_of(2));
  REQUIRE(until([&] { return held->load(); }));
  const bool asks_for_offsets = GENERATE(true, false);
  const api_key key = asks_for_offsets ? api_key::list_offsets : api_key::metadata;
  const auto silence = cluster.control(key, [](fake_request& request) { return request.swallow(); });
  if (asks_for_offsets) {
    CHECK_THROWS_AS(reader.end_offsets({{"t", 0}}, 200ms), error);
  } else {
    CHECK_THROWS_AS(reader.partitions_of("t", 200ms), error);
  }
  cluster.remove_control(silence);
  reader.commit(commit_of(3));
  std::set<std::uint64_t> connections;
  for (const recorded_request& request : cluster.requests()) {
    if (request.key == api_key::offset_commit) connections.insert(request.connection);
  }
  CHECK(connections.size() == 1);
  CHECK(stored() == 3);
}

TEST_CASE_METHOD(three_records, "a rejected automatic commit is reported by poll and a later one stores the offset") {
  consumer_config config = settings();
  config.auto_commit = true;
  config.auto_commit_interval = 20ms;
  config.log = [](log_level, std::string_view) {};
  const auto rejection = cluster.control(api_key::offset_commit, [](fake_request& request) {
    return request.fail(broker_errc::offset_metadata_too_large);
  });
  consumer reader = member(config);
  error failure;
  REQUIRE(until([&] { return failure || (reader.poll(10ms, failure).empty() && failure); }, 60s));
  CHECK(failure == broker_errc::offset_metadata_too_large);
  CHECK(stored() == -1);
  cluster.remove_control(rejection);
  CHECK(until([&] { return reader.poll(10ms, failure).empty() && stored() == 3; }, 60s));
}

TEST_CASE_METHOD(three_records, "run_parallel reports a corrupt batch only after the records before it are handled") {
  const auto failed_fetches = std::make_shared<std::atomic<int>>(0);
  std::atomic<int> handled{0};
  int handled_at_error = -1;
  error reported;
  consumer reader = member();
  reader.run_parallel(
      2,
      [&](const record_view& record) {
        if (record.offset() == 0) {
          cluster.control(api_key::fetch, [failed_fetches](fake_request& request) {
            ++*failed_fetches;
            return request.fail(broker_errc::corrupt_message);
          });
          // Each heartbeat after the error gives the loop another 50 ms to report it too early.
          const auto heartbeats = std::make_shared<std::atomic<int>>(0);
          cluster.control(api_key::heartbeat, [failed_fetches, heartbeats](fake_request& request) {
            if (*failed_fetches > 0) ++*heartbeats;
            return request.pass();
          });
          until([&] { return *heartbeats >= 5; }, 60s);
        }
        ++handled;
      },
      stop.get_token(),
      [&](const error& failure) {
        handled_at_error = handled;
        reported = failure;
        stop.request_stop();
      });
  CHECK(reported == client_errc::corrupt_batch);
  CHECK(handled_at_error == 3);
  CHECK(until([&] { return stored() == 3; }, 60s));
}

}  // namespace
}  // namespace kafka
