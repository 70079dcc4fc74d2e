// SPDX-License-Identifier: Apache-2.0
// Consumers that read whole topics without a group assigning partitions, over TCP against the fake cluster.
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <kafka/async.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <set>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using found = std::multiset<std::string>;

struct whole_topics_fixture {
  whole_topics_fixture() {
    cluster.create_topic("orders", 2);
    write("orders", 0, "old 0");
    write("orders", 1, "old 1");
  }

  consumer_config settings() const {
    consumer_config out;
    out.bootstrap_servers = cluster.bootstrap_servers();
    out.connection.metadata_max_age = 50ms;
    return out;
  }
  void write(std::string_view topic, std::int32_t partition, std::string value) {
    cluster.append(topic, partition, {{-1, 1000, std::nullopt, std::move(value), {}}});
  }
  static found read(consumer& from, std::size_t count) {
    found out;
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (out.size() < count && std::chrono::steady_clock::now() < end) {
      for (const record_view& record : from.poll(20ms)) out.insert(record.value().str());
    }
    return out;
  }
  /// Polls until the positions of this many partitions are known.
  static void wait_for_positions(consumer& polled, std::size_t partitions) {
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (polled.metrics().positions.size() < partitions && std::chrono::steady_clock::now() < end) {
      REQUIRE(polled.poll(10ms).empty());
    }
    REQUIRE(polled.metrics().positions.size() == partitions);
  }

  static error refusal_of(const std::function<void()>& call) {
    try {
      call();
    } catch (const error& refused) {
      return refused;
    }
    return {};
  }

  fake_cluster cluster;
};

TEST_CASE_METHOD(whole_topics_fixture,
                 "whole topics are read from the chosen position, and new partitions from the start") {
  consumer reader(settings());
  const bool from_oldest = GENERATE(true, false);
  reader.assign_topics({"orders"}, from_oldest ? position::oldest() : position::newest());
  if (from_oldest) {
    REQUIRE(read(reader, 2) == found{"old 0", "old 1"});
  } else {
    wait_for_positions(reader, 2);
  }
  cluster.add_partitions("orders", 3);
  write("orders", 2, "first of a new partition");
  write("orders", 0, "next");
  REQUIRE(read(reader, 2) == found{"first of a new partition", "next"});
  REQUIRE(reader.assigned().size() == 3);
}

TEST_CASE_METHOD(whole_topics_fixture, "an assigned topic that is created later is read from the beginning") {
  consumer reader(settings());
  reader.assign_topics({"orders", "later"}, position::newest());
  wait_for_positions(reader, 2);
  cluster.create_topic("later");
  write("later", 0, "first");
  REQUIRE(read(reader, 1) == found{"first"});
}

TEST_CASE_METHOD(whole_topics_fixture, "whole topics resume at the group's committed offsets") {
  consumer_config config = settings();
  config.group_id = "g";
  config.offset_reset = offset_reset::earliest;
  {
    consumer before(config);
    before.assign({{"orders", 0, position::oldest()}});
    REQUIRE(read(before, 1) == found{"old 0"});
    before.commit();
  }
  consumer reader(config);
  reader.assign_topics({"orders"});
  REQUIRE(read(reader, 1) == found{"old 1"});
  write("orders", 0, "next");
  REQUIRE(read(reader, 1) == found{"next"});
}

TEST_CASE_METHOD(whole_topics_fixture, "partitions of whole topics can be paused before they are known") {
  consumer reader(settings());
  reader.assign_topics({"orders"}, position::oldest());
  reader.pause({{"orders", 0}, {"orders", 1}, {"orders", 2}});
  reader.resume({{"orders", 1}});
  REQUIRE(read(reader, 1) == found{"old 1"});
  cluster.add_partitions("orders", 3);
  write("orders", 2, "first of a new partition");
  while (reader.assigned().size() < 3) REQUIRE(reader.poll(10ms).empty());
  write("orders", 1, "next");
  REQUIRE(read(reader, 1) == found{"next"});
  reader.resume({{"orders", 0}, {"orders", 2}});
  REQUIRE(read(reader, 2) == found{"old 0", "first of a new partition"});

  reader.pause({{"later", 0}});  // not assigned
  cluster.create_topic("later");
  write("later", 0, "of a topic that was not assigned when it was paused");
  reader.assign_topics({"later"}, position::oldest());
  REQUIRE(read(reader, 1).size() == 1);
}

TEST_CASE_METHOD(whole_topics_fixture, "a new assignment replaces an assignment of whole topics") {
  consumer reader(settings());
  reader.assign_topics({"orders"}, position::oldest());
  reader.assign({{"orders", 1, position::oldest()}});
  REQUIRE(read(reader, 1) == found{"old 1"});
  cluster.add_partitions("orders", 3);
  write("orders", 2, "not assigned");
  write("orders", 1, "next");
  REQUIRE(read(reader, 1) == found{"next"});
  REQUIRE(reader.assigned() == std::vector<topic_partition>{{"orders", 1}});
}

TEST_CASE_METHOD(whole_topics_fixture, "assigning whole topics and subscribing are mutually exclusive") {
  consumer_config config = settings();
  config.group_id = "g";
  consumer reader(config);
  reader.subscribe({"orders"});
  REQUIRE_THROWS_AS(reader.assign_topics({"orders"}), error);
  reader.unsubscribe();
  REQUIRE_THROWS_AS(reader.assign_topics({""}), error);
  reader.assign_topics({"orders"});
  REQUIRE_THROWS_AS(reader.subscribe({"orders"}), error);
}

TEST_CASE_METHOD(whole_topics_fixture, "poll throws if the consumer has no permission to read an assigned topic") {
  // Metadata of this version have an error for each topic, but none for the whole response, which fail() would set.
  cluster = fake_cluster({.broker_version = "3.9"});
  cluster.create_topic("orders");
  cluster.control(api_key::metadata,
                  [](auto& request) { return request.fail(broker_errc::topic_authorization_failed); });
  consumer reader(settings());
  reader.assign_topics({"orders"}, position::oldest());
  error heard;
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (!heard && std::chrono::steady_clock::now() < end) heard = refusal_of([&] { (void)reader.poll(20ms); });
  REQUIRE(heard == broker_errc::topic_authorization_failed);
}

TEST_CASE_METHOD(whole_topics_fixture, "a consumer lists the partitions of a topic and never creates one") {
  consumer reader(settings());
  REQUIRE(reader.partitions_of("orders") == std::vector<topic_partition>{{"orders", 0}, {"orders", 1}});
  try {
    (void)reader.partitions_of("unknown", 30s);
    FAIL("an unknown topic has partitions");
  } catch (const error& refused) {
    REQUIRE(refused == broker_errc::unknown_topic_or_partition);
  }
  REQUIRE_FALSE(cluster.topic_id("unknown"));

  boost::asio::io_context context;
  async::consumer other(context.get_executor(), settings());
  std::vector<topic_partition> reported;
  other.async_partitions_of("orders", 30s, nullptr, [&](boost::system::error_code failure, auto partitions) {
    REQUIRE_FALSE(failure);
    reported = std::move(partitions);
  });
  while (reported.empty() && context.run_one_for(30s) != 0) {
  }
  REQUIRE(reported.size() == 2);
}

}  // namespace
}  // namespace kafka
