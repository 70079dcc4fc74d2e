// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_library.hpp"

#include <openssl/asn1.h>
#include <openssl/crypto.h>
#include <openssl/pkcs12.h>
#ifdef KAFKA_OPENSSL_FORK
#include <openssl/bytestring.h>
#endif

#include <algorithm>
#include <new>

#include "net/tls/pkcs12.hpp"

namespace kafka::net {

#ifdef OPENSSL_IS_BORINGSSL

std::string allow_tls13_suites(SSL_CTX& context, const std::string& list) {
  const auto has = [&](const char* name) { return (':' + list + ':').find(name) != std::string::npos; };
  const bool has_all =
      has(":TLS_AES_128_GCM_SHA256:") && has(":TLS_AES_256_GCM_SHA384:") && has(":TLS_CHACHA20_POLY1305_SHA256:");
  if (has_all || SSL_CTX_get_max_proto_version(&context) == TLS1_2_VERSION) return {};
  return "BoringSSL cannot restrict the cipher suites of TLS 1.3 to " + list;
}

X509_CRL* current_revocation_list(X509_STORE_CTX& check) noexcept {
  // BoringSSL does not tell, but usually the issuer has only one.
  const X509* const certificate = X509_STORE_CTX_get_current_cert(&check);
  const bssl::UniquePtr<STACK_OF(X509_CRL)> lists(
      certificate ? X509_STORE_CTX_get1_crls(&check, X509_get_issuer_name(certificate)) : nullptr);
  return sk_X509_CRL_num(lists.get()) == 1 ? sk_X509_CRL_value(lists.get(), 0) : nullptr;
}

#else

std::string allow_tls13_suites(SSL_CTX& context, const std::string& list) {
  if (SSL_CTX_set_ciphersuites(&context, list.c_str()) == 1) return {};
  ERR_clear_error();
  return std::string(tls_library) + " does not support one or more of the cipher suites " + list;
}

X509_CRL* current_revocation_list(X509_STORE_CTX& check) noexcept {
  return X509_STORE_CTX_get0_current_crl(&check);
}

#endif

#ifdef KAFKA_OPENSSL_FORK

namespace {

int signature_digest(const X509& certificate) {
  int digest = NID_undef;
  OBJ_find_sigid_algs(X509_get_signature_nid(&certificate), &digest, nullptr);
#ifdef OPENSSL_IS_AWSLC
  // RSA-PSS has its digest in the parameters, with SHA-1 as the default. BoringSSL verifies only those with SHA-2.
  const X509_ALGOR* const algorithm = X509_get0_tbs_sigalg(&certificate);
  if (OBJ_obj2nid(algorithm->algorithm) == NID_rsassaPss && algorithm->parameter &&
      ASN1_TYPE_get(algorithm->parameter) == V_ASN1_SEQUENCE) {
    const bssl::UniquePtr<RSA_PSS_PARAMS> pss(static_cast<RSA_PSS_PARAMS*>(
        ASN1_item_unpack(algorithm->parameter->value.sequence, ASN1_ITEM_rptr(RSA_PSS_PARAMS))));
    digest = pss && pss->hashAlgorithm ? OBJ_obj2nid(pss->hashAlgorithm->algorithm) : NID_sha1;
  }
#endif
  return digest;
}

}  // namespace

std::string cipher_list_name(SSL_CTX& context, const std::string& standard_name) {
  const bool is_known = SSL_CTX_set_strict_cipher_list(&context, standard_name.c_str()) == 1;
  ERR_clear_error();
  return is_known ? standard_name : "";
}

bool ignores_exclusion(SSL_CTX& context, const std::string& rule) {
  const std::size_t sign = rule.starts_with('-') ? 0 : rule.find('!');
  if (sign == std::string::npos) return false;
  const std::string name = rule.substr(sign + 1);
  // Excluding what these libraries lack is harmless: one of these families, or an unknown suite, which has hyphens.
  constexpr std::string_view absent =
      " aNULL eNULL NULL EXP EXPORT LOW SSLv2 DES RC2 RC4 MD5 IDEA SEED CAMELLIA ARIA AESCCM AESCCM8"
      " ADH AECDH DH DHE EDH kDHE kEDH DSS aDSS SRP KRB5 ";
  if (absent.find(' ' + name + ' ') != std::string_view::npos || name.find('-') != std::string::npos) return false;
  // `+` only reorders, so this fails for no other reason than an unknown name.
  return cipher_list_name(context, "ALL:+" + name).empty();
}

std::string unchecked_weakness(X509_STORE_CTX& check) {
  const X509* const certificate = X509_STORE_CTX_get_current_cert(&check);
  const EVP_PKEY* const key = certificate ? X509_get0_pubkey(certificate) : nullptr;
  if (!key) return {};
  const int type = EVP_PKEY_id(key);
  const bool is_like_rsa = type == EVP_PKEY_RSA || type == EVP_PKEY_RSA_PSS || type == EVP_PKEY_DSA;
  const int needed = is_like_rsa ? 2048 : 224;
  if (const auto bits = static_cast<int>(EVP_PKEY_bits(key)); (is_like_rsa || type == EVP_PKEY_EC) && bits < needed)
    return "key too weak: " + std::to_string(bits) + " bits, but at least " + std::to_string(needed) + " are required";
  // Trust in the top of the chain does not rest on its signature.
  const auto depth = static_cast<std::size_t>(X509_STORE_CTX_get_error_depth(&check));
  if (depth + 1 == sk_X509_num(X509_STORE_CTX_get0_chain(&check))) return {};
  const int digest = signature_digest(*certificate);
  if (digest != NID_sha1 && digest != NID_md5 && digest != NID_md4) return {};
  return std::string("signature digest too weak: ") + OBJ_nid2sn(digest);
}

std::vector<unsigned char> java_text(std::string_view password) {
  ASN1_STRING* text = nullptr;
  if (password.empty() || ASN1_mbstring_copy(&text, reinterpret_cast<const unsigned char*>(password.data()),
                                             static_cast<int>(password.size()), MBSTRING_UTF8, B_ASN1_BMPSTRING) < 0) {
    ERR_clear_error();
    return {};
  }
  const bssl::UniquePtr<ASN1_STRING> owned(text);  // these libraries wipe what they free
  return {ASN1_STRING_get0_data(text), ASN1_STRING_get0_data(text) + ASN1_STRING_length(text)};
}

std::string read_pkcs12(const key_text& text, bool wants_key, store_content& out) {
  const bssl::UniquePtr<STACK_OF(X509)> certificates(sk_X509_new_null());
  if (!certificates) throw std::bad_alloc();
  CBS bytes;
  CBS_init(&bytes, reinterpret_cast<const std::uint8_t*>(text.bytes.reveal().data()), text.bytes.reveal().size());
  std::string password(text.password.reveal());
  EVP_PKEY* key = nullptr;
  ERR_clear_error();
  const bool is_read = PKCS12_get_key_and_certs(&key, certificates.get(), &bytes, password.c_str()) == 1;
  OPENSSL_cleanse(password.data(), password.size());
  if (is_read) {
    out.key.reset(key);
    if (!wants_key) out.key.reset();
    // A copy lacks the name that the parser attaches, with which append_pem() would write a TRUSTED CERTIFICATE.
    for (X509* const one : certificates.get()) {
      if (!out.certificates.emplace_back(X509_dup(one))) throw std::bad_alloc();
    }
    return {};
  }
  const openssl_error code = ERR_peek_last_error();
  const std::string reason = take_openssl_reason();
#ifdef OPENSSL_IS_AWSLC
  const bool is_of_parser = ERR_GET_LIB(code) == ERR_LIB_PKCS8 || ERR_GET_LIB(code) == ERR_LIB_PKCS12;
#else
  const bool is_of_parser = ERR_GET_LIB(code) == ERR_LIB_PKCS8;
#endif
  if (is_of_parser && ERR_GET_REASON(code) == PKCS8_R_INCORRECT_PASSWORD) return why_file_is_locked(text);
  return "the file is damaged or not in PKCS#12 format (" + reason + "); " + std::string(tls_library) +
         " needs a checksum (MAC), at most one key, and one password for the file and the key";
}

#else

std::string cipher_list_name(SSL_CTX&, const std::string& standard_name) {
  const std::string known = OPENSSL_cipher_name(standard_name.c_str());
  return known == "(NONE)" ? "" : known;
}

bool ignores_exclusion(SSL_CTX&, const std::string&) {
  return false;
}

std::string unchecked_weakness(X509_STORE_CTX&) {
  return {};
}

std::vector<unsigned char> java_text(std::string_view password) {
  unsigned char* text = nullptr;
  int size = 0;
  if (!OPENSSL_utf82uni(password.data(), static_cast<int>(password.size()), &text, &size)) return {};
  // Drop the two zero bytes with which OpenSSL terminates the text.
  std::vector<unsigned char> out(text, text + std::max(size - 2, 0));
  OPENSSL_clear_free(text, static_cast<std::size_t>(size));
  return out;
}

#endif

}  // namespace kafka::net
