// SPDX-License-Identifier: Apache-2.0
#include "net/tls/pkcs12.hpp"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
#include <openssl/provider.h>
#endif

#include <memory>
#include <string_view>
#include <utility>

#include "net/tls/tls_library.hpp"

// The forks of OpenSSL have a parser of their own, which tls_library.cpp calls.
#ifndef KAFKA_OPENSSL_FORK

namespace kafka::net {

namespace {

struct openssl_free {
  void operator()(PKCS12* file) const noexcept { PKCS12_free(file); }
  void operator()(PKCS8_PRIV_KEY_INFO* key) const noexcept { PKCS8_PRIV_KEY_INFO_free(key); }
  void operator()(STACK_OF(PKCS7) * safes) const noexcept { sk_PKCS7_pop_free(safes, PKCS7_free); }
  void operator()(STACK_OF(PKCS12_SAFEBAG) * bags) const noexcept {
    sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
  }
};
template <class Object>
using owned = std::unique_ptr<Object, openssl_free>;

/// A password as a C string, wiped afterwards.
class terminated {
 public:
  explicit terminated(const secret& text) : text_(text.reveal()) {}
  terminated(const terminated&) = delete;
  terminated& operator=(const terminated&) = delete;
  ~terminated() { OPENSSL_cleanse(text_.data(), text_.size()); }
  [[nodiscard]] const char* c_str() const noexcept { return text_.c_str(); }
  [[nodiscard]] bool empty() const noexcept { return text_.empty(); }

 private:
  std::string text_;
};

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
using library_context = OSSL_LIB_CTX;

PKCS8_PRIV_KEY_INFO* decrypt(const PKCS12_SAFEBAG& bag, const char* password, library_context* library) {
  return PKCS12_decrypt_skey_ex(&bag, password, -1, library, nullptr);
}

/// Whether the last step failed because this OpenSSL, or its default provider, lacks the algorithm.
bool lacks_algorithm() {
  while (const unsigned long code = ERR_get_error()) {
    if (ERR_GET_REASON(code) == ERR_R_UNSUPPORTED) return true;
  }
  return false;
}
#else
using library_context = void;

PKCS8_PRIV_KEY_INFO* decrypt(const PKCS12_SAFEBAG& bag, const char* password, library_context*) {
  return PKCS12_decrypt_skey(&bag, password, -1);
}

bool lacks_algorithm() {
  while (const unsigned long code = ERR_get_error()) {
    if (ERR_GET_REASON(code) == EVP_R_UNKNOWN_PBE_ALGORITHM) return true;
  }
  return false;
}
#endif

enum class outcome { read, wrong_password, wrong_key_password, outdated, damaged };

/// Reads the content of one PKCS#12 file. OpenSSL's `PKCS12_parse` is not enough: given a password, it rejects files
/// without a checksum (MAC), which JDK 18 and later write as trust stores, and it supports no separate password for the
/// key.
class contents {
 public:
  contents(const terminated& password, const terminated& key_password, bool wants_key, library_context* library)
      : password_(password.c_str()), key_password_(key_password), wants_key_(wants_key), library_(library) {}

  outcome read(PKCS12& file, store_content& out) {
    ERR_clear_error();
    if (PKCS12_mac_present(&file) == 1 && !fits(file)) {
      return lacks_algorithm() ? outcome::outdated : outcome::wrong_password;
    }
    const owned<STACK_OF(PKCS7)> safes(PKCS12_unpack_authsafes(&file));
    if (!safes) return outcome::damaged;
    for (int at = 0; at < sk_PKCS7_num(safes.get()); ++at) {
      PKCS7* const safe = sk_PKCS7_value(safes.get(), at);
      const int kind = OBJ_obj2nid(safe->type);
      if (kind != NID_pkcs7_data && kind != NID_pkcs7_encrypted) continue;
      const owned<STACK_OF(PKCS12_SAFEBAG)> bags(kind == NID_pkcs7_data ? PKCS12_unpack_p7data(safe)
                                                                        : PKCS12_unpack_p7encdata(safe, password_, -1));
      if (!bags) {
        if (kind == NID_pkcs7_data) return outcome::damaged;
        return lacks_algorithm() ? outcome::outdated : outcome::wrong_password;
      }
      for (int next = 0; next < sk_PKCS12_SAFEBAG_num(bags.get()); ++next) {
        const outcome one = take(*sk_PKCS12_SAFEBAG_value(bags.get(), next), out);
        if (one != outcome::read) return one;
      }
    }
    return outcome::read;
  }

