// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "cli/commands/schemas/schema_options.hpp"
#include "cli/schemas/payload_codec.hpp"

namespace kafka::cli {

/// Encodes the keys, or the values, of a produce command. Not thread-safe.
class part_encoder {
 public:
  struct encoded {
    /// Unset if the payload is sent without a schema id.
    std::optional<std::string_view> frame;
    std::string_view payload;
    /// The frame, if any, followed by the payload.
    std::string_view whole;
  };

  /// `default_subject` is used if `choice` names neither a subject nor an id. If `choice` is given, finds or registers
  /// its schema now. The references must outlive this. Throws a std::exception.
  part_encoder(const schema_options& options, const schema_choice& choice, std::string default_subject,
               registry_session& from);

  /// Whether the command line names a schema.
  [[nodiscard]] bool is_chosen() const noexcept { return choice_.is_given(); }

  [[nodiscard]] std::string subject() const { return choice_.subject.value_or(default_subject_); }

  /// `description` is the schema that `consume --json` has written next to the value, or null. The command line takes
  /// precedence over it. The result is valid until the next call. Throws a std::exception.
  encoded encode(const json_value& value, const json_value* description, bool is_for_header);

  /// For bytes that are copied with their id. Throws a std::exception if the registry lacks the id, or has another
  /// schema for it. If the registry does not tell, that is an error only with --registry.
  void check_copy(const json_value& description);

 private:
  struct target {
    std::unique_ptr<compiled_schema> schema = {};
    /// Either may be missing. With neither, there is no frame.
    registry::schema_id id = {};
  };

  [[nodiscard]] target from_subject();
  [[nodiscard]] target from_files();
  [[nodiscard]] target& from_id(const registry::schema_id& id);
  /// Null without a registry. Throws schema_error if the lookup fails.
  [[nodiscard]] compiled_schema* registered_as(const registry::schema_id& id);
  /// Returns false, with a warning, if the registry does not tell whether it has this id.
  [[nodiscard]] bool can_look_up(const registry::schema_id& id);
  [[nodiscard]] registry::schema_ptr find_or_register(const std::string& subject, const registry::schema& wanted);
  /// For a message of a schema file: readers follow its indexes in the schema that the registry has for `id`.
  void take_registered_indexes(payload_codec& codec, const registry::schema_id& id);
  /// Throws schema_error if a serializer would change the data, unless a checksum shows that it was stored like this.
  void check_rules(const target& to, const json_value& value, const json_value* description);

  const schema_options& options_;
  const schema_choice& choice_;
  const std::string default_subject_;
  registry_session& registry_;
  /// What the command line selects.
  target chosen_;
  std::map<registry::schema_id, target> by_id_;
  /// The messages for which take_registered_indexes was called.
  std::set<const payload_codec*> indexed_;
  /// The ids for which can_look_up() has failed.
  std::set<registry::schema_id> unchecked_;
  bool is_registry_down_ = false;
  std::string bytes_;
  bool has_reported_condition_ = false;
};

}  // namespace kafka::cli
