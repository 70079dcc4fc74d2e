// SPDX-License-Identifier: Apache-2.0
// Vectors of TopicPartition, to and from the lists of the C API.
#pragma once

#include <vector>

#include "rdkafka/cpp/cpp_basics.hpp"

namespace kafka::rdkafka::cpp {

using partition_vector = std::vector<RdKafka::TopicPartition*>;
using partition_list = owned<rd_kafka_topic_partition_list_t>;

/// Deletes what `all` holds in the end, so a callback may take objects out or delete them itself.
struct owned_partitions {
  /// `from` may be null.
  explicit owned_partitions(const rd_kafka_topic_partition_list_t* from);
  owned_partitions(const owned_partitions&) = delete;
  owned_partitions& operator=(const owned_partitions&) = delete;
  ~owned_partitions() { RdKafka::TopicPartition::destroy(all); }

  partition_vector all;

 private:
  owned_partitions() = default;
};

[[nodiscard]] partition_list list_of(const partition_vector& partitions);
/// `from` must have been made by list_of(to).
void copy_results(const rd_kafka_topic_partition_list_t& from, const partition_vector& to);

/// Calls a C function that writes its results into a list.
template <class Call>
[[nodiscard]] RdKafka::ErrorCode with_results(const partition_vector& partitions, const Call& call) {
  const partition_list list = list_of(partitions);
  const rd_kafka_resp_err_t code = call(list.get());
  copy_results(*list, partitions);
  return code_of(code);
}

/// The same if a failure of the call leaves no results, so that it can be repeated with the same arguments.
template <class Call>
[[nodiscard]] RdKafka::ErrorCode with_results_of_success(const partition_vector& partitions, const Call& call) {
  const partition_list list = list_of(partitions);
  const rd_kafka_resp_err_t code = call(list.get());
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) copy_results(*list, partitions);
  return code_of(code);
}

}  // namespace kafka::rdkafka::cpp
