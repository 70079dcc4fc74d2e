// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/protobuf_json.hpp"

#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/syntax/base64.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/schemas/json.hpp"
#include "cli/text/json_text.hpp"

namespace kafka::cli {
namespace {

namespace pb = google::protobuf;

constexpr const char* type_prefix = "type.googleapis.com";

std::string url_of(const pb::Descriptor& type) {
  return type_prefix + ('/' + std::string(type.full_name()));
}

bool is_any(const pb::Descriptor& type) {
  return type.full_name() == "google.protobuf.Any";
}

/// An empty message of the type that the URL names.
std::unique_ptr<pb::Message> content_of_any(const pb::Message& any, const std::string& url) {
  const pb::Descriptor* const type = type_in_any(*any.GetDescriptor(), url);
  if (!type) throw schema_error("a google.protobuf.Any has no JSON form", "the schema lacks the type " + url);
  return std::unique_ptr<pb::Message>(any.GetReflection()->GetMessageFactory()->GetPrototype(type)->New());
}

/// The converter escapes these characters for HTML, which would hide them from --grep.
void append_with_angle_brackets(std::string& out, std::string_view json) {
  for (std::size_t escape = 0; (escape = json.find('\\')) != std::string_view::npos;) {
    const std::string_view rest = json.substr(escape);
    const bool is_bracket = rest.starts_with("\\u003c") || rest.starts_with("\\u003e");
    out += json.substr(0, is_bracket ? escape : escape + 2);
    if (is_bracket) out += rest[5] == 'c' ? '<' : '>';
    json.remove_prefix(escape + (is_bracket ? 6 : 2));
  }
  out += json;
}

/// Like the converter: with 6 or 15 digits if they identify the number, and otherwise with 9 or 17.
template <class Real>
void append_proto_real(std::string& out, Real value) {
  if (!std::isfinite(value)) {
    out += std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")";
    return;
  }
  using limits = std::numeric_limits<Real>;
  char text[32];
  const auto print = [&](int digits) {
    *std::to_chars(text, text + sizeof text - 1, value, std::chars_format::general, digits).ptr = '\0';
  };
  print(limits::digits10);
  if constexpr (std::is_same_v<Real, float>) {
    if (std::fpclassify(value) == FP_SUBNORMAL || std::strtof(text, nullptr) != value) print(limits::max_digits10);
  } else {
    if (std::strtod(text, nullptr) != value) print(limits::max_digits10);
  }
  out += text;
}

void append_proto_enum(std::string& out, const pb::EnumDescriptor& type, int number) {
  if (type.full_name() == "google.protobuf.NullValue") {
    out += "null";
  } else if (const pb::EnumValueDescriptor* const known = type.FindValueByNumber(number)) {
    out.append("\"").append(known->name()).append("\"");
  } else {
    append_json(out, std::int64_t{number});
  }
}

/// The converter escapes invisible characters, and those that some programs take for the end of a line.
void append_proto_string(std::string& out, std::string_view text) {
  constexpr std::pair<char32_t, char32_t> escaped[] = {
      {0x7F, 0x9F},     {0xAD, 0xAD},     {0x600, 0x603},     {0x6DD, 0x6DD},     {0x70F, 0x70F},
      {0x17B4, 0x17B5}, {0x200B, 0x200F}, {0x2028, 0x202E},   {0x2060, 0x2064},   {0x206A, 0x206F},
      {0xFEFF, 0xFEFF}, {0xFFF9, 0xFFFB}, {0x1D173, 0x1D17A}, {0xE0001, 0xE0001}, {0xE0020, 0xE007F}};
  if (std::ranges::all_of(text, [](char one) { return static_cast<unsigned char>(one) < 0x7F; }))
    return append_json(out, bytes_view(text));
  const auto append_unit = [&out](char32_t unit) {
    out += "\\u";
    for (const unsigned shift : {12U, 8U, 4U, 0U}) out += hex_digit(unit >> shift);
  };
  std::string json;
  append_json(json, bytes_view(text));
  for (std::string_view rest = json; !rest.empty();) {
    const std::string_view before = rest;
    const char32_t one = take_code_point(rest);
    const auto* const range = std::ranges::partition_point(escaped, [one](auto each) { return each.second < one; });
    if (range == std::end(escaped) || one < range->first) {
      out += before.substr(0, before.size() - rest.size());
    } else if (one < 0x10000) {
      append_unit(one);
    } else {
      append_unit(0xD800 + ((one - 0x10000) >> 10U));
      append_unit(0xDC00 + (one & 0x3FFU));
    }
  }
}

/// The text is an integer of this type, in any notation.
template <class Integer>
Integer proto_integer_of(std::string_view text) {
  const exact_number number = exact_number::parse(text).value_or(exact_number());
  const std::string plain =
      (number.is_negative ? "-0" : "0") + number.digits + std::string(static_cast<std::size_t>(number.exponent), '0');
  Integer out = 0;
  std::from_chars(plain.data(), plain.data() + plain.size(), out);
  return out;
}

/// Like the converter, this rounds to a double first.
float proto_float_of(const std::string& text) {
  const double wide = std::strtod(text.c_str(), nullptr);
  return std::abs(wide) <= double{std::numeric_limits<float>::max()} ? static_cast<float>(wide)
                                                                     : std::strtof(text.c_str(), nullptr);
}

}  // namespace

protobuf_json::protobuf_json(const pb::DescriptorPool& pool)
    : types_(pb::util::NewTypeResolverForDescriptorPool(type_prefix, &pool)) {}

void protobuf_json::parse(const json_value& value, pb::Message& out) {
  check_protobuf_json(*out.GetDescriptor(), value, fields_);
  out.Clear();
  fill(out, value);
}

void protobuf_json::fill(pb::Message& message, const json_value& value) {
  const pb::Descriptor& type = *message.GetDescriptor();
  if (is_any(type)) return fill_any(message, value);
  if (has_own_json(type)) {
    std::string bytes;
    const auto status = pb::util::JsonToBinaryString(types_.get(), url_of(type), std::string(value.raw), &bytes);
    if (!status.ok() || !message.ParsePartialFromString(bytes))
      throw schema_error("not a valid " + std::string(type.full_name()), std::string(status.message()));
    return;
  }
  for (const json_value& member : value.items) {
    const pb::FieldDescriptor* const known = fields_.find(type, member.name);
    if (!known) continue;  // the "@type" of an Any
    const pb::FieldDescriptor& field = *known;
    if (member.is == json_value::kind::null && !holds_null(field)) continue;
    if (!field.is_repeated()) {
      put(message, field, member);
      continue;
    }
    for (const json_value& item : member.items) {
      if (!field.is_map()) {
        put(message, field, item);
        continue;
      }
      pb::Message& entry = *message.GetReflection()->AddMessage(&message, &field);
      put(entry, *field.message_type()->field(0), {.is = json_value::kind::string, .text = item.name});
      put(entry, *field.message_type()->field(1), item);
    }
  }
}

void protobuf_json::fill_any(pb::Message& any, const json_value& value) {
  if (value.items.empty()) return;
  const std::string url(value.text_of("@type"));
  const std::unique_ptr<pb::Message> content = content_of_any(any, url);
  fill(*content, has_own_json(*content->GetDescriptor()) ? *value.find("value") : value);
  if (!content->IsInitialized())
    throw schema_error("field " + content->InitializationErrorString() + " of an Any: it is missing");
  any.GetReflection()->SetString(&any, any.GetDescriptor()->field(0), url);
  any.GetReflection()->SetString(&any, any.GetDescriptor()->field(1), content->SerializeAsString());
}

/// Sets a field, or adds to a repeated one.
void protobuf_json::put(pb::Message& message, const pb::FieldDescriptor& field, const json_value& value) {
  using reflection = pb::Reflection;
  const reflection& access = *message.GetReflection();
  if (field.message_type())
    return fill(field.is_repeated() ? *access.AddMessage(&message, &field) : *access.MutableMessage(&message, &field),
                value);
  const auto set = [&](auto single, auto repeated, auto content) {
    (access.*(field.is_repeated() ? repeated : single))(&message, &field, content);
  };
  const bool is_string = value.is == json_value::kind::string;
  std::string text = is_string ? value.text : std::string(value.raw);
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_INT32:
      return set(&reflection::SetInt32, &reflection::AddInt32, proto_integer_of<std::int32_t>(text));
    case pb::FieldDescriptor::CPPTYPE_UINT32:
      return set(&reflection::SetUInt32, &reflection::AddUInt32, proto_integer_of<std::uint32_t>(text));
    case pb::FieldDescriptor::CPPTYPE_INT64:
      return set(&reflection::SetInt64, &reflection::AddInt64, proto_integer_of<std::int64_t>(text));
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return set(&reflection::SetUInt64, &reflection::AddUInt64, proto_integer_of<std::uint64_t>(text));
    case pb::FieldDescriptor::CPPTYPE_FLOAT:
      return set(&reflection::SetFloat, &reflection::AddFloat, proto_float_of(text));
    case pb::FieldDescriptor::CPPTYPE_DOUBLE:
      return set(&reflection::SetDouble, &reflection::AddDouble, std::strtod(text.c_str(), nullptr));
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return set(&reflection::SetBool, &reflection::AddBool, text == "true");
    case pb::FieldDescriptor::CPPTYPE_ENUM:
      return set(&reflection::SetEnumValue, &reflection::AddEnumValue,
                 is_string ? field.enum_type()->FindValueByName(text)->number() : proto_integer_of<std::int32_t>(text));
    default:
      break;
  }
  if (field.type() == pb::FieldDescriptor::TYPE_BYTES) {
    text.clear();
    (void)decode_any_base64(value.text, text);
  }
  field.is_repeated() ? access.AddString(&message, &field, std::move(text))
                      : access.SetString(&message, &field, std::move(text));
}

