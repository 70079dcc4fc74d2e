// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_topics.hpp"

#include <memory>
#include <utility>

#include "rdkafka/cpp/cpp_callbacks.hpp"
#include "rdkafka/cpp/cpp_exceptions.hpp"

namespace kafka::rdkafka::cpp {

namespace {

class topic_view : public RdKafka::Topic {
 public:
  explicit topic_view(rd_kafka_topic_t* topic) noexcept : topic_(topic) {}

  std::string name() const final { return rd_kafka_topic_name(topic_); }
  bool partition_available(int32_t partition) const final {
    return rd_kafka_topic_partition_available(topic_, partition) != 0;
  }
  RdKafka::ErrorCode offset_store(int32_t partition, int64_t offset) final {
    return code_of(rd_kafka_offset_store(topic_, partition, offset));
  }
  rd_kafka_topic_t* c_ptr() final { return topic_; }

 private:
  rd_kafka_topic_t* topic_;
};

class topic_object final : public topic_view {
 public:
  topic_object(owned<rd_kafka_topic_t> topic, std::shared_ptr<topic_directory> directory, topic_entry& entry)
      : topic_view(topic.get()), directory_(std::move(directory)), entry_(entry), reference_(std::move(topic)) {
    const std::lock_guard lock(entry_.mutex);
    entry_.objects.push_back(this);
  }
  ~topic_object() override {
    const std::lock_guard lock(entry_.mutex);
    std::erase(entry_.objects, this);
  }

 private:
  std::shared_ptr<topic_directory> directory_;
  topic_entry& entry_;
  owned<rd_kafka_topic_t> reference_;
};

int32_t choose_partition(const rd_kafka_topic_t* topic, const void* key, size_t key_size, int32_t count, void* opaque,
                         void* message_opaque) {
  const auto& entry = *static_cast<const topic_entry*>(opaque);
  try {
    const std::shared_lock lock(entry.mutex);
    // A message that has waited for metadata may outlive its Topic.
    const topic_view substitute(const_cast<rd_kafka_topic_t*>(topic));
    const RdKafka::Topic* const object = entry.objects.empty() ? &substitute : entry.objects.front();
    if (!entry.callbacks.by_string)
      return entry.callbacks.by_pointer->partitioner_cb(object, key, key_size, count, message_opaque);
    const std::string text = key ? std::string(static_cast<const char*>(key), key_size) : std::string();
    return entry.callbacks.by_string->partitioner_cb(object, &text, count, message_opaque);
  } catch (...) {
    log_exception(nullptr, "partitioner_cb");
    return RD_KAFKA_PARTITION_UA;
  }
}

void install_partitioner(const topic_settings& settings, topic_entry& entry) {
  if (!settings.callbacks.by_string && !settings.callbacks.by_pointer) return;
  rd_kafka_topic_conf_set_opaque(settings.conf.get(), &entry);
  rd_kafka_topic_conf_set_partitioner_cb(settings.conf.get(), choose_partition);
  // The partitioner of deleted objects may be gone, too.
  const std::lock_guard lock(entry.mutex);
  const bool has_one = entry.callbacks.by_string || entry.callbacks.by_pointer;
  if (!has_one || entry.objects.empty()) entry.callbacks = settings.callbacks;
}

}  // namespace

topic_entry& topic_directory::named(const std::string& name) {
  const std::lock_guard lock(mutex_);
  return entries_[name];
}

RdKafka::Topic* topic_directory::object_for(std::string_view name) const {
  std::unique_lock searching(mutex_);
  const auto found = entries_.find(name);
  if (found == entries_.end()) return nullptr;
  const topic_entry& entry = found->second;
  searching.unlock();
  const std::shared_lock lock(entry.mutex);
  return entry.objects.empty() ? nullptr : entry.objects.front();
}

}  // namespace kafka::rdkafka::cpp

const int32_t RdKafka::Topic::PARTITION_UA = RD_KAFKA_PARTITION_UA;
const int64_t RdKafka::Topic::OFFSET_BEGINNING = RD_KAFKA_OFFSET_BEGINNING;
const int64_t RdKafka::Topic::OFFSET_END = RD_KAFKA_OFFSET_END;
const int64_t RdKafka::Topic::OFFSET_STORED = RD_KAFKA_OFFSET_STORED;
const int64_t RdKafka::Topic::OFFSET_INVALID = RD_KAFKA_OFFSET_INVALID;

RdKafka::Topic::~Topic() = default;

RdKafka::Topic* RdKafka::Topic::create(Handle* client, const std::string& name, const Conf* conf, std::string& errstr) {
  using namespace kafka::rdkafka::cpp;
  rd_kafka_t* const c_client = client ? client->c_ptr() : nullptr;
  if (!c_client) return errstr = "a topic needs a client of this library", nullptr;
  topic_settings settings = conf ? copy_for_topic(*conf, errstr) : topic_settings();
  if (conf && !settings.conf) return nullptr;
  const std::shared_ptr<topic_directory>& directory = context_of(c_client).topics;
  topic_entry& entry = directory->named(name);
  install_partitioner(settings, entry);
  owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(c_client, name.c_str(), settings.conf.release()));
  if (!topic) return errstr = rd_kafka_err2str(rd_kafka_last_error()), nullptr;
  return new topic_object(std::move(topic), directory, entry);
}
