// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/protobuf_checks.hpp"

#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <memory>
#include <unordered_set>
#include <vector>

#include "base/syntax/base64.hpp"
#include "base/syntax/iso_time.hpp"
#include "base/syntax/utf8.hpp"
#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf_names.hpp"

namespace kafka::cli {
namespace {

namespace pb = google::protobuf;
using proto_field = pb::FieldDescriptor;

/// Not above the converter's own limit.
constexpr int message_depth_max = 64;

void check_message_depth(int depth) {
  if (depth > message_depth_max)
    throw schema_error("the value is nested more than " + std::to_string(message_depth_max) + " levels deep");
}

/// The name of a type in the package google.protobuf; empty for any other.
std::string well_known_name(const pb::Descriptor& type) {
  return type.file()->package() == "google.protobuf" ? std::string(type.name()) : std::string();
}

bool is_wrapper(const pb::Descriptor& type) {
  return type.file()->name() == "google/protobuf/wrappers.proto";
}

template <class Integer>
bool is_integer_of(std::string_view text) {
  const auto number = exact_number::parse(text);
  const auto limit = [](auto value) { return exact_number::parse(std::to_string(value)).value_or(exact_number()); };
  if (!number || !number->is_integer()) return false;
  // The converter reads other forms as a double.
  const bool is_plain = text.find_first_of(".eE") == std::string_view::npos;
  return (is_plain || std::ssize(number->digits) + number->exponent <= 15) &&
         number->compare(limit(std::numeric_limits<Integer>::min())) >= 0 &&
         number->compare(limit(std::numeric_limits<Integer>::max())) <= 0;
}

bool is_real_of(const json_value& value, const std::string& text, bool is_float) {
  if (value.text == "NaN" || value.text == "Infinity" || value.text == "-Infinity") return true;
  return exact_number::parse(text) && (is_float ? std::isfinite(std::strtof(text.c_str(), nullptr))
                                                : std::isfinite(std::strtod(text.c_str(), nullptr)));
}

bool fits_scalar(const proto_field& field, const json_value& value) {
  const bool is_string = value.is == json_value::kind::string;
  const std::string text = is_string ? value.text : std::string(value.raw);
  switch (field.cpp_type()) {
    case proto_field::CPPTYPE_INT32:
      return is_integer_of<std::int32_t>(text);
    case proto_field::CPPTYPE_INT64:
      return is_integer_of<std::int64_t>(text);
    case proto_field::CPPTYPE_UINT32:
      return is_integer_of<std::uint32_t>(text);
    case proto_field::CPPTYPE_UINT64:
      return is_integer_of<std::uint64_t>(text);
    case proto_field::CPPTYPE_BOOL:
      return value.is == json_value::kind::boolean;
    case proto_field::CPPTYPE_ENUM:
      if (value.is == json_value::kind::null) return field.enum_type()->full_name() == "google.protobuf.NullValue";
      return is_string ? field.enum_type()->FindValueByName(text) != nullptr : is_integer_of<std::int32_t>(text);
    case proto_field::CPPTYPE_STRING: {
      std::string ignored;
      return is_string && (field.type() == proto_field::TYPE_STRING || decode_any_base64(text, ignored));
    }
    default:
      return is_real_of(value, text, field.cpp_type() == proto_field::CPPTYPE_FLOAT);
  }
}

/// Each key must have only one spelling, or a map could have it twice.
bool fits_key(const proto_field& field, const std::string& key) {
  if (field.cpp_type() == proto_field::CPPTYPE_STRING) return true;
  if (field.cpp_type() == proto_field::CPPTYPE_BOOL) return key == "true" || key == "false";
  const std::size_t first = key.starts_with('-') ? 1 : 0;
  return key.find_first_not_of("0123456789", first) == std::string::npos && (key == "0" || key[first] != '0') &&
         fits_scalar(field, {.is = json_value::kind::string, .text = key});
}

class protobuf_json_check {
 public:
  explicit protobuf_json_check(protobuf_fields& fields) : fields_(fields) {}