void protobuf_json::append(std::string& out, const pb::Message& message, std::span<const std::string> only) {
  only_ = only;
  if (is_any(*message.GetDescriptor())) return append_any(out, message);
  if (has_own_json(*message.GetDescriptor())) return append_well_known(out, message);
  append_members(out += '{', message);
}

void protobuf_json::append_any(std::string& out, const pb::Message& any) {
  const std::string url = any.GetReflection()->GetString(any, any.GetDescriptor()->field(0));
  const std::string bytes = any.GetReflection()->GetString(any, any.GetDescriptor()->field(1));
  if (url.empty() && bytes.empty()) {
    out += "{}";
    return;
  }
  const std::unique_ptr<pb::Message> content = content_of_any(any, url);
  if (!content->ParsePartialFromString(bytes)) throw schema_error("an Any does not contain its type");
  append_proto_string(out += R"({"@type":)", url);
  if (!has_own_json(*content->GetDescriptor())) return append_members(out, *content);
  append(out += R"(,"value":)", *content, only_);
  out += '}';
}

void protobuf_json::append_members(std::string& out, const pb::Message& message) {
  const std::span<const std::string> only = only_;
  std::vector<const pb::FieldDescriptor*> fields;
  if (only.empty()) message.GetReflection()->ListFields(message, &fields);
  for (std::size_t at = 0; at < std::max(fields.size(), only.size()); ++at) {
    const pb::FieldDescriptor* const field =
        only.empty() ? fields[at] : fields_.find(*message.GetDescriptor(), only[at]);
    if (!field || field->is_extension()) continue;
    if (!only.empty() && field->has_presence() && !message.GetReflection()->HasField(message, field)) continue;
    if (out.back() != '{') out += ',';
    append_json(out, bytes_view(field->json_name()));
    out += ':';
    append_field(out, message, *field);
  }
  out += '}';
}

