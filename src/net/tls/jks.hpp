// SPDX-License-Identifier: Apache-2.0
// Parses Java's old key store formats, JKS and JCEKS. Decrypting the private keys is left to read_java_store().
#pragma once

#include <string_view>
#include <vector>

namespace kafka::net {

struct jks_content {
  struct private_key {
    /// The encrypted private key, as DER.
    std::string_view locked;
    /// The certificate of the key, then those of its issuers.
    std::vector<std::string_view> chain;
  };
  /// The trusted certificates, as DER. Like all views in this struct, they point into the bytes passed to read_jks().
  std::vector<std::string_view> certificates = {};
  std::vector<private_key> keys = {};
  /// False if the bytes end early or are invalid. The other members are then meaningless.
  bool is_intact = false;
  /// Whether a JCEKS file has a key for symmetric encryption, which only Java can read. Parsing stops at that entry, so
  /// later entries are missing.
  bool has_secret_key = false;
};

[[nodiscard]] bool looks_like_jks(std::string_view bytes) noexcept;
[[nodiscard]] bool looks_like_jceks(std::string_view bytes) noexcept;

/// Reads a JKS or JCEKS file. Does not check the checksum, which would need the password.
[[nodiscard]] jks_content read_jks(std::string_view bytes);

}  // namespace kafka::net
