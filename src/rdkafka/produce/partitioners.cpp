// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/partitioners.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <random>
#include <string>

#include <kafka/partitioner.hpp>

#include "base/fnv1a.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/produce/sent_messages.hpp"
#include "rdkafka/system/cancellation.hpp"
#include "system/random.hpp"

namespace kafka::rdkafka {

namespace {

using partition_function = std::int32_t (*)(const rd_kafka_topic_t*, const void*, size_t, std::int32_t, void*, void*);

std::string_view key_of(const void* key, std::size_t size) noexcept {
  return key ? std::string_view(static_cast<const char*>(key), size) : std::string_view("");
}

std::uint32_t fnv1a(std::string_view text) noexcept {
  const std::uint32_t hash = fnv1a_32(text);
  // The absolute value of the signed number, as other clients with this partitioner take it.
  return (hash & 0x80000000U) != 0 ? ~hash + 1 : hash;
}

partition_function partitioner_named(const std::string& name) noexcept {
  if (name == "random") return rd_kafka_msg_partitioner_random;
  if (name == "consistent") return rd_kafka_msg_partitioner_consistent;
  if (name == "murmur2") return rd_kafka_msg_partitioner_murmur2;
  if (name == "murmur2_random") return rd_kafka_msg_partitioner_murmur2_random;
  if (name == "fnv1a") return rd_kafka_msg_partitioner_fnv1a;
  if (name == "fnv1a_random") return rd_kafka_msg_partitioner_fnv1a_random;
  return rd_kafka_msg_partitioner_consistent_random;
}

std::int64_t sticky_ms(const property_texts& texts, partition_function call) {
  if (call == rd_kafka_msg_partitioner_consistent || call == rd_kafka_msg_partitioner_murmur2 ||
      call == rd_kafka_msg_partitioner_fnv1a)
    return 0;
  return texts.is_set("sticky.partitioning.linger.ms") ? texts.number("sticky.partitioning.linger.ms")
                                                       : 2 * texts.number("linger.ms");
}

struct sticky_choice {
  std::atomic<std::int32_t> partition{-1};
  std::atomic<std::int64_t> chosen_at_us{0};
};

}  // namespace

client::declared_topic::partitioner partitioner_of(const rd_kafka_conf_t& conf, const rd_kafka_topic_t& topic) {
  const partition_function call =
      topic.conf.partitioner ? topic.conf.partitioner : partitioner_named(topic.conf.texts.get("partitioner"));
  return [&topic, call, sticky_us = sticky_ms(conf.texts, call) * 1000, sticky = std::make_shared<sticky_choice>()](
             const message& record, const client::record_note& note, const client::declared_topic::queue_list& all) {
    const auto count = static_cast<std::int32_t>(all.size());
    const sent_message sent = sent_message::in(note);
    const bytes_view key = record.key;
    const bool has_key = !key.is_null() && (!key.empty() || call != rd_kafka_msg_partitioner_consistent_random);
    if (has_key || sticky_us == 0) {
      std::optional<deferred_cancellation> whole;
      if (topic.conf.partitioner) whole.emplace();
      return call(&topic, key.is_null() ? nullptr : key.data(), key.size(), count, topic.conf.opaque, sent.opaque);
    }
    std::int32_t out = sticky->partition.load(std::memory_order_relaxed);
    // The wall clock may go back.
    const bool is_recent =
        std::abs(sent.produced_us - sticky->chosen_at_us.load(std::memory_order_relaxed)) < sticky_us;
    if (is_recent && out >= 0 && out < count && all[static_cast<std::size_t>(out)]->has_leader()) return out;
    out = rd_kafka_msg_partitioner_random(&topic, nullptr, 0, count, nullptr, nullptr);
    sticky->partition.store(out, std::memory_order_relaxed);
    sticky->chosen_at_us.store(sent.produced_us, std::memory_order_relaxed);
    return out;
  };
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

int rd_kafka_topic_partition_available(const rd_kafka_topic_t* topic, int32_t partition) {
  const kafka::client::declared_topic* const declared = topic ? topic->sender.load() : nullptr;
  const kafka::client::accumulator::queue* const queue = declared ? declared->queue_of(partition) : nullptr;
  return queue && queue->has_leader() ? 1 : 0;
}
int32_t rd_kafka_msg_partitioner_random(const rd_kafka_topic_t* topic, const void*, size_t, int32_t count, void*,
                                        void*) {
  thread_local std::minstd_rand source{kafka::system::random_number<std::uint32_t>()};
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
