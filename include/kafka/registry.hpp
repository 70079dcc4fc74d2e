// SPDX-License-Identifier: Apache-2.0
// A client for schema registries with Confluent's REST API. Link against asio_kafka::registry.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/log.hpp>
#include <kafka/properties.hpp>
#include <kafka/record.hpp>
#include <kafka/schema_frame.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

namespace kafka::registry {
template <class State>
class json_states;
class serde_state;
class threaded_engine;
}  // namespace kafka::registry

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// Errors returned by a registry. Rejected credentials, timeouts and network errors are client_errc.
enum class errc {
  ok = 0,
  subject_not_found,
  version_not_found,
  schema_not_found,
  invalid_schema,       ///< The registry cannot parse the schema or its references.
  incompatible_schema,  ///< The schema violates the subject's compatibility level.
  unexpected_response,  ///< The request succeeded, but the response has another shape than expected.
  rejected,             ///< Any other error; the message has the HTTP status and the registry's text.
};

/// The category of errc; `name()` is "kafka.registry".
[[nodiscard]] const std::error_category& category() noexcept;
[[nodiscard]] std::error_code make_error_code(errc code) noexcept;

enum class schema_type : std::uint8_t { avro, protobuf, json };

/// `AVRO`, `PROTOBUF` or `JSON`.
[[nodiscard]] std::string_view to_string(schema_type type) noexcept;

/// A schema that another schema uses.
struct schema_reference {
  /// A full type name in Avro, an imported path in Protobuf, or a `$ref` in JSON Schema.
  std::string name = {};
  std::string subject = {};
  std::int32_t version = 0;

  friend bool operator==(const schema_reference&, const schema_reference&) = default;
};

struct schema {
  schema_type type = schema_type::avro;
  /// For Protobuf, either a .proto file or a FileDescriptorProto in base64.
  std::string text = {};
  std::vector<schema_reference> references = {};

  friend bool operator==(const schema&, const schema&) = default;
};

/// A reference with the schema that it names.
struct resolved_reference {
  schema_reference reference = {};
  registry::schema schema = {};
};

/// A rule of a schema's rule set, which Confluent's serializers run for each record. This library runs no rules.
struct schema_rule {
  std::string name = {};
  /// The kind of executor that runs the rule, such as `ENCRYPT` or `CEL`.
  std::string type = {};
  /// True if the rule only checks the data, and false if it changes the data.
  bool is_condition = false;
  bool applies_to_writing = false;
  bool applies_to_reading = false;
};

struct registered_schema {
  /// -1 if the schema was requested by its GUID, and the registry did not report its number.
  std::int32_t id = -1;
  /// Zero if the registry did not report it.
  uuid guid = {};
  /// The subject and the version under which the schema is registered. Empty and -1 in the results of by_id and
  /// by_id_in.
  std::string subject = {};
  std::int32_t version = -1;
  registry::schema schema = {};
  /// All direct and indirect references, once per name; in JSON Schema, once per name, subject and version. Each schema
  /// comes after the schemas that it references.
  std::vector<resolved_reference> dependencies = {};
  /// The domain and encoding rules that are enabled for clients.
  std::vector<schema_rule> rules = {};
};
using schema_ptr = std::shared_ptr<const registered_schema>;

/// The `version` with which client::by_subject returns the latest version of a subject.
inline constexpr std::int32_t latest_version = -1;

/// Limits for a schema and its references. Beyond them, a call fails with client_errc::limit_exceeded.
inline constexpr std::size_t schema_bytes_max = std::size_t{16} << 20U;
inline constexpr std::size_t references_max = 1000;
inline constexpr std::size_t reference_depth_max = 32;

/// At most one kind of authentication may be set: `username`, `token` or `oauth`.
struct config {
  /// One or more URLs of the same registry, separated by commas. A URL may have a path. It may have a user name and
  /// password, which are used if no other authentication is set.
  std::string url = {};

  /// For HTTP basic authentication.
  std::string username = {};
  secret password = {};
  /// A bearer token that does not change.
  secret token = {};
  /// Where bearer tokens come from: an OpenID provider or a token file, with the same members as for brokers.
  /// `protocol`, `mechanism` and the members that begin with `login_` are ignored. `token_provider` is not supported.
  std::optional<security_config> oauth = {};
  /// The HTTP headers `target-sr-cluster` and `Confluent-Identity-Pool-Id`. Empty: not sent.
  std::string logical_cluster = {};
  std::string identity_pool_id = {};

  /// The certificates for https URLs. Only the TLS members are used.
  security_config tls = {};

  /// The timeout of a whole call, including its retries and the lookups of references.
  std::chrono::milliseconds api_timeout = std::chrono::seconds(30);
  /// The timeout for connecting, and separately for each response. When it expires, the client tries the next URL.
  std::chrono::milliseconds request_timeout = std::chrono::seconds(10);
  /// The backoff after all URLs have failed. Each further round of failures doubles it, up to the maximum.
  std::chrono::milliseconds retry_backoff = std::chrono::milliseconds(100);
  std::chrono::milliseconds retry_backoff_max = std::chrono::seconds(2);

