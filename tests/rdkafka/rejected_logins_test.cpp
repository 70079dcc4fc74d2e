// SPDX-License-Identifier: Apache-2.0
// Brokers that reject a login which they have accepted before.
#include <utility>

#include "administering.hpp"
#include "reports.hpp"

namespace kafka::rdkafka_tests {
namespace {

struct guarded_brokers {
  guarded_brokers() { brokers.create_topic("t"); }

  [[nodiscard]] rd_kafka_conf_t* conf(properties more = {}) const {
    more.insert(more.end(), {{"security.protocol", "sasl_plaintext"},
                             {"sasl.mechanism", "PLAIN"},
                             {"sasl.username", "ann"},
                             {"sasl.password", "sesame"}});
    return conf_for(brokers, std::move(more));
  }
  /// The clients have to log in again, and the next `count` logins fail.
  void reject(std::size_t count) {
    brokers.control(
        api_key::sasl_authenticate, [](fake_request& one) { return one.fail(broker_errc::sasl_authentication_failed); },
        count);
    brokers.drop_connections(1);
  }

  fake_cluster brokers{{.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}},
                        .security = {.protocol = security_protocol::sasl_plaintext, .users = {{"ann", "sesame"}}}}};
};

TEST_CASE_METHOD(guarded_brokers, "a message is delivered after rejected logins") {
  reporting_producer sender(conf({{"enable.idempotence", GENERATE("true", "false")}}));
  REQUIRE(sender.deliver().code == no_error);
  reject(3);
  CHECK(sender.deliver().code == no_error);
}

TEST_CASE_METHOD(guarded_brokers, "the first admin call of a producer that has logged in succeeds after a rejection") {
  reporting_producer sender(conf());
  REQUIRE(sender.deliver().code == no_error);
  brokers.control(
      api_key::sasl_authenticate, [](fake_request& one) { return one.fail(broker_errc::sasl_authentication_failed); },
      1);
  CHECK(reach(sender.get()) == no_error);
}

TEST_CASE_METHOD(guarded_brokers,
                 "a rejection is reported as an error, and a new password delivers the waiting message") {
  rd_kafka_conf_t* const settings = conf();
  rd_kafka_conf_set_events(settings, RD_KAFKA_EVENT_ERROR | RD_KAFKA_EVENT_DR);
  const auto client = make_client(RD_KAFKA_PRODUCER, settings);
  const owned<rd_kafka_queue_t> events(rd_kafka_queue_get_main(client.get()));
  const auto next = [&](rd_kafka_event_type_t type, rd_kafka_resp_err_t code) {
    return wait_until([&] {
      const owned<rd_kafka_event_t> one(rd_kafka_queue_poll(events.get(), 100));
      return one && rd_kafka_event_type(one.get()) == type && rd_kafka_event_error(one.get()) == code;
    });
  };
  REQUIRE(cluster::send(client.get(), "before") == no_error);
  REQUIRE(next(RD_KAFKA_EVENT_DR, no_error));
  brokers.set_password("ann", "rotated");
  brokers.drop_connections(1);
  REQUIRE(cluster::send(client.get(), "after") == no_error);
  REQUIRE(next(RD_KAFKA_EVENT_ERROR, RD_KAFKA_RESP_ERR__AUTHENTICATION));
  REQUIRE(!rd_kafka_sasl_set_credentials(client.get(), "ann", "rotated"));
  REQUIRE(next(RD_KAFKA_EVENT_DR, no_error));
  CHECK(brokers.records("t", 0).size() == 2);
}

TEST_CASE_METHOD(guarded_brokers, "a message fails after the limit of rejected logins") {
  reporting_producer sender(conf({{"rejected.login.timeout.ms", GENERATE("0", "2000")}}));
  REQUIRE(sender.deliver().code == no_error);
  brokers.set_password("ann", "revoked");
  brokers.drop_connections(1);
  CHECK(sender.deliver().code == RD_KAFKA_RESP_ERR__AUTHENTICATION);
}

TEST_CASE_METHOD(guarded_brokers, "a member commits and reads on after rejected logins") {
  brokers.append("t", 0, {{.value = "before"}});
  const auto client = make_client(RD_KAFKA_CONSUMER, conf({{"group.id", "g"}, {"auto.offset.reset", "earliest"}}));
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{RD_KAFKA_PARTITION_UA, 0}}).get()) == no_error);
  REQUIRE(next_message(client.get())->offset == 0);
  reject(4);
  CHECK(rd_kafka_commit(client.get(), list_of({{0, 1}}).get(), 0) == no_error);
  brokers.append("t", 0, {{.value = "after"}});
  CHECK(next_message(client.get())->offset == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
