// SPDX-License-Identifier: Apache-2.0
#include "net/tls/revocation_lists.hpp"

#include <openssl/asn1.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <cstddef>
#include <memory>
#include <new>
#include <string_view>

#include "base/syntax/pem.hpp"
#include "net/tls/key_files.hpp"
#include "net/tls/pem_text.hpp"
#include "net/tls/tls_library.hpp"
#include "net/tls/trusted_certificates.hpp"

namespace kafka::net {

namespace {

/// Adds `list` to the store and takes ownership of it. Returns false if `list` is null. Sets `has_delta` if it is a
/// delta list, which has only the changes since a full list.
bool add_revocation_list(X509_STORE& store, X509_CRL* list, bool& has_delta) {
  if (list && X509_CRL_get_ext_by_NID(list, NID_delta_crl, -1) >= 0) has_delta = true;
  const std::unique_ptr<X509_CRL, decltype(&X509_CRL_free)> owned(list, &X509_CRL_free);
  if (list && X509_STORE_add_crl(&store, list) != 1) throw std::bad_alloc();
  return list != nullptr;
}

/// Whether `bytes` begins with a DER sequence of more than 127 bytes. A text file cannot begin like that.
bool starts_with_long_sequence(std::string_view bytes) noexcept {
  return bytes.size() >= 2 && bytes[0] == 0x30 && (static_cast<unsigned char>(bytes[1]) & 0xF8U) == 0x80;
}

/// Whether `bytes` begins with a DER sequence whose declared length exceeds the available bytes.
bool is_truncated_der(std::string_view bytes) {
  if (!starts_with_long_sequence(bytes)) return false;
  const auto* next = reinterpret_cast<const unsigned char*>(bytes.data());
  long length = 0;
  int tag = 0;
  int tag_class = 0;
  constexpr int failed = 0x80;
  return (ASN1_get_object(&next, &length, &tag, &tag_class, static_cast<long>(bytes.size())) & failed) != 0;
}

/// Parses the list at the front of `bytes` and removes it; null if there is none. d2i_X509_CRL_bio() will not do,
/// because in the forks of OpenSSL it fails above 100 KiB.
X509_CRL* take_der_list(std::string_view& bytes) {
  const auto* const first = reinterpret_cast<const unsigned char*>(bytes.data());
  const unsigned char* next = first;
  X509_CRL* const list = bytes.empty() ? nullptr : d2i_X509_CRL(nullptr, &next, static_cast<long>(bytes.size()));
  if (list) bytes.remove_prefix(static_cast<std::size_t>(next - first));
  return list;
}

/// Whether `bytes` begins with a long DER sequence that is not a certificate.
bool looks_like_der_list(std::string_view bytes) {
  const auto* first = reinterpret_cast<const unsigned char*>(bytes.data());
  return starts_with_long_sequence(bytes) &&
         !owned_certificate(d2i_X509(nullptr, &first, static_cast<long>(bytes.size())));
}

/// Adds the file's revocation lists to the store, and their number, which may be 0, to `count`.
error add_revocation_lists(X509_STORE& store, const key_text& file, std::size_t& count) {
  // Delta lists are rejected: OpenSSL may use a delta list in place of the full list, and then accept a certificate
  // that only the full list revokes.
  bool has_delta = false;
  const auto check_delta = [&] {
    return has_delta ? unusable(file, "delta revocation lists are not supported: use full lists only") : error();
  };
  ERR_clear_error();
  if (!is_pem(file.bytes.reveal())) {
    std::string_view rest = file.bytes.reveal();
    while (add_revocation_list(store, take_der_list(rest), has_delta)) ++count;
    // A truncated list is an error. If it were skipped, an intermediate CA that it revokes could be accepted.
    const bool is_truncated = is_truncated_der(rest);
    // So is a list that only OpenSSL would read: its forks parse more strictly.
    const bool is_refused = is_openssl_fork && !is_truncated && looks_like_der_list(rest);
    ERR_clear_error();
    if (is_refused) return unusable(file, std::string(tls_library) + " cannot read a revocation list in it");
    return is_truncated ? unusable(file, "a revocation list cannot be read: the file is truncated") : check_delta();
  }
  const secret lines = with_line_feeds(file.bytes.reveal());
  const owned_bio pem = reading(lines.reveal());
  // Without a callback, OpenSSL would ask on the terminal if a header claims that the list is encrypted.
  const auto no_password = [](char*, int, int, void*) { return -1; };
  while (add_revocation_list(store, PEM_read_bio_X509_CRL(pem.get(), nullptr, no_password, nullptr), has_delta))
    ++count;
  const bool is_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = take_openssl_reason();
  return is_end ? check_delta() : unusable(file, "a revocation list cannot be read: " + reason);
}

}  // namespace

error use_revocation_lists(ssl_ctx_st& context, const std::string& location) {
  const std::string property = "ssl.crl.location";
  X509_STORE& store = *SSL_CTX_get_cert_store(&context);
  std::size_t count = 0;
  for (const std::string& path : files_at(location)) {
    key_text file;
    if (error failure = read_file(property, path, file)) return failure;
    if (error failure = add_revocation_lists(store, file, count)) return failure;
  }
  if (count == 0) {
    return unusable({.property = property, .bytes = {}, .path = location},
                    "no revocation list was found (-----BEGIN X509 CRL-----, or DER)");
  }
  X509_STORE_set_flags(&store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
  return {};
}

bool lacks_revocation_list(int code) noexcept {
  switch (code) {
    case X509_V_ERR_UNABLE_TO_GET_CRL:
    case X509_V_ERR_UNABLE_TO_GET_CRL_ISSUER:
    case X509_V_ERR_CRL_HAS_EXPIRED:
    case X509_V_ERR_CRL_NOT_YET_VALID:
    case X509_V_ERR_CRL_SIGNATURE_FAILURE:
    case X509_V_ERR_CRL_PATH_VALIDATION_ERROR:
    case X509_V_ERR_DIFFERENT_CRL_SCOPE:
    case X509_V_ERR_ERROR_IN_CRL_LAST_UPDATE_FIELD:
    case X509_V_ERR_ERROR_IN_CRL_NEXT_UPDATE_FIELD:
    case X509_V_ERR_KEYUSAGE_NO_CRL_SIGN:
    case X509_V_ERR_UNHANDLED_CRITICAL_CRL_EXTENSION:
      return true;
    default:
      return false;
  }
}

}  // namespace kafka::net
