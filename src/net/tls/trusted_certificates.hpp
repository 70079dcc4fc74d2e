// SPDX-License-Identifier: Apache-2.0
// The authorities that a client trusts.
#pragma once

#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

struct ssl_ctx_st;

namespace kafka::net {

/// Makes `context` trust the configured CA certificates or, if none are configured, the system's. It is an error if no
/// certificate is found, unless `ca_location` is a folder and `allows_empty_folder` is set, or the system's
/// certificates are used and SSL_CERT_DIR names their folder.
[[nodiscard]] error trust(ssl_ctx_st& context, const security_config& config, bool allows_empty_folder);

/// The files in a folder, sorted: any may hold certificates. If `path` is not a folder, only `path` itself.
[[nodiscard]] std::vector<std::string> files_at(const std::string& path);

}  // namespace kafka::net
