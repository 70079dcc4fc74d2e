// SPDX-License-Identifier: Apache-2.0
// What consumers request about a deleted topic, and what they read from its successor.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/share_consumer.hpp>
#include <string>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Has the topics `t` and `temporary`.
struct temporary_topic : group_cluster {
  temporary_topic() : group_cluster(1) {
    cluster.create_topic("temporary");
    for (const char* const name : {"t", "temporary"}) cluster.append(name, 0, {{.value = "first"}});
  }

  /// Returns the number of records. Ignores errors.
  template <class Reader>
  static std::size_t poll_for(Reader& reader, std::chrono::milliseconds time) {
    std::size_t count = 0;
    for (const auto end = std::chrono::steady_clock::now() + time; std::chrono::steady_clock::now() < end;) {
      error ignored;
      count += reader.poll(500ms, ignored).size();
    }
    return count;
  }

  /// Whether three seconds without a Metadata request come within `patience`. Retries are about a second apart at most.
  template <class Reader>
  bool stops_requesting_metadata(Reader& reader, std::chrono::milliseconds patience = 30s) {
    return until(
        [&] {
          cluster.clear_requests();
          poll_for(reader, 3s);
          return std::ranges::count(cluster.requests(), api_key::metadata, &recorded_request::key) == 0;
        },
        patience);
  }
};

TEST_CASE_METHOD(temporary_topic, "a member stops looking for a deleted topic when it unsubscribes from it") {
  with_both_protocols();
  consumer reader(settings());
  reader.subscribe({"t", "temporary"});
  REQUIRE(until([&] { return poll_for(reader, 1ms), reader.assigned().size() == 2; }));
  cluster.delete_topic("temporary");
  poll_for(reader, 1s);
  reader.subscribe({"t"});
  CHECK(stops_requesting_metadata(reader));
}

TEST_CASE_METHOD(temporary_topic, "a share consumer stops looking for a missing topic when it unsubscribes from it") {
  share_consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"});
  reader.subscribe({"t", "missing"});
  poll_for(reader, 1s);
  reader.subscribe({"t"});
  CHECK(stops_requesting_metadata(reader));
}

TEST_CASE_METHOD(temporary_topic, "a member with a pattern lists all topics less and less often after one is deleted") {
  with_both_protocols();
  consumer reader(settings());
  reader.subscribe_matching("t.*");
  REQUIRE(until([&] { return poll_for(reader, 1ms), reader.assigned().size() == 2; }));
  cluster.delete_topic("temporary");
  CHECK(stops_requesting_metadata(reader, 5min));
}

TEST_CASE_METHOD(temporary_topic, "a member with a pattern soon reads a deleted topic that is recreated") {
  const std::chrono::seconds absence = GENERATE(2s, 90s);
  CAPTURE(absence.count());
  consumer reader(settings());
  reader.subscribe_matching("t.*");
  REQUIRE(until([&] { return poll_for(reader, 1ms), reader.assigned().size() == 2; }));
  cluster.delete_topic("temporary");
  REQUIRE(until([&] { return poll_for(reader, 1ms), reader.assigned().size() == 1; }));
  poll_for(reader, absence);
  cluster.create_topic("temporary");
  cluster.append("temporary", 0, {{.value = "second"}});
  CHECK(until([&] { return poll_for(reader, 1ms) == 1; }));
}

TEST_CASE_METHOD(temporary_topic, "a topic that was created while it was not assigned starts at the given position") {
  consumer reader(settings());
  cluster.delete_topic("temporary");
  reader.assign_topics({"temporary"});
  poll_for(reader, 1s);
  reader.assign({});
  REQUIRE(stops_requesting_metadata(reader));
  cluster.create_topic("temporary");
  cluster.append("temporary", 0, {{.value = "old"}});
  reader.assign_topics({"temporary"}, position::newest());
  std::size_t count = 0;
  REQUIRE(until([&] { return count += poll_for(reader, 1ms), reader.position_of({"temporary", 0}) == 1; }));
  CHECK(count == 0);
}

TEST_CASE_METHOD(temporary_topic, "a consumer that may create topics does not recreate one that it no longer reads") {
  consumer_config config = settings();
  config.allow_auto_create_topics = true;
  config.connection.metadata_max_age = 1s;
  consumer reader(config);
  reader.assign({{"temporary", 0}});
  REQUIRE(until([&] { return poll_for(reader, 1ms) == 1; }));
  reader.assign({{"t", 0}});
  REQUIRE(until([&] { return poll_for(reader, 1ms) == 1; }));
  cluster.delete_topic("temporary");
  poll_for(reader, 4s);
  CHECK_FALSE(cluster.topic_id("temporary"));
}

TEST_CASE("a fetch by name that reaches a recreated topic returns no record from the former position") {
  const bool knows_new_id = GENERATE(false, true);
  CAPTURE(knows_new_id);
  group_cluster self(1, {.broker_version = "2.8"});
  fake_cluster& cluster = self.cluster;
  const auto recreate = [&] {
    cluster.create_topic("t");
    for (const char* value : {"a", "b", "c"}) cluster.append("t", 0, {{.value = value}});
  };
  cluster.append("t", 0, {{.value = "old"}});
  cluster.set_service_time(api_key::fetch, 1s);
  // The metadata is recent when the response arrives. It shows either the new topic or none.
  consumer_config config = self.settings();
  config.connection.metadata_max_age = config.connection.retry_backoff = config.connection.retry_backoff_max = 20ms;
  consumer reader(config);
  reader.assign({{"t", 0, position::at(0)}});
  REQUIRE(reader.poll(30s).size() == 1);
  REQUIRE(reader.poll(100ms).empty());  // the next fetch is on its way
  cluster.delete_topic("t");
  if (knows_new_id) recreate();
  cluster.control(api_key::fetch, [&](fake_request& request) {
    if (!cluster.topic_id("t")) recreate();
    return request.pass();
  });

  std::string seen;
  CHECK(self.until([&] {
    error failure;
    for (const record_view& one : reader.poll(100ms, failure)) seen += one.value().view();
    if (failure == client_errc::topic_recreated) seen += '|';
    return seen.ends_with('c');
  }));
  CHECK(seen == "|abc");
  cluster.remove_all_controls();
}

}  // namespace
}  // namespace kafka
