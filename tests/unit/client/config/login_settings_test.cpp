// SPDX-License-Identifier: Apache-2.0
#include "client/config/login_settings.hpp"

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/properties.hpp>

#include "client/config/jaas.hpp"
#include "net/sasl/sasl.hpp"
#include "support/catch.hpp"
#include "support/system.hpp"

using namespace kafka;
using client::login_settings;

namespace {

constexpr std::string_view plain_module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
constexpr std::string_view oauth_module =
    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ";

security_config sasl(std::string mechanism, std::string_view jaas = {}) {
  security_config out;
  out.protocol = security_protocol::sasl_ssl;
  out.mechanism = std::move(mechanism);
  out.jaas_config = jaas;
  return out;
}

std::string with(std::string_view module, std::string_view options) {
  return std::string(module) + std::string(options) + ";";
}

login_settings settings_of(const security_config& config) {
  login_settings out;
  const error why = client::read_login_settings(config, out);
  INFO(why.what());
  REQUIRE_FALSE(why);
  return out;
}

/// Why a configuration is refused; it must name `property`.
std::string refusal_of(const security_config& config, std::string_view property) {
  login_settings out;
  const error why = client::read_login_settings(config, out);
  INFO(why.what());
  CHECK(why == client_errc::invalid_config);
  CHECK(why.cause().find(property) != std::string::npos);
  CHECK(why.message().find("hunter2") == std::string::npos);
  CHECK(out.mechanism.empty());
  return why.cause();
}

security_config oidc() {
  security_config out = sasl("OAUTHBEARER");
  out.token_endpoint_url = "https://idp.example/oauth2/token";
  out.client_id = "client";
  out.client_secret = "hunter2";
  return out;
}

}  // namespace

TEST_CASE("without a SASL protocol the client does not authenticate, whatever else is set") {
  security_config config = sasl("GSSAPI", "nonsense");
  config.protocol = GENERATE(security_protocol::plaintext, security_protocol::ssl);
  CHECK(settings_of(config).mechanism.empty());
}

TEST_CASE("user and password come from their own settings or from sasl.jaas.config") {
  security_config config = sasl("PLAIN");
  config.username = "$ConnectionString";
  config.password = "Endpoint=sb://x;SharedAccessKey=a/b+c=";
  auto found = settings_of(config);
  CHECK(found.username == config.username);
  CHECK(found.password == config.password);

  found = settings_of(sasl("PLAIN", with(plain_module, "username='KEY' password='SECRET'")));
  CHECK(found.username == "KEY");
  CHECK(found.password.reveal() == "SECRET");

  found = settings_of(sasl("PLAIN", with("kafkashaded." + std::string(plain_module), "username=token password=p")));
  CHECK(found.username == "token");
}

TEST_CASE("credentials given twice are accepted if equal and rejected if different") {
  security_config config = sasl("PLAIN", with(plain_module, "username=alice password=hunter2"));
  config.username = "alice";
  config.password = "hunter2";
  CHECK(settings_of(config).username == "alice");
  config.password = "other";
  refusal_of(config, "sasl.password");
}

