// SPDX-License-Identifier: Apache-2.0
#include "client/config/file_layout.hpp"

#include <chrono>

#include "support/system.hpp"
#include "unit/client/config/load_for_all.hpp"

using namespace kafka;

TEST_CASE("in a file with sections, the default one is for all clients, and others are for one kind") {
  constexpr std::string_view text = R"([default]
bootstrap.servers=pkc-1.confluent.cloud:9092
security.protocol=SASL_SSL
; the key and its secret
sasl.mechanisms=PLAIN
sasl.username=KEY
sasl.password=SECRET

[consumer]
group.id=python_example_group_1
auto.offset.reset=earliest

[schema registry]
url=https://psrc-1.confluent.cloud
)";
  const security_config python = load_for_all(text);
  CHECK(python.username == "KEY");
  CHECK(python.protocol == security_protocol::sasl_ssl);
  const scratch_file file(text);
  consumer_config consumer;
  REQUIRE_FALSE(load_properties(file.path(), consumer));
  CHECK(consumer.group_id == "python_example_group_1");
  admin_config admin;
  const scratch_file several("# two clusters\n[source]\nbootstrap.servers=a:1\n[target]\nbootstrap.servers=b:1\n");
  CHECK_THAT(load_properties(several.path(), admin).cause(),
             Catch::Matchers::StartsWith(several.path() + ": line 2: starts a section") &&
                 Catch::Matchers::Contains("[default]"));
}

TEST_CASE("the properties of a Spring Boot or Quarkus application are read without their prefix") {
  const security_config spring = load_for_all(R"(server.port=8080
spring.kafka.bootstrap-servers=pkc-1.confluent.cloud:9092
spring.kafka.properties.security.protocol=SASL_SSL
spring.kafka.properties.sasl.mechanism=PLAIN
spring.kafka.properties.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
  username="KEY" password="SECRET";
spring.kafka.ssl.trust-store-location=file:/ca.p12
spring.kafka.ssl.trust-store-password=changeit
spring.kafka.consumer.group-id=billing
spring.kafka.producer.properties.linger.ms=7
spring.kafka.producer.batch-size=16KB
spring.kafka.consumer.isolation-level=read-committed
spring.kafka.listener.ack-mode=record
)");
  CHECK(spring.protocol == security_protocol::sasl_ssl);
  CHECK(spring.mechanism == "PLAIN");
  CHECK(spring.ca_location == "/ca.p12");
  CHECK(spring.ca_password == secret("changeit"));
  const security_config quarkus = load_for_all(R"(quarkus.http.port=8080
kafka.bootstrap.servers=my-cluster-kafka-bootstrap:443
kafka.security.protocol=SASL_SSL
kafka.sasl.mechanism=SCRAM-SHA-512
kafka.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="u" password="p";
)");
  CHECK(quarkus.mechanism == "SCRAM-SHA-512");
  producer_config producer;
  const scratch_file file(
      "spring.kafka.bootstrap-servers=a:1\nspring.kafka.producer.properties.linger.ms=7\n"
      "spring.kafka.properties.sasl.mechansm=PLAIN\n");
  CHECK_THAT(load_properties(file.path(), producer).cause(),
             Catch::Matchers::Contains("line 3: sasl.mechansm: no such property; did you mean sasl.mechanism?"));
}

TEST_CASE("application values may refer to variables, and an error does not echo their content") {
  constexpr const char* variable = "KAFKA_PROVIDER_FILES_TEST";
  const test::scoped_variable secret_value(variable, "hunter2");
  const scratch_file file(
      "spring.kafka.bootstrap-servers=${KAFKA_NO_SUCH_VARIABLE:a:1,b:2}\n"
      "spring.kafka.client-id=${env:KAFKA_PROVIDER_FILES_TEST}\nspring.kafka.properties.sasl.jaas.config="
      "x.Module required username='me' password='${KAFKA_PROVIDER_FILES_TEST}';\n");
  admin_config admin;
  REQUIRE_FALSE(load_properties(file.path(), admin));
  CHECK(admin.bootstrap_servers == "a:1,b:2");
  CHECK(admin.client_id == "hunter2");
  CHECK(admin.connection.security.jaas_config == secret("x.Module required username='me' password='hunter2';"));
  const scratch_file wrong(
      "kafka.bootstrap.servers=a:1\nkafka.security.protocol=${KAFKA_PROVIDER_FILES_TEST}\n"
      "kafka.client.id=${KAFKA_NO_SUCH_VARIABLE}\n");
  CHECK_THAT(load_properties(wrong.path(), admin).cause(),
             Catch::Matchers::Contains("line 2: security.protocol: ") && !Catch::Matchers::Contains("hunter2") &&
                 Catch::Matchers::Contains("KAFKA_NO_SUCH_VARIABLE is not set"));
}