  void check_message(const pb::Descriptor& type, const json_value& value, int depth) {
    check_message_depth(depth);
    if (!has_own_json(type)) return check_members(type, value, depth, false);
    if (is_wrapper(type)) return check_single(*type.field(0), value, depth);
    const std::string name = well_known_name(type);
    if (name == "Any") return check_any(type, value, depth);
    const auto wanted = name == "Struct"      ? json_kind::object
                        : name == "ListValue" ? json_kind::array
                                              : json_kind::string;
    // Newer converters take February 30 for a day in March.
    if ((name != "Value" && value.is != wanted) || (name == "Timestamp" && !parse_iso_time(value.text)))
      expected("the JSON form of " + std::string(type.full_name()), value);
  }

 private:
  using json_kind = json_value::kind;

  [[noreturn]] void fail(const std::string& why) const { throw schema_error(path_.describe(why)); }
  [[noreturn]] void expected(const std::string& what, const json_value& value) const {
    fail("expected " + what + (value.raw.size() <= 40 ? ", but found " + std::string(value.raw) : ""));
  }

  void check_any(const pb::Descriptor& any, const json_value& value, int depth) {
    if (value.is == json_kind::object && value.items.empty()) return;
    const pb::Descriptor* const type = type_in_any(any, std::string(value.text_of("@type")));
    if (!type) expected(R"(an object whose "@type" names a message of the schema)", value);
    if (!has_own_json(*type)) return check_members(*type, value, depth + 1, true);
    const json_value* const inner = value.find("value");
    if (!inner || value.items.size() != 2) expected(R"(an object with "@type" and "value")", value);
    check_message(*type, *inner, depth + 1);
  }

  void check_members(const pb::Descriptor& type, const json_value& value, int depth, bool is_in_any) {
    if (value.is != json_kind::object) expected("an object (" + std::string(type.full_name()) + ")", value);
    std::unordered_set<const void*> given;
    for (const json_value& member : value.items) {
      if (is_in_any && member.name == "@type") continue;
      const field_path::step inside(path_, member.name);
      const proto_field* const field = fields_.find(type, member.name);
      if (!field) fail(std::string(type.full_name()) + " has no such field");
      if (!given.insert(field).second) fail("it is also given under its other name");
      if (member.is == json_kind::null && !holds_null(*field)) continue;
      if (const auto* const oneof = field->containing_oneof(); oneof && !given.insert(oneof).second)
        fail("another field of the oneof " + std::string(oneof->name()) + " is also set");
      field->is_repeated() ? check_items(*field, member, depth) : check_single(*field, member, depth);
    }
  }

  void check_items(const proto_field& field, const json_value& value, int depth) {
    const bool is_map = field.is_map();
    if (value.is != (is_map ? json_kind::object : json_kind::array)) expected(is_map ? "an object" : "an array", value);
    for (std::size_t at = 0; at < value.items.size(); ++at) {
      const json_value& item = value.items[at];
      const field_path::step inside = is_map ? field_path::step(path_, item.name) : field_path::step(path_, at);
      if (const proto_field* const key = is_map ? field.message_type()->field(0) : nullptr;
          key && !fits_key(*key, item.name))
        fail("the key is not of type " + std::string(key->type_name()));
      check_single(is_map ? *field.message_type()->field(1) : field, item, depth);
    }
  }

  void check_single(const proto_field& field, const json_value& value, int depth) {
    if (field.type() == proto_field::TYPE_GROUP) fail("groups are not supported");
    if (field.message_type()) return check_message(*field.message_type(), value, depth + 1);
    if (fits_scalar(field, value)) return;
    expected("a value of type " +
                 (field.enum_type() ? std::string(field.enum_type()->full_name()) : std::string(field.type_name())),
             value);
  }

  protobuf_fields& fields_;
  field_path path_;
};

class omission_search {
 public:
  explicit omission_search(pb::MessageFactory& factory) : factory_(factory) {}

