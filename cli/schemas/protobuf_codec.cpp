// SPDX-License-Identifier: Apache-2.0
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>

#include <algorithm>
#include <map>

#include <kafka/protobuf_outline.hpp>

#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf.hpp"
#include "cli/schemas/protobuf_checks.hpp"
#include "cli/schemas/protobuf_files.hpp"
#include "cli/schemas/protobuf_json.hpp"

namespace kafka::cli {
namespace {

namespace pb = google::protobuf;

class message_codec final : public payload_codec {
 public:
  message_codec(const pb::Descriptor& type, pb::DynamicMessageFactory& factory, protobuf_json& json)
      : factory_(factory), parsed_(factory.GetPrototype(&type)->New()), json_(json) {}

  bool decode(std::string_view payload, bool /*is_key*/, std::string& out) override {
    if (!parsed_->ParsePartialFromArray(payload.data(), static_cast<int>(payload.size())))
      throw schema_error("the payload is not a valid " + message);
    const bool is_complete = !has_omitted_fields(*parsed_, factory_);
    json_.append(out, *parsed_);
    return is_complete;
  }

  void append_with_defaults(std::span<const std::string> names, std::string& out) const override {
    json_.append(out, *parsed_, names);
  }

  void encode(const json_value& value, std::string& out) override {
    json_.parse(value, *parsed_);
    if (!parsed_->IsInitialized())
      throw schema_error("field " + parsed_->InitializationErrorString() + ": it is missing");
    // The message keeps such a number as an unknown field.
    if (has_omitted_fields(*parsed_, factory_)) throw schema_error("a number is not a value of its closed enum");
    if (!parsed_->AppendToString(&out)) throw schema_error("the " + message + " is too large");
  }

 private:
  pb::DynamicMessageFactory& factory_;
  std::unique_ptr<pb::Message> parsed_;
  protobuf_json& json_;
};

/// A file that only passes on another one has that file's messages.
const pb::FileDescriptor& file_with_messages(const pb::FileDescriptor& file) {
  const bool passes_on = file.message_type_count() == 0 && file.public_dependency_count() == 1;
  return passes_on ? file_with_messages(*file.public_dependency(0)) : file;
}

/// The text that declares the messages of `file`, which is the schema or one of its imports.
const std::string& text_of_file(const registry::registered_schema& source, const pb::FileDescriptor& file) {
  const auto found = std::ranges::find_if(source.dependencies, [&](const registry::resolved_reference& each) {
    return each.reference.name == file.name();
  });
  return (found == source.dependencies.end() ? source.schema : found->schema).text;
}

class protobuf_schema final : public compiled_schema {
 public:
  explicit protobuf_schema(const registry::registered_schema& source)
      : file_(file_with_messages(build_proto_file(pool_, source, &nesting_))),
        declared_(nesting_.file(std::string(file_.name()))),
        shows_entries_(shows_map_entries(text_of_file(source, file_))) {}

  payload_codec& at(std::span<const std::int32_t> indexes) override {
    const declared_message* const found = client::message_to_read(declared_, indexes, shows_entries_);
    if (!found) throw schema_error("the frame names a message that the schema does not have");
    return codec_of(*found);
  }

  [[nodiscard]] std::string_view other_message_at(std::span<const std::int32_t> indexes) const override {
    if (indexes.size() < 2) return {};
    const declared_message* const chosen = client::message_at(declared_, indexes, shows_entries_);
    const declared_message* const other = client::message_at(declared_, indexes, !shows_entries_);
    return chosen && other && other != chosen ? other->name : std::string_view();
  }

  payload_codec& named(std::string_view message) override {
    if (message.empty()) return at(std::vector{0});
    const declared_message* found = nesting_.find(declared_.name + '.' + std::string(message));
    if (!found) found = nesting_.find(message.substr(message.starts_with('.') ? 1 : 0));
    if (found && type_of(*found).file() == &file_ && !found->is_map_entry) return codec_of(*found);
    std::string known;
    for (int at = 0; at < std::min(file_.message_type_count(), 20); ++at)
      known.append(at == 0 ? "; it has " : ", ").append(file_.message_type(at)->name());
    throw schema_error("the schema has no message " + std::string(message) + known);
  }

 private:
  [[nodiscard]] const pb::Descriptor& type_of(const declared_message& message) const {
    return *pool_.FindMessageTypeByName(message.built_name);
  }

  payload_codec& codec_of(const declared_message& message) {
    if (const auto known = codecs_.find(&message); known != codecs_.end()) return known->second;
    message_codec& out = codecs_.try_emplace(&message, type_of(message), factory_, json_).first->second;
    out.message = message.name;
    out.message_indexes = client::message_indexes_of(message, shows_entries_);
    out.follows_map = out.message_indexes != client::message_indexes_of(message, !shows_entries_);
    return out;
  }

  pb::DescriptorPool pool_;
  message_nesting nesting_;
  const pb::FileDescriptor& file_;
  const declared_message& declared_;
  pb::DynamicMessageFactory factory_{&pool_};
  protobuf_json json_{pool_};
  bool shows_entries_;
  std::map<const declared_message*, message_codec> codecs_;
};

}  // namespace

std::unique_ptr<compiled_schema> compile_protobuf(const registry::registered_schema& source) {
  return std::make_unique<protobuf_schema>(source);
}

}  // namespace kafka::cli
