// SPDX-License-Identifier: Apache-2.0
#include <string>

#include "session.hpp"

namespace kafka::rdkafka_tests {
namespace {

struct conf_ending {
  void operator()(rd_kafka_conf_t* conf) const noexcept { rd_kafka_conf_destroy(conf); }
};

std::string value_of(const rd_kafka_conf_t* conf, const char* name) {
  char text[256] = "";
  std::size_t size = sizeof text;
  return rd_kafka_conf_get(conf, name, text, &size) == RD_KAFKA_CONF_OK ? text : "(unknown)";
}

TEST_CASE("the defaults that applications rely on match librdkafka's") {
  const std::unique_ptr<rd_kafka_conf_t, conf_ending> conf(rd_kafka_conf_new());
  REQUIRE(value_of(conf.get(), "partitioner") == "(unknown)");
  rd_kafka_conf_set_default_topic_conf(conf.get(), rd_kafka_topic_conf_new());
  for (const auto& [name, value] : properties{{"client.id", "rdkafka"},
                                              {"enable.idempotence", "false"},
                                              {"isolation.level", "read_committed"},
                                              {"linger.ms", "5"},
                                              {"queue.buffering.max.messages", "100000"},
                                              {"auto.commit.interval.ms", "5000"},
                                              {"session.timeout.ms", "45000"},
                                              {"max.poll.interval.ms", "300000"},
                                              {"partition.assignment.strategy", "range,roundrobin"},
                                              {"message.timeout.ms", "300000"},
                                              {"partitioner", "consistent_random"},
                                              {"auto.offset.reset", "largest"}}) {
    INFO(name);
    REQUIRE(value_of(conf.get(), name.c_str()) == value);
  }
}

TEST_CASE("an alias sets the same property, and an invalid value gets a descriptive error") {
  const std::unique_ptr<rd_kafka_conf_t, conf_ending> conf(rd_kafka_conf_new());
  char why[512] = "";
  REQUIRE(rd_kafka_conf_set(conf.get(), "bootstrap.servers", "b:1", why, sizeof why) == RD_KAFKA_CONF_OK);
  REQUIRE(value_of(conf.get(), "metadata.broker.list") == "b:1");
  REQUIRE(rd_kafka_conf_set(conf.get(), "no.such.thing", "1", why, sizeof why) == RD_KAFKA_CONF_UNKNOWN);
  REQUIRE(std::string(why).find("no.such.thing") != std::string::npos);
  REQUIRE(rd_kafka_conf_set(conf.get(), "linger.ms", "-5", why, sizeof why) == RD_KAFKA_CONF_INVALID);
  REQUIRE(std::string(why).find("-5") != std::string::npos);
  REQUIRE(value_of(conf.get(), "linger.ms") == "5");
}

TEST_CASE("the configuration of a running producer shows what transactions imply") {
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"transactional.id", "x"}, {"log_level", "0"}}));
  for (const auto& [name, value] : properties{{"enable.idempotence", "true"}, {"max.in.flight", "5"}}) {
    char text[16] = "";
    std::size_t size = sizeof text;
    REQUIRE(rd_kafka_conf_get(rd_kafka_conf(client.get()), name.c_str(), text, &size) == RD_KAFKA_CONF_OK);
    REQUIRE(text == value);
  }
}

TEST_CASE("Java's trust store property is rejected with the property to set instead") {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  char why[128] = "";
  CHECK(rd_kafka_conf_set(conf, "ssl.truststore.location", "x", why, sizeof why) == RD_KAFKA_CONF_INVALID);
  CHECK(std::string(why).ends_with("ssl.ca.location"));
  rd_kafka_conf_destroy(conf);
}

TEST_CASE("the text for a property of the Java client says that it is not supported") {
  const std::string name = GENERATE("ssl.truststore.location", "sasl.jaas.config");
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  char why[128] = "";
  CHECK(rd_kafka_conf_set(conf, name.c_str(), "x", why, sizeof why) == RD_KAFKA_CONF_INVALID);
  CHECK(std::string(why).find("not supported") != std::string::npos);
  rd_kafka_conf_destroy(conf);
}

