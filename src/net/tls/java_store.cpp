// SPDX-License-Identifier: Apache-2.0
#include "net/tls/java_store.hpp"

#include <openssl/asn1.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/objects.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <array>
#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "net/tls/jks.hpp"
#include "net/tls/tls_library.hpp"

namespace kafka::net {

namespace {

using digest = std::array<unsigned char, SHA_DIGEST_LENGTH>;
using byte_vector = std::vector<unsigned char>;

/// The object identifier of the algorithm with which keytool encrypts private keys in JKS files. It is Sun's own
/// algorithm, which OpenSSL does not support.
constexpr std::string_view sun_key_protector = "1.3.6.1.4.1.42.2.17.1.1";

/// Owns bytes, and wipes them in its destructor.
class wiped {
 public:
  explicit wiped(byte_vector content) noexcept : content_(std::move(content)) {}
  wiped(const wiped&) = delete;
  wiped& operator=(const wiped&) = delete;
  ~wiped() { OPENSSL_cleanse(content_.data(), content_.size()); }
  [[nodiscard]] byte_vector& operator*() noexcept { return content_; }
  [[nodiscard]] const byte_vector& operator*() const noexcept { return content_; }

 private:
  byte_vector content_;
};

bool hash(const byte_vector& password, const unsigned char* more, std::size_t size, digest& out) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  return context && EVP_DigestInit_ex(context.get(), EVP_sha1(), nullptr) == 1 &&
         EVP_DigestUpdate(context.get(), password.data(), password.size()) == 1 &&
         EVP_DigestUpdate(context.get(), more, size) == 1 &&
         EVP_DigestFinal_ex(context.get(), out.data(), nullptr) == 1;
}

/// Decrypts a private key of a JKS file; null if the password is wrong or the key is damaged. `content` consists of a
/// salt, the key XORed with a chain of hashes, and a checksum of the password and the key.
owned_key unlock(const unsigned char* content, std::size_t size, const secret& password) {
  constexpr std::size_t part = SHA_DIGEST_LENGTH;
  if (size < 2 * part) return nullptr;
  const wiped text(java_text(password.reveal()));
  const unsigned char* const locked = content + part;
  wiped key(byte_vector(locked, content + size - part));
  digest mask{};
  if (!hash(*text, content, part, mask)) return nullptr;
  for (std::size_t at = 0; at < (*key).size(); ++at) {
    if (at != 0 && at % part == 0 && !hash(*text, mask.data(), part, mask)) return nullptr;
    (*key)[at] = static_cast<unsigned char>((*key)[at] ^ mask[at % part]);
  }
  if (!hash(*text, (*key).data(), (*key).size(), mask)) return nullptr;
  if (CRYPTO_memcmp(mask.data(), content + size - part, part) != 0) return nullptr;
  const unsigned char* start = (*key).data();
  return owned_key(d2i_AutoPrivateKey(nullptr, &start, static_cast<long>((*key).size())));
}

/// Decrypts the private key `locked` with the passwords in `text`. Returns false if the key is not encrypted with the
/// algorithm of JKS files. If no password fits, returns true and leaves `out` null.
bool open_key(std::string_view locked, const key_text& text, owned_key& out) {
  const auto* at = reinterpret_cast<const unsigned char*>(locked.data());
  const std::unique_ptr<X509_SIG, decltype(&X509_SIG_free)> whole(
      d2i_X509_SIG(nullptr, &at, static_cast<long>(locked.size())), &X509_SIG_free);
  if (!whole) return false;
  const X509_ALGOR* algorithm = nullptr;
  const ASN1_OCTET_STRING* content = nullptr;
  X509_SIG_get0(whole.get(), &algorithm, &content);
  const ASN1_OBJECT* name = nullptr;
  X509_ALGOR_get0(&name, nullptr, nullptr, algorithm);
  std::array<char, 64> number{};
  OBJ_obj2txt(number.data(), static_cast<int>(number.size()), name, 1);
  if (number.data() != sun_key_protector) return false;
  const auto size = static_cast<std::size_t>(ASN1_STRING_length(content));
  if (!text.key_password.empty()) out = unlock(ASN1_STRING_get0_data(content), size, text.key_password);
  if (!out) out = unlock(ASN1_STRING_get0_data(content), size, text.password);
  return true;
}

std::string convert(bool is_jceks) {
  const std::string type = is_jceks ? "JCEKS" : "JKS";
  return "only Java can read the keys in this " + type +
         " file; convert it with keytool: keytool -importkeystore -srcstoretype " + type +
         " -srckeystore OLD -destkeystore NEW.p12 -deststoretype PKCS12";
}

}  // namespace

std::string read_java_store(const key_text& text, bool wants_key, store_content& out) {
  const bool is_jceks = looks_like_jceks(text.bytes.reveal());
  const std::string type = is_jceks ? "JCEKS" : "JKS";
  const jks_content content = read_jks(text.bytes.reveal());
  if (!content.is_intact) return "the " + type + " file is damaged";
  if (content.has_secret_key) return convert(is_jceks);
  std::vector<std::string_view> certificates = content.certificates;
  if (wants_key && !content.keys.empty()) {
    if (!open_key(content.keys.front().locked, text, out.key)) return convert(is_jceks);
    if (!out.key) return why_key_is_locked(text);
    certificates = content.keys.front().chain;
  } else {
    for (const auto& key : content.keys) {
      if (!key.chain.empty()) certificates.push_back(key.chain.front());
    }
  }
  for (const std::string_view der : certificates) {
    const auto* at = reinterpret_cast<const unsigned char*>(der.data());
    owned_certificate one(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
    if (!one) return "a certificate in this " + type + " file cannot be read: " + take_openssl_reason();
    out.certificates.push_back(std::move(one));
  }
  return {};
}

}  // namespace kafka::net
