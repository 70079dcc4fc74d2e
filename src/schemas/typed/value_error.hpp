// SPDX-License-Identifier: Apache-2.0
// How the typed codecs fail, and the limit on what a record may cost.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::schemas {

/// A problem never quotes a value, which may be large or secret.
[[noreturn]] void reject(client_errc code, std::string_view problem);
[[noreturn]] inline void reject_record(std::string_view problem) {
  reject(client_errc::incompatible_record, problem);
}
[[noreturn]] inline void reject_value(std::string_view problem) {
  reject(client_errc::invalid_argument, problem);
}

/// In a catch block: rethrows with a member or an index in front of the path, which costs nothing until a value fails.
[[noreturn]] void rethrow_inside(std::string_view member);
[[noreturn]] void rethrow_inside(std::size_t index);

/// In a catch block around the reading of a default, which is the application's own: rethrows as invalid_config, unless
/// the record has run into a limit.
[[noreturn]] void rethrow_for_default();
[[noreturn]] void reject_as_too_large();

/// In a catch block: the exception as an error that begins with `context`. A schema_error gets `code`. Exceptions of
/// the application's constructors are rethrown.
[[nodiscard]] error caught_error(client_errc code, std::string_view context);

/// Items and defaults may take no bytes in a record, so its size alone limits neither memory nor time.
class reading_budget {
 public:
  explicit reading_budget(std::size_t payload_bytes) noexcept
      : left_((8U << 20U) + 256 * std::uint64_t{payload_bytes}) {}

  /// For `count` things that allocate `bytes` each, or only take time.
  void charge(std::uint64_t count, std::size_t bytes = 0) {
    const std::uint64_t each = std::clamp<std::uint64_t>(bytes, 8, UINT32_MAX);
    if (count > UINT32_MAX || count * each > left_) reject_as_too_large();
    left_ -= count * each;
  }

 private:
  std::uint64_t left_;
};

}  // namespace kafka::schemas