TEST_CASE("creating a share consumer that expects rebalances fails and sets an error code") {
  rd_kafka_conf_t* const conf = conf_of({{"group.id", "g"}});
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_REBALANCE);
  REQUIRE(rd_kafka_share_consumer_new(conf, nullptr, 0) == nullptr);
  CHECK(rd_kafka_last_error() == RD_KAFKA_RESP_ERR__INVALID_ARG);
  rd_kafka_conf_destroy(conf);
}

TEST_CASE("serialized group metadata has librdkafka's format") {
  struct ending_group {
    void operator()(rd_kafka_consumer_group_metadata_t* group) const noexcept {
      rd_kafka_consumer_group_metadata_destroy(group);
    }
  };
  using group = std::unique_ptr<rd_kafka_consumer_group_metadata_t, ending_group>;
  const group made(rd_kafka_consumer_group_metadata_new_with_genid("g", 7, "me", "i"));
  void* bytes = nullptr;
  std::size_t size = 0;
  REQUIRE(rd_kafka_consumer_group_metadata_write(made.get(), &bytes, &size) == nullptr);
  const std::string written(static_cast<const char*>(bytes), size);
  rd_kafka_mem_free(nullptr, bytes);
  REQUIRE(written == std::string("CGMDv2:\7\0\0\0g\0me\0\0i\0", 19));
  rd_kafka_consumer_group_metadata_t* read = nullptr;
  REQUIRE(rd_kafka_consumer_group_metadata_read(&read, written.data(), written.size()) == nullptr);
  const group again(read);
  REQUIRE(rd_kafka_consumer_group_metadata_generation_id(again.get()) == 7);
  REQUIRE(rd_kafka_consumer_group_metadata_group_instance_id(again.get()) == std::string("i"));
  const owned<rd_kafka_error_t> why(rd_kafka_consumer_group_metadata_read(&read, written.data(), written.size() - 1));
  REQUIRE(rd_kafka_error_code(why.get()) == RD_KAFKA_RESP_ERR__BAD_MSG);
}

TEST_CASE("the text of a broker's error is its name in words") {
  const auto text = [](rd_kafka_resp_err_t code) { return std::string(rd_kafka_err2str(code)); };
  REQUIRE(text(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) == "Broker: Unknown topic or partition");
  REQUIRE(text(RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) == "Broker: Message size too large");
  REQUIRE(text(RD_KAFKA_RESP_ERR_UNSUPPORTED_SASL_MECHANISM) == "Broker: Unsupported SASL mechanism");
}

TEST_CASE("creating a client fails if its certificates cannot be read") {
  rd_kafka_conf_t* const conf = conf_of({{"security.protocol", "ssl"}, {"ssl.ca.location", "/dev/null"}});
  char why[512] = "";
  REQUIRE(rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof why) == nullptr);
  REQUIRE(std::string(why).find("/dev/null") != std::string::npos);
  rd_kafka_conf_destroy(conf);
}

TEST_CASE("a property without a default is unknown until it is set") {
  const std::unique_ptr<rd_kafka_conf_t, conf_ending> conf(conf_of({{"group.id", "g"}}));
  CHECK(value_of(conf.get(), "group.id") == "g");
  CHECK(value_of(conf.get(), "bootstrap.servers") == "(unknown)");
}

TEST_CASE("a broker address with a different protocol than the client's is ignored") {
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}}));
  const cluster brokers;
  CHECK(rd_kafka_brokers_add(client.get(), (std::string("SSL://") + brokers.address()).c_str()) == 0);
  CHECK(rd_kafka_brokers_add(client.get(), (std::string("PLAINTEXT://") + brokers.address()).c_str()) == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
