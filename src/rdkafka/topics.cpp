// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/topics.hpp"

#include <syslog.h>

#include <algorithm>

#include "rdkafka/client.hpp"
#include "rdkafka/config/settings.hpp"
#include "rdkafka/errors.hpp"
#include "rdkafka/produce/producing.hpp"

namespace kafka::rdkafka {

rd_kafka_topic_t& topic_table::find(std::string_view name, const rd_kafka_topic_conf_t* settings) {
  auto found = topics_.find(name);
  if (found == topics_.end()) found = topics_.try_emplace(std::string(name)).first;
  auto& all = found->second;
  if (!all.empty() && (!settings || all.back()->handles > 0)) return *all.back();
  const rd_kafka_topic_conf_t& wanted = settings ? *settings : defaults_;
  const auto same = std::ranges::find_if(all, [&](const auto& one) { return one->conf == wanted; });
  if (same == all.end()) return *all.emplace_back(new rd_kafka_topic_t{client_, *this, std::string(name), wanted});
  std::swap(*same, all.back());
  return *all.back();
}

rd_kafka_topic_t& topic_table::named(std::string_view name) {
  const std::lock_guard lock(mutex_);
  return find(name, nullptr);
}

rd_kafka_topic_t& topic_table::open(std::string_view name, const rd_kafka_topic_conf_t* settings) {
  const std::lock_guard lock(mutex_);
  rd_kafka_topic_t& out = find(name, settings);
  ++out.handles;
  if (handles_++ == 0) self_ = shared_from_this();
  return out;
}

void topic_table::close(rd_kafka_topic_t& topic) {
  std::shared_ptr<topic_table> last;
  const std::lock_guard lock(mutex_);
  if (topic.handles == 0) return;  // the topic of a message, which is not the application's to destroy
  --topic.handles;
  if (--handles_ == 0) last.swap(self_);
}

std::vector<rd_kafka_topic_t*> topic_table::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<rd_kafka_topic_t*> out;
  out.reserve(topics_.size());
  for (const auto& [name, versions] : topics_) out.push_back(versions.back().get());
  return out;
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

rd_kafka_topic_t* rd_kafka_topic_new(rd_kafka_t* client, const char* topic, rd_kafka_topic_conf_t* conf) {
  const std::unique_ptr<rd_kafka_topic_conf_t> owned(conf);
  constexpr std::size_t name_max = 512;
  if (!topic || std::string_view(topic).size() > name_max) return report(RD_KAFKA_RESP_ERR__INVALID_ARG), nullptr;
  rd_kafka_topic_t* out = nullptr;
  try {
    if (conf && client->producer) check_topic(*client->conf, *conf);
    out = &client->topics->open(topic, conf);
    // Brokers may create the topic when a producer asks for it, and programs rely on that.
    if (client->producer && !out->sender) client->producer->look_up(*out);
    return out;
  } catch (const std::exception& wrong) {
    rd_kafka_topic_destroy(out);
    client->log(LOG_ERR, "TOPICCONF", std::string(topic) + ": " + wrong.what());
    return report(RD_KAFKA_RESP_ERR__INVALID_ARG), nullptr;
  }
}
void rd_kafka_topic_destroy(rd_kafka_topic_t* topic) {
  if (topic) topic->table.close(*topic);
}
const char* rd_kafka_topic_name(const rd_kafka_topic_t* topic) {
  return topic ? topic->name.c_str() : "";
}
void* rd_kafka_topic_opaque(const rd_kafka_topic_t* topic) {
  return topic->conf.opaque;
}
rd_kafka_topic_conf_t* rd_kafka_default_topic_conf_dup(rd_kafka_t* client) {
  return new rd_kafka_topic_conf_t(client->topics->defaults());
}
