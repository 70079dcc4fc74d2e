// SPDX-License-Identifier: Apache-2.0
// What the serdes of all formats share. Applications use what is in kafka::registry; the rest may change in any
// release.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/record.hpp>
#include <kafka/registry.hpp>
#include <kafka/schema_frame.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// How a subject is named, as by the strategies of Confluent's serializers.
enum class subject_naming : std::uint8_t {
  topic,         ///< `TOPIC-value` or `TOPIC-key`
  record,        ///< The full name of the record or message; in JSON Schema, its title.
  topic_record,  ///< `TOPIC-NAME`, with the same name.
};

/// A schema that serde_config::schema uses.
struct serde_reference {
  /// A full type name in Avro, or a `$ref` in JSON Schema.
  std::string name = {};
  std::string schema = {};
  /// Empty: the same as `name`.
  std::string subject = {};
};

/// What a described struct or enum is called in schemas, where C++ cannot say it. avro_serde and json_serde look for
/// `schema_names schema_names_of(std::type_identity<T>)` in the namespace of each such type.
struct schema_names {
  struct member {
    std::string in_cpp = {};
    std::string in_schema = {};
  };

  /// The full name in Avro, and the title in JSON Schema. Empty: it follows from the C++ name.
  std::string type = {};
  /// Members or enumerators, as in `{"timestamp", "@timestamp"}`. Those of a base also apply to a derived struct.
  std::vector<member> members = {};
};

/// The schema that avro_serde<T> uses if serde_config::schema is empty. It looks for
/// `carried_schema avro_schema_of(std::type_identity<T>)` in the namespace of T, as `kafka-cli schemas show --cpp`
/// writes it. If T is a struct and the schema is not a record, the only member of T is the value.
struct carried_schema {
  registry::schema schema = {};
  /// As in registered_schema. The versions of references are looked up by their texts.
  std::vector<resolved_reference> dependencies = {};
};

/// To serialize, a serde needs a subject, and the id of a schema in it. By default, it looks up its own schema; see
/// `auto_register` and `use_latest`. deserialize uses the subject only to choose among schema contexts, as
/// client::by_id_in does. If the settings are wrong, each call that needs them fails with invalid_config.
struct serde_config {
  /// Overrides `topic` and `naming`.
  std::string subject = {};
  /// Whether to register the schema and its references if the registry lacks them. If false, that is an error.
  bool auto_register = false;
  /// The topic from which `naming` makes the subject. `:.CONTEXT:TOPIC` also names a schema context.
  std::string topic = {};
  subject_naming naming = subject_naming::topic;
  /// Whether to write with the version that is the subject's latest at the first serialize. Not with `auto_register`.
  bool use_latest = false;
  /// The application's own Avro or JSON schema, which supplies defaults, aliases and scales. Empty: the type's
  /// carried_schema, or else one that follows from the type, in which only optional members have defaults. Protobuf
  /// messages have their own.
  std::string schema = {};
  /// Each comes after those that it uses.
  std::vector<serde_reference> references = {};
  /// Whether the serde is for keys. It then reads the key of a record, and the subject ends with `-key`.
  bool is_key = false;
  /// Whether json_serde checks each value against the schema that its id names. Takes several times longer.
  bool validate = false;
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

/// "expected TYPE, but found FOUND".
[[nodiscard]] error unexpected_record(client_errc code, const std::string& type_name, const std::string& found);

/// How a serde converts its type. The functions are called on several threads at once, with a clear `failure`.
struct serde_format {
  using reader = std::function<void(const registry::frame& from, void* to, error& failure)>;
  /// Returns the frame and the payload.
  using writer = std::function<std::string(const void* from, error& failure)>;

