// SPDX-License-Identifier: Apache-2.0
#include "net/tls/jks.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace kafka::net {

namespace {

constexpr std::string_view magic = "\xFE\xED\xFE\xED";
constexpr std::string_view jceks_magic = "\xCE\xCE\xCE\xCE";
constexpr std::uint64_t private_key_entry = 1;
constexpr std::uint64_t certificate_entry = 2;
constexpr std::uint64_t secret_key_entry = 3;

/// Reads big-endian data, as Java writes it. Once bytes are missing, is_intact() is false and all results are empty.
class reader {
 public:
  explicit reader(std::string_view bytes) noexcept : rest_(bytes) {}

  std::string_view bytes(std::uint64_t count) noexcept {
    is_intact_ = is_intact_ && count <= rest_.size();
    if (!is_intact_) return {};
    const std::string_view taken = rest_.substr(0, static_cast<std::size_t>(count));
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::uint64_t number(std::size_t size) noexcept {
    std::uint64_t value = 0;
    for (const char each : bytes(size)) value = value << 8U | static_cast<unsigned char>(each);
    return value;
  }
  std::string_view text() noexcept { return bytes(number(2)); }
  /// Reads a certificate as DER. In version 2 of the format, the name of its type ("X.509") comes first and is skipped.
  std::string_view certificate(std::uint64_t version) noexcept {
    if (version == 2) text();
    return bytes(number(4));
  }
  [[nodiscard]] bool is_intact() const noexcept { return is_intact_; }

 private:
  std::string_view rest_;
  bool is_intact_ = true;
};

}  // namespace

bool looks_like_jks(std::string_view bytes) noexcept {
  return bytes.starts_with(magic);
}

bool looks_like_jceks(std::string_view bytes) noexcept {
  return bytes.starts_with(jceks_magic);
}

jks_content read_jks(std::string_view bytes) {
  jks_content out;
  if (!looks_like_jks(bytes) && !looks_like_jceks(bytes)) return out;
  reader from(bytes.substr(magic.size()));
  const std::uint64_t version = from.number(4);
  const std::uint64_t entries = from.number(4);
  if (version != 1 && version != 2) return out;
  // Each iteration consumes bytes or is the last, so a wrong count does no harm.
  for (std::uint64_t entry = 0; entry != entries && from.is_intact(); ++entry) {
    const std::uint64_t kind = from.number(4);
    from.text();     // alias
    from.number(8);  // date
    if (kind == certificate_entry) {
      out.certificates.push_back(from.certificate(version));
    } else if (kind == private_key_entry) {
      jks_content::private_key& key = out.keys.emplace_back();
      key.locked = from.bytes(from.number(4));
      for (std::uint64_t left = from.number(4); left != 0 && from.is_intact(); --left) {
        key.chain.push_back(from.certificate(version));
      }
    } else if (kind == secret_key_entry && from.is_intact()) {
      out.is_intact = out.has_secret_key = true;
      return out;
    } else {
      return out;
    }
  }
  out.is_intact = from.is_intact();
  return out;
}

}  // namespace kafka::net
