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
namespace kafka::client {

template <class T>
class protobuf_format {
 public:
  [[nodiscard]] static serde_format make(const registry::serde_config& settings) {
    error failure;
    if (!settings.schema.empty() || !settings.references.empty())
      failure = {client_errc::invalid_config, "protobuf_serde takes neither serde_config::schema nor references"};
    const auto copy = [](const void* from, void* to, error&) { *static_cast<T*>(to) = *static_cast<const T*>(from); };
    return {.type = registry::schema_type::protobuf,
            .serde_name = "protobuf_serde",
            .type_name = name(),
            .record_name = name(),
            .failure = failure,
            .own_schemas = own_files,
            .make_reader = make_reader,
            .make_writer = make_writer,
            .copy = copy};
  }

 private:
  static std::string name() { return std::string(T::descriptor()->full_name()); }

  static local_schemas own_files() {
    local_schemas out;
    add_file(*T::descriptor()->file(), out);
    return out;
  }

  /// Adds a file after its imports.
  static void add_file(const google::protobuf::FileDescriptor& file, local_schemas& to) {
    registry::schema own{registry::schema_type::protobuf, protobuf_outline::text_of(file)};
    for (int at = 0; at < file.dependency_count(); ++at) {
      const std::string path(file.dependency(at)->name());
      if (path.starts_with("google/protobuf/") || path.starts_with("google/type/") || path.starts_with("confluent/"))
        continue;
      if (std::ranges::none_of(to,
                               [&](const registry::resolved_reference& each) { return each.reference.name == path; }))
        add_file(*file.dependency(at), to);
      own.references.push_back({path, path});
    }
    to.push_back({{std::string(file.name()), std::string(file.name())}, std::move(own)});
  }

  static serde_format::writer make_writer(const registry::schema_ptr& own, error& problem) {
    const std::vector<std::int32_t> indexes = protobuf_outline(*own).indexes_of(name());
    if (indexes.empty())
      problem = {client_errc::invalid_config, "schema " + std::to_string(own->id) + " has no message " + name()};
    std::string prefix;
    registry::append_frame(prefix, {own->id}, indexes);
    return [prefix](const void* from, error& failure) {
      const T& message = *static_cast<const T*>(from);
      std::string out = prefix;
      if (!message.IsInitialized()) {
        failure = {client_errc::invalid_argument,
                   name() + " lacks required fields: " + message.InitializationErrorString()};
      } else if (!message.AppendPartialToString(&out)) {
        failure = {client_errc::record_too_large, name() + " is larger than 2 GiB"};
      }
      if (failure) out.clear();
      return out;
    };
  }

  static serde_format::reader make_reader(const registry::schema_ptr& written, error& /*failure*/) {
    return [outline = std::make_shared<const protobuf_outline>(*written), own = name()](registry::frame from, void* to,
                                                                                        error& failure) {
      const auto reject = [&](client_errc code, const std::string& found) {
        failure = unexpected_record(code, own, found);
      };
      std::array<std::int32_t, registry::message_indexes_max> room;
      const auto indexes = kafka::client::take_message_indexes(from, room);
      if (indexes.empty()) return reject(client_errc::malformed_record, "malformed message indexes");
      const protobuf_outline::message* const found = outline->at(indexes);
      if (!found)
        return reject(client_errc::malformed_record, "a message that schema " + from.id.str() + " does not have");
      if (!found->has_full_name(own))
        return reject(client_errc::incompatible_record, found->full_name() + " of schema " + from.id.str());
      T& out = *static_cast<T*>(to);
      const std::string_view payload = from.payload;
      if (payload.size() > INT_MAX || !out.ParsePartialFromArray(payload.data(), static_cast<int>(payload.size())))
        return reject(client_errc::malformed_record, "a malformed payload");
      if (!out.IsInitialized())
        reject(client_errc::incompatible_record, "one without the required fields " + out.InitializationErrorString());
    };
  }
};

}  // namespace kafka::client

namespace kafka::registry {

/// Converts between the generated message type T and keys or values, with the calls of basic_serde. It reads a message
/// with T's full name, in any version of its schema.
///
/// The schema is the .proto file that defines T. Each import has its path as its subject, except those below
/// `google/protobuf/`, `google/type/` and `confluent/`, which registries have built in. serialize fails with
/// invalid_argument if a required field is not set. With serde_config::use_latest, it checks only that the latest
/// version has a message with T's name.
template <class T>
class protobuf_serde : public basic_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit protobuf_serde(client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_serde<T>(schemas, settings, kafka::client::protobuf_format<T>::make(settings)) {}
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
