// SPDX-License-Identifier: Apache-2.0
// Owners for the objects that OpenSSL allocates. Only source files include OpenSSL's own headers.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct bio_st;
struct evp_pkey_st;
struct ssl_ctx_st;
struct ssl_st;
struct x509_st;

namespace kafka::net {

/// Must precede the library's first use of OpenSSL, which would otherwise register an exit handler that frees its state
/// before the destructors of global objects run. Has no effect if the application has used OpenSSL already. It is not
/// called when the library is loaded, because an application can set OpenSSL's allocator only before any other call.
void keep_openssl_at_exit() noexcept;

struct openssl_delete {
  void operator()(bio_st* object) const noexcept;
  void operator()(evp_pkey_st* object) const noexcept;
  void operator()(ssl_ctx_st* object) const noexcept;
  void operator()(ssl_st* object) const noexcept;
  void operator()(x509_st* object) const noexcept;
};

using owned_bio = std::unique_ptr<bio_st, openssl_delete>;
using owned_key = std::unique_ptr<evp_pkey_st, openssl_delete>;
using owned_context = std::unique_ptr<ssl_ctx_st, openssl_delete>;
using owned_connection = std::unique_ptr<ssl_st, openssl_delete>;
using owned_certificate = std::unique_ptr<x509_st, openssl_delete>;

/// Returns a BIO that reads from `text`, which must stay valid. Throws std::bad_alloc, as do writing() and
/// append_pem().
[[nodiscard]] owned_bio reading(std::string_view text);
[[nodiscard]] owned_bio writing();
/// The bytes that were written to a BIO from writing(). Valid until the BIO is written to again or freed. Freeing the
/// BIO also wipes the bytes.
[[nodiscard]] std::string_view written(bio_st& bio);

/// Appends the certificate as PEM.
void append_pem(std::string& out, x509_st& certificate);

/// The text of the thread's last OpenSSL error; "unknown error" if there is none. Clears the thread's error queue.
[[nodiscard]] std::string take_openssl_reason();

}  // namespace kafka::net
