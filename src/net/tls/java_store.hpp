// SPDX-License-Identifier: Apache-2.0
// Certificates and private keys in Java's old key stores (JKS, JCEKS).
#pragma once

#include <string>

#include "net/tls/key_files.hpp"

namespace kafka::net {

/// Reads a JKS or JCEKS file. With `wants_key`, `out` gets the first private key and its chain. Otherwise it gets the
/// trusted certificates and, as in Java, the certificate of each private key. Returns what is wrong and how to fix it;
/// empty if there is no error.
[[nodiscard]] std::string read_java_store(const key_text& text, bool wants_key, store_content& out);

}  // namespace kafka::net