 private:
  /// Whether the password matches the file's checksum. PKCS#12 distinguishes no password from an empty password, so
  /// both are tried if the password is empty.
  bool fits(PKCS12& file) {
    if (*password_ == '\0' && PKCS12_verify_mac(&file, nullptr, 0) == 1) {
      password_ = nullptr;
      return true;
    }
    return PKCS12_verify_mac(&file, password_, -1) == 1;
  }

  outcome take(const PKCS12_SAFEBAG& bag, store_content& out) {
    const int kind = PKCS12_SAFEBAG_get_nid(&bag);
    if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(&bag) == NID_x509Certificate) {
      owned_certificate one(PKCS12_SAFEBAG_get1_cert(&bag));
      if (!one) return outcome::damaged;
      out.certificates.push_back(std::move(one));
    }
    if (!wants_key_ || out.key) return outcome::read;
    if (kind == NID_keyBag) out.key.reset(EVP_PKCS82PKEY(PKCS12_SAFEBAG_get0_p8inf(&bag)));
    if (kind != NID_pkcs8ShroudedKeyBag) return outcome::read;
    owned<PKCS8_PRIV_KEY_INFO> key;
    if (!key_password_.empty()) key.reset(decrypt(bag, key_password_.c_str(), library_));
    if (!key) key.reset(decrypt(bag, password_, library_));
    if (!key) return lacks_algorithm() ? outcome::outdated : outcome::wrong_key_password;
    out.key.reset(EVP_PKCS82PKEY(key.get()));
    return out.key ? outcome::read : outcome::damaged;
  }

  const char* password_;
  const terminated& key_password_;
  bool wants_key_;
  library_context* library_;
};

#if OPENSSL_VERSION_NUMBER >= 0x30000000L

/// Reads a file that is encrypted with RC2, as OpenSSL 1 and old versions of Java write them. OpenSSL 3 has RC2 in its
/// "legacy" provider. That provider is loaded into a private library context, so that the rest of the process is not
/// affected.
outcome read_outdated(const key_text& text, const terminated& password, const terminated& key_password, bool wants_key,
                      store_content& out) {
  const std::unique_ptr<OSSL_LIB_CTX, decltype(&OSSL_LIB_CTX_free)> library(OSSL_LIB_CTX_new(), &OSSL_LIB_CTX_free);
  if (!library) return outcome::outdated;
  using provider = std::unique_ptr<OSSL_PROVIDER, decltype(&OSSL_PROVIDER_unload)>;
  const provider common(OSSL_PROVIDER_load(library.get(), "default"), &OSSL_PROVIDER_unload);
  const provider old(OSSL_PROVIDER_load(library.get(), "legacy"), &OSSL_PROVIDER_unload);
  if (!common || !old) return outcome::outdated;
  PKCS12* file = PKCS12_init_ex(NID_pkcs7_data, library.get(), nullptr);
  // If d2i_PKCS12_bio fails, it frees `file` itself.
  const owned<PKCS12> read(d2i_PKCS12_bio(reading(text.bytes.reveal()).get(), &file));
  return read ? contents(password, key_password, wants_key, library.get()).read(*read, out) : outcome::damaged;
}

#else

outcome read_outdated(const key_text&, const terminated&, const terminated&, bool, store_content&) {
  return outcome::outdated;
}

#endif

}  // namespace

std::string read_pkcs12(const key_text& text, bool wants_key, store_content& out) {
  const owned<PKCS12> file(d2i_PKCS12_bio(reading(text.bytes.reveal()).get(), nullptr));
  const terminated password(text.password);
  const terminated key_password(text.key_password);
  outcome found = outcome::damaged;
  if (file) found = contents(password, key_password, wants_key, nullptr).read(*file, out);
  if (found == outcome::outdated) {
    out = {};
    found = read_outdated(text, password, key_password, wants_key, out);
  }
  ERR_clear_error();
  switch (found) {
    case outcome::read:
      return {};
    case outcome::wrong_password:
      return why_file_is_locked(text);
    case outcome::wrong_key_password:
      return why_key_is_locked(text);
    case outcome::outdated:
      return "the file uses a legacy encryption algorithm that this OpenSSL does not support; convert it: openssl "
             "pkcs12 -legacy -in OLD.p12 -nodes -out KEYS.pem, then openssl pkcs12 -export -in KEYS.pem -out NEW.p12";
    case outcome::damaged:
      break;
  }
  return "the file is damaged or not in PKCS#12 format";
}

}  // namespace kafka::net

#endif
