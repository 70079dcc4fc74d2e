// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_writer.hpp"

#include <optional>
#include <utility>

#include "schemas/avro_binary.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/avro_scalars.hpp"
#include "schemas/avro_unions.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

/// The bytes of a default, which has one character from U+0000 to U+00FF for each.
std::optional<std::string> bytes_of_default(const avro_type& type, const json_value& value) {
  if (value.is != json_value::kind::string) return std::nullopt;
  std::string out;
  for (std::size_t at = 0; at < value.text.size(); ++at) {
    const auto first = static_cast<unsigned char>(value.text[at]);
    if (first > 0xC3) return std::nullopt;
    out += static_cast<char>(
        first < 0x80 ? first : (first & 3U) << 6U | (static_cast<unsigned char>(value.text[++at]) & 0x3FU));
  }
  if (type.is == avro_type::kind::fixed && out.size() != type.size) return std::nullopt;
  return out;
}

/// Whether a default has the JSON type that Avro prescribes for this type.
bool fits_default(const avro_type& type, const json_value& value) {
  using enum avro_type::kind;
  switch (value.is) {
    case json_value::kind::null:
      return type.is == null;
    case json_value::kind::boolean:
      return type.is == boolean;
    case json_value::kind::number:
      return type.is == float32 || type.is == float64 ||
             ((type.is == int32 || type.is == int64) && avro_integer_of(type, value));
    case json_value::kind::string:
      return type.is == string || type.is == bytes || type.is == fixed || type.is == enumeration;
    case json_value::kind::array:
      return type.is == array;
    case json_value::kind::object:
      break;
  }
  return type.is == record || type.is == map;
}

class avro_writer {
 public:
  avro_writer(std::string& out, bool is_default) : out_(out), is_default_(is_default) {}

  void write(const avro_type& type, const json_value& value, std::size_t depth) {
    if (!try_write(type, value, depth)) {
      constexpr std::size_t shown_max = 40;
      const bool is_short = value.raw.size() <= shown_max;
      fail((is_default_ ? "the schema's default is not " : "expected ") + describe_avro_type(type) +
           (is_short ? ", but found " + std::string(value.raw) : ""));
    }
  }

 private:
  using json_kind = json_value::kind;

  [[noreturn]] void fail(const std::string& why) const { throw schema_error(path_.describe(why)); }

  /// False if the value itself does not fit. Throws if a part of it does not.
  bool try_write(const avro_type& type, const json_value& value, std::size_t depth) {
    using enum avro_type::kind;
    switch (type.is) {
      case null:
        return value.is == json_kind::null;
      case boolean:
        out_.put_boolean(value.raw == "true");
        return value.is == json_kind::boolean;
      case int32:
      case int64: {
        const auto number = avro_integer_of(type, value);
        out_.put_long(number.value_or(0));
        return number.has_value();
      }
      case float32:
      case float64:
        return write_real(type, value);
      case string:
        out_.put_bytes(value.text);
        return value.is == json_kind::string &&
               (is_default_ || type.means != avro_type::logic::uuid || parse_avro_uuid(value.text));
      case bytes:
      case fixed:
        return write_bytes(type, value);
      case enumeration: {
        const auto found = type.indexes.find(value.text);
        if (value.is != json_kind::string || found == type.indexes.end()) return false;
        out_.put_count(found->second);
        return true;
      }
      case record:
        return write_record(type, value, depth + 1);
      case array:
      case map:
        return write_items(type, value, depth + 1);
      case choice:
        break;
    }
    return write_union(type, value, depth);
  }

  bool write_real(const avro_type& type, const json_value& value) {
    const auto number = avro_real_of(type, value);
    if (!number) return false;
    type.is == avro_type::kind::float32 ? out_.put_real(static_cast<float>(*number)) : out_.put_real(*number);
    return true;
  }

  bool write_bytes(const avro_type& type, const json_value& value) {
    const auto bytes = is_default_ ? bytes_of_default(type, value) : avro_bytes_of(type, value);
    if (!bytes) return false;
    type.is == avro_type::kind::bytes ? out_.put_bytes(*bytes) : out_.put_fixed(*bytes);
    return true;
  }

  /// Defaults can refer to defaults, so a short line can stand for a value of any size.
  void check_limits(std::size_t depth) {
    constexpr std::size_t values_max = 10 * json_values_max;
    constexpr std::size_t mib_max = 256;
    check_avro_depth(depth);
    if (++values_ > values_max || out_.size() > mib_max << 20U)
      throw schema_error("the value is too large with its defaults");
  }

  bool write_record(const avro_type& type, const json_value& value, std::size_t depth) {
    if (value.is != json_kind::object) return false;
    std::vector<const json_value*> given(type.fields.size());
    for (const json_value& member : value.items) {
      const auto found = type.indexes.find(member.name);
      if (found != type.indexes.end()) {
        given[found->second] = &member;
      } else if (!is_default_) {
        const field_path::step inside(path_, member.name);
        fail(type.name + " has no such field");
      }
    }
    for (std::size_t at = 0; at < given.size(); ++at) {
      check_limits(depth);
      const avro_type::field& field = type.fields[at];
      const field_path::step inside(path_, field.name);
      if (!given[at] && !field.default_value) fail("it is missing, and has no default");
      const bool was_default = std::exchange(is_default_, is_default_ || !given[at]);
      write(*field.type, given[at] ? *given[at] : *field.default_value, depth);
      is_default_ = was_default;
    }
    return true;
  }

  bool write_items(const avro_type& type, const json_value& value, std::size_t depth) {
    const bool is_map = type.is == avro_type::kind::map;
    if (value.is != (is_map ? json_kind::object : json_kind::array)) return false;
    if (!value.items.empty()) out_.put_count(value.items.size());
    for (std::size_t at = 0; at < value.items.size(); ++at) {
      check_limits(depth);
      const json_value& item = value.items[at];
      const field_path::step inside = is_map ? field_path::step(path_, item.name) : field_path::step(path_, at);
      if (is_map) out_.put_bytes(item.name);
      write(*type.items, item, depth);
    }
    out_.put_count(0);
    return true;
  }

  bool write_union(const avro_type& type, const json_value& value, std::size_t depth) {
    const auto write_branch = [&](std::size_t index, const json_value& inner) {
      out_.put_count(index);
      write(*type.branches[index].type, inner, depth);
      return true;
    };
    if (is_default_) {
      for (std::size_t at = 0; at < type.branches.size(); ++at) {
        if (fits_default(*type.branches[at].type, value)) return write_branch(at, value);
      }
      return false;
    }
    const std::optional<chosen_branch> chosen = choose_branch(type, value);
    if (!chosen) return false;
    if (chosen->is_ambiguous) {
      const std::string& name = type.branches[chosen->index].type->name;
      fail(R"(it fits several records of the union; write {")" + name + R"(": ...} to name one)");
    }
    return write_branch(chosen->index, *chosen->value);
  }

  avro_output<std::string> out_;
  field_path path_;
  /// Whether the value is from the schema, and therefore in Avro's own JSON.
  bool is_default_;
  std::size_t values_ = 0;
};

}  // namespace

void append_json_as_avro(std::string& out, const avro_type& type, const json_value& value) {
  avro_writer(out, false).write(type, value, 0);
}

void append_avro_default(std::string& out, const avro_type::field& field) {
  avro_writer(out, true).write(*field.type, *field.default_value, 0);
}

}  // namespace kafka::schemas
