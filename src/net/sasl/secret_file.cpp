// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/secret_file.hpp"

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>

#include "base/secret_text.hpp"
#include "base/text.hpp"
#include "net/sasl/dates.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"
#include "system/file.hpp"

namespace kafka::net {

std::optional<secret> read_secret_file(const std::string& path) {
  // Read at most 1 MiB, because the path may name a device that never ends.
  constexpr std::size_t most = 1U << 20U;
  constexpr std::string_view space = " \t\r\n";
  std::ifstream file(system::to_path(path), std::ios::binary);
  // A directory can be opened, and would seem empty.
  if (std::error_code ignored; !file || std::filesystem::is_directory(system::to_path(path), ignored))
    return std::nullopt;
  secret_text text;
  for (char one = 0; text.size() < most && file.get(one);) text.push_back(one);
  return secret(trimmed(text, space));
}

error read_token_file(const std::string& path, std::chrono::system_clock::time_point now, bearer_token& out) {
  const std::string what = "the token file " + path;
  const auto token = read_secret_file(path);
  if (!token) return error(client_errc::authentication_failed, what + " cannot be read").about_file();
  // The error is retriable, because a file is also empty for a moment while it is being rewritten.
  if (token->empty()) return {client_errc::authentication_failed, what + " is empty", error_class::retriable};
  if (error why = check_token(token->reveal())) return why.with_context(what);
  if (const auto end = expiry_of(token->reveal()); end && *end <= now) {
    return {client_errc::authentication_failed,
            what + " contains a token that expired at " + iso_time(*end) + ": check the system clock",
            error_class::retriable};
  }
  out.value = *token;
  return {};
}

}  // namespace kafka::net
