// SPDX-License-Identifier: Apache-2.0
// The shares of a parallel loop's partitions must not multiply its fetches.
#include <algorithm>
#include <atomic>
#include <cstddef>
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

}  // namespace
}  // namespace kafka
