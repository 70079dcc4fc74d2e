// SPDX-License-Identifier: Apache-2.0
// Programs and files of versions 0.2.0 and 0.3.0 keep working.
#include <algorithm>
#include <array>
#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/properties.hpp>
#include <map>
#include <string>
#include <vector>

#include "support/captured_errors.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

struct old_file {
  template <class Config>
  Config logging() {
    Config config;
    config.log = [this](log_level level, std::string_view line) {
      if (level >= log_level::warning) warnings.emplace_back(line);
    };
    return config;
  }
  template <class Config>
  static error load(const std::string& text, Config& config) {
    std::map<std::string, std::string> texts{{"file", text}};
    return load_properties("file", config, {.texts = &texts});
  }
  template <class Config>
  Config loaded(const std::string& text) {
    auto config = logging<Config>();
    REQUIRE(load(text, config).message().empty());
    return config;
  }

  std::vector<std::string> warnings;
};

TEST_CASE("admin request supports DescribeTopicPartitions") {
  CHECK(to_string(api_key::describe_topic_partitions) == "DescribeTopicPartitions");
  const fake_cluster cluster;
  error failure;
  (void)admin({.bootstrap_servers = cluster.bootstrap_servers()})
      .request({.api = api_key::describe_topic_partitions}, failure);
  CHECK(failure == client_errc::unsupported_version);  // the embedded cluster does not offer it
}

TEST_CASE_METHOD(
    old_file,
    "with a framework's transactional id, the producer's first call determines whether it uses transactions") {
  fake_cluster cluster;
  cluster.create_topic("t");
  auto config = loaded<producer_config>(GENERATE("spring.kafka.producer.transaction-id-prefix=tx-",
                                                 "producer.transactional.id=tx-",
                                                 "mp.messaging.outgoing.orders.transactional.id=tx-"));
  CHECK(config.transactional_id == "tx-");
  config.bootstrap_servers = cluster.bootstrap_servers();
  config.log = {};
  producer sender(config);
  error failure;
  SECTION("a send") {
    CHECK(sender.send("t", "key", "first").offset == 0);
    sender.init_transactions(failure);
    CHECK(failure == client_errc::invalid_state);
    sender.commit(failure);
    CHECK(failure == client_errc::invalid_state);
    CHECK(sender.send("t", "key", "second").offset == 1);
  }
  SECTION("init_transactions") {
    sender.init_transactions();
    sender.send({.topic = "t"}, failure);
    CHECK(failure == client_errc::invalid_state);
    sender.begin();
    sender.send("t", "key", "first");
    sender.commit();
    CHECK(cluster.end_offset("t", 0) == 2);  // the record and the marker
  }
}

TEST_CASE_METHOD(old_file, "a transactional id that is set for the client itself makes transactions mandatory") {
  CHECK_FALSE(loaded<producer_config>("transactional.id=a").transactions_optional);
  CHECK_FALSE(loaded<producer_config>("spring.kafka.producer.properties.transactional.id=a").transactions_optional);
  auto config = loaded<producer_config>("spring.kafka.producer.transaction-id-prefix=a");
  REQUIRE_FALSE(set_property(config, "transactional.id", "b"));
  CHECK_FALSE(config.transactions_optional);
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(old_file, "lines that earlier versions skipped load with one warning that names them") {
  const auto [text, name] = GENERATE(table<std::string, std::string>({
      {"consumer.my.interceptor.endpoint=x\nproducer.my.interceptor.endpoint=y", "consumer.my.interceptor.endpoint"},
      {"consumer.monitoring.interceptor.security.protocol=SSL", "monitoring.interceptor.security.protocol"},
      {"consumer.enable.auto.offset.store=false", "enable.auto.offset.store"},
      {"main.consumer.group.protocol=streams", "group.protocol"},
      {"restore.consumer.ssl.bananas=x", "ssl.bananas"},
      {"spring.kafka.consumer.my-setting=1", "my-setting"},
      {"spring.kafka.producer.properties.my.setting=1", "my.setting"},
      {"spring.kafka.consumer.max-poll-records=${KAFKA_NO_SUCH_VARIABLE}", "max.poll.records"},
      {"kafka.bootstrap.servers=a:1\n%dev.kafka.my.setting=1", "my.setting"},
      {"kafka.bootstrap.servers=a:1\nmp.messaging.incoming.a.my-attribute=1", "my-attribute"},
  }));
  CAPTURE(text);
  (void)loaded<consumer_config>(text);
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings[0], Contains("file: skipped line ") && Contains(name));
}

TEST_CASE_METHOD(old_file, "the setting for all clients applies when a more specific line is skipped") {
  const auto config = loaded<producer_config>(
      "kafka.bootstrap.servers=a:1\n%prod.kafka.bootstrap.servers=${KAFKA_NO_SUCH_VARIABLE}\nkafka.acks=0\n"
      "mp.messaging.outgoing.a.acks=1\nmp.messaging.outgoing.b.acks=all\nmp.messaging.outgoing.a.linger.ms=7\n");
  CHECK(config.bootstrap_servers == "a:1");
  CHECK(config.acks == acks::none);
  CHECK(config.linger == 7ms);
  CHECK(loaded<producer_config>("spring.kafka.producer.acks=1\nspring.kafka.producer.transaction-id-prefix=a")
            .transactional_id.empty());
  CHECK(warnings.size() == 2);
}

