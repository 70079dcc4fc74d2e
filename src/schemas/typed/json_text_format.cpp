// SPDX-License-Identifier: Apache-2.0
// The serde_format of to_json, which reads any Avro or JSON record into a std::string.
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/serde_core.hpp>

#include "schemas/avro_reader.hpp"
#include "schemas/json_value.hpp"
#include "schemas/typed/typed_format.hpp"

namespace kafka::schemas {
namespace {

client::serde_format::reader avro_text_reader(const registry::registered_schema& written, bool is_key,
                                              std::string context) {
  const auto types = std::make_shared<avro_schema>();
  const avro_type& root = types->add_with_references(written);
  return guarded_reader(std::move(context), [types, &root, is_key](std::string_view payload, void* to) {
    append_avro_payload_as_json(*static_cast<std::string*>(to), root, payload, is_key);
  });
}

client::serde_format::reader text_reader(const registry::registered_schema& written, bool is_key, std::string context) {
  if (written.schema.type == registry::schema_type::avro) return avro_text_reader(written, is_key, std::move(context));
  if (written.schema.type != registry::schema_type::json)
    reject(client_errc::unsupported_feature, "to_json does not convert Protobuf; use protobuf_serde");
  return guarded_reader(std::move(context), [](std::string_view payload, void* to) {
    append_compact_json(*static_cast<std::string*>(to), payload);
  });
}

}  // namespace
}  // namespace kafka::schemas

kafka::client::serde_format kafka::client::json_text_format(bool is_key) {
  serde_format out{.serde_name = "to_json", .type_name = "Avro or JSON", .reads_any_type = true};
  out.make_reader = [is_key](const registry::schema_ptr& written, error& failure) -> serde_format::reader {
    const std::string context = schemas::reading_context("JSON text", *written);
    try {
      return schemas::text_reader(*written, is_key, context);
    } catch (...) {
      failure = schemas::caught_error(client_errc::unsupported_feature, context);
      return {};
    }
  };
  return out;
}
