// SPDX-License-Identifier: Apache-2.0
// The two sets of rules that a simulated client can follow.
#pragma once

#include <chrono>
#include <cstdint>

#include "rdkafka/cluster/core_rules.hpp"

namespace kafka::test {

/// The rules of the C++ API, or those of librdkafka's API.
enum class rule_set : std::uint8_t { native, librdkafka };

inline const char* rules_name(rule_set rules) {
  return rules == rule_set::native ? "the rules of the C++ API" : "librdkafka's rules";
}

/// For librdkafka: with the default properties and a delivery callback.
inline client::produce_rules produce_rules_of(rule_set rules) {
  if (rules == rule_set::native) return {};
  client::produce_rules out = rdkafka::fixed_produce_rules;
  out.keeps_uncompressed = true;
  out.batch_records_max = 10'000;
  out.missing_topic_max = std::chrono::seconds(30);
  return out;
}

/// For librdkafka: with the default properties.
inline client::consumer_rules consumer_rules_of(rule_set rules) {
  return rules == rule_set::native ? client::consumer_rules() : rdkafka::fixed_consumer_rules;
}

}  // namespace kafka::test
