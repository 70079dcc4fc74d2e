// SPDX-License-Identifier: Apache-2.0
// SaslHandshake, 0 and 1. After 0, the client's tokens and the responses to them have no headers.
// - If the client need not or may not log in at this point, it gets ILLEGAL_SASL_STATE, and the connection stays
//   usable.
// - If the mechanism is not offered, the response lists those that are, and the connection closes.
//
// SaslAuthenticate, 0 to 2: one step of the login that SaslHandshake began. 1 adds the session lifetime to the last
// response (KIP-368). An error closes the connection, unless the client is already logged in (ILLEGAL_SASL_STATE).
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"
#include "fake/security/login.hpp"
#include "protocol/messages/sasl.hpp"

namespace kafka::fake {

void handle_sasl_handshake(call& one) {
  const auto& request = *one.as<protocol::sasl_handshake_request>();
  protocol::sasl_handshake_response response;
  broker_errc refused = one.forced_error();
  if (refused == broker_errc::none && !one.client().expects_handshake()) refused = broker_errc::illegal_sasl_state;
  if (refused == broker_errc::illegal_sasl_state) {
    response.error_code = static_cast<std::int16_t>(refused);
    return one.answer(std::move(response));
  }
  response.mechanisms = one.state().security().mechanisms;
  const bool is_offered =
      std::find(response.mechanisms.begin(), response.mechanisms.end(), request.mechanism) != response.mechanisms.end();
  if (refused == broker_errc::none && !is_offered) refused = broker_errc::unsupported_sasl_mechanism;
  if (refused == broker_errc::none) {
    const sasl_accounts& accounts = one.state().accounts().known_to(one.node(), one.now().steady);
    one.client().begin(request.mechanism, one.version() == 0, accounts, one.state());
  } else {
    response.error_code = static_cast<std::int16_t>(refused);
    one.end_connection();
  }
  one.answer(std::move(response));
}

void handle_sasl_authenticate(call& one) {
  const auto& request = *one.as<protocol::sasl_authenticate_request>();
  login::answer given;
  if (one.forced_error() != broker_errc::none) {
    given.refused = {one.forced_error(), {}};
  } else if (!one.client().expects_token()) {
    given.refused = {broker_errc::illegal_sasl_state,
                     "SaslAuthenticate request received after successful authentication"};
  } else {
    given = one.client().take(request.auth_bytes.text(), one.state(), one.now());
  }
  if (given.refused && !one.client().is_known()) one.end_connection();
  if (one.is_bare()) {
    // This response has no field for an error.
    if (given.refused) return one.answer_nothing();
    return one.answer_body({{shared_bytes::copy_of(given.bytes)}, given.bytes.size()});
  }
  protocol::sasl_authenticate_response response;
  response.error_code = static_cast<std::int16_t>(given.refused.code);
  if (given.refused) response.error_message = given.refused.message;
  response.auth_bytes = shared_bytes::copy_of(given.bytes);
  response.session_lifetime_ms = given.lifetime.count();
  one.answer(std::move(response));
}

}  // namespace kafka::fake
