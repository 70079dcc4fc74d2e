// SPDX-License-Identifier: Apache-2.0
// What tests need from the operating system. System headers stay in system.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

namespace kafka::test {

#ifdef __linux__
inline constexpr bool on_linux = true;
#else
inline constexpr bool on_linux = false;
#endif

#ifdef _WIN32
inline constexpr bool on_windows = true;
#else
inline constexpr bool on_windows = false;
#endif

/// A loopback address other than 127.0.0.1. macOS and the BSDs have no second one for IPv4.
inline constexpr const char* other_loopback_address = on_linux || on_windows ? "127.0.0.2" : "::1";

/// Sets an environment variable for the lifetime of this object. On Windows, an empty value removes the variable.
class scoped_variable {
 public:
  scoped_variable(const char* name, const char* value);
  scoped_variable(const scoped_variable&) = delete;
  scoped_variable& operator=(const scoped_variable&) = delete;
  ~scoped_variable();

 private:
  std::string name_;
  std::optional<std::string> before_;
};

/// The number of open file descriptors, or of handles on Windows. Only the lowest 16,384 are counted. The system
/// assigns free numbers first, so a leak always shows among them.
[[nodiscard]] std::size_t open_descriptors();

/// The bytes of this process that are in memory now.
[[nodiscard]] std::size_t resident_bytes();

/// The size of a block from malloc, including what the allocator has added.
[[nodiscard]] std::size_t allocated_size(void* block) noexcept;

/// Redirects standard error to a file while `work` runs. Line feeds are not translated.
void with_errors_to(const std::string& path, const std::function<void()>& work);

}  // namespace kafka::test
