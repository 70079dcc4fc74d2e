// SPDX-License-Identifier: Apache-2.0
// What a consumer counts, over TCP against the fake cluster.
#include <boost/asio/io_context.hpp>
#include <kafka/async.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <mutex>
#include <set>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct metrics_fixture {
  metrics_fixture() : cluster({.nodes = 2, .broker_configs = {{"group.initial.rebalance.delay.ms", "10"}}}) {
    for (const char* topic : {"t", "u"}) cluster.create_topic(topic);
    cluster.move_leader("t", 0, 1);
    cluster.move_leader("u", 0, 2);
    // One batch each.
    cluster.append("t", 0, std::vector<fake_record>(10, fake_record{-1, 1000, std::nullopt, "of t", {}}));
    cluster.append("u", 0, std::vector<fake_record>(4, fake_record{-1, 1000, std::nullopt, "of u", {}}));
  }
  consumer_config settings() const {
    consumer_config out;
    out.bootstrap_servers = cluster.bootstrap_servers();
    out.offset_reset = offset_reset::earliest;
    out.poll_records_max = 3;
    return out;
  }

  fake_cluster cluster;
};

TEST_CASE_METHOD(metrics_fixture, "metrics tell what polls returned, how far behind they are, and what brokers gave") {
  cluster.control(api_key::fetch, [](auto& request) { return request.drop_connection(); }, 1);
  consumer reader(settings());
  REQUIRE(reader.metrics().total.records == 0);
  reader.assign({{"t", 0, position::at(0)}, {"u", 0, position::at(0)}});
  std::size_t records = 0;
  while (records < 3) records += reader.poll(20s).size();
  consumer_metrics seen = reader.metrics();
  std::int64_t behind = 0;
  for (const auto& [where, lag] : seen.lag) behind += lag;
  REQUIRE(seen.total.records == records);
  REQUIRE(seen.total.batches == 1);
  REQUIRE((behind == 11 || seen.lag.size() == 1));
  REQUIRE(seen.prefetch_bytes_used > 0);
  REQUIRE(seen.prefetch_bytes_max == settings().prefetch_bytes_max);
  REQUIRE((seen.records_waiting == 11 || seen.lag.size() == 1));

  while (records < 14) records += reader.poll(20s).size();
  REQUIRE(reader.poll(0ms).empty());
  seen = reader.metrics();
  REQUIRE(seen.total.records == 14);
  REQUIRE(seen.total.batches == 2);
  REQUIRE(seen.topics.at("t").records == 10);
  REQUIRE(seen.topics.at("u").records == 4);
  REQUIRE(seen.lag == std::map<topic_partition, std::int64_t>{{{"t", 0}, 0}, {{"u", 0}, 0}});
  REQUIRE(seen.positions == std::map<topic_partition, std::int64_t>{{{"t", 0}, 10}, {{"u", 0}, 4}});
  REQUIRE(seen.member_id.empty());
  REQUIRE(seen.poll_records.sum == 14);
  REQUIRE(seen.poll_records.max <= 3);
  REQUIRE(seen.handling_time_us.count == seen.poll_records.count);
  REQUIRE(seen.prefetch_bytes_used == 0);
  REQUIRE(seen.records_waiting == 0);
  REQUIRE(seen.brokers.size() == 2);
  REQUIRE(seen.brokers[1].connected);
  REQUIRE_FALSE(seen.brokers[1].last_error);
  REQUIRE(seen.brokers[1].requests_failed + seen.brokers[2].requests_failed == 1);
  REQUIRE(seen.brokers[1].bytes_received == seen.topics["t"].bytes);
  REQUIRE(seen.brokers[2].bytes_received == seen.topics["u"].bytes);
  REQUIRE(seen.brokers[1].request_latency_us.count == seen.brokers[1].requests);
  REQUIRE(seen.generations == 0);
  REQUIRE(seen.commits == 0);
}

TEST_CASE_METHOD(metrics_fixture, "metrics of a member tell of its group and its commits") {
  consumer_config config = settings();
  config.group_id = "g";
  config.heartbeat_interval = 50ms;
  config.auto_commit = config.commit_first_position = false;
  consumer reader(config);
  reader.subscribe({"t"});
  while (reader.poll(20s).empty()) {
  }
  reader.commit();
  cluster.control(
      api_key::offset_commit, [](auto& one) { return one.fail(broker_errc::invalid_commit_offset_size); }, 1);
  error failure;
  reader.commit(failure);
  REQUIRE(failure == broker_errc::invalid_commit_offset_size);
  consumer_metrics seen = reader.metrics();
  REQUIRE(seen.commits == 2);
  REQUIRE(seen.commits_failed == 1);
  REQUIRE(seen.commit_time_us.count == 2);
  REQUIRE(seen.generations == 1);
  REQUIRE(seen.partitions_lost == 0);

  cluster.control(api_key::heartbeat, [](auto& one) { return one.fail(broker_errc::illegal_generation); }, 1);
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (reader.metrics().generations < 2 && std::chrono::steady_clock::now() < end) (void)reader.poll(20ms);
  seen = reader.metrics();
  REQUIRE(seen.generations == 2);
  REQUIRE(seen.partitions_lost == 1);
}

TEST_CASE_METHOD(metrics_fixture, "metrics tell which broker is gone and why") {
  consumer reader(settings());
  reader.assign({{"t", 0, position::at(0)}, {"u", 0, position::at(0)}});
  std::size_t records = 0;
  while (records < 14) records += reader.poll(20s).size();
  cluster.stop_node(2);
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (!reader.metrics().brokers[2].last_error && std::chrono::steady_clock::now() < end) (void)reader.poll(10ms);
  consumer_metrics seen = reader.metrics();
  REQUIRE(seen.brokers[1].connected);
  REQUIRE_FALSE(seen.brokers[2].connected);
  const error why = seen.brokers[2].last_error;
  REQUIRE((why == client_errc::connection_lost || why == client_errc::connect_failed));
}

TEST_CASE_METHOD(metrics_fixture, "each thread of a client begins with on_thread_start") {
  std::mutex mutex;
  std::set<std::string> begun;
  consumer_config config = settings();
  config.bootstrap_servers = "localhost:" + std::to_string(cluster.port(1));
  config.group_id = "g";
  config.connection.on_thread_start = [&](std::string_view purpose) {
    const std::lock_guard lock(mutex);
    begun.emplace(purpose);
  };
  {
    consumer reader(config);
    reader.subscribe({"t"});
    reader.run_parallel(2, [&](const record_view&) { reader.stop(); });
  }
  REQUIRE(begun == std::set<std::string>{"io", "lookup", "worker"});
}

TEST_CASE_METHOD(metrics_fixture, "an asynchronous consumer counts the same") {
  boost::asio::io_context context;
  async::consumer reader(context.get_executor(), settings());
  reader.assign({{"u", 0, position::at(0)}});
  std::size_t records = 0;
  reader.async_poll([&](boost::system::error_code, const kafka::records& polled) { records = polled.size(); });
  while (records == 0 && context.run_one_for(30s) != 0) {
  }
  const consumer_metrics seen = reader.metrics();
  REQUIRE(records == 3);
  REQUIRE(seen.topics.at("u").records == 3);
  REQUIRE(seen.lag.at({"u", 0}) == 1);
}

}  // namespace
}  // namespace kafka
