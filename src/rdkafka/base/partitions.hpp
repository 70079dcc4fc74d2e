// SPDX-License-Identifier: Apache-2.0
// Lists of partitions with offsets, in the layout that C programs read and write.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/consumer.hpp>
#include <kafka/group.hpp>
#include <kafka/types.hpp>

struct rd_kafka_consumer_group_metadata_s : kafka::group_metadata {};

namespace kafka::rdkafka {

struct list_deleter {
  void operator()(rd_kafka_topic_partition_list_t* list) const noexcept { rd_kafka_topic_partition_list_destroy(list); }
};
using list_ptr = std::unique_ptr<rd_kafka_topic_partition_list_t, list_deleter>;

/// Null: none.
[[nodiscard]] inline std::span<rd_kafka_topic_partition_t> entries_of(
    const rd_kafka_topic_partition_list_t* list) noexcept {
  return list ? std::span(list->elems, static_cast<std::size_t>(list->cnt)) : std::span<rd_kafka_topic_partition_t>();
}

/// An entry, appended to the list; its offset is RD_KAFKA_OFFSET_INVALID.
rd_kafka_topic_partition_t& add(rd_kafka_topic_partition_list_t& list, const topic_partition& what);
[[nodiscard]] list_ptr list_of(const std::vector<topic_partition>& partitions);
[[nodiscard]] list_ptr list_of(std::span<const group_offset> offsets);
[[nodiscard]] list_ptr copy_of(const rd_kafka_topic_partition_list_t* list);

[[nodiscard]] topic_partition partition_of(const rd_kafka_topic_partition_t& entry);
/// Null: none.
[[nodiscard]] std::vector<topic_partition> partitions_of(const rd_kafka_topic_partition_list_t* list);
/// The offset, with its epoch and metadata.
[[nodiscard]] group_offset offset_of(const rd_kafka_topic_partition_t& entry);
void set_metadata(rd_kafka_topic_partition_t& entry, std::string_view text);

}  // namespace kafka::rdkafka
