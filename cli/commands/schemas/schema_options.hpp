// SPDX-License-Identifier: Apache-2.0
// The options of consume and produce that concern schemas.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/command.hpp"
#include "cli/session/registry_session.hpp"

namespace kafka::cli {

/// The schema of keys, or that of values.
struct schema_choice {
  std::vector<std::string> files = {};
  std::string message = {};
  // Only for produce.
  std::optional<std::string> subject = {};
  std::optional<std::string> version = {};
  std::optional<std::string> id = {};

  [[nodiscard]] bool is_given() const noexcept {
    return !files.empty() || !message.empty() || subject || version || id;
  }
};

struct schema_options {
  registry_options registry = {};
  schema_choice key = {};
  schema_choice value = {};
  std::vector<std::string> import_paths = {};
  // Only for produce.
  bool registers = false;
  bool id_in_header = false;
  // Only for consume.
  bool stops_on_error = false;
};

/// Declares --registry, and for commands with records also --no-registry.
void declare_registry(const command& of, registry_options& to, bool has_records);
void declare_decoding(const command& consume, schema_options& to);
void declare_encoding(const command& produce, schema_options& to);

/// Throws usage_error if it is neither a number nor a GUID.
[[nodiscard]] registry::schema_id schema_id_of(const std::string& text);
/// registry::latest_version for `latest` or no text. Throws usage_error unless any other text is a number from 1.
[[nodiscard]] std::int32_t schema_version_of(const std::optional<std::string>& text);

}  // namespace kafka::cli
