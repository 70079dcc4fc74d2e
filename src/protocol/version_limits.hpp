// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/api_key.hpp>
#include <kafka/error.hpp>

namespace kafka::protocol {

/// The highest versions of APIs that the user allows (api.max.versions).
class version_limits {
 public:
  /// Adds comma-separated `API=VERSION` entries. Errors: invalid_config, naming the property and the entry.
  [[nodiscard]] error add(std::string_view text);

  /// `version`, or the limit of this API if that is lower.
  [[nodiscard]] std::int16_t capped(api_key key, std::int16_t version) const noexcept;

 private:
  [[nodiscard]] error add_entry(std::string_view entry);

  std::vector<std::pair<api_key, std::int16_t>> limits_;
};

}  // namespace kafka::protocol
