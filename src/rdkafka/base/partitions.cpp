// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/base/partitions.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

#include "rdkafka/base/errors.hpp"

namespace kafka::rdkafka {

namespace {

void clear(rd_kafka_topic_partition_t& entry) noexcept {
  std::free(entry.topic);
  std::free(entry.metadata);
}

void copy(const rd_kafka_topic_partition_t& from, rd_kafka_topic_partition_t& to) {
  to.offset = from.offset;
  to.opaque = from.opaque;
  to.err = from.err;
  if (from.metadata) set_metadata(to, {static_cast<const char*>(from.metadata), from.metadata_size});
  to._private = from._private;
}

int index_of(const rd_kafka_topic_partition_list_t& list, const char* topic, int32_t partition) {
  for (int index = 0; index < list.cnt; ++index) {
    const rd_kafka_topic_partition_t& one = list.elems[index];
    if (one.partition == partition && std::strcmp(one.topic, topic) == 0) return index;
  }
  return -1;
}

}  // namespace

rd_kafka_topic_partition_t& add(rd_kafka_topic_partition_list_t& list, const topic_partition& what) {
  return *rd_kafka_topic_partition_list_add(&list, what.topic.c_str(), what.partition);
}

list_ptr list_of(const std::vector<topic_partition>& partitions) {
  list_ptr out(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (const topic_partition& one : partitions) add(*out, one);
  return out;
}

list_ptr list_of(std::span<const group_offset> offsets) {
  list_ptr out(rd_kafka_topic_partition_list_new(static_cast<int>(offsets.size())));
  for (const group_offset& one : offsets) {
    rd_kafka_topic_partition_t& entry = add(*out, one.partition);
    entry.offset = one.offset;
    rd_kafka_topic_partition_set_leader_epoch(&entry, one.leader_epoch);
    if (!one.metadata.empty()) set_metadata(entry, one.metadata);
  }
  return out;
}

list_ptr copy_of(const rd_kafka_topic_partition_list_t* list) {
  return list_ptr(list ? rd_kafka_topic_partition_list_copy(list) : nullptr);
}

topic_partition partition_of(const rd_kafka_topic_partition_t& entry) {
  return {entry.topic, entry.partition};
}

std::vector<topic_partition> partitions_of(const rd_kafka_topic_partition_list_t* list) {
  std::vector<topic_partition> out;
  if (!list) return out;
  out.reserve(static_cast<std::size_t>(list->cnt));
  for (int index = 0; index < list->cnt; ++index) out.push_back(partition_of(list->elems[index]));
  return out;
}

group_offset offset_of(const rd_kafka_topic_partition_t& entry) {
  group_offset out;
  out.partition = partition_of(entry);
  out.offset = entry.offset;
  out.leader_epoch = rd_kafka_topic_partition_get_leader_epoch(&entry);
  if (entry.metadata) out.metadata.assign(static_cast<const char*>(entry.metadata), entry.metadata_size);
  return out;
}

void set_metadata(rd_kafka_topic_partition_t& entry, std::string_view text) {
  std::free(entry.metadata);
  entry.metadata = copy_text(text);
  entry.metadata_size = text.size();
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

void rd_kafka_topic_partition_destroy(rd_kafka_topic_partition_t* entry) {
  if (!entry) return;
  clear(*entry);
  std::free(entry);
}
// The bits of `_private` are the leader epoch plus one, so that a zeroed entry has none.
void rd_kafka_topic_partition_set_leader_epoch(rd_kafka_topic_partition_t* entry, int32_t leader_epoch) {
  if (!entry->_private && leader_epoch < 0) return;
  entry->_private = std::bit_cast<void*>(std::uintptr_t{static_cast<std::uint32_t>(leader_epoch) + 1U});
}
int32_t rd_kafka_topic_partition_get_leader_epoch(const rd_kafka_topic_partition_t* entry) {
  return static_cast<std::int32_t>(std::bit_cast<std::uintptr_t>(entry->_private) - 1U);
}

rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_new(int size) {
  auto* const out =
      static_cast<rd_kafka_topic_partition_list_t*>(std::calloc(1, sizeof(rd_kafka_topic_partition_list_t)));
  if (out && size > 0) {
    out->elems = static_cast<rd_kafka_topic_partition_t*>(
        std::calloc(static_cast<std::size_t>(size), sizeof(rd_kafka_topic_partition_t)));
    out->size = out->elems ? size : 0;
  }
  return out;
}
void rd_kafka_topic_partition_list_destroy(rd_kafka_topic_partition_list_t* list) {
  if (!list) return;
  for (int index = 0; index < list->cnt; ++index) clear(list->elems[index]);
  std::free(list->elems);
  std::free(list);
}
rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_add(rd_kafka_topic_partition_list_t* list, const char* topic,
                                                              int32_t partition) {
  if (list->cnt == list->size) {
    const int size = std::max(list->size * 2, 32);
    list->elems = static_cast<rd_kafka_topic_partition_t*>(
        std::realloc(list->elems, static_cast<std::size_t>(size) * sizeof(rd_kafka_topic_partition_t)));
    list->size = size;
  }
  rd_kafka_topic_partition_t& out = list->elems[list->cnt++];
  out = {};
  out.topic = copy_text(topic);
  out.partition = partition;
  out.offset = RD_KAFKA_OFFSET_INVALID;
  return &out;
}
void rd_kafka_topic_partition_list_add_range(rd_kafka_topic_partition_list_t* list, const char* topic, int32_t first,
                                             int32_t last) {
  for (int32_t partition = first; partition <= last; ++partition) {
    rd_kafka_topic_partition_list_add(list, topic, partition);
  }
}
int rd_kafka_topic_partition_list_del(rd_kafka_topic_partition_list_t* list, const char* topic, int32_t partition) {
  return rd_kafka_topic_partition_list_del_by_idx(list, index_of(*list, topic, partition));
}
int rd_kafka_topic_partition_list_del_by_idx(rd_kafka_topic_partition_list_t* list, int index) {
  if (index < 0 || index >= list->cnt) return 0;
  clear(list->elems[index]);
  std::copy(list->elems + index + 1, list->elems + list->cnt, list->elems + index);
  --list->cnt;
  return 1;
}
rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_copy(const rd_kafka_topic_partition_list_t* from) {
  rd_kafka_topic_partition_list_t* const out = rd_kafka_topic_partition_list_new(from->cnt);
  for (int index = 0; index < from->cnt; ++index) {
    const rd_kafka_topic_partition_t& one = from->elems[index];
    copy(one, *rd_kafka_topic_partition_list_add(out, one.topic, one.partition));
  }
  return out;
}
rd_kafka_resp_err_t rd_kafka_topic_partition_list_set_offset(rd_kafka_topic_partition_list_t* list, const char* topic,
                                                             int32_t partition, int64_t offset) {
  rd_kafka_topic_partition_t* const found = rd_kafka_topic_partition_list_find(list, topic, partition);
  if (!found) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  found->offset = offset;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_find(const rd_kafka_topic_partition_list_t* list,
                                                               const char* topic, int32_t partition) {
  const int index = index_of(*list, topic, partition);
  return index < 0 ? nullptr : &list->elems[index];
}
void rd_kafka_topic_partition_list_sort(rd_kafka_topic_partition_list_t* list,
                                        int (*compare)(const void*, const void*, void*), void* opaque) {
  std::sort(list->elems, list->elems + list->cnt, [&](const auto& left, const auto& right) {
    if (compare) return compare(&left, &right, opaque) < 0;
    const int topics = std::strcmp(left.topic, right.topic);
    return topics != 0 ? topics < 0 : left.partition < right.partition;
  });
}
