// SPDX-License-Identifier: Apache-2.0
// Values of properties files that stand in variables and in other files.
#include <filesystem>
#include <map>

#include <kafka/properties.hpp>

#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"

using namespace kafka;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;

namespace {

constexpr const char* variable = "KAFKA_VALUE_REFERENCES_TEST";

/// A folder with files, and a variable. Both are gone when the test is over.
class surroundings : public scratch_folder {
 public:
  [[nodiscard]] error load(std::string_view text, admin_config& config) const {
    return load_properties(write("client.properties", text), config);
  }

 private:
  test::scoped_variable variable_{variable, "hunter2"};
};

const std::string of_variable = std::string("${env:") + variable + "}";

}  // namespace

TEST_CASE("a value may come from a variable, a file, or another properties file") {
  const surroundings around;
  const std::string alone = around.write("password", "from a file \r\n");
  const std::string among = around.write("others.properties", "kafka.password=of others\n");
  for (const auto& [value, password] : std::vector<std::pair<std::string, std::string>>{
           {of_variable, "hunter2"},
           {of_variable + " ", "hunter2"},
           {"${file:" + alone + "}", "from a file "},
           {"${file:" + among + ":kafka.password}", "of others"},
           {"${directory:" + around.path() + ":password}", "from a file "}}) {
    CAPTURE(value);
    admin_config config;
    REQUIRE_FALSE(around.load("sasl.password=" + value + "\n", config));
    CHECK(config.connection.security.password.reveal() == password);
  }
}

TEST_CASE("calls that share a file cache read each file once") {
  const surroundings around;
  const std::string id = around.write("id", "first");
  const std::string path = around.write("client.properties", "client.id=${file:" + id + "}\n");
  std::map<std::string, std::string> texts;
  admin_config admin;
  REQUIRE_FALSE(load_properties(path, admin, {.texts = &texts}));
  std::filesystem::remove(path);
  std::filesystem::remove(id);
  consumer_config consumer;
  REQUIRE_FALSE(load_properties(path, consumer, {.texts = &texts}));
  CHECK(consumer.client_id == "first");
}

TEST_CASE("a reference may replace any value, and has the same effect as the value itself") {
  const surroundings around;
  const std::string protocol = around.write("protocol", "PLAINTEXT\n");
  admin_config config;
  REQUIRE_FALSE(around.load("security.protocol=${file:" + protocol + "}\nssl.crl.location=${env:NO_SUCH_VARIABLE}\n" +
                                "client.id=" + of_variable + "\n",
                            config));
  CHECK(config.connection.security.protocol == security_protocol::plaintext);
  CHECK(config.client_id == "hunter2");
}

TEST_CASE("text that only looks like a reference stays as it is") {
  const surroundings around;
  for (const std::string& text :
       {"a" + of_variable, of_variable + of_variable, std::string("${HOME}"), std::string("${vault:a:b}"),
        std::string("${env:}"), std::string("${env:X"), std::string("$ConnectionString"), std::string("${")}) {
    CAPTURE(text);
    admin_config config;
    REQUIRE_FALSE(around.load("sasl.password=" + text + "\n", config));
    CHECK(config.connection.security.password.reveal() == text);
  }
}

TEST_CASE("providers that a file declares work inside values, as in Java") {
  const surroundings around;
  const std::string login = R"(sasl.jaas.config=m required username="${env:)" + std::string(variable) +
                            R"(}" password="${mine:)" + around.write("p.properties", "k=v") + ":k}${x:y}\";\n";
  admin_config config;
  REQUIRE_FALSE(
      around.load("config.providers=env, mine\n"
                  "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
                  "config.providers.mine.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
                  "config.providers.env.param.allowlist.pattern=.*\n" +
                      login,
                  config));
  CHECK(config.connection.security.jaas_config.reveal() == R"(m required username="hunter2" password="v${x:y}";)");
  const error failure = around.load("config.providers=vault\n", config);
  CHECK_THAT(failure.cause(), Contains("line 1: config.providers: vault") && Contains("env, file and directory"));
}

TEST_CASE("an unresolved reference is reported with its line, for the client that needs it") {
  const surroundings around;
  const std::string others = around.write("others.properties", "a=hunter2\n");
  for (const auto& [value, cause] : std::vector<std::pair<std::string, std::string>>{
           {"${env:NO_SUCH_VARIABLE}", "the environment variable NO_SUCH_VARIABLE is not set"},
           {"${file:/no/such/file}", "/no/such/file cannot be read"},
           {"${file:/dev/zero}", "/dev/zero is larger than 1 MiB"},
           {"${file:" + others + ":b}", others + " has no property b"},
           {"${directory:" + around.path() + ":absent}", around.path() + "/absent cannot be read"}}) {
    if (test::on_windows && value == "${file:/dev/zero}") continue;  // it has no endless file
    admin_config config;
    CHECK_THAT(around.load("client.id=x\nsasl.password=" + value + "\n", config).cause(),
               Contains(": line 2: sasl.password: " + cause) && !Contains("hunter2"));
    CHECK(config.client_id == "asio-kafka");
    CHECK_FALSE(
        around.load("group.id=" + value + "\nkey.serializer=" + value + "\nschema.registry.url=" + value, config));
  }
}

TEST_CASE("an error does not echo a value that was read through a reference") {
  const surroundings around;
  admin_config config;
  const error failure = around.load("request.timeout.ms=" + of_variable + "\n", config);
  CHECK_THAT(failure.cause(), Contains("line 1: request.timeout.ms: ") && !Contains("hunter2"));
}

TEST_CASE("values of passwords and of unknown properties are secret") {
  for (const char* name :
       {"sasl.password", "sasl.jaas.config", "ssl.keystore.key", "ssl.key.pem", "basic.auth.user.info",
        "sasl.oauthbearer.assertion.private.key.passphrase", "anything.else"}) {
    CAPTURE(name);
    CHECK(is_secret_property(name));
  }
  for (const char* name : {"bootstrap.servers", "metadata.broker.list", "linger.ms", "group.id", "sasl.username",
                           "ssl.truststore.location", "key.serializer", "config.providers"}) {
    CAPTURE(name);
    CHECK_FALSE(is_secret_property(name));
  }
}
