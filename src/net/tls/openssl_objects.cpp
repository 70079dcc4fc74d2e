// SPDX-License-Identifier: Apache-2.0
#include "net/tls/openssl_objects.hpp"

#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <climits>
#include <new>

namespace kafka::net {

void keep_openssl_at_exit() noexcept {
#ifdef OPENSSL_INIT_NO_ATEXIT
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
#endif
}

void openssl_delete::operator()(bio_st* object) const noexcept {
  BIO_free(object);
}
void openssl_delete::operator()(evp_pkey_st* object) const noexcept {
  EVP_PKEY_free(object);
}
void openssl_delete::operator()(ssl_ctx_st* object) const noexcept {
  SSL_CTX_free(object);
}
void openssl_delete::operator()(ssl_st* object) const noexcept {
  SSL_free(object);
}
void openssl_delete::operator()(x509_st* object) const noexcept {
  X509_free(object);
}

owned_bio reading(std::string_view text) {
  keep_openssl_at_exit();
  // OpenSSL rejects the null pointer that an empty view may have. A size above INT_MAX could become negative, which
  // OpenSSL takes to mean that the text ends with a NUL.
  owned_bio bio(text.size() > INT_MAX
                    ? nullptr
                    : BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())));
  if (!bio) throw std::bad_alloc();
  return bio;
}

owned_bio writing() {
  keep_openssl_at_exit();
  owned_bio bio(BIO_new(BIO_s_mem()));
  if (!bio) throw std::bad_alloc();
  return bio;
}

std::string_view written(bio_st& bio) {
  char* start = nullptr;
  const long size = BIO_get_mem_data(&bio, &start);
  return {start, static_cast<std::size_t>(size)};
}

void append_pem(std::string& out, x509_st& certificate) {
  const owned_bio bio = writing();
  const bool has_trust_settings = i2d_X509_AUX(&certificate, nullptr) != i2d_X509(&certificate, nullptr);
  if ((has_trust_settings ? PEM_write_bio_X509_AUX : PEM_write_bio_X509)(bio.get(), &certificate) != 1)
    throw std::bad_alloc();
  out += written(*bio);
}

std::string take_openssl_reason() {
  const auto code = ERR_peek_last_error();
  const char* reason = ERR_reason_error_string(code);
  ERR_clear_error();
  return reason ? reason : "unknown error";
}

}  // namespace kafka::net
