// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl_plain.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "base/secret_text.hpp"

namespace kafka::net {

namespace {

class plain_login final : public sasl_login {
 public:
  explicit plain_login(credentials who) : who_(std::move(who)) {}

  secret start() override {
    const std::string_view password = who_.password.reveal();
    secret_text out;
    out.reserve(who_.username.size() + password.size() + 2);
    // The message starts with an optional user to act as. It stays empty, because Kafka only accepts the same user
    // there.
    out.push_back('\0');
    out += who_.username;
    out.push_back('\0');
    out += password;
    return out;
  }

  /// Any response without an error code means success. Some services send bytes with it, which have no meaning.
  step answered(std::string_view) override { return {.is_done = true}; }

  std::string explain(std::string_view text) const override { return login_cause(who_, text); }

 private:
  credentials who_;
};

}  // namespace

error make_plain_login(const credentials& who, std::unique_ptr<sasl_login>& out) {
  if (who.password.reveal().find('\0') != std::string_view::npos) {
    return {client_errc::invalid_config, "a password for PLAIN must not contain a NUL character"};
  }
  out = std::make_unique<plain_login>(who);
  return {};
}

}  // namespace kafka::net
