// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/scram_hash.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>

#include "base/secret_text.hpp"
#include "net/tls/openssl_objects.hpp"
#include "net/tls/tls_library.hpp"

namespace kafka::net {

namespace {

/// Memory for one result, wiped after the result was copied.
class result {
 public:
  result() = default;
  result(const result&) = delete;
  result& operator=(const result&) = delete;
  ~result() { OPENSSL_cleanse(bytes_.data(), bytes_.size()); }

  [[nodiscard]] unsigned char* data() noexcept { return bytes_.data(); }
  [[nodiscard]] secret first(std::size_t size) const {
    return std::string_view(reinterpret_cast<const char*>(bytes_.data()), size);
  }

 private:
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes_{};
};

const unsigned char* unsigned_bytes(std::string_view text) noexcept {
  return reinterpret_cast<const unsigned char*>(text.data());
}

const EVP_MD* algorithm_of(bool is_sha512) noexcept {
  return is_sha512 ? EVP_sha512() : EVP_sha256();
}

}  // namespace

scram_hash::scram_hash(std::string_view mechanism) noexcept : is_sha512_(mechanism == "SCRAM-SHA-512") {
  keep_openssl_at_exit();
}

std::size_t scram_hash::size() const noexcept {
  return static_cast<std::size_t>(EVP_MD_size(algorithm_of(is_sha512_)));
}

secret scram_hash::digest(std::string_view bytes) const {
  result out;
  if (EVP_Digest(bytes.data(), bytes.size(), out.data(), nullptr, algorithm_of(is_sha512_), nullptr) != 1) return {};
  return out.first(size());
}

secret scram_hash::hmac(const secret& key, std::string_view text) const {
  result out;
  const std::string_view bytes = key.reveal();
  if (!HMAC(algorithm_of(is_sha512_), bytes.data(), static_cast<openssl_size>(bytes.size()), unsigned_bytes(text),
            text.size(), out.data(), nullptr)) {
    return {};
  }
  return out.first(size());
}

secret scram_hash::salted(const secret& password, std::string_view salt, std::int32_t iterations) const {
  result out;
  const std::string_view bytes = password.reveal();
  if (PKCS5_PBKDF2_HMAC(bytes.data(), static_cast<openssl_size>(bytes.size()), unsigned_bytes(salt),
                        static_cast<openssl_size>(salt.size()), static_cast<openssl_count>(iterations),
                        algorithm_of(is_sha512_), static_cast<openssl_size>(size()), out.data()) != 1) {
    return {};
  }
  return out.first(size());
}

std::optional<std::string_view> take_scram_attribute(std::string_view& message, char name) {
  if (message.size() < 2 || message[0] != name || message[1] != '=') return std::nullopt;
  const std::size_t end = std::min(message.find(','), message.size());
  const std::string_view value = message.substr(2, end - 2);
  message.remove_prefix(std::min(end + 1, message.size()));
  return value;
}

secret exclusive_or(const secret& left, const secret& right) {
  const std::string_view one = left.reveal();
  const std::string_view other = right.reveal();
  secret_text out;
  out.reserve(one.size());
  for (std::size_t at = 0; at != one.size() && at != other.size(); ++at) {
    out.push_back(static_cast<char>(one[at] ^ other[at]));
  }
  return out;
}

}  // namespace kafka::net