TEST_CASE("settings for one client type override common settings, regardless of their position") {
  for (const char* text : {"[producer]\nlinger.ms=7\n[default]\nlinger.ms=1\nbootstrap.servers=a:1\n",
                           "spring.kafka.producer.properties.linger.ms=7\nspring.kafka.properties.linger.ms=1\n"}) {
    const scratch_file file(text);
    producer_config producer;
    REQUIRE_FALSE(load_properties(file.path(), producer));
    CHECK(producer.linger == std::chrono::milliseconds(7));
  }
}

TEST_CASE("a file that enables security anywhere never results in a plaintext connection") {
  for (const char* text : {"spring.kafka.bootstrap-servers=a:1\nspring.cloud.stream.kafka.binder.configuration."
                           "security.protocol=SASL_SSL\n",
                           "spring.kafka.bootstrap-servers=a:1\nsecurity.protocol=SSL\n",
                           "spring.kafka.bootstrap-servers=a:1\nspring.kafka.streams.security.protocol=SSL\n",
                           "spring.kafka.bootstrap-servers=a:1\n#---\nspring.config.activate.on-profile=prod\n"
                           "spring.kafka.security.protocol=SASL_SSL\n",
                           "kafka.bootstrap.servers=a:1\n%staging.kafka.security.protocol=SASL_SSL\n",
                           "kafka.bootstrap.servers=a:1\nquarkus.kafka-streams.security.protocol=SASL_SSL\n",
                           "kafka.bootstrap.servers=a:1\nmp.messaging.incoming.orders.security.protocol=SASL_SSL\n",
                           "bootstrap.servers=a:1\nconsumer.security.protocol=SASL_SSL\n",
                           "[default]\nbootstrap.servers=a:1\n[kafka]\nsecurity.protocol=SASL_SSL\n"}) {
    CAPTURE(text);
    const scratch_file file(text);
    admin_config admin;
    const error refused = load_properties(file.path(), admin);
    CHECK(refused == client_errc::invalid_config);
    CHECK_THAT(refused.cause(), Catch::Matchers::Contains("security.protocol"));
    // Who says PLAINTEXT means it.
    CHECK_FALSE(load_properties(file.path(), admin, {.winning = {{"security.protocol", "PLAINTEXT"}}}));
  }
  // Another kind of client may be for another cluster.
  const scratch_file two("bootstrap.servers=a:1\nconsumer.bootstrap.servers=b:1\nconsumer.security.protocol=SSL\n");
  admin_config admin;
  CHECK_FALSE(load_properties(two.path(), admin));
  consumer_config consumer;
  CHECK_FALSE(load_properties(two.path(), consumer));
  CHECK(consumer.bootstrap_servers == "b:1");
  CHECK(consumer.connection.security.protocol == security_protocol::ssl);
}

TEST_CASE("the Quarkus profile prod applies unless the application selects another") {
  const std::string text =
      "%dev.kafka.bootstrap.servers=dev:1\n%prod.kafka.bootstrap.servers=prod:1\nkafka.bootstrap.servers=any:1\n"
      "%{test,staging}.kafka.bootstrap.servers=staging:1\nkafka.security.protocol=SSL\n";
  const auto servers = [](const std::string& lines) {
    const scratch_file file(lines);
    admin_config admin;
    CHECK(load_properties(file.path(), admin).cause().empty());
    return admin.bootstrap_servers;
  };
  CHECK(servers(text) == "prod:1");
  CHECK(servers(text + "quarkus.profile=staging\n") == "staging:1");
  CHECK(servers(text + "quarkus.profile=qa\n") == "any:1");
  {
    const test::scoped_variable profile("QUARKUS_PROFILE", "dev");
    CHECK(servers(text) == "dev:1");
  }
  // A profile has what its parents have, unless it says something else.
  const std::string family =
      text + "%qa.quarkus.config.profile.parent=staging\n%staging.smallrye.config.profile.parent=qa\n";
  CHECK(servers(family + "quarkus.profile=qa\n") == "staging:1");
  CHECK(servers(family + "quarkus.profile=qa\n%qa.kafka.bootstrap.servers=qa:1\n") == "qa:1");
  CHECK(servers(text + "quarkus.profile=qa\nquarkus.config.profile.parent=dev\n") == "dev:1");
}

