// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/handle/topics.hpp"

#include <algorithm>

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
