// SPDX-License-Identifier: Apache-2.0
// Calls each handle of librdkafka.so.1 from several threads.
#include <librdkafka/rdkafka.h>

#include <map>
#include <memory>

#include "races/rounds.hpp"

namespace kafka::test::races {
namespace {

using handle = std::unique_ptr<rd_kafka_t, decltype(&rd_kafka_destroy)>;

void check_delivery(rd_kafka_t*, const rd_kafka_message_t* report, void* play) {
  static_cast<round*>(play)->require(!report->err, rd_kafka_err2str(report->err));
}

handle new_handle(round& play, rd_kafka_type_t type, std::map<std::string, std::string> properties) {
  properties["bootstrap.servers"] = play.brokers;
  properties["statistics.interval.ms"] = "50";
  properties["allow.auto.create.topics"] = "true";
  if (play.has_tls()) {
    properties["security.protocol"] = "SSL";
    properties["ssl.ca.location"] = play.ca;
    properties["message.max.bytes"] = std::to_string(2 * round::huge_bytes);
  }
  char reason[512] = "";
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (const auto& [name, value] : properties)
    play.require(rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason, sizeof reason) == RD_KAFKA_CONF_OK,
                 reason);
  rd_kafka_conf_set_opaque(conf, &play);
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t*, int, const char*, const char*) {});
  rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char*, std::size_t, void*) { return 0; });
  if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(conf, check_delivery);
  handle client(rd_kafka_new(type, conf, reason, sizeof reason), rd_kafka_destroy);
  play.require(client != nullptr, reason);
  return client;
}

void produce_messages(round& play) {
  constexpr std::array codecs{"none", "gzip", "lz4", "zstd"};
  const handle client = new_handle(play, RD_KAFKA_PRODUCER,
                                   {{"compression.type", codecs.at(play.choose("codec", codecs.size()))},
                                    {"enable.idempotence", play.choose("idempotence", 2) == 0 ? "true" : "false"},
                                    {"linger.ms", std::to_string(10 * play.choose("linger", 3))},
                                    {"queue.buffering.max.messages", play.choose("queue", 2) == 0 ? "300" : "100000"},
                                    {"batch.size", "64000"}});
  const std::jthread reporter([&] { play.watch([&] { rd_kafka_poll(client.get(), 5); }); });
  round::send_all([&](std::size_t index) {
    const std::string key = std::to_string(index);
    std::string value = play.value(index);
    rd_kafka_topic_t* topic = rd_kafka_topic_new(client.get(), play.name.c_str(), nullptr);
    const int result = rd_kafka_produce(topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK,
                                        value.data(), value.size(), key.data(), key.size(), nullptr);
    play.require(result == 0, "a message was rejected");
    rd_kafka_topic_destroy(topic);
    if (index == round::record_count / 2) rd_kafka_flush(client.get(), 10);
  });
  play.require(!rd_kafka_flush(client.get(), 60'000), "the flush has timed out");
}

/// These calls may fail, because of a rebalance or a stopped node.
void steer(rd_kafka_t* client, const rd_kafka_message_t& last, unsigned count) {
  rd_kafka_topic_partition_list_t* partitions = nullptr;
  if (count % 100 != 0 || rd_kafka_assignment(client, &partitions)) return;
  rd_kafka_position(client, partitions);
  rd_kafka_commit(client, nullptr, /*async=*/count % 200 == 0);
  if (count == 100) rd_kafka_seek(last.rkt, last.partition, RD_KAFKA_OFFSET_BEGINNING, 0);
  if (count == 300) {
    std::int64_t low = 0;
    std::int64_t high = 0;
    rd_kafka_pause_partitions(client, partitions);
    rd_kafka_query_watermark_offsets(client, rd_kafka_topic_name(last.rkt), last.partition, &low, &high, 100);
    rd_kafka_resume_partitions(client, partitions);
  }
  rd_kafka_topic_partition_list_destroy(partitions);
}

void poll_messages(round& play, rd_kafka_t* client) {
  for (unsigned count = 0; !play.is_complete();) {
    rd_kafka_message_t* next = rd_kafka_consumer_poll(client, 20);
    if (!next) continue;
    if (!next->err) {
      play.receive({static_cast<const char*>(next->key), next->key_len},
                   {static_cast<const char*>(next->payload), next->len});
      steer(client, *next, ++count);
    }
    rd_kafka_message_destroy(next);
  }
}

void play_with_handles(round& play) {
  const std::jthread sender(produce_messages, std::ref(play));
  const handle client = new_handle(play, RD_KAFKA_CONSUMER,
                                   {{"group.id", play.name},
                                    {"group.protocol", play.choose("protocol", 2) == 0 ? "classic" : "consumer"},
                                    {"auto.offset.reset", "earliest"},
                                    {"auto.commit.interval.ms", "20"}});
  rd_kafka_poll_set_consumer(client.get());
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, play.name.c_str(), RD_KAFKA_PARTITION_UA);
  play.require(!rd_kafka_subscribe(client.get(), topics), "the subscription was rejected");
  rd_kafka_topic_partition_list_destroy(topics);
  {
    const std::jthread other(poll_messages, std::ref(play), client.get());
    poll_messages(play, client.get());
  }
  rd_kafka_consumer_close(client.get());
}

}  // namespace
}  // namespace kafka::test::races

int main(int argc, char** argv) {
  return kafka::test::races::play_rounds(argc, argv, kafka::test::races::play_with_handles);
}
