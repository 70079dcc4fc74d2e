// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl_gssapi.hpp"

#include <string_view>
#include <utility>

namespace kafka::net {

namespace {

/// The client's reply to the broker's offer of security layers: the bit for "no security layer", then a maximum message
/// size of 0. No authorization identity follows: brokers take the principal from the ticket.
constexpr std::string_view no_security_layer("\x01\0\0\0", 4);

class gssapi_login final : public sasl_login {
 public:
  explicit gssapi_login(gssapi_start start) : start_(std::move(start)) {}
  ~gssapi_login() override { start_.context.reset(); }

  secret start() override { return std::move(start_.token); }

  step answered(std::string_view bytes) override {
    if (has_chosen_layer_) return {.is_done = true};
    step out;
    const gss_failure failure =
        start_.context->is_established() ? choose_layer(bytes, out.next) : start_.context->proceed(bytes, out.next);
    if (!failure) return out;
    const client_errc code = failure.is_temporary() ? client_errc::connection_lost : client_errc::authentication_failed;
    return {.failure = {code, cause(failure.text)}};
  }

  std::string explain(std::string_view text) const override {
    if (start_.on_rejected) start_.on_rejected();
    return cause(text);
  }

 private:
  std::string cause(std::string_view why) const {
    return login_cause({.mechanism = "GSSAPI", .username = start_.client},
                       "service " + start_.server + ": " + std::string(why));
  }

  gss_failure choose_layer(std::string_view token, secret& reply) {
    secret message;
    if (gss_failure failure = start_.context->unwrap(token, message)) return failure;
    const std::string_view offer = message.reveal();
    if (offer.size() != no_security_layer.size()) return {"the broker's offer of security layers is malformed"};
    // Check only the bit for "no security layer", not the message size after it. RFC 4752 demands a size of 0 from a
    // server without a security layer, but Kafka sends 65536.
    if ((offer.front() & no_security_layer.front()) == 0)
      return {"the broker requires a SASL security layer, which Kafka clients do not support"};
    has_chosen_layer_ = true;
    return start_.context->wrap(no_security_layer, reply);
  }

  gssapi_start start_;
  bool has_chosen_layer_ = false;
};

}  // namespace

std::unique_ptr<sasl_login> make_gssapi_login(gssapi_start start) {
  return std::make_unique<gssapi_login>(std::move(start));
}

}  // namespace kafka::net