TEST_CASE("only Spring Boot documents for active profiles apply") {
  const std::string text =
      "spring.kafka.bootstrap-servers=any:1\nspring.kafka.security.protocol=SSL\n#---\n"
      "spring.config.activate.on-profile=prod & !qa\nspring.kafka.bootstrap-servers=prod:1\n#---\n"
      "spring.config.activate.on-profile=dev,test\nspring.kafka.bootstrap-servers=dev:1\n#---\n"
      "spring.config.activate.on-profile=eu & (blue | !qa)\nspring.kafka.bootstrap-servers=eu:1\n";
  const auto servers = [&text] {
    const scratch_file file(text);
    admin_config admin;
    CHECK(load_properties(file.path(), admin).cause().empty());
    return admin.bootstrap_servers;
  };
  CHECK(servers() == "any:1");
  for (const auto& [profiles, expected] :
       {std::pair{"prod", "prod:1"}, std::pair{"prod,qa", "any:1"}, std::pair{"qa,test", "dev:1"},
        std::pair{"blue", "any:1"}, std::pair{"eu,qa", "any:1"}, std::pair{"eu,qa,blue", "eu:1"}}) {
    const test::scoped_variable active("SPRING_PROFILES_ACTIVE", profiles);
    CHECK(servers() == expected);
  }
}

TEST_CASE(
    "Quarkus channels that differ in their servers, TLS or login are an error unless that setting is overridden") {
  const auto [key, first, second] =
      GENERATE(table<std::string, std::string, std::string>({{"bootstrap.servers", "b:1", "c:1"},
                                                             {"security.protocol", "SASL_SSL", "PLAINTEXT"},
                                                             {"sasl.username", "b", "c"},
                                                             {"sasl.password", "hunter2", "hunter3"}}));
  const std::string b = "mp.messaging.incoming.b." + key;
  const std::string c = "mp.messaging.incoming.c." + key;
  const std::string shared = GENERATE("", "kafka.security.protocol=SASL_SSL\nkafka.sasl.username=shared\n");
  const scratch_file file("kafka.bootstrap.servers=a:1\n" + shared + b + "=" + first + "\n" + c + "=" + second + "\n");
  consumer_config config;
  const error refused = load_properties(file.path(), config);
  CHECK(refused == client_errc::invalid_config);
  CHECK_THAT(refused.cause(),
             Catch::Matchers::Contains(c + ": differs from " + b) && !Catch::Matchers::Contains("hunter"));
  CHECK(load_properties(file.path(), config, {.winning = {{key, first}}}).cause().empty());
}

TEST_CASE("the login of one Quarkus channel is an error beside the servers of another, unless they are overridden") {
  const scratch_file file(
      std::string(GENERATE("", "kafka.bootstrap.servers=a:1\n")) +
      "mp.messaging.incoming.b.bootstrap.servers=b:1\n"
      "mp.messaging.incoming.c.security.protocol=SASL_SSL\nmp.messaging.incoming.c.sasl.username=c\n");
  consumer_config config;
  CHECK_THAT(load_properties(file.path(), config).cause(),
             Catch::Matchers::Contains("c.sasl.username: belongs to a different channel"));
  REQUIRE_FALSE(load_properties(file.path(), config, {.winning = {{"bootstrap.servers", "a:1"}}}));
  CHECK(config.connection.security.username == "c");
}

TEST_CASE("overriding the servers of a Quarkus file never sends them the login of another cluster") {
  const scratch_file file(
      "kafka.bootstrap.servers=s:1\nkafka.security.protocol=SASL_SSL\nkafka.sasl.username=shared\n"
      "mp.messaging.incoming.a.bootstrap.servers=s:1\n"
      "mp.messaging.incoming.b.bootstrap.servers=q:1\nmp.messaging.incoming.b.sasl.username=other\n");
  const std::string key = GENERATE("bootstrap.servers", "metadata.broker.list");
  const auto user_for = [&](const std::string& servers) {
    consumer_config config;
    const error failure = load_properties(file.path(), config, {.winning = {{key, servers}}});
    return failure ? std::string(failure.cause()) : config.connection.security.username;
  };
  CHECK(user_for("s:1") == "shared");
  CHECK(user_for("q:1") == "other");
  CHECK_THAT(user_for("tunnel:1"), Catch::Matchers::Contains("b.sasl.username: the channels have different servers"));
}

TEST_CASE("Quarkus channels may spell the same servers and protocol in different ways") {
  const scratch_file file(
      "mp.messaging.incoming.a.bootstrap.servers=a:1,b:1\nmp.messaging.incoming.b.bootstrap.servers=b:1, a:1 \n"
      "mp.messaging.incoming.a.security.protocol=ssl\nmp.messaging.incoming.b.security.protocol=SSL\n");
  consumer_config config;
  CHECK(load_properties(file.path(), config).cause().empty());
  CHECK(config.bootstrap_servers == "a:1,b:1");
}

