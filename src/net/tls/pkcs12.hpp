// SPDX-License-Identifier: Apache-2.0
// PKCS#12 files, including those with outdated encryption.
#pragma once

#include <string>

#include "net/tls/key_files.hpp"

namespace kafka::net {

/// Reads the certificates of a PKCS#12 file and, with `wants_key`, its first private key. Returns what is wrong and how
/// to fix it; empty if there is no error.
[[nodiscard]] std::string read_pkcs12(const key_text& text, bool wants_key, store_content& out);

}  // namespace kafka::net
