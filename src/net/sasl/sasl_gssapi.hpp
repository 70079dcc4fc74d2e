// SPDX-License-Identifier: Apache-2.0
// The SASL mechanism GSSAPI (RFC 4752), without a security layer.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/sasl/gss_context.hpp"
#include "net/sasl/sasl.hpp"

namespace kafka::net {

/// A login for which everything that may block has been done.
struct gssapi_start {
  /// After gss_context::initiate(), which created `token`.
  std::unique_ptr<gss_context> context = {};
  secret token = {};
  /// For errors. The client's principal may be empty.
  std::string client = {};
  std::string server = {};
  /// Called if the broker rejects the login; may be empty. It is destroyed after the context, so it can own the ticket
  /// cache.
  std::function<void()> on_rejected = {};
};

[[nodiscard]] std::unique_ptr<sasl_login> make_gssapi_login(gssapi_start start);

}  // namespace kafka::net