  [[nodiscard]] bool has_found() const noexcept { return has_found_; }

  void search(const pb::Message& message, int depth) {
    check_message_depth(depth);
    const pb::Reflection& access = *message.GetReflection();
    has_found_ = has_found_ || !access.GetUnknownFields(message).empty();
    std::vector<const proto_field*> fields;
    access.ListFields(message, &fields);
    for (const proto_field* const field : fields) {
      has_found_ = has_found_ || field->is_extension();
      if (field->type() == proto_field::TYPE_GROUP) throw schema_error("Protobuf groups are not supported");
      if (!field->is_repeated()) search_field(message, *field, -1, depth);
      for (int at = 0; field->is_repeated() && at < access.FieldSize(message, field); ++at)
        search_field(message, *field, at, depth);
    }
    if (well_known_name(*message.GetDescriptor()) == "Any") search_any(message, depth);
  }

 private:
  /// `index` is -1 unless the field is repeated.
  void search_field(const pb::Message& message, const proto_field& field, int index, int depth) {
    const pb::Reflection& access = *message.GetReflection();
    if (field.message_type()) {
      const int levels = field.is_map() ? 0 : 1;
      search(index < 0 ? access.GetMessage(message, &field) : access.GetRepeatedMessage(message, &field, index),
             depth + levels);
    } else if (field.type() == proto_field::TYPE_STRING) {
      if (!is_utf8(index < 0 ? access.GetString(message, &field) : access.GetRepeatedString(message, &field, index)))
        throw schema_error("a string is not UTF-8");
    }
  }

  void search_any(const pb::Message& any, int depth) {
    const auto text_of = [&any](int field) {
      return any.GetReflection()->GetString(any, any.GetDescriptor()->field(field));
    };
    const pb::Descriptor* const type = type_in_any(*any.GetDescriptor(), text_of(0));
    // protobuf_json reports an unknown type.
    if (!type) return;
    const std::unique_ptr<pb::Message> inner(factory_.GetPrototype(type)->New());
    if (!inner->ParsePartialFromString(text_of(1))) throw schema_error("an Any does not contain its type");
    search(*inner, depth + 1);
  }

  pb::MessageFactory& factory_;
  bool has_found_ = false;
};

}  // namespace

const proto_field* protobuf_fields::find(const pb::Descriptor& type, std::string_view name) {
  auto& known = indexes_[&type];
  if (known.empty()) {
    // A JSON name takes precedence over the name of another field.
    for (int at = 0; at < type.field_count(); ++at) known.emplace(type.field(at)->json_name(), at);
    for (int at = 0; at < type.field_count(); ++at) known.emplace(declared_name(*type.field(at)), at);
  }
  const auto found = known.find(name);
  return found == known.end() ? nullptr : type.field(found->second);
}

const pb::Descriptor* type_in_any(const pb::Descriptor& any, const std::string& url) {
  return any.file()->pool()->FindMessageTypeByName(url.substr(url.rfind('/') + 1));
}

bool has_own_json(const pb::Descriptor& type) {
  constexpr std::string_view names[] = {"Any", "Duration", "FieldMask", "ListValue", "Struct", "Timestamp", "Value"};
  return is_wrapper(type) || std::ranges::count(names, well_known_name(type)) > 0;
}

bool holds_null(const pb::FieldDescriptor& field) {
  return !field.is_repeated() &&
         ((field.enum_type() && field.enum_type()->full_name() == "google.protobuf.NullValue") ||
          (field.message_type() && field.message_type()->full_name() == "google.protobuf.Value"));
}

void check_protobuf_json(const pb::Descriptor& type, const json_value& value, protobuf_fields& fields) {
  protobuf_json_check(fields).check_message(type, value, 1);
}

bool has_omitted_fields(const pb::Message& message, pb::MessageFactory& factory) {
  omission_search omissions(factory);
  omissions.search(message, 1);
  return omissions.has_found();
}

}  // namespace kafka::cli