TEST_CASE("Quarkus channels apply to consumers or producers, and must agree on per-client settings") {
  const std::string text =
      "kafka.bootstrap.servers=a:1\nmp.messaging.connector.smallrye-kafka.linger.ms=3\n"
      "mp.messaging.incoming.orders.connector=smallrye-kafka\nmp.messaging.incoming.orders.topic=orders\n"
      "mp.messaging.incoming.orders.auto.offset.reset=earliest\nmp.messaging.incoming.orders.group.id=${quarkus.uuid}\n"
      "mp.messaging.outgoing.bills.acks=1\nmp.messaging.outgoing.bills.linger.ms=4\n"
      "mp.messaging.incoming.jobs.connector=smallrye-amqp\nmp.messaging.incoming.jobs.address=jobs\n";
  const scratch_file one(text);
  consumer_config consumer;
  REQUIRE(load_properties(one.path(), consumer).cause().empty());
  CHECK(consumer.offset_reset == offset_reset::earliest);
  CHECK(consumer.group_id.empty());
  producer_config producer;
  REQUIRE_FALSE(load_properties(one.path(), producer));
  CHECK(producer.acks == acks::leader);
  CHECK(producer.linger == std::chrono::milliseconds(4));
  const scratch_file two(text +
                         "mp.messaging.incoming.bills.auto.offset.reset=latest\n"
                         "mp.messaging.incoming.bills.group.id=bills\nmp.messaging.incoming.orders.group.id=orders\n");
  std::vector<std::string> skipped;
  consumer = {};
  REQUIRE_FALSE(load_properties(two.path(), consumer, {.skipped = &skipped}));
  CHECK(consumer.offset_reset == consumer_config().offset_reset);
  CHECK_THAT(skipped.at(0),
             Catch::Matchers::Contains("line 5: mp.messaging.incoming.orders.auto.offset.reset: differs from"));
  CHECK_FALSE(load_properties(two.path(), producer));
  REQUIRE_FALSE(load_properties(two.path(), consumer, {.winning = {{"auto.offset.reset", "none"}}}));
  CHECK(consumer.group_id.empty());
}

TEST_CASE("a default may be another reference, and a reference may be to another property of the file") {
  const scratch_file file(
      "app.servers=${KAFKA_NO_SUCH_VARIABLE:${KAFKA_NEITHER:a:1}}\nspring.kafka.bootstrap-servers=${app.servers},b:2\n"
      "spring.kafka.client-id=${app.circle:x}${app.none:}\napp.circle=${app.circle}\n");
  admin_config admin;
  CHECK_THAT(load_properties(file.path(), admin).cause(), Catch::Matchers::Contains("app.circle is not set"));
  const scratch_file good(
      "app.servers=${KAFKA_NO_SUCH_VARIABLE:${KAFKA_NEITHER:a:1}}\nspring.kafka.bootstrap-servers=${app.servers},b:"
      "2\n");
  REQUIRE_FALSE(load_properties(good.path(), admin));
  CHECK(admin.bootstrap_servers == "a:1,b:2");
}

TEST_CASE("prefixed names in Streams and Connect files apply to their client type") {
  const scratch_file file(
      "application.id=a\nbootstrap.servers=a:1\nlinger.ms=1\nproducer.linger.ms=2\nproducer.override.linger.ms=3\n"
      "consumer.max.poll.records=4\nmain.consumer.max.poll.records=5\nrestore.consumer.max.poll.records=6\n");
  producer_config producer;
  REQUIRE_FALSE(load_properties(file.path(), producer));
  CHECK(producer.linger == std::chrono::milliseconds(3));
  consumer_config consumer;
  REQUIRE_FALSE(load_properties(file.path(), consumer));
  CHECK(consumer.poll_records_max == 5);
  const scratch_file wrong("consumer.max.poll.recrods=4\n");
  std::vector<std::string> skipped;
  REQUIRE_FALSE(load_properties(wrong.path(), producer, {.skipped = &skipped}));
  CHECK_THAT(skipped.at(0),
             Catch::Matchers::Contains("consumer.max.poll.recrods: no such property; did you mean max.poll.records?"));
}

TEST_CASE("exponentially expanding references and endlessly nested profile expressions are cut off") {
  admin_config admin;
  const scratch_file multiplying("a=${a}${a}${a}${a}${a}${a}\nspring.kafka.client-id=${a}\n");
  CHECK_THAT(load_properties(multiplying.path(), admin).cause(), Catch::Matchers::Contains("a is not set"));
  const scratch_file nested(
      "spring.kafka.client-id=a\n#---\nspring.config.activate.on-profile=" + std::string(400'000, '(') + "prod" +
      std::string(400'000, ')') + "\nspring.kafka.client-id=b\n");
  REQUIRE_FALSE(load_properties(nested.path(), admin));
  CHECK(admin.client_id == "a");
}
