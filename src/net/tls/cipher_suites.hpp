// SPDX-License-Identifier: Apache-2.0
// ssl.cipher.suites, with the names of OpenSSL or of Java.
#pragma once

#include <string>

struct ssl_ctx_st;

namespace kafka::net {

/// Moves AES-128 to the front of the TLS 1.3 cipher suites that the system allows, as browsers and Go do. OpenSSL
/// itself prefers AES-256, which takes up to 1.4 times as long. Proxies and brokers that use OpenSSL follow the
/// client's order; Java brokers use their own order.
void prefer_quick_suites(ssl_ctx_st& context);

/// Restricts the cipher suites to `names`. If all names are in Java's form (TLS_...), a TLS version for which no suite
/// is named is disabled; otherwise that version keeps its default suites. Returns what is wrong with the names, or an
/// empty string.
[[nodiscard]] std::string allow_cipher_suites(ssl_ctx_st& context, const std::string& names);

}  // namespace kafka::net
