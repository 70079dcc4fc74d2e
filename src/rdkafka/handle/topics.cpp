// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/handle/topics.hpp"

namespace kafka::rdkafka {

rd_kafka_topic_t& topic_table::find_or_make(std::string_view name, const rd_kafka_topic_conf_t& settings) {
  if (const auto found = topics_.find(name); found != topics_.end()) return *found->second;
  std::unique_ptr<rd_kafka_topic_t> made(new rd_kafka_topic_t{client_, *this, std::string(name), settings});
  return *topics_.emplace(name, std::move(made)).first->second;
}

rd_kafka_topic_t* topic_table::find(std::string_view name) const {
  const std::lock_guard lock(mutex_);
  const auto found = topics_.find(name);
  return found == topics_.end() ? nullptr : found->second.get();
}

rd_kafka_topic_t& topic_table::named(std::string_view name) {
  const std::lock_guard lock(mutex_);
  return find_or_make(name, defaults_);
}

rd_kafka_topic_t& topic_table::open(std::string_view name, const rd_kafka_topic_conf_t* settings) {
  const std::lock_guard lock(mutex_);
  rd_kafka_topic_t& out = find_or_make(name, settings ? *settings : defaults_);
  ++out.handles;
  if (handles_++ == 0) self_ = shared_from_this();
  return out;
}

void topic_table::close(rd_kafka_topic_t& topic) {
  if (origin_.is_inherited()) return;  // a thread of the parent may have held the lock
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
  for (const auto& [name, topic] : topics_) out.push_back(topic.get());
  return out;
}

}  // namespace kafka::rdkafka
