// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "cli/commands/schemas/schema_options.hpp"
#include "cli/schemas/payload_codec.hpp"
#include "cli/text/records/shown_record.hpp"

namespace kafka::cli {

/// Replaces keys and values that have a schema by their JSON. Leaves the others unchanged, and prints one line for
/// each cause, unless --stop-on-decode-error is given or the registry has failed; see value_failure. Not thread-safe.
class record_decoder {
 public:
  /// What the registry is used for in keys, or in values, that have no schema file.
  enum class registry_use : std::uint8_t {
    none,
    decode,
    /// For a format that produce must not take for plain text.
    decode_for_export,
    /// For a format whose reader may expect the bytes.
    decode_with_notice,
  };
  struct parts {
    registry_use key = registry_use::decode;
    registry_use value = registry_use::decode;
    /// Whether keys are printed or searched.
    bool needs_keys = true;
  };

  /// The options must outlive this. Reads the schema files. Throws usage_error, and what read_schema_files throws.
  record_decoder(const cluster_options& cluster, const schema_options& options, parts from_registry,
                 interrupts& interrupted);

  /// The record's key and value are valid until the next call. Returns false if a signal ended a wait for the registry.
  /// With --stop-on-decode-error, throws std::runtime_error if the record cannot be decoded.
  bool decode(shown_record& record) {
    return (!key_.may_have_schema(record.key, record.headers) || decode(key_, record, record.key, record.key_schema)) &&
           (!value_.may_have_schema(record.value, record.headers) ||
            decode(value_, record, record.value, record.value_schema));
  }

  /// For the last record: the codec that decoded its value, or null.
  [[nodiscard]] const payload_codec* value_codec(const shown_record& record) const noexcept {
    return record.value_schema.starts_with('{') ? value_.described_codec : nullptr;
  }
  /// For the last record: whether it was decoded for an export, and that lacks some of its fields.
  [[nodiscard]] bool lacks_fields(const shown_record& record) const noexcept {
    return (record.exports_key_schema && !key_.is_described_complete) ||
           (record.exports_value_schema && !value_.is_described_complete);
  }
  /// For the last record: the failure of the registry that left its key, or its value, undecoded. Empty if the topic's
  /// earlier records show that it only looks like a schema id, so call these for every record.
  [[nodiscard]] std::string_view key_failure(const shown_record& record) {
    return failure_of(key_, record, record.key, record.key_schema);
  }
  [[nodiscard]] std::string_view value_failure(const shown_record& record) {
    return failure_of(value_, record, record.value, record.value_schema);
  }

 private:
  using clock = std::chrono::steady_clock;

  struct known_schema {
    /// Null if the schema is missing or invalid.
    std::unique_ptr<compiled_schema> compiled = {};
    bool is_protobuf = false;
    /// Why it is null, and when the registry may know better.
    std::string failure = {};
    clock::time_point retry_at = clock::time_point::max();
    std::chrono::seconds backoff = {};
    /// Whether the registry has failed to say if it has the schema.
    bool is_unavailable = false;
  };
  /// What the keys, or the values, of a topic have been so far.
  struct topic_data {
    bool has_schema = false;
    /// Of binary data without a schema, such as integers and UUIDs.
    std::set<std::size_t> plain_sizes = {};
  };
  /// The state for keys, or for values.
  struct part {
    [[nodiscard]] bool may_have_schema(bytes_view data, const header_range& headers) const noexcept {
      if (data.is_null()) return false;
      return is_required || (is_wanted && (has_found_id || !headers.empty() ||
                                           (!data.empty() && static_cast<unsigned char>(data.data()[0]) <= 1)));
    }

    const char* name;
    std::string_view header;
    registry_use use = registry_use::none;
    bool is_wanted = false;
    /// Whether one that stays undecoded affects the output, so that it deserves a warning.
    bool is_used = true;
    /// Whether the command line says that it has a schema.
    bool is_required = false;
    /// Whether one that cannot be decoded ends the command.
    bool stops = false;
    /// By id and topic, because topics may belong to different contexts.
    std::map<std::tuple<registry::schema_id, std::string>, known_schema, std::less<>> schemas = {};
    std::unique_ptr<compiled_schema> file = {};
    registry::schema_type file_type = registry::schema_type::avro;
    /// Set if the command line names the message.
    payload_codec* message = nullptr;
    /// Whether the last Avro payload that began like a frame had none.
    bool prefers_bare = false;
    bool has_found_id = false;
    bool has_reported_plain = false;
    std::size_t missing_ids = 0;
    std::string_view registry_failure = {};
    std::map<std::string, topic_data, std::less<>> topics = {};
    std::string json = {};
    /// For shown_record, and what it was made for.
    std::string description = {};
    json_value parsed_description = {};
    std::string description_with_check = {};
    /// The result of transforms_of for the described schema.
    std::string transforms = {};
    const payload_codec* described_codec = nullptr;
    registry::schema_id described_id = {};
    bool is_described_complete = true;
  };

  bool decode(part& of, shown_record& record, bytes_view& data, std::string_view& description);
  static std::string_view failure_of(part& of, const shown_record& record, bytes_view data,
                                     std::string_view description);
  /// These return whether `of.json` has the result, and throw schema_error.
  bool decode_with_file(part& of, std::string_view data, const std::optional<registry::frame>& frame);
  bool decode_with_registry(part& of, const shown_record& record, const registry::frame& frame);
  void decode_frame(part& of, compiled_schema& schema, bool is_protobuf, registry::frame frame);
  void decode_payload(part& of, const compiled_schema& schema, payload_codec& codec, std::string_view payload,
                      const registry::schema_id& id);

  /// Null if the registry is not used.
  const known_schema* find_schema(part& of, std::string_view topic, const registry::schema_id& id);
  /// `backoff`: that of the last failure for this id, or zero. Empty if the registry is unavailable.
  std::optional<known_schema> look_up(part& of, std::string_view topic, const registry::schema_id& id,
                                      std::chrono::seconds backoff);
  bool has_registry(part& of);
  /// Prints `line` unless that was done for this cause. --quiet hides it unless `is_warning`.
  void report(const std::string& cause, const std::string& line, bool is_warning = false);

  registry_session registry_;
  part key_{"key", registry::key_schema_header};
  part value_{"value", registry::value_schema_header};
  std::vector<std::int32_t> indexes_;
  /// Stands for all unknown schemas until its `retry_at`.
  known_schema unavailable_{.retry_at = {}};
  clock::time_point next_retry_at_;
  std::set<std::string> reported_;
  std::size_t unframed_records_ = 0;
};

}  // namespace kafka::cli
