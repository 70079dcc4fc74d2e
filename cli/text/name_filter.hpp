// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::cli {

/// A regular expression for whole names, from --filter or --pattern. It matches as the consumer's patterns do.
class name_filter {
 public:
  /// Without a pattern every name passes. Throws usage_error.
  name_filter(const char* option, const std::optional<std::string>& pattern);

  [[nodiscard]] bool passes(const std::string& name) const { return !matches_ || matches_(name); }

 private:
  std::function<bool(std::string_view)> matches_;
};

}  // namespace kafka::cli
