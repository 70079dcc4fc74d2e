// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_signature.hpp"

#include <algorithm>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/url.hpp"
#include "base/text.hpp"
#include "net/sasl/dates.hpp"
#include "net/sasl/scram_hash.hpp"

namespace kafka::net {

namespace {

/// The characters, besides letters and digits, that RFC 3986 does not percent-encode.
constexpr std::string_view unreserved = "-._~";
constexpr std::string_view algorithm = "AWS4-HMAC-SHA256";
/// The longest lifetime of a token that Amazon MSK accepts.
constexpr std::chrono::seconds msk_token_lifetime{900};

template <class Text>
void append_hexadecimal(Text& out, std::string_view bytes) {
  for (const char one : bytes) append_hex_byte(out, one);
}

/// Formats the time as the signature needs it, such as `20261222T090807Z`.
std::string time_text(std::chrono::system_clock::time_point now) {
  std::string out = iso_time(std::chrono::floor<std::chrono::seconds>(now));
  std::erase_if(out, [](char one) { return one == '-' || one == ':'; });
  return out;
}

}  // namespace

secret aws_query(const std::map<std::string, secret>& parameters) {
  secret_text out;
  for (const auto& [name, value] : parameters) {
    if (out.size() != 0) out.push_back('&');
    append_percent_encoded(out, name, unreserved);
    out.push_back('=');
    append_percent_encoded(out, value.reveal(), unreserved);
  }
  return out;
}

secret signed_aws_query(const aws_request& request, const aws_keys& keys, std::chrono::system_clock::time_point now,
                        std::chrono::seconds valid) {
  const scram_hash hash("SHA-256");
  const std::string time = time_text(now);
  const std::string day = time.substr(0, 8);
  const std::string scope = day + "/" + request.region + "/" + request.service + "/aws4_request";

  // The signature needs the parameters sorted by name, which the map ensures.
  std::map<std::string, secret> parameters(request.parameters.begin(), request.parameters.end());
  parameters["X-Amz-Algorithm"] = algorithm;
  parameters["X-Amz-Credential"] = keys.id + "/" + scope;
  parameters["X-Amz-Date"] = time;
  parameters["X-Amz-Expires"] = std::to_string(valid.count());
  parameters["X-Amz-SignedHeaders"] = "host";
  if (!keys.session_token.empty()) parameters["X-Amz-Security-Token"] = keys.session_token;
  const secret query = aws_query(parameters);

  secret_text canonical;
  canonical += "GET\n/\n";
  canonical += query.reveal();
  canonical += "\nhost:";
  canonical += request.host;
  canonical += "\n\nhost\n";
  append_hexadecimal(canonical, hash.digest("").reveal());
  std::string to_sign(algorithm);
  to_sign += "\n" + time + "\n" + scope + "\n";
  append_hexadecimal(to_sign, hash.digest(canonical).reveal());

  secret_text first;
  first += "AWS4";
  first += keys.key.reveal();
  secret key(first.view());
  for (const std::string_view part : {std::string_view(day), std::string_view(request.region),
                                      std::string_view(request.service), std::string_view("aws4_request")}) {
    key = hash.hmac(key, part);
  }
  secret_text out;
  out += query.reveal();
  out += "&X-Amz-Signature=";
  append_hexadecimal(out, hash.hmac(key, to_sign).reveal());
  return out;
}

bearer_token make_msk_token(std::string_view region, const aws_keys& keys, std::chrono::system_clock::time_point now) {
  // Brokers reject a token whose access keys have expired, so the token must not outlast them.
  const auto lifetime = std::min(msk_token_lifetime, std::chrono::floor<std::chrono::seconds>(keys.expires - now));
  const aws_request request{.host = "kafka." + std::string(region) + ".amazonaws.com",
                            .service = "kafka-cluster",
                            .region = std::string(region),
                            .parameters = {{"Action", "kafka-cluster:Connect"}}};
  secret_text url;
  url += "https://";
  url += request.host;
  url += "/?";
  url += signed_aws_query(request, keys, now, lifetime).reveal();
  url += "&User-Agent=asio-kafka";
  secret_text token;
  append_base64url(token, url);
  return {.value = token, .expires = now + lifetime};
}

}  // namespace kafka::net