  /// Three quarters of this size are for schemas that are looked up by id, and the rest is for versions of subjects.
  /// Each part of the cache drops its oldest entries when it exceeds its share.
  std::size_t cache_bytes_max = std::size_t{64} << 20U;
  /// For how long the client remembers that an id does not exist, so that records with a wrong id do not each cause a
  /// request. Keep it below failure_policy::backoff, so that a retry notices a schema that was registered meanwhile.
  /// The client forgets at once when it registers a schema, or finds one in a subject.
  std::chrono::milliseconds missing_id_ttl = std::chrono::milliseconds(50);

  /// Receives warnings, such as for a request that is retried. Null: they are dropped.
  log_handler log = {};
};

/// Sets the members that these properties name, as Confluent's clients do; docs/schemas.md lists them. Other properties
/// are skipped, except the `sasl.*` and `https.ca.*` properties that a credentials source inherits. The last value of a
/// key counts. Errors: invalid_config, which names the key. The configuration is then unchanged.
error set_properties(config& to, const std::vector<property>& properties);

/// Like set_properties, with the properties of a file that kafka::load_properties can read, followed by those in
/// `options.winning`. Errors: those of set_properties, and invalid_argument if the file cannot be read.
error load_properties(const std::string& path, config& to, const load_options& options = {});

/// A blocking client with one thread of its own. Thread-safe.
///
/// After a retriable error, a call retries until config::api_timeout, and then fails with client_errc::timed_out and
/// the last error. A stop request ends it with client_errc::cancelled. Calls throw kafka::error, or store it in their
/// `error&` and return null or an empty list.
class client {
 public:
  /// Does not connect. Throws kafka::error (invalid_config, or unsupported_feature for https without TLS).
  KAFKA_SAME_CONTAINERS explicit client(const config& settings);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_CONTAINERS [[nodiscard]] static std::optional<client> create(const config& settings, error& failure);
  client(client&&) noexcept;
  client& operator=(client&&) noexcept;
  ~client();

  /// Returns the schema with this id. The schema is cached, and concurrent calls for the same id share one request. A
  /// cached schema is returned without allocating memory or switching threads.
  [[nodiscard]] schema_ptr by_id(const schema_id& id, const std::stop_token& stop = {});
  [[nodiscard]] schema_ptr by_id(const schema_id& id, error& failure, const std::stop_token& stop = {});

  /// Like by_id, for a registry with several schema contexts, each of which has its own ids. The registry prefers the
  /// context in which `subject`, usually `TOPIC-value` or `TOPIC-key`, has this id. If that finds nothing, the result
  /// is that of by_id, unless the subject names a context. Cached for each subject and id.
  [[nodiscard]] schema_ptr by_id_in(std::string_view subject, const schema_id& id, const std::stop_token& stop = {});
  [[nodiscard]] schema_ptr by_id_in(std::string_view subject, const schema_id& id, error& failure,
                                    const std::stop_token& stop = {});

  /// Returns a version of the subject. Numbered versions are cached, but the latest version is not.
  [[nodiscard]] schema_ptr by_subject(std::string subject, std::int32_t version = latest_version,
                                      const std::stop_token& stop = {});
  [[nodiscard]] schema_ptr by_subject(std::string subject, std::int32_t version, error& failure,
                                      const std::stop_token& stop = {});

  /// Finds the version of the subject that has this schema. Changes nothing, and is not cached.
  [[nodiscard]] schema_ptr find(std::string subject, schema wanted, const std::stop_token& stop = {});
  [[nodiscard]] schema_ptr find(std::string subject, schema wanted, error& failure, const std::stop_token& stop = {});

  /// Adds the schema as a new version of the subject, unless the subject already has it. After a timeout or a stop
  /// request, the schema may still have been added.
  schema_ptr register_schema(std::string subject, schema added, const std::stop_token& stop = {});
  schema_ptr register_schema(std::string subject, schema added, error& failure, const std::stop_token& stop = {});

  /// The names of all subjects, sorted.
  [[nodiscard]] std::vector<std::string> list_subjects(const std::stop_token& stop = {});
  [[nodiscard]] std::vector<std::string> list_subjects(error& failure, const std::stop_token& stop = {});

  /// The version numbers of the subject, sorted.
  [[nodiscard]] std::vector<std::int32_t> list_versions(std::string subject, const std::stop_token& stop = {});
  [[nodiscard]] std::vector<std::int32_t> list_versions(std::string subject, error& failure,
                                                        const std::stop_token& stop = {});

  /// The value of any Avro or JSON record as one line of JSON, as `kafka-cli consume` prints it. The first call for
  /// each topic and schema id queries the registry. Fails like basic_serde::deserialize, so check `is_null()` first,
  /// and with unsupported_feature for Protobuf.
  [[nodiscard]] std::string to_json(const record_view& record, const std::stop_token& stop = {});
  [[nodiscard]] std::string to_json(const record_view& record, error& failure, const std::stop_token& stop = {});

  /// Like to_json, for the record's key.
  [[nodiscard]] std::string key_to_json(const record_view& record, const std::stop_token& stop = {});
  [[nodiscard]] std::string key_to_json(const record_view& record, error& failure, const std::stop_token& stop = {});

 private:
  std::string part_to_json(const record_view& record, bool is_key, error& failure, const std::stop_token& stop);

  std::shared_ptr<threaded_engine> engine_;
  std::shared_ptr<json_states<serde_state>> json_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS

template <>
struct std::is_error_code_enum<kafka::registry::errc> : std::true_type {};
