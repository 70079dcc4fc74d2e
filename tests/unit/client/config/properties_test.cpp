// SPDX-License-Identifier: Apache-2.0
#include <kafka/properties.hpp>

#include "client/config/config_table.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"

using namespace kafka;
using namespace std::chrono_literals;

namespace {

std::vector<property> parsed(std::string_view text) {
  std::vector<property> properties;
  REQUIRE_FALSE(parse_properties(text, properties));
  return properties;
}

}  // namespace

TEST_CASE("keys end at =, : or white space, and values keep what follows") {
  CHECK(parsed("a=1\nb : 2\nc 3\nd\ne=\nf= x=y \ng:=1\n  h\t=\t4") == std::vector<property>{{"a", "1", 1},
                                                                                            {"b", "2", 2},
                                                                                            {"c", "3", 3},
                                                                                            {"d", "", 4},
                                                                                            {"e", "", 5},
                                                                                            {"f", "x=y ", 6},
                                                                                            {"g", "=1", 7},
                                                                                            {"h", "4", 8}});
}

TEST_CASE("blank lines and comments are skipped, also after white space") {
  CHECK(parsed("\n  \n# a=1\n ! b=2\nc=#3\n#d \\\ne=5") == std::vector<property>{{"c", "#3", 5}, {"e", "5", 7}});
}

TEST_CASE("a line that ends in an odd number of backslashes continues on the next") {
  CHECK(parsed("a=1,\\\n   2,\\\r\n\t3\nb=x\\\\\nc=\\\n") ==
        std::vector<property>{{"a", "1,2,3", 1}, {"b", "x\\", 4}, {"c", "", 5}});
  CHECK(parsed("a=1\\") == std::vector<property>{{"a", "1", 1}});
}

TEST_CASE("LF, CR and CRLF each count as one line ending") {
  CHECK(parsed("a=1\r\nb=2\rc=3\n\rd=4") ==
        std::vector<property>{{"a", "1", 1}, {"b", "2", 2}, {"c", "3", 3}, {"d", "4", 5}});
}

TEST_CASE("escapes in keys and values are Java's") {
  CHECK(parsed(R"(a\ b\=c\:d=\t\n\r\f\\\q)") == std::vector<property>{{"a b=c:d", "\t\n\r\f\\q", 1}});
  CHECK(parsed(R"(k=\u0041\u00e4\u20AC\uD83D\uDE00)") ==
        std::vector<property>{{"k", "A\xC3\xA4\xE2\x82\xAC\xF0\x9F\x98\x80", 1}});
}

TEST_CASE("a byte order mark does not belong to the first key") {
  CHECK(parsed("\xEF\xBB\xBF"
               "a=1") == std::vector<property>{{"a", "1", 1}});
}

TEST_CASE("a broken unicode escape is an error that names its line") {
  std::vector<property> properties;
  for (const char* bad :
       {R"(\u12)", R"(\u12G4)", R"(\u-123)", R"(\uD83D)", R"(\uD83Dx)", R"(\uDE00)", R"(\uD83D\u0041)"}) {
    CAPTURE(bad);
    const error failure = parse_properties(std::string("x=1\n\ny=") + bad, properties);
    CHECK(failure == client_errc::invalid_config);
    CHECK(failure.cause() == R"(line 3: invalid \u escape; write \\ for a backslash)");
    CHECK(properties == std::vector<property>{{"x", "1", 1}});
  }
}

TEST_CASE("text that is not UTF-8 is read as ISO-8859-1, and UTF-16 is detected by its byte order mark") {
  using namespace std::string_literals;
  const std::vector<property> expected{{"a", "\xC3\xBC", 1}, {"b", "c", 2}};
  std::vector<property> properties;
  for (const std::string& text : {"a=\xC3\xBC\nb=c\n"s, "a=\xFC\nb=c\n"s,
                                  "\xFF\xFE"
                                  "a\0=\0\xFC\0\n\0b\0=\0c\0\r\0\n\0"s,
                                  "\xFE\xFF\0a\0=\0\xFC\0\n\0b\0=\0c"s}) {
    REQUIRE_FALSE(parse_properties(text, properties));
    CHECK(properties == expected);
  }
  REQUIRE_FALSE(parse_properties("\xFF\xFE=\0\x3D\xD8\x00\xDE\x3D\xD8"s, properties));
  CHECK(properties[0].value == "\xF0\x9F\x98\x80\xEF\xBF\xBD");
  // Too long, surrogates, beyond Unicode, cut off.
  for (const char* bad : {"\xC0\xAF", "\xE0\x80\xAF", "\xED\xA0\x80", "\xF4\x90\x80\x80", "\xE2\x82"}) {
    REQUIRE_FALSE(parse_properties("a="s + bad, properties));
    CHECK(properties[0].value.starts_with('\xC3'));
  }
}

