// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/schemas/field_scanner.hpp"
#include "cli/schemas/payload_codec.hpp"
#include "cli/text/records/record_filter.hpp"

namespace kafka::cli {

/// Applies --key, --grep and --where to decoded records, in this order, and counts those that it cannot judge.
class record_finder {
 public:
  /// The filter and the conditions must outlive this.
  record_finder(std::optional<std::string> key, const record_filter& filter,
                std::span<const field_condition> conditions);

  /// `codec`: the one that has just decoded the value, or null. Returns nothing if only conditions that read an
  /// unknown part reject the record.
  [[nodiscard]] std::optional<bool> passes(const shown_record& record, const payload_codec* codec, bool is_key_unknown,
                                           bool is_value_unknown);
  /// Prints the counts, and a warning for each condition that applied to no record. Prints nothing for --grep alone.
  void report() const;

 private:
  struct field_counts {
    std::uint64_t missing = 0;
    std::uint64_t incomparable = 0;
    std::uint64_t compared = 0;
  };
  bool has_key(const shown_record& record);
  bool has_fields(bytes_view value, const payload_codec* codec);
  bool scan(std::string_view json, const payload_codec* codec);

  std::optional<std::string> key_;
  const record_filter& filter_;
  std::span<const field_condition> conditions_;
  field_scanner scanner_;
  /// The steps of all pointers, each once.
  std::vector<std::string> names_;
  std::string with_defaults_;
  std::uint64_t read_ = 0;
  std::uint64_t matched_ = 0;
  std::uint64_t null_keys_ = 0;
  std::uint64_t undecodable_keys_ = 0;
  std::uint64_t undecodable_values_ = 0;
  std::vector<field_counts> fields_;
};

}  // namespace kafka::cli
