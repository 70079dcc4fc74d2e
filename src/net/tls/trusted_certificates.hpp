// SPDX-License-Identifier: Apache-2.0
// The authorities that a client trusts.
#pragma once

#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

struct ssl_ctx_st;

namespace kafka::net {

/// Trusts the configured authorities or, without any, those of the system. It is an error if there are none,
/// unless they are those of a folder that may be empty.
[[nodiscard]] error trust(ssl_ctx_st& context, const security_config& config, bool allows_empty_folder);

/// The files in a folder, sorted: any may hold certificates. If `path` is not a folder, only `path` itself.
[[nodiscard]] std::vector<std::string> files_at(const std::string& path);

}  // namespace kafka::net