TEST_CASE("whichever of a SASL property and sasl.jaas.config is set last takes precedence") {
  security_config config = sasl("PLAIN", with(plain_module, R"(username="a\"b" password="x\\y")"));
  client::yield_login(config, "sasl.username", "alice");
  config.username = "alice";
  CHECK(settings_of(config).username == "alice");
  CHECK(settings_of(config).password == secret("x\\y"));
  client::yield_login(config, "sasl.mechanism", "SCRAM-SHA-256");
  config.mechanism = "SCRAM-SHA-256";
  CHECK(settings_of(config).password == secret("x\\y"));
  const std::string next = with(plain_module, "username=bob password=c");
  client::yield_login(config, "sasl.jaas.config", next);
  config.mechanism = "PLAIN";
  config.jaas_config = next;
  CHECK(settings_of(config).username == "bob");
}

TEST_CASE("missing or invalid credentials are rejected with the name of their property") {
  refusal_of(sasl(""), "sasl.mechanism is missing");
  CHECK(refusal_of(sasl("", with(plain_module, "username=a password=hunter2")), "sasl.mechanism")
            .ends_with("use PLAIN with this sasl.jaas.config"));
  security_config config = sasl("PLAIN");
  config.password = "hunter2";
  refusal_of(config, "sasl.username");
  config.username = std::string("a\0b", 3);
  refusal_of(config, "sasl.username");
  config.username = "alice";
  config.password = {};
  refusal_of(config, "sasl.password");
}

TEST_CASE("the mechanism must match the login module, and the error for an unknown one suggests alternatives") {
  refusal_of(sasl("OAUTHBEARER", with(plain_module, "username=a password=hunter2")), "sasl.mechanism is OAUTHBEARER");
  refusal_of(sasl("PLAIN", "com.evil.JndiLoginModule required x=hunter2;"), "com.evil.JndiLoginModule");
  refusal_of(sasl("PLAIN", "com.sun.security.auth.module.Krb5LoginModule required;"), "is for GSSAPI");
  refusal_of(sasl("SCRAM-SHA-512", "software.amazon.msk.auth.iam.IAMLoginModule required;"), "is for AWS_MSK_IAM");
  refusal_of(sasl("SCRAM-SHA-1"), "sasl.mechanism: unknown SASL mechanism SCRAM-SHA-1");
}

TEST_CASE("authentication to Amazon MSK uses OAUTHBEARER, and its options select the keys") {
  security_config config = sasl("AWS_MSK_IAM");
  if (net::check_mechanism("AWS_MSK_IAM")) return refusal_of(config, "KAFKA_WITH_TLS"), void();
  CHECK(settings_of(config).mechanism == "OAUTHBEARER");
  CHECK(settings_of(config).aws);
  config.jaas_config =
      "software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName=\"team\" awsRoleArn=\"arn:x\" "
      "awsStsRegion=\"eu-west-1\" awsDebugCreds=\"true\";";
  const auto found = settings_of(config);
  REQUIRE(found.aws);
  CHECK(found.aws->login.profile == "team");
  CHECK(found.aws->login.role == "arn:x");
  CHECK(found.aws->login.sts_region == "eu-west-1");
}

TEST_CASE("Amazon's options that decide who logs in, or where, take effect or are named") {
  if (net::check_mechanism("AWS_MSK_IAM")) return;  // a build without TLS
  const auto iam = [](std::string_view options) {
    return sasl("AWS_MSK_IAM", with("software.amazon.msk.auth.iam.IAMLoginModule required ", options));
  };
  CHECK(settings_of(iam("awsShouldUseFips='true'")).aws->login.wants_fips);
  CHECK(settings_of(iam("awsMskRegionProvider='a.B'")).aws->login.has_region_provider);
  CHECK(settings_of(iam("awsAddDefaultProviders='false' awsProfileName='p'")).aws);
  refusal_of(iam("awsAddDefaultProviders='false'"), "awsAddDefaultProviders");
  const std::string keys = "awsRoleAccessKeyId='a' awsRoleSecretAccessKey='hunter2' ";
  CHECK(settings_of(iam(keys + "awsRoleArn='r'")).aws->login.keys.id == "a");
  refusal_of(iam(keys), "awsRoleArn");
  refusal_of(iam("awsRoleArn='r' awsRoleSecretAccessKey='hunter2'"), "awsRoleAccessKeyId");
}

TEST_CASE("an OpenID provider is configured by properties or by legacy options in sasl.jaas.config") {
  security_config config = oidc();
  config.scope = "kafka";
  config.extensions = "logicalCluster=lkc-1, identityPoolId=pool-2";
  auto found = settings_of(config);
  REQUIRE(found.endpoint);
  CHECK(found.endpoint->client.url.host == "idp.example");
  CHECK(found.endpoint->client.url.target == "/oauth2/token");
  CHECK(found.endpoint->client.client_id == "client");
  CHECK(found.endpoint->client.scope == "kafka");
  CHECK(found.endpoint->extensions ==
        std::map<std::string, std::string>{{"logicalCluster", "lkc-1"}, {"identityPoolId", "pool-2"}});
  CHECK(found.warning.empty());

  config = sasl("OAUTHBEARER", with(oauth_module,
                                    "clientId='c' clientSecret='s' scope='k' extension_logicalCluster='l' "
                                    "ssl.truststore.location='/ca.p12' ssl.truststore.password='t' "
                                    "ssl.endpoint.identification.algorithm=''"));
  config.token_endpoint_url = "https://idp.example:8443/token";
  found = settings_of(config);
  REQUIRE(found.endpoint);
  CHECK(found.endpoint->client.client_id == "c");
  CHECK(found.endpoint->client.client_secret.reveal() == "s");
  CHECK(found.endpoint->client.scope == "k");
  CHECK(found.endpoint->extensions == std::map<std::string, std::string>{{"logicalCluster", "l"}});
  CHECK(found.endpoint->tls.ca_location == "/ca.p12");
  CHECK(found.endpoint->tls.ca_password.reveal() == "t");
  CHECK_FALSE(found.endpoint->tls.check_host_name);
}

TEST_CASE("the options of the OAuth library for Strimzi describe the same provider") {
  security_config config = sasl(
      "OAUTHBEARER",
      with(oauth_module,
           "oauth.client.id='c' oauth.client.secret='hunter2' oauth.scope='k' "
           "oauth.token.endpoint.uri='https://sso/token' "
           "oauth.ssl.truststore.location='/ca.p12' oauth.ssl.truststore.password='t' oauth.sasl.extension.pool='p'"));
  const auto found = settings_of(config);
  REQUIRE(found.endpoint);
  CHECK(found.endpoint->client.url.host == "sso");
  CHECK(found.endpoint->client.client_id == "c");
  CHECK(found.endpoint->client.client_secret == secret("hunter2"));
  CHECK(found.endpoint->client.scope == "k");
  CHECK(found.endpoint->tls.ca_location == "/ca.p12");
  CHECK(found.endpoint->extensions == std::map<std::string, std::string>{{"pool", "p"}});
  config.token_endpoint_url = "https://other/token";
  refusal_of(config, "oauth.token.endpoint.uri");
  client::yield_login(config, "sasl.oauthbearer.token.endpoint.url", config.token_endpoint_url);
  CHECK(settings_of(config).endpoint->client.url.host == "other");
}

TEST_CASE("the audience comes from its property or from Strimzi's option") {
  security_config config = oidc();
  config.jaas_config = with(oauth_module, "oauth.audience='strimzi'");
  CHECK(settings_of(config).endpoint->client.audience == "strimzi");
  config.audience = "own";
  refusal_of(config, "oauth.audience");
  client::yield_login(config, "sasl.oauthbearer.audience", config.audience);
  CHECK(settings_of(config).endpoint->client.audience == "own");
}

TEST_CASE("a grant of Strimzi's that is not supported is an error, also beside a client secret") {
  const std::string option =
      GENERATE("oauth.password.grant.username", "oauth.refresh.token", "oauth.refresh.token.location",
               "oauth.access.token", "oauth.access.token.location", "oauth.client.credentials.grant.type");
  security_config config = oidc();
  config.jaas_config = with(oauth_module, option + "=''");
  CHECK(settings_of(config).warning.empty());
  config.jaas_config = with(oauth_module, option + "='hunter2'");
  refusal_of(config, option);
  config.token_endpoint_url.clear();
  refusal_of(config, option);
}

TEST_CASE("Strimzi's assertion file is sent unless there is a client secret") {
  const std::string file = "oauth.client.assertion.location='/a' ";
  security_config config = oidc();
  config.jaas_config = with(oauth_module, file + "oauth.client.credentials.grant.type='client_credentials'");
  CHECK(settings_of(config).endpoint->client.method == net::oidc_method::client_secret);
  config.client_secret = {};
  CHECK(settings_of(config).endpoint->client.method == net::oidc_method::client_assertion);
  CHECK(settings_of(config).endpoint->client.assertion.file == "/a");
  config.jaas_config = with(oauth_module, file + "oauth.client.assertion.type='urn:saml2-bearer'");
  refusal_of(config, "oauth.client.assertion.type");
  config.jaas_config = with(oauth_module, "oauth.client.assertion='hunter2'");
  refusal_of(config, "oauth.client.assertion in");
}

TEST_CASE("a login with Strimzi's options encodes its request, also after a property has overridden one of them") {
  security_config config = oidc();
  config.jaas_config = with(oauth_module, "scope='a+b'");
  CHECK(net::oidc_request(settings_of(config).endpoint->client).reveal().ends_with("&scope=a+b"));
  config.jaas_config = with(oauth_module, "oauth.scope='a+b' oauth.token.endpoint.uri='https://other/token'");
  client::yield_login(config, "sasl.oauthbearer.token.endpoint.url", config.token_endpoint_url);
  CHECK(net::oidc_request(settings_of(config).endpoint->client).reveal().ends_with("&scope=a%2Bb"));
}

TEST_CASE("Strimzi's environment variables override and complete its options, and no other login") {
  const test::scoped_variable id("OAUTH_CLIENT_ID", "variable");
  const test::scoped_variable dotted_id("oauth.client.id", "dotted");
  const test::scoped_variable password("oauth.client.secret", "hunter2");
  const test::scoped_variable store("OAUTH_SSL_TRUSTSTORE_LOCATION", "/ca.p12");
  const test::scoped_variable pool("OAUTH_SASL_EXTENSION_POOL", "q");
  security_config config =
      sasl("OAUTHBEARER",
           with(oauth_module,
                "oauth.client.id='option' oauth.token.endpoint.uri='https://sso/token' oauth.sasl.extension.pool='p'"));
  const auto found = settings_of(config);
  CHECK(found.endpoint->client.client_id == "variable");
  CHECK(found.endpoint->client.client_secret == secret("hunter2"));
  CHECK(found.endpoint->tls.ca_location == "/ca.p12");
  CHECK(found.endpoint->extensions.at("pool") == "q");
  config.client_secret = "own";
  refusal_of(config, "variable oauth.client.secret differ");
  config = oidc();
  config.jaas_config = with(oauth_module, "");
  CHECK(settings_of(config).endpoint->client.client_id == "client");
}

TEST_CASE("a variable of Strimzi's that cannot be used is named without its value") {
  const char* const name = GENERATE("OAUTH_ACCESS_TOKEN", "OAUTH_REFRESH_TOKEN", "OAUTH_PASSWORD_GRANT_USERNAME",
                                    "OAUTH_CLIENT_CREDENTIALS_GRANT_TYPE", "OAUTH_TOKEN_ENDPOINT_URI");
  const test::scoped_variable variable(name, "hunter2");
  refusal_of(sasl("OAUTHBEARER",
                  with(oauth_module,
                       "oauth.client.id='c' oauth.client.secret='s' oauth.token.endpoint.uri='https://sso/token'")),
             name);
}

TEST_CASE("with Strimzi's handler in a file, its variables apply without any option") {
  const test::scoped_variable endpoint("OAUTH_TOKEN_ENDPOINT_URI", "https://sso/token");
  const test::scoped_variable id("OAUTH_CLIENT_ID", "variable");
  const test::scoped_variable password("OAUTH_CLIENT_SECRET", "hunter2");
  const std::string login =
      "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=" + with(oauth_module, "");
  const std::string handler = "sasl.login.callback.handler.class=" + std::string(client::strimzi_handler) + "\n";
  const auto loaded = [](const std::string& text) {
    std::map<std::string, std::string> texts{{"file", text}};
    admin_config config;
    REQUIRE_FALSE(load_properties("file", config, {.texts = &texts}));
    return config.connection.security;
  };
  CHECK(settings_of(loaded(handler + login)).endpoint->client.client_id == "variable");
  refusal_of(loaded(handler + "sasl.oauthbearer.client.credentials.client.id=own\n" + login), "OAUTH_CLIENT_ID");
  refusal_of(loaded(login), "OAUTH_TOKEN_ENDPOINT_URI");
}

TEST_CASE("Kafka's options for logins that are not supported are named") {
  refusal_of(sasl("OAUTHBEARER", with(oauth_module, "unsecuredLoginStringClaim_sub='a'")), "unsecuredLogin");
  refusal_of(sasl("PLAIN", with(plain_module, "username='a' password='hunter2' tokenauth='TRUE'")), "tokenauth");
}

TEST_CASE("a token endpoint uses https, and http causes a warning unless the host is local") {
  security_config config = oidc();
  for (const char* url : {"file://host/token", "file:token", "ftp://x/", "idp.example/token", "https://",
                          "https://u:hunter2@idp/t", "https://idp/a b", "https://idp:99999/", "https://idp/\r\nX: y"}) {
    CAPTURE(url);
    config.token_endpoint_url = url;
    refusal_of(config, "sasl.oauthbearer.token.endpoint.url");
  }
  config.token_endpoint_url = "http://idp.example/token";
  CHECK(settings_of(config).warning.find("http://") != std::string::npos);
  for (const char* url : {"http://localhost:8080/t", "http://127.0.0.1/t", "http://[::1]:8080/t"}) {
    config.token_endpoint_url = url;
    CHECK(settings_of(config).warning.empty());
  }
  config.token_endpoint_url = "localhost:14293";
  CHECK(settings_of(config).endpoint->client.url.port == 14293);
  config.token_endpoint_url = "http://127.0.0.1.example/t";
  CHECK_FALSE(settings_of(config).warning.empty());
}

TEST_CASE("a token in a file needs no client id or secret, and is sent with its extensions") {
  security_config config = sasl("OAUTHBEARER");
  config.token_endpoint_url = "file:///run/secrets/token";
  config.extensions = "pool=p";
  const auto found = settings_of(config);
  REQUIRE(found.file);
  CHECK(found.file->path == "/run/secrets/token");
  CHECK(found.file->extensions == std::map<std::string, std::string>{{"pool", "p"}});
  CHECK_FALSE(found.endpoint);
}

TEST_CASE("OAUTHBEARER requires a token provider, and the application's own takes precedence") {
  refusal_of(sasl("OAUTHBEARER"), "sasl.oauthbearer.token.endpoint.url");
  security_config config = sasl("OAUTHBEARER");
  config.token_provider = [](const token_request&, const token_answer&) {};
  CHECK_FALSE(settings_of(config).endpoint);
}

TEST_CASE("missing or invalid OpenID client credentials and extensions are rejected") {
  security_config config = oidc();
  config.client_id.clear();
  refusal_of(config, "sasl.oauthbearer.client.credentials.client.id");
  config = oidc();
  config.client_secret = {};
  refusal_of(config, "sasl.oauthbearer.client.credentials.client.secret");
  config = oidc();
  config.client_id = "a:b";
  refusal_of(config, "sasl.oauthbearer.header.urlencode");
  config.urlencode_header = true;
  CHECK(settings_of(config).endpoint);
  for (const char* extensions : {"auth=x", "a1=x", "a", "a=", "a=b,a=c", "a=\xC3\xA9", "=b"}) {
    config.extensions = extensions;
    refusal_of(config, "sasl.oauthbearer.extensions");
  }
}
