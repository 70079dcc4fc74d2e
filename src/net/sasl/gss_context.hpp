// SPDX-License-Identifier: Apache-2.0
// A Kerberos security context, which owns its GSS-API handles. The loaded GSS-API library must outlive it.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include <kafka/secret.hpp>

#include "system/gssapi.hpp"

namespace kafka::net {

/// The Kerberos error codes that the client distinguishes. Codes below 128 are from RFC 4120, section 7.5.9. The others
/// are library errors that have the same numbers in MIT Kerberos and Heimdal.
enum class kerberos_code : std::uint8_t {
  other = 0,
  client_unknown = 6,
  server_unknown = 7,
  no_common_encryption = 14,
  client_revoked = 18,
  client_not_yet_valid = 21,
  preauthentication_failed = 24,
  service_unavailable = 29,
  bad_integrity = 31,
  ticket_expired = 32,
  ticket_not_yet_valid = 33,
  replay = 34,
  clock_skew = 37,
  ticket_not_found = 141,
  clock_skew_in_reply = 148,
  realm_unknown = 154,
  kdc_unreachable = 156,
  cache_not_found = 195,
  no_permitted_ticket = 200,
  kdc_not_resolved = 220,
};

/// The result of a call. True if it failed.
struct gss_failure {
  /// The description of the failure, usually from the GSS-API library. It contains no keys or tickets.
  std::string text = {};
  kerberos_code code = kerberos_code::other;

  explicit operator bool() const noexcept { return !text.empty(); }
  /// Whether the same call may succeed later without any change.
  [[nodiscard]] bool is_temporary() const noexcept;
};

/// The client's side of a security context with one broker. Only one thread may use it at a time.
class gss_context {
 public:
  explicit gss_context(const system::gss::library& library) noexcept : library_(library) {}
  gss_context(const gss_context&) = delete;
  gss_context& operator=(const gss_context&) = delete;
  ~gss_context();

  /// Acquires the client's credential. Call it once, first. Empty arguments select the library's defaults; `cache` and
  /// `keytab` may only be set if the library has the function `acquire_cred_from`. May wait for the KDC.
  [[nodiscard]] gss_failure acquire(const std::string& principal, const std::string& cache, const std::string& keytab);
  /// How long the credential was valid when it was acquired.
  [[nodiscard]] std::chrono::seconds lifetime() const noexcept { return std::chrono::seconds(lifetime_); }

  /// Creates the first token for the principal `service/host`. May wait for DNS and the KDC. After a failure, it may be
  /// called again with another host.
  [[nodiscard]] gss_failure initiate(const std::string& service, const std::string& host, secret& token);

  // The functions below do not use the network.

  /// Processes a token of the broker, while the context is not established. The reply may be empty.
  [[nodiscard]] gss_failure proceed(std::string_view token, secret& reply);
  /// Whether both sides have authenticated each other.
  [[nodiscard]] bool is_established() const noexcept { return is_established_; }
  /// Adds an integrity check to a message, without encryption.
  [[nodiscard]] gss_failure wrap(std::string_view message, secret& token);
  [[nodiscard]] gss_failure unwrap(std::string_view token, secret& message);

 private:
  [[nodiscard]] gss_failure check(system::gss::status major, system::gss::status minor) const;
  [[nodiscard]] gss_failure import(std::string_view text, const system::gss::oid& type,
                                   system::gss::handle& name) const;
  [[nodiscard]] secret take(system::gss::buffer& filled) const;
  void forget_target() noexcept;

  const system::gss::library& library_;
  system::gss::handle principal_ = nullptr;
  system::gss::handle credential_ = nullptr;
  system::gss::handle target_ = nullptr;
  system::gss::handle context_ = nullptr;
  std::uint32_t lifetime_ = 0;
  bool is_established_ = false;
};

}  // namespace kafka::net
