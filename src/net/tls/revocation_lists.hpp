// SPDX-License-Identifier: Apache-2.0
// Certificate revocation lists (RFC 5280).
#pragma once

#include <string>

#include <kafka/error.hpp>

struct ssl_ctx_st;

namespace kafka::net {

/// Checks the peers' chains against the lists in a file or directory. Certificates in these files are not trusted. The
/// error is invalid_config: a list cannot be read, or there is none.
[[nodiscard]] error use_revocation_lists(ssl_ctx_st& context, const std::string& location);

/// Whether OpenSSL's X509_V_ERR_* says that there is no usable list for a certificate.
[[nodiscard]] bool lacks_revocation_list(int code) noexcept;

}  // namespace kafka::net