TEST_CASE("one file serves clients of every kind") {
  const scratch_file file("bootstrap.servers = a:9092\nlinger.ms = 7\nfetch.min.bytes = 9\nretry.backoff.ms = 3\n");
  producer_config producer;
  consumer_config consumer;
  admin_config admin;
  REQUIRE_FALSE(load_properties(file.path(), producer));
  REQUIRE_FALSE(load_properties(file.path(), consumer));
  REQUIRE_FALSE(load_properties(file.path(), admin));
  CHECK(producer.linger == 7ms);
  CHECK(consumer.fetch_bytes_min == 9);
  CHECK(admin.bootstrap_servers == "a:9092");
  CHECK(admin.connection.retry_backoff == 3ms);
}

TEST_CASE("a file of Kafka's own tools serves every client") {
  const scratch_file file(
      "bootstrap.servers=a:9092\nsecurity.protocol=PLAINTEXT\nkey.serializer=x.StringSerializer\n"
      "value.deserializer=x.StringDeserializer\nssl.truststore.password=secret\nmetrics.num.samples=2\n");
  producer_config producer;
  consumer_config consumer;
  admin_config admin;
  CHECK_FALSE(load_properties(file.path(), producer));
  CHECK_FALSE(load_properties(file.path(), consumer));
  CHECK_FALSE(load_properties(file.path(), admin));
  CHECK(admin.bootstrap_servers == "a:9092");
  CHECK_FALSE(set_property(admin, "security.protocol", " plaintext "));
  CHECK_FALSE(set_property(admin, "key.deserializer", "x"));
}

TEST_CASE("with security.protocol=PLAINTEXT, TLS and SASL settings in a file are ignored") {
  const scratch_file file(
      "ssl.truststore.location=/no/such/file\nsasl.kerberos.service.name=kafka\nssl.no.such.key=1\n"
      "security.protocol=plaintext\n");
  admin_config admin;
  REQUIRE_FALSE(load_properties(file.path(), admin));
  CHECK(admin.connection.security.ca_location.empty());
}

TEST_CASE("an invalid value is an error in a file and in set_property") {
  const std::string key =
      GENERATE("enable.metrics.push", "client.dns.lookup", "broker.address.family", "share.acquire.mode");
  consumer_config config;
  CHECK(set_property(config, key, "other") == client_errc::invalid_config);
  const scratch_file file(key + "=other\n");
  CHECK_THAT(load_properties(file.path(), config).cause(), Catch::Matchers::Contains("line 1: " + key));
}

TEST_CASE("a proxy for one kind of client is not skipped if it cannot be read") {
  const scratch_file file("consumer.socks5.proxy=${env:ASIO_KAFKA_NO_SUCH_VARIABLE}\n");
  consumer_config config;
  CHECK(load_properties(file.path(), config) == client_errc::invalid_config);
}

TEST_CASE("the error for a rejected property gives the reason") {
  producer_config config;
  CHECK(set_property(config, "sasl.login.class", "x").cause() ==
        "sasl.login.class: is a Java class, which this client cannot load");
  CHECK_THAT(set_property(config, "sasl.login.callback.handler.class", "com.example.Login").cause(),
             Catch::Matchers::Contains("token_provider"));
  CHECK_FALSE(set_property(config, "sasl.login.callback.handler.class", ""));
  CHECK_FALSE(set_property(config, "sasl.oauthbearer.method", " oidc "));
  CHECK(set_property(config, "transaction.two.phase.commit.enable", "true") == client_errc::invalid_config);
  CHECK_FALSE(set_property(config, "transaction.two.phase.commit.enable", "false"));
  for (const char* protocol : {"", "PLAINTEX", "TLS"}) {
    CHECK_THAT(set_property(config, "security.protocol", protocol).cause(),
               Catch::Matchers::Contains("is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL"));
  }
}

