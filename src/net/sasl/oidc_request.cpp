// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/oidc_request.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/redact.hpp"
#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/json_object.hpp"
#include "base/text.hpp"
#include "net/http/request_writer.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"
#include "system/number.hpp"

namespace kafka::net {

namespace {

// The lifetime that is assumed for a token if neither the token nor the provider's response states one. It is short, so
// that the token is unlikely to expire earlier.
constexpr std::chrono::seconds usual_lifetime{300};
// The cap for `expires_in`, in seconds. It exceeds any realistic lifetime, and adding it to the current time does not
// overflow.
constexpr double lifetime_max = 1e9;
constexpr std::size_t words_bytes_max = 500;
/// The characters, besides letters and digits, that a form does not encode.
constexpr std::string_view form_unreserved = ".-*_";
/// Those, and the characters that have a meaning in an encoded form.
constexpr std::string_view form_syntax = ".-*_%+&=";

/// Encodes as HTML forms and Java's URLEncoder do.
void append_encoded(secret_text& out, std::string_view text, std::string_view kept = form_unreserved) {
  while (!text.empty()) {
    const std::size_t space = std::min(text.find(' '), text.size());
    append_percent_encoded(out, text.substr(0, space), kept);
    text.remove_prefix(space);
    if (text.empty()) return;
    out.push_back('+');
    text.remove_prefix(1);
  }
}

secret_text user_and_password(const oidc_client& who) {
  secret_text out;
  if (who.urlencode_header) {
    append_encoded(out, who.client_id);
    out.push_back(':');
    append_encoded(out, who.client_secret.reveal());
  } else {
    out += who.client_id;
    out.push_back(':');
    out += who.client_secret.reveal();
  }
  return out;
}

/// The client's id and secret in base64, as in the Authorization header, for redacting them from errors. The padding is
/// removed, because a provider may quote the text without it.
secret credentials_of(const oidc_client& who) {
  secret_text out;
  append_base64(out, user_and_password(who));
  return secret(trimmed_back(out, "="));
}

/// Reads `expires_in`, which some providers send as a string. Returns false if it is present but invalid.
bool read_lifetime(const json_member& found, std::chrono::seconds& out) {
  if (found.is == json_member::kind::missing) {
    out = usual_lifetime;
    return true;
  }
  const double value = system::parse_double(found.text.reveal()).value_or(0);
  if (!(value >= 1)) return false;
  out = std::chrono::seconds(static_cast<std::int64_t>(std::min(value, lifetime_max)));
  return true;
}

/// The provider's explanation of a rejection, such as Azure's AADSTS numbers, with the request's credentials redacted.
/// Updates `mend` if the OAuth error code shows what the user must fix.
std::string reason_in(const oidc_client& who, const secret& assertion, const http_answer& answer, remedy& mend) {
  std::string reported;
  std::array<json_member, 2> found{{{"error"}, {"error_description"}}};
  if (!read_json_object(answer.body(), found)) return reported;
  if (found[0].text == secret("invalid_scope")) mend = remedy::token_scope;
  if (found[0].text == secret("invalid_client") && mend == remedy::none) mend = remedy::token_credentials;
  for (const json_member& one : found) {
    if (one.is != json_member::kind::string) continue;
    std::string words(one.text.reveal());
    redact(words, who.client_secret);
    redact(words, credentials_of(who));
    redact(words, assertion);
    // A provider may also quote the signature alone, which is the only part that cannot be guessed.
    redact(words, assertion.reveal().substr(assertion.reveal().rfind('.') + 1));
    reported += ": " + words.substr(0, words_bytes_max);
  }
  return reported;
}

error rejection_in(const oidc_client& who, const secret& assertion, const http_answer& answer,
                   std::chrono::system_clock::time_point now) {
  const int status = answer.status();
  const bool is_azure = who.method == oidc_method::azure_imds;
  remedy mend = remedy::none;
  if (status == 400 || status == 401) {
    if (who.uses_assertion()) mend = remedy::token_assertion;
    if (is_azure) mend = remedy::token_identity;
  }
  const std::string reason = reason_in(who, assertion, answer, mend);
  const bool is_missing = status == 404 || status == 405;
  const error why = answer.refusal(reason + (is_missing ? "; check the token endpoint URL" : ""), now);
  // Azure's metadata service returns 404 or 410 while it is being updated, so these are retriable.
  if (is_azure && (status == 404 || status == 410)) return {client_errc::connect_failed, why.cause()};
  return mend == remedy::none ? why : error_parts::mended_by(mend, why);
}

void append_parameter(secret_text& form, std::string_view name, std::string_view value,
                      std::string_view kept = form_unreserved) {
  if (value.empty()) return;
  if (form.size() != 0) form.push_back('&');
  form += name;
  form.push_back('=');
  append_encoded(form, value, kept);
}

secret_text form_of(const oidc_client& who, const secret& assertion) {
  secret_text form;
  if (who.method == oidc_method::jwt_bearer) {
    append_parameter(form, "grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer");
    append_parameter(form, "assertion", assertion.reveal());
  } else {
    append_parameter(form, "grant_type", "client_credentials");
  }
  if (who.method == oidc_method::client_assertion) {
    append_parameter(form, "client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
    append_parameter(form, "client_assertion", assertion.reveal());
    append_parameter(form, "client_id", who.client_id);
  }
  // With a secret, Java's clients and librdkafka put the scope into the form as it is, so their users write it encoded:
  // `read+write`, or even `kafka&resource=x`.
  const bool is_encoded = who.method == oidc_method::client_secret && !who.urlencode_header;
  append_parameter(form, "scope", who.scope, is_encoded ? form_syntax : form_unreserved);
  append_parameter(form, "audience", who.audience);
  return form;
}

}  // namespace

secret oidc_request(const oidc_client& who, const secret& assertion) {
  const bool is_azure = who.method == oidc_method::azure_imds;
  request_writer out(is_azure ? "GET" : "POST", who.url.target, who.url.authority());
  if (who.method == oidc_method::client_secret) {
    secret_text credentials;
    append_base64(credentials, user_and_password(who));
    out.authorization("Basic", credentials);
  }
  out.user_agent();
  out.header("Accept", "application/json");
  if (is_azure) {
    out.header("Metadata", "true");
  } else {
    out.header("Content-Type", "application/x-www-form-urlencoded");
  }
  out.header("Connection", "close");
  return std::move(out).finish(is_azure ? secret_text() : form_of(who, assertion));
}

http_request oidc_http_request(const oidc_client& who, const secret& assertion) {
  return {.url = who.url,
          .peer = oidc_peer(who),
          .text = oidc_request(who, assertion),
          .is_direct = who.method == oidc_method::azure_imds};
}

std::string oidc_peer(const oidc_client& who) {
  return "token endpoint " + who.url.authority();
}

error read_oidc_token(const oidc_client& who, const http_answer& answer, std::chrono::system_clock::time_point now,
                      oidc_token& out, const secret& assertion) {
  if (answer.failure()) return answer.failure();
  if (!answer.is_good()) return rejection_in(who, assertion, answer, now);
  const std::string& provider = answer.peer();
  std::array<json_member, 3> found{{{"access_token"}, {"id_token"}, {"expires_in"}}};
  const auto& [access_token, id_token, lifetime] = found;
  if (!read_json_object(answer.body(), found)) {
    return {client_errc::malformed_response,
            provider + ": the response is not a JSON object; check the token endpoint URL"};
  }
  // Google exchanges an assertion for an ID token. Its access tokens are opaque, so brokers cannot validate them. So
  // after sending an assertion, prefer the ID token unless the access token is a JWT with an expiry time.
  const bool takes_id_token = who.uses_assertion() && id_token.is == json_member::kind::string &&
                              !id_token.text.empty() && !expiry_of(access_token.text.reveal());
  const json_member& token = takes_id_token ? id_token : access_token;
  if (token.is != json_member::kind::string || token.text.empty()) {
    return {client_errc::malformed_response, provider + ": the response has no access_token"};
  }
  oidc_token given{.value = token.text, .expires = {}};
  if (const auto own = expiry_of(token.text.reveal())) {
    if (*own > now) given.expires = *own;
  } else if (std::chrono::seconds time_to_live{}; read_lifetime(lifetime, time_to_live)) {
    given.expires = now + time_to_live;
  } else {
    return {client_errc::malformed_response, provider + ": the response has an invalid expires_in"};
  }
  out = std::move(given);
  return {};
}

}  // namespace kafka::net