TEST_CASE_METHOD(old_file,
                 "a line is not skipped if it concerns the client's security or is written for the client itself") {
  const std::string text = GENERATE(
      "consumer.ssl.engine.id=x", "consumer.security.protocol=SSSL", "consumer.secrity.protocol=SSL",
      "consumer.sasl.bananas=x", "spring.kafka.consumer.secuirty-protocol=SSL", "spring.kafka.jaas.bananas=x",
      "producer.security.protocol=SSL", "spring.kafka.property.security.protocol=SASL_SSL",
      "spring.kafka.consumr.security.protocol=SSL", "consumer.overide.security.protocol=SSL",
      "spring.kafka.consumr.ssl.trust-store-location=x", "SPRING_KAFKA_PROPERTY_SASL_MECHANISM=PLAIN",
      "mp.messaging.incoming.a.security.protocol=SSL\nmp.messaging.incoming.b.security.protocol=PLAINTEXT",
      "my.setting=1", "spring.kafka.properties.my.setting=1", "kafka.bootstrap.servers=a:1\nkafka.my.setting=1");
  CAPTURE(text);
  auto config = logging<consumer_config>();
  CHECK(load(text, config) == client_errc::invalid_config);
  CHECK(warnings.empty());
}

std::string login_after(const std::string& prefix) {
  return prefix + "security.protocol=SASL_SSL\n" + prefix + "sasl.mechanism=PLAIN\n" + prefix + "sasl.username=a\n" +
         prefix + "sasl.password=b\n";
}

TEST_CASE_METHOD(old_file, "a server list is skipped only if its credentials would not be sent to other servers") {
  const std::string unset = "=${env:KAFKA_NO_SUCH_VARIABLE}\n";
  const std::string plain = "bootstrap.servers=a:1\n";
  const std::string quarkus = "kafka.bootstrap.servers=a:1\n";
  const std::string spring = "spring.kafka.bootstrap-servers=a:1\n";
  // The file, the prefix of a login for the skipped servers, and that of a login for the remaining ones.
  const std::vector<std::array<std::string, 3>> files{
      {plain + "consumer.bootstrap.servers" + unset, "consumer.", ""},
      {plain + "consumer.bootstrap.server=b:1\n", "consumer.", ""},
      {plain + "consumer.overide.bootstrap.servers=b:1\n", "consumer.override.", ""},
      {quarkus + "%prod.kafka.bootstrap.servers" + unset, "%prod.kafka.", "kafka."},
      {quarkus + "%prod.mp.messaging.incoming.b.bootstrap.servers" + unset, "%prod.kafka.", "kafka."},
      {spring + "spring.kafka.consumer.bootstrapServers" + unset, "spring.kafka.consumer.properties.",
       "spring.kafka.properties."},
      {spring + "spring.kafka.consumer.bootstrap-servers[0]" + unset, "spring.kafka.consumer.properties.",
       "spring.kafka.properties."},
      {spring + "SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS" + unset, "spring.kafka.consumer.properties.",
       "spring.kafka.properties."},
  };
  for (const auto& [lines, own, other] : files) {
    const std::string text = lines + "config.providers=env\n";
    CAPTURE(text);
    auto config = logging<consumer_config>();
    const error failure = load(text + login_after(own), config);
    CHECK(failure == client_errc::invalid_config);
    CHECK(config.connection.security.username.empty());
    warnings.clear();
    CHECK(loaded<consumer_config>(text).bootstrap_servers == "a:1");
    CHECK(loaded<consumer_config>(text + login_after(other)).bootstrap_servers == "a:1");
    CHECK(warnings.size() == 2);
  }
  auto config = logging<consumer_config>();
  CHECK(load("SPRING_KAFKA_BOOTSTRAP_SERVERS" + unset + login_after("spring.kafka.properties."), config) ==
        client_errc::invalid_config);
}

TEST_CASE_METHOD(old_file, "the login of a channel applies if another channel only repeats the shared servers") {
  const auto config = loaded<consumer_config>(
      "kafka.bootstrap.servers=a:1\nmp.messaging.incoming.b.bootstrap.servers=${kafka.bootstrap.servers}\n" +
      login_after("mp.messaging.incoming.c."));
  CHECK(config.connection.security.username == "a");
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(old_file, "the switch for pushing metrics accepts the words of librdkafka") {
  for (const std::string word : {"1", "t", "0", "F"})
    CHECK(loaded<admin_config>("enable.metrics.push=" + word).connection.push_metrics == (word == "1" || word == "t"));
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(old_file, "a value with a hundred placeholders is expanded") {
  std::string text = "app.part=x\nspring.kafka.client-id=";
  for (int count = 0; count < 100; ++count) text += "${app.part}";
  CHECK(loaded<admin_config>(text).client_id == std::string(100, 'x'));
}

TEST_CASE_METHOD(old_file,
                 "a group or an isolation level that cannot be applied is skipped even if SASL is configured") {
  const std::string text =
      GENERATE("group.id=all\nconfig.providers=env\nconsumer.group.id=${env:KAFKA_NO_SUCH_VARIABLE}\n" +
                   login_after("consumer."),
               "group.id=all\nconsumer.isolation.level=read_commited\n" + login_after("consumer."),
               "spring.kafka.group-id=all\nspring.kafka.consumer.groupId=${KAFKA_NO_SUCH_VARIABLE}\n" +
                   login_after("spring.kafka.consumer.properties."));
  CHECK(loaded<consumer_config>(text).group_id == "all");
  CHECK(warnings.size() == 1);
}

TEST_CASE_METHOD(old_file, "without a log handler, the warning about skipped lines goes to standard error") {
  admin_config config;
  CHECK_THAT(test::errors_of([&] { (void)load("admin.my.setting=1", config); }), Contains("skipped line 1"));
}

TEST_CASE("every kind of client accepts share acquire mode") {
  producer_config sending;
  admin_config managing;
  CHECK_FALSE(set_property(sending, "share.acquire.mode", "record_limit"));
  CHECK_FALSE(set_property(managing, "share.acquire.mode", "record_limit"));
}

}  // namespace
}  // namespace kafka
