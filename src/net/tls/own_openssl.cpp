// SPDX-License-Identifier: Apache-2.0
// Linked only into binaries that contain their own private copy of OpenSSL (KAFKA_SELF_CONTAINED).
#include <openssl/crypto.h>

#include <cstdlib>

namespace kafka::net {

namespace {

/// Skips the system's openssl.cnf: it may name modules and options that this copy of OpenSSL lacks, and then no
/// connection would succeed. A file that the user names in OPENSSL_CONF is read. Also keeps OpenSSL from freeing its
/// state at exit, when the threads of a client that was not destroyed may still use it.
[[maybe_unused]] const int own_openssl_started = OPENSSL_init_crypto(
    OPENSSL_INIT_NO_ATEXIT | (std::getenv("OPENSSL_CONF") ? 0U : OPENSSL_INIT_NO_LOAD_CONFIG), nullptr);

}  // namespace

}  // namespace kafka::net