TEST_CASE("PEM text in place of a file name is rejected and not echoed") {
  constexpr const char* pem = "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n";
  for (const auto& [key, text_key] :
       std::vector<std::pair<std::string, std::string>>{{"ssl.truststore.location", "ssl.truststore.certificates"},
                                                        {"ssl.keystore.location", "ssl.keystore.key"},
                                                        {"ssl.certificate.location", "ssl.certificate.pem"},
                                                        {"ssl.key.location", "ssl.key.pem"},
                                                        {"https.ca.location", "https.ca.pem"}}) {
    CAPTURE(key);
    admin_config config;
    const error failure = set_property(config, key, pem);
    CHECK(failure == client_errc::invalid_config);
    CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith(key) && Catch::Matchers::Contains(text_key) &&
                                    !Catch::Matchers::Contains("hunter2"));
  }
  CHECK_THAT(client::validate(security_config{.key_location = pem}).cause(), !Catch::Matchers::Contains("hunter2"));
  CHECK(client::validate(security_config{.key_location = pem}) == client_errc::invalid_config);
}

TEST_CASE("surrounding white space is kept in a SASL password and in no other value") {
  const scratch_file file("sasl.password=a b \nssl.key.password= c \nsasl.username = d \n");
  consumer_config config;
  REQUIRE_FALSE(load_properties(file.path(), config));
  CHECK(config.connection.security.password == secret("a b "));
  CHECK(config.connection.security.key_password == secret("c"));
  CHECK(config.connection.security.username == "d");
}

TEST_CASE("librdkafka's names set the same members, in their units") {
  producer_config producer;
  REQUIRE_FALSE(set_property(producer, "queue.buffering.max.ms", "7"));
  REQUIRE_FALSE(set_property(producer, "queue.buffering.max.kbytes", "2048"));
  REQUIRE_FALSE(set_property(producer, "compression.codec", "lz4"));
  REQUIRE_FALSE(set_property(producer, "message.timeout.ms", "0"));
  REQUIRE_FALSE(set_property(producer, "socket.keepalive.enable", "true"));
  CHECK(producer.linger == 7ms);
  CHECK(producer.buffer_memory == 2U << 20U);
  CHECK(producer.compression == compression::lz4);
  CHECK(producer.delivery_timeout == client::longest_wait);
  CHECK(has_property(producer, "queue.buffering.max.ms"));
  CHECK_THAT(set_property(producer, "queue.buffering.max.kbytes", "many").cause(),
             Catch::Matchers::StartsWith("queue.buffering.max.kbytes: buffer.memory: \"many\""));
  CHECK(set_property(producer, "queue.buffering.max.kbytes", "9223372036854775807") == client_errc::invalid_config);
  consumer_config consumer;
  REQUIRE_FALSE(set_property(consumer, "auto.offset.reset", "smallest"));
  CHECK(consumer.offset_reset == offset_reset::earliest);
  REQUIRE_FALSE(set_property(consumer, "auto.offset.reset", "error"));
  CHECK(consumer.offset_reset == offset_reset::none);
}

TEST_CASE("a property and its alias are accepted if they agree, and rejected by name if they differ") {
  admin_config admin;
  const scratch_file same("ssl.ca.location=/ca.pem\nssl.truststore.location=/ca.pem\n");
  REQUIRE_FALSE(load_properties(same.path(), admin));
  const scratch_file file("ssl.key.pem=hunter2\n\nssl.keystore.key=hunter3\n");
  const error failure = load_properties(file.path(), admin);
  CHECK(failure.cause() ==
        file.path() + ": line 3: ssl.keystore.key: is an alias of ssl.key.pem on line 1, which has a different value");
  const scratch_file twice("client.id=a\nclient.id=b\n");
  REQUIRE_FALSE(load_properties(twice.path(), admin));
  CHECK(admin.client_id == "b");
}

TEST_CASE("request.timeout.ms takes precedence over socket.timeout.ms in either order") {
  producer_config config;
  for (const char* text :
       {"socket.timeout.ms=60000\nrequest.timeout.ms=20000\n", "request.timeout.ms=20000\nsocket.timeout.ms=60000\n"}) {
    const scratch_file file(text);
    REQUIRE_FALSE(load_properties(file.path(), config));
    CHECK(config.connection.request_timeout == 20s);
  }
}

