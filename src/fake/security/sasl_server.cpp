// SPDX-License-Identifier: Apache-2.0
#include "fake/security/sasl_server.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "base/everlasting.hpp"
#include "base/syntax/words.hpp"
#include "fake/security/scram_server.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"

namespace kafka::fake {

namespace {

sasl_server::step refuse(std::string text) {
  return {.code = broker_errc::sasl_authentication_failed, .text = std::move(text)};
}

class plain_server final : public sasl_server {
 public:
  explicit plain_server(const sasl_accounts& accounts) : accounts_(accounts) {}

  step received(std::string_view bytes) override {
    const auto parts = split_at(bytes, '\0');
    if (parts.size() != 3) {
      return refuse("Invalid SASL/PLAIN response: expected 3 tokens, got " +
                    std::to_string(std::min<std::size_t>(parts.size(), 4)));
    }
    const std::string user(parts[1]);
    if (user.empty()) return refuse("Authentication failed: username not specified");
    if (parts[2].empty()) return refuse("Authentication failed: password not specified");
    const auto account = accounts_.passwords.find(user);
    if (account == accounts_.passwords.end() || account->second != secret(parts[2])) {
      return refuse("Authentication failed: Invalid username or password");
    }
    if (!parts[0].empty() && parts[0] != user) {
      return refuse("Authentication failed: Client requested an authorization id that is different from username");
    }
    return {.is_done = true, .user = user};
  }

 private:
  const sasl_accounts& accounts_;
};

class oauthbearer_server final : public sasl_server {
 public:
  oauthbearer_server(const sasl_accounts& accounts, bool is_again) : accounts_(accounts), is_again_(is_again) {}

  step received(std::string_view bytes) override {
    // The client acknowledges the reason with a byte of value 1. The broker then repeats it as an error.
    if (bytes == "\x01" && !refusal_.empty()) return refuse(refusal_);
    refusal_.clear();
    std::string token;
    std::map<std::string, std::string> extensions;
    if (!parse(bytes, token, extensions)) return refuse_login("OAUTHBEARER", is_again_);
    const token_verdict verdict = accounts_.judge ? accounts_.judge(token, extensions) : token_verdict{};
    if (!verdict.user.empty()) return {.is_done = true, .user = verdict.user};
    refusal_ = R"({"status":")" + verdict.status + R"("})";
    return {.bytes = refusal_};
  }

 private:
  /// `n,,^Aauth=Bearer TOKEN^AKEY=VALUE^A^A`, where ^A is a byte of value 1.
  static bool parse(std::string_view bytes, std::string& token, std::map<std::string, std::string>& extensions) {
    const auto parts = split_at(bytes, '\x01');
    if (parts.size() < 4 || parts[0] != "n,," || !parts.back().empty() || !parts[parts.size() - 2].empty())
      return false;
    for (std::size_t at = 1; at != parts.size() - 2; ++at) {
      const std::size_t equals = parts[at].find('=');
      if (equals == std::string_view::npos) return false;
      const std::string_view name = parts[at].substr(0, equals);
      const std::string_view value = parts[at].substr(equals + 1);
      if (name == "auth") {
        if (!value.starts_with("Bearer ")) return false;
        token = value.substr(7);
      } else if (net::check_extension(name, value)) {
        return false;
      } else {
        extensions.emplace(name, value);
      }
    }
    return !net::check_token(token);
  }

  const sasl_accounts& accounts_;
  bool is_again_;
  std::string refusal_;
};

}  // namespace

sasl_server::step refuse_login(std::string_view mechanism, bool is_again) {
  std::string text = "Authentication failed during ";
  text += is_again ? "re-authentication" : "authentication";
  text += " due to invalid credentials with SASL mechanism ";
  return refuse(text.append(mechanism));
}

void sasl_accounts::reject_until(steady_time until, std::int32_t node) {
  if (node == 0) rejected_until.clear();
  rejected_until[node] = until;
}

/// Kafka has no error code for a login that may succeed later. A broker that has not loaded a user's credentials yet
/// responds as it does to an unknown user, with SASL_AUTHENTICATION_FAILED, and closes the connection.
const sasl_accounts& sasl_accounts::known_to(std::int32_t node, steady_time now) const {
  const auto found = rejected_until.find(rejected_until.contains(node) ? node : 0);
  return found != rejected_until.end() && now < found->second ? everlasting<sasl_accounts>() : *this;
}

std::optional<scram_credential> sasl_accounts::scram_of(const std::string& user, const std::string& mechanism) const {
  const auto changed = altered.find({user, mechanism});
  if (changed != altered.end()) return changed->second;
  if (!passwords.contains(user)) return std::nullopt;
  // The salt is the same for every login, because brokers store it. So clients need to salt a password only once.
  return scram_credential{.salt = "salt of " + user};
}

std::set<std::string> sasl_accounts::names() const {
  std::set<std::string> out;
  for (const auto& [name, password] : passwords) out.insert(name);
  for (const auto& [who, credential] : altered) out.insert(who.first);
  return out;
}

std::unique_ptr<sasl_server> make_sasl_server(std::string_view mechanism, const sasl_accounts& accounts,
                                              std::string_view nonce, bool is_again) {
  if (mechanism == "PLAIN") return std::make_unique<plain_server>(accounts);
  if (mechanism == "OAUTHBEARER") return std::make_unique<oauthbearer_server>(accounts, is_again);
  if (mechanism != "SCRAM-SHA-256" && mechanism != "SCRAM-SHA-512") return nullptr;
  return make_scram_server(mechanism, accounts, nonce, is_again);
}

}  // namespace kafka::fake
