// SPDX-License-Identifier: Apache-2.0
// Which values a configuration accepts, and what it shows.
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

std::string shown(const rd_kafka_conf_t* conf, const std::string& name) {
  char text[256] = "";
  std::size_t size = sizeof text;
  return rd_kafka_conf_get(conf, name.c_str(), text, &size) == RD_KAFKA_CONF_OK ? text : "(unknown)";
}

template <class Conf>
std::map<std::string, std::string> dump_of(const char** (*dump)(Conf*, std::size_t*), Conf* conf) {
  std::size_t count = 0;
  const char** const all = dump(conf, &count);
  std::map<std::string, std::string> out;
  for (std::size_t at = 0; at < count; at += 2) out[all[at]] = all[at + 1];
  rd_kafka_conf_dump_free(all, count);
  return out;
}

TEST_CASE("a client can be created with each value that librdkafka accepts, and shows it in normalized form") {
  rd_kafka_global_init();
  struct example {
    const char* name;
    const char* value;
    const char* normal;
  };
  for (const auto& [name, value, normal] : std::vector<example>{{"acks", "ALL", "-1"},
                                                                {"acks", "0x1", "1"},
                                                                {"linger.ms", ".5", "0.5"},
                                                                {"linger.ms", "1e2", "100"},
                                                                {"linger.ms", "0.00001", "1e-05"},
                                                                {"linger.ms", "400000", "400000"},
                                                                {"retries", "2147483647", "2147483647"},
                                                                {"receive.message.max.bytes", "1000", "1000"},
                                                                {"compression.type", "\tNONE", "none"},
                                                                {"client.id", "\n me", "me"},
                                                                {"metadata.request.timeout.ms", "30000", "30000"},
                                                                {"statistics.unassigned.include", "F", "false"},
                                                                {"enable_sasl_queue", "1", "true"}}) {
    INFO(name << "=" << value);
    rd_kafka_conf_t* const conf = conf_of({{"log_level", "0"}, {name, value}});
    CHECK(shown(conf, name) == normal);
    make_client(RD_KAFKA_PRODUCER, conf);
  }
}

TEST_CASE("out-of-range values and the settings documented as unsupported are rejected") {
  const auto conf = keep(rd_kafka_conf_new(), rd_kafka_conf_destroy);
  for (const auto& [name, value] : properties{{"linger.ms", "-0.5"},
                                              {"linger.ms", "900000.5"},
                                              {"linger.ms", "nan"},
                                              {"retries", "all"},
                                              {"error_cb", "1"},
                                              {"ut_handle_ProduceResponse", "1"},
                                              {"ssl.engine.id", "x"},
                                              {"api.max.versions", "Fetch=3"},
                                              {"sasl.oauthbearer.assertion.algorithm", "HS256"}}) {
    INFO(name << "=" << value);
    CHECK(rd_kafka_conf_set(conf.get(), name.c_str(), value.c_str(), nullptr, 0) == RD_KAFKA_CONF_INVALID);
  }
}

TEST_CASE("the OpenSSL providers that old key stores need are accepted") {
  for (const char* providers : {"default", "default,legacy", "legacy, default"}) {
    rd_kafka_conf_t* const conf = conf_of({{"log_level", "0"}, {"ssl.providers", providers}});
    CHECK(shown(conf, "ssl.providers") == providers);
    make_client(RD_KAFKA_PRODUCER, conf);
  }
}

TEST_CASE("a copy of a configuration has its properties, except those with a prefix of the filter") {
  const auto conf = keep(conf_of({{"group.id", "g"}, {"client.id", "me"}, {"acks", "1"}}), rd_kafka_conf_destroy);
  const auto copy = keep(rd_kafka_conf_dup(conf.get()), rd_kafka_conf_destroy);
  const char* prefix = "group.";
  const auto part = keep(rd_kafka_conf_dup_filter(conf.get(), 1, &prefix), rd_kafka_conf_destroy);
  REQUIRE(rd_kafka_conf_set(conf.get(), "acks", "0", nullptr, 0) == RD_KAFKA_CONF_OK);
  CHECK(shown(copy.get(), "group.id") == "g");
  CHECK(shown(copy.get(), "acks") == "1");
  CHECK(shown(part.get(), "group.id") == "(unknown)");
  CHECK(shown(part.get(), "client.id") == "me");

  const auto topic =
      keep(rd_kafka_topic_conf_dup(rd_kafka_conf_get_default_topic_conf(conf.get())), rd_kafka_topic_conf_destroy);
  CHECK(dump_of(rd_kafka_topic_conf_dump, topic.get())["request.required.acks"] == "0");
  std::size_t size = 0;
  CHECK(rd_kafka_topic_conf_get(topic.get(), "partitioner", nullptr, &size) == RD_KAFKA_CONF_OK);
  CHECK(size == sizeof "consistent_random");
}

TEST_CASE("values set through setter functions are shown as properties") {
  rd_kafka_conf_t* const conf = conf_of({{"log_level", "0"}});
  int mark = 0;
  CHECK(shown(conf, "opaque") == "(unknown)");
  rd_kafka_conf_set_opaque(conf, &mark);
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_STATS);
  rd_kafka_conf_enable_sasl_queue(conf, 1);
  auto all = dump_of(rd_kafka_conf_dump, conf);
  CHECK(std::strtoull(all["opaque"].c_str(), nullptr, 16) == reinterpret_cast<std::uintptr_t>(&mark));
  CHECK(all["enabled_events"] == std::to_string(RD_KAFKA_EVENT_STATS));
  CHECK(all["enable_sasl_queue"] == "true");
  CHECK(!all.contains("error_cb"));
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  CHECK(rd_kafka_opaque(client.get()) == &mark);
  CHECK(rd_kafka_type(client.get()) == RD_KAFKA_CONSUMER);
}