TEST_CASE("a property set after loading overrides other forms of the same setting in the file") {
  const auto loaded = [](const char* text, const std::vector<property>& winning) {
    const scratch_file file(text);
    admin_config config;
    CHECK_FALSE(load_properties(file.path(), config, {.winning = winning}));
    for (const property& each : winning) CHECK_FALSE(set_property(config, each.key, each.value));
    return config.connection.security;
  };
  security_config made =
      loaded("ssl.keystore.location=/both.p12\nssl.ca.location=/ca\n", {{"ssl.key.location", "/key"}});
  CHECK(made.keystore_location.empty());
  CHECK(made.key_location == "/key");
  CHECK(made.ca_location == "/ca");
  made = loaded("ssl.key.pem=a\nssl.certificate.location=/b\n", {{"ssl.keystore.location", "/both.p12"}});
  CHECK((made.key_pem.empty() && made.certificate_location.empty()));
  made = loaded("ssl.key.pem=a\nssl.certificate.location=/b\n", {{"ssl.key.location", "/key"}});
  CHECK((made.key_pem.empty() && made.certificate_location == "/b"));
  made = loaded("security.protocol=PLAINTEXT\nsasl.mechanism=PLAIN\n", {{"security.protocol", "SASL_SSL"}});
  CHECK(made.mechanism == "PLAIN");
  made = loaded("security.protocol=SSL\nssl.ca.location=/ca\n", {{"security.protocol", "PLAINTEXT"}});
  CHECK(made.ca_location.empty());
}

TEST_CASE("in a shared file, a property that one kind of client rejects does not stop the others") {
  const scratch_file file("group.id=g\nenable.auto.offset.store=false\nclient.software.name=shop\n");
  producer_config writing;
  admin_config managing;
  consumer_config reading;
  CHECK_FALSE(load_properties(file.path(), writing));
  CHECK_FALSE(load_properties(file.path(), managing));
  CHECK(load_properties(file.path(), reading) == client_errc::invalid_config);
}

TEST_CASE("the error for another client's alias does not suggest that alias") {
  consumer_config config;
  CHECK(set_property(config, "message.max.bytes", "1").cause() == "message.max.bytes: no such property for a consumer");
}

TEST_CASE("all errors in a file are reported together") {
  const scratch_file file("linger.sm=1\nacks=1\nbatch.size=big\n\nsasl.login.class=k\n");
  producer_config config;
  std::vector<std::string> mistakes;
  const error failure = load_properties(file.path(), config, {.mistakes = &mistakes});
  REQUIRE(mistakes.size() == 3);
  CHECK_THAT(mistakes[1], Catch::Matchers::StartsWith("line 3: batch.size: \"big\""));
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith(file.path() + ": line 1: linger.sm: no such property") &&
                                  Catch::Matchers::Contains("; line 3: batch.size: \"big\"") &&
                                  Catch::Matchers::Contains("; line 5: sasl.login.class: "));
  CHECK(failure.message().find('\n') == std::string::npos);
  admin_config admin;
  CHECK_THAT(load_properties(file.path(), admin).cause(), Catch::Matchers::Contains("did you mean linger.ms?"));
  CHECK(config.acks == acks::all);
}

TEST_CASE("an unusable mechanism and JAAS entry are reported with their line numbers if the file uses SASL") {
  admin_config admin;
  const std::string wrong = "sasl.mechanism=PLIAN\nsasl.jaas.config=x required password=hunter2\nlingr.ms=1\n";
  const scratch_file file("security.protocol=SASL_SSL\n" + wrong);
  CHECK_THAT(load_properties(file.path(), admin).cause(),
             Catch::Matchers::Contains("line 2: sasl.mechanism: unknown SASL mechanism") &&
                 Catch::Matchers::Contains("line 3: sasl.jaas.config: missing final semicolon") &&
                 Catch::Matchers::Contains("line 4: lingr.ms") && !Catch::Matchers::Contains("hunter2"));
  const scratch_file idle("security.protocol=SSL\nsasl.mechanism=GSSAPI\n");
  CHECK_FALSE(load_properties(idle.path(), admin));
}

TEST_CASE("the file that Amazon shows for IAM loads unchanged") {
  admin_config admin;
  const scratch_file file(
      "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\n"
      "sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;\n"
      "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler\n");
  CHECK_FALSE(load_properties(file.path(), admin));
  CHECK(admin.connection.security.mechanism == "AWS_MSK_IAM");
}

