// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/topics/hot_keys.hpp"

#include <random>
#include <string>

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

TEST_CASE("the bounds of hot keys contain their exact weights, also for keys that become hot after an eviction") {
  constexpr std::size_t key_count = 30'000;
  const unsigned weight_max = GENERATE(1U, 5000U);
  std::mt19937 random(weight_max);
  hot_keys sketch;
  std::vector<std::uint64_t> exact(key_count);
  std::uint64_t total = 0;
  for (std::size_t at = 0; at < 100'000; ++at) {
    const std::size_t number = at % 10 == 0 ? at / 5000 : random() % key_count;
    const std::uint64_t weight = 1 + random() % weight_max;
    const std::string key = std::to_string(number);
    sketch.add(hot_keys::hash_of(0, key), 0, 0, key, weight);
    exact[number] += weight;
    total += weight;
  }
  const hot_keys::ranking found = sketch.top(20);
  REQUIRE(found.keys.size() == 20);
  bool has_missed_weight = false;
  for (const hot_keys::entry& key : found.keys) {
    const std::size_t number = std::stoul(std::string(key.prefix()));
    CHECK(number < 20);
    CHECK(key.at_least <= exact[number]);
    CHECK(key.at_most >= exact[number]);
    CHECK(key.at_most - key.at_least <= 2 * total / hot_keys::capacity);
    has_missed_weight = has_missed_weight || key.at_least < exact[number];
  }
  CHECK(has_missed_weight);
  CHECK(found.others_at_most >= *std::max_element(exact.begin() + 20, exact.end()));
}

TEST_CASE("hot keys are exact up to the capacity, and none is named among more keys that occur once") {
  hot_keys sketch;
  const auto add = [&sketch](std::size_t number) {
    const std::string key = std::string(hot_keys::prefix_max, 'k') + std::to_string(number / 2);
    const auto partition = static_cast<std::int32_t>(number % 2);
    sketch.add(hot_keys::hash_of(partition, key), partition, 0, key, 1);
  };
  for (std::size_t number = 0; number < hot_keys::capacity; ++number) add(number);
  CHECK(sketch.top(SIZE_MAX).keys.size() == hot_keys::capacity);
  CHECK(sketch.top(1).others_at_most == 1);
  add(hot_keys::capacity);
  CHECK(sketch.top(1).keys.empty());
}

}  // namespace
}  // namespace kafka::cli
