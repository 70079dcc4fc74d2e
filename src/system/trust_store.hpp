// SPDX-License-Identifier: Apache-2.0
// Where the system keeps the certificate authorities that it trusts.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace kafka::system {

/// Whether they are in a store and not in files. No fixed path is safe there, not even those built into OpenSSL,
/// because any user of Windows may create a directory such as C:\etc.
#ifdef _WIN32
inline constexpr bool has_trust_store = true;
#else
inline constexpr bool has_trust_store = false;
#endif

/// The root certificates in that store that may identify servers, in DER format.
[[nodiscard]] std::vector<std::string> trust_store_certificates();

/// PEM files with all authorities, in the order in which to try them.
[[nodiscard]] std::span<const char* const> trusted_bundles() noexcept;
/// Directories with a file for each authority, named after OpenSSL's hash of its subject.
[[nodiscard]] std::span<const char* const> trusted_directories() noexcept;

}  // namespace kafka::system
