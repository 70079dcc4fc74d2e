// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/jwt_assertion.hpp"

#include <optional>
#include <utility>
#include <vector>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/json_object.hpp"
#include "base/text.hpp"
#include "net/sasl/secret_file.hpp"
#include "protocol/printer.hpp"

namespace kafka::net {

namespace {

using jwt_members = std::vector<json_field>;

/// Adds a member, or replaces the member with the same name, because a JWT must not have duplicates.
void set_json(jwt_members& members, std::string_view name, std::string json) {
  for (json_field& each : members) {
    if (each.name != name) continue;
    each.value = std::move(json);
    return;
  }
  members.push_back({std::string(name), std::move(json)});
}

/// Does nothing if `text` is empty.
void set_json_string(jwt_members& members, std::string_view name, std::string_view text) {
  if (text.empty()) return;
  std::string json;
  protocol::append_json_string(json, text);
  set_json(members, name, std::move(json));
}

error read_jwt_template(std::string_view json, jwt_members& header, jwt_members& claims) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (json.starts_with(byte_order_mark)) json.remove_prefix(byte_order_mark.size());
  jwt_members parts;
  if (!split_json_object(json, parts)) return {client_errc::invalid_config, "the file is not a JSON object"};
  for (const json_field& part : parts) {
    if (part.name != "header" && part.name != "payload") continue;
    jwt_members members;
    if (!split_json_object(part.value, members))
      return {client_errc::invalid_config, '"' + part.name + "\" is not a JSON object"};
    for (json_field& each : members)
      set_json(part.name == "header" ? header : claims, each.name, std::move(each.value));
  }
  return {};
}

void append_jwt_part(secret_text& out, const jwt_members& members) {
  std::string json = "{";
  for (const json_field& each : members) {
    if (json.size() > 1) json += ',';
    protocol::append_json_string(json, each.name);
    json += ':';
    json += each.value;
  }
  json += '}';
  append_base64url(out, json);
}

/// Formats the random bits in `id` as a version 4 UUID.
std::string uuid_text(const assertion_id& id) {
  std::string text = "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx";
  unsigned used = 0;
  for (char& each : text) {
    if (each != 'x' && each != 'y') continue;
    const auto bits = static_cast<unsigned>(id[used / 16] >> (used % 16 * 4) & 15U);
    each = hex_digit(each == 'x' ? bits : 8U | (bits & 3U));
    ++used;
  }
  return text;
}

}  // namespace

error append_assertion_content(secret_text& out, const assertion_settings& settings, std::string_view template_json,
                               std::chrono::system_clock::time_point now, const assertion_id& id) {
  jwt_members header;
  jwt_members claims;
  if (error why = read_jwt_template(template_json, header, claims)) return why;
  set_json_string(header, "alg", settings.algorithm == assertion_algorithm::es256 ? "ES256" : "RS256");
  set_json_string(header, "typ", "JWT");
  set_json_string(claims, "iss", settings.issuer);
  set_json_string(claims, "sub", settings.subject);
  set_json_string(claims, "aud", settings.audience);
  const auto issued = std::chrono::floor<std::chrono::seconds>(now.time_since_epoch());
  set_json(claims, "iat", std::to_string(issued.count()));
  set_json(claims, "nbf", std::to_string((issued - settings.backdate).count()));
  set_json(claims, "exp", std::to_string((issued + settings.lifetime).count()));
  if (settings.includes_id) set_json_string(claims, "jti", uuid_text(id));
  append_jwt_part(out, header);
  out.push_back('.');
  append_jwt_part(out, claims);
  return {};
}

error make_assertion(const assertion_settings& settings, std::chrono::system_clock::time_point now,
                     const assertion_id& id, secret& out) {
  if (!settings.file.empty()) {
    bearer_token read;
    if (error why = read_token_file(settings.file, now, read))
      return why.with_context("sasl.oauthbearer.assertion.file");
    out = std::move(read.value);
    return {};
  }
  const std::optional<secret> json =
      settings.template_file.empty() ? std::optional<secret>("{}") : read_secret_file(settings.template_file);
  secret_text assertion;
  if (const error why = json ? append_assertion_content(assertion, settings, json->reveal(), now, id)
                             : error(client_errc::invalid_config, "the file cannot be read")) {
    return why.with_context("sasl.oauthbearer.assertion.template.file: " + settings.template_file).about_file();
  }
  std::string signature;
  if (error why = sign_assertion(settings, assertion, signature)) return why;
  assertion.push_back('.');
  append_base64url(assertion, signature);
  out = assertion.view();
  return {};
}

}  // namespace kafka::net