TEST_CASE("the library lists its properties, debug contexts and version") {
  char* bytes = nullptr;
  std::size_t size = 0;
  std::FILE* const to = open_memstream(&bytes, &size);
  rd_kafka_conf_properties_show(to);
  REQUIRE(std::fclose(to) == 0);
  CHECK_THAT(std::string(bytes, size), Catch::Matchers::Contains("bootstrap.servers"));
  std::free(bytes);
  rd_kafka_conf_destroy(conf_of({{"debug", rd_kafka_get_debug_contexts()}}));
  CHECK(rd_kafka_version() == 0x021100FF);
  CHECK(text_or_null(rd_kafka_version_str()) == "2.17.0");
}

TEST_CASE("without statistics.unassigned.include, statistics count all messages and show only assigned partitions") {
  const cluster brokers(2);
  brokers.fill(1);
  std::string last;
  rd_kafka_conf_t* const conf =
      brokers.conf({{"group.id", "g"}, {"statistics.interval.ms", "10"}, {"statistics.unassigned.include", "false"}});
  rd_kafka_conf_set_opaque(conf, &last);
  rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char* json, std::size_t size, void* to) {
    std::erase(static_cast<std::string*>(to)->assign(json, size), ' ');
    return 0;
  });
  const bool sends = GENERATE(true, false);
  const auto client = make_client(sends ? RD_KAFKA_PRODUCER : RD_KAFKA_CONSUMER, conf);
  REQUIRE((sends ? cluster::send(client.get(), "v", 1) : rd_kafka_assign(client.get(), list_of({{0, 0}}).get())) ==
          no_error);
  const auto has = [&](const char* part) { return last.find(part) != std::string::npos; };
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 100), has(sends ? R"("txmsgs":1)" : R"("rxmsgs":1)"); }));
  CHECK(has(R"("topics":{})") == sends);
  CHECK(has(R"("partition":0)") == !sends);
  CHECK(!has(R"("partition":1)"));
}

#if KAFKA_WITH_TLS
TEST_CASE("no dump shows a key that was passed in memory, nor ssl.key.pem of a running client") {
  const fake_cluster brokers(
      {.security = {.protocol = security_protocol::ssl, .client_auth = fake_client_auth::required}});
  const fake_client_certificate own = brokers.make_client_certificate();
  const std::string key(own.key_pem.reveal());
  rd_kafka_conf_t* const conf = conf_for(brokers, {{"security.protocol", "ssl"}});
  const auto pass = [conf](rd_kafka_cert_type_t type, const std::string& pem) {
    return rd_kafka_conf_set_ssl_cert(conf, type, RD_KAFKA_CERT_ENC_PEM, pem.data(), pem.size(), nullptr, 0);
  };
  const auto shows_key = [](const rd_kafka_conf_t* of) {
    const auto all = dump_of(rd_kafka_conf_dump, const_cast<rd_kafka_conf_t*>(of));
    return std::ranges::any_of(all,
                               [](const auto& one) { return one.second.find("PRIVATE KEY") != std::string::npos; });
  };
  CHECK(pass(RD_KAFKA_CERT_PRIVATE_KEY, "no key") == RD_KAFKA_CONF_INVALID);
  CHECK(pass(RD_KAFKA_CERT__CNT, brokers.ca_pem()) == RD_KAFKA_CONF_INVALID);
  REQUIRE(pass(RD_KAFKA_CERT_CA, brokers.ca_pem()) == RD_KAFKA_CONF_OK);
  REQUIRE(pass(RD_KAFKA_CERT_PUBLIC_KEY, own.certificate_pem) == RD_KAFKA_CONF_OK);
  if (GENERATE(true, false)) {
    REQUIRE(pass(RD_KAFKA_CERT_PRIVATE_KEY, key) == RD_KAFKA_CONF_OK);
    CHECK(!shows_key(conf));
    CHECK(shown(conf, "ssl.key.pem") == "(unknown)");
  } else {
    REQUIRE(rd_kafka_conf_set(conf, "ssl.key.pem", key.c_str(), nullptr, 0) == RD_KAFKA_CONF_OK);
  }
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(!shows_key(rd_kafka_conf(client.get())));
  CHECK(reach(client.get()) == no_error);
  CHECK(reach(make_client(RD_KAFKA_PRODUCER, rd_kafka_conf_dup(rd_kafka_conf(client.get()))).get()) == no_error);
}

TEST_CASE("a CA certificate passed in memory replaces those from the properties") {
  const fake_cluster brokers({.security = {.protocol = security_protocol::ssl}});
  const std::string other = fake_cluster({.security = {.protocol = security_protocol::ssl}}).ca_pem();
  rd_kafka_conf_t* const conf =
      conf_for(brokers, {{"security.protocol", "ssl"}, {"ssl.ca.pem", brokers.ca_pem()}, {"log_level", "0"}});
  REQUIRE(rd_kafka_conf_set_ssl_cert(conf, RD_KAFKA_CERT_CA, RD_KAFKA_CERT_ENC_PEM, other.data(), other.size(), nullptr,
                                     0) == RD_KAFKA_CONF_OK);
  std::atomic<bool> is_rejected{false};
  rd_kafka_conf_set_opaque(conf, &is_rejected);
  rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char*, void* flag) {
    if (code == RD_KAFKA_RESP_ERR__SSL) *static_cast<std::atomic<bool>*>(flag) = true;
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(wait_until([&] { return rd_kafka_poll(client.get(), 20) > 0 && is_rejected; }));
}
#endif

}  // namespace
}  // namespace kafka::rdkafka_tests
