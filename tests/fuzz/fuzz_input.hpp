// SPDX-License-Identifier: Apache-2.0
// What the fuzz targets share.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <source_location>
#include <string_view>

namespace kafka::fuzz {

inline void require(bool holds, std::source_location where = std::source_location::current()) {
  if (holds) return;
  std::fprintf(stderr, "%s:%u: the invariant does not hold\n", where.file_name(), where.line());
  __builtin_trap();
}

/// The fuzzer's bytes as a series of choices. After their end, each choice is 0.
class input {
 public:
  input(const std::uint8_t* data, std::size_t size) noexcept : rest_(reinterpret_cast<const char*>(data), size) {}

  [[nodiscard]] std::string_view bytes(std::size_t count) noexcept {
    const std::string_view out = rest_.substr(0, count);
    rest_.remove_prefix(out.size());
    return out;
  }
  /// A number of this many bytes.
  [[nodiscard]] std::uint64_t number(std::size_t count = 1) noexcept {
    std::uint64_t out = 0;
    for (const char one : bytes(count)) out = out << 8U | static_cast<unsigned char>(one);
    return out;
  }
  [[nodiscard]] std::string_view rest() const noexcept { return rest_; }

 private:
  std::string_view rest_;
};

}  // namespace kafka::fuzz
