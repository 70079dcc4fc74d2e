// SPDX-License-Identifier: Apache-2.0
// Writes and reads the messages that protoc generates, in the format of Confluent's serializers. Link against
// asio_kafka::registry and Protobuf 3.21 or newer. No other header includes this one.
#pragma once

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/protobuf_outline.hpp>
#include <kafka/record.hpp>
#include <kafka/registry.hpp>
#include <kafka/schema_frame.hpp>
#include <kafka/serde_core.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// Converts between the generated message type T and keys or values. Thread-safe.
///
/// The first serialize, and the first deserialize for each schema id, block while they query the registry. They fail
/// like the calls of registry::client, and a later call tries again. Calls throw kafka::error, or store it in their
/// `error&` and return an empty result.
///
/// The rules of a schema's rule set (see schema_rule) are not run. A schema with a rule for writing, or with one that
/// changes the data when it is read, causes client_errc::unsupported_feature.
template <class T>
class protobuf_serde {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit protobuf_serde(client& schemas KAFKA_BORROWED, serde_config settings = {})
      : core_(schemas, std::move(settings),
              {schema_type::protobuf, "protobuf_serde", name(), own_files, own_indexes, make_outline}) {}

  /// Returns the schema id, the message indexes and the payload. The schema is the .proto file that defines T. Each
  /// import has its path as its subject, except those below `google/protobuf/`, `google/type/` and `confluent/`, which
  /// registries have built in. Besides the registry client's errors, fails with invalid_config without a subject, and
  /// with invalid_argument if a required field is not set.
  [[nodiscard]] std::string serialize(const T& message, const std::stop_token& stop = {}) {
    error failure;
    std::string out = serialize(message, failure, stop);
    kafka::client::throw_if_set(failure);
    return out;
  }
  [[nodiscard]] std::string serialize(const T& message, error& failure, const std::stop_token& stop = {}) {
    failure = {};
    if (!message.IsInitialized()) {
      failure = {client_errc::invalid_argument,
                 name() + " lacks required fields: " + message.InitializationErrorString()};
      return {};
    }
    std::string out = core_.prefix(failure, stop);
    if (!failure && !message.AppendPartialToString(&out))
      failure = {client_errc::record_too_large, name() + " is larger than 2 GiB"};
    if (failure) out.clear();
    return out;
  }

  /// Reads the record's value, which any version of T's schema may have written. Besides the registry client's errors,
  /// fails with invalid_argument if the value is null, has no schema id, is malformed, or is not a Protobuf message
  /// with T's full name.
  [[nodiscard]] T deserialize(const record_view& record, const std::stop_token& stop = {}) {
    error failure;
    T out = deserialize(record, failure, stop);
    kafka::client::throw_if_set(failure);
    return out;
  }
  [[nodiscard]] T deserialize(const record_view& record, error& failure, const std::stop_token& stop = {}) {
    T out = deserialize(record.value(), record.headers().find(value_schema_header), failure, stop);
    if (failure) failure = core::at_record(failure, record);
    return out;
  }

  /// Like the overload for a record, but for any key or value and its schema id header:
  /// `deserialize(record.key(), record.headers().find(key_schema_header))`.
  [[nodiscard]] T deserialize(bytes_view data, std::optional<bytes_view> header, const std::stop_token& stop = {}) {
    error failure;
    T out = deserialize(data, header, failure, stop);
    kafka::client::throw_if_set(failure);
    return out;
  }
  [[nodiscard]] T deserialize(bytes_view data, std::optional<bytes_view> header, error& failure,
                              const std::stop_token& stop = {}) {
    T out;
    failure = {};
    core::opened read = core_.open(data, header, failure, stop);
    if (!failure) failure = check_type(read.frame, *static_cast<const outline*>(read.compiled.get()));
    if (failure) return out;
    const std::string_view payload = read.frame.payload;
    if (payload.size() > INT_MAX || !out.ParsePartialFromArray(payload.data(), static_cast<int>(payload.size()))) {
      failure = core_.mismatch("a malformed payload");
    } else if (!out.IsInitialized()) {
      failure = core_.mismatch("one without the required fields " + out.InitializationErrorString());
    }
    if (failure) out.Clear();
    return out;
  }

 private:
  using core = kafka::client::serde_core;
  using outline = kafka::client::protobuf_outline;

  static std::string name() { return std::string(T::descriptor()->full_name()); }

  static kafka::client::local_schemas own_files() {
    kafka::client::local_schemas out;
    add_file(*T::descriptor()->file(), out);
    return out;
  }

  /// Adds a file after its imports.
  static void add_file(const google::protobuf::FileDescriptor& file, kafka::client::local_schemas& to) {
    schema own{schema_type::protobuf, outline::text_of(file)};
    for (int at = 0; at < file.dependency_count(); ++at) {
      const std::string path(file.dependency(at)->name());
      if (path.starts_with("google/protobuf/") || path.starts_with("google/type/") || path.starts_with("confluent/"))
        continue;
      if (std::ranges::none_of(to, [&](const resolved_reference& each) { return each.reference.name == path; }))
        add_file(*file.dependency(at), to);
      own.references.push_back({path, path});
    }
    to.push_back({{std::string(file.name()), std::string(file.name())}, std::move(own)});
  }

  static std::vector<std::int32_t> own_indexes(const registered_schema& own, error& failure) {
    std::vector<std::int32_t> out = outline(own).indexes_of(name());
    if (out.empty())
      failure = error(errc::unexpected_response, "schema " + std::to_string(own.id) + " has no message " + name());
    return out;
  }

  static std::shared_ptr<const void> make_outline(const registered_schema& written, error& /*failure*/) {
    return std::make_shared<outline>(written);
  }

  /// Removes the message indexes from the frame, and returns an error unless they name T in the writer's schema.
  error check_type(frame& framed, const outline& written) const {
    std::array<std::int32_t, message_indexes_max> room;
    const auto indexes = kafka::client::take_message_indexes(framed, room);
    if (indexes.empty()) return core_.mismatch("malformed message indexes");
    const outline::message* const found = written.at(indexes);
    if (!found) return core_.mismatch("a message that schema " + framed.id.str() + " does not have");
    if (found->has_full_name(core_.type_name())) return {};
    return core_.mismatch(found->full_name() + " of schema " + framed.id.str());
  }

  core core_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
