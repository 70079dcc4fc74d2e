// SPDX-License-Identifier: Apache-2.0
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <algorithm>
#include <map>

#include "cli/schemas/protobuf.hpp"
#include "cli/schemas/protobuf_checks.hpp"
#include "cli/schemas/protobuf_files.hpp"
#include "cli/schemas/schema_error.hpp"

namespace kafka::cli {
namespace {

namespace pb = google::protobuf;

constexpr const char* type_prefix = "type.googleapis.com";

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

class message_codec final : public payload_codec {
 public:
  message_codec(const pb::Descriptor& type, pb::DynamicMessageFactory& factory, pb::util::TypeResolver& resolver)
      : factory_(factory),
        parsed_(factory.GetPrototype(&type)->New()),
        resolver_(resolver),
        url_(type_prefix + ('/' + std::string(type.full_name()))) {
    message = type.full_name();
  }

  bool decode(std::string_view payload, bool /*is_key*/, std::string& out) override {
    // The converter neither validates nor merges repeated fields, so it gets what the parser has accepted.
    if (!parsed_->ParsePartialFromArray(payload.data(), static_cast<int>(payload.size())))
      throw schema_error("the payload is not a valid " + message);
    const bool is_complete = !has_omitted_fields(*parsed_, factory_);
    bytes_.clear();
    text_.clear();
    if (!parsed_->AppendPartialToString(&bytes_)) throw schema_error("the " + message + " is too large");
    if (const auto status = pb::util::BinaryToJsonString(&resolver_, url_, bytes_, &text_); !status.ok())
      throw schema_error("the " + message + " has no JSON form", std::string(status.message()));
    bytes_.clear();
    append_compact_json(bytes_, text_);
    append_with_angle_brackets(out, bytes_);
    return is_complete;
  }

  void encode(const json_value& value, std::string& out) override {
    check_protobuf_json(*parsed_->GetDescriptor(), value);
    bytes_.clear();
    const auto status = pb::util::JsonToBinaryString(&resolver_, url_, std::string(value.raw), &bytes_);
    if (!status.ok()) throw schema_error("not a valid " + message, std::string(status.message()));
    if (!parsed_->ParsePartialFromString(bytes_)) throw schema_error("not a valid " + message);
    if (!parsed_->IsInitialized())
      throw schema_error("field " + parsed_->InitializationErrorString() + ": it is missing");
    // The parser keeps such a number as an unknown field.
    if (has_omitted_fields(*parsed_, factory_)) throw schema_error("a number is not a value of its closed enum");
    if (!parsed_->AppendToString(&out)) throw schema_error("the " + message + " is too large");
  }

 private:
  pb::DynamicMessageFactory& factory_;
  std::unique_ptr<pb::Message> parsed_;
  pb::util::TypeResolver& resolver_;
  std::string url_;
  std::string bytes_;
  std::string text_;
};

/// A file that only passes on another one has that file's messages.
const pb::FileDescriptor& file_with_messages(const pb::FileDescriptor& file) {
  const bool passes_on = file.message_type_count() == 0 && file.public_dependency_count() == 1;
  return passes_on ? file_with_messages(*file.public_dependency(0)) : file;
}

class protobuf_schema final : public compiled_schema {
 public:
  explicit protobuf_schema(const registry::registered_schema& source)
      : file_(file_with_messages(build_proto_file(pool_, source))),
        resolver_(pb::util::NewTypeResolverForDescriptorPool(type_prefix, &pool_)),
        counts_maps_(shows_map_entries(source.schema.text)) {}

  payload_codec& at(std::span<const std::int32_t> indexes) override {
    // Python's serializer always counts the entries of maps.
    const pb::Descriptor* found = follow(indexes, counts_maps_);
    if (!found) found = follow(indexes, !counts_maps_);
    if (!found) throw schema_error("the frame names a message that the schema does not have");
    return codec_of(*found);
  }

  payload_codec& named(std::string_view message) override {
    if (message.empty()) return at(std::vector{0});
    const pb::Descriptor* found =
        pool_.FindMessageTypeByName(std::string(file_.package()) + '.' + std::string(message));
    if (!found) found = pool_.FindMessageTypeByName(std::string(message.substr(message.starts_with('.') ? 1 : 0)));
    if (found && found->file() == &file_ && !found->options().map_entry()) return codec_of(*found);
    std::string known;
    for (int at = 0; at < std::min(file_.message_type_count(), 20); ++at)
      known.append(at == 0 ? "; it has " : ", ").append(file_.message_type(at)->name());
    throw schema_error("the schema has no message " + std::string(message) + known);
  }

 private:
  [[nodiscard]] const pb::Descriptor* follow(std::span<const std::int32_t> indexes, bool counts_maps) const {
    if (indexes.empty() || indexes[0] >= file_.message_type_count()) return nullptr;
    const pb::Descriptor* out = file_.message_type(indexes[0]);
    for (std::int32_t left : indexes.subspan(1)) {
      int at = 0;
      for (; at < out->nested_type_count(); ++at) {
        if ((counts_maps || !out->nested_type(at)->options().map_entry()) && left-- == 0) break;
      }
      if (at == out->nested_type_count() || out->nested_type(at)->options().map_entry()) return nullptr;
      out = out->nested_type(at);
    }
    return out;
  }

  [[nodiscard]] std::int32_t index_of(const pb::Descriptor& type) const {
    std::int32_t out = type.index();
    for (int at = 0; !counts_maps_ && type.containing_type() && at < type.index(); ++at)
      out -= type.containing_type()->nested_type(at)->options().map_entry() ? 1 : 0;
    return out;
  }

  payload_codec& codec_of(const pb::Descriptor& type) {
    const auto [found, is_new] = codecs_.try_emplace(&type, type, factory_, *resolver_);
    std::vector<std::int32_t>& indexes = found->second.message_indexes;
    for (const pb::Descriptor* each = &type; is_new && each; each = each->containing_type())
      indexes.insert(indexes.begin(), index_of(*each));
    return found->second;
  }

  pb::DescriptorPool pool_;
  const pb::FileDescriptor& file_;
  pb::DynamicMessageFactory factory_{&pool_};
  std::unique_ptr<pb::util::TypeResolver> resolver_;
  /// Whether message indexes count the entry message of a map field. As in Java, they count what the schema shows.
  bool counts_maps_;
  std::map<const pb::Descriptor*, message_codec> codecs_;
};

}  // namespace

std::unique_ptr<compiled_schema> compile_protobuf(const registry::registered_schema& source) {
  return std::make_unique<protobuf_schema>(source);
}

}  // namespace kafka::cli
