// SPDX-License-Identifier: Apache-2.0
// The metadata of a cluster, and of a group's member.
#pragma once

#include <utility>

#include "rdkafka/cpp/cpp_basics.hpp"

namespace kafka::rdkafka::cpp {

[[nodiscard]] RdKafka::Metadata* new_metadata(owned<const rd_kafka_metadata_t> from);

struct group_metadata final : RdKafka::ConsumerGroupMetadata {
  explicit group_metadata(owned<rd_kafka_consumer_group_metadata_t> from) noexcept : group(std::move(from)) {}

  owned<rd_kafka_consumer_group_metadata_t> group;
};

}  // namespace kafka::rdkafka::cpp
