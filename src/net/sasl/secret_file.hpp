// SPDX-License-Identifier: Apache-2.0
// Reads small files whose content is secret, such as a token.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

namespace kafka::net {

/// The text of a file without the white space at both ends, at most 1 MiB. Nothing if the file cannot be opened,
/// or is a directory.
[[nodiscard]] std::optional<secret> read_secret_file(const std::string& path);

/// Reads a token for OAUTHBEARER. The token is returned without its expiry time, so it is not cached: the next login
/// reads the file again, which may have another token by then. Errors name the file. The errors for an empty file and
/// for an expired token are retriable, since whoever writes the file may soon replace it.
[[nodiscard]] error read_token_file(const std::string& path, std::chrono::system_clock::time_point now,
                                    bearer_token& out);

}  // namespace kafka::net
