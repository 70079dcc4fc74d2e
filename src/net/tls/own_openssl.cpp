// SPDX-License-Identifier: Apache-2.0
// Linked only where OpenSSL is a private part of the file (KAFKA_SELF_CONTAINED).
#include <openssl/crypto.h>

#include <cstdlib>

namespace kafka::net {

namespace {

/// The system's openssl.cnf is for the system's OpenSSL: it may name modules and options that this one lacks, and then
/// no connection would succeed. A file that the user names is read.
/// Nothing is freed at exit, when the threads of a client that was not destroyed may still use it.
[[maybe_unused]] const int own_openssl_started = OPENSSL_init_crypto(
    OPENSSL_INIT_NO_ATEXIT | (std::getenv("OPENSSL_CONF") ? 0 : OPENSSL_INIT_NO_LOAD_CONFIG), nullptr);

}  // namespace

}  // namespace kafka::net