TEST_CASE("Kerberos settings are accepted if another mechanism or none is selected") {
  admin_config admin;
  for (const char* text :
       {"security.protocol=SASL_SSL\nsasl.kerberos.service.name=kafka\nsasl.mechanism=SCRAM-SHA-256\n",
        "security.protocol=SSL\nsasl.kerberos.service.name=kafka\n"}) {
    const scratch_file file(text);
    CHECK(load_properties(file.path(), admin).cause().empty());
  }
  CHECK_FALSE(set_property(admin, "sasl.mechanism", "PLAIN"));
  CHECK_FALSE(set_property(admin, "sasl.kerberos.service.name", "kafka"));
}

TEST_CASE("text in the position of a key is not echoed unless it looks like a key") {
  admin_config admin;
  const scratch_file file(
      "ssl.keystore.key=-----BEGIN PRIVATE KEY-----\n"
      "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQDf\n-----END PRIVATE KEY-----\n");
  const error failure = load_properties(file.path(), admin);
  CHECK_THAT(failure.cause(), Catch::Matchers::Contains("line 2: ") && Catch::Matchers::Contains("backslash") &&
                                  !Catch::Matchers::Contains("MIIE"));
}

TEST_CASE("a multi-line value without backslashes causes one error, which names its property") {
  admin_config admin;
  const scratch_file login(
      "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"
      "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required\n"
      "  username=\"alice\"\n  password=\"hunter2\";\nlingr.ms=1\n");
  CHECK(load_properties(login.path(), admin).cause() ==
        login.path() +
            ": line 4: seems to continue the value of sasl.jaas.config; in a multi-line value, every line except the "
            "last must end with a backslash; line 6: lingr.ms: no such property; did you mean linger.ms?");
  const scratch_file complete("sasl.jaas.config=x.Module required password=a; \nmine=1\n");
  CHECK(load_properties(complete.path(), admin).cause() == complete.path() + ": line 2: mine: no such property");
  std::string key = "-----BEGIN PRIVATE KEY-----\n";
  for (int line = 0; line != 28; ++line) key += "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQDf==\n";
  key += "-----END PRIVATE KEY-----\n";
  for (const std::string& before : {std::string("ssl.keystore.key="), std::string("client.id=a\n")}) {
    const scratch_file file(before + key);
    const std::string cause = load_properties(file.path(), admin).cause();
    CHECK(cause.find("backslash") != std::string::npos);
    CHECK(cause.find("backslash") == cause.rfind("backslash"));
    CHECK(cause.find("line 3") == std::string::npos);
  }
}

TEST_CASE("the error for a value with a trailing comment mentions the comment") {
  admin_config admin;
  const auto reported = [&admin](std::string_view text) {
    const scratch_file file(text);
    const std::string cause = load_properties(file.path(), admin).cause();
    CHECK_THAT(cause, !Catch::Matchers::Contains("hunter2"));
    return cause.ends_with(" (a comment must be on its own line)");
  };
  CHECK(reported("security.protocol=SASL_SSL # or PLAINTEXT\n"));
  CHECK(
      reported("security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"
               "sasl.jaas.config=x.Module required username=a password=hunter2; # optional\n"));
  CHECK_FALSE(reported("client.id=a # b\nacks=7\n"));
}

TEST_CASE("the error for a quoted value mentions the quotes") {
  admin_config admin;
  const scratch_file file("security.protocol=\"SASL_SSL\"\nclient.id=\"a\"\n");
  CHECK_THAT(load_properties(file.path(), admin).cause(),
             Catch::Matchers::EndsWith("SASL_SSL (the quotes are part of the value)"));
}

