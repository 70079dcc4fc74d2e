// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/partitioners.hpp"

#include <algorithm>
#include <cstdint>
#include <random>
#include <string>

#include <kafka/partitioner.hpp>

#include "rdkafka/client.hpp"
#include "rdkafka/produce/producing.hpp"

namespace kafka::rdkafka {

namespace {

using choose = std::int32_t (*)(const rd_kafka_topic_t*, const void*, size_t, std::int32_t, void*, void*);

std::string_view key_of(const void* key, std::size_t size) noexcept {
  return key ? std::string_view(static_cast<const char*>(key), size) : std::string_view("");
}

std::uint32_t fnv1a(std::string_view text) noexcept {
  std::uint32_t hash = 0x811C9DC5U;
  for (const char letter : text) hash = (hash ^ static_cast<unsigned char>(letter)) * 0x01000193U;
  // The absolute value of the signed number, as other clients with this partitioner take it.
  return (hash & 0x80000000U) != 0 ? ~hash + 1 : hash;
}

choose partitioner_named(const std::string& name) noexcept {
  if (name == "random") return rd_kafka_msg_partitioner_random;
  if (name == "consistent") return rd_kafka_msg_partitioner_consistent;
  if (name == "murmur2") return rd_kafka_msg_partitioner_murmur2;
  if (name == "murmur2_random") return rd_kafka_msg_partitioner_murmur2_random;
  if (name == "fnv1a") return rd_kafka_msg_partitioner_fnv1a;
  if (name == "fnv1a_random") return rd_kafka_msg_partitioner_fnv1a_random;
  return rd_kafka_msg_partitioner_consistent_random;
}

}  // namespace

partitioner::partitioner(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic)
    : call_(topic.partitioner ? topic.partitioner : partitioner_named(topic.texts.get("partitioner"))),
      is_sticky_(conf.texts.number(conf.texts.is_set("sticky.partitioning.linger.ms") ? "sticky.partitioning.linger.ms"
                                                                                      : "linger.ms") > 0 &&
                 call_ != rd_kafka_msg_partitioner_consistent && call_ != rd_kafka_msg_partitioner_murmur2 &&
                 call_ != rd_kafka_msg_partitioner_fnv1a) {}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

int rd_kafka_topic_partition_available(const rd_kafka_topic_t* topic, int32_t partition) {
  return topic && producing::has_leader(*topic, partition) ? 1 : 0;
}
int32_t rd_kafka_msg_partitioner_random(const rd_kafka_topic_t* topic, const void*, size_t, int32_t count, void*,
                                        void*) {
  thread_local std::minstd_rand source{std::random_device()()};
  std::uniform_int_distribution<int32_t> any(0, std::max(count - 1, 0));
  int32_t out = any(source);
  for (int tries = 8; tries > 0 && rd_kafka_topic_partition_available(topic, out) == 0; --tries) out = any(source);
  return out;
}
int32_t rd_kafka_msg_partitioner_consistent(const rd_kafka_topic_t*, const void* key, size_t size, int32_t count, void*,
                                            void*) {
  return kafka::crc32_partition(key_of(key, size), count);
}
int32_t rd_kafka_msg_partitioner_consistent_random(const rd_kafka_topic_t* topic, const void* key, size_t size,
                                                   int32_t count, void* topic_opaque, void* message_opaque) {
  const auto call = size == 0 ? rd_kafka_msg_partitioner_random : rd_kafka_msg_partitioner_consistent;
  return call(topic, key, size, count, topic_opaque, message_opaque);
}
int32_t rd_kafka_msg_partitioner_murmur2(const rd_kafka_topic_t*, const void* key, size_t size, int32_t count, void*,
                                         void*) {
  return kafka::murmur2_partition(key_of(key, size), count);
}
int32_t rd_kafka_msg_partitioner_murmur2_random(const rd_kafka_topic_t* topic, const void* key, size_t size,
                                                int32_t count, void* topic_opaque, void* message_opaque) {
  const auto call = key ? rd_kafka_msg_partitioner_murmur2 : rd_kafka_msg_partitioner_random;
  return call(topic, key, size, count, topic_opaque, message_opaque);
}
int32_t rd_kafka_msg_partitioner_fnv1a(const rd_kafka_topic_t*, const void* key, size_t size, int32_t count, void*,
                                       void*) {
  return static_cast<int32_t>(fnv1a(key_of(key, size)) % static_cast<std::uint32_t>(count));
}
int32_t rd_kafka_msg_partitioner_fnv1a_random(const rd_kafka_topic_t* topic, const void* key, size_t size,
                                              int32_t count, void* topic_opaque, void* message_opaque) {
  const auto call = key ? rd_kafka_msg_partitioner_fnv1a : rd_kafka_msg_partitioner_random;
  return call(topic, key, size, count, topic_opaque, message_opaque);
}
