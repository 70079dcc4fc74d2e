// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_login.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "base/syntax/base64.hpp"
#include "net/sasl/aws_regions.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"
#include "system/file.hpp"

using namespace kafka;
using namespace std::chrono_literals;
using net::aws_keys;
using net::aws_login;
using net::aws_login_settings;
using step = net::aws_login::step;

namespace {

constexpr std::string_view broker = "b-1.orders.abc123.c2.kafka.eu-west-3.amazonaws.com";
// 2026-12-22T09:08:07Z
const std::chrono::system_clock::time_point signing_time{std::chrono::seconds(1797930487)};

using variables = std::map<std::string, std::string>;

aws_login login(const variables& known, const aws_login_settings& settings = {}, std::string_view host = broker) {
  const auto value = [known](const char* name) {
    const auto found = known.find(name);
    return found == known.end() ? std::string() : found->second;
  };
  return {settings, value, host};
}

/// The URL in a token.
std::string url_of(const bearer_token& token) {
  std::string text(token.value.reveal());
  std::replace(text.begin(), text.end(), '-', '+');
  std::replace(text.begin(), text.end(), '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return decode_base64(text).value_or("");
}

/// The access key in the URL of a token; empty without one.
std::string key_in(const bearer_token& token) {
  constexpr std::string_view name = "X-Amz-Credential=";
  const std::string url = url_of(token);
  const std::size_t at = url.find(name);
  if (at == std::string::npos) return {};
  return url.substr(at + name.size(), url.find('%', at) - at - name.size());
}

net::http_answer aws_answer(std::string_view body, std::string_view status = "200 OK") {
  net::http_answer out("the AWS service test", true);
  (void)out.received("HTTP/1.1 " + std::string(status) + "\r\nContent-Length: " + std::to_string(body.size()) +
                     "\r\n\r\n" + std::string(body));
  return out;
}

constexpr std::string_view role_answer =
    "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ASIAROLE</AccessKeyId>"
    "<SecretAccessKey>role-secret</SecretAccessKey><SessionToken>role-session</SessionToken>"
    "<Expiration>2026-12-22T10:08:07Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>";

}  // namespace

TEST_CASE("a token for Amazon MSK matches the output of Amazon's own signer") {
  // By aws-msk-iam-sasl-signer-python 1.0.2 (Apache-2.0) with the same keys, at the same time.
  const bearer_token user = net::make_msk_token(
      "us-east-1", {.id = "AKIDEXAMPLE", .key = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"}, signing_time);
  CHECK(url_of(user) ==
        "https://kafka.us-east-1.amazonaws.com/?Action=kafka-cluster%3AConnect&X-Amz-Algorithm=AWS4-HMAC-SHA256&"
        "X-Amz-Credential=AKIDEXAMPLE%2F20261222%2Fus-east-1%2Fkafka-cluster%2Faws4_request&"
        "X-Amz-Date=20261222T090807Z&X-Amz-Expires=900&X-Amz-SignedHeaders=host&"
        "X-Amz-Signature=6dcff1e926a095e5effd7a2307f41f115cdd53138936b6378855e35e93e272f4&User-Agent=asio-kafka");
  CHECK(user.expires == signing_time + 15min);
  const bearer_token role = net::make_msk_token(
      "eu-central-1",
      {.id = "ASIAEXAMPLE", .key = "another/secret+key", .session_token = "IQoJb3JpZ2luX2Vj//+token/with=signs=="},
      signing_time);
  const std::string url = url_of(role);
  CHECK(url.find("&X-Amz-Security-Token=IQoJb3JpZ2luX2Vj%2F%2F%2Btoken%2Fwith%3Dsigns%3D%3D&") != std::string::npos);
  CHECK(url.find("&X-Amz-Signature=e6160a024af066e3459349b7de54c44ba2ef84d657dfe6971518150e4b92bc37&") !=
        std::string::npos);
}

TEST_CASE("the region of a token is that in the broker's name") {
  const auto [host, region] = GENERATE(table<std::string, std::string>({
      {std::string(broker), "eu-west-3"},
      {"boot-abc.c1.kafka-serverless.us-east-2.amazonaws.com", "us-east-2"},
      {"b-1.orders.abc.c3.kafka.cn-north-1.amazonaws.com.cn", "cn-north-1"},
      {"vpce-0a.kafka.us-west-2.vpce.amazonaws.com", "us-west-2"},
      {"b-1.orders.abc.c3.kafka.eu-north-1.api.aws", "eu-north-1"},
      {"ec2-192-0-2-1.eu-west-1.compute.amazonaws.com", "eu-west-1"},
      {"ec2-192-0-2-1.cn-north-1.compute.amazonaws.com.cn", "cn-north-1"},
      {"ec2-192-0-2-1.compute-1.amazonaws.com", ""},
      {"classic-123.us-west-2.elb.amazonaws.com", "us-west-2"},
      {"network-123.elb.us-west-2.amazonaws.com", "us-west-2"},
      {"kafka.example.com", ""},
      {"b-1.orders.abc.c2.kafka.eusc-de-east-1.amazonaws.eu", "eusc-de-east-1"},
      {"b-1.us-east-1-mirror.abc.c2.kafka.xx-new-9.amazonaws.com", "xx-new-9"},
      {"us-east-1-mirror.kafka-eu-west-2a.example.com", "eu-west-2"},
      {"kafka.sa-west-1.example.com", "sa-west-1"},
      {"kafka.me-west-1.example.com", "me-west-1"},
      {"abc.gr7.eu-west-1.eks.amazonaws.com", "eu-west-1"},
      {"visa-east-1.us-central-1.example.com", ""},
  }));
  CHECK(net::aws_region_of(host) == region);
}

TEST_CASE("a broker whose name has no region gets that of the environment") {
  const variables keys{{"AWS_ACCESS_KEY_ID", "AKID"}, {"AWS_SECRET_ACCESS_KEY", "secret"}};
  aws_login without = login(keys, {}, "kafka.example.com");
  CHECK(without.start(signing_time) == step::failed);
  CHECK(without.failure().cause().find("set AWS_REGION") != std::string::npos);
  variables with_region = keys;
  with_region["AWS_REGION"] = "sa-east-1";
  aws_login with = login(with_region, {}, "kafka.example.com");
  REQUIRE(with.start(signing_time) == step::done);
  CHECK(url_of(with.token()).starts_with("https://kafka.sa-east-1.amazonaws.com/?"));
}

TEST_CASE("a region provider is an error if Amazon's library would ask it") {
  const variables keys{{"AWS_ACCESS_KEY_ID", "AKID"}, {"AWS_SECRET_ACCESS_KEY", "s"}, {"AWS_REGION", "us-east-1"}};
  CHECK(login(keys, {.has_region_provider = true}).start(signing_time) == step::done);
  aws_login made = login(keys, {.has_region_provider = true}, "kafka.example.com");
  CHECK(made.start(signing_time) == step::failed);
  CHECK_THAT(made.failure().cause(), Catch::Matchers::Contains("awsMskRegionProvider"));
}

TEST_CASE("STS is in the domain of its region, and has a FIPS endpoint") {
  variables known{{"AWS_ACCESS_KEY_ID", "AKID"}, {"AWS_SECRET_ACCESS_KEY", "s"}};
  const auto host = [&](const std::string& region, bool wants_fips = false) {
    aws_login made = login(known, {.role = "arn:x", .sts_region = region, .wants_fips = wants_fips});
    REQUIRE(made.start(signing_time) == step::ask);
    return made.question().url.host;
  };
  CHECK(host("eusc-de-east-1") == "sts.eusc-de-east-1.amazonaws.eu");
  CHECK(host("cn-north-1") == "sts.cn-north-1.amazonaws.com.cn");
  CHECK(host("us-isob-east-1") == "sts.us-isob-east-1.sc2s.sgov.gov");
  CHECK(host("aws-global") == "sts.us-east-1.amazonaws.com");
  CHECK(host("us-west-2", true) == "sts-fips.us-west-2.amazonaws.com");
  known["AWS_USE_FIPS_ENDPOINT"] = "true";
  CHECK(host("us-west-2") == "sts-fips.us-west-2.amazonaws.com");
  CHECK(host("us-gov-west-1") == "sts.us-gov-west-1.amazonaws.com");
}

TEST_CASE("keys come from variables first, then from the profile that is named, then from the default one") {
  const scratch_file credentials(
      "[default]\naws_access_key_id = AKDEFAULT\naws_secret_access_key = a\n\n"
      "[ team ]\r\naws_access_key_id=AKTEAM\r\naws_secret_access_key=b\r\n");
  const scratch_file config(
      "[profile other]\n# a comment = x\naws_access_key_id = AKOTHER\ns3 =\n  aws_access_key_id = no\n"
      "aws_secret_access_key = c\n");
  variables known{{"AWS_SHARED_CREDENTIALS_FILE", credentials.path()}, {"AWS_CONFIG_FILE", config.path()}};
  const auto key = [&](const aws_login_settings& settings = {}) {
    aws_login made = login(known, settings);
    CHECK(made.start(signing_time) == step::done);
    return key_in(made.token());
  };
  CHECK(key() == "AKDEFAULT");
  known["AWS_PROFILE"] = "team";
  CHECK(key() == "AKTEAM");
  known["AWS_ACCESS_KEY_ID"] = "AKENV";
  known["AWS_SECRET_ACCESS_KEY"] = "d";
  CHECK(key() == "AKENV");
  CHECK(key({.profile = "other"}) == "AKOTHER");
}

TEST_CASE("the selected profile supplies the region, and its role takes precedence over its keys") {
  const scratch_file config(
      "[default]\nregion = us-east-1\n\n"
      "[profile work]\nregion = eu-west-1\naws_access_key_id = AKWORK\naws_secret_access_key = a\n"
      "role_arn = arn:work\nsource_profile = work\nduration_seconds = 1800\n");
  aws_login made = login({{"AWS_CONFIG_FILE", config.path()}, {"AWS_PROFILE", "work"}}, {}, "kafka.example.com");
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK(made.question().url.host == "sts.eu-west-1.amazonaws.com");
  CHECK_THAT(std::string(made.question().text.reveal()),
             Catch::Matchers::Contains("Action=AssumeRole&DurationSeconds=1800&RoleArn=arn%3Awork&") &&
                 Catch::Matchers::Contains("X-Amz-Credential=AKWORK%2F20261222%2Feu-west-1%2Fsts%2F"));
  REQUIRE(made.answered(aws_answer(role_answer), signing_time) == step::done);
  CHECK(key_in(made.token()) == "ASIAROLE");
  CHECK(url_of(made.token()).starts_with("https://kafka.eu-west-1.amazonaws.com/?"));
}

TEST_CASE("the keys of a source profile take precedence over its role") {
  const scratch_file config(
      "[profile team]\nrole_arn = arn:team\nsource_profile = base\n"
      "[profile base]\nrole_arn = arn:base\nsource_profile = team\n"
      "aws_access_key_id = AKBASE\naws_secret_access_key = a\n");
  aws_login made = login({{"AWS_CONFIG_FILE", config.path()}, {"AWS_PROFILE", "team"}});
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK_THAT(std::string(made.question().text.reveal()),
             Catch::Matchers::Contains("RoleArn=arn%3Ateam&") && Catch::Matchers::Contains("Credential=AKBASE%2F"));
  CHECK(made.answered(aws_answer(role_answer), signing_time) == step::done);
}

TEST_CASE("credential_source selects the keys that assume a role") {
  const scratch_file config(
      "[profile env]\nrole_arn = arn:r\ncredential_source = Environment\n"
      "[profile ecs]\nrole_arn = arn:r\ncredential_source = EcsContainer\n"
      "[profile ec2]\nrole_arn = arn:r\ncredential_source = Ec2InstanceMetadata\n"
      "[profile x]\nrole_arn = arn:r\ncredential_source = environment\n");
  variables known{{"AWS_CONFIG_FILE", config.path()}};
  const auto begin = [&](const char* profile) {
    aws_login made = login(known, {.profile = profile});
    if (made.start(signing_time) == step::failed) return made.failure().cause();
    return std::string(made.question().text.reveal());
  };
  CHECK_THAT(begin("env"), Catch::Matchers::Contains("AWS_ACCESS_KEY_ID is not set"));
  CHECK_THAT(begin("ecs"), Catch::Matchers::Contains("AWS_CONTAINER_CREDENTIALS_FULL_URI is not set"));
  CHECK_THAT(begin("ec2"), Catch::Matchers::Contains("PUT /latest/api/token HTTP/1.1\r\nHost: 169.254.169.254\r\n"));
  CHECK_THAT(begin("x"), Catch::Matchers::Contains("the AWS profile x has the credential_source environment"));
  known["AWS_ACCESS_KEY_ID"] = "AKENV";
  known["AWS_SECRET_ACCESS_KEY"] = "s";
  known["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"] = "/v2/keys";
  known["AWS_EC2_METADATA_DISABLED"] = "True";
  CHECK_THAT(begin("env"), Catch::Matchers::Contains("X-Amz-Credential=AKENV%2F"));
  CHECK_THAT(begin("ecs"), Catch::Matchers::StartsWith("GET /v2/keys HTTP/1.1\r\nHost: 169.254.170.2\r\n"));
  CHECK_THAT(begin("ec2"), Catch::Matchers::Contains("AWS_EC2_METADATA_DISABLED"));
}

TEST_CASE("an unsupported profile is rejected with the name of the setting, without falling back to other keys") {
  const auto [settings, named] = GENERATE(table<std::string, std::string>({
      {"sso_account_id = 1\nsso_role_name = r\naws_access_key_id = A\naws_secret_access_key = s", "sso_account_id"},
      {"sso_session = work", "sso_session"},
      {"credential_process = /bin/keys\naws_access_key_id = A\naws_secret_access_key = s", "credential_process"},
      {"login_session = arn:x", "login_session"},
      {"role_arn = arn:r\nsource_profile = default\nmfa_serial = arn:mfa", "mfa_serial"},
      {"role_arn = arn:r\naws_access_key_id = A\naws_secret_access_key = s", "source_profile"},
      {"role_arn = arn:r\nsource_profile = a\ncredential_source = Environment", "both source_profile"},
      {"role_arn = arn:r\nsource_profile = default", "creates a cycle"},
      {"role_arn = arn:r\nsource_profile = nobody", "no AWS profile nobody"},
      {"role_arn = arn:r\nsource_profile = default\nduration_seconds = 1h", "duration_seconds"},
      {"web_identity_token_file = /dev/null", "role_arn"},
      {"aws_access_key_id = A", "aws_secret_access_key"},
  }));
  const scratch_file config("[default]\n" + settings + "\n");
  aws_login made =
      login({{"AWS_CONFIG_FILE", config.path()}, {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1338/keys"}});
  REQUIRE(made.start(signing_time) == step::failed);
  CHECK(made.failure() == client_errc::authentication_failed);
  CHECK_THAT(made.failure().cause(), Catch::Matchers::Contains(named));
}

TEST_CASE("a credential process ranks after keys in ~/.aws/credentials and before those in ~/.aws/config") {
  const scratch_file credentials("[default]\naws_access_key_id = AKFILE\naws_secret_access_key = s\n");
  const scratch_file config("[default]\ncredential_process = /bin/keys\n");
  aws_login made = login({{"AWS_SHARED_CREDENTIALS_FILE", credentials.path()}, {"AWS_CONFIG_FILE", config.path()}});
  REQUIRE(made.start(signing_time) == step::done);
  CHECK(key_in(made.token()) == "AKFILE");
}

TEST_CASE("keys are used until they expire, and no longer") {
  variables known{{"AWS_ACCESS_KEY_ID", "AKID"},
                  {"AWS_SECRET_ACCESS_KEY", "secret"},
                  {"AWS_CREDENTIAL_EXPIRATION", "2026-12-22T09:10:07+00:00"}};
  aws_login brief = login(known);
  REQUIRE(brief.start(signing_time) == step::done);
  CHECK(brief.token().expires == signing_time + 2min);
  CHECK_THAT(url_of(brief.token()), Catch::Matchers::Contains("&X-Amz-Expires=120&"));
  known["AWS_CREDENTIAL_EXPIRATION"] = "2026-12-22T09:08:07Z";
  aws_login late = login(known);
  REQUIRE(late.start(signing_time) == step::failed);
  CHECK_FALSE(late.failure().retriable());
  CHECK_THAT(late.failure().cause(), Catch::Matchers::Contains("2026-12-22T09:08:07Z (AWS_CREDENTIAL_EXPIRATION)"));

  const auto from_service = [](const std::string& expiration) {
    aws_login made = login({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1338/keys"}});
    REQUIRE(made.start(signing_time) == step::ask);
    (void)made.answered(
        aws_answer(R"({"AccessKeyId":"A","SecretAccessKey":"s","Token":"t","Expiration":")" + expiration + "\"}"),
        signing_time);
    return made;
  };
  CHECK(from_service("2026-12-22T09:13:07Z").token().expires == signing_time + 5min);
  CHECK(from_service("2026-12-22T15:13:07Z").token().expires == signing_time + 15min);
  // The service may have new ones soon.
  CHECK(from_service("2026-12-22T09:08:07Z").failure().retriable());
}

TEST_CASE("without keys the error explains how to supply them, and no server is contacted") {
  aws_login nothing = login({{"HOME", "/nowhere"}});
  CHECK(nothing.start(signing_time) == step::failed);
  CHECK(nothing.failure() == client_errc::authentication_failed);
  CHECK(nothing.failure().cause().find("AWS_ACCESS_KEY_ID") != std::string::npos);
  const scratch_file config("[profile sso]\nsso_session = work\nsso_role_name = reader\n");
  aws_login signed_on = login({{"AWS_CONFIG_FILE", config.path()}, {"AWS_PROFILE", "sso"}});
  CHECK(signed_on.start(signing_time) == step::failed);
  CHECK(signed_on.failure().cause().find("export-credentials --profile sso") != std::string::npos);
}

TEST_CASE("an EKS pod assumes its role with its web identity") {
  const scratch_file identity("eyJ.identity/+\n");
  aws_login pod = login(
      {{"AWS_WEB_IDENTITY_TOKEN_FILE", identity.path()}, {"AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/reader"}});
  REQUIRE(pod.start(signing_time) == step::ask);
  CHECK(pod.question().url.authority() == "sts.eu-west-3.amazonaws.com");
  CHECK(pod.question().text.reveal().starts_with(
      "GET /?Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Aaws%3Aiam%3A%3A123456789012%3Arole%2Freader&"
      "RoleSessionName=asio-kafka&Version=2011-06-15&WebIdentityToken=eyJ.identity%2F%2B HTTP/1.1\r\n"
      "Host: sts.eu-west-3.amazonaws.com\r\n"));
  REQUIRE(pod.answered(aws_answer(role_answer), signing_time) == step::done);
  CHECK(key_in(pod.token()) == "ASIAROLE");
  aws_login nowhere =
      login({{"AWS_WEB_IDENTITY_TOKEN_FILE", identity.path()}, {"AWS_ROLE_ARN", "arn:x"}}, {}, "kafka.example.com");
  CHECK(nowhere.start(signing_time) == step::failed);
  CHECK(nowhere.failure().cause().find("set AWS_REGION") != std::string::npos);
  CHECK(url_of(pod.token()).find("X-Amz-Security-Token=role-session&") != std::string::npos);
}

TEST_CASE("chained roles are assumed in order, starting with the source profile's keys") {
  const scratch_file config(
      "[profile base]\naws_access_key_id = AKBASE\naws_secret_access_key = a\n"
      "[profile team]\nrole_arn = arn:team\nsource_profile = base\nexternal_id = x y\n");
  aws_login made =
      login({{"AWS_CONFIG_FILE", config.path()}}, {.profile = "team", .role = "arn:kafka", .role_session = "billing"});
  REQUIRE(made.start(signing_time) == step::ask);
  const std::string first(made.question().text.reveal());
  CHECK(first.find("Action=AssumeRole&ExternalId=x%20y&RoleArn=arn%3Ateam&RoleSessionName=asio-kafka&") !=
        std::string::npos);
  CHECK(first.find("X-Amz-Credential=AKBASE%2F20261222%2Feu-west-3%2Fsts%2Faws4_request&") != std::string::npos);
  REQUIRE(made.answered(aws_answer(role_answer), signing_time) == step::ask);
  const std::string second(made.question().text.reveal());
  CHECK(second.find("RoleArn=arn%3Akafka&RoleSessionName=billing&") != std::string::npos);
  CHECK(second.find("X-Amz-Credential=ASIAROLE%2F") != std::string::npos);
  CHECK(made.answered(aws_answer(role_answer), signing_time) == step::done);
}

TEST_CASE("profiles that name each other as their source end in an error") {
  const scratch_file config(
      "[profile a]\nrole_arn = arn:a\nsource_profile = b\n"
      "[profile b]\nrole_arn = arn:b\nsource_profile = a\n");
  aws_login made = login({{"AWS_CONFIG_FILE", config.path()}, {"AWS_PROFILE", "a"}});
  CHECK(made.start(signing_time) == step::failed);
}

TEST_CASE("a container gets its keys from the service that its variables name") {
  const scratch_file pass("pod-pass\n");
  aws_login made = login({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://169.254.170.23/v1/credentials"},
                          {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", pass.path()}});
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK(made.question().text.reveal().starts_with("GET /v1/credentials HTTP/1.1\r\nHost: 169.254.170.23\r\n"));
  CHECK(made.question().text.reveal().ends_with("\r\nAuthorization: pod-pass\r\n\r\n"));
  REQUIRE(made.answered(aws_answer(R"({"AccessKeyId":"ASIAPOD","SecretAccessKey":"s","Token":"t","Expiration":"x"})"),
                        signing_time) == step::done);
  CHECK(key_in(made.token()) == "ASIAPOD");
  // The default profile may have nothing but a region, which is used if the broker's name has none.
  const scratch_file config("[default]\nregion = ca-west-1\n");
  aws_login other = login({{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/keys"}, {"AWS_CONFIG_FILE", config.path()}},
                          {}, "kafka.example.com");
  REQUIRE(other.start(signing_time) == step::ask);
  CHECK(other.question().url.host == "169.254.170.2");
  REQUIRE(other.answered(aws_answer(R"({"AccessKeyId":"ASIAPOD","SecretAccessKey":"s","Token":"t"})"), signing_time) ==
          step::done);
  CHECK(url_of(other.token()).starts_with("https://kafka.ca-west-1."));
  // Anybody on the way could read these keys.
  for (const char* address :
       {"http://keys.example/hunter2", "http://169.254.keys.example/", "http://u:hunter2@127.0.0.1/"}) {
    aws_login open = login({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", address}});
    CHECK(open.start(signing_time) == step::failed);
    CHECK_THAT(open.failure().cause(), Catch::Matchers::StartsWith("AWS_CONTAINER_CREDENTIALS_FULL_URI") &&
                                           !Catch::Matchers::Contains("hunter2"));
  }
}

TEST_CASE("a named profile without keys falls back to the container's keys") {
  const scratch_file config("[profile work]\nregion = ca-west-1\n");
  variables known{{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1338/full"},
                  {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/relative"},
                  {"AWS_CONFIG_FILE", config.path()},
                  {"AWS_PROFILE", "work"}};
  aws_login made = login(known);
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK(made.question().text.reveal().starts_with("GET /relative "));
  CHECK(made.question().is_direct);
  known["AWS_PROFILE"] = "play";
  aws_login other = login(known);
  CHECK(other.start(signing_time) == step::failed);
  CHECK_THAT(other.failure().cause(), Catch::Matchers::Contains("there is no AWS profile play"));
}

TEST_CASE("a configured instance metadata service is queried for a session, the role and the keys") {
  aws_login made = login({{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338"}});
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK(made.question().text.reveal().starts_with("PUT /latest/api/token HTTP/1.1\r\n"));
  REQUIRE(made.answered(aws_answer("session-1"), signing_time) == step::ask);
  CHECK(made.question().text.reveal().starts_with("GET /latest/meta-data/iam/security-credentials/ HTTP/1.1\r\n"));
  CHECK(made.question().text.reveal().ends_with("\r\nX-aws-ec2-metadata-token: session-1\r\n\r\n"));
  REQUIRE(made.answered(aws_answer("worker\n"), signing_time) == step::ask);
  CHECK(
      made.question().text.reveal().starts_with("GET /latest/meta-data/iam/security-credentials/worker HTTP/1.1\r\n"));
  REQUIRE(made.answered(aws_answer(R"({"AccessKeyId":"ASIAEC2","SecretAccessKey":"s","Token":"t"})"), signing_time) ==
          step::done);
  CHECK(key_in(made.token()) == "ASIAEC2");
}

TEST_CASE("an instance that gives no session token is queried without one, unless IMDSv1 is disabled") {
  const std::string outcome = GENERATE("403 Forbidden", "404 Not Found", "405 Not Allowed", "timeout", "reset");
  const auto refuse = [&](aws_login& made) {
    REQUIRE(made.start(signing_time) == step::ask);
    if (outcome == "timeout") return made.unanswered({client_errc::request_timed_out, "late"});
    if (outcome == "reset") return made.unanswered({client_errc::connection_lost, "reset"});
    return made.answered(aws_answer("", outcome), signing_time);
  };
  variables known{{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338"}};
  aws_login made = login(known);
  REQUIRE(refuse(made) == step::ask);
  CHECK(made.question().text.reveal().starts_with("GET /latest/meta-data/iam/security-credentials/ HTTP/1.1\r\n"));
  CHECK(made.question().text.reveal().ends_with("Connection: close\r\n\r\n"));
  REQUIRE(made.answered(aws_answer("worker"), signing_time) == step::ask);
  REQUIRE(made.answered(aws_answer(R"({"AccessKeyId":"ASIAV1","SecretAccessKey":"s"})"), signing_time) == step::done);
  CHECK(key_in(made.token()) == "ASIAV1");

  const scratch_file config("[default]\nec2_metadata_v1_disabled = true\n");
  known.insert(GENERATE(true, false) ? variables::value_type{"AWS_EC2_METADATA_V1_DISABLED", "True"}
                                     : variables::value_type{"AWS_CONFIG_FILE", config.path()});
  aws_login strict = login(known);
  CHECK(refuse(strict) == step::failed);
}

TEST_CASE("an instance that requires IMDSv2 gets the full timeout once its first response was late") {
  const error late(client_errc::request_timed_out, "late");
  aws_login made = login({{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338"}});
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK(made.question().read_timeout_max == 1s);
  REQUIRE(made.unanswered(late) == step::ask);
  REQUIRE(made.answered(aws_answer("", "401 Unauthorized"), signing_time) == step::ask);
  CHECK(made.question().text.reveal().starts_with("PUT /latest/api/token "));
  CHECK(made.question().read_timeout_max == std::chrono::milliseconds::max());
  CHECK(made.unanswered(late) == step::failed);
  CHECK(made.failure() == client_errc::request_timed_out);
}

TEST_CASE("a busy or unreachable instance is no reason for IMDSv1") {
  aws_login made = login({{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338"}});
  REQUIRE(made.start(signing_time) == step::ask);
  CHECK((GENERATE(true, false) ? made.answered(aws_answer("", "503 Busy"), signing_time)
                               : made.unanswered({client_errc::connect_failed, "refused"})) == step::failed);
  CHECK(made.failure().retriable());
}

TEST_CASE("without HOME, the account's home directory is searched after all other places") {
  const scratch_file credentials("[default]\naws_access_key_id = AKHOME\naws_secret_access_key = s\n");
  const std::filesystem::path file = credentials.path();
  const auto home = [&] { return file.parent_path().string(); };
  variables known{{"AWS_SHARED_CREDENTIALS_FILE", "~/" + file.filename().string()}};
  aws_login homeless = login(known);
  REQUIRE(homeless.start(signing_time, home) == step::done);
  CHECK(key_in(homeless.token()) == "AKHOME");
  SECTION("a container keeps its role") {
    known["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://127.0.0.1:1338/keys";
    CHECK(login(known).start(signing_time, home) == step::ask);
  }
  SECTION("a container whose token is unreadable does not become somebody else") {
    known["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://127.0.0.1:1338/keys";
    known["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = file.string() + ".absent";
    aws_login made = login(known);
    REQUIRE(made.start(signing_time, home) == step::failed);
    CHECK_THAT(made.failure().cause(), Catch::Matchers::Contains(".absent"));
  }
  SECTION("HOME is not second-guessed") {
    known[system::home_variable] = "/nowhere";
    CHECK(login(known).start(signing_time, home) == step::failed);
  }
}

TEST_CASE("no error echoes the response of an AWS service") {
  constexpr std::string_view keys = R"({ "AccessKeyId" : "KEY", "SecretAccessKey" : "OPENSESAME", "Token" : "t" )";
  for (const std::string& body :
       {std::string(keys), std::string(keys) + "}", "<Message>OPENSESAME</Message>" + std::string(keys),
        std::string("OPENSESAME"), std::string("a\r\nOPENSESAME"), "<Code>OPENSESAME</Code>" + std::string(keys)}) {
    for (const char* status : {"200 OK", "400 Bad", "403 No", "500 Oops"}) {
      for (const variables& service : {variables{{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338/"}},
                                       variables{{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1338"}},
                                       variables{{"AWS_ACCESS_KEY_ID", "A"}, {"AWS_SECRET_ACCESS_KEY", "s"}}}) {
        aws_login made = login(service, {.role = "arn:kafka"});
        step next = made.start(signing_time);
        for (int times = 0; times != 5 && next == step::ask; ++times)
          next = made.answered(aws_answer(body, status), signing_time);
        CAPTURE(body, status);
        CHECK(next == step::failed);
        CHECK_THAT(made.failure().message(), !Catch::Matchers::Contains("OPENSESAME"));
      }
    }
  }
}

TEST_CASE("a rejection by an AWS service is reported without any key") {
  aws_login made =
      login({{"AWS_ACCESS_KEY_ID", "AKID"}, {"AWS_SECRET_ACCESS_KEY", "top+secret/1"}}, {.role = "arn:kafka"});
  REQUIRE(made.start(signing_time) == step::ask);
  SECTION("a final refusal") {
    CHECK(made.answered(
              aws_answer("<ErrorResponse><Error><Code>AccessDenied</Code><Message>AKID may not take on arn:kafka "
                         "with top+secret/1</Message></Error></ErrorResponse>",
                         "403 Forbidden"),
              signing_time) == step::failed);
    CHECK(made.failure() == client_errc::authentication_failed);
    CHECK_THAT(made.failure().cause(),
               Catch::Matchers::StartsWith("the AWS service test returned HTTP 403: AccessDenied (") &&
                   !Catch::Matchers::Contains("arn:kafka"));
  }
  SECTION("a busy service is asked again") {
    CHECK(made.answered(aws_answer("", "503 Slow Down"), signing_time) == step::failed);
    CHECK(made.failure().retriable());
  }
  SECTION("STS is asked again if it could not reach the identity provider") {
    CHECK(made.answered(aws_answer("<Code>IDPCommunicationError</Code>", "400 Bad"), signing_time) == step::failed);
    CHECK(made.failure().retriable());
    CHECK_THAT(made.failure().cause(), Catch::Matchers::Contains("IDPCommunicationError"));
  }
  SECTION("an answer without keys") {
    CHECK(made.answered(aws_answer("<x/>"), signing_time) == step::failed);
    CHECK(made.failure() == client_errc::malformed_response);
  }
}
