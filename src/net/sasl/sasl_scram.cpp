// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl_scram.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <system_error>
#include <utility>

#include "base/syntax/base64.hpp"
#include "base/text.hpp"
#include "net/sasl/scram_hash.hpp"

namespace kafka::net {

namespace {

// The iteration counts that the client accepts. Below the minimum, a server that impersonates a broker could guess the
// password from the client's proof. Above the maximum, deriving the key would block the client for seconds. Kafka
// itself allows 4,096 to 16,384.
constexpr std::int32_t iterations_min = 4'096;
constexpr std::int32_t iterations_max = 1'000'000;
constexpr std::size_t salt_bytes_max = 1'024;
constexpr std::size_t message_bytes_max = 8'192;

/// Escapes the characters of a user name that have a meaning in SCRAM messages.
std::string escaped(std::string_view name) {
  std::string out;
  for (const char one : name) {
    if (one == '=') {
      out += "=3D";
    } else if (one == ',') {
      out += "=2C";
    } else {
      out += one;
    }
  }
  return out;
}

class scram_login final : public sasl_login {
 public:
  scram_login(credentials who, std::string_view nonce)
      : who_(std::move(who)), hash_(who_.mechanism), nonce_(nonce), first_("n=" + escaped(who_.username) + ",r=") {
    first_ += nonce_;
  }

  secret start() override {
    state_ = state::started;
    return "n,," + first_;
  }

  step answered(std::string_view bytes) override {
    const state before = std::exchange(state_, state::over);
    if (bytes.size() > message_bytes_max) return fail("the broker's SCRAM message is too long");
    std::string_view rest = bytes;
    if (const auto reason = take_scram_attribute(rest, 'e')) return fail(*reason);
    switch (before) {
      case state::started:
        return prove(bytes);
      case state::proved:
        return verify(bytes);
      case state::over:
        break;
    }
    return fail("the broker sent another message after authentication had finished");
  }

  std::string explain(std::string_view text) const override {
    std::string out = login_cause(who_, text);
    const auto is_foreign = [](char one) { return (one & 0x80) != 0; };
    if (state_ == state::started && std::any_of(who_.username.begin(), who_.username.end(), is_foreign)) {
      out += "; Kafka accepts only ASCII characters in SCRAM user names";
    }
    return out;
  }

 private:
  enum class state : std::uint8_t { started, proved, over };

  /// Processes the server's first message, with the salt, and replies with the proof that this client knows the
  /// password.
  step prove(std::string_view message) {
    std::string_view rest = message;
    const auto nonce = take_scram_attribute(rest, 'r');
    const auto salt_text = take_scram_attribute(rest, 's');
    const auto count_text = take_scram_attribute(rest, 'i');
    if (!nonce || !salt_text || !count_text) return fail("the broker's first message is not a valid SCRAM message");
    if (!nonce->starts_with(nonce_) || nonce->size() == nonce_.size()) {
      return fail(
          "the broker's nonce does not extend the client's nonce, so the response belongs to a different exchange");
    }
    const auto salt = decode_base64(*salt_text);
    if (!salt || salt->empty() || salt->size() > salt_bytes_max) return fail("the broker's salt is invalid");
    const std::int32_t iterations = parse_integer<std::int32_t>(*count_text).value_or(0);
    if (iterations < iterations_min || iterations > iterations_max) {
      return fail("the broker requested an iteration count that is not between 4096 and 1000000");
    }

    if (!salt_password(*salt, iterations)) return fail("OpenSSL failed to compute the SCRAM keys");
    const secret& salted = who_.salted->key;
    const secret client_key = hash_.hmac(salted, "Client Key");
    std::string out = "c=biws,r=";  // base64 of "n,,": no channel binding
    out += *nonce;
    const std::string exchange = first_ + "," + std::string(message) + "," + out;
    const secret signature = hash_.hmac(hash_.digest(client_key.reveal()), exchange);
    server_signature_ = hash_.hmac(hash_.hmac(salted, "Server Key"), exchange);
    if (signature.empty() || server_signature_.empty()) return fail("OpenSSL failed to compute the SCRAM keys");
    out += ",p=";
    append_base64(out, exclusive_or(client_key, signature).reveal());
    state_ = state::proved;
    return {.next = out};
  }

  /// Checks that the broker knows the password, too. Without this check, an impostor could simply accept the client's
  /// proof.
  step verify(std::string_view message) {
    const auto text = take_scram_attribute(message, 'v');
    const auto signature = text ? decode_base64(*text) : std::nullopt;
    if (!signature || secret(*signature) != server_signature_) {
      return fail("the broker did not prove that it knows the password, so it may be an impostor");
    }
    return {.is_done = true};
  }

  /// Derives the key from the password, unless `who_.salted`, which all connections share, already holds the key for
  /// this salt and iteration count. Returns false if OpenSSL fails.
  bool salt_password(const std::string& salt, std::int32_t iterations) {
    salted_password& known = *who_.salted;
    if (known.salt == salt && known.iterations == iterations && known.key.reveal().size() == hash_.size()) return true;
    known = {.salt = salt, .iterations = iterations, .key = hash_.salted(who_.password, salt, iterations)};
    return !known.key.empty();
  }

  step fail(std::string_view why) const {
    return {.failure = error(client_errc::authentication_failed, login_cause(who_, why))};
  }

  credentials who_;
  scram_hash hash_;
  std::string nonce_;
  std::string first_;  // the first message without its prefix for channel binding
  secret server_signature_;
  state state_ = state::over;
};

}  // namespace

error check_scram() {
  return {};
}

error salt_password(std::string_view mechanism, const secret& password, std::string_view salt, std::int32_t iterations,
                    secret& out) {
  if (iterations < iterations_min || iterations > iterations_max) {
    return {client_errc::invalid_argument,
            std::to_string(iterations) + " iterations: brokers accept " + std::to_string(iterations_min) + " to 16384"};
  }
  out = scram_hash(mechanism).salted(password, salt, iterations);
  return out.empty() ? error(client_errc::unsupported_feature, "OpenSSL does not support " + std::string(mechanism))
                     : error();
}

error make_scram_login(const credentials& who, std::string_view nonce, std::unique_ptr<sasl_login>& out) {
  out = std::make_unique<scram_login>(who, nonce);
  return {};
}

}  // namespace kafka::net
