// SPDX-License-Identifier: Apache-2.0
#include "client/engine/consumer_arguments.hpp"

#include <cstddef>
#include <limits>
#include <string_view>

#include "base/syntax/utf8.hpp"

namespace kafka::client {

namespace {

/// The maximum size of a string in a request.
constexpr std::size_t string_bytes_max = std::numeric_limits<std::int16_t>::max();

error invalid(std::string why) {
  return {client_errc::invalid_argument, std::move(why)};
}

bool is_text(std::string_view text) {
  return text.size() <= string_bytes_max && is_utf8(text);
}

error check_topic(const std::string& topic) {
  if (topic.empty()) return invalid("the name of a topic is empty");
  if (!is_text(topic)) return invalid("the name of a topic is too long or is not valid UTF-8");
  return {};
}

error check_partition(const topic_partition& partition) {
  if (error bad = check_topic(partition.topic)) return bad;
  if (partition.partition < 0) return invalid(to_string(partition) + ": the partition number is negative");
  return {};
}

}  // namespace

error check_topics(const std::vector<std::string>& topics) {
  for (const std::string& topic : topics) {
    if (error bad = check_topic(topic)) return bad;
  }
  return {};
}

error check_partitions(std::span<const topic_partition> partitions) {
  for (const topic_partition& one : partitions) {
    if (error bad = check_partition(one)) return bad;
  }
  return {};
}

error check_position(const topic_partition& partition, position from) {
  if (error bad = check_partition(partition)) return bad;
  const bool is_offset = from.what() == position::kind::absolute;
  if (is_offset && from.value() < 0) {
    return invalid(to_string(partition) + ": invalid offset " + std::to_string(from.value()));
  }
  if (from.what() == position::kind::timestamp && from.value() < -1) {
    return invalid(to_string(partition) + ": invalid timestamp " + std::to_string(from.value()));
  }
  return {};
}

error positions_of(std::span<const group_offset> offsets, group::offsets::positions& out) {
  for (const group_offset& one : offsets) {
    if (error bad = check_partition(one.partition)) return bad;
    if (one.offset < 0) return invalid(to_string(one.partition) + ": invalid offset " + std::to_string(one.offset));
    if (!is_text(one.metadata))
      return invalid(to_string(one.partition) + ": the metadata is too long or is not valid UTF-8");
    out[one.partition] = {one.offset, one.leader_epoch, one.metadata};
  }
  return {};
}

group::offsets::positions ends_of(const records& processed) {
  group::offsets::positions out;
  group::offsets::positions::value_type* last = nullptr;
  for (const record_view& record : processed) {
    // Most records follow one of the same partition, and need no lookup.
    if (!last || last->first.partition != record.partition() || last->first.topic != record.topic())
      last = &*out.try_emplace(record.to_topic_partition()).first;
    last->second.offset = record.offset() + 1;
    last->second.leader_epoch = record.leader_epoch();
  }
  return out;
}

}  // namespace kafka::client
