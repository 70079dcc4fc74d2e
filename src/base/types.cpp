// SPDX-License-Identifier: Apache-2.0
#include <kafka/types.hpp>

#include <ostream>

#include "base/syntax/base64.hpp"
#include "base/text.hpp"

namespace kafka {

namespace {

constexpr std::size_t uuid_text_size = 22;

constexpr std::string_view compression_names[] = {"none", "gzip", "snappy", "lz4", "zstd"};

constexpr std::size_t hyphenated_size = 36;

constexpr bool follows_hyphen(std::size_t byte_index) noexcept {
  return byte_index == 4 || byte_index == 6 || byte_index == 8 || byte_index == 10;
}

/// `text` must have `hyphenated_size` characters.
std::optional<uuid> parse_hyphenated(std::string_view text) noexcept {
  uuid out;
  for (std::size_t index = 0; index < out.bytes.size(); ++index) {
    if (follows_hyphen(index)) {
      if (text.front() != '-') return std::nullopt;
      text.remove_prefix(1);
    }
    const std::optional<unsigned> high = hex_value(text[0]);
    const std::optional<unsigned> low = hex_value(text[1]);
    if (!high || !low) return std::nullopt;
    out.bytes[index] = static_cast<std::uint8_t>((*high << 4U) | *low);
    text.remove_prefix(2);
  }
  return out;
}

}  // namespace

std::string uuid::str() const {
  std::string out;
  append_base64url(out, {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  return out;
}

std::string uuid::hyphenated() const {
  std::string out;
  out.reserve(hyphenated_size);
  for (std::size_t index = 0; index < bytes.size(); ++index) {
    if (follows_hyphen(index)) out.push_back('-');
    append_hex_byte(out, bytes[index]);
  }
  return out;
}

std::optional<uuid> uuid::parse(std::string_view text) noexcept {
  if (text.size() == hyphenated_size) return parse_hyphenated(text);
  if (text.size() != uuid_text_size || text.find_first_of("+/=") != std::string_view::npos) return std::nullopt;
  struct {  // in place of a string, which would allocate
    uuid id;
    std::size_t size = 0;
    void push_back(char byte) noexcept { id.bytes[size++] = static_cast<std::uint8_t>(byte); }
  } out;
  return decode_any_base64(text, out) ? std::optional(out.id) : std::nullopt;
}

std::string to_string(const topic_partition& value) {
  return value.topic + '-' + std::to_string(value.partition);
}

std::ostream& operator<<(std::ostream& out, const topic_partition& value) {
  return out << value.topic << '-' << value.partition;
}

std::string_view to_string(compression codec) noexcept {
  const auto index = static_cast<std::size_t>(codec);
  return index < std::size(compression_names) ? compression_names[index] : "unknown";
}

std::optional<compression> parse_compression(std::string_view text) noexcept {
  for (std::size_t index = 0; index < std::size(compression_names); ++index) {
    if (compression_names[index] == text) return static_cast<compression>(index);
  }
  return std::nullopt;
}

std::string to_string(const node& value) {
  // An IPv6 address needs brackets to separate its colons from the port.
  const bool bracketed = value.host.find(':') != std::string::npos;
  std::string out = bracketed ? '[' + value.host + ']' : value.host;
  out += ':' + std::to_string(value.port);
  if (value.id >= 0) out += " (id " + std::to_string(value.id) + ')';
  return out;
}

}  // namespace kafka
