// SPDX-License-Identifier: Apache-2.0
// What an application compiles as C++11: the C++ header first, then the C header, and mocks.
#include <librdkafka/rdkafkacpp.h>

#include <librdkafka/rdkafka.h>

#include "cpp_mocks.hpp"

namespace mocks {

namespace {

template <class Interface, class Mock, class Call>
std::string function_behind(const Call& call) {
  Mock mock;
  try {
    call(static_cast<Interface&>(mock));
  } catch (const called& thrown) {
    return thrown.function + ' ';
  }
  return "none ";
}

}  // namespace

std::string call_one_function_of_each() {
  const group_metadata_mock without_functions;
  return function_behind<Error, error_mock>([](Error& one) { one.code(); }) +
         function_behind<Event, event_mock>([](Event& one) { one.fac(); }) +
         function_behind<Conf, conf_mock>([](Conf& one) { one.dump(); }) +
         function_behind<TopicPartition, topic_partition_mock>([](TopicPartition& one) { one.offset(); }) +
         function_behind<Topic, topic_mock>([](Topic& one) { one.name(); }) +
         function_behind<Headers, headers_mock>([](Headers& one) { one.get_all(); }) +
         function_behind<Message, message_mock>([](Message& one) { one.len(); }) +
         function_behind<Queue, queue_mock>([](Queue& one) { one.poll(0); }) +
         function_behind<BrokerMetadata, broker_metadata_mock>([](BrokerMetadata& one) { one.host(); }) +
         function_behind<PartitionMetadata, partition_metadata_mock>([](PartitionMetadata& one) { one.isrs(); }) +
         function_behind<TopicMetadata, topic_metadata_mock>([](TopicMetadata& one) { one.topic(); }) +
         function_behind<Metadata, metadata_mock>([](Metadata& one) { one.brokers(); }) +
         function_behind<KafkaConsumer, kafka_consumer_mock>([](KafkaConsumer& one) { one.commitSync(); }) +
         function_behind<Consumer, consumer_mock>([](Consumer& one) { one.outq_len(); }) +
         function_behind<Producer, producer_mock>([](Producer& one) { one.flush(0); });
}

}  // namespace mocks
