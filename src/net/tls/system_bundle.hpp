// SPDX-License-Identifier: Apache-2.0
// The system's bundle of CA certificates, which takes longer to parse than the rest of a client takes to start.
#pragma once

#include <string>

struct x509_store_st;

namespace kafka::net {

/// Adds the certificates and revocation lists of a PEM file, as X509_STORE_load_locations does. Returns false, and may
/// leave errors in OpenSSL's queue, if the file is unreadable, damaged or has none. Thread-safe.
///
/// Every call reads the file, but parses it only if its bytes differ from those of the process's last usable bundle.
/// The stores of different clients then share the parsed certificates and lists, but are otherwise independent.
[[nodiscard]] bool add_system_bundle(x509_store_st& store, const std::string& path);

}  // namespace kafka::net
