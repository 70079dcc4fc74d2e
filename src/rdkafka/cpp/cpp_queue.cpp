// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_queue.hpp"

#include <memory>
#include <utility>

#include "rdkafka/cpp/cpp_callbacks.hpp"
#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_message.hpp"

namespace kafka::rdkafka::cpp {

namespace {

class queue_object final : public RdKafka::Queue {
 public:
  queue_object(owned<rd_kafka_queue_t> queue, std::shared_ptr<topic_directory> topics) noexcept
      : topics_(std::move(topics)), queue_(std::move(queue)) {}

  [[nodiscard]] rd_kafka_queue_t* get() const noexcept { return queue_.get(); }

  RdKafka::ErrorCode forward(RdKafka::Queue* to) override {
    rd_kafka_queue_forward(get(), c_queue_of(to));
    return RdKafka::ERR_NO_ERROR;
  }
  RdKafka::Message* consume(int timeout_ms) override {
    const auto next = [&] {
      return consumed(rd_kafka_consume_queue(get(), timeout_ms), RD_KAFKA_RESP_ERR__TIMED_OUT, topics_);
    };
    return serving(next).release();
  }
  int poll(int timeout_ms) override {
    return serving([&] { return rd_kafka_queue_poll_callback(get(), timeout_ms); });
  }
  void io_event_enable(int fd, const void* payload, size_t size) override {
    rd_kafka_queue_io_event_enable(get(), fd, payload, size);
  }

 private:
  std::shared_ptr<topic_directory> topics_;
  owned<rd_kafka_queue_t> queue_;
};

}  // namespace

RdKafka::Queue* new_queue(rd_kafka_queue_t* queue, const rd_kafka_t* client) {
  owned<rd_kafka_queue_t> reference(queue);
  return reference ? new queue_object(std::move(reference), context_of(client).topics) : nullptr;
}

rd_kafka_queue_t* c_queue_of(RdKafka::Queue* queue) noexcept {
  return queue ? static_cast<queue_object*>(queue)->get() : nullptr;
}

}  // namespace kafka::rdkafka::cpp

RdKafka::Queue::~Queue() = default;

RdKafka::Queue* RdKafka::Queue::create(Handle* client) {
  rd_kafka_t* const c_client = client ? client->c_ptr() : nullptr;
  return c_client ? kafka::rdkafka::cpp::new_queue(rd_kafka_queue_new(c_client), c_client) : nullptr;
}
