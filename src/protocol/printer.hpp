// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/shared_bytes.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// `text` as Java reads it: each part that is not UTF-8 becomes one U+FFFD. A part is the longest start of a
/// well-formed sequence (Unicode, "substitution of maximal subparts"), and also a whole encoded surrogate.
[[nodiscard]] std::string replace_malformed_utf8(std::string_view text);
/// Appends `text` as a JSON string, after replace_malformed_utf8.
void append_json_string(std::string& out, std::string_view text);
/// Appends two lower-case hex digits a byte, unquoted.
void append_hex(std::string& out, std::span<const std::byte> bytes);
/// Appends the shortest decimal text that reads back as `value`, laid out as Java does (1.0, 2.5E-7); quoted when JSON
/// has no number for it.
void append_json_number(std::string& out, double value);

/// The visitor that prints a message as one line of JSON, in the form of Kafka's generated JSON converters.
class printer {
 public:
  printer(std::string& out, std::int16_t version, bool flexible) noexcept
      : out_(out), version_(version), flexible_(flexible) {}

  template <described M>
  void message(const M& value) {
    open('{');
    M::fields(value, *this);
    if constexpr (taggable<M>) unknown(value.unknown_tagged_fields);
    close('}');
  }

  template <class T, class... Attributes>
  void operator()(const char* name, const T& value, const Attributes&... attributes) {
    const field_spec spec = make_field_spec(attributes...);
    if (!spec.versions.contains(version_)) return;
    if (spec.is_tagged && has_default(value, attributes...)) return;
    key(name);
    print(value);
  }

 private:
  // All that writes is compiled once, in printer.cpp.
  void open(char bracket);
  void close(char bracket);
  /// Comes before each element and each key.
  void separate();
  void key(std::string_view name);
  void unknown(const tagged_fields& fields);
  void word(const char* text);
  void integer(std::int64_t value);
  void print(double value);
  void print(const uuid& value);
  void print(const std::string& value);
  void print(const shared_bytes& value);

  template <class T>
  void print(const std::optional<T>& value) {
    if (value) {
      print(*value);
    } else {
      word("null");
    }
  }

  template <wire_array Array>
  void print(const Array& values) {
    open('[');
    for (const auto& value : values) {
      separate();
      print(value);
    }
    close(']');
  }

  template <class T>
  void print(const T& value) {
    if constexpr (described<T>) {
      message(value);
    } else if constexpr (std::is_same_v<T, bool>) {
      word(value ? "true" : "false");
    } else {
      static_assert(std::is_integral_v<T>);
      integer(value);
    }
  }

  std::string& out_;
  std::int16_t version_;
  bool flexible_;
  bool first_ = true;
};

/// One line of JSON in the form of Kafka's own converters: byte fields in base64, uuids as Kafka spells them, tagged
/// fields at their default left out, unknown tagged fields under "_unknownTaggedFields".
template <class M>
[[nodiscard]] std::string to_json(const M& message, std::int16_t version) {
  std::string out;
  printer(out, version, M::api.flexible(version)).message(message);
  return out;
}

}  // namespace kafka::protocol
