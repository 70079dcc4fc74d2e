// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl_oauthbearer.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <system_error>
#include <utility>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/characters.hpp"
#include "base/syntax/json_object.hpp"
#include "system/number.hpp"

namespace kafka::net {

namespace {

bool is_token_character(char one) noexcept {
  return is_alphanumeric(one, "-._~+/");
}

/// Extracts the reason for a rejection from JSON ({"status":"invalid_token","scope":"kafka"}) or plain text.
std::string reason_in(std::string_view text) {
  std::array<json_member, 4> found{{{"status"}, {"scope"}, {"error"}, {"error_description"}}};
  if (!read_json_object(text, found)) return std::string(text);
  const auto& [status, scope, code, description] = found;
  std::string out;
  for (const json_member* one : {&status, &code, &description}) {
    if (one->text.empty()) continue;
    if (!out.empty()) out += ": ";
    out += one->text.reveal();
  }
  if (out.empty()) return std::string(text);
  if (!scope.text.empty()) out.append(" (the broker requires the scope ").append(scope.text.reveal()).append(")");
  return out;
}

class oauthbearer_login final : public sasl_login {
 public:
  explicit oauthbearer_login(credentials who) : who_(std::move(who)) {}

  secret start() override {
    secret_text out;
    out += "n,,\x01";
    out += "auth=Bearer ";
    out += who_.token.value.reveal();
    out.push_back('\x01');
    for (const auto& [name, value] : who_.token.extensions) {
      out += name;
      out.push_back('=');
      out += value;
      out.push_back('\x01');
    }
    out.push_back('\x01');
    return out;
  }

  /// The broker rejects a token with a response that has content but no error code. It then waits for another message
  /// from the client before it responds with an error code. That second response includes the reason only if the
  /// client's message is the byte 0x01.
  step answered(std::string_view bytes) override {
    if (was_refused_) return {.failure = error(client_errc::authentication_failed, explain({}))};
    if (bytes.empty()) return {.is_done = true};
    was_refused_ = true;
    reason_ = reason_in(bytes);
    return {.next = "\x01"};
  }

  std::string explain(std::string_view text) const override {
    const std::string last = reason_in(text);
    // The broker gives a reason in both of its responses (`reason_` and `last`). Report both, unless one contains the
    // other.
    if (last.find(reason_) != std::string::npos) return login_cause(who_, last);
    if (reason_.find(last) != std::string::npos) return login_cause(who_, reason_);
    return login_cause(who_, reason_ + ": " + last);
  }

 private:
  credentials who_;
  bool was_refused_ = false;
  std::string reason_;
};

}  // namespace

error check_token(std::string_view token) {
  const auto end = std::find_if_not(token.begin(), token.end(), is_token_character);
  const auto bad = std::find_if(end, token.end(), [](char one) { return one != '='; });
  if (end == token.begin()) return {client_errc::invalid_config, "the OAUTHBEARER token is empty or malformed"};
  if (bad == token.end()) return {};
  return {client_errc::invalid_config, "the OAUTHBEARER token has an invalid character at position " +
                                           std::to_string(bad - token.begin() + 1) + " of " +
                                           std::to_string(token.size())};
}

error check_extension(std::string_view name, std::string_view value) {
  if (name.empty() || !std::all_of(name.begin(), name.end(), is_letter)) {
    return {client_errc::invalid_config, "the name of a SASL extension must contain only letters"};
  }
  if (name == "auth") return {client_errc::invalid_config, "the SASL extension name auth is reserved for the token"};
  if (!value.empty() && std::all_of(value.begin(), value.end(), [](char one) { return one >= ' ' && one <= '~'; })) {
    return {};
  }
  return {client_errc::invalid_config,
          "the value of the SASL extension " + std::string(name) + " is empty or contains non-ASCII characters"};
}

std::optional<std::chrono::sys_seconds> expiry_of(std::string_view token) {
  const std::size_t first = token.find('.');
  const std::size_t second = first == std::string_view::npos ? first : token.find('.', first + 1);
  // A signed JWT has three parts, separated by dots. An encrypted one has five, and its claims cannot be read.
  if (second == std::string_view::npos || token.find('.', second + 1) != std::string_view::npos) return std::nullopt;
  std::string claims;
  if (!decode_any_base64(token.substr(first + 1, second - first - 1), claims)) return std::nullopt;
  std::array<json_member, 1> found{{{"exp"}}};
  if (!read_json_object(claims, found) || found[0].is != json_member::kind::number) return std::nullopt;
  // Some providers write `exp` with fractions of a second.
  const std::optional<double> value = system::parse_double(found[0].text.reveal());
  if (!value) return std::nullopt;
  constexpr double last = 7e9;  // the year 2191, which every clock can represent
  return std::chrono::sys_seconds(std::chrono::seconds(static_cast<std::int64_t>(std::clamp(*value, 0.0, last))));
}

error make_oauthbearer_login(const credentials& who, std::unique_ptr<sasl_login>& out) {
  if (error why = check_token(who.token.value.reveal())) return why;
  for (const auto& [name, value] : who.token.extensions) {
    if (error why = check_extension(name, value)) return why;
  }
  out = std::make_unique<oauthbearer_login>(who);
  return {};
}

}  // namespace kafka::net
