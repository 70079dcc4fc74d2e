// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

#include "protocol/encoder.hpp"
#include "protocol/reader.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// The limits that Kafka's newest readers (4.4) apply to any one array and to the tagged fields of one struct.
inline constexpr std::uint64_t array_elements_max = 1'000'000;
inline constexpr std::uint32_t tagged_fields_max = 10'000;

/// What to do with input that breaks the protocol but has only one meaning.
enum class deviations : std::uint8_t {
  refused,
  /// Null in a field that cannot be null reads as empty. Tags may come in any order. A tag of other versions is
  /// skipped, and so are bytes after the content of a tagged field.
  tolerated,
};

/// The visitor that reads a message of one version. Fields that the version lacks keep their defaults. Like Kafka's own
/// readers, it reads any non-zero byte as true, any negative length as null and any non-negative marker as a struct
/// that is present. It always refuses a repeated tag, and a known tagged field whose content exceeds its size.
class decoder {
 public:
  decoder(reader& input, std::int16_t version, bool flexible, deviations policy) noexcept
      : input_(input), version_(version), flexible_(flexible), policy_(policy) {}

  template <described M>
  void message(M& out) {
    M::fields(out, *this);
    if (!flexible_) return;
    tagged_fields* unknown = nullptr;
    if constexpr (taggable<M>) unknown = &out.unknown_tagged_fields;
    if constexpr (tagging<M>) {
      read_tagged_fields(&out, offer_tag<M>, unknown);
    } else {
      read_tagged_fields(&out, offer_none, unknown);
    }
  }

  template <class T, class... Attributes>
  void operator()(const char* name, T& value, const Attributes&... attributes) {
    const field_spec spec = make_field_spec(attributes...);
    if (spec.is_tagged || !spec.versions.contains(version_) || !input_.ok()) return;
    input_.enter(name);
    field(value, spec);
  }

 private:
  /// Offers one tagged field to the member that has its tag.
  struct tag_match {
    decoder& self;
    std::uint32_t tag;
    bool found = false;

    template <class T, class... Attributes>
    void operator()(const char* name, T& value, const Attributes&... attributes) {
      const field_spec spec = make_field_spec(attributes...);
      if (found || !spec.is_tagged || spec.tag != tag) return;
      found = true;
      self.input_.enter(name);
      if (!spec.versions.contains(self.version_)) return self.deviation("tag is not valid in this version");
      self.field(value, spec);
    }
  };

  template <class T>
  void field(T& value, const field_spec& spec) {
    const bool flexible = flexible_ && !spec.is_never_flexible;
    if constexpr (is_optional<T>) {
      optional_value(value, flexible, version_ >= spec.nullable_since);
    } else {
      required_value(value, flexible);
    }
  }

  template <class T>
  void optional_value(std::optional<T>& value, bool flexible, bool nullable) {
    if constexpr (described<T>) {
      // A nullable struct has a marker byte in front.
      if (nullable && input_.integer<std::int8_t>() < 0) return value.reset();
      // Not emplace(): while the class is incomplete, clang decides that its nested type has no default constructor,
      // and does not check again.
      T made{};
      message(made);
      value = std::move(made);
    } else {
      const std::int64_t length = length_of<T>(flexible);
      if (length < 0 && nullable) return value.reset();
      contents(value.emplace(), required_length(length), flexible);
    }
  }

  template <class T>
  void required_value(T& value, bool flexible) {
    if constexpr (std::is_same_v<T, bool>) {
      value = input_.integer<std::int8_t>() != 0;
    } else if constexpr (std::is_integral_v<T>) {
      value = input_.integer<T>();
    } else if constexpr (std::is_same_v<T, double>) {
      value = input_.float64();
    } else if constexpr (std::is_same_v<T, uuid>) {
      const auto bytes = input_.take(value.bytes.size());
      if (!bytes.empty()) std::memcpy(value.bytes.data(), bytes.data(), bytes.size());
    } else if constexpr (described<T>) {
      message(value);
    } else {
      contents(value, required_length(length_of<T>(flexible)), flexible);
    }
  }

  void deviation(const char* problem) noexcept {
    if (policy_ == deviations::refused) input_.fail(problem);
  }

  /// The length of a field that cannot be null; 0 if it is null all the same.
  std::size_t required_length(std::int64_t length) noexcept {
    if (length >= 0) return static_cast<std::size_t>(length);
    // No writer encodes null as another number than -1.
    if (length < -1) input_.fail("negative length");
    deviation("null where null is not allowed");
    return 0;
  }

  /// A length or count, still unchecked, or a negative number for null. In 64 bits, so that nothing wraps.
  /// A length always fits in std::size_t.
  template <class T>
  std::int64_t length_of(bool flexible) {
    if (flexible) return std::int64_t{input_.unsigned_varint()} - 1;
    return std::is_same_v<T, std::string> ? std::int64_t{input_.integer<std::int16_t>()}
                                          : std::int64_t{input_.integer<std::int32_t>()};
  }

  void contents(std::string& value, std::size_t length, bool) {
    if (length > INT16_MAX) return input_.fail("string is too long", client_errc::limit_exceeded);
    const auto bytes = input_.take(length);
    value.assign(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  }

  void contents(shared_bytes& value, std::size_t length, bool) { value = input_.take_shared(length); }

  template <wire_array Array>
  void contents(Array& values, std::size_t count, bool flexible) {
    using T = typename Array::value_type;
    if (count == 0 || !admits_array(count, sizeof(T), smallest_size<T>, flexible)) return;
    values.reserve(std::min<std::size_t>(count, 1024));
    for (std::size_t index = 0; index < count && input_.ok(); ++index) required_value(values.emplace_back(), flexible);
  }

  using size_finder = std::size_t (*)(std::int16_t version, bool flexible);
  /// Whether the rest of the input can hold so many elements, and the limits allow them. If not, reading fails.
  [[nodiscard]] bool admits_array(std::uint64_t count, std::size_t element_size, size_finder smallest, bool flexible);

  /// The smallest size of an element: with empty strings and arrays, and with nulls where they are allowed.
  template <class T>
  [[nodiscard]] static std::size_t smallest_size(std::int16_t version, bool flexible) {
    if constexpr (described<T>) {
      return std::max<std::size_t>(1, smallest_message_size<T>(version, flexible));
    } else if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, uuid>) {
      return sizeof(T);
    } else {
      return flexible ? 1 : 2;
    }
  }

  /// Reads the tagged field into the member of the message `out` that has this tag. False if there is none.
  using tag_reader = bool (*)(decoder& self, void* out, std::uint32_t tag);
  template <class M>
  static bool offer_tag(decoder& self, void* out, std::uint32_t tag) {
    tag_match match{self, tag};
    M::fields(*static_cast<M*>(out), match);
    return match.found;
  }
  static bool offer_none(decoder&, void*, std::uint32_t) { return false; }
  /// Compiled once for all messages. `unknown` may be null.
  void read_tagged_fields(void* out, tag_reader offer, tagged_fields* unknown);

  reader& input_;
  std::int16_t version_;
  bool flexible_;
  deviations policy_;
};

}  // namespace kafka::protocol
