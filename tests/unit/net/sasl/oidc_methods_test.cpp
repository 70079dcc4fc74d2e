// SPDX-License-Identifier: Apache-2.0
// Assertions and managed identities, from the properties to the bytes of the request. Nothing here opens a socket.
#include <chrono>
#include <string>
#include <string_view>

#include <kafka/properties.hpp>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "client/config/config_table.hpp"
#include "client/config/login_settings.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using net::oidc_method;

namespace {

const std::chrono::sys_seconds signed_at{1'800'000'000s};
const std::string provider = "token.endpoint.url=https://idp.test/token\n";
const std::string azure = "metadata.authentication.type=azure_imds\n";

/// `lines` are properties without the prefix `sasl.oauthbearer.`.
error read_lines(std::string_view lines, client::login_settings& out) {
  admin_config config;
  config.connection.security = {.protocol = security_protocol::sasl_plaintext, .mechanism = "OAUTHBEARER"};
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    const std::size_t equals = line.find('=');
    const std::string key = "sasl.oauthbearer." + std::string(line.substr(0, equals));
    if (error why = set_property(config, key, line.substr(equals + 1))) return why;
  }
  client::bound_waits(config);
  return client::read_login_settings(config.connection.security, out);
}

client::login_settings settings_from(const std::string& lines) {
  client::login_settings out;
  const error why = read_lines(lines, out);
  INFO(why);
  REQUIRE(out.endpoint);
  return out;
}

net::oidc_client client_from(const std::string& lines) {
  return settings_from(lines).endpoint->client;
}

std::string complaint_about(const std::string& lines) {
  client::login_settings out;
  const error why = read_lines(lines, out);
  CHECK(why == client_errc::invalid_config);
  return why.cause();
}

std::string jwt_of(std::string_view header, std::string_view claims) {
  secret_text out;
  append_base64url(out, header);
  out.push_back('.');
  append_base64url(out, claims);
  return std::string(out.view());
}

error read_response(const net::oidc_client& who, int status, const std::string& body, net::oidc_token& out,
                    const secret& assertion = {}) {
  net::http_answer answer("endpoint", false);
  REQUIRE(answer.received("HTTP/1.1 " + std::to_string(status) +
                          " X\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body));
  return net::read_oidc_token(who, answer, signed_at, out, assertion);
}

}  // namespace

TEST_CASE("the settings select how the client authenticates to the token endpoint") {
  const std::string with_secret = provider + "client.id=me\nclient.secret=hunter2\n";
  const std::string key = "assertion.private.key.file=k\n";
  CHECK(client_from(with_secret).method == oidc_method::client_secret);
  CHECK(client_from(with_secret + key + "assertion.claim.iss=me").method == oidc_method::client_assertion);
  CHECK(client_from(with_secret + "assertion.file=a").method == oidc_method::client_assertion);
  CHECK(client_from(provider + key).method == oidc_method::client_assertion);
  CHECK(client_from(provider + key + "grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer").method ==
        oidc_method::jwt_bearer);
  CHECK(client_from(provider + key +
                    "jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever")
            .method == oidc_method::jwt_bearer);
  const std::string retriever = "jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.";
  CHECK(
      client_from(provider + key + retriever + "JwtBearerJwtRetriever\n" + retriever + "ClientCredentialsJwtRetriever")
          .method != oidc_method::jwt_bearer);
  CHECK_THAT(settings_from("token.endpoint.url=http://idp.test/\n" + key).warning, Contains("can read the assertions"));
}

TEST_CASE("an empty assertion property has its default, and long lifetimes are not shortened") {
  const std::string key = provider + "assertion.private.key.file=k\n";
  const net::oidc_client who =
      client_from(key +
                  "grant.type=\nmetadata.authentication.type=\nassertion.algorithm=\nassertion.claim.exp.seconds=\n"
                  "assertion.claim.nbf.seconds=\nassertion.claim.jti.include=");
  CHECK(who.method == oidc_method::client_assertion);
  CHECK(who.assertion.algorithm == assertion_algorithm::rs256);
  CHECK(who.assertion.lifetime == 300s);
  CHECK(who.assertion.backdate == 60s);
  CHECK_FALSE(who.assertion.includes_id);
  CHECK(client_from(key + "assertion.claim.exp.seconds=2147483647").assertion.lifetime == 2147483647s);
}

TEST_CASE("incomplete or conflicting assertion settings are rejected without repeating a secret") {
  CHECK_THAT(complaint_about(provider + "grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer"),
             Contains("the jwt-bearer grant needs an assertion"));
  CHECK_THAT(complaint_about(provider + "assertion.claim.iss=me"), Contains("claim.iss needs an assertion"));
  CHECK_THAT(complaint_about(provider + "assertion.private.key.file=k\nassertion.private.key.pem=hunter2"),
             Contains("are both set") && !Contains("hunter2"));
  CHECK_THAT(complaint_about(provider + "assertion.file=eyJh.eyJz.hunter2"),
             Contains("expects a file name") && !Contains("hunter2"));
  CHECK_THAT(complaint_about(provider + "assertion.private.key.file=-----BEGIN PRIVATE KEY-----hunter2"),
             Contains("expects a file name") && !Contains("hunter2"));
  CHECK_THAT(complaint_about(provider + "assertion.private.key.file=MIIEhunter2" + std::string(100, 'A')),
             Contains("expects a file name") && !Contains("hunter2"));
  CHECK_THAT(complaint_about(provider + "assertion.algorithm=HS256"), Contains("is not one of RS256, ES256"));
  CHECK_THAT(complaint_about(provider + "assertion.claim.exp.seconds=0"), Contains("1 ... 2147483647"));
}

TEST_CASE("an assertion has the members of its template once each, unless a setting replaces them") {
  const net::assertion_settings settings{.algorithm = assertion_algorithm::es256,
                                         .issuer = "a \"b\"",
                                         .lifetime = 10s,
                                         .backdate = 5s,
                                         .includes_id = true};
  secret_text content;
  REQUIRE_FALSE(net::append_assertion_content(content, settings,
                                              R"({"header": {"\u0061lg": "none", "kid": "k"}, "note": 1,
          "payload": {"iss": "x", "aud": ["a", {"exp": 1}], "n": 1, "n": 12345678901234567890, "exp": 1}})",
                                              signed_at + 999ms, {~0ULL, 0}));
  CHECK(content.view() ==
        jwt_of(R"({"alg":"ES256","kid":"k","typ":"JWT"})",
               R"({"iss":"a \"b\"","aud":["a", {"exp": 1}],"n":12345678901234567890,"exp":1800000010,)"
               R"("iat":1800000000,"nbf":1799999995,"jti":"ffffffff-ffff-4fff-b000-000000000000"})"));
  for (const char* const wrong : {"", "[]", "{\"header\": 1}", "{\"payload\": []}", "{\"payload\": {}"}) {
    CAPTURE(wrong);
    CHECK_THAT(net::append_assertion_content(content, settings, wrong, signed_at, {}).cause(),
               Contains("is not a JSON object"));
  }
}

