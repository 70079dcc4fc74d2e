// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_login.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/secret_text.hpp"
#include "base/syntax/words.hpp"
#include "net/http/request_writer.hpp"
#include "net/sasl/aws_answer.hpp"
#include "net/sasl/aws_regions.hpp"
#include "net/sasl/dates.hpp"
#include "net/sasl/secret_file.hpp"
#include "system/file.hpp"

namespace kafka::net {

namespace {

using std::chrono::seconds;

constexpr std::string_view default_session = "asio-kafka";
constexpr std::string_view instance_setting = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
constexpr std::string_view instance_keys = "/latest/meta-data/iam/security-credentials/";

error refused(std::string why) {
  return {client_errc::authentication_failed, std::move(why)};
}

error no_region() {
  return refused("the broker's name does not contain its AWS region: set AWS_REGION");
}

/// Formats an HTTP header, without its line end.
secret header_line(std::string_view name, std::string_view value) {
  secret_text out;
  out += name;
  out += ": ";
  out += value;
  return out;
}

std::string value_of(const aws_profile& profile, std::string_view name) {
  const auto found = profile.find(name);
  return found == profile.end() ? std::string() : std::string(found->second.reveal());
}

/// The first of these settings that the profile has; empty if it has none.
template <std::size_t Count>
std::string_view first_in(const aws_profile& profile, const std::array<std::string_view, Count>& names) {
  const auto found =
      std::find_if(names.begin(), names.end(), [&](std::string_view name) { return profile.contains(name); });
  return found == names.end() ? std::string_view() : *found;
}

/// Profile settings for sources of credentials that this client does not support. They take precedence over the access
/// keys in a profile, so such a profile is an error. As an exception, profile_of() drops login_session and
/// credential_process if the keys are in ~/.aws/credentials.
constexpr std::array<std::string_view, 4> foreign_ways{"sso_account_id", "sso_role_name", "login_session",
                                                       "credential_process"};

/// Whether the profile names any source of credentials. A profile may also have only other settings, such as a region.
bool leads_to_keys(const aws_profile& profile) {
  constexpr std::array<std::string_view, 5> names{"aws_access_key_id", "role_arn", "web_identity_token_file",
                                                  "sso_session", "sso_start_url"};
  return !first_in(profile, names).empty() || !first_in(profile, foreign_ways).empty();
}

/// Whether access keys may be requested from `url`. Without TLS, the host must be a loopback address or lie in the
/// local address ranges that AWS's credential services use (169.254.0.0/16 and fd00:ec2::/32).
bool is_safe(const http_url& url) {
  const bool is_number = url.host.find_first_not_of("0123456789.") == std::string::npos;
  return url.is_secure || url.is_loopback() || (is_number && url.host.starts_with("169.254.")) ||
         url.host.starts_with("fd00:ec2:");
}

}  // namespace

error check_aws_login() {
  return {};
}

aws_login::aws_login(aws_login_settings settings, environment variables, std::string_view broker_host)
    : settings_(std::move(settings)), variables_(std::move(variables)), region_(aws_region_of(broker_host)) {}

aws_login::step aws_login::start(time now, const std::function<std::string()>& other_home) {
  if (region_.empty() && settings_.has_region_provider) {
    return fail(
        refused("the broker's name does not contain its AWS region, and this client cannot run the Java class in "
                "awsMskRegionProvider: remove that option from sasl.jaas.config, and set AWS_REGION"));
  }
  const aws_login unstarted = *this;
  const step next = start_in(variables_(system::home_variable), now);
  if (next != step::failed || !home_.empty() || !other_home) return next;
  for (const char* const variable : {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI"}) {
    if (!variables_(variable).empty()) return next;  // the role's failure is no reason to become somebody else
  }
  *this = unstarted;
  return start_in(other_home(), now);
}

aws_login::step aws_login::start_in(std::string home, time now) {
  home_ = std::move(home);
  chosen_ = settings_.profile;
  for (const char* const variable : {"AWS_PROFILE", "AWS_DEFAULT_PROFILE"}) {
    if (chosen_.empty()) chosen_ = variables_(variable);
  }
  const bool is_named = !chosen_.empty();
  if (!is_named) chosen_ = "default";
  profile_ = profile_of(chosen_);
  for (const char* const variable : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    if (region_.empty()) region_ = variables_(variable);
  }
  if (region_.empty()) region_ = value_of(profile_, "region");
  if (region_.empty() && is_named) region_ = value_of(profile_of("default"), "region");
  if (!settings_.role.empty()) roles_.push_back({settings_.role, settings_.role_session, settings_.external_id, {}});
  return search(now);
}

aws_login::step aws_login::search(time now) {
  if (!settings_.keys.id.empty()) {
    keys_ = settings_.keys;
    return use_keys(now);
  }
  if (!settings_.profile.empty()) return use_profile(chosen_, now);
  if (!variables_("AWS_ACCESS_KEY_ID").empty()) return use_variables(now);
  if (const std::string file = variables_("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
    return use_web_identity(file, {variables_("AWS_ROLE_ARN"), variables_("AWS_ROLE_SESSION_NAME"), {}, {}});
  // A profile that was named but does not exist is an error, which use_profile() reports. If the profile exists but
  // names no source of credentials, the search continues.
  if (leads_to_keys(profile_) || (profile_.empty() && chosen_ != "default")) return use_profile(chosen_, now);
  if (!variables_("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").empty() ||
      !variables_("AWS_CONTAINER_CREDENTIALS_FULL_URI").empty())
    return use_container();
  const bool is_disabled = is_same_word(variables_("AWS_EC2_METADATA_DISABLED"), "true");
  const bool has_instance =
      !variables_("AWS_EC2_METADATA_SERVICE_ENDPOINT").empty() || profile_.contains("ec2_metadata_service_endpoint");
  if (has_instance && !is_disabled) return use_instance();
  return fail(
      refused("no AWS access keys were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (`aws configure "
              "export-credentials --format env` prints them), or AWS_PROFILE; on an EC2 instance, set "
              "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://169.254.169.254"));
}

aws_login::step aws_login::use_variables(time now) {
  keys_ = {.id = variables_("AWS_ACCESS_KEY_ID"),
           .key = variables_("AWS_SECRET_ACCESS_KEY"),
           .session_token = variables_("AWS_SESSION_TOKEN")};
  if (keys_.id.empty())
    return fail(refused("AWS_ACCESS_KEY_ID is not set, but a profile takes its keys from the environment"));
  if (keys_.key.empty()) return fail(refused("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"));
  if (const auto end = read_iso_time(variables_("AWS_CREDENTIAL_EXPIRATION"))) keys_.expires = *end;
  return use_keys(now);
}

std::string aws_login::home_file(const char* variable, std::string_view usual) const {
  const std::string named = variables_(variable);
  if (named.empty()) return home_ + std::string(usual);
  return named.starts_with("~/") ? home_ + named.substr(1) : named;
}

aws_profile aws_login::profile_of(const std::string& name) const {
  aws_profile out;
  if (const auto text = read_secret_file(home_file("AWS_SHARED_CREDENTIALS_FILE", "/.aws/credentials")))
    read_aws_profile(text->reveal(), name, aws_file::credentials, out);
  // Access keys in ~/.aws/credentials take precedence over login_session and credential_process. Access keys that are
  // only in ~/.aws/config do not.
  const bool has_keys = out.contains("aws_access_key_id");
  if (const auto text = read_secret_file(home_file("AWS_CONFIG_FILE", "/.aws/config")))
    read_aws_profile(text->reveal(), name, aws_file::config, out);
  if (has_keys) {
    out.erase("login_session");
    out.erase("credential_process");
  }
  return out;
}

aws_login::step aws_login::use_profile(const std::string& name, time now) {
  const aws_profile profile = profile_of(name);
  const std::string what = "the AWS profile " + name;
  if (profile.empty())
    return fail(refused("there is no AWS profile " + name + " in ~/.aws/credentials or ~/.aws/config"));
  if (region_.empty()) region_ = value_of(profile, "region");
  // A profile's role_arn takes precedence over its access keys, unless the profile was reached as a source_profile.
  // With a web identity token, the role is assumed with that token instead.
  const bool is_source = !visited_.empty();
  visited_.push_back(name);
  const std::string identity = value_of(profile, "web_identity_token_file");
  if (profile.contains("role_arn") && identity.empty() && !(is_source && profile.contains("aws_access_key_id")))
    return use_role(name, profile, now);
  if (!identity.empty())
    return use_web_identity(identity, {value_of(profile, "role_arn"),
                                       value_of(profile, "role_session_name"),
                                       {},
                                       value_of(profile, "duration_seconds")});
  constexpr std::array<std::string_view, 2> sessions{"sso_session", "sso_start_url"};
  std::string_view lacking = first_in(profile, foreign_ways);
  if (lacking.empty() && !profile.contains("aws_access_key_id")) lacking = first_in(profile, sessions);
  if (!lacking.empty()) {
    return fail(refused(what + " has " + std::string(lacking) +
                        ", which this client does not support: export its keys to the environment with `aws configure "
                        "export-credentials --profile " +
                        name + " --format env`"));
  }
  keys_ = {.id = value_of(profile, "aws_access_key_id"),
           .key = value_of(profile, "aws_secret_access_key"),
           .session_token = value_of(profile, "aws_session_token")};
  if (!keys_.id.empty() && !keys_.key.empty()) return use_keys(now);
  return fail(refused(what + " has no " + (keys_.id.empty() ? "aws_access_key_id" : "aws_secret_access_key")));
}

aws_login::step aws_login::use_role(const std::string& name, const aws_profile& profile, time now) {
  const std::string what = "the AWS profile " + name;
  const std::string source = value_of(profile, "source_profile");
  const std::string origin = value_of(profile, "credential_source");
  const role wanted{value_of(profile, "role_arn"), value_of(profile, "role_session_name"),
                    value_of(profile, "external_id"), value_of(profile, "duration_seconds")};
  if (profile.contains("mfa_serial"))
    return fail(refused(what +
                        " has mfa_serial, but this client cannot prompt for an MFA code: export its keys to the "
                        "environment with `aws configure export-credentials --profile " +
                        name + " --format env`"));
  if (source.empty() == origin.empty())
    return fail(refused(what + " has role_arn with " +
                        (source.empty() ? "neither source_profile nor" : "both source_profile and") +
                        " credential_source: set exactly one, to select the keys that assume the role"));
  if (wanted.seconds.find_first_not_of("0123456789") != std::string::npos)
    return fail(refused(what + " has a duration_seconds that is not a number"));
  roles_.push_back(wanted);
  if (!source.empty()) {
    // A profile may name itself as its source_profile if it has access keys. Any other repeated profile is a cycle.
    const bool has_keys = source == name && profile.contains("aws_access_key_id");
    if (!has_keys && std::find(visited_.begin(), visited_.end(), source) != visited_.end())
      return fail(refused(what + " has the source_profile " + source + ", which creates a cycle"));
    return use_profile(source, now);
  }
  if (origin == "Environment") return use_variables(now);
  if (origin == "EcsContainer") return use_container();
  if (origin == "Ec2InstanceMetadata") return use_instance();
  return fail(refused(what + " has the credential_source " + origin +
                      ", which is not Environment, EcsContainer or Ec2InstanceMetadata"));
}

std::string aws_login::sts_region() const {
  if (settings_.sts_region == "aws-global") return "us-east-1";  // which serves the global endpoint
  return settings_.sts_region.empty() ? region_ : settings_.sts_region;
}

aws_login::service_address aws_login::sts() const {
  for (const char* const variable : {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"}) {
    if (std::string named = variables_(variable); !named.empty()) return {std::move(named), variable};
  }
  if (std::string named = value_of(profile_, "endpoint_url"); !named.empty()) return {std::move(named), "endpoint_url"};
  std::string uses_fips = variables_("AWS_USE_FIPS_ENDPOINT");
  if (uses_fips.empty()) uses_fips = value_of(profile_, "use_fips_endpoint");
  const bool wants_fips = settings_.wants_fips || is_same_word(uses_fips, "true");
  return {"https://" + aws_sts_host(sts_region(), wants_fips), "the AWS region"};
}

std::map<std::string, std::string> aws_login::parameters_of(const role& wanted, std::string_view action) {
  std::map<std::string, std::string> out{
      {"Action", std::string(action)},
      {"RoleArn", wanted.arn},
      {"RoleSessionName", wanted.session.empty() ? std::string(default_session) : wanted.session},
      {"Version", "2011-06-15"}};
  if (!wanted.seconds.empty()) out["DurationSeconds"] = wanted.seconds;
  if (!wanted.external_id.empty()) out["ExternalId"] = wanted.external_id;
  return out;
}

aws_login::step aws_login::use_web_identity(const std::string& file, const role& wanted) {
  const auto identity = read_secret_file(file);
  if (!identity) return fail(refused("the web identity token " + file + " cannot be read"));
  if (wanted.arn.empty())
    return fail(
        refused("the web identity token " + file + " has no role: set AWS_ROLE_ARN, or role_arn in its profile"));
  if (region_.empty()) return fail(no_region());
  const auto texts = parameters_of(wanted, "AssumeRoleWithWebIdentity");
  std::map<std::string, secret> parameters(texts.begin(), texts.end());
  parameters["WebIdentityToken"] = *identity;
  return ask(awaited::keys_as_xml, "GET", sts(), aws_query(parameters));
}

aws_login::step aws_login::use_container() {
  const std::string path = variables_("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  const service_address service =
      path.empty()
          ? service_address{variables_("AWS_CONTAINER_CREDENTIALS_FULL_URI"), "AWS_CONTAINER_CREDENTIALS_FULL_URI"}
          : service_address{"http://169.254.170.2" + path, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"};
  if (service.address.empty())
    return fail(
        refused("AWS_CONTAINER_CREDENTIALS_FULL_URI is not set, but a profile takes its keys from the container"));
  secret pass = variables_("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  if (const std::string file = variables_("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); !file.empty()) {
    const auto text = read_secret_file(file);
    if (!text) return fail(refused("the file " + file + " (AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE) cannot be read"));
    pass = *text;
  }
  return ask(awaited::keys_as_json, "GET", service, {},
             pass.empty() ? pass : header_line("Authorization", pass.reveal()));
}

aws_login::step aws_login::use_instance() {
  if (is_same_word(variables_("AWS_EC2_METADATA_DISABLED"), "true"))
    return fail(refused("AWS_EC2_METADATA_DISABLED is true, but a profile takes its keys from the EC2 instance"));
  instance_ = variables_("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (instance_.empty()) instance_ = value_of(profile_, "ec2_metadata_service_endpoint");
  if (instance_.empty()) instance_ = "http://169.254.169.254";
  if (instance_.ends_with('/')) instance_.pop_back();
  std::string is_v1_disabled = variables_("AWS_EC2_METADATA_V1_DISABLED");
  if (is_v1_disabled.empty()) is_v1_disabled = value_of(profile_, "ec2_metadata_v1_disabled");
  return ask_for_session(!is_same_word(is_v1_disabled, "true"));
}

aws_login::step aws_login::ask_for_session(bool allows_v1) {
  allows_v1_ = allows_v1;
  const step next = ask(awaited::instance_session, "PUT", {instance_ + "/latest/api/token", instance_setting}, {},
                        header_line("X-aws-ec2-metadata-token-ttl-seconds", "60"));
  // With a hop limit of 1, the response never reaches a container. Amazon's libraries also wait for a second.
  if (allows_v1) question_.read_timeout_max = seconds(1);
  return next;
}

aws_login::step aws_login::ask_for_role(secret pass) {
  instance_pass_ = std::move(pass);
  return ask(awaited::instance_role, "GET", {instance_ + std::string(instance_keys), instance_setting}, {},
             instance_pass_);
}

aws_login::step aws_login::use_keys(time now) {
  if (region_.empty()) return fail(no_region());
  if (keys_.expires < now + seconds(1)) {
    // Expired keys from a service are worth a retry, because the service may soon have new keys. Expired keys from the
    // environment are fatal, because the environment of a process does not change.
    const bool is_from_service = !question_.text.empty();
    return fail({client_errc::authentication_failed,
                 "the AWS access keys expired at " + iso_time(std::chrono::floor<seconds>(keys_.expires)) +
                     (is_from_service ? ": check the system clock" : " (AWS_CREDENTIAL_EXPIRATION)"),
                 is_from_service ? error_class::retriable : error_class::fatal});
  }
  if (roles_.empty()) {
    token_ = make_msk_token(region_, keys_, now);
    return step::done;
  }
  const role wanted = std::move(roles_.back());
  roles_.pop_back();
  const service_address service = sts();
  const auto url = parse_http_url(service.address);
  const aws_request request{.host = url ? url->authority() : std::string(),
                            .service = "sts",
                            .region = sts_region(),
                            .parameters = parameters_of(wanted, "AssumeRole")};
  return ask(awaited::keys_as_xml, "GET", service, signed_aws_query(request, keys_, now, seconds(60)));
}

aws_login::step aws_login::ask(awaited what, std::string_view method, const service_address& service,
                               const secret& query, const secret& header) {
  const auto url = parse_http_url(service.address);
  // The error names the setting and not the URL, which may contain a password.
  if (!url || !is_safe(*url))
    return fail(
        refused(std::string(service.setting) +
                " does not give a valid URL for AWS access keys: it must use https:// unless the host is local"));
  const std::string_view line = header.reveal();
  const bool has_control = std::any_of(line.begin(), line.end(), [](unsigned char one) { return one < ' '; });
  if (has_control)
    return fail(refused(
        "the authorization token for requesting AWS access keys contains a line break or another control character"));
  awaited_ = what;
  // As in Amazon's own libraries, requests to the container and instance services bypass proxies. Only requests to STS
  // may use a proxy.
  question_ = {.url = *url, .peer = "the AWS service " + url->authority(), .is_direct = what != awaited::keys_as_xml};
  secret_text target;
  target += url->target;
  if (!query.empty()) target += "?";
  target += query.reveal();
  request_writer out(method, target, url->authority());
  out.user_agent();
  out.header("Accept", "*/*");
  out.header("Connection", "close");
  if (method == "PUT") out.header("Content-Length", "0");
  out.formatted_headers(line);
  question_.text = std::move(out).finish();
  return step::ask;
}

aws_login::step aws_login::unanswered(const error& why) {
  const bool is_silent = why == client_errc::request_timed_out || why == client_errc::connection_lost;
  return is_silent && allows_v1_ && awaited_ == awaited::instance_session ? ask_for_role({}) : fail(why);
}

aws_login::step aws_login::answered(const http_answer& answer, time now) {
  if (answer.failure()) return unanswered(answer.failure());
  if (const int status = answer.status(); allows_v1_) {
    if (awaited_ == awaited::instance_session && status >= 403 && status <= 405) return ask_for_role({});
    // The instance requires IMDSv2, whose response may only have been late.
    if (awaited_ == awaited::instance_role && status == 401 && instance_pass_.empty()) return ask_for_session(false);
  }
  if (!answer.is_good()) return fail(refusal_of(answer, now));
  const std::string list = instance_ + std::string(instance_keys);
  switch (awaited_) {
    case awaited::instance_session:
      return ask_for_role(header_line("X-aws-ec2-metadata-token", answer.body()));
    case awaited::instance_role: {
      const std::string name = read_role_name(answer.body());
      if (name.empty())
        return fail({client_errc::malformed_response, answer.peer() + ": the response is not a role name"});
      return ask(awaited::keys_as_json, "GET", {list + name, instance_setting}, {}, instance_pass_);
    }
    case awaited::keys_as_json:
      keys_ = read_json_keys(answer.body());
      break;
    case awaited::keys_as_xml:
      keys_ = read_xml_keys(answer.body());
      break;
  }
  if (keys_.id.empty() || keys_.key.empty())
    return fail({client_errc::malformed_response, answer.peer() + ": the response contains no access keys"});
  return use_keys(now);
}

aws_login::step aws_login::fail(error why) {
  failure_ = std::move(why);
  return step::failed;
}

}  // namespace kafka::net
