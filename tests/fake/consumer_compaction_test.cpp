// SPDX-License-Identifier: Apache-2.0
// Reading logs that compaction went over, over TCP against the fake cluster: gaps, emptied batches, markers alone.
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

const topic_partition compacted_partition{"t", 0};

struct compacted_topic {
  compacted_topic() { cluster.create_topic("t", 1, {.configs = {{"cleanup.policy", "compact"}}}); }

  /// Reads from `offset` on until the end was reached.
  strings read_to_end(const consumer_config& config, std::int64_t offset) {
    consumer reader(config);
    reader.assign({{"t", 0, position::at(offset)}});
    strings out;
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (!reader.is_at_end(compacted_partition) && std::chrono::steady_clock::now() < end) {
      for (const record_view& one : reader.poll(50ms)) out.push_back(one.key().str() + "=" + one.value().str());
    }
    REQUIRE(reader.is_at_end(compacted_partition));
    REQUIRE(reader.position_of(compacted_partition) == cluster.end_offset("t", 0));
    REQUIRE(reader.lag_of(compacted_partition) == 0);
    return out;
  }

  fake_cluster cluster{{.nodes = 1}};
};

TEST_CASE_METHOD(compacted_topic, "a consumer reaches the end over gaps, emptied batches and markers of transactions") {
  producer plain({.bootstrap_servers = cluster.bootstrap_servers()});
  producer atomic({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "x"});
  atomic.init_transactions();
  const auto in_transaction = [&](const strings& keys, const char* value) {
    atomic.begin();
    for (const std::string& key : keys) (void)atomic.send({.topic = "t", .key = key, .value = value});
  };
  for (const char* key : {"a", "b", "c", "c"}) (void)plain.send("t", key, "old");
  in_transaction({"a", "d"}, "aborted");
  atomic.abort();
  in_transaction({"b", "c"}, "new");
  atomic.commit();
  in_transaction({"e", "f", "a"}, "aborted");
  atomic.abort();
  cluster.compact("t", 0);
  REQUIRE(cluster.records("t", 0).size() == 3);
  cluster.compact("t", 0);

  for (const bool committed : {true, false}) {
    // With one byte allowed a response holds one batch: an emptied one is all that it brings.
    for (const std::int32_t bytes : {1, 1 << 20}) {
      INFO("read_committed " << committed << ", bytes " << bytes);
      consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = committed};
      config.fetch_bytes_max = config.partition_fetch_bytes_max = bytes;
      REQUIRE(read_to_end(config, 0) == strings{"a=old", "b=new", "c=new"});
      REQUIRE(read_to_end(config, 1) == strings{"b=new", "c=new"});
    }
  }
}

TEST_CASE_METHOD(compacted_topic, "a log that is compacted while it is read gives the last record of each key") {
  const auto write = [&](int round) {
    for (const char* key : {"a", "b", "c"}) {
      cluster.append("t", 0, {{.key = key, .value = std::to_string(round)}, {.key = "all", .value = "x"}});
    }
  };
  for (int round = 0; round < 50; ++round) write(round);
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.fetch_bytes_max = config.partition_fetch_bytes_max = 500;
  config.prefetch_bytes_max = 500;
  config.poll_records_max = 1;
  consumer reader(config);
  reader.assign({{"t", 0, position::at(0)}});
  std::map<std::string, std::string> seen;
  std::int64_t before = -1;
  int polls = 0;
  while (!reader.is_at_end(compacted_partition)) {
    for (const record_view& one : reader.poll(30s)) {
      REQUIRE(one.offset() > before);
      before = one.offset();
      seen.insert_or_assign(one.key().str(), one.value().str());
    }
    if (++polls != 20) continue;
    cluster.compact("t", 0);
    write(50);
  }
  REQUIRE(seen == std::map<std::string, std::string>{{"a", "50"}, {"all", "x"}, {"b", "50"}, {"c", "50"}});
  // 50 rounds of six records, of which little was left behind the 20th.
  REQUIRE(polls < 100);
}

}  // namespace
}  // namespace kafka
