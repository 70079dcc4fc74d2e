// SPDX-License-Identifier: Apache-2.0
// Wraps librdkafka.a in classes that have the names of the native API, and sends a record.
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include <iostream>
#include <stdexcept>
#include <string>

namespace kafka {

struct error : std::runtime_error {
  using runtime_error::runtime_error;
};

struct producer_config {
  std::string mock_brokers;
};

class producer {
 public:
  explicit producer(const producer_config& config) {
    char problem[512] = "";
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "test.mock.num.brokers", config.mock_brokers.c_str(), problem, sizeof problem);
    client_ = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
    if (!client_) throw error(problem);
    rd_kafka_mock_topic_create(rd_kafka_handle_mock_cluster(client_), "orders", 1, 1);
  }
  producer(const producer&) = delete;
  producer& operator=(const producer&) = delete;
  ~producer();

  void send(std::string value) {
    if (rd_kafka_producev(client_, RD_KAFKA_V_TOPIC("orders"), RD_KAFKA_V_VALUE(value.data(), value.size()),
                          RD_KAFKA_V_END) != 0 ||
        rd_kafka_flush(client_, 60'000) != 0)
      throw error("the record was not sent");
  }

 private:
  rd_kafka_t* client_ = nullptr;
};

// Not inline, so that the linker would reject a second definition.
producer::~producer() {
  rd_kafka_destroy(client_);
}

}  // namespace kafka

int main() try { kafka::producer(kafka::producer_config{"1"}).send("apples"); } catch (const kafka::error& why) {
  std::cerr << why.what() << '\n';
  return 1;
}
