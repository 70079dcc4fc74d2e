// SPDX-License-Identifier: Apache-2.0
// Writes and reads the messages that protoc generates, in the format of Confluent's serializers. Link against
// asio_kafka::registry and Protobuf 3.21 or newer. No other header includes this one.
#pragma once

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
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

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

struct serde_config {
  /// The subject of the message's .proto file. Confluent's serializers use `TOPIC-value` or `TOPIC-key`. deserialize
  /// needs it only to choose among schema contexts; see client::by_id_in.
  std::string subject = {};
  /// Whether to register the file and its imports if the registry lacks them. If false, a missing schema is an error.
  bool auto_register = false;
};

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
      : schemas_(schemas), settings_(std::move(settings)) {}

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
                 name_ + " lacks required fields: " + message.InitializationErrorString()};
      return {};
    }
    std::string out = prefix(failure, stop);
    if (!failure && !message.AppendPartialToString(&out))
      failure = {client_errc::record_too_large, name_ + " is larger than 2 GiB"};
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
    if (failure) {
      const topic_partition where{std::string(record.topic()), record.partition()};
      failure = failure.with_context(to_string(where) + " at offset " + std::to_string(record.offset()));
      failure = failure.with_partition(where);
    }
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
    std::optional<frame> framed = read_frame(data, header);
    failure = framed ? check_type(*framed, stop) : mismatch(data.is_null() ? "null" : "data without a schema id");
    if (!framed || failure) return out;
    const std::string_view payload = framed->payload;
    if (payload.size() > INT_MAX || !out.ParsePartialFromArray(payload.data(), static_cast<int>(payload.size()))) {
      failure = mismatch("a malformed payload");
    } else if (!out.IsInitialized()) {
      failure = mismatch("one without the required fields " + out.InitializationErrorString());
    }
    if (failure) out.Clear();
    return out;
  }

 private:
  using outline = kafka::client::protobuf_outline;
  using file_descriptor = google::protobuf::FileDescriptor;
  /// At this many schema ids, `outlines_` is cleared. The outlines are then rebuilt from the registry client's cache.
  static constexpr std::size_t outlines_max = 1000;

  [[nodiscard]] error mismatch(const std::string& found) const {
    return {client_errc::invalid_argument, "expected " + name_ + ", but found " + found};
  }

  [[nodiscard]] static error cannot_run(const schema_rule& rule, const schema_id& id) {
    return {client_errc::unsupported_feature, "schema " + id.str() + " has the rule " + rule.name + " (" + rule.type +
                                                  "), which protobuf_serde cannot run"};
  }

  schema_ptr by_id(const schema_id& id, error& failure, const std::stop_token& stop) {
    if (settings_.subject.empty()) return schemas_.by_id(id, failure, stop);
    return schemas_.by_id_in(settings_.subject, id, failure, stop);
  }

  /// Removes the message indexes from the frame, and returns an error unless they name T in the writer's schema.
  error check_type(frame& framed, const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    auto known = outlines_.find(framed.id);
    if (known == outlines_.end()) {
      lock.unlock();
      error failure;
      const schema_ptr written = by_id(framed.id, failure, stop);
      if (failure) return failure;
      if (written->schema.type != schema_type::protobuf)
        return mismatch("data of the " + std::string(to_string(written->schema.type)) + " schema " + framed.id.str());
      for (const schema_rule& rule : written->rules) {
        if (rule.applies_to_reading && !rule.is_condition) return cannot_run(rule, framed.id);
      }
      outline made(*written);
      lock.lock();
      if (outlines_.size() >= outlines_max) outlines_.clear();
      known = outlines_.try_emplace(framed.id, std::move(made)).first;
    }
    if (!take_message_indexes(framed, indexes_)) return mismatch("malformed message indexes");
    if (!known->second.name_at(indexes_, found_name_))
      return mismatch("a message that schema " + framed.id.str() + " does not have");
    return found_name_ == name_ ? error() : mismatch(found_name_ + " of schema " + framed.id.str());
  }

  /// The bytes that precede each payload: the schema id and the message indexes. Cached after the first success.
  std::string prefix(error& failure, const std::stop_token& stop) {
    if (const std::lock_guard lock(mutex_); !prefix_.empty()) return prefix_;
    if (settings_.subject.empty()) {
      failure = {client_errc::invalid_config, "serde_config::subject is needed to serialize " + name_};
      return {};
    }
    std::map<const file_descriptor*, std::int32_t> versions;
    schema_ptr own = resolve(*T::descriptor()->file(), settings_.subject, versions, failure, stop);
    // Compute the message indexes from the schema as the registry returns it, because deserializers use that text, and
    // the registry may have rewritten the schema that was sent.
    if (own) own = by_id({own->id}, failure, stop);
    if (!own) return {};
    if (const auto rule = std::ranges::find(own->rules, true, &schema_rule::applies_to_writing);
        rule != own->rules.end()) {
      failure = cannot_run(*rule, {own->id});
      return {};
    }
    const std::vector<std::int32_t> indexes = outline(*own).indexes_of(name_);
    if (indexes.empty()) {
      failure = error(errc::unexpected_response, "schema " + std::to_string(own->id) + " has no message " + name_);
      return {};
    }
    std::string out;
    append_frame(out, {own->id}, indexes);
    const std::lock_guard lock(mutex_);
    return prefix_ = out;
  }

  /// Finds or registers the schema of `file` in the registry, after doing the same for its imports. `versions` has the
  /// registered versions of the imports that are already resolved.
  schema_ptr resolve(const file_descriptor& file, const std::string& subject,
                     std::map<const file_descriptor*, std::int32_t>& versions, error& failure,
                     const std::stop_token& stop) {
    schema wanted{schema_type::protobuf, outline::text_of(file)};
    for (int at = 0; at < file.dependency_count(); ++at) {
      const file_descriptor* const imported = file.dependency(at);
      const std::string path(imported->name());
      if (path.starts_with("google/protobuf/") || path.starts_with("google/type/") || path.starts_with("confluent/"))
        continue;
      if (!versions.contains(imported)) {
        // The registry looks up a reference in the schema context of the subject that refers to it, so give the
        // import's subject the same context prefix (`:.NAME:`).
        const std::string context = subject.starts_with(":.") ? subject.substr(0, subject.find(':', 1) + 1) : "";
        const schema_ptr found = resolve(*imported, context + path, versions, failure, stop);
        if (!found) return nullptr;
        versions[imported] = found->version;
      }
      wanted.references.push_back({path, path, versions[imported]});
    }
    if (settings_.auto_register) return schemas_.register_schema(subject, std::move(wanted), failure, stop);
    schema_ptr out = schemas_.find(subject, std::move(wanted), failure, stop);
    if (failure.code() == errc::subject_not_found || failure.code() == errc::schema_not_found)
      failure = failure.with_context("looking up " + std::string(file.name()) + " without serde_config::auto_register");
    return out;
  }

  client& schemas_;
  const serde_config settings_;
  const std::string name_{T::descriptor()->full_name()};

  /// Guards the members below. It is not held during requests to the registry.
  std::mutex mutex_;
  std::string prefix_;
  std::map<schema_id, outline> outlines_;
  /// Buffers that check_type() reuses for each record, to avoid allocations.
  std::vector<std::int32_t> indexes_;
  std::string found_name_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
