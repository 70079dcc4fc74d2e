// SPDX-License-Identifier: Apache-2.0
// Derives from a configuration how the client authenticates to its token endpoint. Pure.
#pragma once

#include <string>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

#include "net/sasl/oidc_request.hpp"

namespace kafka::net {

/// With azure_imds, completes the token endpoint's URL in `address`: uses Azure's metadata service if it is empty, and
/// appends the query from sasl.oauthbearer.config. Errors: invalid_config.
[[nodiscard]] error complete_metadata_url(const security_config& config, std::string& address);

/// Sets the method and the assertion settings of `who`, whose URL and client secret must already be filled in. Appends
/// a description of unsafe or ignored settings to `warning`. Errors: invalid_config.
[[nodiscard]] error choose_oidc_method(const security_config& config, oidc_client& who, std::string& warning);

}  // namespace kafka::net
