// SPDX-License-Identifier: Apache-2.0
// Servers that differ from Apache Kafka, and the property that limits the versions for them.
#include <set>
#include <string>

#include "administering.hpp"
#include "support/deviating_server.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("messages are produced, consumed once and committed on a server that deviates from Kafka") {
  test::deviating_server server;
  INFO(server.name);
  const auto client_of = [&](rd_kafka_type_t type, properties more) {
    server.deviate();
    more.insert(more.end(), {{"bootstrap.servers", server.address()}, {"log_level", "0"}});
    return make_client(type, conf_of(more));
  };
  const auto writer = client_of(RD_KAFKA_PRODUCER, {});
  REQUIRE(cluster::send(writer.get(), "a", 0) == no_error);
  REQUIRE(cluster::send(writer.get(), "b", 1) == no_error);
  REQUIRE(rd_kafka_flush(writer.get(), patient_ms) == no_error);

  const auto reader = client_of(
      RD_KAFKA_CONSUMER, {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, {"enable.auto.commit", "false"}});
  REQUIRE(rd_kafka_subscribe(reader.get(), list_of({{RD_KAFKA_PARTITION_UA, 0}}).get()) == no_error);
  std::set<std::string> values;
  for (int count = 0; count < 2; ++count) {
    const auto message = next_message(reader.get());
    values.emplace(static_cast<const char*>(message->payload), message->len);
  }
  CHECK(values == std::set<std::string>{"a", "b"});
  CHECK_FALSE(owned<rd_kafka_message_t>(rd_kafka_consumer_poll(reader.get(), 100)));
  CHECK(rd_kafka_commit(reader.get(), nullptr, 0) == no_error);
}

TEST_CASE("a client without SASL does without a certificate from an unlisted CA where that is optional") {
  const fake_cluster brokers(
      {.security = {.protocol = security_protocol::ssl, .client_auth = fake_client_auth::requested}});
  const fake_client_certificate own = brokers.make_client_certificate("app", fake_certificate::foreign_ca);
  const auto client =
      make_client(RD_KAFKA_PRODUCER, conf_for(brokers, {{"security.protocol", "ssl"},
                                                        {"ssl.ca.pem", brokers.ca_pem()},
                                                        {"ssl.certificate.pem", own.certificate_pem},
                                                        {"ssl.key.pem", std::string(own.key_pem.reveal())}}));
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("a client with api.max.versions sends no higher version") {
  const fake_cluster brokers;
  const auto client = make_client(GENERATE(RD_KAFKA_PRODUCER, RD_KAFKA_CONSUMER),
                                  conf_for(brokers, {{"api.max.versions", "ApiVersions=3,Metadata=8"}}));
  REQUIRE(reach(client.get()) == no_error);
  std::set<std::pair<api_key, int>> sent;
  for (const recorded_request& one : brokers.requests()) sent.emplace(one.key, one.version);
  CHECK(sent == std::set<std::pair<api_key, int>>{{api_key::metadata, 8}, {api_key::api_versions, 3}});
}

}  // namespace
}  // namespace kafka::rdkafka_tests
