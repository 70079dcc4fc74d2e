// SPDX-License-Identifier: Apache-2.0
// Neither the shares of a parallel loop's partitions nor failed records must multiply a loop's fetches.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka {
namespace {

/// Writes batches of 1 KB records to the first `busy` of 500 partitions, and counts the fetches that reading takes.
std::ptrdiff_t fetches_for(int busy, int batches, int records) {
  fake_cluster cluster;
  cluster.create_topic("t", 500);
  const std::vector<fake_record> batch(static_cast<std::size_t>(records), {.value = std::string(1000, 'v')});
  for (int partition = 0; partition < busy; ++partition) {
    for (int count = 0; count < batches; ++count) cluster.append("t", partition, batch);
  }
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
  reader.assign_topics({"t"}, position::oldest());
  std::atomic<int> left = busy * batches * records;
  reader.run_parallel(2, [&](const record_view&) {
    if (--left == 0) reader.stop();
  });
  return std::ranges::count(cluster.requests(), api_key::fetch, &recorded_request::key);
}

TEST_CASE("idle partitions take nothing from the share of a busy one") {
  CHECK(fetches_for(1, 1000, 5) < 50);
}

TEST_CASE("batches above a partition's share do not arrive one in each fetch") {
  CHECK(fetches_for(300, 1, 50) < 50);
}

TEST_CASE("batches above the share do not arrive one in each fetch if each topic has another size") {
  constexpr int topics = 120;
  fake_cluster cluster;
  std::vector<std::string> names;
  for (int number = 0; number < topics; ++number) {
    cluster.create_topic(names.emplace_back("t" + std::to_string(number)));
    cluster.append(names.back(), 0, {{.value = std::string(static_cast<std::size_t>(100'000 + (1000 * number)), 'v')}});
  }
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
  reader.assign_topics(names, position::oldest());
  std::atomic<int> left = topics;
  reader.run_parallel(2, [&](const record_view&) {
    if (--left == 0) reader.stop();
  });
  CHECK(std::ranges::count(cluster.requests(), api_key::fetch, &recorded_request::key) < 20);
}

TEST_CASE("run fetches a backlog once, although records fail and it exceeds prefetch_bytes_max") {
  // In the second case, one batch of each partition is nearly all that may wait.
  const auto [partitions, batch_records] = GENERATE(table<int, int>({{6, 20}, {20, 300}}));
  CAPTURE(partitions);
  const int batch_count = 24'000 / batch_records;
  constexpr std::size_t value_bytes = 1000;
  fake_cluster cluster;
  cluster.create_topic("t", partitions);
  const std::vector<fake_record> batch(static_cast<std::size_t>(batch_records),
                                       {.value = std::string(value_bytes, 'v')});
  for (int count = 0; count < batch_count; ++count) cluster.append("t", count % partitions, batch);

  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.prefetch_bytes_max = 8U << 20U;
  config.on_failure.attempts = 10;
  consumer reader(config);
  reader.assign_topics({"t"}, position::oldest());
  int calls = 0;
  int left = batch_count * batch_records;
  const auto handle = [&](const record_view&) {
    if (++calls % 200 == 0) throw std::runtime_error("not now");
    if (--left == 0) reader.stop();
  };
  reader.run(handle, {}, [](const error&) {});

  std::uint64_t received = 0;
  for (const auto& [node, broker] : reader.metrics().brokers) received += broker.bytes_received;
  const std::uint64_t backlog_bytes = value_bytes * static_cast<std::size_t>(batch_count * batch_records);
  CHECK(received < backlog_bytes + (backlog_bytes / 10));
}

TEST_CASE("partitions whose records keep failing hold prefetch_bytes_max only briefly") {
  fake_cluster cluster;
  cluster.create_topic("t", 4);
  const std::vector<fake_record> batch(100, {.value = std::string(1000, 'v')});
  for (int count = 0; count < 30; ++count) cluster.append("t", count % 3, batch);

  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.prefetch_bytes_max = 1U << 20U;
  config.on_failure = {.attempts = 1000, .backoff_max = std::chrono::milliseconds(100)};
  consumer reader(config);
  reader.assign_topics({"t"}, position::oldest());
  std::optional<std::chrono::steady_clock::time_point> written_at;
  const auto handle = [&](const record_view& record) {
    if (record.partition() == 3) return reader.stop();
    if (!written_at) {
      written_at = std::chrono::steady_clock::now();
      cluster.append("t", 3, batch);
    }
    throw std::runtime_error("not now");
  };
  reader.run(handle, {}, [](const error&) {});
  CHECK(std::chrono::steady_clock::now() - written_at.value() < std::chrono::seconds(3));
}

}  // namespace
}  // namespace kafka
