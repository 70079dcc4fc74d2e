// SPDX-License-Identifier: Apache-2.0
// Signs assertions with OpenSSL.
#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <array>
#include <cstddef>
#include <memory>

#include "net/sasl/jwt_assertion.hpp"
#include "net/tls/key_files.hpp"

namespace kafka::net {

namespace {

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
bool is_rsa_key(const EVP_PKEY& key) {
  return EVP_PKEY_is_a(&key, "RSA") == 1;
}

bool is_p256_key(const EVP_PKEY& key) {
  std::array<char, 32> group{};
  return EVP_PKEY_get_group_name(&key, group.data(), group.size(), nullptr) == 1 &&
         std::string_view(group.data()) == "prime256v1";
}
#else
bool is_rsa_key(const EVP_PKEY& key) {
  return EVP_PKEY_base_id(&key) == EVP_PKEY_RSA;
}

bool is_p256_key(EVP_PKEY& key) {
  if (EVP_PKEY_base_id(&key) != EVP_PKEY_EC) return false;
  return EC_GROUP_get_curve_name(EC_KEY_get0_group(EVP_PKEY_get0_EC_KEY(&key))) == NID_X9_62_prime256v1;
}
#endif

/// Says why the key cannot be used with the algorithm. Returns an empty string if it can.
std::string_view why_key_does_not_fit(EVP_PKEY& key, assertion_algorithm algorithm) {
  const bool is_rsa = is_rsa_key(key);
  if (is_rsa && EVP_PKEY_bits(&key) < 2048) return "RS256 needs an RSA key of at least 2048 bits";  // RFC 7518, 3.3
  if (algorithm == assertion_algorithm::rs256 ? is_rsa : is_p256_key(key)) return {};
  if (is_rsa) return "this is an RSA key: set sasl.oauthbearer.assertion.algorithm=RS256";
  if (is_p256_key(key)) return "this is an EC key: set sasl.oauthbearer.assertion.algorithm=ES256";
  return "assertions need an RSA key (RS256) or an EC key on the curve P-256 (ES256)";
}

bool sign_sha256(EVP_PKEY& key, std::string_view content, std::string& out) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  auto size = static_cast<std::size_t>(EVP_PKEY_size(&key));
  out.resize(size);
  if (!context || EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, &key) != 1 ||
      EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
                     reinterpret_cast<const unsigned char*>(content.data()), content.size()) != 1) {
    return false;
  }
  out.resize(size);
  return true;
}

/// OpenSSL writes the two numbers of an ECDSA signature as DER. A JWT has them as 32 bytes each (RFC 7518, 3.4).
bool convert_ecdsa_signature(std::string& signature) {
  constexpr int number_size = 32;
  const auto* der = reinterpret_cast<const unsigned char*>(signature.data());
  const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> numbers(
      d2i_ECDSA_SIG(nullptr, &der, static_cast<long>(signature.size())), &ECDSA_SIG_free);
  signature.assign(2 * number_size, '\0');
  auto* const out = reinterpret_cast<unsigned char*>(signature.data());
  return numbers && BN_bn2binpad(ECDSA_SIG_get0_r(numbers.get()), out, number_size) == number_size &&
         BN_bn2binpad(ECDSA_SIG_get0_s(numbers.get()), out + number_size, number_size) == number_size;
}

}  // namespace

error sign_assertion(const assertion_settings& settings, std::string_view content, std::string& out) {
  key_text text{"sasl.oauthbearer.assertion.private.key.pem", settings.key_pem, settings.key_password,
                "sasl.oauthbearer.assertion.private.key.passphrase"};
  if (!settings.key_location.empty()) {
    if (error why = read_file("sasl.oauthbearer.assertion.private.key.file", settings.key_location, text)) return why;
  }
  owned_key key;
  if (error why = read_private_key(text, key)) return why;
  const std::string_view misfit = why_key_does_not_fit(*key, settings.algorithm);
  ERR_clear_error();
  if (!misfit.empty()) return unusable(text, std::string(misfit));
  if (sign_sha256(*key, content, out) &&
      (settings.algorithm != assertion_algorithm::es256 || convert_ecdsa_signature(out))) {
    return {};
  }
  return unusable(text, "OpenSSL cannot sign with this key: " + take_openssl_reason());
}

}  // namespace kafka::net