void protobuf_json::append_well_known(std::string& out, const pb::Message& message) {
  const pb::Descriptor& type = *message.GetDescriptor();
  std::string text;
  const auto status =
      pb::util::BinaryToJsonString(types_.get(), url_of(type), message.SerializePartialAsString(), &text);
  if (!status.ok())
    throw schema_error("a " + std::string(type.full_name()) + " has no JSON form", std::string(status.message()));
  std::string compact;
  // The converter prints nothing for a Value without a kind.
  append_compact_json(compact, text.empty() ? "null" : std::string_view(text));
  append_with_angle_brackets(out, compact);
}

void protobuf_json::append_field(std::string& out, const pb::Message& message, const pb::FieldDescriptor& field) {
  if (!field.is_repeated()) return append_value(out, message, field, -1);
  const pb::Reflection& access = *message.GetReflection();
  out += field.is_map() ? '{' : '[';
  for (int at = 0, count = access.FieldSize(message, &field); at < count; ++at) {
    if (at > 0) out += ',';
    if (!field.is_map()) {
      append_value(out, message, field, at);
      continue;
    }
    const pb::Message& entry = access.GetRepeatedMessage(message, &field, at);
    const std::size_t key = out.size();
    append_value(out, entry, *field.message_type()->field(0), -1);
    if (out[key] != '"') out.insert(key, 1, '"').push_back('"');
    out += ':';
    append_value(out, entry, *field.message_type()->field(1), -1);
  }
  out += field.is_map() ? '}' : ']';
}