TEST_CASE("the ID token is used if an assertion was not exchanged for an access token that brokers can validate") {
  const std::string jwt = jwt_of("{}", R"({"exp":1800000100})") + ".x";
  const auto token_in = [](oidc_method method, const std::string& body) {
    net::oidc_token token;
    const error why = read_response({.method = method}, 200, body, token);
    return why ? why.cause() : std::string(token.value.reveal());
  };
  CHECK(token_in(oidc_method::jwt_bearer, R"({"id_token":"id"})") == "id");
  CHECK(token_in(oidc_method::jwt_bearer, R"({"access_token":"opaque","id_token":"id"})") == "id");
  CHECK(token_in(oidc_method::jwt_bearer, R"({"access_token":"opaque"})") == "opaque");
  CHECK(token_in(oidc_method::jwt_bearer, R"({"id_token":"id","access_token":")" + jwt + "\"}") == jwt);
  CHECK(token_in(oidc_method::client_secret, R"({"access_token":"opaque","id_token":"id"})") == "opaque");
}

TEST_CASE("the error for a rejected assertion contains neither the assertion nor its signature") {
  net::oidc_token token;
  const error why =
      read_response({.method = oidc_method::jwt_bearer}, 400,
                    R"({"error":"invalid_grant","error_description":"head.claims.hunter2-1 has hunter2-1"})", token,
                    "head.claims.hunter2-1");
  CHECK(why.cause() == "endpoint returned HTTP 400: invalid_grant: ... has ...");
  CHECK(error_parts::remedy_of(why) == remedy::token_assertion);
}

