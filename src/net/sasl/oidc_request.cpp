// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/oidc_request.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/base64.hpp"
#include "base/json_object.hpp"
#include "base/redact.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"
#include "system/number.hpp"

namespace kafka::net {

namespace {

// For a provider that does not report a token's lifetime. No known provider issues tokens with a shorter one.
constexpr std::chrono::seconds usual_lifetime{300};
// Longer than the lifetime of any token, and short enough to add to a clock.
constexpr double lifetime_max = 1e9;
constexpr std::size_t words_bytes_max = 500;

/// Encodes as HTML forms and Java's URLEncoder do.
void append_encoded(secret_text& out, std::string_view text) {
  while (!text.empty()) {
    const std::size_t space = std::min(text.find(' '), text.size());
    append_percent_encoded(out, text.substr(0, space), ".-*_");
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

/// What an Authorization header has of the client. Providers may repeat it without the padding.
secret credentials_of(const oidc_client& who) {
  secret_text out;
  append_base64(out, user_and_password(who));
  std::string_view text = out;
  while (text.ends_with('=')) text.remove_suffix(1);
  return secret(text);
}

/// Some providers send the number as a string.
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

/// What the provider says of its refusal, such as Azure's AADSTS numbers, without the credentials of the request.
std::string reason_in(const oidc_client& who, const http_answer& answer, remedy& mend) {
  std::string reported;
  std::array<json_member, 2> found{{{"error"}, {"error_description"}}};
  if (!read_json_object(answer.body(), found)) return reported;
  if (found[0].text == secret("invalid_scope")) mend = remedy::token_scope;
  if (found[0].text == secret("invalid_client")) mend = remedy::token_credentials;
  for (const json_member& one : found) {
    if (one.is != json_member::kind::string) continue;
    std::string words(one.text.reveal());
    redact(words, who.client_secret);
    redact(words, credentials_of(who));
    reported += ": " + words.substr(0, words_bytes_max);
  }
  return reported;
}

}  // namespace

secret oidc_request(const oidc_client& who) {
  secret_text body;
  body += "grant_type=client_credentials";
  if (!who.scope.empty()) {
    body += "&scope=";
    append_encoded(body, who.scope);
  }
  secret_text out;
  out += "POST ";
  out += who.url.target;
  out += " HTTP/1.1\r\nHost: ";
  out += who.url.authority();
  out += "\r\nAuthorization: Basic ";
  append_base64(out, user_and_password(who));
  out +=
      "\r\nUser-Agent: asio-kafka\r\nAccept: application/json\r\nContent-Type: application/x-www-form-urlencoded\r\n"
      "Connection: close\r\nContent-Length: ";
  out += std::to_string(body.size());
  out += "\r\n\r\n";
  out += body;
  return out;
}

std::string oidc_peer(const oidc_client& who) {
  return "token endpoint " + who.url.authority();
}

error read_oidc_token(const oidc_client& who, const http_answer& answer, std::chrono::system_clock::time_point now,
                      oidc_token& out) {
  if (answer.failure()) return answer.failure();
  if (!answer.is_good()) {
    const bool is_missing = answer.status() == 404 || answer.status() == 405;
    remedy mend = remedy::none;
    const std::string reason = reason_in(who, answer, mend);
    const error why = answer.refusal(reason + (is_missing ? "; check the token endpoint URL" : ""), now);
    return mend == remedy::none ? why : error_parts::mended_by(mend, why);
  }
  const std::string& provider = answer.peer();
  std::array<json_member, 2> found{{{"access_token"}, {"expires_in"}}};
  const auto& [token, lifetime] = found;
  if (!read_json_object(answer.body(), found)) {
    return {client_errc::malformed_response,
            provider + ": the response is not a JSON object; check the token endpoint URL"};
  }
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
