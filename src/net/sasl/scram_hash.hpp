// SPDX-License-Identifier: Apache-2.0
// The hash functions that both sides of SCRAM need (RFC 5802). Only in builds with OpenSSL.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <kafka/secret.hpp>

namespace kafka::net {

/// One hash algorithm. Every function returns size() bytes, or none if OpenSSL refuses to compute them.
class scram_hash {
 public:
  /// SHA-512 for SCRAM-SHA-512, SHA-256 for any other name.
  explicit scram_hash(std::string_view mechanism) noexcept;

  [[nodiscard]] std::size_t size() const noexcept;
  [[nodiscard]] secret digest(std::string_view bytes) const;
  [[nodiscard]] secret hmac(const secret& key, std::string_view text) const;
  /// Uses the password as it is, without SASLprep, as Kafka does. Takes milliseconds by design.
  [[nodiscard]] secret salted(const secret& password, std::string_view salt, std::int32_t iterations) const;

 private:
  bool is_sha512_;
};

/// Removes the attribute `name` and its comma from the front of `message`, and returns its value. No value if another
/// attribute comes first.
[[nodiscard]] std::optional<std::string_view> take_scram_attribute(std::string_view& message, char name);

/// Returns the bytewise XOR of `left` and `right`, which must have the same size.
[[nodiscard]] secret exclusive_or(const secret& left, const secret& right);

}  // namespace kafka::net
