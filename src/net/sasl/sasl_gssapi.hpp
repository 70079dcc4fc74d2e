// SPDX-License-Identifier: Apache-2.0
// The SASL mechanism GSSAPI (RFC 4752), without a security layer.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/sasl/gss_context.hpp"
#include "net/sasl/sasl.hpp"

namespace kafka::net {

/// The state of a GSSAPI login after all steps that may block, such as getting the ticket, are done.
struct gssapi_start {
  /// The security context on which gss_context::initiate() has succeeded, and the first token, which that call created.
  std::unique_ptr<gss_context> context = {};
  secret token = {};
  /// The principals of the client and the broker, for error messages. The client's may be empty.
  std::string client = {};
  std::string server = {};
  /// Called if the broker rejects the login; may be empty. It is destroyed after the context, so it can own the ticket
  /// cache.
  std::function<void()> on_rejected = {};
};

[[nodiscard]] std::unique_ptr<sasl_login> make_gssapi_login(gssapi_start start);

}  // namespace kafka::net
