// SPDX-License-Identifier: Apache-2.0
// What the serdes of all formats share. Only serde_config is for applications; the rest may change in any release.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/record.hpp>
#include <kafka/registry.hpp>
#include <kafka/schema_frame.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

struct serde_config {
  /// The subject of the message's .proto file. Confluent's serializers use `TOPIC-value` or `TOPIC-key`. deserialize
  /// needs it only to choose among schema contexts; see client::by_id_in.
  std::string subject = {};
  /// Whether to register the file and its imports if the registry lacks them. If false, a missing schema is an error.
  bool auto_register = false;
};

}  // namespace kafka::registry

namespace kafka::client {

/// Nothing here runs rules, so data that such a rule would change is not what the application means.
[[nodiscard]] inline bool changes_on_reading(const registry::schema_rule& rule) noexcept {
  return rule.applies_to_reading && !rule.is_condition;
}
[[nodiscard]] inline bool changes_on_writing(const registry::schema_rule& rule) noexcept {
  return rule.applies_to_writing && !rule.is_condition;
}

/// A schema of the application, last, and those that it uses, each after its own references. The registry's versions
/// are not known yet, so `version` only tells references of the same name apart.
using local_schemas = std::vector<registry::resolved_reference>;

/// Calls `find_or_register` for each schema, with its subject and with the registry's versions in its references. The
/// last gets `subject`, and the others keep theirs, in the same schema context. Returns the last result, and stops at
/// one that is null.
registry::schema_ptr resolve_schemas(
    const std::string& subject, local_schemas schemas,
    const std::function<registry::schema_ptr(const registry::resolved_reference&)>& find_or_register);

/// Like registry::take_message_indexes, but allocates no memory. The result is a part of `room`, and empty on failure.
[[nodiscard]] std::span<const std::int32_t> take_message_indexes(
    registry::frame& from, std::array<std::int32_t, registry::message_indexes_max>& room KAFKA_BORROWED) noexcept;

/// A registry has a Protobuf descriptor in base64. descriptor_in is empty for other text, such as a .proto file.
[[nodiscard]] std::string text_of_descriptor(std::string_view bytes);
[[nodiscard]] std::optional<std::string> descriptor_in(std::string_view text);

/// The part of a serde that does not depend on its format: frames, requests to the registry, the check of rules, and
/// what is remembered for each schema id. Thread-safe. No failure is remembered. `failure` must be clear before a call.
class serde_core {
 public:
  /// The functions may be called on several threads at once, and again after a success.
  struct format {
    registry::schema_type type;
    /// For errors: the names of the serde and of the application's type.
    std::string serde_name;
    std::string type_name;
    std::function<local_schemas()> own_schemas;
    /// The message indexes of the application's type in its registered schema. Unset if the format has none.
    std::function<std::vector<std::int32_t>(const registry::registered_schema&, error&)> message_indexes;
    /// Prepares for reading the data of a writer's schema.
    std::function<std::shared_ptr<const void>(const registry::registered_schema&, error&)> compile;
  };
  struct opened {
    registry::frame frame = {};
    /// The result of format::compile for the frame's id. Null after a failure.
    std::shared_ptr<const void> compiled = {};
  };

  serde_core(registry::client& schemas KAFKA_BORROWED, registry::serde_config settings, format of);

  /// The bytes that precede each payload. Blocks until it has succeeded once.
  [[nodiscard]] std::string prefix(error& failure, const std::stop_token& stop);
  /// Splits a key or value. Blocks for a new schema id, and allocates no memory for a known one.
  [[nodiscard]] opened open(bytes_view data, std::optional<bytes_view> header, error& failure,
                            const std::stop_token& stop);

  [[nodiscard]] const std::string& type_name() const noexcept { return format_.type_name; }
  /// "expected TYPE, but found FOUND".
  [[nodiscard]] error mismatch(const std::string& found) const;
  /// Adds the record's partition and offset to an error.
  [[nodiscard]] static error at_record(const error& failure, const record_view& record);

 private:
  [[nodiscard]] registry::schema_ptr own_schema(error& failure, const std::stop_token& stop);
  [[nodiscard]] std::shared_ptr<const void> compile(const registry::schema_id& id, error& failure,
                                                    const std::stop_token& stop);
  [[nodiscard]] error cannot_run(const registry::schema_rule& rule, const registry::schema_id& id) const;

  registry::client& schemas_;
  const registry::serde_config settings_;
  const format format_;

  /// Guards the members below. It is held neither during requests nor while the format's functions run.
  std::mutex mutex_;
  std::string prefix_;
  std::map<registry::schema_id, std::shared_ptr<const void>> compiled_;
};

}  // namespace kafka::client
KAFKA_END_EXPORTS
