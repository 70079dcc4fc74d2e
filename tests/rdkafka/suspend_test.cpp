// SPDX-License-Identifier: Apache-2.0
// Clients of both libraries on a machine that wakes from a suspend.
#include <atomic>
#include <chrono>
#include <string>

#include <kafka/admin.hpp>

#include "administering.hpp"
#include "random/world/wall_clock.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A token is valid for an hour, and its text is its expiry in seconds.
struct expiring_tokens {
  static std::int64_t wall_seconds() { return std::chrono::system_clock::to_time_t(std::chrono::system_clock::now()); }

  std::int64_t issue() {
    ++issued;
    return wall_seconds() + 3600;
  }
  void suspend() {
    test::world::skip_wall_seconds(7200);
    brokers.drop_connections(1);
  }

  std::atomic<int> issued = 0;
  fake_cluster brokers{{.security = {.protocol = security_protocol::sasl_plaintext,
                                     .check_token = [](std::string_view token, const auto&) {
                                       return std::stoll(std::string(token)) > wall_seconds() ? "ann" : "";
                                     }}}};
};

TEST_CASE_METHOD(expiring_tokens, "the refresh callback is called once if the token has expired during a suspend") {
  rd_kafka_conf_t* const conf =
      conf_for(brokers, {{"security.protocol", "sasl_plaintext"}, {"sasl.mechanism", "OAUTHBEARER"}});
  rd_kafka_conf_enable_sasl_queue(conf, 1);
  rd_kafka_conf_set_opaque(conf, static_cast<expiring_tokens*>(this));
  rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf, [](rd_kafka_t* client, const char*, void* self) {
    const std::int64_t end = static_cast<expiring_tokens*>(self)->issue();
    rd_kafka_oauthbearer_set_token(client, std::to_string(end).c_str(), end * 1000, "ann", nullptr, 0, nullptr, 0);
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(!rd_kafka_sasl_background_callbacks_enable(client.get()));
  REQUIRE(reach(client.get()) == no_error);
  suspend();
  CHECK(reach(client.get()) == no_error);
  CHECK(issued == 2);
}

TEST_CASE_METHOD(expiring_tokens, "token_provider is called once if the token has expired during a suspend") {
  admin_config config{.bootstrap_servers = brokers.bootstrap_servers()};
  config.connection.security.protocol = security_protocol::sasl_plaintext;
  config.connection.security.mechanism = "OAUTHBEARER";
  config.connection.security.token_provider = [this](const token_request&, const token_answer& answer) {
    const std::int64_t end = issue();
    answer({}, {.value = std::to_string(end), .expires = std::chrono::system_clock::from_time_t(end)});
  };
  admin client(config);
  REQUIRE_NOTHROW(client.describe_cluster());
  suspend();
  CHECK_NOTHROW(client.describe_cluster());
  CHECK(issued == 2);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
