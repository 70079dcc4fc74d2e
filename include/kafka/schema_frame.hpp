// SPDX-License-Identifier: Apache-2.0
// How a record names the schema of its key or value, in the format of Confluent's serializers. These functions do no
// IO and are thread-safe. Link against asio_kafka::registry.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
/// The client for schema registries. It finds and registers schemas, but does not decode or encode payloads.
namespace kafka::registry {

/// Identifies a schema by its number or by its GUID. The GUID is used if it is not zero.
struct schema_id {
  std::int32_t number = -1;
  uuid guid = {};

  /// The number, or the GUID as 36 characters with hyphens.
  [[nodiscard]] std::string str() const;
  /// The inverse of str(). Empty if `text` is neither a number from 0 to 2^31 - 1 nor a GUID.
  [[nodiscard]] static std::optional<schema_id> parse(std::string_view text) noexcept;

  friend constexpr auto operator<=>(const schema_id&, const schema_id&) noexcept = default;
};

/// The record headers that can hold a schema id instead of the key or value itself. If a record has the same header
/// several times, the last one counts.
inline constexpr std::string_view key_schema_header = "__key_schema_id";
inline constexpr std::string_view value_schema_header = "__value_schema_id";

/// A key or value, split into its schema id and its payload. Borrows from the record.
struct frame {
  schema_id id = {};
  /// The serialized data. For Protobuf, call take_message_indexes first, which removes the indexes that may precede it.
  std::string_view payload = {};
  /// The bytes that follow the schema id in the record's schema id header. Unset if the id was in front of the payload
  /// instead.
  std::optional<std::string_view> header_rest = {};
};

/// Splits a key or value. `header` is the record's schema id header, if it has one:
/// `read_frame(record.value(), record.headers().find(value_schema_header))`. Empty if `data` is null or has no valid
/// id. Other data can look like a frame, such as a big-endian integer. Allocates no memory.
[[nodiscard]] std::optional<frame> read_frame(bytes_view data KAFKA_BORROWED,
                                              std::optional<bytes_view> header = {}) noexcept;

/// The most message indexes that a frame may have.
inline constexpr std::size_t message_indexes_max = 64;

/// For Protobuf: removes the path to the payload's message type from the frame, and replaces `indexes` with it. {1, 0}
/// is the first nested message of the file's second message. Returns false if the path is malformed or too long.
[[nodiscard]] bool take_message_indexes(frame& from, std::vector<std::int32_t>& indexes);

/// Appends the bytes that precede a payload. The same bytes are the value of a schema id header. For Protobuf, pass the
/// path to the message type; for Avro and JSON Schema, pass none.
void append_frame(std::string& out, const schema_id& id, std::span<const std::int32_t> message_indexes = {});

}  // namespace kafka::registry
KAFKA_END_EXPORTS