/// `index` is -1 unless the field is repeated.
void protobuf_json::append_value(std::string& out, const pb::Message& message, const pb::FieldDescriptor& field,
                                 int index) {
  using reflection = pb::Reflection;
  const reflection& access = *message.GetReflection();
  const auto get = [&](auto single, auto repeated) {
    return index < 0 ? (access.*single)(message, &field) : (access.*repeated)(message, &field, index);
  };
  const auto append_quoted = [&out](auto number) { out.append("\"").append(std::to_string(number)).append("\""); };
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_INT32:
      return append_json(out, std::int64_t{get(&reflection::GetInt32, &reflection::GetRepeatedInt32)});
    case pb::FieldDescriptor::CPPTYPE_UINT32:
      return append_json(out, std::int64_t{get(&reflection::GetUInt32, &reflection::GetRepeatedUInt32)});
    case pb::FieldDescriptor::CPPTYPE_INT64:
      return append_quoted(get(&reflection::GetInt64, &reflection::GetRepeatedInt64));
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return append_quoted(get(&reflection::GetUInt64, &reflection::GetRepeatedUInt64));
    case pb::FieldDescriptor::CPPTYPE_FLOAT:
      return append_proto_real(out, get(&reflection::GetFloat, &reflection::GetRepeatedFloat));
    case pb::FieldDescriptor::CPPTYPE_DOUBLE:
      return append_proto_real(out, get(&reflection::GetDouble, &reflection::GetRepeatedDouble));
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      out += get(&reflection::GetBool, &reflection::GetRepeatedBool) ? "true" : "false";
      return;
    case pb::FieldDescriptor::CPPTYPE_ENUM:
      return append_proto_enum(out, *field.enum_type(),
                               get(&reflection::GetEnumValue, &reflection::GetRepeatedEnumValue));
    case pb::FieldDescriptor::CPPTYPE_MESSAGE:
      return append(out,
                    index < 0 ? access.GetMessage(message, &field) : access.GetRepeatedMessage(message, &field, index),
                    only_);
    case pb::FieldDescriptor::CPPTYPE_STRING:
      break;
  }
  const std::string bytes = get(&reflection::GetString, &reflection::GetRepeatedString);
  if (field.type() == pb::FieldDescriptor::TYPE_STRING) return append_proto_string(out, bytes);
  out += '"';
  append_base64(out, bytes);
  out += '"';
}

}  // namespace kafka::cli
