// SPDX-License-Identifier: Apache-2.0
// Certificate revocation lists (RFC 5280).
#pragma once

#include <string>

#include <kafka/error.hpp>

struct ssl_ctx_st;

namespace kafka::net {

/// Makes `context` check the peers' certificate chains against the revocation lists in a file or directory.
/// Certificates in these files do not become trusted. The error is invalid_config if a list cannot be used, or if there
/// is none.
[[nodiscard]] error use_revocation_lists(ssl_ctx_st& context, const std::string& location);

/// Whether OpenSSL's X509_V_ERR_* says that there is no usable list for a certificate.
[[nodiscard]] bool lacks_revocation_list(int code) noexcept;

}  // namespace kafka::net
