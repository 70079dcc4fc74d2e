// SPDX-License-Identifier: Apache-2.0
// The login of the cells whose events need one, and the event that they share.
#pragma once

#include <kafka/fake_cluster.hpp>
#include <kafka/security.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

inline fake_security listener_security(bool has_login) {
  if (!has_login) return {};
  return {.protocol = security_protocol::sasl_plaintext, .users = {{"app", "sesame"}}};
}

inline security_config client_security(bool has_login) {
  security_config out;
  if (!has_login) return out;
  out.protocol = security_protocol::sasl_plaintext;
  out.mechanism = "PLAIN";
  out.username = "app";
  out.password = secret("sesame");
  return out;
}

/// Both nodes close their connections, and reject the logins of the next two seconds.
inline void reject_logins_briefly(fake_cluster& cluster) {
  cluster.reject_logins(2s);
  for (const std::int32_t node : {1, 2}) cluster.drop_connections(node);
}

}  // namespace kafka::test
