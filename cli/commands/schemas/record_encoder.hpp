// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/record.hpp>

#include "cli/commands/schemas/part_encoder.hpp"

namespace kafka::cli {

/// Encodes the JSON keys and values of a produce command with their schemas. Not thread-safe.
class record_encoder {
 public:
  /// The options must outlive this. `has_json_lines`: lines may name their schemas. Throws a std::exception if a schema
  /// of the command line cannot be found.
  record_encoder(const cluster_options& cluster, const schema_options& options, const std::string& topic,
                 bool has_json_lines, interrupts& interrupted);

  /// Whether the command line asks to encode values.
  [[nodiscard]] bool encodes_values() const noexcept { return value_.is_default; }

  /// Another program encodes the values afterwards, so they need no schema id.
  void leave_values_to_program() noexcept { value_.awaits_plain = false; }

  /// For a line of `produce --json`. Takes out the key and value that have to be encoded, and returns a line in which
  /// they are null. `line` must stay valid until encode() has returned. Throws schema_error.
  [[nodiscard]] std::string_view take_nested(std::string_view line);

  /// For a row of `produce --csv`: the JSON objects that name the schemas of its key and value, or empty texts. They
  /// must stay valid until encode() has returned. The command line takes precedence. Throws schema_error.
  void describe_cells(std::string_view key_schema, std::string_view value_schema);

  /// Replaces key and value, and adds or removes schema id headers. The record then refers to this object until the
  /// next call. Throws a std::exception that says whether the key or the value does not fit, and where.
  void encode(message& record) {
    if (key_.is_default || value_.is_default || key_.description || value_.description) encode_parts(record);
    if (key_.awaits_plain) check_plain(key_, record.key, record);
    if (value_.awaits_plain) check_plain(value_, record.value, record);
  }

 private:
  struct part {
    const char* name;
    const char* description_name;
    std::string_view header;
    part_encoder encoder;
    /// Whether the command line asks for encoding.
    bool is_default = false;
    /// Whether the first one without a schema id is still to be checked.
    bool awaits_plain = !is_default;
    // Of the current line.
    const json_value* nested = nullptr;
    const json_value* description = nullptr;
    bool is_in_line = false;
    json_value cell_description = {};
    std::string original = {};
  };

  static void find_nested(part& of, const json_value& line);
  void encode_parts(message& record);
  void encode_part(part& of, bytes_view& data);
  /// For a part with a description. Returns false if it has to be encoded; otherwise `data` is what to send.
  bool copy_part(part& of, bytes_view& data);
  /// Throws schema_error if `data` has no schema id although the topic is known to have a subject for it.
  void check_plain(part& of, bytes_view data, const message& record);
  /// Returns false, with a warning, if the registry does not tell.
  bool has_subject(const part& of);
  /// Throws schema_error if the cell only begins like JSON.
  bool is_json_cell(std::string_view text);

  const bool id_in_header_;
  const registry_options registry_options_;
  registry_session registry_;
  registry_session adviser_;
  part key_;
  part value_;
  json_value line_;
  std::string rest_of_line_;
  std::string compact_cell_;
  bool has_reported_text_ = false;
  bool has_reported_adviser_ = false;
  bool is_adviser_down_ = false;
  std::vector<header> headers_;
};

}  // namespace kafka::cli
