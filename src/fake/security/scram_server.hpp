// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string_view>

#include "fake/security/sasl_server.hpp"

namespace kafka::fake {

/// Like make_sasl_server(), for SCRAM-SHA-256 and SCRAM-SHA-512. Null in a build without OpenSSL.
[[nodiscard]] std::unique_ptr<sasl_server> make_scram_server(std::string_view mechanism, const sasl_accounts& accounts,
                                                             std::string_view nonce, bool is_again);

}  // namespace kafka::fake