  registry::schema_type type = registry::schema_type::avro;
  /// For errors: the names of the serde and of the application's type.
  std::string serde_name = {};
  std::string type_name = {};
  /// For subject_naming. Empty if the schema has no name.
  std::string record_name = {};
  /// Set if the settings do not fit the type. The functions are then not called.
  error failure = {};
  std::function<local_schemas()> own_schemas = {};
  /// Set if no registry would accept them.
  error own_schemas_failure = {};
  /// Why one of them must not follow a subject's latest version, although a registry may allow it. May be empty.
  std::function<error(const registry::schema& own, const registry::registered_schema& latest)> check_successor = {};
  /// Prepare for the data of one schema.
  std::function<reader(const registry::schema_ptr& written, error& failure)> make_reader = {};
  std::function<writer(const registry::schema_ptr& written, error& failure)> make_writer = {};
  /// Also for a type that C++ cannot copy.
  std::function<void(const void* from, void* to, error& failure)> copy = {};
  /// Whether make_reader also gets schemas of another `type`.
  bool reads_any_type = false;
};

/// Reads into a std::string, for registry::client::to_json. It cannot write.
[[nodiscard]] serde_format json_text_format(bool is_key);

/// The calls of basic_serde without their type. They clear `failure` first.
class serde_core {
 public:
  serde_core(registry::client& schemas KAFKA_BORROWED, const registry::serde_config& settings, serde_format format);
  serde_core(registry::client& schemas KAFKA_BORROWED, std::shared_ptr<registry::serde_state> state) noexcept
      : schemas_(&schemas), state_(std::move(state)) {}
  serde_core(const serde_core&) = default;
  serde_core& operator=(const serde_core&) = default;

  [[nodiscard]] std::string write(const void* from, error& failure, const std::stop_token& stop) const;
  void read(const record_view& record, void* to, error& failure, const std::stop_token& stop) const;
  void read(bytes_view data, const std::optional<bytes_view>& header, void* to, error& failure,
            const std::stop_token& stop) const;

 private:
  registry::client* schemas_;
  std::shared_ptr<registry::serde_state> state_;
};

}  // namespace kafka::client

namespace kafka::registry {

/// The calls of avro_serde, json_serde and protobuf_serde. Thread-safe; copies share what they have learned.
///
/// The first serialize, and the first deserialize for each schema id, block while they query the registry. They fail
/// like the calls of registry::client, and a later call tries again. Calls throw kafka::error, or store it in their
/// `error&` and return an empty result.
///
/// The rules of a schema's rule set (see schema_rule) are not run. A schema with a rule for writing, or with one that
/// changes the data when it is read, causes client_errc::unsupported_feature.
template <class T>
class basic_serde {
 public:
  /// Returns the schema id and the payload. Besides the registry client's errors, fails with invalid_config if there is
  /// no subject or the schema does not fit T, and with invalid_argument if the schema cannot hold this value.
  [[nodiscard]] std::string serialize(const T& value, const std::stop_token& stop = {}) const {
    error failure;
    std::string out = core_.write(std::addressof(value), failure, stop);
    if (failure) kafka::client::throw_if_set(failure);
    return out;
  }
  [[nodiscard]] std::string serialize(const T& value, error& failure, const std::stop_token& stop = {}) const {
    return core_.write(std::addressof(value), failure, stop);
  }

  /// Reads the record's value, or with serde_config::is_key its key. The schema id may be in a header. Besides the
  /// registry client's errors, fails with malformed_record if the data has no schema id or violates its schema, and
  /// with incompatible_record if it is null or does not fit T. If the registry lacks the id, the error has
  /// error::concerns_record().
  [[nodiscard]] T deserialize(const record_view& record, const std::stop_token& stop = {}) const {
    return read_or_throw(stop, record);
  }
  [[nodiscard]] T deserialize(const record_view& record, error& failure, const std::stop_token& stop = {}) const {
    return read(failure, stop, record);
  }

  /// Like the overload for a record, but for any key or value and its schema id header:
  /// `deserialize(record.key(), record.headers().find(key_schema_header))`.
  [[nodiscard]] T deserialize(bytes_view data, std::optional<bytes_view> header,
                              const std::stop_token& stop = {}) const {
    return read_or_throw(stop, data, header);
  }
  [[nodiscard]] T deserialize(bytes_view data, std::optional<bytes_view> header, error& failure,
                              const std::stop_token& stop = {}) const {
    return read(failure, stop, data, header);
  }

 protected:
  basic_serde(client& schemas, const serde_config& settings, kafka::client::serde_format format)
      : core_(schemas, settings, std::move(format)) {}

 private:
  template <class... Source>
  T read(error& failure, const std::stop_token& stop, const Source&... source) const {
    T out = T();
    core_.read(source..., std::addressof(out), failure, stop);
    if (failure) out = T();
    return out;
  }
  template <class... Source>
  T read_or_throw(const std::stop_token& stop, const Source&... source) const {
    error failure;
    T out = T();
    core_.read(source..., std::addressof(out), failure, stop);
    if (failure) kafka::client::throw_if_set(failure);
    return out;
  }

  kafka::client::serde_core core_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
