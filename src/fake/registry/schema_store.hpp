// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/fake_registry.hpp>

namespace kafka::fake {

/// An error response of the registry.
struct registry_error : std::invalid_argument {
  registry_error(int its_code, const std::string& message) : std::invalid_argument(message), code(its_code) {}

  /// Confluent's `error_code`, which begins with the HTTP status.
  int code;
};

struct stored_schema {
  std::string type = "AVRO";
  std::string text = {};
  std::vector<fake_schema_reference> references = {};
  /// The JSON members `metadata` and `ruleSet`, each after a comma. They are only stored.
  std::string contract = {};

  // The store sets the rest.
  std::vector<const stored_schema*> referenced = {};
  /// Hashes of the content, with and without the contract. Equal schemas have the same.
  std::string guid = {};
  std::string plain_guid = {};
  std::int32_t id = 0;
  /// Counts the schemas of all contexts, so a schema has a higher number than its references.
  std::size_t sequence = 0;
};

/// The subjects and schemas of a registry, with Confluent's rules. Its functions throw registry_error. A subject of the
/// form `:.CONTEXT:NAME` is in a context with its own ids; reads also find it by NAME if the default context does not.
class schema_store {
 public:
  struct subject {
    /// With its context, unless that is the default.
    std::string name = {};
    /// Version 1 comes first.
    std::vector<const stored_schema*> versions = {};
    /// For both GUIDs of each schema, the last version that has it.
    std::map<std::string, std::size_t> by_guid = {};
  };
  struct version {
    const subject* of = nullptr;
    std::size_t number = 0;

    [[nodiscard]] const stored_schema& schema() const { return *of->versions[number - 1]; }
  };

  /// Adds a version, unless the subject has the schema.
  version add(std::string_view name, stored_schema schema, bool normalizes);
  [[nodiscard]] version find(std::string_view name, stored_schema schema, bool normalizes) const;
  /// Why the subject's level rejects the schema; empty if it does not. If `only` names a version, it is compared with
  /// just that one.
  [[nodiscard]] std::string conflict(std::string_view name, stored_schema schema, std::string_view only) const;

  [[nodiscard]] const std::map<std::string, subject>& subjects() const noexcept { return subjects_; }
  [[nodiscard]] const subject& subject_named(std::string_view name) const;
  /// `number` is a number or `latest`.
  [[nodiscard]] version version_of(std::string_view name, std::string_view number) const;
  /// Prefers the context in which the subject `name` has the id. Also returns the subject's name in the chosen context.
  [[nodiscard]] std::pair<const stored_schema*, std::string> by_id(std::string_view id, std::string_view name) const;
  /// The versions of all subjects that have this schema, in its own context.
  [[nodiscard]] std::vector<version> versions_with(const stored_schema& schema) const;
  /// By the name of each context that has it. Never empty.
  [[nodiscard]] std::map<std::string, const stored_schema*> by_guid(const std::string& guid) const;

  /// An empty name stands for the level of all subjects without their own, and `:.CONTEXT:` for those in a context.
  void set_level(std::string_view name, std::string_view level);
  [[nodiscard]] const std::string& level_of(std::string_view name, bool inherits) const;

 private:
  struct context {
    /// The id 1 comes first.
    std::deque<stored_schema> schemas = {};
    std::map<std::string, const stored_schema*> by_guid = {};
  };

  /// Validates the schema, resolves its references, and sets its GUIDs.
  void complete(stored_schema& schema, std::string_view name, bool normalizes) const;
  [[nodiscard]] std::string conflict_with(const subject& earlier, const stored_schema& schema, std::size_t only) const;

  std::map<std::string, context> contexts_ = {{".", {}}};
  std::map<std::string, subject> subjects_;
  std::map<std::string, std::string> levels_ = {{"", "BACKWARD"}};
  std::size_t count_ = 0;
};

}  // namespace kafka::fake
