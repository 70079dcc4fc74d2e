// SPDX-License-Identifier: Apache-2.0
// Defaults are taken from their binary encoding, so that they are what avro_serde would read.
#include "cli/schemas/cpp/defaults.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/syntax/characters.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "schemas/avro_binary.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/avro_writer.hpp"

namespace kafka::cli {
namespace {

constexpr std::size_t initializer_size_max = 10'000;

[[noreturn]] void reject_initializer() {
  throw schemas::schema_error("the default has no initializer");
}

std::string braced(const std::vector<std::string>& items) {
  return '{' + join_list(items, ", ") + '}';
}

std::string byte_list(std::string_view bytes) {
  std::vector<std::string> items;
  for (const char each : bytes) append_hex_byte(items.emplace_back("0x"), static_cast<unsigned char>(each));
  return braced(items);
}

std::string string_initializer(std::string_view text) {
  if (text.find('\0') == std::string_view::npos) return cpp_literal(text);
  return braced({cpp_literal(text), std::to_string(text.size())});
}

template <class Real>
std::string real_initializer(Real value, const std::string& type, std::string_view suffix) {
  if (std::isnan(value)) return "std::numeric_limits<" + type + ">::quiet_NaN()";
  if (std::isinf(value)) return (value < 0 ? "-std::numeric_limits<" : "std::numeric_limits<") + type + ">::infinity()";
  char digits[32];
  std::string out(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
  if (out.find_first_of(".e") == std::string::npos) out += ".0";
  return out.append(suffix);
}

std::string decimal_initializer(const avro_type& type, std::string_view bytes) {
  if (type.is_big_decimal || bytes.empty()) reject_initializer();
  std::int64_t digits = static_cast<signed char>(bytes[0]);
  for (const char each : bytes.substr(1)) {
    if (digits > INT64_MAX / 256 || digits <= INT64_MIN / 256) reject_initializer();
    digits = digits * 256 + static_cast<unsigned char>(each);
  }
  return "::kafka::decimal(" + std::to_string(digits) + ", " + std::to_string(type.scale) + ')';
}

/// Reads one value as an initializer. Throws schema_error.
class initializer_reader {
 public:
  initializer_reader(std::string_view encoded, const cpp_definition& owner, const cpp_definitions& all)
      : in_(encoded), owner_(owner), all_(all) {}

  std::string read(const avro_type& type) {
    // Nulls and empty records take no bytes.
    if (++values_ > initializer_size_max) reject_initializer();
    using enum avro_type::kind;
    switch (type.is) {
      case null:
        return "{}";
      case boolean:
        return in_.take_boolean() ? "true" : "false";
      case int32:
      case int64:
        return read_integer(type);
      case float32:
        return real_initializer(in_.take_real<float>(), "float", "F");
      case float64:
        return real_initializer(in_.take_real<double>(), "double", "");
      case string:
      case bytes:
      case fixed:
        return read_bytes(type);
      case enumeration:
        return read_enum(type);
      case record:
        return read_record(type);
      case array:
      case map:
        return read_items(type);
      case choice:
        break;
    }
    return read_union(type);
  }

 private:
  /// Where braces alone would be ambiguous, or would mean an empty optional.
  std::string read_with_type(const avro_type& type) {
    const std::string out = read(type);
    return out.starts_with('{') ? all_.spelled(type, owner_) + out : out;
  }

  std::string read_integer(const avro_type& type) {
    const std::int64_t value = in_.take_long();
    std::string number = value == INT64_MIN ? "INT64_MIN" : std::to_string(value);
    const std::string unit = duration_of(type);
    if (unit.empty()) return number;
    if (value == 0) return "{}";
    const std::string whole = all_.spelled(type, owner_);
    const std::string duration = unit + '(' + number + ')';
    return whole == unit ? duration : whole + '(' + duration + ')';
  }

  std::string read_bytes(const avro_type& type) {
    const std::string_view bytes = type.is == avro_type::kind::fixed ? in_.take_fixed(type.size) : in_.take_bytes();
    if (type.means == avro_type::logic::decimal || type.is_big_decimal) return decimal_initializer(type, bytes);
    const bool is_string = type.is == avro_type::kind::string;
    if (type.means != avro_type::logic::uuid) return is_string ? string_initializer(bytes) : byte_list(bytes);
    const std::optional<std::string> id = is_string ? schemas::parse_avro_uuid(bytes) : std::string(bytes);
    if (!id) reject_initializer();
    return braced({byte_list(*id)});
  }

  std::string read_enum(const avro_type& type) {
    const std::size_t at = in_.take_symbol(type.symbols.size());
    if (is_enum_in_string(type)) return string_initializer(type.symbols[at]);
    return all_.spelled(type, owner_) + "::" + all_.of(type).members[at];
  }

  std::string read_record(const avro_type& type) {
    // Designators cannot name the members of a base.
    if (type.fields.size() > described_names_max || !all_.is_plain(type)) reject_initializer();
    std::vector<std::string> members;
    members.reserve(type.fields.size());
    for (std::size_t at = 0; at < type.fields.size(); ++at)
      members.push_back('.' + all_.of(type).members[at] + " = " + read(*type.fields[at].type));
    return braced(members);
  }

  std::string read_items(const avro_type& type) {
    std::vector<std::string> items;
    while (const std::uint64_t count = in_.take_block()) {
      // The items of an initializer list are copied.
      if (!all_.is_plain(type)) reject_initializer();
      for (std::uint64_t left = count; left > 0; --left) {
        if (type.is == avro_type::kind::array) {
          items.push_back(read_with_type(*type.items));
          continue;
        }
        const std::string key = string_initializer(in_.take_bytes());
        items.push_back(braced({key, read_with_type(*type.items)}));
      }
    }
    return braced(items);
  }

  std::string read_union(const avro_type& type) {
    const avro_type& branch = *type.branches[in_.take_branch(type.branches.size())].type;
    if (branch.is == avro_type::kind::null) return "{}";
    const std::vector<const avro_type*> alternatives = alternatives_of(type);
    if (alternatives.size() > described_names_max || all_.is_recursive(type, owner_)) reject_initializer();
    std::string out = read_with_type(branch);
    if (alternatives.size() == 1) return out;
    // The variant chooses its alternative by the type of the value, so no other may be the same or an alias of it.
    const auto looks_alike = [&](const avro_type* each) { return underlying(*each) == underlying(branch); };
    if (std::ranges::count_if(alternatives, looks_alike) > 1) reject_initializer();
    const bool is_literal = !is_letter(out[0]) && out[0] != ':' && out[0] != '_';
    return is_literal ? all_.spelled(branch, owner_) + '{' + out + '}' : out;
  }

  [[nodiscard]] std::string underlying(const avro_type& type) const {
    if (is_enum_in_string(type)) return "std::string";
    const bool is_alias = type.is == avro_type::kind::fixed && type.means == avro_type::logic::none;
    return is_alias ? std::to_string(type.size) : all_.spelled(type, owner_);
  }

  schemas::avro_input in_;
  const cpp_definition& owner_;
  const cpp_definitions& all_;
  std::size_t values_ = 0;
};

}  // namespace

std::optional<std::string> cpp_default(const avro_type::field& field, const cpp_definition& owner,
                                       const cpp_definitions& all) {
  try {
    std::string encoded;
    schemas::append_avro_default(encoded, field);
    if (encoded.size() > initializer_size_max) return std::nullopt;
    return initializer_reader(encoded, owner, all).read(*field.type);
  } catch (const schemas::schema_error&) {
    return std::nullopt;
  }
}

}  // namespace kafka::cli
