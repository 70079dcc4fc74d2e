// SPDX-License-Identifier: Apache-2.0
// Sends a record to a mock cluster through librdkafka's C++ API.
#include <librdkafka/rdkafka_mock.h>
#include <librdkafka/rdkafkacpp.h>

#include <memory>
#include <string>

static_assert(__cplusplus == 201703L, "the library has changed the project's standard");

namespace {

struct report final : RdKafka::DeliveryReportCb {
  void dr_cb(RdKafka::Message& message) override { delivered = message.err() == RdKafka::ERR_NO_ERROR; }
  bool delivered = false;
};

}  // namespace

int main() {
  std::string problem;
  report result;
  const std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  conf->set("test.mock.num.brokers", "1", problem);
  conf->set("debug", "generic", problem);
  conf->set("dr_cb", &result, problem);
  const std::unique_ptr<RdKafka::Producer> producer(RdKafka::Producer::create(conf.get(), problem));
  if (!producer) return 1;
  rd_kafka_mock_topic_create(rd_kafka_handle_mock_cluster(producer->c_ptr()), "orders", 1, 1);
  std::string value = "apples";
  producer->produce("orders", 0, RdKafka::Producer::RK_MSG_COPY, value.data(), value.size(), nullptr, 0, 0, nullptr);
  producer->flush(60'000);
  return result.delivered ? 0 : 1;
}
