// SPDX-License-Identifier: Apache-2.0
#include "fake/security/scram_server.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "base/syntax/base64.hpp"
#include "net/sasl/scram_hash.hpp"

namespace kafka::fake {

namespace {

/// The user name from the client's first message. Empty if Kafka refuses it: it must be ASCII, with `=` and `,`
/// escaped.
std::optional<std::string> unescaped(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at != text.size(); ++at) {
    if (text[at] == '\0' || (text[at] & 0x80) != 0) return std::nullopt;
    if (text[at] != '=') {
      out += text[at];
      continue;
    }
    const std::string_view escape = text.substr(at, 3);
    if (escape != "=2C" && escape != "=3D") return std::nullopt;
    out += escape == "=2C" ? ',' : '=';
    at += 2;
  }
  return out.empty() ? std::nullopt : std::optional(std::move(out));
}

class scram_server final : public sasl_server {
 public:
  scram_server(std::string_view mechanism, const sasl_accounts& accounts, std::string_view nonce, bool is_again)
      : mechanism_(mechanism), accounts_(accounts), nonce_(nonce), is_again_(is_again), hash_(mechanism) {}

  step received(std::string_view bytes) override { return user_.empty() ? first(bytes) : last(bytes); }

 private:
  step first(std::string_view bytes) {
    // "n," means no channel binding; Kafka supports no other kind. An authorization id may follow.
    if (!bytes.starts_with("n,")) return refuse();
    std::string_view rest = bytes.substr(2);
    const auto other_name = net::take_scram_attribute(rest, 'a');
    if (!other_name) {
      if (!rest.starts_with(',')) return refuse();
      rest.remove_prefix(1);
    }
    exchange_ = rest;
    const auto name = net::take_scram_attribute(rest, 'n');
    const auto nonce = net::take_scram_attribute(rest, 'r');
    const auto user = name ? unescaped(*name) : std::nullopt;
    if (!user || !nonce || nonce->empty()) return refuse();
    const auto account = accounts_.scram_of(*user, mechanism_);
    if (!account) return refuse();
    if (other_name && unescaped(*other_name) != user) {
      return {.code = broker_errc::sasl_authentication_failed,
              .text = "Authentication failed: Client requested an authorization id that is different from username"};
    }

    user_ = *user;
    nonce_.insert(0, *nonce);
    salted_ = account->salted.empty() ? hash_.salted(accounts_.passwords.at(user_), account->salt, account->iterations)
                                      : account->salted;
    std::string out = "r=" + nonce_ + ",s=";
    append_base64(out, account->salt);
    out += ",i=" + std::to_string(account->iterations);
    exchange_ += "," + out + ",";
    return {.bytes = std::move(out)};
  }

  step last(std::string_view bytes) {
    std::string_view rest = bytes;
    const auto binding = net::take_scram_attribute(rest, 'c');
    const auto nonce = net::take_scram_attribute(rest, 'r');
    const std::size_t signed_size = bytes.size() - std::min(bytes.size(), rest.size() + 1);
    const auto proof_text = net::take_scram_attribute(rest, 'p');
    const auto proof = proof_text ? decode_base64(*proof_text) : std::nullopt;
    if (!binding || nonce != nonce_ || !proof || proof->size() != hash_.size()) return refuse();
    exchange_ += bytes.substr(0, signed_size);

    const secret stored = hash_.digest(hash_.hmac(salted_, "Client Key").reveal());
    const secret client_key = net::exclusive_or(*proof, hash_.hmac(stored, exchange_));
    if (hash_.digest(client_key.reveal()) != stored) return refuse();
    std::string out = "v=";
    append_base64(out, hash_.hmac(hash_.hmac(salted_, "Server Key"), exchange_).reveal());
    return {.bytes = std::move(out), .is_done = true, .user = user_};
  }

  step refuse() const { return refuse_login(mechanism_, is_again_); }

  std::string mechanism_;
  const sasl_accounts& accounts_;
  std::string nonce_;  // the server's nonce; the client's precedes it after the first message
  bool is_again_;
  net::scram_hash hash_;
  std::string user_;
  secret salted_;
  std::string exchange_;  // what both sides sign
};

}  // namespace

std::unique_ptr<sasl_server> make_scram_server(std::string_view mechanism, const sasl_accounts& accounts,
                                               std::string_view nonce, bool is_again) {
  return std::make_unique<scram_server>(mechanism, accounts, nonce, is_again);
}

}  // namespace kafka::fake
