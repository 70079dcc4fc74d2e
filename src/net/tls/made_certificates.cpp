// SPDX-License-Identifier: Apache-2.0
#include "net/tls/made_certificates.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <cstdint>
#include <memory>

#include "net/tls/openssl_objects.hpp"

namespace kafka::net {

namespace {

struct free_name {
  void operator()(X509_NAME* name) const noexcept { X509_NAME_free(name); }
};
struct free_names {
  void operator()(GENERAL_NAMES* names) const noexcept { GENERAL_NAMES_free(names); }
};
struct free_extension {
  void operator()(X509_EXTENSION* extension) const noexcept { X509_EXTENSION_free(extension); }
};
struct free_key_context {
  void operator()(EVP_PKEY_CTX* context) const noexcept { EVP_PKEY_CTX_free(context); }
};

owned_key make_key() {
  const std::unique_ptr<EVP_PKEY_CTX, free_key_context> context(EVP_PKEY_CTX_new_id(EVP_PKEY_EC, nullptr));
  EVP_PKEY* key = nullptr;
  const bool made = context && EVP_PKEY_keygen_init(context.get()) > 0 &&
                    EVP_PKEY_CTX_set_ec_paramgen_curve_nid(context.get(), NID_X9_62_prime256v1) > 0 &&
                    EVP_PKEY_CTX_set_ec_param_enc(context.get(), OPENSSL_EC_NAMED_CURVE) > 0 &&
                    EVP_PKEY_keygen(context.get(), &key) > 0;
  return owned_key(made ? key : nullptr);
}

bool set_serial(X509& certificate) {
  std::uint64_t serial = 0;
  return RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
         // A serial number must be positive and not zero.
         ASN1_INTEGER_set_uint64(X509_get_serialNumber(&certificate), (serial >> 1U) | 1U) == 1;
}

bool set_subject(X509& certificate, const std::string& common_name) {
  const std::unique_ptr<X509_NAME, free_name> subject(X509_NAME_new());
  const auto* text = reinterpret_cast<const unsigned char*>(common_name.c_str());
  return subject && X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_UTF8, text, -1, -1, 0) == 1 &&
         X509_set_subject_name(&certificate, subject.get()) == 1;
}

bool set_times(X509& certificate, const certificate_request& request) {
  return ASN1_TIME_set(X509_getm_notBefore(&certificate), std::chrono::system_clock::to_time_t(request.valid_from)) &&
         ASN1_TIME_set(X509_getm_notAfter(&certificate), std::chrono::system_clock::to_time_t(request.valid_until));
}

/// Adds the hosts as subject alternative names. Sets `failure` for a host that is neither a name nor an address.
bool add_hosts(X509& certificate, const std::vector<std::string>& hosts, error& failure) {
  if (hosts.empty()) return true;
  const std::unique_ptr<GENERAL_NAMES, free_names> names(GENERAL_NAMES_new());
  if (!names) return false;
  for (const std::string& host : hosts) {
    const bool is_address =
        host.find(':') != std::string::npos || host.find_first_not_of("0123456789.") == std::string::npos;
    GENERAL_NAME* const name = GENERAL_NAME_new();
    if (!name || sk_GENERAL_NAME_push(names.get(), name) == 0) {
      GENERAL_NAME_free(name);
      return false;
    }
    ASN1_STRING* const value = is_address ? a2i_IPADDRESS(host.c_str()) : ASN1_IA5STRING_new();
    if (!value) {
      failure = {client_errc::invalid_argument, "cannot create a certificate for \"" + host + "\": not an address"};
      return false;
    }
    GENERAL_NAME_set0_value(name, is_address ? GEN_IPADD : GEN_DNS, value);
    if (!is_address && ASN1_STRING_set(value, host.c_str(), -1) != 1) return false;
  }
  return X509_add1_ext_i2d(&certificate, NID_subject_alt_name, names.get(), 0, X509V3_ADD_DEFAULT) == 1;
}

bool add_extension(X509& certificate, X509& issuer, int which, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, &issuer, &certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, free_extension> extension(
      X509V3_EXT_nconf_nid(nullptr, &context, which, value));
  return extension && X509_add_ext(&certificate, extension.get(), -1) == 1;
}

/// The extensions that strict verifiers require, such as Python's.
bool add_extensions(X509& certificate, X509& issuer, bool is_authority) {
  return add_extension(certificate, issuer, NID_subject_key_identifier, "hash") &&
         add_extension(certificate, issuer, NID_authority_key_identifier, "keyid") &&
         add_extension(certificate, issuer, NID_basic_constraints, is_authority ? "critical,CA:TRUE" : "CA:FALSE") &&
         add_extension(certificate, issuer, NID_key_usage,
                       is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature") &&
         (is_authority || add_extension(certificate, issuer, NID_ext_key_usage, "serverAuth,clientAuth"));
}

secret private_key_pem(EVP_PKEY& key) {
  const owned_bio bio = writing();
  if (PEM_write_bio_PKCS8PrivateKey(bio.get(), &key, nullptr, nullptr, 0, nullptr, nullptr) != 1) return {};
  return written(*bio);
}

}  // namespace

made_certificate make_certificate(const certificate_request& request, const made_certificate* issuer, error& failure) {
  keep_openssl_at_exit();
  failure = {};
  const owned_key key = make_key();
  const owned_certificate certificate(X509_new());
  owned_certificate issued_by;
  owned_key signed_with;
  if (issuer) {
    issued_by.reset(PEM_read_bio_X509(reading(issuer->chain_pem).get(), nullptr, nullptr, nullptr));
    signed_with.reset(PEM_read_bio_PrivateKey(reading(issuer->key_pem.reveal()).get(), nullptr, nullptr, nullptr));
    if (!issued_by || !signed_with) {
      failure = {client_errc::invalid_argument, "the issuer has no certificate or no key: " + take_openssl_reason()};
      return {};
    }
  }
  X509& parent = issuer ? *issued_by : *certificate;

  made_certificate out;
  const bool made = key && certificate && X509_set_version(certificate.get(), 2) == 1 && set_serial(*certificate) &&
                    set_times(*certificate, request) && X509_set_pubkey(certificate.get(), key.get()) == 1 &&
                    set_subject(*certificate, request.name) &&
                    X509_set_issuer_name(certificate.get(), X509_get_subject_name(&parent)) == 1 &&
                    add_extensions(*certificate, parent, request.is_authority) &&
                    add_hosts(*certificate, request.hosts, failure) &&
                    X509_sign(certificate.get(), issuer ? signed_with.get() : key.get(), EVP_sha256()) != 0;
  if (made) out.key_pem = private_key_pem(*key);
  if (out.key_pem.empty()) {
    const std::string why = take_openssl_reason();
    if (!failure)
      failure = {client_errc::invalid_argument, "cannot create a certificate for " + request.name + ": " + why};
    return {};
  }
  append_pem(out.chain_pem, *certificate);
  const bool below_root =
      issuer && X509_NAME_cmp(X509_get_subject_name(issued_by.get()), X509_get_issuer_name(issued_by.get())) == 0;
  if (issuer && !below_root) out.chain_pem += issuer->chain_pem;
  return out;
}

}  // namespace kafka::net
