// SPDX-License-Identifier: Apache-2.0
// How a seed chooses the rules of its clients. No choice takes a number from the simulation's own random source.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "sim/seeds.hpp"
#include "support/rule_sets.hpp"

namespace kafka::test {

/// Even seeds have librdkafka's rules. A seed that once failed runs with both sets.
inline std::vector<std::pair<std::uint64_t, rule_set>> with_rules(const seeds& tried) {
  std::vector<std::pair<std::uint64_t, rule_set>> out;
  for (const std::uint64_t seed : tried) {
    if (seed % 2 != 0 || tried.once_failed(seed)) out.emplace_back(seed, rule_set::native);
    if (seed % 2 == 0 || tried.once_failed(seed)) out.emplace_back(seed, rule_set::librdkafka);
  }
  return out;
}

/// Varies the rules that librdkafka's properties set, except stops_at_gap, which ends the producer.
inline client::produce_rules produce_rules_of(rule_set rules, std::uint64_t seed) {
  client::produce_rules out = produce_rules_of(rules);
  if (rules == rule_set::native) return out;
  random_source random(~seed);
  out.keeps_uncompressed = random.below(2) == 0;
  if (random.below(2) == 0) out.batch_records_max = 1 + static_cast<std::int32_t>(random.below(5));
  return out;
}

/// Varies the rules that librdkafka's properties set.
inline client::consumer_rules consumer_rules_of(rule_set rules, std::uint64_t seed) {
  client::consumer_rules out = consumer_rules_of(rules);
  if (rules == rule_set::native) return out;
  random_source random(~seed);
  out.checks_crcs = random.below(2) == 0;
  if (random.below(4) != 0) out.fetch_error_backoff = std::chrono::milliseconds(100 * random.below(11));
  return out;
}

}  // namespace kafka::test