TEST_CASE("a request for a managed identity has the default URL, the query and the Metadata header, and no proxy") {
  const client::login_settings settings = settings_from(azure + "config=a=b, query=api-version=1&resource=api://k");
  const net::http_request request = net::oidc_http_request(settings.endpoint->client, {});
  CHECK(request.text.reveal() ==
        "GET /metadata/identity/oauth2/token?api-version=1&resource=api://k HTTP/1.1\r\nHost: 169.254.169.254\r\n"
        "User-Agent: asio-kafka\r\nAccept: application/json\r\nMetadata: true\r\nConnection: close\r\n\r\n");
  CHECK(request.is_direct);
  CHECK(settings.warning.empty());
  CHECK_FALSE(net::oidc_http_request(client_from(provider + "assertion.file=a"), "a").is_direct);
  CHECK(client_from(azure + "token.endpoint.url=http://localhost/t?a=1#f\nconfig=query=b=2").url.target ==
        "/t?a=1&b=2");
  CHECK(client_from(azure + "token.endpoint.url=http://localhost/t?a=1").url.target == "/t?a=1");
}

TEST_CASE("settings that the chosen token request does not use are reported") {
  const std::string with_secret = provider + "client.id=a\nclient.secret=b\n";
  CHECK(settings_from(with_secret).warning.empty());
  CHECK_THAT(complaint_about(with_secret + "config=query=a=b"), Contains("sasl.oauthbearer.config: only works with"));
  CHECK_THAT(complaint_about(with_secret + "assertion.private.key.file=k"), Contains("secret and a private key"));
  CHECK_THAT(complaint_about(provider + "assertion.private.key.file=k\nassertion.file=a"),
             Contains("assertion.file and a private key"));
  CHECK_THAT(
      settings_from(with_secret + "assertion.file=a\ngrant.type=urn:ietf:params:oauth:grant-type:jwt-bearer").warning,
      Contains("client secret is ignored"));
  CHECK_THAT(complaint_about("config=query=a=b"), Contains("metadata.authentication.type=azure_imds"));
}

TEST_CASE("a warning names the required claims that are not set, unless a file may have them") {
  const std::string key = provider + "assertion.private.key.file=k\n";
  CHECK_THAT(settings_from(key).warning, Contains("claim.iss") && Contains("claim.sub") && Contains("claim.aud"));
  const std::string named = key + "assertion.claim.iss=me\nassertion.claim.sub=me\n";
  CHECK(settings_from(named).warning ==
        "most providers reject assertions unless you set sasl.oauthbearer.assertion.claim.aud");
  CHECK(settings_from(named + "assertion.claim.aud=idp").warning.empty());
  CHECK(settings_from(key + "assertion.template.file=t").warning.empty());
  CHECK(settings_from(provider + "assertion.file=a").warning.empty());
}

TEST_CASE("azure_imds without a usable query or URL is rejected") {
  CHECK_THAT(complaint_about(azure), Contains("sasl.oauthbearer.config: azure_imds needs the parameters"));
  CHECK_THAT(complaint_about(azure + "config=params=resource=a"), Contains("azure_imds needs the parameters"));
  CHECK_THAT(complaint_about(azure + "config=query=a=b c"), Contains("must be percent-encoded"));
  CHECK_THAT(complaint_about(azure + "config=query=a=b\rX: y"), Contains("must be percent-encoded"));
  CHECK_THAT(complaint_about(azure + "token.endpoint.url=file:///token"), Contains("not a file"));
}

TEST_CASE("the errors of the metadata service are retriable during its updates, but not for an unknown identity") {
  net::oidc_token token;
  for (const int status : {404, 410, 429, 500}) {
    CAPTURE(status);
    CHECK(read_response({.method = oidc_method::azure_imds}, status, "", token).retriable());
  }
  const error why = read_response({.method = oidc_method::azure_imds}, 400, "", token);
  CHECK_FALSE(why.retriable());
  CHECK(error_parts::remedy_of(why) == remedy::token_identity);
}
