// SPDX-License-Identifier: Apache-2.0
// RdKafka::Consumer.
#include <memory>
#include <string>

#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_handle.hpp"
#include "rdkafka/cpp/cpp_message.hpp"
#include "rdkafka/cpp/cpp_queue.hpp"

namespace kafka::rdkafka::cpp {

namespace {

/// The arguments of one consume_callback().
struct message_receiver {
  static void receive(rd_kafka_message_t* message, void* self) {
    const auto& to = *static_cast<const message_receiver*>(self);
    message_view view(*message, message_view::origin::consumed, *context_of(to.client).topics, to.topic);
    serve_callback(to.client, "consume_cb", [&] { to.callback->consume_cb(view, to.opaque); });
  }

  rd_kafka_t* client;
  RdKafka::Topic* topic;
  RdKafka::ConsumeCb* callback;
  void* opaque;
};

class simple_consumer final : public RdKafka::Consumer, public client_handle {
 public:
  ~simple_consumer() override { destroy(); }

  RdKafka::ErrorCode start(RdKafka::Topic* topic, int32_t partition, int64_t offset) override {
    return code_of_result(rd_kafka_consume_start(topic->c_ptr(), partition, offset));
  }
  RdKafka::ErrorCode start(RdKafka::Topic* topic, int32_t partition, int64_t offset, RdKafka::Queue* queue) override {
    return code_of_result(rd_kafka_consume_start_queue(topic->c_ptr(), partition, offset, c_queue_of(queue)));
  }
  RdKafka::ErrorCode stop(RdKafka::Topic* topic, int32_t partition) override {
    return code_of_result(rd_kafka_consume_stop(topic->c_ptr(), partition));
  }
  RdKafka::ErrorCode seek(RdKafka::Topic* topic, int32_t partition, int64_t offset, int timeout_ms) override {
    return code_of(rd_kafka_seek(topic->c_ptr(), partition, offset, timeout_ms));
  }

  RdKafka::Message* consume(RdKafka::Topic* topic, int32_t partition, int timeout_ms) override {
    return serving([&] { return result_of(rd_kafka_consume(topic->c_ptr(), partition, timeout_ms), topic); }).release();
  }
  RdKafka::Message* consume(RdKafka::Queue* queue, int timeout_ms) override {
    return serving([&] { return result_of(rd_kafka_consume_queue(c_queue_of(queue), timeout_ms), nullptr); }).release();
  }
  int consume_callback(RdKafka::Topic* topic, int32_t partition, int timeout_ms, RdKafka::ConsumeCb* callback,
                       void* opaque) override {
    message_receiver to{c_ptr(), topic, callback, opaque};
    return serving([&] {
      return rd_kafka_consume_callback(topic->c_ptr(), partition, timeout_ms, message_receiver::receive, &to);
    });
  }
  int consume_callback(RdKafka::Queue* queue, int timeout_ms, RdKafka::ConsumeCb* callback, void* opaque) override {
    message_receiver to{c_ptr(), nullptr, callback, opaque};
    return serving(
        [&] { return rd_kafka_consume_callback_queue(c_queue_of(queue), timeout_ms, message_receiver::receive, &to); });
  }

 private:
  std::unique_ptr<RdKafka::Message> result_of(rd_kafka_message_t* message, RdKafka::Topic* topic) const {
    return consumed(message, rd_kafka_last_error(), directory(), topic);
  }
};

}  // namespace

}  // namespace kafka::rdkafka::cpp

RdKafka::Consumer::~Consumer() = default;

RdKafka::Consumer* RdKafka::Consumer::create(const Conf* conf, std::string& errstr) {
  auto out = std::make_unique<kafka::rdkafka::cpp::simple_consumer>();
  return out->open(RD_KAFKA_CONSUMER, conf, errstr) ? out.release() : nullptr;
}

int64_t RdKafka::Consumer::OffsetTail(int64_t count) {
  return RD_KAFKA_OFFSET_TAIL(count);
}