TEST_CASE("a file in another format is rejected with a description of the expected format") {
  admin_config admin;
  const scratch_file variables("KAFKA_BOOTSTRAP_SERVERS=a:1\nKAFKA_SASL_JAAS_CONFIG=x\nKAFKA_HUNTER2=x\n");
  CHECK_THAT(load_properties(variables.path(), admin).cause(),
             Catch::Matchers::Contains("KAFKA_BOOTSTRAP_SERVERS: no such property; did you mean bootstrap.servers?") &&
                 Catch::Matchers::Contains("did you mean sasl.jaas.config?") && !Catch::Matchers::Contains("HUNTER2"));
  const scratch_file json("\n{\"bootstrap.servers\": \"a:1\", \"sasl.password\": \"hunter2\"}\n");
  CHECK_THAT(load_properties(json.path(), admin).cause(),
             Catch::Matchers::Contains("looks like JSON") && !Catch::Matchers::Contains("hunter2"));
  for (const char* const yaml :
       {"spring:\n  kafka:\n    bootstrap-servers: a:1\n    password: hunter2\n", "---\nkafka.password: hunter2\n",
        "bootstrap.servers:\r\n- a:1\r\n- b:1\r\n", "data:\n  # of a secret\n  ca.crt: hunter2\n"}) {
    const scratch_file file(yaml);
    CHECK(load_properties(file.path(), admin).cause() ==
          file.path() + ": looks like YAML; expected a properties file with lines such as acks=all");
  }
  const scratch_file flat("bootstrap.servers: a:1\nclient.id:\nsecurity.protocol: PLAINTEXT\n");
  CHECK_FALSE(load_properties(flat.path(), admin));
  const scratch_file shell("# broker\nexport KAFKA_SASL_PASSWORD='hunter2'\nexport HUNTER2=a\n");
  CHECK(load_properties(shell.path(), admin).cause() ==
        shell.path() + ": looks like a shell script; expected a properties file with lines such as acks=all");
}

TEST_CASE("a lone word in a file is not echoed, because it may be part of a password") {
  admin_config admin;
  const scratch_file file("sasl.password=\nhunter2-secret\nmy.hunter2\nlingr.ms\n");
  const std::string cause = load_properties(file.path(), admin).cause();
  CHECK_THAT(cause, Catch::Matchers::Contains("line 2: ") && Catch::Matchers::Contains("backslash") &&
                        Catch::Matchers::Contains("line 4: no such property; did you mean linger.ms?") &&
                        !Catch::Matchers::Contains("hunter2") && !Catch::Matchers::Contains("lingr"));
}

TEST_CASE("properties for other software are skipped and logged without their values") {
  std::vector<std::string> reported;
  consumer_config config{.log = [&](log_level level, std::string_view line) {
    CHECK(level == log_level::debug);
    reported.emplace_back(line);
  }};
  const scratch_file file(
      "apicurio.auth.password=hunter2\nvalue.subject.name.strategy=x\ninner.value.serializer=x\nkey.serializer=x\n");
  REQUIRE_FALSE(load_properties(file.path(), config));
  CHECK(reported.size() == 3);
  for (const std::string& line : reported) CHECK_THAT(line, !Catch::Matchers::Contains("hunter2"));
  CHECK_THAT(set_property(config, "basic.auth.user.info", "u:hunter2").cause(),
             Catch::Matchers::Contains("basic.auth.user.info") && !Catch::Matchers::Contains("hunter2"));
}

TEST_CASE("the properties of the registry client are not logged as ignored") {
  std::vector<std::string> reported;
  producer_config config{.log = [&](log_level, std::string_view line) { reported.emplace_back(line); }};
  const scratch_file file("schema.registry.url=https://r\nbasic.auth.user.info=u:p\nbearer.auth.token=t\n");
  REQUIRE_FALSE(load_properties(file.path(), config));
  CHECK(reported.empty());
}

TEST_CASE("a misspelling of a key that has no effect is still an error") {
  producer_config config;
  CHECK(set_property(config, "key.serialiser", "x") == client_errc::invalid_config);
  CHECK(set_property(config, "security.protocl", "PLAINTEXT") == client_errc::invalid_config);
}

TEST_CASE("an invalid line in a file is reported, and none of the file is applied") {
  const scratch_file file("linger.ms=7\n\nno.such.key=1\n");
  producer_config config;
  const error failure = load_properties(file.path(), config);
  CHECK(failure == client_errc::invalid_config);
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith(file.path() + ": line 3: no.such.key"));
  CHECK(config.linger == 5ms);
}

TEST_CASE("a file that cannot be read is an error") {
  producer_config config;
  const error failure = load_properties("/no/such/file", config);
  CHECK(failure == client_errc::invalid_argument);
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith("/no/such/file"));
  CHECK(load_properties("/", config) == client_errc::invalid_argument);
}
