// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

#include "cli/schemas/field_condition.hpp"

namespace kafka::cli {

/// Checks conditions in one pass over a JSON text. It builds no boost::json::value, which would allocate, and would
/// round decimals and integers beyond 64 bits. Of two members with the same name, the last counts. Not thread-safe.
class field_scanner {
 public:
  /// The conditions must outlive this.
  explicit field_scanner(std::span<const field_condition> conditions);
  ~field_scanner();

  /// Returns false if the text is not one JSON value, or is nested deeper than schemas::json_depth_max.
  [[nodiscard]] bool scan(std::string_view text);
  /// Valid after a scan that has returned true.
  [[nodiscard]] field_result result(std::size_t condition) const noexcept;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace kafka::cli
