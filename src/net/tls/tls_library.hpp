// SPDX-License-Identifier: Apache-2.0
// What differs between OpenSSL and its forks BoringSSL and AWS-LC. Other files use only calls that all three have.
// Include this header only in source files, because it includes those of the library.
#pragma once

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#if defined(OPENSSL_IS_AWSLC) || defined(OPENSSL_IS_BORINGSSL)
#define KAFKA_OPENSSL_FORK
#endif

namespace kafka::net {

#if defined(OPENSSL_IS_AWSLC)
inline constexpr std::string_view tls_library = "AWS-LC";
#elif defined(OPENSSL_IS_BORINGSSL)
inline constexpr std::string_view tls_library = "BoringSSL";
#else
inline constexpr std::string_view tls_library = "OpenSSL";
#endif

inline constexpr bool is_openssl_fork = tls_library != "OpenSSL";

/// The types that the library uses for sizes and the indexes of its stacks, and for iteration counts.
#ifdef KAFKA_OPENSSL_FORK
using openssl_size = std::size_t;
using openssl_count = std::uint32_t;
#else
using openssl_size = int;
using openssl_count = int;
#endif
using openssl_error = decltype(ERR_get_error());

/// The name for SSL_CTX_set_cipher_list() of a suite of TLS 1.2 that is named as in Java; empty if the library lacks
/// the suite. May change the context's list.
[[nodiscard]] std::string cipher_list_name(SSL_CTX& context, const std::string& standard_name);

/// Whether `rule`, a word of a cipher list such as `!CBC`, excludes suites in OpenSSL that this library would go on
/// using, because it skips names that it does not know. May change the context's list.
[[nodiscard]] bool ignores_exclusion(SSL_CTX& context, const std::string& rule);

/// Why OpenSSL's security level 2 would reject the certificate that has just been verified; empty if it would not.
/// Always empty with OpenSSL, which applies the level that the system has chosen. The forks have no levels.
[[nodiscard]] std::string unchecked_weakness(X509_STORE_CTX& check);

/// Restricts TLS 1.3 to the suites in `list`, which are separated by colons. Returns why it cannot, or an empty string.
[[nodiscard]] std::string allow_tls13_suites(SSL_CTX& context, const std::string& list);

/// The revocation list that is being checked, which the store owns. Null if there is none, or if it is not known.
[[nodiscard]] X509_CRL* current_revocation_list(X509_STORE_CTX& check) noexcept;

/// Encodes a password as Java's characters: UTF-16, big-endian. Empty if that is not possible.
[[nodiscard]] std::vector<unsigned char> java_text(std::string_view password);

}  // namespace kafka::net
