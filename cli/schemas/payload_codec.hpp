// SPDX-License-Identifier: Apache-2.0
// Converts between JSON and the payloads of Avro, Protobuf and JSON Schema. Nothing here is thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/registry.hpp>

#include "cli/schemas/json.hpp"

namespace kafka::cli {

/// For one type. The functions throw schema_error; `out` may then have gained any bytes.
class payload_codec {
 public:
  payload_codec() = default;
  payload_codec(const payload_codec&) = delete;
  payload_codec& operator=(const payload_codec&) = delete;
  virtual ~payload_codec() = default;

  /// Appends JSON without line breaks. Returns false if that omits fields that the schema does not have. For a key, it
  /// keeps even those differences between Avro values that only their bytes show.
  virtual bool decode(std::string_view payload, bool is_key, std::string& out) = 0;
  virtual void encode(const json_value& value, std::string& out) = 0;
  /// If decode() omits default values: appends its last result with them, but only fields with these names.
  virtual void append_with_defaults(std::span<const std::string> /*names*/, std::string& /*out*/) const {}

  /// Only for Protobuf: the full name of the message, and its path for frames.
  std::string message;
  std::vector<std::int32_t> message_indexes;
  /// Whether the path depends on how the entries of maps are counted.
  bool follows_map = false;
};

/// A schema with its references. A Protobuf schema has a codec for each message; the others have only one.
/// The functions throw schema_error, and their results live as long as this object.
class compiled_schema {
 public:
  compiled_schema() = default;
  compiled_schema(const compiled_schema&) = delete;
  compiled_schema& operator=(const compiled_schema&) = delete;
  virtual ~compiled_schema() = default;

  [[nodiscard]] virtual payload_codec& at(std::span<const std::int32_t> message_indexes) = 0;
  /// The name of another message that a writer can mean by these indexes, or else empty.
  [[nodiscard]] virtual std::string_view other_message_at(std::span<const std::int32_t> /*message_indexes*/) const {
    return {};
  }
  /// The package may be omitted. Empty: the first message.
  [[nodiscard]] virtual payload_codec& named(std::string_view message) = 0;

  /// A hash of the texts of the schema and its references. Users store it in the output of `consume --json`, so its
  /// definition must not change.
  std::string hash;
  /// No codec runs them.
  std::vector<registry::schema_rule> rules;
};

/// For messages: `the rule "hide" (ENCRYPT)`.
[[nodiscard]] std::string describe_rule(const registry::schema_rule& rule);

/// The names and types of the rules that change data when it is written; empty if there are none. A checksum that users
/// store covers this text, so its definition must not change.
[[nodiscard]] std::string transforms_of(const compiled_schema& schema);

/// Throws schema_error.
[[nodiscard]] std::unique_ptr<compiled_schema> compile_schema(const registry::schema_ptr& source);

}  // namespace kafka::cli
